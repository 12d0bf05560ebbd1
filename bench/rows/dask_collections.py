"""Dask's arrays and bags, and xarray, on cdask's schedulers and on Dask's."""
import os
from typing import Any

from contenders import ROOT, medians, script, take_turns
from tables import print_table

NCHUNKS = 100_000
LEAST_RATIO = 5  # of the times in the scheduler
WORKER_MB = 400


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


def measure_array_memory(settings: Any) -> tuple[dict[str, Any], bool]:
    os.environ["PYTHONPATH"] = str(ROOT / "python")
    turns = take_turns([script(label, "xarray", "array_memory", label.lower(), WORKER_MB) for label in ("cdask", "Dask")],
                       settings.rounds)
    rows, agree = [], True
    for name in dict.fromkeys(line["name"] for runs in turns.values() for lines in runs for line in lines):
        seconds, written, lost = (medians(turns, field, name) for field in ("seconds", "written_mb", "lost_workers"))
        agree = agree and len(set(medians(turns, "checksum", name).values())) == 1
        if len(seconds) == 2:
            is_met = round(written["cdask"]) <= round(written["Dask"]) and not lost["cdask"]
            rows.append([name, *(f"{seconds[label]:.1f} s" for label in ("cdask", "Dask")),
                         *(f"{written[label]:.0f} MB" for label in ("cdask", "Dask")), "yes" if is_met else "no"])
    print_table(f"Arrays of {8 * WORKER_MB} MB on two workers of {WORKER_MB} MB; the target is to write no more than Dask",
                ["job", "cdask", "Dask", "cdask writes", "Dask writes", "met"], rows)
    return {"array_memory": turns}, agree
