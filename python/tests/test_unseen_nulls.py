"""Integers do not wrap around where only computing shows their nulls. Without a null they wrap as in pandas."""
import pickle
import queue

import pandas as pd
import pyarrow as pa
import pytest

import cdask.dataframe as dd

LARGE = 2**62 + 1
ADVICE = 'astype\\("float64"\\)'
CALLS = {"mul": lambda df: df.n * 4, "add": lambda df: df.n + df.n, "sub": lambda df: -df.n - df.n, "pow": lambda df: df.n ** 2,
         "filter": lambda df: df.k[df.n * 2 > 0], "sum": lambda df: df[["n"]].sum(), "prod": lambda df: df[["n"]].prod(),
         "cumsum": lambda df: df.n.cumsum(), "cumprod": lambda df: df.cumprod().n,
         "group sum": lambda df: df.groupby("k").n.sum(), "group prod": lambda df: df.groupby("k").n.prod(),
         "transform": lambda df: df.groupby("k").n.transform("prod"),
         "group cumsum": lambda df: df.groupby("k").n.cumsum(), "group cumprod": lambda df: df.groupby("k").n.cumprod()}


def rows_of(first, last):
    """The first and the last value are in different partitions and groups."""
    return pd.DataFrame({"k": [0] * 3 + [1] * 97, "n": pd.array([first] * 3 + [1] * 96 + [last], "Int64")})


def from_csv(rows, folder):
    for i in (0, 1):
        rows[50 * i:50 * i + 50].to_csv(folder / f"{i}.csv", index=False)
    return dd.read_csv(folder / "*.csv", dtype={"n": "int64"}, sample=100)


def from_function(rows, folder):
    return dd.from_map(lambda i: rows[i:i + 50], [0, 50], meta=rows[:0].astype("int64"))


def from_division(rows, folder):
    df = dd.from_pandas(rows.fillna(0).assign(by=rows.n.notna()).astype("int64"), npartitions=2)
    return df[["k"]].assign(n=df.n // df.by)


def from_arrow(rows, folder):
    return dd.from_arrow(pa.table({name: pa.array(rows[name]) for name in rows})).repartition(npartitions=2)


@pytest.mark.parametrize("name", CALLS)
@pytest.mark.parametrize("source", [from_csv, from_function, from_division])
def test_overflow_is_an_error_only_with_a_null(tmp_path, source, name):
    call = CALLS[name]
    for rows, dtype in ((rows_of(LARGE, 1), "int64"), (rows_of(5, None), "float64")):
        assert call(source(rows, tmp_path)).compute().dropna().tolist() == call(rows.astype(dtype)).dropna().tolist()
    with pytest.raises(OverflowError, match=ADVICE):
        call(source(rows_of(LARGE, None), tmp_path)).compute()


@pytest.mark.parametrize("call", [CALLS["cumprod"], CALLS["group prod"], CALLS["group cumprod"],
                                  lambda df: df.n.mul(df.n, fill_value=1), lambda df: df.mul(df.n, axis=0).n,
                                  lambda df: df.assign(k=df.n).sum(axis=1), lambda df: df.assign(k=df.n).prod(axis=1),
                                  lambda df: df.set_index(df.k.astype("datetime64[s]")).n.resample("1s").prod()])
def test_products_with_known_nulls(call):
    rows = rows_of(5, None)
    assert call(from_arrow(rows, None)).compute().dropna().tolist() == call(rows.astype("float64")).dropna().tolist()
    with pytest.raises(OverflowError, match=ADVICE):
        call(from_arrow(rows_of(LARGE, None), None)).compute()


@pytest.mark.parametrize("call", [*CALLS.values(), lambda df: df.n.mul(df.n, fill_value=1),
                                  lambda df: df.assign(m=df.n).sum(axis=1)])
def test_an_overflow_after_filling_is_warned_of(tmp_path, call):
    with pytest.warns(UserWarning, match="wrapped around"):
        call(from_csv(rows_of(LARGE, None), tmp_path).fillna(1)).compute()


@pytest.mark.parametrize("package", ["cdask.distributed", "distributed"])
def test_the_warning_of_a_worker_reaches_the_client(tmp_path, package):
    events = queue.Queue()
    with pytest.importorskip(package).Client(n_workers=1, processes=False, dashboard_address=None) as client:
        client.subscribe_topic("warn", events.put)
        (from_csv(rows_of(LARGE, None), tmp_path).n.fillna(0) * 4).compute()
        assert "wrapped around" in pickle.loads(events.get(timeout=60)[1]["message"])


def test_differences_with_known_nulls():
    made = dd.from_arrow(pa.table({"n": [LARGE + 3, LARGE, -LARGE, None]})).diff().n
    assert made.dropna().compute().tolist() == [-3, -2.0 * LARGE]


@pytest.mark.parametrize("source", [from_csv, from_function, from_arrow])
@pytest.mark.parametrize("call", [lambda df: df.diff().n, lambda df: df.groupby("k").n.diff(-1)])
def test_differences_do_not_wrap(tmp_path, source, call):
    rows = rows_of(LARGE, None)
    rows.loc[1, "n"] = -LARGE
    assert call(source(rows, tmp_path)).compute().dropna().tolist() == call(rows.astype("float64")).dropna().tolist()


@pytest.mark.parametrize("call", [lambda df: df.eval("n.abs() * 4"), lambda df: df.query("`n`.abs() * 4 > 9").k,
                                  lambda df: df.eval("m = n.abs()\nm = (m + m) / 2").m])
def test_expressions_that_pandas_computes(tmp_path, call):
    rows = rows_of(5, None)
    assert call(from_arrow(rows, None)).compute().dropna().tolist() == call(rows.astype("float64")).dropna().tolist()
    with pytest.raises(OverflowError, match=ADVICE):
        call(from_arrow(rows_of(LARGE, None), None)).compute()
    with pytest.warns(UserWarning, match="wrapped around"):
        call(from_csv(rows_of(LARGE, None), tmp_path).fillna(1)).compute()
    with pytest.raises(NotImplementedError, match="needs all rows"):
        from_arrow(rows, None).eval("n - n.mean()")


@pytest.mark.parametrize("scheduler", ["threads", "processes"])
def test_a_failed_aggregate_names_its_column(scheduler):
    df = from_arrow(rows_of(LARGE, None), None)
    for total in df.sum(), df.groupby("k").n.agg(["size", "sum"]):
        with pytest.raises(OverflowError, match="column 'n'"):
            total.compute(scheduler=scheduler)


def test_narrow_quotients():
    df = dd.from_pandas(pd.DataFrame({"a": [50_000, 1], "b": [1, 0]}, dtype="int32"), npartitions=1)
    assert ((df.a // 0).fillna(50_000) ** 2).compute().tolist() == [25 * 10**8] * 2
    assert ((df.a // 1) ** 2).compute().tolist() == [25 * 10**8 - 2**32, 1]
    for scheduler in ("threads", "processes"):
        with pytest.raises(OverflowError, match="does not fit int32"):
            ((df.a // df.b) ** 2).compute(scheduler=scheduler)


def test_the_sum_of_an_empty_bin_is_zero():
    table = pa.table({"t": pd.to_datetime(["2030-01-01", "2030-01-01", "2030-01-03"]), "n": [1, None, 2]})
    assert dd.from_arrow(table).set_index("t").n.resample("1D").sum().compute().tolist() == [1, 0, 2]


@pytest.mark.filterwarnings("error::UserWarning")
def test_pandas_does_not_check_integers_that_are_known_to_have_no_nulls():
    rows = pd.DataFrame({"a": [LARGE, 1], "b": [LARGE, 2]})
    df = dd.from_pandas(rows, npartitions=1)
    assert df.sum(axis=1).compute().tolist() == rows.sum(axis=1).tolist()
    assert df.a.add(df.b, fill_value=0).compute().tolist() == rows.a.add(rows.b, fill_value=0).tolist()
