"""Gives groups and distinct rows Dask's order. It promises none, but repeats it, and programs pair results by position."""
from __future__ import annotations

import functools
import itertools
import operator
from collections.abc import Callable
from typing import Any

import pandas as pd
from dask.dataframe.dask_expr._reductions import ApplyConcatApply, Unique
from dask.dataframe.dask_expr._shuffle import AssignPartitioningIndex, BaseSetIndexSortValues

from ... import dataframe as dd
from ...dataframe._calls._same_rows import beside, columns_of
from ...dataframe._functions import _rowwise
from ...dataframe._groups._group_labels import named_like
from .._declined import need
from .._dtypes import cannot_be_missing, dtypes_of, index_dtypes, kind_of
from .._nodes import PartitionNumbers, PartitionsOf
from .._translator import Native, Order, Translator, class_of, inputs_first, single
from ._arguments import listed, options_of
from ._each_partition import merged_bounds, shuffled_by
from ._numbering import renumbers, shows_index

UNORDERED = ("_reductions.Count", "_reductions.Len", "_reductions.Size", "_categorical.GetCategories")
READ_ORDER = ("_cumulative.", "_rolling.", "_quantile.", "_expr.Shift", "_expr.Diff", "_expr.Head")
TIES = "only Dask's tasks give the order of equal keys"
SAME_ROWS = ("_expr.Projection", "_expr.Index", "_shuffle.SetIndex", "_shuffle.SortValues")


def need_order(rows: Native) -> None:
    need(rows.order is not Order.OTHER, "only Dask's tasks give the order of its input")


def ignores_order(translator: Translator, node: Any) -> bool:
    """Whether all results are the same for any order of the node's rows."""
    return all(class_of(one) in UNORDERED or class_of(one) in SAME_ROWS and ignores_order(translator, one)
               for one in translator.consumers[node._name])


def takes_first_or_last(node: Any) -> bool:
    asked = options_of(node, "arg").get("arg", type(node).__name__.lower())
    return any(name in ("first", "last") for names in (asked.values() if isinstance(asked, dict) else [asked])
               for name in listed(names))


def reads_empty_partitions(node: Any) -> bool:
    """The minimum or maximum of an empty partition is NaN, which changes these dtypes."""
    if class_of(node) not in ("_reductions.Min", "_reductions.Max"):
        return False
    return any(cannot_be_missing(dtype) or dtype == "float32" for dtype in dtypes_of(node.frame._meta))


def reads_order(node: Any) -> bool:
    """Whether the order of its input decides its values."""
    name = class_of(node)
    return (name.startswith(READ_ORDER) or name.startswith("_groupby.") and takes_first_or_last(node)
            or name == "_reductions.DropDuplicates" and node.subset is not None or type(node) is PartitionNumbers)


def has_own_order(node: Any) -> bool:
    if class_of(node).startswith("_groupby."):
        return "sort" not in node._parameters or bool(node.sort)
    return (isinstance(node, (ApplyConcatApply, BaseSetIndexSortValues)) and not isinstance(node, Unique)
            or class_of(node).startswith("tseries."))


def shows_order(translator: Translator, node: Any) -> bool:
    """Whether it is worth giving the node's rows Dask's order and partitions. Else they have Order.OTHER, so a
    mistake only costs time."""
    def shows_numbers(one: Any) -> bool:
        return renumbers(one) and shows_index(translator, one)

    def shows(one: Any) -> bool:
        return (one is None or reads_order(one) or reads_empty_partitions(one) or not has_own_order(one) and shows_numbers(one)
                or class_of(one) == "_reductions.DropDuplicates" and shows_index(translator, one))

    return shows_numbers(node) or any(map(shows, translator.downstream(node, has_own_order)))


def with_partition_numbers(bounds: tuple[int, ...], lazies: list[Any]) -> list[Any]:
    """The same lazy objects, and a column with the number of Dask's partition."""
    rows = beside(lazies)
    parts = [rows.partitions[start:end].assign(number=i) for i, (start, end) in enumerate(itertools.pairwise(bounds))]
    columns = iter(columns_of(rows := dd.concat(parts)))
    return [*(named_like(lazy, [next(columns) for _ in lazy._names()]) if lazy._names() else rows[[]] for lazy in lazies),
            next(columns)]


def shuffle_of(node: Any) -> Any:
    """The step by which Dask sends the node's keys to its partitions, or None."""
    inputs, lowered = {one._name for one in node.dependencies()}, node
    if class_of(node) == "_groupby.Std":  # which is lowered to a function of the variances
        lowered = node._lower().frame
    while lowered is not None:
        for one in inputs_first([lowered], lambda one: one._name in inputs):
            if class_of(one) == "_shuffle.RearrangeByColumn" and one._name not in inputs:
                return one
        lowered = lowered._lower()
    return None


def announced_dtypes(shuffle: Any) -> list[Any]:
    """Those of its keys by Dask's `meta`. They decide which keys are hashed as floats, also if they are wrong."""
    meta = pd.DataFrame(shuffle.frame._meta)
    if shuffle.index_shuffle:
        return index_dtypes(meta.index)
    return [meta[label].dtype if label in meta else meta.index.dtype for label in listed(shuffle.partitioning_index)]


def factorized(column: pd.Series) -> Any:
    """pandas hashes strings as categories too, but first makes a Python object of each."""
    codes, strings = column.array.factorize()
    if pd.Series(strings).str.contains("\0", regex=False).any():  # pandas 2 takes strings for equal up to there
        return column.array
    return pd.Categorical.from_codes(codes, pd.Index(strings, dtype=object), validate=False)


def hashed(keys: pd.DataFrame, count: int, announced: list[Any]) -> pd.Series:
    meta = pd.DataFrame({label: pd.Series(dtype=dtype) for label, dtype in zip(keys, announced, strict=True)})
    rows = keys.reset_index(drop=True)
    for label, column in keys.items():
        if isinstance(column.dtype, pd.StringDtype) and meta[label].dtype.kind == "O" and column.count():
            rows[label] = factorized(column)
    numbers = AssignPartitioningIndex.operation(rows, list(keys), "number", count, meta, False)["number"]
    return pd.Series(numbers.to_numpy("int64"), keys.index)


def needs_partitions(translator: Translator, node: Any) -> bool:
    """Whether later steps number, join or group the rows of each partition, and a result shows it."""
    if any(type(one) is PartitionsOf for one in translator.consumers[node._name]):
        return True
    later = [one for one in translator.downstream(node, has_own_order) if one is not None]
    return shows_order(translator, node) and (any(map(renumbers, [node, *later]))
                                              or any(isinstance(one, ApplyConcatApply) for one in later))


def in_dasks_order(translator: Translator, node: Any, lazy: Any, keys: Callable[[], list[Any]], **facts: Any) -> Native:
    """`lazy` has the order that Dask gives one partition. Several follow each other by the hash of their keys."""
    if not translator.is_optimized or ignores_order(translator, node) or facts.get("order") is Order.OTHER:
        facts["order"] = Order.OTHER
        return Native(lazy, None, **facts)
    if node.npartitions == 1 and not getattr(node, "should_shuffle", False):
        return Native(lazy, single(lazy), **facts)
    if (shuffle := shuffle_of(node)) is None:  # its input is divided by these keys already
        if not translator.of(node.frame).is_single:
            facts.setdefault("order", Order.OTHER)  # distinct rows keep that of their input
        return Native(lazy, single(lazy, node.npartitions == 1), **facts)
    if (count := shuffle.npartitions_out) == 1:
        return Native(lazy, single(lazy), **facts)
    dtypes = announced_dtypes(shuffle)
    numbers = _rowwise.rowwise(functools.partial(hashed, count=count, announced=dtypes), beside(keys()[:len(dtypes)]),
                      meta=pd.Series(dtype="int64"))
    rows = beside([numbers, lazy])
    # A sort has fewer tasks, but only a shuffle gives the partitions.
    if node.npartitions > 1 and needs_partitions(translator, node):
        rows, bounds = shuffled_by(rows, rows["0"], count), merged_bounds(tuple(range(count + 1)), shuffle, node.npartitions)
        return Native(named_like(lazy, columns_of(rows)[1:]), bounds, **facts)
    lazy = named_like(lazy, columns_of(rows.sort_values("0"))[1:])
    return Native(lazy, single(lazy, node.npartitions == 1), **facts)


def sorts_stably(dtypes: list[Any]) -> bool:
    """NumPy's quicksort, which pandas takes for one key, gives ties an order of its own."""
    return len(dtypes) > 1 or kind_of(dtypes[0]) == "s" and getattr(dtypes[0], "storage", None) == "pyarrow"


def check_ties(translator: Translator, ordered: Any, keys: list[Any]) -> None:
    """`ordered` is sorted by the keys, so equal ones are neighbours."""
    def repeats(column: Any) -> Any:
        before = column.shift(1)
        return (column == before).fillna(False).astype(bool) | column.isna() & before.isna()

    columns = columns_of(ordered[keys] if ordered.ndim == 2 else ordered)
    need(not translator.occurs(functools.reduce(operator.and_, map(repeats, columns)), is_of_result=True), TIES)
