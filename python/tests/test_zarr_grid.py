"""No two tasks write to one stored chunk of a Zarr array at once, so every value arrives under every scheduler."""
# ruff: noqa: F811
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import dask
import dask.array as da
import numpy as np
import pytest
from test_array_storage import zarr  # noqa: F401

import cdask
from cdask.distributed import Client

pytestmark = [pytest.mark.outside, pytest.mark.filterwarnings("ignore:Consolidated metadata", "ignore:numpy.ndarray size")]

VALUES = np.arange(1, 145).reshape(12, 12)
ROWS = [np.s_[i:i + 1, :] for i in range(12)]
SOURCE = da.from_array(VALUES, chunks=3)


@pytest.fixture(scope="module", params=["threads", "processes", "cluster"])
def scheduler(request):
    if request.param == "cluster":
        with Client(n_workers=2, threads_per_worker=2, dashboard_address=None):
            yield
    else:
        with dask.config.set(scheduler=cdask.get), cdask.config.set(scheduler=request.param, num_workers=3):
            yield


def create(zarr, store, shape=VALUES.shape):
    return zarr.create_array(store, shape=shape, chunks=(8,) * len(shape), dtype="i8")


@pytest.mark.parametrize("layout", [{"chunks": (8, 7)}, {"chunks": (3, 3), "shards": (6, 12)}], ids=["chunks", "shards"])
def test_a_grid_that_is_coarser_than_the_source(zarr, tmp_path, scheduler, layout):
    stored = SOURCE.to_zarr(str(tmp_path), return_stored=True, **layout)
    assert stored.chunks == SOURCE.chunks
    assert np.array_equal(stored.compute(), VALUES) and np.array_equal(zarr.open_array(tmp_path)[:], VALUES)


def test_xarray_writes_and_appends(zarr, tmp_path, scheduler):
    data = pytest.importorskip("xarray").Dataset({"v": (("x", "y"), SOURCE)})
    data.to_zarr(tmp_path, encoding={"v": {"chunks": (8, 8)}}, safe_chunks=False)
    data.to_zarr(tmp_path, append_dim="x", safe_chunks=False)
    assert np.array_equal(zarr.open_array(tmp_path / "v")[:], np.vstack([VALUES, VALUES]))


def in_one_call(open_array):
    da.store([SOURCE[row] for row in ROWS], [open_array() for _ in ROWS], regions=ROWS, lock=False)


def in_lazy_calls(open_array):
    dask.compute([SOURCE[row].store(open_array(), regions=row, lock=i % 2 > 0, compute=False) for i, row in enumerate(ROWS)])


def in_a_delayed_target(open_array):
    SOURCE.store(dask.delayed(open_array)(), lock=False)


@pytest.mark.parametrize("write", [in_one_call, in_lazy_calls, in_a_delayed_target])
def test_writes_that_must_share_a_chunk(zarr, tmp_path, scheduler, write):
    array = create(zarr, tmp_path)
    write(lambda: zarr.open_array(tmp_path))
    assert np.array_equal(array[:], VALUES)


def test_the_programs_threads_share_a_chunk(zarr):
    array = create(zarr, {})
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda row: SOURCE[row].store(array, regions=row, lock=False, scheduler=cdask.get_sync), ROWS))
    assert np.array_equal(array[:], VALUES)


@pytest.mark.parametrize("region", [np.s_[5:17, 2, 1:13], np.s_[9, 1:25:2, 3:27:2], (4,)], ids=str)
def test_each_chunk_of_a_region_is_written_once_without_a_lock(zarr, region, monkeypatch):
    array, expected, keys = create(zarr, {}, (18, 27, 27)), np.zeros((18, 27, 27)), []
    original = zarr.storage.MemoryStore.set
    monkeypatch.setattr(zarr.storage.MemoryStore, "set", lambda self, key, *rest: keys.append(key) or original(self, key, *rest))
    monkeypatch.delattr(dask.utils.SerializableLock, "acquire")
    SOURCE.store(array, regions=region, lock=False, scheduler=cdask.get_sync)
    expected[region][:12, :12] = VALUES
    assert np.array_equal(array[:], expected) and len(keys) == len(set(keys)) > 1


def test_a_store_that_was_imported_first_follows_the_grid_too():
    program = "from dask.array import store; import cdask.array, dask.array; assert store is dask.array.store"
    subprocess.run([sys.executable, "-c", program], check=True)
