"""Carries exceptions of Python code through the library that has called it.

The library carries only the text of an exception, with a number in front. The exception waits here under this number
until the computation that it has ended takes it. From forked processes exceptions come through a file that both sides
have open.
"""
import contextlib
import fcntl
import itertools
import os
import pickle
import re
import threading
import traceback

from .. import _abi
from .._serializing import _pickling
from .._support import _forked
from .._serializing._pickled_exceptions import Frames, alone, bare, portable, rebuilt, summary
from .._support._redact import redacted, without_secrets
from .._support._tracebacks import shorten

# {number: exception}, oldest first. If several tasks fail at once, only the exception of one is taken. The others are
# dropped by their Failures, or if they have none, to make room.
_raised = {}
_MOST = 256
# Those of file systems, which have no local variables any more. Hundreds of requests that fetch ahead can fail at once.
_of_storage = {}
_MOST_OF_STORAGE = 4096
NUMBER = re.compile(r"#\d+\.\d+")
_MOST_TRACE = 10_000  # characters, as Dask's workers tell
_CALLERS = ("cdask", "dask", "distributed")
_counter = itertools.count()
_crossing = None  # the file, which is read by the process that owns it
_lock = _forked.guarded(threading.RLock())  # for threads of the owner; between processes the file is locked


class RemoteTraceback(Exception):
    """Where an exception was raised in a forked process."""

    places = ()  # of its Frames

    def __str__(self):
        return f'\n"""\n{self.args[0]}"""'


class Failures:
    """The numbers of one computation's exceptions. Their tracebacks keep the data of its tasks alive."""

    def __init__(self) -> None:
        self.numbers: list[str] = []
        self.is_closed = False

    def add(self, number: str) -> None:
        self.numbers.append(number)
        if self.is_closed:  # the task has gone on after an interrupt
            self.close()

    def close(self) -> None:
        """Drops those that were not taken, and those that are still to come."""
        self.is_closed = True
        for number in self.numbers:
            with _lock:
                _raised.pop(number, None)


def put(problem, error, task=None, failures=None):
    """Stores an exception and reports it to the library: fills `error` and returns the status. The live page shows where
    `task` has raised it."""
    problem = without_secrets(problem)
    number = ""
    with contextlib.suppress(Exception):  # such as a full disk. A callback that raises returns an arbitrary status
        number = _store(problem, False)
        if failures:
            failures.add(number)
        if task:
            _tell_trace(task, problem)
    return _tell(f"{number} {summary(problem)}".lstrip(), error)


def put_storage_error(problem: BaseException) -> str:
    """Stores the exception of a file system. Returns its number, for the message of the request."""
    traceback.clear_frames(problem.__traceback__)  # they have the bytes of the request
    return _store(without_secrets(problem), True)


def find_storage_error(message: str) -> BaseException | None:
    """The exception of a file system that `message` reports. It stays, for other tasks that wait for the same request."""
    return next(filter(lambda one: one is not None, map(_of_storage.get, NUMBER.findall(message))), None)


def _store(problem: BaseException, is_of_storage: bool) -> str:
    number = f"#{os.getpid()}.{next(_counter)}"
    _keep(number, problem, is_of_storage)
    if _forked.is_forked():
        _cross(number, problem, is_of_storage)
    return number


def _pickled(problem):
    """The pickles of an exception with its causes, and of its traceback."""
    return portable(problem), pickle.dumps(Frames(problem.__traceback__))


def send(task, problem, error, pickled=_pickled):
    """Passes an exception to those who wait for a task of a cluster. Fills `error` and returns the status."""
    exception = traceback_ = b""
    problem = without_secrets(_harmless(problem))
    with contextlib.suppress(Exception):  # the text is still passed on
        exception, traceback_ = pickled(problem)
    _abi.dk_task_raise(task, exception, len(exception), traceback_, len(traceback_))
    _tell_trace(task, problem)
    return _tell(summary(problem), error)


def _tell_trace(task, problem):
    with contextlib.suppress(Exception):
        _abi.dk_task_trace(task, redacted(_trace(problem)).encode(errors="replace").replace(b"\0", b""))


def _trace(problem: BaseException) -> str:
    """What Python prints of an exception between the first line and the exception itself, for people. Without the frames of
    those who have called the task."""
    trace = problem.__traceback__
    while trace and trace.tb_next and trace.tb_frame.f_globals.get("__name__", "").partition(".")[0] in _CALLERS:
        trace = trace.tb_next
    lines = traceback.format_exception(type(problem), problem, trace)
    told = "".join(lines[:-len(traceback.format_exception_only(type(problem), problem))])
    return told.removeprefix("Traceback (most recent call last):\n")[-_MOST_TRACE:]


def _harmless(problem):
    """SystemExit and KeyboardInterrupt would end the program of whoever asks for the result, so they are only the cause
    of what is raised there."""
    if not isinstance(problem, (SystemExit, KeyboardInterrupt)):
        return problem
    made = RuntimeError(f"the task raised {summary(problem)}").with_traceback(problem.__traceback__)
    made.__cause__ = problem
    return made


def _tell(text, error):
    """Fills `error`, if there is one. Leaves room for what the library adds."""
    if error:
        message = text.encode(errors="replace")[:_abi.DK_ERROR_MESSAGE_MAX - 200]
        error[0].message = message.decode(errors="ignore").encode()
    return _abi.DK_ETASK


def _keep(number, problem, is_of_storage):
    kept, most = (_of_storage, _MOST_OF_STORAGE) if is_of_storage else (_raised, _MOST)
    with _lock:
        kept[number] = problem
        while len(kept) > most:
            kept.pop(next(iter(kept)))


def take(message):
    """Removes and returns the exception that a failed computation reports in `message`; None if there is none."""
    with _lock:  # another thread may have received it and not kept it yet
        _receive()
        for number in NUMBER.findall(message):
            if number in _raised:
                return _with_remote_frames(_raised.pop(number))
            if number in _of_storage:
                return _take_storage_error(number)
    return None


def _with_remote_frames(problem: BaseException) -> BaseException:
    """Only for one that is taken: rebuilt frames keep their callers alive."""
    if problem.__traceback__ is None and isinstance(problem.__cause__, RemoteTraceback):
        return problem.with_traceback(rebuilt(problem.__cause__.places))
    return problem


def _take_storage_error(number: str) -> BaseException:
    """Several tasks can wait for one request. A copy stays for the others, as the exception will get its caller's frames."""
    problem = _of_storage[number]
    try:
        state = {**vars(problem), "__notes__": list(getattr(problem, "__notes__", ()))}
        _of_storage[number] = bare(type(problem), problem.args, state)
    except Exception:  # the others get its text
        del _of_storage[number]
    return problem


def open_crossing():
    """Prepares a computation under processes: makes the file, and flushes the output streams, because otherwise every
    process would print what is in their buffers."""
    global _crossing
    _forked.flush()
    with _lock:
        if not _forked.is_owner():
            _crossing = open_anonymous_file()
            fcntl.fcntl(_crossing, fcntl.F_SETFL, os.O_APPEND)
            _forked.own()


def open_anonymous_file() -> int:
    """A file without a name, in memory where possible: conda-forge's Python and macOS lack the call, and a container may refuse it."""
    with contextlib.suppress(AttributeError, OSError):
        return os.memfd_create("cdask-exceptions")
    import tempfile  # which takes a while

    with tempfile.TemporaryFile(prefix="cdask-exceptions-") as file:
        return os.dup(file.fileno())


def _cross(number, problem, is_of_storage):
    shorten(problem)
    told = RemoteTraceback("".join(traceback.format_exception(problem)))
    told.places = Frames(problem.__traceback__).places
    data = pickle.dumps((number, alone(problem), told, is_of_storage))
    with _locked_file():
        os.write(_crossing, len(data).to_bytes(8, "little") + data)


def _receive():
    if not _forked.is_owner():
        return
    with _locked_file():
        data = os.pread(_crossing, os.fstat(_crossing).st_size, 0)
        os.ftruncate(_crossing, 0)
    while data:
        nbytes = int.from_bytes(data[:8], "little")
        number, pickled, told, is_of_storage = _pickling.unpickled(data[8:8 + nbytes])
        problem = _pickling.unpickled(pickled)
        problem.__cause__ = told
        _keep(number, problem, is_of_storage)
        data = data[8 + nbytes:]


@contextlib.contextmanager
def _locked_file():
    fcntl.lockf(_crossing, fcntl.LOCK_EX)
    try:
        yield
    finally:
        fcntl.lockf(_crossing, fcntl.LOCK_UN)
