"""The result of a step, and the helpers that all steps use."""
from __future__ import annotations

import subprocess
import sys
import threading
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from layers import ROOT

BUILD = ROOT / "build"
RESULTS = BUILD / "check"
PYTHON = BUILD / "venv/bin/python"


class Skip(NamedTuple):
    test: str
    reason: str


class Outcome(NamedTuple):
    passed: int = 0
    failed: int = 0
    output: str = ""  # of failures that have not been printed yet
    skipped: Sequence[Skip] = ()
    left_out: int = 0  # cases that are not in this sample or turn


Part = Callable[[], Outcome]
_printing = threading.Lock()


def say(text: str) -> None:
    """Prints at once, and in one piece."""
    with _printing:
        sys.stdout.write(text.rstrip() + "\n")
        sys.stdout.flush()


def run(*command: object, timeout: float = 1800, **options: Any) -> tuple[bool, str]:
    """Runs a command from the root of the tree. Returns whether it succeeded, and its output."""
    try:
        result = subprocess.run([str(word) for word in command], cwd=ROOT, timeout=timeout, text=True, errors="replace",
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, **options)
    except (OSError, subprocess.TimeoutExpired) as problem:
        return False, f"{problem}\n"
    return result.returncode == 0, result.stdout


def files(*patterns: str) -> list[Path]:
    return sorted(path for pattern in patterns for path in ROOT.glob(pattern))


def one_test(ok: bool, output: str) -> Outcome:
    return Outcome(passed=1) if ok else Outcome(failed=1, output=output)


def verdict(complaints: Iterable[str]) -> Outcome:
    """A static check is one test, however many files it reads. Empty complaints are none."""
    output = "\n".join(filter(None, complaints))
    return one_test(not output, output)


def total(outcomes: Iterable[Outcome]) -> Outcome:
    found = list(outcomes)
    return Outcome(sum(one.passed for one in found), sum(one.failed for one in found),
                   "".join(one.output for one in found if one.failed), [skip for one in found for skip in one.skipped],
                   sum(one.left_out for one in found))
