"""Time limits on the local schedulers: a task is interrupted, cleans up, and fails with TimeoutError or is retried."""
import asyncio
import ctypes
import datetime
import fcntl
import mmap
import os
import subprocess
import sys
import threading
import time
import traceback
import warnings

import pandas as pd
import pytest
from silent_programs import run

import cdask
import cdask.dataframe as dd

LOCAL = ["sync", "threads", "processes"]
SHORT = "300ms"
NATTEMPTS = mmap.mmap(-1, 1)  # forks share it; with a file, a busy disk could use up the limit


@pytest.fixture(autouse=True)
def no_attempts():
    NATTEMPTS[0] = 0


def note(path):
    with open(path, "a") as file:
        file.write("x")


def spin(path=None):
    try:
        while True:
            try:
                sum(range(100))
            except Exception:
                pass
    finally:
        if path:
            note(path)


def stuck_at_first(nstuck, stay):
    NATTEMPTS[0] += 1
    if NATTEMPTS[0] <= nstuck:
        stay()
    return NATTEMPTS[0]


def hold_gil():
    ctypes.PyDLL(None).sleep(600)


def names_in(problem):
    return [frame.name for frame in traceback.extract_tb(problem.__traceback__)]


def limited(function, *args, limit=SHORT, **annotations):
    with cdask.annotate(time_limit=limit, **annotations):
        return cdask.delayed(function)(*args)


@pytest.mark.parametrize("scheduler", LOCAL)
def test_a_loop_is_interrupted_and_cleans_up(scheduler, tmp_path):
    with pytest.raises(TimeoutError, match="time limit of 0.3 s") as raised:
        limited(spin, tmp_path / "cleaned").compute(scheduler=scheduler)
    assert "spin" in names_in(raised.value)
    assert (tmp_path / "cleaned").read_text() == "x"


@pytest.mark.parametrize("scheduler", LOCAL)
def test_retries_apply_and_earlier_tasks_run_once(scheduler, tmp_path):
    def first():
        note(tmp_path / "first")
        return 2

    assert limited(stuck_at_first, cdask.delayed(first)(), spin, retries=2).compute(scheduler=scheduler) == 3
    assert (tmp_path / "first").read_text() == "x"
    NATTEMPTS[0] = 0
    with pytest.raises(TimeoutError):
        limited(stuck_at_first, 2, spin, retries=1).compute(scheduler=scheduler)
    assert NATTEMPTS[0] == 2


async def awaits(path):
    try:
        await asyncio.Event().wait()
    finally:
        await asyncio.sleep(0)
        note(path)


def runs_a_loop(path):
    asyncio.run(awaits(path))


@pytest.mark.parametrize("scheduler", LOCAL)
def test_a_coroutine_is_cancelled_and_cleans_up(scheduler, tmp_path):
    with pytest.raises(TimeoutError, match="time limit of 1 s") as raised:
        limited(runs_a_loop, tmp_path / "cleaned", limit=1).compute(scheduler=scheduler)
    assert "awaits" in names_in(raised.value)
    assert (tmp_path / "cleaned").read_text() == "x"


def waits_for_grandchild(path):
    with open(path, "w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        subprocess.run("sleep 600; true", shell=True, stdout=file)


def test_subprocesses_end_with_the_process_of_their_task(tmp_path):
    with pytest.raises(TimeoutError, match="in waits_for_grandchild"):
        limited(waits_for_grandchild, tmp_path / "lock", limit=1).compute(scheduler="processes")
    with open(tmp_path / "lock") as file:
        fcntl.flock(file, fcntl.LOCK_EX)  # waits for all that have inherited it


def test_other_errors_are_not_retried(tmp_path):
    def fail():
        note(tmp_path / "attempts")
        raise TimeoutError("of a server")

    with pytest.raises(TimeoutError, match="of a server"):
        limited(fail, limit="1h", retries=3).compute(scheduler="threads")
    assert (tmp_path / "attempts").read_text() == "x"


def test_the_setting_holds_unless_an_annotation_lifts_it():
    with cdask.config.set(time_limit="50ms"):
        with pytest.raises(TimeoutError):
            cdask.delayed(spin)().compute()
        assert limited(time.sleep, 0.3, limit=None).compute() is None


def test_a_limit_counts_only_the_attempt():
    """The task waits for an input for longer than its limit."""
    assert limited(str, cdask.delayed(time.sleep)(2.2), limit=2).compute(scheduler="threads") == "None"


@pytest.mark.parametrize("limit", [0, -1, "soon", "", "m", "-5s", float("nan"), datetime.timedelta(0), True, [1]])
def test_a_bad_limit_is_refused_when_it_is_given(limit):
    with pytest.raises((ValueError, TypeError), match="positive duration"), cdask.annotate(time_limit=limit):
        pass
    with pytest.raises((ValueError, TypeError), match="positive duration"):
        cdask.config.set(time_limit=limit)
    assert cdask.config.get("time_limit", None) is None


@pytest.mark.parametrize("scheduler", LOCAL)
def test_a_function_of_partitions_is_interrupted_and_nothing_is_written(scheduler, tmp_path):
    rows = dd.from_pandas(pd.DataFrame({"a": range(6)}), npartitions=3)
    stuck = rows.map_partitions(lambda part: spin() if 5 in part.a.values else part, meta=rows._meta)
    with cdask.annotate(time_limit=1), cdask.config.set(scheduler=scheduler), pytest.raises(TimeoutError):
        stuck.to_parquet(tmp_path / "out")
    assert not list(tmp_path.rglob("*"))


USERS = {
    "apply": lambda rows, call: rows.apply(call, axis=1, meta=("a", int)),
    "groupby.apply": lambda rows, call: rows.groupby("a").apply(lambda group: call(group.b), meta=("x", int)),
    "groupby.transform": lambda rows, call: rows.groupby("a").b.transform(call, meta=("b", int)),
    "Aggregation": lambda rows, call: rows.groupby("a").b.agg(dd.Aggregation(
        "own", lambda groups: groups.agg(call), lambda groups: groups.sum())),
    "from_map": lambda rows, call: dd.from_map(call, [1], meta=rows._meta),
}


@pytest.mark.parametrize("use", USERS.values(), ids=USERS)
def test_a_function_is_interrupted_also_if_pandas_calls_it(use):
    """Only an attempt that has ended is retried."""
    def call(given):
        next(stays, int)()
        return pd.DataFrame({"a": [1], "b": [2]}) if isinstance(given, int) else given.sum().sum()

    stays = iter([])
    lazy = use(dd.from_pandas(pd.DataFrame({"a": [1, 2, 1, 2], "b": [3, 4, 5, 6]}), npartitions=2), call)
    stays = iter([spin])
    assert len(lazy.compute(scheduler="threads", time_limit=SHORT, retries=100)) and not list(stays)


def test_an_import_is_not_interrupted(tmp_path, monkeypatch):
    (tmp_path / "slow_package.py").write_text("import time\nfor _ in range(10):\n    time.sleep(0.05)\nis_complete = True\n")
    monkeypatch.syspath_prepend(tmp_path)
    assert limited(lambda: __import__("slow_package").is_complete, retries=20).compute(scheduler="sync")
    del sys.modules["slow_package"]


@pytest.mark.parametrize("scheduler", ["sync", "threads"])
def test_the_functions_of_a_nested_computation_are_interrupted(scheduler):
    inner = cdask.delayed(stuck_at_first)(1, spin)
    assert limited(lambda: inner.compute(scheduler=scheduler), retries=100).compute(scheduler="threads") >= 2


@pytest.mark.parametrize("scheduler", LOCAL)
def test_a_function_that_catches_the_interrupt_still_fails(scheduler):
    def catches():
        try:
            spin()
        except BaseException:
            return "partial"

    with pytest.raises(TimeoutError, match="time limit"):
        limited(catches).compute(scheduler=scheduler)


def test_interrupts_leave_warnings_usable_in_other_threads():
    """Since 3.14 Python has a lock for them, which most calls of pandas take. Some of these interrupts come while it does."""
    assert run("""
import contextlib, os, threading, warnings, cdask
def task():
    while True:
        warnings.resetwarnings()
        sum(range(50))
for _ in range(100):
    with cdask.annotate(time_limit="5ms"), contextlib.suppress(TimeoutError):
        cdask.delayed(task)().compute(scheduler="sync")
other = threading.Thread(target=warnings.resetwarnings)
other.start()
other.join(60)
os._exit(4 if other.is_alive() else 3)
""") == 3


def test_an_interrupt_never_reaches_the_next_task():
    """Attempts end at about their limit, so that requests race with returns."""
    def until_limit(seconds):
        end = time.perf_counter() + seconds
        while time.perf_counter() < end:
            pass

    def calm(_):
        until_limit(0.002)
        return 1

    def racing():
        lengths = [0.002, 0.004, 0.007, 0.012]
        return limited(lambda: until_limit(lengths.pop() if lengths else 0), limit="2ms", retries=10_000)

    results = [cdask.delayed(calm)(racing()) for _ in range(20)]
    assert cdask.compute(*results, scheduler="threads", num_workers=2) == (1,) * 20


def test_a_task_that_computes_is_interrupted_outside_the_library():
    def computes_for_ever():
        while True:
            cdask.delayed(abs)(-1).compute(scheduler="sync")
            cdask.delayed(abs)(-1).compute(scheduler="threads")

    for _ in range(3):
        with pytest.raises(TimeoutError) as raised:
            limited(computes_for_ever, limit="100ms").compute(scheduler="threads")
        assert "computes_for_ever" in names_in(raised.value)


def test_threads_leave_a_blocked_function_behind_with_a_warning():
    def blocked():
        release.wait()

    release = threading.Event()
    try:
        with pytest.warns(UserWarning, match="still runs"), pytest.raises(TimeoutError, match="in blocked"):
            limited(blocked).compute(scheduler="threads")
    finally:
        release.set()


def test_sync_warns_while_it_waits_for_a_blocked_function():
    release = threading.Event()
    with warnings.catch_warnings(), pytest.raises(TimeoutError):
        warnings.simplefilter("always")
        warnings.showwarning = lambda message, *rest: "still runs" in str(message) and release.set()
        limited(lambda: release.wait()).compute(scheduler="sync")
    assert release.is_set()


def test_processes_end_a_call_that_holds_the_gil_and_no_other_fails(tmp_path):
    others = [cdask.delayed(note)(tmp_path / f"other-{i}") for i in range(20)]
    stuck = limited(stuck_at_first, 1, hold_gil, retries=1)
    assert cdask.compute(*others[:10], stuck, *others[10:], scheduler="processes", num_workers=2)[10] == 2
    assert [path.read_text() for path in tmp_path.glob("other-*")] == ["x"] * 20


@pytest.mark.parametrize("stay", [lambda: time.sleep(600), hold_gil], ids=["sleep", "gil"])
def test_processes_show_where_a_blocked_call_was(stay):
    def blocked():
        stay()

    with pytest.raises(TimeoutError, match="in blocked"):
        limited(blocked).compute(scheduler="processes")


def test_a_warning_says_that_dask_stops_no_task():
    get = pytest.importorskip("dask.threaded").get
    with pytest.warns(UserWarning, match="time_limit has no effect"):
        assert limited(abs, -1).compute(scheduler=get) == 1
    with cdask.config.set(time_limit="1h"), pytest.warns(UserWarning, match="time_limit has no effect"):
        assert cdask.delayed(abs)(-1).compute(scheduler=get) == 1


SCRIPT = """
import ctypes, time, traceback
import dask

def sleeps():
    try:
        time.sleep(600)
    finally:
        print("cleaned", flush=True)

def holds_gil():
    ctypes.PyDLL(None).sleep(600)

if __name__ == "__main__":
    for function in sleeps, holds_gil:
        try:
            dask.delayed(function)().compute(scheduler="processes")
        except TimeoutError:
            print(f"in {function.__name__}" in traceback.format_exc(), flush=True)
"""


def run_with(limit, script):
    command = [sys.executable, "-m", "cdask", "run", "--time-limit", limit, os.fspath(script)]
    return subprocess.run(command, capture_output=True, text=True, timeout=300)


def test_the_flag_of_cdask_run_ends_calls_in_spawned_processes(tmp_path):
    (script := tmp_path / "program.py").write_text(SCRIPT)
    done = run_with("300ms", script)
    assert done.stdout.split() == ["cleaned", "True", "True"], done.stderr
    refused = run_with("soon", script)
    assert refused.returncode == 2 and "no positive duration" in refused.stderr


def test_a_shell_command_does_not_delay_the_end_of_a_spawned_process(tmp_path):
    """The command waits for the program."""
    (script := tmp_path / "program.py").write_text(f"""
import os, pathlib, dask
if __name__ == "__main__":
    try:
        dask.delayed(os.system)("until [ -e {tmp_path}/end ]; do sleep 0.1; done").compute(scheduler="processes")
    except TimeoutError:
        print("timed out")
    finally:
        pathlib.Path("{tmp_path}/end").touch()
""")
    done = run_with("300ms", script)
    assert done.stdout == "timed out\n", done.stderr
