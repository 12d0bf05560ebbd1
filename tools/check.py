#!/usr/bin/env python3
"""The steps of `make check` and its relatives. The last line is `N passed, N failed`.

It counts each function of a unit test, each case of pytest, each simulated cluster and each example. A static check counts once.
"""
from __future__ import annotations

import argparse
import ctypes
import os
import shutil
import signal
import struct
import subprocess
import sys
import tempfile
import time
from collections import Counter
from functools import partial

import environments
import interpreters
from checks import c_tests, compat, products, sources
from checks.c_tests import build
from checks.measured import forget_counts, measured_tests
from checks.outcome import RESULTS, files, run
from checks.python_tests import build_wheel, install_wheel, run_pytest, tests_of_the_tree, tests_of_the_wheel
from checks.runner import Named, Run, Steps
from checks.sanitized import sanitized_tests
from checks.topics import NTURNS, named
from layers import ROOT

SOURCES: Named = {
    "format": [sources.check_format],
    "layers": [sources.check_layers],
    "python layers": [sources.check_python_layers],
    "locale": [sources.check_locale],
    "python style": [sources.check_python_style],
}
RELEASE_BUILD: Named = {"build release": [partial(build, "release", "all", "unit_tests")]}
# Only the library, the executable and what tests of clusters start.
SMALL_BUILD: Named = {"build release": [partial(build, "release", "cdask_shared", "cdask", "test_tasks", "test_python")]}

# The build that a step needs, if it is not the release.
NEEDS = {"unit tests, address sanitizer": "build address sanitizer", "unit tests, thread sanitizer": "build thread sanitizer",
         "fuzzers, seconds": "build fuzzers", "Python, address sanitizer": "build address sanitizer"}
# Even turns run the first, odd turns the second: each needs a build of minutes for itself alone.
ALTERNATING = "unit tests, thread sanitizer", "fuzzers, seconds"
# What tools/bootstrap.sh installs for a step, if `make check` has not all that it needs.
INSTALLS = {"tidy": "tidy", "manual": "docs", "build fuzzers": "fuzz", "black box": "check-all", "Python face": "servers",
            "wheel, oldest": "servers", "wheel, newest": "servers"}

# The test files of `make quick`: the most used functions of each area, at little cost.
QUICK = [*named("python/tests", """abi dataframe everyday csv parquet writing groupby joins sorting reductions delayed local
             earlier_calls"""), *named("tests/black", "cli cluster")]


def main_steps() -> Steps:
    """`make check`."""
    return Steps(
        SOURCES,
        # A test of the black box installs too, so this installation must be over before.
        RELEASE_BUILD | {"exported names": [products.check_exports], "install": [products.check_install]},
        tests_of_the_tree("--part=main"),
        {"unit tests, no sanitizer": c_tests.unit_tests_by_layer("release"),
         "public functions out of memory": [c_tests.check_out_of_memory],
         "examples": [c_tests.run_examples],
         "public surface": [products.check_surface]},
        {})


def turn_options(turn: int | None) -> list[str]:
    return [] if turn is None else [f"--turn={turn}"]


def step_left_out(turn: int) -> str:
    return ALTERNATING[1 - turn % 2]


def rest_steps(turn: int | None = None) -> Steps:
    """What `make check-all` adds. The longest steps of each kind come first. A turn has an eighth of the cases of long
    tests, of the failing allocations, and of the files in each environment of the wheel. It leaves out one of ALTERNATING."""
    oldest, *_, newest = environments.ENVIRONMENTS
    wheels = {f"wheel, {name}": tests_of_the_wheel(name, "--sample", turn=None if turn is None else turn + NTURNS // 2 * i)
              for i, name in enumerate((oldest, newest))}
    # pip keeps only one processor busy, so tests run beside it. The fuzzers' short parts fill the lanes while the last tests end.
    installation: Named = {"wheel environments": [partial(install_wheel, oldest, newest)]}
    fuzzers: Named = {"fuzzers, seconds": [partial(c_tests.run_fuzzer, source.stem) for source in files("fuzz/fuzz_*.c")]}
    steps = Steps(
        {},
        RELEASE_BUILD | {"build wheel": [build_wheel],
                         "build address sanitizer": [partial(build, "asan")],
                         "build thread sanitizer": [partial(build, "tsan", "threads_tests")],
                         "build fuzzers": [partial(build, "fuzz")]},
        installation | tests_of_the_tree("--part=rest", *turn_options(turn)) | wheels | fuzzers,
        {"failing allocations": c_tests.failing_allocations("release", turn=turn),
         "unit tests, address sanitizer": c_tests.failing_allocations("asan", 11, turn) + c_tests.unit_tests_by_layer("asan"),
         "Python, address sanitizer": sanitized_tests("--every=20", f"--first={turn or 0}"),
         "unit tests, thread sanitizer": [partial(c_tests.unit_tests, "tsan", "-L", "threads")],
         "simulated clusters": [c_tests.simulate],
         "portable implementation": [c_tests.check_portable],
         "manual": [products.check_manual]},
        {"tidy": [partial(sources.check_tidy, turn)]})
    return steps if turn is None else only(steps, set(names_of(steps)) - {step_left_out(turn), NEEDS[step_left_out(turn)]})


def all_steps(turn: int | None = None) -> Steps:
    """Both, with each test file in one piece, so that its clusters start and its data is made only once."""
    steps = Steps(*(rest | main for main, rest in zip(main_steps(), rest_steps(turn))))
    return steps._replace(waiting=steps.waiting | tests_of_the_tree(*turn_options(turn)))


def quick_steps() -> Steps:
    return Steps(SOURCES, SMALL_BUILD, {"chosen tests": [partial(run_pytest, [path]) for path in QUICK]},
                 {"public surface": [products.check_surface]}, {})


def matrix_steps(names: list[str]) -> Steps:
    if unknown := set(names) - set(environments.ENVIRONMENTS):
        sys.exit(f"No environment is called {unknown.pop()!r}. They are: {', '.join(environments.ENVIRONMENTS)}")
    tests = {f"wheel, {name}": tests_of_the_wheel(name) for name in names or environments.ENVIRONMENTS}
    return Steps({}, SMALL_BUILD, tests, {}, {})


def sanitize_steps() -> Steps:
    return Steps({}, {"build address sanitizer": [partial(build, "asan")]}, {},
                 {"failing allocations": c_tests.failing_allocations("asan"), "Python, address sanitizer": sanitized_tests()}, {})


def compat_steps(words: list[str]) -> Steps:
    release = compat.chosen_release()
    builds: Named = {"build release": [partial(build, "release")]}
    tests: Named = {}
    if parts := compat.tests_of_both(release, words):
        builds[f"build {release}"] = [partial(compat.build_release, release)]
        tests[f"upgrade from {release}"] = parts
    if parts := compat.earlier_tests(release, words):
        tests[f"tests of {release}"] = parts
    if not tests:
        sys.exit(f"No test file of {release} or of tests/upgrade has one of these in its name: {', '.join(words)}")
    return Steps({}, builds, tests, {}, {})


def coverage_steps(words: list[str]) -> Steps:
    unit_tests = c_tests.failing_allocations("coverage") + c_tests.unit_tests_by_layer("coverage")
    return Steps({}, {"build coverage": [partial(build, "coverage"), forget_counts]}, {},
                 {"unit tests": unit_tests} | measured_tests(words), {})


def names_of(steps: Steps) -> list[str]:
    return [name for kind in steps for name in kind]


def only(steps: Steps, names: set[str]) -> Steps:
    return Steps(*({name: step for name, step in kind.items() if name in names} for kind in steps))


def chosen_steps(words: list[str]) -> Steps:
    """The whole steps whose names contain one of `words`, and the builds that they need. A whole name chooses only its step."""
    steps = all_steps()
    names = names_of(steps)
    chosen = set()
    for word in words:
        found = [word] if word in names else [name for name in names if word.lower() in name.lower()]
        if not found:
            sys.exit(f"No step of the check is called {word!r}. The steps are:\n  " + "\n  ".join(names))
        chosen.update(found)
    chosen |= {NEEDS.get(name, "build release") for name in chosen
               if name not in steps.sources | steps.last and not name.startswith("build ")}
    return only(steps, chosen)


def install_for(steps: Steps) -> None:
    """`make check ONLY=...` may choose steps whose tools only `make check-all` installs."""
    for needed in {INSTALLS[name] for name in names_of(steps) if name in INSTALLS}:
        if status := subprocess.call([ROOT / "tools/bootstrap.sh", needed]):
            sys.exit(status)


def take_longer_turns() -> None:
    """More processes want a core than there are, and each finds the caches filled by another when its turn comes: by default
    after 1.4 ms on two cores. Turns of 8 ms are inherited by all that is started; Linux before 6.12 ignores the wish."""
    sched_setattr = {"x86_64": 314, "aarch64": 274}.get(os.uname().machine)
    if sched_setattr:
        wish = struct.pack("IIQiIQQQ", 48, os.SCHED_OTHER, 0, os.nice(0), 0, 8_000_000, 0, 0)  # a struct sched_attr
        ctypes.CDLL(None).syscall(sched_setattr, 0, wish, 0)


def prepare_process() -> None:
    # Shells let what they start in the background ignore SIGINT, and so would all that tests interrupt.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    shutil.rmtree(RESULTS, ignore_errors=True)
    RESULTS.mkdir(parents=True)
    take_longer_turns()
    # Tests spill into their temporary folders and measure the memory that this frees.
    if run("stat", "--file-system", "--format=%T", tempfile.gettempdir())[1] == "tmpfs\n" and os.access("/var/tmp", os.W_OK):
        os.environ["TMPDIR"] = tempfile.tempdir = "/var/tmp"
    # Hundreds of interpreters import the same modules: each is compiled once, whatever the environment says.
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)


def main() -> int:
    suites = {"main": main_steps, "quick": quick_steps, "sanitize": sanitize_steps}
    with_turns = {"all": all_steps, "rest": rest_steps}
    with_own_words = {"matrix": matrix_steps, "compat": compat_steps, "coverage": coverage_steps}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--strict", action="store_true", help="a skipped test fails unless tests/skips.txt lists its reason")
    parser.add_argument("--suite", choices=[*suites, *with_turns, *with_own_words], default="all")
    parser.add_argument("--turn", type=int, help="`all` and `rest` run only this eighth of the longest work (tests/README.md)")
    for suite in "quick", "matrix":
        parser.add_argument(f"--{suite}", dest="suite", action="store_const", const=suite, help=f"short for --suite {suite}")
    parser.add_argument("only", nargs="*", help="words in the names of steps, environments or test files, with commas")
    arguments = parser.parse_args()
    words = [word.strip() for word in ",".join(arguments.only).split(",") if word.strip()]
    if arguments.suite in with_own_words:
        steps = with_own_words[arguments.suite](words)
    elif words:
        steps = chosen_steps(words)
        install_for(steps)
    elif arguments.suite in with_turns:
        steps = with_turns[arguments.suite](arguments.turn)
    else:
        steps = suites[arguments.suite]()
    if arguments.turn is not None:
        print(f"TURN={arguments.turn}: the functions in tests/sweeps.txt run an eighth of their cases", flush=True)
    start = time.monotonic()
    prepare_process()
    checks = Run(steps, arguments.strict)
    outcome = checks.perform()
    interpreters.end_parent()
    for (file, reason), times in Counter((test.partition("::")[0], reason) for test, reason in outcome.skipped).most_common():
        print(f"{times:6} skipped: {file}: {reason}")
    for name, count in checks.left_out().items():
        print(f"{count:6} left out: {name}")
    if arguments.turn is not None:
        print("Failing allocations, clang-tidy and the wheel's tests also took turns, but not tests of commits or lost rows.")
        print(f"This turn left out the step {step_left_out(arguments.turn)!r}.")
    print(f"{(time.monotonic() - start) / 60:.1f} minutes, {sum(os.times()[:4]):.0f} processor seconds")
    print(f"{outcome.passed} passed, {outcome.failed} failed")
    return int(outcome.failed > 0)


if __name__ == "__main__":
    sys.exit(main())
