"""What the library has to ask of categories: which values they stand for, and whether they are ordered. pandas compares ordered
ones, as the library keeps their order but does not compute with it."""
from __future__ import annotations

from typing import Any

import pandas as pd

from ..._computing._replay import defers_reading
from ..._conversion import _dtypes
from ..._conversion._dtypes import has_mixed_categories, knows_categories
from ..._conversion._type_info import has_nullable_categories
from ..._conversion._words import OF_OBJECTS
from ..._support._pandas_versions import STR, is_str
from .._expression._builders import column_of

SHOWING_ROWS = 10_000  # the first row of astype("category") knows only its own category


def first_dtype(column: Any, npartitions: int = 1, nrows: int = 1) -> pd.CategoricalDtype:
    if knows_categories(column.dtype):
        return column.dtype  # type: ignore[no-any-return]
    return pd.CategoricalDtype([]) if defers_reading() else column._head(nrows, npartitions).dtype


def dtype_of(column: Any, nrows: int = 1) -> pd.CategoricalDtype:
    """The type of a column of categories, with those that its type or else its first rows know. Other partitions are computed
    only if the first one is empty."""
    found = first_dtype(column, nrows=nrows)
    return first_dtype(column, column.npartitions, nrows) if not len(found.categories) and column.npartitions > 1 else found


def stay_categories(columns: list[Any]) -> bool:
    """Whether categorical columns that go into one are categorical there. They are if they have the same categories. Unordered
    ones are united where an empty first partition does not show them."""
    def are_equal(types: Any) -> bool:
        known = [one for one in types if len(one.categories)]
        return all(one == known[0] for one in known)

    types = [one for one in map(dtype_of, columns) if len(one.categories)]
    can_unite = not any(one.ordered for one in types) and len({str(one.categories.dtype) for one in types}) == 1
    return are_equal(types) or can_unite and (
        are_equal(map(first_dtype, columns)) or are_equal(first_dtype(column, nrows=SHOWING_ROWS) for column in columns))


def is_ordered(column: Any) -> bool:
    """Whether `column` has categories in an order."""
    if not isinstance(getattr(column, "dtype", None), pd.CategoricalDtype) or not hasattr(column, "head"):
        return False
    return dtype_of(column).ordered  # type: ignore[no-any-return]


def with_real_categories(example: Any, rows: Any, only_ordered: bool = False) -> Any:
    """Made-up rows of lazy `rows`, with the real categories of its columns: only these tell whether there is an order."""
    def real(values: pd.Series, column: Any) -> pd.Series:
        dtype = dtype_of(column) if isinstance(values.dtype, pd.CategoricalDtype) else None
        if dtype is None or not len(dtype.categories) or only_ordered and not dtype.ordered:
            return values
        return pd.Series(pd.Categorical.from_codes([0] * len(values), dtype=dtype), values.index, name=values.name)

    if isinstance(example, pd.Series):
        return real(example, rows)
    made = example.copy()
    for i, name in enumerate(rows._names()):
        made.isetitem(i, real(example.iloc[:, i], column_of(rows, name)))
    return made


def has_object_categories(column: Any) -> bool:
    return isinstance(column.dtype, pd.CategoricalDtype) and dtype_of(column).categories.inferred_type in OF_OBJECTS


def as_values(column: Any) -> Any:
    """A column of categories as the values that they are; those that the library has not, such as intervals, as objects."""
    categories = dtype_of(column).categories
    if categories.inferred_type in OF_OBJECTS:
        return column.astype(object)
    of = _dtypes.DATES if categories.inferred_type == "date" else categories.dtype
    if has_nullable_categories(column._kinds()[0]):
        return column.astype("string")
    return column.astype(of if of.kind in "biufmM" or _dtypes.is_dates(of) else STR)


def needs_rows(column: Any) -> bool:
    """Whether it is categorical, and its type does not tell the library which values it has."""
    return isinstance(dtype := column.dtype, pd.CategoricalDtype) and (
        not knows_categories(dtype) or dtype.categories.inferred_type in OF_OBJECTS)


def as_values_unless_equal(columns: list[Any], convert: Any = as_values) -> list[Any]:
    """Columns that go into one: pandas keeps categories only if all have the same. The first rows are computed for that. The
    library decides it for known categories (src/column/types/common_type.h)."""
    types = [column.dtype for column in columns]
    are_categories = [isinstance(dtype, pd.CategoricalDtype) for dtype in types]
    if not any(map(needs_rows, columns)) or any(map(is_str, types)) and not any(map(has_mixed_categories, types)):
        return columns
    if all(are_categories) and stay_categories(columns):
        return columns
    return [convert(column) if is_one else column for column, is_one in zip(columns, are_categories)]
