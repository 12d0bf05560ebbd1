"""A thread keeps its thread-local objects from task to task, as in Dask. pyproj crashes otherwise."""
import sys
import threading

import pytest

import cdask


@pytest.mark.skipif("t" in sys.abiflags, reason="free-threaded Python gets a thread state for each task")
def test_a_thread_has_one_state():
    local, both = threading.local(), threading.Barrier(2)

    def state(_):
        both.wait()
        return threading.get_native_id(), vars(local).setdefault("state", object())

    states = {one for _ in range(3) for one in cdask.compute(*map(cdask.delayed(state), range(6)), num_workers=2)}
    assert len(states) == len({thread for thread, _ in states})
