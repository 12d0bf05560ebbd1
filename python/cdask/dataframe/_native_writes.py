"""Whether the library can write a dataframe with logical types as Parquet, so that no row passes through pandas."""
from __future__ import annotations

from typing import Any

import pandas as pd

from .. import _abi, _arrow, _carried, _labels, _logical
from ._arrow_backed import arrow_times
from ._nullable import types_with_labels

NARROW_DIGITS = 18  # the library writes no statistics for wider decimals, and pyarrow does


def is_written(dtype: Any) -> bool:
    """pandas' notes would not tell that a decimal column is Arrow-backed."""
    if _logical.is_decimal(dtype):
        return not isinstance(dtype, pd.ArrowDtype) and _abi.dk_type_precision(_logical.kind_of(dtype)) <= NARROW_DIGITS
    return not _carried.is_carried(dtype) or _carried.is_times(dtype) or _logical.name_of(dtype) is not None


def for_native_writer(frame: Any, keys: list[Any]) -> Any:
    """The same rows with dates as wide ones, which the library writes as days. None: they need an encoder.
    `keys` are those of partition_on, which stay as they are."""
    names, types = frame._names(), frame._types()
    levels = types_with_labels(frame)[len(names):]
    if _labels.shared(names) or arrow_times(frame) or not all(map(is_written, types)) or any(
            _carried.is_carried(of) or _arrow.is_dates(of) for of in levels):
        return None
    dates = {name: frame[name] for name, of in zip(names, types) if _arrow.is_dates(of) and name not in keys}
    wide = _logical.kind_named("date[wide]")
    return frame._assigned({name: column._like(_abi.dk_astype(column._frame, wide)) for name, column in dates.items()})
