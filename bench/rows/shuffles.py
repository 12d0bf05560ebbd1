"""The queries derived from TPC-H on local clusters: with too little memory for the data, and beside threads."""
from __future__ import annotations

from argparse import Namespace
from pathlib import Path
from statistics import geometric_mean, median
from typing import Any

import pyarrow.parquet as pq
import tpch.dataset
from contenders import medians, note, script, take_turns, with_version
from data import DATA
from query_suites import queries_of
from tables import at_most, print_table

Turns = dict[str, list[list[dict[str, Any]]]]
NWORKERS = 4
MEMORY_PART = 1 / 5


def nbytes_in_memory(folder: Path) -> int:
    """Of all tables, judging by the first row group of each file."""
    def of_file(file: pq.ParquetFile) -> float:
        rows = file.read_row_group(0)
        return rows.nbytes / len(rows) * file.metadata.num_rows

    return round(sum(of_file(pq.ParquetFile(path)) for path in folder.glob("*/*.parquet")))


def names_of(settings: Namespace) -> list[str]:
    return [name for name in queries_of("tpch", "cdask") if not settings.queries or name in settings.queries.split(",")]


def run_queries(libraries: list[str], folder: Path, nworkers: int, limit: int, settings: Namespace) -> Turns:
    turns = take_turns([script(library, "pandas" if library == "cdask" else "distributed", "cluster_queries", library,
                               ",".join(names_of(settings)), folder, settings.scale, nworkers, limit)
                        for library in libraries], settings.rounds)
    for label, runs in turns.items():
        for line in runs[0]:
            if "problem" in line:
                note(f"{line['name']}: {label}: {line['problem']}")
    return turns


def median_of(turns: Turns, label: str, name: str, field: str) -> float | None:
    """None if the query failed in any round."""
    values: list[Any] = [line.get(field) for lines in turns.get(label, []) for line in lines if line["name"] == name]
    return median(values) if values and None not in values else None


def shown(value: float | None, digits: int = 2) -> str:
    return "failed" if value is None else f"{value:,.{digits}f}"


def all_finished(turns: Turns, settings: Namespace) -> bool:
    return all(median_of(turns, "cdask", name, "seconds") is not None for name in names_of(settings))


def measure_small_workers(settings: Namespace) -> tuple[dict[str, Any], bool]:
    """What the row "small_workers" prints."""
    folder = tpch.dataset.generate(DATA / f"tpch-{settings.scale:g}-small-files", settings.scale,
                                   file_rows=round(settings.scale * 100_000), row_group_rows=round(settings.scale * 25_000))
    limit = round(nbytes_in_memory(folder) * MEMORY_PART / NWORKERS)
    turns = run_queries(["cdask", "dask"], folder, NWORKERS, limit, settings)
    rows = [[name, *(shown(median_of(turns, label, name, "seconds")) for label in turns),
             *(shown(median_of(turns, "cdask", name, field), 0) for field in ("sent_mb", "spilled_mb"))]
            for name in names_of(settings)]
    print_table(f"TPC-H, scale {settings.scale:g}, on {NWORKERS} workers with {limit / 1e6:,.0f} MB each: seconds",
                ["query", *(with_version(turns, label) for label in turns), "MB sent", "MB spilled"], rows)
    return {"small_workers": turns}, all_finished(turns, settings)


def measure_local_cluster(settings: Namespace) -> tuple[dict[str, Any], bool]:
    """What the row "local_cluster" prints."""
    folder = tpch.dataset.generate(DATA / f"tpch-{settings.scale:g}", settings.scale)
    turns = run_queries(["cdask"], folder, settings.threads, 0, settings)
    if not all_finished(turns, settings):
        return {"local_cluster": turns}, False
    times = {name: [medians(turns, field, name)["cdask"] for field in ("seconds", "threads_seconds")]
             for name in names_of(settings)}
    mean = geometric_mean(cluster / threads for cluster, threads in times.values())
    rows = [[name, shown(cluster), shown(threads), shown(cluster / threads), "", ""]
            for name, (cluster, threads) in times.items()]
    print_table(f"TPC-H, scale {settings.scale:g}, on {settings.threads} workers and on threads: seconds",
                ["query", "cluster", "threads", "cluster / threads", "target", "met"],
                [*rows, ["geometric mean", "", "", shown(mean), *at_most(mean, 1.25, "x")]])
    return {"local_cluster": turns}, True
