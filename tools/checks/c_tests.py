"""The builds, and the tests that are C programs: unit tests, the simulator, fuzzers and examples."""
from __future__ import annotations

import os
import re
import tempfile
from functools import partial
from pathlib import Path
from xml.etree import ElementTree

import out_of_memory
from layers import ROOT

from .outcome import BUILD, RESULTS, Outcome, Part, Skip, files, one_test, run, total, verdict
from .topics import NTURNS, SCENARIOS_WITHOUT_TURNS

FUZZ_SECONDS = 9  # of which half are its own, as other tests run at the same time
# Unit tests without a sanitizer run against what people install, so that no tree is compiled for them alone.
OPTIONS = {"release": ["-DCDASK_TESTS=ON"]}


def build(preset: str, *targets: str) -> Outcome:
    """Goes on after the first error, to show them all. Without `targets` it builds those of the preset."""
    ok, output = run("cmake", "--preset", preset, *OPTIONS.get(preset, []))
    if ok:
        ok, output = run("cmake", "--build", "--preset", preset, *(["--target", *targets] if targets else []), "--", "-k", "0")
    return one_test(ok, re.sub(r"^\[\d+/\d+\] .*\n", "", output, flags=re.M))


def cmocka_outcome(case: ElementTree.Element) -> Outcome:
    """Counts the test functions of one executable, from what it printed."""
    printed = case.findtext("system-out") or ""
    passed = sum(map(int, re.findall(r"^\[  PASSED  \] (\d+) test", printed, re.M)))
    failed = sum(map(int, re.findall(r"^\[  FAILED  \] (?:.*: )?(\d+) test", printed, re.M)))
    skipped = [Skip(case.attrib["name"], name) for name in sorted(set(re.findall(r"^\[  SKIPPED \] (\w+)$", printed, re.M)))]
    return Outcome(passed, 0 if case.get("status") == "run" else max(failed, 1), skipped=skipped)


def unit_tests(preset: str, *chosen: str, **variables: str) -> Outcome:
    """Runs the tests that these options of ctest choose, one after the other, with more environment variables."""
    with tempfile.NamedTemporaryFile(suffix=".xml", dir=RESULTS) as report:
        # The thread sanitizer's shadow memory has no place under some kernels' randomised layout.
        fixed = ["setarch", "-R"] if preset == "tsan" and run("setarch", "-R", "true")[0] else []
        ok, output = run(*fixed, "ctest", "--test-dir", BUILD / preset, *chosen, "--output-on-failure", "--no-tests=error",
                         "--test-output-size-passed", 1 << 20, "--output-junit", report.name, env=os.environ | variables)
        cases = list(ElementTree.parse(report.name).iter("testcase")) if os.path.getsize(report.name) else []
    outcome = total(map(cmocka_outcome, cases))
    return outcome._replace(failed=outcome.failed or int(not ok), output=output)


def unit_tests_by_layer(preset: str) -> list[Part]:
    """A part for each folder, without the scenarios below."""
    folders = sorted({source.parent.name for source in files("tests/unit/*/test_*.c")})
    return [partial(unit_tests, preset, "-R", f"^test_{name}_", "-E", "_api_out_of_memory_") for name in folders]


def failing_allocations(preset: str, every: int = 1, turn: int | None = None) -> list[Part]:
    """The scenarios that fail each allocation, or every Nth, take minutes, and have a part each. A turn fails an eighth."""
    def part(source: Path) -> Part:
        stride = every if turn is None or source in SCENARIOS_WITHOUT_TURNS else every * NTURNS
        return partial(unit_tests, preset, "-R", f"^{source.stem.replace('test_', 'test_api_', 1)}$",
                       CDASK_FAIL_EVERY=str(stride), CDASK_FAIL_TURN=str((turn or 0) * every))

    return [part(source) for source in files("tests/unit/api/test_out_of_memory_*.c")]


def check_out_of_memory() -> Outcome:
    return verdict(out_of_memory.complaints(BUILD / "release").values())


def simulate() -> Outcome:
    """Each cluster that is drawn from a seed is a test. One more checks that the same seeds give the same runs."""
    program = BUILD / "release/bin/cdask-sim"
    output = run(program, "--draw", "--runs", 400)[1]
    output += run(program, "--restarts", 1, "--storm", 3, "--task", 0.2, "--runs", 50)[1]  # no task may run twice
    output += run(program, *"--draw --runs 200 --task 0.0005 --nbytes 1000 --latency 0.0003 --storm 0.05 --deaths 30 --joins 50 "
                            "--pauses 60 --releases 200 --cancels 100 --restarts 10 --interrupts 100 --kills 30 "
                            "--renewals 30".split())[1]  # faults among successors
    output += run(program, "--draw", "--shape", "p2p-join", "--runs", 200)[1]
    # No renewal may lose a result, and no retry may begin while its attempt still runs.
    output += run(program, *"--renewals 2 --storm 3 --task 0.2 --shape shuffle --runs 50".split())[1]
    output += run(program, *"--hanging 0.1 --blocked 0.5 --retries 2 --shape shuffle --runs 50".split())[1]
    twice = [run(program, "--draw", "--runs", 20) for _ in range(2)]
    drawn, restarted, short, p2p, renewed, limited = re.findall(r"^(\d+) runs passed, (\d+) failed$", output, re.M)
    passed, failed = (sum(map(int, counts)) for counts in zip(drawn, restarted, short, p2p, renewed, limited))
    return total([Outcome(passed, failed, output), one_test(twice[0] == twice[1], "the same seeds are not the same runs\n")])


def run_fuzzer(name: str) -> Outcome:
    """It finds nothing within seconds; `make fuzz` takes longer."""
    with tempfile.TemporaryDirectory() as corpus:
        return one_test(*run(BUILD / "fuzz/fuzz" / name, f"-max_total_time={FUZZ_SECONDS}", f"-artifact_prefix={RESULTS}/",
                             corpus))


def run_examples() -> Outcome:
    """Each runs on a small set of the demonstration's data. That of TPC-H has its own, in test_query_suites.py."""
    data = RESULTS / "data"
    outcomes = [one_test(*run(BUILD / "release/bin/cdask", "demo-data", "--quiet", "--directory", data,
                              "--start", "2015-04-20", "--end", "2015-06-30", "--freq", "60s"))]
    for name in sorted({source.stem for source in files("examples/*.c")} - {"tpch_q5"}):
        ok, output = run(BUILD / f"release/examples/example_{name}", data / "stocks/GOOG/*.csv",
                         *([RESULTS / f"{name}.svg"] if name in ("timeline", "efficiency") else []), timeout=300)
        outcomes.append(one_test(ok and bool(output), f"example_{name}:\n{output}"))
    return total(outcomes)


def check_portable() -> Outcome:
    """The unit tests that reach src/platform, without its Linux implementation. `make portable` runs more."""
    return one_test(*run(ROOT / "tools/portable.sh",
                         "_platform_,_base_memory,_local_,_diagnostics_,_io_staging,_node_http,_api_share_cluster"))
