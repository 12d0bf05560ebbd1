"""isin() of values that have to be converted first. The result is None if none has to."""
from __future__ import annotations

from numbers import Real
from typing import Any

import numpy as np
import pandas as pd

from ..._conversion._type_info import has_arrow_mark
from .._calls._members import LISTS
from .._calls._stored_values import stored_members
from .._support._exact_results import EXACT_IN_FLOAT
from .._types._arrow_backed import arrow_times, has_instants, parsed_instant, parsed_strings
from .._types._integers import numpy_dtype


def converted_members(values: Any, dtype: Any) -> Any:
    """A missing bool is NaN in a task, whatever it was at first, so None stands for NaN."""
    if isinstance(dtype, np.dtype) and dtype.kind == "b" and isinstance(values, LISTS) and any(one is None for one in values):
        return [np.nan if one is None else one for one in values]
    return stored_members(values, dtype)


def among_stored_values(rows: Any, values: Any = None, **kwargs: Any) -> Any:
    """isin(), where times of day match durations, UUIDs match strings and None matches missing bools."""
    if rows.ndim == 1 and (members := converted_members(values, rows.dtype)) is not None:
        return rows.isin(members, **kwargs)
    if rows.ndim == 2 and not hasattr(values, "iloc"):  # a Series or DataFrame is matched by index
        given = {name: values.get(name, []) if isinstance(values, dict) else values for name in rows._names()}
        if any(converted_members(one, of) is not None for one, of in zip(given.values(), rows._types(), strict=False)):
            return rows._assigned({name: rows[name].isin(one, **kwargs) for name, one in given.items()})
    return among_arrow_values(rows, values, **kwargs)


def among_arrow_values(rows: Any, values: Any = None, **kwargs: Any) -> Any:
    """isin(), where any missing value in the list matches those of Arrow-backed columns, and strings are parsed for them."""
    is_list = pd.api.types.is_list_like(values) and not hasattr(values, "npartitions") and (
        not hasattr(values, "keys") or isinstance(values, pd.Series) and rows.ndim == 1)
    if not any(has_arrow_mark(kind) for kind in rows._kinds()) or not is_list or not hasattr(values, "__len__"):
        return among_integers(rows, values, **kwargs)
    known = [value for value in values if pd.isna(value) is not True]
    parses = any(has_instants(rows._types()[i]) for i in arrow_times(rows)) and any(isinstance(one, str) for one in known)
    parsed = next(filter(None, (parsed_strings(known, kind) for kind in set(rows._kinds()))), None)
    if rows.ndim == 2 and (parses or parsed or len(known) < len(values)):
        return rows._assigned({name: rows[name].isin(values) for name in rows._names()})
    if parses and any(parsed_instant(one, rows.dtype) is not one for one in known):
        return rows.isin([parsed_instant(one, rows.dtype) for one in values], **kwargs)
    if len(known) == len(values):
        return rows.isin(parsed, **kwargs) if parsed else among_integers(rows, values, **kwargs)
    return rows.isin(known).astype(bool) | rows.isna() if known else rows.isna()


def among_integers(rows: Any, values: Any = None, **kwargs: Any) -> Any:
    """isin() of integers in a list with missing values, or that mixes long ones with floats or with other signs."""
    integers = [of for of in rows._types() if of.kind in "iu"]
    has_objects = isinstance(values, (np.ndarray, pd.Index, pd.Series)) and values.dtype == object and (
        values.ndim == rows.ndim == 1)
    if not integers or kwargs or not (has_objects or isinstance(values, (list, tuple, set, frozenset))):
        return None
    members = exact_members(list(values), integers[0])
    if members is None:
        return None
    if rows.ndim == 2:
        return rows._assigned({name: rows[name].isin(values) for name in rows._names()})
    found = rows.isin(np.array(members, numpy_dtype(integers[0])))
    return found | rows.isna() if any(is_missing_integer(value, integers[0]) for value in values) else found


def as_short_numbers(values: list[Any]) -> np.ndarray | None:
    """The values as floats. None: some are no plain numbers, or may be rounded."""
    if not set(map(type, values)) <= {int, float, np.int32, np.int64, np.float64}:
        return None
    try:
        numbers = np.array(values, np.float64)
    except OverflowError:
        return None
    return None if (np.abs(numbers) >= EXACT_IN_FLOAT).any() else numbers


def exact_members(values: list[Any], dtype: Any) -> list[Any] | None:
    """The values for isin() of an integer column, of which pandas would make floats or objects: those that the column can
    hold, as integers. None: they are no such list."""
    if set(map(type, values)) == {int} and min(values) > -EXACT_IN_FLOAT and max(values) < EXACT_IN_FLOAT:
        return None
    limits = np.iinfo(numpy_dtype(dtype))
    if (numbers := as_short_numbers(values)) is not None:
        is_member = (numbers == np.floor(numbers)) & (numbers >= float(limits.min)) & (numbers <= float(limits.max))
        return numbers[is_member].astype(np.int64).tolist() if np.isnan(numbers).any() else None
    known = [value for value in values if pd.isna(value) is not True]
    if not all(isinstance(value, Real) for value in known) or (
            len(known) == len(values) and not any(abs(value) > EXACT_IN_FLOAT for value in known)):
        return None
    return [int(value) for value in known if abs(value) != np.inf and value == int(value)
            and limits.min <= int(value) <= limits.max]


def is_missing_integer(value: Any, dtype: Any) -> bool:
    """Whether it matches the missing values of an integer column. Those of a plain one are NaN, also beside long integers."""
    return isinstance(value, (float, np.floating)) and value != value if isinstance(dtype, np.dtype) else value is pd.NA
