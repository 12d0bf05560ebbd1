"""The few rows for which a translated function needs Python, or gives a missing value.

The function is pure, so calling it in a native pass has no effect. If it raises an exception, Dask calls it again."""
from __future__ import annotations

import dataclasses
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd

from ...dataframe._functions._in_pass import called_where
from ...dataframe._functions._translated import on_partition, passed_columns
from ...dataframe._functions._value_functions import type_of_rows
from ...dataframe._support._light_rows import Fields
from ...dataframe._translation._conditions import native
from ...dataframe._translation._translate import PLAIN_TYPES, Translation
from ...dataframe._translation._values import is_missing, is_nan
from .._declined import need
from .._dtypes import dtypes_of, finished_column, kind_of
from .._translator import Native

VALUE, OTHER, TOO_MANY, NAN, NONE, NA = range(6)  # the classes of results
MISSING = {NAN: np.nan, NONE: None, NA: pd.NA}
MASKED = {"int64": pd.arrays.IntegerArray, "bool": pd.arrays.BooleanArray}
CALLS_MAX = 2048  # for a morsel. Each pass that needs the column calls again, and Dask calls only once


def class_of_missing(thing: Any) -> int:
    return NAN if is_nan(thing) else NONE if thing is None else NA if thing is pd.NA else OTHER


@dataclasses.dataclass
class InPython:
    function: Callable[..., Any]
    args: tuple[Any, ...]
    kwargs: dict[str, Any]
    ignores_na: bool
    fields: list[Any] | None  # None: it takes values
    dtypes: list[Any]  # of Dask's columns
    common: Any  # the dtype of a row
    wanted: str

    def result(self, argument: Any) -> tuple[Any, int]:
        """The value, or None; and its class."""
        try:
            made = argument if self.ignores_na and is_missing(argument) else self.function(argument, *self.args, **self.kwargs)
        except Exception:
            return None, OTHER
        if is_missing(made):
            return None, class_of_missing(made)
        if PLAIN_TYPES.get(type(made)) != self.wanted or type(made) is int and not -2**63 <= made < 2**63:
            return None, OTHER
        return made, VALUE

    def results(self, table: pd.DataFrame) -> tuple[np.ndarray, np.ndarray]:
        """The values and their classes. The rows in which all inputs are missing share one call."""
        columns = [column for _, column in table.items()]
        is_called = ~np.logical_and.reduce([column.array.isna() for column in columns])
        values, classes = np.full(len(table), None), np.full(len(table), TOO_MANY)
        if is_called.sum() > CALLS_MAX:
            return values, classes
        shared = np.flatnonzero(~is_called)
        is_called[shared[:1]] = True
        inputs = [np.asarray(finished_column(column, dtype).array[is_called].astype(self.common))
                  for column, dtype in zip(columns, self.dtypes, strict=True)]
        arguments = inputs[0] if self.fields is None else (Fields(zip(self.fields, row, strict=True))
                                                           for row in zip(*inputs, strict=True))
        values[is_called], classes[is_called] = zip(*map(self.result, arguments), strict=True)
        values[shared], classes[shared] = values[shared[:1]], classes[shared[:1]]
        return values, classes

    def values(self, table: pd.DataFrame) -> pd.Series:
        values, classes = self.results(table)
        if self.wanted in MASKED:  # which is much faster than a conversion of None
            return pd.Series(MASKED[self.wanted](np.where(classes == VALUE, values, 0).astype(self.wanted), classes != VALUE))
        return pd.Series(values, dtype=self.wanted)

    def classes(self, table: pd.DataFrame) -> pd.Series:
        return pd.Series(self.results(table)[1], dtype="int64")


def completed(translation: Translation, rows: Native, fields: list[Any] | None, ignores_na: bool, values: Any,
              needs_python: Any, wanted: str) -> tuple[Any, Any]:
    """`values` with Python's in the rows that need it, and the class of each result. Only those of the class VALUE are not
    missing."""
    scope = translation.scope
    cases = [(where, class_of_missing(thing)) for where, thing in translation.results if is_missing(thing)]
    classes = native("case", *(one for where, code in cases for one in (scope.mask(where), code)), scope.mask(frozenset()), VALUE)
    if needs_python is None:
        return values, classes
    inputs, meta = (rows.lazy, rows.meta) if fields is None else (rows.lazy[fields], rows.meta[fields])
    need("d" not in map(kind_of, inputs._types()), "some dates need Python")  # which would get timestamps for them
    python = InPython(translation.function, translation.args, translation.kwargs, ignores_na, fields, dtypes_of(meta),
                      object if fields is None else type_of_rows(rows.lazy), wanted)
    columns = passed_columns(inputs)
    values = called_where(values, needs_python, on_partition(python.values), *columns)
    classes = native("case", needs_python, VALUE, classes)
    return values, called_where(classes, needs_python & values.isna(), on_partition(python.classes), *columns)
