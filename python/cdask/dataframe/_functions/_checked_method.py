"""pandas' arithmetic on integers with nulls. A partition without a null has integers, which pandas would wrap around."""
from __future__ import annotations

from typing import Any

import pandas as pd

from ._methods import Method


def with_floats(operand: Any, places: dict[int, bool]) -> Any:
    if not places:
        return operand
    return operand.astype("float64" if operand.ndim == 1 else dict.fromkeys(operand.columns[list(places)], "float64"))


class CheckedMethod(Method):
    """Fails where an integer result is far from that in floats. It only warns unless a column is known to have
    nulls. `places` has the places_with_gaps() of each operand."""

    def __init__(self, name: str, places: list[dict[int, bool]]) -> None:
        super().__init__(None, name)
        self.places = places

    def __call__(self, thing: Any, *args: Any, **kwargs: Any) -> Any:
        made = super().__call__(thing, *args, **kwargs)
        estimates = super().__call__(*map(with_floats, (thing, *args), self.places), **kwargs)
        for (_, column), (_, estimate) in zip(pd.DataFrame(made).items(), pd.DataFrame(estimates).items(), strict=True):
            if column.dtype.kind in "iu" and ((column - estimate).abs() > 2.0**62).any():
                message = (f"a result of {self.__name__}() has wrapped around in {column.dtype}, and pandas has floats here "
                           'if values can be missing: convert the column with astype("float64")')
                if any(any(one.values()) for one in self.places):
                    raise OverflowError(message)
                from ...distributed.said import warn
                warn(message)
        return made
