"""A worker of Dask's keeps freed memory while it is busy, up to a part of its limit, and gives it back when it is idle."""
from __future__ import annotations

import subprocess
import sys

import numpy as np
import pytest

from cdask._dask_memory import BufferPool

pytest.importorskip("distributed")

PROGRAM = """
import sys, threading
import distributed, numpy as np, pandas as pd, psutil
import cdask.dataframe as dd
from cdask import _dask_memory

def megabytes():
    return psutil.Process().memory_info().rss >> 20

def fill_and_free():
    kept = [(rows + i).persist(scheduler="sync") for i in range(8)]
    full = megabytes()
    del kept
    return full - megabytes()

rows = dd.from_pandas(pd.DataFrame({"x": np.ones(4_000_000)}), npartitions=1)
sleeping = threading.Event()
_dask_memory.time = type("Clock", (), {"now": 0, "monotonic": lambda self: self.now, "sleep": lambda self, _: sleeping.wait()})()
with distributed.Client(processes=False, n_workers=1, threads_per_worker=1, memory_limit=sys.argv[1], host="127.0.0.1",
                        protocol="tcp://", dashboard_address="127.0.0.1:0", scheduler_kwargs={"dashboard": False}) as client:
    # A small table, since the cluster frees its copies of a large one while this measures.
    assert dd.from_pandas(pd.DataFrame({"x": [1.0]}), npartitions=1).head(1).x[0] == 1
    _dask_memory.give_back()  # what the preparations have freed
    freed = fill_and_free()
    busy = megabytes()
    _dask_memory.time.now = 60
    sleeping.set()
    for thread in threading.enumerate():
        if thread.name == "cdask-memory":
            thread.join()
    print(freed, busy - megabytes())
"""


@pytest.mark.parametrize(("limit", "is_kept"), [("0", True), ("1GB", False)])
def test_freed_memory(limit, is_kept):
    done = subprocess.run([sys.executable, "-c", PROGRAM, limit], capture_output=True, text=True, timeout=300, check=False)
    assert done.returncode == 0, done.stderr
    at_once, when_idle = map(int, done.stdout.split())
    assert (at_once < 50 and when_idle > 200) if is_kept else (at_once > 200 and when_idle < 50), done.stdout


def address_of(buffer):
    return np.frombuffer(buffer, np.uint8).ctypes.data


def test_a_receive_buffer_is_reused_once_nothing_refers_to_it():
    pool, allocated = BufferPool(1 << 20), []

    def allocate(nbytes):
        allocated.append(nbytes)
        return np.empty(nbytes, np.uint8).data

    first = pool.lease(100_000, allocate)
    assert len(first) == 100_000 and not first.readonly
    address, part = address_of(first), np.frombuffer(first[800:1600], np.int64)[1:]
    del first
    second = pool.lease(100_000, allocate)
    assert address_of(second) != address
    del part
    assert address_of(pool.lease(90_000, allocate)) == address
    assert [len(pool.lease(nbytes, allocate)) for nbytes in (0, 10, 2_000_000)] == [0, 10, 2_000_000]
    assert allocated == [1 << 17, 1 << 17, 0, 10, 2_000_000]
    many = [pool.lease(100_000, allocate) for _ in range(20)]
    del many
    assert sum(map(len, pool.free)) == 8
    pool.close()
    del second
    assert not any(pool.free)


def test_a_worker_that_imports_cdask_before_dask_can_receive_tables():
    program = ("from cdask._native_value import NativeValue; from distributed.protocol import dask_deserialize;"
               "dask_deserialize.dispatch(NativeValue)")
    subprocess.run([sys.executable, "-c", program], timeout=300, check=True)
