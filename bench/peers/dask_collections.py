"""Dask's own collections under either package's local schedulers: dask_collections.py dask|cdask NCHUNKS THREADS.

One JSON line for each job. `seconds` is compute(). `scheduler_seconds` is the scheduler's `get` of the finished graph, less the
time that a plain loop takes for the same tasks; under processes that loop counts as shared by all of them.
"""
import graphlib
import importlib
import json
import sys
from collections.abc import Callable
from typing import Any

import dask
import dask.array as da
import dask.bag as db
import numpy as np
import pandas as pd
import xarray as xr
from dask._task_spec import convert_legacy_graph
from dask.base import collections_to_expr
from measure import measure


def small_chunks(nchunks: int) -> Any:
    return (da.arange(100 * nchunks, chunks=100) % 7).sum()


def monthly_means(nchunks: int) -> Any:
    days = max(nchunks // 10, 100)
    values = da.random.default_rng(0).random((days, 40, 40), chunks=(10, 20, 20))
    cube = xr.DataArray(values, {"time": pd.date_range("2000", periods=days)}, ("time", "y", "x"))
    return cube.groupby("time.month").mean().data.sum()


def word_count(nchunks: int) -> Any:
    lines = [" ".join(f"word{number}" for number in row) for row in np.random.default_rng(0).integers(0, 1000, (nchunks, 20))]
    words = db.from_sequence(lines, npartitions=max(nchunks // 100, 1)).map(str.split).flatten()
    return words.frequencies().pluck(1).max()


def plain_loop(graph: dict[Any, Any]) -> Callable[[], None]:
    order = list(graphlib.TopologicalSorter({key: task.dependencies for key, task in graph.items()}).static_order())

    def run() -> None:
        results: dict[Any, Any] = {}
        for key in order:
            task = graph[key]  # which makes a set of all keys that it is given
            results[key] = task({one: results[one] for one in task.dependencies})
    return run


def report(name: str, lazy: Any, get: Any, nthreads: int, parallelism: int) -> None:
    result, whole = measure(lambda: lazy.compute(scheduler=get, num_workers=nthreads))
    expression = collections_to_expr(lazy).optimize()
    graph = convert_legacy_graph(expression.__dask_graph__())
    _, scheduled = measure(lambda: get(graph, expression.__dask_keys__(), num_workers=nthreads))
    _, plain = measure(plain_loop(graph))
    print(json.dumps({"name": name, "seconds": whole["seconds"], "checksum": float(result), "version": dask.__version__,
                      "scheduler_seconds": max(scheduled["seconds"] - plain["seconds"] / parallelism, 0)}), flush=True)


def main() -> None:
    package, nchunks, nthreads = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
    threads, processes = (importlib.import_module(f"{package}.{name}").get for name in ("threaded", "multiprocessing"))
    report("array of small chunks", small_chunks(nchunks), threads, nthreads, 1)
    report("xarray group-by", monthly_means(nchunks), threads, nthreads, 1)
    report("bag word count", word_count(nchunks), processes, nthreads, nthreads)


if __name__ == "__main__":
    main()
