"""Dask's arrays and bags, and xarray, on cdask's local schedulers and on Dask's."""
import os
from typing import Any

from contenders import ROOT, medians, script, take_turns
from tables import print_table

NCHUNKS = 100_000
LEAST_RATIO = 5  # of the times in the scheduler


def measure_collections(settings: Any) -> tuple[dict[str, Any], bool]:
    os.environ["PYTHONPATH"] = str(ROOT / "python")
    turns = take_turns([script(label, "xarray", "dask_collections", label.lower(), NCHUNKS, settings.threads)
                        for label in ("cdask", "Dask")], settings.rounds)
    rows, agree = [], True
    for name in dict.fromkeys(line["name"] for runs in turns.values() for lines in runs for line in lines):
        whole, own = medians(turns, "seconds", name), medians(turns, "scheduler_seconds", name)
        agree = agree and len(set(medians(turns, "checksum", name).values())) == 1
        if len(whole) == 2:
            is_met = whole["cdask"] <= whole["Dask"] and LEAST_RATIO * own["cdask"] <= own["Dask"]
            rows.append([name, *(f"{times[label]:.2f} s" for times in (whole, own) for label in ("cdask", "Dask")),
                         "yes" if is_met else "no"])
    print_table(f"Dask's collections; the target is never slower, with {LEAST_RATIO} times less time in the scheduler",
                ["job", "cdask", "Dask", "cdask's scheduler", "Dask's scheduler", "met"], rows)
    return {"collections": turns}, agree
