"""The static checks, which need no build."""
from __future__ import annotations

import hashlib
import re
from pathlib import Path

import layers
import python_layers
import python_style
from layers import ROOT
from tidy import tidy

from .compat import RELEASES, rows_of
from .outcome import PYTHON, Outcome, files, one_test, run, verdict
from .topics import NTURNS

CLANG_FORMAT = PYTHON.with_name("clang-format")
# A change to one of these can change what clang-tidy says of any file. The last has its version.
TIDY_SETTINGS = re.compile(r"(.*/)?(\.clang-tidy|CMakeLists\.txt)|CMakePresets\.json|cmake/.*|tools/bootstrap/packages\.txt")


def c_files(suffix: str) -> list[Path]:
    return files(*(f"{folder}/**/*.{suffix}" for folder in ("src", "include", "sim", "tests", "examples", "bench", "fuzz")))


def check_format() -> Outcome:
    """Files that were found well formed are remembered, as by tools/tidy.py."""
    paths = c_files("[ch]")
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


def changes_to_tidy(tree: Path, commit: str) -> set[Path] | None:
    """The files that differ from `commit`. None means all files: the settings have changed, or git lacks the commit."""
    is_known, changed = run("git", "-C", tree, "diff", "--name-only", "--no-renames", "--relative", "-z", commit, "--")
    is_listed, new = run("git", "-C", tree, "ls-files", "--others", "--exclude-standard", "-z")
    names = (changed + new).split("\0")[:-1]
    return {tree / name for name in names} if is_known and is_listed and not any(map(TIDY_SETTINGS.fullmatch, names)) else None


def files_to_tidy(turn: int | None) -> set[Path] | None:
    """A turn has the changes since the last release, and an eighth of all files: a new build of clang-tidy may find more."""
    if turn is None or (changes := changes_to_tidy(ROOT, rows_of(RELEASES)[-1][1])) is None:
        return None
    return changes | set(c_files("c")[turn % NTURNS::NTURNS])


def check_tidy(turn: int | None = None) -> Outcome:
    """It needs only the compile commands of build/dev."""
    ok, output = run("cmake", "--preset", "dev")
    return verdict(tidy(files_to_tidy(turn)).values()) if ok else one_test(ok, output)


def check_python_style() -> Outcome:
    return verdict(python_style.complaints(PYTHON).values())
