"""Types with parameters survive every operation: the lazy dtype and the result are pandas'."""
import datetime
import pickle
from decimal import Decimal

import pandas as pd
import pytest
from extension_arrays import lengths

import cdask.dataframe as dd

CODES = [2, 0, -1, 2, 1, 0]


def categorical(categories, ordered=False):
    return pd.Categorical.from_codes(CODES, pd.Index(categories, tupleize_cols=False), ordered)


def times():
    return pd.date_range("2024-01-01", periods=3, freq="h").array.take(CODES, allow_fill=True)


COLUMNS = {
    "strings": categorical(["lo", "mid", "hi", "unused"]),
    "ordered": categorical(["lo", "mid", "hi", "unused"], ordered=True),
    "integers": categorical([30, 10, 20, 0]),
    "mixed": categorical([1, "1", (2, "b"), Decimal("2.5")]),
    "dates": categorical([datetime.date(2024, 1, day) for day in (3, 1, 2, 9)]),
    "intervals": categorical(pd.interval_range(0, 4), ordered=True),
    "no categories": pd.Categorical([None] * 6, pd.Index([], dtype=str), ordered=True),
    "periods": times().to_period("15min"),
    "offset": times().tz_localize(datetime.timezone(-datetime.timedelta(minutes=67))),
    "extension": lengths([300, 20, None, 300, 100, 20]),
}


def unchanged(rows):
    return rows


def keys(df):
    return df[["n"]].assign(n=df.n + 3)


MOVES = {
    "filter": lambda lib, df: df[df.n > 1],
    "no rows": lambda lib, df: df[df.n > 9].sort_values("k"),
    "sort": lambda lib, df: df.sort_values("n", ascending=False),
    "shuffle": lambda lib, df: df if lib is pd else df.shuffle("k").sort_values("n"),
    "left join": lambda lib, df: keys(df).merge(df, how="left", on="n"),
    "outer join": lambda lib, df: keys(df).merge(df, how="outer", on="n"),
    "join with nothing": lambda lib, df: keys(df).merge(df[df.n > 9], how="left", on="n"),
    "concat": lambda lib, df: lib.concat([df, df[df.n > 3]]),
    "concat without it": lambda lib, df: lib.concat([keys(df), df]),
    "align": lambda lib, df: lib.concat([df.n, df.x[df.n > 3]], axis=1),
    "first": lambda lib, df: df.groupby("k").first(),
    "last": lambda lib, df: df.groupby("k").agg({"x": "last"}),
    "shift": lambda lib, df: df.shift(1),
    "where": lambda lib, df: df.assign(x=df.x.where(df.n > 2)),
    "distinct": lambda lib, df: df.drop_duplicates("x"),
    "function": lambda lib, df: df if lib is pd else df.map_partitions(unchanged),
    "meta": lambda lib, df: df if lib is pd else df.map_partitions(unchanged, meta=df._meta),
    "pickle": lambda lib, df: pickle.loads(pickle.dumps(df)),
    "join on it": lambda lib, df: df.merge(df[df.n < 2], how="left", on="x"),
    "sort by it": lambda lib, df: df.sort_values(["x", "n"]),
}


def assert_same_dtype(found, expected):
    assert found == expected
    if isinstance(expected, pd.CategoricalDtype):
        assert list(found.categories) == list(expected.categories)


@pytest.mark.filterwarnings("ignore:You did not provide metadata")
@pytest.mark.parametrize("move", MOVES)
@pytest.mark.parametrize("column", COLUMNS)
def test_a_column_keeps_its_type(column, move):
    df = pd.DataFrame({"n": range(6), "k": [0, 0, 1, 1, 2, 2], "x": COLUMNS[column]})
    expected, lazy = MOVES[move](pd, df).x, MOVES[move](dd, dd.from_pandas(df, 3))
    found = lazy.compute().x
    for dtype in (found.dtype, lazy.dtypes["x"], lazy._meta.x.dtype):
        assert_same_dtype(dtype, df.x.dtype)
    assert found.isna().tolist() == expected.isna().tolist()
    assert found.dropna().tolist() == expected.dropna().tolist()
    assert getattr(found.array, "ruler", None) == getattr(df.x.array, "ruler", None)
