"""Keeps a worker of Dask's from pausing for good. Dask waits for results to spill, also if the memory is not theirs.
The plugin also starts _dask_spill.py in time.

The worker gets the source of this file, which needs only Dask: it may pause before it has imported cdask.
"""
from __future__ import annotations

import contextlib
import importlib
import sys
import time
from typing import Any

from dask.utils import format_bytes
from distributed import Status, WorkerPlugin
from tornado.ioloop import PeriodicCallback

from .._support import _patches

INTERVAL_S = 0.2
PATIENCE_S = 10.0  # as in cdask's own worker


class PauseGuard:
    """A paused worker gives its freed memory back. If it stays full, it resumes, and cdask's tasks fail there."""

    def __init__(self, worker: Any) -> None:
        self.worker, self.manager = worker, worker.memory_manager
        self.pause_fraction: float | None = None  # Dask's setting, while pausing is turned off
        self.has_given_up = False  # until there is room again
        self.progress: Any = None
        self.stuck_since = time.monotonic()

    def is_full(self) -> bool:
        fraction, limit = self.pause_fraction or self.manager.memory_pause_fraction, self.manager.memory_limit
        return bool(fraction and limit and self.worker.monitor.get_process_memory() > fraction * limit)

    def check(self) -> None:
        worker, state = self.worker, self.worker.state
        is_busy = bool(state.executing or state.long_running)
        self.has_given_up = self.has_given_up and self.is_full()
        if self.pause_fraction and (is_busy or not self.has_given_up):  # other libraries' tasks do not fail, so they need it
            self.manager.memory_pause_fraction, self.pause_fraction = self.pause_fraction, None
        if worker.status != Status.paused or not self.is_full():
            self.progress = None
            return
        if give_back := getattr(sys.modules.get("cdask._on_dask._dask_memory"), "give_back", None):
            give_back()
        progress = state.executed_count, len(getattr(worker.data, "fast", worker.data))
        if is_busy or progress != self.progress:
            self.progress, self.stuck_since = progress, time.monotonic()
        elif time.monotonic() - self.stuck_since > PATIENCE_S:
            self.pause_fraction, self.manager.memory_pause_fraction = self.manager.memory_pause_fraction, False
            self.has_given_up, worker.status = True, Status.running

    def refuse_if_full(self) -> None:
        """Called before each task of cdask's."""
        if not self.has_given_up or not self.is_full():
            return
        worker = self.worker
        results = getattr(getattr(worker.data, "fast", None), "total_weight", worker.state.nbytes)
        raise MemoryError(
            f"the memory of worker {worker.address} is full, and it cannot spill any more: the process has "
            f"{format_bytes(worker.monitor.get_process_memory())} of its limit of {format_bytes(self.manager.memory_limit)}, "
            f"of which results take {format_bytes(int(results))}. The rest is Python, imported packages, and memory that "
            "functions keep. Raise --memory-limit (Python with pandas needs about 200 MiB), or free space in --local-directory. "
            "The data of from_pandas() is part of its tasks and cannot spill: read large data from files")


def install_guard(worker: Any) -> Any:
    """Returns the worker's guard. It may be called in any thread."""
    if (guard := vars(worker).get("cdask_pause_guard")) is not None:
        return guard
    made = PauseGuard(worker)
    if (guard := vars(worker).setdefault("cdask_pause_guard", made)) is made and _patches.fits(_patches.PAUSE_FRACTION, worker):
        worker.loop.add_callback(start_checking, guard)
    return guard


def start_checking(guard: PauseGuard) -> None:
    guard.worker.periodic_callbacks["cdask-pause"] = checking = PeriodicCallback(guard.check, INTERVAL_S * 1000)
    checking.start()


class PausePlugin(WorkerPlugin):
    def setup(self, worker: Any) -> None:
        self.worker = worker
        install_guard(worker)

    def transition(self, key: Any, start: str, finish: str, **kwargs: Any) -> None:
        """The inputs of a worker's first task may already exceed its memory."""
        if finish != "waiting" or hasattr(self.worker, "cdask_spills"):
            return
        arguments = getattr(self.worker.state.tasks[key].run_spec, "args", ())
        if arguments and getattr(arguments[0], "func", None) is eval:  # dk_python_entry()
            with contextlib.suppress(ImportError):  # the task reports it
                importlib.import_module("cdask._on_dask._dask_spill").prepare(self.worker)
