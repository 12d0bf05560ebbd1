"""transform() of a user's function. pandas makes a Series of each group's result and concatenates them, which takes longer than
most functions. Here the groups are slices of the sorted partition, and their results go into one array."""
from __future__ import annotations

from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd

SCALARS: dict[str, set[type]] = {"float64": {float, np.float64}, "int64": {int, np.int64}, "bool": {bool, np.bool_}}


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
