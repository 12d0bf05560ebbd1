"""Calls of pandas' methods whose result depends on more than the rows of one partition.

How the rows are partitioned must not change a result. So such a call is made of others that see all rows, or it is refused with
what to do instead.
"""
from __future__ import annotations

import functools
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd

from ..._binding._lifetime import Lazy
from .._calls._arguments import NO_ROWS
from .._calls._same_rows import is_beside, side_by_side
from .._expression._collections import Collection
from .._functions._dispatch import on_all_rows
from .._functions._gather import gathered, whole
from .._functions._methods import Method
from .._functions._rowwise import rowwise
from .._types._categories import dtype_of, is_ordered
from .._types._integers import has_long_integers, with_na
from ._by_column import by_column
from ._isin import among_stored_values
from ._query import queried
from ._replacements import replacing_stored_values, with_none

ONE_FOR_EACH_ROW = {"where": ("cond", "other"), "mask": ("cond", "other"), "clip": ("lower", "upper"), "repeat": ("repeats",)}


def check_lists(method: str, args: tuple, kwargs: dict[str, Any]) -> None:
    """Refuses lists with a value for each row.   Errors: NotImplementedError."""
    name = method.partition(".")[2]
    names = ONE_FOR_EACH_ROW.get(name, ())
    is_by_column = method == "DataFrame.clip" and kwargs.get("axis") in (None, 1, "columns")
    for parameter, value in {**dict(zip(names, args)), **kwargs}.items():
        is_labelled = isinstance(value, (Lazy, pd.Series, pd.DataFrame)) and name != "repeat" or isinstance(value, Lazy)
        if parameter in names and pd.api.types.is_list_like(value) and not is_labelled and not (
                is_by_column and np.shape(value)[:-1] in ((), (1,))):
            otherwise = ": use a lazy column, or compute() first" if name == "repeat" else NO_ROWS
            raise NotImplementedError(f"{method}({parameter}={type(value).__name__}){otherwise}")


def instead(method: str, rows: Any, args: tuple, kwargs: dict[str, Any]) -> Any:
    """The result of a method, made of other calls; None: each partition can be treated by itself."""
    make = INSTEAD.get(method) or INSTEAD.get(method.partition(".")[2])
    return None if make is None else make(rows, *args, **kwargs)


def is_function(thing: Any) -> bool:
    return callable(thing) and not isinstance(thing, Lazy)


def chosen_by(name: str) -> Callable:
    def choose(rows: Any, *args: Any, **kwargs: Any) -> Any:
        """Functions are called with all rows, as by assign()."""
        if not any(map(is_function, (*args, *kwargs.values()))):
            return None
        args = tuple(one(rows) if is_function(one) else one for one in args)
        kwargs = {key: one(rows) if is_function(one) else one for key, one in kwargs.items()}
        return getattr(rows, name)(*args, **kwargs)
    return choose


def applied(column: Any, func: Any, args: tuple = (), *, by_row: Any = "compat", **kwargs: Any) -> Any:
    """apply() of a name is the method of that name, and by_row=False passes all rows."""
    if isinstance(func, str):
        function = getattr(np, func, None)
        if isinstance(function, np.ufunc) and not hasattr(pd.Series, func):
            return function(column, *args, **kwargs)
        method = getattr(column, func)
        return method(*args, **kwargs) if callable(method) else method
    if pd.api.types.is_list_like(func):
        if pd.api.types.is_dict_like(func) or not all(isinstance(one, np.ufunc) for one in func):
            return on_all_rows("apply", column, func, args=args, by_row=by_row, **kwargs)  # any of them may aggregate
        return side_by_side([one(column) for one in func], [one.__name__ for one in func])
    return func(column, *args, **kwargs) if by_row is False and not isinstance(func, np.ufunc) else None


def combined(name: str, rows: Any, other: Any, *args: Any, **kwargs: Any) -> Any:
    """combine() and combine_first() with what has other rows, which may belong to any partition: all are combined at once."""
    if isinstance(other, Collection):
        if is_beside(rows, other):
            return None
        other = whole(other, 1)
    made = rowwise(Method(None, name, needs_all=True), gathered(name, rows), other, *args, **kwargs)
    return made.repartition(npartitions=rows.npartitions)


def columns_with_values(rows: Any, how: str = "any", thresh: int | None = None, subset: None = None) -> Any:
    """The columns in which no value is missing, or with how="all" not all are, or that have `thresh` values."""
    if subset is not None or how not in ("any", "all"):
        raise NotImplementedError(f"dropna(axis=1, how={how!r}, subset=...) is not supported: select the rows first instead of "
                                  "passing subset, and use how='any' or 'all'")
    counts = rows.count().compute()
    least = thresh if thresh is not None else len(rows) if how == "any" else 1
    return rows[[name for name, count in zip(rows._names(), counts) if count >= least]]


def without_missing(rows: Any, *, axis: Any = 0, ignore_index: bool = False, **kwargs: Any) -> Any:
    """dropna(ignore_index=True) numbers the rows over all partitions, and dropna(axis=1) looks now which columns stay."""
    if axis in (1, "columns") and rows.ndim == 2:
        made = columns_with_values(rows, **kwargs)
        return made.reset_index(drop=True) if ignore_index else made
    return rows.dropna(**kwargs).reset_index(drop=True) if ignore_index else None


def looked_up(column: Any, func: Any = None, *args: Any, **kwargs: Any) -> Any:
    """map() by a dict or a Series. Ordered categories keep their order if each gets another value, as in pandas. Long integers
    keep their digits where some rows find nothing."""
    if isinstance(func, (dict, pd.Series)) and is_ordered(column) and not any(map(pd.isna, func.keys())):
        values = dtype_of(column).categories.map(func)
        if values.is_unique and not values.hasnans:
            return column.cat.rename_categories(values)
    table = pd.Series(func) if type(func) is dict and all(isinstance(one, int) for one in func.values()) else func
    return column.map(with_na(table), *args, **kwargs).astype(table.dtype) if has_long_integers(table) else None


INSTEAD: dict[str, Callable] = {"isin": among_stored_values, "Series.map": looked_up,
                                "where": chosen_by("where"), "mask": chosen_by("mask"), "Series.apply": applied,
                                "DataFrame.apply": by_column, "replace": replacing_stored_values(with_none),
                                "combine": functools.partial(combined, "combine"),
                                "combine_first": functools.partial(combined, "combine_first"), "dropna": without_missing,
                                "DataFrame.query": queried, "DataFrame.eval": functools.partial(queried, method="eval")}
