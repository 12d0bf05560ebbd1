"""Single kernels: table_kernels.py cdask|polars|duckdb FOLDER THREADS [QUERY ...]

One line for each query, with the time and the processor time of all threads. The tables are in memory before, and the results
stay there in the library's own form. The column `checked` of each result is summed afterwards.
"""
from __future__ import annotations

import json
import os
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

LIBRARY, FOLDER, THREADS, ASKED = sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), sys.argv[4:]
os.environ["POLARS_MAX_THREADS"] = os.environ["CDASK_NUM_WORKERS"] = str(THREADS)  # read when they are loaded
ROOT = Path(__file__).resolve().parents[2]
os.environ.setdefault("CDASK_LIBRARY", str(ROOT / "build/release/lib/libcdask.so"))
sys.path.insert(0, str(ROOT / "python"))

Queries = dict[str, Callable[[], Any]]
NAMES = ("visits", "sites")
NSUMS = 90


def of_cdask() -> Queries:
    import pandas as pd

    import cdask
    import cdask.dataframe as dd
    visits, sites = (dd.read_parquet(FOLDER / f"{name}.parquet").persist() for name in NAMES)

    def first(*keys: str) -> Any:
        rows = visits[visits.phrase != ""].sort_values(list(keys)).head(10, npartitions=-1, compute=False)
        return rows[["phrase", "seconds"]].rename(columns={"seconds": "checked"}).compute()
    return {
        "unique_groups": lambda: visits.groupby(["visit", "ip"]).agg(
            checked=("width", "size"), total=("seconds", "sum"), mean=("width", "mean")).nlargest(10, "checked").compute(),
        "first_by_time": lambda: first("time"),
        "first_by_string": lambda: first("phrase", "time"),
        "nunique": lambda: visits.groupby("region").agg(
            total=("seconds", "sum"), size=("width", "size"), mean=("width", "mean"), checked=("user", "nunique")).compute(),
        "many_sums": lambda: pd.DataFrame({"checked": cdask.compute(*((visits.width + i).sum() for i in range(NSUMS)))}),
        "medians": lambda: visits.groupby("site").agg(checked=("seconds", "median"), std=("seconds", "std")).compute(),
        "left_join": lambda: visits.merge(sites.rename(columns={"rating": "checked"}), how="left", on="site").persist()}


def of_polars() -> Queries:
    import polars as pl
    visits, sites = (pl.read_parquet(FOLDER / f"{name}.parquet").lazy() for name in NAMES)
    seconds, width = pl.col("seconds"), pl.col("width")

    def first(*keys: str) -> Any:
        return visits.filter(pl.col("phrase") != "").sort(keys).head(10).select("phrase", checked=seconds)
    asked = {
        "unique_groups": visits.group_by("visit", "ip").agg(checked=pl.len(), total=seconds.sum(), mean=width.mean()).top_k(
            10, by="checked"),
        "first_by_time": first("time"),
        "first_by_string": first("phrase", "time"),
        "nunique": visits.group_by("region").agg(total=seconds.sum(), size=pl.len(), mean=width.mean(),
                                                 checked=pl.col("user").n_unique()),
        "many_sums": visits.select((width + i).sum().alias(str(i)) for i in range(NSUMS)).unpivot(value_name="checked"),
        "medians": visits.group_by("site").agg(checked=seconds.median(), std=seconds.std()),
        "left_join": visits.join(sites.rename({"rating": "checked"}), how="left", on="site")}
    return {name: query.collect for name, query in asked.items()}


def of_duckdb() -> Queries:
    import duckdb
    duckdb.sql(f"SET threads = {THREADS}")
    for name in NAMES:
        duckdb.sql(f"CREATE TABLE {name} AS FROM '{FOLDER}/{name}.parquet'")
    first = "SELECT phrase, seconds AS checked FROM visits WHERE phrase <> '' ORDER BY {} LIMIT 10"
    asked = {
        "unique_groups": "SELECT visit, ip, count(*) AS checked, sum(seconds), avg(width) FROM visits GROUP BY visit, ip "
                         "ORDER BY checked DESC LIMIT 10",
        "first_by_time": first.format("time"),
        "first_by_string": first.format("phrase, time"),
        "nunique": "SELECT region, sum(seconds), count(*), avg(width), count(DISTINCT user) AS checked FROM visits "
                   "GROUP BY region",
        "many_sums": f"SELECT unnest([{', '.join(f'sum(width + {i})' for i in range(NSUMS))}]) AS checked FROM visits",
        "medians": "SELECT site, median(seconds) AS checked, stddev(seconds) FROM visits GROUP BY site",
        "left_join": "SELECT * RENAME (rating AS checked) FROM visits LEFT JOIN sites USING (site)"}

    def answer(query: str) -> Any:
        duckdb.sql(f"CREATE OR REPLACE TABLE answer AS {query}")
        return duckdb.table("answer")
    return {name: lambda query=query: answer(query) for name, query in asked.items()}  # type: ignore[misc]


def checked(found: Any) -> tuple[int, float]:
    """The number of rows and the sum of the column `checked`."""
    if LIBRARY == "duckdb":
        nrows, total = found.aggregate("count(*), sum(checked)").fetchall()[0]
        return nrows, float(total)
    total = found["checked"].sum()
    return len(found), float(total.compute() if hasattr(total, "compute") else total)


if __name__ == "__main__":
    queries = {"cdask": of_cdask, "polars": of_polars, "duckdb": of_duckdb}[LIBRARY]()
    for name in ASKED or queries:
        start, start_cpu = time.perf_counter(), time.process_time()
        result = queries[name]()
        seconds, cpu = time.perf_counter() - start, time.process_time() - start_cpu
        nrows, total = checked(result)
        print(json.dumps({"name": name, "seconds": seconds, "cpu_seconds": cpu, "version": LIBRARY, "rows": nrows,
                          "checksum": float(f"{total:.9g}")}), flush=True)
        del result
