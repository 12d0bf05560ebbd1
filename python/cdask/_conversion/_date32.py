"""Hands dates to the library as Arrow's date32, in which its operators move them (src/frame/expr/date32.h)."""
from __future__ import annotations

from typing import Any

import pandas as pd
import pyarrow as pa

from .. import _abi
from . import _arrow, _logical


def is_date_type(dtype: Any) -> bool:
    """Of any kind of dates: objects or Arrow-backed, wide or not."""
    if isinstance(dtype, pd.ArrowDtype):
        return bool(pa.types.is_date(dtype.pyarrow_dtype))
    return _arrow.is_dates(dtype) or _logical.name_of(dtype) == "date[wide]"


def day_counts(column: pd.Series) -> pd.Series:
    """Dates, or the int64 days of wide ones, as int32 days. Other values stay as they are."""
    values = _arrow.array(column, f"column {_arrow.label_of_series(column)!r}")
    if values.type not in (pa.date32(), pa.int64()):
        return column
    return _logical.like(column, pd.arrays.ArrowExtensionArray(values.cast(pa.int32())))


def with_day_counts(data: Any, types: dict[Any, Any]) -> Any:
    """A pandas object with day_counts() of the columns that have dates according to `types`."""
    if isinstance(data, pd.Series):
        return day_counts(data) if is_date_type(types.get(None)) else data
    positions = [i for i, name in enumerate(data.columns) if is_date_type(types.get(name))] if types else []
    if not positions or not data.columns.is_unique:
        return data
    data = data.copy(deep=False)
    for i in positions:
        data.isetitem(i, day_counts(data.iloc[:, i]).array)
    return data


def as_date32(column: Any) -> Any:
    """A lazy column of int32 days, or of timestamps without a zone, as date32. Only the library knows that type, so it has to be
    cast to dates next."""
    return column._like(_abi.dk_astype(column._frame, _logical.kind_named("date32")))


def as_dates(column: Any, is_wide: bool = False) -> Any:
    """The same column as dates."""
    days = as_date32(column)
    return days._like(_abi.dk_astype(days._frame, _logical.kind_named("date[wide]") if is_wide else _arrow.DATE))
