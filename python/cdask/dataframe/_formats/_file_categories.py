"""Gives the ordered categories of several Parquet or Arrow files one order. Each file has its own list of them."""
from __future__ import annotations

import ctypes
import graphlib
import itertools
import operator
from collections.abc import Callable
from typing import Any

import pandas as pd
import pyarrow as pa

from ... import _abi, _context
from ..._binding import _errors
from ..._binding._warnings import Told, advise
from ..._conversion import _arrow
from .._calls._arguments import name_list
from .._expression._index_levels import with_labels
from .._expression._kinds import new_frame

# The first rows of a file with those of these columns that it has; None: it has no rows.
ReadFirst = Callable[[str, list[str]], pa.RecordBatch | None]


def first_row(function: Any, options: Any, path: str, names: list[str]) -> pa.RecordBatch | None:
    """The first row of those of these columns that the file has. It comes with their dictionaries."""
    table, told, error = _abi.table_p(), Told(), _abi.dk_error()
    here = _abi.dk_compute_options(scheduler=b"sync", error=ctypes.pointer(error))
    with told:
        rows = new_frame(function(_context.current(), name_list(path), ctypes.byref(options)))
        rows = rows[[name for name, dtype in zip(rows._names(), rows._types()) if name in names and dtype == "category"]]
        _errors.check(_abi.dk_head(rows._frame, 1, ctypes.byref(here), ctypes.byref(table)), error)
        told.texts.clear()  # the dataset's own read has the same warnings
    try:
        batch = _arrow.batch_of(table)
    finally:
        _abi.dk_table_unref(table)
    return batch if batch.num_rows else None


def first_parquet_row(path: str, names: list[str]) -> pa.RecordBatch | None:
    options = _abi.dk_parquet_options(index_off=True, keys_off=True, blocksize=-1, logical_types=True)
    return first_row(_abi.dk_read_parquet, options, path, names)


def first_arrow_row(path: str, names: list[str]) -> pa.RecordBatch | None:
    return first_row(_abi.dk_read_arrow, _abi.dk_arrow_options(index_off=True, blocksize=-1), path, names)


def one_order(orders: list[tuple[Any, ...]]) -> list[Any] | None:
    """The only order of all categories that agrees with each of `orders`; None: there is none, or there are several."""
    sorter: graphlib.TopologicalSorter = graphlib.TopologicalSorter(dict.fromkeys(itertools.chain(*orders), ()))
    for order in orders:
        for earlier, later in itertools.pairwise(order):
            sorter.add(later, earlier)
    try:
        merged = list(sorter.static_order())
    except graphlib.CycleError:
        return None
    neighbours = {pair for order in orders for pair in itertools.pairwise(order)}
    return merged if neighbours.issuperset(itertools.pairwise(merged)) else None


def common_dtype(name: str, batches: dict[str, pa.RecordBatch]) -> pd.CategoricalDtype | None:
    """The dtype of a column in all files; None: they agree."""
    paths: dict[tuple[tuple[Any, ...], bool], str] = {}
    for path, batch in batches.items():
        if name in batch.schema.names and pa.types.is_dictionary((column := batch.column(name)).type) and len(column.dictionary):
            paths.setdefault((tuple(column.dictionary.to_pandas()), column.type.ordered), path)
    if len(paths) < 2:
        return None
    orders = [categories for categories, _ in paths]
    merged = one_order(orders) if all(is_ordered for _, is_ordered in paths) else None
    if merged is not None:
        return pd.CategoricalDtype(merged, ordered=True)
    advise(f"the categories of column {name!r} have no consistent order in {' and '.join(list(paths.values())[:3])}, and are "
           "read as unordered: give them an order with astype(pd.CategoricalDtype([...], ordered=True))")
    return pd.CategoricalDtype(list(dict.fromkeys(itertools.chain(*orders))))


def with_one_order(rows: Any, schema: pa.Schema, index: list[str], files: list[str], read_first: ReadFirst) -> Any:
    """`rows` of `files`, with the same categories in all partitions where they are ordered."""
    if len(files) < 2 or not any(map(pa.types.is_dictionary, schema.types)):
        return rows
    types = {**dict.fromkeys(index[:1], rows._index_type), **dict(zip(rows._names(), rows._types()))}
    names = [field.name for field in schema
             if pa.types.is_dictionary(field.type) and field.type.ordered and types.get(field.name) == "category"]
    if not names:
        return rows
    batches = {path: batch for path in files if (batch := read_first(path, names)) is not None}
    dtypes = {name: dtype for name in names if (dtype := common_dtype(name, batches)) is not None}
    if index and index[0] in dtypes and index[0] not in rows.columns:
        rows = with_labels(rows, operator.methodcaller("astype", dtypes.pop(index[0])))
    return rows.astype(dtypes) if dtypes else rows
