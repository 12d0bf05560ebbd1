"""Everyday programs of xarray and arrays, on cdask's threads and on Dask's."""
import math
import os
from statistics import geometric_mean
from typing import Any

from contenders import ROOT, medians, script, take_turns
from data import DATA
from tables import print_table

CONTENDERS = {"cdask": "cdask", "Dask": "dask", "tuned Dask": "tuned"}
FIELDS = {"seconds": "{:.2f} s", "peak_mb": "{:.0f} MB"}


def measure_arrays(settings: Any) -> tuple[dict[str, Any], bool]:
    from array_data import generate  # which needs Zarr, unlike the other rows
    for size in ("small", "full"):
        generate(DATA / "arrays" / size, size == "small")
    os.environ["PYTHONPATH"] = str(ROOT / "python")
    turns = take_turns([script(label, "zarr", "array_programs", word, DATA / "arrays", settings.threads)
                        for label, word in CONTENDERS.items()], settings.rounds)
    if "cdask" not in turns:
        return {"arrays": turns}, False
    names = [line["name"] for line in turns["cdask"][0]]
    found = {field: {name: medians(turns, field, name) for name in names} for field in (*FIELDS, "checksum")}
    rows = [[name, *(form.format(found[field][name][label]) for field, form in FIELDS.items() for label in turns)]
            for name in names]
    rows.append(["cdask's share, geometric mean",
                 *(f"{geometric_mean(of['cdask'] / of[label] for of in found[field].values()):.2f}"
                   for field in FIELDS for label in turns)])
    print_table("xarray and arrays; the targets are 0.4 of Dask's time, 0.6 of its memory, and less time than with flox, numbagg "
                "and zarrs (tuned)", ["program", *turns, *(f"{label}'s peak" for label in turns)], rows)
    agree = all(math.isclose(one, of["cdask"], rel_tol=1e-4) for of in found["checksum"].values() for one in of.values())
    return {"arrays": turns}, agree
