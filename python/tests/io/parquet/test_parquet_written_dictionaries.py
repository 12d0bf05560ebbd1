"""Numbers, timestamps and strings get a dictionary where it pays, and keep their bits and their statistics."""
import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq
import pytest
from versions import needs_pyarrow

import cdask.dataframe as dd

NROWS = 70_000


def written(rows, folder):
    dd.from_pandas(rows, npartitions=1).to_parquet(folder, write_index=False)
    [path] = folder.glob("*.parquet")
    for found in pq.read_table(path).to_pandas(), dd.read_parquet(path).compute():
        pd.testing.assert_frame_equal(found, rows, check_exact=True)
    return path, pq.read_metadata(path).row_group(0).column(0)


@pytest.mark.parametrize("dtype", ["float32", "float64"])
def test_special_floats(tmp_path, dtype):
    values = np.resize(np.array([0.0, -0.0, np.nan, np.inf, -1.5], dtype), NROWS)
    path, chunk = written(pd.DataFrame({"a": values}), tmp_path)
    assert chunk.has_dictionary_page
    assert (chunk.statistics.min, chunk.statistics.max, chunk.statistics.null_count) == (-1.5, np.inf, NROWS // 5)
    assert np.signbit(pq.read_table(path)["a"].to_numpy()[:2]).tolist() == [False, True]
    found = dd.read_parquet(path)
    assert len(found[found.a == 0]) == 2 * NROWS // 5


@pytest.mark.parametrize("kind", [float, str, "int64"])
@pytest.mark.parametrize(("first", "later", "pays"), [(10_000, 10_000, True), (10**9, 10**9, False), (5, 10**9, False)])
def test_the_distinct_values_of_all_rows_decide(tmp_path, kind, first, later, pays):
    values = np.random.default_rng(1).integers(np.where(np.arange(NROWS) < 5000, first, later))
    assert written(pd.DataFrame({"a": values}).astype(kind), tmp_path)[1].has_dictionary_page == pays


KINDS = {"int64": lambda ids: ids * 10**9 - 7, "int32": lambda ids: (ids * 977).astype("int32"),
         "uint64": lambda ids: ids.astype("uint64") * np.uint64(2**44) + np.uint64(2**63),
         "nullable": lambda ids: pd.Series(ids * 10**9, dtype="Int64").mask(ids % 3 == 1),
         "timestamp": lambda ids: pd.to_datetime(ids * 7, unit="h").as_unit("ms").where(ids % 5 != 1),
         "zoned": lambda ids: pd.to_datetime(ids, unit="h", utc=True).as_unit("us"),
         "duration": lambda ids: pd.to_timedelta(ids, "s").as_unit("ns"), "string": lambda ids: pd.Series(ids).astype(str)}
ORDERS = {"random": lambda ids: ids % 900, "sorted": lambda ids: np.sort(ids % 900), "constant": lambda ids: ids * 0,
          "periodic": lambda ids: np.resize(np.unique(ids)[:6000], NROWS),
          "runs": lambda ids: np.repeat(ids % 300, ids % 29)[:NROWS], "rare": lambda ids: 2 * (ids % 50 == 0)}


@needs_pyarrow(22, reason="writes each of these columns as one page, which takes fewer headers")
@pytest.mark.parametrize("order", ORDERS)
def test_repeated_values_take_no_more_bytes_than_in_pyarrow(tmp_path, order):
    ids = ORDERS[order](np.random.default_rng(2).integers(10**5, size=NROWS))
    rows = pd.DataFrame({name: make(ids) for name, make in KINDS.items()})
    path, _ = written(rows, tmp_path)
    rows.to_parquet(tmp_path / "pyarrow", index=False)
    chunks = pq.read_metadata(path).row_group(0)
    assert all(chunks.column(i).has_dictionary_page for i in range(len(KINDS)))
    assert path.stat().st_size <= 1.1 * (tmp_path / "pyarrow").stat().st_size
    duckdb = pytest.importorskip("duckdb")
    totals = duckdb.sql(f"select sum(int32), count(timestamp) from '{path}'").fetchall()
    assert totals == [(rows.int32.sum(), rows.timestamp.count())]


@pytest.mark.parametrize("repeats", [1, 4])
def test_ascending_ids_stay_plain(tmp_path, repeats):
    assert not written(pd.DataFrame({"a": np.arange(NROWS) // repeats}), tmp_path)[1].has_dictionary_page


@pytest.mark.parametrize(("nids", "repeats", "pays"), [(10**10, 5, False), (10**10, 40, True), (900, 5, True)])
def test_unsorted_ids_in_one_short_run_each_stay_plain(tmp_path, nids, repeats, pays):
    ids = np.random.default_rng(3).integers(nids, size=NROWS) * 10**6
    assert written(pd.DataFrame({"a": ids.repeat(repeats)[:NROWS]}), tmp_path)[1].has_dictionary_page == pays


def test_bounds_leave_out_unused_categories(tmp_path):
    values = pd.Categorical(np.resize(["c", None, "b"], NROWS), ["a", "b", "c", "d"])
    dd.from_pandas(pd.DataFrame({"a": values}), npartitions=1).to_parquet(tmp_path)
    statistics = pq.read_metadata(next(tmp_path.glob("*.parquet"))).row_group(0).column(0).statistics
    assert (statistics.min, statistics.max) == ("b", "c")


def test_nan_in_lists_stays_a_value(tmp_path):
    lists = pa.array([[np.nan, None, 0.5]] * 100)
    dd.from_pandas(pd.DataFrame({"a": pd.arrays.ArrowExtensionArray(lists)}), npartitions=1).to_parquet(tmp_path)
    assert str(pq.read_table(tmp_path)["a"].to_pylist()) == str(lists.to_pylist())
