"""Arrow-backed integers as a user's function gets them: nullable integers whose operators do not wrap around.

pandas' own Arrow arrays lack operations that such functions use, such as %.
"""
from __future__ import annotations

from collections.abc import Callable
from typing import Any, NamedTuple

import numpy as np
from pandas.arrays import IntegerArray


class CheckedType(NamedTuple):
    """Stands for CheckedIntegers of a nullable dtype."""

    dtype: Any


def checked_integers(values: Any) -> CheckedIntegers:
    return CheckedIntegers(values.to_numpy(values.dtype.numpy_dtype, na_value=0), values.isna())


def checked_operator(name: str) -> Callable[..., Any]:
    """Narrow integers get 64 bits if a result needs them. An overflow of those is an error."""
    def method(self: Any, *other: Any) -> Any:
        try:
            made = getattr(IntegerArray, name)(self, *other)
        except OverflowError:  # NumPy refuses a Python integer that does not fit the dtype
            if self.dtype.itemsize == 8:
                raise
            return method(self.astype("Int64"), *other)
        if not isinstance(made, IntegerArray):
            return made
        with np.errstate(all="ignore"):
            estimate = getattr(self.astype("Float64"), name)(*other)
        if not (abs(estimate - made.astype("Float64")) > 2.0**(8 * made.dtype.itemsize - 2)).any():
            return checked_integers(made)
        if made.dtype.itemsize < 8:
            return method(self.astype("Int64"), *other)
        raise OverflowError(f"a result of {name.strip('_')}() does not fit {made.dtype}, and pandas does not wrap Arrow-backed "
                            'integers: convert the column with astype("float64")')
    return method


class CheckedIntegers(IntegerArray):
    """pandas keeps the class of an array when it selects, fills or concatenates rows."""

    __add__, __radd__, __sub__, __rsub__, __mul__, __rmul__, __pow__, __rpow__, __neg__, __abs__ = (
        checked_operator(f"__{name}__") for name in "add radd sub rsub mul rmul pow rpow neg abs".split())

    def astype(self, dtype: Any, copy: bool = True) -> Any:
        made = super().astype(dtype, copy)
        return checked_integers(made) if type(made) is IntegerArray else made

    def equals(self, other: Any) -> bool:
        """pandas compares the classes, too."""
        return isinstance(other, IntegerArray) and bool(super().equals(checked_integers(other)))
