"""Gridded data for peers/array_programs.py, each variable in a Zarr store of its own.

Four years of daily weather are float32 of 16 significant bits, 378 MB a variable in chunks of 19 MB. `air` and `sea` have format
3 with zstd, the winds format 2 with Blosc, and `air` is also in NetCDF files as scaled int16. 24 satellite images are uint16.
"""
import shutil
import warnings
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import xarray as xr
import zarr
from scipy.ndimage import gaussian_filter

DIMENSIONS = "time", "y", "x"
PACKED = {"dtype": "i2", "scale_factor": 0.002, "add_offset": 280.0, "_FillValue": -32767, "zlib": True, "complevel": 1}


def patches(seed: int, shape: tuple[int, ...]) -> Any:
    """Standard normal values that change little from one pixel to the next."""
    values = gaussian_filter(np.random.default_rng(seed).standard_normal(shape, "f4"), (0, 4, 4), truncate=2)
    return np.round(values / values.std() * 4096) / 4096


def write_weather(folder: Path, grid: tuple[int, int], nchunks: int) -> None:
    is_land = patches(0, (1, *grid)) > 0.5
    for i, days in enumerate(np.split(pd.date_range("2001", periods=73 * nchunks).to_numpy(), nchunks)):
        first, second = (8 * patches(seed, (73, *grid)) for seed in (2 * i + 1, 2 * i + 2))
        variables = {"air": 280 + first, "sea": np.where(is_land, np.nan, 290 + second), "east": first, "north": second}
        for name, values in variables.items():
            part = xr.Dataset({name: (DIMENSIONS, values)}, {"time": days})
            part.chunk().to_zarr(folder / f"{name}.zarr", zarr_format=3 if name in ("air", "sea") else 2,
                                 append_dim="time" if i else None)
            if name == "air":
                part.to_netcdf(folder / f"air-{i:02}.nc", encoding={name: {**PACKED, "chunksizes": (1, *grid)}})


def write_images(folder: Path, side: int) -> None:
    plants, haze = patches(100, (1, 2 * side, side)), patches(101, (24, 2 * side, side))
    bands = {"red": (1200 - 250 * plants + 100 * haze).clip(0).astype("u2"),
             "infrared": (3000 + 500 * plants + 100 * haze).clip(0).astype("u2"),
             "cover": np.where(haze > 0.5, np.uint8(9), np.uint8(4) + (plants < 0))}
    for name, values in bands.items():
        xr.Dataset({name: (DIMENSIONS, values)}).chunk(time=6, y=side).to_zarr(folder / f"{name}.zarr")


def write_archive(folder: Path, grid: tuple[int, int], nchunks: int) -> None:
    """Only its first chunks exist."""
    array = zarr.create_array(folder / "archive.zarr", name="archive", shape=(3 * nchunks, *grid), chunks=(3, *grid), dtype="f4",
                              dimension_names=DIMENSIONS)
    array[:24] = 280 + 8 * patches(200, (24, *grid))
    zarr.consolidate_metadata(folder / "archive.zarr")


def generate(folder: Path, is_small: bool) -> None:
    """Unless it is complete."""
    if (folder / "complete").exists():
        return
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    with warnings.catch_warnings():
        warnings.filterwarnings("ignore", "Consolidated metadata")
        write_weather(folder, *(((12, 20), 6) if is_small else ((180, 360), 20)))
        write_images(folder, 32 if is_small else 1024)
        write_archive(folder, *(((12, 20), 100) if is_small else ((720, 1440), 200_000)))
    (folder / "complete").touch()
