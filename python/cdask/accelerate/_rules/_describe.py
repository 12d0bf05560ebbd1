"""describe() of numbers. Dask describes each column by itself, and the engine all of them in one pass."""
from __future__ import annotations

import dataclasses
import functools
from collections.abc import Sequence
from typing import Any, ClassVar

import numpy as np
import pandas as pd

from ..._support._pandas_versions import IS_PANDAS_2
from ...dataframe._calls._same_rows import beside
from ...dataframe._functions import _rowwise
from .._declined import need
from .._translator import Native, Translator, class_of, rule, single
from ._arguments import OTHER_DTYPES
from ._each_partition import summaries
from ._quantiles import DTYPES, merged, percentiles_and_count


@np.errstate(all="ignore")
def summary_of(percents: Any, values: Any) -> list[float]:
    """The sum, the sum of squared deviations, the percentiles and the count."""
    total = values.sum()
    squares = np.square(values - total / len(values))
    return [total, squares.sum() if np.isfinite(total) else np.nansum(squares), *percentiles_and_count(percents, values)]


def summaries_of_columns(percents: Any, part: pd.DataFrame) -> Any:
    columns = (column.dropna().to_numpy() for _, column in part.items())
    return np.ravel([summary_of(percents, values) if len(values) else [0.0] * (len(percents) + 5) for values in columns])


@np.errstate(all="ignore")
def statistics_of(percents: Any, parts: Any) -> list[float]:
    """The count, mean, standard deviation and percentiles. Like Dask, it skips a NaN that infinite values cause."""
    totals, squares, counts = parts[:, 0], parts[:, 1], parts[:, -1]
    count = counts.sum()
    between = np.nansum(counts * np.square(totals / counts - totals.sum() / count))
    variance = (squares.sum() + between) / (count - 1) if count else np.nan
    return [count, np.nansum(totals) / count, np.sqrt(variance), *merged(percents, pd.Series(parts[:, 2:].ravel()))]


@dataclasses.dataclass
class Description:
    percents: Any
    keeps_rows: ClassVar[bool] = False

    def __call__(self, found: pd.Series, smallest: pd.Series, largest: pd.Series) -> pd.DataFrame:
        columns = found.to_numpy().reshape(-1, len(largest), len(self.percents) + 5).swapaxes(0, 1)
        rows = np.transpose([statistics_of(self.percents, parts[parts[:, -1] > 0]) for parts in columns])
        made = pd.DataFrame(np.vstack([rows[:3], smallest, rows[3:], largest]), columns=largest.index, dtype="float64")
        return made.assign(label=["count", "mean", "std", "min", *(f"{percent:g}%" for percent in self.percents), "max"])


def check_variance(translator: Translator, numbers: Any) -> None:
    """Dask's variance skips the NaN that an infinite value causes, and pandas' does not."""
    if any(dtype.kind == "f" for dtype in numbers._types()):
        need(not translator.occurs(numbers.astype("float64").abs() == np.inf, is_of_result=True), "a value is infinite")


def percents_of(node: Any) -> list[float]:
    need(node.percentile_method in ("default", "dask"), "the option percentiles_method")
    shares = [0.25, 0.5, 0.75] if node.percentiles is None else [*node.percentiles, *([0.5] if IS_PANDAS_2 else [])]
    need(shares and all(0 <= share <= 1 for share in shares), "the option percentiles")
    return list(np.unique(shares) * 100)


def described(translator: Translator, nodes: Sequence[Any], meta: Any) -> Native:
    inputs, percents = [translator.rows(one.frame) for one in nodes], np.array(percents_of(nodes[0]))
    need(all(one.meta.dtype in DTYPES for one in inputs) and all(one.frame._meta.dtype in DTYPES for one in nodes), OTHER_DTYPES)
    need(all(percents_of(one) == list(percents) for one in nodes) and all(one.bounds == inputs[0].bounds for one in inputs),
         "its columns differ in percentiles or partitions")
    columns = beside([translator.beside(inputs[0], one.frame) for one in nodes]).astype("float64")
    if any(one.operand("split_every") is not False for one in nodes):  # Dask skips NaN at each level of its tree
        check_variance(translator, columns)
    found = summaries(columns, inputs[0].bounds, functools.partial(summaries_of_columns, percents), "float64")
    lazy = _rowwise.rowwise(Description(percents), found.repartition(npartitions=1), columns.min(), columns.max(),
                            meta=pd.DataFrame({**dict.fromkeys(columns.columns, 0.0), "label": ["count"]}))
    lazy = lazy.set_index("label", sort=False).rename_axis([None])
    if meta.ndim == 2:
        lazy.columns = meta.columns
    return Native(lazy if meta.ndim == 2 else lazy["0"], single(lazy), meta=meta)


def describes_dataframe(node: Any) -> bool:
    return (class_of(node) == "_concat.Concat" and node.axis == 1 and not any(node.operand("_kwargs").values())
            and all(class_of(one) == "_describe.DescribeNumeric" for one in node._frames))


@rule("_describe", "DescribeNumeric")
def describe_series(translator: Translator, node: Any) -> Native:
    need(not any(class_of(one) == "_concat.Concat" for one in translator.consumers[node._name]),
         "it describes one of several columns")
    return described(translator, [node], node._meta)
