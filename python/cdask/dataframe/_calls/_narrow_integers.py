"""Narrow integers that may have had nulls, on their way to NumPy. pandas has floats only if a null did occur."""
from __future__ import annotations

from typing import Any

import numpy as np

from ... import _abi
from ..._conversion._retyping import cast
from .._expression._builders import assigned
from .._expression._kinds import new_series
from ._gaps import NARROW, for_function, has_gaps
from ._same_rows import columns_of


def hidden_nulls(rows: Any) -> dict[int, Any]:
    """The positions of such columns whose nulls may have been filled or dropped. Each has a lazy bool that tells whether there
    were any, or True if nothing tells."""
    places = [i for i, kind in enumerate(rows._kinds()) if kind in NARROW and has_gaps(rows, i)]
    columns = columns_of(rows) if places else []
    found: dict[int, Any] = {}
    for i in places:
        try:
            origin = new_series(_abi.dk_null_origin(columns[i]._frame))
        except NotImplementedError:
            found[i] = True
            continue
        if bytes(origin._frame) != bytes(columns[i]._frame):
            found[i] = origin.isna().any()
    return found


def for_blocks(rows: Any) -> Any:
    """`rows` with int64 for these columns, since one partition does not tell. In the others, a null makes its block floats."""
    if not (places := hidden_nulls(rows)):
        return rows
    if rows.ndim == 1:
        return for_function(rows)
    names, columns = rows._names(), columns_of(rows)
    return assigned(rows, {names[i]: cast(columns[i], _abi.DK_INT64) for i in places})


def to_numpy(rows: Any, *had_nulls: bool) -> np.ndarray:
    """The values of all rows, which do not wrap around if pandas would have floats."""
    values = rows.to_numpy()
    return values.astype(np.result_type(values, np.int64), copy=False) if any(had_nulls) else values
