"""Recognizes functions that are called only for their effects. Real rows can tell nothing more of their results."""
from __future__ import annotations

import dis
import functools
import inspect
import itertools
from typing import Any

WRITERS = frozenset("to_csv to_excel to_feather to_hdf to_json to_orc to_parquet to_pickle".split())


def is_procedure(function: Any) -> bool:
    """Whether a function that has returned None for dummy rows does so for all rows. False if its code does not show that."""
    function = unwrapped(function)
    if not inspect.isfunction(function) or function.__code__.co_name != "<lambda>":
        return returns_only_none(function)
    steps = list(dis.get_instructions(function))
    if any(step.is_jump_target for step in steps):
        return False
    first = next((step for step in steps if step.opname.startswith("LOAD_")), steps[0])
    if first.opname.startswith("LOAD_FAST"):  # lambda group: group.to_csv(path)
        return not WRITERS.isdisjoint(function.__code__.co_names)
    if first.opname in ("LOAD_DEREF", "LOAD_GLOBAL"):  # lambda group: save(group, path)
        known = inspect.getclosurevars(function)
        called = {**known.builtins, **known.globals, **known.nonlocals}.get(first.argval)
        for step in itertools.takewhile(lambda step: step.opname in ("LOAD_ATTR", "LOAD_METHOD"), steps[steps.index(first) + 1:]):
            called = inspect.getattr_static(called, step.argval, None)
        return returns_only_none(unwrapped(called))
    return returns_only_none(function)


def unwrapped(function: Any) -> Any:
    """The function behind a partial, a method or a callable object. A decorator stays, since it may return something else."""
    while isinstance(function, functools.partial):
        function = function.func
    if inspect.ismethod(function):
        return function.__func__
    return type(function).__call__ if callable(function) and not inspect.isroutine(function) else function


def returns_only_none(function: Any) -> bool:
    if not inspect.isfunction(function):
        return function is print
    if inspect.isgeneratorfunction(function) or inspect.iscoroutinefunction(function):
        return False
    for before, step in itertools.pairwise(dis.get_instructions(function)):
        if step.opname == "RETURN_CONST" and step.argval is not None:
            return False
        if step.opname == "RETURN_VALUE" and (step.is_jump_target or not loads_none(before)):
            return False
    return True


def loads_none(step: dis.Instruction) -> bool:
    return step.opname in ("LOAD_CONST", "LOAD_COMMON_CONSTANT") and step.argrepr == "None"
