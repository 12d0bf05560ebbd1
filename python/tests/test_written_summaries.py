"""Pivot tables and reductions reach their files, and pandas can read these."""
import pandas as pd
import pytest

import cdask.dataframe as dd

ROWS = pd.DataFrame({"shop": ["a", "b"], "sold": [1.5, 2.5], "kept": [3.0, 4.0], "open": [False, True],
                     "month": pd.period_range("2024-01", periods=2, freq="M"), "band": pd.cut([1, 5], [0, 3, 6]),
                     "day": pd.date_range("2024-01-01", periods=2)})


@pytest.mark.parametrize("compression", ["snappy", "brotli"])
@pytest.mark.parametrize("across", ["month", "band", "open"])
def test_pandas_reads_the_labels_of_a_pivot_table_from_parquet(tmp_path, across, compression):
    table = dd.from_pandas(ROWS, npartitions=2).pivot_table(index="shop", columns=across, values="sold", fill_value=0)
    table.to_parquet(tmp_path, compression=compression)
    found = pd.read_parquet(tmp_path)
    assert list(map(str, found.columns)) == list(map(str, ROWS[across]))
    assert found.to_numpy().tolist() == [[1.5, 0], [0, 2.5]]
