"""Future: a result on a cluster.   Source: distributed.client.Future."""
import asyncio
import contextlib
import ctypes
import logging
import threading
import time
import types
from typing import Generic

from .. import _abi, _context
from .._binding._errors import call
from .._binding._kept_futures import KEPT
from .._binding._lifetime import Lazy
from .._binding._waiting import seconds
from .._calls import current_batch
from .._conversion import _values
from .._conversion._values import typename
from .._on_dask._dask_protocol import DaskDelayed
from .._serializing import _pickled_exceptions, _pickling
from .._support import _resuming
from .._support._result_type import Result
from .._support._shown import escaped
from .._support._tracebacks import with_short_tracebacks
from ..delayed import delayed
from ._client.completion import until
from ._client.gathering import RELEASED, gathered, handle_of
from ._client.handles import FutureHandle
from ._client.opened import client_for
from .cancelled import FutureCancelledError

STATUSES = ("pending", "finished", "error", "cancelled", "lost")

log = logging.getLogger("distributed.client")

_binding = threading.RLock()


class _Kept(Lazy):
    """Stands for a result on the cluster among the arguments of a delayed call."""

    __slots__ = ("_received",)

    def _kept(self, frame):
        kept = _Kept(frame)
        kept._received = self._received
        return kept


class _Keeper:
    """Is watched in place of a released future, and holds what its task may still ask for. A handle keeps the task wanted, so
    it has one only after fire_and_forget(). Without one it stays until the client closes."""

    def __init__(self, handle: FutureHandle | None, needed: tuple) -> None:
        self.handle, self.needed = handle, needed

    def _tell_done(self) -> None:
        self.handle, self.needed = None, ()


class Future(DaskDelayed, Generic[Result]):
    """A result on the cluster, which may still have to be computed.

    Follows :class:`dask.distributed.Future`. The cluster keeps the result as long as a future with its key exists. A future
    passed to :meth:`Client.submit` is replaced by its result.

    Parameters
    ----------
    key : str, int, float or tuple of them
        Key of a task that this client or another one has submitted.
    client : Client, optional
        Default: the current client.
    """

    __slots__ = ("key", "_client", "_handle", "_finish", "_received", "_cancelled_for", "_callbacks", "_for_dask",
                 "_restart", "_refusal", "_captured", "_type", "__dict__", "__weakref__")
    __class_getitem__ = classmethod(types.GenericAlias)
    _journals = frozenset()  # of the tasks before it, until it is done
    _needed: tuple = ()  # see _keep_captured()
    _is_forgotten = False  # by fire_and_forget()
    _token: int | None = None  # with which the client last watched it

    def __init__(self, key, client=None):
        client, handle = client or client_for(), _abi.future_p()
        name = _values.plain(key)
        try:
            call(_abi.dk_client_future, client._open(), name, ctypes.byref(handle))
        finally:
            _values.drop([name])
        self._init(client, handle, key)

    def _init(self, client, handle, key=None, lazy=None):
        self._client, self._handle, self._cancelled_for = client, FutureHandle(handle), None
        self._finish = self._received = self._for_dask = self._restart = self._refusal = self._type = None
        if lazy is not None:
            self._finish, self._received = lazy._finish_part, lazy._received
        self._callbacks, self._captured = None, (batch := current_batch.get()) and batch.captured or None
        self.key = _name(handle) if key is None else key
        client._futures.add(self)

    @classmethod
    def _of(cls, client, handle, key=None, lazy=None):
        """Makes a future of a dk_future *, which it takes. `lazy` is the collection that it is the result of, if there
        is one."""
        future = cls.__new__(cls)
        future._init(client, handle, key, lazy)
        return future

    @classmethod
    def _like(cls, other, client):
        """A future of this client for the same result as another client's future."""
        future = cls(other.key, client)
        future._finish, future._received = other._finish, other._received
        return future

    def __getattr__(self, name):
        """Called for what a future lacks that was unpickled where no client was open: everything but the key. The first
        use makes it one of the current client, in a task that of the task."""
        if name not in Future.__slots__:
            return object.__getattribute__(self, name)  # raises again, with the advice of absent.py
        with _binding:
            with contextlib.suppress(AttributeError):  # another thread was faster
                return object.__getattribute__(self, name)
            if not self._bind():
                raise RuntimeError(f"{self.key} was unpickled outside of a task, and no client is open")
        return object.__getattribute__(self, name)

    def _bind(self):
        """Makes the future one of the current client. False: there is none."""
        try:
            client = client_for()
        except ValueError:
            return False
        self.__init__(self.key, client)
        return True

    @property
    def client(self):
        """The client that the future belongs to.

        Returns
        -------
        Client
        """
        return self._client

    executor = client

    @property
    def status(self):
        """The state of the task.

        Returns
        -------
        {"pending", "finished", "error", "cancelled", "lost"} or None
            None if the future was unpickled and no client is open.
        """
        try:
            restart = self._restart
        except RuntimeError:
            return None
        if restart is None:
            state = self._state()
            if state != "pending":
                self._drop_journals()
            return state
        with restart.replacing:
            if self._restart is restart:
                state = self._state()
                if state == "pending" or state == "error" and restart.applies_to(self):
                    return "pending"
                self._restart = None
                return state
        return self.status

    def _become(self, other):
        """Stands for the task of another future from now on, unless it is no longer wanted."""
        if self._state() == "error":
            if other._restart:
                other._restart.lazies[self] = other._restart.lazies.pop(other)
            self.key, self._finish, self._received, self._for_dask = other.key, other._finish, other._received, None
            self._handle, self._restart = other._handle, other._restart

    def _state(self):
        handle = self._handle
        return STATUSES[_abi.dk_future_state(handle)] if handle and not self._cancelled_for else "cancelled"

    @property
    def type(self):
        """The class of the result, if it is known. It is not known for pandas objects that native tasks have made.

        Returns
        -------
        type or None
        """
        handle, value = self._handle, _abi.dk_value()
        if not handle or self._finish or _abi.dk_future_type(handle, ctypes.byref(value)):
            return self._type
        pickled = _values.taken([value])[0]
        try:
            kind = _pickling.unpickled(pickled) if pickled else object
        except Exception:
            return None  # this process does not have the class
        return self._type if kind is object else kind

    def done(self):
        """Whether the task has finished, failed or been cancelled.

        Returns
        -------
        bool
        """
        return self.status != "pending"

    def cancelled(self):
        """Whether the task was cancelled.

        Returns
        -------
        bool
        """
        return self.status == "cancelled"

    @with_short_tracebacks
    def result(self, timeout=None) -> Result:
        """Waits for the result and fetches it.

        Parameters
        ----------
        timeout : number or str, optional
            The maximum number of seconds to wait.

        Returns
        -------
        object
            An asynchronous client returns a coroutine instead.

        Raises
        ------
        Exception
            The exception of the task, if it failed.
        TimeoutError
            The result is not available in time.
        CancelledError
            The task was cancelled.
        """
        return self._client._do(lambda: self._result(seconds(timeout)), self)

    def _result(self, timeout=None):
        return gathered(self._client, [self], timeout)[0]

    def _wait(self, timeout=None):
        """Waits until the future is done or the connection is lost."""
        if self._handle:
            end = None if timeout is None else time.monotonic() + timeout
            until([self], 1, end)

    def _problem(self):
        """The exception that result() would raise, or None if there is a result."""
        status = self.status
        if status == "cancelled":
            return FutureCancelledError(self.key, *self._why_cancelled())
        return self._refusal or self._exception() if status == "error" else None

    def _exception(self):
        raised = self._raised()
        problem = None
        try:
            problem = _pickled_exceptions.received(raised)
        except Exception:
            log.exception("the exception of %s cannot be unpickled", self.key)
        return problem if problem is not None else RuntimeError(_why(self._handle))

    def _why_cancelled(self):
        if self._cancelled_for:
            return self._cancelled_for
        if not self._handle:
            return RELEASED, None
        said = self._raised()
        return said.get("reason"), said.get("msg")

    def _raised(self):
        value = _abi.dk_value()
        handle = self._handle
        if not handle or not _abi.dk_future_raised(handle, ctypes.byref(value)):
            return {}
        return _values.taken([value])[0]

    def exception(self, timeout=None, *, asynchronous=None):
        """Waits for the task and returns its exception.

        Parameters
        ----------
        timeout : number or str, optional
            The maximum number of seconds to wait.
        asynchronous : bool, optional
            Whether to return a coroutine, even if the client is not asynchronous.

        Returns
        -------
        Exception or None
            None if the task did not fail. An asynchronous client returns a coroutine instead.

        Raises
        ------
        TimeoutError
            The task is not done in time.
        """
        def find():
            self._wait(seconds(timeout))
            return self._problem()
        return self._client._do(find, self, asynchronous)

    def traceback(self, timeout=None, *, asynchronous=None):
        """Waits for the task and returns the traceback of its exception.

        Parameters
        ----------
        timeout : number or str, optional
            The maximum number of seconds to wait.
        asynchronous : bool, optional
            Whether to return a coroutine, even if the client is not asynchronous.

        Returns
        -------
        traceback or None
            None if the task did not fail or there is no traceback. An asynchronous client returns a coroutine instead.

        Raises
        ------
        TimeoutError
            The task is not done in time.
        """
        def find():
            self._wait(seconds(timeout))
            return _pickled_exceptions.received_traceback(self._raised())
        return self._client._do(find, self, asynchronous)

    def cancel(self, reason=None, msg=None, *, force=False, asynchronous=None, interrupt=False):
        """Cancels the task, unless another client wants its result; see :meth:`Client.cancel`.

        Parameters
        ----------
        reason : str, optional
            Reported to every caller that asks for the result. Default: "user".
        msg : str, optional
            A message that explains the reason.
        force : bool
            Whether to cancel it even if other clients want its result.
        asynchronous : bool, optional
            Whether to return a coroutine, even if the client is not asynchronous.
        interrupt : bool
            Whether to end the task's function if it is running. Otherwise it runs to its end.

        Returns
        -------
        None
            An asynchronous client returns a coroutine instead.
        """
        return self._client.cancel([self], asynchronous, force, reason, msg, interrupt=interrupt)

    def retry(self, *, asynchronous=None):
        """Runs a failed task again; see :meth:`Client.retry`.

        Parameters
        ----------
        asynchronous : bool, optional
            Whether to return a coroutine, even if the client is not asynchronous.

        Returns
        -------
        None
            An asynchronous client returns a coroutine instead.
        """
        return self._client.retry([self], asynchronous)

    def add_done_callback(self, fn):
        """Calls a function when the future is done, in a separate thread.

        Parameters
        ----------
        fn : callable
            Called with the future. Exceptions that it raises are logged.

        Returns
        -------
        None
        """
        self._when_done(lambda future: self._client._call_later(fn, future))

    def _when_done(self, callback):
        """Calls callback(self) once the future is done. The thread that calls it receives all messages of the cluster,
        so it must not wait for anything."""
        with self._client._callbacks_lock:
            is_first = self._callbacks is None
            if is_first:
                self._callbacks = []
            self._callbacks.append(callback)
        if is_first:
            self._client._watch(self)

    def _tell_done(self):
        if self._restart and self._client._handle and not self.done():
            return  # the restart watches it again
        self._drop_journals()
        with self._client._callbacks_lock:
            callbacks, self._callbacks = self._callbacks or [], None
        for callback in callbacks:
            try:
                callback(self)
            except Exception:
                log.exception("Error in a callback of %r", self)

    def _kept_value(self):
        """The dk_value that stands for the result in graphs."""
        value = _abi.dk_value()
        if _abi.dk_future_kept(handle_of(self), ctypes.byref(value)):
            raise MemoryError
        return value

    def _drop_journals(self) -> None:
        if self._journals:  # most futures have none, and an assignment would give each a __dict__
            self._journals = frozenset()

    def _needed_journals(self) -> frozenset:
        """Those with early results that its task or the tasks before it may still claim."""
        if not (self._restart or self._journals) or self.done():
            return frozenset()
        restart = self._restart
        return self._journals | {restart.journal} if restart and restart.journal.reuses else self._journals

    def _keep_captured(self) -> None:
        """Its task may ask for early results, or for the lazy objects that it has captured, after the program has dropped this
        future."""
        if (journals := self._needed_journals()) or self._captured and not self.done():
            is_first, self._needed = not self._needed, (self._captured, journals)
            if is_first:
                self.add_done_callback(lambda future: setattr(future, "_needed", ()))

    def _as_lazy(self):
        """What stands for the future among the arguments of a delayed call."""
        values = (_abi.dk_value * 1)(self._kept_value())
        self._keep_captured()
        lazy = _Kept(_abi.dk_delayed(_context.current(), KEPT, values, 1))
        lazy._received = self._received
        return lazy

    def _dask_graph(self):
        """In graphs of Dask's, too, a future stands for its result."""
        if self._for_dask is None:
            self._for_dask = delayed(self)._dask_graph()
        return self._for_dask

    def _of_dask_results(self, graph, rename=None):
        return self

    def _resume_identity(self, identify):
        """It changes whenever the call runs again."""
        from .._resume.calls._futures import Futures, state_of
        return state_of(_resuming.job, Futures).version_of(self)

    def __dask_tokenize__(self):
        return "cdask-future", self.key

    def release(self):
        """Releases the result. The cluster may delete it if no other future has the same key. The future then counts as
        cancelled, also for its callbacks and for :class:`as_completed`.

        Returns
        -------
        None
        """
        keeper = _Keeper(self._handle if self._is_forgotten else None, self._needed) if self._needed else None
        try:
            handle = object.__getattribute__(self, "_handle")
        except AttributeError:  # a future that was unpickled without a client must not look for one now
            handle = None
        self._handle = self._for_dask = self._restart = self._captured = None
        if handle and not (keeper and keeper.handle):
            handle.release()
        self._drop_journals()
        if self._token:
            self._client._stop_watching(self, keeper)

    def __reduce__(self):
        return _unpickled, (self.key,)

    def __await__(self):
        return _result_soon(self).__await__()

    def __repr__(self):
        kind = self.status and self.type
        return f"<Future: {self.status}, {f'type: {typename(kind)}, ' if kind else ''}key: {self.key}>"

    def _repr_html_(self):
        status, kind, key = self.status, self.type, escaped(str(self.key))
        shown = f"<font color='gray'>type:</font> {escaped(typename(kind))}, " if kind else ""
        name = escaped(str(self.key[0] if isinstance(self.key, tuple) else self.key).rsplit("-", 1)[0])
        color = "red" if status == "error" else "black"
        return (f"<b>Future: {name}</b> <font color='gray'>status:</font> <font color='{color}'>{status}</font>, {shown}"
                f"<font color='gray'>key:</font> {key}")


def _unpickled(key):
    future = Future.__new__(Future)
    future.key = key
    future._bind()
    return future


async def _result_soon(future):
    await done_soon(future)
    return await asyncio.to_thread(future._result)


def done_soon(future):
    """An asyncio future that is done when this one is."""
    loop = asyncio.get_running_loop()
    soon = loop.create_future()

    def tell(_):
        loop.call_soon_threadsafe(lambda: soon.done() or soon.set_result(None))
    future._when_done(tell)
    return soon


def _name(handle):
    value = _abi.dk_value()
    if _abi.dk_future_name(handle, ctypes.byref(value)):
        raise MemoryError
    return _tupled(_values.taken([value])[0])


def _tupled(key):
    return tuple(map(_tupled, key)) if isinstance(key, list) else key


def _why(handle):
    """The library's text about a failed task."""
    if not handle:
        return RELEASED
    value, error = _abi.dk_value(), _abi.dk_error()
    if _abi.dk_future_result(handle, ctypes.byref(value), ctypes.byref(error)) == _abi.DK_OK:
        _values.drop([value])
    return _pickled_exceptions.readable(error.message.decode(errors="replace"))
