"""DuckDB's answers to the queries. They are computed once, and kept in a folder beside the data."""
from __future__ import annotations

import hashlib
import os
from pathlib import Path

import pandas as pd
from query_suites import prepare, queries_of


def answer_of(name: str, folder: Path, scale: float) -> pd.DataFrame:
    """A changed query, and data that was generated again, get new answers."""
    version = hashlib.sha256(f"{queries_of('tpch', 'duckdb')[name]} {folder.stat().st_mtime_ns}".encode()).hexdigest()[:12]
    path = folder.with_name(f"{folder.name}-answers") / f"{name}-{version}.parquet"
    if not path.exists():
        path.parent.mkdir(exist_ok=True)
        partial = path.with_suffix(f".{os.getpid()}")
        prepare("tpch", "duckdb", name, folder, scale)().to_parquet(partial)
        partial.rename(path)
    return pd.read_parquet(path)
