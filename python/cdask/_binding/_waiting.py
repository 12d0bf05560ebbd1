"""Calls of the library that wait for a cluster: with a limit, and so that signals are handled meanwhile."""
import ctypes
import threading
import time
from concurrent.futures import CancelledError, Future
from typing import Any

from . import _exceptions, _interrupts, _signals
from .. import _abi
from .._support._durations import seconds  # noqa: F401 - for those who wait
from ._errors import check

ANSWER = 0.25  # seconds that a living scheduler may take for an answer, however short the time is


def answered_within(timeout):
    """How long to wait for an answer that a living scheduler gives at once; None: for ever."""
    return None if timeout is None else max(timeout, ANSWER)


def waited(function, timeout=None):
    """Calls function(options, error), where `options` is a dk_wait_options *, and raises what it reports.

    Errors: TimeoutError after `timeout` seconds, KeyboardInterrupt after Ctrl-C, CancelledError for tasks that are,
    those of the function.
    """
    waited_with(function, _abi.dk_wait_options(timeout_s=max(timeout or 0, 0), has_timeout=timeout is not None))


def waited_with(function, options):
    """The same with options of another kind, which have a flag `cancel` as well."""
    cancel, error = ctypes.c_int(0), _abi.dk_error()

    def called():
        return function(ctypes.byref(options), ctypes.byref(error))

    def watched():
        return (_signals.aside if _signals.has_handlers() else _signals.watched)(called, cancel)

    options.cancel = ctypes.pointer(cancel)
    status = _interrupts.cancelling(cancel, watched if _signals.is_main_thread() else called)
    if status == _abi.DK_ECANCELED and not cancel.value:
        raise CancelledError(error.message.decode(errors="replace"))
    check_own(status, error)


def awaited(function, *arguments):
    """As call(), of a function that waits and cannot be cancelled: after a signal whose handler raises, it goes on in the
    background."""
    error = _abi.dk_error()

    def called():
        return function(*arguments, ctypes.byref(error))

    check(_signals.aside(called, ctypes.c_int(0), lambda: False) if _signals.is_main_thread() else called(), error)


class Pending:
    """A future of the standard library, whose result() leaves no signal unhandled while it waits."""

    def __init__(self, future: Future[Any]) -> None:
        waiters: set[threading.Lock] = set()

        def wake(_: object) -> None:
            for lock in waiters.copy():
                lock.release()

        self.future, self.waiters = future, waiters
        future.add_done_callback(wake)  # once, since a callback cannot be removed when a wait times out

    def result(self, timeout: float | None = None) -> Any:
        (is_done := threading.Lock()).acquire()
        try:
            self.waiters.add(is_done)
            if not self.future.done():
                _signals.acquire(is_done, None if timeout is None else time.monotonic() + timeout)
        finally:
            self.waiters.discard(is_done)
        return self.future.result(0)


def sent(function, *arguments):
    """As call(), where Python's objects are packed or unpacked: what that raises is raised."""
    error = _abi.dk_error()
    check_own(function(*arguments, ctypes.byref(error)), error)


def check_own(status, error):
    """As check(), but that an exception of this process that the error is about is raised itself."""
    own = _exceptions.take(error.message.decode(errors="replace")) if status else None
    if own is not None:
        raise own
    check(status, error)
