"""Gives the dtype of `meta` to a native expression that stands for a function, with the warnings of _converted_numbers.py."""
from __future__ import annotations

import functools
from collections.abc import Callable, Sequence
from typing import Any

import numpy as np
import pandas as pd

from ... import _abi, _tasks
from ..._binding._single_warnings import is_refuted
from .._calls._native import as_declared
from ._converted_numbers import DeclaredNumbers, warn_of_conversion
from ._in_pass import called_where
from ._meta import example, example_index
from ._removed_nulls import watching_integers


def are_whole(floats: pd.Series) -> bool:
    """The first rows usually show that they are not."""
    values = floats.to_numpy()
    return all((some == np.trunc(some)).all() and (np.abs(some) < 2**63).all() for some in (values[:1000], values))


def as_pandas_numbers(floats: pd.Series) -> pd.Series:
    """Some results of a function that returns integers where it can."""
    return floats[:1].astype("int64") if are_whole(floats) else floats


def as_pandas_times(times: pd.Series) -> pd.Series:
    """pandas 3 parses strings to microseconds, unless they have more digits."""
    return times if times.dt.nanosecond.any() else times.dropna()[:1].dt.as_unit("us")


def as_returned_numbers(floats: pd.Series, are_floats: pd.Series) -> pd.Series:
    """The same for a function that returns floats for some rows, which may be whole."""
    return floats if are_floats.to_numpy().any() else as_pandas_numbers(floats)


def run_checked(numbers: DeclaredNumbers, as_in_pandas: Callable[..., pd.Series], column: pd.Series, *given: Any) -> pd.Series:
    numbers.notice(original := as_in_pandas(column, *given))
    numbers.check(None, original, column.dtype)
    return column


def run_on_morsel(call: _tasks.Call, table: pd.DataFrame, awaited: str | None = None) -> Any:
    """A result without rows ends the calls for this partition: after the first, or when the `awaited` warning is refuted."""
    column = call.run([column for _, column in table.items()])
    return (column[:0] if awaited is None or is_refuted(awaited) else column).reset_index(drop=True)


def checked_in_tasks(column: Any, as_in_pandas: Callable[..., pd.Series], rows: Any = None, given: Sequence[Any] = (),
                     are_wide: Any = None) -> Any:
    """`column`, for which only the values show whether pandas has a narrower type. `rows` are those that the function gets.
    as_in_pandas() takes some rows of `column` and of each of the `given`. The mask `are_wide` has all rows that need its type."""
    meta = example(column.dtype, example_index(column._frame)).rename(column.name)
    numbers = DeclaredNumbers(meta)
    slots = tuple(map(_tasks.Slot, range(1 + len(given))))
    call = _tasks.Call(functools.partial(run_checked, numbers, as_in_pandas), slots, {}, True)
    watching, witnesses = watching_integers(call, {0: rows}, None, numbers, warns=False)
    if watching is not call:  # witnesses have other rows, so they come with whole partitions
        return column._mapped(watching, _tasks.register_name("check-meta"), meta, _abi.dk_map_rows, [*given, *witnesses])
    awaited = numbers.key_of(None) if are_wide is None else None
    on_morsel = _tasks.Call(run_on_morsel, (call, _tasks.Slot(0), awaited), {}, True)
    made = column if are_wide is None else called_where(column, are_wide, on_morsel, column, *given)
    return called_where(made, column.isna() | column.notna(), on_morsel, column, *given).rename(column.name)


def from_integers(floats: Any, rows: Any, is_certain: bool) -> Any:
    """`floats`, which `meta` has made of integers. Unless that `is_certain`, missing values may give pandas floats, too."""
    if not is_certain:
        return checked_in_tasks(floats, as_pandas_numbers, rows, are_wide=floats.isna())
    warn_of_conversion(floats.name, "int64", floats.dtype)
    return floats


def as_declared_by_meta(made: Any, meta: pd.Series) -> Any:
    """as_declared() of such an expression."""
    declared = as_declared(made, meta)
    if declared is None or made.dtype.kind not in "iu" or declared.dtype.kind != "f":
        return declared
    return from_integers(declared, made, _abi.dk_frame_column_nulls(made._frame, 0) == _abi.DK_NULLS_NONE)
