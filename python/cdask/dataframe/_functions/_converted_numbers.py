"""Warns where `meta` converts a function's integers to floats, or its floats to integers. pandas and Dask keep their type."""
from __future__ import annotations

import os
from typing import Any

import pandas as pd

from ..._binding._single_warnings import SingleWarning, show
from ..._computing._steps import as_when_built
from .._calls._native import as_declared

NOUNS = {"i": "integers", "u": "integers", "f": "floats"}
INFERRED = {"integer": "int64", "floating": "float64"}


def key_of_call() -> str:
    """Tells the warnings of the running public call from those of others. A replay has the same key."""
    return str(as_when_built("key of warnings", lambda: os.urandom(8).hex()))


def column_called(label: Any) -> str:
    return "the unnamed series" if label is None else f"column {label!r}"


def warn_from_task(warning: SingleWarning) -> None:
    from ...distributed.said import warn_once
    warn_once(warning)


def conversion_warning(key: str, label: Any, found: Any, declared: Any) -> SingleWarning:
    return SingleWarning(f"{key} meta {label!r}", (
        f"meta converts the function's {NOUNS[found.kind]} in {column_called(label)} to {declared}, where pandas and Dask keep "
        f'{found}: declare "{found}" in meta, or cast the function\'s result with astype("{declared}")'))


def warn_of_floats(label: Any, declared: Any) -> None:
    """For a native expression in place of a function, whose results are known to be integers."""
    show(conversion_warning(key_of_call(), label, pd.api.types.pandas_dtype("int64"), declared))


def as_declared_by_meta(made: Any, meta: pd.Series) -> Any:
    """as_declared() of such an expression."""
    declared = as_declared(made, meta)
    if declared is not None and made.dtype.kind in "iu" and declared.dtype.kind == "f":
        warn_of_floats(meta.name, meta.dtype)
    return declared


class DeclaredNumbers:
    """The dtypes of the numbers in a user's `meta`, if they are of these kinds. `names` are the user's, for labels that
    are not."""

    def __init__(self, meta: Any, kinds: str = "iuf", names: dict[Any, Any] | None = None) -> None:
        dtypes = {None: meta.dtype} if meta.ndim == 1 else meta.dtypes
        self.dtypes = {label: dtype for label, dtype in dtypes.items() if dtype.kind in kinds}
        self.key, self.names = key_of_call(), {None: meta.name} if meta.ndim == 1 else names or {}

    def check(self, label: Any, column: pd.Series, converted: pd.Series) -> None:
        """Runs in a task. A type that other results have widened is not that of `meta`, and has its own warning."""
        declared, found = self.dtypes.get(label), column.dtype
        if declared is None or converted is column or NOUNS.get(converted.dtype.kind) != NOUNS[declared.kind]:
            return
        if found.kind == "O":
            found = pd.api.types.pandas_dtype(INFERRED.get(pd.api.types.infer_dtype(column), "object"))
        if found.kind in NOUNS and NOUNS[found.kind] != NOUNS[declared.kind] and column.notna().any():
            warn_from_task(conversion_warning(self.key, self.names.get(label, label), found, declared))
