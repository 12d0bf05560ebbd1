"""The queries derived from TPC-H on local clusters: with too little memory for the data, and beside threads."""
from __future__ import annotations

from argparse import Namespace
from pathlib import Path
from statistics import geometric_mean, median
from typing import Any

import tpch.dataset
from contenders import medians, note, script, take_turns, with_version
from data import DATA
from query_suites import queries_of
from tables import at_least, at_most, print_table

Turns = dict[str, list[list[dict[str, Any]]]]
NWORKERS = 4
LIMIT_AT_SCALE_10 = 512 << 20  # together a fifth of the data
TIMES_DASK_MIN = 4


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
    folder = tpch.dataset.generate(DATA / f"tpch-{settings.scale:g}", settings.scale)
    limit = round(LIMIT_AT_SCALE_10 * max(settings.scale / 10, 1))  # a smaller worker could not hold Python and a partition
    turns = run_queries(["cdask", "dask"], folder, NWORKERS, limit, settings)
    times = {name: [median_of(turns, label, name, "seconds") for label in ("cdask", "dask")] for name in names_of(settings)}
    rows = [[name, *map(shown, seconds),
             *(shown(median_of(turns, "cdask", name, field), 0) for field in ("sent_mb", "spilled_mb", "killed"))]
            for name, seconds in times.items()]
    print_table(f"TPC-H, scale {settings.scale:g}, on {NWORKERS} workers with {limit >> 20:,} MiB each: seconds",
                ["query", "cdask", with_version(turns, "dask") if "dask" in turns else "dask", "MB sent", "MB spilled",
                 "workers killed"], rows)
    if ratios := [dask / own for own, dask in times.values() if own and dask]:
        mean = geometric_mean(ratios)
        print_table("Where both finish", ["queries", "Dask / cdask, geometric mean", "target", "met"],
                    [[str(len(ratios)), shown(mean), *at_least(mean, TIMES_DASK_MIN)]])
    survived = not any(line.get("killed") for lines in turns.get("cdask", []) for line in lines)
    return {"small_workers": turns}, all_finished(turns, settings) and survived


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
