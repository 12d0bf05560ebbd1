"""Keeps every digit of the integers that go into and come out of map() and apply(). pandas makes floats of integers beside
missing values."""
from __future__ import annotations

from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd

EXACT_IN_FLOAT = 2**53
INTEGERS = frozenset((int, np.int64, np.uint64))


class Long:
    """An integer that pandas takes for any object, and therefore leaves alone."""

    def __init__(self, value: Any) -> None:
        self.value = int(value)


def by_column(change: Callable[[pd.Series], pd.Series], rows: Any) -> Any:
    if isinstance(rows, pd.Series):
        return change(rows)
    rows = rows.copy(deep=False)
    for i in range(rows.shape[1]):
        rows.isetitem(i, change(rows.iloc[:, i]))
    return rows


def as_objects(column: pd.Series) -> pd.Series:
    """Nullable integers that map() would round, as objects with the NaN that it passes for missing values."""
    if column.dtype.kind not in "iu" or not column.hasnans or column.between(-EXACT_IN_FLOAT, EXACT_IN_FLOAT).all():
        return column
    return column.astype(object).where(column.notna(), np.nan)


def unwrapped(column: pd.Series) -> pd.Series:
    if column.dtype != object:
        return column
    values = column.to_numpy(copy=True)
    for i in [i for i, value in enumerate(values) if type(value) is Long]:
        values[i] = values[i].value
    made = pd.Series(values, column.index, dtype=object, name=column.name)
    if made.hasnans and pd.api.types.infer_dtype(made.dropna()) == "integer":
        exact = made.dropna().infer_objects().dtype
        return made if exact.kind == "O" else made.where(made.notna(), None).astype("UInt64" if exact.kind == "u" else "Int64")
    return made.infer_objects()


class ExactIntegers:
    """Calls pandas' map() or apply() with a user's function."""

    def __init__(self, method: Any) -> None:
        self.method, self.__name__ = method, method.__name__
        self.needs_all, self.keeps_rows = method.needs_all, method.keeps_rows
        self.runs_user_code = getattr(method, "runs_user_code", False)

    def __call__(self, rows: Any, func: Callable, *args: Any, **kwargs: Any) -> Any:
        has_long = False

        def wrapping(*given: Any, **named: Any) -> Any:
            nonlocal has_long
            value = func(*given, **named)
            if type(value) not in INTEGERS or -EXACT_IN_FLOAT <= value <= EXACT_IN_FLOAT:
                return value
            has_long = True
            return Long(value)

        is_by_value = rows.ndim == 1 or self.__name__ == "map"
        made = self.method(by_column(as_objects, rows) if is_by_value else rows, wrapping, *args, **kwargs)
        return by_column(unwrapped, made) if has_long else made


def with_exact_integers(method: Any, args: tuple, kwargs: dict[str, Any]) -> tuple[Any, tuple, dict[str, Any]]:
    """A call for rowwise(), changed if it is map() or apply() of a function that gets single values or rows."""
    if getattr(method, "__name__", None) not in ("map", "apply") or not hasattr(method, "keeps_rows"):
        return method, args, kwargs
    rows, func, *others = args if len(args) > 1 else (*args, kwargs.get("func"))
    if not callable(func) or isinstance(func, np.ufunc) or kwargs.get("raw") or kwargs.get("engine") or \
            kwargs.get("result_type") == "broadcast" or getattr(rows, "dtype", None) == "category":
        return method, args, kwargs
    return ExactIntegers(method), (rows, func, *others), {key: value for key, value in kwargs.items() if key != "func"}
