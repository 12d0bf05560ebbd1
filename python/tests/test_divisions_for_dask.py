"""Dask finds all rows of an index value that lies on both sides of a division."""
import pandas as pd
import pytest

import cdask.dataframe as dd


@pytest.mark.parametrize("dtype", ["int64", "Int64", "str", "datetime64[ns]", "category"])
@pytest.mark.parametrize("index", ["000111122", "011111112", "111111111", "111111222", "012345678"])
def test_to_dask_keeps_equal_index_values_together(index: str, dtype: str) -> None:
    table = pd.DataFrame({"v": range(9)}, pd.Index(list(map(int, index))).astype(dtype))
    rows = dd.from_pandas(table, npartitions=3).to_dask()
    assert rows.npartitions == 3 and rows.v.compute().tolist() == table.v.tolist()
    for key in table.index.unique():
        assert rows.loc[key].v.compute().tolist() == table.loc[[key]].v.tolist()
