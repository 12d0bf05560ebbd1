"""Delayed calls that a task computes by itself, wherever it runs. Pickling a Delayed would compute it in the client."""
from __future__ import annotations

import ctypes
import functools
import pickle
from typing import Any

from .. import _abi, _context, _tasks
from .._binding import _errors
from .._binding._lifetime import Handle
from .._conversion import _native_value
from .._serializing import _pickling
from ..delayed import Delayed

Step = tuple[bytes, _native_value.NativeValue, dict[int, int]]  # function, arguments, and the earlier steps at their positions


def step_of(graph: Any, task: Any, numbers: dict[int, int]) -> Step:
    constants, inputs = _native_value.arguments_of(graph, task)
    return _tasks.sent_name(_abi.dk_graph_function(graph, task)), constants, {i: numbers[one] for i, one in inputs.items()}


def steps_of(lazy: Any) -> list[Step]:
    """The tasks of a delayed call or a dataframe, each after those that it needs."""
    graph, key, count = _abi.graph_p(), (_abi.dk_task_id * 1)(), ctypes.c_size_t()
    _errors.call(_abi.dk_frame_graph, (_abi.dk_frame * 1)(lazy._frame), 1, ctypes.byref(graph), key)
    try:
        order = (_abi.dk_task_id * _abi.dk_graph_ntasks(graph))()
        _errors.call(_abi.dk_graph_order, graph, key, 1, order, ctypes.byref(count))
        numbers = {task.id: i for i, task in enumerate(order[:count.value])}
        return [step_of(graph, task, numbers) for task in order[:count.value]]
    finally:
        _abi.dk_graph_free(graph)


def delayed_of(steps: list[Step]) -> Delayed:
    made: list[Handle] = []
    for function, constants, inputs in steps:
        arguments = [_abi.dk_lazy(made[inputs[i]].frame) if i in inputs else _abi.dk_value_ref(value)
                     for i, value in enumerate(constants.items())]
        frame = _abi.dk_delayed(_context.current(), function, (_abi.dk_value * len(arguments))(*arguments), len(arguments))
        if len(made) == len(steps) - 1:
            return Delayed(frame, function.decode())
        made.append(Handle(frame))
    raise ValueError("a delayed call has at least one task")


class Portable:
    """Holds a Delayed. Its pickle has the tasks, and is unpacked only if it is computed."""

    def __init__(self, lazy: Delayed | bytes) -> None:
        self.lazy = lazy

    def compute(self) -> Any:
        lazy = delayed_of(_pickling.unpickled(self.lazy)) if isinstance(self.lazy, bytes) else self.lazy
        return lazy.compute(scheduler="sync")

    @functools.cached_property
    def pickled(self) -> bytes | Delayed:
        """Results on a cluster are no tasks: a call that needs some is pickled as any Delayed."""
        if isinstance(self.lazy, bytes):
            return self.lazy
        steps = steps_of(self.lazy)
        return self.lazy if any(function == b"cluster.result" for function, _, _ in steps) else pickle.dumps(steps)

    def __reduce__(self) -> Any:
        return Portable, (self.pickled,)
