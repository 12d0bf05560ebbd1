"""Starts Python programs in processes that have imported Dask already: to import it anew takes seconds, and `make check` starts
hundreds. Tests ask for one with start() here, or run tests/programs/python, which is a command like `python`. This file runs as
the process that they are forked from, too."""
import atexit
import contextlib
import ctypes
import fcntl
import functools
import gc
import importlib
import os
import runpy
import selectors
import shutil
import signal
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import types
import warnings
from collections.abc import Mapping
from pathlib import Path

IMPORTED = ["distributed.cli.dask_worker", "distributed.cli.dask_scheduler", "dask.dataframe", "dask.array", "pyarrow.dataset",
            "scipy.sparse", "partd", "fsspec"]
# Dask's workers look at themselves a hundred times a second, which takes a twentieth of a core each, and have an interpreter
# started for every process.
CALM = {"distributed.worker.profile.enabled": False, "distributed.admin.tick.interval": "1s",
        "distributed.admin.system-monitor.interval": "5s", "distributed.worker.multiprocessing-method": "forkserver"}
PLACE, PYTHON = "CDASK_TEST_INTERPRETERS", "CDASK_TEST_PYTHON"  # in the environment: where to ask, and who is asked for
MOST_BYTES, MOST_FILES = 1 << 18, 64
ASIDE = 512  # files have higher numbers while they get those that they are to have
OWN_SIGNALS = {signal.SIGTERM, signal.SIGCHLD}  # that the process handles which others are forked from
PR_SET_PDEATHSIG = 1
LIBC = ctypes.CDLL(None)


class Forked:
    """As much of a subprocess.Popen as tests use."""

    def __init__(self, connection: socket.socket, output: int) -> None:
        self.connection = connection
        self.stdout = os.fdopen(output, errors="replace")
        self.returncode: int | None = None
        self.pid = int(connection.recv(MOST_BYTES))

    def poll(self) -> int | None:
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.wait(0)
        return self.returncode

    def wait(self, timeout: float | None = None) -> int:
        if self.returncode is None:
            self.connection.settimeout(timeout)
            try:
                self.returncode = int(self.connection.recv(MOST_BYTES) or -signal.SIGKILL)
            except (BlockingIOError, TimeoutError):
                raise subprocess.TimeoutExpired("a forked Python program", timeout or 0) from None
        return self.returncode

    def send_signal(self, number: int) -> None:
        if self.poll() is None:
            with contextlib.suppress(ProcessLookupError):  # it has ended, and that is about to be told
                os.kill(self.pid, number)

    def kill(self) -> None:
        self.send_signal(signal.SIGKILL)


_parent: subprocess.Popen | None = None
_lock = threading.Lock()


def start_parent(python: Path | str, env: Mapping[str, str] = os.environ) -> None:
    """Starts the process that others are forked from, unless who started this one has."""
    global _parent
    with _lock:
        if PLACE in os.environ:
            return
        folder = tempfile.mkdtemp(prefix="cdask-python-")
        os.environ[PLACE], os.environ[PYTHON] = f"{folder}/asked", str(python)
        with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as asked:
            asked.bind(os.environ[PLACE])
            asked.listen(100)
            _parent = subprocess.Popen([python, __file__], stdin=asked.fileno(), env={**env, PLACE: os.environ[PLACE]})


def end_parent() -> None:
    """So that what its processes took is counted as this one's."""
    if _parent:
        _parent.terminate()
        _parent.wait()


def start(python: Path | str, *words: str, cwd: Path | str | None, env: Mapping[str, str]) -> Forked | None:
    """As `python words`, with one pipe for all that it prints; None where that needs an interpreter of its own."""
    start_parent(python)
    if os.environ[PYTHON] != str(python):
        return None
    connection = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    try:
        connection.connect(os.environ[PLACE])
    except OSError:  # it has ended
        return None
    output, theirs = os.pipe()
    with open(os.devnull) as nothing:
        request = [str(cwd or os.getcwd()), "0 1 2", str(len(words)), *words, *(f"{name}={env[name]}" for name in env), ""]
        socket.send_fds(connection, ["\0".join(request).encode()], [nothing.fileno(), theirs, theirs])
    os.close(theirs)
    try:
        return Forked(connection, output)
    except (ValueError, OSError):  # it refuses, or has ended
        connection.close()
        return None


def die_with_parent(number: int = signal.SIGKILL) -> None:
    """Called between fork and exec, too: it must not load a library there."""
    LIBC.prctl(PR_SET_PDEATHSIG, number)


# The process that they are forked from

class Refused(Exception):
    """It takes an interpreter of its own."""


def import_all() -> None:
    if sys.version_info < (3, 12):  # as python/graph_helper.py does, before it imports Dask
        functools.RLock = contextlib.nullcontext  # type: ignore[attr-defined]
    for name in IMPORTED:
        with contextlib.suppress(ImportError):  # who needs it will say so
            importlib.import_module(name)
    if dask := sys.modules.get("dask"):
        dask.config.set(CALM)
        dask.config.update(dask.config.config, dask.config.collect_env())  # which count more
    gc.collect()
    gc.freeze()  # or each process would look at all of it, and so have a copy
    gc.set_threshold(20_000)  # by 700 objects, looking for cycles takes up to a twentieth of the tests' time


def settings_in(env: Mapping[str, str]) -> dict[str, str]:
    """What Dask and Python read when they start."""
    return {name: value for name, value in env.items()
            if name.startswith(("DASK_", "PYTHON")) and name not in ("PYTHONPATH", "PYTHONDONTWRITEBYTECODE")}


def surroundings(pid: int | str) -> list[str]:
    """What a forked process would not have in common with the one that asks for it: namespaces, control groups, limits.
    Schedulers give themselves more open files."""
    process = Path(f"/proc/{pid}")
    limits = (process / "limits").read_text().splitlines()
    return [*(os.readlink(one) for one in sorted((process / "ns").iterdir())), (process / "cgroup").read_text(),
            *(limit for limit in limits if not limit.startswith("Max open files"))]


class Program:
    """What `python words` is to run."""

    def __init__(self, request: bytes) -> None:
        self.cwd, numbers, count, *rest = request.decode(errors="surrogateescape").split("\0")[:-1]
        self.files = [int(number) for number in numbers.split()]
        self.words, variables = rest[:int(count)], rest[int(count):]
        self.env = dict(variable.split("=", 1) for variable in variables)
        if not self.words or self.words[0].startswith("-") and self.words[0] not in ("-c", "-m"):
            raise Refused

    def begin(self, fds: list[int]) -> None:
        """What differs from process to process, before any of the program's own code runs."""
        aside = [fcntl.fcntl(fd, fcntl.F_DUPFD, ASIDE) for fd in fds]
        for fd in fds:
            os.close(fd)
        for fd, number in zip(aside, self.files, strict=True):
            os.dup2(fd, number)
            os.close(fd)
        os.chdir(self.cwd)
        os.environ.clear()
        os.environ.update(self.env)
        sys.stdout = open(1, "w", buffering=1 if os.isatty(1) else -1, closefd=False)
        sys.stdin = open(0, closefd=False)
        if numpy := sys.modules.get("numpy"):
            numpy.random.seed()

    def run(self) -> None:
        how, *words = self.words if self.words[0] in ("-c", "-m") else ["", *self.words]
        folder = "" if how == "-c" else self.cwd if how == "-m" else os.path.dirname(os.path.abspath(words[0]))
        sys.path[0:1] = [folder, *filter(None, self.env.get("PYTHONPATH", "").split(os.pathsep))]
        sys.argv = [how, *words[1:]] if how == "-c" else words
        if how == "-m":
            runpy.run_module(words[0], run_name="__main__", alter_sys=True)
            return
        main = sys.modules["__main__"] = types.ModuleType("__main__")
        if not how:
            main.__file__ = words[0]
        text = words[0] if how else Path(words[0]).read_bytes()
        exec(compile(text, "<string>" if how else words[0], "exec"), main.__dict__)


class Parent:
    """Forks a process for each connection, and tells it how that has ended."""

    def __init__(self) -> None:
        self.asked = socket.socket(fileno=os.dup(0))
        woken, wake = socket.socketpair()
        wake.setblocking(False)
        signal.signal(signal.SIGCHLD, lambda number, frame: None)
        signal.set_wakeup_fd(wake.fileno())
        self.own = [self.asked, woken, wake]
        self.running: dict[int, socket.socket] = {}
        self.selector = selectors.DefaultSelector()
        self.selector.register(self.asked, selectors.EVENT_READ, self.answer)
        self.selector.register(woken, selectors.EVENT_READ, self.reap)

    def answer(self, asked: socket.socket) -> Program | None:
        """The program, in the new process."""
        connection = asked.accept()[0]
        connection.settimeout(10)  # for who is stopped before it has asked
        fds: list[int] = []
        try:
            request, fds, _, _ = socket.recv_fds(connection, MOST_BYTES, MOST_FILES)
            program = Program(request)
            who, _, _ = struct.unpack("3i", connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, struct.calcsize("3i")))
            if settings_in(program.env) != settings_in(os.environ) or surroundings(who) != surroundings("self"):
                raise Refused
        except (Refused, ValueError, OSError):
            connection.close()
            for fd in fds:
                os.close(fd)
            return None
        signal.pthread_sigmask(signal.SIG_BLOCK, OWN_SIGNALS)  # the new process may be sent one before it has let go of these
        with warnings.catch_warnings():  # the only other threads are of allocators and BLAS, which prepare for a fork
            warnings.filterwarnings("ignore", "This process .* is multi-threaded", DeprecationWarning)
            pid = os.fork()
        if not pid:
            self.selector.close()
            signal.set_wakeup_fd(-1)
            for number in OWN_SIGNALS:
                signal.signal(number, signal.SIG_DFL)
            signal.pthread_sigmask(signal.SIG_UNBLOCK, OWN_SIGNALS)
            for unused in (*self.own, *self.running.values(), connection):
                unused.close()
            program.begin(fds)
            return program
        signal.pthread_sigmask(signal.SIG_UNBLOCK, OWN_SIGNALS)
        for fd in fds:
            os.close(fd)
        self.running[pid] = connection
        self.selector.register(connection, selectors.EVENT_READ, functools.partial(self.pass_on, pid))
        with contextlib.suppress(OSError):  # who has gone is noticed when its connection is read
            connection.send(str(pid).encode())
        return None

    def pass_on(self, pid: int, connection: socket.socket) -> None:
        """A signal for it; nobody waits for it any more once the connection has ended."""
        try:
            number = connection.recv(MOST_BYTES)
        except OSError:
            number = b""
        if not number:
            self.selector.unregister(connection)
        if pid in self.running:
            os.kill(pid, int(number or signal.SIGKILL))

    def reap(self, woken: socket.socket) -> None:
        woken.recv(MOST_BYTES)
        for pid in [*self.running]:
            found, status = os.waitpid(pid, os.WNOHANG)
            if not found:
                continue
            connection = self.running.pop(pid)
            with contextlib.suppress(OSError):  # nobody may have waited
                connection.send(str(os.waitstatus_to_exitcode(status)).encode())
            with contextlib.suppress(KeyError):
                self.selector.unregister(connection)
            connection.close()

    def serve(self) -> Program:
        """Returns in each new process."""
        while True:
            for key, _ in self.selector.select():
                if key.fileobj.fileno() >= 0 and (program := key.data(key.fileobj)):  # type: ignore[union-attr]
                    return program


def run_to_its_end(program: Program) -> tuple[int, bool]:
    """The exit status, and whether Ctrl-C ended it."""
    try:
        program.run()
    except SystemExit as ended:
        if ended.code is None or isinstance(ended.code, int):
            return ended.code or 0, False
        print(ended.code, file=sys.stderr)
        return 1, False
    except BaseException as error:
        trace = error.__traceback__
        while trace and trace.tb_frame.f_code.co_filename == __file__:
            trace = trace.tb_next
        sys.excepthook(type(error), error.with_traceback(trace), trace)
        return 1, isinstance(error, KeyboardInterrupt)
    return 0, False


def end(status: int, is_interrupted: bool) -> None:
    """As Python does, but without taking apart each module that was imported, which is half a second's work."""
    threading._shutdown()  # type: ignore[attr-defined]
    atexit._run_exitfuncs()
    for stream in (sys.stdout, sys.stderr):
        with contextlib.suppress(Exception):  # a closed one
            stream.flush()
    if is_interrupted:
        signal.signal(signal.SIGINT, signal.SIG_DFL)
        os.kill(os.getpid(), signal.SIGINT)
    os._exit(status & 0xff)


def end_parent_process(*_: object) -> None:
    shutil.rmtree(os.path.dirname(os.environ[PLACE]))
    os._exit(0)


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, end_parent_process)
    die_with_parent(signal.SIGTERM)
    import_all()
    program = Parent().serve()
    die_with_parent()
    end(*run_to_its_end(program))
