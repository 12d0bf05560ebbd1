"""Users' functions of values, rows and groups, beside Dask with the same code and Polars with native expressions."""
from __future__ import annotations

import math
import tempfile
from argparse import Namespace
from pathlib import Path
from typing import Any

import numpy as np
import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.parquet as pq
from contenders import medians, script, take_turns
from tables import print_table

LIBRARIES = {"cdask": "cdask", "Polars": "polars", "Dask": "dask"}
PROGRAMS = {"numbers": "branches and `math`", "strings": "`split` and `re.search`", "times": "fields of timestamps",
            "rows": "`axis=1` with a dict", "groups": "aggregates of 10,000 groups",
            "library": "`urllib.parse.quote`, in Python for all"}
NFILES = 8


def make_files(folder: Path, nrows: int) -> None:
    """Trips of taxis."""
    random = np.random.default_rng(0)

    def drawn(*words: str) -> pa.Array:
        return pa.array(words).take(random.integers(0, len(words), nrows))

    numbers = pa.array(random.integers(0, 10**5, nrows)).cast(pa.string())
    pq.write_to_dataset(pa.table({
        "driver": random.integers(0, 10_000, nrows), "riders": random.integers(1, 6, nrows),
        "miles": random.exponential(6, nrows), "route": drawn("street", "bridge", "tunnel", "ferry", "highway"),
        "start": np.datetime64("2025-01-01", "us") + random.integers(0, 3 * 10**13, nrows),
        "plate": pc.binary_join_element_wise(drawn("NY/T", "NJ/X ", "CT/"), numbers, drawn("C", "", " b"), "")}),
        folder, max_rows_per_file=-(-nrows // NFILES), row_group_size=-(-nrows // NFILES))


def measure_functions(settings: Namespace) -> tuple[dict[str, Any], bool]:
    """What the row "functions" prints."""
    found, ok, rows = {}, True, []
    with tempfile.TemporaryDirectory() as folder:
        make_files(Path(folder), settings.table_rows)
        for name, words in PROGRAMS.items():
            turns = take_turns([script(label, "pandas" if module == "cdask" else module, "user_functions", module, name, folder,
                                       settings.threads) for label, module in LIBRARIES.items()], settings.rounds)
            seconds, sums = medians(turns, "seconds"), medians(turns, "checksum")
            rows.append([words, *(f"{seconds[label]:.3f}" if label in seconds else "-" for label in LIBRARIES)])
            found[f"functions {name}"] = turns
            ok = ok and "cdask" in sums and all(math.isclose(one, sums["cdask"], rel_tol=1e-7) for one in sums.values())
    print_table(f"Functions of {settings.table_rows:,} rows of Parquet files: seconds", ["", *LIBRARIES], rows)
    return found, ok
