"""Steps that replace, limit or round values, in a series or in each column of a dataframe."""
from __future__ import annotations

import functools
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd

from ...dataframe._calls._same_rows import columns_of
from .._declined import need
from .._dtypes import dtypes_of, kind_of
from .._translator import Native, Translator, rule
from ._arguments import OTHER_DTYPES, kind_of_constant, listed, options_of
from ._operators import fitting


def in_each_column(rows: Native, change: Callable[[Any], Any]) -> Native:
    """`change` keeps the dtype."""
    if rows.ndim == 1:
        return rows.with_columns(change(rows.lazy), meta=rows.meta)
    return rows.with_columns(rows.lazy._assigned({one.name: change(one) for one in columns_of(rows.lazy)}), meta=rows.meta)


@rule("_expr", "Clip")
def clip(translator: Translator, node: Any) -> Native:
    rows, limits = translator.rows(node.frame, "if"), options_of(node, "lower", "upper")
    need(rows.ndim == 1 or not any(getattr(one, "ndim", 0) for one in limits.values()), "it has limits for each row or column")
    return in_each_column(rows, lambda column: column.clip(**{name: fitting(translator, rows, column, one)
                                                              for name, one in limits.items()}))


@rule("_expr", "Round")
def round_numbers(translator: Translator, node: Any) -> Native:
    def rounded(column: Any) -> Any:
        decimals = node.decimals.get(column.name) if isinstance(node.decimals, dict) else node.decimals
        need(decimals is None or type(decimals) is int, "the option decimals")
        return column if decimals is None or column.dtype.kind not in "if" else column.round(decimals)

    rows = translator.of(node.frame)
    if rows.has_rows and rows.ndim == 2:
        return in_each_column(translator.rows(node.frame, "bifsMc"), rounded)
    need(rows.kinds in ({"i"}, {"f"}) and type(node.decimals) is int, OTHER_DTYPES)
    return rows.with_columns(node.operation(rows.lazy, node.decimals))


def can_equal(column: Any, value: Any) -> bool:
    """Errors: Declined."""
    own, kind = kind_of(column._types()[0]), kind_of_constant(value)
    if kind == "s" and own == "M":
        return not value or any(map(str.isalnum, value))  # pandas may parse it
    if kind == "s":
        return own not in "biuf"
    if kind == "f" and np.isinf(value):
        return own == "f"
    return own not in "sM" or kind not in "if" or pd.isna(value)


def replaced(translator: Translator, rows: Native, pairs: dict[Any, Any], column: Any) -> Any:
    if not (pairs := {old: new for old, new in pairs.items() if can_equal(column, old)}):
        return column
    need((kind := kind_of(column._types()[0])) in "ifs", OTHER_DTYPES)
    missing = [old for old, new in pairs.items() if kind == "s" and (new is np.nan or new is pd.NA)]
    need(not missing or np.dtype(object) not in dtypes_of(rows.meta), "a column of Python objects")
    others = {old: new for old, new in pairs.items() if old not in missing}
    for value in (*pairs, *others.values()):
        fitting(translator, rows, column, value)
    made = column.replace(others) if others else column
    return made.mask(column.isin(missing).astype(bool)) if missing else made


@rule("_expr", "Replace")
def replace(translator: Translator, node: Any) -> Native:
    rows, old = translator.rows(node.frame), node.to_replace
    need(node.regex is False, "it has a pattern")
    need(not isinstance(old, dict) or not options_of(node, "value"), "it has a dict and a value")
    pairs = old if isinstance(old, dict) else dict.fromkeys(listed(old), node.operand("value"))
    if rows.ndim == 2 and pairs is old and all(isinstance(one, dict) for one in old.values()):
        return in_each_column(rows, lambda column: replaced(translator, rows, old.get(column.name, {}), column))
    need(all(map(pd.api.types.is_scalar, pairs.values())), "an argument is no plain value")
    return in_each_column(rows, functools.partial(replaced, translator, rows, pairs))
