"""Recognizes a function whose pickle cannot have changed, so that submit() in a loop pickles it once.

Functions of a script or notebook are pickled by value, which takes longer than all else that a client does for a task.
"""
from __future__ import annotations

import functools
import operator
import sys
import types
from collections.abc import Callable
from typing import Any

import cloudpickle

from .._support._forked import is_forked
from ._pickling import PART

IMMUTABLE = frozenset((int, float, complex, str, bytes, bool, type(None)))
OF_MODULE = ("__package__", "__name__", "__path__", "__file__")  # the globals that every function takes along
KEPT_MAX, ITEMS_MAX = 256, 200
MARK, PLACE = object(), object()  # PLACE: the number of a function that was met before follows

_kept: dict[types.CodeType, tuple[int, list[Any], bytes]] = {}  # the number of modules, the function's state, its pickle


@functools.lru_cache(KEPT_MAX)
def names_in(code: types.CodeType) -> tuple[str, ...]:
    """The globals that it may use are among them."""
    inner = (name for one in code.co_consts if type(one) is types.CodeType for name in names_in(one))
    return tuple(dict.fromkeys((*OF_MODULE, *code.co_names, *inner)))


def is_imported(thing: Any) -> bool:
    """Whether a pickle has only its name."""
    is_module = type(thing) is types.ModuleType
    name = thing.__name__ if is_module else getattr(thing, "__module__", None)
    if type(name) is not str or name == "__main__" or (module := sys.modules.get(name)) is None:
        return False
    if any(f"{name}.".startswith(f"{one}.") for one in cloudpickle.list_registry_pickle_by_value()):
        return False
    path = () if is_module else thing.__qualname__.split(".")
    found: Any = module
    for part in path:
        found = getattr(found, part, None)
    return found is thing


def parts_of(function: Any) -> list[Any]:
    """What its pickle is made of. A mark ends each collection, and stands for a name that is no global."""
    found = function.__globals__.get
    parts = [function.__name__, function.__qualname__, function.__module__, function.__doc__, *(function.__defaults__ or ()),
             MARK, *[found(name, MARK) for name in names_in(function.__code__)],
             *[cell.cell_contents for cell in function.__closure__ or ()]]
    for named in (function.__kwdefaults__ or {}, function.__annotations__, function.__dict__):
        parts += *named, *named.values(), MARK
    return parts


def state_of(function: Any) -> list[Any] | None:
    """The same with that of the functions that it calls. None: something in it can change while it stays the same object."""
    state: list[Any] = []
    functions, waiting = [function], [function.__code__, *parts_of(function)]
    while waiting:
        kind = type(one := waiting.pop())
        if kind in IMMUTABLE or kind is types.CodeType or one is MARK:
            state.append(one)
        elif kind is tuple:
            state.append(one)
            waiting += one
        elif kind is types.FunctionType and one in functions:
            state += PLACE, functions.index(one)
        elif isinstance(one, (type, types.ModuleType, types.FunctionType, types.BuiltinFunctionType)) and is_imported(one):
            state.append(one)
        elif kind is types.FunctionType and one.__globals__ is function.__globals__ and not one.__closure__:
            functions.append(one)
            waiting += one.__code__, *parts_of(one)
        else:
            return None
        if len(state) > ITEMS_MAX or kind in (str, bytes) and len(one) > PART:  # it would be kept alive
            return None
    return state


def remembered(function: Any, pickled: Callable[[], tuple[Any, ...]]) -> tuple[Any, ...]:
    """pickled(), or what that has returned for a function in the same state. Its pickle also names the imported submodules."""
    try:
        is_by_value = type(function) is types.FunctionType and not is_imported(function) and not is_forked()
        state = state_of(function) if is_by_value else None
    except Exception:  # an empty cell, or an annotation that cannot be evaluated
        state = None
    if state is None:
        return pickled()
    nmodules, before, data = _kept.get(function.__code__, (0, [], b""))
    if nmodules == len(sys.modules) and len(before) == len(state) and all(map(operator.is_, before, state)):
        return (data,)
    parts = pickled()
    if len(_kept) >= KEPT_MAX:
        _kept.clear()
    if type(parts[0]) is bytes:  # so it is small
        _kept[function.__code__] = len(sys.modules), state, parts[0]
    return parts
