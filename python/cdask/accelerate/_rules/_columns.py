"""Steps that select, name and add columns, or change the index."""
from __future__ import annotations

from typing import Any

from .._declined import need
from .._dtypes import kind_of
from .._translator import Index, Native, Translator, class_of, rule
from ._arguments import operand
from ._files import selected
from ._numbering import numbered, numbering

OTHER_INDEX = "only Dask's tasks give the index of its input"


@rule("_expr", "Projection Drop")
def select(translator: Translator, node: Any) -> Native:
    rows = translator.all_rows(node.frame)
    need(rows.ndim == 2, "it selects rows of a series")
    return rows.with_columns(selected(rows.lazy, node._meta))


@rule("_expr", "RenameFrame ColumnsSetter AddPrefix AddSuffix")
def rename(translator: Translator, node: Any) -> Native:
    rows = translator.all_rows(node.frame)
    lazy = rows.lazy.copy()
    lazy.columns = translator.meta().columns
    return rows.with_columns(lazy)


@rule("_expr", "RenameSeries ClearDivisions _DeepCopy")
def same_values(translator: Translator, node: Any) -> Native:
    """The translator gives a series the name of `meta`."""
    need(all(isinstance(one, (str, int, type(None))) for one in node.operands[1:]), "it changes the index")
    rows = translator.rows(node.frame)
    return rows.with_columns(rows.lazy)


@rule("_expr", "RenameAxis")
def rename_axis(translator: Translator, node: Any) -> Native:
    rows = translator.rows(node.frame)
    return rows.with_columns(rows.lazy.rename_axis(list(translator.meta().index.names)))


@rule("_expr", "ToFrame")
def to_frame(translator: Translator, node: Any) -> Native:
    rows = translator.of(node.frame)
    return rows.with_columns(rows.lazy.to_frame(translator.meta().columns[0]))


@rule("_expr", "Assign")
def assign(translator: Translator, node: Any) -> Native:
    rows = translator.all_rows(node.frame)
    lazy = rows.lazy.copy()
    for label, value in zip(node.keys, node.vals, strict=True):
        need(not getattr(value, "ndim", 0) or translator.rows(value).ndim == 1, "it assigns a dataframe")
        lazy[label] = operand(translator, rows, value)[0]
    return rows.with_columns(lazy)


@rule("_expr", "Index")
def index_alone(translator: Translator, node: Any) -> Native:
    """It has to come in the order in which the columns would."""
    rows, consumers = translator.rows(node.frame), translator.consumers[node._name]
    while len(consumers) == 1 and class_of(consumers[0]) == "_repartition.Repartition":
        consumers = translator.consumers[consumers[0]._name]
    need(all(one is None for one in consumers), "steps of an index are not translated")
    return rows.with_rows(rows.lazy.index, meta=rows.meta.index)


@rule("_expr", "ResetIndex")
def reset_index(translator: Translator, node: Any) -> Native:
    rows = translator.all_rows(node.frame)
    need(node.drop or rows.index is Index.SAME, OTHER_INDEX)
    index = numbering(translator, rows)
    if index is Index.SAME or not node.drop and rows.meta.index.nlevels > 1:
        return numbered(translator, node, rows.with_columns(rows.lazy.reset_index(**node._kwargs), index=index))
    # Numbering across partitions would make each wait for those before.
    lazy, meta = rows.lazy, translator.meta()
    if not node.drop:
        lazy = lazy.copy() if lazy.ndim == 2 else lazy.to_frame(meta.columns[1])
        lazy[meta.columns[0]] = lazy.index.to_series()
        lazy = selected(lazy, meta)
    is_named = any(name is not None for name in rows.meta.index.names)
    lazy = lazy.rename_axis([None] * rows.meta.index.nlevels) if is_named else lazy
    return numbered(translator, node, rows.with_columns(lazy, index=index, meta=meta))


def with_index(rows: Native, lazy: Any, label: Any, drop: bool) -> Any:
    need(isinstance(label, (str, int)) and kind_of(rows.lazy[label]._types()[0]) in "iufsMm", "the index is no plain column")
    return lazy.set_index(label, drop=drop, sort=False)


@rule("_shuffle", "SetIndexBlockwise")
def set_index_in_place(translator: Translator, node: Any) -> Native:
    rows = translator.rows(node.frame)
    need(not node.append, "the option append")
    return rows.with_columns(with_index(rows, rows.lazy, node.other, node.drop), index=Index.SAME)
