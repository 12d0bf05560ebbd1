"""merge and join."""
from __future__ import annotations

import dataclasses
from typing import Any

from .._declined import need
from .._dtypes import cannot_be_missing, kind_of
from .._translator import Index, Native, Order, Translator, class_of, rule, single
from ._arguments import OTHER_DTYPES, listed, options_of
from ._casts import with_floats
from ._columns import OTHER_INDEX
from ._each_partition import PARTITIONS_MAX, each_partition
from ._numbering import numbered, numbering
from ._order import shows_order
from ._rows import check_keys
from ._shuffles import hash_numbers, partitioned, shuffled

LOGICAL = ("_merge.Merge", "_merge.SemiMerge")


def key_dtypes(side: Native, labels: Any, is_index: bool) -> list[Any]:
    if is_index:
        need(side.index is Index.SAME and side.meta.index.nlevels == 1, OTHER_INDEX)
        need(kind_of(side.meta.index.dtype) in "isM", OTHER_DTYPES)
        return [side.meta.index.dtype]
    check_keys(side, listed(labels), "biufsMm")
    return [side.meta[label].dtype for label in listed(labels)]


def exact_columns(lazy: Any, left: Native, how: str) -> dict[Any, Any]:
    """The dtypes of the integers and bools that are missing in rows without a match."""
    optional = [] if how in ("inner", "leftsemi") else lazy._names()[len(left.meta.columns) if how == "left" else 0:]
    return {label: dtype for label in optional if cannot_be_missing(dtype := lazy[label].dtype)}


def hash_partitioned(side: Native, keys: Any, count: int, announced: Any) -> Native:
    return shuffled(side, hash_numbers(side, listed(keys), count, announced), count, False)


def side_of(translator: Translator, given: Any, lowered: Any) -> Native:
    """An input of a join, after the shuffle that lowering has added."""
    side = partitioned(translator, given)
    if lowered._name == given._name:
        return side
    need(class_of(lowered) == "_shuffle.RearrangeByColumn" and lowered.frame._name == given._name, "it repartitions its input")
    return hash_partitioned(side, lowered.partitioning_index, lowered.npartitions_out, given._meta)


def merge_partitions(translator: Translator, node: Any, options: dict[str, Any]) -> Native:
    """Joins the same pairs of partitions as Dask."""
    def joined(left: Any, right: Any) -> Any:
        return left.merge(right, **options)

    need(not node.right_index, "it aligns the indexes")
    need(not any("c" in partitioned(translator, one).kinds for one in (node.left, node.right)),
         "Dask infers the categories of each partition")
    lowered = node._lower() if class_of(node) in LOGICAL else node
    need(not options_of(lowered, "_partitions"), "only some of its partitions are needed")
    left, right = side_of(translator, node.left, lowered.left), side_of(translator, node.right, lowered.right)
    if class_of(lowered) == "_merge.HashJoinP2P":
        left = hash_partitioned(left, lowered.shuffle_left_on, lowered.npartitions, left.meta)
        right = hash_partitioned(right, lowered.shuffle_right_on, lowered.npartitions, right.meta)
    elif class_of(lowered) == "_merge.BroadcastJoin":
        need(node.how == "inner", "Dask divides each partition by its keys")
        need(lowered.left.npartitions * lowered.right.npartitions <= PARTITIONS_MAX, "it has too many partitions")
        if lowered.broadcast_side == "left":
            lazy, bounds = each_partition(lambda part: each_partition(lambda one: joined(one, part), left)[0], right)
        else:
            lazy, bounds = each_partition(lambda part: each_partition(lambda one: joined(part, one), right)[0], left)
        return Native(lazy, bounds, Index.SAME)  # each pair numbers its rows from 0, and one of Dask's partitions has several
    elif left.is_single:
        return Native(*each_partition(lambda part: joined(left.lazy, part), right), Index.RENUMBERED)
    return Native(*each_partition(joined, left, right), Index.RENUMBERED)


def merge_whole(translator: Translator, node: Any, left: Native, right: Native, options: dict[str, Any]) -> Native:
    """The engine's own join has Dask's order only where Dask joins each left partition with all of the right side."""
    lazy = left.lazy.merge(right.lazy, **options)
    if keeps_partitions(left, right, node.how):
        bounds = single(lazy, left.is_single) or (left.bounds if lazy.npartitions == left.lazy.npartitions else None)
        made = left.with_rows(lazy, bounds=bounds, order=max(left.order, right.order))
    else:
        made = left.with_rows(lazy, bounds=None, order=Order.OTHER)
    if not node.right_index:
        made.index = numbering(translator, made)
    return made


def keeps_partitions(left: Native, right: Native, how: str) -> bool:
    return right.is_single and (left.is_single or how in ("inner", "left", "leftsemi"))


@rule("_merge", "Merge SemiMerge BlockwiseMerge HashJoinP2P BroadcastJoin", pays=True)
def merge(translator: Translator, node: Any) -> Native:
    right, how = translator.rows(node.right), node.how
    left = translator.all_rows(node.left) if how == "left" and right.is_single else translator.rows(node.left)
    need(left.ndim == 2 == right.ndim and not node.indicator, "it has a series, or the option indicator")
    need(not node.left_index and (not node.right_index or how in ("inner", "left")), "it aligns the indexes")
    for own, other in zip(key_dtypes(left, node.left_on, False), key_dtypes(right, node.right_on, node.right_index), strict=True):
        need(own == other or own.kind == "i" == other.kind and how in ("inner", "leftsemi"), "its keys differ in dtype")
    need(not left.has_gaps or not any(cannot_be_missing(left.meta[label].dtype) and translator.has_nulls(left.lazy[label])
                                      for label in listed(node.left_on)), "its keys are floats in some partitions")
    is_ordered = class_of(node) not in LOGICAL or translator.is_optimized and shows_order(translator, node)
    if how == "outer" and is_ordered:
        times = [side.lazy[label] for side, labels in ((left, node.left_on), (right, node.right_on)) for label in listed(labels)
                 if side.meta[label].dtype.kind in "Mm"]
        need(not any(map(translator.has_nulls, times)), "pandas sorts NaT before the other keys")
    options = {"how": how, **options_of(node, "left_on", "right_on", "right_index", "suffixes")}
    if by_partitions := is_ordered and not keeps_partitions(left, right, how):
        made = merge_partitions(translator, node, options)
    else:
        made = merge_whole(translator, node, left, right, options)
    if how == "outer" and not is_ordered:
        made.order, made.index = Order.OTHER, Index.OTHER
    made = numbered(translator, node, made)

    exact, meta = exact_columns(made.lazy, left, how), translator.meta()
    made.meta = meta.astype(exact) if exact else meta
    if class_of(node) not in LOGICAL and (by_partitions or left.has_gaps):
        # Asking whether any is missing would join twice. Converting a partition gives floats where pandas has them.
        return dataclasses.replace(made, has_gaps=bool(exact))
    gaps = [label for label in exact if translator.has_nulls(made.lazy[label])]
    if gaps and class_of(node) not in LOGICAL and not made.is_single:
        return dataclasses.replace(made, has_gaps=True)
    return with_floats(translator, made, gaps)
