"""The C functions, called without the conversions of the Python package, give pandas' answers."""
import ctypes
import warnings
from decimal import Decimal

import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq
import pytest

import cdask.dataframe as dd
from cdask import _abi, _context
from cdask.dataframe._calls._arguments import name_list
from cdask.dataframe._expression._kinds import new_frame


def read_in_c(function, path):
    return new_frame(function(_context.current(), name_list(path), None))


def merged_in_c(left, right, how, on_index=False):
    options = _abi.dk_merge_options(how=how.encode(), left_index=on_index, right_index=on_index)
    return new_frame(_abi.dk_merge(left._frame, right._frame, ctypes.byref(options))).compute()


def rows_of(table, on_index):
    table = table.reset_index(drop=not on_index).fillna({"x": 0, "y": 0})
    return sorted(zip(table.key, table.x, table.y, strict=True))


@pytest.mark.parametrize("origin", ["file", "index", "persisted", "cast", "plain"])
@pytest.mark.parametrize("types", [("int32", "int64"), ("int64", "float64"), ("uint8", "int16"), ("int64", "int64"),
                                   ("datetime64[s]", "datetime64[ms]")], ids=str)
def test_categories_are_joined_by_value(tmp_path, origin, types):
    tables, sides, on_index = [], [], origin == "index"
    for name, keys, dtype in zip("xy", ([1, 2, 3], [4, 3, 2]), types, strict=True):
        table = pd.DataFrame({"key": pd.Series(keys).astype(types[0]).astype(dtype), name: keys})
        tables.append(table)
        table = table if name == "y" and origin in ("cast", "plain") else table.astype({"key": "category"})
        (table.set_index("key") if on_index else table).to_feather(tmp_path / name)
        side = read_in_c(_abi.dk_read_arrow, tmp_path / name)
        side = side[side[name] > 0]
        sides.append(side.persist() if origin == "persisted" else side.astype({"key": "category"}) if origin == "cast" else side)
    for how in ("inner", "left", "right", "outer"):
        assert rows_of(merged_in_c(*sides, how, on_index), on_index) == rows_of(pd.merge(*tables, how), False)


def test_hive_keys_are_joined_with_integers(tmp_path):
    pd.DataFrame({"key": [1, 2], "x": 5}).to_parquet(tmp_path, partition_cols=["key"])
    right = dd.from_pandas(pd.DataFrame({"key": [2, 3], "y": 6}), npartitions=1)
    assert rows_of(merged_in_c(read_in_c(_abi.dk_read_parquet, tmp_path), right, "inner"), False) == [(2, 5, 6)]


@pytest.mark.parametrize(("value", "precision", "has_statistics", "warns"), [
    (10**17 + 1, 18, True, True), (-10**17, 38, True, True), (5, 18, False, True), (5, 38, True, False), (5, 15, False, False)])
def test_decimals_that_floats_may_round(tmp_path, value, precision, has_statistics, warns):
    """The warning comes only if the column is read."""
    table = pa.table({"id": pa.array([Decimal(value), Decimal(0)], pa.decimal128(precision)), "n": [1, 2]})
    pq.write_table(table, tmp_path / "a.parquet", write_statistics=has_statistics)
    with warnings.catch_warnings(record=True) as told:
        warnings.simplefilter("always")
        rows = read_in_c(_abi.dk_read_parquet, tmp_path)
        assert rows.n.sum().compute() == 3 and dd.read_parquet(tmp_path).id.sum().compute() == value and not told
        rows.id.compute()
    assert ["column 'id' is read as float64" in str(one.message) for one in told] == [True] * warns
