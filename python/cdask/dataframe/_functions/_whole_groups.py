"""Columns that pandas computes of whole groups, or of all rows. They return to the partitions that the rows came from, so they
stand beside the library's own results, and only the columns that need pandas are shuffled."""
from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pandas as pd

from ... import _abi
from ..._conversion import _carried
from ..._support._pandas_versions import holds_strings
from .._calls._same_rows import beside, named_like
from .._expression._builders import renamed
from .._expression._index_levels import levels_of
from .._expression._kinds import new_frame
from .._support._typed import type_of
from ._dispatch import attempt, dispatch
from ._gather import tell_of_gathering
from ._meta import example
from ._rowwise import rowwise

LISTS = pd.Series([[], []])  # a meta that can only mean any objects


def by_column(rows: Any, native: Callable[[Any], Any], by_pandas: Callable[[Any], Any]) -> Any:
    """dispatch() for a method that treats each column on its own, and keeps the rows. by_pandas() gets only the columns that
    native() declines."""
    if rows.ndim == 1:
        return dispatch(lambda: native(rows), lambda: by_pandas(rows))
    made = attempt(native, rows)  # an error comes again with its column
    return rows._assigned({name: by_column(rows[name], native, by_pandas) for name in rows._names()}) if made is None else made


class OfColumns:
    """Calls a function with the columns of a partition. Its result gets one dtype, whatever the values are."""

    def __init__(self, function: Callable, dtype: Any) -> None:
        self.function, self.__name__, self.made_types = function, function.__name__, {None: dtype}

    def __call__(self, rows: pd.DataFrame) -> pd.Series:
        dtype = _carried.plain_dtype(self.made_types[None])
        if not len(rows):
            return pd.Series(index=rows.index, dtype=dtype)
        made = self.function(*(column.reset_index(drop=True) for _, column in rows.items()))
        made = made.astype(dtype) if dtype == "object" or dtype.kind == "f" else made
        return made.set_axis(rows.index).rename(None)  # type: ignore[no-any-return]


def dtype_made(made: pd.Series, column: Any) -> Any:
    """The dtype for all results of a function, of which `made` is the one for dummy rows of `column`."""
    own = column._types()[0]
    if made.dtype != object:
        return own if made.dtype == column.dtype else made.dtype
    if holds_strings(own) and pd.api.types.infer_dtype(made) == "string":
        return own
    return type_of(made) if own.kind == "b" and type_of(made).kind == "b" else _carried.OBJECTS


def on_whole_groups(function: Callable, key: Any, columns: list[Any], dtype: Any = None) -> Any:
    """function(*columns) of partitions that have all rows of each `key`, in their order. It returns a value for each row. Without
    `dtype` it is first called with dummy rows, in which the first column says what is computed.   Errors: those of pandas."""
    rows = beside(columns)
    if dtype is None:
        dtype = dtype_made(function(*(column.reset_index(drop=True) for _, column in rows._example().items())), columns[0])
    meta = LISTS if _carried.is_objects(dtype) else example(dtype)
    made = rowwise(OfColumns(function, dtype), new_frame(_abi.dk_gather_groups(rows._frame, key._frame, False)), meta=meta)
    return renamed(returned(made, rows), columns[0].name)


def returned(made: Any, rows: Any) -> Any:
    """A Series or dataframe with the index of dk_gather_groups(), in the partitions of `rows` and with their index."""
    frame = beside([made]) if made.ndim == 1 else made
    back = new_frame(_abi.dk_return_rows(frame._frame, rows._frame))
    return named_like(back, made) if made.ndim == 1 else back


class WithIndex:
    """Calls a function with columns that are indexed by the last ones, of which `names` has the names."""

    def __init__(self, function: Callable, names: list[Any]) -> None:
        self.function, self.__name__, self.names = function, function.__name__, names

    def __call__(self, *columns: pd.Series) -> pd.Series:
        levels = [pd.Index(level.array, name=name) for level, name in zip(columns[-len(self.names):], self.names, strict=True)]
        index = pd.MultiIndex.from_arrays(levels) if len(levels) > 1 else levels[0]
        return self.function(*(column.set_axis(index) for column in columns[:-len(levels)]))  # type: ignore[no-any-return]


def on_whole_columns(function: Callable, *columns: Any, dtype: Any = None, name: str | None = None) -> Any:
    """The same with all rows and their index in one task, of which the user is told. `name` is how they know the call."""
    levels = levels_of(columns[0])
    call = WithIndex(function, [level.name for level in levels])
    made = on_whole_groups(call, columns[0].isna().astype("int64") * 0, [*columns, *levels], dtype)
    tell_of_gathering(name or function.__name__, columns[0])
    return made


class Bound:
    """A method of pandas with its arguments, as a function that can be pickled."""

    def __init__(self, name: str, *args: Any, **options: Any) -> None:
        self.__name__, self.args, self.options = name, args, options

    def __call__(self, thing: Any) -> Any:
        return getattr(thing, self.__name__)(*self.args, **self.options)
