"""Ranks, and the largest and smallest values."""
from __future__ import annotations

import operator
from collections.abc import Callable
from typing import Any

from ... import _abi
from ..._conversion import _axes, _labels
from ..._conversion._dtypes import is_nullable
from ..._support._pandas_versions import IS_PANDAS_2
from .._calls._arguments import label_list
from .._calls._same_rows import side_by_side
from .._expression._collections import Collection
from .._functions._numbered import numbers_of
from ._distinct import checked, kept
from ._object_keys import sort_key
from ._ordered import as_ranks
from ._reductions import is_of_rows, of_rows

KEEP_TOP = {"first": _abi.DK_KEEP_FIRST, "last": _abi.DK_KEEP_LAST, "all": _abi.DK_KEEP_ALL}


def top(rows: Any, what: Any, n: int, columns: Any, keep: str) -> Any:
    """The first `n` rows in the order that `what` makes."""
    names = _labels.listed(columns, rows)
    if hasattr(rows, "columns") and not names:
        name = what.__name__.removeprefix("dk_")
        raise TypeError(f"{name}() missing 1 required positional argument: 'columns': {name}(5, 'x') looks at the column x")
    return rows._like(what(rows._frame, max(operator.index(n), 0), label_list(checked(rows, names)), kept(keep, KEEP_TOP)))


def place_of(column: Any, value: Any) -> Any:
    """The position of the first row with a value, as a Scalar."""
    return numbers_of(column)[column == value].min()


PLACE = """The row position of the {what} value, from 0.

Follows :meth:`pandas.Series.{name}`.

Parameters
----------
axis
    Ignored.
skipna : bool
    If False, any missing value makes the result missing.

Returns
-------
Scalar
"""


def place_method(name: str, of: str, what: str) -> Callable:
    """A method that finds the place of the value that the method `of` gives."""
    def method(self: Any, axis: Any = None, skipna: bool = True) -> Any:
        return place_of(self, getattr(self, of)(**({} if skipna else {"skipna": False})))
    method.__name__, method.__qualname__, method.__doc__ = name, f"SeriesRanking.{name}", PLACE.format(what=what, name=name)
    return method


class SeriesRanking(Collection):
    """Methods of Series."""

    __slots__ = ()

    def rank(self, method: str = "average", ascending: bool = True, pct: bool = False, *, na_option: str = "keep") -> Any:
        """Ranks the values, starting at 1.

        Follows :meth:`pandas.Series.rank`.

        Parameters
        ----------
        method : {"average", "min", "max", "first", "dense"}
            How to rank ties.
        ascending : bool
            Whether the smallest value gets rank 1.
        pct : bool
            Whether to return the ranks as fractions of the number of values.
        na_option : {"keep", "top", "bottom"}
            How to rank missing values: leave them missing, rank them first, or rank them last.

        Returns
        -------
        Series
        """
        rows: Any = self
        values = as_ranks(rows) if rows.dtype == "category" else sort_key(rows, True)
        options = _abi.dk_rank_options(str(method).encode(), str(na_option).encode(), not ascending, bool(pct))
        found = rows._like(_abi.dk_rank(values._frame, options))
        return found.astype("Float64") if is_nullable(rows.dtype) and not IS_PANDAS_2 else found

    def nlargest(self, n: int = 5, split_every: Any = None, keep: str = "first") -> Any:
        """Returns the `n` largest values, in descending order.

        Follows :meth:`dask.dataframe.Series.nlargest`.

        Parameters
        ----------
        n : int
            The number of values.
        split_every
            Ignored.
        keep : {"first", "last", "all"}
            Which values to keep if there is a tie for the last position. "all" can return more than `n` values.

        Returns
        -------
        Series

        Raises
        ------
        TypeError
            The series is neither numeric nor datetime-like.
        """
        return top(self, _abi.dk_nlargest, n, None, keep)

    def nsmallest(self, n: int = 5, split_every: Any = None, keep: str = "first") -> Any:
        """Returns the `n` smallest values, in ascending order.

        Follows :meth:`dask.dataframe.Series.nsmallest`.

        Parameters
        ----------
        n : int
            The number of values.
        split_every
            Ignored.
        keep : {"first", "last", "all"}
            Which values to keep if there is a tie for the last position. "all" can return more than `n` values.

        Returns
        -------
        Series

        Raises
        ------
        TypeError
            The series is neither numeric nor datetime-like.
        """
        return top(self, _abi.dk_nsmallest, n, None, keep)

    argmin = place_method("argmin", "min", "smallest")
    argmax = place_method("argmax", "max", "largest")


class FrameRanking(Collection):
    """Methods of DataFrame."""

    __slots__ = ()

    def rank(self, axis: Any = 0, method: str = "average", numeric_only: bool = False, *, ascending: bool = True,
             pct: bool = False, na_option: str = "keep") -> Any:
        """Ranks the values within each column or row, starting at 1.

        Follows :meth:`pandas.DataFrame.rank`.

        Parameters
        ----------
        axis : {0, 1, "index", "columns"}
            0 ranks within each column, and 1 within each row.
        method : {"average", "min", "max", "first", "dense"}
            See :meth:`Series.rank`.
        numeric_only : bool
            Whether to use only the numeric columns.
        ascending, pct, na_option
            See :meth:`Series.rank`.

        Returns
        -------
        DataFrame
        """
        rows: Any = self
        rows = rows.select_dtypes(["number", "bool"]) if numeric_only else rows
        if is_of_rows(rows, axis):
            return of_rows("rank", rows, method=method, ascending=ascending, pct=pct, na_option=na_option)
        names = rows._names()
        ranks = [rows[name].rank(method, ascending, pct, na_option=na_option) for name in names]
        return _axes.with_axis_of(side_by_side(ranks, names), rows)

    def nlargest(self, n: int = 5, columns: Any = None, split_every: Any = None, keep: str = "first") -> Any:
        """Returns the `n` rows with the largest values in `columns`, in descending order.

        Follows :meth:`dask.dataframe.DataFrame.nlargest`.

        Parameters
        ----------
        n : int
            The number of rows.
        columns : str or list of str
            The columns to order by. Later columns break ties.
        split_every
            Ignored.
        keep : {"first", "last", "all"}
            Which rows to keep if there is a tie for the last position. "all" can return more than `n` rows.

        Returns
        -------
        DataFrame

        Raises
        ------
        KeyError
            There is no such column.
        TypeError
            A column is neither numeric nor datetime-like.
        """
        return top(self, _abi.dk_nlargest, n, columns, keep)

    def nsmallest(self, n: int = 5, columns: Any = None, split_every: Any = None, keep: str = "first") -> Any:
        """Returns the `n` rows with the smallest values in `columns`, in ascending order.

        Follows :meth:`dask.dataframe.DataFrame.nsmallest`.

        Parameters
        ----------
        n : int
            The number of rows.
        columns : str or list of str
            The columns to order by. Later columns break ties.
        split_every
            Ignored.
        keep : {"first", "last", "all"}
            Which rows to keep if there is a tie for the last position. "all" can return more than `n` rows.

        Returns
        -------
        DataFrame

        Raises
        ------
        KeyError
            There is no such column.
        TypeError
            A column is neither numeric nor datetime-like.
        """
        return top(self, _abi.dk_nsmallest, n, columns, keep)
