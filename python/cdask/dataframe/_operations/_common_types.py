"""Columns that concat() or a join brings together, where only their values or Python tell a common type. All other types meet in
src/column/types/common_type.c. A conversion takes the columns, and returns those that it leaves alone as the same objects."""
from __future__ import annotations

from collections.abc import Callable
from typing import Any

import numpy as np

from ... import _abi
from ..._computing._collections import compute
from ..._computing._replay import defers_reading
from .._expression._builders import assigned, column_of, index_of
from .._expression._index_levels import with_labels
from .._support._exact_results import EXACT_IN_FLOAT
from .._types._integers import INT64_MAX, numpy_dtype
from ._object_keys import as_objects, have_common_type

INDEX = object()  # among the names of columns
Conversion = Callable[[list[Any]], list[Any]]


def is_column(rows: Any, name: Any) -> bool:
    """A series is its only column, by any name."""
    return name is not INDEX and (rows.ndim == 1 or name in rows._names())


def values_called(rows: Any, name: Any) -> Any:
    """A column, or an index of one level; None: there is none."""
    if is_column(rows, name):
        return column_of(rows, name)
    index = index_of(rows) if _abi.dk_frame_index_nlevels(rows._frame) == 1 else None
    return index if index is not None and name in (INDEX, index.name) else None


def with_values(rows: Any, name: Any, values: Any) -> Any:
    return assigned(rows, {name: values}) if is_column(rows, name) else with_labels(rows, lambda _: values)


def converted(frames: list[Any], names: list[Any], convert: Conversion) -> list[Any]:
    """`frames`, in each of which the values of its name are converted. Nothing changes unless all have such values."""
    columns = list(map(values_called, frames, names))
    if any(column is None for column in columns):
        return frames
    return [rows if new is old else with_values(rows, name, new)
            for rows, name, old, new in zip(frames, names, columns, convert(columns), strict=True)]


def as_objects_if_mixed(columns: list[Any]) -> list[Any]:
    return columns if have_common_type(columns) else list(map(as_objects, columns))


def mix_signs(columns: list[Any]) -> bool:
    """Whether uint64 meets signed integers, of which pandas makes floats."""
    types = {numpy_dtype(column.dtype) for column in columns}
    return all(of.kind in "iu" for of in types) and np.result_type(*types).kind == "f"


def is_rounded(column: Any) -> Any:
    return (column > EXACT_IN_FLOAT) | (column < -EXACT_IN_FLOAT)


def dtype_like(columns: list[Any], nullable: str) -> str:
    """A nullable dtype, or the plain one if all of `columns` have plain ones."""
    return nullable.lower() if all(isinstance(column.dtype, np.dtype) for column in columns) else nullable


def as_exact_integers(columns: list[Any]) -> list[Any]:
    """Integers of mixed signs in one integer type, if float64 would round one. Their ranges are computed now. The library
    reports it if no type holds them."""
    if not mix_signs(columns) or defers_reading():
        return columns
    found = compute(*(test.any() for column in columns for test in (is_rounded(column), column < 0, column > INT64_MAX)))
    is_long, is_negative, is_huge = (any(found[i::3]) for i in range(3))
    if not is_long or is_negative and is_huge:
        return columns
    return [column.astype(dtype_like(columns, "UInt64" if is_huge else "Int64")) for column in columns]
