"""Values and dtypes that depend on how Dask divides the rows."""
from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Callable
from typing import Any, ClassVar

import pandas as pd

from ... import dataframe as dd
from ...dataframe._functions._rowwise import rowwise
from .._declined import Declined


@dataclasses.dataclass
class Summary:
    function: Callable[[pd.Series], Any]
    dtype: str
    keeps_rows: ClassVar[bool] = False

    def __call__(self, part: pd.Series) -> pd.Series:
        return pd.Series(self.function(part), dtype=self.dtype)


def summaries(column: Any, bounds: tuple[int, ...] | None, function: Callable[[pd.Series], Any], dtype: str) -> Any:
    """A lazy series of the values that `function` gives for each of Dask's partitions.   Errors: Declined."""
    if bounds is None:
        raise Declined("its result depends on Dask's partitions")
    if bounds != tuple(range(column.npartitions + 1)):
        parts = [column.partitions[start:end] for start, end in itertools.pairwise(bounds)] if len(bounds) > 2 else [column]
        column = dd.concat([part.repartition(npartitions=1) for part in parts])
    return rowwise(Summary(function, dtype), column, meta=pd.Series(dtype=dtype))


def is_everywhere_false(mask: pd.Series) -> bool:
    return len(mask) > 0 and not mask.any()


def partitions_without(mask: Any, bounds: tuple[int, ...] | None) -> Any:
    """For each of Dask's partitions, whether it has rows and `mask` is true for none of them."""
    return summaries(mask, bounds, is_everywhere_false, "bool")
