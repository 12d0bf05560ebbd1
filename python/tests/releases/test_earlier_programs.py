"""Programs of earlier releases keep their results. tests/upgrade looks for more such cases, with a second build."""
import copyreg
import io
import pickle
import types
from decimal import Decimal

import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq
import pytest

import cdask
import cdask.dataframe as dd
from cdask._serializing._pickled_exceptions import Frames, portable
from cdask.distributed import versions

BINS = pd.cut([3, 20, 200], [0, 5, 100, 999])
MONTHS = pd.Categorical(pd.period_range("1970-01", periods=3, freq="M"))
# The first two categories as releases before 0.2.2396 stored them in a level.
ENCODED = {"bins": (BINS, [f"\3~right|int64|8{a:015x}8{b:015x}\3({a}, {b}]" for a, b in [(0, 5), (5, 100)]]),
           "periods": (MONTHS, [f"\3~period|period[M]|8{i:015x}\0031970-0{i + 1}" for i in range(2)]),
           "integers": (pd.Categorical([5, 6, 7]), ["\3e:\x21\5", "\3e:\x21\6"])}


def sums(keys, day):
    rows = pd.DataFrame({"key": keys, "day": day, "n": 1})
    return dd.from_pandas(rows, npartitions=1).groupby(["key", "day"], observed=True).sum()


def write_encoded(folder, name):
    keys, entries = ENCODED[name]
    rows = pd.DataFrame({"key": pd.Categorical(entries, entries, keys.ordered), "day": 1, "n": 1})
    pq.write_table(pa.Table.from_pandas(rows.set_index(["key", "day"])), folder / "part.0.parquet")
    return keys


@pytest.mark.parametrize("name", ENCODED)
def test_appends_keep_encoded_levels(tmp_path, name):
    keys = write_encoded(tmp_path, name)
    for day in 2, 3:
        sums(keys, day).to_parquet(tmp_path, append=True)
    assert dd.read_parquet(tmp_path).compute().reset_index().key.tolist() == [*keys[:2], *keys, *keys]


@pytest.mark.parametrize("name", ["bins", "periods"])
def test_encoded_levels_beside_strings(tmp_path, name):
    sums(ENCODED[name][0], 2).to_parquet(tmp_path, name_function=lambda _: "part.1.parquet")
    strings = list(map(str, write_encoded(tmp_path, name)))
    assert dd.read_parquet(tmp_path).compute().reset_index().key.tolist() == strings[:2] + strings
    found = dd.read_parquet(tmp_path, index=False, filters=[("key", "==", strings[0])])
    assert found.day.compute(scheduler="processes").tolist() == [1, 2]


def with_grey(pixels):
    return pixels.merge(pd.DataFrame({"k": [1, 2], "grey": np.array([10, 200], "uint8")}), how="left")


@pytest.mark.parametrize("last", [2, 3], ids=["no null", "null"])
@pytest.mark.parametrize("step", [lambda df: df.grey, lambda df: df[["grey"]], lambda df: df.grey.fillna(0),
                                  lambda df: df[df.k < 3].grey, lambda df: df.dropna().sort_values("k")[["grey"]]])
def test_values_are_wide_only_after_a_null(step, last):
    pixels = pd.DataFrame({"k": [1, 2, 2, last]})
    found = step(with_grey(dd.from_pandas(pixels, npartitions=2))).values.compute()
    np.testing.assert_array_equal(found * 2, step(with_grey(pixels)).values * 2)


def test_blocks_without_a_null_stay_narrow():
    grey = with_grey(dd.from_dict({"k": [1, 2]}, npartitions=2)).sort_values("k").grey
    assert grey.values.dtype == grey.to_dask_array().compute().dtype == grey.to_delayed()[0].compute().dtype == "uint8"
    assert (~grey.values).compute().tolist() == [245, 55]


@pytest.mark.parametrize("name", ["skew", "kurtosis"])
def test_moments_of_decimals(name):
    rows = pd.DataFrame({"kg": [1.0, 2, 4, 9], "s": "a"})
    rows["price"] = rows.kg.map(Decimal).astype(pd.ArrowDtype(pa.decimal128(9, 2)))
    found = getattr(dd.from_pandas(rows, npartitions=2), name)(numeric_only=True, bias=False).compute()
    assert found.to_dict() == pytest.approx(dict.fromkeys(["kg", "price"], getattr(rows.kg, name)()))


def test_writers_of_reductions_make_their_folders(tmp_path):
    total = dd.from_dict({"n": [1, 2]}, npartitions=2).sum()
    total.to_csv(tmp_path / "a/b/sum.csv", header=False)
    total.to_json(path_or_buf=f"{tmp_path}/c/sum.json")
    assert [(tmp_path / name).read_text() for name in ("a/b/sum.csv", "c/sum.json")] == ["n,3\n", '{"n":3}']


def repickled(thing):
    return pickle.loads(pickle.dumps(thing))


@pytest.mark.parametrize("keep", [repickled, lambda mask: mask.persist(), lambda mask: mask.copy()])
def test_a_kept_comparison_of_an_index_is_paired_by_position(keep):
    rows = dd.from_dict({"id": range(4)}, npartitions=1).sort_values("id", ascending=False)
    assert rows[keep(dd.from_dict({"n": range(4)}, npartitions=2).index > 1)].id.compute().tolist() == [1, 0]


def test_pickled_reductions_keep_their_name_and_class():
    df = dd.from_dict({"n": [1.0, 2]}, npartitions=2)
    assert repickled(df.quantile(0.5)).compute().name == 0.5
    assert type(repickled(df.shape[0]).compute()) is int


class BadRow(Exception):
    def __init__(self, row, why):
        super().__init__(f"{row}: {why}")


@pytest.mark.parametrize("has_tblib", [False, True])
def test_exceptions_name_modules_that_every_client_has(tmp_path, monkeypatch, has_tblib):
    """Once Dask has set up tblib, a pickle also has the names of its frames' modules, which are not imported."""
    modules = set()

    class Recording(pickle.Unpickler):
        def find_class(self, module, name):
            modules.add(module)
            return super().find_class(module, name)

    (tmp_path / "a.csv").touch()
    with pytest.raises(pd.errors.EmptyDataError) as empty:
        dd.read_csv(tmp_path / "a.csv")
    if has_tblib:
        tblib = pytest.importorskip("tblib.pickling_support")
        monkeypatch.setitem(copyreg.dispatch_table, empty.type, tblib.pickle_exception)
        monkeypatch.setitem(copyreg.dispatch_table, types.TracebackType, tblib.pickle_traceback)
    linked = KeyError()
    linked.__cause__ = empty.value
    for data in *map(portable, [BadRow(1, "a"), empty.value, linked]), pickle.dumps(Frames(empty.tb)):
        Recording(io.BytesIO(data)).load()
    assert {module for module in modules if module.startswith("cdask.")} == {"cdask._pickled_exceptions", "cdask._file_errors"}


def test_workers_of_another_release_are_named():
    workers = {"dask": {}, "same": {"cdask": {"version": cdask.__version__}}}
    assert not versions._other_releases({"workers": workers})
    text = versions._other_releases({"workers": workers | {"old": {"cdask": {"version": "0.2.2196+gd154a59d"}}}})
    assert cdask.__version__ in text and "old has cdask 0.2.2196" in text
