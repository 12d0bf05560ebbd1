"""Random programs run on both builds. Where their values or types differ, the old ones must not be those of pandas.

CDASK_DIFFERENTIAL_PARTS=n runs n times as many.
"""
import os
import random
from decimal import Decimal
from typing import Any

import numpy as np
import pandas as pd
import pyarrow as pa
import pytest
from builds import Build, Failure, outcome, plain

NUMBERS = pd.Series([3, 1, 100, 7, 1, 20, 5, 3])
TIMES = pd.Timestamp("2024-01-31") + pd.to_timedelta(NUMBERS, "D")
COLUMNS = {
    **{name: NUMBERS.astype(name) for name in "uint8 int16 int64 uint64 float32 category Sparse[int64] complex128".split()},
    **{name: NUMBERS.astype(name).where(NUMBERS != 7) for name in "float64 Int8 Float64 int32[pyarrow] string".split()},
    **{name: (NUMBERS > 3).astype(name) for name in ("bool", "boolean", "bool[pyarrow]")},
    "decimal": NUMBERS.map(Decimal).astype(pd.ArrowDtype(pa.decimal128(9, 2))), "Decimal objects": NUMBERS.map(Decimal),
    "str": NUMBERS.astype(str), "bins": pd.cut(NUMBERS, [0, 4, 100]), "timestamp": TIMES, "duration": TIMES - TIMES[0],
    "period": TIMES.dt.to_period("M"), "date": TIMES.dt.date,
}
STEPS = ["df[df.x > 1]", "df.sort_values('x')", "df.dropna()", "df.ffill()", "df.drop_duplicates('v')", "lib.concat([df, df])",
         "df[['x']].merge(df, how='left')", "df[['x']].merge(df[df.x > 1], how='left')", "df.assign(v=df.v.shift())",
         "df.assign(v=df.v.where(df.x > 0))", "df.groupby('k').first().reset_index()", "df.assign(v=df.v.fillna(df.v.max()))"]
REDUCTIONS = "sum prod min max mean median std var sem skew count idxmin idxmax quantile".split()
ENDINGS = [
    "df", "df.v.values", "df[['v']].values", "df.v.unique()", "df.v.value_counts().sort_index()", "df.describe()", "df.nunique()",
    "df.v + df.v", "df.v * df.x", "df.v > df.v.min()", "-df.v", "df.v.astype('str')", "df.v.cumsum()", "df.v.diff()",
    "df.v.map(lambda v: v)", "df.groupby(['v', 'k'], observed=True).x.sum()", "df.melt('k')", "df.select_dtypes('number')",
    *(f"df.v.{name}()" for name in REDUCTIONS),
    *(f"df.{name}(numeric_only=True)" for name in (*REDUCTIONS, "kurtosis", "corr", "cov", "mode", "rank")),
    *(f"df.{name}(axis=1, numeric_only=True)" for name in ("sum", "mean", "max", "std")),
    *(f"df.groupby('k').{name}(numeric_only=True)" for name in (*REDUCTIONS, "first", "corr", "cumsum") if name != "count"),
    *(f"df.{window}.mean(numeric_only=True)" for window in ("rolling(2)", "expanding()", "ewm(2)")),
]
PARTS = int(os.environ.get("CDASK_DIFFERENTIAL_PARTS", "1"))


def run(column: str, lines: list[str], npartitions: int | None) -> tuple[Any, Any]:
    """The result's values and types. Without `npartitions`, those of pandas."""
    df, lib = pd.DataFrame({"k": [0, 1] * 4, "x": [4.0, 0.5, 2, 9, 1, 7, 3, 16], "v": COLUMNS[column]}), pd
    if npartitions:
        import cdask.dataframe as lib
        df = lib.from_pandas(df, npartitions=npartitions)
    for line in lines:
        df = eval(line, {"df": df, "lib": lib})
    made = df.compute(scheduler="sync") if hasattr(type(df), "compute") else df
    if isinstance(made, (pd.Series, pd.DataFrame)):
        made = pd.DataFrame(made)
        return plain([made.index, *made.items()]), list(map(str, made.dtypes))
    return plain(made), str(made.dtype) if isinstance(made, np.ndarray) else None


def is_break(before: Any, after: Any, wanted: Any) -> bool:
    if isinstance(before, Failure) or isinstance(wanted, Failure):
        return False
    return isinstance(after, Failure) or before[0] == wanted[0] != after[0] or before == wanted != after


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize("part", range(PARTS))
@pytest.mark.parametrize("column", COLUMNS)
def test_programs(old: Build, new: Build, column: str, part: int) -> None:
    draw = random.Random(f"{column} {part}")
    programs = [[*draw.choices(STEPS, k=draw.randrange(3)), ending] for ending in ENDINGS]
    programs += [[step, ending] for step in STEPS for ending in ("df.v.values", draw.choice(ENDINGS))]
    breaks, nanswers = [], 0
    for lines in programs:
        npartitions = draw.randint(1, 4)
        before, after = (build(run, column, lines, npartitions) for build in (old, new))
        nanswers += not isinstance(before, Failure)
        if before != after and is_break(before, after, outcome(run, column, lines, None)):
            breaks.append(f"{lines} in {npartitions} partitions: {before} became {after}")
    assert not breaks, "\n".join(breaks)
    if not nanswers:
        pytest.skip("the old build has no such columns")
