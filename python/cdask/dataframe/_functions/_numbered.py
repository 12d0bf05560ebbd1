"""Rows by their numbers, and arrays that have a value for each row."""
from __future__ import annotations

from typing import Any

import numpy as np
import pandas as pd

from .._calls._from_memory import from_pandas
from .._calls._native import size_of
from .._calls._same_rows import is_beside, share_partitions
from .._expression._kinds import MultiIndexBase, SeriesBase
from ._rowwise import rowwise


def numbers_of(rows: Any) -> Any:
    """The number of each row, from 0 over all partitions, as a lazy column with the same rows."""
    frame = rows if rows.ndim == 2 else rows.to_frame("rows")
    return frame._assigned({"number": 1})["number"].cumsum() - 1


class Placed:
    """Takes the values of an array that belong to the rows of a partition."""

    __name__, needs_all, keeps_rows = "place", True, True

    def __init__(self, name: Any) -> None:
        self.name = name

    def __call__(self, numbers: pd.Series, values: pd.Series, nrows: int) -> pd.Series:
        if len(values) != nrows:
            column = "" if self.name is None else f"column {self.name!r}: "
            raise ValueError(f"{column}Length of values ({len(values)}) does not match length of index ({nrows})")
        return pd.Series(values.array[numbers.to_numpy()], numbers.index)


def is_for_rows(thing: Any) -> bool:
    """Whether it can have a value for each row, without labels."""
    return isinstance(thing, (list, tuple, range, pd.Index, pd.api.extensions.ExtensionArray)) or \
        isinstance(thing, np.ndarray) and thing.ndim == 1


def placed(rows: Any, values: Any, name: Any = None) -> Any:
    """A lazy column of `values`, the first of which belongs to the first row. Computing it is a ValueError if there are more of
    them than rows, or less, which gives the column this name."""
    column = pd.Series(values if isinstance(values, (np.ndarray, pd.api.extensions.ExtensionArray)) else list(values))
    return placed_like(rows, from_pandas(column, npartitions=1, sort=False), name)


def placed_like(rows: Any, column: Any, name: Any = None) -> Any:
    """The same of a lazy column that has rows of its own."""
    return rowwise(Placed(name), numbers_of(rows), column, size_of(rows), meta=pd.Series(dtype=column.dtype))


def paired_if_index(rows: Any, other: Any) -> Any:
    """A lazy index as a column of `rows`; anything else as it is. An index has no labels of its own, so pandas pairs it with
    the rows by position. Rows that were filtered from its rows keep the values that they came with."""
    if not isinstance(other, MultiIndexBase) and not (isinstance(other, SeriesBase) and type(other).__name__ == "Index"):
        return other
    column = other.to_series()
    if is_beside(rows, column) or share_partitions(rows, column):
        return column if isinstance(other, MultiIndexBase) else other
    return placed_like(rows, column).rename(other.name)


def is_mask(values: Any) -> bool:
    """Whether these are bools, of which there is one for each row."""
    return len(values) > 0 and all(isinstance(one, (bool, np.bool_)) for one in values)
