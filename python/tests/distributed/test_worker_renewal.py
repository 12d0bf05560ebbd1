"""A worker whose task does not end, or that stays full, gets a new process and keeps its results. One that cannot says so."""
import contextlib
import ctypes
import fcntl
import os
import re
import signal
import subprocess
import sys
import time
import warnings
from pathlib import Path

import cloudpickle
import pandas as pd
import pytest

import cdask
import cdask.dataframe as dd
from cdask.distributed import Client, WorkerPlugin, secede, wait, worker_client

TIMEOUT = 120
ONE = {"n_workers": 1, "dashboard_address": None, "set_as_default": False}


@pytest.fixture(autouse=True, scope="module")
def _sent_by_value():
    cloudpickle.register_pickle_by_value(sys.modules[__name__])
    yield
    cloudpickle.unregister_pickle_by_value(sys.modules[__name__])


@pytest.fixture(scope="module")
def client():
    with Client(threads_per_worker=2, interrupt_grace=0.3, **ONE) as client:
        yield client


def until(condition):
    end = time.monotonic() + TIMEOUT
    while not condition():
        assert time.monotonic() < end
        time.sleep(0.02)


def pid_of(client):
    return client.submit(os.getpid, pure=False).result(TIMEOUT)


def note(path):
    with open(path, "a") as file:
        file.write("x")


def count(path):
    return len(Path(path).read_text()) if os.path.exists(path) else 0


def sleeps_in_c(path):
    note(path)
    time.sleep(10_000)


def sleeps_with_the_gil(path):
    note(path)
    ctypes.PyDLL(None).sleep(10_000)


def backtracks_with_the_gil(path):
    note(path)
    re.match(r"(a+)+$", "a" * 80 + "b")


def noted_set(path):
    note(path)
    return {1, 2, 3}


def waits_for(begun, release):
    note(begun)
    while not os.path.exists(release):
        time.sleep(0.01)
    return os.getpid()


def limited(client, function, *args, **options):
    with cdask.annotate(time_limit=0.3):
        return client.submit(function, *args, pure=False, **options)


@pytest.mark.parametrize("stuck", [sleeps_in_c, sleeps_with_the_gil, backtracks_with_the_gil])
def test_the_only_worker_keeps_its_results_and_neighbours(client, tmp_path, stuck):
    before, (address,) = pid_of(client), client.nthreads()
    rows = pd.DataFrame({"x": range(1000)})
    scattered = client.scatter([frozenset("ab"), rows, 7], hash=False)
    live = client.submit(noted_set, tmp_path / "live")
    persisted = client.persist(dd.from_pandas(rows, npartitions=3).assign(y=1))
    wait([live, persisted], TIMEOUT)
    neighbour = client.submit(waits_for, tmp_path / "neighbour", tmp_path / "release")
    until(lambda: count(tmp_path / "neighbour"))

    with pytest.raises(TimeoutError, match=rf"(?s)time limit of 0.3 s.*in {stuck.__name__}"):
        limited(client, stuck, tmp_path / "stuck").result(TIMEOUT)

    until(lambda: count(tmp_path / "neighbour") == 2)
    note(tmp_path / "release")
    assert neighbour.result(TIMEOUT) != before and list(client.nthreads()) == [address]
    letters, table, number = client.gather(scattered)
    assert (letters, number) == (frozenset("ab"), 7) and table.equals(rows)
    assert client.submit(sum, live).result(TIMEOUT) == 6 and client.compute(persisted.y.sum()).result(TIMEOUT) == 1000
    assert count(tmp_path / "live") == count(tmp_path / "stuck") == 1


@pytest.mark.parametrize("how", ["time limit", "interrupt"])
def test_freeing_an_object_does_not_wait_for_the_gil_for_ever(client, tmp_path, how):
    kept, dropped = client.submit(noted_set, tmp_path / "kept"), client.submit(noted_set, tmp_path / "dropped")
    wait([kept, dropped], TIMEOUT)
    with cdask.annotate(time_limit=1) if how == "time limit" else contextlib.nullcontext():
        future = client.submit(sleeps_with_the_gil, tmp_path / "stuck")
    until(lambda: count(tmp_path / "stuck"))
    dropped.release()
    if how == "interrupt":
        future.cancel(interrupt=True)
    else:
        assert isinstance(future.exception(TIMEOUT), TimeoutError)
    assert client.submit(len, kept).result(TIMEOUT) == 3 and count(tmp_path / "kept") == 1


class OutlastsTheGil:
    """Its finalizer gives up the GIL until a task is about to take that for good, and then needs it again."""

    def __init__(self, stuck):
        self.stuck = stuck

    def __del__(self):
        while not count(self.stuck):
            time.sleep(0.02)
        time.sleep(0.1)


def test_freeing_an_object_does_not_wait_for_a_task_that_has_only_begun(tmp_path):
    with Client(threads_per_worker=2, interrupt_grace=0.3, **ONE) as client:
        dropped = client.submit(OutlastsTheGil, tmp_path / "stuck")
        wait(dropped, TIMEOUT)
        pid, key = pid_of(client), dropped.key
        os.kill(pid, signal.SIGSTOP)  # so that the worker reads both messages at once
        try:
            future = client.submit(sleeps_with_the_gil, tmp_path / "stuck")
            until(lambda: future.key in str(client.processing()))
            dropped.release()
            until(lambda: key not in str(client.has_what()))
        finally:
            os.kill(pid, signal.SIGCONT)
        until(lambda: count(tmp_path / "stuck"))
        future.cancel(interrupt=True)
        assert client.submit(abs, -1, pure=False).result(TIMEOUT) == 1


def test_a_retry_begins_after_the_old_attempt_has_ended(client, tmp_path):
    def locks_and_hangs_once():
        with open(tmp_path / "lock", "w") as file:
            try:
                fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                return "overlaps"
            return "alone" if count(tmp_path / "runs") else sleeps_in_c(tmp_path / "runs")

    with cdask.annotate(time_limit=5):  # which the retry must meet, in a new process
        future = client.submit(locks_and_hangs_once, retries=1)
    assert future.result(TIMEOUT) == "alone"


@pytest.mark.skipif("t" in sys.abiflags, reason="without a GIL, Python does not tell which of two overdue tasks blocks the other")
def test_a_neighbour_whose_time_runs_out_while_the_gil_is_held_runs_again(client, tmp_path):
    def neighbour():
        note(tmp_path / "neighbour")
        until(lambda: count(tmp_path / "stuck"))
        if count(tmp_path / "neighbour") == 1:
            until(lambda: False)
        return "done"

    def stuck():
        until(lambda: count(tmp_path / "neighbour"))
        backtracks_with_the_gil(tmp_path / "stuck")

    with cdask.annotate(time_limit=3):
        spared, failed = client.submit(neighbour), client.submit(stuck)
    assert isinstance(failed.exception(TIMEOUT), TimeoutError)
    assert spared.result(TIMEOUT) == "done"


def test_the_error_names_a_function_that_is_written_in_c(client):
    with pytest.raises(TimeoutError, match=r"It was at:\s+the built-in function sleep"):
        limited(client, time.sleep, 10_000).result(TIMEOUT)


def test_a_seceded_task_has_its_limit_too(client, tmp_path):
    def secedes():
        secede()
        waits_for(tmp_path / "begun", tmp_path / "never")

    with pytest.raises(TimeoutError):
        limited(client, secedes).result(TIMEOUT)
    assert client.gather(client.map(abs, range(-50, 0))) == list(range(50, 0, -1))


def test_a_result_that_cannot_be_pickled_is_computed_again(client, tmp_path):
    numbers = client.submit(lambda: (number for number in range(4)))
    wait(numbers, TIMEOUT)
    before = pid_of(client)
    assert isinstance(limited(client, sleeps_in_c, tmp_path / "stuck").exception(TIMEOUT), TimeoutError)
    until(lambda: pid_of(client) != before)
    assert client.submit(sum, numbers).result(TIMEOUT) == 6


def test_plugins_are_torn_down_and_set_up_again(client, tmp_path):
    class Noted(WorkerPlugin):
        def setup(self, worker):
            note(tmp_path / "setup")

        def teardown(self, worker):
            note(tmp_path / "teardown")

    pid_of(client)  # an earlier test may have left the worker amid a renewal
    client.register_plugin(Noted(), name="noted")
    assert isinstance(limited(client, sleeps_in_c, tmp_path / "stuck").exception(TIMEOUT), TimeoutError)
    until(lambda: count(tmp_path / "setup") == 2 and count(tmp_path / "teardown") == 1)
    pid_of(client)
    client.unregister_worker_plugin("noted")


def test_a_plugin_that_came_after_the_start_is_torn_down_without_a_crash(tmp_path, capfd):
    with Client(interrupt_grace=0.3, **ONE) as client:
        client.register_plugin(WorkerPlugin())
        before = pid_of(client)
        assert isinstance(limited(client, sleeps_in_c, tmp_path / "stuck").exception(TIMEOUT), TimeoutError)
        assert pid_of(client) != before
        log = capfd.readouterr().err
    assert "Restarting worker" in log and "signal" not in log


def waits_for_grandchild(path):
    with open(path, "w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        subprocess.run("echo; sleep 600; true", shell=True, stdout=file)


def starts_a_server():
    pid = subprocess.Popen(["sleep", "600"]).pid
    time.sleep(0.05)  # the system counts the age of a process in ticks
    return pid


def test_only_the_subprocesses_of_unfinished_tasks_end_with_the_worker(client, tmp_path):
    before, server = pid_of(client), client.submit(starts_a_server).result(TIMEOUT)
    stuck = client.submit(waits_for_grandchild, tmp_path / "lock")
    until(lambda: count(tmp_path / "lock"))
    stuck.cancel(interrupt=True)
    until(lambda: pid_of(client) != before)
    with open(tmp_path / "lock") as file:
        fcntl.flock(file, fcntl.LOCK_EX)  # waits for all that have inherited it
    state = subprocess.run(["ps", "-o", "stat=", "-p", str(server)], capture_output=True, text=True).stdout.strip()
    os.kill(server, 9)
    assert state.startswith(("S", "R"))


def blocks_until_written(fifo):
    os.close(os.open(fifo, os.O_RDONLY))


@pytest.mark.parametrize("obstacle", ["nanny", "actors"])
def test_a_worker_that_cannot_be_renewed_warns_and_goes_on(tmp_path, obstacle):
    os.mkfifo(fifo := tmp_path / "fifo")
    # Without a GIL, catch_warnings() hears only the threads that start inside it.
    with (warnings.catch_warnings(record=True) as caught,
          Client(threads_per_worker=1, processes=obstacle == "actors", **ONE) as client):
        warnings.simplefilter("always", UserWarning)
        actor = client.submit(list, actor=True).result(TIMEOUT) if obstacle == "actors" else None
        before = pid_of(client)
        with pytest.raises(TimeoutError, match="in blocks_until_written"):
            limited(client, blocks_until_written, fifo, retries=1).result(TIMEOUT)
        until(lambda: pid_of(client) == before and any(one.category is UserWarning for one in caught))
        told = next(one.message for one in caught if one.category is UserWarning)
        assert re.search(rf"blocks_until_written.*still runs.*{obstacle}", str(told))
        assert actor is None or actor.copy().result() == []
        os.close(os.open(fifo, os.O_WRONLY))


def leaks(number):
    vars(sys).setdefault("leaked", []).append(b"x" * 30_000_000)
    return number


def test_a_worker_that_stays_full_is_renewed():
    with Client(threads_per_worker=1, memory_limit="400MB", **ONE) as client:
        before, scattered = pid_of(client), client.scatter(b"kept")
        assert [client.submit(leaks, number).result(TIMEOUT) for number in range(14)] == list(range(14))
        assert pid_of(client) != before and scattered.result(TIMEOUT) == b"kept"


def test_leaking_subtasks_fail_if_their_parent_keeps_the_only_worker_from_a_renewal():
    def parent():
        with worker_client() as inner:
            return [inner.submit(leaks, number).result() for number in range(14)]

    with Client(threads_per_worker=1, memory_limit="400MB", **ONE) as client:
        with pytest.raises(MemoryError, match="the task that submitted it waits.*Add a worker"):
            client.submit(parent).result(TIMEOUT)
        assert client.submit(leaks, 1).result(TIMEOUT) == 1


@pytest.mark.filterwarnings("ignore:Worker .* was killed")
def test_a_kill_for_memory_keeps_scattered_data(tmp_path):
    def grows_once(given):
        note(tmp_path / "runs")
        held = []
        while count(tmp_path / "runs") == 1:
            held.append(b"x" * 2_000_000)
            time.sleep(0.01 if len(held) < 100 else 0.05)
        return len(given)

    with Client(threads_per_worker=1, memory_limit="400MB", **ONE) as client:
        before, rows = pid_of(client), pd.DataFrame({"x": range(1000)})
        letters, table, large = client.scatter([frozenset("ab"), rows, b"y" * 5_000_000])
        assert client.submit(grows_once, letters).result(TIMEOUT) == 2 and pid_of(client) != before
        assert table.result(TIMEOUT).equals(rows) and large.result(TIMEOUT) == b"y" * 5_000_000


def test_a_parent_does_not_wait_out_the_grace_period_for_its_subtasks(tmp_path):
    def parent():
        with worker_client() as inner:
            note(tmp_path / "begun")
            until(lambda: count(tmp_path / "release"))
            return inner.submit(abs, -1).result()

    with Client(lifetime=3, lifetime_grace=10 * TIMEOUT, lifetime_restart=True, **ONE) as client:
        future = client.submit(parent)
        until(lambda: count(tmp_path / "begun"))
        until(lambda: [worker["status"] for worker in client.scheduler_info()["workers"].values()] == ["paused"])
        note(tmp_path / "release")
        assert future.result(TIMEOUT) == 1 and count(tmp_path / "begun") > 1


def test_a_task_outlasts_the_lifetime_of_the_only_worker(tmp_path):
    with Client(threads_per_worker=2, lifetime=2, lifetime_restart=True, **ONE) as client:
        long = client.submit(waits_for, tmp_path / "begun", tmp_path / "release")
        until(lambda: count(tmp_path / "begun"))
        until(lambda: [worker["status"] for worker in client.scheduler_info()["workers"].values()] == ["paused"])
        later = client.submit(os.getpid)
        note(tmp_path / "release")
        assert later.result(TIMEOUT) != long.result(TIMEOUT) and count(tmp_path / "begun") == 1


def test_a_task_that_outlasts_the_grace_period_cleans_up_and_runs_again(tmp_path):
    def hangs_once():
        try:
            return "again" if count(tmp_path / "begun") else waits_for(tmp_path / "begun", tmp_path / "never")
        finally:
            note(tmp_path / "cleaned")

    with Client(threads_per_worker=1, lifetime=2, lifetime_grace=0.1, lifetime_restart=True, **ONE) as client:
        assert client.submit(hangs_once).result(TIMEOUT) == "again" and count(tmp_path / "cleaned") >= 2


@pytest.mark.parametrize("blocks", [False, True])
def test_a_task_that_outlasts_every_lifetime_fails(tmp_path, blocks):
    with Client(lifetime=1, lifetime_grace=0.5, interrupt_grace=0.3, lifetime_restart=True, **ONE) as client:
        call = (sleeps_in_c, tmp_path / "begun") if blocks else (waits_for, tmp_path / "begun", tmp_path / "never")
        error = client.submit(*call).exception(TIMEOUT)
        assert isinstance(error, TimeoutError) and re.search("outlasts the lifetime.*--lifetime-grace", str(error))


@contextlib.contextmanager
def worker_of(address):
    command = [sys.executable, "-m", "cdask", "worker", address, "--nthreads=1", "--interrupt-grace=0.3", "--quiet"]
    with subprocess.Popen(command, env=os.environ | {"PYTHONPATH": os.pathsep.join(sys.path)}) as process:
        try:
            yield
        finally:
            process.terminate()


@pytest.mark.filterwarnings("ignore")
def test_under_dasks_scheduler_results_go_to_other_workers(tmp_path):
    dask, distributed = pytest.importorskip("dask"), pytest.importorskip("distributed")
    os.mkfifo(fifo := tmp_path / "fifo")

    def time_out():
        with dask.annotate(time_limit="300ms"):
            task = dask.delayed(blocks_until_written)(fifo)
        with pytest.raises(TimeoutError, match="in blocks_until_written"):
            client.compute(task, workers=[first], optimize_graph=False).result(TIMEOUT)

    with (distributed.LocalCluster(n_workers=0, dashboard_address="127.0.0.1:0") as cluster,
          distributed.Client(cluster, set_as_default=False) as client, worker_of(cluster.scheduler_address)):
        client.wait_for_workers(1, TIMEOUT)
        (first,), before, scattered = client.nthreads(), pid_of(client), client.scatter(b"kept")
        time_out()
        assert pid_of(client) == before  # nobody could take its results
        with worker_of(cluster.scheduler_address):
            client.wait_for_workers(2, TIMEOUT)
            time_out()
            until(lambda: len(workers := client.nthreads()) == 2 and first not in workers)
            assert scattered.result(TIMEOUT) == b"kept"
