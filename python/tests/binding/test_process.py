"""The life of a process that uses cdask: importing, ending, forking, in silence."""
import os
import time

import numpy as np
import pytest
from silent_programs import PRELUDE, run

import cdask
from cdask.distributed import Client

# The end

@pytest.mark.parametrize("program", [
    "import cdask",
    "import cdask.dataframe, cdask.diagnostics, cdask.multiprocessing, cdask.threaded",
    "import cdask; cdask.delayed(1)",
], ids=["package", "modules", "context"])
def test_import(program):
    """Importing, and opening the library, is silent."""
    assert run(program) == 0


def test_computing():
    """So are computations under every scheduler, and failures."""
    assert run(PRELUDE + "check()") == 0


LIVING = """
sys.living = [df, df.value + 1, df.groupby("key"), df.value.sum(), cdask.delayed(abs)(-1), df.compute()]
watchers = [Profiler(), Profile(), ResourceProfiler(dt=0.01), ProgressBar(out=io.StringIO())]
for one in watchers:
    one.register()
check()

class Cycle:
    pass
cycle = Cycle()
cycle.itself, cycle.frame, cycle.watcher = cycle, df.value + 2, Profiler()
cycle.lazy = cdask.delayed(lambda: cycle)()
"""


@pytest.mark.parametrize("last", ["", "del cycle", "raise SystemExit(0)", "del cdask, dd, df",
                                  "for name in [*sys.modules]:\n"
                                  "    if name.startswith('cdask'): del sys.modules[name]"])
def test_exit_with_living_things(last):
    """Frames, results, watchers and garbage that is left do not disturb the interpreter's end."""
    assert run(PRELUDE + LIVING + last) == 0


RUNNING = """
running, release = threading.Event(), threading.Event()
source, target = os.pipe()

def wait(how):
    os.write(target, b"x")
    release.wait(30)

def compute(how):
    cdask.delayed(wait)(how).compute(scheduler=how)

def loop(how):
    number = 0
    while True:
        (df.value + number).sum().compute(scheduler=how)
        number += 1
        if number == 20:
            os.write(target, b"x")

threading.Thread(target=WORK, args=["HOW"], daemon=True).start()
os.read(source, 1)
"""


@pytest.mark.parametrize("how", ["sync", "threads", "processes"])
@pytest.mark.parametrize("work", ["compute", "loop"])
def test_exit_while_others_compute(work, how):
    """Threads that the interpreter does not wait for may be anywhere in the library."""
    assert run(PRELUDE + RUNNING.replace("WORK", work).replace("HOW", how)) == 0


def test_exit_waits_for_threads():
    """Those that it waits for come to their end."""
    assert run(PRELUDE + """
ended = []
def work():
    check()
    ended.append(True)
import atexit
atexit.register(lambda: ended or os._exit(5))
threading.Thread(target=work).start()
""") == 0


def test_after_the_end():
    """What runs later than the library's end gets an error, not a crash."""
    assert run("import atexit\natexit.register(lambda: late())" + PRELUDE + """
lazy, profiler = cdask.delayed(abs)(-1), Profiler()
check()
def late():
    for use in (lazy.compute, df.compute, lambda: df.value + 1, lambda: cdask.delayed(1),
                lambda: cdask.get_sync({"x": 1}, "x"), profiler.register, lambda: dd.read_csv("x")):
        try:
            use()
        except RuntimeError as problem:
            assert "the interpreter is ending" in str(problem)
        else:
            os._exit(5)
""") == 0


@pytest.mark.parametrize("keep", ["contextvars.ContextVar('lazy').set(lazy)", "os.register_at_fork(before=lambda lazy=lazy: None)"])
def test_a_lazy_object_outlives_the_modules(keep):
    """The library stays open for the daemon thread, and frees the object's arguments at the very end."""
    assert run(f"""
import contextvars, os, threading
import cdask
threading.Thread(target=threading.Event().wait, daemon=True).start()
lazy = cdask.delayed(len)([object()])
{keep}
del lazy
""") == 0


@pytest.mark.parametrize("how", ["sync", "threads", "processes"])
def test_exit_inside_of_a_task(how):
    """sys.exit() of a task ends the program that computes."""
    assert run(PRELUDE + f"cdask.delayed(sys.exit)(3).compute(scheduler='{how}')") == 3


# Forks

def test_fork():
    """Both sides of os.fork() go on computing, and end as ever."""
    assert run(PRELUDE + """
check()
child = os.fork()
check()
if not child:
    grandchild = os.fork()
    check()
    if not grandchild:
        sys.exit(3)
    assert os.waitstatus_to_exitcode(os.waitpid(grandchild, 0)[1]) == 3
    sys.exit(4)
assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 4
check()
""") == 0


def test_fork_inside_of_a_task():
    """A task may fork."""
    assert run(PRELUDE + """
def forking():
    child = os.fork()
    if not child:
        check()
        os._exit(6)
    return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
for how in ("sync", "threads", "processes"):
    assert cdask.delayed(forking)().compute(scheduler=how) == 6
""") == 0


def test_fork_during_an_import():
    """The child has no thread that would finish the module and release its lock."""
    assert run(PRELUDE + """
import signal
def pause(frame, event, arg):
    if frame.f_code.co_name == "<module>" and frame.f_globals["__name__"].endswith("._translation._strings"):
        is_importing.set()
        may_go_on.wait()
def use(trace=None):
    sys.settrace(trace)
    assert df.key.map(lambda key: key + 1, meta=("key", "int64")).sum().compute(scheduler="sync") == 10
is_importing, may_go_on = threading.Event(), threading.Event()
thread = threading.Thread(target=use, args=[pause])
thread.start()
assert is_importing.wait(60)
child = os.fork()
if not child:
    signal.alarm(60)
    use()
    os._exit(3)
may_go_on.set()
assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 3
""") == 0


@pytest.mark.parametrize("forks", ["by_itself", "by_computing"])
def test_fork_during_a_warning(forks):
    """Since 3.14 Python has a lock meanwhile, which pandas needs in most calls. Whoever shows the warning may be logging it."""
    assert run(f"""
import os, signal, sys, threading, warnings
import cdask
import logging
def show(*warning):
    is_showing.set()
    is_forking.wait()
    logging.getLogger("py.warnings")
def use_warnings():
    signal.alarm(60)
    with warnings.catch_warnings():
        return 3
def by_itself():
    if not (child := os.fork()):
        os._exit(use_warnings())
    return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
by_computing = lambda: cdask.delayed(use_warnings)().compute(scheduler="processes")
assert by_computing() == 3  # with its imports, which may need that lock
is_showing, is_forking = threading.Event(), threading.Event()
os.register_at_fork(before=is_forking.set)
warnings.showwarning = show
warnings.simplefilter("always", UserWarning)
sys.setswitchinterval(100)  # with a GIL, the thread now goes on only if the fork waits
threading.Thread(target=warnings.warn, args=["beware"]).start()
assert is_showing.wait(60) and {forks}() == 3
""") == 0


@pytest.mark.slow
def test_fork_beside_threads():
    """Whatever other threads compute and build, children find the library free."""
    assert run(PRELUDE + """
import logging, signal
logging.basicConfig()  # has hooks of its own around forks
is_over = False
def compute():
    while not is_over:
        (df.key + df.value).sum().compute(scheduler="sync")
def build():
    while not is_over:
        df.key + df.value
threads = [threading.Thread(target=one) for one in (compute, compute, build)]
for thread in threads:
    thread.start()
for i in range(100):
    child = os.fork()
    if not child:
        signal.alarm(20)
        assert (df.key - df.value).sum().compute(scheduler="sync") == -2
        os._exit(3)
    assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 3
is_over = True
for thread in threads:
    thread.join()
check()
""") == 0


@pytest.mark.parametrize("method", ["fork", "spawn", "forkserver"])
def test_multiprocessing(method, tmp_path):
    """Pools of the standard library, however they start, compute with cdask in their processes."""
    assert run(PRELUDE + f"""
import multiprocessing
from concurrent.futures import ProcessPoolExecutor
if __name__ == "__main__":
    check()
    start = multiprocessing.get_context("{method}")
    with start.Pool(2) as pool:
        assert os.getpid() not in pool.map(check, range(3))
        pool.close()
        pool.join()
    with ProcessPoolExecutor(1, start) as pool:
        assert os.getpid() != pool.submit(check).result()
    check()
""", tmp_path / "program.py") == 0


def test_an_exception_that_cannot_be_stored():
    """The task still fails, with the message."""
    assert run(PRELUDE + """
import traceback
traceback.format_exception = None
try:
    cdask.delayed(fail)().compute(scheduler="processes")
    sys.exit(1)
except RuntimeError as problem:
    assert "ValueError: boom" in str(problem)
""") == 0


def test_in_pools_of_threads():
    """A pool of threads computes with cdask, all at once."""
    assert run(PRELUDE + """
from concurrent.futures import ThreadPoolExecutor
with ThreadPoolExecutor(4) as pool:
    assert set(pool.map(check, range(8))) == {os.getpid()}
""") == 0


@pytest.mark.parametrize("get", ["get_sync", "get_threads", "get_processes"])
def test_exit_after_a_failure(get):
    """Garbage with an exception in it, whose traceback keeps the graph alive, may be found after the library's end."""
    assert run(PRELUDE + f"""
from cdask.local import {get} as get
try:
    get({{"a": (len, None), "b": (sum, ["a", 1])}}, ["a", "b"])
except TypeError as problem:
    problem.itself = problem
""") == 0


def test_exit_after_a_cluster():
    """So does what was noted about the classes of its results."""
    assert run(PRELUDE + """
from cdask.distributed import Client
with Client(n_workers=1, threads_per_worker=1, processes=False, dashboard_address=None) as client:
    assert client.submit(complex, 1, 2).result() == 1 + 2j
    problem = client.submit(fail).exception()
    problem.itself = problem
""") == 0


# Random numbers

def draw(number):
    """A random number of numpy, drawn while others are too, so that several processes take part."""
    time.sleep(0.02)
    return os.getpid(), np.random.random()


def test_processes_draw_numbers_of_their_own():
    """Those that are forked would else draw the same, and in the next computation again."""
    drawn = [pair for _ in range(2)
             for pair in cdask.compute(*[cdask.delayed(draw)(i) for i in range(8)], scheduler="processes", num_workers=4)]
    assert len({pid for pid, _ in drawn}) > 2
    assert len({number for _, number in drawn}) == 16


def test_workers_draw_numbers_of_their_own():
    """Also after they were restarted."""
    with Client(n_workers=2, threads_per_worker=1, dashboard_address=None) as client:
        drawn = client.gather(client.map(draw, range(8), pure=False))
        client.restart()
        drawn += client.gather(client.map(draw, range(8), pure=False))
    assert len({pid for pid, _ in drawn}) == 4
    assert len({number for _, number in drawn}) == 16


def test_forks_of_the_program_keep_its_numbers():
    """Whoever sets a seed and forks has the numbers of that seed."""
    cdask.delayed(abs)(-1).compute(scheduler="processes")
    np.random.seed(7)
    expected = np.random.RandomState(7).random()
    child = os.fork()
    if child == 0:
        os._exit(np.random.random() != expected)
    assert os.waitpid(child, 0)[1] == 0
    assert np.random.random() == expected
