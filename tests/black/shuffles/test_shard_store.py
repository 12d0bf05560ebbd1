"""Shuffles of many partitions on Dask's scheduler and workers: n + m tasks, bytes that move once, and faults in each phase."""
# ruff: noqa: F811
import functools
import os
import pathlib
import signal
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import cloudpickle
import dask
import distributed
import pandas as pd
import pytest
from cluster import DASK
from cluster_clients import assert_same
from hosts import AS_ROOT
from impure_functions import count_call
from shard_stores import NFILES, TOTAL, dasks, fail_late, folder, rows, shard_files, small_cluster  # noqa: F401
from stock_dask import CLIENTS
from waiting import TIMEOUT, until

import cdask.dataframe as dd
from cdask._support._patches import forget_handler

cloudpickle.register_pickle_by_value(sys.modules[__name__])
NBYTES = TOTAL * 8 * 8


QUERIES: dict[str, Callable[[dd.DataFrame], Any]] = {
    "sort": lambda rows: rows.sort_values(["hot", "x0"]),
    "hot join": lambda rows: rows[["hot", "x0"]].merge(rows[["id", "x1"]], left_on="hot", right_on="id", how="left"),
    "outer join": lambda rows: rows[["id", "x0"]].merge(rows[rows.x1 < 0.5][["id", "x1"]], on="id", how="outer"),
    "groups": lambda rows: rows.groupby("id")[["x0", "x1", "x2"]].sum(),
    "distinct": lambda rows: rows.drop_duplicates(["hot", "x0"]),
}


@pytest.mark.parametrize("package, name", [("dask", name) for name in QUERIES] + [("cdask", "sort"), ("cdask", "hot join")])
def test_as_on_threads(dasks: distributed.Client, folder: pathlib.Path, rows: dd.DataFrame, package: str, name: str) -> None:
    query = QUERIES[name](rows)
    with CLIENTS[package].Client(dasks.scheduler.address, set_as_default=False) as client:
        with distributed.get_task_stream(dasks) as stream:
            assert_same(query.compute(scheduler=client), query.compute(scheduler="threads"))
    keys = [str(task["key"]) for task in stream.data]
    assert any("barrier" in key for key in keys) and len(keys) < 20 * NFILES
    until(lambda: not shard_files(folder))


def test_bytes_move_once(dasks: distributed.Client, folder: pathlib.Path, rows: dd.DataFrame) -> None:
    """Each of two workers needs half of the rows from the other. The index is a ninth column."""
    def count_bytes(dask_worker: Any) -> None:
        dask_worker.nserved, dask_worker.transfer_outgoing_bytes_total = 0, 0
        if (serve := dask_worker.handlers.get("cdask_get_shards")) is None:
            return

        async def counting(ids: list[str], start: int, stop: int) -> Any:
            answer = await serve(ids, start, stop)
            dask_worker.nserved += sum(answer["sizes"])
            return answer
        dask_worker.handlers["cdask_get_shards"] = counting
        forget_handler(dask_worker, "cdask_get_shards")

    query = rows.sort_values("x0")
    query.partitions[0].compute(scheduler=dasks)  # which makes the stores
    dasks.run(count_bytes)
    with dasks.as_current():
        kept = query.persist(scheduler=dasks)
        distributed.wait(kept)
    sent = dasks.run(lambda dask_worker: dask_worker.nserved + dask_worker.transfer_outgoing_bytes_total)
    assert all(dasks.run(lambda dask_worker: dask_worker.nserved).values())
    assert 0 < sum(sent.values()) <= NBYTES
    until(lambda: not shard_files(folder))


def test_graph_runs_without_a_store(dasks: distributed.Client, rows: dd.DataFrame) -> None:
    """A collection is planned for the default client, but Dask may run it on its threads."""
    query = QUERIES["sort"](rows)
    with distributed.Client(dasks.scheduler.address):
        assert any("barrier" in str(key) for key in query.__dask_graph__())
        assert_same(dask.compute(query, scheduler="sync")[0], query.compute(scheduler="threads"))


def test_failed_shuffle_leaves_no_file(dasks: distributed.Client, folder: pathlib.Path, rows: dd.DataFrame,
                                       tmp_path: pathlib.Path) -> None:
    failing = rows.map_partitions(fail_late, tmp_path / "calls", meta=rows._meta)
    with pytest.raises(ZeroDivisionError):
        failing.drop_duplicates("id").compute(scheduler=dasks)
    until(lambda: not shard_files(folder))


def signal_self(part: pd.DataFrame, marker: pathlib.Path, after: int, number: int) -> pd.DataFrame:
    if count_call(marker) == after:
        marker.with_suffix(".new").write_text(distributed.get_worker().address)
        marker.with_suffix(".new").rename(marker.with_suffix(".hit"))
        os.kill(os.getpid(), number)
    return part


Hit = Callable[[dd.DataFrame, int], dd.DataFrame]
PHASES: dict[str, Callable[[dd.DataFrame, Hit], dd.DataFrame]] = {
    "map": lambda rows, hit: hit(rows, NFILES // 2).drop_duplicates("id"),
    "reduce": lambda rows, hit: hit(rows.sort_values("hot"), 3),
}


@pytest.mark.parametrize("number", [signal.SIGKILL, signal.SIGSTOP], ids=["killed", "frozen"])
def test_lost_workers(rows: dd.DataFrame, tmp_path: pathlib.Path, number: int) -> None:
    """The scheduler gives a frozen worker up, as after its worker-ttl, while the others wait for its shards."""
    def hit(marker: pathlib.Path, df: dd.DataFrame, after: int) -> dd.DataFrame:
        return df.map_partitions(signal_self, marker, after, number, meta=df._meta)

    async def give_up(address: str, dask_scheduler: Any) -> None:
        await dask_scheduler.remove_worker(address, stimulus_id="worker-ttl")

    with small_cluster(tmp_path, *[[DASK]] * 3) as client, ThreadPoolExecutor(1) as thread:
        for name, phase in PHASES.items():
            query = phase(rows, functools.partial(hit, tmp_path / name))
            computing = thread.submit(query.compute, scheduler=client)
            marker = (tmp_path / name).with_suffix(".hit")
            until(lambda: marker.exists() or computing.done())  # noqa: B023
            if number == signal.SIGSTOP:
                client.run_on_scheduler(give_up, marker.read_text())
            assert_same(computing.result(TIMEOUT), phase(rows, lambda df, _: df).compute(scheduler="threads"))
        [survivor] = client.run(lambda dask_worker: dask_worker.local_directory).values()
        until(lambda: not list(pathlib.Path(survivor).glob("cdask-shards-*")))


def test_full_disk(rows: dd.DataFrame, tmp_path: pathlib.Path) -> None:
    mount = ["unshare", *AS_ROOT, "--mount", "sh", "-c", 'mount -t tmpfs -o size=1M none "$0" && exec "$@"', tmp_path]
    if subprocess.run([*mount, "true"], stderr=subprocess.DEVNULL).returncode:
        pytest.skip("no file system can be mounted here")
    with small_cluster(tmp_path, [*mount, DASK]) as client:
        with pytest.raises(OSError, match="cannot write the shards of a shuffle: No space left.*--local-directory"):
            rows.sort_values("x0").compute(scheduler=client)
        until(lambda: not any(client.run(lambda dask_worker: os.listdir(dask_worker.local_directory) != ["storage"]).values()))
