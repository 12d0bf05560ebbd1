"""A client's connection to its scheduler.

Source: distributed.client.Client.
"""
import _thread
import asyncio
import concurrent.futures
import contextlib
import contextvars
import ctypes
import functools
import inspect
import json
import logging
import os
import threading
import time

from ... import _abi, _context, _tasks
from ..._binding._errors import call
from ..._binding._ignored import warn_of_unused
from ..._binding._waiting import Pending, seconds, waited, waited_with
from ..._conversion import _values
from ..._on_dask._dask_recovery import register_by_own_client
from ..._support._clients import by_handle, current_client, open_clients
from ..._support._tracebacks import shorten
from .._deploy.scheduler_view import SchedulerOfClient
from .._diagnostics import versions
from .._diagnostics.shown import dashboard_link
from ..deploy import LocalCluster
from ..futures import Future, done_soon
from ..security import Security, for_address, of_local_clusters, tls_fields, with_default_scheme
from . import for_dask, precedence, said
from .answers import raised_in
from .gathering import direct_of
from .handles import ClientHandle
from .opened import end_with_interpreter, lock
from .timeouts import as_every_kind

LAST_EVENTS_SECONDS = 5  # a handler of events may be waiting for the thread that closes its client

log = logging.getLogger("distributed.client")
_synced = contextvars.ContextVar("synced", default=None)  # the client whose sync() runs the caller


def address_in(path, timeout):
    """The address in a scheduler file. A scheduler may write it after its clients have started."""
    end = time.monotonic() + timeout
    while True:
        with contextlib.suppress(FileNotFoundError, ValueError, KeyError):  # not there, or not whole
            with open(path) as file:
                return json.load(file)["address"]
        if time.monotonic() > end:
            raise TimeoutError(f"{path}: no scheduler has written it within {timeout} s")
        time.sleep(0.01)


class Connection:
    """How a client is opened, closed, and talks to its scheduler."""

    _is_disconnected = False

    # Opening and closing

    def _start(self):
        if self._handle:
            return
        if self._scheduler_file:
            self._address = address_in(self._scheduler_file, self._timeout)
        if self._address is None and self.cluster is None:
            self.cluster, self._own_cluster = LocalCluster(security=self._security, **self._cluster_options), True
            self._address = self.cluster.scheduler_address
        is_local = isinstance(self.cluster, LocalCluster)
        if is_local and (self._own_cluster or not (isinstance(self._security, dict)
                                                   or getattr(self._security, "tls_ca_file", None))):
            self._security = of_local_clusters.get(self._address)
        try:
            self._handle, self._is_disconnected = self._connect(), False
        except BaseException:
            self._end_cluster()
            raise
        with lock:
            open_clients.append(self)
        end_with_interpreter()
        if self._is_default:
            precedence.take_over()
        for_dask.announce_clients()
        for topic, handler in said.HANDLERS.items():
            self.subscribe_topic(topic, handler)
        if is_local and self._is_default:
            said.show_earlier_warnings(self)
        register_by_own_client(self)
        if not is_local:
            with contextlib.suppress(Exception):  # the next call reports a lost connection
                if text := versions._other_releases(self._ask("identity", _limit=self._timeout)):
                    log.warning(text)

    def _connect(self):
        _tasks.begin()
        self._address = with_default_scheme(self._address)
        self._security = for_address(self._security, self._address)
        options = _abi.dk_client_options(address=self._address.encode(), timeout_s=self._timeout,
                                         no_default=not self._is_default, direct_to_workers=direct_of(self._direct),
                                         scheduler_file=self._scheduler_file and os.fsencode(self._scheduler_file),
                                         **tls_fields(self._security, "client", self._address))
        handle = _abi.client_p()
        waited_with(lambda options, error: _abi.dk_client_open(_context.current(), options, ctypes.byref(handle), error),
                    options)
        handle = ClientHandle(handle)
        by_handle[handle.address] = self
        return handle

    def _open(self):
        handle = self._handle
        if not handle:
            raise ValueError("the client is closed" if self._address else "the client was not started: await it")
        return handle

    def close(self, timeout=None):
        """Closes the connection, and the cluster if this client has started it. Further calls do nothing.

        Parameters
        ----------
        timeout : number or str, optional
            Ignored; accepted for compatibility with Dask.

        Returns
        -------
        None
            An asynchronous client returns a coroutine instead.
        """
        return self._do(self._close)

    def _close(self):
        with lock:
            handle, self._handle = self._handle, None
            if self in open_clients:
                open_clients.remove(self)
        if handle and _context.is_open():
            precedence.give_back()
            for_dask.withdraw(self)
            for future in list(self._futures):
                future.release()
            self._disconnect(handle)
            self._end_watch(handle)
        self._callbacks.close()
        self._end_cluster()

    def _disconnect(self, handle):
        """Also waits until the tasks' warnings and prints that have arrived are shown."""
        with lock:
            if self._is_disconnected:
                return
            self._is_disconnected = True
        handlers, thread = self.__dict__.get("_event_handlers", {}), self.__dict__.get("_event_thread")
        for topic, handler in list(handlers.items()):
            if handler is not said.HANDLERS.get(topic):  # the user's may need the connection
                handlers[topic] = None
        _abi.dk_client_disconnect(handle)
        if thread is not None and thread is not threading.current_thread():
            thread.join(LAST_EVENTS_SECONDS)

    def _leave_scheduler(self, address):
        """Disconnects if the scheduler at `address` is this client's. Unlike after close(), futures keep their outcomes."""
        handle = self._handle
        if handle and _context.is_open() and self._has_scheduler(address):
            self._is_default = False
            precedence.give_back()
            for_dask.withdraw(self)
            self._disconnect(handle)

    def _has_scheduler(self, address):
        """The client may know its host by another name."""
        with contextlib.suppress(OSError, ValueError):  # it is not connected
            return self.address == address or (self.address.rpartition(":")[2] == address.rpartition(":")[2]
                                               and self._identity(self._timeout)["address"] == address)
        return False

    def _end_cluster(self):
        if self._own_cluster:
            self.cluster.close()

    def shutdown(self):
        """Stops the scheduler and its workers, and closes the connection.

        Returns
        -------
        None
            An asynchronous client returns a coroutine instead.
        """
        def end():
            if self.cluster is None:
                with contextlib.suppress(OSError):
                    self._ask("terminate", _limit=10)
            self._close()
            if self.cluster is not None:
                self.cluster.close()
        return self._do(end)

    def __enter__(self):
        if self.asynchronous:
            raise TypeError("Use 'async with' for asynchronous clients")
        self._enter()
        return self

    def __exit__(self, *problem):
        self._leave()
        self.close()

    def _enter(self):
        """Makes this client the current one for the caller, unless it is never to be chosen by default."""
        if self._is_default:
            self._outer = current_client.get()
            current_client.set(self)

    def _leave(self):
        if current_client.get() is self:
            current_client.set(self._outer)

    def __await__(self):
        return self._started().__await__()

    async def _started(self):
        await asyncio.to_thread(self._start)
        return self

    async def __aenter__(self):
        await self._started()
        self._enter()
        return self

    async def __aexit__(self, *problem):
        self._leave()
        await asyncio.to_thread(self._close)

    def __del__(self):
        if getattr(self, "_handle", None):
            self._close()

    # Waiting

    @property
    def asynchronous(self):
        """Whether blocking methods return coroutines. This is true with ``asynchronous=True``, and inside :meth:`sync`."""
        return self._asynchronous or _synced.get() is self

    @asynchronous.setter
    def asynchronous(self, value):
        self._asynchronous = value

    def sync(self, func, *args, asynchronous=None, callback_timeout=None, **kwargs):
        """Runs a coroutine function to completion. Inside it, this client is asynchronous.

        Follows :meth:`dask.distributed.Client.sync`.

        Parameters
        ----------
        func : callable
        *args
            Arguments of `func`.
        asynchronous : bool, optional
            Whether to return a coroutine instead of waiting. Default: whether the client is asynchronous.
        callback_timeout : number or str, optional
            The maximum number of seconds to wait.
        **kwargs
            Keyword arguments of `func`.

        Returns
        -------
        object
        """
        async def run():
            token = _synced.set(self)
            try:
                answer = func(*args, **kwargs)
                with as_every_kind():
                    return await asyncio.wait_for(answer, seconds(callback_timeout)) if inspect.isawaitable(answer) else answer
            finally:
                _synced.reset(token)

        if self.asynchronous if asynchronous is None else asynchronous:
            return run()
        thread = concurrent.futures.ThreadPoolExecutor(1)  # the caller's may have a loop already, as in notebooks
        try:
            return Pending(thread.submit(contextvars.copy_context().run, asyncio.run, run())).result()
        finally:
            thread.shutdown(wait=False)

    def _do_with(self, method, options, work):
        """_do() for a method that takes further keyword arguments in Dask."""
        asynchronous = options.pop("asynchronous", None)
        if bool(asynchronous) != bool(self.asynchronous):
            warn_of_unused(method, {"asynchronous": asynchronous}, "pass it to Client() instead")
        warn_of_unused(method, options)
        return self._do(work)

    def _do(self, work, future=None, asynchronous=None):
        """Returns work(). For an asynchronous client, returns a coroutine that does the work once `future` is done."""
        if not (asynchronous or self.asynchronous):
            return work()

        async def soon():
            if future is not None and future._handle:
                await done_soon(future)
            try:
                return await asyncio.to_thread(work)
            except Exception as problem:
                shorten(problem)
                raise
        return soon()

    def _future_of(self, handle):
        """The future of a dk_future *, which it takes."""
        return Future._of(self, handle)

    def _watch(self, future):
        """Arranges that future._tell_done() is called when the future is done."""
        handle, client = future._handle, self._handle
        if not handle or not client:
            future._tell_done()
            return
        future._token = token = next(self._tokens)
        with self._lock:
            self._watched[token] = future
            if self._watcher is None:
                self._watcher = threading.Thread(target=self._hear, args=(client,), daemon=True,
                                                 name="cdask-client")
                self._watcher.start()
        _abi.dk_future_watch(handle, token)
        if not future._handle:  # another thread has released it meanwhile
            self._tell(token)

    def _stop_watching(self, future, keeper):
        """Calls the callbacks of a released future, since the library reports nothing of a released handle. Finalizers and
        signal handlers release futures, too, so this thread takes no lock."""
        token, future._token = future._token, None
        if not self._handle:
            return  # _hear() calls them at its end
        if self._watched.pop(token, None) is not None and keeper:
            self._watched[token] = keeper
            if keeper.handle and _abi.dk_future_state(keeper.handle) != _abi.DK_FUTURE_PENDING:
                self._watched.pop(token, None)  # the report may have come in between
        if future._callbacks:
            with contextlib.suppress(RuntimeError):  # the interpreter is ending
                _thread.start_new_thread(future._tell_done, ())

    def _hear(self, client):
        """Calls the callbacks of futures when they are done, until the client is closed."""
        token, error = ctypes.c_int64(), _abi.dk_error()
        while _abi.dk_client_next_done(client, None, ctypes.byref(token), ctypes.byref(error)) == _abi.DK_OK:
            self._tell(token.value)
        with self._lock:
            left, self._watched, self._watcher = list(self._watched.values()), {}, None
        for future in left:
            future._tell_done()

    def _tell(self, token):
        with self._lock:
            future = self._watched.pop(token, None)
        if future is not None:
            future._tell_done()

    def _end_watch(self, handle):
        watcher = self._watcher
        _abi.dk_client_end_watch(handle)
        if watcher is not None and watcher is not threading.current_thread():
            watcher.join()

    def _call_later(self, fn, future):
        self._callbacks.submit(fn, future)

    # Questions

    def _ask(self, op, _limit=None, **fields):
        """The scheduler's answer. `_limit` is the number of seconds to wait for it.

        The scheduler itself keeps a timeout that is among the fields, and says when it is over. If it has stopped, this client
        says so.
        """
        if _limit is None:
            _limit = fields.get("timeout")
        answer = _abi.dk_value()
        message = _values.plain({"op": op, **fields})
        try:
            waited(lambda options, error: _abi.dk_client_ask(
                self._open(), message, options, ctypes.byref(answer), error), _limit)
        except RuntimeError as problem:
            told = _values.taken([answer])[0]
            raise (raised_in(told) if told else problem) from None
        finally:
            _values.drop([message])
        return _values.taken([answer])[0]

    def _say(self, op, **fields):
        message = _values.plain({"op": op, **fields})
        try:
            call(_abi.dk_client_say, self._open(), message)
        finally:
            _values.drop([message])

    @property
    def id(self):
        """The client's name at the scheduler.

        Returns
        -------
        str
        """
        return _abi.dk_client_id(self._open()).decode()

    @property
    def address(self):
        """The scheduler's address.

        Returns
        -------
        str
        """
        return _abi.dk_client_address(self._open()).decode()

    scheduler_address = address

    @functools.cached_property
    def security(self) -> Security:
        """The certificates and TLS settings of this client."""
        return self._security or Security()

    @property
    def scheduler(self):
        """A view of the scheduler, with `address` and `identity()`. It is None while the client is not open, as in Dask."""
        return SchedulerOfClient(self) if self._handle and not self._is_disconnected else None

    @property
    def status(self):
        """Whether the client is connected to its scheduler.

        Returns
        -------
        {"running", "connecting", "closed"}
            "connecting": the scheduler has crashed, and the client waits for its restart.
        """
        handle = self._handle
        if handle and _abi.dk_client_is_reconnecting(handle):
            return "connecting"
        return "running" if handle and _abi.dk_client_is_connected(handle) else "closed"

    @property
    def dashboard_link(self):
        """The address of the scheduler's dashboard.

        Returns
        -------
        str or None
            None: there is no dashboard.
        """
        info = self._identity()
        port = (info.get("services") or {}).get("dashboard")
        if not port:
            return None
        host = self.address.split("://")[-1].rsplit(":", 1)[0]
        is_secure = self.address.startswith("tls://") and "cdask" in info  # Dask's pages are HTTP nevertheless
        return dashboard_link(host, port, "https" if is_secure else "http")

    def write_scheduler_file(self, scheduler_file):
        """Writes the scheduler's address to a file. Other clients and workers can read it with their option
        `scheduler_file`.

        Follows :meth:`dask.distributed.Client.write_scheduler_file`.

        Parameters
        ----------
        scheduler_file : str
            Path of the file.

        Returns
        -------
        None

        Raises
        ------
        ValueError
            The client is closed.
        """
        self._open()
        with open(scheduler_file, "w") as file:
            json.dump(self._identity(), file, indent=2)
