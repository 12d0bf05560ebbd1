"""Each order of events in which results of two runs of a user's function could meet is forced, and they do not.

Most graphs are written by hand, to choose the workers. Their rows are the id of the run."""
import asyncio
import concurrent.futures
import contextlib
import os
import pathlib
import signal
import sys
import time
import uuid
from collections.abc import Iterator
from typing import Any

import cloudpickle
import distributed
import pytest
from cluster import DASK, Cluster, Process
from dask._task_spec import Task, TaskRef
from distributed.worker_state_machine import FreeKeysEvent
from impure_functions import IDS, count_call, random_rows
from restartable_cluster import RestartableCluster, cluster  # noqa: F401
from stock_dask import CLIENTS, cluster_of, stock_cluster
from waiting import TIMEOUT, until

import cdask
import cdask.dataframe as dd
from cdask._support._patches import forget_handler

cloudpickle.register_pickle_by_value(sys.modules[__name__])
SCHEDULERS = ["dask", "cdask"]
COMMITS = ("map-0-0-frame.commit-", "map-0-0-python.commit-", "cdask.commit-")


@contextlib.contextmanager
def dask_workers_under(scheduler: str, folder: pathlib.Path) -> Iterator[str]:
    if scheduler == "dask":
        with stock_cluster(folder, [DASK], [DASK]) as address:
            yield address
        return
    with contextlib.closing(Cluster(folder, "--python", sys.executable)) as own, contextlib.ExitStack() as stack:
        for _ in range(2):
            worker = Process(DASK, "worker", own.address, "--no-nanny", "--no-dashboard", "--nthreads", "1",
                             "--host", "127.0.0.1", "--local-directory", folder)
            stack.callback(worker.stop)
            worker.wait_for("Registered to:")
        yield own.address


@pytest.fixture(scope="module", params=SCHEDULERS)
def client(request: Any, tmp_path_factory: Any) -> Iterator[Any]:
    """Each worker has run a task of cdask's."""
    with dask_workers_under(request.param, tmp_path_factory.mktemp("workers")) as address, distributed.Client(address) as opened:
        for worker in opened.nthreads():
            dd.from_pandas(IDS, 1).id.sum().compute(workers=[worker])
        yield opened


class Graph:
    """The task "rows", and others that pass on the result of one. Each has a group of its own."""

    def __init__(self, client: Any, prefix: str = "conform-0-0-") -> None:
        self.client, self.token, self.workers = client, uuid.uuid4().hex, sorted(client.nthreads())
        self.tasks = {"rows": Task((f"{prefix}{self.token}", 0), lambda: uuid.uuid4().hex)}

    def add(self, name: str, source: str, *arguments: Any, function: Any = str, prefix: str = "") -> None:
        self.tasks[name] = Task((f"{prefix}{name}-{self.token}", 0), function, TaskRef(self.tasks[source].key), *arguments)

    def submit(self, names: str, wanted: str, worker: int) -> Any:
        """The tasks that the scheduler does not know yet run on this worker."""
        tasks = {self.tasks[name].key: self.tasks[name] for name in names.split()}
        keys = [self.tasks[name].key for name in wanted.split()]
        return self.client.get(tasks, keys, sync=False, workers=[self.workers[worker]])

    def wait_until_released(self, name: str) -> None:
        until(lambda: not any(self.tasks[name].key in keys for keys in self.client.has_what().values()))

    def persist_pair(self) -> list[Any]:
        """On a worker each. The rows are not held."""
        self.add("left", "rows")
        self.add("right", "rows")
        [rows] = self.submit("rows", "rows", 0)
        pair = [*self.submit("rows left", "left", 0), *self.submit("rows right", "right", 1)]
        distributed.wait(pair, TIMEOUT)
        rows.release()
        self.wait_until_released("rows")
        return pair


def drop_result(key: Any, dask_worker: Any) -> None:
    dask_worker.handle_stimulus(FreeKeysEvent(keys=[key], stimulus_id="lost"))


def lose(client: Any, future: Any) -> None:
    """Returns when it has been computed again."""
    first = future.result(TIMEOUT)
    client.run(drop_result, future.key)
    until(lambda: future.result(TIMEOUT) != first)


def assert_one_run(client: Any, futures: list[Any]) -> None:
    assert len(set(client.gather(futures))) == 1


@pytest.mark.parametrize("prefix", ["map-0-0-", "conform-0-0-"])
def test_results_in_groups_of_their_own(client: Any, prefix: str) -> None:
    left, right = Graph(client, prefix).persist_pair()
    lose(client, right)
    assert_one_run(client, [left, right])


@pytest.mark.parametrize("scheduler", SCHEDULERS)
def test_first_partition_survives(scheduler: str, tmp_path: pathlib.Path) -> None:
    """Task fusion gives the first partition of this frame another name than the others."""
    with cluster_of(scheduler, tmp_path, 2) as address, distributed.Client(address) as client:
        victim, _ = client.nthreads()
        kept = client.persist(random_rows().set_index("k").reset_index(drop=True), workers=[victim], allow_other_workers=True)
        first, *others = sorted(distributed.futures_of(kept), key=lambda future: future.key[1])
        distributed.wait(kept, TIMEOUT)
        assert first.key[0] != others[0].key[0]
        client.replicate([first])
        os.kill(client.run(os.getpid)[victim], signal.SIGKILL)
        until(lambda: len(client.nthreads()) == 1)
        assert sorted(kept.compute().id) == list(IDS.id)


def test_worker_lost_with_the_scheduler(cluster: RestartableCluster) -> None:  # noqa: F811
    """The new scheduler does not know that the function has run. Only the first partition comes back."""
    victim = cluster.add_worker("--no-nanny")
    with cluster.client() as client:
        kept = random_rows().repartition(npartitions=8).persist()
        CLIENTS["cdask"].wait(kept)
        cluster.add_worker("--no-nanny")
        client.replicate(CLIENTS["cdask"].futures_of(kept)[:1])
        cluster.kill()
        victim.stop()
        cluster.start()
        cluster.add_worker("--no-nanny")
        assert sorted(kept.compute().id) == list(IDS.id)


@pytest.mark.parametrize("prefix", COMMITS)
def test_commit_is_not_repeated(client: Any, prefix: str, tmp_path: pathlib.Path) -> None:
    graph = Graph(client)
    graph.add("commit", "rows", tmp_path / "calls", function=lambda rows, calls: count_call(calls), prefix=prefix)
    graph.add("count", "commit", function=int)
    graph.add("kept", "rows")
    count, kept = graph.submit("rows commit count kept", "count kept", 0)
    graph.wait_until_released("rows")
    assert count.result(TIMEOUT) == 1
    lose(client, kept)
    assert count.result(TIMEOUT) == 1


def test_writes_name_their_commits(tmp_path: pathlib.Path) -> None:
    rows = random_rows()
    for write in [rows.to_parquet(tmp_path / "rows", compute=False), rows.to_csv(tmp_path / "*.csv", compute=False)[0],
                  rows.to_sql("rows", f"sqlite:///{tmp_path}/rows.db", compute=False),
                  rows.to_hdf(tmp_path / "rows.h5", "rows", compute=False)]:
        assert sum(key[0].startswith(COMMITS) for key in write.__dask_graph__()) == 1


def test_a_write_inside_a_partition_is_marked_as_a_commit(tmp_path: pathlib.Path) -> None:
    [write, *_] = random_rows().to_csv(tmp_path / "*.csv", compute=False)
    rows = dd.from_delayed([cdask.delayed(lambda _: IDS)(write)], meta=IDS)
    [call] = [key[0] for key in rows.__dask_graph__() if key[0].startswith("map-")]
    assert call.startswith(COMMITS)


def test_new_graph_reuses_a_result(client: Any) -> None:
    graph = Graph(client)
    graph.add("left", "rows")
    graph.add("right", "rows")
    [left] = graph.submit("rows left", "left", 0)
    distributed.wait(left, TIMEOUT)
    graph.wait_until_released("rows")
    assert_one_run(client, graph.submit("rows left right", "left right", 0))


def test_new_graph_leaves_results_until_one_is_lost(client: Any) -> None:
    graph = Graph(client)
    left, right = graph.persist_pair()
    first = left.result(TIMEOUT)
    [rows] = graph.submit("rows", "rows", 0)
    assert rows.result(TIMEOUT) != first and client.gather([left, right]) == [first, first]
    lose(client, right)
    assert_one_run(client, [left, right])


def hold_first_call(rows: str, folder: pathlib.Path) -> str:
    if count_call(folder / "calls") == 1:
        while not (folder / "open").exists():
            time.sleep(0.01)
    return rows


def hold_first_transfer(folder: pathlib.Path, dask_worker: Any) -> None:
    gather = dask_worker.gather_dep

    async def held(*arguments: Any, **options: Any) -> Any:
        del dask_worker.gather_dep
        arrived = await gather(*arguments, **options)
        await asyncio.to_thread(hold_first_call, "", folder)
        return arrived
    dask_worker.gather_dep = held


def resume_cancelled_work(client: Any, folder: pathlib.Path, cancelled: str, second_worker: int) -> None:
    """Worker 1 runs or fetches "held" of a graph that is cancelled. Then it needs the same key of the next graph."""
    graph = Graph(client)
    graph.add("held", "rows", *[folder][:cancelled == "run"], function=hold_first_call if cancelled == "run" else str)
    graph.add("last", "held")
    if cancelled == "transfer":
        client.run(hold_first_transfer, folder, workers=[graph.workers[1]])
    first = [*graph.submit("rows", "rows", 0), *graph.submit("rows held", "held", int(cancelled == "run")),
             *graph.submit("rows held last", "last", 1)]
    try:
        until((folder / "calls").exists)
        for future in reversed(first):
            future.release()
        graph.wait_until_released("rows")
        [rows] = graph.submit("rows", "rows", 0)
        second = [*graph.submit("rows held", "held", second_worker), *graph.submit("rows held last", "last", 1)]
        until(lambda: client.processing()[graph.workers[1]])
        client.run(time.sleep, 0.05, workers=[graph.workers[1]])  # only makes it likelier that the worker has heard of it
    finally:
        (folder / "open").touch()
    assert_one_run(client, [rows, *second])


@pytest.mark.parametrize("second_worker", [0, 1])
@pytest.mark.parametrize("cancelled", ["run", "transfer"])
def test_cancelled_work_of_dasks_worker(client: Any, cancelled: str, second_worker: int, tmp_path: pathlib.Path) -> None:
    resume_cancelled_work(client, tmp_path, cancelled, second_worker)


def test_cancelled_run_of_own_worker(tmp_path: pathlib.Path) -> None:
    with cluster_of("cdask", tmp_path, 2) as address, distributed.Client(address, set_as_default=False) as client:
        for second_worker in (0, 1):
            (folder := tmp_path / str(second_worker)).mkdir()
            resume_cancelled_work(client, folder, "run", second_worker)


def delay_messages(dask_worker: Any) -> None:
    """To the scheduler and from it. Peers and clients still reach the worker."""
    handlers, sent, received = dict(dask_worker.stream_handlers), [], []
    send = dask_worker.batched_stream.send
    dask_worker.batched_stream.send = lambda *messages: sent.extend(messages)
    for op in ("free-keys", "remove-replicas", "steal-request"):
        dask_worker.stream_handlers[op] = lambda op=op, **message: received.append((op, message))

    def deliver_sent() -> None:
        del dask_worker.batched_stream.send
        send(*sent)

    def deliver_received() -> None:
        dask_worker.stream_handlers.update(handlers)
        for op, message in received:
            handlers[op](**message)
    dask_worker.deliveries = deliver_sent, deliver_received


def test_report_of_a_copy_comes_late(client: Any) -> None:
    """Worker 1 has fetched the rows of the first run. The scheduler hears of it when those of the second are there."""
    graph = Graph(client)
    graph.add("reader", "rows")
    slow = graph.workers[1]
    [rows] = graph.submit("rows", "rows", 0)
    first = rows.result(TIMEOUT)
    client.run(delay_messages, workers=[slow])
    try:
        [reader] = graph.submit("rows reader", "reader", 1)
        until(lambda: client.run(lambda key, dask_worker: key in dask_worker.data, reader.key)[slow])
        client.run(drop_result, rows.key, workers=graph.workers[:1])
        until(lambda: rows.result(TIMEOUT) != first)
        client.run(lambda dask_worker: dask_worker.deliveries[0](), workers=[slow])
        client.submit(int, workers=[slow], pure=False).result(TIMEOUT)  # its report follows the delayed ones
        holders = client.who_has([rows])[rows.key]
    finally:
        client.run(lambda dask_worker: dask_worker.deliveries[1](), workers=[slow])
    assert slow not in holders
    assert_one_run(client, [rows, reader])


def hold_first_copy(folder: pathlib.Path) -> None:
    """After it has left its holder."""
    fetch = distributed.worker.gather_from_workers

    async def held(**request: Any) -> Any:
        distributed.worker.gather_from_workers = fetch
        fetched = await fetch(**request)
        await asyncio.to_thread(hold_first_call, "", folder)
        return fetched
    distributed.worker.gather_from_workers = held


def test_replication_outlasts_the_second_run(client: Any, tmp_path: pathlib.Path) -> None:
    graph = Graph(client)
    graph.add("reader", "rows")
    [rows] = graph.submit("rows", "rows", 0)
    first = rows.result(TIMEOUT)
    client.run(hold_first_copy, tmp_path, workers=graph.workers[1:])
    with concurrent.futures.ThreadPoolExecutor() as threads:
        replication = threads.submit(client.replicate, [rows])
        try:
            until((tmp_path / "calls").exists)
            client.run(drop_result, rows.key, workers=graph.workers[:1])
            until(lambda: rows.result(TIMEOUT) != first)
            client.submit(int, workers=graph.workers[1:], pure=False).result(TIMEOUT)  # its report follows the confirmation
        finally:
            (tmp_path / "open").touch()
        replication.result(TIMEOUT)
    [reader] = graph.submit("rows reader", "reader", 1)
    assert reader.result(TIMEOUT) != first
    assert_one_run(client, [rows, reader])


def hold_first_request(folder: pathlib.Path, dask_worker: Any) -> None:
    serve = dask_worker.handlers["get_data"]

    async def held(comm: Any, **request: Any) -> Any:
        dask_worker.handlers["get_data"] = serve
        forget_handler(dask_worker, "get_data")
        await asyncio.to_thread(hold_first_call, "", folder)
        return await serve(comm, **request)
    dask_worker.handlers["get_data"] = held
    forget_handler(dask_worker, "get_data")


@pytest.mark.parametrize("package", CLIENTS)
def test_loss_during_a_gather(client: Any, package: str, tmp_path: pathlib.Path) -> None:
    """One worker answers before the loss, and the other after the recovery."""
    graph = Graph(client)
    pair = graph.persist_pair()
    first = pair[0].result(TIMEOUT)
    client.run(hold_first_request, tmp_path, workers=[graph.workers[1]])
    with CLIENTS[package].Client(client.scheduler.address, set_as_default=False) as other, \
            concurrent.futures.ThreadPoolExecutor() as threads:
        gathered = threads.submit(other.gather, [other.submit(str, key=future.key) for future in pair])
        try:
            until((tmp_path / "calls").exists)
            lose(client, pair[1])
        finally:
            (tmp_path / "open").touch()
        left, right = gathered.result(TIMEOUT)
    assert left == right != first


def test_users_rows_are_gathered_by_the_scheduler(client: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    """A client that gathers from the workers itself would not notice the loss of the test above."""
    gather, calls = distributed.client.gather_from_workers, []
    monkeypatch.setattr(distributed.client, "gather_from_workers",
                        lambda *given, **named: calls.append(given) or gather(*given, **named))
    with distributed.Client(client.scheduler.address, set_as_default=False, direct_to_workers=True) as direct:
        for rows in (random_rows().set_index("k"), random_rows().persist(scheduler=direct)):
            assert sorted(rows.compute(scheduler=direct).id) == sorted(IDS.id) and not calls
        assert sorted(dd.from_pandas(IDS, 3).compute(scheduler=direct).id) == sorted(IDS.id) and calls
