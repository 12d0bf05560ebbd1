"""One query from Parquet files: table_queries.py tpch|page_views cdask|dask|polars|duckdb QUERY FOLDER SCALE THREADS [ANSWER]

The answer is pickled to the file ANSWER, or else printed to stderr."""
from __future__ import annotations

import os
import pickle
import sys
from pathlib import Path

SUITE, LIBRARY, QUERY, FOLDER, SCALE, THREADS, *ANSWER = sys.argv[1:]
os.environ["POLARS_MAX_THREADS"] = os.environ["CDASK_NUM_WORKERS"] = THREADS  # read when they are loaded
ROOT = Path(__file__).resolve().parents[2]
os.environ.setdefault("CDASK_LIBRARY", str(ROOT / "build/release/lib/libcdask.so"))
sys.path[:0] = [str(ROOT / "python"), str(ROOT / "bench")]

from measure import measure, report_table  # noqa: E402
from query_suites import prepare  # noqa: E402

if __name__ == "__main__":
    answer, seconds = measure(prepare(SUITE, LIBRARY, QUERY, Path(FOLDER), float(SCALE), int(THREADS)))
    report_table(seconds, sys.modules[LIBRARY].__version__, len(answer) if hasattr(answer, "columns") else 1, None)
    if ANSWER:
        Path(ANSWER[0]).write_bytes(pickle.dumps(answer))
    else:
        print(answer, file=sys.stderr)
