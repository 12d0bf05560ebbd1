"""An index that has the name of a column is written so that the files can be read."""
import pandas as pd
import pytest

import cdask.dataframe as dd

ROWS = pd.DataFrame({"a": [1, 2, 4], "b": ["x", "y", "z"], "n": [5, 6, 7]})
CLASHES = {"kept column": ROWS.set_index("a", drop=False), "other values": ROWS.set_index("b").rename_axis("a"),
           "one of two levels": ROWS.set_index(["a", "b"]).assign(b=0.5),
           "two levels": ROWS.set_index(["a", "b"]).rename_axis(["k", "k"]),
           "reserved name": ROWS.rename(columns={"a": "__index_level_0__"}).set_axis([9, 3, 4])}


def lazy(rows):
    return dd.from_pandas(rows, npartitions=2, sort=False)


@pytest.mark.parametrize("kind", ["parquet", "feather"])
@pytest.mark.parametrize("rows", CLASHES.values(), ids=CLASHES)
def test_round_trip(tmp_path, rows, kind):
    getattr(lazy(rows), f"to_{kind}")(path := tmp_path / "out")
    assert getattr(dd, f"read_{kind}")(path).compute().to_dict("tight") == rows.to_dict("tight")
    assert getattr(pd, f"read_{kind}")(path).to_dict("tight") == rows.to_dict("tight")


@pytest.mark.parametrize("options", [{}, {"use_dictionary": False}], ids=["native", "pyarrow"])
@pytest.mark.parametrize("name", ["kept column", "other values", "one of two levels"])
def test_append_to_a_file_of_pandas(tmp_path, name, options):
    rows = CLASHES[name]
    rows[:1].to_parquet(tmp_path / "part.0.parquet", index=True)
    lazy(rows[1:]).to_parquet(tmp_path, append=True, **options)
    assert dd.read_parquet(tmp_path).compute().to_dict("tight") == rows.to_dict("tight")


def test_index_that_hides_a_key(tmp_path):
    with pytest.warns(UserWarning, match="the index is called 'a', like a column of partition_on"):
        lazy(CLASHES["other values"]).to_parquet(tmp_path, partition_on="a")


def test_columns_with_one_name_in_the_file(tmp_path):
    with pytest.raises(ValueError, match="Duplicate column names"):
        lazy(pd.DataFrame({1: [1], "1": [2]})).to_parquet(tmp_path)
