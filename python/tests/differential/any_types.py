"""Calls of one text on columns of any type, for pandas and for cdask. A refusal is a failure where pandas answers.

The columns are those that a typed engine finds hard: objects, columns without a value, narrow integers with gaps and categories.
Some partitions are empty.
"""
import datetime
import decimal
import re

import numpy as np
import pandas as pd
import pyarrow as pa

import cdask.dataframe as dd

NROWS = 14
VALUES = {
    "int": ([-2, 0, 1, 3, 7], "int64"), "int8": ([-100, 0, 1, 100], "int8"), "float": ([-1.5, 0.0, 1.0, 3.0, None], "float64"),
    "bool": ([True, False], "bool"), "string": (["a", "b", "", "ab", "7", None], "str"),
    "category": (["a", "b", "ab", None], "category"), "numbered category": ([1, 3, 7], "category"),
    "timestamp": ([pd.Timestamp("2020-01-31"), pd.Timestamp("2021-03-04 05:00"), None], "datetime64[ns]"),
    "duration": ([pd.Timedelta("1D"), pd.Timedelta("-2h"), None], "timedelta64[ns]"),
    "Int64": ([0, 1, 3, None], "Int64"), "no floats": ([None], "float64"), "no objects": ([None], object),
    "integer objects": ([0, 1, 3, 10, None], object), "number objects": ([0, 1, 2.5, 10, None], object),
    "mixed objects": ([1, "a", 2.5, "b", None], object), "bool objects": ([True, False, None], object),
    "tuples": ([(1, "a"), (1, "b"), (0, "c")], object),
    "dates": ([datetime.date(2020, 1, 31), datetime.date(2021, 3, 4)], object),
    "decimals": ([decimal.Decimal("1.5"), decimal.Decimal("-2.0"), decimal.Decimal("3.0")], object)}
WITH_GAPS = {"int32 with gaps": ([50_000, -3, 1, None], pa.int32()), "uint8 with gaps": ([200, 0, 1, None], pa.uint8())}
KINDS = [*VALUES, *WITH_GAPS]
WORDS = {"string", "category", "numbered category"}
OTHER_OBJECTS = {"tuples", "dates", "decimals", "mixed objects"}
SCALARS = ["0", "1", "2.5", "'a'", "True", "None"]

# `a` and `b` are columns of drawn kinds, `k` has small integers, and V stands for a scalar.
CALLS = """
df.a + df.b | df.a - df.b | df.a * df.a | df.a / df.b | df.a == df.b | df.a != df.b | df.a < df.b | df.a + V | V * df.a
df.a == V | df.a != V | df.a >= V | -df.a | abs(df.a) | df.a.isna() | df.a.isin([V, 3]) | df.a.between(0, 2) | df.a.round()
df.a.fillna(V) | df.a.fillna(df.b) | df.fillna(V) | df.a.where(df.k > 0, V) | df.a.where(df.k > 0) | df.a.mask(df.k > 0, df.b)
df.a.replace(1, V) | df.a.replace('a', V) | df.replace({'a': V, 1: V}) | df.a.clip(0, 2) | df.dropna() | df.a.combine_first(df.b)
df.a.map({1: V, 'a': 2}) | df.a.map(lambda x: V if pd.isna(x) else x) | df.apply(lambda row: row.a if row.k else V, axis=1)
df.a.astype(object) | df.a.astype('category') | df.a.astype(float) | df.assign(c=V) | df[df.a == df.a]
df.a.sum() | df.a.min() | df.a.max() | df.a.mean() | df.a.std() | df.a.median() | df.a.count() | df.a.nunique() | df.a.prod()
df.a.any() | df.a.all() | df.count() | df.a.mode() | df.a.value_counts().sort_values().values | df[['a', 'b']].sum(axis=1)
df.a.shift(1) | df.a.diff() | df.a.cumsum() | df.a.cummax() | df.a.ffill() | df.a.rolling(2).sum()
df.drop_duplicates('a') | df.sort_values('a', kind='stable').a | df.nlargest(2, 'a').a
df.groupby('k').a.sum() | df.groupby('k').a.max() | df.groupby('k').a.first() | df.groupby('k').a.nunique()
df.groupby('k').a.mean() | df.groupby('k').a.count() | df.groupby('k').a.shift() | df.groupby('k').a.cumsum()
df.groupby('a', observed=True).k.sum().reset_index() | df.groupby(['k', 'a'], observed=True).size().reset_index()
df.merge(df[['a', 'k']], on='a')[['k_x', 'k_y']].sum() | df[['k', 'b']].merge(df[df.k > 0][['k', 'a']], on='k', how='left')
lib.concat([df.a, df.b]) | lib.concat([df[['a', 'k']], df[['b', 'k']]]) | lib.concat([df, df.assign(a=V)])
df.melt(id_vars='k').value | lib.to_numeric(df.a, errors='coerce')
"""
CALLS = [call.strip() for line in CALLS.strip().splitlines() for call in line.split(" | ")]


def tables(random, kinds):
    """The same rows for pandas and for cdask."""
    data = pd.DataFrame({"k": random.integers(0, 3, NROWS)})
    gaps = {}
    for name, kind in zip("ab", kinds):
        values, dtype = VALUES.get(kind) or WITH_GAPS[kind]
        values = [values[i] for i in random.permutation(np.arange(NROWS) % len(values))]
        if kind in WITH_GAPS:
            gaps[name] = pa.array(values, dtype)
        data[name] = gaps[name].to_pandas() if kind in WITH_GAPS else pd.Series(values, dtype=dtype)
    lazy = dd.from_pandas(data, npartitions=4)
    for name, values in gaps.items():
        narrow = dd.from_pandas(pd.Series(values.to_pandas(types_mapper=pd.ArrowDtype)), npartitions=4)
        lazy = lazy.assign(**{name: narrow.astype(values.type.to_pandas_dtype())})
    first, last = lazy.divisions[(empty := int(random.integers(4))):empty + 2]
    kept = ~data.index.isin(range(first, last + (empty == 3)))
    return data[kept], lazy[lazy.index.isin(data.index[kept].tolist())]


def plain(value):
    """A value as it compares: 1 equals 1.0, and all missing values are alike."""
    if isinstance(value, (tuple, list)):
        return tuple(map(plain, value))
    if pd.isna(value):
        return None
    if isinstance(value, pd.Timedelta):
        return round(value.total_seconds(), 3), "seconds"
    if isinstance(value, pd.Timestamp):
        return value.round("ms")
    is_number = isinstance(value, (int, float, np.number, np.bool_, decimal.Decimal))
    return float(f"{float(value):.9g}") if is_number else value


def shown(thing):
    if isinstance(thing, pd.DataFrame):
        return {name: shown(column) for name, column in thing.items()}
    if isinstance(thing, pd.Series):
        return list(zip(map(plain, thing.index), map(plain, thing.astype(object))))
    return list(map(plain, thing)) if np.ndim(thing) and not isinstance(thing, tuple) else plain(thing)


def answer(call, df, lib):
    made = eval(call, {"df": df, "lib": lib, "pd": pd})
    return shown(made.compute(scheduler="sync") if hasattr(made, "compute") else made)


def draw(seed):
    random = np.random.default_rng(seed)
    kinds = [KINDS[i] for i in random.integers(len(KINDS), size=2)]
    call = CALLS[seed % len(CALLS)].replace("V", SCALARS[random.integers(len(SCALARS))])
    return call, kinds, *tables(random, kinds)


def is_meant_otherwise(call, kinds):
    """The differences of docs/reference/differences.md and docs/guide/from_dask.md, and answers that pandas finds
    only by the way."""
    if "bool objects" in kinds and re.search(r"[-+*]|cumsum|diff", call):
        return True  # bools stay bools beside missing values
    if "no objects" in kinds and "groupby('k')" in call:
        return True  # a column without any value is a string column
    if "dates" in kinds and "'category'" in call:
        return True  # categories of dates are timestamps
    is_beside_nothing = set(kinds) & {"no floats", "no objects"} and set(kinds) & OTHER_OBJECTS
    if "Int64" in kinds and set(kinds) & WORDS and re.search("[=!]=", call) or is_beside_nothing:
        return "df.b" in call  # pandas never looks at the other side, or not at its missing values
    return "axis=1" in call and "sum" in call and "numbered category" in kinds  # it sums categories only beside other types
