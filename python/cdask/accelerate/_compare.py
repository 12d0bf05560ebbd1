"""Compares a result with Dask's."""
from __future__ import annotations

from typing import Any

import numpy as np
import pandas as pd

SAME, REORDERED = "the same result", "the same rows in another order"


def difference(ours: Any, dasks: Any) -> str | None:
    """Floats may differ by rounding."""
    if isinstance(dasks, (tuple, list, dict)) or dasks is None:
        return None if repr(ours) == repr(dasks) else f"{ours!r} for {dasks!r}"
    if np.ndim(dasks) == 0:
        ours, dasks = pd.Series([ours]), pd.Series([dasks])
    checks = {pd.DataFrame: pd.testing.assert_frame_equal, pd.Series: pd.testing.assert_series_equal,
              pd.Index: pd.testing.assert_index_equal, object: np.testing.assert_array_equal}
    try:
        next(check for kind, check in checks.items() if isinstance(dasks, kind))(ours, dasks)
    except AssertionError as problem:
        return " ".join(str(problem).split())[:400]
    return None


def in_order(rows: Any) -> pd.DataFrame:
    """Sorted by all values, floats last because of their rounding. An index of row numbers follows the order, and is dropped."""
    is_numbered = rows.index.names == [None] and rows.index.dtype == np.int64
    frame = pd.DataFrame(rows).reset_index(drop=is_numbered, allow_duplicates=True)
    columns = sorted((column for _, column in frame.items()), key=lambda column: column.dtype.kind != "f")
    keys = [column.to_numpy("float32", na_value=np.nan) if column.dtype.kind == "f" else column.astype(object).to_numpy(str)
            for column in columns]
    return frame.iloc[np.lexsort(keys)].reset_index(drop=True) if keys else frame


def verdict(ours: Any, dasks: Any) -> str:
    found = difference(ours, dasks)
    if found and type(ours) is type(dasks) and isinstance(dasks, (pd.DataFrame, pd.Series)):
        found = difference(in_order(ours), in_order(dasks))
        if not found:
            return REORDERED
    return f"A DIFFERENT RESULT (Dask's is on the right): {found}" if found else SAME
