"""Other libraries' extension arrays. Their values are stored as Python objects (_objects.py)."""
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

OF_PANDAS = (pd.CategoricalDtype, pd.DatetimeTZDtype, pd.PeriodDtype, pd.IntervalDtype, pd.SparseDtype, pd.StringDtype,
             pd.ArrowDtype, BaseMaskedDtype, NumpyEADtype)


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
        values = type(empty)._from_sequence(list(objects[~is_missing]), dtype=empty.dtype)
        if self != self.of_array(values):
            with contextlib.suppress(NotImplementedError, TypeError):  # an array need not be mutable
                made = self.missing(len(objects)).array
                made[~is_missing] = values
                return made
        return values.take(np.where(is_missing, -1, np.cumsum(~is_missing) - 1), allow_fill=True)


def is_extension(dtype: Any) -> bool:
    return isinstance(dtype, (Extension, pd.api.extensions.ExtensionDtype)) and not isinstance(dtype, OF_PANDAS)
