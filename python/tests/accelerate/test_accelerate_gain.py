"""Where native steps would cost more than they gain, Dask runs them. On a cluster, the number of tasks shows that."""
import time

import numpy as np
import pandas as pd
import pytest

distributed = pytest.importorskip("distributed")
dd = pytest.importorskip("dask.dataframe")

from accelerated import accelerated, assert_same  # noqa: E402

RANDOM = np.random.default_rng(5)
ROWS = pd.DataFrame({"id": RANDOM.permutation(300), "k": RANDOM.integers(0, 20, 300), "x": RANDOM.integers(0, 99, 300) + 0.5})
LOOKUP = pd.DataFrame({"k": range(20), "z": 1.5})
SOURCES = {"pandas": lambda folder: dd.from_pandas(ROWS, npartitions=6),
           "csv": lambda folder: dd.read_csv(folder / "*.csv"),
           "parquet": lambda folder: dd.read_parquet(folder / "parquet")}


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    folder, df = tmp_path_factory.mktemp("small"), SOURCES["pandas"](None)
    df.to_csv(folder / "*.csv", index=False, compute_kwargs={"scheduler": "sync"})
    df.to_parquet(folder / "parquet", compute_kwargs={"scheduler": "sync"})
    return folder


def test_dask_joins_rows_in_memory_with_a_lookup_table():
    joined = SOURCES["pandas"](None).merge(LOOKUP, on="k")
    with accelerated() as entries:
        found = joined.compute(scheduler="sync")
    assert_same(found, joined.compute(scheduler="sync"))
    assert not entries[-1].native and "in memory" in entries[-1].reasons[0]


def test_it_waits_for_persisted_rows_with_their_own_client(folder):
    with distributed.Client(n_workers=1, threads_per_worker=1, processes=False, protocol="tcp", host="127.0.0.1",
                            dashboard_address=None, set_as_default=False) as client, accelerated() as entries:
        assert client.persist(SOURCES["csv"](folder)).groupby("k").x.sum().sum().compute(scheduler=client) == ROWS.x.sum()
    assert "too small" in entries[-1].reasons[0]


class TestOnCluster:
    @pytest.fixture(scope="class")
    @classmethod
    def client(cls):
        with distributed.Client(n_workers=1, threads_per_worker=1, processes=False, protocol="tcp", host="127.0.0.1",
                                dashboard_address=None) as client:
            yield client

    @pytest.mark.parametrize(("source", "form"), [
        ("pandas", "df.join(df.groupby('k').x.agg(['mean']), on='k')"), ("pandas", "df.groupby('k').x.sum()"),
        ("pandas", "df.drop_duplicates('k')"), ("pandas", "df.merge(lookup, on='k')"),
        ("csv", "df.merge(df[['id', 'x']], on='id')"), ("csv", "df.merge(lookup, on='k')"),
        ("csv", "df.shuffle('k').map_partitions(len)"), ("parquet", "df.merge(df[['id', 'x']], on='id')"),
        ("csv", "df.groupby('k').x.max(split_out=2) - df.groupby('k').x.min(split_out=2)")])
    def test_small_frames_take_no_more_tasks(self, client, folder, source, form):
        def counted():
            while scheduler.tasks:  # whose results would be used again
                time.sleep(0.01)
            before = scheduler.n_tasks
            return lazy.compute(), scheduler.n_tasks - before

        lazy, scheduler = eval(form, {"df": SOURCES[source](folder), "lookup": LOOKUP}), client.cluster.scheduler
        expected, dasks = counted()
        with accelerated():
            found, ours = counted()
        assert_same(found, expected)
        assert ours <= 1.3 * dasks

    def test_large_partitions_are_joined_natively(self, client, folder, monkeypatch):
        monkeypatch.setattr("cdask.accelerate._gain.FILE_NBYTES_MIN", 100)
        df = SOURCES["csv"](folder)
        joined = df.merge(SOURCES["parquet"](folder), on="id").merge(LOOKUP, left_on="k_x", right_on="k")
        with accelerated() as entries:
            found = joined.compute()
        assert_same(found, joined.compute())
        assert {"HashJoinP2P", "BlockwiseMerge"} <= set(entries[-1].native)

    def test_files_are_aggregated_natively_with_a_lookup_table(self, client, folder):
        sums = SOURCES["csv"](folder).merge(LOOKUP, on="k").groupby("z").x.sum()
        with accelerated() as entries:
            assert sums.compute().tolist() == [ROWS.x.sum()]
        assert entries[-1].is_whole

    def test_small_persisted_rows_are_left_to_dask_also_while_they_are_pending(self, client, folder):
        with accelerated() as entries:
            assert SOURCES["csv"](folder).persist().groupby("k").x.sum().sum().compute() == ROWS.x.sum()
        assert not entries[-1].native and "too small" in entries[-1].reasons[0]
