"""Warnings that many tasks may give, and that the user sees once."""
from __future__ import annotations

import fcntl
import json
import os
import threading
from typing import NamedTuple

from .._support import _forked
from ._exceptions import open_anonymous_file
from ._warnings import advise


class SingleWarning(NamedTuple):
    key: str  # the same in all tasks and processes
    text: str


_seen: set[str] = set()
_files: dict[int, int] = {}  # by the process to which its forked workers write there
_lock = _forked.guarded(threading.Lock())


def is_first(key: str) -> bool:
    """In this process."""
    with _lock:
        is_new = key not in _seen
        _seen.add(key)
    return is_new


def show(warning: SingleWarning) -> None:
    if not is_first(warning.key):
        return
    if (file := _files.get(os.getppid())) is not None and _forked.is_worker():
        with _lock:
            fcntl.lockf(file, fcntl.LOCK_EX)
            os.write(file, f"{json.dumps(warning)}\n".encode())
            fcntl.lockf(file, fcntl.LOCK_UN)
        return
    try:
        advise(warning.text)
    except Warning:  # a filter has made it an error, which the next computation must raise too
        _seen.discard(warning.key)
        raise


def prepare_forks() -> None:
    with _lock:
        if os.getpid() not in _files:
            _files[os.getpid()] = file = open_anonymous_file()
            fcntl.fcntl(file, fcntl.F_SETFL, os.O_APPEND)


def show_those_of_forks() -> None:
    file = _files[os.getpid()]
    with _lock:
        fcntl.lockf(file, fcntl.LOCK_EX)
        lines = os.pread(file, os.fstat(file).st_size, 0).splitlines()
        os.ftruncate(file, 0)
        fcntl.lockf(file, fcntl.LOCK_UN)
    for line in lines:
        show(SingleWarning(*json.loads(line)))
