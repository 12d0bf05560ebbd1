"""Actors: objects with state that live on a worker. Their methods run beside its tasks.   Source: distributed.actor."""
from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import contextvars
import functools
import inspect
import threading
import uuid
import weakref
from collections.abc import Callable, Generator
from typing import Any

from .. import _tasks
from .._binding import _worker_process
from .._binding._waiting import Pending, seconds
from ._client.opened import client_for


class Instance:
    """An actor's object. Plain methods take turns; coroutines share an event loop, which starts with the first."""

    def __init__(self, thing: Any) -> None:
        self.thing, self.lock, self.host = thing, threading.RLock(), _tasks.running()
        self.loop: asyncio.AbstractEventLoop | None = None

    def use(self, name: str, call: tuple[tuple, dict[str, Any]] | None) -> Any:
        _tasks.actor_host.set(self.host)
        with self.lock:
            token = _current.set(self)
            try:
                found = getattr(self.thing, name)
                answer = found if call is None else found(*call[0], **call[1])
            finally:
                _current.reset(token)
            if not inspect.iscoroutine(answer):
                return answer
            running = asyncio.run_coroutine_threadsafe(answer, self.started_loop())
        return running.result()

    def started_loop(self) -> asyncio.AbstractEventLoop:
        if self.loop is None:
            self.loop = asyncio.new_event_loop()
            threading.Thread(target=_run_loop, args=(self.loop,), daemon=True, name="cdask-actor").start()
            weakref.finalize(self, self.loop.call_soon_threadsafe, self.loop.stop).atexit = False
        return self.loop


_instances: dict[str, Instance] = {}  # of this process, by their actors' keys
_current: contextvars.ContextVar[Instance | None] = contextvars.ContextVar("actor", default=None)  # whose method is running


def _run_loop(loop: asyncio.AbstractEventLoop) -> None:
    with contextlib.closing(loop):
        loop.run_forever()


def _create(key: str, make: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Actor:
    _instances[key] = Instance(make(*args, **kwargs))
    _worker_process.nactors.value = len(_instances)
    return Actor(type(_instances[key].thing), _tasks.running().address, key)


def _use(key: str, name: str, call: tuple[tuple, dict[str, Any]] | None) -> Any:
    """Calls a method, or reads an attribute."""
    if (instance := _instances.get(key)) is None:
        raise RuntimeError(f"the actor {key} is gone: its future was released, or its worker has restarted")
    return contextvars.copy_context().run(instance.use, name, call)


def _settle(future: concurrent.futures.Future[Any], function: Callable[[], Any]) -> None:
    try:
        future.set_result(function())
    except BaseException as problem:
        future.set_exception(problem)


def _destroy(key: str) -> None:
    _instances.pop(key, None)
    _worker_process.nactors.value = len(_instances)


class Owner:
    """Shared by an actor's future and its proxies in the process that has made it. The instance goes with it."""

    def __init__(self, client: Any, key: str) -> None:
        self.client = client
        weakref.finalize(self, self.release, weakref.ref(client), key).atexit = False

    @staticmethod
    def release(client: Callable[[], Any], key: str) -> None:
        def destroy() -> None:
            with contextlib.suppress(Exception):  # the client or the workers are gone
                _ran(client(), _destroy, key)
        threading.Thread(target=destroy, daemon=True, name="cdask-actor").start()  # a finalizer must not wait

    def attach(self, actor: Actor) -> Actor:
        actor._owner = self
        return actor


def _ran(client: Any, function: Callable[..., Any], *args: Any, **options: Any) -> Any:
    """client.run(), in a thread without an event loop."""
    answer = client.run(function, *args, **options)
    return asyncio.run(answer) if asyncio.iscoroutine(answer) else answer


def submit(client: Any, kind: type, args: tuple, kwargs: dict[str, Any], options: Any) -> Any:
    """The future of a new actor."""
    key = f"{_tasks.name_of(kind)}-{uuid.uuid4()}"
    future = client._submit(_create, (key, kind, *args), kwargs, options.renamed(options.key or key))
    future._finish = Owner(client, key).attach
    return future


class ActorFuture:
    """The result of a call of an actor's method. It can be awaited.

    Parameters
    ----------
    future : concurrent.futures.Future
    """

    def __init__(self, future: concurrent.futures.Future[Any]) -> None:
        self._future, self._pending = future, Pending(future)

    def result(self, timeout: Any = None) -> Any:
        """Waits for the method, and returns its result or raises its exception.

        Parameters
        ----------
        timeout : number or str, optional
            The maximum number of seconds to wait.

        Returns
        -------
        object
        """
        return self._pending.result(seconds(timeout))

    def done(self) -> bool:
        """Whether the method has returned or failed.

        Returns
        -------
        bool
        """
        return self._future.done()

    def _when_done(self, function: Callable[[ActorFuture], None]) -> None:
        self._future.add_done_callback(lambda _: function(self))

    _result = result

    def __await__(self) -> Generator[Any, None, Any]:
        return asyncio.wrap_future(self._future).__await__()


class Actor:
    """A proxy of an object on a worker: the result of ``client.submit(cls, actor=True)``.

    Follows :class:`dask.distributed.Actor`. Methods return an :class:`ActorFuture` and run one at a time. Calls through the same
    proxy run in order. `async` methods run concurrently in an event loop. Other attributes are fetched when they are read. Tasks
    can take a proxy as an argument. The object lives as long as its client has the future or a proxy, and is lost if its worker
    dies.

    Parameters
    ----------
    cls : type
    address : str
        The address of the worker.
    key : str
    """

    def __init__(self, cls: type, address: str, key: str) -> None:
        self._cls, self._address, self.key = cls, address, key
        self._owner: Owner | None = None
        self._calls = concurrent.futures.ThreadPoolExecutor(1, thread_name_prefix="cdask-actor")

    def __reduce__(self) -> Any:
        return Actor, (self._cls, self._address, self.key)

    def __repr__(self) -> str:
        return f"<Actor: {self._cls.__name__}, key={self.key}>"

    def __dir__(self) -> list[str]:
        return sorted({"key", *(name for name in dir(self._cls) if not name.startswith("_"))})

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(f"'Actor' object has no attribute {name!r}")
        method = getattr(self._cls, name, None)
        if callable(method):
            return functools.wraps(method)(lambda *args, **kwargs: self._begin(name, (args, kwargs)))
        future = self._begin(name, None)
        return future if self._owner is not None and self._owner.client.asynchronous else future.result()

    def _begin(self, name: str, call: Any) -> ActorFuture:
        future: concurrent.futures.Future[Any] = concurrent.futures.Future()
        future.set_running_or_notify_cancel()
        settle = functools.partial(_settle, future, self._user(name, call))
        if call is not None and inspect.iscoroutinefunction(getattr(self._cls, name)):  # it may wait for a later call
            self._calls.submit(threading.Thread(target=settle, daemon=True, name="cdask-actor").start)
        elif _current.get() is not None and _current.get() is _instances.get(self.key):  # its own method holds the lock
            settle()
        else:
            self._calls.submit(settle)
        return ActorFuture(future)

    def _user(self, name: str, call: Any) -> Callable[[], Any]:
        if self.key in _instances:
            return functools.partial(_use, self.key, name, call)
        return functools.partial(self._use_there, self._owner.client if self._owner is not None else client_for(), name, call)

    def _use_there(self, client: Any, name: str, call: Any) -> Any:
        answers = _ran(client, _use, self.key, name, call, workers=[self._address])
        if self._address not in answers:
            raise RuntimeError(f"the actor {self.key} is gone: its worker at {self._address} has left")
        return answers[self._address]
