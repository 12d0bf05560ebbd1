"""A file system in a new process, for a forked one: a fork leaves the threads of a Java VM or a native driver behind."""
from __future__ import annotations

import contextlib
import functools
import os
import pickle
import subprocess
import sys
from typing import Any

from .._serializing import _pickling
from .._serializing._pickled_exceptions import portable

START = "import sys; sys.path[:] = sys.argv[1:]; from cdask._binding._storage_process import main; main()"
REQUESTS = ("info", "modified", "ls", "find", "cat_file", "put_file", "cp_file", "mv", "makedirs", "rm_file", "rm")


class Spawned:
    """Stands for `system`, of which `pickled` is a tuple that begins with it. One thread may use it at a time."""

    def __init__(self, system: Any, pickled: bytes) -> None:
        self.system, self.pickled = system, pickled

    @functools.cached_property
    def process(self) -> Any:
        made: Any = subprocess.Popen([sys.executable or "python3", "-c", START, *sys.path], stdin=subprocess.PIPE,
                                     stdout=subprocess.PIPE)
        made.stdin.write(self.pickled)
        return made

    def __getattr__(self, name: str) -> Any:
        return functools.partial(self.call, name) if name in REQUESTS else getattr(self.system, name)

    def call(self, name: str, *args: Any, **kwargs: Any) -> Any:
        try:
            pickle.dump((name, args, kwargs), self.process.stdin)
            self.process.stdin.flush()
            result, problem = pickle.load(self.process.stdout)
        except (EOFError, BrokenPipeError):
            raise OSError(f"the process of the file system has ended with status {self.process.wait()}: see what it has printed, "
                          "or use the scheduler 'threads'") from None
        if problem:
            raise _pickling.unpickled(problem)
        return result


def main() -> None:
    """Serves requests until the forked process has gone. What libraries print goes to the standard error."""
    answers = os.fdopen(os.dup(1), "wb")
    os.dup2(2, 1)
    with contextlib.suppress(EOFError, BrokenPipeError, KeyboardInterrupt):
        system = pickle.load(sys.stdin.buffer)[0]
        while True:
            name, args, kwargs = pickle.load(sys.stdin.buffer)
            try:
                answer = getattr(system, name)(*args, **kwargs), b""
            except Exception as problem:
                answer = None, portable(problem)
            pickle.dump(answer, answers)
            answers.flush()
