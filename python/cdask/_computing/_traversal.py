"""Finds the lazy objects inside lists, dicts, dataclasses and other containers."""
from __future__ import annotations

import collections
import dataclasses
from collections.abc import Callable
from typing import Any

from .._binding._lifetime import Lazy
from .._calls import SEQUENCES, Apply, Slot, Slots
from .._on_dask._dask_protocol import is_dask_collection
from .._support._clients import is_dask_future

PLAIN = {int, float, str, bytes, bool, type(None)}
CONTAINERS = (dict, list, tuple, set, frozenset)


def is_collection(thing: Any) -> bool:
    return isinstance(thing, Lazy)


def is_lazy(thing: Any) -> bool:
    """Whether `thing` is lazy. Futures and Dask's collections count, because as arguments they stand for their results."""
    return hasattr(type(thing), "_as_lazy") or is_dask_collection(thing) or is_dask_future(thing)


def collect(thing: Any, lazies: list[Any], is_wanted: Callable[[Any], bool] = is_lazy) -> Any:
    """`thing`, with slots in place of everything lazy in it (or all that is wanted), which is appended to `lazies`."""
    kind: Any = type(thing)
    if kind in PLAIN:
        return thing
    if kind in SEQUENCES and PLAIN.issuperset(map(type, thing)):
        return thing
    if is_wanted(thing):
        lazies.append(thing)
        return Slot(len(lazies) - 1)
    count = len(lazies)
    if kind is list and all(map(is_wanted, thing)):
        lazies += thing
        return Slots(count, len(lazies))
    if kind in SEQUENCES:
        made = kind([collect(one, lazies, is_wanted) for one in thing])
    elif kind is dict:
        made = {collect(key, lazies, is_wanted): collect(one, lazies, is_wanted) for key, one in thing.items()}
    elif kind is slice:
        made = Apply(slice, collect((thing.start, thing.stop, thing.step), lazies, is_wanted))
    elif isinstance(thing, tuple) and hasattr(kind, "_fields"):
        made = Apply(kind, collect(tuple(thing), lazies, is_wanted))
    elif dataclasses.is_dataclass(kind):
        fields = {field.name: getattr(thing, field.name) for field in dataclasses.fields(kind)
                  if hasattr(thing, field.name)}
        made = Apply(_dataclass, (kind, collect(fields, lazies, is_wanted)))
    elif kind is collections.OrderedDict:
        made = Apply(kind, (collect(list(thing.items()), lazies, is_wanted),))
    elif isinstance(thing, CONTAINERS):  # a subclass, which may not be made of its elements
        plain = next(one for one in CONTAINERS if isinstance(thing, one))
        made = collect(plain(thing), lazies, is_wanted)
    return thing if len(lazies) == count else made


def _dataclass(kind: type, fields: dict[str, Any]) -> Any:
    return kind(**fields)


_dataclass.__module__ = "cdask.delayed"  # where the workers of every release find it
