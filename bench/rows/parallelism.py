"""A modelled upper bound of the speedup on more cores than the machine has."""
from __future__ import annotations

import re
from argparse import Namespace
from statistics import geometric_mean
from typing import Any

import tpch.dataset
from contenders import medians, script, take_turns
from data import DATA
from tables import print_table

from .queries import fill_page_cache

LABELS = {"8 threads": 8, "64 threads": 64}
SCALE_MAX = 3


def speedups(turns: Any) -> dict[str, list[float]]:
    """By case, one for each label."""
    return {line["name"]: list(medians(turns, "speedup", line["name"]).values()) for line in next(iter(turns.values()))[0]}


def summary(turns: Any) -> list[list[str]]:
    """The queries of TPC-H as their mean and their worst, and the other cases."""
    found = speedups(turns)
    queries = list(zip(*(found.pop(name) for name in list(found) if re.fullmatch(r"q\d+", name)), strict=True))
    means = {"TPC-H, geometric mean": map(geometric_mean, queries), "TPC-H, worst query": map(min, queries)} if queries else {}
    return [[name, *(f"{value:.1f}" for value in values)] for name, values in {**means, **found}.items()]


def measure_parallelism(settings: Namespace) -> tuple[dict[str, Any], bool]:
    """What the row "parallelism" prints."""
    scale = min(settings.scale, SCALE_MAX)
    folder = tpch.dataset.generate(DATA / f"tpch-{scale:g}", scale)
    fill_page_cache(folder)
    names = settings.queries.split(",") if settings.queries else []
    turns = take_turns([script(label, "pandas", "parallelism", folder, scale, count, *names) for label, count in LABELS.items()],
                       settings.rounds)
    if len(turns) < len(LABELS):
        return {}, False
    title = f"Modelled upper bound of the speedup over one thread, scale {scale:g}"
    print_table(title, ["case", *LABELS], [[name, *(f"{one:.1f}" for one in found)] for name, found in speedups(turns).items()])
    print_table(f"{title}: summary", ["case", *LABELS], summary(turns))
    return {"parallelism": turns}, True
