"""Checks of what users get: the library's names, its public surface, its installation and the manual's site."""
from __future__ import annotations

import os
import re
import shlex
import shutil
import tempfile
from pathlib import Path

from layers import ROOT

from .outcome import BUILD, PYTHON, Outcome, Skip, one_test, run, total


def check_exports() -> Outcome:
    """Whatever loads libcdask.so sees our names only."""
    ok, output = run("nm", "-D", "--defined-only", BUILD / "release/lib/libcdask.so")
    strangers = re.findall(r"^\w+ [A-Z] (?!dk_)(\S+)$", output, re.M)
    return one_test(ok and not strangers, f"exported, but not dk_*: {' '.join(strangers)}" if ok else output)


def check_surface() -> Outcome:
    """The public surface keeps all that baseline/ records."""
    outcome = one_test(*run(PYTHON, ROOT / "tools/surface.py", env=os.environ | {"CDASK_BUILD": str(BUILD / "release")}))
    return outcome._replace(skipped=[] if shutil.which("abidiff") else [Skip("the library's binary interface", "no abidiff")])


def check_install() -> Outcome:
    """An outside program finds what was installed, as a shared and as a static library."""
    with tempfile.TemporaryDirectory() as stage:
        ok, output = run("cmake", "--install", BUILD / "release", env=os.environ | {"DESTDIR": stage})
        description = next(Path(stage).rglob("cdask.pc"), None)
        if not ok or not description:
            return one_test(False, output + "no cdask.pc was installed\n")
        return total(consume(stage, description, kind) for kind in ("shared", "static"))


def consume(stage: str, description: Path, kind: str) -> Outcome:
    """Compiles and runs a program against the installation in `stage`."""
    # Not by --define-variable, which would move the prefixes of the other libraries too.
    staged = Path(stage, "staged.pc")
    staged.write_text(description.read_text().replace("prefix=", f"prefix={stage}", 1))
    ok, output = run("pkg-config", "--cflags", "--libs", *(["--static"] if kind == "static" else []), staged)
    program = f"{stage}/consumer-{kind}"
    if ok:  # our archive, with the system's libraries as they come
        flags = ["-l:libcdask.a" if word == "-lcdask" and kind == "static" else word for word in shlex.split(output)]
        ok, output = run(os.environ.get("CC", "cc"), "-std=c11", ROOT / "tests/install/consumer.c", "-o", program, *flags)
    if ok:
        folders = filter(None, [str(description.parents[1]), os.environ.get("LD_LIBRARY_PATH")])
        ok, output = run(program, timeout=120, env=os.environ | {"LD_LIBRARY_PATH": ":".join(folders)})
    return one_test(ok, f"{kind}: {output}")


def check_manual() -> Outcome:
    """`make docs` builds the site without a warning."""
    return one_test(*run(BUILD / "venv-docs/bin/python", ROOT / "tools/docs_site.py"))
