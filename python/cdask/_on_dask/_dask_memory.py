"""Lets a busy worker of Dask's reuse the memory that its tasks, results and transfers free. An idle one gives it back."""
from __future__ import annotations

import functools
import math
import sys
import threading
import time
import weakref
from collections.abc import Callable

from .. import _abi, _context
from .._support import _forked, _patches

LIMIT_PART = 1 / 16  # Dask counts it as unmanaged memory, and spills by the size of the process
NBYTES_MIN = 64 << 20  # the library keeps nearly as much by itself
NBYTES_MAX = 2 << 30
IDLE_S = 2.0
BUFFERS_PART = 1 / 4  # of what is kept
BUFFER_NBYTES_MIN = 16 << 10


class BufferPool:
    """Receive buffers. Dask allocates one for each frame, and faulting its pages in takes longer than the transfer does.
    It has no lock, since a buffer may be released by the garbage collector in any thread."""

    def __init__(self, nbytes: int) -> None:
        self.nbytes = nbytes
        self.free: list[list[memoryview]] = [[] for _ in range(nbytes.bit_length())]  # by the logarithm of their size

    def lease(self, nbytes: int, allocate: Callable[[int], memoryview]) -> memoryview:
        """The buffer returns to the pool when nothing refers to any of its bytes."""
        import numpy as np
        order = (nbytes - 1).bit_length()
        if nbytes < BUFFER_NBYTES_MIN or order >= len(self.free):
            return allocate(nbytes)
        try:
            block = self.free[order].pop()
        except IndexError:
            block = allocate(1 << order)
        leased = np.frombuffer(block, np.uint8, nbytes)
        weakref.finalize(leased, self.release, block).atexit = False
        return leased.data

    def release(self, block: memoryview) -> None:
        if len(block) + sum(len(blocks) << order for order, blocks in enumerate(self.free)) <= self.nbytes:
            self.free[len(block).bit_length() - 1].append(block)

    def close(self) -> None:
        self.nbytes = 0
        self.clear()

    def clear(self) -> None:
        for blocks in self.free:
            blocks.clear()


_lock = _forked.guarded(threading.Lock())
_deadline: float | None = None  # None: nothing is kept
_buffers = BufferPool(0)
_kept_nbytes = 0  # by the library


def host_array(original: Callable[[int], memoryview], n: int) -> memoryview:
    return _buffers.lease(n, original) if _buffers.nbytes else original(n)


@functools.cache
def pool_receive_buffers() -> None:
    _patches.wrap(_patches.RECEIVE_BUFFER, host_array)


def allowance() -> int | None:
    """How many bytes this process may keep: 0 in a small worker. None in a process that is no worker of Dask's."""
    try:
        limit = sys.modules["distributed"].get_worker().memory_manager.memory_limit
    except (KeyError, ValueError, AttributeError):
        return None
    nbytes = int(min((limit or math.inf) * LIMIT_PART, NBYTES_MAX))
    return nbytes if nbytes >= NBYTES_MIN else 0


def keep_warm() -> None:
    """Keeps freed memory until IDLE_S after the last call."""
    global _deadline, _buffers, _kept_nbytes
    with _lock:
        if _deadline is None:
            if (nbytes := allowance()) is None:
                return
            threading.Thread(target=give_back_when_idle, name="cdask-memory", daemon=True).start()
            if nbytes:
                _buffers = BufferPool(int(nbytes * BUFFERS_PART))
                pool_receive_buffers()
                _kept_nbytes = nbytes - _buffers.nbytes
                _abi.dk_keep_freed_memory(_context.current(), _kept_nbytes)
        _deadline = time.monotonic() + IDLE_S


def release_pages() -> None:
    """Of the library, of malloc and of Arrow. The caller has the lock."""
    _abi.dk_keep_freed_memory(_context.current(), 0)
    if pool := getattr(sys.modules.get("pyarrow"), "default_memory_pool", None):
        pool().release_unused()


def give_back() -> None:
    """Returns all freed memory to the system now. A busy worker goes on keeping what it frees later."""
    with _lock:
        _buffers.clear()
        release_pages()
        if _kept_nbytes:
            _abi.dk_keep_freed_memory(_context.current(), _kept_nbytes)


def give_back_when_idle() -> None:
    global _deadline, _kept_nbytes
    while True:
        with _lock:
            left = (_deadline or 0) - time.monotonic()
            if left <= 0:
                _deadline, _kept_nbytes = None, 0
                _buffers.close()
                release_pages()
                return
        time.sleep(left)
