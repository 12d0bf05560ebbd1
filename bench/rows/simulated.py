"""TPC-H's largest join, a broadcast and a lost worker on large clusters, in the simulator."""
from __future__ import annotations

import functools
import re
import subprocess
from argparse import Namespace
from typing import Any

from contenders import PROGRAMS, note
from tables import print_table

CLUSTERS = {"1 TB on 100 workers": (1_000, 100), "10 TB on 1,000 workers": (10_000, 1_000)}
# The figure is the pattern's group, in the simulator's report.
FIGURES = {"tasks": r"\((\d+) tasks",
           "scheduler's seconds, with its messages": r"([\d.]+) s of the scheduler's time",
           "scheduler's longest step, us": r"slowest (\d+) us",
           "scheduler's memory, MB": r"tasks, ([\d.]+) MB",
           "peers that a worker fetches from": r"(\d+) \(\d+\) peers",
           "requests by a worker": r"(\d+) \(\d+\) requests",
           "GB that a worker receives": r"([\d.]+) \([\d.]+\) GB received",
           "GB that a worker sends, at most": r"\(([\d.]+)\) GB sent"}
# Like the jobs of the row "network", on 1,000 workers.
JOBS = {"join of 10 TB": "--shape tpch-join --scale 10000",
        "broadcast of 24 MB": "--shape broadcast --tasks 20001 --nbytes 24e6 --task 1",
        "sort of 2 TB, a worker lost after 14,000 writes":
            "--shape written-sort --tasks 60002 --nbytes 1e8 --task 1 --loss-after 14000"}
JOB_FIGURES = {"tasks run": r"(\d+) tasks run", "writes repeated": r"(\d+) writes repeated", "GB sent": r"([\d.]+) GB in all",
               "busiest sender, %": r"([\d.]+) % by the busiest", "scheduler's seconds": r"([\d.]+) s of the scheduler's time"}


@functools.cache
def run_simulator(job: str, nworkers: int) -> subprocess.CompletedProcess[str]:
    command = f"{job} --workers {nworkers} --threads 8 --bandwidth 1.25e9 --measure".split()
    return subprocess.run([PROGRAMS / "cdask-sim", *command], capture_output=True, text=True)


def simulate(job: str, nworkers: int, patterns: dict[str, str]) -> dict[str, str] | None:
    done = run_simulator(job, nworkers)
    found = {name: match[1] for name, pattern in patterns.items() if (match := re.search(pattern, done.stdout))}
    if done.returncode or len(found) < len(patterns):
        note(f"the simulator failed: {done.stdout}{done.stderr}")
        return None
    return {name: text if "." in text else f"{int(text):,}" for name, text in found.items()}


def measure_simulated(_: Namespace) -> tuple[dict[str, Any], bool]:
    """What the row "simulated" prints."""
    found = {name: figures for name, (scale, nworkers) in CLUSTERS.items()
             if (figures := simulate(f"--shape tpch-join --scale {scale}", nworkers, FIGURES))}
    print_table("Simulated: TPC-H's largest join", ["", *found],
                [[figure, *(figures[figure] for figures in found.values())] for figure in FIGURES])
    jobs = [[name, *figures.values()] for name, job in JOBS.items() if (figures := simulate(job, 1_000, JOB_FIGURES))]
    print_table("Simulated: the network of 1,000 workers", ["job", *JOB_FIGURES], jobs)
    return {"simulated": found, "simulated_network": jobs}, len(found) == len(CLUSTERS) and len(jobs) == len(JOBS)
