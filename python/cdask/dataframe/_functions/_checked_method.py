"""pandas' arithmetic on integers with nulls. A partition without a null has integers, which pandas would wrap around."""
from __future__ import annotations

import ast
import contextlib
import functools
import re
from collections.abc import Callable, Sequence
from typing import Any

import numpy as np
import pandas as pd

from ... import _tasks
from .._calls._gaps import places_with_gaps
from .._support._exact_results import EXACT_IN_FLOAT
from ._methods import Method


def with_floats(operand: Any, places: dict[int, bool]) -> Any:
    if not places:
        return operand
    if operand.ndim == 1:
        return operand.astype("float64")
    floats = operand.copy(deep=False)
    for i in places:
        floats.isetitem(i, operand.iloc[:, i].astype("float64"))
    return floats


def check(name: str, made: Any, estimates: Any, places: list[dict[int, bool]]) -> None:
    """Fails where an integer result is far from that in floats. It only warns unless a column is known to have
    nulls. `places` has the places_with_gaps() of each operand."""
    for (_, column), (_, estimate) in zip(pd.DataFrame(made).items(), pd.DataFrame(estimates).items(), strict=True):
        if column.dtype.kind in "iu" and ((column - estimate).abs() > 2.0**(8 * column.dtype.itemsize - 2)).any():
            message = (f"a result of {name}() has wrapped around in {column.dtype}, and pandas has floats here "
                       'if values can be missing: convert the column with astype("float64")')
            if any(any(one.values()) for one in places):
                raise OverflowError(message)
            from ...distributed.said import warn
            warn(message)


def checked(name: str, function: Callable[..., Any], operands: tuple[Any, ...], places: list[dict[int, bool]]) -> Any:
    """function(*operands), whose integers go through check()."""
    made = function(*operands)
    if any(of.kind in "iu" for of in pd.DataFrame(made).dtypes):
        with contextlib.suppress(TypeError):  # strings and decimals do not combine with floats
            check(name, made, function(*map(with_floats, operands, places)), places)
    return made


class CheckedMethod(Method):
    """A method whose results go through check()."""

    def __init__(self, name: str, places: list[dict[int, bool]]) -> None:
        super().__init__(None, name)
        self.places = places

    def __call__(self, thing: Any, *args: Any, **kwargs: Any) -> Any:
        return checked(self.__name__, functools.partial(super().__call__, **kwargs), (thing, *args), self.places)


class CheckedOperator:
    """The same for an operator of a dataframe."""

    def __init__(self, operation: Callable[..., Any], places: list[dict[int, bool]]) -> None:
        self.operation, self.places, self.__name__ = operation, places, operation.__name__

    def __call__(self, *operands: Any) -> Any:
        return checked(self.__name__, self.operation, operands, self.places)


def greatest_integer(thing: Any, kinds: str) -> int:
    """The greatest magnitude among the values of these dtype kinds in a pandas or NumPy object; else 0."""
    if isinstance(thing, pd.DataFrame):
        places = [i for i, of in enumerate(thing.dtypes) if of.kind in kinds]
        return max((greatest_integer(thing.iloc[:, i], kinds) for i in places), default=0)
    if not isinstance(thing, (pd.Series, pd.Index, np.ndarray, np.generic)) or thing.dtype.kind not in kinds:
        return 0
    values = thing.dropna() if isinstance(thing, (pd.Series, pd.Index)) and thing.hasnans else thing
    if thing.dtype.kind in "mM":
        values = pd.Series(values).astype("int64")
    values = np.asarray(values, "uint64" if thing.dtype.kind == "u" else "int64")
    return max(int(values.max(initial=0)), -int(values.min(initial=0)))


def watched_kinds(*lazies: Any) -> str:
    """The dtype kinds that arithmetic gives for their integers with known gaps. Hashes are uint64, and rarely come from such."""
    kinds = {types[i].kind for one in lazies if (places := places_with_gaps(one)) and (types := one._types())
             for i, is_known in places.items() if is_known}
    return "iu" if "u" in kinds else "".join(kinds)


def warn_of_wrapping(name: str, kinds: str, made: Any, parts: Sequence[Any]) -> None:
    """For what a user's function made of integers where pandas has floats. It may have effects, so it cannot run again with
    floats. But nearly all values that have wrapped around lie beyond 2**53. Those are suspect, unless it got similar ones."""
    if not kinds or (greatest := greatest_integer(made, kinds)) <= EXACT_IN_FLOAT:
        return
    levels = [one.index.get_level_values(i) for one in parts if isinstance(one, (pd.DataFrame, pd.Series))
              for i in range(one.index.nlevels)]
    if all(greatest > 2 * greatest_integer(one, "iumM") for one in (*parts, *levels)):
        from ...distributed.said import warn
        warn(f"{name}() returned integers beyond 2**53, which may have wrapped around. It gets integers for a column with "
             'missing values, where pandas has floats: convert the column with astype("float64"), or with astype("Int64") to '
             "keep integers")


class Watched:
    """Runs a call, whose result goes through warn_of_wrapping()."""

    def __init__(self, call: _tasks.Call, name: str, kinds: str) -> None:
        self.call, self.name, self.kinds = call, name, kinds

    def __call__(self, *parts: Any) -> Any:
        made = self.call.run(list(parts))
        warn_of_wrapping(self.name, self.kinds, made, parts)
        return made


def watched(call: _tasks.Call, name: str, lazies: list[Any], nslots: int) -> _tasks.Call:
    kinds = watched_kinds(*lazies)
    return _tasks.Call(Watched(call, name, kinds), tuple(map(_tasks.Slot, range(nslots))), {}, True) if kinds else call


def terms_of(line: str) -> list[str]:
    """The sums, differences, products and powers in a line of eval()."""
    source = line.strip().encode()
    try:
        tree = ast.parse(re.sub(rb"`[^`]*`|@", lambda found: b"_" * len(found[0]), source))
    except SyntaxError:  # which pandas reports
        return []
    return [source[node.col_offset:node.end_col_offset].decode() for node in ast.walk(tree)
            if isinstance(node, ast.BinOp) and isinstance(node.op, (ast.Add, ast.Sub, ast.Mult, ast.Pow))]


class CheckedExpression(Method):
    """eval() or query(), which checks each arithmetic term as CheckedMethod does. A comparison would hide that one wrapped."""

    def __init__(self, name: str, places: dict[int, bool]) -> None:
        super().__init__(None, name)
        self.check = CheckedMethod("eval", [places, {}])

    def __call__(self, thing: Any, expr: str, **kwargs: Any) -> Any:
        lines = expr.strip().splitlines()
        for i, line in enumerate(lines):
            for term in terms_of(line):
                program = "\n".join([*lines[:i], f"_term = {term}"])
                if not re.search(r"@[\w.]+\s*\(", program):  # a user's function runs only once
                    with contextlib.suppress(TypeError):  # floats have no bit operations
                        self.check(thing, program, **kwargs)
        return super().__call__(thing, expr, **kwargs)
