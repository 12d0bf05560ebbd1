"""TPC-DS on cdask, Polars and DuckDB in turns: tpcds_queries.py FOLDER SCALE THREADS [QUERY,...]

Each query runs twice in a process that is forked for it, and the better time counts. A line of JSON for each query and engine
has the figures, and whether the answer is cdask's."""
from __future__ import annotations

import json
import os
import sys
from concurrent.futures import ProcessPoolExecutor
from multiprocessing import get_context
from pathlib import Path
from typing import Any

FOLDER, SCALE, THREADS, *QUERIES = sys.argv[1:]
os.environ["POLARS_MAX_THREADS"] = os.environ["CDASK_NUM_WORKERS"] = THREADS  # read when they are loaded
ROOT = Path(__file__).resolve().parents[2]
os.environ.setdefault("CDASK_LIBRARY", str(ROOT / "build/release/lib/libcdask.so"))
sys.path[:0] = [str(ROOT / "python"), str(ROOT / "bench"), str(ROOT / "build/benchbox")]

import duckdb  # noqa: E402, F401 - no time includes an import
import numpy as np  # noqa: E402
import pandas as pd  # noqa: E402
from measure import measure, peak_mb  # noqa: E402
from tpcds import dataset, programs  # noqa: E402

REPEATED_SECONDS_MAX = 2  # a longer query gains little from a second run


def run(engine: str, name: str) -> tuple[pd.DataFrame, dict[str, Any]]:
    query, mb_before = programs.PROGRAMS[engine](name, Path(FOLDER), int(THREADS)), peak_mb()
    answer, taken = measure(query)
    if taken["seconds"] < REPEATED_SECONDS_MAX:
        taken = min(taken, measure(query)[1], key=lambda one: one["seconds"])
    figures = {**taken, "peak_mb": peak_mb() - mb_before, "version": sys.modules[engine.lower()].__version__}
    return comparable(answer.to_pandas() if engine == "Polars" else answer), figures


def comparable_column(column: pd.Series) -> pd.Series:
    values = column.astype(object).where(column.notna(), None)
    kind = pd.api.types.infer_dtype(values)
    if kind == "string":
        return values.fillna("\0")
    if kind.startswith("date"):
        return pd.to_datetime(values).dt.strftime("%F").fillna("\0")
    return values.astype(float)


def comparable(answer: Any) -> pd.DataFrame:
    """Only strings and floats, in sorted rows: the engines differ in dtypes, names and the order of ties."""
    columns = [comparable_column(column) for _, column in pd.DataFrame(answer).reset_index(drop=True).items()]
    rows = pd.concat(columns, axis=1, keys=range(len(columns)))
    return rows.take(rows.round(3).sort_values([*rows]).index)


def are_equal(a: pd.DataFrame, b: pd.DataFrame) -> bool:
    return a.shape == b.shape and all(
        np.allclose(a[i], b[i], rtol=1e-7, atol=1e-6, equal_nan=True) if a[i].dtype == b[i].dtype == float else
        a[i].fillna("\0").tolist() == b[i].fillna("\0").tolist() for i in a)


def main() -> None:
    dataset.generate(Path(FOLDER), float(SCALE))
    for name in QUERIES[0].split(",") if QUERIES else dataset.NAMES:
        answers = {}
        for engine in programs.PROGRAMS:
            with ProcessPoolExecutor(1, get_context("fork")) as process:
                try:
                    answers[engine], figures = process.submit(run, engine, name).result()
                    figures["agrees"] = "cdask" in answers and are_equal(answers[engine], answers["cdask"])
                except Exception as problem:
                    figures = {"agrees": False, "error": repr(problem)[:200]}
            print(json.dumps({"name": name, "engine": engine, **figures}), flush=True)


if __name__ == "__main__":
    main()
