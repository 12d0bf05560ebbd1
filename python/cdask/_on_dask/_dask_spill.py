"""Lets native tasks and their results exceed the memory limit of a worker of Dask's. python/README.md has the design."""
from __future__ import annotations

import contextlib
import ctypes
import errno
import logging
import os
import pickle
import sys
import threading
import time
import weakref
from collections.abc import Callable, Iterator, MutableMapping
from typing import Any

import dask
from dask.sizeof import sizeof
from distributed.spill import MaxSpillExceeded, PickleError, SpillBuffer, SpilledSize

from .. import _abi, _context
from .._conversion import _native_value
from .._conversion._native_value import NativeValue, call
from .._support import _patches
from ._dask_memory import pool_receive_buffers
from ._dask_recovery import PluginSource

HEADROOM = 0.12  # of the size at which the nanny kills: for small blocks and Python's objects
LARGE_PART = 1 / 32  # of the limit. Dask spills smaller results itself, since its copies of them fit into the headroom
FRAME_NBYTES_MIN = 80 << 10  # the library spills no smaller buffer
BUSY_INTERVAL_S, IDLE_INTERVAL_S = 0.005, 0.05

log = logging.getLogger("distributed.worker")


class Spilled:
    """Owns a dk_spilled."""

    def __init__(self, result: NativeValue) -> None:
        self.handle, self.size = _abi.spilled_p(), SpilledSize(sizeof(result), result.nbytes)
        call(_abi.dk_value_spill, result.value, ctypes.byref(self.handle))

    def __del__(self, is_open: Any = _context.is_open, free: Any = _abi.dk_spilled_free) -> None:
        if is_open():
            free(self.handle)

    def restore(self) -> NativeValue:
        value = _abi.dk_value()
        call(_abi.dk_value_unspill, self.handle, ctypes.byref(value))
        return NativeValue(value)


class SpillStore(MutableMapping[Any, Any]):
    """Takes the large native results from Dask's store of spilled results, which compresses and reads a value in memory, and
    writes it again after each use."""

    def __init__(self, slow: Any, nbytes_min: float) -> None:
        self.slow, self.nbytes_min = slow, nbytes_min
        self.spilled: dict[Any, Spilled] = {}
        self.copies: weakref.WeakKeyDictionary[NativeValue, Spilled] = weakref.WeakKeyDictionary()  # of results in use

    def __getattr__(self, name: str) -> Any:
        return getattr(self.slow, name)

    def __setitem__(self, key: Any, result: Any) -> None:
        if type(result) is not NativeValue or result.nbytes < self.nbytes_min:
            self.slow[key] = result
            return
        if self.slow.max_weight is not False and self.slow.total_weight.disk + result.nbytes > self.slow.max_weight:
            raise MaxSpillExceeded(key)
        try:
            self.spilled[key] = self.copies[result] = spilled = self.copies.get(result) or Spilled(result)
        except MemoryError as problem:
            raise OSError(errno.ENOSPC, str(problem)) from None  # Dask then keeps the result
        except Exception as problem:
            raise PickleError(key) from problem
        self.slow.total_weight += spilled.size

    def __getitem__(self, key: Any) -> Any:
        if (spilled := self.spilled.get(key)) is None:
            return self.slow[key]
        result = spilled.restore()
        self.copies[result] = spilled
        return result

    def __delitem__(self, key: Any) -> None:
        if key in self.spilled:
            self.slow.total_weight -= self.spilled.pop(key).size
        else:
            del self.slow[key]

    def __contains__(self, key: Any) -> bool:
        return key in self.spilled or key in self.slow

    def __iter__(self) -> Iterator[Any]:
        return iter([*self.spilled, *self.slow])

    def __len__(self) -> int:
        return len(self.spilled) + len(self.slow)


def trim() -> int:
    """Returns the bytes that the process may still take."""
    return int(_abi.dk_trim_resident_memory(_context.current()))


def keep_trimming(worker: Any) -> None:
    """It has a thread, since Dask spills and sends in its event loop."""
    while _context.is_open():
        trim()
        may_map = worker.state.executing or worker.state.in_flight_workers or worker.transfer_outgoing_count
        time.sleep(BUSY_INTERVAL_S if may_map else IDLE_INTERVAL_S)


def host_array(original: Callable[[int], memoryview], n: int) -> memoryview:
    """Dask would repeat a transfer for ever if this failed."""
    if n >= FRAME_NBYTES_MIN and 4 * n > trim():  # it is copied, and others are being received
        with contextlib.suppress(MemoryError):
            return _native_value.new_buffer(n)[1]
    return original(n)


async def inform_nanny(worker: Any) -> None:
    plugin = pickle.dumps(PluginSource("_nanny_plugin.py", "SpillFilePlugin"))
    try:
        await worker.rpc(worker.nanny).plugin_add(plugin=plugin, name="cdask-spill-files")
    except Exception as problem:
        log.warning("The nanny did not take cdask's plugin (%s), so it may kill this worker while a task reads spilled data: "
                    "allow plugin_add in distributed.nanny.blocked-handlers", problem)


def start_spilling(worker: Any) -> None:
    """A worker has its process to itself under a nanny, or if one of Dask's commands has started it. The tasks of any other spill
    by the budget of its process."""
    limit, fraction = worker.memory_manager.memory_limit, dask.config.get("distributed.worker.memory.terminate")
    if not ((worker.nanny or "distributed.cli" in sys.modules) and limit and fraction):
        return
    call(_abi.dk_set_resident_limit, int(limit * fraction * (1 - HEADROOM)), os.fsencode(worker.local_directory))
    if isinstance(worker.data, SpillBuffer):
        _patches.replace(_patches.SPILL_STORE, lambda slow: SpillStore(slow, limit * LARGE_PART), worker)
    pool_receive_buffers()  # first, so that the pool is asked only while there is room
    _patches.wrap(_patches.RECEIVE_BUFFER, host_array)
    if worker.nanny:
        worker.loop.add_callback(inform_nanny, worker)
    threading.Thread(target=keep_trimming, args=[worker], name="cdask-spill", daemon=True).start()


_lock = threading.Lock()


def prepare(worker: Any) -> None:
    """Called before each task of cdask's, and before its inputs are fetched."""
    with _lock:
        if not vars(worker).get("cdask_spills"):
            start_spilling(worker)
            worker.cdask_spills = True
    trim()
