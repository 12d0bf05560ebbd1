"""Steps whose rows depend on their neighbours."""
from __future__ import annotations

from typing import Any

import numpy as np
from dask.dataframe.utils import meta_nonempty
from dask.utils import M

from .._declined import need
from .._dtypes import dtypes_of
from .._translator import Index, Native, Translator, rule
from ._arguments import OTHER_DTYPES, need_defaults, options_of
from ._columns import OTHER_INDEX
from ._order import need_order


def numbers_in(translator: Translator, node: Any) -> Native:
    rows = translator.rows(node.frame)
    need(all(dtype in (np.int64, np.float64) for dtype in dtypes_of(rows.meta)), OTHER_DTYPES)
    need_order(rows)
    return rows


@rule("_cumulative", "CumSum CumMax CumMin")
def cumulative(translator: Translator, node: Any) -> Native:
    need_defaults(options_of(node, "axis", "skipna"), axis=0, skipna=True)
    rows = numbers_in(translator, node)
    need(len(rows.kinds) == 1, OTHER_DTYPES)
    return rows.with_columns(getattr(rows.lazy, type(node).__name__.lower())())


def with_declared_name(node: Any, meta: Any) -> Any:
    """Dask's steps with overlapping partitions give a series the name in their `_meta`, which has none after to_datetime()."""
    is_enforced = options_of(node, "enforce_metadata").get("enforce_metadata", True)
    return meta.rename(node._meta.name) if meta.ndim == 1 and is_enforced else meta


def shifted(translator: Translator, frame: Any, function: Any, periods: int = 1, **options: Any) -> Native:
    need_defaults(options, freq=None)
    need_order(rows := translator.rows(frame))
    need(all(dtype in (np.int64, np.float64) or dtype.kind in "Mm" for dtype in dtypes_of(rows.meta)), OTHER_DTYPES)
    meta = function(meta_nonempty(rows.meta), periods).iloc[:0].set_axis(rows.meta.index)
    return rows.with_columns(function(rows.lazy, periods), meta=with_declared_name(translator.node, meta))


@rule("_expr", "Shift Diff")
def shift(translator: Translator, node: Any) -> Native:
    return shifted(translator, node.frame, node.func, **node.kwargs)


def lowered_window(translator: Translator, node: Any) -> Native:
    """A map_partitions of overlapping partitions, which is how persist() and the writers see these steps."""
    function, before, after, *args = node.args[1:]
    need((function is M.diff or function is M.shift) and not args, "it calls a function with overlapping partitions")
    periods = node.kwargs.get("periods", 1)
    need((before, after) == (max(periods, 0), max(-periods, 0)), "its overlap is not that of its window")
    return shifted(translator, node.frame.frame, function, **node.kwargs)


@rule("_rolling", "RollingSum RollingMean RollingMin RollingMax RollingVar RollingStd RollingCount", pays=True)
def rolling(translator: Translator, node: Any) -> Native:
    need(not (node.groupby_kwargs or node.how_args or node.how_kwargs), "it has groups or options")
    options = {name: value for name, value in node.kwargs.items() if value is not None}
    need_defaults({name: value for name, value in options.items() if name not in ("min_periods", "center")})
    rows = numbers_in(translator, node)
    need(isinstance(node.window, int) or rows.index is Index.SAME, OTHER_INDEX)
    meta = translator.meta() if node._is_blockwise_op else with_declared_name(node, translator.meta())
    return rows.with_columns(getattr(rows.lazy.rolling(node.window, **options), node.how)(), meta=meta)
