"""Everyday programs of xarray and arrays on threads: array_programs.py cdask|dask|tuned FOLDER THREADS [PROGRAM...].

One JSON line for each program. It runs in a fork, after a run on the small data, so imports and Numba's compilation do not count.
`tuned` is Dask with the packages of requirements-tuned-dask.txt. bench/array_data.py describes the data.
"""
import importlib
import json
import multiprocessing
import os
import sys
import tempfile
import warnings
from collections.abc import Callable
from pathlib import Path
from typing import Any

if sys.argv[1:2] == ["tuned"]:  # xarray and Dask look for these packages while they are imported
    sys.path.append(str(Path(__file__).resolve().parents[2] / "build/tuned-dask"))

import dask
import dask.array as da
import numpy as np
import xarray as xr
import zarr
from measure import measure, peak_mb


def field(name: str) -> Any:
    return xr.open_zarr(f"{name}.zarr")[name]


def packed_air() -> Any:
    return xr.open_mfdataset("air-*.nc", chunks={"time": -1}).air


def anomaly() -> Any:
    by_month = field("air").groupby("time.month")
    return abs(by_month - by_month.mean()).mean(["y", "x"])


def weighted_mean() -> Any:
    sea = field("sea")
    return sea.weighted(np.sin(np.pi * (sea.y + 0.5) / len(sea.y))).mean(["y", "x"])


def vegetation_index() -> Any:
    red, infrared = field("red"), field("infrared")
    is_clear = field("cover").isin([4, 5]) & (red > 0)
    red, infrared = (band.where(is_clear) * 1e-4 for band in (red, infrared))
    return ((infrared - red) / (infrared + red)).mean("time")


def rechunked_copy() -> Any:
    with tempfile.TemporaryDirectory(dir=".") as folder:
        field("air").drop_encoding().chunk(time=-1, y=60, x=60).to_zarr(folder)
        return xr.open_zarr(folder).air[:, 0, 0].compute()


def laplacian() -> Any:
    u, inner = da.from_zarr("east.zarr", "east"), slice(1, -1)
    neighbours = u[:, :-2, inner] + u[:, 2:, inner] + u[:, inner, :-2] + u[:, inner, 2:]
    return ((neighbours - 4 * u[:, inner, inner])**2).mean(axis=(1, 2))


PROGRAMS: dict[str, Callable[[], Any]] = {
    "monthly means": lambda: field("sea").groupby("time.month").mean(),
    "anomaly": anomaly,
    "weighted mean": weighted_mean,
    "rolling mean": lambda: field("air").rolling(time=7, center=True).mean().max("time"),
    "standard deviation": lambda: field("sea").std("time"),
    "quantile": lambda: field("air").chunk(time=-1, y=18).quantile(0.9, "time"),
    "wind speed": lambda: np.sqrt(field("east")**2 + field("north")**2).mean("time"),
    "coarsen": lambda: field("sea").coarsen(y=4, x=4, boundary="trim").mean(),
    "vegetation index": vegetation_index,
    "median composite": lambda: field("red").where((field("cover") != 9) & (field("red") > 0)).median("time"),
    "a point of 200,000 chunks": lambda: (field("archive") - 273.15).isel(y=5, x=7).isel(time=slice(24)),
    "rechunked copy": rechunked_copy,
    "NetCDF, resample": lambda: packed_air().resample(time="MS").mean(),
    "NetCDF, hot days": lambda: (packed_air() - 273.15 > 15.001).groupby("time.year").sum(),
    "Laplacian": laplacian,
    "histogram": lambda: da.histogram(da.from_zarr("air.zarr", "air"), bins=120, range=(220, 340))[0]}


def report(name: str, folder: Path) -> None:
    for size in ("small", "full"):
        os.chdir(folder / size)
        result, taken = measure(lambda: PROGRAMS[name]().compute())
    peak, checksum = peak_mb(), np.nansum(np.asarray(result, float)**2)
    print(json.dumps({"name": name, **taken, "peak_mb": peak, "checksum": checksum, "version": dask.__version__}), flush=True)


def main() -> None:
    contender, folder, nthreads, *names = sys.argv[1:]
    warnings.simplefilter("ignore")
    dask.config.set(num_workers=int(nthreads))
    for module in {"cdask": ["cdask.array"], "dask": [], "tuned": ["flox", "numbagg", "bottleneck", "zarrs"]}[contender]:
        importlib.import_module(module)
    if contender == "tuned":
        zarr.config.set({"codec_pipeline.path": "zarrs.ZarrsCodecPipeline"})
    for name in names or PROGRAMS:
        child = multiprocessing.get_context("fork").Process(target=report, args=(name, Path(folder).resolve()))
        child.start()
        child.join()
        if child.exitcode:
            sys.exit(f"{name} has failed")


if __name__ == "__main__":
    main()
