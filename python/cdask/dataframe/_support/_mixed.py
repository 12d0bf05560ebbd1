"""Tables whose columns have values of several types, such as describe() makes of times: counts, and times."""
from __future__ import annotations

import functools
from typing import Any

import pandas as pd

from ..._support._shown import structure_of, well_formed
from ...delayed import Delayed, delayed

WRITERS = ("to_csv", "to_json", "to_parquet", "to_feather", "to_orc", "to_hdf", "to_sql")


def written(method: Any, /, *args: Any, compute: bool = True, single_file: bool = True, **kwargs: Any) -> Any:
    """Calls a delayed writer of pandas now, as nobody computes the result of Dask's. That result can still be computed.
    pandas always writes a single file."""
    call = method(*args, **kwargs)
    return delayed(call.compute()) if compute else call


class DelayedTable(Delayed):
    """A delayed pandas object where Dask has a dataframe or a series."""

    __slots__ = ()

    def __init__(self, made: Delayed) -> None:
        self._handle, self._label, self._nout = made._handle, made._label, made._nout

    def __getattr__(self, name: str) -> Any:
        found = super().__getattr__(name)
        return functools.partial(written, found) if name in WRITERS else found


class Mixed(DelayedTable):
    """A DataFrame or Series of pandas that has not been computed yet. As of any delayed object, its methods and items are delayed
    objects, too. It shows its columns, and has a length."""

    __slots__ = ("_like",)
    npartitions, divisions = 1, (None, None)

    def __init__(self, made: Delayed, like: pd.DataFrame | pd.Series) -> None:
        """`like` is an example with the same columns."""
        super().__init__(made)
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
