"""merge and join."""
from __future__ import annotations

from typing import Any

from .._declined import need
from .._dtypes import cannot_be_missing, kind_of
from .._translator import Index, Native, Order, Translator, class_of, rule, single
from ._arguments import OTHER_DTYPES, listed, options_of
from ._casts import with_floats
from ._columns import OTHER_INDEX, numbering
from ._order import repeats_order, shows_order
from ._rows import check_keys
from ._shuffles import each_partition, hash_numbers, partitioned, shuffled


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


def merge_partitions(translator: Translator, node: Any, options: dict[str, Any]) -> Native:
    """Joins each partition of one side with the same of the other."""
    sides = [partitioned(translator, node.left), partitioned(translator, node.right)]
    need(not node.right_index, "it aligns the indexes")
    if class_of(node) == "_merge.HashJoinP2P":
        need(not node._filtered, "only some of its partitions are needed")
        sides = [shuffled(side, hash_numbers(side, listed(keys), node.npartitions, side.meta), node.npartitions, False)
                 for side, keys in zip(sides, (node.shuffle_left_on, node.shuffle_right_on), strict=True)]
    need(not any("c" in side.kinds for side in sides), "Dask infers the categories of each partition")
    lazy, bounds = each_partition(lambda left, right: left.merge(right, **options), *sides)
    # Asking whether any is missing would join twice. Converting a partition gives floats where pandas has them.
    exact, meta = exact_columns(lazy, sides[0], node.how), translator.meta()
    return Native(lazy, bounds, Index.RENUMBERED, meta=meta.astype(exact) if exact else meta, is_final=bool(exact))


@rule("_merge", "Merge SemiMerge BlockwiseMerge HashJoinP2P", pays=True)
def merge(translator: Translator, node: Any) -> Native:
    left, right, how = translator.rows(node.left), translator.rows(node.right), node.how
    need(left.ndim == 2 == right.ndim and not node.indicator, "it has a series, or the option indicator")
    need(not node.left_index and (not node.right_index or how in ("inner", "left")), "it aligns the indexes")
    for own, other in zip(key_dtypes(left, node.left_on, False), key_dtypes(right, node.right_on, node.right_index), strict=True):
        need(own == other or own.kind == "i" == other.kind and how in ("inner", "leftsemi"), "its keys differ in dtype")
    if how == "outer" and shows_order(translator, node):
        times = [side.lazy[label] for side, labels in ((left, node.left_on), (right, node.right_on)) for label in listed(labels)
                 if side.meta[label].dtype.kind in "Mm"]
        need(not any(map(translator.has_nulls, times)), "pandas sorts NaT before the other keys")
    options = {"how": how, **options_of(node, "left_on", "right_on", "right_index", "suffixes")}
    if class_of(node) == "_merge.HashJoinP2P" or (
            class_of(node) == "_merge.BlockwiseMerge" and node.left.npartitions == node.right.npartitions > 1):
        return merge_partitions(translator, node, options)
    lazy = left.lazy.merge(right.lazy, **options)

    # Dask joins each partition of the left side if the right has one. Else it shuffles, and leaves the order open.
    is_broadcast = right.is_single and how in ("inner", "left", "leftsemi")
    bounds = single(lazy, left.is_single and right.is_single)
    if bounds is None and is_broadcast and lazy.npartitions == left.lazy.npartitions:
        bounds = left.bounds
    is_open = left.has_open_numbers or right.has_open_numbers or not (is_broadcast or bounds)
    if is_broadcast or bounds:
        order = max(left.order, right.order)
    else:  # a single left partition is joined with each of the right
        order = Order.OTHER if left.is_single and how in ("inner", "right") and right.order is Order.SAME else Order.RANDOM
    if order is Order.RANDOM and not (is_broadcast or bounds) and shows_order(translator, node):
        can_shuffle = not node.right_index and all((side.bounds or not translator.is_optimized) and not side.has_mixed_dtypes
                                                   for side in (left, right))
        if can_shuffle or repeats_order(node) or node.is_broadcast_join:  # its lowered steps give Dask's order
            order = Order.OTHER
    made = left.with_rows(lazy, bounds=bounds, order=order, has_open_numbers=is_open)
    if not node.right_index:
        made.index = numbering(translator, made)

    made.meta = translator.meta()
    exact = exact_columns(lazy, left, how)
    made.meta = made.meta.astype(exact) if exact else made.meta
    return with_floats(translator, made, [label for label in exact if translator.has_nulls(lazy[label])])
