"""The check runs each test once, reports failures at once, and cannot pass by skipping."""
import functools
import os
import re
import subprocess
import sys
import types
from collections import Counter

import check
import pytest
from checks import python_tests
from checks.outcome import Outcome, Skip, verdict
from checks.runner import Run, Steps
from checks.topics import WITHOUT_TURNS
from tree import ROOT


def start_pytest(folder, source, *options):
    (folder / "test_made.py").write_text(f"import os, sys, pytest\n{source}")
    env = os.environ | {"PYTHONPATH": str(ROOT / "tests/plugins"), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    return subprocess.Popen([sys.executable, "-m", "pytest", "-q", "-p", "sampling", "-p", "events", *options], cwd=folder,
                            env=env, text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def results(folder, source, *options):
    with start_pytest(folder, source, *options) as process:
        outcome, seconds = python_tests.follow(process.stdout, process.wait)
    return outcome, [test.partition("::")[2] for test in seconds]


def perform(outcome, is_strict=False, name="Python face"):
    return Run(Steps({}, {}, {}, {name: [lambda: outcome]}, {}), is_strict).perform()


def test_sample_and_rest_have_each_test_once(tmp_path):
    cases = "@pytest.mark.parametrize('x', [1, 2])\ndef test_{}(x): pass\n"
    source = "".join([*(f"@pytest.mark.{mark}\n{cases.format(mark)}" for mark in ("outside", "slow")),
                      *map(cases.format, range(25)), f"@pytest.mark.always\n{cases.format('always')}"])
    main, rest, whole = (results(tmp_path, source, *options)[1] for options in (["--part=main"], ["--part=rest"], []))
    assert main == ["test_0[1]", "test_10[1]", "test_20[1]", "test_always[1]", "test_always[2]"]
    assert sorted(main + rest) == sorted(whole) and len(whole) == 56


def test_eight_turns_run_each_listed_case_once_and_the_others_every_time(tmp_path):
    cases = "@pytest.mark.parametrize('x', range({}))\ndef test_{}(x): pass\n"
    listed = {"long": 24, "few": 3, **dict.fromkeys("abcdef", 1)}
    source = "".join(cases.format(count, name) for name, count in {"sampled": 1, **listed, "unlisted": 5}.items())
    (tmp_path / "tests").mkdir()
    (tmp_path / "tests/sweeps.txt").write_text("".join(f"test_made.py::test_{name}\n" for name in listed))
    turns = [results(tmp_path, source, f"--turn={turn}")[1] for turn in range(7, 15)]
    for names in turns:
        counts = Counter(name.partition("[")[0].removeprefix("test_") for name in names)
        assert (counts["long"], counts["unlisted"]) == (3, 5) and sum(counts[name] for name in "abcdef") < 6
    assert Counter(Counter(name for names in turns for name in names).values()) == {1: sum(listed.values()), 8: 6}


def test_every_turn_has_the_sample(tmp_path):
    (tmp_path / "tests").mkdir()
    (tmp_path / "tests/sweeps.txt").write_text("test_made.py::test_long\ntest_made.py::test_always\n")
    cases = "@pytest.mark.parametrize('x', range(2))\ndef test_{}(x): pass\n"
    source = cases.format("long") + "@pytest.mark.always\n" + cases.format("always")
    for turn in 0, 1:
        assert {"test_long[0]", "test_always[0]", "test_always[1]"} <= set(results(tmp_path, source, f"--turn={turn}")[1])


def test_every_nth_case_begins_at_the_turn(tmp_path):
    source = "@pytest.mark.parametrize('x', range(6))\ndef test_a(x): pass\n"
    assert results(tmp_path, source, "--every=3", "--first=7")[1] == ["test_a[1]", "test_a[4]"]


def test_an_excuse_covers_only_its_test_or_program(tmp_path):
    source = ("def test_a(): assert False\ndef test_ab(): pass\ndef run_program(data): raise AssertionError(data)\n"
              "def test_one(): run_program('old')\ndef test_two(): run_program('old'), run_program('new')\n")
    excuses = ["test_a", "test_one in the program with old", "test_two in the program with old"]
    assert results(tmp_path, source, "-p", "excuses", *(f"--excuse=test_made.py::{one}" for one in excuses))[0][:2] == (2, 1)


def test_an_excuse_of_a_removed_module_leaves_the_other_tests(tmp_path):
    source = "from json import _gone\ndef test_a(): _gone.name\ndef test_b(): assert 'json._gone' not in sys.modules\n"
    assert results(tmp_path, source, "-p", "excuses", "--excuse=test_made.py::test_a and its module json._gone")[0][:2] == (1, 0)


@pytest.mark.parametrize(("options", "counts"), [("--part=main", (1, 8)), ("--part=rest", (8, 0)), ("--turn=1", (2, 7))])
def test_cases_that_are_left_out_are_counted(tmp_path, options, counts):
    (tmp_path / "tests").mkdir()
    (tmp_path / "tests/sweeps.txt").write_text("test_made.py::test_long\n")
    source = "def test_sampled(): pass\n@pytest.mark.parametrize('x', range(8))\ndef test_long(x): pass"
    outcome = perform(results(tmp_path, source, options)[0], True)
    assert (outcome.passed, outcome.left_out) == counts


steps_of_turn = functools.cache(check.all_steps)  # each call lists all test files


def test_eight_turns_run_every_file_in_each_environment_of_the_wheel():
    def files(name, *turns):
        return sorted(path for turn in turns for part in steps_of_turn(turn).waiting[f"wheel, {name}"] for path in part.args[1])

    in_all = [path for path in WITHOUT_TURNS if path.is_relative_to(ROOT / "python/tests")]
    turns = range(5, 13)
    assert in_all and files("oldest", *turns) == files("newest", *turns) == sorted(files("oldest", None) + 7 * in_all)
    assert set(files("oldest", 5)) & set(files("newest", 5)) == set(in_all)


@pytest.mark.parametrize(("step", "every"), [("failing allocations", 1), ("unit tests, address sanitizer", 11)])
def test_turns_divide_the_failing_allocations_but_not_those_of_commits(step, every):
    def failed(turn, scenario="joins"):
        [variables] = [part.keywords for part in steps_of_turn(turn).computing[step] if part.args[2].endswith(f"y_{scenario}$")]
        stride = int(variables["CDASK_FAIL_EVERY"])
        return range(int(variables["CDASK_FAIL_TURN"]) % stride, 1000, stride)

    assert sorted(number for turn in range(5, 13) for number in failed(turn)) == [*failed(None)] == [*range(0, 1000, every)]
    assert failed(5, "commits") == failed(None)


def test_the_thread_sanitizer_and_the_fuzzers_alternate_with_their_builds():
    whole, odd, even = (set(check.names_of(steps_of_turn(turn))) for turn in (None, 5, 6))
    assert whole - odd == {"build thread sanitizer", "unit tests, thread sanitizer"}
    assert whole - even == {"build fuzzers", "fuzzers, seconds"}


def sweeps():
    return [(line.partition("::")[0], line.rpartition("::")[2])
            for line in (ROOT / "tests/sweeps.txt").read_text().splitlines() if not line.startswith("#")]


def test_sweeps_name_functions_that_exist():
    assert sweeps() and [name for path, name in sweeps() if f"def {name}(" not in (ROOT / path).read_text()] == []


def test_commits_and_lost_rows_take_no_turns():
    words = re.compile(r"_(commit|journal|killed|los[est]s?(_|$))")
    assert [name for path, name in sweeps() if ROOT / path in WITHOUT_TURNS or words.search(name)] == []


def test_file_of_slow_tests_has_one_in_the_sample(tmp_path):
    source = "pytestmark = pytest.mark.slow\ndef test_a(): pass\ndef test_b(): pass"
    assert results(tmp_path, source, "--part=main")[1] == ["test_a"]


def test_main_and_rest_share_only_the_build_and_the_divided_files():
    main, rest = check.main_steps(), check.rest_steps()
    assert set(check.names_of(main)) & set(check.names_of(rest)) == {"build release", *python_tests.FOLDERS}
    found = sorted(path for folder in ("tests", "python/tests") for path in (ROOT / folder).rglob("test_*.py")
                   if path.parent != ROOT / "tests/upgrade")  # which needs the second build of `make compat`
    for steps in main, rest, check.all_steps(0):
        assert sorted(path for name in python_tests.FOLDERS for part in steps.waiting[name] for path in part.args[0]) == found


def test_failure_is_printed_before_the_next_test_ends(tmp_path, monkeypatch):
    """The second test waits for what is printed of the first."""
    source = "def test_a(): assert 0\ndef test_b(): assert input() == 'FAILED test_made.py::test_a'"
    with start_pytest(tmp_path, source, "--capture=no") as process:
        monkeypatch.setattr(python_tests, "say", lambda text: print(text, file=process.stdin, flush=True))
        assert python_tests.follow(process.stdout, process.wait)[0][:2] == (1, 1)


def test_only_a_silent_pytest_is_killed(tmp_path, monkeypatch):
    """The clock is the test's. Each event comes just in time, and the last test prints but never ends."""
    now, limit = 0, 0.01
    monkeypatch.setattr(python_tests, "SILENT_SECONDS", limit)
    monkeypatch.setattr(python_tests, "time", types.SimpleNamespace(monotonic=lambda: now))
    source = "def test_a(): pass\ndef test_b(): pass\ndef test_hangs():\n    while True: print('busy')"

    def timed(lines):
        nonlocal now
        for line in lines:
            yield line
            if line.startswith(python_tests.EVENT) or "busy" in line:
                now += 0.9 * limit

    with start_pytest(tmp_path, source, "--capture=no") as process, python_tests.watchdog(process.stdout, process.kill) as lines:
        outcome, _ = python_tests.follow(timed(lines), process.wait)
    assert outcome[:2] == (2, 1) and outcome.output.startswith("pytest ended with status -9 at test_made.py::test_hangs")


@pytest.mark.parametrize("source", [
    "def test_a(): os.kill(os.getpid(), 9)",
    "def test_a(): os._exit(0)",
    "import no_such_module",
    "@pytest.fixture\ndef f():\n    yield\n    raise OSError\ndef test_a(f): pass",
], ids=["crash", "exit", "import", "teardown"])
def test_other_ends_are_failures(tmp_path, source):
    assert results(tmp_path, source)[0].failed


@pytest.mark.parametrize("source", ["pytest.importorskip('absent')", "def test_a(): pytest.importorskip('absent')"])
def test_missing_package_fails_a_strict_run(tmp_path, source):
    outcome = results(tmp_path, source)[0]._replace(passed=1)
    assert [perform(outcome, is_strict).failed for is_strict in (False, True)] == [0, 1]


def test_listed_reason_holds_for_its_step():
    outcome = Outcome(passed=1, skipped=[Skip("test_a", "pandas before 3.0 differs")])
    assert [perform(outcome, True, name).failed for name in ("wheel, oldest", "Python face")] == [0, 1]


def test_step_that_skips_everything_fails():
    assert perform(Outcome(skipped=[Skip("test_a", "no reason")])).failed == 1


def test_nothing_runs_after_a_failed_build():
    steps = Steps({}, {"build release": [lambda: Outcome(failed=1)]}, {}, {"examples": [lambda: Outcome(passed=1)]}, {})
    assert Run(steps, False).perform()[:2] == (0, 1)


def test_static_check_counts_once():
    assert [verdict(complaints)[:2] for complaints in (["", "", ""], ["a.c: wrong", "", "b.c: wrong"])] == [(1, 0), (0, 1)]
