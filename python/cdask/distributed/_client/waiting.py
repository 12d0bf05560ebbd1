"""Waits for futures: for all, for the first one, or for one after the other.   Source: distributed.client."""
import asyncio
import collections
import threading
import time
import types
from concurrent.futures import CancelledError
from typing import Any

from ..._binding._waiting import seconds
from ..._support._replaceable import replaceable
from ..._support._tracebacks import with_short_tracebacks
from ..actors import ActorFuture
from ..cancelled import FuturesCancelledError
from ..futures import Future
from ..futures_of import futures_of
from .completion import Tally, until
from .timeouts import as_every_kind

DoneAndNotDoneFutures = collections.namedtuple("DoneAndNotDoneFutures", "done not_done")


def wait(fs, timeout=None, return_when="ALL_COMPLETED"):
    """Waits until all futures are done, or until the first one is.

    Follows :func:`dask.distributed.wait`.

    Parameters
    ----------
    fs : list of Future
        Or a single future, or anything that contains futures: persisted dataframes, lists, dicts.
    timeout : number or str, optional
        The maximum number of seconds to wait.
    return_when : {"ALL_COMPLETED", "FIRST_COMPLETED"}

    Returns
    -------
    DoneAndNotDoneFutures
        Two sets, `done` and `not_done`. An asynchronous client returns a coroutine instead.

    Raises
    ------
    TimeoutError
        They were not done in time.
    CancelledError
        A task was cancelled.
    """
    if callable(timeout) or isinstance(timeout, Future):
        raise TypeError("timeout= keyword received a non-numeric value.\nBeware that wait expects a list of values\n"
                        "  Bad:  wait(x, y, z)\n  Good: wait([x, y, z])")
    if return_when not in ("ALL_COMPLETED", "FIRST_COMPLETED"):
        raise NotImplementedError("Only return_when='ALL_COMPLETED' and 'FIRST_COMPLETED' are supported")
    futures, limit = futures_of(fs), seconds(timeout)
    if not futures:
        return DoneAndNotDoneFutures(set(), set())

    count = len(futures) if return_when == "ALL_COMPLETED" else 1
    return futures[0].client._do(lambda: wait_for(futures, count, limit))


def wait_for(futures, count=None, limit=None):
    """Waits until `count` futures are done (default: all) and returns both sets."""
    end = None if limit is None else time.monotonic() + limit
    until(futures, len(futures) if count is None else count, end)
    done = {future for future in futures if future.done()}
    cancelled = [future._problem() for future in done if future.cancelled()]
    if cancelled:
        raise FuturesCancelledError(cancelled)
    return DoneAndNotDoneFutures(done, set(futures) - done)


class as_completed:
    """Iterates over futures in the order in which they complete.

    Follows :class:`dask.distributed.as_completed`; works in ``for`` and ``async for``.

    Parameters
    ----------
    futures : list of Future, optional
    loop : object, optional
        Ignored; accepted for compatibility with Dask.
    with_results : bool
        Whether to return pairs (future, result).
    raise_errors : bool
        Whether to raise the exception of a failed task. If not, it takes the place of the result, as (type, exception,
        traceback).
    timeout : number or str, optional
        Seconds from now after which iterating raises TimeoutError.
    """

    def __init__(self, futures=None, loop=None, with_results=False, raise_errors=True, *, timeout=None):
        self.with_results, self.raise_errors = with_results, raise_errors
        limit = seconds(timeout)
        self._end = None if limit is None else time.monotonic() + limit
        self._tally, self._left, self._lock = Tally(), 0, threading.Lock()
        if futures:
            self.update(futures)

    def add(self, future):
        """Adds a future.

        Parameters
        ----------
        future : Future

        Returns
        -------
        None

        Raises
        ------
        TypeError
            It is not a future.
        """
        if not isinstance(future, (Future, ActorFuture)):
            raise TypeError("Input must be a future, got %s" % future)
        with self._lock:
            self._left += 1
        self._tally.add(future)

    def update(self, futures):
        """Adds several futures.

        Parameters
        ----------
        futures : list of Future

        Returns
        -------
        None
        """
        for future in futures:
            self.add(future)

    @replaceable
    def queue(self) -> types.SimpleNamespace:
        """The futures that are done and have not been returned yet.

        Returns
        -------
        object
            It has ``empty()`` and ``qsize()``.
        """
        return types.SimpleNamespace(empty=lambda: not self._tally.done, qsize=lambda: len(self._tally.done))

    def count(self):
        """The number of futures that have not been returned yet.

        Returns
        -------
        int
        """
        with self._lock:
            return self._left

    def is_empty(self):
        """Whether all futures have been returned.

        Returns
        -------
        bool
        """
        return not self.count()

    def has_ready(self):
        """Whether there is a future that is done and has not been returned yet.

        Returns
        -------
        bool
        """
        return bool(self._tally.done)

    def clear(self):
        """Forgets all futures that have not been returned yet.

        Returns
        -------
        None
        """
        with self._lock:
            self._tally, self._left = Tally(), 0

    def _give(self, future):
        with self._lock:
            self._left -= 1
        if not self.with_results:
            return future
        try:
            return future, future._result()
        except CancelledError as problem:
            return future, problem
        except Exception as problem:
            if self.raise_errors:
                raise
            return future, (type(problem), problem, problem.__traceback__)

    def __iter__(self):
        return self

    @with_short_tracebacks
    def __next__(self) -> Any:
        if self.is_empty():
            raise StopIteration
        return self._give(self._tally.next(self._end))

    def next_batch(self, block=True):
        """Returns all futures that are done and have not been returned yet.

        Parameters
        ----------
        block : bool
            Whether to wait for a future if none is done.

        Returns
        -------
        list
        """
        if block and not self.has_ready():
            batch = [next(self)]
        else:
            batch = []
        while self.has_ready():
            batch.append(next(self))
        return batch

    def batches(self):
        """Iterates over batches of futures. Each batch is a list of all futures that have completed since the previous one.

        Returns
        -------
        iterator of lists
        """
        while not self.is_empty():
            yield self.next_batch()

    def __aiter__(self):
        return self

    async def __anext__(self):
        if self.is_empty():
            raise StopAsyncIteration
        loop = asyncio.get_running_loop()
        soon = loop.create_future()
        with self._tally.lock:
            if self._tally.done:
                soon.set_result(None)
            else:
                self._tally.listeners.append(
                    lambda: loop.call_soon_threadsafe(lambda: soon.done() or soon.set_result(None)))
        left = None if self._end is None else max(self._end - time.monotonic(), 0)
        with as_every_kind():
            await asyncio.wait_for(soon, left)
        future = self._tally.next(None)
        return await asyncio.to_thread(self._give, future) if self.with_results else self._give(future)
