"""Local schedulers make large partitions in pieces. That bounds memory, and shows in no result."""
import os
import pickle
import subprocess
import sys
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import pytest

import cdask
import cdask.dataframe as dd
from cdask import _context

pa = pytest.importorskip("pyarrow")

RANDOM = np.random.default_rng(5)
LEFT = pd.DataFrame({"k": RANDOM.integers(0, 8, 1500), "x": RANDOM.random(1500)})
RIGHT = pd.DataFrame({"k": RANDOM.integers(1, 9, 1200), "y": RANDOM.integers(0, 1000, 1200)})
SKEWED = pd.DataFrame({"k": np.where(RANDOM.random(200_000) < 0.9, 50, RANDOM.integers(0, 100, 200_000)),
                       "x": RANDOM.random(200_000)})
RUNS = [{"scheduler": "sync", "num_workers": 1}, {"num_workers": 3}, {"num_workers": 64}]


def joined(npartitions: int = 2, **options: Any) -> Any:
    return dd.from_pandas(LEFT, npartitions).merge(dd.from_pandas(RIGHT, 2), on="k", **options)


QUERIES: dict[str, Callable[[], Any]] = {
    "inner": joined,
    "one partition": lambda: joined(1, how="left"),
    "outer": lambda: joined(how="outer"),
    "filtered": lambda: joined().query("x * y > 500"),
    "running sum": lambda: joined().y.cumsum().to_frame(),
    "concat": lambda: dd.concat([joined(), joined(1)]),
    "set_index": lambda: dd.from_pandas(SKEWED, 8).set_index("k"),
}


def batches_of(rows: Any) -> Iterator[Any]:
    return iter(pa.RecordBatchReader.from_stream(rows))


def copy_of_stream(rows: Any) -> Any:
    """It takes nothing of the budget."""
    return pickle.loads(pickle.dumps(pa.table(rows)))


def stream_equals(rows: Any, table: Any) -> bool:
    for batch in batches_of(rows):
        if not pa.table(batch).equals(table[:len(batch)]):
            return False
        table = table[len(batch):]
    return not len(table)


def partitions_of(rows: Any) -> list[pd.DataFrame]:
    return [rows.partitions[i].compute() for i in range(rows.npartitions)]


@pytest.mark.parametrize("name", QUERIES)
def test_pieces_show_in_no_result(name: str, tmp_path: Path) -> None:
    rows = QUERIES[name]()
    whole, parts, table = rows.compute(), partitions_of(rows), copy_of_stream(rows)
    rows.to_parquet(tmp_path / "whole")
    for run in RUNS:
        with cdask.config.set(memory_budget="4MB", **run):
            assert stream_equals(rows, table)
            kept = rows.persist()
        assert "pieces" in kept.explain()
        assert (kept.npartitions, kept.divisions) == (rows.npartitions, rows.divisions)
        pd.testing.assert_frame_equal(kept.compute(), whole, check_exact=True)
        for part, wanted in zip(partitions_of(kept), parts, strict=True):
            pd.testing.assert_frame_equal(part, wanted, check_exact=True)
        del kept
    with cdask.config.set(memory_budget="4MB"):
        rows.to_parquet(tmp_path / "pieces")
    names = sorted(path.name for path in (tmp_path / "whole").iterdir())
    assert sorted(path.name for path in (tmp_path / "pieces").iterdir()) == names
    for file in names:
        pd.testing.assert_frame_equal(pd.read_parquet(tmp_path / "pieces" / file),
                                      pd.read_parquet(tmp_path / "whole" / file), check_exact=True)


STEPS: dict[str, Callable[[Any], Any]] = {
    "sort": lambda rows: rows.sort_values("y").persist(),
    "set_index": lambda rows: rows.set_index("y").persist(),
    "groups": lambda rows: rows.groupby(rows.x * rows.y // 1).x.median().to_frame(),
    "distinct": lambda rows: rows[["k", "y"]].drop_duplicates().persist(),
    "window": lambda rows: rows.groupby("k").y.cumsum().to_frame().persist(),
    "join": lambda rows: rows.merge(pd.DataFrame({"y": range(900), "z": 1.5}), on="y").persist(),
    "repartition": lambda rows: rows.repartition(npartitions=3).persist(),
}


@pytest.mark.parametrize("npartitions", [1, 2])
@pytest.mark.parametrize("name", STEPS)
def test_steps_on_pieces(name: str, npartitions: int) -> None:
    wanted = STEPS[name](joined(npartitions)).compute()
    for run in ({"scheduler": "processes", "num_workers": 2}, {"num_workers": 64}):
        with cdask.config.set(memory_budget="4MB", **run):
            pd.testing.assert_frame_equal(STEPS[name](joined(npartitions)).compute(), wanted, check_exact=True)


SORTS: dict[str, Callable[[], Any]] = {
    "ties": lambda: joined(3).sort_values("y"),
    "two keys": lambda: joined(3, how="left").sort_values(["y", "x"], ascending=[False, True], na_position="first"),
    "strings": lambda: joined().astype({"y": str}).sort_values("y"),
    "in order already": lambda: joined(3, how="outer").sort_values("k"),
    "outer": lambda: joined(3, how="outer").sort_values("y"),
    "of one partition": lambda: joined(1).sort_values("y", npartitions=3),
    "few rows": lambda: joined(3).query("x * y > 990").sort_values("y"),
    "no rows": lambda: joined(3).query("x * y > 1000").sort_values("y"),
    "shuffle": lambda: joined(3, how="left").shuffle("y"),
    "shuffle of few keys": lambda: joined(3).shuffle("k"),
    "twice": lambda: joined().sort_values("y").sort_values("k"),
    "concat": lambda: QUERIES["concat"]().sort_values("y"),
    "persisted": lambda: joined().persist().sort_values("y"),
    "set_index": lambda: QUERIES["set_index"]().sort_values("x"),
}


@pytest.mark.parametrize("name", SORTS)
def test_a_sort_of_pieces_has_the_partitions_of_any_other_plan(name: str) -> None:
    """One column needs fewer pieces than all, and map_partitions() pairs their partitions."""
    rows = SORTS[name]()
    wanted, lengths = rows.compute(), rows.map_partitions(len).compute().tolist()
    with cdask.config.set(memory_budget="4MB"):
        rows = SORTS[name]()
        kept, column = rows.persist(), rows.x.persist()
    pd.testing.assert_frame_equal(kept.compute(), wanted, check_exact=True)
    assert kept.map_partitions(len).compute().tolist() == lengths
    pd.testing.assert_series_equal(dd.map_partitions(lambda a, b: a.x + b, kept, column).compute(), 2 * wanted.x)


def test_pieces_keep_the_order_of_unknown_categories(tmp_path: Path) -> None:
    """The first file has no row for most pieces."""
    for i in range(8):
        part = SKEWED[i::8].assign(c=pd.Categorical([f"c{9 - i}"] * 25_000))
        part.assign(k=part.k if i else 99).to_parquet(tmp_path / f"{i}.parquet", index=False)
    rows = dd.read_parquet(tmp_path).set_index("k")
    with cdask.config.set(memory_budget="4MB"):
        kept = rows.persist()
    assert "pieces" in kept.explain()
    for part, wanted in zip(partitions_of(kept), partitions_of(rows), strict=True):
        assert list(part.c.cat.categories) == list(wanted.c.cat.categories)


def test_a_shuffled_join_returns_to_its_order_in_pieces() -> None:
    build = pd.DataFrame({"k": np.arange(150_000) % 50, "y": np.arange(150_000)})
    rows = dd.from_pandas(LEFT[:100], 2).merge(dd.from_pandas(build, 4), on="k")
    with cdask.config.set(memory_budget="4MB"):
        assert "ShuffleJoin" in rows.explain()
        kept = rows.persist()
        assert "pieces" in kept.explain()
        for part, start in zip(partitions_of(kept), (0, 50), strict=True):
            wanted = LEFT[start:start + 50].merge(build, on="k")
            pd.testing.assert_frame_equal(part, wanted.set_index(wanted.index + start * 3000))


def squared(count: int, key: Any = 0) -> Any:
    side = dd.from_pandas(pd.DataFrame({"k": key, "x": np.arange(count)}), 1)
    return side.merge(side, on="k")


def test_few_rows_of_a_join_that_cannot_be_kept() -> None:
    rows = squared(3000)
    with cdask.config.set(memory_budget="20MB"):
        assert rows[rows.x_x + rows.x_y == 2].compute().index.tolist() == [2, 3001, 6000]
        assert rows.head(3).x_y.tolist() == [0, 1, 2]


@pytest.mark.parametrize("npartitions", [1, -1])
def test_the_head_of_a_join_does_not_make_the_other_rows(npartitions: int) -> None:
    side = dd.from_pandas(pd.DataFrame({"k": 0, "x": np.arange(1_000_000)}), 2)
    rows = side.merge(side, on="k").rename(columns={"x_y": "y"})
    wanted = pd.DataFrame({"k": 0, "x_x": 0, "y": range(3)})
    pd.testing.assert_frame_equal(rows.head(3, npartitions), wanted)
    pd.testing.assert_frame_equal(rows.head(3, npartitions, compute=False).compute(), wanted)
    pd.testing.assert_frame_equal(squared(1_000_000).rename(columns={"x_y": "y"}).head(3, npartitions), wanted)


def test_a_head_leaves_a_join_whole_if_others_need_its_rows() -> None:
    rows, wanted = joined(), LEFT.merge(RIGHT, on="k")
    pd.testing.assert_series_equal((rows.y - rows.y.sum()).head(), (wanted.y - wanted.y.sum()).head())
    pd.testing.assert_frame_equal(rows[rows.index >= 1000].head(), wanted[1000:1005], check_index_type=False)
    last = rows.partitions[1]
    pd.testing.assert_frame_equal(last.head(), last.compute().head())
    first, whole = cdask.compute(rows.head(compute=False), rows)
    assert (len(first), len(whole)) == (5, len(wanted))


BUDGET = 8_000_000


def stream_here(build: Callable[[], Any], column: str, run: dict[str, Any]) -> tuple[int, int]:
    rows, total, nbytes = build(), 0, 0
    with cdask.config.set(memory_budget=BUDGET, **run):
        before = _context.memory()
        for batch in batches_of(rows):
            assert batch.nbytes < BUDGET / 16
            assert _context.memory().current - before.current < BUDGET
            total += int(batch[column].to_numpy().sum())
            nbytes += batch.nbytes
        assert nbytes > 5 * BUDGET
        return total, _context.memory().put_on_disk - before.put_on_disk


def stream_within_budget(build: Callable[[], Any], column: str, **run: Any) -> tuple[int, int]:
    """The sum of a column, and the bytes that were spilled. It runs in a new process, since what earlier tests have left in the
    context, such as ended jobs, would take a part of so small a budget.
    The frame is built there, since pickling would compute it."""
    program = "import pickle, sys, test_local_pieces as tests; print(*tests.stream_here(*pickle.load(sys.stdin.buffer)))"
    printed = subprocess.check_output([sys.executable, "-c", program], input=pickle.dumps((build, column, run)), timeout=280,
                                      env={**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)})
    total, spilled = map(int, printed.split())
    return total, spilled


@pytest.mark.parametrize("run", RUNS)
def test_a_join_of_five_times_the_budget_streams_without_spilling(run: dict[str, Any]) -> None:
    assert stream_within_budget(partial(squared, 2000), "x_y", **run) == (2000 * sum(range(2000)), 0)


def joined_by_divisions() -> Any:
    side = dd.from_pandas(pd.DataFrame({"x": range(3000)}, pd.Index(np.arange(3000) // 1500, name="k")), 2)
    return side.join(side, rsuffix="_y")


def test_a_join_by_divisions_streams() -> None:
    assert stream_within_budget(joined_by_divisions, "x_y") == (1500 * sum(range(3000)), 0)


def joined_without_statistics(path: Path) -> Any:
    side = dd.read_csv(path)
    return side.merge(side[side.x >= 0], on="k")


def test_a_join_streams_if_no_statistic_shows_its_size(tmp_path: Path) -> None:
    pd.DataFrame({"k": "a", "x": range(2000)}).to_csv(path := tmp_path / "a.csv", index=False)
    assert stream_within_budget(partial(joined_without_statistics, path), "x_y") == (2000 * sum(range(2000)), 0)


def wide_groups(count: int) -> Any:
    keys = pd.DataFrame({"k": np.arange(count) * 7919 % count})
    return dd.from_pandas(keys, 2).assign(**{f"x{i}": i for i in range(45)}).groupby("k").sum()


def test_groups_of_five_times_the_budget_stream() -> None:
    assert stream_within_budget(partial(wide_groups, 120_000), "x3")[0] == 3 * 120_000
