"""Imports by a task that runs on a worker of Dask's.

That worker unpickles its tasks on its event loop, and closes if an import fails there. Python lets a thread into a package that
another thread has half imported. So the event loop waits while a task imports, as it does for the imports of Dask's own tasks."""
from __future__ import annotations

import contextlib
import sys
import threading
from collections.abc import Iterator
from typing import Any

WAIT = 30  # seconds; the module may in turn need the event loop

_thread = threading.local()


def loop_of_worker() -> Any:
    """None: this thread runs no task of a Dask worker's."""
    state = getattr(sys.modules.get("distributed.utils"), "thread_state", None)
    worker = getattr(state, "execution_state", {}).get("worker")
    if worker is None or type(worker).__module__.startswith("cdask.") or worker.thread_id == threading.get_ident():
        return None
    # The thread that forks becomes the child's main thread. It keeps the task's state, but nothing runs the loop there.
    return None if threading.current_thread() is threading.main_thread() else worker.loop


@contextlib.contextmanager
def importing(module: str) -> Iterator[None]:
    """Surrounds a block that imports `module`."""
    if module in sys.modules or getattr(_thread, "holds_loop", False) or (loop := loop_of_worker()) is None:
        yield
        return
    is_held, is_done = threading.Event(), threading.Event()

    def hold() -> None:
        is_held.set()
        is_done.wait(WAIT)

    try:
        _thread.holds_loop = True
        loop.add_callback(hold)
        is_held.wait(WAIT)
        yield
    finally:
        _thread.holds_loop = False
        is_done.set()
