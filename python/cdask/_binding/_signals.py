"""Lets Python handle signals while the main thread waits for the library: it does so in that thread only, and not in C."""
from __future__ import annotations

import _signal  # type: ignore[import-not-found]  # signal.getsignal() takes 20 times as long, and is called for each signal
import _thread
import atexit
import contextlib
import contextvars
import ctypes
import math
import signal
import sys
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from .. import _abi
from ._callbacks import cancels, raise_escaped
from ._errors import call
from ._warnings import PACKAGE, Told

HANDLED_WITHIN = 0.02  # seconds
CLEANS_UP_WITHIN = 1.0
OTHERS = [int(number) for number in signal.valid_signals() if number != signal.SIGINT]

_interrupted = ctypes.c_int()  # of interruptible(); the library may keep its address if Ctrl-C prevents the end of a block
_abandoned: list[threading.Lock] = []  # each is held until a call that went on in the background has ended


def is_main_thread() -> bool:
    return threading.current_thread() is threading.main_thread()


def has_abandoned_calls() -> bool:
    """Whether an interrupted call still runs. `threading` does not know its thread."""
    return any(running.locked() for running in _abandoned)


def wait_for_clean_up(running: threading.Lock) -> None:
    if running.acquire(timeout=CLEANS_UP_WITHIN):
        running.release()


def has_handlers() -> bool:
    """Whether the program handles signals besides Ctrl-C, such as those of timers."""
    return any(map(callable, map(_signal.getsignal, OTHERS)))


def acquire(lock: threading.Lock, end: float | None = None, gives_up: Callable[[], bool] | None = None) -> bool:
    """Waits for the lock, and returns whether it got it before time.monotonic() reached `end` or the caller `gives_up`.

    The main thread waits in steps, since a signal does not wake it if it arrives just before the wait, or in another thread.
    A Condition or an Event would not do: an exception from a signal handler can leave it broken."""
    step = HANDLED_WITHIN if gives_up or is_main_thread() else threading.TIMEOUT_MAX
    while not (gives_up and gives_up()):
        left = math.inf if end is None else max(0, end - time.monotonic())
        if lock.acquire(timeout=min(left, step)):
            return True
        if left <= step:
            break
    return False


def watched(called: Callable[[], int], cancel: ctypes.c_int) -> int:
    """Calls it in this thread. At Ctrl-C the library's handler, which sets `cancel`, is called first, then Python's."""
    watch, end, count = _abi.dk_interrupt(-1), _abi.dk_interrupt_end, len(cancels)
    try:
        cancels.append(cancel)
        call(_abi.dk_interrupt_begin, ctypes.byref(cancel), ctypes.byref(watch))
        status = called()
        raise_escaped()
        return status
    finally:
        del cancels[count:]
        end(watch)  # a handler could raise after any other call here, and the library would keep the address of `cancel`


def watched_with_callbacks(called: Callable[[], int], cancel: ctypes.c_int) -> int:
    """The same if the library runs tasks and observers in this thread, whose callbacks are not `guarded`. Handlers then run
    as one begins, outside any ``try``, and ctypes only reports what they raise."""
    problems: list[BaseException] = []
    report = sys.unraisablehook

    def stop(unraisable: Any) -> None:
        trace = unraisable.exc_traceback
        if trace and is_main_thread() and trace.tb_frame.f_code.co_filename.startswith(PACKAGE):
            cancel.value = 1
            problems[:] = [unraisable.exc_value]
        else:
            report(unraisable)

    try:
        sys.unraisablehook = stop
        status = watched(called, cancel)
    finally:
        if sys.unraisablehook is stop:
            sys.unraisablehook = report
    if problems:
        raise problems.pop()
    return status


@contextlib.contextmanager
def interruptible() -> Iterator[None]:
    """In the block, Ctrl-C ends the library's waits for a commit to local files, if it raises KeyboardInterrupt here."""
    if not is_main_thread() or _signal.getsignal(signal.SIGINT) is not signal.default_int_handler:
        yield
        return
    _interrupted.value, watch = 0, _abi.dk_interrupt(-1)
    call(_abi.dk_storage_begin, None, ctypes.byref(_interrupted))
    try:
        call(_abi.dk_interrupt_begin, ctypes.byref(_interrupted), ctypes.byref(watch))
        yield
    finally:
        try:
            _abi.dk_storage_end()
        finally:
            _abi.dk_interrupt_end(ctypes.byref(watch))


def aside(called: Callable[[], int], cancel: ctypes.c_int, ends_soon: Callable[[], bool] = lambda: True,
          leaves: Callable[[], bool] = lambda: False) -> Any:
    """Calls it in another thread, while this one handles signals. What a handler raises sets `cancel`, and is raised here: when
    the call has ended if it `ends_soon` then, else at once, while it goes on in the background. So `called` must own
    all that the library reads or writes. It also goes on there once the caller `leaves`, and the result is None then."""
    status: list[int] = []
    problems: list[BaseException] = []
    claim, running, has_ended = threading.Lock(), threading.Lock(), False
    variables, told = contextvars.copy_context(), Told.innermost()
    pending = [called]  # the thread may outlive this call, and must not keep the arguments and their results alive

    def work() -> None:
        nonlocal has_ended
        try:
            if claim.acquire(blocking=False):  # else the caller has left, and may have freed the arguments
                with Told.for_caller(told):
                    status.append(variables.run(pending.pop()))
        except BaseException as problem:  # such as an argument of the wrong type
            problems.append(problem)
        finally:
            has_ended = True
            running.release()

    def wait() -> None:
        acquire(running, gives_up=lambda: has_ended or leaves())

    def abandon() -> None:
        _abandoned.append(running)
        atexit.register(wait_for_clean_up, running)  # so that a write can remove what it has staged

    running.acquire()
    try:
        # Thread.start() waits on a Condition, which an exception from a signal handler can leave broken.
        try:
            _thread.start_new_thread(work, ())
        except RuntimeError:  # the system has no thread left, or the interpreter is ending
            work()
        wait()
    except BaseException:
        cancel.value = 1
        has_begun = not claim.acquire(blocking=False)
        try:
            if has_begun and ends_soon():
                wait()  # which another signal may end
        finally:
            if has_begun and not has_ended:
                abandon()
        raise
    if not has_ended:
        abandon()
        return None
    if problems:
        raise problems.pop()
    return status[0]
