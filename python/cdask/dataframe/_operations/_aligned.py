"""Two dataframes with the same rows and columns."""
from __future__ import annotations

from typing import Any

from .._expression._collections import Collection
from .._functions._level_alignment import aligned
from .._functions._rowwise import rowwise_or_aligned


class Side:
    """One of the two results of pandas' align()."""

    adds_gaps = True
    keeps_rows, needs_all = True, False

    def __init__(self, number: int, options: dict[str, Any]) -> None:
        self.number, self.options, self.__name__ = number, options, "align"

    def __call__(self, left: Any, right: Any) -> Any:
        return left.align(right, **self.options)[self.number]


class Aligning(Collection):
    """align() of DataFrame and Series."""

    __slots__ = ()

    def align(self, other: Any, join: str = "outer", axis: Any = None, fill_value: Any = None, level: Any = None
              ) -> tuple[Any, Any]:
        """Aligns both objects on their index and columns. If their rows differ, one task holds all rows of both.

        Follows :meth:`pandas.DataFrame.align`.

        Parameters
        ----------
        other : DataFrame or Series
        join : {"outer", "inner", "left", "right"}
            Which index values and columns are kept.
        axis : {None, 0, 1}
            0 aligns only the rows, 1 only the columns, and None both.
        fill_value : scalar, optional
            The value for rows and columns that the alignment adds. Default: a missing value.
        level : int or str, optional
            The level of a MultiIndex that the other index is matched with. Default: the level of the same name.

        Returns
        -------
        (DataFrame or Series, DataFrame or Series)
        """
        options = {"join": join, "axis": axis, "fill_value": fill_value, "level": level}
        is_as_operators = join == "outer" and fill_value is None and axis not in (1, "columns")
        sides = aligned(self, other, level) if is_as_operators else (self, other)
        left, right = (rowwise_or_aligned(Side(number, options), *sides) for number in (0, 1))
        return left, right
