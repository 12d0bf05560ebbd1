"""Array jobs that are known to exhaust memory, on two workers of either package: array_memory.py dask|cdask WORKER_MB [JOB...].

The data is four times the memory of both workers. One JSON line for each job. `written_mb` is what the workers have written
to files: spilled results, and the buffers of Dask's P2P rechunking.
"""
import importlib
import json
import os
import sys
import time
from typing import Any

import dask
import dask.array as da
import numpy as np
import psutil

CHUNK_NBYTES = 4_000_000
WIDTH = CHUNK_NBYTES // 8
# With Dask's defaults, P2P rechunking gets workers of this size killed. cdask runs with its defaults.
DASK_SETTINGS = dict.fromkeys(("distributed.p2p.comm.buffer", "distributed.p2p.storage.buffer", "array.chunk-size"), "8 MiB")


def random(seed: int, shape: tuple[int, ...], chunks: Any) -> Any:
    return da.random.default_rng(seed).random(shape, chunks=chunks)


def anomaly(nchunks: int) -> Any:
    """How far each day is from the mean of that day in three years."""
    import xarray as xr
    days = xr.DataArray(random(0, (nchunks, WIDTH), (1, WIDTH)), {"day": ("time", np.arange(nchunks) % (nchunks // 3))},
                        ("time", "place"))
    with xr.set_options(use_flox=False):
        return abs(days.groupby("day") - days.groupby("day").mean("time")).mean("time").data.sum()


def vorticity(nchunks: int) -> Any:
    """The curl of a flow on a periodic grid, for each time step."""
    east, north = (random(seed, (nchunks // 2, WIDTH // 1000, 1000), (1, -1, -1)) for seed in (1, 2))
    step_x, step_y = (1 + random(seed, (WIDTH // 1000, 1000), -1) for seed in (3, 4))

    def difference(field: Any, axis: int) -> Any:
        wrapped = da.pad(field, [(0, int(one == axis)) for one in range(3)], mode="wrap")
        return da.diff(wrapped.rechunk({axis: -1}), axis=axis)

    return abs(difference(north, 2) / step_x - difference(east, 1) / step_y).sum()


def rechunk(nchunks: int) -> Any:
    """From chunks with all places to chunks with all time steps."""
    return random(5, (nchunks, WIDTH), (2, WIDTH)).rechunk((nchunks, 2 * WIDTH // nchunks)).max(axis=0).sum()


JOBS = {job.__name__: job for job in (anomaly, vorticity, rechunk)}


def run(side: str, worker_mb: int, name: str) -> None:
    package = importlib.import_module("cdask.distributed" if side == "cdask" else "distributed")
    options = {"scheduler_kwargs": {"dashboard": False, "dashboard_address": "127.0.0.1:0"}} if side == "dask" else {}
    with package.LocalCluster(n_workers=2, threads_per_worker=1, memory_limit=f"{worker_mb}MB", host="127.0.0.1",
                              dashboard_address=None, **options) as cluster, package.Client(cluster) as client:
        pids, began = set(client.run(os.getpid).values()), time.perf_counter()
        result = JOBS[name](8 * worker_mb * 10**6 // CHUNK_NBYTES).compute()
        seconds, survivors = time.perf_counter() - began, pids & set(client.run(os.getpid).values())
        written = sum(psutil.Process(pid).io_counters().write_bytes for pid in survivors)
    print(json.dumps({"name": name, "seconds": seconds, "written_mb": written / 1e6,
                      "lost_workers": len(pids - survivors), "checksum": float(f"{result:.9g}")}), flush=True)


if __name__ == "__main__":
    dask.config.set(DASK_SETTINGS if sys.argv[1] == "dask" else {})
    for chosen in sys.argv[3:] or JOBS:
        run(sys.argv[1], int(sys.argv[2]), chosen)
