"""The differential and format tests on the verifying build, under the address and undefined behaviour sanitizers."""
from __future__ import annotations

import re
import tempfile
from collections.abc import Sequence
from functools import partial
from pathlib import Path

from .outcome import BUILD, RESULTS, Outcome, Part, run, total
from .python_tests import Setting, batches, run_pytest
from .topics import DIFFERENTIAL, FORMATS

# Python frees little when it ends, so only the unit tests look for leaks.
ASAN_OPTIONS = "detect_leaks=0:allocator_may_return_null=1:quarantine_size_mb=32:malloc_context_size=5:handle_abort=1"
FINDING = re.compile(r"ERROR: AddressSanitizer|runtime error:")


def runtime() -> str:
    """Python is not linked with the sanitizer, which must be loaded first. It wraps C++'s exceptions only if it finds them."""
    compiler = re.findall(r"^CMAKE_C_COMPILER:\w+=(.*)", (BUILD / "asan/CMakeCache.txt").read_text(), re.M)[0]
    machine = run(compiler, "-dumpmachine")[1].partition("-")[0]
    asan = f"libclang_rt.asan-{machine}.so" if "clang" in run(compiler, "--version")[1] else "libasan.so"
    return " ".join(run(compiler, f"-print-file-name={name}")[1].strip() for name in (asan, "libstdc++.so.6"))


def findings(folder: Path) -> list[Outcome]:
    reports = (path.read_text(errors="replace") for path in folder.iterdir())
    return [Outcome(failed=1, output=report) for report in reports if FINDING.search(report)]


def run_sanitized(tests: Sequence[Path], *options: str) -> Outcome:
    """Reports go to files, since a test can pass although a worker has died."""
    with tempfile.TemporaryDirectory(dir=RESULTS) as folder:
        log = f"log_path='{folder}/report'"
        env = {"CDASK_BUILD": str(BUILD / "asan"), "LD_PRELOAD": runtime(), "ASAN_OPTIONS": f"{ASAN_OPTIONS}:{log}",
               "UBSAN_OPTIONS": f"abort_on_error=1:{log}",  # which the address sanitizer then reports
               "ARROW_DEFAULT_MEMORY_POOL": "system"}  # so that reading beyond pyarrow's buffers shows
        outcome = run_pytest(tests, "-m", "not outside and not uninstrumented", "-p", "without_forks", "--capture=sys", *options,
                             setting=Setting("asan", env))
        return total([outcome, *findings(Path(folder))])


def sanitized_tests(*options: str) -> list[Part]:
    return [partial(run_sanitized, batch, *options) for batch in batches(DIFFERENTIAL + FORMATS, neighbours=20)]
