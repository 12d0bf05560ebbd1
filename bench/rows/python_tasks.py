"""Python functions and Dask's arrays on a local cluster of two workers, beside Dask, Ray and a pool of processes."""
import os
import subprocess
from typing import Any

from contenders import PEERS, ROOT, Contender, medians, note, script, take_turns, with_version
from tables import at_least, print_table

# The words of each job, and how many times as fast as Dask it should be.
JOBS = {"map": ("`client.map` of trivial calls, each", 50), "graph": ("a delayed graph, each task", 50),
        "submit": ("`submit().result()`", 20), "argument": ("a 50 MB argument", 2), "scatter": ("50 MB scattered and used", 2),
        "result": ("a 50 MB result", 2), "transposed": ("`(x + x.T).mean()` in 400 chunks", 8),
        "rechunk": ("a rechunk of 128 MB in 32 chunks", 3)}
# Of a map or a graph. With 100,000 the peers would take minutes, and a call gets no cheaper for them.
CALLS = {"cdask": 100_000, "Dask": 2_000, "Ray": 2_000, "ProcessPoolExecutor": 10_000}
AHEAD_OF_ALL = ("map", "graph")

RAY_PYTHON = ROOT / "build" / "venv-ray" / "bin" / "python"
# Ray's processes accept work from whoever reaches them, so they get a network that has only loopback.
ISOLATED = ["unshare", "--map-root-user", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "-"]


def ray() -> list[Contender]:
    if subprocess.run(["env", *ISOLATED, RAY_PYTHON, "-c", "import ray"], capture_output=True).returncode:
        note("left out: Ray (it needs build/venv-ray, which `make bench` makes, and a network namespace)")
        return []
    return [Contender("Ray", [*ISOLATED, RAY_PYTHON, PEERS / "python_tasks.py", "ray", CALLS["Ray"]], "numpy")]


def measure_python_tasks(settings: Any) -> tuple[dict[str, Any], bool]:
    os.environ["PYTHONPATH"] = str(ROOT / "python")
    own, dask, pool = (script(label, "distributed", "python_tasks", side, CALLS[label])
                       for label, side in (("cdask", "cdask"), ("Dask", "dask"), ("ProcessPoolExecutor", "pool")))
    turns = take_turns([own, dask, *ray(), pool], settings.rounds)
    rows = []
    for name, (words, least) in JOBS.items():
        times = medians(turns, "ms", name)
        ratio = times["Dask"] / times["cdask"] if {"cdask", "Dask"} <= times.keys() else None
        target, met = at_least(ratio, least)
        if ratio and name in AHEAD_OF_ALL and min(times.values()) < times["cdask"]:
            met = "**no**"
        rows.append([words, *(f"{times[label]:.3f}" if label in times else "-" for label in turns),
                     f"{ratio:.1f}" if ratio else "-", target, met])
    print_table("Python functions and arrays on two workers, in ms",
                ["job", *(with_version(turns, label) for label in turns), "Dask / cdask", "target", "met"], rows)
    return {"python_tasks": turns}, "cdask" in turns
