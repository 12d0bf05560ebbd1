"""Time zones of any library as those that Arrow and pandas call by a name."""
from __future__ import annotations

import datetime
from typing import Any
from zoneinfo import ZoneInfo

import pandas as pd
import pyarrow as pa
from dateutil import tz as dateutil_zones

FIXED = (datetime.timezone, dateutil_zones.tzutc, dateutil_zones.tzoffset)


def named(zone: Any) -> Any:
    """The zone with the same clocks whose name is the usual one: "UTC", "UTC+01:00" or "Europe/Berlin". What is no zone of
    datetime, or has no such name, as that of the machine, stays as it is."""
    if isinstance(zone, FIXED):
        ahead = zone.utcoffset(None)
        return datetime.timezone(ahead) if ahead else datetime.timezone.utc
    if isinstance(zone, dateutil_zones.tzfile):
        try:
            return ZoneInfo(pa.lib.tzinfo_to_string(zone))
        except (ValueError, OSError, pa.ArrowException):  # a file that somebody has made
            return zone
    return zone


def with_name(times: pa.Array, column: pd.Series) -> pa.Array:
    """`times`, which Arrow has made of the column, with the usual name of their zone."""
    if isinstance(column.dtype, pd.CategoricalDtype) and isinstance(column.cat.categories.dtype, pd.DatetimeTZDtype):
        if times.type.value_type.tz is None:  # older versions of pyarrow drop the zone of categories
            categories = pd.Series(column.cat.categories)
            dictionary = with_name(pa.Array.from_pandas(categories), categories)
            return pa.DictionaryArray.from_arrays(times.indices, dictionary, ordered=times.type.ordered)
    zone = zone_of(column)
    if zone is None or not pa.types.is_timestamp(times.type) or times.type.tz is None:
        return times
    return times.view(pa.timestamp(times.type.unit, pa.lib.tzinfo_to_string(named(zone))))


def zone_of(column: pd.Series) -> Any:
    """That of its type, or of objects that of the first time."""
    if column.dtype != object:
        return getattr(column.dtype, "tz", None)
    first = column.dropna().iloc[:1]
    return getattr(first.iloc[0], "tzinfo", None) if len(first) else None
