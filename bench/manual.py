#!/usr/bin/env python3
"""Writes the results of one `make bench` into the tables of the manual and the README.

A table stands between the lines <!-- bench: NAME --> and <!-- end -->, where NAME is a function of this file.
"""
from __future__ import annotations

import argparse
import json
import math
import re
import sys
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from statistics import geometric_mean
from typing import Any

from contenders import RESULTS, ROOT, medians
from rows import cluster, functions, kernels, lakehouse, nested, parallelism, python_tasks, questions, remote, shuffles, tpcds
from rows.array_graphs import rows_of as array_graph_rows
from rows.features import KINDS as FEATURE_KINDS
from rows.features import QUERIES as FEATURE_QUERIES
from rows.network import CLUSTERS, JOBS, target_rows
from rows.pipelines import ENGINES as WAYS_TO_RUN
from rows.pipelines import RATIO_HEADS, ratio_rows
from rows.simulated import JOB_FIGURES
from tables import markdown_table

PAGES = (ROOT / "docs/performance.md", ROOT / "docs/reference/benchmarks.md", ROOT / "README.md")
ENGINES = ("cdask", "Polars", "DuckDB")
Results = dict[str, Any]
TABLES: dict[str, Callable[[Results], str]] = {}


def table(function: Callable[[Results], str]) -> Callable[[Results], str]:
    TABLES[function.__name__] = function
    return function


def figure(value: float | None) -> str:
    """With two significant digits, or all before the point."""
    return "" if value is None else f"{value:,.{max(0, 1 - math.floor(math.log10(value))) if value else 0}f}"


def figures(values: Mapping[str, float], labels: Iterable[str], factor: float = 1) -> list[str]:
    return [figure(values[label] * factor) if label in values else "" for label in labels]


def seconds_and_peak(turns: Any, label: str, form: str = "{} / {}") -> str:
    return form.format(*(figure(medians(turns, field)[label]) for field in ("seconds", "peak_mb")))


def ratios(suite: Any, field: str, peer: str) -> list[float]:
    return [found["cdask"] / found[peer] for found in (medians(turns, field) for turns in suite.values())]


@table
def machine(results: Results) -> str:
    def version(turns: Any, label: str) -> str:
        return f"{label.split()[0]} {turns[label][0][0]['version']}"

    about, first = results["machine"], results["tpch"]["q1"]
    peers = [version(first, "Polars"), version(first, "DuckDB"), version(results["spread"], "Dask threads")]
    return markdown_table(["commit", "date", "processor", "cores", "peers"],
                          [[results.get("commit", ""), results["date"], about["cpu"], str(about["cores"]), ", ".join(peers)]])


@table
def headline(results: Results) -> str:
    def tpch_mean(label: str) -> str:
        found = (geometric_mean(medians(turns, field)[label] for turns in results["tpch"].values())
                 for field in ("seconds", "peak_mb"))
        return "{} s, {} MB".format(*map(figure, found))

    return markdown_table([f"on {results['machine']['cores']} cores", *ENGINES, "Dask"], [
        ["The example: 252 CSV files, 540 MB",
         *(seconds_and_peak(results["example"], label, "{} s, {} MB") for label in (*ENGINES, "Dask"))],
        ["22 queries derived from TPC-H, scale 10, geometric mean", *map(tpch_mean, ENGINES), ""]])


@table
def features(results: Results) -> str:
    def row(title: str, names: Iterable[str]) -> list[str]:
        times = [(found := medians(results["features"], "seconds", name))["cdask"] / found["Polars"] for name in names]
        return [title, str(len(times)), f"{geometric_mean(times):.2f}", f"{max(times):.2f}"]

    return markdown_table(["cdask / Polars", "queries", "time", "time, worst query"],
                          [*(row(kind, names.split()) for kind, names in FEATURE_KINDS.items()), row("all", FEATURE_QUERIES)])


@table
def means(results: Results) -> str:
    def row(title: str, peer: str, times: list[float], peaks: list[float]) -> list[str]:
        return [title, f"cdask / {peer}", f"{geometric_mean(times):.2f}", f"{max(times):.2f}",
                f"{geometric_mean(peaks):.2f}" if peaks else ""]

    suites = {"page_views": "page views", "tpch": "TPC-H", "tpch_types": "TPC-H on decimals and dates"}
    rows = [row(title, peer, ratios(results[suite], "seconds", peer), ratios(results[suite], "peak_mb", peer))
            for suite, title in suites.items() for peer in ENGINES[1:]]
    rows.append(row(suites["tpch_types"], "cdask on floats", results["tpch_types / floats"], []))
    return markdown_table(["queries", "ratio", "time", "time, worst query", "peak memory"], rows)


@table
def pipelines(results: Results) -> str:
    return markdown_table(RATIO_HEADS, ratio_rows(results["pipelines"]))


@table
def pipeline_means(results: Results) -> str:
    heads = ["time", "processor time", "peak memory"]
    _, *found = ratio_rows(results["pipelines"])[-1]
    return markdown_table(["ratio to Dask", *heads], [[name, *found[i * len(heads):(i + 1) * len(heads)]]
                                                      for i, name in enumerate(WAYS_TO_RUN.values())])


@table
def accelerated(results: Results) -> str:
    def row(peer: str) -> list[str]:
        times, peaks = (ratios(results["accelerate"], field, peer) for field in ("seconds", "peak_mb"))
        return [f"cdask / {peer}", *(f"{ratio:.2f}" for ratio in (geometric_mean(times), max(times), geometric_mean(peaks)))]

    return markdown_table(["ratio", "time", "time, worst query", "peak memory"], list(map(row, ENGINES[1:])))


@table
def arrays(results: Results) -> str:
    turns = results["arrays"]
    names = [line["name"] for line in turns["cdask"][0]]

    def row(title: str, chosen: list[str]) -> list[str]:
        return [title, *(" / ".join(figure(geometric_mean(medians(turns, field, name)[label] for name in chosen))
                                    for field in ("seconds", "peak_mb")) for label in turns)]

    return markdown_table(["program", *turns], [*(row(name, [name]) for name in names), row("geometric mean", names)])


@table
def array_graphs(results: Results) -> str:
    return markdown_table(["program", *results["array_graphs"]], array_graph_rows(results["array_graphs"]))


@table
def tpch(results: Results) -> str:
    return markdown_table(["query", *ENGINES], [[name[1:], *(seconds_and_peak(turns, label) for label in ENGINES)]
                                                for name, turns in results["tpch"].items()])


@table
def tpcds_means(results: Results) -> str:
    rows = [tpcds.HEADS, *(row for scale in results["tpcds"].items() for row in tpcds.summary(*scale))]
    heads, *shown = ([cell for head, cell in zip(tpcds.HEADS, row, strict=True) if head not in ("odd", "even")] for row in rows)
    return markdown_table(heads, shown)


@table
def user_functions(results: Results) -> str:
    return markdown_table(["function", *functions.LIBRARIES], [
        [words, *figures(medians(results[f"functions {name}"], "seconds"), functions.LIBRARIES)]
        for name, words in functions.PROGRAMS.items()])


@table
def modelled_speedup(results: Results) -> str:
    return markdown_table(["case", *parallelism.LABELS], parallelism.summary(results["parallelism"]))


@table
def nested_columns(results: Results) -> str:
    return markdown_table(["query", *ENGINES], [[words, *figures(medians(results[f"nested {name}"], "seconds"), ENGINES)]
                                                for name, words in nested.QUERIES.items()])


@table
def table_formats(results: Results) -> str:
    labels = ("cdask parquet", "cdask delta", "polars delta", "cdask iceberg", "polars iceberg")
    names = {**{query: f"TPC-H {query[1:]}" for query in lakehouse.TPCH_QUERIES}, **lakehouse.OTHER_QUERIES}
    return markdown_table(["query", "cdask, plain Parquet", "cdask, Delta", "Polars, Delta", "cdask, Iceberg", "Polars, Iceberg"],
                          [[words.format(nfiles=10 * lakehouse.FILES_PER_SCALE),
                            *figures(medians(results[f"lakehouse {query}"], "seconds"), labels)]
                           for query, words in names.items()])


@table
def db_benchmark(results: Results) -> str:
    return markdown_table(["question", *ENGINES], [
        [f"{kind} {number}: {words}", *figures(medians(results[f"questions {kind}"], "seconds", number), ENGINES)]
        for kind, of_kind in questions.WORDS.items() for number, words in of_kind.items()])


@table
def single_kernels(results: Results) -> str:
    return markdown_table(["query", *ENGINES], [[words, *figures(medians(results["kernels"], "seconds", name), ENGINES)]
                                                for name, words in kernels.WORDS.items()])


@table
def s3(results: Results) -> str:
    near, far = results["remote"].values()
    labels = [label for label in remote.LIBRARIES if label in near["len"]]
    return markdown_table(["query", *labels], [
        [words, *(" / ".join(pair) for pair in zip(*(figures(medians(one[name], "seconds"), labels) for one in (near, far)),
                                                   strict=True))] for name, words in remote.QUERIES.items()])


@table
def csv(results: Results) -> str:
    filtered = medians(results["filter"], "seconds")
    return markdown_table(["contender", "daily spread: seconds / peak MB", "filter: seconds"], [
        [label, seconds_and_peak(results["spread"], label), figure(filtered.get(label))] for label in results["spread"]])


@table
def python_on_cluster(results: Results) -> str:
    found = {words: medians(results["python_tasks"], "ms", name) for name, (words, _) in python_tasks.JOBS.items()}
    return markdown_table(["job", *python_tasks.CALLS],
                          [[words, *figures(times, python_tasks.CALLS)] for words, times in found.items()])


@table
def local_tasks(results: Results) -> str:
    columns = [medians(results[row], "ns_per_task", f"{scheduler} independent")
               for row, scheduler in (("tasks", "sync"), ("tasks", "threads"), ("processes", "processes"))]
    rows = [[label.split(",")[0], *(figure(column[label] / 1000) for column in columns)] for label in columns[0]]
    for label, name in (("TBB", "flow graph"), ("OpenMP", "task")):
        if ns := medians(results["tasks"], "ns_per_task", f"{name} independent").get(label):
            rows.append([f"{label} {name}", "", figure(ns / 1000), ""])
    return markdown_table(["contender", "sync", "threads", "processes"], rows)


@table
def python_calls(results: Results) -> str:
    turns, labels = results["python"], ("cdask", "Dask")
    return markdown_table(["call", *labels], [[line["name"], *figures(medians(turns, "us", line["name"]), labels)]
                                              for line in turns["cdask"][0]])


@table
def collections(results: Results) -> str:
    turns, labels = results["collections"], ("cdask", "Dask")
    return markdown_table(["job", *labels], [[line["name"], *figures(medians(turns, "seconds", line["name"]), labels)]
                                             for line in turns["cdask"][0]])


@table
def cluster_tasks(results: Results) -> str:
    columns = [medians(results["cluster"], "us_per_task", shape) for shape in cluster.SHAPES]
    return markdown_table(["contender", *cluster.SHAPES.values()],
                          [[label, *(figure(column.get(label)) for column in columns)] for label in results["cluster"]])


@table
def transfer(results: Results) -> str:
    return markdown_table(["contender", "MB/s"],
                          [[label, figure(speed)] for label, speed in medians(results["transfer"], "mb_per_s").items()])


@table
def clusters_beside_threads(results: Results) -> str:
    turns = results["local_cluster"]
    found = {label: geometric_mean(medians(turns, "seconds", name)[label] for name in results["tpch"]) for label in turns}
    return markdown_table(["cdask on", "time, relative to threads"],
                          [[label, f"{found[label] / found['threads']:.2f}"] for label in shuffles.CLUSTERS])


@table
def small_workers(results: Results) -> str:
    turns, rows = results["small_workers"], []
    for name in results["tpch"]:
        dask, is_stopped = shuffles.dask_seconds(turns, name)
        own = shuffles.median_of(turns, "cdask", name, "seconds")
        rows.append([name[1:], figure(own) or "fails", "> " * is_stopped + (figure(dask) or "fails")])
    spilled = sum(shuffles.median_of(turns, "cdask", name, "spilled_mb") or 0 for name in results["tpch"])
    return markdown_table(["query", "cdask", "Dask"], [*rows, ["MB spilled in all", f"{spilled:,.0f}", ""]])


@table
def simulated(results: Results) -> str:
    found = results["simulated"]
    names = ("tasks", "scheduler's seconds, with its messages", "scheduler's longest step, us", "scheduler's memory, MB",
             "GB that a worker receives")
    return markdown_table(["", *found], [[name, *(one[name] for one in found.values())] for name in names])


@table
def simulated_network(results: Results) -> str:
    return markdown_table(["job", *JOB_FIGURES], results["simulated_network"])


@table
def network(results: Results) -> str:
    found = results["network"]
    labels = [f"{engine}, {nworkers}" for engine, nworkers, jobs in CLUSTERS if jobs == JOBS]
    return markdown_table(["job", *labels], [
        [job, *("{sent_mb:,.0f} / {cpu_seconds:.1f}".format_map(found[label][job]) for label in labels)] for job in JOBS])


@table
def network_targets(results: Results) -> str:
    """Without the first rows, which compare the bytes of each job and so repeat the table `network`."""
    return markdown_table(["", "share"], [row[:2] for row in target_rows(results["network"])[len(JOBS):]])


def filled(page: str, results: Results, names: Iterable[str]) -> str:
    return re.sub(rf"(<!-- bench: ({'|'.join(names)}) -->\n).*?(<!-- end -->)",
                  lambda match: f"{match[1]}\n{TABLES[match[2]](results)}\n\n{match[3]}", page, flags=re.DOTALL)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("results", type=Path, nargs="?", default=RESULTS, help="default: %(default)s")
    parser.add_argument("--tables", nargs="+", choices=TABLES, default=list(TABLES), metavar="NAME", help="default: all")
    path, names = (settings := parser.parse_args()).results, settings.tables
    if not path.exists():
        sys.exit(f"{path} is missing: run `make bench` first")
    try:
        pages = {page: filled(page.read_text(), json.loads(path.read_text()), names) for page in PAGES}
    except KeyError as missing:
        sys.exit(f"{path} has no result for {missing}: run the whole `make bench`, or choose with --tables")
    for page, text in pages.items():
        page.write_text(text)


if __name__ == "__main__":
    main()
