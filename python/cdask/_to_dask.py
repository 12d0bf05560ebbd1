"""The library's task graphs as graphs of Dask's, and Dask's client as a scheduler of the library.

A scheduler of Dask's unpickles every task and may not have cdask. So the tasks consist of builtins and Dask's own classes.
"""
from __future__ import annotations

import collections
import ctypes
import functools
import os
import uuid
import weakref
from collections.abc import Callable, Sequence
from typing import Any

import toolz
from dask._task_spec import Task, TaskRef
from dask.highlevelgraph import HighLevelGraph, MaterializedLayer

from . import _abi, _context, _errors, _native_value, _tasks
from ._dask_fusion import PICK, Outline, find_inlined
from ._dask_recovery import register_by_dask_client
from ._dask_worker import BUILD
from ._native_value import NativeValue

KEPT = "cluster.result"  # the function of tasks that stand for persisted results
SLICE = "frame.slice_shards"  # too many for a layer each
ENTRY = Task(None, eval, _abi.dk_python_entry().decode())
SALT = os.urandom(8).hex()  # delayed calls are numbered in each process, and processes may share a cluster


def entered(key: Any, verb: str, *arguments: Any) -> Task:
    """A task that calls a function of _dask_worker."""
    return Task(key, toolz.apply, ENTRY, BUILD, verb, *arguments)


def finisher(description: bytes) -> Callable[[Any], Any]:
    """A function from the partitions of a collection to its result."""
    return toolz.compose(entered(None, "finish", description, TaskRef("parts")), functools.partial(dict.fromkeys, ["parts"]))


class Constants(NativeValue):
    """The arguments of a task. They are packed only if the task leaves this process."""

    __slots__ = ()

    def __reduce_ex__(self, protocol: Any) -> Any:
        return tuple, ([bytes(part) for part in self.parts()],)

    def __dask_tokenize__(self) -> str:
        return "cdask-constants"  # the task's key identifies them


class FutureRef(TaskRef):
    """A future of cdask's client in a graph of Dask's. Dask's optimizers keep only its key, so `alive` finds it again."""

    __slots__ = ("future", "__weakref__")
    future: Any
    alive: weakref.WeakValueDictionary[Any, FutureRef] = weakref.WeakValueDictionary()

    @classmethod
    def of(cls, future: Any) -> FutureRef:
        made = cls(future.key)
        made.future = future
        return cls.alive.setdefault(future.key, made)

    def __reduce__(self) -> Any:
        return FutureRef.of, (self.future,)


def kept_future(value: Any) -> Any:
    """The future of either package that stands for a persisted result."""
    kept = _native_value.object_of(value)
    if not isinstance(kept, NativeValue):
        return kept
    from .distributed.futures_of import future_of_value
    return FutureRef.of(future_of_value(value))


def annotations_of(graph: Any, task: Any) -> dict[str, Any]:
    found = _abi.dk_graph_annotations(graph, task)
    if not found:
        return {}
    asked = found[0]
    wishes = {"priority": asked.priority, "retries": asked.retries, "allow_other_workers": asked.allow_other_workers,
              "workers": [name.decode() for name in asked.workers[:asked.nworkers]],
              "resources": {asked.resources[i].decode(): asked.amounts[i] for i in range(asked.nresources)}}
    return {name: wish for name, wish in wishes.items() if wish}


class Step:
    """A task of the library."""

    def __init__(self, graph: Any, task: Any) -> None:
        named = _abi.dk_graph_key(graph, task)
        self.name, self.index = named.name.decode(errors="replace"), 0 if named.index == _abi.DK_NO_INDEX else named.index
        self.identity = self.name, self.index
        self.function = _tasks.sent_name(_abi.dk_graph_function(graph, task)).decode()
        self.constants, self.inputs = _native_value.arguments_of(graph, task, Constants)
        self.annotations = annotations_of(graph, task)
        nargs = len(self.constants.items()) if self.function == PICK else 0
        self.outline = Outline(self.function, nargs, tuple(self.inputs.values()), bool(self.annotations))
        self.is_trivial = self.outline.is_pick

    def take_name(self, inside: Sequence[Step]) -> None:
        """A fused chain has the name of its first task that does any work."""
        if len(inside) == 1 and not inside[0].is_trivial:
            self.name, self.index, self.is_trivial = inside[0].name, inside[0].index, False


class DaskGraph:
    """The tasks that `wanted` need, as a graph of Dask's. It does not need the library's graph afterwards."""

    def __init__(self, graph: Any, wanted: Any, nwanted: int, suffix: str) -> None:
        _native_value.register_with_dask()
        self.suffix = suffix
        self.tasks: dict[Any, Any] = {}
        self.annotations: dict[Any, dict[str, Any]] = {}
        self.priorities: collections.defaultdict[Any, int] = collections.defaultdict(int)  # of slices
        self.key_of: dict[int, Any] = {}
        order, count = (_abi.dk_task_id * _abi.dk_graph_ntasks(graph))(), ctypes.c_size_t()
        _errors.call(_abi.dk_graph_order, graph, wanted, nwanted, order, ctypes.byref(count))
        steps = {task.id: Step(graph, task) for task in order[:count.value]}
        inlined = find_inlined({id: step.outline for id, step in steps.items()}, {wanted[i].id for i in range(nwanted)})
        for id, step in steps.items():
            step.take_name([steps[one] for one in step.inputs.values() if one in inlined])
            self.key_of[id] = self.add(step, inlined)
        self.keys = [self.key_of[wanted[i].id] for i in range(nwanted)]

    def add(self, step: Step, inlined: set[int]) -> Any:
        """Returns the task's key. It includes those of the dependencies, since plans may compute a result in several ways."""
        if step.function == KEPT:
            return self.add_kept(kept_future(step.constants.items()[0]), is_partition=step.name != KEPT)
        needed = tuple((self.key_of[one], one in inlined) for one in step.inputs.values())
        key = (f"{step.name}-{self.suffix}", step.index, hash((step.identity, needed)) % 2**48)
        inputs = [self.tasks.pop(one) if is_inlined else TaskRef(one) for one, is_inlined in needed]
        self.tasks[key] = entered(key, "run_function", step.function, step.constants, tuple(step.inputs), *inputs)
        if step.function == SLICE:
            self.priorities[key] = step.annotations["priority"]
        elif step.annotations:
            self.annotations[key] = step.annotations
        return key

    def add_kept(self, future: TaskRef, is_partition: bool) -> Any:
        self.tasks[future.key] = future
        if not is_partition or not isinstance(future, FutureRef):
            return future.key
        key = (f"persisted-{self.suffix}", 0, hash(future.key) % 2**48)
        self.tasks[key] = entered(key, "as_table", TaskRef(future.key))
        return key

    @functools.cached_property
    def layers(self) -> HighLevelGraph:
        """Dask annotates layers, so annotated graphs have a layer for each task."""
        shared = {"priority": self.priorities.__getitem__} if self.priorities else None
        if not self.annotations:
            name = f"cdask-{uuid.uuid4().hex}"
            return HighLevelGraph({name: MaterializedLayer(self.tasks, shared)}, {name: set()})
        return HighLevelGraph(
            {str(key): MaterializedLayer({key: task}, self.annotations.get(key, shared)) for key, task in self.tasks.items()},
            {str(key): set(map(str, getattr(task, "dependencies", ()))) for key, task in self.tasks.items()})


def workers_of(client: Any) -> list[dict[str, Any]]:
    """What the scheduler of a client of either package says of its workers. In an event loop it cannot be asked."""
    if client is None or client.asynchronous:
        return []
    return list(client.scheduler_info(n_workers=-1)["workers"].values())


class ExternalGet:
    """Makes `options`, a dk_compute_options, plan for a cluster and call run(graph), which returns the wanted results."""

    def __init__(self, options: Any, run: Callable[[DaskGraph], Sequence[Any]], client: Any, suffix: str = SALT) -> None:
        self.problems: list[BaseException] = []
        problems = self.problems

        @_abi.dk_get
        def get(context: Any, graph: Any, keys: Any, nkeys: int, unused: Any, results: Any, error: Any) -> int:
            problems.clear()  # the library plans again if a message tells it the real size of a join
            try:
                for i, result in enumerate(run(DaskGraph(graph, keys, nkeys, suffix))):
                    results[i] = _native_value.value_of(result)
                return _abi.DK_OK
            except BaseException as problem:  # also Ctrl-C, which cannot pass through the library
                problems.append(problem)
                if error:
                    error[0].message = str(problem).encode(errors="replace")[:_abi.DK_ERROR_MESSAGE_MAX - 1]
                return _abi.DK_ECANCELED

        workers = workers_of(client)
        self.scheduler = _abi.dk_external_scheduler(
            get, (ctypes.c_int32 * len(workers))(*(worker["nthreads"] for worker in workers)),
            (ctypes.c_int64 * len(workers))(*(int(worker.get("memory_limit") or 0) for worker in workers)), len(workers))
        options.scheduler, options.get, options.run.caller = None, _abi.dk_get_external, ctypes.addressof(self.scheduler)

    def check(self) -> None:
        """Raises the exception of `run`."""
        if self.problems:
            raise self.problems.pop()


def on_client(options: Any, client: Any, wishes: dict[str, Any], persists: bool) -> ExternalGet:
    """Computes on the cluster of a client of Dask's. Persisted results of equal work are shared, as on cdask's clusters."""
    def run(graph: DaskGraph) -> Sequence[Any]:
        for future in graph.tasks.values():
            if isinstance(future, FutureRef) and future.future.client.address != client.scheduler.address:
                raise ValueError(f"{future.key} was persisted on the cluster at {future.future.client.address}: compute it there")
        graph.priorities.default_factory = functools.partial(int, wishes.get("priority") or 0)
        if (registering := register_by_dask_client(client)) is not None and not client.asynchronous:
            registering.result()
        return client.get(graph.layers, graph.keys, sync=not persists, **{name: wish for name, wish in wishes.items() if wish})
    return ExternalGet(options, run, client, SALT if persists else uuid.uuid4().hex)


def partition_graph(frame: Any, client: Any) -> DaskGraph:
    """The graph whose keys are the partitions of a frame, or the result of a delayed call. `client` will probably run it."""
    found: list[DaskGraph] = []

    def keep(graph: DaskGraph) -> Sequence[Any]:
        found.append(graph)
        return [None] * len(graph.keys)

    _context.settle_memory()  # the plan depends on both
    _context.settle_optimizer()
    error, kept = _abi.dk_error(), (_abi.dk_frame * 1)()
    options = _abi.dk_compute_options(error=ctypes.pointer(error))
    get = ExternalGet(options, keep, client)
    status = _abi.dk_persist((_abi.dk_frame * 1)(frame), 1, ctypes.byref(options), kept)
    get.check()
    _errors.check(status, error)
    _abi.dk_forget(kept[0])
    return found.pop()
