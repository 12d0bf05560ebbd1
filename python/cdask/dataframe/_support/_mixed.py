"""Tables whose columns have values of several types, such as describe() makes of times: counts, and times."""
from __future__ import annotations

from typing import Any

import pandas as pd

from ..._support._shown import structure_of, well_formed
from ...delayed import Delayed


class Mixed(Delayed):
    """A DataFrame or Series of pandas that has not been computed yet. As of any delayed object, its methods and items are delayed
    objects, too. It shows its columns, and has a length."""

    __slots__ = ("_like",)
    npartitions, divisions = 1, (None, None)

    def __init__(self, made: Delayed, like: pd.DataFrame | pd.Series) -> None:
        """`like` is an example with the same columns."""
        self._handle, self._label, self._nout = made._handle, made._label, made._nout
        self._like = like

    def __len__(self) -> int:
        return len(self.compute())

    def _names(self) -> list[Any]:
        return list(self._like.columns) if isinstance(self._like, pd.DataFrame) else [self._like.name]

    def _types(self) -> list[Any]:
        return list(self._like.dtypes) if isinstance(self._like, pd.DataFrame) else [self._like.dtype]

    def __repr__(self) -> str:
        return f"Dask {type(self._like).__name__} Structure:\n{structure_of(self)}"

    def _repr_html_(self) -> str:
        title = f"<div><strong>Dask {type(self._like).__name__} Structure:</strong></div>"
        return f"{title}\n{well_formed(structure_of(self).to_html(notebook=True))}"
