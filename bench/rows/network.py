"""What clusters of 4 to 32 hosts send over their network, beside Dask's."""
from __future__ import annotations

from argparse import Namespace
from pathlib import Path
from typing import Any

from contenders import script, take_turns
from data import DATA
from tables import at_most, print_table

Found = dict[str, dict[str, dict[str, Any]]]  # by cluster and job
JOBS = ("written join", "aggregated join", "broadcast join", "written set_index", "written group-by")
LOSS = "written set_index, a worker lost"
CLUSTERS = (("dask", 4, JOBS), ("cdask", 4, JOBS), ("cdask", 16, JOBS), ("cdask", 32, JOBS), ("cdask", 8, (LOSS,)))
MEMORY_LIMIT = "1GB"
TABLES = {"a": (8_000_000, 128), "b": (8_000_000, 128), "s": (800_000, 1)}  # rows and files
HEADS = ["job", "cluster", "tasks", "MB sent", "busiest sender", "processor seconds", "descriptors of a worker"]


def prepare_data() -> Path:
    """Each table has a shuffled unique key, a small integer and two random floats."""
    import numpy as np
    import pandas as pd
    folder, random = DATA / "network", np.random.default_rng(0)
    if (folder / "complete").exists():
        return folder
    for name, (nrows, nfiles) in TABLES.items():
        (folder / name).mkdir(parents=True, exist_ok=True)
        for i, keys in enumerate(np.split(random.permutation(nrows), nfiles)):
            rows = pd.DataFrame({"k": keys, f"{name}_g": random.integers(0, 100, len(keys)),
                                 f"{name}_x": random.random(len(keys)), f"{name}_y": random.random(len(keys))})
            rows.to_parquet(folder / name / f"{i:03}.parquet", index=False, compression=None, use_dictionary=False)
    (folder / "complete").touch()
    return folder


def job_rows(found: Found) -> list[list[str]]:
    return [[job, label, f"{line['tasks']:,}", f"{line['sent_mb']:,.0f}", f"{line['busiest_share']:.0%}",
             f"{line['cpu_seconds']:.1f}", str(line["descriptors"])]
            for job in JOBS for label, lines in found.items() if (line := lines.get(job))]


def target_rows(found: Found) -> list[list[str]]:
    loss = found["cdask, 8"][LOSS]
    shares = {f"{job}: bytes, of Dask's": (found["cdask, 4"][job]["sent_mb"] / found["dask, 4"][job]["sent_mb"], 100)
              for job in JOBS}
    shares["broadcast to 32 workers: the busiest sender"] = found["cdask, 32"]["broadcast join"]["busiest_share"], 25
    shares["one of 8 workers lost: finished writes that are repeated"] = loss["repeated_writes"] / loss["finished_writes"], 25
    return [[name, f"{share:.0%}", *at_most(100 * share, most, "%")] for name, (share, most) in shares.items()]


def measure_network(_: Namespace) -> tuple[dict[str, Any], bool]:
    """What the row "network" prints. One round is enough for counts."""
    folder = prepare_data()
    turns = take_turns([script(f"{engine}, {nworkers}", "distributed", "network_jobs", engine, nworkers, MEMORY_LIMIT, folder,
                               ";".join(jobs)) for engine, nworkers, jobs in CLUSTERS], 1)
    found = {label: {line["name"]: line for line in runs[0]} for label, runs in turns.items()}
    print_table("Workers on hosts of their own", HEADS, job_rows(found))
    if len(found) == len(CLUSTERS):
        print_table("Network targets", ["", "measured", "target", "met"], target_rows(found))
    return {"network": found}, len(found) == len(CLUSTERS)
