"""The library has no sparse columns, so these become dense ones with the same values."""
from __future__ import annotations

from typing import Any

import numpy as np
import pandas as pd


def is_sparse(dtype: Any) -> bool:
    return isinstance(dtype, pd.SparseDtype) or isinstance(dtype, str) and dtype.startswith("Sparse")


def dense_dtype(dtype: Any) -> Any:
    """Integers and bools whose fill value is missing become nullable. A dtype that is not sparse stays as it is."""
    if not is_sparse(dtype):
        return dtype
    sparse: Any = pd.api.types.pandas_dtype(dtype)
    needs_mask = sparse.subtype.kind in "biu" and pd.isna(sparse.fill_value)
    return pd.array(np.empty(0, sparse.subtype)).dtype if needs_mask else sparse.subtype


def dense(column: pd.Series) -> pd.Series:
    """pandas' to_dense() would make the least integer, or True, of a missing fill value."""
    if not isinstance(column.dtype, pd.SparseDtype):
        return column
    sparse: Any = column.array
    dtype = dense_dtype(column.dtype)
    if isinstance(dtype, np.dtype):
        return pd.Series(sparse.to_dense(), column.index, name=column.name)
    values = pd.Series(sparse.sp_values, sparse.sp_index.indices, dtype, column.name)
    return values.reindex(range(len(column))).set_axis(column.index)
