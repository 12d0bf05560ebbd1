"""Dataframes as texts, tables of documents and Python's objects: the rows are computed, and pandas writes them."""
from __future__ import annotations

import operator
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd

from ... import _abi
from ...delayed import Delayed, delayed
from .._calls._gaps import NARROW, with_gaps_as
from .._calls._same_rows import is_beside
from .._expression._collections import Collection
from .._expression._kinds import ScalarBase
from .._functions._methods import Method
from .._functions._rowwise import rowwise
from ._dask_collections import array_of as dask_array_of
from ._dask_collections import dask_rows, package, records_of, to_bag, values_of

OF_DASK_ARRAYS = "blocks chunks chunksize compute_chunk_sizes map_blocks npartitions numblocks rechunk".split()  # not of NumPy's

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


class OnValues:
    """Calls an element-wise function with the arrays of partitions, so that it follows NumPy's rules and not pandas'."""

    def __init__(self, function: Callable, name: str) -> None:
        self.function, self.__name__ = function, name

    def __call__(self, *operands: Any) -> Any:
        parts = [one for one in operands if isinstance(one, (pd.DataFrame, pd.Series))]
        with np.errstate(all="ignore"):  # also dummy rows come here
            made = self.function(*(one.to_numpy() if isinstance(one, (pd.DataFrame, pd.Series)) else one for one in operands))
        return (pd.Series if made.ndim == 1 else pd.DataFrame)(made, parts[0].index)


def numbers_in(operand: Any, first: Array) -> Any:
    """What stands for an operand of an array in each partition. None: it is no number, or has other rows than `first`."""
    if not isinstance(operand, Array):
        return operand if isinstance(operand, (int, float, np.number, np.bool_, ScalarBase)) else None
    rows = operand._rows
    if rows is None or operand.ndim != first.ndim or not is_beside(first._rows, rows):
        return None
    if not all(isinstance(of, np.dtype) and of.kind in "biuf" for of in rows._types()):
        return None
    return with_gaps_as(rows.to_series() if hasattr(rows, "to_series") else rows, NARROW, _abi.DK_INT64)


def elementwise(made: Any, function: OnValues, *operands: Any) -> Any:
    """`made`, the delayed result of `function` for whole arrays. If partitions give the same, it is an Array with these rows."""
    first = next(one for one in operands if isinstance(one, Array))
    given = [None] if first._rows is None else [numbers_in(one, first) for one in operands]
    if any(one is None for one in given):
        return made
    try:
        rows = rowwise(function, *given)
    except (TypeError, ValueError, OverflowError):  # NumPy's errors come again when `made` is computed
        return made
    example = rows._example().to_numpy()
    return as_array(made, rows, example) if example.dtype.kind in "biuf" else made


def array_operator(name: str, is_reflected: bool = False) -> Callable:
    function = OnValues(getattr(operator, f"__{name}__"), name)

    def method(self: Array, *other: Any) -> Any:
        made = getattr(Delayed, f"__r{name}__" if is_reflected else f"__{name}__")(self, *other)
        return elementwise(made, function, *((*other, self) if is_reflected else (self, *other)))
    return method


class Array(Delayed):
    """The values as an array of numpy, which is computed by compute() or when numpy needs it. Beside the dataframe or column that
    has the values they stay lazy, also after arithmetic, comparisons and astype() of numbers."""

    __slots__ = ("_example", "_rows")  # what it is like; whose values it has

    __add__, __radd__ = array_operator("add"), array_operator("add", is_reflected=True)
    __sub__, __rsub__ = array_operator("sub"), array_operator("sub", is_reflected=True)
    __mul__, __rmul__ = array_operator("mul"), array_operator("mul", is_reflected=True)
    __truediv__, __rtruediv__ = array_operator("truediv"), array_operator("truediv", is_reflected=True)
    __floordiv__, __rfloordiv__ = array_operator("floordiv"), array_operator("floordiv", is_reflected=True)
    __mod__, __rmod__ = array_operator("mod"), array_operator("mod", is_reflected=True)
    __pow__, __rpow__ = array_operator("pow"), array_operator("pow", is_reflected=True)
    __and__, __rand__ = array_operator("and"), array_operator("and", is_reflected=True)
    __or__, __ror__ = array_operator("or"), array_operator("or", is_reflected=True)
    __xor__, __rxor__ = array_operator("xor"), array_operator("xor", is_reflected=True)
    __eq__, __ne__ = array_operator("eq"), array_operator("ne")  # type: ignore[assignment]
    __lt__, __le__, __gt__, __ge__ = map(array_operator, ("lt", "le", "gt", "ge"))
    __neg__, __abs__, __invert__ = map(array_operator, ("neg", "abs", "invert"))
    __hash__ = Delayed.__hash__

    def astype(self, *args: Any, **kwargs: Any) -> Any:
        """Converts the values to another type.

        Follows :meth:`numpy.ndarray.astype`.

        Parameters
        ----------
        *args, **kwargs
            As in NumPy.

        Returns
        -------
        Delayed
        """
        function = operator.methodcaller("astype", *args, **kwargs)
        made = super().__getattr__("astype")(*args, **kwargs)
        return made if any(isinstance(one, Delayed) for one in args) else elementwise(made, OnValues(function, "astype"), self)

    def beside(self, rows: Any) -> Any:
        """What the array is beside lazy rows: those whose values it has, if they are the same rows."""
        if type(self._rows) is not type(rows) or not is_beside(rows, self._rows):
            return np.asarray(self)
        if not hasattr(rows, "columns"):
            return self._rows.rename(rows.name)
        types = set(self._rows._types())
        values = self._rows if len(types) == 1 else self._rows.astype(np.result_type(*types))  # an array has a single type
        return values._renamed(rows._names())

    def to_dask_array(self) -> Any:
        """The values as an array of Dask's, with a block for each partition. The functions of dask.array call it.

        Returns
        -------
        dask.array.Array
        """
        return dask_array_of(self._rows, values_of)

    def __getattr__(self, name: str) -> Any:
        return getattr(self.to_dask_array(), name) if name in OF_DASK_ARRAYS and package("array") else super().__getattr__(name)

    @property
    def dtype(self) -> Any:
        """The type of the values."""
        return self._example.dtype

    @property
    def ndim(self) -> int:
        """The number of dimensions."""
        return self._example.ndim  # type: ignore[no-any-return]

    def __array__(self, dtype: Any = None, copy: bool | None = None) -> np.ndarray:
        return np.asarray(self.compute(), dtype) if copy is None else np.array(self.compute(), dtype, copy=copy)


def array_of(rows: Any, method: str, *args: Any, **kwargs: Any) -> Array:
    """What a method of pandas gives for all rows."""
    made, example = delayed(Method(None, method))(rows, *args, **kwargs), getattr(rows._example(), method)(*args, **kwargs)
    return as_array(made, rows if method == "to_numpy" else None, example)


def as_array(made: Delayed, rows: Any, example: np.ndarray) -> Array:
    found = object.__new__(Array)
    for name in ("_handle", "_label", "_nout"):
        object.__setattr__(found, name, getattr(made, name))
    object.__setattr__(found, "_rows", rows)
    object.__setattr__(found, "_example", example)
    return found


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
            first row.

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
        return dask_array_of(self, values_of, lengths=lengths, meta=meta)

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
