"""The kinds of index in test_combinations.py, and the writers that have to store them.

Keys and indexes are made by the same calls in pandas and in cdask. A writer returns what the format's own library reads: a table
with the levels and then the columns.
"""
import contextlib
import json
import sqlite3
from decimal import Decimal

import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.csv
import pyarrow.feather
import pyarrow.parquet as pq
import pytest
from combination_formats import iceberg_catalog

import cdask.dataframe as dd

REGIONS = ["west", "north", "south", "east"]


def draw_rows(rng):
    """`n` is unique. The keys follow it, so that each partition has other categories."""
    i = np.sort(rng.permutation(30) % 4)
    return pd.DataFrame({"n": np.arange(30), "k": rng.integers(3, size=30), "i": i, "s": np.take(REGIONS, i),
                         "t": pd.Timestamp("2024-02-27 01:02:03") + pd.to_timedelta(i * 40, "D"),
                         "m": pd.array([Decimal(int(one)) / 4 for one in i], pd.ArrowDtype(pa.decimal128(9, 2)))})


def cut(values, **options):
    return (pd if isinstance(values, pd.Series) else dd).cut(values, [-1, 5, 10, 40], **options)


KEYS = {
    "integers": lambda df: df.i + 70,
    "bools": lambda df: df.i > 1,
    "strings": lambda df: df.s,
    "strings and nulls": lambda df: df.s.where(df.i > 0),
    "timestamps": lambda df: df.t,
    "zoned timestamps": lambda df: df.t.dt.tz_localize("UTC"),
    "dates": lambda df: df.t.dt.date,
    "decimals": lambda df: df.m,
    "categories": lambda df: df.s.astype("category"),
    "categories and nulls": lambda df: df.s.where(df.i > 1).astype("category"),
    "ordered categories": lambda df: df.s.astype(pd.CategoricalDtype([*REGIONS, "unused"], ordered=True)),
    "categories of integers": lambda df: (70 - df.i).astype("category"),
    "categories of integers and nulls": lambda df: (70 - df.i).astype("Int64").where(df.i > 1).astype("category"),
    "categories of timestamps": lambda df: df.t.astype("category"),
    "bins": lambda df: cut(df.n),
    "labelled bins": lambda df: cut(df.n, labels=["low", "middle", "high"]),
}


def grouped(df, keys, **aggregations):
    return df.groupby(keys, observed=True, dropna=False).agg({"n": "min", **aggregations})


def indexed_by_partition(df):
    def index(part):
        return part.set_index(["key", "k"])
    return index(df) if isinstance(df, pd.DataFrame) else df.map_partitions(index)


# Each takes the columns `key`, `k` and `n`.
INDEXES = {
    "one key": lambda df: grouped(df, "key"),
    "first of two keys": lambda df: grouped(df, ["key", "k"]),
    "last of three keys": lambda df: grouped(df.assign(j=df.n // 8), ["j", "k", "key"]),
    "set in each partition": indexed_by_partition,
    "name of a column": lambda df: grouped(df, "key", k="count").rename(columns={"k": "key"}),
    "level with the name of a column": lambda df: grouped(df, ["key", "k"], k="count"),
    "levels of one name": lambda df: grouped(df, [df.key, df.k.rename("key")]),
    "unnamed level": lambda df: grouped(df, ["key", "k"]).rename_axis([None, "k"]),
}

PARTITIONS = {
    "as computed": lambda df: df,
    "persisted": lambda df: df.persist(),
    "sliced": lambda df: df.repartition(npartitions=4),
    "first empty": lambda df: dd.concat([df[df.n < 0], df[df.n < 9], df[df.n >= 9]]),
}


def levels_first(table, df):
    return table.select([*(name for name in table.column_names if name not in df.columns), *df.columns])


def with_pandas_index(table, df):
    table.validate(full=True)
    assert table.to_pandas().index.names == df._meta.index.names
    return levels_first(table, df)


def write_parquet(df, folder, **options):
    df.to_parquet(folder, **options)
    return with_pandas_index(pq.read_table(folder), df)


def write_hive(df, folder):
    df.assign(part=df.n % 2).to_parquet(folder, partition_on="part")
    return with_pandas_index(pq.read_table(folder).drop_columns("part"), df)


def append_parquet(df, folder):
    df[df.n >= 9].to_parquet(folder)
    return write_parquet(df[df.n < 9], folder, append=True, ignore_divisions=True)


def write_feather(df, folder):
    df.to_feather(folder / "all", chunksize=3)
    return with_pandas_index(pyarrow.feather.read_table(folder / "all"), df)


def write_arrow_stream(df, folder):
    df.to_feather(folder / "all", stream=True)
    return with_pandas_index(pa.ipc.open_stream((folder / "all").read_bytes()).read_all(), df)


def write_csv(df, folder, **options):
    df.to_csv(folder / "all", single_file=True, **options)
    table = pyarrow.csv.read_csv(folder / "all", convert_options=pyarrow.csv.ConvertOptions(strings_can_be_null=True))
    assert table.column_names == [*(name or "" for name in df._meta.index.names), *df.columns]
    return table


def write_json(df, folder):
    parts = [json.loads((folder / path).read_text()) for path in df.to_json(folder, orient="split", date_format="iso")]
    rows = [[*(keys if isinstance(keys, list) else [keys]), *values] for part in parts
            for keys, values in zip(part["index"], part["data"])]
    return pa.table({str(i): column for i, column in enumerate(zip(*rows))})


def write_orc(df, folder):
    orc = pytest.importorskip("pyarrow.orc")
    df.to_orc(folder)
    return pa.concat_tables(map(orc.read_table, folder.glob("*.orc")))


def write_sql(df, folder):
    pytest.importorskip("sqlalchemy")
    df.to_sql("t", f"sqlite:///{folder}/db")
    with contextlib.closing(sqlite3.connect(folder / "db")) as connection:
        return pa.table({str(i): column for i, column in enumerate(zip(*connection.execute("SELECT * FROM t")))})


def write_delta(df, folder):
    delta_rows = pytest.importorskip("table_fixtures").delta_rows
    df.to_delta(folder)
    return levels_first(delta_rows(folder), df)


def write_iceberg(df, folder):
    catalog, where = iceberg_catalog(folder)
    df.to_iceberg("db.t", **where)
    return levels_first(catalog.load_table("db.t").scan().to_arrow(), df)


WRITERS = {"parquet": write_parquet, "parquet by pyarrow": lambda df, folder: write_parquet(df, folder, use_dictionary=True),
           "hive": write_hive, "append": append_parquet, "feather": write_feather, "arrow stream": write_arrow_stream,
           "csv": write_csv, "csv by pandas": lambda df, folder: write_csv(df, folder, quoting=1), "json": write_json,
           "orc": write_orc, "sql": write_sql, "delta": write_delta, "iceberg": write_iceberg}
