"""The steps to which Dask lowers joins, sorts and distinct rows. Dask's own functions give each row its partition number, and
the engine's shuffle is stable. So partitions have the rows and the order that they get from Dask's task shuffle."""
from __future__ import annotations

import functools
from typing import Any

import pandas as pd
from dask.dataframe.dask_expr._reductions import DropDuplicates
from dask.dataframe.shuffle import set_partitions_pre
from dask.utils import M

from ...dataframe._calls._same_rows import beside
from ...dataframe._functions import _rowwise
from .._declined import need
from .._dtypes import dtypes_of, finished
from .._translator import Index, Native, Order, Translator, class_of, rule
from ._arguments import OTHER_DTYPES, listed
from ._columns import OTHER_INDEX, with_index
from ._each_partition import each_partition, shuffled_by
from ._order import hashed, sorts_stably
from ._p2p import changed_index
from ._rows import check_keys

KEYS = "biufsMm"


def partitioned(translator: Translator, node: Any) -> Native:
    rows = translator.rows(node)
    need(rows.bounds and rows.order is Order.SAME, "only Dask's tasks give the partitions of its input")
    need(not rows.has_mixed_dtypes, "its input has integers in some partitions, and floats in others")
    return rows


def hashed_like(keys: pd.DataFrame, like: pd.DataFrame, count: int, announced: list[Any]) -> pd.Series:
    return hashed(finished(keys.copy(deep=False), like, True), count, announced).set_axis(keys.index)


def hash_numbers(rows: Native, labels: list[Any], count: int, announced: Any) -> Any:
    check_keys(rows, labels, KEYS)
    function = functools.partial(hashed_like, like=rows.meta[labels], count=count, announced=dtypes_of(announced[labels]))
    return _rowwise.rowwise(function, beside([rows.lazy[labels]]), meta=pd.Series(dtype="int64"))


@rule("_shuffle", "AssignPartitioningIndex")
def assign_hashes(translator: Translator, node: Any) -> Native:
    rows = partitioned(translator, node.frame)
    need(rows.ndim == 2 and not node.index_shuffle and type(node.partitioning_index) is list, "its keys are no columns")
    numbers = hash_numbers(rows, node.partitioning_index, node.npartitions_out, node.operand("meta"))
    return rows.with_columns(rows.lazy._assigned({node.index_name: numbers.astype(node._meta[node.index_name].dtype)}))


def ranged(keys: pd.Series, like: pd.Series, options: list[Any]) -> pd.Series:
    return pd.Series(set_partitions_pre(finished(keys.copy(deep=False), like, True), *options), keys.index, "int64")


@rule("_shuffle", "_SetPartitionsPreSetIndex")
def range_numbers(translator: Translator, node: Any) -> Native:
    keys = partitioned(translator, node.frame)
    need(keys.kinds <= set(KEYS), OTHER_DTYPES)
    function = functools.partial(ranged, like=keys.meta, options=[node.new_divisions, node.ascending, node.na_position])
    return keys.with_columns(_rowwise.rowwise(function, keys.lazy, meta=pd.Series(dtype="int64")),
                             meta=pd.Series(index=keys.meta.index, dtype="int64"))


def shuffled(rows: Native, numbers: Any, count: int, keeps_index: bool) -> Native:
    lazy = shuffled_by(rows.lazy, numbers, count)
    keeps_index = keeps_index and rows.index is Index.SAME and rows.meta.index.nlevels == 1
    return Native(lazy, tuple(range(count + 1)), Index.SAME if keeps_index else Index.OTHER, meta=rows.meta)


@rule("_shuffle", "TaskShuffle DiskShuffle P2PShuffle", pays=True)
def shuffle(translator: Translator, node: Any) -> Native:
    rows, label = partitioned(translator, node.frame), node.partitioning_index
    need(label == "_partitions" and not node._filtered, "only some of its partitions are needed")
    is_changed = class_of(node) == "_shuffle.P2PShuffle" and changed_index(rows.meta.index, node._meta, "p2p") is not None
    made = shuffled(rows, rows.lazy[label], node.npartitions_out, not node.ignore_index and not is_changed)
    return made.with_columns(made.lazy[node.columns], meta=rows.meta[node.columns])


@rule("_shuffle", "_SetIndexPost")
def set_shuffled_index(translator: Translator, node: Any) -> Native:
    rows = translator.rows(node.frame)
    return rows.with_columns(with_index(rows, rows.lazy, node.set_name, node.drop).rename_axis([node.index_name]),
                             index=Index.SAME)


def check_stable(dtypes: list[Any]) -> None:
    need(sorts_stably(dtypes), "pandas orders the equal keys of each partition")


@rule("_shuffle", "SortValuesBlockwise", pays=True)
def sort_partitions(translator: Translator, node: Any) -> Native:
    rows, options = partitioned(translator, node.frame), dict(node.sort_kwargs)
    renumbers = options.pop("ignore_index")
    need(node.sort_function is M.sort_values and options.keys() == {"by", "ascending", "na_position"}, "the option sort_function")
    check_keys(rows, keys := listed(options["by"]), KEYS)
    check_stable(dtypes_of(rows.meta[keys]))
    lazy, bounds = each_partition(lambda part: part.sort_values(**options), rows)
    if renumbers:
        return Native(lazy, bounds, Index.RENUMBERED, meta=rows.meta.reset_index(drop=True))
    return rows.with_rows(lazy, bounds=bounds, meta=rows.meta)


@rule("_shuffle", "SortIndexBlockwise", pays=True)
def sort_partitions_by_index(translator: Translator, node: Any) -> Native:
    rows = partitioned(translator, node.frame)
    need(rows.index is Index.SAME, OTHER_INDEX)
    check_stable([rows.meta.index.dtype])
    lazy, bounds = each_partition(lambda part: part.sort_index(), rows)
    return rows.with_rows(lazy, bounds=bounds, meta=rows.meta)


@rule("_reductions", "Chunk Aggregate", pays=True)
def distinct_in_partitions(translator: Translator, node: Any) -> Native:
    need(node.kind is DropDuplicates, "it has no native rule")
    rows, options = partitioned(translator, node.frame), dict(node._kwargs)
    renumbers = options.pop("ignore_index")
    check_keys(rows, rows.lazy._names() if options.get("subset") is None else listed(options["subset"]))
    lazy, bounds = each_partition(lambda part: part.drop_duplicates(**options), rows)
    if renumbers:
        return Native(lazy, bounds, Index.RENUMBERED, meta=rows.meta.reset_index(drop=True))
    return rows.with_rows(lazy, bounds=bounds, meta=rows.meta)
