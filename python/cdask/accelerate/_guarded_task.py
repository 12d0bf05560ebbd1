"""The task that _guarded.py makes. A worker can run it without importing cdask's dataframes, which takes half a second."""
from __future__ import annotations

import time
from typing import Any

import dask.core

from .. import _abi
from .._conversion._arrow import taken_pandas
from .._on_dask._dask_memory import keep_warm
from .._serializing import _pickling
from ._declined import reason_of
from ._dtypes import finished
from ._task_declines import note_decline


def converted(pieces: list[Any], schema: bytes, restore: Any, meta: Any, renumbers: bool, *rest: Any) -> Any:
    """A single piece is removed from the list. So pandas gets its buffers without a copy, unless another leaf shares them."""
    if len(pieces) == 1:
        table = _abi.dk_table_ref(pieces[0].value.as_.table)
        pieces.clear()
        part = taken_pandas(table)
        return finished(restore(part) if restore else part, meta, renumbers, *rest)
    rows = _pickling.unpickled(schema).of([one.value for one in pieces])
    return finished((rows.reset_index(drop=True) if renumbers else rows).compute(scheduler="sync"), meta, renumbers, *rest)


def native_parts(tasks: dict[Any, Any], leaves: list[list[Any]], doubts: list[Any], shapes: bytes) -> list[Any] | int:
    """Or else the position of the first doubt that is true."""
    found, *tables = map(list, dask.core.get(tasks, [doubts, *leaves]))
    if true := [table for one in found if _abi.dk_table_nrows(table := one.value.as_.table)]:
        return min(int(taken_pandas(_abi.dk_table_ref(table)).to_numpy().min()) for table in true)
    return [converted(pieces, *shape) for pieces, shape in zip(tables, _pickling.unpickled(shapes), strict=True)]


def run(native: tuple[Any, ...], tasks: dict[Any, Any], keys: list[Any], log: str | None) -> Any:
    """The partition of one leaf, or a sequence of them."""
    keep_warm()
    start = time.perf_counter()
    parts: Any
    try:
        parts = native_parts(*native)
    except Exception as problem:
        parts = reason_of(problem)
    if type(parts) is not list:
        note_decline(log, (parts, time.perf_counter() - start))
        parts = dask.core.get(tasks, keys)
    return parts if len(keys) > 1 else parts[0]
