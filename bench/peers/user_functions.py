"""One program with a function of the user's: user_functions.py cdask|dask|polars NAME FOLDER THREADS

cdask and Dask run the same code. Polars gets native expressions in place of the function, where it has them.
"""
from __future__ import annotations

import importlib
import math
import os
import re
import sys
import urllib.parse
from collections.abc import Callable
from pathlib import Path
from typing import Any

LIBRARY, NAME, FOLDER, THREADS = sys.argv[1:]
os.environ["POLARS_MAX_THREADS"] = os.environ["DASK_NUM_WORKERS"] = THREADS
ROOT = Path(__file__).resolve().parents[2]
os.environ.setdefault("CDASK_LIBRARY", str(ROOT / "build/release/lib/libcdask.so"))
sys.path.insert(0, str(ROOT / "python"))

from measure import measure, report_table  # noqa: E402

TOLLS = {"bridge": 6.5, "tunnel": 9.0, "ferry": 14.25}


def fare(miles: float) -> float:
    if miles < 1:
        return 3.0
    return round(3 + 2.5 * math.sqrt(miles), 1) if miles < 20 else 52.0


def plate_number(plate: str) -> int:
    found = re.search(r"[0-9]+", plate.split("/")[1])
    return int(found.group()) if found else 0


def cost(trip: Any) -> float:
    return trip["miles"] / trip["riders"] + TOLLS.get(trip["route"], 0.0)  # type: ignore[no-any-return]


def quoted_length(plate: str) -> int:
    return len(urllib.parse.quote(plate, safe=""))


def with_functions() -> Callable[[], Any]:
    dd = importlib.import_module(f"{LIBRARY}.dataframe")
    floats, integers = (None, "float64"), (None, "int64")
    programs: dict[str, Callable[[Any], Any]] = {
        "numbers": lambda df: df.miles.apply(fare, meta=floats),
        "strings": lambda df: df.plate.apply(plate_number, meta=integers),
        "times": lambda df: df.start.apply(lambda t: t.hour if t.weekday() < 5 else -1, meta=integers),
        "rows": lambda df: df.apply(cost, axis=1, meta=floats),
        "groups": lambda df: df.groupby("driver").miles.apply(lambda s: s.max() - s.mean(), meta=floats),
        "library": lambda df: df.plate.apply(quoted_length, meta=integers)}
    return lambda: programs[NAME](dd.read_parquet(FOLDER)).sum().compute()


def with_expressions() -> Callable[[], Any]:
    import polars as pl
    miles, plate, start = pl.col("miles"), pl.col("plate"), pl.col("start").dt
    column = {
        "numbers": pl.when(miles < 1).then(3.0).when(miles < 20).then((3 + 2.5 * miles.sqrt()).round(1)).otherwise(52.0),
        "strings": plate.str.split("/").list.get(1).str.extract("[0-9]+", 0).cast(pl.Int64).fill_null(0),
        "times": pl.when(start.weekday() < 6).then(start.hour().cast(pl.Int64)).otherwise(-1),
        "rows": miles / pl.col("riders") + pl.col("route").replace_strict(TOLLS, default=0.0),
        "groups": miles, "library": plate.map_elements(quoted_length, return_dtype=pl.Int64)}[NAME]

    def run() -> Any:
        trips = pl.scan_parquet(FOLDER)
        trips = trips.group_by("driver").agg(miles.max() - miles.mean()) if NAME == "groups" else trips
        return trips.select(column.sum()).collect().item()
    return run


if __name__ == "__main__":
    answer, seconds = measure(with_expressions() if LIBRARY == "polars" else with_functions())
    report_table(seconds, sys.modules[LIBRARY].__version__, 1, float(answer))
