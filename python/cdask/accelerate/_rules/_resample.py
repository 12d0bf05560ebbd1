"""Aggregations of resample()."""
from __future__ import annotations

from typing import Any

import numpy as np
import pandas as pd
from dask.dataframe.dask_expr._expr import Elemwise
from dask.dataframe.utils import meta_nonempty

from .._declined import need
from .._dtypes import dtypes_of, kind_of
from .._translator import Index, Native, Order, Translator, class_of, rule
from ._aggregates import check_aggregation, with_dasks_integers
from ._arguments import OTHER_DTYPES, listed, need_defaults
from ._casts import with_floats
from ._columns import OTHER_INDEX

CALENDAR = (pd.offsets.Day, pd.offsets.Week, pd.offsets.MonthBegin, pd.offsets.MonthEnd, pd.offsets.QuarterBegin,
            pd.offsets.QuarterEnd, pd.offsets.YearBegin, pd.offsets.YearEnd)
AGGREGATIONS = "Sum Mean Min Max First Last Count Size Var Std Median NUnique Agg".split()


def has_fixed_bins(offset: Any) -> bool:
    """Dask counts the bins of each partition from its own first day."""
    if isinstance(offset, pd.offsets.Tick):
        return bool(pd.Timedelta(days=1).value % offset.nanos == 0)
    return type(offset) in CALENDAR and offset.n == 1


def keeps_frequency(translator: Translator, node: Any) -> bool:
    """After steps that drop or move rows, the frequency of the index depends on Dask's partitions."""
    return all(one is None or not isinstance(getattr(one._meta, "index", None), pd.DatetimeIndex)
               or (isinstance(one, Elemwise) or class_of(one) == "_repartition.Repartition") and keeps_frequency(translator, one)
               for one in translator.consumers[node._name])


def check_range(translator: Translator, node: Any, lazy: Any) -> None:
    """Dask's bins span its divisions. Those of set_index() end at the first and the last row, and cost a pass to find."""
    source = node.frame
    while class_of(source) in ("_expr.Projection", "_expr.Assign"):
        source = source.frame
    if class_of(source) != "_shuffle.SetIndex" or source.operand("user_divisions") is not None:
        bins, ends = lazy.index.to_series(), {node.divisions[0], node.divisions[-1]}
        need(not translator.occurs((bins.isin(list(ends)).sum() != len(ends)).to_series()),
             "its divisions are wider than its rows")


@rule("tseries.resample", " ".join(f"Resample{name}" for name in AGGREGATIONS), pays=True)
def resample(translator: Translator, node: Any) -> Native:
    rows = translator.rows(node.frame)
    need(rows.index is Index.SAME, OTHER_INDEX)
    need(str(rows.meta.index.tz) in ("None", "UTC"), "Dask has its own bins where the clocks change")
    need(has_fixed_bins(pd.tseries.frequencies.to_offset(node.rule)), "its bins depend on Dask's partitions")
    need(keeps_frequency(translator, node), "only Dask's tasks give the frequency of the index after the next steps")
    need_defaults({**node.kwargs, **node.how_kwargs}, closed=None, label=None)
    need(len(node.how_args) == (node.how == "agg"), "it has options")
    asked = node.how_args[0] if node.how == "agg" else node.how
    dtypes = dict(zip(rows.lazy._names(), rows.lazy._types(), strict=True))
    for label, names in (asked if isinstance(asked, dict) else dict.fromkeys(dtypes, asked)).items():
        for name in listed(names):
            check_aggregation(rows, name, {kind_of(dtypes[label])})
            need(name in ("count", "size", "nunique") or dtypes[label] in (np.int64, np.float64), OTHER_DTYPES)
            need(name not in ("first", "last") or rows.order is Order.SAME, "only Dask's tasks give the order of equal times")
    bins = rows.lazy.resample(node.rule)
    lazy = getattr(bins, node.how)(*node.how_args)
    check_range(translator, node, lazy)
    # Dask's own example has two rows, and the empty bins between them make floats of integers.
    example = getattr(meta_nonempty(rows.meta).iloc[:1].resample(node.rule), node.how)(*node.how_args)
    lazy, meta = with_dasks_integers(translator, lazy, example.iloc[:0])
    if node.how == "agg":
        need(not translator.occurs(bins.size() == 0), "Dask fills the empty bins at the end of a partition otherwise")
    elif node.how in ("min", "max", "first", "last") and np.int64 in dtypes_of(meta) and translator.occurs(bins.size() == 0):
        return with_floats(translator, Native(lazy, None, meta=meta), [label for label in dtypes if dtypes[label] == np.int64])
    return Native(lazy, None, meta=meta)
