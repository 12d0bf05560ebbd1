"""Fetches the results of futures."""
from collections.abc import Sequence
from concurrent.futures import CancelledError
from typing import Any

from ... import _abi
from ..._binding._waiting import waited
from ..._conversion import _values
from ..cancelled import FutureCancelledError
from .handles import FutureHandles

# The time between two looks for a failed task. It grows with the futures, so that looking takes under 1% of the wait.
CHECK_SECONDS, CHECK_SECONDS_PER_FUTURE = 0.5, 0.0005
RELEASED = "the future was released, or its client is closed"


def handle_of(future):
    handle = future._handle
    if not handle:
        raise FutureCancelledError(future.key, RELEASED)
    return handle


def handles_of(futures):
    return FutureHandles([handle_of(future) for future in futures])


class Retained:
    """In its block the futures keep their results, even if a callback or another thread releases them. It gives their handles."""

    __slots__ = ("futures", "handles")

    def __init__(self, futures: Sequence[Any]) -> None:
        self.futures, self.handles = futures, handles_of(futures)

    def __enter__(self) -> FutureHandles:
        if not _abi.dk_futures_retain(self.handles, len(self.futures)):
            raise FutureCancelledError(next((one for one in self.futures if not one._handle), self.futures[0]).key, RELEASED)
        return self.handles

    def __exit__(self, *_: object) -> None:
        _abi.dk_futures_release(self.handles, len(self.futures))


def direct_of(choice):
    """The library's constant for the option `direct`."""
    if choice is None:
        return _abi.DK_DIRECT_AUTO
    return _abi.DK_DIRECT_YES if choice else _abi.DK_DIRECT_NO


def _first_failure(client, futures, handles):
    """Waits for all futures, or returns one that has failed. The library would wait for the others, which may never end."""
    pause = CHECK_SECONDS + CHECK_SECONDS_PER_FUTURE * len(futures)
    has_timed_out = True

    def wait(options, error):  # not by catching TimeoutError, which a signal handler of the program may raise
        nonlocal has_timed_out
        status = _abi.dk_client_wait(client._open(), handles, len(handles), options, None)  # no question to the scheduler
        has_timed_out = status == _abi.DK_ETIMEDOUT
        return status if status == _abi.DK_ECANCELED else _abi.DK_OK  # the gather reports a lost connection

    while has_timed_out:
        waited(wait, pause)
        if has_timed_out and (failed := next((one for one in futures if one.status in ("error", "cancelled")), None)):
            return failed
    return None


def gathered(client, futures, timeout=None, direct=None):
    """The results of futures of one client, in a list. Raises the exception of the first task that failed."""
    for future in futures:
        if future._restart:
            future._wait(timeout)
    while True:
        with Retained(futures) as handles:
            failed = _first_failure(client, futures, handles) if len(futures) > 1 and timeout is None else None
            if failed is None:
                return _fetched(client, futures, handles, timeout, direct)
        failed._result()  # raises, unless it was retried meanwhile


def _fetched(client: Any, futures: Sequence[Any], handles: FutureHandles, timeout: float | None, direct: bool | None) -> list[Any]:
    values = (_abi.dk_value * len(futures))()
    try:
        waited(lambda options, error: _abi.dk_client_gather_with(
            client._open(), handles, len(handles), direct_of(direct), options, values, error), timeout)
    except TimeoutError:
        raise
    except (RuntimeError, OSError, CancelledError):
        problem = next(filter(None, (future._problem() for future in futures)), None)
        if problem is None:
            raise
        try:
            raise problem from problem.__cause__
        finally:
            del problem  # its traceback has this frame, and so the futures
    things = _values.taken(values)
    for future in futures:
        future._drop_journals()
    return [future._finish(thing) if future._finish else thing for future, thing in zip(futures, things)]
