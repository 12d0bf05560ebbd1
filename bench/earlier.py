"""`--against COMMIT`: a build of an earlier commit takes turns with today's and the peers, on the same programs and data."""
from __future__ import annotations

import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from statistics import geometric_mean, median
from typing import Any, NamedTuple

from contenders import PEERS, PROGRAMS, ROOT, Contender, compile_package, note
from tables import print_table

BUILDS = ROOT / "build/bench-commits"
FIELDS = "seconds", "cpu_seconds", "ms", "us", "us_per_task", "ns_per_task", "metg_us", "mb_per_s", "peak_mb", "pipeline_mb"
Turns = dict[str, list[list[dict[str, Any]]]]


def output_of(*command: Any) -> str:
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(f"{done.stdout}{done.stderr}bench: --against needs a commit of this clone that builds")
    return done.stdout.strip()


def build(commit: str) -> Path:
    """Its tree. The scripts of the contenders are today's, and find cdask by their own path."""
    name = output_of("git", "rev-parse", "--short=8", "--verify", "--end-of-options", f"{commit}^{{commit}}")
    (tree := BUILDS / name).mkdir(parents=True, exist_ok=True)
    note(f"building {name}")
    output_of("git", "archive", "--output", tree / "tree.tar", name)
    output_of("tar", "--extract", "--file", tree / "tree.tar", "--directory", tree)
    output_of("cmake", "-S", tree, "--preset", "release")
    programs = [f"bench_{path.stem}" for path in tree.glob("bench/*.c")]
    output_of("ninja", "-C", tree / "build/release", "cdask_shared", "cdask", *programs)
    shutil.copytree(ROOT / "bench", tree / "bench", dirs_exist_ok=True, ignore=shutil.ignore_patterns("*.[ch]", "*.cpp", "*.txt"))
    if not (link := tree / "build/benchbox").is_symlink():
        link.symlink_to(ROOT / "build/benchbox")
    compile_package(tree)
    return tree


class Figure(NamedTuple):
    job: str
    field: str
    today: float
    earlier: float
    peers: dict[str, float]


def figures_by_job(turns: Turns, field: str) -> dict[str, dict[str, float]]:
    """The medians by label. A program that runs several engines names them in its lines."""
    found: dict[str, dict[str, list[float]]] = {}
    for label, runs in turns.items():
        for line in (line for lines in runs for line in lines if line.get(field)):
            found.setdefault(line.get("name", ""), {}).setdefault(line.get("engine", label), []).append(line[field])
    return {job: {label: median(values) for label, values in some.items()} for job, some in found.items()}


class Comparison:
    """Gives each of cdask's contenders a twin in `tree`. The rows do not see the twins."""

    def __init__(self, tree: Path) -> None:
        self.tree = tree
        self.figures: list[Figure] = []

    def twin_of(self, own: Contender) -> Contender:
        command = [self.tree / word.relative_to(ROOT) if isinstance(word, Path) and word.parent in (PEERS, PROGRAMS) else word
                   for word in own.command]
        variables = {"PYTHONPATH": str(self.tree / "python"), "CDASK_LIBRARY": str(self.tree / "build/release/lib/libcdask.so")}
        return own._replace(label=f"{own.label} at {self.tree.name}", command=command, variables=variables)

    def with_twins(self, contenders: Sequence[Contender]) -> list[Contender]:
        """A twin runs first, so that the answer that is left in a file, and checked, is today's."""
        return [one for given in contenders for one in ([self.twin_of(given), given] if given.is_own else [given])]

    def set_aside(self, contenders: Sequence[Contender], turns: Turns) -> None:
        """Moves the results of the twins from `turns` into the figures."""
        owns = {one.label: one for one in contenders if one.is_own}
        before = {label: turns.pop(self.twin_of(one).label, []) for label, one in owns.items()}
        for field in FIELDS:
            earlier = figures_by_job(before, field)
            for job, today in figures_by_job(turns, field).items():
                peers = {label: value for label, value in today.items() if label not in owns}
                for label in (label for label in owns if label in today and label in earlier.get(job, ())):
                    title = job or " ".join(str(word) for word in owns[label].command[1:] if not isinstance(word, Path))
                    self.figures.append(Figure(f"{label}: {title}", field, today[label], earlier[job][label], peers))

    def report(self, row: str) -> list[dict[str, Any]]:
        """Prints the figures since the last report, and returns them."""
        figures, self.figures = self.figures, []
        for field in FIELDS:
            if some := [one for one in figures if one.field == field]:
                peers = list(dict.fromkeys(label for one in some for label in one.peers))
                rows = [[one.job, f"{one.today / one.earlier:.2f}", f"{one.today:.4g}", f"{one.earlier:.4g}",
                         *(f"{one.peers[label]:.4g}" if label in one.peers else "" for label in peers)] for one in some]
                rows.append(["geometric mean", f"{geometric_mean(one.today / one.earlier for one in some):.2f}"])
                print_table(f"{row} against {self.tree.name}: {field}", ["job", "ratio", "today", self.tree.name, *peers], rows)
        return [one._asdict() for one in figures]
