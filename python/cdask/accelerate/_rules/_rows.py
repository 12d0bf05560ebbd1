"""Steps that drop, sort, stack or repartition rows."""
from __future__ import annotations

import ast
from typing import Any

from dask.dataframe.dask_expr._repartition import RepartitionToFewer

from ... import dataframe as dd
from ..._for_dask._dask_api import Expr
from .._declined import need
from .._dtypes import dtypes_of, kind_of
from .._translator import Gain, Index, Native, Translator, class_of, rule, single
from ._arguments import OTHER_DTYPES, listed, need_defaults, options_of
from ._columns import numbering, with_index

CONDITIONS = (ast.Expression, ast.BoolOp, ast.boolop, ast.Compare, ast.Eq, ast.NotEq, ast.Lt, ast.LtE, ast.Gt, ast.GtE, ast.Name,
              ast.Load, ast.Constant, ast.BinOp, ast.BitAnd, ast.BitOr, ast.Add, ast.Sub, ast.Mult, ast.UnaryOp, ast.USub)


@rule("_expr", "Filter", Gain.SOME)
def filter_rows(translator: Translator, node: Any) -> Native:
    rows = translator.rows(node.frame)
    need(isinstance(node.predicate, Expr) and translator.rows(node.predicate, "b").ndim == 1, "its mask is no column")
    need(translator.is_optimized or class_of(node.frame) != "_expr.AsType", "Dask's optimizer filters before the cast")
    return rows.with_rows(rows.lazy[translator.beside(rows, node.predicate)])


@rule("_indexing", "Loc", Gain.SOME)
def loc_of_mask(translator: Translator, node: Any) -> Native:
    rows = translator.rows(node.frame)
    need(isinstance(node.iindexer, Expr) and translator.rows(node.iindexer, "b").ndim == 1, "its mask is no column")
    lazy = rows.lazy[translator.beside(rows, node.iindexer)]
    return rows.with_rows(lazy if node.cindexer is None else lazy.loc[:, node.cindexer])


@rule("_expr", "Query", Gain.SOME)
def query(translator: Translator, node: Any) -> Native:
    rows, text = translator.rows(node.frame), node.operand("_expr")
    need_defaults(node.expr_kwargs)
    need(not set("@`") & set(text), "it has variables or quoted names")
    parts = list(ast.walk(ast.parse(text.strip(), mode="eval")))
    need(all(isinstance(one, CONDITIONS) for one in parts), "it has more than comparisons, sums and products")
    check_keys(rows, [one.id for one in parts if isinstance(one, ast.Name)], "bifsM")
    return rows.with_rows(rows.lazy.query(text))


@rule("_expr", "DropnaSeries DropnaFrame", Gain.SOME)
def dropna(translator: Translator, node: Any) -> Native:
    rows = translator.rows(node.frame)
    return rows.with_rows(rows.lazy.dropna(**options_of(node, "how", "subset", "thresh")))


def check_keys(rows: Native, labels: list[Any], kinds: str = "biufsMmd") -> None:
    dtypes = dict(zip(rows.lazy._names(), rows.lazy._types(), strict=True))
    need(all(not isinstance(label, Expr) and label in dtypes for label in labels), "a key is no column")
    need(all(kind_of(dtypes[label]) in kinds for label in labels), OTHER_DTYPES)


@rule("_shuffle", "SortValues", Gain.MUCH)
def sort_values(translator: Translator, node: Any) -> Native:
    """Dask's sort is not stable, so it leaves the order of equal keys open."""
    rows = translator.rows(node.frame)
    need_defaults(options_of(node, "sort_function", "sort_function_kwargs"))
    check_keys(rows, keys := listed(node.by))
    lazy = rows.lazy.sort_values(keys, ascending=node.ascending, na_position=node.na_position, ignore_index=bool(node.ignore_index))
    made = rows.with_rows(lazy, bounds=single(lazy, rows.is_single), is_order_open=False)
    return made.with_columns(lazy, index=numbering(translator, made)) if node.ignore_index else made


@rule("_shuffle", "SetIndex", Gain.MUCH)
def set_index(translator: Translator, node: Any) -> Native:
    """cdask's own set_index() would compute divisions at once."""
    rows, label = translator.rows(node.frame), node._other
    need_defaults(options_of(node, "user_divisions", "append", "ascending"), append=False, ascending=True)
    check_keys(rows, [label])
    need(not translator.has_nulls(rows.lazy[label]), "the index has missing values")
    lazy = with_index(rows, rows.lazy.sort_values(label), label, node.drop)
    return Native(lazy, single(lazy, rows.is_single and node.operand("npartitions") is None))


def first_rows(rows: Native, lazy: Any, n: int) -> Native:
    need(n > 0, "the option n")
    lazy = lazy.head(n, npartitions=-1, compute=False)
    return rows.with_rows(lazy, bounds=single(lazy))


@rule("_expr", "Head", Gain.NONE)
def head(translator: Translator, node: Any) -> Native:
    """Of several partitions, Dask's own task takes the first rows of a native one, and warns if they are too few."""
    rows = translator.rows(node.frame)
    if class_of(node.frame) == "_shuffle.SortValues":  # of which Dask's optimizer makes an NFirst
        need(node.frame.na_position == "last" and not node.frame.ignore_index, "Dask's optimizer drops an option of the sort")
    else:
        need(rows.is_single and node.operand("npartitions") in (1, -1), "it looks at Dask's partitions")
    return first_rows(rows, rows.lazy, node.n)


@rule("_reductions", "NFirst", Gain.MUCH)
def first_in_order(translator: Translator, node: Any) -> Native:
    rows = translator.rows(node.frame)
    check_keys(rows, keys := listed(node._columns))
    return first_rows(rows, rows.lazy.sort_values(keys, ascending=node.ascending), node.n)


@rule("_reductions", "NLargest NSmallest", Gain.MUCH)
def extremes(translator: Translator, node: Any) -> Native:
    rows = translator.rows(node.frame)
    keys = [] if node._columns is None else [listed(node._columns)]
    check_keys(rows, keys[0] if keys else rows.lazy._names(), "ifM")
    lazy = getattr(rows.lazy, type(node).__name__.lower())(node.n, *keys)
    return rows.with_rows(lazy, bounds=single(lazy), is_order_open=False)


@rule("_repartition", "Repartition RepartitionToFewer", Gain.NONE)
def repartition(translator: Translator, node: Any) -> Native:
    """No rows move. Only the bounds change, by which native partitions are handed to Dask."""
    rows, count = translator.of(node.frame), node.operand("new_partitions")
    need(type(count) is int, "it has divisions or a size")
    if rows.bounds and count == len(rows.bounds) - 1:
        return rows.with_columns(rows.lazy, meta=rows.meta)
    if count == 1:
        return rows.with_rows(rows.lazy, bounds=single(rows.lazy), meta=rows.meta)
    need(rows.bounds, "only Dask's tasks give its partitions")
    if rows.bounds and count < len(rows.bounds):
        bounds = tuple(rows.bounds[i] for i in RepartitionToFewer(node.frame, count)._partitions_boundaries)
        return rows.with_rows(rows.lazy, bounds=bounds, meta=rows.meta)
    return rows.with_rows(rows.lazy, bounds=None, meta=rows.meta)


@rule("_concat", "Concat StackPartition", Gain.NONE)
def concat(translator: Translator, node: Any) -> Native:
    parts = [translator.rows(one) for one in node._frames]
    need(node.axis == 0 and not node.interleave_partitions, "it aligns its inputs")
    need_defaults(node.operand("_kwargs"))
    shapes = [(one.lazy._names(), dtypes_of(one.meta), one.meta.ndim, one.meta.index.dtype, one.meta.index.names) for one in parts]
    need(all(shape == shapes[0] for shape in shapes), "its inputs have different columns or dtypes")
    lazy, bounds = dd.concat([one.lazy for one in parts]), [0]
    for one in parts:
        bounds += [bounds[-1] + bound for bound in (one.bounds or ())[1:]]
    return Native(lazy, tuple(bounds) if all(one.bounds for one in parts) and bounds[-1] == lazy.npartitions else None,
                  parts[0].index if len({one.index for one in parts}) == 1 else Index.OTHER, meta=parts[0].meta)
