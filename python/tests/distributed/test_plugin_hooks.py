"""Plugins' hooks are called as in Dask, and Dask's stock plugins, forwarded logs and MemorySampler work."""
import asyncio
import logging.handlers
import os
import pathlib
import sys
import threading
import time
import zipfile

import cloudpickle
import pytest

from cdask.distributed import Client, WorkerPlugin, get_worker, wait
from cdask.distributed.diagnostics import plugin as stock

distributed = pytest.importorskip("distributed")
ONE = {"n_workers": 1, "threads_per_worker": 1, "dashboard_address": None}


@pytest.fixture(autouse=True)
def by_value():
    """A worker that imported this module would also import Dask."""
    cloudpickle.register_pickle_by_value(sys.modules[__name__])
    yield
    cloudpickle.unregister_pickle_by_value(sys.modules[__name__])


@pytest.fixture(scope="module")
def client():
    with Client(set_as_default=False, **ONE) as client:
        yield client


def until(condition):
    end = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < end
        time.sleep(0.01)


def on_worker(client, function):
    [answer] = client.run(function).values()
    return answer


def story_on(client, base):
    class Story(base):
        def setup(self, worker):
            self.worker, self.steps = worker, []

        def transition(self, key, start, finish, **kwargs):
            self.steps.append((key, start, finish, finish == "error" and "seven" in self.worker.state.tasks[key].exception_text))
            raise RuntimeError("which does the task no harm")

    def steps(dask_worker):
        return list(map(tuple, dask_worker.plugins["story"].steps))

    client.register_plugin(Story(), name="story")
    for key, text in (("good", 1), "7"), ("bad", "seven"):
        future = client.submit(int, text, key=key)
        future.exception()
        assert {"memory", "error"} & {finish for one, _, finish, _ in on_worker(client, steps) if one == key}
        future.release()
        until(lambda: on_worker(client, steps)[-1][2] == "forgotten")
    return list(on_worker(client, steps))


@pytest.mark.parametrize("base, processes", [(WorkerPlugin, True), (distributed.WorkerPlugin, False)])
def test_transitions_are_dasks(base, processes):
    with distributed.Client(processes=False, set_as_default=False, **ONE) as dasks:
        expected = story_on(dasks, distributed.WorkerPlugin)
    with Client(processes=processes, **ONE) as client:
        assert story_on(client, base) == expected


def test_workers_call_python_only_while_a_plugin_listens():
    class Listener(WorkerPlugin):
        def transition(self, key, start, finish):
            pass

    def count_calls():
        from cdask.distributed._worker import installed_plugins
        notify, get_worker().calls = installed_plugins.notify, []
        installed_plugins.notify = lambda *fields: get_worker().calls.append(fields) or notify(*fields)

    def calls_after_tasks():
        client.gather(client.map(abs, range(50), pure=False))
        return on_worker(client, lambda: len(get_worker().calls))

    with Client(**ONE) as client:
        client.register_worker_callbacks(count_calls)
        assert calls_after_tasks() == 0
        client.register_plugin(Listener(), name="listener")
        assert calls_after_tasks() >= 200
        client.unregister_worker_plugin("listener")
        assert calls_after_tasks() == calls_after_tasks()
        assert not on_worker(client, lambda: "distributed" in sys.modules)


@pytest.mark.parametrize("processes", [True, False])
def test_each_worker_sets_up_once_and_tears_down_at_its_end(tmp_path, processes):
    class Diary(WorkerPlugin):
        name, idempotent = "diary", True

        def note(self, text):
            with open(tmp_path / self.worker.name, "a") as file:
                file.write(f"{text} ")

        async def setup(self, worker):
            self.worker = worker
            self.note("setup")
            asyncio.get_running_loop().call_later(0.01, self.note, "timer")

        def teardown(self, worker):
            self.note("teardown")

    with Client(processes=processes, **ONE) as client:
        client.register_plugin(Diary())
        client.register_plugin(Diary())
        client.cluster.scale(2)
        until(lambda: sum("timer" in file.read_text() for file in tmp_path.iterdir()) == 2)
    assert [file.read_text() for file in tmp_path.iterdir()] == ["setup timer teardown "] * 2


@pytest.mark.parametrize("processes", [True, False])
def test_forward_logging(processes):
    def work(text):
        logger = logging.getLogger("orders.stock")
        try:
            raise KeyError(text)
        except KeyError:
            logger.exception("no %s", text, extra={"place": pathlib.Path("shelf"), "count": 2**70, "stream": iter(())})
        get_worker().log_event("done", text)

    handler, done = logging.handlers.BufferingHandler(100), []
    logging.getLogger("orders").addHandler(handler)
    with Client(processes=processes, **ONE) as client:
        client.subscribe_topic("done", done.append)
        for count, change in enumerate([lambda: client.forward_logging("orders"), lambda: client.unforward_logging("orders"),
                                        lambda: client.forward_logging("orders", logging.CRITICAL)], 1):
            change()
            wait(client.submit(work, f"tea{count}"))
            until(lambda count=count: len(done) == count)
    logging.getLogger("orders").removeHandler(handler)
    assert [one.getMessage() for one in handler.buffer] == ["no tea1", "no tea2", "no tea3"][:1 if processes else 3]
    assert "KeyError: 'tea1'" in handler.format(handler.buffer[0]) and str(handler.buffer[0].place) == "shelf"


def test_upload_directory_and_environ(client, tmp_path):
    (folder := tmp_path / "greetings").mkdir()
    (folder / "english.py").write_text("WORD = 'hello'")
    client.register_plugin(stock.UploadDirectory(str(folder), update_path=True, skip_words=()))
    before = on_worker(client, os.getpid)
    client.register_plugin(stock.Environ({"COLOUR": 7, "MALLOC_ARENA_MAX": 3}), name="variables")
    assert on_worker(client, lambda: (os.getpid() != before, os.environ["COLOUR"])) == (True, "7")
    words = client.submit(lambda: __import__("english").WORD + __import__("greetings.english").english.WORD)
    assert words.result() == "hello" * 2
    until(lambda: "has set MALLOC_ARENA_MAX after" in str(client.get_events("warn")))
    client.unregister_worker_plugin("variables", nanny=True)


def test_a_nanny_plugin_of_dasks_client_warns(client):
    with distributed.Client(client.address, set_as_default=False) as dasks:
        dasks.register_plugin(distributed.NannyPlugin())
    assert "nannies ignore this plugin" in str(client.get_events("warn"))


def test_pip_install(client, tmp_path):
    pytest.importorskip("pip")
    with zipfile.ZipFile(wheel := tmp_path / "tiny-1-py3-none-any.whl", "w") as archive:
        archive.writestr("tiny.py", "")
        for name, text in {"METADATA": "Metadata-Version: 2.1\nName: tiny\nVersion: 1\n", "RECORD": "",
                           "WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n"}.items():
            archive.writestr(f"tiny-1.dist-info/{name}", text)
    folder = on_worker(client, lambda: get_worker().local_directory)
    client.register_plugin(stock.PipInstall([str(wheel)], ["--no-index", "--target", folder]), name="pip")
    assert client.submit(lambda: __import__("tiny").__file__).result().startswith(folder)
    client.unregister_scheduler_plugin("pip")


def test_forward_output_keeps_the_order(client):
    def printed():
        return "".join("".join(event["args"]) for _, event in client.get_events("print")).split()

    client.register_plugin(stock.ForwardOutput(), name="output")
    client.submit(lambda: [print(number) for number in range(30)]).result()
    client.unregister_worker_plugin("output")
    until(lambda: len(printed()) >= 30)
    assert printed() == list(map(str, range(30)))


def test_run_without_waiting(client):
    async def for_ever(dask_worker):
        dask_worker.log_event("begun", 1)
        await asyncio.sleep(3600)

    assert client.run(for_ever, wait=False) is None
    until(lambda: client.get_events("begun"))


def test_memory_sampler():
    from cdask.distributed.diagnostics import MemorySampler
    with Client(processes=False, **ONE) as client:
        wait(held := client.submit(bytes, 10**6))
        for sampler in MemorySampler(), distributed.diagnostics.MemorySampler():
            with sampler.sample("process"), sampler.sample("managed", measure="managed", client=client):
                pass
            peaks = sampler.to_pandas().max()
            assert peaks.process > peaks.managed == sum(client.nbytes([held.key]).values())
        for wrong in {"measure": "weight"}, {"interval": 0}:
            with pytest.raises(ValueError, match=next(iter(wrong))), MemorySampler().sample(**wrong):
                pass
        client.scheduler.memory_sampler_start(client=client.id, measure="process", interval=3600)  # ends with the scheduler


@pytest.mark.parametrize("processes", [True, False])
def test_hooks_share_a_thread_and_its_loop(processes):
    """Those of all plugins, of either base class, and also once a hook has asked for a member that needs Dask's worker."""
    def plugin(base):
        class Places(base):
            def note(self, hook):
                self.places.setdefault(hook, set()).add((threading.get_ident(), id(asyncio.get_running_loop())))

            def setup(self, worker):
                self.places = worker.places = getattr(worker, "places", {})
                self.note("setup")
                asyncio.get_running_loop().call_soon(self.note, "asyncio")
                worker.loop.add_callback(self.note, "tornado")

            def transition(self, key, start, finish, **kwargs):
                self.note("transition")
                assert get_worker().places is distributed.get_worker().places
                self.note("get_worker")

            async def teardown(self, worker):
                await asyncio.sleep(0)
                self.note("teardown")
        return Places()

    with Client(processes=processes, **ONE) as client:
        for name, base in ("own", WorkerPlugin), ("dask", distributed.WorkerPlugin):
            client.register_plugin(plugin(base), name=name)
        client.submit(abs, -1).result()
        for name in "own", "dask":
            client.unregister_worker_plugin(name)
        places = on_worker(client, lambda dask_worker: dask_worker.places)
    assert set(places) == {"setup", "asyncio", "tornado", "transition", "get_worker", "teardown"}
    assert len(set().union(*places.values())) == 1


def test_a_setup_may_wait_for_a_task():
    """Its transitions are reported afterwards."""
    class Steps(WorkerPlugin):
        def setup(self, worker):
            worker.steps = self.steps = []

        def transition(self, key, start, finish, **kwargs):
            self.steps.append(finish)

    def compute(dask_worker):
        from cdask.distributed import get_client
        dask_worker.answer = get_client().submit(abs, -4).result()

    with Client(**ONE) as client:
        client.register_plugin(Steps())
        client.register_worker_callbacks(compute)
        until(lambda: "memory" in on_worker(client, lambda dask_worker: dask_worker.steps))
        answer, steps = on_worker(client, lambda dask_worker: (dask_worker.answer, dask_worker.steps))
    assert answer == 4 and list(steps[:4]) == ["waiting", "ready", "executing", "memory"]


def test_an_exit_does_not_end_the_loop(client):
    with pytest.raises(RuntimeError, match="SystemExit: 3"):
        client.register_worker_callbacks(lambda: sys.exit(3))
    client.register_worker_callbacks(lambda: asyncio.get_running_loop().call_soon(sys.exit) and None)
    client.register_worker_callbacks(lambda dask_worker: setattr(dask_worker, "is_alive", True))
    assert on_worker(client, lambda dask_worker: dask_worker.is_alive)


def test_only_dasks_shuffle_plugin_is_left_for_later(tmp_path):
    """Plugins and files may mention it, and a worker that joins later gets them without importing Dask."""
    def seen():
        return os.getenv("MENTIONED"), getattr(sys.modules.get("mentions_shuffle"), "TEXT", None), "distributed" in sys.modules

    text = "distributed.shuffle._worker_plugin ShuffleWorkerPlugin"
    (tmp_path / "mentions_shuffle.py").write_text(f"TEXT = {text!r}")
    with Client(**ONE) as client:
        client.register_worker_callbacks(lambda: os.environ.update(MENTIONED=text))
        client.upload_file(tmp_path / "mentions_shuffle.py")
        client.cluster.scale(2)
        until(lambda: list(client.run(seen).values()) == [(text, text, False)] * 2)


def test_an_upload_replaces_a_file_of_the_same_size(tmp_path):
    with Client(env={"PYTHONDONTWRITEBYTECODE": ""}, **ONE) as client:
        for rate in range(4):
            (tmp_path / "same_size.py").write_text(f"RATE = {rate}")
            client.upload_file(tmp_path / "same_size.py")
            assert on_worker(client, lambda: sys.modules["same_size"].RATE) == rate


def test_synchronous_hooks_may_run_a_loop():
    """A new one, or the worker's. Afterwards the worker's still serves, and asyncio is as it was."""
    async def echo(word):
        await asyncio.sleep(0)
        return word

    class Runs(WorkerPlugin):
        def setup(self, worker):
            worker.heard = self.heard = set()
            loop, other = asyncio.get_running_loop(), asyncio.new_event_loop()
            assert loop.is_running()
            self.heard.add(asyncio.get_event_loop().run_until_complete(echo("own")))
            self.heard.add(other.run_until_complete(echo("other")))
            other.close()
            self.heard.add(asyncio.run(echo("setup")))
            loop.call_soon(self.heard.add, "later")

        def transition(self, key, start, finish, **kwargs):
            self.heard.add(asyncio.run(echo("transition")))

        def teardown(self, worker):
            self.heard.add(asyncio.run(echo("teardown")))

    def heard(dask_worker):
        return dask_worker.heard, asyncio.events._get_running_loop is asyncio._get_running_loop

    with Client(**ONE) as client:
        client.register_plugin(Runs(), name="runs")
        client.submit(abs, -1).result()
        client.unregister_worker_plugin("runs")
        assert on_worker(client, heard) == ({"own", "other", "setup", "later", "transition", "teardown"}, True)


def test_a_failed_setup_on_a_later_worker_warns():
    # Without a GIL, pytest.warns() hears only the threads that start inside it.
    with pytest.warns(UserWarning, match="without the plugin .*by zero") as seen, Client(**{**ONE, "n_workers": 0}) as client:
        client.register_worker_callbacks(lambda: 1 / 0)
        client.cluster.scale(1)
        until(lambda: any("without the plugin" in str(one.message) for one in seen))
