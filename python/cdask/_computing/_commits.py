"""Finds out whether a computation that has failed may have committed a write, which a restart would repeat."""
from __future__ import annotations

import ctypes
import functools
import operator
from collections.abc import Callable
from typing import Any

from .. import _abi, _context, _tasks
from .._binding import _errors
from .._binding._kept_futures import KEPT
from .._binding._lifetime import Lazy
from .._conversion import _native_value, _values


def has_check(value: Any, check: int | bytes) -> bool:
    """Whether an argument of a task is the Call with this id(), or a plan with this packed call."""
    if value.kind in (_abi.DK_KIND_TASK, _abi.DK_KIND_TABLE):
        return False
    thing = _native_value.object_of(value)
    if isinstance(check, int):
        return id(thing) == check
    if value.kind == _abi.DK_KIND_OBJECT and type(thing) is _native_value.NativeValue:
        thing = b"".join(thing.parts())
    return isinstance(thing, bytes) and check in thing


def runs_check(frames: Any, check: int | bytes) -> bool:
    """Whether computing the frames makes the call of Guess.check, which projection pushdown may drop."""
    graph, keys, count = _abi.graph_p(), (_abi.dk_task_id * len(frames))(), ctypes.c_size_t()
    _errors.call(_abi.dk_frame_graph, frames, len(frames), ctypes.byref(graph), keys)
    try:
        return any(has_check(one, check) for task in range(_abi.dk_graph_ntasks(graph))
                   for one in _abi.dk_graph_arguments(graph, _abi.dk_task_id(task), ctypes.byref(count))[:count.value])
    finally:
        _abi.dk_graph_free(graph)


class Discarding(_tasks.Call):
    """A call that waits for its arguments, and converts none."""

    __slots__ = ()
    conversions = id, _values.value_of


def delayed(function: bytes, *arguments: Any) -> Lazy:
    values = [_abi.dk_lazy(one._frame) if isinstance(one, Lazy) else _abi.dk_value_ref(one) for one in arguments]
    return Lazy(_abi.dk_delayed(_context.current(), function, (_abi.dk_value * len(values))(*values), len(values)))


def without_results(graph: Any, arguments: dict[int, list[Any]], wanted: list[int]) -> list[Lazy]:
    """Delayed calls that run the `wanted` tasks. `arguments` has those of all tasks, in their order."""
    made: dict[int, Lazy] = {}
    for task, values in arguments.items():
        made[task] = delayed(_abi.dk_graph_function(graph, _abi.dk_task_id(task)),
                             *(made[one.as_.task] if one.kind == _abi.DK_KIND_TASK else one for one in values))
    call = _native_value.NativeValue(_values.object_value(Discarding(int, ())))
    return [delayed(b"python", call.value, made[task]) for task in wanted]


def commits_wait_for(frames: Any, check: int | bytes, fails: Callable[[list[Lazy]], bool]) -> bool:
    """Whether each commit needs a task that raises the Misfit of Guess.check. If it needs only some of the tasks that can,
    fails() tries these."""
    graph, keys, count = _abi.graph_p(), (_abi.dk_task_id * len(frames))(), ctypes.c_size_t()
    _errors.call(_abi.dk_frame_graph, frames, len(frames), ctypes.byref(graph), keys)
    try:
        order = (_abi.dk_task_id * _abi.dk_graph_ntasks(graph))()
        _errors.call(_abi.dk_graph_order, graph, keys, len(keys), order, ctypes.byref(count))
        tasks = order[:count.value]
        arguments = {task.id: _abi.dk_graph_arguments(graph, task, ctypes.byref(count))[:count.value] for task in tasks}
        checks: list[int] = []
        behind: dict[int, int] = {}  # of each task, a bit for each check that it needs
        of_commits = []
        for task, values in arguments.items():
            needed = functools.reduce(operator.or_, (behind[one.as_.task] for one in values if one.kind == _abi.DK_KIND_TASK), 0)
            if _abi.dk_graph_has_effects(graph, _abi.dk_task_id(task)):
                of_commits.append([one for i, one in enumerate(checks) if needed >> i & 1])
            if _abi.dk_graph_function(graph, _abi.dk_task_id(task)) == KEPT or any(has_check(one, check) for one in values):
                needed |= 1 << len(checks)
                checks.append(task)
            behind[task] = needed
        # Earlier commits come first, so a task after one is tried only if that commit cannot be reached.
        return all(some and (some == checks or fails(without_results(graph, arguments, some))) for some in of_commits)
    finally:
        _abi.dk_graph_free(graph)
