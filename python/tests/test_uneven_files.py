"""Files whose first rows, or first file, do not show all columns and types give the values that pandas reads."""
import contextlib
import datetime
import gzip
import json
import random
from decimal import Decimal

import numpy as np
import pandas as pd
import pytest

import cdask.dataframe as dd
from cdask import delayed
from cdask.distributed import Client

pytestmark = pytest.mark.filterwarnings("error::UserWarning")
PADDING = "x" * 1000
NUSUAL = 1100  # lines with the padding, which are more than the sample


def values_of(column):
    return [None if one is None or pd.isna(one) is True else one.tolist() if isinstance(one, np.ndarray) else one
            for one in column]


def lines_of(usual, late, count=NUSUAL):
    first, odd = (json.dumps({"padding": PADDING, **members}) + "\n" for members in (usual, late))
    return (first * count + odd + first * 3).encode()


@pytest.mark.parametrize("name", ["a.jsonl", "a.jsonl.gz"])
@pytest.mark.parametrize(("usual", "late"), [
    ({"a": 1}, {"a": 2, "b": 5}), ({}, {"b": "x", "a": 1.5}), ({"a": 1}, {"a": 1.5}), ({"a": 1}, {"a": 1e-7}),
    ({"a": None}, {"a": "hot"}), ({"a": 1}, {"a": 2**63}), ({"a": "12"}, {"a": "12b"}), ({"a": True}, {"a": 7}),
    ({"a": 1, "b": 1}, {"a": 2.0, "b": 0.5}), ({"sent_at": None}, {"sent_at": 1700000000}),
    ({"sent_at": None}, {"sent_at": "2024-03-01"}), ({"date": "2024-03-01"}, {"date": "unknown"})], ids=str)
def test_late_json_keys_and_types(tmp_path, name, usual, late):
    text = lines_of(usual, late)
    (tmp_path / name).write_bytes(gzip.compress(text, 1) if name.endswith(".gz") else text)
    found, want = dd.read_json(tmp_path / name).compute(), pd.read_json(tmp_path / name, lines=True, precise_float=True)
    assert list(found) == list(want)
    for label in want:
        assert values_of(found[label]) == values_of(want[label]) and found[label].dtype.kind == want[label].dtype.kind


@pytest.mark.parametrize(("usual", "late"), [
    ({"x": 1}, {"x": 2, "y": "z"}), ([1], [1.5]), ([], ["z"]), (None, {"x": 1})], ids=str)
def test_late_nested_json(tmp_path, usual, late):
    (tmp_path / "a.json").write_bytes(lines_of({"a": usual}, {"a": late}))
    assert values_of(dd.read_json(tmp_path / "a.json", nested=True).a.compute())[NUSUAL] == late


@pytest.mark.parametrize("is_cluster", [False, True])
def test_numbers_become_strings_only_when_a_late_string_is_read(tmp_path, is_cluster):
    (tmp_path / "a.json").write_bytes(lines_of({"kind": "sum", "a": 1}, {"kind": "log", "a": "hot", "b": 2}))
    with Client(n_workers=1, dashboard_address=None) if is_cluster else contextlib.nullcontext():
        df = dd.read_json(tmp_path / "a.json")
        assert df[df.kind == "sum"].a.sum().compute() == NUSUAL + 3 and df.b.sum().compute() == 2
        with pytest.warns(UserWarning, match="column 'a' has int64 in the sample"):
            assert df.a.value_counts().compute().to_dict() == {"1": NUSUAL + 3, "hot": 1}


def test_late_keys_are_bounded(tmp_path):
    (tmp_path / "a.json").write_bytes(lines_of({}, {}) + "".join(f'{{"id {i}": 1}}\n' for i in range(1100)).encode())
    with pytest.warns(UserWarning, match="'id 1024' is left out"):
        assert len(dd.read_json(tmp_path / "a.json").padding.compute()) == NUSUAL + 1104


def test_json_files_between_the_sampled_ones(tmp_path):
    """The large file is checked in several ranges and threads."""
    for number, late in enumerate([{"a": 0}, {"a": 0.5}, {"a": 0}, {"b": "x"}, {"a": 0}]):
        (tmp_path / f"{number}.json").write_bytes(lines_of({"a": 0}, late, 9000 if number == 3 else 1))
    df = dd.read_json(tmp_path / "*.json")
    assert df.a.sum().compute() == 0.5 and df.b.str.upper().dropna().compute().tolist() == ["X"]


@pytest.mark.parametrize("options", [{"include_path_column": True}, {"convert_dates": False, "blocksize": 100}], ids=str)
def test_late_fraction_in_json_that_pandas_reads(tmp_path, options):
    for number in range(5):
        (tmp_path / f"{number}.json").write_text(json.dumps({"a": 1.5 if number == 1 else 1, "b": 1.0}))
    found = dd.read_json(tmp_path / "*.json", **options).compute()
    assert found.a.tolist() == [1, 1.5, 1, 1, 1] and found.b.dtype == "int64"


def test_a_late_damaged_line_fails_only_when_it_is_read(tmp_path):
    (tmp_path / "a.json").write_bytes(lines_of({"a": 1}, {"a": 1.5}) + b'{"a": ')
    df = dd.read_json(tmp_path / "a.json", blocksize=100_000)
    assert df.a.head(2).tolist() == [1, 1]
    with pytest.raises(ValueError, match=f"a.json:{NUSUAL + 5}: a value is expected"):
        df.compute()


def test_beyond_the_checked_json_files(tmp_path):
    """Messages name file, line and a remedy that works. Of 65 compressed files, the last but one is not checked."""
    for number in range(65):
        late = {"a": 0.5, "b": 1} if number == 63 else {"a": 0}
        (tmp_path / f"{number:02}.gz").write_bytes(gzip.compress(lines_of({"a": 0}, late, 2)))
    with pytest.warns(UserWarning, match="63.gz:3: the column 'b' is left out.* larger sample="):
        dd.read_json(tmp_path / "*.gz").padding.compute()
        with pytest.raises(ValueError, match="63.gz:3: column 'a'.* larger sample="):
            dd.read_json(tmp_path / "*.gz").compute()
    assert dd.read_json(tmp_path / "*.gz", sample=2**21)[["a", "b"]].sum().compute().tolist() == [0.5, 1]


def test_json_lines_that_differ_from_the_line_before(tmp_path):
    draw = random.Random(0)
    names = ["a", "ab", "é", "seven77", "long" * 20]
    values = [None, True, False, 0, -12345678, 1.5, 1e-9, "", "x,}", 'a"b', "é" * 9, "a\\", "a\nb", [1]]
    rows = [{name: draw.choice(values) for name in (names if draw.random() < 0.7 else draw.sample(names, draw.randrange(5)))}
            for _ in range(3000)]
    forms = [(", ", ": ")] * 5 + [(",", ":"), (" , ", ":  ")]
    lines = [json.dumps(row, separators=draw.choice(forms), ensure_ascii=draw.random() < 0.1) for row in rows]
    (tmp_path / "a.json").write_text("\n".join(lines), encoding="utf-8")
    found = dd.read_json(tmp_path / "a.json").compute()
    for name in names:
        want = [one if one is None or isinstance(one, str) else json.dumps(one) for one in (row.get(name) for row in rows)]
        assert values_of(found[name]) == want


def write_parquet(folder, *columns):
    for number, column in enumerate(columns):
        pd.DataFrame({"n": 1, "a": column}).to_parquet(folder / f"{number}.parquet")


@pytest.mark.parametrize("order", [1, -1])
@pytest.mark.parametrize("guessed", ["float64", "string"])
@pytest.mark.parametrize("values", [
    ["x"], [True], [1.5], pd.Categorical(["x"]), [pd.Timestamp("2024-03-01", tz="UTC")], [datetime.date(2024, 3, 1)],
    [Decimal(10**17 + 1)], [b"x"], [[1, 2]], [{"x": 1}], pd.array([2**60 + 1])], ids=lambda values: repr(values[0]))
def test_parquet_column_that_is_empty_in_one_file(tmp_path, values, guessed, order):
    write_parquet(tmp_path, *[values, pd.Series([None], dtype=guessed)][::order])
    df = dd.read_parquet(tmp_path)
    assert values_of(df.a.compute()) == [values[0], None][::order]
    assert df.a.count().compute() == 1 == len(df[df.a.isna()])


@pytest.mark.parametrize("other", [["x"], pd.period_range("2024-01", periods=1, freq="M")], ids=["str", "period"])
def test_parquet_conflict_is_an_error_only_where_it_is_read(tmp_path, other):
    write_parquet(tmp_path, [1], other)
    df = dd.read_parquet(tmp_path)
    assert df.n.sum().compute() == len(df) == len(dd.read_parquet(tmp_path, columns=["n"]).compute()) == 2
    for read in (df.compute, df.a.max().compute, df.a.count().compute, df[df.a > 5].n.compute, df.a.isna().compute,
                 lambda: dd.read_parquet(tmp_path, columns=["a"]), lambda: dd.read_parquet(tmp_path, index="a")):
        with pytest.raises(ValueError, match="1.parquet: column 'a' has .* one by one"):
            read()


@pytest.mark.parametrize(("usual", "late", "options"), [
    ("01/02/2020", "01/02/0220", {"format": "%m/%d/%Y"}), ("01/02/2020", "01/02/2920", {}),
    ("01/02/2020", "01/02/2920", {"format": "mixed"}), ("01.02.2020", "01.02.1020", {"dayfirst": True, "utc": True}),
    ("2020-01-02", "0220-01-02", {"format": "ISO8601"}), (1700000000, 17000000000, {"unit": "s"})], ids=str)
def test_coerce_with_a_mistyped_year(tmp_path, usual, late, options):
    """pandas 3 keeps such a year, and pandas 2 makes it missing."""
    column = pd.Series([usual] * 20 + [late, "?" if isinstance(late, str) else usual], name="day")
    want = values_of(pd.to_datetime(column, errors="coerce", **options))

    def parsed():
        return dd.to_datetime(dd.from_pandas(column, npartitions=2), errors="coerce", **options)

    assert values_of(parsed().compute()) == want
    parsed().to_frame().to_parquet(tmp_path / "out")
    assert values_of(pd.read_parquet(tmp_path / "out").day) == want
    parsed().to_frame().to_csv(tmp_path / "out.csv", single_file=True)
    assert len(pd.read_csv(tmp_path / "out.csv")) == len(want)


def test_on_a_cluster(tmp_path):
    column = pd.Series(["01/02/2020", "01/02/0220"])
    want = values_of(pd.to_datetime(column, errors="coerce"))
    with Client(n_workers=1, threads_per_worker=1, dashboard_address=None) as client:
        for run in (lambda lazy: lazy.compute(), lambda lazy: lazy.persist().compute(),
                    lambda lazy: client.compute(lazy).result()):
            assert values_of(run(dd.to_datetime(dd.from_pandas(column, npartitions=2), errors="coerce"))) == want
        write_parquet(tmp_path, ["x"], [np.nan])
        assert values_of(dd.read_parquet(tmp_path).a.compute()) == ["x", None]
        write_parquet(tmp_path, [True], [2])
        with pytest.raises(ValueError, match="1.parquet: column 'a' has int64"):
            dd.read_parquet(tmp_path).compute()


def test_other_overflows_after_coerce(tmp_path):
    """They reach the caller, and repeat no write."""
    df = dd.from_pandas(pd.DataFrame({"day": ["01/02/2020"], "far": "01/02/0220"}), npartitions=1)
    df["day"] = dd.to_datetime(df.day, errors="coerce")
    with pytest.raises(OverflowError):
        delayed(lambda written: 10.0**1000)(df.to_parquet(tmp_path, append=True, ignore_divisions=True, compute=False)).compute()
    assert len(pd.read_parquet(tmp_path)) == 1
    with pytest.raises((OverflowError, pd.errors.OutOfBoundsDatetime), match="0220"):
        dd.to_datetime(df.far, format="%m/%d/%Y").compute()
