"""Dataframes side by side, row by row where their keys are equal."""
from __future__ import annotations

import ctypes
import datetime
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

import numpy as np
import pandas as pd
from pandas.errors import MergeError

from ... import _abi
from ..._binding._ignored import warn_of_unused
from ..._binding._lifetime import Lazy
from ..._conversion import _carried, _labels
from ..._conversion._dtypes import knows_categories
from ..._conversion._pandas_schema import types_with_labels
from ..._support._pandas_versions import holds_strings, is_str
from .._calls._arguments import label_list, operand, refuse, refuse_lazy
from .._calls._hive_keys import beside_columns, beside_values
from .._expression._collections import Collection
from .._expression._index_levels import level_names, levels_of, with_labels
from .._expression._kinds import FrameBase, SeriesBase
from .._functions._level_alignment import with_categories_of
from .._types._categories import as_values, as_values_unless_equal, dtype_of, is_ordered
from .._types._integers import with_common_keys, with_exact_columns, with_exact_indexes
from ._concat import with_object_indexes
from ._dask_collections import own_rows
from ._object_keys import as_objects, has_objects, unified
from ._sorting import SHUFFLES

if TYPE_CHECKING:
    from .._frames import DataFrame

Keys = str | Sequence[str] | None
MOST_JOINS = 64  # one after the other
PLAIN_KEYS = _abi.DK_INT32, _abi.DK_INT64, _abi.DK_FLOAT64, _abi.DK_TEXT
INDEX = object()  # among the names of keys


class Joining(Collection):
    """The methods of DataFrame that join it with others."""

    __slots__ = ()

    def merge(self, right: Any, how: str = "inner", on: Keys = None, left_on: Keys = None, right_on: Keys = None,
              left_index: bool = False, right_index: bool = False, suffixes: Sequence[str | None] = ("_x", "_y"),
              indicator: bool | str = False, shuffle_method: str | None = None, npartitions: int | None = None,
              broadcast: bool | float | None = None, *, sort: bool = False, copy: Any = None,
              validate: str | None = None) -> DataFrame:
        """Joins two dataframes on columns, or on their indexes.

        The result keeps the row order and partitions of the left dataframe, or of the right one for ``how="right"``. The other
        side is loaded into memory whole, if that leaves half of the memory budget free. If both sides have known divisions and
        are joined on their indexes, only the overlapping partitions are loaded. An outer join is sorted by the key. Null keys
        match each other.

        An outer join sorts unordered categories by value, and null keys last. An index of unknown, unordered string categories
        becomes a string index. Numeric keys of different types are compared exactly, and the key of a right or outer join has a
        type that holds both. Python objects match if they are equal, also beside a key of another type.

        Follows :meth:`dask.dataframe.DataFrame.merge`.

        Parameters
        ----------
        right : DataFrame or Series
            A cdask or pandas object. A Series must have a name.
        how : {"inner", "left", "right", "outer", "cross", "leftsemi", "left_anti", "right_anti"}
            "cross" pairs every left row with every right row. "leftsemi" returns each left row that has a match once, without the
            right columns. "left_anti" and "right_anti" return the rows that have no match.
        on : str or list of str, optional
            The columns or index names to join on, which both sides must have. Default: all common columns, or the indexes if
            there are none.
        left_on, right_on : str or list of str, optional
            The keys of each side, if their names differ.
        left_index, right_index : bool
            Whether to join on the index of that side. Each key column of the other side is matched with one index level.
        suffixes : pair of str
            The suffixes for non-key columns that are on both sides.
        indicator : bool or str
            Whether to add a column ``_merge`` that says which side each row came from. A string sets the column's name.
        shuffle_method
            Ignored: it makes no difference here.
        npartitions : int, optional
            The number of output partitions. Default: that of the side whose rows stay in place, or of the side with more
            partitions.
        broadcast : bool, optional
            If False, neither side is loaded into memory whole, and the result is sorted by the key. This skips the shuffle that
            restores the row order. Use it for two large dataframes.
        sort : bool
            Whether the rows are sorted by the key.
        copy
            Ignored.
        validate : {"one_to_one", "one_to_many", "many_to_one", "many_to_many"}, optional
            Checks at compute time that the keys are unique on each side marked "one".

        Returns
        -------
        DataFrame
            A join on columns numbers the rows from 0. Other joins keep the index values.

        Raises
        ------
        KeyError
            There is no such column.
        pandas.errors.MergeError
            The key types cannot be compared, two columns would have the same name, or arguments conflict. This is a subclass of
            ValueError.
        """
        refuse("merge", {"shuffle_method": shuffle_method}, shuffle_method=SHUFFLES)
        if sort:
            if left_index != right_index:
                raise NotImplementedError("merge(sort=True) is not supported when joining an index with a column: call "
                                          "sort_values() on the result")
            right = side("right", right)
            joined = self.merge(right, how, on, left_on, right_on, left_index, right_index, suffixes, indicator,
                                npartitions=npartitions, broadcast=broadcast, validate=validate)
            own = right_on if how == "right" else left_on
            names = _labels.listed(on if own is None else own) or [name for name in self._names() if name in right._names()]
            return in_order(joined, [] if left_index else names, suffixes[how == "right"], how)
        left_suffix, right_suffix = (suffix_of(suffix) for suffix in suffixes)
        if left_suffix and left_suffix == right_suffix:  # the library needs a label for each column
            joined = self.merge(right, how, on, left_on, right_on, left_index, right_index, (suffixes[0], f"{suffixes[1]}\x7f"),
                                indicator, npartitions=npartitions, broadcast=broadcast, validate=validate)
            return joined.rename(columns=lambda label: label.removesuffix("\x7f") if isinstance(label, str) else label)
        name = "_merge" if indicator is True else indicator or None
        if how == "cross":
            if on is not None or left_on is not None or right_on is not None or left_index or right_index:
                raise MergeError("Can not pass on, right_on, left_on or set right_index=True or left_index=True")
            if validate not in ("m:m", "many_to_many"):
                warn_of_unused("merge", {"validate": validate}, "a cross join has no keys")
            key, rows = "__cross__", (self, side("right", right))
            left, other = (one.assign(**{key: 1}) for one in rows)  # type: ignore[union-attr]
            both = left.merge(other, on=key, suffixes=suffixes, indicator=indicator, npartitions=npartitions)
            return both.drop(columns=key)
        if any(hasattr(type(key), "npartitions") for key in (on, left_on, right_on)):
            raise NotImplementedError("merge(): a key must be the name of a column or of the index: assign the lazy one first")
        if any(isinstance(key, (pd.Series, np.ndarray)) and len(key) > 1 for key in (left_on, right_on)):
            raise MergeError("merge(): left_on and right_on take names of columns: add the values first, df.assign(key=...)")
        other = side("right", right)  # which stays until the expression is built
        if on is None and left_on is None and right_on is None and not left_index and not right_index:
            left_index = right_index = not set(self._names()) & set(other._names())  # as Dask does it
        same = _labels.listed(on if left_on is None else left_on if left_on == right_on else None)
        levels = [levels_among(rows, same) for rows in (self, other)] if len(same) > 1 else [[], []]
        if any(levels):
            joined = with_levels_as_columns(self, same, levels[0]).merge(
                with_levels_as_columns(other, same, levels[1]), how, same, suffixes=suffixes, npartitions=npartitions,
                indicator=indicator, broadcast=broadcast, validate=validate)
            common = [name for name in same if name in levels[0] and name in levels[1]]
            return joined.set_index(common, sort=False) if common else joined
        if left_index and right_index and shared_levels(self, other):
            return joined_on_levels(self, other, how, {"suffixes": suffixes, "indicator": indicator, "npartitions": npartitions,
                                                       "broadcast": broadcast, "validate": validate})
        options = _abi.dk_merge_options(
            how=how.encode(), on=keys("on", on), left_on=keys("left_on", left_on), right_on=keys("right_on", right_on),
            left_index=left_index, right_index=right_index, left_suffix=left_suffix, right_suffix=right_suffix,
            indicator=None if name is None else name.encode(), validate=None if validate is None else validate.encode(),
            exchange=broadcast is False, npartitions=npartitions or 0)
        ours: Any = self
        pair = (left_on, right_on) if on is None else (on, on)
        is_plain = not (left_index or right_index) and have_plain_keys(ours, other, *pair)
        shared = [] if is_plain else shared_keys(ours, other, on, left_on, right_on, left_index or right_index)
        for name, theirs in shared:
            convert = conversion_beside(ours[name].dtype, other[theirs].dtype)
            ours, other = as_values_unless_equal(beside_columns([ours, other], [name, theirs]), [name, theirs], convert)
            if are_numbers_and_string_categories(ours[name].dtype, other[theirs].dtype):
                ours = ours._assigned({name: as_objects(ours[name])})
                other = other._assigned({theirs: as_objects(other[theirs])})
            if how == "outer" and name == theirs:
                ours, other = with_exact_columns([ours, other], name)
        if how == "outer" and left_index and right_index:
            ours, other = with_exact_indexes([ours, other])
        ours, other = with_values_beside_labels(ours, other, left_on, right_on, left_index, right_index)
        if left_index and right_index and are_numbers_and_strings(ours._index_type, other._index_type):
            ours, other = with_object_indexes([ours, other], of_tuples=False)
        if not is_plain and any(map(_carried.is_pickled, [*types_with_labels(ours), *types_with_labels(other)])):
            named = [_labels.listed(own if on is None else on) or [name for name, _ in shared] for own in (left_on, right_on)]
            named = [[INDEX] if is_index else own for own, is_index in zip(named, (left_index, right_index))]
            ours, other = with_unified_keys(ours, other, *named)
        try:
            made = self._like(_abi.dk_merge(ours._frame, other._frame, ctypes.byref(options)))
        except ValueError as error:
            raise MergeError(str(error)) from None
        if how in ("right", "right_anti"):
            made = with_common_keys(made, ours, other, [name for name, theirs in shared if name == theirs])
        if how == "outer" and left_index and right_index:
            made = with_categories_of(made, [ours, other])
        elif how == "outer":
            named = [_labels.listed(own if on is None else on) for own in (left_on, right_on)]
            made = in_order_of_categories(made, named if any(named) else [[name for name, _ in shared]] * 2, suffixes)
        return made if npartitions in (None, made.npartitions) else made.repartition(npartitions=npartitions)

    def join(self, other: Any, on: Keys = None, how: str = "left", lsuffix: str = "", rsuffix: str = "",
             shuffle_method: str | None = None, npartitions: int | None = None) -> DataFrame:
        """Joins the columns of another dataframe, matching its index with this index or with a column.

        Follows :meth:`dask.dataframe.DataFrame.join`.

        Parameters
        ----------
        other : DataFrame, Series, or list of them
            A cdask or pandas object.
        on : str, optional
            The column to match with the index of `other`. Default: the index.
        how : {"left", "right", "inner", "outer"}
            See :meth:`merge`.
        lsuffix, rsuffix : str
            The suffixes for columns that are on both sides.
        shuffle_method
            Ignored.
        npartitions : int, optional
            See :meth:`merge`.

        Returns
        -------
        DataFrame

        Raises
        ------
        ValueError
            Both sides have a column with the same name, and no suffix is given.
        """
        if isinstance(other, (list, tuple)):
            joined: Any = self
            for one in in_few_frames(other, how):
                joined = joined.join(one, on=on, how=how, npartitions=npartitions)
            return joined
        return self.merge(other, how=how, left_on=on, left_index=on is None, right_index=True, suffixes=(lsuffix, rsuffix),
                          shuffle_method=shuffle_method, npartitions=npartitions)


def merge(left: Any, right: Any, how: str = "inner", on: Keys = None, left_on: Keys = None, right_on: Keys = None,
          left_index: bool = False, right_index: bool = False, sort: bool = False,
          suffixes: Sequence[str | None] = ("_x", "_y"), copy: Any = None, indicator: bool | str = False,
          validate: str | None = None, **options: Any) -> DataFrame:
    """Joins two dataframes, see :meth:`DataFrame.merge`.

    Follows :func:`dask.dataframe.merge`.

    Parameters
    ----------
    left, right : DataFrame or Series
        A cdask or pandas object.
    how, on, left_on, right_on, left_index, right_index, sort, suffixes, copy, indicator, validate, **options
        See :meth:`DataFrame.merge`.

    Returns
    -------
    DataFrame
    """
    joined: DataFrame = side("left", left).merge(
        right, how=how, on=on, left_on=left_on, right_on=right_on, left_index=left_index, right_index=right_index, sort=sort,
        suffixes=suffixes, copy=copy, indicator=indicator, validate=validate, **options)
    return joined


def in_few_frames(frames: Sequence[Any], how: str) -> Sequence[Any]:
    """A long list for join(), joined in pairs first: one join after the other would nest the expression too deeply."""
    while len(frames) > MOST_JOINS and how in ("left", "inner", "outer"):
        pairs = [frames[i:i + 2] for i in range(0, len(frames), 2)]
        frames = [side("other", first).join(rest, how="inner" if how == "inner" else "outer") for first, *rest in pairs]
    return frames


def levels_among(rows: Any, keys: Sequence[Any]) -> list[Any]:
    """Which of `keys` are no columns, but levels of the index."""
    return [name for name in level_names(rows) if name is not None and name in keys and name not in rows._names()]


def shared_levels(left: Any, right: Any) -> list[Any]:
    """The names of the levels on which two indexes are joined; none if they are compared as a whole."""
    if _abi.dk_frame_index_nlevels(left._frame) == _abi.dk_frame_index_nlevels(right._frame) == 1:
        return []
    ours, theirs = level_names(left), level_names(right)
    return [] if ours == theirs or None in (*ours, *theirs) else [name for name in ours if name in theirs]


def joined_on_levels(left: Any, right: Any, how: str, options: dict[str, Any]) -> Any:
    """A join of indexes on the levels that they share. The result has the levels of both. As in pandas, an index of one level
    adds no rows to a MultiIndex."""
    ours, theirs = level_names(left), level_names(right)
    if len(theirs) == 1:
        how = {"outer": "left", "right": "inner"}.get(how, how)
    if len(ours) == 1:
        how = {"outer": "right", "left": "inner"}.get(how, how)
    names = [*theirs, *ours] if len(ours) == 1 or how == "right" else [*ours, *theirs]
    joined = left.reset_index().merge(right.reset_index(), how, shared_levels(left, right), **options)
    return joined.set_index(list(dict.fromkeys(names)), sort=False)


def in_order(joined: Any, names: list[Any], suffix: str | None, how: str) -> Any:
    """What a join gave, sorted by its key: columns that had these names before it, or else the labels."""
    if how == "cross":
        return joined
    if not names:
        return joined.sort_index()
    known = joined._names()
    return joined.sort_values([name if name in known else f"{name}{suffix or ''}" for name in names], ignore_index=True)


def in_order_of_categories(joined: Any, names: list[list[Any]], suffixes: Sequence[str | None]) -> Any:
    """An outer join, sorted again if a key has ordered categories, which the library sorts as strings. `names` are the key
    columns of each side; a side that is joined by its index has none."""
    known = joined._names()
    sides = [[name if name in known else f"{name}{suffix or ''}" for name in own]
             for own, suffix in zip(names, suffixes) if own]
    if not all(name in known for own in sides for name in own) or not any(is_ordered(joined[name]) for name in sides[0]):
        return joined
    keys = {f"\x7fkey{i}": joined[ours] if ours == theirs else joined[ours].fillna(joined[theirs])
            for i, (ours, theirs) in enumerate(zip(sides[0], sides[-1]))}
    return joined._assigned(keys).sort_values(list(keys), ignore_index=len(sides) == 2)[known]


def with_levels_as_columns(rows: Any, keys: Sequence[Any], levels: list[Any]) -> Any:
    """The rows with these levels as columns, each at its place among the keys, and without the others."""
    names = rows._names()
    for i, name in enumerate(keys):
        if name in levels:
            names.insert(i, name)
    return rows.reset_index()[names] if levels else rows


def have_plain_keys(left: Any, right: Any, left_on: Keys, right_on: Keys) -> bool:
    """Whether the keys are columns of signed integers, floats or strings, which need no conversion. It looks at no other column:
    a chain of joins has hundreds."""
    named = [(rows, name) for rows, on in ((left, left_on), (right, right_on)) for name in _labels.listed(on)]
    try:
        return bool(named) and all(Lazy(_abi.dk_col(rows._frame, _labels.encoded(name)))._kinds()[0] in PLAIN_KEYS
                                   for rows, name in named)
    except KeyError:
        return False


def shared_keys(rows: Any, other: Any, on: Keys, left_on: Keys, right_on: Keys, has_index: bool) -> list[tuple[Any, Any]]:
    """The columns of both sides that are one in the result, or of which one has categories."""
    ours, theirs = rows._names(), other._names()
    if on is None and left_on is None and right_on is None:
        return [] if has_index else [(name, name) for name in ours if name in theirs]
    pairs = zip(_labels.listed(on if left_on is None else left_on), _labels.listed(on if right_on is None else right_on))
    return [(left, right) for left, right in pairs if left in ours and right in theirs
            and (left == right or (rows[left].dtype == "category") != (other[right].dtype == "category"))]


def are_numbers_and_strings(*types: Any) -> bool:
    return any(of.kind in "iuf" for of in types) and any(map(holds_strings, types))


def are_numbers_and_string_categories(*types: Any) -> bool:
    """pandas joins such columns as objects, although it refuses numbers and plain strings."""
    return any(of.kind in "iuf" for of in types) and any(
        knows_categories(of) and of.categories.inferred_type == "string" for of in types)


def key_called(rows: Any, name: Any) -> Any:
    """A key column, or an index of one level; None: there is none."""
    if name in rows._names():
        return rows[name]
    index, *others = levels_of(rows)
    return index if not others and name in (INDEX, index.name) else None


def with_key(rows: Any, name: Any, values: Any) -> Any:
    return rows._assigned({name: values}) if name in rows._names() else with_labels(rows, lambda _: values)


def with_unified_keys(left: Any, right: Any, left_keys: list[Any], right_keys: list[Any]) -> tuple[Any, Any]:
    """Both sides. Where the key of one has Python objects, both have, and equal ones are the same."""
    for ours, theirs in zip(left_keys, right_keys):
        pair = key_called(left, ours), key_called(right, theirs)
        if all(key is not None for key in pair) and any(map(has_objects, pair)):
            pair = tuple(unified(*(pair if pair[0]._kinds() == pair[1]._kinds() else map(as_objects, pair))))
            left, right = with_key(left, ours, pair[0]), with_key(right, theirs, pair[1])
    return left, right


def values_of_key(key: Any) -> Any:
    """A categorical key as its values. Strings would not match the intervals or the like of the other side."""
    values = as_values(key)
    are_objects = holds_strings(values.dtype) and dtype_of(key).categories.inferred_type not in ("string", "empty")
    return as_objects(key) if are_objects else values


def conversion_beside(*dtypes: Any) -> Any:
    """How a categorical key becomes its values. Beside a key of strings, intervals match by their strings."""
    return as_values if any(is_str(one) or isinstance(one, pd.StringDtype) for one in dtypes) else values_of_key


def with_values_beside_labels(ours: Any, other: Any, left_on: Keys, right_on: Keys, left_index: bool,
                              right_index: bool) -> tuple[Any, Any]:
    """Both sides of a join with an index. A categorical key is one of its values where the other key has another type."""
    def plain(rows: Any, name: Any, key: Any, beside: Any) -> Any:
        if key.dtype != "category" or beside.dtype == "category" or (name is INDEX and holds_strings(beside.dtype)):
            return rows
        key = beside_values(key, [0] if beside.dtype.kind in "iuf" else [])
        return with_key(rows, name, conversion_beside(beside.dtype)(key) if key.dtype == "category" else key)
    names = [[INDEX] if is_index else _labels.listed(on) for on, is_index in ((left_on, left_index), (right_on, right_index))]
    if not (left_index or right_index) or any(len(own) != 1 for own in names):
        return ours, other
    left, right = key_called(ours, names[0][0]), key_called(other, names[1][0])
    if left is None or right is None:
        return ours, other
    return plain(ours, names[0][0], left, right), plain(other, names[1][0], right, left)


def merge_asof(left: Any, right: Any, on: str | None = None, left_on: str | None = None, right_on: str | None = None,
               left_index: bool = False, right_index: bool = False, by: Keys = None, left_by: Keys = None, right_by: Keys = None,
               suffixes: Sequence[str | None] = ("_x", "_y"), tolerance: Any = None, allow_exact_matches: bool = True,
               direction: str = "backward") -> DataFrame:
    """Joins each left row with the right row that has the nearest key. Both sides must be sorted by the key, which is a timestamp
    or a number.

    Integer keys beyond the range of int64 raise an error.

    Follows :func:`dask.dataframe.merge_asof`.

    Parameters
    ----------
    left, right : DataFrame or Series
        cdask or pandas objects. `right` is loaded into memory whole, unless it is too large for the workers of a cluster.
    on : str, optional
        The key column.
    left_on, right_on : str, optional
        The key of each side, if the names differ.
    left_index, right_index : bool
        Whether to join on the index of that side.
    by, left_by, right_by : str or list of str, optional
        Columns that must match exactly, in addition to the key.
    suffixes : pair of str
        The suffixes for non-key columns that are on both sides.
    tolerance : int, float or timedelta, optional
        The maximum distance between matching keys.
    allow_exact_matches : bool
        Whether equal keys match.
    direction : {"backward", "forward", "nearest"}
        "backward" takes the last right row at or before the key, "forward" the first one at or after it, and "nearest" the closer
        of the two.

    Returns
    -------
    DataFrame
        One row per row of `left`. A join on the index keeps the index values. Otherwise the rows are numbered from 0.

    Raises
    ------
    KeyError
        There is no such column.
    pandas.errors.MergeError
        The key types cannot be compared, or arguments conflict. This is a subclass of ValueError. Missing or unsorted keys raise
        ValueError at compute time.
    """
    ours, theirs = side("left", left), side("right", right)
    left_suffix, right_suffix = (suffix_of(suffix) for suffix in suffixes)
    names = {"on": on, "left_on": left_on, "right_on": right_on}
    chosen = {what: keys(what, name) for what, name in names.items()}
    if any(one.count > 1 for one in chosen.values()):
        raise MergeError("can only asof on a key: name further columns in `by`")
    for word, both, parts in (("on", on, (left_on, right_on)), ("by", by, (left_by, right_by))):
        if both is not None and any(part is not None for part in parts):
            raise MergeError(f'Can only pass argument "{word}" OR "left_{word}" and "right_{word}", not a combination of both.')
    key = _labels.listed(left_on if on is None and left_on == right_on else on)
    if levels_among(ours, key) and levels_among(theirs, key):  # the rows are numbered anew, which would lose the key
        ours, theirs = (with_levels_as_columns(rows, key, key) for rows in (ours, theirs))
    options = _abi.dk_merge_asof_options(
        **{what: one.names[0] if one.count else None for what, one in chosen.items()}, left_index=left_index,
        right_index=right_index, by=keys("by", by), left_by=keys("left_by", left_by), right_by=keys("right_by", right_by),
        left_suffix=left_suffix, right_suffix=right_suffix, direction=direction.encode(),
        no_exact_matches=not allow_exact_matches, tolerance=None if tolerance is None else length_of(tolerance))
    try:
        return ours._like(_abi.dk_merge_asof(ours._frame, theirs._frame, ctypes.byref(options)))  # type: ignore[no-any-return]
    except ValueError as error:
        raise MergeError(str(error)) from None


def length_of(tolerance: Any) -> bytes:
    """A length of time or a number for the library.   Errors: MergeError, TypeError."""
    if isinstance(tolerance, (datetime.timedelta, np.timedelta64)):
        if pd.Timedelta(tolerance) < pd.Timedelta(0):
            raise MergeError("tolerance must be non-negative")
        return f"{pd.Timedelta(tolerance).as_unit('ns').value}ns".encode()
    if isinstance(tolerance, str) or not isinstance(tolerance, (int, float, np.number)):
        raise TypeError(f"merge_asof(): tolerance is a number or a pandas.Timedelta, not {type(tolerance).__name__}")
    return repr(float(tolerance) if isinstance(tolerance, (float, np.floating)) else int(tolerance)).encode()


def side(what: str, data: Any) -> Any:
    """`data` as a lazy dataframe.   Errors: TypeError, ValueError."""
    data = own_rows(data)
    if not isinstance(data, (FrameBase, SeriesBase, pd.DataFrame, pd.Series)):
        refuse_lazy(data, "merge()")
        raise TypeError(f"merge(): {what} is a {type(data).__name__}: only DataFrames and Series can be joined")
    lazy = operand(data)
    if isinstance(lazy, FrameBase):
        return lazy
    if lazy.name is None:
        raise ValueError("Cannot merge a Series without a name")
    return lazy.to_frame()


def keys(what: str, names: Keys) -> Any:
    """Names of columns for the library.   Errors: TypeError."""
    names = _labels.listed(names)
    strange = [name for name in names if not _labels.is_label(name)]
    if strange:
        raise TypeError(f"merge(): {what} takes names of columns, not {type(strange[0]).__name__}: add the values as a column "
                        "first, df.assign(key=...)")
    return label_list(names)


def suffix_of(suffix: str | None) -> bytes:
    return b"" if suffix is None else suffix.encode()
