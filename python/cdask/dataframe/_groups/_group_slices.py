"""Cheap calls of a user's function of groups, which are slices of the sorted partition. They have only the columns that it reads.
For transform(), pandas would make a Series of each result and concatenate them; here they go into one array."""
from __future__ import annotations

from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd

from .._translation._rows import fields_of
from .._translation._translate import check_enabled
from .._translation._values import Untranslatable

SCALARS: dict[str, set[type]] = {"float64": {float, np.float64}, "int64": {int, np.int64}, "bool": {bool, np.bool_}}


def with_columns_read(groups: Any, func: Any) -> Any:
    """The same groups without the columns that `func` provably does not read."""
    if groups._is_series or not groups._keys or groups._own().columns.nlevels > 1:
        return groups
    try:
        check_enabled()
        names = fields_of(func, groups._own()._names())
    except Untranslatable:
        return groups
    may_be_methods = any(isinstance(name, str) and hasattr(pd.DataFrame, name) for name in names)
    return groups[names] if names and not may_be_methods and groups._own().columns.is_unique else groups


def joined(results: list[Any], indexes: list[pd.Index]) -> np.ndarray | None:
    """The values of all groups, one after another. None: pandas has to align them, or to find their common dtype."""
    classes = set(map(type, results))
    if classes == {pd.Series}:
        dtype, *others = {one.dtype for one in results}
        are_alike = not others and isinstance(dtype, np.dtype) and dtype.kind in "biuf"
        are_aligned = are_alike and all(one.index.equals(index) for one, index in zip(results, indexes, strict=True))
        return np.concatenate([one.values for one in results]) if are_aligned else None
    dtype = next((dtype for dtype, scalars in SCALARS.items() if classes <= scalars), None)
    if dtype is None or (values := np.array(results)).dtype != dtype:  # Python's integers may be too large
        return None
    return values.repeat(list(map(len, indexes)))


def transformed(grouped: Any, func: Callable, *args: Any, **options: Any) -> pd.Series:
    """grouped.transform(func, *args, **options) of a Series, whose keys are not categorical."""
    results: list[Any] = []
    indexes: list[pd.Index] = []

    def collect(group: pd.Series) -> None:
        indexes.append(group.index)
        results.append(func(group, *args, **options))

    grouped.apply(collect)
    values = joined(results, indexes) if results else None
    if values is None:
        remaining = iter(results)
        return grouped.transform(lambda group: next(remaining))  # type: ignore[no-any-return]
    rows = grouped.obj
    positions = np.argsort(grouped.ngroup().to_numpy(), kind="stable")  # rows without a group come last
    if len(values) < len(rows):
        made = pd.Series(values, positions[:len(values)]).reindex(range(len(rows)))
        return made.set_axis(rows.index).rename(rows.name)
    placed = np.empty_like(values)
    placed[positions] = values
    return pd.Series(placed, rows.index, name=rows.name, copy=False)
