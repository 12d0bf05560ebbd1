"""map_partitions with a function of pandas, NumPy or Dask for which there is a rule."""
from __future__ import annotations

import functools
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd
from dask.dataframe.utils import meta_nonempty
from dask.utils import M

from .._declined import need
from .._dtypes import dtypes_of
from .._translator import Native, Translator, class_of, rule
from ._arguments import OTHER_DTYPES, need_defaults
from ._casts import times_of
from ._numbers import numbers_of
from ._windows import lowered_window

UNKNOWN = "it calls a function with each partition"


def across_columns(translator: Translator, frame: Any, name: str, axis: Any = 0, **options: Any) -> Native:
    need(axis in (1, "columns"), UNKNOWN)
    options.pop("numeric_only", None)
    need_defaults(options, skipna=True, min_count=0)
    rows = translator.rows(frame)
    dtypes = set(map(str, dtypes_of(rows.meta)))
    are_bools, are_numbers = dtypes == {"bool"}, dtypes and dtypes <= {"int64", "float64"}
    need(rows.ndim == 2 and (are_bools if name in ("any", "all") else are_numbers or are_bools and name == "sum"), OTHER_DTYPES)
    example = getattr(meta_nonempty(rows.meta), name)(axis=1)
    return rows.with_columns(getattr(rows.lazy, name)(axis=1), meta=pd.Series(index=rows.meta.index, dtype=example.dtype))


OF_ROWS: dict[Any, Callable[..., Native]] = {
    pd.to_numeric: numbers_of, pd.to_datetime: times_of,
    **{getattr(M, name): functools.partial(across_columns, name=name) for name in "any all sum mean min max".split()}}


@rule("_expr", "MapPartitions")
def known_function(translator: Translator, node: Any) -> Native:
    if class_of(node.frame) == "_expr.CreateOverlappingPartitions":
        return lowered_window(translator, node)
    need(len(node.args) == 1, UNKNOWN)
    if translate := next((one for function, one in OF_ROWS.items() if function is node.func), None):
        need(node.ndim == 1, UNKNOWN)
        made = translate(translator, node.frame, **node.kwargs or {})
        if node.enforce_metadata:
            made.meta = made.meta.rename(node._meta.name)
        return made
    need(node.func is np.sqrt and not node.kwargs, UNKNOWN)
    variance = translator.of(node.frame)  # whose square root is Dask's std()
    need(not variance.has_rows, UNKNOWN)
    return variance.with_columns(variance.lazy ** 0.5, meta=variance.meta)
