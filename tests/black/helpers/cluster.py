"""A cluster of real processes, each of which dies with the test: cdask's scheduler, Dask's workers."""
import contextlib
import os
import pathlib
import queue
import re
import shutil
import signal
import subprocess
import sys
import threading
import time

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "tools"))

import interpreters  # noqa: E402
from interpreters import die_with_parent  # noqa: E402

CDASK = ROOT / (os.environ.get("CDASK_BUILD") or "build/release") / "bin" / "cdask"
LIBRARY = CDASK.parents[1] / "lib" / "libcdask.so"
TASKS = CDASK.parents[1] / "tests/programs/libtest_tasks.so"
PYTHON = CDASK.parents[1] / "tests/programs/test_python"  # as sys.executable, but sooner
DASK = pathlib.Path(sys.executable).with_name("dask")
VENV_2022 = ROOT / "build" / "venv-2022"  # Debian 12's version of Dask
# Workers import the functions of helpers and of test files by name.
PYTHONPATH = os.pathsep.join(map(str, [*sorted({path.parent for path in ROOT.glob("tests/black/*/*.py")}), ROOT / "python"]))
SETPRIV = shutil.which("setpriv")
interpreters.start_parent(sys.executable)
SCHEDULERS = {"cdask": [CDASK, "scheduler", "--validate"],
              "dask": [sys.executable, "-m", "dask", "scheduler", "--host", "127.0.0.1", "--no-dashboard"],
              "dask 2022": [VENV_2022 / "bin" / "dask", "scheduler", "--host", "127.0.0.1", "--no-dashboard"]}


def start_forked(words, cwd, env):
    """None if it is not `dask` or `python`."""
    if words[0] == str(DASK):
        words = [sys.executable, "-m", "dask", *words[1:]]
    return interpreters.start(*words, cwd=cwd, env=env) if words[0] == sys.executable else None


def start_new(words, cwd, env):
    """With a preexec_fn, Python copies the large process of the tests, which takes longer than all of cdask's own start."""
    launcher = [SETPRIV, "--pdeathsig", "KILL"] if SETPRIV and words[0] == str(CDASK) else []
    return subprocess.Popen([*launcher, *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                            stdin=subprocess.DEVNULL, cwd=cwd, env=env, preexec_fn=None if launcher else die_with_parent)


class Process:
    """A process whose output is read as it comes. Without `may_fork`, Python begins without the memory of Dask's modules."""

    def __init__(self, *words, cwd=None, may_fork=True):
        env = {**os.environ, "PYTHONPATH": PYTHONPATH, "CDASK_LIBRARY": str(LIBRARY), "CDASK_PYTHON": str(PYTHON)}
        self.popen = may_fork and start_forked([*map(str, words)], cwd, env) or start_new([*map(str, words)], cwd, env)
        self.lines = []
        self.unread = queue.Queue()
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self):
        for line in self.popen.stdout:
            self.lines.append(line)
            self.unread.put(line)
        self.unread.put(None)

    def wait_for(self, pattern, timeout=60):
        """The first line from now on that has `pattern`."""
        end = time.monotonic() + timeout
        while True:
            line = self.unread.get(timeout=max(0.01, end - time.monotonic()))
            assert line is not None, "the process has ended:\n" + "".join(self.lines)
            if found := re.search(pattern, line):
                return found

    def freeze(self):
        """Returns once all threads have stopped: they go on until one of them has taken the signal."""
        self.popen.send_signal(signal.SIGSTOP)
        end = time.monotonic() + 60
        while True:
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # a thread has just ended
                threads = pathlib.Path(f"/proc/{self.popen.pid}/task").iterdir()
                if all("State:\tT" in (thread / "status").read_text() for thread in threads):
                    return
            assert time.monotonic() < end, "the process has not stopped"
            time.sleep(0.005)

    def stop(self, number=signal.SIGKILL):
        self.popen.send_signal(number)
        self.popen.wait(timeout=30)
        self.reader.join(timeout=30)


class Cluster:
    def __init__(self, folder, *options):
        self.folder = folder
        self.scheduler = Process(CDASK, "scheduler", "--port", "0", "--dashboard-address", ":0", "--validate",
                                 *options)
        self.address = self.scheduler.wait_for(r"Scheduler at:\s*(\S+)").group(1)
        self.processes = []

    def start_worker(self, *options, nthreads=1):
        """Not yet connected when this returns."""
        worker = Process(DASK, "worker", self.address, "--nthreads", nthreads, "--no-dashboard", "--host", "127.0.0.1",
                         "--local-directory", self.folder, "--memory-limit", "0", *options, cwd=self.folder)
        self.processes.append(worker)
        return worker

    def start_native_worker(self, *options, nthreads=1):
        """One of cdask's own; not yet connected either."""
        worker = Process(CDASK, "worker", self.address, "--nthreads", nthreads, "--host", "127.0.0.1",
                         *options, cwd=self.folder)
        self.processes.append(worker)
        return worker

    def start_hosted_worker(self, *options, nthreads=1):
        """One of cdask's own inside an interpreter."""
        worker = Process(sys.executable, "-m", "cdask", "worker", self.address, "--nthreads", nthreads,
                         "--host", "127.0.0.1", *options, cwd=self.folder)
        self.processes.append(worker)
        return worker

    def close(self):
        """Ends all of them; the scheduler must never have seen a state that is not valid."""
        self.scheduler.stop(signal.SIGTERM)
        for process in self.processes:
            process.stop()
        log = "".join(self.scheduler.lines)
        assert self.scheduler.popen.returncode == 0, log
        assert "CRITICAL" not in log, log
        assert "End scheduler" in log, log
