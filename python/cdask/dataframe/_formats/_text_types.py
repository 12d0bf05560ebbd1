"""Columns of logical types (_conversion/_logical.py) in CSV and JSON: translates the options of the readers and of to_json()."""
from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
from typing import Any

import numpy as np
import pandas as pd
import pyarrow as pa

from ... import _abi
from ..._conversion import _dtypes, _logical
from ..._conversion._dtypes import is_arrow_time, is_date_type
from ..._conversion._retyping import as_dates, marked
from ..._conversion._uuids import UUID
from ..._support._pandas_versions import IS_PANDAS_2, TIME_UNIT
from .._types._arrow_backed import dtype_of_name

COARSE_DURATIONS = ("timedelta64[s]", "timedelta64[ms]", "timedelta64[us]")  # which the library parses as wide ones


def arrow_type_of(dtype: Any) -> pa.DataType:
    """The null type if the dtype is not Arrow-backed."""
    dtype = dtype_of_name(dtype)
    return dtype.pyarrow_dtype if isinstance(dtype, pd.ArrowDtype) else pa.null()


def kind_of_cells(dtype: Any) -> int:
    """The type that the library parses for a column of this dtype."""
    of = arrow_type_of(dtype)
    if pa.types.is_time(of):
        return _logical.kind_named("time")
    if of in (pa.binary(), pa.large_binary(), UUID):
        return _logical.kind_named("uuid" if of == UUID else "binary")
    kind = int(_dtypes.plain_kind_of(dtype))
    name = _abi.dk_type_name(kind).decode()
    if name in COARSE_DURATIONS:
        return _logical.kind_named(f"{name}[wide]" + ("[pyarrow]" if pa.types.is_duration(of) else ""))
    return _logical.kind_named(f"duration[{of.unit}][pyarrow]") if pa.types.is_duration(of) else kind


def kind_of_dates(wide_times: bool) -> int:
    """The `date_type` of the library's options."""
    return _logical.kind_named("datetime64[us][wide]" if wide_times else "datetime64[us]")


def given_for(dtype: Any, name: Any) -> Any:
    """What the option says of a column; None: nothing."""
    if not isinstance(dtype, Mapping):
        return dtype
    return dtype.default_factory() if isinstance(dtype, defaultdict) and dtype.default_factory and name not in dtype else (
        dtype.get(name))


def with_wide_dates(rows: Any, dtype: Any) -> Any:
    """Dates are parsed as timestamps. This makes dates of those that have turned out wide."""
    names = [name for name, found in zip(rows._names(), rows._types())
             if _logical.is_wide(found) and pa.types.is_date(arrow_type_of(given_for(dtype, name)))]
    dates = {name: as_dates(rows[name], is_wide=True) for name in names}
    return rows._assigned(dates) if dates else rows


def with_parsed_unit(rows: Any, dtype: Any) -> Any:
    """pandas 2 parses timestamps to nanoseconds. The library is asked for microseconds, since only they can turn out wide."""
    if not IS_PANDAS_2:
        return rows
    parsed = [name for name, of in zip(rows._names(), rows._types())
              if of.kind == "M" and not _logical.is_wide(of) and given_for(dtype, name) is None]
    return rows._assigned({name: rows[name].dt.as_unit(TIME_UNIT) for name in parsed}) if parsed else rows


def with_epochs(rows: Any, unit: str) -> Any:
    """A dataframe with its wide times as counts of `unit`, which to_json() writes. pandas would convert them to nanoseconds."""
    def counts(column: Any) -> Any:
        zone = ", UTC" if hasattr(column.dtype, "tz") else ""
        wanted = f"timedelta64[{unit}]" if column.dtype.kind == "m" else f"datetime64[{unit}{zone}]"
        times = column._like(_abi.dk_astype(column._frame, _logical.kind_named(f"{wanted}[wide]")))
        return column._like(_abi.dk_astype(times._frame, _logical.kind_named("Int64")))

    names = [name for name, of in zip(rows._names(), rows._types()) if _logical.is_wide(of)]
    return rows._assigned({name: counts(rows[name]) for name in names}) if names and unit in ("s", "ms", "us") else rows


def with_given_types(lazy: Any, dtype: Any) -> Any:
    """`lazy`, the columns of a file, with the nullable types among those that `read_csv` was given."""
    types, dates = {}, {}
    for name, found in zip(lazy.columns, lazy._types()):
        of = dtype.get(name) if isinstance(dtype, Mapping) else dtype
        if of is None and isinstance(dtype, defaultdict) and dtype.default_factory:
            of = dtype.default_factory()
        is_time = of is not None and is_arrow_time(dtype_of_name(of)) and found.kind in "mM"
        if is_time and is_date_type(dtype_of_name(of)) and isinstance(found, np.dtype) and not _logical.is_wide(found):
            dates[name] = marked(as_dates(lazy[name]))
        elif is_time or of is not None and _dtypes.kind_of(of) != _dtypes.plain_kind_of(of) == _dtypes.kind_of(found):
            types[name] = of
    lazy = lazy._assigned(dates) if dates else lazy
    return lazy.astype(types) if types else lazy
