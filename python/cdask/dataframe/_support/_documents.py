"""Docstrings of methods that have their parameters in common."""
from __future__ import annotations

import inspect
import types
from collections.abc import Callable

PARAMETERS = {
    "self": "",
    "axis": '{0, 1, "index", "columns"}\n    0 gives one result per column, and 1 one result per row.',
    "skipna": "bool\n    Whether to skip missing values. If False, any missing value makes the result missing.",
    "numeric_only": "bool\n    Whether to use only the numeric columns.",
    "min_count": "int\n    The minimum number of non-missing values. With fewer, the result is missing.",
    "ddof": "int\n    Delta degrees of freedom: the divisor is n - `ddof`.",
    "dropna": "bool\n    Whether to exclude missing values.",
    "bias": "bool\n    If False, corrects for sample bias, as pandas does. ``axis=1`` always corrects for it.",
    "nan_policy": '{"propagate", "omit"}\n    Ignored: missing values are skipped.',
    "fisher": "bool\n    Whether to return the excess kurtosis, which subtracts 3 so that a normal distribution gives 0.",
    "split_every": "\n    Ignored.",
    "split_out": "\n    Ignored: the result has one partition.",
    "method": "\n    Ignored: the result is exact.",
    "kwargs": "\n    Options that NumPy functions pass. Only their default values are accepted.",
}


def documented(method: Callable, name: str, summary: str, follows: str, returns: str, raises: dict[str, str],
               **parameters: str) -> Callable:
    """A copy of `method` under the name `name`, with a docstring. `parameters` describes those that PARAMETERS lacks."""
    made = types.FunctionType(method.__code__, method.__globals__, name, method.__defaults__, method.__closure__)
    made.__kwdefaults__, made.__annotations__ = method.__kwdefaults__, method.__annotations__
    known = {**PARAMETERS, **parameters}
    lines = [summary, "", f"Follows :meth:`pandas.{follows}`.", "", "Parameters", "----------"]
    for parameter in list(inspect.signature(method).parameters.values())[1:]:
        stars = "**" if parameter.kind is parameter.VAR_KEYWORD else "*" if parameter.kind is parameter.VAR_POSITIONAL else ""
        kind, _, text = known[parameter.name].partition("\n")
        lines += [f"{stars}{parameter.name} : {kind}" if kind else f"{stars}{parameter.name}", *text.split("\n")]
    lines += ["", "Returns", "-------", returns]
    if raises:
        lines += ["", "Raises", "------", *(line for error, why in raises.items() for line in (error, f"    {why}"))]
    made.__doc__ = "\n".join(lines)
    return made
