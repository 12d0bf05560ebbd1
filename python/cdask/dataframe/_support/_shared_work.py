"""Finds out from the task graph whether partitions can be computed apart without calling a Python function twice."""
from __future__ import annotations

import ctypes
from typing import Any

from ... import _abi, _tasks
from ..._binding import _errors


def needed_for(graph: Any, task: int) -> set[int]:
    """The task and all that it depends on."""
    found, waiting = {task}, [task]
    while waiting:
        one = _abi.dk_task_id(waiting.pop())
        needed = (_abi.dk_task_id * _abi.dk_graph_needed(graph, one, None, 0))()
        _abi.dk_graph_needed(graph, one, needed, len(needed))
        waiting += (new := {other.id for other in needed} - found)
        found |= new
    return found


def shares_python_tasks(rows: Any, count: int) -> bool:
    """Whether the first `count` partitions of a Python function's results need a Python task that the others need too, as after a
    shuffle or a reduction."""
    if count >= rows.npartitions:
        return False
    parts = [rows.partitions[:count], rows.partitions[count:]]
    graph, keys = _abi.graph_p(), (_abi.dk_task_id * 2)()
    _errors.call(_abi.dk_frame_graph, (_abi.dk_frame * 2)(*(part._frame for part in parts)), 2, ctypes.byref(graph), keys)
    try:
        first = {task for task in needed_for(graph, keys[0].id)
                 if _tasks.is_registered(_abi.dk_graph_function(graph, _abi.dk_task_id(task)))}
        return len(first) > count and not first.isdisjoint(needed_for(graph, keys[1].id))
    finally:
        _abi.dk_graph_free(graph)
