#!/usr/bin/env python3
"""Measures cdask beside its peers and prints tables in Markdown. manual.py puts the results into the docs.

Every number is a median over rounds in which the contenders take turns. Only ratios within one run mean something.
A peer that is missing is left out with a line.

Run it by the Python of build/venv, as `make bench` does: the peers live there.
"""
import argparse
import datetime
import json
import os
import platform
import subprocess
import sys
from pathlib import Path

import contenders
import earlier
from contenders import PROGRAMS, RESULTS, ROOT, note
from rows import (analysis, array_graphs, arrays, cluster, core, dask_collections, everyday, features, files, frames, functions,
                  growth, kernels, lakehouse, metg, nested, network, page, parallelism, parquet, pipelines, python_face,
                  python_tasks, queries, questions, remote, shuffles, simulated, sorting, tasks, tpcds)

# What measures which row: returns what it has found, and whether the contenders agree.
ROWS = {"spread": frames.measure_spread, "memory": frames.measure_spread, "persisted": frames.measure_persisted,
        "example": frames.measure_example, "filter": frames.measure_filter,
        "sorting": sorting.measure_sorting, "analysis": analysis.measure_analysis,
        "everyday": everyday.measure_everyday, "features": features.measure_features,
        "files": files.measure_files, "functions": functions.measure_functions,
        "parquet": parquet.measure_parquet, "questions": questions.measure_questions, "large": questions.measure_large,
        "kernels": kernels.measure_kernels, "nested": nested.measure_nested, "lakehouse": lakehouse.measure_lakehouse,
        "tpch": queries.measure_tpch, "tpch_types": queries.measure_tpch_types,
        "tpch_categories": queries.measure_tpch_categories, "accelerate": queries.measure_tpch_accelerated,
        "tpcds": tpcds.measure_tpcds, "page_views": queries.measure_page_views, "remote": remote.measure_remote,
        "parallelism": parallelism.measure_parallelism, "pipelines": pipelines.measure_pipelines,
        "tasks": tasks.measure_tasks, "processes": tasks.measure_processes, "python": python_face.measure_python,
        "python_tasks": python_tasks.measure_python_tasks,
        "cluster": cluster.measure_cluster, "page": page.measure_page, "programs": cluster.measure_programs,
        "transfer": cluster.measure_transfer, "metg": metg.measure_metg, "network": network.measure_network,
        "small_workers": shuffles.measure_small_workers, "local_cluster": shuffles.measure_local_cluster,
        "collections": dask_collections.measure_collections, "array_memory": dask_collections.measure_array_memory,
        "arrays": arrays.measure_arrays, "array_graphs": array_graphs.measure_array_graphs,
        "simulated": simulated.measure_simulated, "core": core.measure_core, "growth": growth.measure_growth}

# The rows of docs/performance.md and docs/reference/benchmarks.md.
DEFAULT_ROWS = ("example,spread,memory,filter,questions,kernels,functions,nested,tpch,tpch_types,page_views,lakehouse,remote,tasks,"
                "processes,python,python_tasks,cluster,transfer,small_workers,local_cluster,collections,simulated,parallelism,"
                "tpcds,accelerate,pipelines,network,arrays,array_graphs,features")
# Without --rounds. The mean over the queries of a suite evens out the noise of a single round.
ROUNDS, CONTENDER_SECONDS_MAX = 7, 8
ROUNDS_OF_SUITES = {"tpch": 3, "tpch_types": 1, "page_views": 1, "lakehouse": 5, "small_workers": 1, "local_cluster": 1,
                    "python_tasks": 3, "array_memory": 1, "parallelism": 1, "tpch_categories": 1, "accelerate": 1, "arrays": 1,
                    "pipelines": 1, "features": 3, "array_graphs": 1}


def machine():
    names = [line.split(":", 1)[1].strip() for line in Path("/proc/cpuinfo").read_text().splitlines()
             if line.startswith("model name")] if Path("/proc/cpuinfo").exists() else []
    return {"cpu": names[0] if names else platform.processor(),
            "cores": len(os.sched_getaffinity(0)), "system": platform.platform(terse=True)}


def measured_commit() -> str:
    """Empty outside a git clone."""
    command = "git describe --always --abbrev=8 --dirty"
    return subprocess.run(command, shell=True, cwd=ROOT, capture_output=True, text=True, check=False).stdout.strip()


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rows", metavar="ROW,...", default=DEFAULT_ROWS,
                        help=f"which tables, of {', '.join(ROWS)} or all (default: %(default)s)")
    parser.add_argument("--rounds", type=int,
                        help=f"default: up to {ROUNDS}, until a contender has taken {CONTENDER_SECONDS_MAX} seconds")
    parser.add_argument("--threads", type=int, default=len(os.sched_getaffinity(0)),
                        help="for every contender (default: all cores)")
    parser.add_argument("--table-rows", type=int, default=6_000_000, metavar="N",
                        help="of the tables in memory that are sorted and analysed (default: %(default)s)")
    parser.add_argument("--questions", default="1,2,3,4,5,6,7,8,9", metavar="N,...",
                        help='which of the questions about groups the row "large" asks (default: %(default)s)')
    parser.add_argument("--scale", type=float, default=10,
                        help='the scale factor of "tpch", and the millions of rows of "page_views" (default: %(default)s)')
    parser.add_argument("--tpcds-scales", default="1", metavar="N,...", help='of "tpcds" (default: %(default)s)')
    parser.add_argument("--queries", metavar="NAME,...",
                        help='only these of "tpch", "page_views" and "parallelism", such as q1,q6, or of "tpcds", such as 14a')
    parser.add_argument("--against", metavar="COMMIT", help="also build and measure this commit, and print both beside the peers")
    parser.add_argument("--json", type=Path, metavar="FILE", default=RESULTS,
                        help="every single run, for other tools (default: %(default)s)")
    settings = parser.parse_args()
    settings.rows = [*ROWS] if settings.rows == "all" else settings.rows.split(",")
    unknown = set(settings.rows) - set(ROWS)
    if unknown:
        parser.error(f"--rows: no such row: {', '.join(sorted(unknown))} (there are {', '.join(ROWS)})")
    if (settings.rounds is not None and settings.rounds < 1) or settings.threads < 1:
        parser.error("--rounds and --threads must be at least 1")
    if settings.scale <= 0:
        parser.error("--scale must be positive")
    return settings


def main():
    settings = parse_arguments()
    if not (PROGRAMS / "cdask").exists():
        sys.exit(f"bench: {PROGRAMS.relative_to(ROOT)}/cdask is missing: run `make build` first")
    about = machine()
    print(f"{about['cpu']}, {about['cores']} cores, {about['system']}; {settings.threads} threads.")
    load = os.getloadavg()[0]
    if load > 0.5:
        note(f"the machine is busy (load {load:.1f}); compare ratios only")
    results = {"machine": about, "commit": measured_commit(), "date": str(datetime.date.today()), "rounds": settings.rounds}
    all_ok = True
    contenders.compile_package(ROOT)
    if settings.against:
        contenders.comparison = earlier.Comparison(earlier.build(settings.against))
    if settings.rounds is None:
        contenders.seconds_max = CONTENDER_SECONDS_MAX
    for measure, row in {ROWS[row]: row for row in ROWS if row in settings.rows}.items():
        rounds = settings.rounds or ROUNDS_OF_SUITES.get(row, ROUNDS)
        found, ok = measure(argparse.Namespace(**{**vars(settings), "rounds": rounds}))
        results.update(found)
        if settings.against:
            results.setdefault("against", {"commit": settings.against})[row] = contenders.comparison.report(row)
        all_ok = all_ok and ok
        settings.json.write_text(json.dumps(results, indent=1) + "\n")
    return 0 if all_ok else 1


if __name__ == "__main__":
    sys.exit(main())
