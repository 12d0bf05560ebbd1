"""read_parquet, of the files that Dask has listed."""
from __future__ import annotations

import dataclasses
import itertools
from typing import Any

import pandas as pd
import pyarrow as pa
from dask.dataframe.dask_expr._expr import Blockwise

from ... import dataframe as dd
from .._declined import need
from .._dtypes import cannot_be_missing, check_source, dtypes_of
from .._translator import Index, Native, Translator, class_of, rule
from ._arguments import need_defaults
from ._casts import with_floats
from ._files import located, selected

PLAIN_FILTERS = {"=", "==", "<", "<=", ">", ">=", "in"}  # the others treat missing values otherwise in Dask


def partitioning_of(info: dict[str, Any]) -> Any:
    """The Hive keys have the types that pyarrow has given them. It takes numbers beyond int32 for strings, and 01 for 1."""
    fields = [info["ds"].schema.field(one.name) for one in info["partitions"] or ()]
    types = {one.name: pa.dictionary(pa.int32(), one.type) if one.type == pa.string() else one.type for one in fields}
    return {"flavor": "hive", "schema": pa.schema(types)} if fields else None


def is_only_looked_at(translator: Translator, source: Any) -> bool:
    """Whether head() or tail() takes some of its partitions. Dask selects them when it lowers the expression."""
    def is_last(node: Any) -> bool:
        return not isinstance(node, Blockwise)

    return source.npartitions > 1 and all(class_of(one) in ("_expr.Head", "_expr.Tail")
                                          for one in translator.downstream(source, is_last) if is_last(one))


@rule("io.parquet", "ReadParquetFSSpec", pays=True)
def read_parquet(translator: Translator, node: Any) -> Native:
    need(not is_only_looked_at(translator, translator.node), "")  # for which the footers of all files would be read in vain
    meta, info, filters = node._meta, node._dataset_info, node.filters
    check_source(meta)
    need(node.engine.__module__ == "dask.dataframe.io.parquet.arrow", "the option engine")
    need_defaults(node.kwargs, dtype_backend=None, dataset={"partitioning": "hive"})
    need(all(isinstance(part, dict) for part in node._plan["parts"]), "it has no rows, or aggregates files")
    groups = [filters] if filters and isinstance(filters[0][0], str) else filters or ()
    need(all(how in PLAIN_FILTERS for group in groups for _, how, _ in group), "such filters keep missing values in Dask")
    pieces = [node._plan["parts"][i]["piece"] for i in node._partitions]
    paths = [path for path, _ in itertools.groupby(piece[0] for piece in pieces)]
    has_whole_files = all(piece[1] in (None, [None]) for piece in pieces)
    need(has_whole_files or not node._filtered, "it reads some row groups of a file")
    urls, options = located(info["fs"], paths)
    # Named columns whose types conflict are refused now, so that Dask reads them.
    lazy = selected(dd.read_parquet(urls, list(node.columns) or None, filters, index=node.operand("index"),
                                    split_row_groups=not has_whole_files, dataset={"partitioning": partitioning_of(info)},
                                    **options), meta)
    dtypes = dict(zip(lazy._names(), dtypes_of(meta), strict=True))
    if keys := {label: dtype for label, dtype in dtypes.items() if isinstance(dtype, pd.CategoricalDtype)}:
        lazy = lazy.astype(keys if lazy.ndim == 2 else meta.dtype)
    bounds = (0, *itertools.accumulate(len(piece[1] or [None]) for piece in pieces))
    has_partitions = lazy.npartitions == bounds[-1] and (has_whole_files or not filters)
    has_partitions &= translator.is_optimized or len(pieces) == 1  # Dask's optimizer merges files
    has_index = (any(name in info["schema"].names for name in info["index"] or ())  # else pyarrow numbers the rows that it reads
                 or has_whole_files and not filters and node.operand("index") is None and not info["partitions"])
    made = Native(lazy, bounds if has_partitions else None, Index.SAME if has_index else Index.OTHER, meta=meta)
    need(lazy.index.name == meta.index.name, "cdask would give another index")
    exact = [label for label, dtype in dtypes.items() if cannot_be_missing(dtype)]
    return with_floats(translator, made,
                       [label for label in exact if translator.has_nulls(lazy[label] if lazy.ndim == 2 else lazy)])


@rule("io.io", "FusedIO", pays=True)
def fused_files(translator: Translator, node: Any) -> Native:
    need(class_of(inner := node.operands[0]) == "io.parquet.ReadParquetFSSpec", "it has no native rule")
    made = read_parquet(translator, inner)
    firsts = (0, *itertools.accumulate(map(len, node._fusion_buckets)))
    return dataclasses.replace(made, bounds=made.bounds and tuple(made.bounds[i] for i in firsts))
