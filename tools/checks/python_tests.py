"""Runs pytest on batches of files, and prints each failure as it happens."""
from __future__ import annotations

import contextlib
import itertools
import json
import os
import re
import subprocess
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import NamedTuple

import environments
import interpreters
from layers import ROOT

from .outcome import BUILD, PYTHON, RESULTS, Outcome, Part, Skip, files, say
from .topics import NTURNS, OF_THE_CHECKOUT, WITHOUT_TURNS

TEST_SECONDS = 300  # a test that takes longer hangs: it fails by name, and the others go on
SILENT_SECONDS = 3 * TEST_SECONDS  # pytest itself hangs if no test begins or ends for so long
EVENT = "\x1e"  # begins the lines of tests/plugins/events.py
TESTS_FAILED, NO_TESTS = 1, 5  # exit statuses of pytest
UNUSED_PLUGINS = "-p", "no:zarr", "-p", "no:typeguard"  # they come with other packages, and take half a second to import
USERS_SETTINGS = re.compile(r"DASK_.*|CDASK_(SCHEDULER.*|LIBRARY|PYTHON|MEMORY_BUDGET|NUM_WORKERS|SPILL_FOLDER|.*__.*)"
                            r"|CONDA_PREFIX|VIRTUAL_ENV|PYTEST_ADDOPTS|(?i:.*_proxy)")

# A process of pytest has tests from below one of these folders, whose conftest.py is its own.
FOLDERS = {
    "pandas as the oracle": "python/tests/differential",
    "differential": "tests/differential",
    "black box": "tests/black",
    "Python face": "python/tests",
}
# Files that take long have a process each. Others share one with their neighbours, since starting it costs seconds.
LONG = {"test_accelerate_random_rules", "test_collections", "test_distributed", "test_distributed_parity", "test_docs",
        "test_memory", "test_process", "test_python_cluster"}
NEIGHBOURS = 10


class Setting(NamedTuple):
    """Where tests run, if not in the tree on the release build."""

    name: str
    env: Mapping[str, str]
    python: Path = PYTHON


TREE = Setting("tree", {})


def environment_of_tests() -> dict[str, str]:
    """Without the user's settings, which could deselect tests, or send them to a real cluster or through a proxy."""
    home = RESULTS / "home"
    home.mkdir(exist_ok=True)
    return {name: value for name, value in os.environ.items() if not USERS_SETTINGS.fullmatch(name)} | {
        "HOME": str(home), "DASK_ROOT_CONFIG": str(home), "CDASK_BUILD": str(BUILD / "release"),
        # For many threads on few cores, and as in tests/black/conftest.py: libraries read these when they are imported.
        "OPENBLAS_NUM_THREADS": "1", "DASK_DISTRIBUTED__CLIENT__SCHEDULER_INFO_INTERVAL": "1h"}


def files_of(folder: str) -> list[Path]:
    """The test files below one of FOLDERS, but for those of another step."""
    inner = [ROOT / other for other in FOLDERS.values() if other.startswith(f"{folder}/")]
    found = files(f"{folder}/**/test_*.py", f"{folder}/**/test_*.sh")
    return [path for path in found if not any(map(path.is_relative_to, inner))]


def conftest_of(path: Path) -> Path:
    return next(conftest for folder in path.parents if (conftest := folder / "conftest.py").exists())


def batches(paths: Sequence[Path], neighbours: int = NEIGHBOURS) -> list[list[Path]]:
    """The files for each process; the long ones come first."""
    rest = sorted((path for path in paths if path.stem not in LONG), key=conftest_of)
    folders = (list(group) for _, group in itertools.groupby(rest, conftest_of))
    return [*([path] for path in paths if path.stem in LONG),
            *(folder[i:i + neighbours] for folder in folders for i in range(0, len(folder), neighbours))]


def follow(lines: Iterable[str], wait: Callable[[], int]) -> tuple[Outcome, Counter[str]]:
    """Reads the output of pytest to its end. Returns the outcome, and the seconds of each test."""
    counts: Counter[str] = Counter()
    durations: Counter[str] = Counter()
    skipped, other, test = [], "", "its start"
    for line in lines:
        if not line.startswith(EVENT):
            other += line if line.strip(".sFE\n") else ""
            continue
        test, outcome, text, seconds = json.loads(line[1:])
        counts[outcome] += 1
        if seconds:
            durations[test] += seconds
        if outcome == "failed":
            say(f"FAILED {test}\n{text}")
        elif outcome == "skipped":
            skipped.append(Skip(test, text))
    status = wait()
    is_broken = not counts["finished"] or status not in ((TESTS_FAILED,) if counts["failed"] else (0, NO_TESTS))
    output = f"pytest ended with status {status} at {test}:\n{other}" if is_broken else ""
    return Outcome(counts["passed"], counts["failed"] + is_broken, output, skipped, counts["left out"]), durations


@contextlib.contextmanager
def watchdog(lines: Iterable[str], kill: Callable[[], None]) -> Iterator[Iterator[str]]:
    """Gives the lines of pytest, and kills it after SILENT_SECONDS without an event. A batch that advances may take any time."""
    deadline, has_ended = time.monotonic() + SILENT_SECONDS, threading.Event()

    def watched() -> Iterator[str]:
        nonlocal deadline
        for line in lines:
            if line.startswith(EVENT):
                deadline = time.monotonic() + SILENT_SECONDS
            yield line

    def watch() -> None:
        while (now := time.monotonic()) < deadline:
            if has_ended.wait(deadline - now):
                return
        say(f"Killing a pytest that has reported nothing for {SILENT_SECONDS} seconds.")
        kill()

    threading.Thread(target=watch).start()
    try:
        yield watched()
    finally:
        has_ended.set()


def run_pytest(tests: Sequence[Path], *options: str, setting: Setting = TREE) -> Outcome:
    env, python = {**environment_of_tests(), **setting.env}, setting.python
    words = [str(python), "-m", "pytest", "-q", "-p", "no:cacheprovider", "-p", "events", "--continue-on-collection-errors",
             "--no-summary", "--tb=short", f"--timeout={TEST_SECONDS}", *UNUSED_PLUGINS, *options, *map(str, tests)]
    process = setting is TREE and interpreters.start(*words, cwd=ROOT, env=env) or subprocess.Popen(
        words, cwd=ROOT, env=env, text=True, errors="replace", stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT)
    assert process.stdout
    with watchdog(process.stdout, process.kill) as lines:
        outcome, durations = follow(lines, process.wait)
    with open(RESULTS / f"seconds-{setting.name}.txt", "a") as record:
        record.write("".join(f"{seconds:.2f} {test}\n" for test, seconds in durations.items()))
    return outcome


def tests_of_the_tree(*options: str) -> dict[str, list[Part]]:
    return {name: [partial(run_pytest, batch, *options) for batch in batches(files_of(folder))]
            for name, folder in FOLDERS.items()}


def build_wheel() -> Outcome:
    environments.wheel()
    return Outcome(passed=1)


def install_wheel(*names: str) -> Outcome:
    """Long before its tests, whose lanes would all wait for it."""
    for name in names:
        environments.python_of(name)
    return Outcome(passed=len(names))


def run_on_wheel(environment: str, tests: Sequence[Path], *options: str) -> Outcome:
    setting = Setting(environment, {"CDASK_TEST_INSTALLED": "1"}, environments.python_of(environment))
    return run_pytest(tests, *options, setting=setting)


def tests_of_the_wheel(environment: str, *options: str, turn: int | None = None) -> list[Part]:
    """In a turn, only an eighth of the batches, and the files that take no turns."""
    paths = [path for folder in FOLDERS.values() if folder.startswith("python/")
             for path in files_of(folder) if path.stem not in OF_THE_CHECKOUT]
    in_turn = batches([path for path in paths if path not in WITHOUT_TURNS], neighbours=40)
    chosen = in_turn if turn is None else in_turn[turn % NTURNS::NTURNS]
    return [partial(run_on_wheel, environment, batch, *options)
            for batch in [*chosen, [path for path in paths if path in WITHOUT_TURNS]]]
