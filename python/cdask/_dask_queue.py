"""Keeps Dask's scheduler from stalling after it has lost a worker.

It queues the root tasks that must run again, and looks at its queue only when a task ends or a client releases keys. If no task
is left running, the workers stay idle forever (distributed 2026.8). To release no keys costs one small message.
"""
from __future__ import annotations

import contextlib
import threading
from collections.abc import Iterator
from typing import Any

INTERVAL_S = 1.0


@contextlib.contextmanager
def queue_kept_moving(client: Any) -> Iterator[None]:
    """Has the scheduler of a client of Dask's look at its queue now and then, while the block runs."""
    ended = threading.Event()

    def remind() -> None:
        with contextlib.suppress(Exception):  # the client has closed, which the computation reports
            while not ended.wait(INTERVAL_S):
                client._send_to_scheduler({"op": "client-releases-keys", "keys": [], "client": client.id})

    threading.Thread(target=remind, name="cdask-queue", daemon=True).start()
    try:
        yield
    finally:
        ended.set()
