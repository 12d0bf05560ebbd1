"""Python functions and Dask's arrays on two worker processes: python_tasks.py cdask|dask|ray|pool CALLS

One JSON line for each job that the contender can do, in milliseconds for a call or for the job. All results are checked.
"""
from __future__ import annotations

import concurrent.futures
import contextlib
import importlib
import json
import os
import pathlib
import platform
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import numpy as np

LARGE = 6_250_000  # floats in 50 MB
ROUND_TRIPS = 100
REPEATS, REPEAT_SECONDS = 5, 0.7  # a job is repeated until either is reached


def increment(x: int) -> int:
    return x + 1


def last(array: Any) -> float:
    return float(array[-1])


def ones(count: int) -> Any:
    return np.ones(count)


class Side(NamedTuple):
    """What a contender offers. Each function waits for its results."""

    version: str
    call: Callable[..., Any]
    map: Callable[[int], list[int]]
    graph: Callable[[int], int] | None = None
    scatter: Callable[[Any], Any] | None = None
    has_arrays: bool = False


@contextlib.contextmanager
def cluster(name: str) -> Iterator[Side]:
    package: Any = importlib.import_module(name)
    distributed: Any = importlib.import_module(f"{name}.distributed")
    options: dict[str, Any] = {"n_workers": 2, "threads_per_worker": 1, "host": "127.0.0.1", "dashboard_address": None}
    if name == "dask":
        options["scheduler_kwargs"] = {"dashboard": False, "dashboard_address": "127.0.0.1:0"}

    def graph(count: int) -> int:
        lazy = package.delayed(increment)
        return int(package.delayed(sum)([lazy(i) for i in range(count)]).compute())

    with distributed.LocalCluster(**options) as local, distributed.Client(local) as client:
        client.run(lambda: bool(importlib.import_module("dask.array")))
        yield Side(package.__version__, lambda *call: client.submit(*call, pure=False).result(),
                   lambda count: client.gather(client.map(increment, range(count), pure=False)), graph,
                   lambda array: client.scatter(array, hash=False), True)


@contextlib.contextmanager
def ray_cluster() -> Iterator[Side]:
    with tempfile.TemporaryDirectory() as home:
        # Without this file Ray asks the metadata services of three clouds, even if usage reports are off.
        pathlib.Path(home, "ray_bootstrap_config.yaml").write_text("{}")
        os.environ.update(HOME=home, RAY_USAGE_STATS_ENABLED="0", RAY_ENABLE_WINDOWS_OR_OSX_CLUSTER="0")  # the last: on loopback
        ray: Any = importlib.import_module("ray")
        ray.init(num_cpus=2, num_gpus=0, resources={"TPU": 0}, include_dashboard=False, log_to_driver=False, _temp_dir=home,
                 object_store_memory=10**9)
        remote = {function: ray.remote(function) for function in (increment, last, ones)}
        total = ray.remote(lambda *numbers: sum(numbers))

        def begin(count: int) -> list[Any]:
            return [remote[increment].remote(i) for i in range(count)]

        try:
            yield Side(ray.__version__, lambda function, argument: ray.get(remote[function].remote(argument)),
                       lambda count: ray.get(begin(count)), lambda count: ray.get(total.remote(*begin(count))), ray.put)
        finally:
            ray.shutdown()


@contextlib.contextmanager
def pool() -> Iterator[Side]:
    with concurrent.futures.ProcessPoolExecutor(2) as executor:
        yield Side(platform.python_version(), lambda *call: executor.submit(*call).result(),
                   lambda count: list(executor.map(increment, range(count))))


def transposed(size: int) -> bool:
    x = importlib.import_module("dask.array").random.default_rng().random((size, size), chunks=200)
    return bool(abs((x + x.T).mean().compute() - 1) < 0.01)


def rechunked(size: int) -> bool:
    x = importlib.import_module("dask.array").random.default_rng().random((size, size), chunks=(125, size))
    return bool(abs(x.rechunk((size, 125)).mean().compute() - 0.5) < 0.01)


def jobs_of(side: Side, calls: int) -> Iterator[tuple[str, int, int, Callable[[int], bool]]]:
    """Its name, its size, the calls that its time is divided by, and a function of the size that says whether it was right."""
    large, graph, scatter = np.random.default_rng(0).random(LARGE), side.graph, side.scatter
    yield "submit", ROUND_TRIPS, ROUND_TRIPS, lambda count: all(side.call(increment, i) == i + 1 for i in range(count))
    yield "argument", LARGE, 1, lambda count: side.call(last, large[:count]) == large[count - 1]
    if scatter:
        yield "scatter", LARGE, 1, lambda count: side.call(last, scatter(large[:count])) == large[count - 1]
    yield "result", LARGE, 1, lambda count: side.call(ones, count)[count - 1] == 1
    if side.has_arrays:
        yield "rechunk", 4000, 1, rechunked
        yield "transposed", 4000, 1, transposed
    yield "map", calls, calls, lambda count: side.map(count) == list(range(1, count + 1))
    if graph:
        yield "graph", calls, calls, lambda count: graph(count) == count * (count + 1) // 2


def main() -> None:
    name, calls = sys.argv[1], int(sys.argv[2])
    with ray_cluster() if name == "ray" else pool() if name == "pool" else cluster(name) as side:
        for job, size, units, is_right in jobs_of(side, calls):
            assert is_right(size // 10)  # imports, connections and first pages
            times: list[float] = []
            while len(times) < REPEATS and sum(times) < REPEAT_SECONDS:
                time.sleep(0.1)  # the results of the run before are freed
                began = time.perf_counter()
                assert is_right(size)
                times.append(time.perf_counter() - began)
            print(json.dumps({"name": job, "ms": 1000 * statistics.median(times) / units, "version": side.version}), flush=True)


if __name__ == "__main__":
    main()
