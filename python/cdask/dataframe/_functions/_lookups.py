"""Looks values up in the index of other lazy rows with a left join, so that no task needs all of those."""
from __future__ import annotations

import contextlib
from typing import Any, NamedTuple

import pandas as pd

from ... import _abi
from ..._conversion._retyping import with_index
from ..._support._pandas_versions import holds_strings
from .._calls import _row_ids
from .._calls._alike_levels import alike_levels
from .._calls._arguments import operand
from .._calls._native import made_of, size_of
from .._calls._same_rows import columns_of, labelled, named_like, numbered
from .._expression._builders import assigned, column_of, index_of
from .._expression._index_levels import level_called, level_names, levels_of
from .._expression._kinds import RowsBase, SeriesBase
from .._types._categories import as_values
from .._types._integers import has_long_integers, numpy_dtype, with_na

KEY, FOUND = "\x7fkey", "\x7ffound"


class Lookup(NamedTuple):
    """An argument of rowwise(). Its members are lazy, and the function gets their partitions."""

    values: Any  # of the other rows, one row for each key
    is_unique: Any  # whether their index is
    found: Any  # whether it has the key; None if nobody asks
    repeated: Any = None  # the other rows themselves if their index is not unique, else none of them

    def aligned(self, keys: pd.Index) -> Any:
        """The values for the keys of a partition. As in pandas, an index may repeat if it equals them.   Errors: ValueError."""
        if self.is_unique or keys.empty:
            return self.values.set_axis(keys)
        if self.repeated is None or not self.repeated.index.equals(keys):
            raise ValueError(REPEATED_INDEX)
        return self.repeated


def can_join(keys: Any, other: Any) -> bool:
    """Whether a join matches the same values as pandas' lookup, which also compares values of different types."""
    if _abi.dk_frame_index_nlevels(other._frame) > 1 or not other._names():
        return False
    ours, theirs = numpy_dtype(keys.dtype), numpy_dtype(other._index_type)
    return bool(ours.kind == theirs.kind == "i" or ours == theirs and (ours.kind in "ufmM" or holds_strings(ours)))


def lookup(keys: Any, other: Any) -> Lookup:
    """`other` for each row of the column `keys`, in the same partitions."""
    table = numbered(other, "value")
    unique = assigned(table, {KEY: index_of(other), FOUND: operand(True)}).drop_duplicates(KEY, split_out=1)
    with _row_ids.row_numbers_as_values():  # the caller has warned
        joined = labelled(columns_of(keys), [KEY]).merge(unique, how="left", on=KEY)
    return Lookup(named_like(joined, other, table), size_of(unique) == size_of(other), column_of(joined, FOUND).notna())


def rows_if(condition: Any, rows: Any) -> Any:
    """All rows if the Scalar `condition` is true, else none."""
    mask = column_of(assigned(numbered(rows, "value"), {KEY: condition}), KEY)
    return rows._like(_abi.dk_filter(rows._frame, mask._frame))


def partitioned_like(rows: Any, other: Any) -> Any:
    """`other` in partitions that may have the same index as those of `rows`, which lets it repeat. None: there are none."""
    if rows.npartitions == 1:
        return other.repartition(npartitions=1)
    if rows.known_divisions and other.known_divisions and rows._index_type == other._index_type \
            and rows.divisions != other.divisions:
        with contextlib.suppress(ValueError, TypeError):  # it reaches beyond them, or they are categories
            return other.repartition(divisions=rows.divisions, force=True)
    return other if other.npartitions == rows.npartitions else None


def lazy_if_index_repeats(rows: Any, other: Any) -> Any:
    """Each partition of `rows` needs its own part of such a pandas object, where otherwise it looks values up in all of it."""
    is_pandas = isinstance(other, (pd.Series, pd.DataFrame)) and isinstance(rows, RowsBase)
    return operand(other) if is_pandas and rows.npartitions > 1 and rows.known_divisions and not other.index.is_unique else other


def aligned_lookup(keys: Any, other: Any) -> Lookup | None:
    """lookup() for aligning `other` on an index. None: a join cannot do that, or both are one partition anyway."""
    if max(keys.npartitions, other.npartitions) == 1 or not can_join(keys, other):
        return None
    found = lookup(keys, other)
    return found._replace(repeated=partitioned_like(keys, rows_if(~found.is_unique, other)))


def is_series(thing: Any) -> bool:
    """An index is none."""
    return isinstance(thing, SeriesBase) and type(thing).__name__ == "Series"


def map_lookup(keys: Any, func: Any = None, na_action: Any = None, **others: Any) -> Lookup | None:
    """lookup() for the arguments of Series.map(); None: they are no lazy Series that a join can look up."""
    if not is_series(func) or others or na_action not in (None, "ignore") or not can_join(keys, func):
        return None
    return lookup(keys, func[index_of(func).notna()] if na_action else func)._replace(found=None)


class MappedByLookup:
    """Series.map() of a Lookup."""

    __name__, takes_partitions, keeps_rows = "map", True, True

    def __call__(self, keys: pd.Series, found: Lookup) -> Any:
        if not found.is_unique:
            raise pd.errors.InvalidIndexError("Reindexing only valid with uniquely valued Index objects")
        return found.values.set_axis(keys.index).rename(keys.name)


def shared_level(multi: Any, single: Any) -> Any:
    """The level of `multi` that is called as the index of `single`.   Errors: ValueError."""
    name = index_of(single).name
    if name is None or name not in level_names(multi):
        raise ValueError(f"cannot join with no overlapping index names: {name!r} is not among the levels {level_names(multi)}; "
                         "name the index after a level with rename_axis(), or pass level=")
    return level_called(multi, name)


def lookup_keys(rows: Any, column: Any) -> tuple[Any, Any]:
    """What each of `rows` looks up in the index of `column`, and `column` with an index of one level for that.
    Errors: ValueError, the indexes share no level."""
    ours = levels_of(rows)
    column = with_na(column) if has_long_integers(column) else column
    if len(ours) == 1:
        return index_of(rows), column
    column = operand(column)
    theirs = levels_of(column)
    if len(theirs) == 1:
        key = shared_level(rows, column)
        return as_values(key) if key.dtype == "category" else key, column
    if level_names(rows) != level_names(column):
        ours = [level_called(rows, level.name) for level in theirs]
    pairs = map(alike_levels, zip(ours, theirs, strict=True))
    keys, index = (made_of("row_key_with_missing", first, rest) for first, *rest in zip(*pairs, strict=True))
    return keys, with_index(column, index)


REPEATED_INDEX = ("cannot reindex on an axis with duplicate labels: the column has other rows than the dataframe, and several of "
                  "them with the same index value")
