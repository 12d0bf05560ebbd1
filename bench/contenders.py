"""Who is measured beside whom, and how: they take turns, so that what else the machine does meets all of them."""
import functools
import importlib.util
import json
import math
import os
import subprocess
import sys
import time
from collections import namedtuple
from collections.abc import Callable, Sequence
from pathlib import Path
from statistics import median
from typing import Any

ROOT = Path(__file__).resolve().parent.parent
PROGRAMS = ROOT / "build" / "release" / "bin"
PEERS = ROOT / "bench" / "peers"
RESULTS = ROOT / "build" / "bench.json"

# A contender that has taken so many seconds in all gets no further round.
seconds_max = math.inf
comparison: Any = None  # with an earlier commit (earlier.py)

# The label, and the command, whose last words are ours to add. `module`: what a peer in Python imports.
# `is_own`: it runs cdask, as all do that are labelled so. `variables` are added to its environment.
Contender = namedtuple("Contender", "label command module is_own variables", defaults=(None, False, {}))


def program(label, name, *words):
    return Contender(label, [PROGRAMS / f"bench_{name}", *words], is_own=label.startswith("cdask"))


def script(label, module, name, *words, is_own=False):
    return Contender(label, [sys.executable, PEERS / f"{name}.py", *words], module, is_own or label.startswith("cdask"))


def under_run(contender: Contender) -> Contender:
    """A script with Dask's imports, under `cdask run`."""
    python, *words = contender.command
    variables = {"PYTHONPATH": str(ROOT / "python"), "CDASK_LIBRARY": str(ROOT / "build/release/lib/libcdask.so")}
    return contender._replace(command=[python, "-m", "cdask", "run", *words], is_own=True, variables=variables)


def compile_package(tree: Path) -> None:
    """Under PYTHONDONTWRITEBYTECODE, each timed process would compile what it imports. tools/bootstrap.sh compiles the peers."""
    subprocess.run([sys.executable, "-m", "compileall", "-q", tree / "python/cdask"], check=True)


def is_there(contender):
    if contender.module:
        found, what = importlib.util.find_spec(contender.module), f"no Python module {contender.module}"
    else:
        found, what = contender.command[0].exists(), f"no {contender.command[0].relative_to(ROOT)}"
    if not found:
        note(f"left out: {contender.label} ({what})")
    return bool(found)


def note(text):
    print(f"bench: {text}", file=sys.stderr, flush=True)


def run(contender):
    """One run: the objects it printed, one a line. None if it failed."""
    command = [str(word) for word in contender.command]
    result = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, env=os.environ | contender.variables)
    if result.returncode != 0:
        note(f"{contender.label} failed: {' '.join(command)}\n{result.stderr.strip()}")
        return None
    return [json.loads(line) for line in result.stdout.splitlines()]


def compared(measure: Callable[..., Any]) -> Callable[..., Any]:
    """Lets the earlier commit take part in a function from contenders to their turns."""
    @functools.wraps(measure)
    def with_twins(contenders: Sequence[Contender], *args: Any) -> Any:
        if comparison is None:
            return measure(contenders, *args)
        turns = measure(comparison.with_twins(contenders), *args)
        comparison.set_aside(contenders, turns)
        return turns
    return with_twins


@compared
def take_turns(contenders, rounds):
    """{label: one list of objects a round} of those that are there and do not fail."""
    contenders = [contender for contender in contenders if is_there(contender)]
    taken = {contender.label: [] for contender in contenders}
    spent = dict.fromkeys(taken, 0.0)
    for turn in range(rounds):
        for contender in contenders:
            if contender.label in taken and spent[contender.label] < seconds_max:
                note(f"round {turn + 1}/{rounds}: {contender.label}")
                start = time.monotonic()
                lines = run(contender)
                spent[contender.label] += time.monotonic() - start
                if lines is None:
                    del taken[contender.label]
                else:
                    taken[contender.label].append(lines)
    return taken


def medians(turns, field, name=None):
    """{label: median of `field`} in the lines called `name`."""
    values = {label: [line[field] for lines in runs for line in lines
                      if line.get("name") == name and field in line]
              for label, runs in turns.items()}
    return {label: median(of) for label, of in values.items() if of}


def with_version(turns, label):
    version = next((line["version"] for lines in turns[label] for line in lines
                    if "version" in line), None)
    name, space, detail = label.partition(" ")
    return f"{name.rstrip(',')} {version}{',' * name.endswith(',')}{space}{detail}" if version else label
