"""Arrays that the library has no type for: intervals, complex numbers and other libraries' extension arrays.

Their values are stored as Python objects (_objects.py).
"""
from __future__ import annotations

import base64
import contextlib
import dataclasses
import functools
from typing import Any

import numpy as np
import pandas as pd
from pandas.core.dtypes.dtypes import BaseMaskedDtype, NumpyEADtype

from .._serializing import _pickling

OF_PANDAS = (pd.CategoricalDtype, pd.DatetimeTZDtype, pd.PeriodDtype, pd.SparseDtype, pd.StringDtype, pd.ArrowDtype,
             BaseMaskedDtype, NumpyEADtype)


@functools.cache
def unpickled(string: bytes) -> Any:
    return _pickling.unpickled(base64.b64decode(string))


@dataclasses.dataclass(frozen=True)
class Extension:
    """Such a type: the pickle of an array without values. It may have more than the dtype, as GeoPandas' has the CRS."""

    pickled: bytes  # in Base64, since the type of an index level has no zero bytes

    @classmethod
    def of_array(cls, array: Any) -> Extension:
        return cls(base64.b64encode(_pickling.pickled(array.take(np.empty(0, np.intp)))))

    @classmethod
    def of(cls, dtype: Any) -> Extension:
        return dtype if isinstance(dtype, cls) else cls.of_array(pd.array([], dtype))

    @property
    def dtype(self) -> Any:
        return self.missing(0).dtype

    def missing(self, count: int) -> pd.Series:
        return pd.Series(unpickled(self.pickled).take(np.full(count, -1), allow_fill=True))

    def array_of(self, objects: np.ndarray, is_missing: np.ndarray) -> Any:
        empty = unpickled(self.pickled)
        if is_missing.all():
            return self.missing(len(objects)).array
        if isinstance(empty.dtype, (pd.IntervalDtype, NumpyEADtype)):
            return exactly(pd.Series(np.where(is_missing, np.nan, objects), dtype=object), self.dtype).array
        values = type(empty)._from_sequence(list(objects[~is_missing]), dtype=empty.dtype)
        if self != self.of_array(values):
            with contextlib.suppress(NotImplementedError, TypeError):  # an array need not be mutable
                made = self.missing(len(objects)).array
                made[~is_missing] = values
                return made
        return values.take(np.where(is_missing, -1, np.cumsum(~is_missing) - 1), allow_fill=True)


def exactly(objects: pd.Series, dtype: Any) -> pd.Series:
    """As `dtype`, unless that changes a value. A function may return other intervals or numbers than it did for an example."""
    with contextlib.suppress(TypeError, ValueError):
        made = objects.astype(dtype)
        if made.dropna().tolist() == objects.dropna().tolist():
            return made
    return objects.infer_objects()


def is_extension(dtype: Any) -> bool:
    if isinstance(dtype, np.dtype):
        return dtype.kind == "c"
    return isinstance(dtype, (Extension, pd.api.extensions.ExtensionDtype)) and not isinstance(dtype, OF_PANDAS)
