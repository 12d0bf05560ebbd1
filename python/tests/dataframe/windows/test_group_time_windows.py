"""Rolling windows of groups are computed by the library, and have pandas' results and errors in any partitions."""
import datetime
from fractions import Fraction

import numpy as np
import pandas as pd
import pytest
from partitioned import in_partitions, same
from versions import PANDAS

import cdask.dataframe as dd

AGGREGATES = ["sum", "mean", "count", "min", "max", "std", "var"]
WINDOWS = ["1h", "5h", "2D", "30D", "7200001us", datetime.timedelta(hours=9), pd.offsets.Minute(180)]
CATEGORY = "c" if PANDAS >= (3, 0) else "k"  # the windows of pandas 2 drop unused categories
KEYS = ["k", "s", "f", CATEGORY, "b", ["k", "b"], ["s", CATEGORY]]
FORMS = [lambda df, by, how, name: getattr(by_time(df).groupby(**by).x.rolling(**how), name)(),
         lambda df, by, how, name: getattr(by_time(df).groupby(**by)[["n", "x"]].rolling(**how), name)(),
         lambda df, by, how, name: by_time(df).groupby(**by).x.rolling(**how).agg([name, "sum"][name == "sum":]),
         lambda df, by, how, name: getattr(df.groupby(**by).rolling(on="t", **how).x, name)(),
         lambda df, by, how, name: getattr(df.groupby(**by).rolling(on="t", **how)[["x", "n"]], name)(),
         lambda df, by, how, name: getattr(df.groupby(**by)[["x", "t", "n"]].rolling(on="t", **how), name)(),
         lambda df, by, how, name: df.groupby(**by)[["t", "x"]].rolling(on="t", **how).agg(name),
         lambda df, by, how, name: df.groupby(**by).rolling(on="t", **how).agg({"x": name, "n": "max"}),
         lambda df, by, how, name: df.groupby(**by).rolling(on="t", **how).agg({"x": [name], "n": ["min", "count"]}),
         lambda df, by, how, name: df.groupby(**by).rolling(on="t", **how).note.count()]


def by_time(df):
    return df.set_index("t") if isinstance(df, pd.DataFrame) else df.set_index("t", sort=False)


def one_of(random, choices):
    return choices[random.integers(len(choices))]


def table(random):
    """Skewed keys, of which some are null, a category without rows, and many ties in time."""
    nrows = int(one_of(random, [1, 7, 60, 300]))
    keys = random.zipf(1.6, nrows) % 12
    is_null = (random.random((3, nrows)) < 0.1) & (np.arange(nrows) > 0)  # pandas needs a group
    hours = np.sort(random.integers(0, one_of(random, [3, nrows, 5 * nrows]), nrows))[::one_of(random, [1, 1, -1])]
    times = pd.to_timedelta(hours, "h").as_unit(one_of(random, ["s", "us", "ns"]))
    start = one_of(random, [None, pd.Timestamp("1969-12-31"), pd.Timestamp("2024-03-30", tz="Europe/Berlin")])
    values = random.integers(-9, 9, nrows) / 4
    return pd.DataFrame({
        "k": keys, "s": pd.Series(keys.astype(str), dtype="str").mask(is_null[0]), "f": np.where(is_null[1], np.nan, keys / 2),
        "c": pd.Categorical(keys % 3, [2, 9, 0, 1]), "b": keys % 2 == 0,
        "t": times if start is None else start.as_unit("s") + times,
        "x": np.where(is_null[2] | (keys == 3), one_of(random, [np.nan, np.inf]), values), "n": random.integers(0, 99, nrows),
        "note": pd.Series(["a"] * nrows, dtype="str").mask(is_null[2])})


@pytest.mark.parametrize("seed", range(60))
def test_random_windows(seed):
    random = np.random.default_rng(seed)
    data, form, name = table(random), FORMS[seed % len(FORMS)], AGGREGATES[seed % len(AGGREGATES)]
    by = {"by": one_of(random, KEYS), "observed": True}
    by |= one_of(random, [{}, {}, {"sort": False}]) if by["by"] in ("k", "b") else {}
    how = {"window": one_of(random, WINDOWS), "closed": one_of(random, [None, "left", "both", "neither"]),
           "min_periods": one_of(random, [None, None, 0, 3])}
    lazy = form(in_partitions(random, data), by, how, name)
    assert "rolling-groups" in lazy.explain()
    found, expected = lazy.compute(), form(data, by, how, name)
    if name == "std":  # the root of what pandas' running sums leave of equal values is no small error
        floats = expected.dtypes == "float64" if expected.ndim == 2 else None
        found, expected = (one.round(5) if floats is None else one.round(dict.fromkeys(one.columns[floats], 5))
                           for one in (found, expected))
    same(found, expected)


@pytest.mark.parametrize("seed", range(48))
def test_random_windows_of_rows(seed):
    random = np.random.default_rng(seed)
    data, name = table(random), [*AGGREGATES, "median"][seed % 8]
    by, size = {"by": one_of(random, KEYS), "observed": True}, one_of(random, [1, 2, 3, 4, 9, 70])
    how = {"window": size, "center": seed % 3 > 0, "closed": one_of(random, [None, None, "left", "both", "neither"]),
           "min_periods": one_of(random, [None, 0, 1, min(size, 3)])}

    def query(df):
        return getattr(df.groupby(**by)[["x", "n"]].rolling(**how), name)()
    lazy = query(in_partitions(random, data))
    assert "rolling-groups" in lazy.explain()
    power = 2 if name == "std" else 1  # the root of what pandas' running sums leave of equal values is no small error
    same((lazy.compute() ** power).round(7), (query(data) ** power).round(7))


@pytest.mark.parametrize("seed", range(24))
def test_random_exponential_windows(seed):
    random = np.random.default_rng(seed)
    data, name = table(random), ["mean", "var", "std"][seed % 3]
    by = {"by": one_of(random, KEYS), "observed": True}
    how = {"min_periods": one_of(random, [0, 3]), "adjust": seed % 4 > 0, "ignore_na": seed % 5 == 0}
    how |= one_of(random, [{"com": 0}, {"com": 1}, {"span": 5}, {"halflife": 2.5}, {"alpha": 0.1}])

    def query(df):
        return getattr(df.groupby(**by)[["x", "n"]].ewm(**how), name)(**{"bias": True} if name != "mean" and seed % 2 else {})
    lazy = query(in_partitions(random, data))
    assert "running-groups" in lazy.explain()
    same(lazy.compute(), query(data))


@pytest.mark.parametrize("seed", range(21))
def test_random_expanding_windows(seed):
    random = np.random.default_rng(seed)
    data, name = table(random), AGGREGATES[seed % 7]
    by, least = {"by": one_of(random, KEYS), "observed": True}, one_of(random, [0, 1, 3])
    options = {"ddof": seed % 3} if name in ("std", "var") else {}

    def query(df):
        return getattr(df.groupby(**by)[["x", "n"]].expanding(least), name)(**options)
    lazy = query(in_partitions(random, data))
    assert "running-groups" in lazy.explain()
    same(lazy.compute(), query(data))


@pytest.mark.parametrize("window", [lambda groups: groups.expanding(), lambda groups: groups.ewm(span=900)])
def test_one_group_stays_in_its_partitions(window):
    data = pd.DataFrame({"k": "a", "x": np.random.default_rng(0).normal(size=9000)})
    found = window(dd.from_pandas(data, npartitions=6).groupby("k").x).var()
    assert found.map_partitions(len).compute().max() < len(data) // 2
    same(found.compute(), window(data.groupby("k").x).var())


@pytest.mark.parametrize(("window", "name"), [("2D", "median"), (10_001, "median"), (0, "sum")])
def test_pandas_computes_long_medians_and_empty_windows(window, name):
    data = events([1, 2] * 6, np.arange(12) // 3).set_index("t")
    found, expected = (getattr(df.groupby("k").x.rolling(window, min_periods=0), name)()
                       for df in (dd.from_pandas(data, npartitions=3), data))
    assert "rolling-groups" not in found.explain()
    same(found.compute(), expected)


def events(keys, days):
    return pd.DataFrame({"k": keys, "t": pd.to_datetime(days, unit="D"), "x": 2.0 ** np.arange(len(days))})


def weekly(df):
    return df.groupby("k", dropna=False).rolling("7D", on="t").x.sum()


@pytest.mark.parametrize("npartitions", [1, 3, 12])
def test_each_group_has_its_own_direction(npartitions):
    data = events([1, 2, 3] * 4, [9, 1, 5, 9, 1, 5, 4, 6, 5, 1, 20, 5])
    same(weekly(dd.from_pandas(data, npartitions=npartitions)).compute(), weekly(data))


def test_null_keys_are_a_group():
    data = events([np.nan, 1] * 6, range(0, 24, 2))
    assert weekly(dd.from_pandas(data, npartitions=5)).compute().tolist() == weekly(data.fillna(2)).tolist()


@pytest.mark.parametrize("npartitions", [1, 2, 6])
@pytest.mark.parametrize(("days", "message"), [
    ([1, 30, 30, 30, 20, 10], "Each group within t must be monotonic. Sort the values in t first."),
    ([90, 60, 30, 60, 90, 99], "Each group within t must be monotonic"),
    ([1, 2, 3, None, 5, 6], "t values must not have NaT")])
def test_errors(npartitions, days, message):
    data = events(1, days)
    lazy = dd.from_pandas(data, npartitions=npartitions)
    for rows in data, lazy:
        with pytest.raises(ValueError, match=message):
            np.asarray(weekly(rows))
    with pytest.raises(ValueError, match=message.replace("t values", "index values").replace(" t ", " index ")):
        lazy.set_index("t", sort=False).groupby("k").x.rolling("7D").sum().compute()


@pytest.mark.parametrize("partition", [3, 4, 5])
def test_each_task_that_meets_nat_names_it(partition):
    """Any of them may fail first."""
    lazy = dd.from_pandas(events(1, [1, 2, 3, None, 5, 6]), npartitions=6).set_index("t", sort=False)
    with pytest.raises(ValueError, match="index values must not have NaT"):
        lazy.groupby("k").x.rolling("7D").sum().partitions[partition].compute()


@pytest.mark.parametrize("how", [{"window": "0s"}, {"window": "2D", "center": True}])
def test_pandas_computes_other_windows(how):
    data = events([1, 2] * 6, np.arange(12) // 3).set_index("t")
    lazy = dd.from_pandas(data, npartitions=3)
    same(lazy.groupby("k").x.rolling(**how).sum().compute(), data.groupby("k").x.rolling(**how).sum())


@pytest.mark.parametrize("query", [
    lambda groups: groups[["x", "t", "b", "s"]].rolling("2D", on="t").sum(numeric_only=True),
    lambda groups: groups[["x", "b", "s"]].rolling(2).sum(numeric_only=True),
    lambda groups: groups[["x", "b", "s"]].expanding().sum(numeric_only=True),
    lambda groups: groups[["x", "t"]].rolling(2, on="t").sum(),
    lambda groups: groups[["x", "b"]].rolling(2, on="b").agg(["sum", "max"])])
def test_columns_of_the_result(query):
    data = events(np.repeat([1, 2], 6), np.arange(12)).assign(b=np.arange(12) % 3 == 0, s="a")
    data = data.set_axis(pd.date_range("2020", periods=12))
    same(query(dd.from_pandas(data, npartitions=3).groupby("k")).compute(), query(data.groupby("k")))


def test_groups_of_many_blocks():
    random = np.random.default_rng(0)
    data = pd.DataFrame({"k": random.zipf(1.5, 30_000), "x": random.normal(size=30_000)},
                        pd.to_datetime(np.sort(random.integers(10**17, size=30_000))))
    lazy = dd.from_pandas(data, npartitions=5)
    same(lazy.groupby("k").x.rolling("9D").mean().compute(), data.groupby("k").x.rolling("9D").mean())


@pytest.mark.parametrize("outlier", [1.0, 1e-60])
def test_variances_depend_on_their_window_alone(outlier):
    """The outlier makes the sums too wide for the fast kernel."""
    noise = np.random.default_rng(0).normal(size=200) * 10.0 ** (np.arange(200) // 20 - 5)
    values = [outlier, *(noise + np.repeat([0, 1e4] * 10, 10)), 0.1, 0.1, 0.1]
    data = pd.DataFrame({"k": 1, "x": values}, pd.date_range("2024", periods=len(values)))
    found = dd.from_pandas(data, npartitions=1).groupby("k").x.rolling("3D").var().compute()
    windows = [list(map(Fraction, values[i - 2:i + 1])) for i in range(2, len(values))]
    assert found.tolist()[2:] == [float(3 * sum(x * x for x in some) - sum(some) ** 2) / 6 for some in windows]


@pytest.mark.parametrize("nrows, npartitions", [(10, 1), (150, 3)])
def test_times_of_weights_stay_with_their_rows(nrows, npartitions):
    data = events([2, 1] * (nrows // 2), np.arange(nrows) * np.arange(nrows) // 9)
    lazy, how = dd.from_pandas(data, npartitions=npartitions), {"halflife": "3D", "times": data.t.to_numpy()}
    same(lazy.groupby("k").x.ewm(**how).mean().compute(), data.groupby("k").x.ewm(**how).mean())
    with pytest.raises(NotImplementedError, match=r"lazy times: use groupby\(key\).apply"):
        lazy.groupby("k").x.ewm(halflife="3D", times=lazy.t).mean()


@pytest.mark.parametrize("query", [lambda x: x.expanding().var(ddof=1.5), lambda x: x.ewm(com=np.inf).mean()])
def test_unusual_numbers_as_arguments(query):
    data = events([1, 2] * 6, np.arange(12))
    same(query(dd.from_pandas(data, npartitions=3).groupby("k").x).compute(), query(data.groupby("k").x))
