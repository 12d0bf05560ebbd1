"""Accelerated results have the row numbers and dtypes that Dask's partitions cause, and their futures behave as Dask's."""
import gc
import threading

import pytest

dask = pytest.importorskip("dask")
dd = pytest.importorskip("dask.dataframe")
distributed = pytest.importorskip("distributed")

from accelerated import SOURCES, accelerated, assert_same, computed, write_sources  # noqa: E402
from versions import PANDAS  # noqa: E402


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return write_sources(tmp_path_factory.mktemp("sources"))


def built(form, folder, source="csv"):
    df = SOURCES[source](folder)
    return eval(form, {"df": df, "joined": df.merge(df[["id", "y"]], on="id"), "by_city": df.set_index("city", sort=False),
                       "zones": dd.read_parquet(folder / "zones.parquet")})


def route_of(lazy):
    expected = computed(lambda: lazy)
    with accelerated() as entries:
        assert_same(computed(lambda: lazy), expected)
    return entries[-1].route


@pytest.mark.parametrize(("source", "form"), [
    ("csv", "df.s.value_counts().reset_index()"), ("csv", "df.n.unique()"), ("csv", "df.drop_duplicates('n', ignore_index=True)"),
    ("csv", "df.groupby('k').y.median().reset_index().merge(zones, on='k')"), ("parquet", "joined.sort_values('id')"),
    ("parquet", "df.groupby('id').agg({'y': 'sum'}).reset_index().sort_values('id')"),
    ("csv", "df.groupby('n').y.sum(split_out=2, split_every=1).reset_index()"),
    ("csv", "joined.groupby('id').k.sum().reset_index().sort_values('id')"),
    ("csv", "by_city.sort_values('id', ignore_index=True)"),
    ("csv", "joined.groupby(['id', 'n']).k.sum(split_out=2).reset_index().nlargest(9, 'id')")])
def test_row_numbers(folder, source, form):
    assert route_of(built(form, folder, source)) == "native"


@pytest.mark.parametrize("form", [
    "df[['id', 'k']].merge(df[['k', 'y']].repartition(npartitions=2), on='k', broadcast=True)",
    "df[['k', 'y']].repartition(npartitions=2).merge(df[['id', 'k']], on='k', broadcast=True)"])
@pytest.mark.parametrize("end", ["", ".reset_index()", ".map_partitions(lambda part: part)", ".sort_values(['id', 'y'])"])
def test_a_broadcast_join_numbers_each_pair_of_partitions(folder, form, end):
    assert route_of(built(form + end, folder)) != "Dask"


@pytest.mark.parametrize("rows", ["df[df.id % 4 > 0]", "df.set_index('id')", "by_city"])
@pytest.mark.parametrize("name", ["min", "max"])
def test_extremes_across_columns_of_dates_keep_the_index(folder, rows, name):
    df = built(rows, folder)
    df = df.assign(u=df.t.dt.round("7D"))
    for lazy in (extremes := getattr(df[["t", "u"]], name)(axis=1)), df.assign(extreme=extremes):
        assert route_of(lazy) == "partly native"


@pytest.mark.parametrize(("form", "route"), [
    ("by_city.n.max()", "native"), ("joined.n.min()", "native"), ("df[df.id == 1].n.max()", "partly native"),
    ("df[df.id == 1][['n', 'k']].min()", "partly native"), ("df[df.id == 1].y.astype('float32').max()", "partly native")])
def test_extremes_of_empty_partitions(folder, form, route):
    assert route_of(built(form, folder)) == route


@pytest.mark.parametrize("form", [
    "zones.merge(df, on='k', how='right').groupby('id').size()", "joined.merge(zones, on='k').groupby('day').n.count()",
    "df.merge(df[df.id < 9][['id', 'n']], on='id', how='left').groupby('day').n_y.max()",
    "joined[joined.y_x > joined.y_y.mean()].assign(w=lambda df: df.n * df.k).groupby(['id', 's']).w.sum()"])
def test_groups_of_a_join_have_their_order_without_its_partitions(folder, form, monkeypatch):
    from cdask.accelerate._rules import _aggregates
    monkeypatch.delattr(_aggregates, "with_partition_numbers")
    assert route_of(built(form, folder)) == "native"


def test_shared_metas_tell_equal_constants_and_dtypes_apart(folder):
    from cdask.accelerate._optimizer import tuned
    from cdask.accelerate._translator import inputs_first

    def schemas(expr):
        return {node._name: str(node._meta.dtypes) for node in inputs_first([expr])}

    lazy = built("df.assign(a=df.flag + 1, b=df.flag + 1.0, c=df.flag + True, d=df.flag.astype('i1') + 1)[list('abcd')]", folder)
    assert schemas(tuned(lazy.expr)) == schemas(lazy.expr.simplify())


def barriers(persisted):
    def find(keys, dask_scheduler):
        tasks = [dask_scheduler.tasks[key] for key in keys]
        for task in tasks:  # which grows
            tasks += task.dependencies
        return {task.key for task in tasks if "barrier" in str(task.key)}
    return distributed.default_client().run_on_scheduler(find, [one.key for one in distributed.wait(persisted, 60).done])


class TestOnCluster:
    @pytest.fixture(scope="class")
    @classmethod
    def client(cls):
        with distributed.Client(n_workers=1, threads_per_worker=1, dashboard_address=None, host="127.0.0.1") as client:
            yield client

    @pytest.mark.parametrize("form", [
        "df.s.value_counts()", "df.s.value_counts(dropna=False).reset_index()", "df[df.id < 0].s.value_counts()",
        "df.n.astype('Int64').value_counts()", "by_city[['n', 'k']].drop_duplicates()", "by_city[['id', 'k']].shuffle('k')",
        "by_city[['y']].groupby('city').y.median()"])
    def test_the_index_after_a_p2p_shuffle(self, client, folder, form):
        expected = (lazy := built(form, folder)).compute()
        with accelerated() as entries:
            assert_same(lazy.compute(), expected)
        assert entries[-1].is_whole or not form.endswith("value_counts()"), entries[-1]

    def test_compute_returns_while_the_only_thread_is_busy(self, client, folder):
        def hold(started, go):
            started.set()
            return go.wait(60)

        sums, other = built("joined.groupby('k').n.sum(), df.y.max()", folder)
        busy = client.submit(hold, started := distributed.Event(), go := distributed.Event())
        started.wait()
        with accelerated() as entries:
            future, unwanted = client.compute(sums), client.compute(other)
        assert future.status == "pending" and [entry.route for entry in entries] == ["native"] * 2
        length = client.submit(len, future)
        unwanted.cancel()
        go.set()
        assert busy.result() and length.result() == 7 and unwanted.cancelled()
        assert_same(future.result(), sums.compute())

    @pytest.mark.parametrize(("form", "takes_over"), [
        ("df.n.sum()", False), ("(df.id * 9).astype('int8').sum()", True),
        ("df.merge(zones, on='k', how='left')['size'].sum()", True)])
    def test_dask_takes_over_a_future_only_if_it_has_to(self, client, folder, form, takes_over):
        def runs():
            return sum(prefix.state_counts["memory"] for name, prefix in client.cluster.scheduler.task_prefixes.items()
                       if name == "sum-tree")

        expected, before = (lazy := built(form, folder)).compute(scheduler="sync"), runs()
        with accelerated() as entries:
            assert_same(client.compute(lazy).result(), expected)
        assert entries[-1].is_whole and (runs() > before) == takes_over

    def test_a_future_has_the_error_of_dask(self, client, folder):
        with accelerated() as entries:
            future = client.compute(built("df.x.astype('int64').sum()", folder))
        assert entries[-1].is_whole and "non-finite" in str(future.exception())

    def test_a_future_keeps_the_persisted_rows_that_the_program_drops(self, client, tmp_path, monkeypatch):
        monkeypatch.setattr("cdask.accelerate._rules._in_memory.CLUSTER_NBYTES_MIN", 0)
        distributed, dd = map(pytest.importorskip, ("distributed", "dask.dataframe"))
        (path := tmp_path / "rows.csv").write_text("a,k,z\n5,0,1\n6,2,1\n")
        with accelerated() as entries:
            distributed.wait(rows := dd.read_csv(path).persist())
            path.unlink()
            started, go = distributed.Event(), distributed.Event()
            busy = client.submit(lambda: (started.set(), go.wait(60)))
            started.wait()
            future = client.compute(rows.assign(b=rows.a // rows.k).groupby("z")[["a", "b"]].sum())
        del rows
        gc.collect()
        go.set()
        assert busy.result()[1] and entries[-1].is_whole and future.result().to_numpy().tolist() == [[11, float("inf")]]

    def test_dask_takes_over_a_future_of_persisted_rows(self, client, folder, monkeypatch):
        monkeypatch.setattr("cdask.accelerate._rules._in_memory.CLUSTER_NBYTES_MIN", 0)
        df = built("df[['id', 'k']]", folder)
        with accelerated() as entries:
            future = client.compute((df.persist() * 9).astype("int8").groupby("k").id.max())
        assert entries[-1].is_whole
        assert_same(future.result(), (df * 9).astype("int8").groupby("k").id.max().compute())

    def test_persisted_rows_that_the_scheduler_has_not_heard_of_yet(self, client, folder, monkeypatch):
        df, messages = built("df[['k', 'id']]", folder), []
        with accelerated() as entries, monkeypatch.context() as patch:
            patch.setattr(client, "_send_to_scheduler", messages.append)
            future = client.compute(df.persist().groupby("k").id.min())
        for message in messages:
            client._send_to_scheduler(message)
        assert entries[-1].is_whole, entries[-1].reasons
        assert_same(future.result(), df.groupby("k").id.min().compute())

    def test_persisted_rows_share_no_key_with_the_tasks_of_dask(self, client, tmp_path):
        frames = built("df, df[['k', 'id']], df[['k', 'id']].map_partitions(abs).cumsum()", write_sources(tmp_path))
        with accelerated() as entries:
            kept, again = ([one.persist() for one in frames] for _ in range(2))
        distributed.wait(kept)
        assert all(entry.native for entry in entries)
        assert {one.key for one in distributed.futures_of(kept)} == {one.key for one in distributed.futures_of(again)}
        ours = client.run_on_scheduler(lambda dask_scheduler: list(dask_scheduler.tasks))
        for lazy, persisted in zip(frames, kept, strict=True):
            assert lazy.optimize(fuse=False).dask.keys().isdisjoint(ours)
            assert_same(persisted.compute(), lazy.compute())

    def test_a_frame_that_is_fused_in_two_ways_has_two_keys(self, client, folder):
        first = built("df[['k', 'id']].map_partitions(abs)", folder)
        second = first.map_partitions(abs)
        with accelerated():
            [alone], [together, _] = dask.persist(second), dask.persist(second, first.cumsum())
        assert {one.key for one in distributed.futures_of(alone)}.isdisjoint(one.key for one in distributed.futures_of(together))
        assert_same(together.compute(), alone.compute())

    @pytest.mark.parametrize("shuffle", [
        lambda rows, other: rows.shuffle("k"), lambda rows, other: rows.merge(other, on="id", broadcast=False),
        lambda rows, other: rows.merge(other.persist(), on="id", broadcast=False),
        lambda rows, other: rows.shuffle("k").map_partitions(abs).shuffle("id")],
        ids=["shuffle", "join", "join with persisted rows", "two shuffles"])
    def test_a_p2p_shuffle_of_a_frame_that_is_fused_in_two_ways_has_two_ids(self, client, folder, shuffle):
        first, other = built("df[['k', 'id']].map_partitions(abs), df[['id', 'n']]", folder)
        lazy = shuffle(first.map_partitions(abs), other)
        with accelerated() as entries:
            [alone], [again], [together, _] = dask.persist(lazy), dask.persist(lazy), dask.persist(lazy, first.cumsum())
        assert all(entry.native for entry in entries)
        assert barriers(alone) == barriers(again) and barriers(alone) and barriers(alone).isdisjoint(barriers(together))
        expected, *found = (one.compute().sort_values("id", ignore_index=True) for one in (lazy, alone, together))
        for rows in found:
            assert_same(rows, expected)

    def test_a_shuffle_keeps_its_id_if_a_fused_task_hides_it(self, client, folder):
        from cdask._dask_tasks._dask_api import Task
        from cdask.accelerate._cluster_keys import renamed

        lazy = built("df[['k', 'id']].shuffle('k')", folder).optimize()
        tasks, outputs = dict(lazy.__dask_graph__()), lazy.__dask_keys__()
        [barrier] = (key for key in tasks if isinstance(key, str))
        sources = {key[0] for key, task in tasks.items() if not task.dependencies}
        assert barrier not in renamed(tasks, sources)[0]

        hiding = next(key for key, task in tasks.items() if barrier in task.dependencies)
        tasks[hiding] = Task(hiding, lambda rows: rows, tasks[hiding])
        made, keys = renamed(tasks, sources)
        assert barrier in made and sources <= {key[0] for key in keys}
        ids = [one for rows in client.get(made, [keys.get(key, key) for key in outputs]) for one in rows.id]
        assert sorted(ids) == sorted(lazy.id.compute())


def test_two_plans_join_the_same_rows_on_three_workers(folder):
    with distributed.Client(n_workers=3, threads_per_worker=1, dashboard_address=None, host="127.0.0.1"):
        first, other = built("df[['k', 'id']].map_partitions(abs), df[['id', 'n']]", folder)
        lazy = first.map_partitions(abs).merge(other, on="id", broadcast=False)
        with accelerated() as entries:
            [alone], [together, _] = dask.persist(lazy), dask.persist(lazy, first.cumsum())
        assert entries and all(entry.native for entry in entries)
        assert len(barriers(alone)) == 2 and barriers(alone).isdisjoint(barriers(together))
        *found, expected = (one.compute().sort_values("id", ignore_index=True) for one in (alone, together, lazy))
    for rows in found:
        assert_same(rows, expected)


TOGETHER = threading.Barrier(3)


def aligned(part, sums):
    is_hashed = "is_unique" in getattr(sums.index, "_cache", ())
    TOGETHER.wait(60)
    assert is_hashed or PANDAS >= (3, 0)
    return sums.reindex(part.k)


def test_tasks_may_align_with_a_native_result_at_the_same_time(folder):
    """With pandas 2, an index seems to have duplicates while another thread hashes it."""
    df = built("df", folder)
    assert df.npartitions == TOGETHER.parties
    lazy = df.map_partitions(aligned, df.groupby("k").y.sum(), meta=("y", float), align_dataframes=False)
    with accelerated() as entries:
        assert len(lazy.compute(scheduler="threads", num_workers=3)) == 120
    assert entries[-1].native
