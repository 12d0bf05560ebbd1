"""read_csv's messages name the cause, and who follows them gets the right data."""
import re
from pathlib import Path
from typing import Any

import pytest

import cdask.dataframe as dd
from cdask._data_warning import DataWarning

pytestmark = pytest.mark.filterwarnings("error::cdask._data_warning.DataWarning")


def write(path: Path, text: str) -> Path:
    path.write_bytes(text.encode())
    return path


def table(frame: Any) -> list[list[Any]]:
    """The names, and then the rows."""
    got = frame.compute()
    return [list(got.columns), *got.astype(object).where(got.notna(), None).to_numpy().tolist()]


@pytest.mark.parametrize("options", [{}, {"blocksize": 7}, {"comment": "#"}], ids=str)
@pytest.mark.parametrize("end", ["\n", "\r\n"])
def test_fields_without_names_are_not_lost_silently(tmp_path: Path, options: dict[str, Any], end: str) -> None:
    """index_col=False warns once if it leaves out more than empty fields."""
    empty = 'a,b\n1,2,\n2,3\n3,4,""\n'.replace("\n", end)
    path = write(tmp_path / "a.csv", empty)
    assert table(dd.read_csv(path, index_col=False, **options)) == [["a", "b"], [1, 2], [2, 3], [3, 4]]
    write(path, f"{empty}4,1,250{end}")
    with pytest.warns(DataWarning, match=r"a.csv:5: data is lost .* all 3 names, names=\[...\], and header=0") as told:
        assert table(dd.read_csv(path, index_col=False, **options))[-1] == [4, 1]
    assert len(told) == 1
    assert table(dd.read_csv(path, index_col=False, names=["a", "b", "c"], header=0, **options))[-1] == [4, 1, 250]
    assert table(dd.read_csv(path, index_col=False, usecols=["a", "b"], **options))[-1] == [4, 1]
