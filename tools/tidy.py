#!/usr/bin/env python3
"""clang-tidy over the project, or over the files named and those that include them: tools/tidy.py [FILE ...]

Uses build/dev/compile_commands.json. A file found clean is not looked at again until it, a header
of ours that it includes, its compile command or the configuration changes. What was found clean is
remembered for the user, in ~/.cache/cdask, so that it holds for every checkout.
"""
import hashlib
import json
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from functools import lru_cache
from pathlib import Path

from jobs import jobs
from layers import REMEMBERED, ROOT, includes

PROGRAM = "clang-tidy-22"  # as in tools/bootstrap/packages.txt
CACHE = REMEMBERED / "tidy"
COMMANDS = ROOT / "build" / "dev" / "compile_commands.json"
LOT = 10  # files for one process


@lru_cache(maxsize=None)
def direct_includes(file):
    """Our own files that `file` includes. System headers are taken as unchanging."""
    roots = (file.parent, ROOT, ROOT / "src", ROOT / "include", ROOT / "tests")
    found = (next((r / path for r in roots if (r / path).is_file()), None)
             for _, path in includes(file))
    return [path.resolve() for path in found if path]


@lru_cache(maxsize=None)
def named_bytes(file):
    return str(file.relative_to(ROOT)).encode() + file.read_bytes()


def reach(file):
    """`file` and our own files that it includes, directly or not."""
    seen, todo = set(), [file]
    while todo:
        here = todo.pop()
        if here not in seen:
            seen.add(here)
            todo += direct_includes(here)
    return sorted(seen)


def fingerprint(file, command, version):
    """Changes whenever clang-tidy might say something else about `file`."""
    digest = hashlib.sha256((version + command.replace(str(ROOT), "")).encode())
    settings = (folder / ".clang-tidy" for folder in file.parents if folder.is_relative_to(ROOT))
    for path in [*reach(file), *filter(Path.exists, settings)]:
        digest.update(named_bytes(path))
    return digest.hexdigest()


def examine(lot):
    """Returns {file: what clang-tidy says, "" if it is clean} of `lot`, which is {file: the stamp that it gets if it is}."""
    result = subprocess.run(["nice", "-n", "19", PROGRAM, "--quiet", "-p", COMMANDS.parent, *lot],
                            capture_output=True, text=True)
    if result.returncode == 0:
        for stamp in lot.values():
            stamp.touch()
        return dict.fromkeys(lot, "")
    if len(lot) == 1:
        return dict.fromkeys(lot, result.stdout or result.stderr or f"{PROGRAM} ended with status {result.returncode}")
    return {file: examine({file: stamp})[file] for file, stamp in lot.items()}


def deal_files(files):
    """Lots for one process each, as to start it takes as long as to look at a small file."""
    nlots = max(jobs(), len(files) // LOT)
    return [files[i::nlots] for i in range(min(nlots, len(files)))]


def tidy(only=None):
    """Returns {file: complaint, "" if clean} over all files, or over those that are in `only` or include one that is."""
    commands = {Path(c["file"]).resolve(): c["command"] for c in json.loads(COMMANDS.read_text())}
    files = sorted(f for f in commands if f.exists() and (only is None or only.intersection(reach(f))))
    version = subprocess.run([PROGRAM, "--version"], capture_output=True, text=True).stdout
    CACHE.mkdir(parents=True, exist_ok=True)
    stamps = {file: CACHE / fingerprint(file, commands[file], version) for file in files}
    lots = deal_files([file for file in files if not stamps[file].exists()])
    said = dict.fromkeys(files, "")
    with ThreadPoolExecutor(jobs()) as pool:
        for found in pool.map(examine, ({file: stamps[file] for file in lot} for lot in lots)):
            said |= found
    return {str(file.relative_to(ROOT)): text for file, text in said.items()}


def main():
    for name in sys.argv[1:]:
        if not Path(name).is_file():
            sys.exit(f"There is no file {name}")
    if not COMMANDS.exists():
        sys.exit(f"{COMMANDS.relative_to(ROOT)} is missing: run `cmake --preset dev` first")
    complaints = [c for c in tidy({Path(a).resolve() for a in sys.argv[1:]} or None).values() if c]
    print("\n".join(complaints), end="")
    return bool(complaints)


if __name__ == "__main__":
    sys.exit(main())
