"""Rows that are sorted so that each group is a run. The partitions are even however large a group is, and the cumulative
functions of whole columns tell where each run begins and ends."""
from __future__ import annotations

import copy
from collections.abc import Sequence
from typing import Any

import pandas as pd

from ... import _abi
from ..._support._pandas_versions import holds_strings
from .._calls._same_rows import side_by_side
from .._expression._index_levels import levels_of
from .._expression._kinds import new_frame, new_series
from .._operations._logical_methods import lacks_kernels
from .._operations._object_keys import has_objects, sort_key
from .._operations._ordered import as_ranks
from .._operations._reductions import where
from .._types._categories import is_ordered
from .._types._level_categories import remember
from ._group_labels import are_plain, positions_of, row_key_of
from ._group_order import with_sort_keys

BLOCK_ROWS = 64  # that stay together when rows are only spread


def numbered(columns: list[Any]) -> Any:
    """A dataframe of the columns, which are named by their positions."""
    return side_by_side(columns, map(str, range(len(columns))))


class Runs:
    """The runs of rows in which some columns are equal. All results have a value for each row."""

    def __init__(self, columns: list[Any]) -> None:
        self.key = row_key_of(columns)
        self.begins = self.key != self.key.shift(1)
        self.positions = positions_of(self.begins)

    def numbers(self) -> Any:
        """From 1."""
        return self.begins.astype("int64").cumsum()

    def first(self, column: Any) -> Any:
        return where(column, self.begins).ffill()

    def last(self, column: Any) -> Any:
        return where(column, self.key != self.key.shift(-1)).bfill()


def comparable(column: Any) -> Any:
    """What the library sorts as pandas sorts `column`; None: there is no such column."""
    if isinstance(column.dtype, pd.CategoricalDtype):
        return as_ranks(column) if is_ordered(column) else None
    is_known = column.dtype.kind in "biufmM" or holds_strings(column.dtype)
    return column if is_known and not lacks_kernels(column.dtype) else None


def indexed_by_position(rows: Any) -> Any:
    """A dataframe's rows in any order, indexed by where they were. So they find their way back after a sort."""
    blocks = positions_of(rows[rows._names()[0]]) // BLOCK_ROWS
    return new_frame(_abi.dk_gather_groups(rows._frame, blocks._frame, False))


def ranks(groups: Any, values: Any, method: str = "average", ascending: bool = True, na_option: str = "keep",
          pct: bool = False) -> Any:
    """The rank of each of the comparable() `values` in its group, as float64."""
    keys = groups._keys
    is_number = len(keys) == 1 and keys[0].dtype.kind in "iumM"
    rows = numbered([keys[0] if is_number else row_key_of(keys), values])
    found = indexed_by_position(rows)
    found = found.assign(position=levels_of(found)[0]) if method == "first" else found
    found = found.sort_values(found._names(), ascending=[True, bool(ascending), True][:len(found._names())],
                              na_position="first" if na_option == "top" else "last")
    made = ranks_in_runs(found["0"], found["1"], method, na_option == "keep", pct)
    made = new_series(_abi.dk_return_rows(made._frame, rows._frame))
    for column in [*([values] if na_option == "keep" else []), *(keys if groups._options.get("dropna") is not False else [])]:
        made = where(made, column.notna())
    return made


def ranks_in_runs(key: Any, values: Any, method: str, skips_missing: bool, pct: bool) -> Any:
    groups, ties = Runs([key, values.isna()] if skips_missing and pct else [key]), Runs([key, values])
    counted = (ties.numbers() if method == "dense" else groups.positions).astype("float64")
    before = groups.first(counted) - 1
    if method == "average":
        made = (ties.first(counted) + ties.last(counted)) / 2
    else:
        made = ties.first(counted) if method == "min" else ties.last(counted) if method == "max" else counted
    return (made - before) / (groups.last(counted) - before) if pct else made - before


class SortedGroups:
    """The rows that have a group, in the order of the groups, and within these in their own order or by some columns."""

    def __init__(self, groups: Any, columns: list[Any], ascending: Sequence[bool] = ()) -> None:
        """`columns` go with the rows. The first ones are sorted by, one for each item of `ascending`."""
        self.groups, self.given = groups, [groups._keys, levels_of(groups._rows), columns]
        every = [column for some in self.given for column in some]
        rows, order = with_sort_keys(groups._with(observed=True), numbered(every))
        names = [rows._names()[i] if are_plain(groups) and not has_objects(one) else f"order {i}" for i, one in enumerate(order)]
        order = [sort_key(one, is_only_key=False) for one in order]  # groups have numbers before strings
        then = rows._names()[len(every) - len(columns):][:len(ascending)]
        rows = rows._assigned(dict(zip(names, order)))
        self.take(rows.sort_values([*names, *then], ascending=[*[True] * len(names), *ascending]))
        self.runs = Runs([self.rows[name] for name in names])

    def take(self, rows: Any) -> None:
        self.rows, found = rows, (rows[name] for name in rows._names())
        self.keys, self.levels, self.columns = ([next(found).rename(one.name) for one in some] for some in self.given)

    def of(self, rows: Any) -> SortedGroups:
        """The same columns of what was made of `self.rows`. Its `runs` remain those of these."""
        made = copy.copy(self)
        made.take(rows)
        return made

    def finished(self, made: Any) -> Any:
        """A result whose index begins with the keys, as the user wants it. Unless the groups are plain it has one partition."""
        made = made if are_plain(self.groups) else made._like(_abi.dk_coalesce(made._frame))
        return remember(self.groups._of_functions(made, None), self.groups._keys)
