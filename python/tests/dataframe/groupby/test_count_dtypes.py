"""Counts and sizes of groups are nullable exactly where pandas' are."""
import pandas as pd
import pytest

import cdask.dataframe as dd

COLUMNS = {"string": pd.array(["a", None, "b", "a", None], "string"),  # whose storage the engine does not keep
           "categories": pd.Series(["a", None, "b", "a", None], dtype="string[pyarrow]").astype("category").array,
           "Int64": pd.array([1, None, 2, 1, None], "Int64"),
           "boolean": pd.array([True, None, False, True, None], "boolean")}
FORMS = ["df.groupby('k').v.count()", "df.groupby('k').count()", "df.groupby('k').agg({'v': 'count'})",
         "df.groupby('k').agg(n=('v', 'count'))", "df.groupby('k').v.transform('count')", "df.v.resample('2D').count()",
         "df.groupby('k').v.size()", "df.groupby('k', as_index=False).v.size()", "df.groupby('k').size()"]


@pytest.mark.parametrize("form", FORMS)
@pytest.mark.parametrize("column", COLUMNS)
def test_the_dtype_is_pandas(column, form):
    rows = pd.DataFrame({"k": [1, 1, 2, 2, 3], "v": COLUMNS[column]}, pd.date_range("2024-01-01", periods=5))
    expected, lazy = eval(form, {"df": rows}), eval(form, {"df": dd.from_pandas(rows, npartitions=2)})
    pd.testing.assert_frame_equal(pd.DataFrame(lazy.compute()), pd.DataFrame(expected), check_freq=False)
