"""Finds the types of a row-wise function's results from its first rows. It may have effects, so their results are kept, and it is
not called for these rows again."""
from __future__ import annotations

from typing import Any

import pandas as pd

from ... import _abi, _tasks
from ..._support._pandas_versions import STR
from .._calls._native import made_of
from .._calls._same_rows import columns_of, numbered, side_by_side
from ._untyped_results import concatenated, pickled

COUNT = 32


def first_rows_of(rows: Any) -> Any:
    return rows._like(_abi.dk_limit(rows._frame, COUNT, 1))


def with_positions(rows: Any) -> Any:
    """The columns of `rows`, and one in which the rows of the first partition count from 0, and others have larger numbers."""
    columns = columns_of(numbered(rows, "column"))
    return side_by_side([*columns, made_of("row_position", columns[0].isna(), [])], map(str, range(len(columns) + 1)))


class RowsAndResults:
    """Runs a call. Its one row is a pickle of the partition and of the result."""

    def __init__(self, call: _tasks.Call) -> None:
        self.call, self.__name__ = call, _tasks.name_of(call.function)

    def __call__(self, rows: Any) -> pd.Series:
        return pd.Series([pickled((rows.copy(), self.call.run([rows])))], dtype=STR)


class AfterFirstRows:
    """Runs a call with a partition of with_positions(rows), except for the first rows. Their results are known, unless the rows
    have come out differently this time, as those of a random function or of a changed file do."""

    def __init__(self, call: _tasks.Call, rows: Any, first: Any, known: Any) -> None:
        self.call, self.first, self.known, self.__name__ = call, first, known, _tasks.name_of(call.function)
        self.columns: Any = None if rows.ndim == 1 else rows.columns
        self.name: Any = rows.name if rows.ndim == 1 else None

    def __call__(self, numbered_rows: pd.DataFrame) -> Any:
        positions = numbered_rows.iloc[:, -1].to_numpy()
        rows = numbered_rows.iloc[:, 0].rename(self.name) if self.columns is None else numbered_rows.iloc[:, :-1].set_axis(
            self.columns, axis=1)
        count = int((positions < len(self.known)).sum())
        if not count or not are_same(rows.iloc[:count], self.first.iloc[positions[:count]]):
            return self.call.run([rows])
        rest = [self.call.run([rows.iloc[count:]])] if count < len(rows) else []
        return concatenated([self.known.iloc[positions[:count]].set_axis(rows.index[:count]), *rest])


def are_same(left: Any, right: Any) -> bool:
    """Whatever their dtypes: other rows of the partition may have gaps, or further categories."""
    left, right = (pd.DataFrame(one).reset_index(allow_duplicates=True).astype(object).to_numpy() for one in (left, right))
    return bool(pd.DataFrame(left).equals(pd.DataFrame(right)))
