"""The row that apply(axis=1) passes to a function, and which of its fields the function can read."""
from __future__ import annotations

import dataclasses
import functools
import operator
import types
from collections.abc import Callable, Sequence
from typing import Any

import pandas as pd

from ._bytecode import IS_KNOWN_PYTHON, Instruction, instructions_of
from ._snapshot import DEPTH_MAX, variable
from ._values import Scope, Symbol, Untranslatable, Value, constant, restricted, rule

LOADS = ("const", "local", "global", "free")
REFLECTION = frozenset(("locals", "vars", "eval", "exec", "_getframe", "currentframe", "f_locals", "stack", "breakpoint"))


@dataclasses.dataclass(eq=False)
class Row(Symbol):
    noun = "a row"
    labels: Sequence[Any]
    value_of: Callable[[Any], Value]
    read: dict[Any, Value] = dataclasses.field(default_factory=dict)


def is_field(name: str, labels: Sequence[Any]) -> bool:
    """Whether `row.name` is that column."""
    return name in labels and not hasattr(pd.Series, name) and not hasattr(dict, name)


def is_label(key: Any, labels: Sequence[Any]) -> bool:
    return type(key) in (str, int) and any(type(one) is type(key) and one == key for one in labels)


@rule(operator.getitem, Row)
def field(scope: Scope, row: Row, label: Any) -> Any:
    if not is_label(constant(label, str, int), row.labels):
        raise Untranslatable(f"{label!r}, which is no column")
    if label not in row.read:
        row.read[label] = row.value_of(label)
    return restricted(row.read[label], scope.where)


@rule("get", Row, (str, int))
def field_or_default(scope: Scope, row: Row, label: Any, default: Any = None) -> Any:
    return default if type(label) is str and label not in row.labels else field(scope, row, label)


@rule(".", Row)
def attribute(scope: Scope, row: Row, name: str) -> Any:
    if name != "get" and not is_field(name, row.labels):
        raise Untranslatable(f"the attribute {name} of a row")
    return None if name == "get" else field(scope, row, name)


def passed_on(function: Any, instructions: Sequence[Instruction], at: int) -> tuple[Any, int] | None:
    """The function that the variable loaded `at` is an argument of, and its position. None: it is no such plain call."""
    end = next(i for i in range(at, len(instructions)) if instructions[i].op not in LOADS)
    if instructions[end].op != "call" or (start := end - instructions[end].arg[0] - 1) < 0 or start >= at:
        return None
    targets = {one.arg for one in instructions if one.op in ("jump", "if", "unless", "next")}
    is_plain = all(one.op in LOADS for one in instructions[start:end]) and targets.isdisjoint(range(start + 1, end + 1))
    if not is_plain or instructions[start].op not in ("global", "free") or at >= end - len(instructions[end].arg[1]):
        return None
    return variable(function, instructions[start]), at - start - 1


def fields_of(function: Any, labels: Sequence[Any], position: int = 0, depth: int = 0) -> list[Any]:
    """The labels that a function reads of the row that is its argument `position`.
    Errors: Untranslatable, it may do anything else with the row."""
    if type(function) is functools.partial:
        return fields_of(function.func, labels, position + len(function.args), depth + 1)
    if not IS_KNOWN_PYTHON or type(function) is not types.FunctionType or depth > DEPTH_MAX:
        raise Untranslatable("no plain function")
    code = function.__code__
    if position >= code.co_argcount or code.co_varnames[position] in code.co_cellvars or not REFLECTION.isdisjoint(code.co_names):
        raise Untranslatable("a row that inner functions can see")
    name, instructions, found = code.co_varnames[position], instructions_of(code, code.co_firstlineno), []
    for i, one in enumerate(instructions):
        if one.op == "unknown" and one.arg.startswith("the instruction") and "FAST" in one.arg:
            raise Untranslatable(one.arg)
        if one.op != "local" or one.arg != name:
            continue
        after = instructions[i + 1]
        if after.op == "attribute" and is_field(after.arg, labels) or after.op == "const" and is_label(after.arg, labels) and (
                instructions[i + 2][:2] == ("apply", (operator.getitem, 2))):
            found.append(after.arg)
        elif call := passed_on(function, instructions, i):
            found += fields_of(call[0], labels, call[1], depth + 1)
        else:
            raise Untranslatable("a row that is used as a whole")
    return list(dict.fromkeys(found))
