#!/usr/bin/env python3
"""docs/reference/names.md: what `cdask.dataframe` has of each name of `dask.dataframe`, found by calling it.

`build/venv/bin/python tools/names.py` writes the page; a test compares it with what this finds today.
"""
from __future__ import annotations

import os
import sys
import warnings
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[1]
os.environ.setdefault("CDASK_LIBRARY", str(ROOT / (os.environ.get("CDASK_BUILD") or "build/release") / "lib/libcdask.so"))
sys.path.insert(0, str(ROOT / "python"))

import dask.dataframe  # noqa: E402
import pandas as pd  # noqa: E402

import cdask.dataframe as dd  # noqa: E402
from cdask.delayed import Delayed  # noqa: E402

TABLE = pd.DataFrame({"a": [1.5, 2.5, None, 4.0], "b": [1, 2, 2, 3], "s": ["x y", "y", None, "x"],
                      "t": pd.date_range("2024-01-01", periods=4), "c": pd.Categorical(["u", "v", "u", "v"])})

# Arguments for methods that need some. What is not here is called with none, or is no method.
CALLS: dict[str, str] = {
    "add": "1", "sub": "1", "mul": "2", "div": "2", "truediv": "2", "floordiv": "2", "mod": "2", "pow": "2", "radd": "1",
    "rsub": "1", "rmul": "2", "rdiv": "2", "rtruediv": "2", "rfloordiv": "2", "rmod": "2", "rpow": "2", "divide": "2",
    "subtract": "1", "multiply": "2", "eq": "1", "ne": "1", "lt": "1", "le": "1", "gt": "1", "ge": "1", "dot": "rows",
    "add_prefix": "'p'", "add_suffix": "'p'", "align": "rows", "apply": "str, meta=('a', 'str')", "assign": "z=1",
    "astype": "str", "between": "1, 2", "clip": "1, 2", "clip_lower": "1", "combine": "rows, max", "combine_first": "rows",
    "contains": "'x'", "drop": "columns='a'", "endswith": "'x'", "explode": "'a'", "Series.explode": "",
    "Index.explode": "", "extract": "'(x)'", "extractall": "'(x)'",
    "fillna": "0", "find": "'x'", "findall": "'x'", "fullmatch": "'x'", "get": "0", "get_group": "1", "get_partition": "0",
    "groupby": "'b'", "index": "'x'", "rindex": "'x'", "isin": "[1]", "join": "'x'", "map": "str, meta=('a', 'str')",
    "map_partitions": "abs", "match": "'x'", "merge": "rows", "nlargest": "1", "nsmallest": "1", "pipe": "len",
    "pivot_table": "index='b', columns='c', values='a'", "query": "'a > 1'", "eval": "'a + b'", "random_split": "[0.5, 0.5]",
    "removeprefix": "'x'", "removesuffix": "'x'", "rename_axis": "'x'", "repartition": "npartitions=1", "repeat": "2",
    "replace": "1, 2", "resample": "'D'", "rfind": "'x'", "rolling": "2", "sample": "frac=0.5", "set_index": "'b'",
    "sort_values": "'b'", "startswith": "'x'", "tz_localize": "'UTC'", "tz_convert": "'UTC'", "where": "rows.notna()",
    "mask": "rows.isna()", "wrap": "3", "zfill": "3", "ljust": "3", "rjust": "3", "pad": "3", "center": "3",
    "translate": "{}", "ceil": "'D'", "floor": "'D'", "round": "'D'", "strftime": "'%Y'", "to_period": "'M'", "asfreq": "'M'",
    "as_unit": "'s'", "decode": "'utf8'", "encode": "'utf8'", "normalize": "'NFC'", "split": "n=1, expand=True",
    "rsplit": "n=1, expand=True", "cat": "rows", "add_categories": "['z']", "remove_categories": "['u']",
    "rename_categories": "['z', 'w']", "aggregate": "'sum'", "agg": "'sum'", "transform": "'sum'", "nth": "0", "head": "1",
    "tail": "1", "quantile": "0.5", "isna": "", "map_overlap": "abs, 1, 1", "case_when": "[(df.a > 1, 0.0)]", "corr": "rows",
    "rename": "'x'", "set_categories": "['u']", "reorder_categories": "['v', 'u']", "count": "", "reduction": "len",
    # Where the objects of a class need others.
    "DataFrame.shuffle": "'b'", "Series.shuffle": "df.b", "Index.shuffle": "df.b", "DataFrame.apply": "lambda r: r.a, axis=1",
    "DataFrame.dot": "pd.Series([1, 1], index=['a', 'b'])", "DataFrame.combine": "rows, lambda a, b: a + b",
    "DataFrame.join": "df[['s']]", "DataFrame.nlargest": "1, 'a'", "DataFrame.cov": "", "DataFrame.nsmallest": "1, 'a'",
    "DataFrame.pop": "'a'", "DataFrame.rename": "columns={'a': 'z'}", "DataFrame.round": "1",
    "DataFrame.select_dtypes": "'number'", "DataFrame.corr": "", "DataFrame.from_dict": "{'a': [1]}", "groupby().cov": "",
    "groupby().corr": "", "groupby().apply": "len", "rolling().apply": "max", "Series.cov": "rows", "Index.cov": "rows",
    "Series.groupby": "df.b", "Index.groupby": "df.b", "Series.round": "1", "Index.round": "1", "Series.str.cat": "df.s",
    "Series.str.count": "'x'", "Series.str.replace": "'x', 'y'", "Series.str.index": "''", "Series.str.rindex": "''",
    "Series.dt.normalize": "", "DataFrame.map": "str", "groupby().aggregate": "'sum'"}
FILES = "to_csv to_parquet to_json to_hdf to_sql to_orc to_pickle to_excel to_clipboard to_stata to_xml to_latex".split()
EAGER = "persist compute visualize info items iterrows itertuples plot".split()

# What is computed or written at once, so that no plan tells who does it.
AT_ONCE = set("compute persist visualize info items iterrows itertuples plot to_csv to_parquet to_json "
              "to_string to_html to_bag to_records to_legacy_dataframe to_backend dask compute_current_divisions "
              "pivot_table resample total_seconds str dt cat".split())
PYTHON_WRITERS = {"to_hdf", "to_orc", "to_sql"}

OBJECTS = {  # both libraries make them in the same way of `df`
    "DataFrame": "df[['a', 'b']]", "Series": "df.a", "Index": "df.index", "Series.str": "df.s.str", "Series.dt": "df.t.dt",
    "Series.cat": "df.c.cat", "groupby()": "df.groupby('b')[['a']]", "rolling()": "df.a.rolling(2)",
    "resample()": "df.set_index('t', sorted=True).a.resample('D')"}

OTHER_VALUES = {  # for names that only columns of such values have
    "Series": ["df.s", "df.t", "df.c"], "Index": [f"df.set_index('{name}').index" for name in "stc"],
    "Series.dt": ["(df.t - df.t.min()).dt", "df.t.dt.to_period('D').dt"]}

# What dir() finds in Dask beside its API: submodules, and the machinery of its expressions.
INTERNAL = set("""accessor annotations backends categorical core dask dask_expr demo dispatch get_collection_type hyperloglog io
    methods multi partitionquantiles expr lower_once kwargs""".split())
MODULES = {"groupby", "rolling", "shuffle"}  # of dask.dataframe; the methods of these names are API

HEAD = """# API coverage of dask.dataframe

```python
import pandas as pd
import cdask.dataframe as dd

s = dd.from_pandas(pd.Series(["a b"]), npartitions=1)
print("map_partitions" in s.str.upper().explain())  # native
print("map_partitions" in s.str.wrap(1).explain())  # through pandas
```

```text
False
True
```

This page lists the public names of `dask.dataframe`; `tools/names.py` generates it. "Through pandas" means that pandas or pyarrow
runs on each partition or group. That is slower, and needs Python on the workers. Whether a call is native also depends on its
arguments: `apply` and `map` need a function that can be [translated](functions.md). Check with `explain()`.
[File formats](formats.md) says which readers are native.
"""


def kind_of(title: str, thing: Any, name: str, df: Any) -> str:
    """"native" or "pandas"; "absent: " and what to do instead."""
    if name == "decode":
        thing = dd.from_pandas(pd.Series([b"x"]), npartitions=1).str
    if not hasattr(thing, name):
        others = (eval(made, {"df": df}) for made in OTHER_VALUES.get(title, ()))
        thing = next((other for other in others if hasattr(other, name)), thing)
    try:
        found = getattr(thing, name)
    except AttributeError as problem:
        return "absent: " + str(problem).partition("not in cdask yet: ")[2]
    if (title, name) == ("groupby()", "compute"):
        return "absent: it raises an error, as in Dask: aggregate first"
    if name in PYTHON_WRITERS:
        return "pandas"
    if name in AT_ONCE:
        return "native"
    if callable(found) and not hasattr(found, "explain") and not isinstance(found, Delayed):
        given = CALLS.get(f"{title}.{name}", CALLS.get(name, ""))
        fresh = thing.copy() if title == "DataFrame" else thing  # pop() changes it
        if name == "tz_convert":
            fresh = df.t.dt.tz_localize("UTC").dt
        if name == "to_timestamp":
            fresh = df.set_index(df.t.dt.to_period("D"), sort=False)
        found = eval(f"found({given})", {"found": getattr(fresh, name), "rows": thing, "df": df, "pd": pd})
    if title == "groupby()" and name == "rolling":  # a window has no plan until it is aggregated
        found = found.sum()
    if isinstance(found, Delayed):
        return "pandas"
    plan = found.explain() if hasattr(found, "explain") and hasattr(found, "_frame") else ""
    return "pandas" if "map_partitions: " in plan else "native"


def listed(title: str, names: list[str]) -> str:
    return f"{title}: {', '.join(f'`{name}`' for name in names)}.\n" if names else ""


def section(title: str, kinds: dict[str, str]) -> str:
    """One class of objects; names that are absent stand together when the same helps."""
    absent: dict[str, list[str]] = {}
    for name, kind in kinds.items():
        if kind.startswith("absent: "):
            absent.setdefault(kind.removeprefix("absent: "), []).append(name)
    present = "Available" if title == "Functions" else "Native"
    texts = [listed(present, [name for name, kind in kinds.items() if kind == "native"]),
             listed("Through pandas", [name for name, kind in kinds.items() if kind == "pandas"]),
             *(listed(f"Missing ({instead})", names)
               for instead, names in absent.items())]
    return f"## {title}\n\n" + "\n".join(text for text in texts if text)


def page() -> str:
    """The page as it should be today."""
    warnings.simplefilter("ignore")
    ours, theirs = dd.from_pandas(TABLE, npartitions=2), dask.dataframe.from_pandas(TABLE, npartitions=2)
    functions = [name for name in names_of(dask.dataframe) if name not in MODULES]
    sections = [section("Functions", {name: kind_of_function(name) for name in functions})]
    kinds = {}
    for title, made in OBJECTS.items():
        thing, like = eval(made, {"df": ours}), eval(made, {"df": theirs})
        kinds[title] = {name: kind_of(title, thing, name, ours) for name in names_of(type(like))}
    frame, series, index = (kinds.pop(title) for title in ("DataFrame", "Series", "Index"))
    common = {name: kind for name, kind in frame.items() if series.get(name) == kind}
    kinds = {"DataFrame and Series": common, "DataFrame only": without(frame, common), "Series only": without(series, common),
             "Index, where it differs from Series": without(index, series), **kinds}
    return "\n".join([HEAD, *sections, *(section(title, own) for title, own in kinds.items())])


def without(kinds: dict[str, str], others: dict[str, str]) -> dict[str, str]:
    return {name: kind for name, kind in kinds.items() if others.get(name) != kind}


def names_of(thing: Any) -> list[str]:
    return sorted(name for name in dir(thing) if not name.startswith("_") and name not in INTERNAL)


def kind_of_function(name: str) -> str:
    try:
        getattr(dd, name)
    except AttributeError as problem:
        return "absent: " + str(problem).partition("not in cdask yet: ")[2]
    return "native"


if __name__ == "__main__":
    (ROOT / "docs/reference/names.md").write_text(page())
