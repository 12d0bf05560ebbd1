"""Single kernels that the suites weigh little: on one table in memory."""
from __future__ import annotations

from argparse import Namespace
from pathlib import Path
from typing import Any

import numpy as np
import pyarrow as pa
import pyarrow.parquet as pq
from contenders import medians, script, take_turns
from data import DATA
from page_views.dataset import joined, scrambled, skewed, word
from questions_data import ROW_GROUP
from tables import print_table

from .frames import check_agreement
from .questions import NROWS, PEERS

WORDS = {"unique_groups": "top 10 of nearly unique groups by two integers",
         "first_by_time": "first 10 by time, after a string filter",
         "first_by_string": "first 10 by a string, after a string filter", "nunique": "`nunique` with three aggregates",
         "many_sums": "90 sums over one column", "medians": "median, std of 10,000 groups",
         "left_join": "left join with 10,000 rows"}
NSITES = 10_000


def make_tables(nrows: int) -> dict[str, pa.Table]:
    """Visits, and nine in ten of their sites."""
    random = np.random.default_rng(7)
    users, phrases = skewed(random, nrows, nrows // 5, 2), np.arange(nrows // 20)
    strings = pa.concat_arrays([pa.array([""]), joined(word(phrases, 27), " ", word(phrases, 28), " ", phrases)])
    sites = random.permutation(NSITES * 11 // 10)[:NSITES]
    return {
        "visits": pa.table({
            "visit": scrambled(random.integers(0, 50 * nrows, nrows), 63), "user": scrambled(users, 63),
            "ip": scrambled(users // 2, 31).astype(np.int32), "region": (scrambled(users, 16) ** 3 >> 36).astype(np.int32),
            "site": random.integers(0, NSITES, nrows), "time": random.permutation(nrows).astype("datetime64[s]"),
            "phrase": strings.take((1 + skewed(random, nrows, len(phrases), 3)) * (random.random(nrows) < 0.15)),
            "width": 800 + 160 * random.integers(0, 12, nrows), "seconds": random.uniform(0, 100, nrows).round(6)}),
        "sites": pa.table({"site": sites, "owner": sites % 10, "name": joined("id", sites), "topic": joined("id", sites % 10),
                           "rating": random.uniform(0, 100, NSITES).round(6)})}


def make_visits(nrows: int) -> Path:
    """The folder with both tables as Parquet files, which are made once."""
    folder = DATA / f"kernels-{nrows}"
    if not (folder / "sites.parquet").exists():
        folder.mkdir(parents=True, exist_ok=True)
        for name, table in make_tables(nrows).items():
            pq.write_table(table, folder / f"{name}.parquet", row_group_size=ROW_GROUP)
    return folder


def measure_kernels(settings: Namespace) -> tuple[dict[str, Any], bool]:
    """What the row "kernels" prints: seconds, and processor seconds of all threads."""
    folder, rows, ok = make_visits(NROWS), [], True
    turns = take_turns([script(label, module, "table_kernels", label.lower(), folder, settings.threads)
                        for label, module in PEERS.items()], settings.rounds)
    for name, what in WORDS.items():
        seconds, cpu = (medians(turns, field, name) for field in ("seconds", "cpu_seconds"))
        rows.append([what, *(f"{seconds[label]:.3f} / {cpu[label]:.3f}" if label in seconds else "-" for label in PEERS)])
        ok = check_agreement({label: [[line for line in lines if line["name"] == name] for lines in runs]
                              for label, runs in turns.items()}) and ok
    print_table(f"kernels on {NROWS:,} rows, seconds / processor seconds", ["", *PEERS], rows)
    return {"kernels": turns}, ok
