"""The library's logical types (include/cdask/types.h) as dtypes, and their values from and to pandas.

The library converts the values from and to Arrow. pandas has most of them as objects, so metadata tell their dtypes apart.
"""
from __future__ import annotations

import ctypes
import functools
from typing import Any

import numpy as np
import pandas as pd
import pyarrow as pa

from .. import _abi
from .._binding._errors import call
from . import _zones
from ._batches import batch_of, import_batch
from ._uuids import UUID, uuid_array, uuid_objects

MOST_DIGITS = 38
BINARY = np.dtype(object, metadata={"cdask": "binary"})
UUIDS = np.dtype(object, metadata={"cdask": "uuid"})
WIDE_DATES = np.dtype(object, metadata={"cdask": "date[wide]"})
WIDE = {"cdask": "wide"}
NANOSECONDS = {"s": 10**9, "ms": 10**6, "us": 10**3, "D": 86400 * 10**9}


class WideZoned(pd.DatetimeTZDtype):
    """Wide timestamps with a time zone. It equals pandas' dtype."""


class Backed(pd.ArrowDtype):
    """Arrow-backed wide times, times of day, binary or UUIDs, as they enter or leave the library. It equals pandas' dtype."""


# ---- types ----


def decimals(precision: int, scale: int) -> np.dtype:
    """The dtype of decimals that pandas has as objects."""
    return np.dtype(object, metadata={"cdask": f"decimal({precision}, {scale})"})


def is_arrow_decimal(of: pa.DataType) -> bool:
    """Whether the library has these decimals."""
    return pa.types.is_decimal(of) and not pa.types.is_decimal256(of) and 0 <= of.scale <= MOST_DIGITS


def name_of(dtype: Any) -> str | None:
    """What the library calls a logical type; None: it is another type."""
    if isinstance(dtype, np.dtype):
        mark = dtype.metadata and dtype.metadata.get("cdask")
        if mark == "wide":
            return f"{dtype}[wide]"
        return mark if mark and mark not in ("object", "date", "time") else None
    if isinstance(dtype, Backed):
        return f"{name_of_arrow(dtype.pyarrow_dtype)}[pyarrow]"
    if isinstance(dtype, WideZoned):
        return f"datetime64[{dtype.unit}, {_zones.named(dtype.tz)}][wide]"
    if isinstance(dtype, pd.ArrowDtype) and pa.types.is_decimal128(of := dtype.pyarrow_dtype) and is_arrow_decimal(of):
        return f"decimal({of.precision}, {of.scale})[pyarrow]"
    return None


def name_of_arrow(of: pa.DataType) -> str | None:
    """The logical type for Arrow's values, unless they are decimals."""
    if pa.types.is_time(of):
        return "time"
    if pa.types.is_date(of):
        return "date[wide]"
    if pa.types.is_temporal(of):
        return name_of(widened(pa.nulls(0, of).to_pandas().dtype))
    return "uuid" if of == UUID else "binary" if of in (pa.binary(), pa.large_binary()) else None


def backed(dtype: Any) -> Backed | None:
    """The logical type for the values of an Arrow-backed dtype; None: there is none."""
    return Backed(dtype.pyarrow_dtype) if isinstance(dtype, pd.ArrowDtype) and name_of_arrow(dtype.pyarrow_dtype) else None


@functools.cache
def kind_named(name: str) -> int:
    return int(_abi.dk_type_named(name.encode()))


def kind_of(dtype: Any) -> int | None:
    name = name_of(dtype)
    if isinstance(dtype, WideZoned) and kind_named(name or "") == _abi.DK_TYPE_COUNT:
        raise TypeError(f"the time zone {dtype.tz} is not supported outside the years 1677 to 2262: use tz_convert('UTC')")
    return None if name is None else kind_named(name)


def dtype_of(kind: int) -> Any:
    """The opposite of kind_of()."""
    if precision := _abi.dk_type_precision(kind):
        plain = decimals(precision, scale := _abi.dk_type_scale(kind))
        return plain if kind == kind_of(plain) else pd.ArrowDtype(pa.decimal128(precision, scale))
    if (narrow := _abi.dk_type_narrow(kind)) != kind:
        name = _abi.dk_type_name(narrow).decode()
        return WIDE_DATES if name == "date" else widened(pd.api.types.pandas_dtype(name))
    return next((dtype for dtype in (BINARY, UUIDS) if kind_of(dtype) == kind), None)


def is_decimal(dtype: Any) -> bool:
    return (name_of(dtype) or "").startswith("decimal")


def is_wide(dtype: Any) -> bool:
    return "[wide]" in (name_of(dtype) or "")


def is_bytes(dtype: Any) -> bool:
    return name_of(dtype) in ("binary", "uuid")


def scale_of(dtype: Any) -> int:
    """The digits of decimals after the point."""
    return int(_abi.dk_type_scale(kind_of(dtype) or 0))


def unit_of(dtype: Any) -> str | None:
    """Of NumPy's timestamps and durations, and of timestamps with a zone; None: it is another type."""
    if isinstance(dtype, pd.DatetimeTZDtype):
        return dtype.unit
    return np.datetime_data(dtype)[0] if isinstance(dtype, np.dtype) and dtype.kind in "mM" else None


def widened(dtype: Any) -> Any:
    """The wide dtype of timestamps or durations; None: they have none."""
    if unit_of(dtype) not in ("s", "ms", "us"):
        return None
    return WideZoned(dtype.unit, dtype.tz) if isinstance(dtype, pd.DatetimeTZDtype) else np.dtype(dtype.str, metadata=WIDE)


def as_in_pandas(dtype: Any) -> Any:
    """The dtype without what marks it."""
    if isinstance(dtype, WideZoned):
        return pd.DatetimeTZDtype(dtype.unit, dtype.tz)
    if isinstance(dtype, Backed):
        return pd.ArrowDtype(dtype.pyarrow_dtype)
    return np.dtype(dtype.str) if isinstance(dtype, np.dtype) and dtype.metadata else dtype


def arrow_type(dtype: Any) -> pa.DataType:
    if isinstance(dtype, Backed):
        return pa.date32() if pa.types.is_date(of := dtype.pyarrow_dtype) else of
    if is_decimal(dtype):
        return pa.decimal128(_abi.dk_type_precision(kind_of(dtype)), scale_of(dtype))
    if is_bytes(dtype):
        return pa.large_binary() if name_of(dtype) == "binary" else UUID
    return pa.date32() if dtype.kind == "O" else pa.array(pd.Series(dtype=as_in_pandas(dtype))).type


def as_date32(values: pa.Array) -> pa.Array:
    """A date64 may have a time of day, which pandas ignores too. Other types stay as they are."""
    return values.cast(pa.timestamp("ms")).cast(pa.date32()) if values.type == pa.date64() else values


def has_far_times(values: pa.Array) -> bool:
    if not (name_of_arrow(values.type) or "").endswith("[wide]"):
        return False
    is_date = pa.types.is_date(values.type)
    counts = (as_date32(values).cast(pa.int32()) if is_date else values.cast(pa.int64())).fill_null(0).to_numpy()
    return bool(len(counts) and np.abs(counts).max() > (2**63 - 1) // NANOSECONDS["D" if is_date else values.type.unit])


def wide_type_of(column: pd.Series | pd.Index, are_dates: bool = False) -> Any:
    """The wide dtype of times of which one lies outside the range of nanoseconds; else None."""
    if isinstance(column.dtype, pd.ArrowDtype):
        return backed(column.dtype) if has_far_times(arrow_values(column)) else None
    wide = WIDE_DATES if are_dates else widened(column.dtype)
    if wide is None:
        return None
    if are_dates:
        try:
            counts = pa.array(column, pa.date32(), from_pandas=True).cast(pa.int32()).fill_null(0).to_numpy()
        except pa.ArrowException:  # the conversion of the column says what is wrong
            return None
    else:
        counts = column.array.asi8  # type: ignore[union-attr]
    most = (2**63 - 1) // NANOSECONDS[unit_of(wide) or "D"]
    return wide if len(counts) and np.abs(counts).max() > most else None  # abs() leaves NaT negative


# ---- values ----


def arrow_values(column: pd.Series | pd.Index) -> pa.Array:
    values = pa.array(column, from_pandas=True)
    return values.combine_chunks() if isinstance(values, pa.ChunkedArray) else values


def like(column: pd.Series, values: Any) -> pd.Series:
    return pd.Series(values, column.index, name=column.name, dtype=values.dtype, copy=False)


def encoded(column: pd.Series, dtype: Any) -> pd.Series:
    """The column as the library imports it: Arrow-backed, or of wide times the counts of their unit.
    Errors: TypeError, it has other values."""
    of = arrow_type(dtype)
    try:
        if isinstance(column.dtype, pd.ArrowDtype) or unit_of(column.dtype):
            values = arrow_values(column).cast(of)
        else:
            values = uuid_array(column) if of == UUID else pa.array(column.astype(object), type=of, from_pandas=True).cast(of)
    except pa.ArrowException as problem:
        remedy = (f". Its values have to be decimals of scale {scale_of(dtype)}: round new values, or first convert the column "
                  "with astype() to a larger scale or to float") if is_decimal(dtype) else ""
        raise TypeError(f"column {column.name!r}: {problem}{remedy}") from None
    if not is_wide(dtype):
        return like(column, pd.arrays.ArrowExtensionArray(values.cast(pa.large_binary()) if of == pa.binary() else values))
    counts = (values.cast(pa.int32()) if of == pa.date32() else values).cast(pa.int64())
    return like(column, pd.Int64Dtype().__from_arrow__(counts))  # type: ignore[attr-defined]


def decoded(column: pd.Series, dtype: Any) -> pa.Array:
    """The values of a column in Arrow. Tasks get them as they are stored, and results have their types."""
    of = arrow_type(dtype)
    is_backed = isinstance(column.dtype, pd.ArrowDtype)
    if not is_backed and column.dtype.kind in "iuf":
        stored = pa.array(column, from_pandas=True).cast(pa.int64())
    elif not is_backed and pd.api.types.infer_dtype(column) == "string":
        stored = arrow_values(column)
    elif not is_backed and of == UUID:
        return uuid_array(column)
    else:
        return arrow_values(column).cast(of) if column.notna().any() else pa.nulls(len(column), of)
    if stored.null_count == len(stored):
        return pa.nulls(len(column), of)
    table, typed = import_batch(pa.record_batch([stored], names=["values"]), None), _abi.table_p()
    try:
        call(_abi.dk_table_with_type, table, 0, (name_of(dtype) or "").encode(), ctypes.byref(typed))
        return batch_of(typed).column(0).cast(of)
    finally:
        _abi.dk_table_unref(table)
        _abi.dk_table_unref(typed)


def python_dates(dates: pa.Array, name: Any) -> pd.Series:
    """Errors: ValueError, datetime.date cannot hold one of them."""
    try:
        return dates.to_pandas()
    except ValueError as problem:
        where = f"column {name!r}: " if name else ""
        raise ValueError(f"{where}{problem}. Python's dates have the years 1 to 9999, and some databases store 'infinity' beyond "
                         "them: filter such rows out, or convert them with astype('datetime64[s]')") from None


def restored(column: pd.Series, dtype: Any) -> pd.Series:
    """The values as pandas has them."""
    values = decoded(column, dtype)
    if isinstance(dtype, pd.ArrowDtype):
        return like(column, pd.arrays.ArrowExtensionArray(values))
    if values.type == UUID:
        return like(column, uuid_objects(values))
    made = python_dates(values, column.name) if pa.types.is_date(values.type) else values.to_pandas()
    return like(column, made.to_numpy(object, copy=True) if dtype.kind == "O" else made.array.copy())
