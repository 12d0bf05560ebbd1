"""Runs the queries of a suite on cdask, Polars or DuckDB, and compares their answers.

A suite is a package with the modules for_cdask, for_polars and for_duckdb, each with QUERIES by name. Its data is a folder with
one folder of Parquet files for each table.
"""
from __future__ import annotations

import importlib
import re
from collections.abc import Callable
from datetime import date
from decimal import Decimal
from pathlib import Path
from typing import Any

import pandas as pd


def on_cdask(query: Callable[..., Any], folder: Path, scale: float) -> Callable[[], Any]:
    import cdask.dataframe as dd
    return lambda: query(lambda table: dd.read_parquet(folder / table), scale).compute()


def on_accelerated_dask(query: Callable[..., Any], folder: Path, scale: float) -> Callable[[], Any]:
    import dask.dataframe as dd

    import cdask.accelerate
    cdask.accelerate.install()
    dd.read_parquet(folder / "region").count().compute()  # Dask and the accelerator import their modules at the first use
    return lambda: query(lambda table: dd.read_parquet(folder / table), scale).compute()


def on_polars(query: Callable[..., Any], folder: Path, scale: float) -> Callable[[], Any]:
    import polars as pl
    return lambda: query(lambda table: pl.scan_parquet(folder / table / "*.parquet"), scale).collect().to_pandas()


def on_duckdb(query: str, folder: Path, scale: float, threads: int | None = None) -> Callable[[], Any]:
    import duckdb
    connection = duckdb.connect(config={"threads": threads} if threads else {})
    for table in folder.iterdir():
        if re.search(rf"\b{table.name}\b", query):
            connection.read_parquet(str(table / "*.parquet")).create_view(table.name)
    return lambda: connection.execute(query.replace("{scale}", repr(scale))).df()


def queries_of(suite: str, library: str) -> dict[str, Any]:
    return importlib.import_module(f"{suite}.for_{library}").QUERIES


def prepare(suite: str, library: str, name: str, folder: Path, scale: float, threads: int | None = None) -> Callable[[], Any]:
    """A function that opens the files, plans the query and returns its answer. Libraries are imported before it is called.

    `threads` is for DuckDB. The others read their number of threads from the environment when they are imported."""
    query = queries_of(suite, library)[name]
    if library == "duckdb":
        return on_duckdb(query, folder, scale, threads)
    return {"cdask": on_cdask, "dask": on_accelerated_dask, "polars": on_polars}[library](query, folder, scale)


def as_duckdb_gives(column: pd.Series) -> pd.Series:
    """Its dataframes have floats for decimals, and timestamps for dates."""
    first = column.iloc[0] if len(column) and column.dtype == object else None
    return column.astype(float) if isinstance(first, Decimal) else pd.to_datetime(column) if type(first) is date else column


def difference(answer: Any, expected: pd.DataFrame, *, ordered: bool = True, tolerance: float = 1e-9) -> str:
    """How `answer` differs from `expected` in column names or values, or "". A scalar or a Series stands for one row.

    Floats may differ by what the order of a sum changes. That can also swap rows which are sorted by nearly equal sums, so large
    answers are compared with `ordered=False`."""
    if not isinstance(answer, pd.DataFrame):
        answer = pd.DataFrame([answer]) if isinstance(answer, pd.Series) else pd.DataFrame([[answer]], columns=expected.columns)
    if list(answer.columns) != list(expected.columns):
        return f"the columns are {list(answer.columns)}, not {list(expected.columns)}"
    if len(answer) != len(expected):
        return f"there are {len(answer)} rows, not {len(expected)}"
    answer = answer.assign(**{name: as_duckdb_gives(answer[name]) for name in answer})
    floats = list(expected.select_dtypes("float").columns)
    if not ordered:
        keys = [name for name in expected if name not in floats] + floats
        answer, expected = answer.sort_values(keys), expected.sort_values(keys)
    for name in expected:
        for row, (ours, theirs) in enumerate(zip(answer[name], expected[name])):
            if not (abs(ours - theirs) <= tolerance * abs(theirs) if name in floats else ours == theirs):
                return f"{name} is {ours!r} in row {row}, not {theirs!r}"
    return ""
