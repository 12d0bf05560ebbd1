"""Rows survive every pair of source, column type, state, preparation, operation, output, scheduler and memory budget. Indexes
survive every pair of key type, kind of index, partitioning, writer and scheduler.

Plain Python is the oracle of rows, and pandas that of indexes.
CDASK_COMBINATIONS=n adds random cases up to n, and CDASK_COMBINATIONS_SEED draws others.
"""
import collections
import datetime as dt
import itertools
import os
import shutil

import numpy as np
import pairwise
import pandas as pd
import pyarrow as pa
import pytest
from combination_data import NESTED, STATES, TYPES, draw_files
from combination_formats import OUTPUTS, SOURCES
from combination_indexes import INDEXES, KEYS, PARTITIONS, WRITERS, draw_rows
from combination_operations import OPERATIONS, PREPARATIONS

import cdask
import cdask.dataframe as dd
from cdask.distributed import Client

DIMENSIONS = {"type": TYPES, "operation": OPERATIONS, "source": SOURCES, "state": STATES, "output": OUTPUTS,
              "preparation": PREPARATIONS, "scheduler": ["sync", "threads", "processes", "cluster"], "budget": ["none", "64KiB"]}
COSTLY = {"processes", "cluster", "iceberg", "orc"}
SEED = int(os.environ.get("CDASK_COMBINATIONS_SEED", "0"))

PLAIN = {"bool", "int16", "uint32", "int64", "float32", "float64", "string"}
IN_JSON = PLAIN | NESTED - {"map"}
IN_TABLES = set(TYPES) - {"duration", "time", "uint64"}
IN_ORC = IN_TABLES - {"uint32", "category", "wide date", "wide timestamp"}
CONVERTED_BY_TABLES = {"uint32", "category", "fixed list"}
# What formats can hold. Those that are not listed hold everything.
SOURCE_TYPES = {"csv": set(TYPES) - NESTED - {"binary", "category"}, "json": IN_JSON, "orc": IN_ORC,
                "delta": IN_TABLES - CONVERTED_BY_TABLES, "iceberg": IN_TABLES - CONVERTED_BY_TABLES}
OUTPUT_TYPES = {"csv": PLAIN | {"category"}, "json": IN_JSON | {"category"}, "orc": IN_ORC, "delta": IN_TABLES,
                "iceberg": IN_TABLES}
IMPOSSIBLE_STATES = {"csv": {"absent", "widened"}, "orc": {"null type", "absent", "widened"}}


def allows(pair):
    match pair:
        case {"type": type, "operation": operation}:
            return type in OPERATIONS[operation].types
        case {"type": type, "source": source}:
            return type in SOURCE_TYPES.get(source, TYPES)
        case {"type": type, "output": output}:
            return type in OUTPUT_TYPES.get(output, TYPES)
        case {"type": type, "state": "widened"}:
            return TYPES[type].narrow is not None
        case {"source": source, "state": state}:
            return state not in IMPOSSIBLE_STATES.get(source, ())
    return "type" in pair or any(all(allows({"type": type, name: value}) for name, value in pair.items()) for type in TYPES)


def draw_cases(dimensions, allows):
    cases, count = pairwise.cover(dimensions, allows, SEED, COSTLY), int(os.environ.get("CDASK_COMBINATIONS", "1"))
    return cases + pairwise.draw(dimensions, allows, SEED, max(count - len(cases), 0), COSTLY)


CASES = draw_cases(DIMENSIONS, allows)


def comparable(value):
    """A hashable value. All sequences are alike, and so are all missing values. Parquet's times of day are durations."""
    if isinstance(value, dt.time):
        return dt.datetime.combine(dt.date.min, value) - dt.datetime.min
    if isinstance(value, (list, tuple, np.ndarray)):
        return tuple(map(comparable, value))
    if isinstance(value, dict):
        return frozenset((name, comparable(field)) for name, field in value.items())
    return None if value is pd.NA or value != value else value


def count_rows(result):
    columns = [result[name].to_pylist() if isinstance(result, pa.Table) else result[name].tolist() for name in "nkv"]
    return collections.Counter(zip(*columns[:2], map(comparable, columns[2])))


def without_objects(df, column):
    """Values that pandas has made Python objects, as a native column again."""
    may_be_objects = pa.types.is_nested(column.type) or pa.types.is_decimal(column.type) or pa.types.is_binary(column.type)
    return df.astype({"v": pd.ArrowDtype(column.type)}) if may_be_objects else df


@pytest.fixture(scope="module")
def client():
    with Client(n_workers=2, threads_per_worker=1, dashboard_address=None, set_as_default=False) as client:
        yield client


def test_all_pairs_are_covered():
    for a, b in itertools.combinations(DIMENSIONS, 2):
        wanted = {(x, y) for x in DIMENSIONS[a] for y in DIMENSIONS[b] if allows({a: x, b: y})}
        assert {(case[a], case[b]) for case in CASES} == wanted
        assert len(wanted) > 0.75 * len(DIMENSIONS[a]) * len(DIMENSIONS[b])


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize("seed", range(len(CASES)), ids=lambda seed: "-".join([str(seed), *map(CASES[seed].get, DIMENSIONS)]))
def test_combination(seed, tmp_path, request):
    case = CASES[seed]
    column, operation = TYPES[case["type"]], OPERATIONS[case["operation"]]
    # The first file decides the columns, and in JSON also their types.
    may_be_first = case["source"] != "json" and not (case["state"] == "absent" and case["source"] in ("hive", "feather"))
    tables, rows = draw_files(np.random.default_rng([SEED, seed]), column, case["state"], may_be_first)
    schema = pa.schema({"n": pa.int64(), "k": pa.int64(), "v": column.type})
    scheduler = request.getfixturevalue("client") if case["scheduler"] == "cluster" else case["scheduler"]
    for name in "in", "out":
        (tmp_path / name).mkdir()
    with cdask.config.set(scheduler=scheduler, memory_budget=case["budget"]):
        df = SOURCES[case["source"]](tables, schema, tmp_path / "in")
        if case["source"] in ("orc", "memory"):
            df = without_objects(df, column)
        df = operation.lazy(PREPARATIONS[case["preparation"]](df))
        if case["operation"] == "function" and case["output"] in ("delta", "iceberg", "stream"):
            df = without_objects(df, column)
        got = count_rows(OUTPUTS[case["output"]](df, tmp_path / "out"))
    if case["type"] == "date" and case["output"] in ("feather", "stream"):  # which have timestamps for dates
        got = collections.Counter((n, k, v.date() if isinstance(v, dt.datetime) and v.time() == dt.time() else v)
                                  for n, k, v in got.elements())
    want = collections.Counter((n, k, comparable(v)) for n, k, v in operation.plain(rows))
    lost, invented = list(want - got), list(got - want)
    assert not lost and not invented, f"lost {lost[:3]}, invented {invented[:3]}"
    shutil.rmtree(tmp_path)


# ---- indexes ----

INDEX_DIMENSIONS = {"key": KEYS, "writer": WRITERS, "index": INDEXES, "partitions": PARTITIONS,
                    "scheduler": DIMENSIONS["scheduler"]}


def allows_index(pair):
    match pair:
        case {"writer": "delta" | "iceberg", "index": "unnamed level"}:  # which is left out with a warning
            return False
        case {"writer": "sql", "index": index}:  # pandas refuses a name that is taken
            return "name" not in index.split()
        case {"writer": "sql", "key": key}:  # pandas has all categories as TEXT
            return not key.startswith(("bins", "categories of"))
    return True


# The last ones have a partition without any category, which takes more than a pair.
INDEX_CASES = draw_cases(INDEX_DIMENSIONS, allows_index) + [
    dict(zip(INDEX_DIMENSIONS, ["categories of integers and nulls", writer, "set in each partition", "first empty", "sync"]))
    for writer in ("parquet", "parquet by pyarrow", "hive", "feather", "csv")]


def comparable_key(value):
    """Formats have bins as strings or structs, and times and decimals also as strings."""
    if isinstance(value, dict):
        value = pd.Interval(value["left"], value["right"])
    if pd.isna(value):
        return None
    if isinstance(value, dt.date) or str(value).startswith("2024-"):
        return pd.to_datetime(value, utc=True)
    return str(value) if isinstance(value, pd.Interval) else float(value) if str(value).startswith("0.") else value


def count_keys(columns):
    return collections.Counter(zip(*(map(comparable_key, column) for column in columns)))


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize("seed", range(len(INDEX_CASES)),
                         ids=lambda seed: "-".join([str(seed), *map(INDEX_CASES[seed].get, INDEX_DIMENSIONS)]))
def test_index_combination(seed, tmp_path, request):
    case, rows = INDEX_CASES[seed], draw_rows(np.random.default_rng([SEED, seed]))
    scheduler = request.getfixturevalue("client") if case["scheduler"] == "cluster" else case["scheduler"]
    with cdask.config.set(scheduler=scheduler):
        want, df = (INDEXES[case["index"]](one.assign(key=KEYS[case["key"]](one))[["key", "k", "n"]])
                    for one in (rows, dd.from_pandas(rows, npartitions=3)))
        got = WRITERS[case["writer"]](PARTITIONS[case["partitions"]](df), tmp_path)
    assert count_keys(column.to_pylist() for column in got.columns) == count_keys(
        column for _, column in want.reset_index(allow_duplicates=True).items())
