"""Values and dtypes that depend on how Dask divides the rows."""
from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Callable
from typing import Any, ClassVar

import pandas as pd
from dask.dataframe.dask_expr._repartition import RepartitionToFewer

from ... import _abi
from ... import dataframe as dd
from ...dataframe._calls._same_rows import beside, columns_of
from ...dataframe._functions import _rowwise
from ...dataframe._groups._group_labels import named_like
from .._declined import Declined, need
from .._translator import Native

NUMBER = "\x7fpartition"
PARTITIONS_MAX = 1000  # of a step that has an expression for each


def each_partition(function: Callable[..., Any], *inputs: Native) -> tuple[Any, tuple[int, ...]]:
    """What `function` builds of the lazy rows of each of Dask's partitions, and its bounds."""
    need(len(inputs[0].bounds or ()) <= PARTITIONS_MAX, "it has too many partitions")
    parts = list(map(function, *([one.lazy.partitions[start:end] for start, end in itertools.pairwise(one.bounds or ())]
                                 for one in inputs)))
    return dd.concat(parts), (0, *itertools.accumulate(one.npartitions for one in parts))


def shuffled_by(lazy: Any, numbers: Any, count: int) -> Any:
    """Moves each row of a dataframe to the partition with its number, and keeps their order."""
    lazy = lazy._assigned({NUMBER: numbers.astype("int32")})
    return lazy._like(_abi.dk_shuffle_by_number(lazy._frame, NUMBER.encode(), count)).drop(columns=NUMBER)


def merged_bounds(bounds: tuple[int, ...], node: Any, count: int) -> tuple[int, ...]:
    """Those of the node's partitions after Dask has merged them to at most `count`."""
    if count >= len(bounds) - 1:
        return bounds
    return tuple(bounds[i] for i in RepartitionToFewer(node, count)._partitions_boundaries)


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
    if column.index.dtype != "int64":  # the result needs the same dtype there, and row numbers would chain the partitions
        column = named_like(column, columns_of(beside([column]).assign(zero=0).set_index("zero", sort=False)))
    if bounds != tuple(range(column.npartitions + 1)):
        parts = [column.partitions[start:end] for start, end in itertools.pairwise(bounds)] if len(bounds) > 2 else [column]
        column = dd.concat([part.repartition(npartitions=1) for part in parts])
    return _rowwise.rowwise(Summary(function, dtype), column, meta=pd.Series(dtype=dtype))


def is_empty(part: pd.Series) -> bool:
    return bool(part.empty)


def is_everywhere_false(mask: pd.Series) -> bool:
    return len(mask) > 0 and not mask.any()


def partitions_without(mask: Any, bounds: tuple[int, ...] | None) -> Any:
    """For each of Dask's partitions, whether it has rows and `mask` is true for none of them."""
    return summaries(mask, bounds, is_everywhere_false, "bool")
