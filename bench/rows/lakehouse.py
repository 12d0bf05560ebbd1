"""Delta Lake and Iceberg tables: TPC-H from tables and from the same files, a selective query of many files, and an append."""
from __future__ import annotations

import math
import os
import shutil
import tempfile
from argparse import Namespace
from pathlib import Path
from typing import Any

import numpy as np
import pyarrow as pa
import pyarrow.parquet as pq
import tpch.dataset
from contenders import medians, script, take_turns
from data import DATA
from rows.queries import fill_page_cache
from tables import at_most, print_table

FORMATS = {"Delta Lake": "delta", "Iceberg": "iceberg"}
TPCH_QUERIES = ("q1", "q5", "q6")
TPCH_TABLES = ("lineitem", "orders", "customer", "supplier", "nation", "region")
OTHER_QUERIES = {"selective": "100 rows of a table of {nfiles:,} files", "append": "append a file of lineitem"}
FILES_PER_SCALE, ROWS_PER_FILE = 1000, 100


def make_many_files(folder: Path, nfiles: int) -> None:
    folder.mkdir()
    for i in range(nfiles):
        ids = np.arange(i * ROWS_PER_FILE, (i + 1) * ROWS_PER_FILE)
        pq.write_table(pa.table({"id": ids, "x": ids / 2, "name": ids.astype(str), "group": ids % 7}), folder / f"{i}.parquet")


def make_tables(folder: Path, source: Path, nfiles: int) -> None:
    """The makers' packages write the logs, for hard links of the Parquet files."""
    import deltalake
    from pyiceberg.catalog.sql import SqlCatalog
    for name in TPCH_TABLES:
        shutil.copytree(source / name, folder / "parquet" / name, copy_function=os.link)
    make_many_files(folder / "parquet/many", nfiles)
    catalog = SqlCatalog("bench", uri=f"sqlite:///{folder}/catalog.db", warehouse=str(folder))
    catalog.create_namespace("db")
    for files in (folder / "parquet").iterdir():
        deltalake.convert_to_deltalake(shutil.copytree(files, folder / "delta" / files.name, copy_function=os.link))
        paths = sorted(map(str, files.iterdir()))
        catalog.create_table(f"db.{files.name}", pq.read_schema(paths[0])).add_files(paths, check_duplicate_files=False)
    schema = pa.schema(field.with_nullable(True) for field in pq.read_schema(min((source / "lineitem").iterdir())))
    for library in ("cdask", "polars"):
        deltalake.DeltaTable.create(folder / "delta" / f"appended_by_{library}", schema)
        catalog.create_table(f"db.appended_by_{library}", schema)


def measure_query(query: str, folder: Path, settings: Namespace) -> tuple[dict[str, Any], bool]:
    """The turns, and whether all gave one answer. Polars rounds products of decimals."""
    own, others = ([(library, of) for of in FORMATS.values()] for library in ("cdask", "polars"))
    # The runs that a target compares take turns by themselves: one after Polars' large queries is slowed by their freed memory.
    groups = [[*own, ("cdask", "parquet")], others] if query in TPCH_QUERIES else [own + others]
    turns: dict[str, Any] = {}
    for runs in groups:
        turns |= take_turns([script(f"{library} {of}", "pandas" if library == "cdask" else library, "lake_queries", library, of,
                                    query, folder, settings.scale, settings.threads) for library, of in runs], settings.rounds)
    sums = list(medians(turns, "checksum").values())
    return turns, len(sums) == sum(map(len, groups)) and all(math.isclose(one, sums[0], rel_tol=1e-5) for one in sums)


def rows_of(words: str, turns: dict[str, Any], is_tpch: bool) -> list[list[str]]:
    seconds, cpu = medians(turns, "seconds"), medians(turns, "cpu_seconds")
    rows = []
    for name, of in FORMATS.items():
        labels = [f"cdask {of}", "cdask parquet", f"polars {of}"]
        ratio = seconds.get(labels[0], math.inf) / seconds.get(labels[1 if is_tpch else 2], math.nan)
        rows.append([words, name, *(f"{seconds[label]:.3f} / {cpu[label]:.3f}" if label in seconds else "-" for label in labels),
                     f"{ratio:.2f} of {'Parquet' if is_tpch else 'Polars'}", *at_most(ratio, 1.1 if is_tpch else 1, "x")])
    return rows


def measure_lakehouse(settings: Namespace) -> tuple[dict[str, Any], bool]:
    """What the row "lakehouse" prints."""
    source = tpch.dataset.generate(DATA / f"tpch-types-{settings.scale:g}", settings.scale, exact=True)
    nfiles, found, ok, rows = max(round(FILES_PER_SCALE * settings.scale), 20), {}, True, []
    with tempfile.TemporaryDirectory(dir=DATA) as folder:
        make_tables(Path(folder), source, nfiles)
        fill_page_cache(Path(folder, "parquet"))
        for query in (*TPCH_QUERIES, *OTHER_QUERIES):
            found[f"lakehouse {query}"], agree = measure_query(query, Path(folder), settings)
            words = OTHER_QUERIES.get(query, f"TPC-H {query[1:]}").format(nfiles=nfiles)
            rows += rows_of(words, found[f"lakehouse {query}"], query in TPCH_QUERIES)
            ok = ok and agree
    print_table(f"Tables at scale {settings.scale:g}: seconds / processor seconds",
                ["", "format", "cdask", "cdask, plain Parquet", "Polars", "cdask's time", "target", "met"], rows)
    return found, ok
