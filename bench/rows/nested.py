"""Nested Parquet columns: the sum of one of a struct's eight fields, and of the items of an exploded list."""
from __future__ import annotations

import math
import tempfile
from argparse import Namespace
from pathlib import Path
from typing import Any

import numpy as np
import pyarrow as pa
import pyarrow.parquet as pq
from contenders import medians, script, take_turns
from tables import at_most, print_table

LIBRARIES = {"cdask": "cdask", "Polars": "polars", "DuckDB": "duckdb"}
QUERIES = {"field": "one field of a struct", "explode": "explode a list"}


def make_file(path: Path, nrows: int) -> None:
    """One struct in twenty is null, and lists have up to eight items."""
    random = np.random.default_rng(0)
    events = pa.StructArray.from_arrays([random.random(nrows) for _ in range(8)], [f"f{i}" for i in range(8)],
                                        mask=pa.array(random.random(nrows) < 0.05))
    offsets = np.r_[0, np.cumsum(random.integers(0, 9, nrows))]
    scores = pa.ListArray.from_arrays(offsets, random.integers(0, 1000, offsets[-1]))
    pq.write_table(pa.table({"event": events, "scores": scores}), path, row_group_size=250_000)


def measure_nested(settings: Namespace) -> tuple[dict[str, Any], bool]:
    """What the row "nested" prints."""
    found, ok, rows = {}, True, []
    with tempfile.TemporaryDirectory() as folder:
        make_file(path := Path(folder) / "a.parquet", settings.table_rows)
        for query, words in QUERIES.items():
            turns = take_turns([script(label, "pandas" if name == "cdask" else name, "nested_queries", name, query, path,
                                       settings.threads) for label, name in LIBRARIES.items()], settings.rounds)
            seconds, cpu, sums = (medians(turns, field) for field in ("seconds", "cpu_seconds", "checksum"))
            ratio = seconds.get("cdask", math.inf) / min([of for label, of in seconds.items() if label != "cdask"] or [math.nan])
            rows.append([words, *(f"{seconds[label]:.3f} / {cpu[label]:.3f}" if label in seconds else "-" for label in LIBRARIES),
                         f"{ratio:.2f}", *at_most(ratio, 1, "x")])
            found[f"nested {query}"] = turns
            ok = ok and "cdask" in sums and all(math.isclose(one, sums["cdask"], rel_tol=1e-9) for one in sums.values())
    print_table(f"Nested columns of {settings.table_rows:,} rows: seconds / processor seconds",
                ["", *LIBRARIES, "cdask / fastest peer", "target", "met"], rows)
    return found, ok
