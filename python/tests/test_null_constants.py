"""Comparisons with None, NaN, NaT and <NA> have pandas' values, which depend on the dtype."""
import math
import operator

import numpy as np
import pandas as pd
import pyarrow as pa
import pytest

import cdask.dataframe as dd

NUMBERS = ["float64", "Int64", "int64[pyarrow]", "double[pyarrow]", "duration[ns][pyarrow]", "timestamp[us][pyarrow]"]
TABLE = pd.DataFrame({
    **{dtype: pd.Series([1, 0, None], dtype=dtype) for dtype in NUMBERS},
    "bools": pd.Series([True, False, None], dtype="bool[pyarrow]"),
    "nullable": pd.Series(["nan", "a", None], dtype="string"),
    "arrow": pd.Series(["nan", "a", None], dtype=pd.ArrowDtype(pa.string())),
})


def values(column):
    return [None if pd.isna(one) else bool(one) for one in column]


@pytest.mark.parametrize("null", [None, np.nan, pd.NaT, pd.NA], ids=repr)
@pytest.mark.parametrize("compare", [operator.ne, operator.eq])
def test_columns_alone_and_together(compare, null):
    lazy = dd.from_pandas(TABLE, npartitions=2)
    together = compare(lazy, null).compute()
    for name, column in TABLE.items():
        assert values(compare(lazy[name], null).compute()) == values(together[name]) == values(compare(column, null)), name


def test_filter_keeps_no_row_whose_comparison_is_missing():
    lazy = dd.from_pandas(TABLE, npartitions=2)
    for name in TABLE:
        assert len(lazy[lazy[name] != np.nan]) == len(TABLE[TABLE[name] != np.nan]), name


def test_duplicate_labels():
    table = TABLE[["float64", "arrow"]].set_axis([0, 0], axis=1).rename_axis(columns="axis")
    got = (dd.from_pandas(table, npartitions=2) != np.nan).compute()
    pd.testing.assert_frame_equal(got.astype("boolean"), (table != np.nan).astype("boolean"))


@pytest.mark.parametrize("null", ["None", "@nan", "@math.nan"])
def test_query(null):
    for name in "float64", "Int64", "int64[pyarrow]", "bools", "nullable", "arrow", "timestamp[us][pyarrow]":
        table, variables = TABLE[name].to_frame("a"), {"nan": np.nan, "math": math}
        got = dd.from_pandas(table, npartitions=2).query(f"a != {null}", local_dict=variables).compute()
        assert list(got.index) == list(table.query(f"a != {null}", local_dict=variables, engine="python").index), name


@pytest.mark.parametrize("null", [np.nan, None])
def test_parquet_filters_follow_pyarrow(tmp_path, null):
    TABLE["int64[pyarrow]"].to_frame("a").to_parquet(path := tmp_path / "a.parquet")
    for how in "!=", "==", "<":
        options = {"filters": [("a", how, null)], "dtype_backend": "pyarrow"}
        assert dd.read_parquet(path, **options).a.compute().tolist() == pd.read_parquet(path, **options).a.tolist(), how
