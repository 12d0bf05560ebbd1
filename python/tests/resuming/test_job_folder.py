"""A job's folder keeps whole records for the next run, belongs to one job and one user, and goes when the job has finished."""
# ruff: noqa: F811
import contextlib
import os
import random
import signal
import subprocess
import sys
import textwrap
import threading
import time

import pytest
from programs import RUN, environment, python, write
from storage_fixtures import isolated, s3, s3_port  # noqa: F401

import cdask
from cdask._resume import _job

KIND = 999
OWN = "cdask-job-2"
BUSY = "is in use by another job"


def identity(number):
    return number.to_bytes(16, "big")


@contextlib.contextmanager
def failing(folder, **options):
    """A run that ends with an exception."""
    with pytest.raises(InterruptedError), cdask.resumable(folder, **options):
        yield _job.current()
        raise InterruptedError


def put_all(folder, records, durable=False, **options):
    with failing(folder, **options) as job:
        assert all(job.put(KIND, identity(number), data, durable) for number, data in records.items())
    return job.ticket


def records_in(folder, **options):
    with failing(folder, **options) as job:
        found = {int.from_bytes(one, "big"): job.get(KIND, one) for one in job.identities(KIND)}
    return {number: data for number, data in found.items() if data is not None}


def some_records(count):
    draw = random.Random(count)
    return {number: draw.randbytes(draw.choice([0, 1, 100, 4096, 4097, 40_000])) for number in range(count)}


@pytest.fixture
def state(tmp_path):
    return tmp_path / "state"


@pytest.fixture(params=["local", "fsspec", pytest.param("s3", marks=pytest.mark.outside)])
def anywhere(request, state):
    """The name of a folder, and a function that lists what is left of it."""
    if request.param == "s3":
        bucket = request.getfixturevalue("s3")
        return bucket.url, bucket.names
    if request.param == "fsspec":
        system = pytest.importorskip("fsspec").filesystem("memory")
        return f"memory://{state}", lambda: system.find(str(state))
    return str(state), lambda: os.listdir(state.parent)


# ---- records ----

def test_the_newest_records_outlast_runs_and_go_with_the_job(anywhere):
    folder, left = anywhere
    first = some_records(12)
    put_all(folder, first)
    put_all(folder, {3: b"again"}, durable=True)
    assert records_in(folder) == first | {3: b"again"} and left()
    with cdask.resumable(folder):
        assert _job.current().is_resumed
    assert not left() and _job.current() is None
    with cdask.resumable(folder):
        assert not _job.current().is_resumed and not _job.current().identities(KIND)


def test_a_task_that_outlives_its_run_changes_nothing_but_facts(anywhere):
    folder, _ = anywhere
    late = put_all(folder, {1: b"early"})
    put_all(folder, {2: b"second"})
    assert late.put(KIND, identity(1), b"late") and late.put(KIND, identity(3), b"late")
    assert late.put(KIND, identity(4), b"committed", durable=True)
    assert records_in(folder) == {1: b"early", 2: b"second", 4: b"committed"}


def test_a_late_record_does_not_reach_the_next_job(anywhere):
    folder, left = anywhere
    with cdask.resumable(folder):
        late = _job.current().ticket
    late.put(KIND, identity(1), b"late", durable=True)
    with cdask.resumable(folder):
        assert not _job.current().identities(KIND)
    assert not left()


def test_threads_and_processes_record_at_once(state):
    def record(ticket, first):
        for number in range(first, first + 200):
            ticket.put(KIND, identity(number), b"%d" % number * 300)

    with failing(state) as job:
        source = ("import sys; from cdask._resume._job import Ticket\n"
                  f"Ticket(sys.stdin.buffer.read()).put({KIND}, {identity(800)}, b'800' * 300)")
        done = subprocess.Popen([sys.executable, "-c", source], stdin=subprocess.PIPE)
        threads = [threading.Thread(target=record, args=(job.ticket, first)) for first in range(0, 800, 200)]
        for thread in threads:
            thread.start()
        done.communicate(job.ticket.encoded)
        for thread in threads:
            thread.join()
    assert records_in(state) == {number: b"%d" % number * 300 for number in range(801)}


def test_damage_loses_records_and_changes_none(tmp_path, capsys):
    records = some_records(20)
    for seed in range(30):
        draw, state = random.Random(seed), tmp_path / str(seed)
        put_all(state, records)
        log, = state.glob("*/log-*")
        content = bytearray(log.read_bytes())
        at = draw.randrange(len(content))
        content[at] ^= 1 << draw.randrange(8)
        log.write_bytes(content[:at] if seed % 3 == 0 else content)
        found = records_in(state)
        assert found.items() < records.items() and (seed % 3 == 0 or len(found) == len(records) - 1)
        assert capsys.readouterr().err == "computing again: the job's folder has a damaged record\n"


def test_a_large_record_is_verified_where_it_is_read(state):
    data = random.Random(0).randbytes(9 << 20)
    put_all(state, {1: data})
    with failing(state) as job:
        record = job.find(KIND, identity(1))
        assert job.ticket.read(record) == data
        with next(state.glob("*/log-*")).open("r+b") as log:
            log.seek(-1, os.SEEK_END)
            log.write(bytes([data[-1] ^ 1]))
        assert job.find(KIND, identity(1)) is None
        with pytest.raises(OSError, match="damaged record"):
            job.ticket.read(record)


@pytest.mark.parametrize("later", [{}, {2: b"second"}])
def test_a_run_without_its_seal_counts_only_while_no_later_one_has_records(state, later):
    put_all(state, {1: b"first"})
    put_all(state, later)
    next(state.glob("*/seal-*")).write_bytes(b"damaged" * 20)
    assert records_in(state) == (later or {1: b"first"})


# ---- safety ----

def test_the_files_of_the_user_stay(state):
    put_all(state, {1: b"a"})
    kept = [state / "notes.txt", state / OWN / "log-of-mine", state / "cdask-job-notes"]
    for path in kept:
        path.write_text("mine")
    with cdask.resumable(state):
        pass
    assert sorted(path for path in state.rglob("*") if path.is_file()) == sorted(kept)


def test_the_working_directory_stays(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with cdask.resumable("."):
        pass
    assert os.listdir(tmp_path) == []


@pytest.mark.parametrize("mode", [0o770, 0o707, 0o1777])
@pytest.mark.parametrize("name", ["", OWN])
def test_a_folder_that_others_can_write_is_refused(state, name, mode):
    put_all(state, {1: b"a"})
    (state / name).chmod(mode)
    with pytest.raises(PermissionError, match="other users can write.*chmod go-w"), cdask.resumable(state):
        pass
    (state / name).chmod(0o755)
    assert records_in(state) == {1: b"a"}


def test_a_folder_of_another_user_is_refused(state):
    folder = "/"
    if os.geteuid() == 0:
        (folder := state).mkdir()
        os.chown(folder, 65534, -1)
    with pytest.raises(PermissionError, match="belongs to another user"), cdask.resumable(folder):
        pass
    assert OWN not in os.listdir(folder)


def test_a_later_format_is_refused_and_stays(state):
    put_all(state, {1: b"a"})
    (state / OWN).rename(state / "cdask-job-3")
    with pytest.raises(NotImplementedError, match="format version 3"), cdask.resumable(state):
        pass
    assert os.listdir(state) == ["cdask-job-3"]


def test_wrong_arguments(state):
    state.write_text("a file")
    with pytest.raises(OSError, match="Not a directory"), cdask.resumable(state):
        pass
    with pytest.raises(TypeError, match="mended: expected functions"), cdask.resumable(state, mended=[3]):
        pass
    assert state.read_text() == "a file"


def test_mended_functions_go_by_their_names(state):
    with cdask.resumable(state, mended=[identity, cdask.delayed(put_all), "other"]):
        assert _job.current().mended == ("identity", "put_all", "other")


# ---- one job at a time ----

# The first run is killed while a child of it lives on, until the test closes their input.
TAKING_TURNS = f"""
    import os, subprocess, sys
    HOLDER = '''if True:
        import os, sys, warnings, cdask
        warnings.filterwarnings("ignore", "This process .* is multi-threaded")  # a thread renews the lease
        with cdask.resumable(sys.argv[1]):
            cdask._resume._job.current().put({KIND}, bytes(16), b"kept")
            if os.fork() == 0:
                print("holding", flush=True)
            sys.stdin.read()
            os._exit(0)'''
    import cdask
    with subprocess.Popen([sys.executable, "-c", HOLDER, sys.argv[1]], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        assert holder.stdout.readline() == b"holding\\n"
        try:
            with cdask.resumable(sys.argv[1]):
                sys.exit("two jobs have the folder")
        except OSError as problem:
            assert {BUSY!r} in str(problem), problem
        holder.kill()
        holder.wait()
        with cdask.resumable(sys.argv[1]):
            assert cdask._resume._job.current().get({KIND}, bytes(16)) == b"kept"
    """


def run_on_mount(folder, mount, source):
    """The program gets a folder in a file system of its own."""
    as_root = ["--user", "--map-root-user"] if os.geteuid() else []
    command = ["unshare", *as_root, "--mount", "sh", "-c", f'mount {mount} none "$0" && exec "$@"', folder]
    if sys.platform != "linux" or subprocess.run([*command, "true"], stderr=subprocess.DEVNULL).returncode:
        pytest.skip("no file system can be mounted here")
    return subprocess.run([*command, sys.executable, "-c", textwrap.dedent(source), folder / "state"], env=environment(),
                          capture_output=True, text=True)


@pytest.mark.parametrize("place", ["local", "shared", pytest.param("s3", marks=pytest.mark.outside)])
def test_a_second_job_is_refused_until_the_first_is_killed(request, tmp_path, place):
    if place == "shared":  # as which cdask treats every kind that it does not know
        done = run_on_mount(tmp_path, "-t ramfs", TAKING_TURNS)
    else:
        folder = request.getfixturevalue("s3").url if place == "s3" else "state"
        done = python(tmp_path, "-c", textwrap.dedent(TAKING_TURNS), folder)
    assert (done.returncode, done.stderr) == (0, "")


def test_a_process_has_one_job(state, tmp_path):
    with failing(state) as job:
        for folder in state, tmp_path / "other":
            with pytest.raises(OSError, match="already running another job"), cdask.resumable(folder):
                pass
        assert _job.current() is job and job.put(KIND, identity(1), b"a")
    assert records_in(state) == {1: b"a"} and os.listdir(tmp_path) == ["state"]


def test_the_lease_of_another_machine_counts_while_it_is_renewed(state):
    put_all(state, {1: b"a"})
    lease, has_ended = state / OWN / "0123456789abcdef.0.lease", threading.Event()
    lease.write_bytes(b"\1" * 16)

    def renew():
        while not has_ended.wait(0.02):
            lease.touch()

    renewing = threading.Thread(target=renew)
    renewing.start()
    try:
        with pytest.raises(OSError, match=BUSY), cdask.resumable(state):
            pass
    finally:
        has_ended.set()
        renewing.join()
    os.utime(lease, (time.time() - 29.5,) * 2)
    assert records_in(state) == {1: b"a"}


def test_a_run_that_has_lost_its_lock_removes_nothing(state, capsys):
    with cdask.resumable(state):
        _job.current().put(KIND, identity(1), b"a")
        next(state.glob("*/*.lease")).unlink()
    assert "could not be removed" in capsys.readouterr().err and records_in(state) == {1: b"a"}


# ---- full disks ----

def test_a_full_disk_costs_only_the_results_that_it_refuses(tmp_path):
    done = run_on_mount(tmp_path, "-t tmpfs -o size=64k", """
        import contextlib, os, sys, cdask
        os.chdir(os.path.dirname(sys.argv[1]))

        def noted(name, value):
            print(name)
            return value

        for _ in range(2):
            with contextlib.suppress(ZeroDivisionError), cdask.resumable("state"):
                small, large = cdask.delayed(noted)("small", 1), cdask.delayed(os.urandom)(100_000)
                head = cdask.delayed(noted)("head", large[:8])
                _, whole, first = cdask.compute(small, large, head, scheduler="sync")
                print(whole[:8] == first)
                1 / 0
        """)
    assert sorted(done.stdout.split()) == ["True", "True", "head", "head", "small"], done.stderr


def test_a_full_disk_fails_no_job(tmp_path):
    done = run_on_mount(tmp_path, "-t tmpfs -o size=64k,nr_inodes=32", f"""
        import contextlib, itertools, os, sys, cdask
        from cdask._resume._job import current
        os.chdir(os.path.dirname(sys.argv[1]))

        def run(work):
            with contextlib.suppress(ZeroDivisionError), cdask.resumable("state"):
                print(len(current().identities({KIND})), *work(lambda name, n: current().put({KIND}, name * 16, bytes(n))))
                1 / 0

        run(lambda put: [put(b"a", 5000), put(b"b", 100_000), put(b"c", 10)])
        with contextlib.suppress(OSError), open("filler", "wb") as filler:
            filler.write(bytes(100_000))
        run(lambda put: [put(b"d", 10)])
        os.remove("filler")
        run(lambda put: [put(b"e", 10)])
        with cdask.resumable("state"):
            print(len(current().identities({KIND})))
        with contextlib.suppress(OSError):
            for number in itertools.count():
                os.mkdir(str(number))
        run(lambda put: [put(b"f", 10)])
        """)
    assert done.stdout.splitlines() == ["0 True False True", "2 False", "2 True", "3", "0 False"], done.stderr
    assert done.stderr.count("not recorded: ") == done.stderr.count("No space left on device") == 3


# ---- the report ----

def test_the_report_is_prompt_and_short(state, capsys):
    with failing(state) as job:
        job.count("calls", 0, 5)
        job.computing_again("it is the first run")
    with cdask.resumable(state):
        job = _job.current()
        job.count("partitions", 412, 500)
        assert capsys.readouterr().err == "resumed: 412 of 500 partitions reused\n"
        job.count("calls", 1, 1)
        deadline = time.monotonic() + 60
        while not (said := capsys.readouterr().err) and time.monotonic() < deadline:
            time.sleep(0.02)
        assert said == "resumed: 1 of 1 calls reused\n"
        for number in range(100):
            job.count("calls", 1, 2)
            job.computing_again(f"cause {number // 2}")
    lines = capsys.readouterr().err.splitlines()
    assert lines[-1] == "resumed: 101 of 201 calls reused" and len(lines) < 12 and lines.count("computing again: cause 0") == 1


# ---- cdask run ----

@pytest.mark.parametrize("ending, status", [("", 0), ("sys.exit()", 0), ("sys.exit(3)", 3), ("1 / 0", 1),
                                            ("signal.raise_signal(signal.SIGINT)", -signal.SIGINT)])
def test_the_command_removes_the_folder_after_success(tmp_path, ending, status):
    write(tmp_path, {"job.py": f"import signal, sys, cdask\nprint(cdask._resume._job.current().mended)\n{ending}"})
    done = python(tmp_path, *RUN, "--resume", "state", "--mended", "f", "--mended", "g", "job.py")
    assert (done.returncode, done.stdout) == (status, "('f', 'g')\n") and (tmp_path / "state").exists() == bool(status)


def test_the_command_refuses_without_a_traceback(tmp_path, state):
    write(tmp_path, {"job.py": "print('ran')"})
    with cdask.resumable(state):
        done = python(tmp_path, *RUN, "--resume", "state", "job.py")
    assert done.returncode == 1 and BUSY in done.stderr and "Traceback" not in done.stderr and not done.stdout
    assert "--mended needs --resume" in python(tmp_path, *RUN, "--mended", "f", "job.py").stderr
