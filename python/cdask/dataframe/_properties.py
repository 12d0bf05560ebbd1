"""Shapes, sizes and other facts about dataframes and columns."""
from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import numpy as np
import pandas as pd

from .. import _abi, _labels
from ._collections import Collection
from ._numbered import size_of

NOT_GIVEN: Any = pd.api.extensions.no_default


class Properties(Collection):
    """What DataFrame and Series share."""

    __slots__ = ()

    @property
    def nbytes(self) -> Any:
        """How many bytes the values take, as a Scalar."""
        rows: Any = self
        return rows.memory_usage_per_partition(index=False).sum()

    def to_numpy(self, dtype: Any = None, copy: bool = False, **options: Any) -> np.ndarray:
        """Computes the values as an array. matplotlib asks for them so.

        Follows :meth:`pandas.DataFrame.to_numpy`.

        Parameters
        ----------
        dtype, copy, **options
            As of pandas.

        Returns
        -------
        numpy.ndarray
        """
        return self.compute().to_numpy(dtype, copy, **options)

    def clear_divisions(self) -> Any:
        """The same rows, of whose labels nothing is known.

        Follows :meth:`dask.dataframe.DataFrame.clear_divisions`.

        Returns
        -------
        The same class
        """
        rows: Any = self
        return rows.map_partitions(unchanged, meta=rows._example())

    def rename_axis(self, mapper: Any = NOT_GIVEN, index: Any = NOT_GIVEN, columns: Any = NOT_GIVEN, axis: Any = 0) -> Any:
        """Gives the index, or the list of columns, another name.

        Follows :meth:`pandas.DataFrame.rename_axis`.

        Parameters
        ----------
        mapper : str, or list of str for several levels, optional
            The name of what `axis` says.
        index, columns : str, optional
            The names.
        axis : {0, 1, "index", "columns"}

        Returns
        -------
        The same class
        """
        rows: Any = self
        if mapper is not NOT_GIVEN:
            index, columns = (index, mapper) if axis in (1, "columns") else (mapper, columns)
        if not hasattr(rows, "columns"):
            return rows if index is NOT_GIVEN else rows.to_frame("0").rename_axis(index)["0"].rename(rows.name)
        made = rows if columns is NOT_GIVEN else rows._with_name_of_columns(columns)
        if index is NOT_GIVEN:
            return made
        from ._file_types import with_index_of
        from ._group_keys import levels_of
        levels = levels_of(made)
        if len(levels) == 1:
            return made.set_index(made.index.to_series().rename(index), sort=False)
        if not isinstance(index, (list, tuple)) or len(index) != len(levels):
            raise ValueError(f"Length of new names must be {len(levels)}, as many as the index has levels")
        columns = {f"level {i} of the index": level for i, level in enumerate(levels)}
        return with_index_of(made._assigned(columns), dict(zip(columns, index)))

    def nunique_approx(self, split_every: Any = None) -> Any:
        """How many different rows there are. The number is exact.

        Follows :meth:`dask.dataframe.DataFrame.nunique_approx`.

        Parameters
        ----------
        split_every
            Ignored.

        Returns
        -------
        Scalar
        """
        from ._scalars import Scalar
        rows: Any = self
        different = rows.drop_duplicates()
        return Scalar(_abi.dk_size(different._frame))


def unchanged(part: Any) -> Any:
    return part


class SeriesProperties(Collection):
    """What Series has beyond that."""

    __slots__ = ()

    @property
    def size(self) -> Any:
        """The number of rows, as a Scalar."""
        return size_of(self)

    @property
    def shape(self) -> tuple[Any]:
        """The number of rows, a Scalar, in a tuple."""
        return (self.size,)

    @property
    def ndim(self) -> int:
        """The number of dimensions, 1."""
        return 1

    @property
    def axes(self) -> list[Any]:
        """The labels, in a list."""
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
        """Whether no value is less than the one before, as a Scalar."""
        return in_order(self, lambda value, before: value >= before)

    @property
    def is_unique(self) -> Any:
        """Whether no value is there twice, as a Scalar."""
        rows: Any = self
        return rows.duplicated().sum() == 0

    @property
    def is_monotonic_decreasing(self) -> Any:
        """Whether no value is greater than the one before, as a Scalar."""
        return in_order(self, lambda value, before: value <= before)

    def rank(self, method: str = "average", ascending: bool = True, pct: bool = False, *, na_option: str = "keep") -> Any:
        """The place of each value among all values, from 1.

        Follows :meth:`pandas.Series.rank`.

        Parameters
        ----------
        method : {"average", "min", "max", "first", "dense"}
            Which place equal values have.
        ascending : bool
            Whether the least value is the first.
        pct : bool
            Whether places are parts of the number of values.
        na_option : {"keep", "top", "bottom"}
            Which places missing values have: none, the first or the last ones.

        Returns
        -------
        Series
        """
        from ._categories import as_ranks
        from ._nullable import is_nullable
        rows: Any = self
        values = as_ranks(rows) if rows.dtype == "category" else rows
        options = _abi.dk_rank_options(str(method).encode(), str(na_option).encode(), not ascending, bool(pct))
        found = rows._like(_abi.dk_rank(values._frame, options))
        return found.astype("Float64") if is_nullable(rows.dtype) else found

    def to_list(self) -> list[Any]:
        """Computes the values.

        Returns
        -------
        list
        """
        rows: Any = self
        return rows.compute().tolist()

    tolist = to_list

    def items(self) -> Iterator[tuple[Any, Any]]:
        """Iterates over labels and values. Each partition is computed when its turn comes.

        Returns
        -------
        iterator
        """
        rows: Any = self
        return (item for part in rows.partitions for item in part.compute().items())

    def autocorr(self, lag: int = 1, split_every: Any = False) -> Any:
        """The correlation with the values some rows before.

        Follows :meth:`pandas.Series.autocorr`.

        Parameters
        ----------
        lag : int
            How many rows before.
        split_every
            Ignored.

        Returns
        -------
        Scalar
        """
        rows: Any = self
        return rows.corr(rows.shift(lag))

    def case_when(self, caselist: Any) -> Any:
        """Replaces values where conditions hold; the first one that does counts.

        Follows :meth:`pandas.Series.case_when`.

        Parameters
        ----------
        caselist : list of (Series or callable, Series or scalar)
            Conditions, each with what comes in.

        Returns
        -------
        Series
        """
        rows: Any = self
        for condition, value in reversed(caselist):
            rows = rows.mask(condition(self) if callable(condition) else condition, value)
        return rows

    def dot(self, other: Any, meta: Any = None) -> Any:
        """The sum of the products with another column.

        Follows :meth:`pandas.Series.dot`.

        Parameters
        ----------
        other : Series or DataFrame
            With the same rows.
        meta : Series, optional
            The result of a dataframe has its name.

        Returns
        -------
        Scalar, or for a dataframe Row
        """
        from ._statistics import NamedRow
        rows: Any = self
        if not hasattr(other, "columns"):
            return (rows * other).sum(skipna=False)
        found = other.mul(rows, axis=0).sum(skipna=False)
        return NamedRow(found, rows.name if getattr(meta, "name", None) is None else meta.name)


def in_order(column: Any, fits: Any) -> Any:
    """Whether each value fits to the one before it. The first has none, and one that is missing fits to none."""
    column = column.to_series() if hasattr(column, "to_series") else column
    is_first = column.isna().shift().isna()
    return (~(is_first & column.notna() | fits(column, column.shift()).fillna(False))).sum() == 0


class FrameProperties(Collection):
    """What DataFrame has beyond that."""

    __slots__ = ()

    @property
    def size(self) -> Any:
        """The number of values, as a Scalar."""
        from ._scalars import Scalar
        rows: Any = Scalar(_abi.dk_size(self._frame))
        return rows * len(self._names())

    @property
    def shape(self) -> tuple[Any, int]:
        """The number of rows, a Scalar, and that of columns."""
        return size_of(self), len(self._names())

    @property
    def ndim(self) -> int:
        """The number of dimensions, 2."""
        return 2

    def dot(self, other: Any) -> Any:
        """The sum of the products of each row with a number for each column, or with several.

        Follows :meth:`pandas.DataFrame.dot`.

        Parameters
        ----------
        other : Series, DataFrame or array, of pandas or lazy
            It is labelled with the names of the columns, and has to fit into memory.

        Returns
        -------
        Series, or for a dataframe DataFrame
        """
        from ._by_pandas import Method
        from ._rowwise import rowwise
        return rowwise(Method(None, "dot"), self, other.compute() if isinstance(other, Collection) else other)

    __matmul__ = dot

    @property
    def axes(self) -> list[Any]:
        """The labels of the rows, and the names of the columns."""
        rows: Any = self
        return [rows.index, rows.columns]

    def keys(self) -> pd.Index:
        """The names of the columns.

        Returns
        -------
        pandas.Index
        """
        return _labels.columns_of(self._names())

    def __dataframe__(self, nan_as_null: bool = False, allow_copy: bool = True) -> Any:
        """The values, which are computed, for libraries that know the protocol of this name."""
        rows: Any = self
        return rows.compute().__dataframe__(nan_as_null, allow_copy)

    def iterrows(self) -> Iterator[tuple[Any, pd.Series]]:
        """Iterates over the rows, as labels and Series. Each partition is computed when its turn comes.

        Returns
        -------
        iterator
        """
        rows: Any = self
        return (row for part in rows.partitions for row in part.compute().iterrows())

    def itertuples(self, index: bool = True, name: str = "Pandas") -> Iterator[Any]:
        """Iterates over the rows, as named tuples. Each partition is computed when its turn comes.

        Parameters
        ----------
        index : bool
            Whether the label comes first.
        name : str
            What the tuples are called.

        Returns
        -------
        iterator
        """
        rows: Any = self
        return (row for part in rows.partitions for row in part.compute().itertuples(index, name))
