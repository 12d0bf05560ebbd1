"""Sorting, and labels for rows."""
from __future__ import annotations

import ctypes
import operator
from collections.abc import Callable, Sequence
from typing import Any

import numpy as np
import pandas as pd

from ... import _abi, _compute
from ..._binding._ignored import warn_of_unused, without_ignored
from ..._computing._steps import show_index
from ..._conversion import _arrow, _axes, _carried, _labels
from ..._conversion._native_value import NativeValue
from ..._conversion._pandas_schema import plain_labels
from .._calls._arguments import label_list, refuse
from .._calls._same_rows import is_beside
from .._expression._collections import Collection
from .._expression._index_levels import indexed_by, level_called, level_position, levels_of, listed_keys
from .._expression._kinds import MultiIndexBase, SeriesBase, new_frame
from .._functions._numbered import placed, placed_like
from .._support._in_place import in_place
from .._translation._contents import moved
from .._types._level_categories import categories_of_levels, with_listed_categories
from ._concat import concat
from ._dask_collections import unchanged
from ._object_keys import has_objects, sort_key

SHUFFLES = ("disk", "p2p", "tasks", None)  # Dask's ways of moving rows; here there is one
KINDS = ("heapsort", "mergesort", "quicksort", "stable", None)


def with_levels(rows: Any, others: list[Any], drop: bool, append: bool) -> Any:
    """The rows in their order, with labels of several levels."""
    keys = {f"\x7fkey{i}": one for i, one in enumerate(others) if isinstance(one, Collection)}
    known = set(rows._names())
    names = [f"\x7fkey{i}" if isinstance(one, Collection) else _labels.meant(one, known) for i, one in enumerate(others)]
    missing = [name for name in names if name not in keys and name not in known]
    if missing:
        raise KeyError(f"None of {missing} are in the columns")
    called = [one._names()[0] if isinstance(one, Collection) else name for one, name in zip(others, names)]
    given = rows._assigned(keys)
    columns = [given[name].rename(label) for name, label in zip(names, called)]
    levels = [*(levels_of(rows) if append else []), *columns]
    return indexed_by(given.drop(columns=names if drop else list(keys)), list(map(with_listed_categories, levels)))


def is_level(rows: Any, name: Any) -> bool:
    """Whether `name` means a level of the index rather than a column."""
    return not _labels.has(rows._names(), name) and any(level.name == name for level in levels_of(rows))


def column_or_level(rows: Any, name: Any) -> Any:
    return level_called(rows, name) if is_level(rows, name) else rows[name]


def sorts_objects(rows: Any, names: list[Any]) -> bool:
    """Whether one of these columns, or a series itself, has Python objects or lists."""
    return any(_carried.is_objects(of) and (not names or name in names) for name, of in zip(rows._names(), rows._types()))


def sorted_by_key(rows: Any, names: list[Any], key: Callable, options: dict[str, Any]) -> Any:
    """The rows, sorted by what a function makes of their columns."""
    if not names:
        return sorted_by_key(rows.to_frame("0"), ["0"], key, options)["0"].rename(rows.name)
    keys = {f"\x7fkey{i}": key(column_or_level(rows, name)) for i, name in enumerate(names)}
    keys = {name: sort_key(one, len(keys) == 1) if isinstance(one, SeriesBase) else one for name, one in keys.items()}
    return rows._assigned(keys).sort_values(list(keys), **options)[rows._names()]


def sorted_by_levels(rows: Any, level: Any, ascending: Any, sort_remaining: bool, options: dict[str, Any]) -> Any:
    """sort_index() by the levels as columns, so that categories are in their order.   Errors: KeyError, IndexError."""
    if not hasattr(rows, "columns"):
        return sorted_by_levels(rows.to_frame("0"), level, ascending, sort_remaining, options)["0"].rename(rows.name)
    levels = levels_of(rows)
    named = [] if level is None else level if isinstance(level, (list, tuple)) else [level]
    chosen = [level_position(rows, one) for one in named]
    if level is None or sort_remaining and not isinstance(ascending, Sequence):
        chosen += [i for i in range(len(levels)) if i not in chosen]
    keys = {f"\x7fkey{i}": levels[i] for i in chosen}
    return rows._assigned(keys).sort_values(list(keys), ascending=ascending, **options)[rows._names()]


def check_unique(labels: Any) -> None:
    """Computes whether each label is there once.   Errors: ValueError."""
    repeated = labels[labels.duplicated()].head(3, npartitions=-1)
    if len(repeated):
        some = ", ".join(map(str, repeated))
        raise ValueError(f"Index has duplicate keys, such as {some}: drop_duplicates() leaves one row of each")


class Sorting(Collection):
    """The methods of DataFrame and Series that sort rows or number them."""

    __slots__ = ()

    @in_place
    def sort_values(self, by: Any = None, npartitions: int | None = None, ascending: bool | Sequence[bool] = True,
                    na_position: str = "last", partition_size: float = 128e6, sort_function: Callable | None = None,
                    sort_function_kwargs: dict[str, Any] | None = None, upsample: float = 1.0, ignore_index: bool = False,
                    shuffle_method: str | None = None, *, axis: Any = 0, inplace: bool = False, kind: str | None = "stable",
                    key: Callable | None = None) -> Any:
        """Sorts the rows by column values. The sort is stable.

        Follows :meth:`dask.dataframe.DataFrame.sort_values`.

        Parameters
        ----------
        by : str or list of str
            The columns or index levels to sort by. Later ones break ties. A series is sorted by its values.
        npartitions : int, optional
            The number of output partitions. Default: unchanged.
        ascending : bool or list of bool
            Whether to sort in ascending order. A list sets this for each column.
        na_position : {"last", "first"}
            Where to put missing values.
        partition_size
            Ignored: it makes no difference here.
        sort_function : callable, optional
            Sorts each partition, after the shuffle has brought together the rows with equal values in the first column. It is
            called as ``sort_function(partition, by=by, ascending=ascending, na_position=na_position, **sort_function_kwargs)``.
        sort_function_kwargs : dict, optional
        upsample
            Ignored.
        ignore_index : bool
            Whether the sorted rows are numbered from 0.
        shuffle_method
            Ignored.
        axis
            Only the default values are accepted.
        inplace : bool
            Whether to modify this object instead of returning a new one. Pass it by keyword.
        kind
            Ignored: sorting is always stable.
        key : callable, optional
            Called with each sort column as a lazy Series. The rows are sorted by its results.

        Returns
        -------
        Same type as the caller
            The divisions are not known.

        Raises
        ------
        KeyError
            There is no such column.
        ValueError
            `ascending` does not have one value per column, or `na_position` is invalid.
        """
        refuse("sort_values", {"axis": axis, "inplace": inplace, "kind": kind, "shuffle_method": shuffle_method},
               axis=(0, "index"), inplace=(False,), kind=KINDS, shuffle_method=SHUFFLES)
        if hasattr(type(self), "columns") and isinstance(by, list) and not by:
            return self.reset_index(drop=True) if ignore_index else self.copy()  # type: ignore[attr-defined]
        names = self._sorted_by(by)
        if key is not None:
            warn_of_unused("sort_values", {"sort_function": sort_function}, "key is given, too")
        if sort_function is None:
            warn_of_unused("sort_values", {"sort_function_kwargs": sort_function_kwargs or None}, "there is no sort_function")
        if key is None and sort_function is None and (any(is_level(self, name) for name in names) or sorts_objects(self, names)):
            key = unchanged
        if key is not None:
            return sorted_by_key(self, names, key, {"npartitions": npartitions, "ascending": ascending,
                                                    "na_position": na_position, "ignore_index": ignore_index})
        options = sort_options(ascending, na_position, ignore_index, npartitions, max(len(names), 1))
        if sort_function is not None:
            given = {"by": by, "ascending": ascending, "na_position": na_position, **(sort_function_kwargs or {})}
            made = sorted_by_function(self, names[0], sort_function, given)
            return made.reset_index(drop=True) if ignore_index else made
        return self._like(_abi.dk_sort_values(self._frame, label_list(names), options))

    def _sorted_by(self, by: Any) -> list[Any]:
        names = listed_keys(self, by)
        if bool(names) != hasattr(type(self), "columns"):
            raise TypeError("sort_values() of a series takes no `by`" if names else "sort_values(): `by` names no column")
        return names

    @in_place
    def sort_index(self, *, axis: Any = 0, level: Any = None, ascending: Any = True, inplace: bool = False,
                   kind: str | None = "stable", na_position: str = "last", sort_remaining: bool = True,
                   ignore_index: bool = False, key: None = None) -> Any:
        """Sorts the rows by the index. Rows with equal index values keep their order.

        Follows :meth:`pandas.DataFrame.sort_index`.

        Parameters
        ----------
        axis
            Only the default value is accepted.
        level : int, str or list of these, optional
            The levels to sort by. Default: all.
        ascending : bool or list of bool
            Whether to sort in ascending order. A list sets this for each level.
        inplace : bool
            Whether to modify this object instead of returning a new one. Pass it by keyword.
        kind
            Ignored: sorting is always stable.
        na_position : {"last", "first"}
            Where to put missing index values.
        sort_remaining : bool
            Whether to break ties in `level` by the other levels.
        ignore_index : bool
            Whether the sorted rows are numbered from 0.
        key : None

        Returns
        -------
        Same type as the caller
            The divisions are unknown. To sort and also get divisions, use ``df.set_index(df.index)``.
        """
        refuse("sort_index", {"axis": axis, "inplace": inplace, "kind": kind, "key": key},
               axis=(0, "index"), inplace=(False,), kind=KINDS, key=(None,))
        if level is not None or isinstance(ascending, Sequence) or categories_of_levels(self) or any(
                map(has_objects, levels_of(self))):
            return sorted_by_levels(self, level, ascending, sort_remaining,
                                    {"na_position": na_position, "ignore_index": ignore_index})
        options = sort_options(ascending, na_position, ignore_index, None, 1)
        return self._like(_abi.dk_sort_index(self._frame, options))

    @in_place
    def reset_index(self, level: Any = None, drop: bool = False, inplace: bool = False, *, name: str | None = None,
                    names: str | Sequence[str] | None = None) -> Any:
        """Replaces the index with row numbers, which start at 0 and continue across partitions.

        Follows :meth:`pandas.DataFrame.reset_index`.

        Parameters
        ----------
        level : int, str, or list of these, optional
            Removes only these index levels. The other levels remain the index.
        drop : bool
            Whether the index values are dropped, instead of becoming the first column.
        inplace : bool
            Whether to modify this object instead of returning a new one. Pass it by keyword.
        name : str, optional
            For a series, the name of the column that holds its values. Default: the name of the series.
        names : str or list of str, optional
            For a dataframe, the names of the new columns. Default: the names of the index levels.

        Returns
        -------
        DataFrame, or Series for a series with ``drop=True``

        Raises
        ------
        ValueError
            A column already has the name of the index.
        """
        refuse("reset_index", {"inplace": inplace}, inplace=(False,))
        is_series = not hasattr(type(self), "columns")
        if (name if not is_series else names) is not None:
            raise TypeError(f"reset_index() of a {'series' if is_series else 'dataframe'} has no parameter "
                            f"{'names' if is_series else 'name'!r}")
        rows: Any = self
        if not drop:
            show_index()
        if not drop and (name is not None or is_series and rows.name is None):
            rows = rows.rename(0 if name is None else name)  # the number, as for pandas
        called, nlevels = [] if names is None else _labels.listed(names), _abi.dk_frame_index_nlevels(self._frame)
        if names is not None and not drop and len(called) != nlevels:
            raise ValueError(f"reset_index(): {len(called)} names for an index of {nlevels} levels")
        if level is not None:
            taken = {level_position(rows, one) for one in (level if isinstance(level, (list, tuple)) else [level])}
            if len(taken) < nlevels:
                return (rows if drop else with_level_columns(rows, taken, called)).droplevel(level)
        if drop:
            return moved(self, lambda own: own._like(_abi.dk_reset_index(own._frame, True)))
        made = moved(rows, lambda own: new_frame(_abi.dk_reset_index(own._frame, False)))
        made = made if names is None else _axes.with_names_of(made._renamed([*called, *self._names()]), self)
        return _axes.flat_like(made, [rows.to_frame() if is_series else rows]) if _axes.has_tuples(made) else made


def with_level_columns(rows: Any, positions: set[int], names: list[Any]) -> Any:
    """A dataframe whose first columns are these levels. `names` has one for each level of the index, or is empty."""
    frame = rows if hasattr(rows, "columns") else rows.to_frame()
    levels = levels_of(frame)
    names = names or [f"level_{i}" if one.name is None else one.name for i, one in enumerate(levels)]
    columns = {names[i]: levels[i] for i in sorted(positions)}
    for name in columns:
        if _labels.has(frame._names(), name):
            raise ValueError(f"cannot insert {name}, already exists")
    return _axes.flat_like(frame._assigned(columns)[[*columns, *frame._names()]], [frame])


class Labelling(Collection):
    """What DataFrame has beyond that."""

    __slots__ = ()

    @in_place
    def set_index(self, other: Any, drop: bool = True, sorted: bool = False, npartitions: int | str | None = None,
                  divisions: Sequence[Any] | None = None, sort: bool = True, shuffle_method: str | None = None,
                  upsample: float = 1.0, partition_size: float = 128e6, append: bool = False, inplace: bool = False,
                  verify_integrity: bool = False, **options: Any) -> Any:
        """Makes a column the index, and sorts the rows by it. Rows with a missing index value come last.

        The index values are computed now, to find the divisions. If the partitions are already in order and do not overlap, no
        rows are shuffled.

        Follows :meth:`dask.dataframe.DataFrame.set_index`.

        Parameters
        ----------
        other : str, Series, or list of these
            A column name, or a cdask or pandas Series that is matched to the rows by position. A list creates a MultiIndex and
            keeps the row order, as in pandas.
        drop : bool
            Whether to remove the column that becomes the index.
        sorted : bool
            Declares that the rows are already sorted. It is an error if they are not.
        npartitions : int, optional
            The number of output partitions. The last ones are empty if there are too few distinct index values. Default: the
            current number, or the number of non-empty partitions.
        divisions : list, optional
            The divisions of the result: ascending index values, from the minimum to the maximum.
        sort : bool
            If False, sets the index without sorting or computing anything. The divisions are then unknown.
        shuffle_method, upsample, partition_size
            Ignored: they make no difference here.
        append : bool
            Whether to keep the old index as the first levels of a MultiIndex. This keeps the row order.
        inplace : bool
            Whether to modify this object instead of returning a new one. Pass it by keyword.
        verify_integrity : bool
            Whether to raise an error for duplicate index values.
        **options
            For computing the index values: `scheduler`, `get` and `num_workers` as in :func:`cdask.compute`. Dask's `shuffle`,
            `max_branch` and `compute` are ignored.

        Returns
        -------
        DataFrame

        Raises
        ------
        KeyError
            There is no such column.
        ValueError
            `sorted` is true but the rows are not sorted, the divisions are not ascending or exclude rows, or `verify_integrity`
            finds a duplicate.
        """
        refuse("set_index", {"inplace": inplace, "shuffle_method": shuffle_method}, inplace=(False,), shuffle_method=SHUFFLES)
        options = without_ignored("set_index", options)
        given = _labels.listed(other, self) if isinstance(other, (list, tuple)) else [other]
        others = [with_rows_of(self, level) for one in given for level in as_levels(one)]
        if append or len(others) > 1:
            refuse("set_index", {"verify_integrity": verify_integrity}, verify_integrity=(False,))
            warn_of_unused("set_index", {"divisions": divisions, **options}, "a MultiIndex is not sorted")
            made = with_levels(self, others, drop, append)
            return made.repartition(npartitions=npartitions) if npartitions and not isinstance(npartitions, str) else made
        labels = self._labels_of(others[0] if others else other)
        if verify_integrity:
            check_unique(labels)
        if has_objects(labels) and sort and not sorted and divisions is None:
            return indexed_by_objects(self, labels, drop and labels is not others[0], npartitions)
        table = None if divisions is None else _arrow.table(division_series(divisions, labels.dtype))
        chosen = _compute.Options(**options)
        filled = _abi.dk_set_index_options(keep_column=not drop, is_sorted=bool(sorted), no_sort=not sort, divisions=table,
                                           npartitions=0 if isinstance(npartitions, str) else operator.index(npartitions or 0),
                                           compute=ctypes.pointer(chosen.filled))
        filled.owned = table and NativeValue(_abi.dk_value_table(table))
        build, key = ((_abi.dk_set_index, labels._frame) if labels is others[0] else
                      (_abi.dk_set_index_column, _labels.encoded(labels.name)))
        arguments = self._frame, key, ctypes.byref(filled)
        computes = sort or sorted or table
        return self._like(_compute.build(chosen, build, *arguments, reads=labels._frame) if computes else build(*arguments))

    def _labels_of(self, other: Any) -> Any:
        if hasattr(other, "columns"):
            raise NotImplementedError("You tried to index with a frame: set_index() takes columns, not a dataframe")
        if isinstance(other, list):
            raise NotImplementedError(f"You tried to index with this index: {other}. Pass names in a single list")
        if isinstance(other, SeriesBase):
            return other
        try:
            return self[other]  # type: ignore[index]
        except KeyError as problem:
            raise KeyError(f"None of [{other!r}] are in the columns: {problem.args[0]}") from None


def indexed_by_objects(rows: Any, labels: Any, drop: bool, npartitions: int | str | None) -> Any:
    """set_index() that sorts Python objects. The divisions stay unknown, since the library does not know the order of all."""
    made = rows._assigned({"\x7flabel": labels})
    made = made.drop(columns=[labels.name]) if drop else made
    made = made.sort_values("\x7flabel", npartitions=None if isinstance(npartitions, str) else npartitions)
    return made.set_index("\x7flabel", sort=False).rename_axis(labels.name)


def as_levels(key: Any) -> list[Any]:
    if isinstance(key, (MultiIndexBase, pd.MultiIndex)):
        return [key.get_level_values(i) for i in range(key.nlevels)]
    return [key]


def with_rows_of(rows: Any, labels: Any) -> Any:
    """Values for the rows of a dataframe, the first of which belongs to the first row, as a lazy column that has these rows.
    Anything else is given back."""
    if isinstance(labels, (pd.Series, pd.Index, np.ndarray, pd.api.extensions.ExtensionArray)):
        return placed(rows, getattr(labels, "array", labels)).rename(getattr(labels, "name", None))
    if isinstance(labels, SeriesBase) and not is_beside(rows, labels):
        return placed_like(rows, labels).rename(labels.name)
    return labels


def sorted_by_function(rows: Any, first: str, function: Callable, options: dict[str, Any]) -> Any:
    """The partitions are in the order of the column `first`, whose missing values are in one of their own."""
    ascending = options["ascending"]
    is_missing = rows[first].isna()
    known, missing = rows[~is_missing].shuffle(first), rows[is_missing].repartition(npartitions=1)
    if not (ascending[0] if isinstance(ascending, Sequence) else ascending):
        known = known.partitions[::-1]
    parts = [part.map_partitions(function, meta=rows._example(), **options) for part in (known, missing)]
    return concat(parts if options["na_position"] == "last" else parts[::-1])


def sort_options(ascending: Any, na_position: str, ignore_index: bool, npartitions: int | None, count: int) -> Any:
    """The options of sorting by `count` columns.   Errors: ValueError."""
    if na_position not in ("first", "last"):
        raise ValueError(f"na_position must be either 'first' or 'last', not {na_position!r}")
    ascends = list(ascending) if isinstance(ascending, Sequence) else [ascending] * count
    if len(ascends) != count:
        raise ValueError(f"Length of ascending ({len(ascends)}) != length of by ({count})")
    descending = (ctypes.c_bool * count)(*(not one for one in ascends))
    return ctypes.byref(_abi.dk_sort_options(descending, na_position == "first", bool(ignore_index),
                                             0 if npartitions is None else operator.index(npartitions)))


def division_series(divisions: Sequence[Any], dtype: Any) -> pd.Series:
    """Divisions as labels of the type `dtype`.   Errors: TypeError."""
    if not pd.api.types.is_list_like(divisions):
        raise TypeError(f"set_index(): the divisions are a list of index values, not {divisions!r}")
    try:
        return plain_labels(divisions, dtype) if _carried.is_any(dtype) else pd.Series(list(divisions), dtype=dtype)
    except (TypeError, ValueError) as error:
        raise TypeError(f"set_index(): the divisions must have the type of the index, {dtype}: {error}") from None


def with_index_of(rows: Any, levels: dict[str, str | None]) -> Any:
    """The rows in their order, with these columns as the levels of the index, which get these names."""
    keys = [rows[column].rename(name) for column, name in levels.items()]
    others = rows[[name for name in rows.columns if name not in levels]]
    if len(keys) == 1:
        return others.set_index(keys[0], sort=False)
    return indexed_by(others, list(map(with_listed_categories, keys)))
