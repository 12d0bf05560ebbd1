"""Data beyond the memory budget is put on disk, with the same results."""
import gc
import warnings

import numpy as np
import pandas as pd
import pytest

import cdask
import cdask.dataframe as dd
from cdask import _abi, _context

NROWS = 300_000


@pytest.fixture(scope="module")
def frame():
    random = np.random.default_rng(5)
    return pd.DataFrame({"key": random.permutation(NROWS), "value": random.random(NROWS),
                         "text": random.choice(["ash", "beech", "cedar"], NROWS)})


def put_on_disk():
    return _abi.dk_context_memory(_context.current()).put_on_disk


@pytest.mark.parametrize("scheduler", ["sync", "threads", "processes"])
def test_sorting_beyond_the_budget(frame, scheduler):
    before = put_on_disk()
    with cdask.config.set(memory_budget="2MB"):
        df = dd.from_pandas(frame, npartitions=9)
        kept = df.set_index("key").persist(scheduler=scheduler)
        pd.testing.assert_frame_equal(kept.compute(scheduler=scheduler), frame.set_index("key").sort_index())
        sums = df.sort_values("value").groupby("text").value.sum().compute(scheduler=scheduler)
    pd.testing.assert_series_equal(sums, frame.groupby("text").value.sum())
    assert put_on_disk() - before > 5e6


@pytest.mark.uninstrumented
def test_spilled_rows_that_were_read_do_not_stay_resident():
    psutil = pytest.importorskip("psutil")
    with cdask.config.set(memory_budget="20MB", scheduler="sync"):
        rows = dd.from_pandas(pd.DataFrame({"a": np.ones(100_000)}), npartitions=1)
        before = psutil.Process().memory_info().shared
        kept = dd.concat([rows + i for i in range(400)]).persist()
        assert kept.a.sum().compute() == 200 * 401 * 100_000
        assert _abi.dk_context_memory(_context.current()).on_disk > 250e6
        assert psutil.Process().memory_info().shared - before < 150e6


def test_a_folder_that_is_none_is_named(tmp_path):
    df = dd.from_pandas(pd.DataFrame({"a": [1, 2]}), npartitions=1)
    with cdask.config.set(temporary_directory=str(tmp_path / "none")):
        with pytest.raises(OSError, match="none: cannot spill to this folder"):
            df.compute()
    assert len(df.compute()) == 2


def test_what_is_no_amount_is_refused():
    df = dd.from_pandas(pd.DataFrame({"a": [1, 2]}), npartitions=1)
    with cdask.config.set(memory_budget="much"), pytest.raises(ValueError, match="not 'much'"):
        df.compute()


@pytest.mark.parametrize("scheduler", ["sync", "threads", "processes"])
def test_groups_and_joins_beyond_the_budget(frame, scheduler):
    """Nearly as many groups as rows, by two keys, and a join that keeps neither side as a whole."""
    before = put_on_disk()
    other = pd.DataFrame({"key": np.arange(0, 2 * NROWS, 2), "half": np.arange(NROWS)})
    with cdask.config.set(memory_budget="2MB"):
        df = dd.from_pandas(frame, npartitions=9)
        sums = df.groupby(["text", "key"]).value.sum().compute(scheduler=scheduler)
        joined = df.merge(dd.from_pandas(other, npartitions=5), on="key", broadcast=False).compute(scheduler=scheduler)
    pd.testing.assert_series_equal(sums, frame.groupby(["text", "key"]).value.sum())
    pd.testing.assert_frame_equal(joined.sort_values("key", ignore_index=True),
                                  frame.merge(other, on="key").sort_values("key", ignore_index=True))
    assert put_on_disk() - before > 5e6


def test_a_small_budget_is_reported_in_kilobytes(frame):
    rows = dd.from_delayed([cdask.delayed(frame.head(50_000))], meta=frame.head(0))
    with cdask.config.set(memory_budget="200KiB"), pytest.warns(UserWarning, match="budget is 205 kB. .* not in merge_asof"):
        dd.from_pandas(frame.head(10), npartitions=2).merge(rows, on="key", how="left", broadcast=True).compute()


def test_a_join_that_takes_a_large_side_into_memory_says_so(frame):
    """Nobody knows how large delayed partitions are."""
    df = dd.from_pandas(frame, npartitions=3)
    unknown = dd.from_delayed([cdask.delayed(frame)], meta=frame.head(0))
    with cdask.config.set(memory_budget="2MB"):
        with pytest.warns(UserWarning, match=r"memory budget is 2 MB. .* broadcast=False"):
            joined = df.merge(unknown, on="key").compute()
        with warnings.catch_warnings():
            warnings.simplefilter("error")
            df.merge(df.head(10, compute=False), on="key").compute()
            df.merge(df, on="key").compute()
    assert len(joined) == NROWS


JOINS = [{"on": "key"}, {"on": ["key", "text"]}, {"on": "key", "indicator": True},
         {"left_on": "key", "right_index": True}, {"left_index": True, "right_on": "key"},
         {"left_index": True, "right_index": True}]


@pytest.mark.parametrize("how", ["inner", "left", "right", "leftsemi", "left_anti", "right_anti"])
@pytest.mark.parametrize("keys", JOINS, ids=str)
def test_joins_of_two_large_sides_keep_their_order(how, keys):
    """Rows, labels and partitions are those of a join that has one side in memory, also where many rows have one key."""
    random = np.random.default_rng(len(how) + len(str(keys)))
    left, right = (pd.DataFrame({"key": np.where(random.random(n) < hot, 5, random.integers(0, 700, n)),
                                 "text": random.choice(["ash", "beech", None], n), name: random.random(n)},
                                index=pd.Index(random.permutation(2 * n)[:n], name=f"{name}s"))
                   for n, hot, name in [(3000, 0.3, "left"), (2000, 0.01, "right")])
    joined = []
    for budget in ("1GiB", "50kB"):
        with cdask.config.set(memory_budget=budget):
            other = dd.from_pandas(right, npartitions=3, sort=False)
            lazy = dd.from_pandas(left, npartitions=5, sort=False).merge(other, how=how, **keys)
            joined.append((lazy.map_partitions(len).compute().tolist(), lazy.compute()))
    assert joined[0][0] == joined[1][0] and sum(joined[0][0]) > 0
    pd.testing.assert_frame_equal(joined[0][1], joined[1][1])


def read_many_footers(folder):
    for number in range(200):
        pd.DataFrame({f"c{column}": [number] for column in range(50)}).to_parquet(folder / f"{number}.parquet")
    assert len(dd.read_parquet(folder)) == 200


def draw_many_samples(folder):
    pd.DataFrame({"k": np.arange(5000), **{f"x{i}": np.arange(5000) + i for i in range(60)}}).to_parquet(folder / "small.parquet")
    pd.DataFrame({"k": np.arange(50_000) % 5000}).to_parquet(folder / "large.parquet")
    small, large = dd.read_parquet(folder / "small.parquet"), dd.read_parquet(folder / "large.parquet")
    for number in range(60):
        assert len(large.merge(small[small[f"x{number}"] < 100], on="k")) == 10 * (100 - number)


@pytest.mark.parametrize("fill_cache", [read_many_footers, draw_many_samples])
def test_caches_take_only_a_part_of_a_small_budget(tmp_path, fill_cache):
    def memory_under(budget, action=lambda folder: None):
        with cdask.config.set(memory_budget=budget):
            dd.from_dict({"a": [1]}, npartitions=1).compute()  # which applies the budget
            action(tmp_path)
            gc.collect()
            return _context.memory().current

    memory_under("2GB")
    before = memory_under("16MB")
    cached = memory_under("1GB", fill_cache) - before
    assert cached > 2_000_000
    assert memory_under("16MB") - before < cached / 8
    assert memory_under("16MB", fill_cache) - before < 1_500_000
