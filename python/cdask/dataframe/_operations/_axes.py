"""The labels of rows and columns as a whole, and single values by their labels."""
from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import numpy as np
import pandas as pd

from ..._binding._ignored import warn_of_unused
from ..._conversion import _axes, _labels
from ..._conversion._retyping import with_levels_like
from ...delayed import delayed
from .._calls._arguments import refuse
from .._calls._from_memory import from_pandas
from .._calls._same_rows import is_beside
from .._expression._collections import Collection
from .._expression._index_levels import level_names, levels_of
from .._expression._kinds import MultiIndexBase
from .._functions._mapped import divided
from .._functions._numbered import is_for_rows, placed
from .._support._in_place import in_place
from .._support._mixed import DelayedTable
from ._joins import merge_asof
from ._places import value_at
from ._reduced import reduced

NOT_GIVEN: Any = pd.api.extensions.no_default

# Which row stands for one that is not there, as merge_asof() calls it.
NEIGHBOURS = {"ffill": "backward", "pad": "backward", "bfill": "forward", "backfill": "forward", "nearest": "nearest"}


def at_labels(rows: Any, labels: pd.Index, fill_value: Any = None, method: str | None = None, tolerance: Any = None) -> Any:
    """A row for each label, in their order. `fill_value` stands in rows that are new. `method` names the neighbour that stands
    for a row that is not there; both have to be sorted then. Without it, computing is an error if `rows` has a label more than
    once."""
    if method is not None and method not in NEIGHBOURS:
        raise ValueError(f"Invalid fill method. Expecting pad (ffill), backfill (bfill) or nearest. Got {method}")
    wanted = from_pandas(pd.DataFrame(index=labels), npartitions=rows.npartitions, sort=False)
    found = rows if fill_value is None else rows.assign(**{"was there": True})
    if method is None:
        made = wanted.merge(found, left_index=True, right_index=True, how="left", validate="many_to_one")
    else:
        distance = pd.Timedelta(tolerance) if isinstance(tolerance, str) else tolerance
        made = merge_asof(wanted, found, left_index=True, right_index=True, direction=NEIGHBOURS[method], tolerance=distance)
    return made if fill_value is None else made.where(made["was there"].notna(), fill_value)[rows._names()]


def first_moment(label: Any, zone: Any) -> Any:
    """The time at which begins what a text means. One that tells its zone stays for loc to refuse, if the index has none."""
    if not isinstance(label, str):
        return label
    found = pd.Timestamp(label) if zone is None else pd.Timestamp(label, tz=zone)
    return label if zone is None and found.tz is not None else found


def transposed(rows: pd.DataFrame) -> pd.DataFrame:
    return rows.T


def only_value(rows: pd.Series, label: Any) -> pd.Series:
    """The value of the only row.   Errors: KeyError, ValueError."""
    if not len(rows):
        raise KeyError(label)
    if len(rows) > 1:
        raise ValueError(f"at[...]: {len(rows)} rows have the index value {label!r}: use loc to select all of them")
    return rows


def label_of(rows: Any) -> Any:
    """The label of a computed row; None: there is none."""
    return rows.index[0] if len(rows) else None


class Value:
    """What `at` and `iat` give: it chooses a single value, which is lazy."""

    __slots__ = ("_by_label", "_rows")

    def __init__(self, rows: Any, by_label: bool) -> None:
        self._rows, self._by_label = rows, by_label

    def __getitem__(self, key: Any) -> Any:
        rows, label = self._rows, key
        if rows.ndim == 2:
            if not isinstance(key, tuple) or len(key) != 2:
                raise ValueError("selecting a value of a dataframe needs a row and a column, as in df.at[3, 'x'] or df.iat[3, 0]")
            label, name = key
            rows = rows[name if self._by_label else rows._names()[name]]
        if not self._by_label:
            return value_at(rows, label)
        found = rows.loc[label].repartition(npartitions=1)
        return reduced(found.map_partitions(only_value, label, meta=rows._example().iloc[:0]), "first")


class Axes(Collection):
    """What DataFrame and Series share."""

    __slots__ = ()

    @property
    def at(self) -> Value:
        """Selects a single value by index value and column name, as a Scalar: ``df.at[3, "x"]``.

        Follows :attr:`pandas.DataFrame.at`."""
        return Value(self, True)

    @property
    def iat(self) -> Value:
        """Selects a single value by position, as a Scalar: ``df.iat[3, 0]``, or ``series.iat[3]``.

        Follows :attr:`pandas.DataFrame.iat`."""
        return Value(self, False)

    def take(self, indices: Any, axis: Any = 0) -> Any:
        """Selects rows by position, like ``iloc[indices]``.

        Follows :meth:`pandas.DataFrame.take`.

        Parameters
        ----------
        indices : list of int
        axis : {0, "index"}

        Returns
        -------
        Same type as the caller
        """
        refuse("take", {"axis": axis}, axis=(0, "index"))
        rows: Any = self
        return rows.iloc[list(indices)]

    def truncate(self, before: Any = None, after: Any = None, axis: Any = 0, copy: Any = None) -> Any:
        """Keeps the rows between two index values, both included.

        Follows :meth:`pandas.DataFrame.truncate`.

        Parameters
        ----------
        before, after : label, optional
            The first and last index value. For timestamps, a string means its first moment, not the whole day as in `loc`.
        axis : {0, "index"}
        copy
            Ignored.

        Returns
        -------
        Same type as the caller

        Raises
        ------
        ValueError
            `after` is less than `before`.
        """
        refuse("truncate", {"axis": axis}, axis=(0, "index", None))
        rows: Any = self
        if rows.index.dtype.kind == "M" or isinstance(rows._index_type, pd.PeriodDtype):
            before, after = (first_moment(end, getattr(rows._index_type, "tz", None)) for end in (before, after))
        if before is not None and after is not None and before > after:
            raise ValueError(f"Truncate: {after} must be after {before}")
        return rows.loc[before:after]

    def first_valid_index(self) -> Any:
        """Computes the index value of the first row that has a non-missing value.

        Follows :meth:`pandas.DataFrame.first_valid_index`.

        Returns
        -------
        label or None
        """
        rows: Any = self
        return label_of(rows.dropna(how="all")[:1].compute())

    def last_valid_index(self) -> Any:
        """Computes the index value of the last row that has a non-missing value.

        Follows :meth:`pandas.DataFrame.last_valid_index`.

        Returns
        -------
        label or None
        """
        rows: Any = self
        return label_of(rows.dropna(how="all")[-1:].compute())

    @in_place
    def rename_axis(self, mapper: Any = NOT_GIVEN, index: Any = NOT_GIVEN, columns: Any = NOT_GIVEN, axis: Any = 0) -> Any:
        """Sets the name of the index or of the column axis.

        Follows :meth:`pandas.DataFrame.rename_axis`.

        Parameters
        ----------
        mapper : str, or list of str for several levels, optional
            The new name for `axis`.
        index, columns : str, list of str, dict or callable, optional
            The new name of the index and of the column axis, respectively. A dict or a function maps old names to new ones.
        axis : {0, 1, "index", "columns"}

        Returns
        -------
        Same type as the caller
        """
        rows: Any = self
        if isinstance(index, Mapping) or callable(index):
            index = [index.get(name, name) if isinstance(index, Mapping) else index(name) for name in level_names(rows)]
        if mapper is not NOT_GIVEN:
            index, columns = (index, mapper) if axis in (1, "columns") else (mapper, columns)
        if rows.ndim == 1:
            return rows if index is NOT_GIVEN else rows.to_frame("0").rename_axis(index)["0"].rename(rows.name)
        made = rows if columns is NOT_GIVEN else _axes.with_names(rows, pd.DataFrame(columns=rows.columns).rename_axis(
            columns=columns).columns.names)
        if index is NOT_GIVEN:
            return made
        levels = levels_of(made)
        if len(levels) == 1:
            [name] = index if isinstance(index, list) else [index]
            return made.set_index(made.index.to_series().rename(name), sort=False)
        if not isinstance(index, (list, tuple)) or len(index) != len(levels):
            raise ValueError(f"Length of new names must be {len(levels)}, as many as the index has levels")
        return with_levels_like(made, [level.rename(name) for level, name in zip(levels, index)])


class SeriesAxes(Collection):
    """What Series has beyond that."""

    __slots__ = ()

    def reindex(self, index: Any = None, *, method: str | None = None, fill_value: Any = None, tolerance: Any = None) -> Any:
        """Conforms the series to a new index, adding the rows that do not exist.

        Follows :meth:`pandas.Series.reindex`.

        Parameters
        ----------
        index : list-like
            The index of the result. The series' own index must be unique.
        method : {"ffill", "bfill", "nearest"}, optional
            Fills a new row from the previous, next or nearest existing row. The index must be sorted.
        fill_value : scalar
            The value for new rows.
        tolerance : number or duration, optional
            The maximum distance between a new index value and the one it is filled from.

        Returns
        -------
        Series
        """
        rows: Any = self
        value = float("nan") if fill_value is None else fill_value
        return rows.to_frame("0").reindex(index, method=method, fill_value=value, tolerance=tolerance)["0"].rename(rows.name)


class FrameAxes(Collection):
    """What DataFrame has beyond that."""

    __slots__ = ()

    def set_axis(self, labels: Any, *, axis: Any = 0, copy: Any = None) -> Any:
        """Replaces the index or the column names.

        Follows :meth:`pandas.DataFrame.set_axis`.

        Parameters
        ----------
        labels : list-like or Series
            One new label for each row or column.
        axis : {0, 1, "index", "columns"}
            The axis to rename.
        copy
            Ignored.

        Returns
        -------
        DataFrame

        Raises
        ------
        ValueError
            The number of new names is wrong; for rows, this is raised by compute().
        """
        rows: Any = self
        if axis in (1, "columns"):
            made = rows.copy()
            made.columns = labels
            return made
        if isinstance(labels, (MultiIndexBase, pd.MultiIndex)) and labels.nlevels > 1:
            return rows.set_index(labels, sort=False)
        name = getattr(labels, "name", None)
        made = rows.set_index((placed(rows, labels) if is_for_rows(labels) else labels).rename(name), sort=False)
        divisions = getattr(labels, "_mapped_divisions", None)
        return divided(made, divisions, are_computed=True) if divisions and is_beside(rows, labels) else made

    def reindex(self, labels: Any = None, *, index: Any = None, columns: Sequence[Any] | None = None, axis: Any = None,
                method: str | None = None, fill_value: Any = np.nan, tolerance: Any = None) -> Any:
        """Conforms the dataframe to a new index or new column names, adding the rows or columns that do not exist.

        Follows :meth:`pandas.DataFrame.reindex`.

        Parameters
        ----------
        labels : list-like, optional
            The index values, or column names with ``axis="columns"``.
        index : list-like, optional
            The index of the result. The dataframe's own index must be unique.
        columns : list of str, optional
            The names of the columns of the result.
        axis : {0, 1, "index", "columns"}
            The axis that `labels` applies to.
        method : {"ffill", "bfill", "nearest"}, optional
            Fills a new row from the previous, next or nearest existing row. The index must be sorted.
        fill_value : scalar
            The value for new rows and columns.
        tolerance : number or duration, optional
            The maximum distance between a new index value and the one it is filled from.

        Returns
        -------
        DataFrame
        """
        wanted = labels if columns is None and axis in (1, "columns") else columns
        index = labels if index is None and axis not in (1, "columns") else index
        rows: Any = self
        if index is not None:
            value = None if pd.api.types.is_scalar(fill_value) and pd.isna(fill_value) else fill_value
            index = index.compute() if isinstance(index, Collection) else index
            index = index if isinstance(index, pd.Index) else pd.Index(list(index), name=rows.index.name)
            rows = at_labels(rows, index, value, method, tolerance)
        if wanted is None:
            return rows
        names = _labels.listed(list(wanted))
        new = {name: fill_value for name in names if name not in rows._names()}
        if method is not None and new and (rows.columns.is_monotonic_increasing or rows.columns.is_monotonic_decreasing):
            nearest = rows.columns.get_indexer(list(new), method, tolerance=tolerance)
            new |= {name: rows[rows._names()[i]] for name, i in zip(new, nearest, strict=True) if i >= 0}
        elif new:
            warn_of_unused("reindex", {"method": method}, "the columns are not sorted, so new ones are not filled")
        return rows._assigned(new)[names]

    @property
    def T(self) -> Any:
        """The transpose. Its number of columns is unknown, so it is a delayed object that computes to a pandas.DataFrame.

        Follows :attr:`pandas.DataFrame.T`."""
        return DelayedTable(delayed(transposed)(self))

    def transpose(self) -> Any:
        """Returns the transpose. See :attr:`T`.

        Returns
        -------
        Delayed
        """
        return self.T
