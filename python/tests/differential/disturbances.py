"""Draws the programs of chains.py and any_types.py, with disturbances that must not change their answer.

Each line has two forms. The plain one has no user's function, and runs in pandas as in cdask. The disturbed one means the same.
Its functions are lambdas, so that a printed program shows them and workers need not import this folder.
"""
from __future__ import annotations

import functools
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, NamedTuple

import any_types
import chains
import numpy as np
import pandas as pd
from versions import PANDAS, STR

SIZES = (0, 1, *[12] * 18, *[40] * 10)
MOST_ROWS = 300
METAS = ["right", "wrong", "wrong", "object", "object", "none"]
NTABLES = 300
OTHER_NUMBERS = {"f": ["int64", "int64", "float32"], "i": ["float64", "int8"]}
UNLIKE_TYPES = {"f": ["str"], "i": ["bool", "str"], "M": ["str", "int64"]}
LOOKS = ["repr(df)", "list(df.columns)", "df.dtypes", "dir(df)", "df._repr_html_()"]
OFFSETS = ["state['offset']", "int(path.read_bytes())"]
IDENTITIES = ["{}", "next(iter([{}]))"]  # cdask translates the first, and leaves the second to Python


class Line(NamedTuple):
    plain: str
    disturbed: str


@dataclass(frozen=True)
class Program:
    """Its lines make `df`, and `use` computes the answer. The offset that they may read is 1 at first, and 0 for the last use."""

    tables: dict[str, pd.DataFrame]
    lines: list[Line]
    use: Line
    has_unlike_meta: bool  # such as strings for numbers
    is_used_twice: bool = False


@functools.cache
def table(number: int) -> pd.DataFrame:
    return chains.table(np.random.default_rng(number), SIZES[number % len(SIZES)])


class Chain(chains.Chain):
    """A chain in pandas alone. Its table is narrow, since each column of each function's partitions takes time."""

    def __init__(self, seed: int) -> None:
        self.random = np.random.default_rng(seed)
        df, other = (table(self.one(range(NTABLES))) for _ in range(2))
        self.plain = {"df": df[["k", self.one("jxxy"), *self.one(["s", "t", "st"])]], "other": other}
        self.has_unlike_meta = False


# Functions

def declared_type(chain: Chain, dtype: Any, meta: str) -> str:
    if meta == "wrong" and dtype.kind in OTHER_NUMBERS and chain.random.random() < 0.8:
        other = chain.one(OTHER_NUMBERS[dtype.kind])
        # `meta` converts integers to floats, as documented. Narrow ones would then no longer wrap around.
        return "int8" if dtype.kind == "i" and dtype.itemsize < 8 else other
    if meta == "wrong":
        chain.has_unlike_meta = True
        return chain.one(UNLIKE_TYPES.get(dtype.kind, ["int64", "float64"]))
    return "object" if meta == "object" else "str" if dtype == STR else str(dtype)


def series_meta(chain: Chain, name: str, dtype: Any) -> str:
    meta = chain.one(METAS)
    return "" if meta == "none" else f", meta={(name, declared_type(chain, pd.api.types.pandas_dtype(dtype), meta))}"


def frame_meta(chain: Chain, dtypes: dict[str, Any]) -> str:
    meta, names = chain.one(METAS), chain.some(list(dtypes), chain.one([1, 2]))
    df = chain.plain["df"]
    names = [name for name in names if name not in df or df[name].notna().any()]  # only a value can correct a type
    declared = {name: declared_type(chain, pd.api.types.pandas_dtype(dtype), meta if name in names else "right")
                for name, dtype in dtypes.items()}
    return "" if meta == "none" else f", meta={declared}"


def by_function(chain: Chain, target: str, name: str, formula: str, dtype: Any) -> str:
    """Assigns a formula of each value `{0}` of a column, by a function of values, rows or partitions."""
    formula = chain.one(IDENTITIES).format(formula)
    function = f"lambda value: {formula.format('value')}"
    if chain.random.random() < 0.25:
        meta = frame_meta(chain, {**chain.plain["df"].dtypes, target: dtype})
        return f"df = df.map_partitions(lambda part: part.assign({target}=part[{name!r}].map({function})){meta})"
    call = chain.one([f"df[{name!r}].apply({function}", f"df[{name!r}].map({function}",
                      f"df[[{name!r}]].apply(lambda row: {formula.format(f'row[{name!r}]')}, axis=1",
                      f"df[{name!r}].map_partitions(lambda part: part.map({function})"])
    values = f"{call}{series_meta(chain, target, dtype)})"
    return chain.one([f"df = df.assign({target}={values})", f"df[{target!r}] = {values}"])


def same_partitions(chain: Chain) -> Line:
    return Line("", f"df = df.map_partitions(lambda part: part.copy(){frame_meta(chain, dict(chain.plain['df'].dtypes))})")


def names_with_values(chain: Chain, kinds: str) -> list[str]:
    """A function of values cannot give back the type of a column that has none, in pandas either."""
    return [name for name in chain.names(kinds) if chain.plain["df"][name].notna().any()]


def identity(chain: Chain) -> Line:
    names = names_with_values(chain, "ifMT")
    if not names or chain.random.random() < 0.5:
        return same_partitions(chain)
    name = chain.one(names)
    return Line("", by_function(chain, name, name, "{0}", chain.plain["df"][name].dtype))


def with_offset(chain: Chain) -> Line:
    """A function that reads a variable or a file."""
    names, offset = chain.some(chain.names("if")), chain.one(OFFSETS)
    dtypes = dict(chain.plain["df"].dtypes)
    if chain.random.random() < 0.5 and (name := names[0]) in names_with_values(chain, "if"):
        return Line(f"df = df.assign({name}=df.{name} + {offset})",
                    by_function(chain, name, name, "{0} + " + offset, dtypes[name]))
    call = f"df.assign({', '.join(f'{name}=df.{name} + {offset}' for name in names)})"
    return Line(f"df = {call}", f"df = df.map_partitions(lambda df: {call}{frame_meta(chain, dtypes)})")


# Steps that the chains lack: their result depends on types that only real rows show

def both(source: str) -> Line:
    return Line(f"df = {source}", f"df = {source}")


def lists(chain: Chain) -> list[Line]:
    if not (names := names_with_values(chain, "T")):
        return []
    name = chain.one(names)
    return [Line(f"df = df.assign(w=df[{name!r}].str.split(' '))",
                 by_function(chain, "w", name, "{0}.split(' ') if isinstance({0}, str) else None", object)),
            both(chain.one(["df.explode('w')"] * 3 + ["df.assign(w=df.w.str.len())", "df.assign(w=df.w.str[-1])"]))]


def fractions(chain: Chain) -> list[Line]:
    """Dummy rows and some partitions give only integers."""
    if not (names := names_with_values(chain, "if")):
        return []
    name = chain.one(names)
    return [Line(f"df = df.assign(m=(df[{name!r}] / 4).where(df[{name!r}] > 2, 0))",
                 by_function(chain, "m", name, "{0} / 4 if {0} > 2 else 0", "float64"))]


def parsed(chain: Chain) -> list[Line]:
    if not (names := names_with_values(chain, "iM")):
        return []
    name = chain.one(names)
    text = f"df[{name!r}].astype(str)" if name in chain.names("i") else f"df[{name!r}].dt.strftime('%Y-%m-%d %H:%M')"
    call = "to_numeric({})" if name in chain.names("i") else "to_datetime({}).astype('M8[ns]')"
    return [both(f"df.assign({name}=lib.{call.format(text)})")]


def time_field(chain: Chain) -> list[Line]:
    names = chain.names("M")
    use, field = chain.one(["df.assign(n={})", "df[{} % 2 == 0]"]), chain.one(["year", "day", "hour"])
    return [both(use.format(f"df[{chain.one(names)!r}].dt.{field}"))] if names else []


def chain_step(chain: Chain) -> list[Line]:
    source = chain.one(chains.STEPS)(chain)
    return [both(source)] if source else []


STEPS: list[Callable[[Chain], list[Line]]] = [*[chain_step] * 13, *[lists, time_field] * 3, fractions, parsed, parsed]


def next_lines(chain: Chain) -> list[Line]:
    """Draws a step and runs it in pandas. There are no lines if pandas refuses it."""
    lines, tables = chain.one(STEPS)(chain), dict(chain.plain)
    try:
        for line in lines:
            tables["df"] = chains.evaluate(line.plain.removeprefix("df = "), tables, pd)
    except Exception:
        return []
    made = tables["df"]
    if len(made) > MOST_ROWS or not len(made.columns) or PANDAS < (3, 0) and not chains.is_plain(made):
        return []
    chain.plain = tables
    return lines


# Programs

def with_looks(chain: Chain, lines: list[Line]) -> list[Line]:
    if chain.random.random() < 0.6:  # a look may settle a guess, and so hide a fault
        return lines
    return [one for line in lines for one in (line, Line("", chain.one(LOOKS)))]


def final_use(chain: Chain) -> Line:
    some = f"df[{chain.some(list(chain.plain['df'].columns), 2)}]"
    common = [Line("df", "df.compute()"), Line(some, f"{some}.compute()"), Line("len(df)", "len(df)")]
    rare = [Line(some, f"{some}.persist().compute()"), Line(f"{some}.reset_index(drop=True)", f"written({some})")]
    return chain.one(common * 4 + rare)


def partitioned(chain: Chain, name: str) -> Line:
    source = f"{name} = from_pandas({name}, {chain.one([1, 2, 2, 2, 2, 3, 3, 4])})"
    return Line(source, source)


def draw_chain(chain: Chain) -> Program:
    tables, has_offset = dict(chain.plain), chain.random.random() < 0.4
    lines = [with_offset(chain) if has_offset else identity(chain)] if chain.random.random() < 0.9 else []
    for _ in range(chain.one([1, 1, 2, 2, 2, 3, 3, 5])):
        lines += next_lines(chain) if chain.names() else []
        lines += [identity(chain)] if chain.random.random() < 0.1 else []
    if not any("other" in line.plain for line in lines):
        del tables["other"]
    lines = [*(partitioned(chain, name) for name in tables), *with_looks(chain, lines)]
    return Program(tables, lines, final_use(chain), chain.has_unlike_meta, has_offset and chain.random.random() < 0.4)


def draw_call(chain: Chain) -> Program | None:
    call, kinds, data, _ = any_types.draw(int(chain.random.integers(2**31)))
    if any_types.is_meant_otherwise(call, kinds) or "no objects" in kinds:  # a column without any value is a string column
        return None
    try:
        any_types.answer(call, data, pd)
    except Exception:
        return None
    chain.plain = {"df": data}
    lines = [partitioned(chain, "df"), *with_looks(chain, [same_partitions(chain)]), both(call)]
    return Program(chain.plain, lines, Line("df", "computed(df)"), chain.has_unlike_meta)


def draw(seed: int) -> Program:
    chain = Chain(seed)
    return PANDAS >= (3, 0) and chain.random.random() < 0.25 and draw_call(chain) or draw_chain(chain)
