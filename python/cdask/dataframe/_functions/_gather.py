"""Calls that get all rows in one task."""
from __future__ import annotations

import ctypes
from collections.abc import Callable
from typing import Any

import pandas as pd

from ... import _abi, _tasks
from ..._binding._warnings import advise
from ..._conversion import _arrow
from ..._conversion._pandas_schema import PandasSchema
from ...delayed import collect, delayed
from .._expression._kinds import RowsBase
from .._support._mixed import Mixed
from ._meta import as_meta


def tell_of_gathering(name: str, rows: Any) -> None:
    if rows.npartitions > 1:
        advise(f"{name}() with these types or arguments is computed by pandas with all rows in one task, so they must fit into "
               "its memory. Call repartition(npartitions=1) first to silence this message")


def gathered(name: str, rows: Any) -> Any:
    """The rows in one partition, for pandas' method `name`. The user is told."""
    tell_of_gathering(name, rows)
    return rows.repartition(npartitions=1)


def whole(lazy: Any, npartitions: int) -> Any:
    """All rows of `lazy` in each of `npartitions` partitions. They are joined once."""
    joined = type(lazy)(_abi.dk_repartition(lazy._frame, 1))
    return type(lazy)(_abi.dk_partitions(joined._frame, (ctypes.c_int32 * npartitions)(), npartitions))


def with_rows_replaced(arguments: Any, replacement: Callable[[Any], Any]) -> Any:
    """The arguments with replacement(rows) for each lazy series or frame among them, at any depth."""
    lazies: list[Any] = []
    collected = collect(arguments, lazies, lambda one: isinstance(one, RowsBase))
    return _tasks.filled(collected, [replacement(one) for one in lazies]) if lazies else arguments


def in_one_partition(arguments: Any) -> Any:
    """map_partitions() would call a function once for each partition of a lazy argument."""
    return with_rows_replaced(arguments, lambda rows: rows.repartition(npartitions=1) if rows.npartitions > 1 else rows)


def with_all_rows(function: Callable, rows: Any, *args: Any, **kwargs: Any) -> Any:
    """function(rows, ...), called once with all rows. If a column of the result would have values of several types, the result
    is a delayed object, which is computed to a pandas object, too."""
    whole = rows.repartition(npartitions=1)
    return called_once(function, whole, args, kwargs, function(rows._example(), *args, **kwargs))


def called_once(function: Callable, whole: Any, args: tuple, kwargs: dict[str, Any], example: Any) -> Any:
    """The same for rows in one partition. `example` is the result for dummy rows."""
    args, kwargs = in_one_partition((args, kwargs))
    try:
        meta = as_meta(example)
        _abi.dk_table_unref(_arrow.table(PandasSchema.of_example(meta, {}).encode(meta)))
    except TypeError:
        made = delayed(function)(whole, *args, **kwargs)
        return Mixed(made, example) if isinstance(example, (pd.DataFrame, pd.Series)) else made
    return whole.map_partitions(function, *args, meta=example, **kwargs)
