"""Whole queries from Parquet files, each in a process of its own: those derived from TPC-H, and those about page views."""
from __future__ import annotations

import pickle
import tempfile
from argparse import Namespace
from collections.abc import Iterable
from pathlib import Path
from statistics import geometric_mean
from typing import Any

import page_views.dataset
import tpch.dataset
from contenders import medians, note, script, take_turns, with_version
from data import DATA
from query_suites import difference, queries_of
from tables import at_most, print_table

LIBRARIES = {"cdask": "cdask", "Polars": "polars", "DuckDB": "duckdb"}
PEERS = ("Polars", "DuckDB")
# How far floats may be from DuckDB's, relatively. Polars rounds each product of decimals to the scale of its factors.
TOLERANCES = {"cdask": 1e-9, "Polars": 1e-9}
DECIMAL_TOLERANCES = {"cdask": 1e-9, "Polars": 1e-5}
ACCELERATED_SCALE_MAX = 3  # at which the cost of building and translating Dask's expression shows
Turns = dict[str, list[list[dict[str, Any]]]]


def run_query(suite: str, name: str, folder: Path, settings: Namespace, tolerances: dict[str, float],
              libraries: dict[str, str] = LIBRARIES) -> tuple[Turns, bool]:
    """The measurements, and whether all libraries gave DuckDB's answer."""
    with tempfile.TemporaryDirectory() as temporary:
        turns = take_turns([script(label, "pandas" if library == "cdask" else library, "table_queries", suite, library, name,
                                   folder, settings.scale, settings.threads, Path(temporary, label))
                            for label, library in libraries.items()], settings.rounds)
        answers = {label: pickle.loads(Path(temporary, label).read_bytes()) for label in turns}
    if len(answers) < len(LIBRARIES):
        return turns, False
    differences = {label: difference(answers[label], answers["DuckDB"], ordered=False, tolerance=tolerance)
                   for label, tolerance in tolerances.items()}
    for label, text in differences.items():
        if text:
            note(f"{name}: {label} disagrees with DuckDB: {text}")
    return turns, not any(differences.values())


def print_queries(title: str, measured: dict[str, Turns]) -> None:
    rows = []
    for name, turns in measured.items():
        seconds, cpu, peak = (medians(turns, field) for field in ("seconds", "cpu_seconds", "peak_mb"))
        rows.append([name, *(f"{seconds[label]:.2f} / {cpu[label]:.2f} / {peak[label]:,.0f}" for label in LIBRARIES),
                     f"{seconds['cdask'] / min(seconds[peer] for peer in PEERS):.2f}"])
    heads = [with_version(next(iter(measured.values())), label) for label in LIBRARIES]
    print_table(f"{title}: seconds / processor seconds / peak MB", ["query", *heads, "cdask / faster peer"], rows)


def print_means(title: str, measured: dict[str, Turns]) -> None:
    def ratios(field: str, peer: str) -> list[float]:
        return [found["cdask"] / found[peer] for found in (medians(turns, field) for turns in measured.values())]

    rows = []
    for peer in PEERS:
        means = [geometric_mean(ratios(field, peer)) for field in ("seconds", "cpu_seconds", "peak_mb")]
        rows.append([f"cdask / {peer}", *(f"{ratio:.2f}" for ratio in (*means, max(ratios("seconds", peer)))),
                     *at_most(means[0], 0.8, "x")])
    print_table(f"{title}: geometric means of {len(measured)} queries",
                ["", "time", "processor time", "peak memory", "time, worst query", "target", "met"], rows)


def fill_page_cache(folder: Path) -> None:
    """Else the first contender would pay for the disk."""
    buffer = bytearray(1 << 24)
    for path in folder.rglob("*.parquet"):
        with open(path, "rb", buffering=0) as file:
            while file.readinto(buffer):
                pass


def measure_suite(suite: str, title: str, folder: Path, settings: Namespace, tolerances: dict[str, float] = TOLERANCES,
                  libraries: dict[str, str] = LIBRARIES) -> tuple[dict[str, Any], bool]:
    """Queries that failed or gave another answer are left out of the tables, and make the benchmark fail."""
    names = [name for name in queries_of(suite, "duckdb") if not settings.queries or name in settings.queries.split(",")]
    if not names:
        note(f"--queries names none of {', '.join(queries_of(suite, 'duckdb'))}")
    fill_page_cache(folder)
    outcomes = {name: run_query(suite, name, folder, settings, tolerances, libraries) for name in names}
    measured = {name: turns for name, (turns, ok) in outcomes.items() if ok}
    if measured:
        print_queries(title, measured)
        print_means(title, measured)
    return {suite: measured}, len(measured) == len(names)


def measure_tpch(settings: Namespace) -> tuple[dict[str, Any], bool]:
    """What the row "tpch" prints."""
    folder = tpch.dataset.generate(DATA / f"tpch-{settings.scale:g}", settings.scale)
    return measure_suite("tpch", f"Queries derived from TPC-H, scale {settings.scale:g}", folder, settings)


def measure_tpch_accelerated(settings: Namespace) -> tuple[dict[str, Any], bool]:
    """What the row "accelerate" prints: the same queries on Dask's own dataframes, under cdask.accelerate."""
    settings = Namespace(**{**vars(settings), "scale": min(settings.scale, ACCELERATED_SCALE_MAX)})
    folder = tpch.dataset.generate(DATA / f"tpch-{settings.scale:g}", settings.scale)
    title = f"Queries derived from TPC-H with Dask's imports, scale {settings.scale:g}"
    found, ok = measure_suite("tpch", title, folder, settings, libraries=LIBRARIES | {"cdask": "dask"})
    return {"accelerate": found["tpch"]}, ok


def compare_tpch_files(title: str, names: Iterable[str], folder: Path, usual: Path, target: float,
                       settings: Namespace) -> list[float]:
    """cdask's time on the files in `folder` divided by its time on the `usual` ones, for each query."""
    ratios = []
    fill_page_cache(folder)
    fill_page_cache(usual)
    with tempfile.TemporaryDirectory() as temporary:
        for name in names:
            scripts = [script(label, "pandas", "table_queries", "tpch", "cdask", name, files, settings.scale, settings.threads,
                              Path(temporary, label)) for label, files in (("other", folder), ("usual", usual))]
            seconds = medians(take_turns(scripts, settings.rounds), "seconds")
            ratios.append(seconds["other"] / seconds["usual"])
    if ratios:
        mean = geometric_mean(ratios)
        print_table(title, ["time", "time, worst query", "target", "met"],
                    [[f"{mean:.2f}", f"{max(ratios):.2f}", *at_most(mean, target, "x")]])
    return ratios


def measure_tpch_types(settings: Namespace) -> tuple[dict[str, Any], bool]:
    """What the row "tpch_types" prints: the queries on decimals and dates, and cdask's time against its time on floats."""
    exact = tpch.dataset.generate(DATA / f"tpch-types-{settings.scale:g}", settings.scale, exact=True)
    floats = tpch.dataset.generate(DATA / f"tpch-{settings.scale:g}", settings.scale)
    title = f"Queries derived from TPC-H on decimals and dates, scale {settings.scale:g}"
    found, ok = measure_suite("tpch", title, exact, settings, DECIMAL_TOLERANCES)
    ratios = compare_tpch_files("cdask on decimals and dates / on floats and timestamps", found["tpch"], exact, floats,
                                1.2, settings)
    return {"tpch_types": found["tpch"], "tpch_types / floats": ratios}, ok


def measure_tpch_categories(settings: Namespace) -> tuple[dict[str, Any], bool]:
    """What the row "tpch_categories" prints: cdask's time if short strings are categorical, against its time on strings."""
    strings = tpch.dataset.generate(DATA / f"tpch-{settings.scale:g}", settings.scale)
    categories = tpch.dataset.with_categories(strings, DATA / f"tpch-categories-{settings.scale:g}")
    names = [name for name in queries_of("tpch", "cdask") if not settings.queries or name in settings.queries.split(",")]
    ratios = compare_tpch_files("cdask on categories / on strings", names, categories, strings, 1.1, settings)
    return {"tpch_categories / strings": ratios}, bool(ratios)


def measure_page_views(settings: Namespace) -> tuple[dict[str, Any], bool]:
    """What the row "page_views" prints."""
    nrows = round(settings.scale * 1_000_000)
    folder = page_views.dataset.generate(DATA / f"page-views-{nrows}", nrows)
    return measure_suite("page_views", f"{nrows:,} page views", folder, settings)
