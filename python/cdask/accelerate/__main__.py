"""Runs a Dask program on cdask's engine."""
from __future__ import annotations

import argparse
import os
import sys

from . import install
from ._script import run_module, run_script


def main() -> None:
    parser = argparse.ArgumentParser("python -m cdask.accelerate", description=__doc__, allow_abbrev=False,
                                     usage="%(prog)s [--report] [--compare] (SCRIPT | -m MODULE) [ARGUMENT ...]")
    parser.add_argument("--report", action="store_true",
                        help="say for each computation what ran natively, why the rest did not, and how long each took")
    parser.add_argument("--compare", action="store_true",
                        help="compute in Dask too, and print both times and any difference; your functions then run twice")
    parser.add_argument("-m", dest="is_module", action="store_true", help="run a module, as python -m does")
    words = sys.argv[1:]
    first = next((i for i, word in enumerate(words) if not word.startswith("-")), len(words))
    options, command = parser.parse_args(words[:first]), words[first:]
    if not command:
        parser.error("name a script or a module")
    if not options.is_module and not os.path.exists(command[0]):
        parser.error(f"there is no file {command[0]!r}; for a module, put -m before its name")
    install(report=options.report, compare=options.compare)
    (run_module if options.is_module else run_script)(command[0], command[1:])


if __name__ == "__main__":
    main()
