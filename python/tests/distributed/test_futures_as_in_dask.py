"""Futures and gather() behave as programs for dask.distributed expect."""
import asyncio
import concurrent.futures
import operator
import pickle
import signal
import subprocess
import sys
import threading
import time

import pytest

from cdask._binding import _interrupts, _signals
from cdask.distributed import (
    CancelledError,
    Client,
    Event,
    Future,
    Queue,
    Variable,
    as_completed,
    futures_of,
    get_worker,
    wait,
    worker_client,
)
from cdask.distributed._client.gathering import gathered


@pytest.fixture(scope="module")
def client():
    with Client(n_workers=1, threads_per_worker=2, processes=False, dashboard_address=None) as opened:
        yield opened


@pytest.fixture
def blocked(client):
    event = Event()
    yield client.submit(Event.wait, event, pure=False)
    event.set()


def test_gather_raises_while_other_tasks_run(client, blocked):
    with pytest.raises(ZeroDivisionError):
        client.gather([blocked, client.submit(operator.truediv, 1, 0)])
    (later := client.submit(str, blocked)).cancel(force=True)
    with pytest.raises(CancelledError):
        client.gather({"a": blocked, "b": later})
    assert not blocked.done()


def test_a_future_knows_its_type_and_takes_attributes(client):
    first, second = client.scatter([1j, b"x"])
    first.label = "mine"
    assert (first.type, second.type, first.label, Future[int].__origin__) == (complex, bytes, "mine", Future)


def test_a_single_asynchronous_call(client):
    failed = client.submit(int, "x")
    assert isinstance(asyncio.run(failed.exception(asynchronous=True)), ValueError)


def test_options_that_are_dropped_warn(client):
    lazy = pytest.importorskip("dask").delayed(list)()
    with pytest.warns(UserWarning, match="actor=True"):
        assert lazy.compute(actors=lazy) == []


def test_an_executor_reports_cancelled_calls(client, blocked):
    executor = client.get_executor()
    call = executor.submit(repr, blocked)
    executor.shutdown(wait=False)
    concurrent.futures.wait([call])
    assert call.cancelled()


@pytest.mark.parametrize("processes", [True, False])
def test_a_task_computes_persisted_collections(processes):
    """The cluster's only thread runs that task."""
    arrays, bags = pytest.importorskip("dask.array"), pytest.importorskip("dask.bag")

    def work(x):
        return x.sum().compute(), list(x.compute()), x.max().persist().compute()

    with Client(n_workers=1, threads_per_worker=1, processes=processes, dashboard_address=None) as own:
        for lazy in arrays.arange(4, chunks=2), bags.range(4, npartitions=2):
            kept = lazy.persist()
            assert own.submit(work, kept).result() == (6, [0, 1, 2, 3], 3)


def test_a_shared_future_knows_its_status(client):
    future = client.submit(abs, -7, key=("shared", 1))
    future.result()
    for kind, give in (Queue, Queue.put), (Variable, Variable.set):
        give(kind("status"), future)
        with Client(client.address, set_as_default=False) as other:
            received = kind("status", other).get()
            assert (received.status, received.key) == ("finished", future.key)


def test_an_actor_knows_its_worker(client):
    class Asking:
        def address(self):
            return get_worker().address

        async def absolute(self, x):
            with worker_client() as own:
                return await own.submit(abs, x)

    actor = client.submit(Asking, actor=True).result()
    assert [actor.address().result()] == list(client.nthreads()) and actor.absolute(-2).result() == 2


def test_futures_in_graphs_of_dasks(client):
    bags, part = pytest.importorskip("dask.bag"), client.submit(list, (1, 2))
    bag = bags.Bag({("part", 0): part}, "part", 1)
    assert futures_of(bag) == [part] and bag.compute() == [1, 2]
    assert bag.persist().map(operator.sub, client.scatter(10)).compute() == [-9, -8]


def test_a_key_that_is_used_again_gets_no_earlier_result(client):
    """Not with `del`: without a GIL, any profiler's thread in this process keeps deleted variables for a moment."""
    for number in range(500):
        first = client.submit(abs, number, key="again")
        assert first.result() == number
        second = client.submit(abs, number, key="again")  # the scheduler reports on the key once more
        assert second.result() == number
        first.release()
        second.release()


DELETING = """
from cdask.distributed import Client

with Client(n_workers=1, threads_per_worker=2, dashboard_address=None) as client:
    for number in range(500):
        first = client.submit(abs, number, key="again")
        assert first.result() == number
        second = client.submit(abs, number, key="again")
        assert second.result() == number
        del first, second
"""


def test_deleted_futures_leave_no_earlier_result():
    """In a new process, since Dask's workers and schedulers leave their profilers' threads in this one."""
    subprocess.run([sys.executable, "-c", DELETING], check=True, timeout=240)


def test_a_future_that_was_unpickled_without_a_client_can_be_released(client):
    program = "import pickle, sys; future = pickle.load(sys.stdin.buffer); future.release(); print(future.key)"
    pickled = pickle.dumps(client.submit(abs, -1, key="pickled"))
    assert subprocess.check_output([sys.executable, "-c", program], input=pickled, timeout=240) == b"pickled\n"


def test_a_release_takes_effect_while_a_traceback_is_kept(client):
    failed = client.submit(int, "x", key="parsed")
    with pytest.raises(ValueError) as kept:
        failed.result()
    failed.release()
    assert client.submit(int, "7", key="parsed").result() == 7 and kept.tb


def test_a_release_takes_effect_while_a_profiler_keeps_frames(client):
    first, frames = client.submit(abs, -1, key="profiled"), []
    sys.setprofile(lambda frame, *_: frames.append(frame))
    try:
        first.result()
    finally:
        sys.setprofile(None)
    first.release()
    assert client.submit(abs, -2, key="profiled").result() == 2 and frames


@pytest.mark.parametrize("count", [1, 3])
def test_a_running_gather_keeps_the_results_of_released_futures(client, count):
    event, is_waiting = Event(), threading.Event()
    futures = [client.submit(lambda event, text: event.wait() and text, event, "old", key=f"gathered-{count}-{i}")
               for i in range(count)]

    def gather():
        sys.setprofile(lambda frame, *_: frame.f_code.co_name == "waited" and is_waiting.set())
        return gathered(client, futures, timeout=60)  # without a timeout, it would end when it next looks for a cancelled future

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        gathering = pool.submit(gather)
        assert is_waiting.wait(60)
        handle = futures[0]._handle
        futures[0].release()
        handle.release()  # as a second thread would, which has found the handle in time
        same = client.submit(str, "new", key=futures[0].key)
        event.set()
        assert gathering.result(60) == ["old"] * count
    same.release()
    assert client.submit(str, "new", key=futures[0].key).result() == "new"


def test_a_task_gets_an_argument_that_is_released_while_it_is_sent(client):
    class Releasing:
        def __reduce__(self):
            argument.release()
            return int, (1,)

    argument = client.submit(abs, -5, pure=False)
    assert client.submit(operator.add, argument, Releasing(), pure=False).result() == 6 and argument.cancelled()


@pytest.mark.parametrize("how", ["wait", "as_completed", "exception", "actor", "sync"])
def test_a_signal_that_reaches_another_thread_ends_a_wait(client, how):
    """Like one that arrives just before the wait, it does not wake the main thread."""
    class Waiting:
        def wait(self, event):
            return event.wait()

    event = Event()
    if how == "actor":
        pending = (actor := client.submit(Waiting, actor=True, pure=False).result()).wait(event)  # noqa: F841 - it must stay
    else:
        pending = client.submit(Event.wait, event, pure=False)
    waits = {"wait": lambda: wait([pending], 100), "as_completed": lambda: next(as_completed([pending], timeout=100)),
             "exception": lambda: pending.exception(100), "actor": lambda: pending.result(100),
             "sync": lambda: client.sync(event.wait, 100)}
    main, start, has_ended = threading.main_thread().ident, time.monotonic(), threading.Event()

    def send():
        while not has_ended.wait(0.001):
            with _interrupts._without_collections():
                code = sys._current_frames()[main].f_code
            if code is _signals.acquire.__code__:
                return signal.raise_signal(signal.SIGUSR1)

    sender = threading.Thread(target=send)
    before = signal.signal(signal.SIGUSR1, signal.default_int_handler)
    try:
        with pytest.raises(KeyboardInterrupt):
            sender.start()
            waits[how]()
    finally:
        has_ended.set()
        sender.join()
        signal.signal(signal.SIGUSR1, before)
        event.set()
    assert time.monotonic() - start < 100


def test_polling_an_actor_leaves_nothing_behind(client):
    class Waiting:
        def wait(self, event):
            return event.wait()

    event, actor = Event(), client.submit(Waiting, actor=True, pure=False).result()
    pending, callbacks = actor.wait(event), []
    for _ in range(3):
        with pytest.raises(concurrent.futures.TimeoutError):
            pending.result(0)
        callbacks.append(len(pending._future._done_callbacks))
    assert len(set(callbacks)) == 1 and not pending._pending.waiters
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        waits = [pool.submit(pending.result, 100) for _ in range(2)]
        while len(pending._pending.waiters) < 2 and not any(one.done() for one in waits):
            time.sleep(0.001)
        event.set()
        assert [one.result(60) for one in waits] == [True, True]


def test_a_finalizer_may_release_a_future_while_the_client_holds_its_locks(client):
    pending, told = client.submit(abs, 1, workers=["nobody"], pure=False), threading.Event()
    pending.add_done_callback(lambda _: told.set())
    with client._lock, client._callbacks_lock:
        pending.release()
    assert told.wait(60)
