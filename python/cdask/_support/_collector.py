"""Python's garbage collector."""
from __future__ import annotations

import contextlib
import ctypes
import gc
from collections.abc import Iterator

# For an object that no reference cycle can keep alive. The collector goes through all others again and again while a program
# makes many.
untrack = ctypes.PYFUNCTYPE(None, ctypes.py_object)(("PyObject_GC_UnTrack", ctypes.pythonapi))


@contextlib.contextmanager
def collector_paused() -> Iterator[None]:
    """For making many objects that are no garbage, which would have the collector go through all others again and again."""
    was_enabled = gc.isenabled()
    if was_enabled:  # otherwise another thread may be about to enable it again
        gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()


@contextlib.contextmanager
def lasting_objects() -> Iterator[None]:
    """For imports. What they make goes straight to the oldest generation, where it would arrive after two collections in vain."""
    may_promote = gc.isenabled() and not gc.get_freeze_count()  # what the program has frozen must stay so
    if may_promote:
        gc.collect(1)  # the program's young garbage would be promoted too
    with collector_paused():
        yield
        if may_promote:
            try:
                gc.freeze()
            finally:
                gc.unfreeze()
