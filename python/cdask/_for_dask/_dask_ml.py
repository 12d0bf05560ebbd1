"""Lets dask-ml's encoders, scalers and imputers take cdask's dataframes. They test for Dask's classes, so they get Dask's."""
from __future__ import annotations

import functools
import sys
from collections.abc import Callable
from typing import Any

from .._support._after_import import after_import

MODULES = ("dask_ml.preprocessing", "dask_ml.impute")
METHODS = ("fit", "partial_fit", "transform", "fit_transform", "inverse_transform")


def is_ours(thing: Any) -> bool:
    return type(thing).__module__.startswith("cdask.dataframe") and hasattr(thing, "to_dask")


def for_dask(thing: Any) -> Any:
    """The encoders need to know the categories, which are computed now."""
    if not is_ours(thing):
        return thing
    import pandas as pd
    columns = dict(thing.items()) if thing.ndim == 2 else {None: thing}
    known = {name: pd.CategoricalDtype(column.cat.categories, column.cat.ordered) for name, column in columns.items()
             if column.dtype == "category"}
    made = thing.to_dask()
    return made.astype(known.get(None, known)) if known else made


def converting(method: Callable) -> Callable:
    @functools.wraps(method)
    def called(self: Any, *args: Any, **kwargs: Any) -> Any:
        if not any(map(is_ours, (*args, *kwargs.values()))):
            return method(self, *args, **kwargs)
        from ..dataframe._operations._dask_collections import own_rows
        return own_rows(method(self, *map(for_dask, args), **{name: for_dask(one) for name, one in kwargs.items()}))
    return called


def patch(module: str) -> None:
    for estimator in vars(sys.modules[module]).values():
        if isinstance(estimator, type) and estimator.__module__.startswith(module):
            for name in METHODS:
                if callable(method := getattr(estimator, name, None)):
                    setattr(estimator, name, converting(method))


def install() -> None:
    for module in MODULES:
        after_import(module, functools.partial(patch, module))
