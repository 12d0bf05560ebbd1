"""Long lists for isin() as lazy columns, which the library takes in one piece."""
from __future__ import annotations

from typing import Any

import numpy as np
import pandas as pd

from ..._support._pandas_versions import STR
from . import _from_memory

LISTS = (list, tuple, set, frozenset, range, np.ndarray, pd.Series, pd.Index, pd.api.extensions.ExtensionArray)


def as_series(values: Any) -> Any:
    """The members as a lazy series. None: there are none, or they mix types in a way that only pandas judges."""
    if not isinstance(values, LISTS) or isinstance(values, pd.MultiIndex) or getattr(values, "ndim", 1) != 1 or not len(values):
        return None
    members = list(values) if isinstance(values, (set, frozenset)) else values
    dtype = getattr(members, "dtype", np.dtype(object))
    kinds = ("integer", "floating", "datetime", "timedelta")
    try:
        if pd.api.types.infer_dtype(members, skipna=True) == "string":
            series = pd.Series(members, dtype=STR)
        elif dtype.kind in "iufmM" or dtype.kind == "O" and pd.api.types.infer_dtype(members, skipna=False) in kinds:
            series = pd.Series(members)
            if series.dtype == object:
                return None
        else:
            return None
        return _from_memory.from_pandas(series.reset_index(drop=True).rename(None), sort=False)
    except (TypeError, ValueError, OverflowError):  # such as surrogates, or timestamps beyond the range of nanoseconds
        return None
