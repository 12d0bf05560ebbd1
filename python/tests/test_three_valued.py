"""Nullable and Arrow-backed columns follow pandas' three-valued logic."""
import pandas as pd
import pyarrow as pa
import pytest
from sweep import check, layouts

import cdask.dataframe as dd

VALUES = {"i": [1, None, 3, 0, None, 3], "j": [2, 2, None, 0, None, 1], "f": [1.5, None, 2, 2, None, 3],
          "b": [True, None, False, None, True, False], "c": [None, True, None, False, None, True],
          "s": ["ab", None, "B 1", "", None, "12"], "k": [1, 1, 2, 2, 3, 3]}
ARROW = [pa.int64(), pa.int32(), pa.float64(), pa.bool_(), pa.bool_(), pa.large_string()]
TYPES = {"masked": ["Int64", "Int32", "Float64", "boolean", "boolean", "string", "int64"],
         "arrow": [*map(pd.ArrowDtype, ARROW), "int64"]}
TABLES = {kind: pd.DataFrame({name: pd.array(VALUES[name], of) for name, of in zip(VALUES, types)})
          for kind, types in TYPES.items()}

EXPRESSIONS = [
    *(f"df.s.str.{name}('ab'{na})" for name in ("contains", "startswith", "endswith", "match")
      for na in ("", ", na=False", ", na=True")),
    *(f"df.b {symbol} {other}" for symbol in "&|^" for other in ("df.c", "True", "False", "NA")),
    *(f"df.{name}[df.k == {k}].{verdict}(skipna=False)" for name in "ib" for k in (1, 2) for verdict in ("any", "all")),
    "df.s.str.contains('a', True, 0, False)", "df.s.str.isdigit()", "df.s != 'ab'", "df.i != df.j", "df.f > 1", "df.i == NA",
    "NA | df.b", "df.i + NA", "df[['i', 'j']] < 2", "~df.i.between(1, df.j)", "df[~(df.i > 1)].k", "df.query('i != 1').k",
    "df.k.mask(df.b, 0)", "df.k.where(df.k > 1, df.i) > 1", "df.f.is_monotonic_increasing",
    "df.groupby('k').b.all(skipna=False)", "df.groupby('k').i.shift() == df.i",
    "df.k.astype('int64[pyarrow]').where(df.k > 1) != 2", "lib.concat([df.i, df.k]) != 1",
    "df.set_index(['i', 'k']).reset_index().i != 1"]


@pytest.mark.parametrize("kind", TABLES)
@pytest.mark.parametrize("expression", EXPRESSIONS)
def test_as_pandas(expression, kind):
    check(expression, TABLES[kind])


@pytest.mark.parametrize("expression", ["df.f.isin([np.nan, 2])", "lib.to_numeric(df.s, errors='coerce') != 12",
                                        "df.f.sub(2).mask(df.k < 2).astype('boolean')",
                                        "df[['b', 'c']][df.k == 1].all(skipna=False)"])
def test_masked_types(expression):
    check(expression, TABLES["masked"])


def test_assignment_by_a_nullable_mask():
    want = TABLES["masked"].copy()
    want.loc[want.i > 1, "k"] = 0
    for lazy in layouts(TABLES["masked"]):
        lazy.loc[lazy.i > 1, "k"] = 0
        assert lazy.k.compute().tolist() == want.k.tolist()


@pytest.mark.parametrize("form", ["parquet", "feather"])
def test_arrow_types_of_files(form, tmp_path):
    getattr(TABLES["arrow"], f"to_{form}")(tmp_path / "rows")
    assert list(map(str, getattr(dd, f"read_{form}")(tmp_path / "rows").dtypes)) == TYPES["masked"]


def test_categories_and_timestamps_are_plain():
    strings = dd.from_pandas(TABLES["masked"].s[:2]).astype("category")
    assert strings.str.contains("a").compute().tolist() == [True, False]
    times = dd.from_pandas(pd.Series([0, None], dtype=pd.ArrowDtype(pa.timestamp("us"))))
    assert (times == pd.Timestamp(0)).compute().tolist() == [True, False]
