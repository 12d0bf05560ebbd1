"""Gives the columns and index levels of a lazy object the types that their stored values stand for."""
from __future__ import annotations

import ctypes
from collections.abc import Callable, Mapping
from typing import Any

import pandas as pd

from .. import _abi
from .._binding._errors import call
from .._binding._lifetime import Lazy
from . import _arrow, _axes, _logical
from ._dtypes import DATE, has_mark, has_real_categories, is_arrow_date, is_arrow_time, is_date_type, kind_of
from ._type_info import info


class Column(Lazy):
    """A series on its way into a frame."""

    __slots__ = ()

    def _like(self, frame: Any) -> Column:
        return Column(frame)


def cast(column: Any, kind: int) -> Any:
    return column if kind == column._kinds()[0] else column._like(_abi.dk_astype(column._frame, kind))


def marked(column: Any) -> Any:
    """A lazy column with the mark that its type can have, if any."""
    return cast(column, info(column._kinds()[0]).marked)


def as_dates(column: Any, is_wide: bool = False) -> Any:
    """Int32 days, or timestamps without a zone, as dates that operators move as date32 (src/frame/expr/date32.h)."""
    return cast(cast(column, _logical.kind_named("date32")), _logical.kind_named("date[wide]") if is_wide else DATE)


def with_categories(column: Any, dtype: pd.CategoricalDtype, how: int = _abi.DK_CATEGORIES_PRESENT) -> Any:
    """A lazy categorical column whose type has the categories of `dtype`."""
    table = _arrow.table(pd.Series(pd.Categorical.from_codes([], dtype=dtype)))
    try:
        return column._like(_abi.dk_with_categories(column._frame, table, how))
    finally:
        _abi.dk_table_unref(table)


def with_type(column: Any, dtype: Any, categories: int = _abi.DK_CATEGORIES_DECLARED) -> Any:
    """Made-up categories are not declared."""
    if isinstance(dtype, pd.CategoricalDtype):
        column = marked(column) if has_mark(dtype) else column
        is_real = categories != _abi.DK_CATEGORIES_DECLARED or has_real_categories(dtype)
        return with_categories(column, dtype, categories) if is_real else column
    if is_date_type(dtype) and column._kinds()[0] == _abi.DK_INT32:
        column = cast(column, _logical.kind_named("date32"))
    if is_arrow_time(dtype):
        return marked(cast(column, DATE) if is_arrow_date(dtype) else column)
    column = cast(column, kind_of(dtype))
    return marked(column) if has_mark(dtype) else column


def with_columns(lazy: Any, types: Mapping[int, Any], change: Callable[[Any, Any], Any] = cast) -> Any:
    """`lazy` with change(column, type) at these positions."""
    if lazy.ndim == 1:
        return change(lazy, types[0]) if types else lazy
    for i, of in types.items():
        name = _abi.dk_frame_column_name(lazy._frame, i)
        column = change(Column(_abi.dk_col(lazy._frame, name)), of)
        lazy = lazy._like(_abi.dk_assign(lazy._frame, name, column._frame))
    return lazy


def with_types(lazy: Any, types: Mapping[Any, Any]) -> Any:
    """The same with dtypes by label. A series has None."""
    keys = [None] if lazy.ndim == 1 else lazy._names()
    return with_columns(lazy, {i: types[key] for i, key in enumerate(keys) if key in types}, with_type)


def multi_index(keys: Any, levels: list[Any]) -> Lazy:
    """Lazy row keys as an index with the names and types of the lazy columns `levels`."""
    frames = (_abi.dk_frame * len(levels))(*(level._frame for level in levels))
    return Lazy(_abi.dk_multi_index(keys._frame, frames, len(levels)))


def with_index(rows: Any, index: Any) -> Any:
    """The rows in their order, with a lazy column as their index."""
    return rows._like(_abi.dk_set_index(rows._frame, index._frame, ctypes.byref(_abi.dk_set_index_options(no_sort=True))))


def with_levels_like(rows: Any, levels: list[Any]) -> Any:
    """Rows with a MultiIndex, whose levels get the names and types of `levels`. The stored values stay."""
    return with_index(rows, multi_index(Lazy(_abi.dk_index(rows._frame)), levels))


def with_levels(rows: Any, types: Mapping[int, Any], change: Callable[[Any, Any], Any] = cast) -> Any:
    """with_columns() for the index. The stored values stay, and so do the divisions."""
    if not types:
        return rows
    levels = [Column(_abi.dk_index_level(rows._frame, i)) for i in range(_abi.dk_frame_index_nlevels(rows._frame))]
    levels = [change(level, types[i]) if i in types else level for i, level in enumerate(levels)]
    if len(levels) > 1:
        return with_levels_like(rows, levels)
    if levels[0]._kinds() == _axes.kinds_of_levels(rows._frame):
        return rows
    made, divisions = with_index(rows, levels[0]), _abi.table_p()
    call(_abi.dk_frame_divisions, rows._frame, ctypes.byref(divisions))
    try:
        return made._like(_abi.dk_with_divisions(made._frame, divisions)) if divisions else made
    finally:
        _abi.dk_table_unref(divisions)
