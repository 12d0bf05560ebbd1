"""Results of pandas with the types that they have elsewhere: where values are missing, pandas gives them up."""
from __future__ import annotations

import contextlib
from collections.abc import Collection, Mapping
from typing import Any

import numpy as np
import pandas as pd

from ... import _tasks
from ..._conversion._null_tags import has_tags

HAS_FLOATS = "cdask.has_floats"  # in the attrs of a result: the function has returned floats, so they are no integers beside gaps


class Typed:
    """Runs a call and gives its result the types of `meta`, which pandas gives up where values are missing."""

    objects: Collection[Any] = ()  # the labels of a user's objects, which keep their missing values. Earlier pickles lack it
    numbers: Any = None  # DeclaredNumbers, which warns of the conversions of a user's results

    def __init__(self, call: _tasks.Call, meta: Any, only_missing: bool = False) -> None:
        """`only_missing`: columns keep their type, unless missing values explain it."""
        self.call, self.only_missing = call, only_missing
        self.types = types_of(meta)

    def __call__(self, *parts: Any) -> Any:
        made = self.call.run(list(parts))
        if self.numbers:
            self.numbers.notice(made)
        if isinstance(made, (pd.Series, pd.DataFrame)) and made.attrs.pop(HAS_FLOATS, False):
            return made
        is_frame = isinstance(made, pd.DataFrame) and isinstance(self.types, dict)
        if is_frame and None in self.types and made.columns.nlevels == 1 and made.columns.isna().sum() == 1:
            # Where pandas puts columns together, it makes NaN of the label None.
            made = made.set_axis(pd.Index(np.where(made.columns.isna(), np.array(None), made.columns), dtype=object), axis=1)
        if is_frame and len(made.columns) < len(self.types) and made.isna().all(axis=None):
            made = made.reindex(columns=list(self.types))  # str.partition() of missing texts has one column
        if pd.api.types.is_scalar(made) and pd.isna(made) and not isinstance(self.types, dict):
            made = pd.Series([None])
        return typed(with_missing_objects(made, self.objects), self.types, self.only_missing)


def with_missing_objects(made: Any, labels: Collection[Any]) -> Any:
    """pandas makes floats of a partition that has only NaN, of which typed() would make None."""
    if isinstance(made, pd.Series):
        return made.astype(object) if None in labels and made.dtype != object and made.isna().all() else made
    if not labels or not isinstance(made, pd.DataFrame) or not made.columns.is_unique:
        return made
    others = [label for label, of in made.dtypes.items() if label in labels and of != np.dtype(object)]
    return with_columns(made, {label: with_missing_objects(made[label], [None]) for label in others})


def typed(made: Any, types: Any, only_missing: bool = False) -> Any:
    """A pandas object with other types: one, or of a dataframe one by column, unless columns share their names."""
    is_frame = isinstance(made, pd.DataFrame)
    if is_frame != isinstance(types, dict) or is_frame and not made.columns.is_unique:
        return made
    if isinstance(made, pd.DataFrame):
        others = [name for name, of in made.dtypes.items() if name in types and of != types[name]
                  and (not only_missing or differs_by_missing(made[name], types[name]))]
        return with_columns(made, {name: nullable(made[name], types[name]) for name in others}) if others else made
    is_other = isinstance(made, pd.Series) and made.dtype != types and (not only_missing or differs_by_missing(made, types))
    return nullable(made, types) if is_other else made


def differs_by_missing(column: pd.Series, wanted: Any) -> bool:
    """Whether missing values explain its other dtype: it has nothing else, or they have made floats of integers."""
    missing = column.isna()
    if missing.all() or not missing.any() or column.dtype != "float64" or getattr(wanted, "kind", "O") not in "iu":
        return bool(missing.all())
    values, limits = column[~missing], np.iinfo(getattr(wanted, "numpy_dtype", wanted))
    return bool(((values % 1 == 0) & (values >= limits.min) & (values < limits.max + 1.0)).all())


def types_of(meta: Any) -> Any:
    if isinstance(meta, pd.DataFrame):
        return {name: type_of(column) for name, column in meta.items()} if any(meta.dtypes == "object") else meta.dtypes.to_dict()
    return type_of(meta) if isinstance(meta, pd.Series) else getattr(meta, "dtype", None)


def type_of(column: pd.Series) -> Any:
    """pandas may have bools and integers beside missing values as objects."""
    if column.dtype != object or pd.api.types.infer_dtype(column) not in ("boolean", "integer"):
        return column.dtype
    return pd.Series(column.dropna().tolist()).dtype


def type_with_na(of: Any) -> Any:
    """The integers of the same size, or bools, that can be missing; other types stay as they are."""
    if isinstance(of, pd.api.extensions.ExtensionDtype):
        return of
    return "boolean" if of.kind == "b" else of.name.replace("int", "Int").replace("u", "U") if of.kind in "iu" else of


def with_columns(rows: pd.DataFrame, columns: Mapping[Any, Any]) -> pd.DataFrame:
    """assign() for names of any kind."""
    made = rows.copy(deep=False)
    for name, column in columns.items():
        made[name] = column
    return made


def nullable(column: pd.Series, wanted: Any) -> pd.Series:
    """`column` as integers or bools with missing values, if those are `wanted`. If all are missing, it fits any type.
    Other values stay as they are."""
    if isinstance(wanted, pd.CategoricalDtype):  # whose categories are made up
        return column if isinstance(column.dtype, pd.CategoricalDtype) else column.astype("category")
    if wanted == np.dtype(object) and has_tags(column):  # pandas 2 has no other dtype for such strings
        return column
    if column.isna().all() and (wanted.kind != "f" or column.dtype.kind != "f"):
        return pd.Series([None] * len(column), column.index, dtype=object, name=column.name).astype(type_with_na(wanted))
    if wanted.kind == "b":
        return column.astype("boolean") if column.dtype == object and pd.api.types.infer_dtype(column) == "boolean" else column
    if wanted.kind in "iu" and column.dtype.kind == "f":
        with contextlib.suppress(TypeError, OverflowError), np.errstate(invalid="ignore"):  # fractions, or infinity
            return column.astype(type_with_na(wanted))
    return column
