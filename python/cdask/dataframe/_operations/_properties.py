"""Shapes, sizes and other facts about dataframes and columns."""
from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pandas as pd

from ... import _abi
from ..._conversion import _axes
from .._calls._native import size_of
from .._expression._collections import Collection
from .._expression._kinds import new_collection, new_scalar
from .._functions._dispatch import arithmetic_on_partitions
from ._arrow_stream import pandas_batches


class Properties(Collection):
    """What DataFrame and Series share."""

    __slots__ = ()

    @property
    def nbytes(self) -> Any:
        """The size of the values in bytes, as a Scalar."""
        rows: Any = self
        return rows.memory_usage_per_partition(index=False).sum()


class SeriesProperties(Collection):
    """What Series has beyond that."""

    __slots__ = ()

    @property
    def size(self) -> Any:
        """The number of rows, as a Scalar."""
        return size_of(self)

    @property
    def shape(self) -> tuple[Any]:
        """A tuple that holds the number of rows, as a Scalar."""
        return (self.size,)

    @property
    def axes(self) -> list[Any]:
        """A list that holds the index."""
        rows: Any = self
        return [rows.index]

    def squeeze(self) -> Any:
        """The series itself.

        Returns
        -------
        Series
        """
        return self

    @property
    def is_monotonic_increasing(self) -> Any:
        """Whether the values never decrease, as a Scalar."""
        return in_order(self, lambda value, before: value >= before)

    @property
    def is_unique(self) -> Any:
        """Whether all values are distinct, as a Scalar."""
        rows: Any = self
        return rows.duplicated().sum() == 0

    @property
    def is_monotonic_decreasing(self) -> Any:
        """Whether the values never increase, as a Scalar."""
        return in_order(self, lambda value, before: value <= before)

    @property
    def hasnans(self) -> Any:
        """Whether any value is missing, as a Scalar."""
        rows: Any = self
        return rows.isna().any()

    def to_list(self) -> list[Any]:
        """Computes the values as a list.

        Returns
        -------
        list
        """
        rows: Any = self
        return rows.compute().tolist()

    tolist = to_list

    def items(self) -> Iterator[tuple[Any, Any]]:
        """Iterates over (index, value) pairs. Partitions are computed a few at a time, as needed.

        Returns
        -------
        iterator
        """
        rows: Any = self
        return (item for part in pandas_batches(rows) for item in part.items())

    def dot(self, other: Any, meta: Any = None) -> Any:
        """Computes the dot product with another series, or with each column of a dataframe.

        Follows :meth:`pandas.Series.dot`.

        Parameters
        ----------
        other : Series or DataFrame
            It must have the same rows.
        meta : Series, optional
            If `other` is a dataframe, the result takes its name from `meta`.

        Returns
        -------
        Scalar, or Row if `other` is a dataframe
        """
        rows: Any = self
        if not hasattr(other, "columns"):
            return (rows * other).sum(skipna=False)
        found = other.mul(rows, axis=0).sum(skipna=False)
        return new_collection("named row", found, rows.name if getattr(meta, "name", None) is None else meta.name)


def in_order(column: Any, fits: Any) -> Any:
    """Whether each value fits to the one before it. The first has none, and one that is missing fits to none."""
    column = column.to_series() if hasattr(column, "to_series") else column
    if column.dtype == "category" and not column.cat.ordered:  # pandas compares their codes
        column = column.cat.codes
    is_first = column.isna().shift().isna()
    return (~(is_first & column.notna() | fits(column, column.shift()).fillna(False))).sum() == 0


class FrameProperties(Collection):
    """What DataFrame has beyond that."""

    __slots__ = ()

    @property
    def size(self) -> Any:
        """The number of values, as a Scalar."""
        rows: Any = new_scalar(_abi.dk_size(self._frame))
        return rows * len(self._names())

    @property
    def shape(self) -> tuple[Any, int]:
        """The number of rows, as a Scalar, and the number of columns."""
        return size_of(self), len(self._names())

    def dot(self, other: Any) -> Any:
        """Computes the matrix product with a vector or a matrix.

        Follows :meth:`pandas.DataFrame.dot`.

        Parameters
        ----------
        other : Series, DataFrame, array, or pandas object
            It must be indexed by this dataframe's column names, and must fit into memory.

        Returns
        -------
        Series, or DataFrame if `other` is a dataframe
        """
        return arithmetic_on_partitions("dot", self, other.compute() if isinstance(other, Collection) else other)

    __matmul__ = dot

    @property
    def axes(self) -> list[Any]:
        """A list of the index and the column names."""
        rows: Any = self
        return [rows.index, rows.columns]

    def keys(self) -> pd.Index:
        """The names of the columns.

        Returns
        -------
        pandas.Index
        """
        return _axes.columns_of(self._frame, self._names())

    def __dataframe__(self, nan_as_null: bool = False, allow_copy: bool = True) -> Any:
        """The values, which are computed, for libraries that know the protocol of this name."""
        rows: Any = self
        return rows.compute().__dataframe__(nan_as_null, allow_copy)
