"""merge and join."""
from __future__ import annotations

from typing import Any

from .._declined import need
from .._dtypes import cannot_be_missing, kind_of
from .._translator import Index, Native, Order, Translator, rule, single
from ._arguments import OTHER_DTYPES, listed, options_of
from ._casts import with_floats
from ._columns import OTHER_INDEX, numbering
from ._rows import check_keys


def key_dtypes(side: Native, labels: Any, is_index: bool) -> list[Any]:
    if is_index:
        need(side.index is Index.SAME and side.meta.index.nlevels == 1, OTHER_INDEX)
        need(kind_of(side.meta.index.dtype) in "isM", OTHER_DTYPES)
        return [side.meta.index.dtype]
    check_keys(side, listed(labels), "biufsMm")
    return [side.meta[label].dtype for label in listed(labels)]


@rule("_merge", "Merge SemiMerge BlockwiseMerge", pays=True)
def merge(translator: Translator, node: Any) -> Native:
    left, right, how = translator.rows(node.left), translator.rows(node.right), node.how
    need(left.ndim == 2 == right.ndim and not node.indicator, "it has a series, or the option indicator")
    need(not node.left_index and (not node.right_index or how in ("inner", "left")), "it aligns the indexes")
    for own, other in zip(key_dtypes(left, node.left_on, False), key_dtypes(right, node.right_on, node.right_index), strict=True):
        need(own == other or own.kind == "i" == other.kind and how in ("inner", "leftsemi"), "its keys differ in dtype")
    lazy = left.lazy.merge(right.lazy, how=how, **options_of(node, "left_on", "right_on", "right_index", "suffixes"))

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
    made = left.with_rows(lazy, bounds=bounds, order=order, has_open_numbers=is_open)
    if not node.right_index:
        made.index = numbering(translator, made)

    made.meta = translator.meta()
    if how in ("inner", "leftsemi"):
        return made
    optional = lazy._names()[len(left.meta.columns) if how == "left" else 0:]
    exact = {label: dtype for label in optional if cannot_be_missing(dtype := lazy[label].dtype)}
    made.meta = made.meta.astype(exact) if exact else made.meta
    return with_floats(translator, made, [label for label in exact if translator.has_nulls(lazy[label])])
