"""TPC-H on one machine: cluster_queries.py ENGINE QUERY[:SECONDS],... FOLDER SCALE WORKERS BYTES_A_WORKER REPEATS

ENGINE is "threads", "cluster" (cdask's), "stock" (cdask on Dask's scheduler and workers) or "dask". Prints an object for each
query, with the medians of its repeats. Its seconds are null if the query failed, gave another answer than DuckDB, or was stopped
after SECONDS. With "-" for the queries, it reads one from each line of its input."""
from __future__ import annotations

import contextlib
import importlib
import itertools
import json
import multiprocessing
import os
import signal
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path
from statistics import median
from typing import Any, NamedTuple

ROOT = Path(__file__).resolve().parents[2]
os.environ.setdefault("CDASK_LIBRARY", str(ROOT / "build/release/lib/libcdask.so"))
os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, [str(ROOT / "python"), os.environ.get("PYTHONPATH")]))
sys.path[:0] = [str(ROOT / "python"), str(ROOT / "bench")]

import psutil  # noqa: E402
from query_suites import difference  # noqa: E402
from tpch.answers import answer_of  # noqa: E402
from tpch.for_cdask import QUERIES  # noqa: E402

PATIENCE_S = 300  # workers that have all paused may never resume
METRICS = {"spilled_mb": 'dask_worker_spill_bytes_total{activity="disk-write"}',
           "sent_mb": "dask_worker_transfer_outgoing_bytes_total"}


class Setup(NamedTuple):
    engine: str
    folder: Path
    scale: float
    nworkers: int
    limit: int
    repeats: int

    @property
    def library(self) -> str:
        return "dask" if self.engine == "dask" else "cdask"


class Stopped(BaseException):
    """No library catches it."""


@contextlib.contextmanager
def time_limit(seconds: float) -> Iterator[None]:
    def stop(*unused: Any) -> None:
        raise Stopped

    before = signal.signal(signal.SIGALRM, stop)
    signal.setitimer(signal.ITIMER_REAL, seconds)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
        signal.signal(signal.SIGALRM, before)


def processor_seconds() -> float:
    """Of this process and its descendants."""
    total = 0.0
    for process in (psutil.Process(), *psutil.Process().children(recursive=True)):
        with contextlib.suppress(psutil.NoSuchProcess):
            total += sum(process.cpu_times()[:2])
    return total


def timed(work: Callable[[], Any], limit_s: float) -> tuple[Any, float, float]:
    cpu_start, start = processor_seconds(), time.perf_counter()
    with time_limit(limit_s):
        answer = work()
    return answer, time.perf_counter() - start, processor_seconds() - cpu_start


def megabytes_moved(client: Any) -> dict[str, float]:
    """By all workers since they started."""
    totals = dict.fromkeys(METRICS, 0.0)
    for worker in client.scheduler_info(n_workers=-1)["workers"].values():
        address = f"http://127.0.0.1:{worker['services']['dashboard']}/metrics"
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(address, timeout=30) as page:
            values = dict(line.rsplit(" ", 1) for line in page.read().decode().splitlines() if " " in line)
        for field, metric in METRICS.items():
            totals[field] += float(values.get(metric, 0)) / 1e6
    return totals


def time_query(setup: Setup, name: str, limit_s: float) -> dict[str, Any]:
    dd = importlib.import_module(f"{setup.library}.dataframe")
    options = {"num_workers": setup.nworkers} if setup.engine == "threads" else {}

    def work() -> Any:
        return QUERIES[name](lambda table: dd.read_parquet(str(setup.folder / table)), setup.scale).compute(**options)

    try:
        answers, seconds, cpu_seconds = zip(*(timed(work, limit_s) for _ in range(setup.repeats)), strict=True)
    except Stopped:
        return {"stopped_after": limit_s}
    except Exception as error:
        return {"problem": repr(error)[:200]}
    if problem := difference(answers[-1], answer_of(name, setup.folder, setup.scale), ordered=False):
        return {"problem": problem}
    return {"seconds": median(seconds), "cpu_seconds": median(cpu_seconds)}


def measure_query(client: Any, setup: Setup, name: str, limit_s: float) -> dict[str, Any]:
    workers = set(client.nthreads() if client else ())
    before = megabytes_moved(client) if setup.engine == "cluster" else None
    report = {"name": name, "seconds": None, **time_query(setup, name, limit_s)}
    report["version"] = sys.modules[setup.library].__version__
    if report["seconds"] is None:
        return report
    report["killed"] = len(workers - set(client.nthreads() if client else ()))
    if before is None or report["killed"]:  # and their counters with them
        return report
    return report | {field: (total - before[field]) / setup.repeats for field, total in megabytes_moved(client).items()}


@contextlib.contextmanager
def dask_client(setup: Setup, **options: Any) -> Iterator[Any]:
    """Workers are forked from a process that has their imports, so that a new cluster is quick and its first query pays for none.
    They end without waiting for a query that was stopped."""
    import dask
    import distributed
    dask.config.set({"distributed.worker.multiprocessing-method": "forkserver"})
    distributed.utils.get_mp_context()  # which sets a shorter list
    multiprocessing.set_forkserver_preload(["distributed", "dask.dataframe", "distributed.shuffle", "pyarrow.dataset"])
    with distributed.Client(scheduler_kwargs={"dashboard": False}, **options) as client:
        yield client
        for nanny in client.cluster.workers.values():
            nanny.status = distributed.Status.closing_gracefully  # so that it starts no other
            if nanny.pid:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(nanny.pid, signal.SIGKILL)


def open_client(setup: Setup) -> Any:
    options = {"n_workers": setup.nworkers, "threads_per_worker": 1, "memory_limit": setup.limit,
               "dashboard_address": "127.0.0.1:0"}
    if setup.engine == "cluster":
        return importlib.import_module("cdask.distributed").Client(**options)
    return contextlib.nullcontext() if setup.engine == "threads" else dask_client(setup, **options)


def main(engine: str, queries: str, folder: str, scale: str, *numbers: str) -> None:
    """A query that fails, is stopped or loses a worker leaves the next one a new cluster."""
    setup = Setup(engine, Path(folder), float(scale), *map(int, numbers))
    left = map(str.strip, sys.stdin) if queries == "-" else iter(queries.split(","))
    for first in left:
        with open_client(setup) as client:
            for query in itertools.chain([first], left):
                name, _, seconds = query.partition(":")
                report = measure_query(client, setup, name, float(seconds or PATIENCE_S))
                print(json.dumps(report), flush=True)
                if report.get("killed") != 0:
                    break


if __name__ == "__main__":
    main(*sys.argv[1:])
