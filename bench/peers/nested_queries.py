"""One query of a nested Parquet file: nested_queries.py cdask|polars|duckdb field|explode PATH THREADS"""
from __future__ import annotations

import os
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

LIBRARY, QUERY, PATH, THREADS = sys.argv[1:]
os.environ["POLARS_MAX_THREADS"] = os.environ["CDASK_NUM_WORKERS"] = THREADS
ROOT = Path(__file__).resolve().parents[2]
os.environ.setdefault("CDASK_LIBRARY", str(ROOT / "build/release/lib/libcdask.so"))
sys.path.insert(0, str(ROOT / "python"))

from measure import measure, report_table  # noqa: E402


def on_cdask() -> Callable[[], Any]:
    import cdask.dataframe as dd
    return {"field": lambda: dd.read_parquet(PATH).event.struct.field("f3").sum().compute(),
            "explode": lambda: dd.read_parquet(PATH).scores.explode().sum().compute()}[QUERY]


def on_polars() -> Callable[[], Any]:
    import polars as pl
    column = {"field": pl.col("event").struct.field("f3"), "explode": pl.col("scores").explode()}[QUERY]
    return lambda: pl.scan_parquet(PATH).select(column.sum()).collect().item()


def on_duckdb() -> Callable[[], Any]:
    import duckdb
    connection = duckdb.connect(config={"threads": int(THREADS)})
    column = {"field": "event.f3", "explode": "unnest(scores)"}[QUERY]
    return lambda: connection.execute(f"SELECT sum(x) FROM (SELECT {column} AS x FROM read_parquet(?))", [PATH]).fetchall()[0][0]


if __name__ == "__main__":
    answer, seconds = measure({"cdask": on_cdask, "polars": on_polars, "duckdb": on_duckdb}[LIBRARY]())
    report_table(seconds, sys.modules[LIBRARY].__version__, 1, float(answer))
