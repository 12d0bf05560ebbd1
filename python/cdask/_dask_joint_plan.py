"""One plan for the collections that Dask computes in one call. Plans made apart would each run the functions that they share, and
a function that does not repeat its rows would give them different data."""
from __future__ import annotations

import copy
import ctypes
from collections.abc import Sequence
from typing import Any

from . import _abi, _context, _errors
from ._to_dask import KEPT, DaskGraph, ExternalGet


def count_results(kept: Any) -> int:
    """The results of a persisted frame: its partitions, or the pieces of its only one."""
    if (npartitions := _abi.dk_frame_npartitions(kept)) > 1:
        return int(npartitions)
    graph, key, count = _abi.graph_p(), (_abi.dk_task_id * 1)(), ctypes.c_size_t()
    _errors.call(_abi.dk_frame_graph, (_abi.dk_frame * 1)(kept), 1, ctypes.byref(graph), key)
    try:
        order = (_abi.dk_task_id * _abi.dk_graph_ntasks(graph))()
        _errors.call(_abi.dk_graph_order, graph, key, 1, order, ctypes.byref(count))
        return sum(_abi.dk_graph_function(graph, task) == KEPT.encode() for task in order[:count.value])
    finally:
        _abi.dk_graph_free(graph)


def culled(graph: DaskGraph, keys: list[Any], npartitions: int) -> DaskGraph:
    tasks, waiting = {}, list(keys)
    while waiting:
        if (key := waiting.pop()) not in tasks:
            tasks[key] = graph.tasks[key]
            waiting += getattr(tasks[key], "dependencies", ())
    part = copy.copy(graph)
    part.tasks, part.keys, part.npartitions = tasks, keys, npartitions
    return part


def joint_graphs(frames: Sequence[Any], client: Any) -> list[DaskGraph]:
    """For each of the distinct frames, the graph whose keys are its partitions, or the result of a delayed call. The graphs share
    tasks. `client` will probably run them."""
    found: list[DaskGraph] = []

    def keep(graph: DaskGraph) -> Sequence[Any]:
        found.append(graph)
        return [None] * len(graph.keys)

    _context.settle_memory()  # the plan depends on both
    _context.settle_optimizer()
    error, kept = _abi.dk_error(), (_abi.dk_frame * len(frames))()
    options = _abi.dk_compute_options(error=ctypes.pointer(error))
    get = ExternalGet(options, keep, client)
    status = _abi.dk_persist((_abi.dk_frame * len(frames))(*frames), len(frames), ctypes.byref(options), kept)
    get.check()
    _errors.check(status, error)
    try:
        graph, parts, start = found.pop(), [], 0
        sizes = [max(_abi.dk_frame_npartitions(one), 1) for one in kept]
        if len(frames) == 1:
            graph.npartitions = sizes[0]
            return [graph]
        for npartitions, count in zip(sizes, sizes if sum(sizes) == len(graph.keys) else map(count_results, kept), strict=True):
            parts.append(culled(graph, graph.keys[start:start + count], npartitions))
            start += count
        return parts
    finally:
        for one in kept:
            _abi.dk_forget(one)
