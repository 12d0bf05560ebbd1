"""The pass in which categorize() finds the distinct values of its columns."""
from __future__ import annotations

from typing import Any

from ... import dataframe as dd
from .._declined import need
from .._dtypes import Categories
from .._translator import Native, Translator, rule, single
from ._rows import check_keys


@rule("_categorical", "GetCategories", pays=True)
def distinct_values(translator: Translator, node: Any) -> Native:
    """Dask sorts the categories of columns afterwards, but not those of an index."""
    rows, labels = translator.rows(node.frame), list(node.operand("columns"))
    need(not node.operand("index"), "it categorizes the index")
    check_keys(rows, labels, "is")
    lazy = rows.lazy.astype({label: "Int64" for label in labels if rows.meta[label].dtype.kind == "i"})
    lazy = dd.concat([lazy[[label]].drop_duplicates() for label in labels])
    return Native(lazy, single(lazy), meta=Categories(rows.meta[labels].dtypes.to_dict()))
