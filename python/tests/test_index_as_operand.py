"""An index has no labels of its own, so it is paired with other rows by position, as in pandas."""
import pandas as pd
import pytest
from sweep import check

import cdask.dataframe as dd

ROWS = pd.DataFrame({"a": [1, 2, 3, 3], "v": [0, 1, 2, 3]})


@pytest.mark.parametrize("call", [
    "F.assign(number=df.index)", "df.assign(key=F.index)", "df.assign(key=F.index + 1)", "df.v + F.index",
    "F.index - df.v", "df[F.index > df.v]", "tuple(F.index - df.index)", "df[df.v == F.index]",
    "df.assign(m=F.index.isin([1]))", "df.sort_values('v', ascending=False).assign(number=df.index)"])
def test_as_pandas(call):
    indexed = "df.set_index('a') if lib is pd else df.set_index('a', sort=False)"
    check(f"(lambda F: {call})({indexed})", ROWS)


def test_filtered_rows_keep_their_own_values():
    lazy = dd.from_pandas(ROWS, npartitions=2)
    assert lazy[lazy.v > 1].assign(number=lazy.index).number.compute().tolist() == [2, 3]


def test_another_length_is_an_error():
    with pytest.raises(ValueError, match=r"(?i)length"):
        dd.from_pandas(ROWS, npartitions=2).assign(number=dd.from_pandas(ROWS[:3]).index).compute()
