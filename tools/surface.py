#!/usr/bin/env python3
"""Compares the public surface with the files in baseline/. Additions pass, anything else is a break.

    build/venv/bin/python tools/surface.py            # a step of `make check`
    build/venv/bin/python tools/surface.py --record   # `make baseline`: records additions, unless there is a break

docs/compatibility.md says what is promised.
"""
from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

import surface_c
import surface_entries
import surface_programs
import surface_python
from layers import ROOT

BUILD = ROOT / (os.environ.get("CDASK_BUILD") or "build/release")
LIBRARY = BUILD / "lib/libcdask.so"

# Takes the recorded text, "" if there is none. Returns the breaks and the text to record.
Part = Callable[[str], tuple[list[str], str]]


def compare_c(include: Path, library: Path, recorded: str) -> tuple[list[str], str]:
    today = surface_c.api_of(include, library)
    return surface_c.breaks(surface_c.read(recorded), today, include, library) if recorded else [], surface_c.written(today)


def compare_entries(find: Callable[[], surface_entries.Entries], rule: surface_entries.Rule,
                    recorded: str) -> tuple[list[str], str]:
    today = find()
    return surface_entries.breaks(surface_entries.read(recorded), today, rule), surface_entries.written(today)


PROGRAMS = {"cdask": [str(BUILD / "bin/cdask")], "python -m cdask": [sys.executable, "-m", "cdask"]}
PARTS: dict[str, Part] = {
    "c.h": partial(compare_c, ROOT / "include", LIBRARY),
    "python.txt": partial(compare_entries, surface_python.entries, surface_python.broken),
    "flags.txt": partial(compare_entries, partial(surface_programs.flags, PROGRAMS), surface_entries.same),
    "routes.txt": partial(compare_entries, partial(surface_programs.routes, ROOT / "src"), surface_entries.same),
    "handlers.txt": partial(compare_entries, partial(surface_programs.handlers, ROOT / "src"), surface_entries.same)}


def compare(parts: dict[str, Part], baseline: Path, record: bool) -> int:
    """Prints a line for each part, followed by its breaks. Returns the exit status."""
    additions, is_broken = {}, False
    for name, part in parts.items():
        recorded = (baseline / name).read_text() if (baseline / name).exists() else ""
        breaks, today = part(recorded) if recorded or record else (["nothing is recorded: run `make baseline`"], "")
        if today != recorded:
            additions[name] = today
        is_broken |= bool(breaks)
        print(f"{name}: " + ("BROKEN" if breaks else "compatible, with additions" if name in additions else "compatible"))
        print("".join(f"  {line}\n" for line in breaks), end="")
    if is_broken:
        print("Programs written for a release must keep working: see docs/compatibility.md." + " Nothing was recorded." * record)
    elif record:
        for name, text in additions.items():
            (baseline / name).write_text(text)
        print(f"Recorded: {', '.join(additions) or 'nothing new'}.")
    return int(is_broken)


def main() -> int:
    parser = argparse.ArgumentParser(description="Compares the public surface with baseline/.")
    parser.add_argument("--record", action="store_true", help="record additions, unless there is a break")
    os.environ |= {"CDASK_LIBRARY": str(LIBRARY), "PYTHONPATH": str(ROOT / "python")}
    sys.path.insert(0, str(ROOT / "python"))
    return compare(PARTS, ROOT / "baseline", parser.parse_args().record)


if __name__ == "__main__":
    sys.exit(main())
