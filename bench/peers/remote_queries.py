"""One query from Parquet files on S3: remote_queries.py cdask|polars|duckdb|dask QUERY ENDPOINT SCALE THREADS"""
from __future__ import annotations

import os
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

LIBRARY, QUERY, ENDPOINT, SCALE, THREADS = sys.argv[1:]
os.environ["POLARS_MAX_THREADS"] = os.environ["CDASK_NUM_WORKERS"] = os.environ["DASK_NUM_WORKERS"] = THREADS
ROOT = Path(__file__).resolve().parents[2]
os.environ.setdefault("CDASK_LIBRARY", str(ROOT / "build/release/lib/libcdask.so"))
sys.path[:0] = [str(ROOT / "python"), str(ROOT / "bench"), str(ROOT / "tools")]

from measure import measure, report_table  # noqa: E402
from query_suites import queries_of  # noqa: E402
from servers import KEY, SECRET  # noqa: E402

TPCH = ("lineitem", "orders", "customer", "supplier", "nation", "region")


def on_dataframes(read: Callable[[str], Any]) -> Callable[[], Any]:
    own = {"columns": lambda: read("wide")[["c3", "c11"]].sum().compute().sum(), "len": lambda: len(read("wide")),
           "files": lambda: read("small").c0.sum().compute()}
    query = queries_of("tpch", "cdask").get(QUERY)
    return own.get(QUERY) or (lambda: query(read, float(SCALE)).compute())


def on_cdask() -> Callable[[], Any]:
    import cdask.dataframe as dd
    options = {"key": KEY, "secret": SECRET, "endpoint_url": ENDPOINT}
    return on_dataframes(lambda table: dd.read_parquet(f"s3://bucket/{table}/", storage_options=options))


def on_dask() -> Callable[[], Any]:
    import dask.dataframe as dd
    from pyarrow.fs import S3FileSystem
    system = S3FileSystem(access_key=KEY, secret_key=SECRET, endpoint_override=ENDPOINT, region="us-east-1")
    if QUERY in ("q1", "q5"):  # Dask's reader for pyarrow's file systems cannot filter their string views
        from fsspec.implementations.arrow import ArrowFSWrapper
        system = ArrowFSWrapper(system)
    return on_dataframes(lambda table: dd.read_parquet(f"bucket/{table}/", filesystem=system))


def on_polars() -> Callable[[], Any]:
    import polars as pl
    options = {"aws_access_key_id": KEY, "aws_secret_access_key": SECRET, "aws_endpoint_url": ENDPOINT, "aws_region": "us-east-1",
               "aws_allow_http": "true"}

    def scan(table: str) -> Any:
        return pl.scan_parquet(f"s3://bucket/{table}/*.parquet", storage_options=options, credential_provider=None)

    own = {"columns": lambda: scan("wide").select(pl.sum("c3") + pl.sum("c11")).collect().item(),
           "len": lambda: scan("wide").select(pl.len()).collect().item(),
           "files": lambda: scan("small").select(pl.sum("c0")).collect().item()}
    query = queries_of("tpch", "polars").get(QUERY)
    return own.get(QUERY) or (lambda: query(scan, float(SCALE)).collect().to_pandas())


def on_duckdb() -> Callable[[], Any]:
    """Fails unless its extension httpfs has been installed."""
    import duckdb
    connection = duckdb.connect(config={"threads": int(THREADS), "autoinstall_known_extensions": False})
    connection.execute(f"LOAD httpfs; CREATE SECRET (TYPE s3, KEY_ID '{KEY}', SECRET '{SECRET}', USE_SSL false, "
                       f"URL_STYLE 'path', ENDPOINT '{ENDPOINT.removeprefix('http://')}')")
    own = {"columns": "SELECT sum(c3) + sum(c11) FROM wide", "len": "SELECT count(*) FROM wide",
           "files": "SELECT sum(c0) FROM small"}
    query = own.get(QUERY) or queries_of("tpch", "duckdb")[QUERY].replace("{scale}", SCALE)

    def run() -> Any:
        for table in (one for one in (*TPCH, "wide", "small") if one in query):
            connection.read_parquet(f"s3://bucket/{table}/*.parquet").create_view(table)
        return connection.execute(query).df()
    return run


def checksum_of(answer: Any) -> float:
    return float(answer.select_dtypes("number").sum().sum() if hasattr(answer, "columns") else answer)


if __name__ == "__main__":
    answer, seconds = measure({"cdask": on_cdask, "dask": on_dask, "polars": on_polars, "duckdb": on_duckdb}[LIBRARY]())
    report_table(seconds, sys.modules[LIBRARY].__version__, 1, checksum_of(answer))
