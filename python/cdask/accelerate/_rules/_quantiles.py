"""Dask's approximate quantiles. Its own functions compute them inside the native plan, so the steps that use one stay native."""
from __future__ import annotations

import functools
from typing import Any

import numpy as np
import pandas as pd

from ..._support._worker_imports import importing
from .._declined import need
from .._translator import Native, Translator, rule, single
from ._arguments import OTHER_DTYPES
from ._each_partition import summaries

DTYPES = (np.int32, np.int64, np.float64)


def percentiles_and_count(percents: Any, part: pd.Series) -> list[float]:
    return [*np.percentile(part, [0, *percents, 100]), len(part)] if len(part) else []


def merged(percents: Any, found: pd.Series) -> Any:
    with importing("dask.array.percentile"):  # which takes a while, so only programs that need it do
        from dask.array.percentile import merge_percentiles
    if found.empty:
        return np.full(len(percents), np.nan)
    parts = [(row[:-1], int(row[-1])) for row in found.to_numpy().reshape(-1, len(percents) + 3)]
    return merge_percentiles(percents, [np.array([0, *percents, 100])] * len(parts), parts, "lower", None, False)


@rule("_quantile", "SeriesQuantile SeriesQuantileDask")
def quantile(translator: Translator, node: Any) -> Native:
    rows = translator.rows(node.frame)
    need(node.method == "dask" and node.ndim == 0, "it has several quantiles, or the option method")
    need(rows.meta.dtype in DTYPES, OTHER_DTYPES)
    found = summaries(rows.lazy.dropna(), rows.bounds, functools.partial(percentiles_and_count, node.q * 100), "float64")
    value = summaries(found, single(found), functools.partial(merged, node.q * 100), "float64")
    return Native(value.max(), (0, 1), meta=np.float64(0))
