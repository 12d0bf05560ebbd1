"""The column types and states of test_combinations.py, as Arrow tables with a unique `n`, a key `k` and the values `v`."""
import datetime as dt
from decimal import Decimal
from typing import NamedTuple

import numpy as np
import pyarrow as pa


class Column(NamedTuple):
    type: pa.DataType
    values: list
    narrow: pa.DataType = None  # of an older file, which has only the first two values


POINT, OLD_POINT = pa.struct({"x": pa.int64(), "s": pa.string()}), pa.struct({"x": pa.int32()})
POINTS = [{"x": 1, "s": None}, {"x": None, "s": None}, {"x": 2**40, "s": "far"}]
TIMES = [dt.datetime(2020, 1, 31), dt.datetime(1969, 3, 4, 5, 6, 7), dt.datetime(2024, 2, 29, 1, 2, 3, 456789)]
TYPES = {
    "bool": Column(pa.bool_(), [True, False]),
    "int16": Column(pa.int16(), [-100, 7, 30_000], pa.int8()),
    "uint32": Column(pa.uint32(), [200, 0, 4_000_000_000], pa.uint8()),
    "int64": Column(pa.int64(), [-5, 3, 2**40], pa.int32()),
    "uint64": Column(pa.uint64(), [200, 0, 2**63 + 2**62], pa.uint16()),
    "float32": Column(pa.float32(), [-1.5, 0.25, 3.0]),
    "float64": Column(pa.float64(), [-1.5, 0.25, 0.1], pa.float32()),
    "string": Column(pa.string(), ["a", "é, b", "a string that no short form holds"]),
    "category": Column(pa.dictionary(pa.int32(), pa.string()), ["a", "b", "c"]),
    "binary": Column(pa.binary(), [b"", b"\xff\x00", b"abc"]),
    "date": Column(pa.date32(), [time.date() for time in TIMES]),
    "wide date": Column(pa.date32(), [dt.date(9999, 12, 31), dt.date(1, 1, 1), dt.date(2020, 1, 31)]),
    "timestamp": Column(pa.timestamp("us"), TIMES, pa.timestamp("ms")),
    "wide timestamp": Column(pa.timestamp("us"), [dt.datetime(9999, 12, 31), *TIMES]),
    "zoned timestamp": Column(pa.timestamp("us", "UTC"), [time.replace(tzinfo=dt.timezone.utc) for time in TIMES]),
    "time": Column(pa.time64("us"), [time.time() for time in TIMES], pa.time32("ms")),
    "duration": Column(pa.duration("us"), [dt.timedelta(1), dt.timedelta(hours=-2), dt.timedelta(0, 0, 1)], pa.duration("ms")),
    "decimal64": Column(pa.decimal128(12, 2), [Decimal("1.5"), Decimal(-2), Decimal("12345678.91")], pa.decimal128(5, 2)),
    "decimal128": Column(pa.decimal128(30, 2), [Decimal("1.5"), Decimal(-2), Decimal(10**24)], pa.decimal128(5, 2)),
    "list": Column(pa.list_(pa.int64()), [[1, None, 3], [], [2**40]], pa.list_(pa.int32())),
    "list of strings": Column(pa.list_(pa.string()), [["a", "bc"], [], [None, ""]]),
    "list of lists": Column(pa.list_(pa.list_(pa.float64())), [[[1.5], None, []], [], [[0.25, None]]]),
    "list of structs": Column(pa.list_(POINT), [POINTS[:2], [], [None, POINTS[2]]], pa.list_(OLD_POINT)),
    "fixed list": Column(pa.list_(pa.int64(), 2), [[1, 2], [None, 4]]),
    "struct": Column(POINT, POINTS, OLD_POINT),
    "struct of lists": Column(pa.struct({"s": pa.string(), "x": pa.list_(pa.int64())}),
                              [{"s": "a", "x": None}, {"s": None, "x": None}, {"s": "b", "x": [1, 2]}],
                              pa.struct({"s": pa.string()})),
    "map": Column(pa.map_(pa.string(), pa.int64()), [[("a", 1), ("b", None)], [], [("c", 2**40)]]),
}
NESTED = {name for name, column in TYPES.items() if pa.types.is_nested(column.type)}
LISTS = {name for name in NESTED if name.startswith(("list", "fixed list"))}
STRUCTS = {name for name in NESTED if name.startswith("struct")}
# Those after the first two are states of one file among three.
STATES = ["dense", "nulls", "all null", "null type", "absent", "widened", "empty"]


def draw_file(rng, column, state, first, nrows):
    """A table, and its rows as tuples."""
    pool = {"dense": column.values, "nulls": [*column.values, None], "widened": column.values[:2]}.get(state, [None])
    type = {"widened": column.narrow, "null type": pa.null()}.get(state, column.type)
    n = np.arange(first, first + (0 if state == "empty" else nrows))
    k, picks = rng.integers(3, size=len(n)), rng.permutation(len(n)) % len(pool)
    table = pa.table({"n": n, "k": k, "v": pa.array(pool, type).take(picks)})
    return table.select(["n", "k"]) if state == "absent" else table, list(zip(n.tolist(), k.tolist(), (pool[i] for i in picks)))


def draw_files(rng, column, state, may_be_first):
    """Three tables and all their rows. Some files are longer than a morsel, and large enough to spill."""
    states = ["nulls" if state == "nulls" else "dense"] * 3
    special = rng.integers(0 if may_be_first else 1, 3)
    states[special] = state
    sizes = rng.integers(5, 80, size=3)
    sizes[special] = rng.choice([sizes[special], 1500, 17_000], p=[0.9, 0.08, 0.02])
    tables, rows = [], []
    for state, size in zip(states, sizes):
        table, more = draw_file(rng, column, state, len(rows), size)
        tables.append(table)
        rows += more
    return tables, rows
