"""Hive keys such as month=01. They are categories of strings, and numbers beside numbers (src/frame/expr/integer_keys.h)."""
from __future__ import annotations

from collections.abc import Iterable
from typing import Any

import pandas as pd

from ..._binding._warnings import advise
from ..._conversion._type_info import is_categorical
from .._expression._builders import column_of
from .._expression._index_levels import levels_of
from .._expression._kinds import SeriesBase
from .._types import _categories
from ._arguments import operand
from ._native import made_of


def is_integer_key(column: Any) -> bool:
    """The library orders no other categories beside a number."""
    if not isinstance(column, SeriesBase) or not is_categorical(column._kinds()[0]):
        return False
    try:
        made_of("lt", column, [operand(0)])
    except TypeError:
        return False
    return True


def categorical_columns(rows: Any) -> list[Any]:
    places = [i for i, kind in enumerate(rows._kinds()) if is_categorical(kind)]
    return [column_of(rows, rows._names()[i]) for i in places]


def tell_of_strings(rows: Any, index: pd.Index | None = None, made: Any = None) -> None:
    """Warns if such keys go to pandas, where they equal no number. `index` is that of the computed `rows`. With `made`, the lazy
    result of a method of pandas, it warns only if categories in that are no such keys any more."""
    columns = categorical_columns(rows)
    if columns and made is not None:
        results = categorical_columns(made)
        if sum(map(is_integer_key, results)) >= min(len(results), sum(map(is_integer_key, columns))):
            return
    if isinstance(index, (pd.CategoricalIndex, pd.MultiIndex)):
        levels = index.levels if isinstance(index, pd.MultiIndex) else [index.categories]
        columns += [levels_of(rows)[i] for i, level in enumerate(levels)
                    if len(level) and isinstance(level[0], str) and level[0].isdigit()]
    for column in filter(is_integer_key, columns):
        key = "a Hive key" if str(column.name).isdigit() else f"the Hive key {column.name!r}"  # some calls number their columns
        advise(f"pandas gets {key} as strings such as '01', which equal no number: convert it with "
               'astype("int64") for the integers that Dask gives, or with astype(str) to keep the strings')


def beside_columns(columns: list[Any]) -> list[Any]:
    """Columns that go into one. Such keys among them are integers if another has numbers."""
    are_keys = list(map(is_integer_key, columns))
    others = (_categories.categories_like(column) if _categories.is_category(column) else column
              for column, is_key in zip(columns, are_keys, strict=True) if not is_key)
    if not any(are_keys) or not any(other.dtype.kind in "iuf" for other in others):
        return columns
    return [made_of("key_number", column, []) if is_key else column for column, is_key in zip(columns, are_keys, strict=True)]


def beside_categories(column: Any, values: Iterable[Any]) -> Any:
    """beside_values(), as a categorical column."""
    numbers = beside_values(column, values)
    return column if numbers is column else numbers.astype("category")


def beside_values(column: Any, values: Iterable[Any]) -> Any:
    """`column`, or its integers if it is such a key and the `values` are numbers."""
    if is_integer_key(column) and pd.api.types.infer_dtype(list(values)) in ("integer", "floating"):
        return made_of("key_number", column, [])
    return column
