"""Interrupts the Python function of a task that the library has asked to stop (src/graph/task_stop.h).

A task registers nothing, so that it costs nothing. The interrupter, a thread of the library's, finds it by the frame of
interruptible() on its stack. It raises Interrupted there once, at a moment when the thread runs the user's code and not cdask's.
"""
from __future__ import annotations

import contextlib
import ctypes
import faulthandler
import functools
import gc
import itertools
import operator
import os
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import CancelledError
from types import FrameType, FunctionType, TracebackType
from typing import Any

from .. import _abi
from .._support import _forked
from ._warnings import PACKAGE

FIRST_PAUSE_S, LONGEST_PAUSE_S = 0.001, 0.02
PLACE_NBYTES = 590  # that the library keeps
CALL_BACK = ("pandas", "numpy", "dask")  # packages to which cdask gives its wrappers of users' functions
IMPORTER = "<frozen importlib._bootstrap"
WARNINGS = ("warnings", "_py_warnings")  # since 3.14 they take a lock in Python code, which an exception would leave taken

_set_exception = ctypes.PYFUNCTYPE(ctypes.c_int, ctypes.c_ulong, ctypes.py_object)(
    ("PyThreadState_SetAsyncExc", ctypes.pythonapi))
_lock = _forked.guarded(threading.RLock())  # while an interrupter has it, no task leaves interruptible()
_interrupters: list[int] = []  # the threads that run now
_interrupted: set[FrameType] = set()  # frames of interruptible() and forwarding()
_stopped_callers: set[int] = set()  # dk_task_caller() of the computations that stopped tasks wait for
os.register_at_fork(after_in_child=_stopped_callers.clear)
os.register_at_fork(after_in_child=_interrupters.clear)
os.register_at_fork(after_in_child=_interrupted.clear)


class Interrupted(BaseException):
    """Ends the function of a task that was cancelled or has exceeded its time limit. ``except Exception`` lets it pass."""

    place = ""  # where the function was, if its process had to be ended


def interruptible(task: Any, function: Callable[[Any], Any], argument: Any) -> Any:
    """function(argument) for a dk_task. If that is stopped, it raises TimeoutError or CancelledError with its frames."""
    is_inside = True  # for the interrupter
    try:
        try:
            return function(argument)
        finally:
            is_inside = False  # noqa: F841
            if _interrupters or _interrupted:
                _leave()
    except BaseException as problem:
        _leave()  # the interrupt may have ended the first call
        _fail_if_stopped(task, problem)
        raise


def forwarding(forward: Callable[[], object], function: Callable[..., Any], *args: Any) -> Any:
    """function(*args), which waits for work in other threads or processes. If the calling task is stopped meanwhile, the
    interrupter calls forward() again and again, which must make that work end. Then this raises Interrupted."""
    is_inside = True
    try:
        answer = function(*args)
    finally:
        is_inside = False  # noqa: F841
        was_forwarded = (_interrupters or _interrupted) and _leave()
    if was_forwarded:
        raise Interrupted
    return answer


def cancelling(cancel: ctypes.c_int, function: Callable[[], Any], caller: int = 0) -> Any:
    """The same for a call of the library that ends when `cancel` is set. The functions of the tasks that have this `caller` are
    interrupted too, in whichever thread they run."""
    def forward() -> None:
        cancel.value = 1
        _stopped_callers.add(caller)

    try:
        return forwarding(forward, function)
    finally:
        if _stopped_callers:
            _stopped_callers.discard(caller)


def _leave() -> bool:
    """Whether the calling frame was interrupted. An exception that was set until now is raised here at the latest, and none is
    set afterwards. Only iterators of C run while it has the lock: without a GIL, `with` could raise before it guards that."""
    list(map(operator.methodcaller("__call__"), (_lock.acquire, _lock.release)))
    was_interrupted = sys._getframe(1) in _interrupted
    _interrupted.discard(sys._getframe(1))
    _deliver_pending()
    return was_interrupted


def _deliver_pending() -> None:
    """The interpreter raises a pending exception as a function begins."""


def _whole_traceback(problem: BaseException) -> TracebackType | None:
    """Python 3.10 raises a new CancelledError for each cancelled task of asyncio. Its context has the coroutine's frames."""
    inner, last = problem.__context__, problem.__traceback__
    if sys.version_info < (3, 11) and last and inner and type(inner) is type(problem) is not Interrupted:
        while last.tb_next:
            last = last.tb_next
        last.tb_next = _whole_traceback(inner)
    return problem.__traceback__


def _fail_if_stopped(task: Any, problem: BaseException) -> None:
    error = _abi.dk_error()
    if not (status := _abi.dk_task_stop_status(task, ctypes.byref(error))):
        return
    kind, reason = TimeoutError if status == _abi.DK_ETIMEDOUT else CancelledError, error.message.decode(errors="replace")
    if not isinstance(problem, (Interrupted, getattr(sys.modules.get("asyncio"), "CancelledError", Interrupted))):
        raise kind(reason) from problem
    place = f". It was at:\n{problem.place}" if isinstance(problem, Interrupted) and problem.place else ""
    raise kind(reason + place).with_traceback(_whole_traceback(problem)) from None


# The interrupter

def _is_inside(frame: FrameType, function: Callable[..., Any]) -> bool:
    """If so, the frame has yet to wait for the lock, and its task stays valid until then."""
    return frame.f_code is function.__code__ and bool(frame.f_locals.get("is_inside"))


def _is_ours(frame: FrameType) -> bool:
    return frame.f_code.co_filename.startswith(PACKAGE)


def _is_to_stop(task: Any) -> bool:
    return bool(_abi.dk_task_stop_status(task, None)) or _abi.dk_task_caller(task) in _stopped_callers


def _stopped_call(frame: FrameType) -> list[FrameType]:
    """The frames from this one to the innermost interruptible() of a task that is to stop; or none."""
    frames = [frame]
    while (caller := frames[-1].f_back) is not None:
        frames.append(caller)
        if _is_inside(caller, interruptible) and _is_to_stop(caller.f_locals["task"]):
            return frames
    return []


def _runs_users_code(frames: list[FrameType]) -> bool:
    """cdask's frames may call the user's function. If that calls cdask in turn, it may be writing files or holding locks.
    An import is finished first, as many packages cannot be imported a second time, and other tasks would fail."""
    inner = list(itertools.takewhile(lambda frame: frame.f_code is not interruptible.__code__, frames))
    if any(frame.f_code is forwarding.__code__ for frame in inner) or not _is_inside(frames[len(inner)], interruptible):
        return False
    if not inner or _is_ours(inner[0]) or any(frame.f_code.co_filename.startswith(IMPORTER) for frame in inner):
        return False
    if _package_of(inner[0]) in WARNINGS:
        return False
    callers = itertools.dropwhile(lambda frame: not _is_ours(frame), inner)
    return all(_is_ours(frame) or _package_of(frame) in CALL_BACK for frame in callers)


def _describe_builtin(frame: FrameType) -> str:
    """A function that is written in C has no frame. That of interruptible() has the Call that names it."""
    function = getattr(getattr(frame.f_locals.get("function"), "__self__", None), "function", None)
    while isinstance(function, functools.partial):
        function = function.func
    if function is None or isinstance(function, FunctionType):  # one of cdask's wrappers
        return "  a built-in function"
    return f"  the built-in function {getattr(function, '__name__', type(function).__name__)}"


def describe(frames: list[FrameType]) -> str:
    """As a traceback shows them, without cdask's own. The source is not read, for which the thread would give up the GIL."""
    lines = [f'  File "{frame.f_code.co_filename}", line {frame.f_lineno}, in {frame.f_code.co_name}'
             for frame in reversed(frames) if not _is_ours(frame)] or [_describe_builtin(frames[-1])]
    while len(lines) > 1 and len("\n".join(lines).encode(errors="replace")) > PLACE_NBYTES:
        del lines[1 if len(lines) > 2 else -1]  # the task's function tells most, then the innermost calls
    return "\n".join(lines)


def _raise_if_still_in(thread: int, frame: FrameType) -> bool:
    """Only iterators of C run between the look and the raise, so the thread cannot get the GIL and move on."""
    is_same = map(operator.is_, [frame], map(dict.get, iter(sys._current_frames, None), [thread]))
    return any(itertools.starmap(_set_exception, itertools.compress([(thread, Interrupted)], is_same)))


def _package_of(frame: FrameType) -> str:
    return str(frame.f_globals.get("__name__")).partition(".")[0]


def _cancel_if_awaiting(frames: list[FrameType]) -> bool:
    """An event loop would miss the exception while it is idle, and swallow it in a callback. So its main coroutine is
    cancelled, as by Ctrl-C."""
    of_loop = list(itertools.takewhile(lambda frame: _package_of(frame) in ("asyncio", "selectors"), frames))
    for frame, caller in zip(of_loop, of_loop[1:]):
        if (frame.f_code.co_name, caller.f_code.co_name) == ("run_forever", "run_until_complete"):
            main = caller.f_locals["future"]
            with contextlib.suppress(RuntimeError):  # the loop has been closed meanwhile
                main.get_loop().call_soon_threadsafe(main.cancel)
            return not main.done()
    return False


def _interrupt_thread(thread: int, frames: list[FrameType]) -> None:
    """Each call is interrupted once, so that it can clean up."""
    _abi.dk_task_stopped_at(frames[-1].f_locals["task"], describe(frames).encode(errors="replace"))
    is_first = frames[-1] not in _interrupted
    if is_first and _runs_users_code(frames):
        if _cancel_if_awaiting(frames) or _raise_if_still_in(thread, frames[0]):
            _interrupted.add(frames[-1])
        return
    for frame in frames:
        if _is_inside(frame, forwarding) and (is_first or frame in _interrupted):
            _interrupted.update((frame, frames[-1]))
            frame.f_locals["forward"]()


@contextlib.contextmanager
def _without_collections() -> Iterator[None]:
    """Python 3.11 can collect garbage inside _current_frames(), with a lock that other threads need."""
    pauses_collector = sys.version_info < (3, 12) and gc.isenabled()
    if pauses_collector:
        gc.disable()
    try:
        yield
    finally:
        if pauses_collector:
            gc.enable()


def _innermost_frames() -> dict[int, FrameType]:
    """Of the threads that may run tasks."""
    return {thread: frame for thread, frame in sys._current_frames().items() if thread not in _interrupters}


def _interrupt_stopped_tasks() -> None:
    for thread, frame in _innermost_frames().items():
        if frames := _stopped_call(frame):
            _interrupt_thread(thread, frames)


def is_in_interruptible() -> bool:
    """Whether the caller is the function of a task that can be stopped."""
    frame: FrameType | None = sys._getframe()
    while frame and frame.f_code is not interruptible.__code__:
        frame = frame.f_back
    return frame is not None


def has_unstopped_calls(caller: int) -> bool:
    """Whether a function runs in a task that has this `caller` and is not to stop."""
    def is_unstopped(frame: FrameType | None) -> bool:
        while frame and not (_is_inside(frame, interruptible) and _abi.dk_task_caller(frame.f_locals["task"]) == caller):
            frame = frame.f_back
        return frame is not None and not _is_to_stop(frame.f_locals["task"])

    _interrupters.append(thread := threading.get_ident())
    try:
        with _lock, _without_collections():
            return any(map(is_unstopped, _innermost_frames().values()))
    finally:
        _interrupters.remove(thread)


@_abi.dk_function
def interrupt(task: Any, args: Any, nargs: int, result: Any, error: Any) -> int:
    """Runs until the stopped attempt has ended: that may not have reached its function yet, or call it in several threads."""
    _interrupters.append(thread := threading.get_ident())
    try:
        pause_s = FIRST_PAUSE_S
        while not _abi.dk_task_is_cancelled(task):
            with _lock, _without_collections():
                _interrupt_stopped_tasks()
            time.sleep(pause_s)
            pause_s = min(2 * pause_s, LONGEST_PAUSE_S)
        return int(_abi.DK_OK)
    finally:
        _interrupters.remove(thread)


@_abi.dk_function
def write_stack_at(task: Any, args: Any, nargs: int, result: Any, error: Any) -> int:
    """Installs a handler of a signal that needs no GIL (src/local/processes/host_stack.h)."""
    try:
        faulthandler.register(args[0].bits, args[1].bits, all_threads=False)
    except Exception:  # the error then names only the task
        return int(_abi.DK_ETASK)
    return int(_abi.DK_OK)
