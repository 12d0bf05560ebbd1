"""Builds the graphs of Dask's expressions for cdask's scheduler, which starts this as a process of its own, and calls what
clients run on the scheduler.

The build puts this file into the scheduler. It speaks Dask's messages over the socket that is its standard input: "graph"
comes, "begun" says how many tasks it has, these go back in batches, then "done"; or "failed", with the exception. Graphs have
threads of their own, so that a small one is not kept waiting by a large one. "call" is answered when it has ended.
All that it makes is what Dask's own scheduler would make, by the same functions.
"""
import ast
import asyncio
import contextlib
import copyreg
import ctypes
import functools
import gc
import importlib
import inspect
import io
import itertools
import operator
import os
import re
import select
import signal
import socket
import struct
import sys
import tempfile
import threading
import time
import types
import zipfile
from concurrent.futures import ThreadPoolExecutor
from pickle import Unpickler

OLDEST_DASK, NEWEST_DASK = "2025.4", "2027.1"  # this Python may lack cdask, whose _requirements.py has the first
NO_DASK = 3  # the exit status that lets the scheduler look for another Python

sys.path.pop(0)  # where this file is
if sys.version_info < (3, 12):  # before that, cached properties of one class are made one after the other, graphs among them
    functools.RLock = contextlib.nullcontext  # type: ignore[attr-defined]
signal.signal(signal.SIGINT, signal.SIG_IGN)  # Ctrl-C is for the scheduler, which ends this
REASON = 4  # the file that the scheduler reads when this has ended


def give_up(why: str) -> None:
    os.write(REASON, why.encode()[:500])
    sys.exit(NO_DASK)


def end_with_scheduler() -> None:
    """The end of the connection is not enough: an import or a client's function may keep this process busy."""
    prctl, scheduler = getattr(ctypes.CDLL(None), "prctl", None), os.getppid()
    if prctl is not None and prctl(1, signal.SIGKILL) == 0:  # PR_SET_PDEATHSIG
        return

    def watch() -> None:
        while os.getppid() == scheduler:
            time.sleep(0.2)
        os._exit(1)
    threading.Thread(target=watch, daemon=True).start()


def require(package: types.ModuleType) -> None:
    """A build without a tag, whose version begins with 0+, counts as new."""
    name, version = package.__name__, package.__version__
    found, oldest = ([*map(int, re.findall(r"\d+", one)[:2])] for one in (version, OLDEST_DASK))
    if found < oldest and not version.startswith("0+"):
        give_up(f"cdask needs {name} {OLDEST_DASK} or newer, but {version} is installed for {sys.executable}")


end_with_scheduler()
try:
    import dask
    require(dask)
    import distributed
    require(distributed)
    import msgpack
except ImportError as error:
    give_up(f"{sys.executable} cannot import them ({error})")
try:
    import dask._expr
    import dask.utils
    from dask._task_spec import Alias, Task, convert_legacy_graph
    from dask.order import order
    from distributed import Security
    from distributed.cluster_dump import write_state
    from distributed.comm import connect
    from distributed.core import error_message, rpc
    from distributed.diagnostics.plugin import SchedulerPlugin, _get_plugin_name
    from distributed.protocol import pickle
    from distributed.protocol.compression import decompress
    from distributed.protocol.core import dumps, loads
    from distributed.protocol.serialize import Pickled, merge_and_deserialize
    from distributed.protocol.utils import msgpack_opts
    from distributed.scheduler import MemoryState, _cull
    from distributed.shuffle._core import P2PBarrierTask
    from distributed.utils import ensure_memoryview
    from distributed.worker import run
    from tornado.ioloop import IOLoop
except ImportError as error:
    give_up(f"{sys.executable} has dask {dask.__version__}, while this version of cdask is for {OLDEST_DASK} to {NEWEST_DASK} "
            f"({error})")

from collections.abc import Callable, Iterable, Iterator, Mapping  # noqa: E402
from typing import Any  # noqa: E402

BATCH_NTASKS = 1000
FIRST_NTASKS = 32  # of the first batch: workers begin with these while the others are still written
# What graphs of arrays and dataframes import, in small steps: graphs that come meanwhile wait for the one at hand.
AHEAD = ["numpy", "pyarrow", "pandas", "scipy.sparse", "dask.array", "fsspec", "pyarrow.dataset", "dask.dataframe", "partd"]
ADVICE = ("The scheduler's Python is {python}, with dask {version}: it needs the packages that the program uses. Install them "
          "there, name another Python with `cdask scheduler --python`, or put modules of your own on its PYTHONPATH.")


class Connection:
    """Messages over a socket, in Dask's framing."""

    def __init__(self, fd: int) -> None:
        self.input = socket.socket(fileno=fd)
        self.output = os.fdopen(os.dup(fd), "wb")
        self.lock = threading.Lock()  # whoever has something to say says it

    def has_more(self, timeout: float = 0) -> bool:
        """Whether something has come that is not read yet."""
        return bool(select.select([self.input], [], [], timeout)[0])

    def read_bytes(self, nbytes: int) -> memoryview:
        """In one go: between two calls of the system all graphs that are being built have their turn."""
        data = memoryview(bytearray(nbytes))
        left = data
        while left.nbytes:
            count = self.input.recv_into(left, 0, socket.MSG_WAITALL)
            if not count:
                sys.exit()  # the scheduler has gone
            left = left[count:]
        return data

    def read(self) -> list[memoryview]:
        data = self.read_bytes(*struct.unpack("<Q", self.read_bytes(8)))
        nframes, = struct.unpack_from("<Q", data)
        place = 8 * (1 + nframes)
        frames = []
        for size in struct.unpack_from(f"<{nframes}Q", data, 8):
            frames.append(data[place:place + size])
            place += size
        return frames

    def write(self, message: object) -> None:
        """Whole messages, whatever happens to the thread: what is called here does not run Python's code."""
        frames = dumps(message, context={"compression": None})
        sizes = [memoryview(frame).nbytes for frame in frames]
        prelude = struct.pack(f"<{2 + len(sizes)}Q", 8 * (1 + len(sizes)) + sum(sizes), len(sizes), *sizes)
        with self.lock:
            self.output.writelines([prelude, *frames])
            self.output.flush()


def with_advice(error: Exception) -> RuntimeError:
    why = f"cdask's scheduler cannot read this graph: {type(error).__name__}: {error}. "
    return RuntimeError(why + ADVICE.format(python=sys.executable, version=dask.__version__))


def read_expression(serialized: Any) -> Any:
    try:
        frames = serialized.frames
        if "compression" in serialized.header:
            frames = decompress(serialized.header, frames)
        return merge_and_deserialize(serialized.header, frames)
    except Exception as error:
        raise with_advice(error) from error


def pickle_tasks_quickly() -> None:
    """Dask's __getstate__ looks up one slot after the other, which takes a sixth of the time in which tasks are written."""
    sample: Any = Task("key", abs, 1)
    with contextlib.suppress(AttributeError):
        make, arguments, state = sample.__reduce_ex__(5)[:3]
        state_of = operator.attrgetter(*Task.get_all_slots())
        if arguments == (Task,) and state_of(sample) == state:  # else this Dask pickles in another way, which then stays
            copyreg.pickle(Task, lambda task: (make, arguments, state_of(task)))  # type: ignore[arg-type,return-value]


def annotations_of(key: Any, everywhere: dict[str, Any], by_type: dict[str, dict[Any, Any]]) -> dict[str, Any] | None:
    """What a task is annotated with, if that differs from what all of the graph is: what its layer says counts more."""
    own = {kind: values[key] for kind, values in by_type.items() if values.get(key) is not None}
    if not own and not any(map(callable, everywhere.values())):
        return None
    return {kind: value(key) if callable(value) else value for kind, value in everywhere.items()} | own


def shuffle_of(task: Any) -> dict[str, Any] | None:
    """Of the barrier of a P2P shuffle: what makes it, and how its outputs follow each other."""
    if not isinstance(task, P2PBarrierTask):
        return None
    spec = task.spec
    parts = list(spec.output_partitions)
    places: Any = range(getattr(spec, "npartitions", len(parts)))  # of as many workers, each would have one
    return {"id": spec.id, "spec": pickle.dumps(spec), "nplaces": len(places),
            "outputs": [[part, spec.pick_worker(part, places)] for part in parts]}


def code_of(task: Any) -> Any:
    """Its pickle: in bytes, as most tasks are, or with the buffers that travel beside it."""
    buffers: list[Any] = []
    code = pickle.dumps(task, buffer_callback=buffers.append)
    return Pickled({"pickled-obj": code}, [ensure_memoryview(buffer) for buffer in buffers]) if buffers else code


def batches_of(ntasks: int) -> Iterator[tuple[int, int]]:
    """Where each begins and ends. They grow, so that the first comes soon and the others cost little."""
    first, size = 0, FIRST_NTASKS
    while first < ntasks:
        yield first, min(first + size, ntasks)
        first, size = first + size, min(2 * size, BATCH_NTASKS)


class Graph:
    """What a client has sent, as tasks."""

    def __init__(self, message: dict[str, Any]) -> None:
        expression = read_expression(message["expression"])
        graph = expression.__dask_graph__()
        self.by_type = expression.__dask_annotations__()
        self.tasks = _cull(convert_legacy_graph(graph), message["keys"])
        self.places = message["order"]
        self.everywhere = message["annotations"] or {}
        self.wanted = set(message["keys"])
        self.is_numbered = bool(message["order"])

    def put_in_order(self) -> None:
        self.places = self.places or order(self.tasks)

    def take(self, key: Any) -> list[Any]:
        """[key, [dependency, ...], order, task, annotations, shuffle]; it is kept no longer."""
        task = self.tasks.pop(key)
        return [key, list(task.dependencies), self.places.get(key, 0), code_of(task),
                annotations_of(key, self.everywhere, self.by_type), shuffle_of(task)]

    def batches(self) -> Iterator[dict[str, Any]]:
        keys = list(self.tasks)
        for first, end in batches_of(len(keys)):
            yield {"tasks": [self.take(key) for key in keys[first:end]]}

    def parts(self, keys: list[Any], places: Iterable[tuple[int, int]]) -> Iterator[dict[str, Any]]:
        """Batches that can be taken in one by one, as no task comes before those that it needs. "kept" are tasks that later ones
        or the client need; "done" are those of them that no later one does."""
        last_use = {needed: place for place, key in enumerate(keys) for needed in self.tasks[key].dependencies}
        all_kept: set[Any] = set()
        for first, end in places:
            some = keys[first:end]
            kept = [key for key in some if key in self.wanted or last_use.get(key, 0) >= end]
            all_kept.update(kept)
            used = all_kept & {*kept, *(needed for key in some for needed in self.tasks[key].dependencies)}
            done = [key for key in used if last_use.get(key, 0) < end]
            all_kept.difference_update(done)
            yield {"tasks": [self.take(key) for key in some], "kept": kept, "done": done,
                   "wanted": [key for key in kept if key in self.wanted]}

    def in_order(self) -> list[Any]:
        """Its keys, each after those that it needs. None where Dask's order is another one: lists of tasks that the client wants
        have any place. Sorting would be simpler, but keeps all threads waiting, for seconds where there are millions."""
        keys: list[Any] = [None] * (1 + max(self.places.values()))
        for key, task in self.tasks.items():
            place = self.places[key]
            if any(self.places.get(needed, -1) >= place for needed in task.dependencies):
                return []
            keys[place] = key
        found = [key for key in keys if key is not None]
        return found if len(found) == len(self.tasks) else []

    def senders(self) -> set[Any]:
        """The tasks that send rows into P2P shuffles. One that Dask has fused with others stands behind an alias."""
        found = set()
        for barrier in (task for task in self.tasks.values() if isinstance(task, P2PBarrierTask)):
            for key in barrier.dependencies:
                while isinstance(alias := self.tasks.get(key), Alias):
                    key = alias.target
                found.add(key)
        return found

    def before_shuffles(self, keys: list[Any], senders: set[Any]) -> list[Any]:
        """The first tasks that have nothing to do with P2P shuffles, to which the senders of rows belong."""
        shuffled = set(senders)
        found: list[Any] = []
        for key in keys:
            if key in shuffled or not shuffled.isdisjoint(self.tasks[key].dependencies):
                shuffled.add(key)
            elif len(found) < FIRST_NTASKS:
                found.append(key)
            else:
                break
        return found

    def in_time(self) -> Iterator[dict[str, Any]]:
        """All tasks, so that workers can begin with the first ones while the others are still written. But who sends rows asks
        for the barrier: these tasks and what follows them must all be there before the first of them runs."""
        if self.is_numbered or len(self.tasks) <= FIRST_NTASKS:
            yield from self.batches()
            return
        keys = self.in_order()
        senders = self.senders()
        if not senders:
            yield from self.parts(keys, batches_of(len(keys)))
        elif early := self.before_shuffles(keys, senders):
            chosen = set(early)
            yield from self.parts(early + [key for key in keys if key not in chosen], [(0, len(early))])
        yield from self.batches()


class Abandoned(SystemExit):
    """Nobody waits for the graph any longer. A thread may end with it without a word."""


def is_safe_to_interrupt(frame: types.FrameType | None) -> bool:
    """Not while it imports: half a package would stay in the process, and no later graph could use it. Nor inside Python's
    warnings, whose lock would stay taken."""
    if frame and frame.f_globals.get("__name__") in ("warnings", "_py_warnings"):
        return False
    while frame and not frame.f_code.co_filename.startswith("<frozen importlib"):
        frame = frame.f_back
    return frame is None


class Building(threading.Thread):
    """Of one graph, beside others."""

    all: dict[int, "Building"] = {}
    may_stop = False
    is_abandoned = False

    def __init__(self, connection: Connection, number: int, read: Callable[[], dict[str, Any]]) -> None:
        super().__init__(daemon=True)
        self.connection, self.number, self.read = connection, number, read
        self.graph: Graph | None = None
        self.lock = threading.Lock()

    def work(self, step: Callable[[], Any]) -> Any:
        """What `step` returns. Only there the thread may end: what it says is said as a whole, and nothing is logged of it."""
        with self.lock:
            if self.is_abandoned:
                raise Abandoned
            self.may_stop = True
        try:
            return step()
        finally:
            with self.lock:
                self.may_stop = False
            if self.is_abandoned and not isinstance(sys.exc_info()[1], Abandoned):
                self.await_end()

    def await_end(self) -> None:
        """The exception is on its way, unless somebody's code has caught it."""
        for _ in range(100):
            time.sleep(0.001)
        raise Abandoned

    def say(self, message: dict[str, Any]) -> None:
        self.connection.write(message | {"number": self.number})

    def build(self) -> None:
        message = self.read()
        graph = self.graph = self.work(lambda: Graph(message))
        self.say({"op": "begun", "ntasks": len(graph.tasks)})
        self.work(graph.put_in_order)
        absent = list(graph.wanted - graph.tasks.keys())
        batches = graph.in_time()
        while batch := self.work(lambda: next(batches, None)):
            self.say({"op": "tasks"} | batch)
        self.say({"op": "done", "absent": absent})

    def run(self) -> None:
        try:
            try:
                self.build()
            except Exception as error:
                self.say(error_message(error) | {"op": "failed"})
        except Abandoned:  # if all was said already, the scheduler does not mind
            self.say({"op": "failed"})
            while self.graph and self.graph.tasks:  # all at once, millions of them would keep other threads waiting
                self.graph.tasks.popitem()

    @classmethod
    def abandon(cls, number: int) -> None:
        """Its thread ends where it is, or when it works next; but what waits for the system is waited for."""
        if not (building := cls.all.get(number)):
            return
        with building.lock:
            building.is_abandoned = True
        threading.Thread(target=building.interrupt, daemon=True).start()

    def interrupt(self) -> None:
        while True:
            with self.lock:
                if not self.may_stop:
                    return
                frame = sys._current_frames().get(self.ident or 0)
                if is_safe_to_interrupt(frame) and self.raise_if_still_in(frame):
                    return
            time.sleep(0.01)

    def raise_if_still_in(self, frame: types.FrameType | None) -> bool:
        """Only iterators of C run between the look and the raise, so the thread cannot get the GIL and move on.

        This repeats cdask/_binding/_interrupts.py, since this Python may lack cdask.
        """
        arguments = ctypes.c_ulong(self.ident or 0), ctypes.py_object(Abandoned)
        is_same = map(operator.is_, [frame], map(dict.get, iter(sys._current_frames, None), [self.ident or 0]))
        return any(itertools.starmap(ctypes.pythonapi.PyThreadState_SetAsyncExc, itertools.compress([arguments], is_same)))

    @classmethod
    def is_any(cls) -> bool:
        for number in [number for number, building in cls.all.items() if not building.is_alive()]:
            del cls.all[number]
        return bool(cls.all)


def stored(data: bytes) -> str:
    """The path of a file with the data. It has no name where the system allows that, since this process ends by a signal."""
    fd, path = tempfile.mkstemp(prefix="cdask-upload-")
    with open(fd, "wb", closefd=False) as file:
        file.write(data)
    if not os.path.isfile(f"/dev/fd/{fd}"):
        return path
    os.unlink(path)
    return f"/dev/fd/{fd}"


def take_file(plugin: Any) -> None:
    """What client.upload_file has sent: the graphs that follow may need it."""
    name, ending = os.path.splitext(os.path.basename(plugin.filename))
    if ending == ".py":
        module = types.ModuleType(name)
        sys.modules[name] = module
        exec(compile(plugin.data, plugin.filename, "exec"), module.__dict__)
    elif ending in (".zip", ".egg"):
        path = stored(plugin.data)
        with zipfile.ZipFile(path) as archive:
            tops = {entry.split("/")[0].removesuffix(".py") for entry in archive.namelist()}
        for known in [known for known in sys.modules if known.split(".")[0] in tops]:
            del sys.modules[known]
        sys.path.insert(0, path)


# What runs beside the scheduler

class Worker:
    """What plug-ins see of a worker."""

    def __init__(self, scheduler: "Scheduler", address: str, told: dict[str, Any]) -> None:
        self._scheduler, self.address = scheduler, address
        vars(self).update(told)

    @property
    def processing(self) -> Any:
        return self._scheduler._ask("processing", workers=[self.address])[self.address]


class Tasks(Mapping[Any, Any]):
    """The scheduler's tasks by their keys, with the state of each."""

    def __init__(self, scheduler: "Scheduler") -> None:
        self._scheduler = scheduler

    def __len__(self) -> int:
        return sum(self._scheduler._ask("counts").values())

    def __getitem__(self, key: Any) -> Any:
        state = self._scheduler._ask("get_task_status", keys=[key])[key]
        if state is None:
            raise KeyError(key)
        return types.SimpleNamespace(key=key, state=state)

    def __iter__(self) -> Iterator[Any]:
        shown = self._scheduler._ask("get_cluster_state", exclude=[])["scheduler"]["tasks"]
        return iter([ast.literal_eval(key) if key.startswith("(") else key for key in shown])


class Scheduler:
    """What functions, plug-ins and preloaded modules see of the scheduler, which is another process."""

    hooks = ("start", "close", "before_close", "add_worker", "remove_worker")  # of plug-ins, that are called
    questions = ("adaptive_target", "identity", "workers_to_close")  # answered at once, as by Dask's
    requests = ("broadcast", "restart", "restart_workers", "retire_workers")  # coroutines

    def __init__(self, address: str, loop: Any) -> None:
        self.address, self.loop = address, loop
        self.plugins: dict[str, Any] = {}
        self.services: dict[str, Any] = {}
        self.periodic_callbacks: dict[str, Any] = {}
        self._workers: dict[str, Worker] = {}
        self._watching: Any = None

    def __getattr__(self, name: str) -> Any:
        if name in self.questions:
            return lambda **arguments: self._ask(name, **arguments)
        if name in self.requests:
            return lambda **arguments: self._send(name, **arguments)
        raise AttributeError(f"cdask's scheduler is native, and has no {name!r} for functions that run beside it. They can "
                             "ask it as others do: distributed.Client(dask_scheduler.address). Code that extends the scheduler "
                             "needs Dask's: `import distributed; client = distributed.Client()`")

    @property
    def handlers(self) -> dict[str, Any]:
        self.log_event("warn", "cdask's scheduler never calls what is added to dask_scheduler.handlers: use `dask scheduler`")
        return {}

    async def _send(self, name: str, **arguments: Any) -> Any:
        async with rpc(self.address, connection_args=Security().get_connection_args("scheduler")) as scheduler:
            return await getattr(scheduler, name)(**arguments)

    def _ask(self, name: str, **arguments: Any) -> Any:
        """From a thread of its own, as the loop of this one waits."""
        with ThreadPoolExecutor(1) as other:
            answer = other.submit(asyncio.run, self._send(name, **arguments)).result()
        return list(answer) if isinstance(answer, tuple) else answer  # as messages have it

    # What Dask's attributes say

    def log_event(self, topic: Any, msg: Any) -> None:
        self._ask("log_event", topic=topic, msg=msg)

    def get_events(self, topic: Any = None) -> Any:
        return self._ask("events", topic=topic)

    @property
    def tasks(self) -> "Tasks":
        return Tasks(self)

    @property
    def computations(self) -> list[Any]:
        """When each began, and the code that led to it, where clients are configured to send that."""
        return [types.SimpleNamespace(start=told["start"], code=list(told["code"])) for told in self._ask("computations")]

    @property
    def clients(self) -> Any:
        return self._ask("clients")

    @property
    def memory(self) -> MemoryState:
        """Of all workers, as they have told last; of results, the scheduler knows it at once."""
        told = [worker["metrics"] for worker in self._ask("identity", n_workers=-1)["workers"].values()]
        process = sum(metrics.get("memory", 0) for metrics in told)
        spilled = [metrics.get("spilled_bytes", {}) for metrics in told]
        return MemoryState(process=process, unmanaged_old=0, managed=sum(self._ask("nbytes", keys=None, summary=True).values()),
                           spilled=sum(nbytes.get("disk", 0) for nbytes in spilled))

    async def benchmark_hardware(self) -> dict[str, dict[Any, float]]:
        """{"disk", "memory", "network": {size: bytes a second}}, the means of what workers measure."""
        workers = list(self._ask("identity", n_workers=-1)["workers"])
        found: dict[str, list[Any]] = {"disk": [], "memory": [], "network": []}
        for kind in ("disk", "memory"):
            found[kind] += (await self._send("broadcast", msg={"op": f"benchmark_{kind}"})).values()
        for one, other in zip(workers[::2], workers[1::2]):
            async with rpc(one, connection_args=Security().get_connection_args("scheduler")) as worker:
                found["network"].append(await worker.benchmark_network(address=other))
        return {kind: {size: sum(speeds[size] for speeds in told) / len(told) for size in (told or [{}])[0]}
                for kind, told in found.items()}

    @property
    def workers(self) -> dict[str, Worker]:
        if self._watching is None:
            told = self._ask("identity", n_workers=-1)
            self.services.update({name: types.SimpleNamespace(port=port) for name, port in told["services"].items()})
            self._add(told["workers"], are_new=False)
            self._watching = asyncio.run_coroutine_threadsafe(self._watch(), self.loop.asyncio_loop)
        return self._workers

    @property
    def unrunnable(self) -> set[Any]:
        return set(range(self._ask("counts")["no-worker"]))

    @property
    def transition_log(self) -> list[Any]:
        """Its last entry ends with when there was something to do."""
        return [(self._ask("check_idle") or time.time(),)]

    # Plug-ins

    def add_plugin(self, plugin: Any, *, idempotent: bool = False, name: str | None = None, **_: Any) -> None:
        name = name or _get_plugin_name(plugin)
        if name in self.plugins and idempotent:
            return
        for hook, of_all in vars(SchedulerPlugin).items():
            own = getattr(type(plugin), hook, of_all)
            if inspect.isfunction(of_all) and own is not of_all and hook not in self.hooks and not hook.startswith("_"):
                raise NotImplementedError(f"cdask's scheduler is native, and does not call {type(plugin).__name__}.{hook}(): "
                                          f"plug-ins for it have {', '.join(self.hooks)}")
        _ = self.workers  # from now on they are watched
        self.plugins[name] = plugin

    def remove_plugin(self, name: str | None = None) -> None:
        if name not in self.plugins:
            raise ValueError(f"Could not find plugin {name!r} among the current scheduler plugins")
        del self.plugins[name]

    async def change_plugin(self, name: str | None, pickled: bytes | None, idempotent: bool) -> None:
        """What clients ask for."""
        if pickled is None:
            self.remove_plugin(name)
            return
        plugin = pickle.loads(pickled)
        name = name or _get_plugin_name(plugin)
        if name in self.plugins and idempotent:
            return
        self.add_plugin(plugin, name=name)
        started = plugin.start(self) if hasattr(plugin, "start") else None
        if inspect.isawaitable(started):
            await started

    # Workers that come and go

    def _tell(self, hook: str, worker: str, **more: Any) -> None:
        for name, plugin in list(self.plugins.items()):
            try:
                told = getattr(plugin, hook, lambda **_: None)(scheduler=self, worker=worker, **more)
                if inspect.isawaitable(told):
                    asyncio.ensure_future(told)  # type: ignore[arg-type]
            except Exception as error:
                print(f"the plug-in {name} of the scheduler has failed: {error!r}", file=sys.stderr, flush=True)

    def _add(self, told: dict[str, Any], are_new: bool = True) -> None:
        for address in told.keys() - self._workers.keys():
            self._workers[address] = Worker(self, address, told[address])
            if are_new:
                self._tell("add_worker", address)

    def _remove(self, address: str) -> None:
        if address in self._workers:
            self._tell("remove_worker", address, stimulus_id="")
            del self._workers[address]

    async def _watch(self) -> None:
        comm = await connect(self.address, **Security().get_connection_args("scheduler"))
        await comm.write({"op": "subscribe_worker_status"})
        told = (await comm.read())["workers"]
        self._add(told)
        for address in self._workers.keys() - told.keys():
            self._remove(address)
        while True:
            for change, news in await comm.read():
                if change == "add":
                    self._add(news["workers"])
                else:
                    self._remove(news)


_scheduler: Scheduler | None = None


def scheduler_at(address: str) -> Scheduler:
    """Its loop has a thread of its own, so that graphs need not wait for what clients run."""
    global _scheduler
    if _scheduler is None:
        there = threading.Event()

        async def main() -> None:
            global _scheduler
            _scheduler = Scheduler(address, IOLoop.current())
            there.set()
            await asyncio.Event().wait()

        threading.Thread(target=asyncio.run, args=(main(),), daemon=True).start()
        there.wait()
    assert _scheduler is not None
    return _scheduler


async def answer_of(scheduler: Scheduler, question: dict[str, Any]) -> Any:
    """What Dask's scheduler would answer."""
    op = question["op"]
    if op == "run_function":
        return await run(scheduler, None, question["function"], question.get("args"), question.get("kwargs"))
    if op == "dump_cluster_state_to_url":
        options = {name: value for name, value in question.items() if name not in ("op", "reply", "exclude", "url", "format")}
        return await write_state(lambda: scheduler._send("get_cluster_state", exclude=question["exclude"]), question["url"],
                                 question["format"], **options)
    if op == "benchmark_hardware":
        return await scheduler.benchmark_hardware()
    return await scheduler.change_plugin(question["name"], question.get("plugin"), question.get("idempotent", False))


def call(connection: Connection, message: dict[str, Any]) -> None:
    """Does what a client asks for, where Dask's scheduler would: in the thread of its loop."""
    scheduler, question = scheduler_at(message["address"]), message["question"]
    is_function = question["op"] == "run_function"
    waits = question.get("wait", True)

    async def work() -> None:
        try:
            reply = await answer_of(scheduler, question)
        except BaseException as error:
            reply = error_message(error, status="error" if is_function else "uncaught-error")
        if waits:
            connection.write({"op": "answer", "number": message["number"], "reply": reply})

    if not waits:
        connection.write({"op": "answer", "number": message["number"], "reply": {"status": "OK", "result": None}})
    asyncio.run_coroutine_threadsafe(work(), scheduler.loop.asyncio_loop)


class Progress:
    """How far keys are. Functions of progress bars find it in the place of Dask's class of that name, which would look through
    the scheduler's tasks."""

    def __init__(self, keys: Any, scheduler: Scheduler, *_: Any, complete: bool = False, group_by: Any = None) -> None:
        if group_by not in (None, "prefix"):
            raise NotImplementedError("cdask's scheduler groups the tasks of progress bars by the prefix of their keys only")
        self.wanted = {getattr(key, "key", key) for key in keys}
        self.scheduler, self.complete = scheduler, complete
        self.status: str | None = None
        self.extra: dict[str, Any] = {}
        self.all_keys: Any = None
        self.keys: Any = None

    async def setup(self) -> None:
        while self.all_keys is None:
            await self.look()
            await asyncio.sleep(0 if self.all_keys else 0.05)

    async def look(self) -> None:
        told = await self.scheduler._send("progress", keys=list(self.wanted), complete=self.complete)
        if told is None:  # not there yet, or let go of since
            self.status = "finished" if self.all_keys else None
            return
        if self.all_keys is None:
            self.all_keys = self.numbers(told["all"])
        self.keys = self.numbers({prefix: told["remaining"].get(prefix, 0) for prefix in told["all"]})
        if told["erred"] is not None:
            self.status, self.extra = "error", {"exception": told["exception"], "key": told["erred"]}
        elif not told["remaining"]:
            self.status = "finished"

    def numbers(self, counts: dict[str, int]) -> Any:
        """Something as long as Dask's sets of keys are."""
        return range(sum(counts.values()))


class MultiProgress(Progress):
    def numbers(self, counts: dict[str, int]) -> Any:
        return {prefix: range(count) for prefix, count in counts.items()}


class FeedUnpickler(Unpickler):
    """Gives the functions of progress bars these classes for Dask's."""

    def find_class(self, module: str, name: str) -> Any:
        own = {"Progress": Progress, "MultiProgress": MultiProgress} if module == "distributed.diagnostics.progress" else {}
        return own.get(name) or super().find_class(module, name)


_feeds: set[int] = set()


def feed(connection: Connection, message: dict[str, Any]) -> None:
    """Tells a client again and again what a function of its returns."""
    scheduler = scheduler_at(message["address"])
    number = message["number"]
    _feeds.add(number)

    async def work() -> None:
        try:
            parts = [message[part] for part in ("setup", "function", "teardown")]
            setup, function, teardown = (part and FeedUnpickler(io.BytesIO(part)).load() for part in parts)
            state = setup(scheduler) if setup else None
            state = await state if inspect.isawaitable(state) else state
            while number in _feeds:
                begun = time.monotonic()
                if isinstance(state, Progress):
                    await state.look()
                reply = function(scheduler) if state is None else function(scheduler, state)
                connection.write({"op": "food", "number": number, "reply": reply})
                spent = time.monotonic() - begun  # a large graph takes the scheduler its time
                await asyncio.sleep(max(dask.utils.parse_timedelta(message["interval"] or "1s"), 20 * spent))
            if teardown:
                teardown(scheduler, state)
        except Exception as error:
            print(f"what a client wants to be told has failed: {error!r}", file=sys.stderr, flush=True)
            connection.write({"op": "food", "number": number})

    asyncio.run_coroutine_threadsafe(work(), scheduler.loop.asyncio_loop)


def take(connection: Connection, message: dict[str, Any]) -> None:
    if message["op"] == "call":
        call(connection, message)
    elif message["op"] == "feed":
        feed(connection, message)
    elif message["op"] == "end-feed":
        _feeds.discard(message["number"])
    elif message["op"] == "abandon":
        Building.abandon(message["number"])
    else:
        try:
            take_file(pickle.loads(message["plugin"]))
        except Exception as error:  # whoever needs the file will say that it is missing
            print(f"an uploaded file cannot be imported: {error!r}", file=sys.stderr, flush=True)


def read_message(frames: list[Any]) -> Any:
    """Pickles in it are made objects, expressions are not."""
    try:
        return loads(frames, deserialize=False)
    except Exception as error:
        raise with_advice(error) from error


def take_all(connection: Connection, frames: list[memoryview]) -> None:
    """Messages come together, but each is read by itself: what one of them lacks here concerns nobody else."""
    for outline in msgpack.loads(frames[0], use_list=False, **msgpack_opts):
        read = functools.partial(read_message, [msgpack.dumps(outline), *frames[1:]])
        number = outline.get("number")
        if outline["op"] == "graph":
            gc.disable()  # it would look through all the tasks again and again, and find nothing
            Building.all[number] = Building(connection, number, read)
            Building.all[number].start()
            continue
        try:
            take(connection, read())
        except Exception as error:
            connection.write({"op": "answer", "number": number, "reply": error_message(error, status="uncaught-error")})


def use_leisure(connection: Connection) -> None:
    """Imports what the next graph is likely to need and collects garbage, for as long as nothing comes."""
    while AHEAD and not connection.has_more():
        with contextlib.suppress(Exception):  # a graph that needs it will say why there is none
            importlib.import_module(AHEAD.pop(0))
        if not AHEAD:
            gc.collect()
            gc.freeze()  # modules stay, so that nobody need look at them again
    if not connection.has_more():
        gc.collect()
        with contextlib.suppress(AttributeError):  # not every C library keeps what was freed
            ctypes.CDLL(None).malloc_trim(0)


def await_message(connection: Connection) -> None:
    while Building.is_any():
        if connection.has_more(0.05):
            return
    gc.enable()
    use_leisure(connection)


def main() -> None:
    sys.setswitchinterval(0.001)  # a small graph has its turn sooner
    pickle_tasks_quickly()
    connection = Connection(0)
    connection.write({"compression": None, "pickle-protocol": 5, "dask": distributed.__version__})
    connection.read()
    while True:
        await_message(connection)
        take_all(connection, connection.read())


if __name__ == "__main__":
    main()
