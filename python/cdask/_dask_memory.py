"""Lets a busy worker of Dask's reuse the memory that its tasks and results free, and gives it back when the worker is idle."""
from __future__ import annotations

import math
import sys
import threading
import time

from . import _abi, _context, _forked

LIMIT_PART = 1 / 16  # Dask counts it as unmanaged memory, and spills by the size of the process
NBYTES_MIN = 64 << 20  # the library keeps nearly as much by itself
NBYTES_MAX = 2 << 30
IDLE_S = 2.0

_lock = _forked.guarded(threading.Lock())
_deadline: float | None = None  # None: nothing is kept


def allowance() -> int:
    """How many bytes this process may keep. 0 in a small worker, and in a process that is no worker of Dask's."""
    try:
        limit = sys.modules["distributed"].get_worker().memory_manager.memory_limit
    except (KeyError, ValueError, AttributeError):
        return 0
    nbytes = int(min((limit or math.inf) * LIMIT_PART, NBYTES_MAX))
    return nbytes if nbytes >= NBYTES_MIN else 0


def keep_warm() -> None:
    """Keeps freed memory until IDLE_S after the last call."""
    global _deadline
    with _lock:
        if _deadline is None:
            if not (nbytes := allowance()):
                return
            threading.Thread(target=give_back_when_idle, name="cdask-memory", daemon=True).start()
            _abi.dk_keep_freed_memory(_context.current(), nbytes)
        _deadline = time.monotonic() + IDLE_S


def give_back_when_idle() -> None:
    global _deadline
    while True:
        with _lock:
            left = (_deadline or 0) - time.monotonic()
            if left <= 0:
                _deadline = None
                _abi.dk_keep_freed_memory(_context.current(), 0)
                return
        time.sleep(left)
