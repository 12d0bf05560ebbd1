#!/usr/bin/env python3
"""Everything `make check` proves, one line for each step; a step's output is shown if it fails.

Counts tests: each function of a unit test, each pytest, each example, each file of a static check,
and each public function that is seen to run out of memory. The last line is `N passed, N failed`.

    tools/check.py                  # make check
    tools/check.py tidy,examples    # make check ONLY=tidy,examples: the steps whose names contain one of these, and their builds
    tools/check.py --quick          # make quick
    tools/check.py --matrix         # make matrix; names of environments may follow
"""
import ctypes
import hashlib
import os
import re
import shlex
import shutil
import signal
import struct
import subprocess
import sys
import tempfile
import threading
import time
import xml.etree.ElementTree as ElementTree
from collections import Counter, deque, namedtuple
from concurrent.futures import Future, ThreadPoolExecutor
from functools import lru_cache, partial

import environments
import interpreters
import layers
import out_of_memory
import python_layers
import python_style
from layers import ROOT
from tidy import tidy

BUILD = ROOT / "build"
RESULTS = BUILD / "check"
FUZZ_SECONDS = 9  # of which half are its own, as other tests run beside it
PYTEST_SECONDS = 300  # a test that takes longer hangs: it fails by name, and the others go on

Outcome = namedtuple("Outcome", "passed failed output skipped", defaults=("", ()))
NOTHING = Outcome(0, 0)


def run(*command, timeout=1800, **options):
    """Runs a command from the root of the tree; returns (succeeded, output)."""
    try:
        result = subprocess.run([str(word) for word in command], cwd=ROOT, timeout=timeout,
                                text=True, errors="replace", stdin=subprocess.DEVNULL,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, **options)
    except (OSError, subprocess.TimeoutExpired) as problem:
        return False, f"{problem}\n"
    return result.returncode == 0, result.stdout


def files(*patterns):
    return sorted(path for pattern in patterns for path in ROOT.glob(pattern))


def count(complaints):
    """The outcome of a check that looked at files: {file: complaint, "" if there is none}."""
    bad = [text for text in complaints.values() if text]
    return Outcome(len(complaints) - len(bad), len(bad), "\n".join(bad))


# Static checks

def check_format():
    folders = ("src", "include", "sim", "tests", "examples", "bench", "fuzz")
    paths = files(*(f"{folder}/**/*.[ch]" for folder in folders))
    if not paths:
        return NOTHING
    # What has been found well formed is remembered, as by tools/tidy.py.
    rules = run("clang-format", "--version")[1].encode() + (ROOT / ".clang-format").read_bytes()
    stamps = {path: layers.REMEMBERED / "format" / hashlib.sha256(rules + path.read_bytes()).hexdigest() for path in paths}
    new = [path for path, stamp in stamps.items() if not stamp.exists()]
    ok, output = run("clang-format", "--dry-run", "--Werror", *new) if new else (True, "")
    complaints = {str(path): "" for path in paths}
    for path in re.findall(r"^(/[^:\n]+):\d+:\d+: error", output, re.M):
        complaints[path] = f"{os.path.relpath(path, ROOT)}: run `make fmt`"
    outcome = count(complaints)
    if not ok and not outcome.failed:
        return Outcome(0, 1, output)
    stamps[paths[0]].parent.mkdir(parents=True, exist_ok=True)
    for path in new:
        if not complaints[str(path)]:
            stamps[path].touch()
    return outcome


def check_layers():
    allowed = layers.table()
    return count({path: "\n".join(layers.complaints(path, allowed)) for path in layers.sources()})


def check_python_layers():
    return count(python_layers.complaints())


def check_locale():
    """The library does not ask the locale, which is the host's: base/plain.h has what goes in the place of these. The
    commands may, as they run in C's own."""
    asking = re.compile(r"\b(strn?casecmp|tolower|toupper|is(?:al(?:pha|num)|space|print|punct|upper|lower)|atof)\(")
    complaints = {}
    for path in files("src/**/*.c"):
        found = [] if path.is_relative_to(ROOT / "src/cli") else asking.findall(path.read_text())
        complaints[path] = f"{path.relative_to(ROOT)}: {', '.join(found)}: see base/plain.h" if found else ""
    return count(complaints)


def check_tidy():
    """Of build/dev it needs only how files are compiled."""
    ok, output = run("cmake", "--preset", "dev")
    return count(tidy()) if ok else Outcome(0, 1, output)


def check_python_style():
    if not has_module("ruff") or not has_module("mypy"):
        return Outcome(0, 0, skipped=["the style of Python files (no ruff and mypy in build/venv)"])
    return count(python_style.complaints(BUILD / "venv/bin/python"))


# Builds and tests

# Unit tests without a sanitizer run against what people install, so that no tree is compiled for them alone.
OPTIONS = {"release": ["-DCDASK_TESTS=ON"]}


BROKEN = set()  # presets that cannot be built


def build(preset, *targets):
    """One outcome for configuring and building; goes on after the first error to show them all.

    Without `targets` it builds those of the preset: the fuzzers, or everything.
    """
    ok, output = run("cmake", "--preset", preset, *OPTIONS.get(preset, []))
    if ok:
        ok, output = run("cmake", "--build", "--preset", preset,
                         *(["--target", *targets] if targets else []), "--", "-k", "0")
    if not ok:
        BROKEN.add(preset)
    return Outcome(int(ok), int(not ok), output)


def unit_tests(preset, *chosen):
    """The tests that these options of ctest choose, one after the other."""
    if preset in BROKEN:
        return NOTHING
    with tempfile.NamedTemporaryFile(suffix=".xml", dir=RESULTS) as report:
        # The thread sanitizer's shadow memory has no place under some kernels' randomised layout.
        fixed = ["setarch", "-R"] if preset == "tsan" and run("setarch", "-R", "true")[0] else []
        ok, output = run(*fixed, "ctest", "--test-dir", BUILD / preset, *chosen, "--output-on-failure", "--no-tests=ignore",
                         "--test-output-size-passed", 1 << 20, "--output-junit", report.name)
        tests = [cmocka_counts(case) for case in cases(report.name)]
    passed, failed = (sum(column) for column in zip(*tests, (0, 0)))
    return Outcome(passed, failed or int(not ok), output)


def unit_tests_by_layer(preset):
    """All of them in parts: a folder each, and those that fail each allocation, which take long, one by one."""
    long = [source.stem.replace("test_", "test_api_", 1) for source in files("tests/unit/api/test_out_of_memory_*.c")]
    folders = sorted({source.parent.name for source in files("tests/unit/*/test_*.c")})
    return [partial(unit_tests, preset, "-R", f"^{name}$") for name in long] + [
        partial(unit_tests, preset, "-R", f"^test_{name}_", "-E", "_out_of_memory_") for name in folders]


def cmocka_counts(case):
    """(passed, failed) test functions of one executable, from what it printed."""
    printed = case.findtext("system-out") or ""
    passed = sum(map(int, re.findall(r"^\[  PASSED  \] (\d+) test", printed, re.M)))
    failed = sum(map(int, re.findall(r"^\[  FAILED  \] (?:.*: )?(\d+) test", printed, re.M)))
    if case.get("status") == "run":
        return max(passed, 1), 0
    return passed, max(failed, 1)


def cases(report):
    """None where the tests have ended before they were reported."""
    return list(ElementTree.parse(report).iter("testcase")) if os.path.getsize(report) else []


def simulate():
    """Clusters drawn from seeds, a test each; and one that the same seeds are the same runs."""
    program = BUILD / "release/bin/cdask-sim"
    output = run(program, "--draw", "--runs", 400)[1]
    output += run(program, "--restarts", 1, "--storm", 3, "--task", 0.2, "--runs", 50)[1]  # no task may run twice
    output += run(program, *"--draw --runs 200 --task 0.0005 --nbytes 1000 --latency 0.0003 --storm 0.05 --deaths 30 --joins 50 "
                            "--pauses 60 --releases 200 --cancels 100 --restarts 10".split())[1]  # faults among successors
    output += run(program, "--draw", "--shape", "p2p-join", "--runs", 200)[1]
    twice = [run(program, "--draw", "--runs", 20) for _ in range(2)]
    drawn, restarted, short, p2p = re.findall(r"^(\d+) runs passed, (\d+) failed$", output, re.M)
    passed, failed = (sum(map(int, counts)) for counts in zip(drawn, restarted, short, p2p))
    if twice[0] != twice[1]:
        return Outcome(passed, failed + 1, output + "the same seeds are not the same runs\n")
    return Outcome(passed + 1, failed, output)


def run_fuzzer(name):
    """It finds nothing within seconds; `make fuzz` takes longer."""
    with tempfile.TemporaryDirectory() as corpus:
        ok, output = run(BUILD / "fuzz/fuzz" / name, f"-max_total_time={FUZZ_SECONDS}", f"-artifact_prefix={RESULTS}/",
                         corpus)
    return count({name: "" if ok else output})


def run_examples():
    """Each runs on a small set of the demonstration's data. That of TPC-H has its own, in test_query_suites.py."""
    data = RESULTS / "data"
    ok, output = run(BUILD / "release/bin/cdask", "demo-data", "--quiet", "--directory", data,
                     "--start", "2015-04-20", "--end", "2015-06-30", "--freq", "60s")
    complaints = {"data of the examples": "" if ok else output}
    for source in files("examples/*.c"):
        if source.stem == "tpch_q5":
            continue
        name = f"example_{source.stem}"
        ok, output = run(BUILD / "release/examples" / name, data / "stocks/GOOG/*.csv",
                         *([RESULTS / f"{source.stem}.svg"] if source.stem in ("timeline", "efficiency") else []),
                         timeout=300)
        complaints[name] = "" if ok and output else f"{name}:\n{output}"
    return count(complaints)


def check_portable():
    """The unit tests that reach src/platform, without its Linux implementation. `make portable` runs more."""
    ok, output = run(ROOT / "tools/portable.sh", "_platform_,_base_memory,_local_,_diagnostics_,_io_staging,_node_http,_api_share_cluster")
    return count({"portable": "" if ok else output})


def check_exports():
    """Whatever loads libcdask.so sees our names only."""
    ok, output = run("nm", "-D", "--defined-only", BUILD / "release/lib/libcdask.so")
    strangers = re.findall(r"^\w+ [A-Z] (?!dk_)(\S+)$", output, re.M)
    wrong = f"exported, but not dk_*: {' '.join(strangers)}" if strangers else ""
    return count({"libcdask.so": wrong if ok else output})


def check_surface():
    """The public surface keeps all that baseline/ records. Each file there counts as a test."""
    if not has_module("pandas"):
        return Outcome(0, 0, skipped=["the public surface (no pandas in build/venv)"])
    env = os.environ | {"CDASK_BUILD": str(BUILD / "release")}
    ok, output = run(BUILD / "venv/bin/python", ROOT / "tools/surface.py", env=env)
    return Outcome(len(re.findall(r"^\S+: compatible", output, re.M)), output.count(": BROKEN\n") or int(not ok), output)


def check_install():
    """An outside program finds what was installed, as a shared and as a static library."""
    consumer = ROOT / "tests/install/consumer.c"
    if not consumer.exists():
        return NOTHING
    with tempfile.TemporaryDirectory() as stage:
        ok, output = run("cmake", "--install", BUILD / "release", env=os.environ | {"DESTDIR": stage})
        found = next(iter(sorted(layers.Path(stage).rglob("cdask.pc"))), None)
        if not ok or not found:
            return Outcome(0, 1, output + "no cdask.pc was installed\n")
        return count({kind: consume(consumer, stage, found, kind) for kind in ("shared", "static")})


def consume(consumer, stage, found, kind):
    """Compiles and runs `consumer` against what lies in `stage`; returns "" or what went wrong."""
    prefix = re.search(r"^prefix=(.*)$", found.read_text(), re.M)[1]
    ok, flags = run("pkg-config", f"--define-variable=prefix={stage}{prefix}", "--cflags", "--libs",
                    *(["--static"] if kind == "static" else []), found)
    if not ok:
        return flags
    words = shlex.split(flags)
    if kind == "static":  # our archive, with the system's libraries as they come
        words = ["-l:libcdask.a" if word == "-lcdask" else word for word in words]
    program = f"{stage}/consumer-{kind}"
    ok, output = run(os.environ.get("CC", "cc"), "-std=c11", consumer, "-o", program, *words)
    if ok:
        ok, output = run(program, timeout=120,
                         env=os.environ | {"LD_LIBRARY_PATH": str(found.parent.parent)})
    return "" if ok else f"{kind}: {output}"


# A process of pytest has the tests of one folder, whose conftest.py is its own.
PYTESTS = {
    "pandas as the oracle": "python/tests/differential/test_*",
    "differential": "tests/differential/test_*",
    "black box": "tests/black/test_*",
    "Python face": "python/tests/test_*",
}
# Files that take long have a process each. Others share one with their neighbours: to start it costs seconds, too.
LONG = {"test_collections", "test_distributed", "test_distributed_parity", "test_memory", "test_process", "test_python_cluster"}
NEIGHBOURS = 10


def deal_tests(pattern):
    """Lots of files, each for one process; the long ones come first."""
    found = files(pattern)
    long = [[path] for path in found if path.stem in LONG]
    rest = [path for path in found if path.stem not in LONG]
    return long + [rest[i:i + NEIGHBOURS] for i in range(0, len(rest), NEIGHBOURS)]


@lru_cache(maxsize=None)
def has_module(name):
    program = f"import importlib.util, sys; sys.exit(not importlib.util.find_spec({name!r}))"
    return run(BUILD / "venv/bin/python", "-c", program)[0]


def run_pytest(tests, *options, installed=None):
    if not has_module("pytest"):
        return Outcome(0, 0, skipped=[f"{path.relative_to(ROOT)} (no pytest in build/venv)" for path in tests])
    env = os.environ | {"CDASK_BUILD": str(BUILD / "release")} | ({"CDASK_TEST_INSTALLED": "1"} if installed else {})
    python = environments.python_of(installed) if installed else BUILD / "venv/bin/python"
    with tempfile.NamedTemporaryFile(suffix=".xml", dir=RESULTS) as report:
        words = [str(python), "-m", "pytest", "-q", "-p", "no:cacheprovider", "--junitxml", report.name,
                 f"--timeout={PYTEST_SECONDS}", *options, *map(str, tests)]
        process = not installed and interpreters.start(*words, cwd=ROOT, env=env) or subprocess.Popen(
            words, cwd=ROOT, env=env, text=True, errors="replace", stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT)
        hangs = threading.Timer(3600, process.kill)
        hangs.start()
        output = process.stdout.read()
        ok = process.wait() == 0
        hangs.cancel()
        found = cases(report.name)
    failed = [c for c in found if c.find("failure") is not None or c.find("error") is not None]
    skipped = [f"{c.get('classname') or c.get('name')}: {c.find('skipped').get('message')}"
               for c in found if c.find("skipped") is not None]
    return Outcome(len(found) - len(failed) - len(skipped), len(failed) or int(not ok),
                   output, skipped)


# These test the checkout, its tools and its benchmarks, not the installed package.
OF_THE_CHECKOUT = {"test_abi", "test_check_steps", "test_library", "test_names", "test_query_suites", "test_surface"}


def installed_tests(name, *options):
    """The parts that run the Python tests on the wheel, in an environment of tools/environments.py."""
    def part(tests):
        return run_pytest([path for path in tests if path.stem not in OF_THE_CHECKOUT], *options, installed=name)
    return [partial(part, tests) for pattern in PYTESTS.values() if pattern.startswith("python/") for tests in deal_tests(pattern)]


def check_manual():
    """`make docs` builds the site without a warning."""
    ok, output = run(ROOT / "tools/bootstrap.sh", "docs")
    if ok and not files("build/venv-docs/*.installed"):
        return Outcome(0, 0, skipped=["the manual's site (no Sphinx in build/venv-docs)"])
    if ok:
        ok, output = run(BUILD / "venv-docs/bin/python", ROOT / "tools/docs_site.py")
    return count({"site": "" if ok else output})


# The run

def prepare_python():
    """Installs what tests need of Python, which keeps one core busy for a minute on a new machine. Returns what it has to say."""
    ok, output = run(ROOT / "tools/bootstrap.sh", "check")
    if not ok:
        sys.exit(output)
    return output


# What needs no build fills the gaps that builds leave.
SOURCES = [
    ("format", check_format),
    ("layers", check_layers),
    ("python layers", check_python_layers),
    ("locale", check_locale),
    ("python style", check_python_style),
]

# One after the other: each keeps all cores busy. A test of the black box installs, too, so ours is over before.
BUILDS = [
    ("build release", lambda: build("release", "all", "threads_tests", "out_of_memory_tests")),
    ("exported names", check_exports),
    ("install", check_install),
    ("build address sanitizer", lambda: build("asan")),
    ("build thread sanitizer", lambda: build("tsan", "threads_tests")),
    ("build fuzzers", lambda: build("fuzz")),
]


def tests_that_compute():
    """{name: its parts}, the longest first."""
    return {
        "unit tests, address sanitizer": unit_tests_by_layer("asan"),
        "unit tests, thread sanitizer": [partial(unit_tests, "tsan", "-L", "threads")],
        "unit tests, no sanitizer": [partial(unit_tests, "release", "-L", "threads")],
        "simulated clusters": [simulate],
        "fuzzers, seconds": [partial(run_fuzzer, source.stem) for source in files("fuzz/fuzz_*.c")],
        "public functions out of memory": [lambda: count(out_of_memory.complaints(BUILD / "release"))],
        "portable implementation": [check_portable],
        "examples": [run_examples],
        "public surface": [check_surface],
        "manual": [check_manual],
    }


def tests_that_wait():
    """The same of those that often wait, for clusters and for the clock."""
    oldest, *_, newest = environments.ENVIRONMENTS
    return ({label: [partial(run_pytest, tests) for tests in deal_tests(pattern)] for label, pattern in PYTESTS.items()}
            | {f"wheel, {name}": installed_tests(name, "--sample") for name in (oldest, newest)})


Steps = namedtuple("Steps", "sources builds waiting computing last")  # each {name: step}, or {name: its parts} for tests

# The build that a step needs, if it is not the release.
NEEDS = {"unit tests, address sanitizer": "build address sanitizer", "unit tests, thread sanitizer": "build thread sanitizer",
         "fuzzers, seconds": "build fuzzers"}

# The test files of `make quick`: the most used functions of each area, at little cost.
QUICK = ["python/tests/test_" + name for name in """abi dataframe everyday csv parquet writing groupby joins sorting reductions
         delayed local earlier_calls""".split()] + ["tests/black/test_cli", "tests/black/test_cluster"]


def all_steps():
    return Steps(dict(SOURCES), dict(BUILDS), tests_that_wait(), tests_that_compute(), {"tidy": check_tidy})


def chosen_steps(words):
    """The steps whose names contain one of `words`, and the builds that they need. A whole name chooses only its step."""
    steps = all_steps()
    names = [name for kind in steps for name in kind]
    chosen = set()
    for word in words:
        found = [word] if word in names else [name for name in names if word.lower() in name.lower()]
        if not found:
            sys.exit(f"No step of the check is called {word!r}. The steps are:\n  " + "\n  ".join(names))
        chosen.update(found)
    chosen |= {NEEDS.get(name, "build release") for name in chosen
               if name not in steps.sources | steps.last and not name.startswith("build ")}
    return Steps(*({name: step for name, step in kind.items() if name in chosen} for kind in steps))


# Only the library, the executable and what tests of clusters start.
SMALL_BUILD = {"build release": partial(build, "release", "cdask_shared", "cdask", "test_tasks", "test_python")}


def matrix_steps(names):
    if unknown := set(names) - set(environments.ENVIRONMENTS):
        sys.exit(f"No environment is called {unknown.pop()!r}. They are: {', '.join(environments.ENVIRONMENTS)}")
    return Steps({}, SMALL_BUILD, {f"wheel, {name}": installed_tests(name) for name in names or environments.ENVIRONMENTS}, {}, {})


def quick_steps():
    return Steps(dict(SOURCES), SMALL_BUILD,
                 {"chosen tests": [partial(run_pytest, [ROOT / f"{name}.py"]) for name in QUICK]},
                 {"public surface": [check_surface]}, {})


# How many parts of tests run at a time: one computes, the others wait a lot, for each other, for the clock and for a busy
# core. More would make those late that look at the clock.
LANES = os.cpu_count() + 2


def timed(step):
    """(seconds, outcome) of a step. A broken one is a failed one, and the rest goes on."""
    start = time.monotonic()
    try:
        outcome = step()
    except Exception as problem:
        outcome = Outcome(0, 1, f"{type(problem).__name__}: {problem}")
    return time.monotonic() - start, outcome


def report(name, parts):
    """Prints the line of a step, each of whose parts gives what timed() does: the sum of them all."""
    print(f"{name:32}", end="", flush=True)
    results = [get() for get in parts]
    outcomes = [outcome for _, outcome in results]
    outcome = Outcome(sum(one.passed for one in outcomes), sum(one.failed for one in outcomes),
                      "".join(one.output for one in outcomes if one.failed),
                      [line for one in outcomes for line in one.skipped])
    print(f"{sum(seconds for seconds, _ in results):7.1f} s {outcome.passed:6} passed", end="")
    print(f", {len(outcome.skipped)} skipped" if outcome.skipped else "", end="")
    print(f", {outcome.failed} FAILED" if outcome.failed else "")
    if outcome.failed:
        print(outcome.output.rstrip())
    return outcome


def work(first, then):
    """What a lane does: parts of one kind while there are any, then of the other."""
    for waiting in (first, then):
        while waiting:
            try:
                done, part = waiting.popleft()
            except IndexError:  # another lane was faster
                break
            done.set_result(timed(part))


def perform(steps):
    """Builds, then tests: one lane begins with those that compute, so that the cores are busy while others wait. clang-tidy
    takes what is left, and its line comes last."""
    with ThreadPoolExecutor(1) as beside, ThreadPoolExecutor(LANES) as lanes:
        prepared = beside.submit(prepare_python)
        running = {name: [beside.submit(timed, step)] for name, step in steps.sources.items()}
        outcomes = [report(name, [partial(timed, step)]) for name, step in steps.builds.items()]
        print(prepared.result(), end="")
        if steps.waiting and has_module("dask"):
            interpreters.start_parent(BUILD / "venv/bin/python")  # by this thread, as it ends with the one that starts it
        queues = []
        for tests in (steps.waiting, steps.computing):
            running |= {name: [Future() for _ in parts] for name, parts in tests.items()}
            queues.append(deque((done, part) for name, parts in tests.items() for done, part in zip(running[name], parts)))
        for lane in range(LANES):
            lanes.submit(work, *(queues if lane else reversed(queues)))
        running |= {name: [beside.submit(timed, step)] for name, step in steps.last.items()}
        return outcomes + [report(name, [part.result for part in parts]) for name, parts in running.items()]


def remember_compilations():
    """Other checkouts, and the wheel, compile the same files with the same flags: ccache knows them."""
    if shutil.which("ccache"):
        os.environ.setdefault("CMAKE_C_COMPILER_LAUNCHER", "ccache")
        os.environ.setdefault("CCACHE_BASEDIR", str(ROOT))
        os.environ.setdefault("CCACHE_NOHASHDIR", "1")
        os.environ.setdefault("CCACHE_DEPEND", "1")  # else it runs the preprocessor on each file that it does not know, too


def take_longer_turns():
    """More processes want a core than there are, and each finds the caches filled by another when its turn comes: by default
    after 1.4 ms on two cores. Turns of 8 ms are inherited by all that is started; Linux before 6.12 ignores the wish."""
    sched_setattr = {"x86_64": 314, "aarch64": 274}.get(os.uname().machine)
    if sched_setattr:
        wish = struct.pack("IIQiIQQQ", 48, os.SCHED_OTHER, 0, os.nice(0), 0, 8_000_000, 0, 0)  # a struct sched_attr
        ctypes.CDLL(None).syscall(sched_setattr, 0, wish, 0)


def main():
    words = [word.strip() for word in ",".join(sys.argv[1:]).split(",") if word.strip()]
    if words[:1] == ["--matrix"]:
        steps = matrix_steps(words[1:])
    else:
        steps = quick_steps() if words == ["--quick"] else chosen_steps(words) if words else all_steps()
    start = time.monotonic()
    # Shells let what they start in the background ignore SIGINT, and so would all that tests interrupt.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    # Counted are only reports of this run.
    shutil.rmtree(RESULTS, ignore_errors=True)
    RESULTS.mkdir(parents=True)
    remember_compilations()
    take_longer_turns()
    # Hundreds of interpreters import the same modules: each is compiled once, whatever the environment says.
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    # For many threads on few cores, and as in tests/black/conftest.py: libraries read these when they come.
    os.environ |= {"OPENBLAS_NUM_THREADS": "1", "DASK_DISTRIBUTED__CLIENT__SCHEDULER_INFO_INTERVAL": "1h"}
    outcomes = perform(steps)
    interpreters.end_parent()
    for reason, times in Counter(reason for outcome in outcomes for reason in outcome.skipped).most_common():
        print(f"{times:6} skipped: {reason}")
    failed = sum(outcome.failed for outcome in outcomes)
    print(f"{(time.monotonic() - start) / 60:.1f} minutes, {sum(os.times()[:4]):.0f} processor seconds")
    print(f"{sum(outcome.passed for outcome in outcomes)} passed, {failed} failed")
    return bool(failed)


if __name__ == "__main__":
    sys.exit(main())
