"""Each query as a function that opens its tables and returns the answer. cdask runs the programs that were written for pandas."""
from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pandas as pd
import polars as pl
from benchbox.core.tpcds import dataframe_queries
from benchbox.core.tpcds.dataframe_queries import parameter_adapters, parameters
from benchbox.platforms.dataframe import pandas_df, polars_df, unified_pandas_frame
from query_suites import on_duckdb as duckdb_query

import cdask.dataframe as dd

from .dataset import number_of, parameters_of


def program_of(name: str) -> Any:
    number = number_of(name)
    parameters.set_parameter_overrides({number: parameter_adapters.ADAPTERS[number](parameters_of(name))})
    return dataframe_queries.get_tpcds_query(f"Q{name.removesuffix('a')}")


def run_program(program: Callable[[Any], Any], adapter: Any, open_table: Callable[[str], Any]) -> Any:
    """Only the tables that the program asks for are opened."""
    context = adapter.create_context()
    find = context.get_table

    def open_and_find(table: str) -> Any:
        if not context.table_exists(table):
            context.register_table(table, open_table(table))
        return find(table)

    context.get_table = open_and_find
    answer = program(context)
    return answer.native if hasattr(type(answer), "native") else answer


class CdaskAdapter(pandas_df.PandasDataFrameAdapter):
    def concat(self, frames: list[Any]) -> Any:
        return dd.concat(frames, ignore_index=True)


def head_of_all_partitions(wrapper: Any, n: int) -> Any:
    frame = wrapper.native
    return type(wrapper)(frame.head(n) if isinstance(frame, pd.DataFrame) else frame.head(n, npartitions=-1), wrapper._adapter)


def on_cdask(name: str, folder: Path, threads: int) -> Callable[[], Any]:
    """Changes BenchBox for the rest of the process: it would take detours for what Dask lacks."""
    unified_pandas_frame._is_dask_df = lambda frame: False
    unified_pandas_frame.UnifiedPandasFrame.head = head_of_all_partitions
    program, adapter = program_of(name).pandas_impl, CdaskAdapter()

    def answer() -> Any:
        made = run_program(program, adapter, lambda table: dd.read_parquet(folder / "tables" / table))
        if not isinstance(made, pd.DataFrame):
            return made.compute()
        # Programs make an answer of one row from scalars, which are still lazy.
        return pd.DataFrame([dd.compute(*made.astype(object).iloc[0])]) if len(made) == 1 else made

    return answer


def on_polars(name: str, folder: Path, threads: int) -> Callable[[], Any]:
    program, adapter = program_of(name).expression_impl, polars_df.PolarsDataFrameAdapter()
    return lambda: run_program(program, adapter, lambda table: pl.scan_parquet(folder / "tables" / table)).lazy().collect()


def on_duckdb(name: str, folder: Path, threads: int) -> Callable[[], Any]:
    return duckdb_query(json.loads((folder / "sql.json").read_text())[name], folder / "tables", 0, threads)


PROGRAMS = {"cdask": on_cdask, "Polars": on_polars, "DuckDB": on_duckdb}
