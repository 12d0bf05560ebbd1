"""The static checks, which need no build."""
from __future__ import annotations

import hashlib
import re

import layers
import python_layers
import python_style
from layers import ROOT
from tidy import tidy

from .outcome import PYTHON, Outcome, files, one_test, run, verdict

CLANG_FORMAT = PYTHON.with_name("clang-format")


def check_format() -> Outcome:
    """Files that were found well formed are remembered, as by tools/tidy.py."""
    paths = files(*(f"{folder}/**/*.[ch]" for folder in ("src", "include", "sim", "tests", "examples", "bench", "fuzz")))
    rules = run(CLANG_FORMAT, "--version")[1].encode() + (ROOT / ".clang-format").read_bytes()
    folder = layers.REMEMBERED / "format"
    stamps = {path.relative_to(ROOT): folder / hashlib.sha256(rules + path.read_bytes()).hexdigest() for path in paths}
    new = [path for path, stamp in stamps.items() if not stamp.exists()]
    ok, output = run(CLANG_FORMAT, "--dry-run", "--Werror", *new) if new else (True, "")
    if ok:
        folder.mkdir(parents=True, exist_ok=True)
        for path in new:
            stamps[path].touch()
    wrong = sorted(set(re.findall(r"^([^:\n]+):\d+:\d+: error", output, re.M)))
    return one_test(ok, "".join(f"{path}: run `make fmt`\n" for path in wrong) or output)


def check_layers() -> Outcome:
    allowed = layers.table()
    return verdict(line for path in layers.sources() for line in layers.complaints(path, allowed))


def check_python_layers() -> Outcome:
    return verdict(python_layers.complaints().values())


def check_locale() -> Outcome:
    """The library must not depend on the host program's locale. The commands may, since they run in the C locale."""
    asking = re.compile(r"\b(strn?casecmp|tolower|toupper|is(?:al(?:pha|num)|space|print|punct|upper|lower)|atof)\(")
    return verdict(f"{path.relative_to(ROOT)}: {name}: see base/plain.h" for path in files("src/**/*.c")
                   if not path.is_relative_to(ROOT / "src/cli") for name in asking.findall(path.read_text()))


def check_tidy() -> Outcome:
    """It needs only the compile commands of build/dev."""
    ok, output = run("cmake", "--preset", "dev")
    return verdict(tidy().values()) if ok else one_test(ok, output)


def check_python_style() -> Outcome:
    return verdict(python_style.complaints(PYTHON).values())
