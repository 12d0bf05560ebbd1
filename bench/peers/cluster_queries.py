"""TPC-H on a local cluster: cluster_queries.py cdask|dask QUERY,... FOLDER SCALE WORKERS BYTES_A_WORKER

Prints an object for each query. Its seconds are null if the query failed, took longer than PATIENCE_S or gave another answer than
cdask's threads."""
from __future__ import annotations

import importlib
import json
import os
import sys
import threading
import time
import urllib.request
from collections.abc import Callable
from concurrent.futures import Future
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
os.environ.setdefault("CDASK_LIBRARY", str(ROOT / "build/release/lib/libcdask.so"))
sys.path[:0] = [str(ROOT / "python"), str(ROOT / "bench")]

import pandas as pd  # noqa: E402
from query_suites import difference  # noqa: E402
from tpch.for_cdask import QUERIES  # noqa: E402

PATIENCE_S = 300  # workers that have all paused may never resume
METRICS = {"spilled_mb": 'dask_worker_spill_bytes_total{activity="disk-write"}',
           "sent_mb": "dask_worker_transfer_outgoing_bytes_total"}


def timed(work: Callable[[], Any]) -> tuple[Any, float]:
    start = time.perf_counter()
    answer = work()
    return answer, time.perf_counter() - start


def with_patience(work: Callable[[], Any]) -> Any:
    """Raises TimeoutError, and leaves the work behind."""
    outcome: Future[Any] = Future()

    def run() -> None:
        try:
            outcome.set_result(work())
        except BaseException as error:
            outcome.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    return outcome.result(PATIENCE_S)


def compute(library: str, name: str, folder: Path, scale: float, **options: Any) -> Any:
    dd = importlib.import_module(f"{library}.dataframe")
    return QUERIES[name](lambda table: dd.read_parquet(str(folder / table)), scale).compute(**options)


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


def measure_query(client: Any, library: str, name: str, folder: Path, scale: float, times_threads: bool) -> dict[str, Any]:
    wanted = compute("cdask", name, folder, scale, scheduler="threads")  # pays for imports and cold files
    report = {"name": name, "version": sys.modules[library].__version__, "seconds": None}
    if times_threads:
        _, report["threads_seconds"] = timed(lambda: compute("cdask", name, folder, scale, scheduler="threads"))
    workers, before = set(client.nthreads()), megabytes_moved(client)
    try:
        answer, seconds = timed(lambda: with_patience(lambda: compute(library, name, folder, scale)))
    except Exception as error:
        return {**report, "problem": repr(error)[:200]}
    if not isinstance(wanted, pd.DataFrame):
        wanted = pd.DataFrame([wanted if isinstance(wanted, pd.Series) else {"value": wanted}])
    if problem := difference(answer, wanted, ordered=False):
        return {**report, "problem": problem}
    report |= {"seconds": seconds, "killed": len(workers - set(client.nthreads()))}
    if report["killed"]:  # and their counters with them
        return report
    return report | {field: total - before[field] for field, total in megabytes_moved(client).items()}


def main(library: str, names: str, folder: str, scale: str, nworkers: str, limit: str) -> None:
    """A query that fails or loses a worker leaves the next one a new cluster."""
    distributed = importlib.import_module(f"{library}.distributed")
    left = names.split(",")
    while left:
        with distributed.Client(n_workers=int(nworkers), threads_per_worker=1, memory_limit=int(limit),
                                dashboard_address="127.0.0.1:0") as client:
            while left:
                report = measure_query(client, library, left.pop(0), Path(folder), float(scale), not int(limit))
                print(json.dumps(report), flush=True)
                if report.get("killed") != 0:
                    break


if __name__ == "__main__":
    main(*sys.argv[1:])
