"""Functions that look rows of their group up. A group has rows of several partitions, whose row numbers may be equal."""
from __future__ import annotations

import functools
import types
from collections.abc import Iterable
from typing import Any

from .._calls import _row_ids

FINDING = frozenset(("idxmax", "idxmin"))
LOOKING_UP = frozenset(("at", "drop", "loc", "reindex", "xs"))


def names_in(thing: Any) -> set[str]:
    """The attributes and globals that functions mention. Wrappers have theirs as `func`."""
    if isinstance(thing, types.CodeType):
        return {*thing.co_names, *names_in(thing.co_consts)}
    if isinstance(thing, (dict, list, tuple)):
        items: Iterable[Any] = thing.values() if isinstance(thing, dict) else thing
        return functools.reduce(set.union, map(names_in, items), set())
    if isinstance(thing, functools.partial):
        return names_in(thing.func)
    if isinstance(thing, (types.FunctionType, types.MethodType)):
        return names_in(getattr(thing, "__code__", None))
    return names_in(vars(thing).get("func")) if callable(thing) and hasattr(thing, "__dict__") else set()


def warn_of_lookups(rows: Any, method: str, args: tuple, options: dict[str, Any]) -> None:
    """Judges by the names in the code, since nothing else tells what a function does with the index."""
    if not _row_ids.restart(index := _row_ids.index_if_lazy(rows)):
        return
    names = names_in([args[:1], options.get("func")])
    if names & FINDING or "index" in names and names & LOOKING_UP:
        _row_ids.warn_if_restart(f"the function of groupby().{method}()", index)
