"""Dataframes as texts, tables of documents and Python's objects: the rows are computed, and pandas writes them."""
from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any

import numpy as np
import pandas as pd

from .._calls._narrow_integers import for_blocks
from .._expression._collections import Collection
from ._arrow_stream import pandas_batches
from ._dask_collections import array_of as dask_array_of
from ._dask_collections import dask_rows, package, records_of, to_bag, values_of
from ._lazy_array import Array, OnValues, array_of  # noqa: F401 - pickles name the second here

DOC = """Computes all rows, which must fit into memory, and calls the pandas method of the same name.

Follows :meth:`pandas.{of}.{name}`.

Parameters
----------
*args, **options
    As in pandas.

Returns
-------
object
    As in pandas.
"""


def output_method(of: str, name: str) -> Callable:
    """The method `name` of pandas' class `of`."""
    def method(self: Any, *args: Any, **options: Any) -> Any:
        return getattr(self.compute(), name)(*args, **options)
    method.__name__, method.__qualname__, method.__doc__ = name, f"{of}.{name}", DOC.format(of=of, name=name)
    return method


class Arrays(Collection):
    """The values of DataFrame and Series as arrays."""

    __slots__ = ()

    @property
    def values(self) -> Array:
        """The values as a lazy array. It is computed by compute(), or when NumPy converts it."""
        return array_of(self, "to_numpy")

    def to_dask(self) -> Any:
        """Converts to a Dask collection, for libraries that require Dask's own classes.

        Returns
        -------
        dask.dataframe.DataFrame or dask.dataframe.Series
            It has the same partitions and divisions. Categories of numbers are computed now. Others are unknown, and cost the
            first row. Rows whose index value equals a division move to the partition after it, as Dask requires.

        Raises
        ------
        ImportError
            Dask is not installed.
        """
        return dask_rows(self)

    def to_dask_array(self, lengths: Any = None, meta: Any = None, optimize: bool = True) -> Array:
        """Converts to a Dask array with one block per partition.

        Follows :meth:`dask.dataframe.DataFrame.to_dask_array`. An array of integers or bools cannot hold missing values:
        computing one that would have them raises ValueError.

        Parameters
        ----------
        lengths : bool or list of int, optional
            The number of rows in each partition. True counts them now. Default: the length of the array is unknown.
        meta : array, optional
            An example of the result.
        optimize
            Ignored.

        Returns
        -------
        dask.array.Array, or Array
            An Array if Dask is not installed.

        Raises
        ------
        ValueError
            `lengths` does not have one entry per partition.
        """
        if package("array") is None:
            return array_of(self, "to_numpy")
        return dask_array_of(for_blocks(self), values_of, lengths=lengths, meta=meta)

    def to_bag(self, index: bool = False, format: str = "tuple") -> Any:
        """Converts the rows to a Dask bag. See :func:`to_bag`.

        Parameters
        ----------
        index, format
            See :func:`to_bag`.

        Returns
        -------
        dask.bag.Bag
        """
        return to_bag(self, index, format)

    def to_numpy(self, dtype: Any = None, copy: bool = False, **options: Any) -> np.ndarray:
        """Computes the values as a NumPy array. matplotlib uses this method.

        Follows :meth:`pandas.DataFrame.to_numpy`.

        Parameters
        ----------
        dtype, copy, **options
            As in pandas.

        Returns
        -------
        numpy.ndarray
        """
        return self.compute().to_numpy(dtype, copy, **options)


class Records(Collection):
    """What DataFrame has beyond that."""

    __slots__ = ()

    def to_records(self, index: bool = True, lengths: Any = None) -> Array:
        """Converts to a record array with one block per partition.

        Follows :meth:`dask.dataframe.DataFrame.to_records`.

        Parameters
        ----------
        index : bool
            Whether to include the index in the records.
        lengths : bool or list of int, optional
            See :meth:`to_dask_array`.

        Returns
        -------
        dask.array.Array, or Array
            An Array if Dask is not installed.
        """
        if package("array") is None:
            return array_of(self, "to_records", index=index)
        return dask_array_of(self, records_of, index, lengths=lengths)

    def iterrows(self) -> Iterator[tuple[Any, pd.Series]]:
        """Iterates over the rows as (index, Series) pairs. Partitions are computed a few at a time, as needed.

        Returns
        -------
        iterator
        """
        rows: Any = self
        return (row for part in pandas_batches(rows) for row in part.iterrows())

    def itertuples(self, index: bool = True, name: str = "Pandas") -> Iterator[Any]:
        """Iterates over the rows as named tuples. Partitions are computed a few at a time, as needed.

        Parameters
        ----------
        index : bool
            Whether each tuple starts with the index value.
        name : str
            The name of the tuple class.

        Returns
        -------
        iterator
        """
        rows: Any = self
        return (row for part in pandas_batches(rows) for row in part.itertuples(index, name))


def to_records(df: Any) -> Array:
    """Converts to a record array. See :meth:`DataFrame.to_records`.

    Follows :func:`dask.dataframe.to_records`.

    Parameters
    ----------
    df : DataFrame

    Returns
    -------
    dask.array.Array, or Array
    """
    return df.to_records()  # type: ignore[no-any-return]
