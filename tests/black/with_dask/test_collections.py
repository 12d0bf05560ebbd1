"""Programs of Dask's collections, as people write them, on cdask's scheduler with two of Dask's workers."""
import functools
import operator
import os
import signal
import sys
import time
import warnings

import dask
import dask.array as da
import dask.bag as db
import dask.dataframe as dd
import numpy as np
import pandas as pd
import pytest
from cluster import Cluster
from dask import delayed
from distributed import Client, get_client, wait
from python_tasks import fail_until, inc, where

TIMEOUT = 120


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """Workers called alice and bob; bob has two FOOs."""
    cluster = Cluster(tmp_path_factory.mktemp("cluster"))
    try:
        cluster.start_worker("--no-nanny", "--name", "alice")
        cluster.start_worker("--no-nanny", "--name", "bob", "--resources", "FOO=2")
        yield cluster
    finally:
        cluster.close()


@pytest.fixture
def client(cluster):
    with Client(cluster.address, timeout=TIMEOUT) as client:
        client.wait_for_workers(2, timeout=TIMEOUT)
        yield client


# Delayed calls

def test_delayed(client):
    """compute() of one, of several, of containers, and of what futures are part of."""
    ones = [delayed(inc)(i) for i in range(50)]
    total = delayed(sum)(ones)
    assert total.compute() == 1275
    assert dask.compute(ones[0], [total, {"a": ones[1]}], 7) == (1, [1275, {"a": 2}], 7)
    assert (total * 2 + delayed(len)([1, total])).compute() == 2552
    future = client.submit(inc, 41)
    assert client.compute(delayed(inc)(future)).result(timeout=TIMEOUT) == 43
    assert client.submit(operator.add, client.compute(total), future).result(timeout=TIMEOUT) == 1317


def test_delayed_persists(client):
    """What is kept is computed once, and can be used in further collections."""
    kept = client.persist(delayed(where)())
    assert delayed(str)(kept).compute() == str(kept.compute()) == client.compute(kept).result(timeout=TIMEOUT)


def test_annotations(client, tmp_path):
    """Of layers, of a context, and of the call; the closest counts."""
    names = {worker["name"]: address for address, worker in client.scheduler_info(n_workers=-1)["workers"].items()}
    with dask.annotate(workers=["bob"]):
        at_bob = delayed(where)()
    with dask.annotate(resources={"FOO": 1}):
        with_foo = delayed(where)()
    with dask.annotate(retries=1):
        again = delayed(fail_until)(tmp_path / "a", 1)
    assert dask.compute(at_bob, with_foo, again) == (names["bob"], names["bob"], 2)
    assert client.compute(delayed(where)(), workers=["alice"]).result(timeout=TIMEOUT) == names["alice"]
    assert client.compute(at_bob, workers=["alice"], allow_other_workers=True).result(timeout=TIMEOUT) == names["bob"]


def test_delayed_fails(client):
    """The exception is the task's own, with its traceback, and nothing else suffers."""
    with pytest.raises(ZeroDivisionError):
        (delayed(inc)(1) / delayed(inc)(-1)).compute()
    assert delayed(inc)(1).compute() == 2


# Bags

def test_bag(client):
    words = db.from_sequence(["a b", "b c", "c", "d e f"], npartitions=3).map(str.split).flatten()
    assert sorted(words.compute()) == ["a", "b", "b", "c", "c", "d", "e", "f"]
    assert dask.compute(words.count(), words.distinct().count()) == (8, 6)
    kept = words.persist()
    wait(kept)
    assert kept.map(ord).sum().compute() == sum(map(ord, "abbccdef"))
    assert words.take(2) == ("a", "b")
    assert dict(words.frequencies().compute()) == {"a": 1, "b": 2, "c": 2, "d": 1, "e": 1, "f": 1}


# What the scheduler's Python builds

TABLE = pd.DataFrame({"key": np.arange(1000) % 7, "x": np.arange(1000.0)}, index=pd.RangeIndex(1000, name="row"))


def test_array(client):
    x = da.arange(10_000, chunks=1000).reshape(100, 100)
    expected = np.arange(10_000).reshape(100, 100)
    assert (x + x.T).sum().compute() == (expected + expected.T).sum()
    kept = x.rechunk((50, 20)).persist()
    np.testing.assert_array_equal(kept[:, ::2].compute(), expected[:, ::2])
    total, row = dask.compute(kept.mean(), kept[3])
    assert total == expected.mean() and (row == expected[3]).all()


def test_dataframe(client):
    df = dd.from_pandas(TABLE, npartitions=5)
    pd.testing.assert_frame_equal(df[df.x > 10].compute(), TABLE[TABLE.x > 10])
    pd.testing.assert_frame_equal(df.groupby("key").agg(["sum", "count"]).compute(),
                                  TABLE.groupby("key").agg(["sum", "count"]))
    kept = client.persist(df.assign(y=df.x * 2))
    assert client.compute(kept.y.sum()).result(timeout=TIMEOUT) == TABLE.x.sum() * 2
    future = client.submit(len, kept)  # a collection as an argument
    assert future.result(timeout=TIMEOUT) == 1000


def test_arrays_of_futures(client):
    parts = [client.submit(np.full, 10, i) for i in range(3)]
    array = da.concatenate([da.from_delayed(delayed(part), (10,), int) for part in parts])
    assert array.sum().compute() == 30


def whole_sum(n):
    with get_client() as client:
        return client.compute(da.arange(n, chunks=n // 4).sum()).result(timeout=TIMEOUT)


def test_collections_in_tasks(client):
    assert client.submit(whole_sum, 100).result(timeout=TIMEOUT) == 4950


def test_callables_as_annotations(client):
    with dask.annotate(workers=lambda key: ["bob"]):
        at_bob = delayed(where)()
        assert client.scheduler_info(n_workers=-1)["workers"][at_bob.compute()]["name"] == "bob"
        assert client.scheduler_info(n_workers=-1)["workers"][client.submit(where).result()]["name"] == "bob"


def annotated(function):
    """A call whose graph has the scheduler's Python run `function`."""
    with dask.annotate(note=function):
        return delayed(inc)(1)


def leave(key):
    os._exit(7)


def sleep(key):
    time.sleep(5)


def test_python_dies(client):
    """Whoever has sent the graph is told; the next one is built by another process."""
    with pytest.raises(RuntimeError, match="could not build this graph: it has ended with status 7"):
        annotated(leave).compute()
    assert da.ones(4, chunks=2).sum().compute() == 4


def test_cycles(client):
    """Found by the scheduler, and by its Python."""
    with pytest.raises(RuntimeError, match="cycle"):
        client.get({"x": (inc, "y"), "y": (inc, "x")}, "x")
    with dask.annotate(note=lambda key: 1), pytest.raises(RuntimeError, match="[Cc]ycle"):
        client.get({"x": (inc, "y"), "y": (inc, "x")}, "x")


def test_missing_module(client, tmp_path, monkeypatch):
    """The message names the module, the Python and what to do."""
    (tmp_path / "only_here.py").write_text("def note(key):\n    return 1\n")
    monkeypatch.syspath_prepend(tmp_path)
    import only_here
    with pytest.raises(RuntimeError, match="No module named 'only_here'.*The scheduler's Python is .*--python"):
        annotated(only_here.note).compute()


@pytest.mark.parametrize(("asked", "message"), [
    ({"priority": "high"}, "priority= takes a number, not text"),
    ({"retries": [3]}, "retries= takes a number, not an array"),
    ({"resources": ["FOO"]}, "resources= takes names and amounts"),
    ({"resources": {"FOO": "1"}}, "resources= takes names and amounts")])
def test_wishes_of_wrong_kind(client, asked, message):
    """They are refused: without them, tasks would run where they must not."""
    with pytest.raises(RuntimeError, match=message):
        client.submit(inc, 1, **asked).result(timeout=TIMEOUT)
    with pytest.raises(RuntimeError, match=message):
        client.compute(delayed(inc)(1), **asked).result(timeout=TIMEOUT)


def test_workers_lack_module(client, tmp_path, monkeypatch):
    """Whoever has sent the task is told, and the workers stay: they would end if they could not unpickle what they are sent."""
    (tmp_path / "only_at_client.py").write_text("def add(numbers, one):\n    return numbers + one\n")
    monkeypatch.syspath_prepend(tmp_path)
    import only_at_client
    workers = set(client.scheduler_info()["workers"])
    numbers = np.arange(100_000)  # which travel in buffers beside the pickle
    for call in (client.submit(only_at_client.add, 1, 1), client.submit(only_at_client.add, numbers, 1),
                 client.compute(delayed(only_at_client.add)(delayed(inc)(1), 1))):
        with pytest.raises(ModuleNotFoundError, match="No module named 'only_at_client'"):
            call.result(timeout=TIMEOUT)
    assert client.submit(np.sum, numbers).result(timeout=TIMEOUT) == numbers.sum()
    assert set(client.scheduler_info()["workers"]) == workers


def test_uploaded_file(client, tmp_path, monkeypatch):
    """What the client uploads is there for graphs, too; for later processes as well."""
    path = tmp_path / "uploaded_here.py"
    path.write_text("def note(key):\n    return 1\n")
    client.upload_file(str(path))
    monkeypatch.syspath_prepend(tmp_path)
    import uploaded_here
    assert annotated(uploaded_here.note).compute() == 2
    with pytest.raises(RuntimeError, match="status 7"):
        annotated(leave).compute()
    assert annotated(uploaded_here.note).compute() == 2


def test_recreate_error_locally(client):
    with pytest.raises(ZeroDivisionError):
        client.recreate_error_locally(client.compute(delayed(operator.truediv)(delayed(inc)(1), 0) + 1))


def waits_for(door):
    """An annotation that keeps the graph waiting until there is a file. It leaves another one, named by its process."""
    def wait_for_door(key):
        open(f"{door}-{os.getpid()}", "w").close()
        while not os.path.exists(door):
            time.sleep(0.01)

    return wait_for_door


def test_others_are_served(cluster, client, tmp_path):
    """While a graph is built, also those whose graphs take Python; and after its client has left."""
    door = tmp_path / "door"
    with Client(cluster.address, timeout=TIMEOUT, set_as_default=False) as other:
        slow = other.compute(annotated(waits_for(str(door))))
        later = other.submit(inc, slow)
        assert client.submit(inc, 1, pure=False).result(timeout=TIMEOUT) == 2
        assert da.ones(6, chunks=2).sum().compute() == 6
        assert not slow.done()
        door.touch()
        assert later.result(timeout=TIMEOUT) == 3
        other.compute(annotated(sleep))
    assert da.ones(4, chunks=2).sum().compute() == 4


def test_python_dies_of_one_graph(cluster, client, tmp_path):
    """Another one that it was building is built by the next process."""
    door = tmp_path / "door"
    with Client(cluster.address, timeout=TIMEOUT, set_as_default=False) as other:
        slow = other.compute(annotated(waits_for(str(door))))
        deadline = time.monotonic() + TIMEOUT
        for nprocesses in (1, 2):
            while len(list(tmp_path.glob("door-*"))) < nprocesses:
                assert time.monotonic() < deadline
                time.sleep(0.01)
            if nprocesses == 1:
                deadly = client.compute(annotated(leave))
        door.touch()
        assert slow.result(timeout=TIMEOUT) == 2
        with pytest.raises(RuntimeError, match="could not build this graph: it has ended with status 7"):
            deadly.result(timeout=TIMEOUT)


# Graphs that come in parts

def compute_many(client, note):
    """The sum of 1,090 calls, which is more than the scheduler's Python sends at once. It calls `note` for each."""
    leaves = [delayed(inc)(n) for n in range(1090)]
    total = delayed(sum)([delayed(sum)(leaves[n::10]) for n in range(10)])
    with dask.annotate(note=note):
        return client.compute(total)


def holds_the_last(door):
    """An annotation that keeps the last calls of compute_many() waiting until there is a file."""
    calls = []

    def hold(key):
        calls.append(key)
        while len(calls) > 1050 and not door.exists():
            time.sleep(0.01)

    return hold


def wait_until_forgotten(client):
    deadline = time.monotonic() + TIMEOUT
    while sum(client.sync(client.scheduler.counts).values()):
        assert time.monotonic() < deadline
        time.sleep(0.05)


def test_parts(client, tmp_path):
    """The first ones run while the others are still written; nothing is left in the end."""
    wait_until_forgotten(client)
    future = compute_many(client, holds_the_last(tmp_path / "door"))
    deadline = time.monotonic() + TIMEOUT
    while not client.sync(client.scheduler.counts)["memory"]:
        assert time.monotonic() < deadline
        time.sleep(0.01)
    assert not future.done()
    (tmp_path / "door").touch()
    assert future.result(timeout=150) == sum(range(1, 1091))
    del future
    wait_until_forgotten(client)


def mark(block, folder, block_id=None):
    (folder / str(block_id)).touch()
    return block


@pytest.mark.parametrize("is_fused", [False, True])
def test_shuffle_begins_early(client, tmp_path, is_fused):
    """What comes before a P2P shuffle runs while the tasks of that are still written: here they wait for it.
    A task that sends rows would fail meanwhile, since the scheduler does not know its barrier yet."""
    def wait_for_first(key, calls=[]):  # noqa: B006
        calls.append(key)
        deadline = time.monotonic() + TIMEOUT
        while len(calls) > 32 and len(list(tmp_path.iterdir())) < (32 if is_fused else 1):
            assert time.monotonic() < deadline, "too little has run"
            time.sleep(0.01)

    blocks = da.ones((40, 40), chunks=(1, 40)).map_blocks(mark, tmp_path, dtype=float, meta=np.ones((0, 0)))
    # Dask first concatenates blocks up to the limit, here pairs. It fuses that step with the sender, and leaves an alias.
    total = blocks.rechunk((40, 1), block_size_limit=blocks[:2].nbytes, method="p2p").sum()
    with dask.annotate(note=wait_for_first):
        future = client.compute(total, optimize_graph=is_fused)
    assert future.result(timeout=2 * TIMEOUT) == 1600
    del future
    wait_until_forgotten(client)


def test_large_graph_of_calls(client):
    """Read by the scheduler itself, and taken in part by part: whatever is wanted is there, and nothing is left in the end."""
    leaves = [f"leaf-{n:060}" for n in range(1100)]  # 64 KiB is large
    graph = {leaf: (inc, n) for n, leaf in enumerate(leaves)}
    graph |= {("sum", n): (sum, leaves[n::40]) for n in range(40)}
    graph |= {"total": (sum, [("sum", n) for n in range(40)]), "unneeded": (inc, "total")}
    wanted = [leaves[0], "total", leaves[1099], ("sum", 7)]
    assert client.get(graph, wanted) == [1, 605550, 1100, sum(range(8, 1101, 40))]
    wait_until_forgotten(client)


def test_large_map(client):
    """Of calls whose arguments are in the message, with one that all share."""
    texts = [f"{n:0150}" for n in range(600)]
    futures = client.map(str.count, texts, ["0"] * 600)
    later = client.submit(sum, futures)  # waits until all of them are there
    assert later.result(timeout=TIMEOUT) == sum(text.count("0") for text in texts)
    del futures, later
    wait_until_forgotten(client)


def die_late(key, calls=[]):  # noqa: B006
    calls.append(key)
    if len(calls) > 1050:
        os.kill(os.getpid(), signal.SIGKILL)


def test_python_dies_between_parts(client):
    """What has come is let go of."""
    future = compute_many(client, die_late)
    with pytest.raises(RuntimeError, match="could not build this graph: it was ended by signal 9"):
        future.result(timeout=TIMEOUT)
    del future
    wait_until_forgotten(client)


def sleep_long(key):
    time.sleep(60)


def test_client_lets_go(client):
    """Of a graph that is being built: what it says next does not wait for that, and the same Python builds the next."""
    builder = client.run_on_scheduler(os.getpid)
    client.compute(annotated(sleep_long)).release()
    client.sync(client.scheduler.identity)  # it says so a little later than what it submits next
    assert client.submit(inc, 1, pure=False).result(timeout=TIMEOUT) == 2
    assert da.ones(4, chunks=2).sum().compute() == 4
    assert client.run_on_scheduler(os.getpid) == builder


def find_modules(folder):
    sys.path.append(folder)


def import_halves(key):
    import halves
    return halves.first.value


def give_up_once_begun(client, function, begun):
    future = client.compute(annotated(function))
    deadline = time.monotonic() + TIMEOUT
    while not begun.exists():
        assert time.monotonic() < deadline and future.status == "pending", future.exception(timeout=1)
        time.sleep(0.01)
    future.release()
    client.sync(client.scheduler.identity)  # it says so a little later than what it submits next


def test_given_up_while_it_imports(client, tmp_path):
    """What it imports is there for other graphs, not half of it."""
    package = tmp_path / "halves"
    package.mkdir()
    (package / "first.py").write_text("value = 1\n")
    (package / "second.py").write_text("import halves.first\nhalves.first.value\n")
    (package / "__init__.py").write_text("import pathlib, time\nimport halves.first\n"
                                         f"pathlib.Path({str(tmp_path / 'begun')!r}).touch()\n"
                                         "for _ in range(100):\n    time.sleep(0.01)\nfrom . import second\n")
    client.run_on_scheduler(find_modules, str(tmp_path))
    give_up_once_begun(client, import_halves, tmp_path / "begun")
    assert annotated(import_halves).compute() == 2


def filter_for_ever(begun, key):
    warnings.simplefilter("ignore", BytesWarning)
    begun.touch()
    while True:
        warnings.simplefilter("ignore", BytesWarning)
        sum(range(50))


def test_given_up_inside_warnings(client, tmp_path):
    """Since 3.14 Python has a lock for them, which the next graph needs. Some of these are given up while it takes that."""
    for begun in (tmp_path / str(i) for i in range(30)):
        give_up_once_begun(client, functools.partial(filter_for_ever, begun), begun)


@pytest.mark.parametrize("options, message", [
    (["--no-python"], "needs a Python helper, which this scheduler lacks"),
    (["--python", "/bin/false"], "on the scheduler's machine it has ended with status 1. Install them there"),
    (["--python-timeout", "1"], "it has not responded for 1 s"),
])
def test_without_python(tmp_path, options, message):
    cluster = Cluster(tmp_path, *options)
    try:
        cluster.start_worker("--no-nanny")
        with Client(cluster.address, timeout=TIMEOUT) as client:
            with pytest.raises((NotImplementedError, RuntimeError), match=message):
                client.compute(annotated(sleep)).result(timeout=TIMEOUT)
            assert client.compute(delayed(inc)(1)).result(timeout=TIMEOUT) == 2
    finally:
        cluster.close()
