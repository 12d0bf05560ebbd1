"""Steps whose rows depend on their neighbours."""
from __future__ import annotations

from typing import Any

import numpy as np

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


@rule("_expr", "Shift Diff")
def shift(translator: Translator, node: Any) -> Native:
    need_defaults(options_of(node, "freq"))
    rows = numbers_in(translator, node)
    return rows.with_columns(getattr(rows.lazy, type(node).__name__.lower())(node.periods))


@rule("_rolling", "RollingSum RollingMean RollingMin RollingMax RollingVar RollingStd RollingCount", pays=True)
def rolling(translator: Translator, node: Any) -> Native:
    need(not (node.groupby_kwargs or node.how_args or node.how_kwargs), "it has groups or options")
    options = {name: value for name, value in node.kwargs.items() if value is not None}
    need_defaults({name: value for name, value in options.items() if name not in ("min_periods", "center")})
    rows = numbers_in(translator, node)
    need(isinstance(node.window, int) or rows.index is Index.SAME, OTHER_INDEX)
    return rows.with_columns(getattr(rows.lazy.rolling(node.window, **options), node.how)())
