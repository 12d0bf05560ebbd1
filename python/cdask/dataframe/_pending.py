"""A DataFrame or Series whose expression is built when an operation first needs it.

Until then a draft with the same columns answers `dtypes`, `repr()` and the like. _user_meta.py says why.
"""
from __future__ import annotations

import copy
import functools
from collections.abc import Callable
from typing import Any

OF_DRAFT = frozenset(("columns", "divisions", "dtype", "dtypes", "explain", "known_divisions", "name", "ndim", "npartitions",
                      "visualize", "_names", "_repr_html_"))


class Plan:
    """`resolve()` builds the expression for any use, `resolve_for(options)` one for a single call of compute()."""

    def __init__(self, draft: Any, resolve: Callable[[], Any], resolve_for: Callable[[dict[str, Any]], Any]) -> None:
        self.draft, self.resolve, self.resolve_for = draft, functools.cache(resolve), resolve_for

    def expression_for(self, options: dict[str, Any]) -> Any:
        return self.resolve() if self.resolve.cache_info().currsize else self.resolve_for(options)

    def compute(self, **options: Any) -> Any:
        return self.expression_for(options).compute(**options)

    def then(self, step: Callable[[Any], Any]) -> Any:
        """step() of the result, still pending."""
        return pending(Plan(step(self.draft), lambda: step(self.resolve()), lambda options: step(self.expression_for(options))))


class Pending:
    """The first base class of a pending object, whose `_handle` is a Plan. Resolving gives it the `_resolved_class`."""

    __slots__ = ()
    _resolved_class: Any

    def __new__(cls, frame: Any) -> Any:
        return cls._resolved_class(frame)  # for type(rows)(frame)

    def __getattribute__(self, name: str) -> Any:
        plan, kind = plan_of(self), type(self)._resolved_class
        if name == "__class__":
            return kind
        if name == "compute":
            return plan.compute
        if name in OF_DRAFT or not hasattr(kind, name) and not is_column(plan.draft, name):
            return getattr(plan.draft, name)
        return getattr(resolved(self), name) if hasattr(kind, name) else self[name]

    def __getitem__(self, key: Any) -> Any:
        plan = plan_of(self)
        return plan.then(lambda rows: rows[key]) if is_column(plan.draft, key) else resolved(self)[key]

    def __repr__(self) -> str:
        return repr(plan_of(self).draft)

    def __copy__(self) -> Any:
        return copy.copy(resolved(self))


def is_column(rows: Any, name: Any) -> bool:
    return isinstance(name, str) and rows.ndim == 2 and name in rows._names()


def plan_of(rows: Any) -> Plan:
    return object.__getattribute__(rows, "_handle")


@functools.cache
def pending_class(kind: type) -> type:
    return type(kind.__name__, (Pending, kind), {"__slots__": (), "_resolved_class": kind, "__module__": kind.__module__})


def pending(plan: Plan) -> Any:
    kind: Any = type(plan.draft)
    made: Any = object.__new__(pending_class(kind))
    object.__setattr__(made, "_handle", plan)
    return made


def resolved(rows: Any) -> Any:
    """Turns a pending object into its result, in place."""
    made = plan_of(rows).resolve()
    if type(made) is not type(rows)._resolved_class:
        raise TypeError(f"the function gave a {type(made).__name__}, and meta describes a {type(rows).__name__}: pass a meta "
                        "like the result, (name, dtype) for a Series or {name: dtype, ...} for a DataFrame")
    for kind in type(made).__mro__:
        for name in getattr(kind, "__slots__", ()):
            if name != "__weakref__" and hasattr(made, name):
                object.__setattr__(rows, name, getattr(made, name))
    object.__setattr__(rows, "__class__", type(made))
    return rows
