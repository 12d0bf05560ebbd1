"""More threads get more tasks, the same bits and no more memory."""
import os
import subprocess
import sys
import threading

import numpy as np
import pandas as pd
import pytest

import cdask
import cdask.dataframe as dd
from cdask.callbacks import Callback

NROWS = 240_000


@pytest.fixture(scope="module")
def frame():
    random = np.random.default_rng(0)
    keys = random.integers(0, NROWS // 2, NROWS)
    texts = np.where(keys % 50, "a text that has some length ", 'a "quote",\n').astype(object) + keys.astype(str).astype(object)
    return pd.DataFrame({"key": keys, "few": keys % 7, "value": random.normal(size=NROWS), "text": texts})


@pytest.fixture(scope="module")
def folder(frame, tmp_path_factory):
    folder = tmp_path_factory.mktemp("many_threads")
    frame.to_parquet(folder / "a.parquet", row_group_size=NROWS // 4)
    rows = dd.from_pandas(frame, npartitions=1)
    rows.to_csv(folder / "quoted.csv", single_file=True, index=False)
    rows.drop(columns="text").to_csv(folder / "plain.csv", single_file=True, index=False)
    rows.to_csv(folder / "a.csv.gz", single_file=True, index=False, compression="gzip")
    frame.to_json(folder / "a.json", orient="records", lines=True)
    return folder


def table(folder):
    return dd.read_parquet(folder / "a.parquet")


QUERIES = {
    "rows": table,
    "filter": lambda folder: table(folder).query("value > 0"),
    "sort": lambda folder: table(folder).sort_values(["few", "key"], ascending=[False, True]),
    "sort by text": lambda folder: table(folder).sort_values("text"),
    "few groups": lambda folder: table(folder).groupby("few").value.agg(["sum", "std", "median"]),
    "many groups": lambda folder: table(folder).groupby(["text", "few"]).value.agg(["sum", "mean"]),
    "unsorted groups": lambda folder: table(folder).groupby("key", sort=False).value.sum(),
    "quantiles": lambda folder: table(folder).repartition(npartitions=5).value.quantile([0, 0.1, 0.5, 0.999]),
    "join": lambda folder: table(folder).merge(table(folder)[["key", "value"]], on="key"),
    "join by text": lambda folder: table(folder)[["text"]].merge(table(folder), on="text", how="left"),
    "plain CSV": lambda folder: dd.read_csv(folder / "plain.csv"),
    "quoted CSV": lambda folder: dd.read_csv(folder / "quoted.csv"),
    "CSV groups": lambda folder: dd.read_csv(folder / "quoted.csv").groupby("few").agg({"value": "sum", "text": "max"}),
    "gzip": lambda folder: dd.read_csv(folder / "a.csv.gz", blocksize=None),
    "JSON": lambda folder: dd.read_json(folder / "a.json", lines=True, blocksize=2**26).groupby("few").value.sum(),
}


@pytest.mark.parametrize("name", QUERIES)
def test_results_do_not_depend_on_the_threads(folder, name):
    wanted = pd.DataFrame(QUERIES[name](folder).compute(num_workers=1))
    for count in (3, 64):
        found = pd.DataFrame(QUERIES[name](folder).compute(num_workers=count))
        assert found.equals(wanted) and found.index.equals(wanted.index)


def test_files_do_not_depend_on_the_threads(frame, tmp_path):
    rows = dd.from_pandas(frame, npartitions=1)
    for count in (1, 64):
        with cdask.config.set(num_workers=count):
            rows.to_parquet(tmp_path / str(count))
            rows.to_csv(tmp_path / f"{count}.csv", single_file=True)
    for name in ("{}/part.0.parquet", "{}.csv"):
        assert (tmp_path / name.format(1)).read_bytes() == (tmp_path / name.format(64)).read_bytes()


@pytest.mark.parametrize("name", ["few groups", "CSV groups", "JSON"])
def test_num_workers_reaches_the_planner(folder, name):
    ntasks = []
    with Callback(start=lambda dsk: ntasks.append(len(dsk))):
        for count in (1, 16):
            QUERIES[name](folder).compute(num_workers=count)
    assert ntasks[1] > ntasks[0]


def test_a_result_can_be_changed_without_changing_its_source(frame):
    kept = dd.from_pandas(frame, npartitions=1).persist()
    for rows in (kept, kept.assign(value=kept.value + 0, again=kept.key), kept.repartition(npartitions=3)):
        result = rows.compute()
        result.loc[0, ["key", "value"]] = -1
        assert result.iloc[0].get("again") != -1
    pd.testing.assert_frame_equal(kept.compute(), frame)


def test_threads_are_kept_between_computations():
    barrier = threading.Barrier(3, timeout=60)

    def meet(_):
        barrier.wait()
        return threading.get_native_id()

    def threads():
        return set(cdask.compute(*map(cdask.delayed(meet), range(3)), num_workers=3))

    assert len(set().union(*(threads() for _ in range(200)))) < 400  # new threads would be 2 or 3 each time


BUDGET_PROGRAM = """
import sys, threading, time
import cdask.dataframe as dd
def used():  # without the pages of spill files, which the system can drop
    return next(int(line.split()[1]) for line in open("/proc/self/status") if line.startswith("RssAnon")) * 1024
def watch():
    while True:
        seen.append(used())
        time.sleep(0.01)
rows = dd.read_parquet([sys.argv[1]] * 64)
rows.head()
seen = [used()]
threading.Thread(target=watch, daemon=True).start()
print(len(rows.assign(twice=rows.value * 2).repartition(npartitions=40).persist()), max(seen) - seen[0])
"""


@pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")
def test_the_budget_holds_with_64_threads(frame, tmp_path):
    """The rows take over 600 MB."""
    frame.drop(columns="text").to_parquet(tmp_path / "a.parquet")
    settings = {"CDASK_NUM_WORKERS": "64", "CDASK_MEMORY_BUDGET": "500MB"}
    printed = subprocess.check_output([sys.executable, "-c", BUDGET_PROGRAM, tmp_path / "a.parquet"], timeout=300,
                                      env={**os.environ, **settings})
    nrows, nbytes = map(int, printed.split())
    assert nrows == 64 * NROWS and nbytes < 550e6
