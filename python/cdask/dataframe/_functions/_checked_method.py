"""pandas' arithmetic on integers with nulls. A partition without a null has integers, which pandas would wrap around."""
from __future__ import annotations

from typing import Any

import pandas as pd

from ._methods import Method


def with_floats(operand: Any, places: list[int]) -> Any:
    if not places:
        return operand
    return operand.astype("float64" if operand.ndim == 1 else dict.fromkeys(operand.columns[places], "float64"))


class CheckedMethod(Method):
    """Fails where an integer result is far from that in floats. `places` lists each operand's columns with nulls."""

    def __init__(self, name: str, places: list[list[int]]) -> None:
        super().__init__(None, name)
        self.places = places

    def __call__(self, thing: Any, *args: Any, **kwargs: Any) -> Any:
        made = super().__call__(thing, *args, **kwargs)
        estimates = super().__call__(*map(with_floats, (thing, *args), self.places), **kwargs)
        for (_, column), (_, estimate) in zip(pd.DataFrame(made).items(), pd.DataFrame(estimates).items(), strict=True):
            if column.dtype.kind in "iu" and ((column - estimate).abs() > 2.0**62).any():
                raise OverflowError(f"a result of {self.__name__}() does not fit {column.dtype}, and pandas has floats here "
                                    'because values can be missing: convert the column with astype("float64")')
        return made
