"""A daily job goes on after an upgrade: the old build writes, and the new one reads, appends and reads again.

The rows must be those that the old build gets by itself, or else those that were written.
"""
import collections
import datetime as dt
import pickle
from pathlib import Path
from typing import Any

import pandas as pd
import pyarrow as pa
import pytest
from builds import Build, Failure, plain
from combination_data import TYPES

DAYS = pd.date_range("2024-01-31", periods=3)
KEYS = {"strings": pd.Series(["b", "a", "c"]), "timestamps": pd.Series(DAYS), "bins": pd.cut([1, 20, 200], [0, 5, 100, 999]),
        **{f"categories of {name}": pd.Categorical(values) for name, values in {
            "strings": ["b", "a", "c"], "integers": [3, -1, 2**40], "floats": [0.5, 2.0, -1.0], "bools": [True, False, True],
            "timestamps": DAYS, "dates": [dt.date(2024, 1, day) for day in (1, 2, 3)], "periods": DAYS.to_period("D")}.items()}}
CASES = [*((name, "column") for name in TYPES), *((name, role) for name in KEYS for role in ("key column", "index", "level"))]

# How to write day `day` of `df` below `at`, and how to read all days. A format without appends gets a file for each day.
FORMATS = {
    "parquet": ("df.to_parquet(at, append=day > 0, write_index=index, ignore_divisions=True)", "dd.read_parquet(at)"),
    "hive": ("df.to_parquet(at, append=day > 0, write_index=index, ignore_divisions=True, partition_on=['k'])",
             "dd.read_parquet(at)"),
    "feather": ("df.to_feather(f'{at}/{day}.arrow')", "dd.read_feather(f'{at}/*.arrow')"),
    "orc": ("df.to_orc(f'{at}/{day}', write_index=index)", "dd.read_orc(f'{at}/*/*.orc')"),
    "csv": ("df.to_csv(f'{at}/all.csv', single_file=True, index=index, mode='a', header=day == 0)",
            "dd.read_csv(f'{at}/all.csv')"),
    "json": ("flat.to_json(f'{at}/{day}-*.json')", "dd.read_json(f'{at}/*.json', nested=True)"),
    "delta": ("flat.to_delta(at, mode='append')", "dd.read_delta(at)"),
    "iceberg": ("flat.to_iceberg('db.t', append=True, **catalog)", "dd.read_iceberg('db.t', **catalog)"),
    "pickle": ("(at / str(day)).write_bytes(pickle.dumps(df))",
               "dd.concat([pickle.loads(path.read_bytes()) for path in at.iterdir()])"),
}


def rows_of(name: str, role: str, day: int) -> pd.DataFrame:
    values = KEYS[name] if role != "column" else pd.arrays.ArrowExtensionArray(
        pa.array([*TYPES[name].values, None], TYPES[name].type))
    numbers = pd.Series(range(len(values)))
    return pd.DataFrame({"n": numbers + 10 * day, "k": numbers % 2, "x": 0.5, "v": values})


def counted(rows: pd.DataFrame) -> collections.Counter:
    rows = rows.reset_index()
    return collections.Counter(zip(*(plain(rows[name]) for name in "nkv")))


def evaluate(source: str, at: Path, **names: Any) -> Any:
    import cdask.dataframe as dd
    catalog = {"catalog_name": "c", "catalog_properties": {"uri": f"sqlite:///{at}/catalog.db", "warehouse": at.as_uri()}}
    if "iceberg" in source and not (at / "catalog.db").exists():
        from pyiceberg.catalog import load_catalog
        load_catalog("c", **catalog["catalog_properties"]).create_namespace("db")
    return eval(source, {"dd": dd, "pickle": pickle, "at": at, "catalog": catalog, **names})


def read(format: str, at: Path) -> collections.Counter:
    return counted(evaluate(FORMATS[format][1], at).compute())


def write_and_read(format: str, at: Path, name: str, role: str, day: int) -> collections.Counter:
    import cdask.dataframe as dd
    at.mkdir(exist_ok=True)
    df = dd.from_pandas(rows_of(name, role, day), npartitions=2)
    df = df.set_index("v") if role == "index" else df.groupby(["v", "n"], observed=True).sum() if role == "level" else df
    index = role in ("index", "level")
    evaluate(FORMATS[format][0], at, df=df, day=day, index=index, flat=df.reset_index(drop=not index))
    return read(format, at)


def outputs() -> set[str]:
    from combination_formats import OUTPUTS, SOURCES
    return set(OUTPUTS) & set(SOURCES)


def test_all_formats_of_the_combination_tests_are_here(new: Build) -> None:
    assert new(outputs) <= set(FORMATS)


@pytest.mark.parametrize("format", FORMATS)
def test_the_new_build_reads_and_appends(old: Build, new: Build, format: str, tmp_path: Path) -> None:
    breaks, nappends = [], 0
    for i, case in enumerate(CASES):
        alone, shared = tmp_path / f"old-{i}", tmp_path / f"both-{i}"
        written = collections.Counter()
        for day, step in enumerate(["read", "append"]):
            written += counted(rows_of(*case, day))
            if isinstance(before := old(write_and_read, format, alone, *case, day), Failure):
                break  # no such job has worked
            if day == 0:
                old(write_and_read, format, shared, *case, day)
            after = new(write_and_read, format, shared, *case, day) if day else new(read, format, shared)
            nappends += day
            if after not in (before, written):
                change = after if isinstance(after, Failure) else f"{list(before - after)[:2]} became {list(after - before)[:2]}"
                breaks.append(f"{step} of {case}: {change}")
            if any(str(value).startswith("\3") for _, _, value in before):
                break  # the old build has read its own encoding back as a string, which was wrong
    assert not breaks, "\n".join(breaks)
    assert nappends > len(CASES) // 4
