"""Values that the library does not know, and the ones that stand for them in its tables.

Objects of Python, such as lists, dicts and what is of several types, are strings there (_objects.py), and periods and times of
day integers. src/column/nullable.h says what the library does with such columns. The functions here also take the types of
_logical.py and _nested.py, with which the library computes.
"""
from __future__ import annotations

import datetime
import itertools
from typing import Any

import numpy as np
import pandas as pd
import pyarrow as pa

from .. import _abi
from .._binding._warnings import tell_of_data
from .._support._collector import collector_paused
from .._support._pandas_versions import STR
from . import _logical, _nested, _objects
from ._extensions import Extension, is_extension
from ._null_tags import missing_objects
from ._type_info import make_type

OBJECT = make_type(_abi.DK_ID_OBJECT)
OBJECTS = np.dtype(object, metadata={"cdask": "object"})
TIME = _logical.kind_named("time")  # microseconds since midnight
TIMES = np.dtype(object, metadata={"cdask": "time"})  # of day, without a zone


# ---- types ----


def kind_of(dtype: Any) -> int | None:
    """The number of such a type; None: it is another one."""
    if isinstance(dtype, pd.PeriodDtype):
        return make_type(_abi.DK_ID_PERIOD, str(dtype)[len("period["):-1].encode())
    if is_extension(dtype):
        return make_type(_abi.DK_ID_EXTENSION, Extension.of(dtype).pickled)
    if nested := _nested.name_of(dtype):
        return _nested.kind_named(nested)
    metadata: Any = dtype.metadata if isinstance(dtype, np.dtype) else None
    mark = metadata and metadata.get("cdask")
    return OBJECT if mark == "object" else TIME if mark == "time" else _logical.kind_of(dtype)


def is_carried(dtype: Any) -> bool:
    return kind_of(dtype) is not None


def is_objects(dtype: Any) -> bool:
    """Whether these are any objects, extension arrays, lists or structs, and no decimals or periods."""
    return _nested.name_of(dtype) is not None or is_pickled(dtype)


def is_pickled(dtype: Any) -> bool:
    """Whether the values are stored as the strings of _objects.py."""
    return is_any(dtype) or is_extension(dtype)


def is_any(dtype: Any) -> bool:
    """Whether these are any Python objects, and no native lists or structs."""
    return isinstance(dtype, np.dtype) and dtype.metadata == OBJECTS.metadata


def is_times(dtype: Any) -> bool:
    return isinstance(dtype, np.dtype) and dtype.metadata == TIMES.metadata


def is_time(value: Any) -> bool:
    """Whether it is a time of day of which a number says all."""
    return type(value) is datetime.time and value.tzinfo is None and not value.fold


def plain_dtype(dtype: Any) -> Any:
    """The same as pandas has it: any objects are of one type there."""
    return np.dtype(object) if isinstance(dtype, np.dtype) and dtype.kind == "O" else _logical.as_in_pandas(dtype)


# ---- values ----


def encoded(column: pd.Series, dtype: Any) -> pd.Series:
    """What stands for the values of a column.   Errors: TypeError, ValueError: there are others than those of the type."""
    if _nested.name_of(dtype):
        return _nested.encoded(column, dtype)
    if _logical.name_of(dtype):
        return _logical.encoded(column, dtype)
    if is_times(dtype):
        return microseconds(column)
    if isinstance(dtype, pd.PeriodDtype):
        numbers = column.astype(dtype).array.asi8  # type: ignore[attr-defined]
        return pd.Series(pd.array(numbers, dtype="Int64"), column.index, name=column.name).mask(column.isna())
    is_there = column.notna().to_numpy()
    if column.dtype.kind == "c" and np.nan_to_num(column.to_numpy()[~is_there]).any():
        tell_of_data(f"column {column.name!r} has a complex number with one NaN part, which is a missing value and loses its "
                     "other part. To keep both parts, put them into two columns")
    texts = np.full(len(column), None)
    texts[is_there] = np.asarray(_objects.each_encoded(list(itertools.compress(column, is_there))), object)
    return pd.Series(texts, column.index, dtype=STR, name=column.name)


def microseconds(times: pd.Series) -> pd.Series:
    """Times of day as numbers.   Errors: TypeError, there are other values."""
    if not all(map(is_time, times.dropna())):
        raise TypeError(f"column {times.name!r} mixes timezone-naive times of day with other values: "
                        "convert all to strings with astype(str)")
    numbers = pa.array(times.astype(object), pa.time64("us"), from_pandas=True).cast(pa.int64())
    return pd.Series(pd.Int64Dtype().__from_arrow__(numbers), times.index, name=times.name)  # type: ignore[attr-defined]


def restored(column: pd.Series, dtype: Any) -> pd.Series:
    """The opposite of encoded()."""
    if _nested.name_of(dtype):
        return _nested.restored(column, dtype)
    if _logical.name_of(dtype):
        return _logical.restored(column, dtype)
    missing = np.asarray(column.array.isna())
    if is_times(dtype) and column.dtype == object:  # results have their type
        return column
    if is_times(dtype):
        times = pa.array(pd.array(column, dtype="Int64")).cast(pa.time64("us")).to_numpy(zero_copy_only=False)
        return pd.Series(times, column.index, dtype=object, name=column.name)
    if isinstance(dtype, pd.PeriodDtype):
        numbers = pd.array(column, dtype="Int64").fillna(np.iinfo(np.int64).min).to_numpy(np.int64)
        return pd.Series(pd.PeriodIndex.from_ordinals(numbers, freq=dtype.freq), column.index, name=column.name)
    values = np.empty(len(column), dtype=object)
    values[missing] = missing_objects(column, missing) if is_any(dtype) else None
    there = np.flatnonzero(np.logical_not(missing))
    with collector_paused():
        values[there] = np.fromiter(_objects.decoded(column.to_numpy(object)[there].tolist()), object, len(there))
    if is_extension(dtype):
        return pd.Series(Extension.of(dtype).array_of(values, missing), column.index, name=column.name)
    return pd.Series(values, column.index, dtype=object, name=column.name)


def has_map(of: pa.DataType) -> bool:
    return pa.types.is_map(of) or any(has_map(of.field(i).type) for i in range(of.num_fields))


def in_arrow(column: pd.Series, dtype: Any) -> pa.Array:
    """What stands for the values of a column, as these are in Arrow."""
    values = restored(column, dtype)
    try:
        made = pa.array(values, pa.time64("us") if is_times(dtype) else None, from_pandas=True)
    except pa.ArrowException as problem:
        raise TypeError(f"column {column.name!r} has values of several types, which Arrow does not support: {problem}") from None
    return made.combine_chunks() if isinstance(made, pa.ChunkedArray) else made
