"""map_partitions with a function of pandas, NumPy or Dask for which there is a rule."""
from __future__ import annotations

from typing import Any

import numpy as np
import pandas as pd

from .._declined import need
from .._translator import Native, Translator, class_of, rule
from ._casts import times_of
from ._numbers import numbers_of
from ._windows import lowered_window

UNKNOWN = "it calls a function with each partition"


@rule("_expr", "MapPartitions")
def known_function(translator: Translator, node: Any) -> Native:
    if class_of(node.frame) == "_expr.CreateOverlappingPartitions":
        return lowered_window(translator, node)
    need(len(node.args) == 1, UNKNOWN)
    if node.func is pd.to_numeric or node.func is pd.to_datetime:
        need(node.ndim == 1, UNKNOWN)
        made = (numbers_of if node.func is pd.to_numeric else times_of)(translator, node.frame, **node.kwargs or {})
        if node.enforce_metadata:
            made.meta = made.meta.rename(node._meta.name)
        return made
    need(node.func is np.sqrt and not node.kwargs, UNKNOWN)
    variance = translator.of(node.frame)  # whose square root is Dask's std()
    need(not variance.has_rows, UNKNOWN)
    return variance.with_columns(variance.lazy ** 0.5, meta=variance.meta)
