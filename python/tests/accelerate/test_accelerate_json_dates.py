"""Under cdask.accelerate, the dates of read_json are Dask's, also where cdask's own reader chooses otherwise."""
import json

import pytest
from accelerated import compared

dd = pytest.importorskip("dask.dataframe")


def reader(folder, values):
    (folder / "0.json").write_text("".join(json.dumps({"date": value, "n": 1}) + "\n" for value in values))
    return lambda: dd.read_json(folder / "0.json")


@pytest.mark.parametrize("values", [
    ["03/02/2024", "28/02/2024"], ["28/02/2024 10:00", "03/02/2024"], ["28.02.24", "03.02.24"], ["28/02/2024", "02/28/2024"],
    ["12/28/2023", "03/02/2024"], ["1/2/70"], ["28-Dec-70"], ["Dec 28, 70"], ["Thu Dec 28 20:19:24 +0000 2023"], ["1703794764"],
    ["Thu Dec 28 2023 20:19:24 GMT+0100", "Dec 29th 2023 20:19 GMT+0100"], ["1703794764", None], ["20231228101010"], ["", ""],
    ["2023-12-28", ""], ["2023-12-28", 1703794764], [1703794764, ""], ["20231228", None], ["2023Q1"], ["2023-12-28", "soon"],
    ["2023-12-28", "03/02/2024", "28/02/2024"], ["2023-12-28", "9999-12-31"], [1703794764000, "2023-12-28", None], ["2023", ""],
    ["1703794764", 1703794764.5], ["20231228101010", None]], ids=str)
def test_spellings(tmp_path, values):
    compared(reader(tmp_path, values))


def test_iso_dates_stay_native(tmp_path):
    assert compared(reader(tmp_path, ["2023-12-28T10:00:00Z", None])).route == "native"


def test_epoch_times_stay_native(tmp_path):
    assert compared(reader(tmp_path, [1703794764000000001, 1703794765000000001])).route == "native"
