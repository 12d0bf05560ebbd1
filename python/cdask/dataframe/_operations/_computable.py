"""The `dtype` and `ndim` of an array such as ``df.values[:, 0]``. Programs use them as values, or compute them first."""
from __future__ import annotations

from typing import Any

import numpy as np

from ...delayed import Delayed, delayed


class ComputableInteger(int):
    def compute(self, **options: Any) -> int:
        return int(self)


class ComputableDtype(Delayed):
    """NumPy's dtypes have no subclasses, but it accepts any object with the attribute `dtype` in their place."""

    __slots__ = ("_dtype",)

    def __init__(self, dtype: np.dtype) -> None:
        self._handle, self._label, self._nout, self._dtype = delayed(np.dtype)(dtype)._handle, "dtype", None, dtype

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_") or name in ("dask", "key"):
            return super().__getattr__(name)
        return self._dtype if name == "dtype" else getattr(self._dtype, name)

    def __eq__(self, other: object) -> bool:
        return bool(self._dtype == other)

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __hash__(self) -> int:
        return hash(self._dtype)

    def __bool__(self) -> bool:
        return True

    def __repr__(self) -> str:
        return repr(self._dtype)

    def __str__(self) -> str:
        return str(self._dtype)
