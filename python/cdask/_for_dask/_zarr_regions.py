"""Writes to regions of a Zarr array that end inside the same stored chunk. No rechunking separates them, so when the second is
built, both get the scheduler's lock, as with ``store(lock=True)``. It holds across processes and workers."""
from __future__ import annotations

import contextlib
import itertools
import operator
import os
import sys
import threading
import weakref
from collections.abc import Iterator
from typing import Any, NamedTuple


class Footprint(NamedTuple):
    location: str  # of the array
    chunks: list[range] | None  # the numbers of the stored chunks along each axis; None: unknown

    def overlaps(self, other: Footprint) -> bool:
        return self.location == other.location and all(
            a.start < b.stop and b.start < a.stop for a, b in zip(self.chunks or (), other.chunks or ()))


class RegionWrite:
    """Stands for the lock in the tasks of a write, since a lazy write may come to need one. It lives as long as they do."""

    def __init__(self, footprints: list[Footprint]) -> None:
        self.footprints = footprints
        self.lock: Any = False
        self.held, self.has_returned = threading.local(), threading.Event()

    def overlaps(self, other: RegionWrite) -> bool:
        return any(a.overlaps(b) for a in self.footprints for b in other.footprints)

    def overlaps_itself(self) -> bool:
        return (any(one.chunks is None for one in self.footprints)
                or any(a.overlaps(b) for a, b in itertools.combinations(self.footprints, 2)))

    def __reduce__(self) -> Any:
        return operator.getitem, ([self.lock], 0)  # the lock alone, as workers may not have cdask

    def acquire(self) -> None:
        self.held.lock = self.lock
        if self.held.lock:
            self.held.lock.acquire()

    def release(self) -> None:
        if self.held.lock:
            self.held.lock.release()


_writes: dict[weakref.ref[RegionWrite], None] = {}  # in the order of their calls
os.register_at_fork(after_in_child=_writes.clear)  # the calls of other threads would never return there


def register(write: RegionWrite) -> list[RegionWrite]:
    """Returns the earlier writes that may still run."""
    _writes[own := weakref.ref(write, lambda dead: _writes.pop(dead, None))] = None
    return [one for earlier in itertools.takewhile(lambda key: key is not own, _writes.copy()) if (one := earlier())]


@contextlib.contextmanager
def taking_turns(footprints: list[Footprint], lock: Any, scheduler: Any, is_lazy: bool) -> Iterator[Any]:
    """Gives the lock for the call of store() in the block. `lock` is the program's, which stays if it is an object."""
    if not footprints or lock and lock is not True:
        yield lock
        return
    write = RegionWrite(footprints)
    try:
        earlier = register(write)
        for rival in (rivals := list(filter(write.overlaps, earlier))):
            rival.has_returned.wait()  # another thread's tasks may be running without a lock
        rivals = [rival for rival in rivals if rival.footprints]
        if lock or rivals or write.overlaps_itself():
            write.lock = sys.modules["dask.utils"].get_scheduler_lock(sys.modules["dask.array.core"].Array, scheduler)
            replaced = {id(rival.lock) for rival in rivals if rival.lock}
            for one in rivals + [one for one in earlier if id(one.lock) in replaced]:
                one.lock = write.lock
        yield write
    finally:
        if not is_lazy:
            write.footprints = []
        write.has_returned.set()
