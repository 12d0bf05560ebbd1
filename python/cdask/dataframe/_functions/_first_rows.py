"""Finds the types of a row-wise function's results from its first rows. It may have effects, so their results are kept, and it is
not called for these rows again."""
from __future__ import annotations

from typing import Any

import pandas as pd

from ... import _abi, _tasks
from .._calls._native import made_of
from .._calls._same_rows import columns_of, numbered, side_by_side
from ._untyped_results import concatenated

COUNT = 32


def first_rows_of(rows: Any) -> Any:
    return rows._like(_abi.dk_limit(rows._frame, COUNT, 1))


def with_positions(rows: Any) -> Any:
    """The columns of `rows`, and one in which the rows of the first partition count from 0, and others have larger numbers."""
    columns = columns_of(numbered(rows, "column"))
    return side_by_side([*columns, made_of("row_position", columns[0].isna(), [])], map(str, range(len(columns) + 1)))


class AfterFirstRows:
    """Runs a call with a partition of with_positions(rows), except for the rows whose results are `known`."""

    def __init__(self, call: _tasks.Call, rows: Any, known: Any) -> None:
        self.call, self.known, self.__name__ = call, known, _tasks.name_of(call.function)
        self.columns: Any = None if rows.ndim == 1 else rows.columns
        self.name: Any = rows.name if rows.ndim == 1 else None

    def __call__(self, numbered_rows: pd.DataFrame) -> Any:
        positions = numbered_rows.iloc[:, -1].to_numpy()
        rows = numbered_rows.iloc[:, 0].rename(self.name) if self.columns is None else numbered_rows.iloc[:, :-1].set_axis(
            self.columns, axis=1)
        count = int((positions < len(self.known)).sum())
        if not count:
            return self.call.run([rows])
        rest = [self.call.run([rows.iloc[count:]])] if count < len(rows) else []
        return concatenated([self.known.iloc[positions[:count]], *rest])
