"""A DataFrame or Series whose expression is built when an operation first needs it.

Until then a draft with the same columns answers `dtypes`, `repr()` and the like. _user_meta.py says why.
"""
from __future__ import annotations

import copy
import functools
from collections.abc import Callable
from typing import Any

OF_DRAFT = frozenset(("columns", "divisions", "dtype", "dtypes", "explain", "known_divisions", "name", "ndim", "npartitions",
                      "visualize", "_meta", "_meta_nonempty", "_names", "_repr_html_"))
# Operations that compute nothing when they are built, and whose values do not depend on the index.
REDUCTIONS = frozenset(("count", "max", "mean", "min", "std", "sum", "var"))
OPERATORS = "add radd sub rsub mul rmul truediv rtruediv and or invert neg eq ne lt le gt ge".split()


class Plan:
    """`resolve()` builds the expression for any use, `resolve_for(options)` one for a single call of compute().
    `has_values`: the draft lacks only the index. Plans with the same `origin` come from the same calls of the function."""

    def __init__(self, draft: Any, resolve: Callable[[], Any], resolve_for: Callable[[dict[str, Any]], Any],
                 has_values: bool = False, origin: Plan | None = None) -> None:
        self.draft, self.resolve, self.resolve_for = draft, functools.cache(resolve), resolve_for
        self.has_values, self.origin = has_values, origin

    @property
    def root(self) -> Plan:
        return self.origin or self

    @property
    def is_resolved(self) -> bool:
        return bool(self.root.resolve.cache_info().currsize)

    def expression_for(self, options: dict[str, Any]) -> Any:
        return self.resolve() if self.is_resolved else self.resolve_for(options)

    def compute(self, **options: Any) -> Any:
        return self.expression_for(options).compute(**options)

    def then(self, step: Callable[[Any], Any]) -> Any:
        """step() of the result, still pending."""
        return pending(Plan(step(self.draft), lambda: step(self.resolve()), lambda options: step(self.expression_for(options)),
                            self.has_values, self.root))

    def call(self, name: str, *args: Any, **kwargs: Any) -> Any:
        """The method `name` of the result. It stays pending if the arguments are scalars, column names, or pending rows of the
        same origin."""
        def step(rows: Any, expression_of: Callable[[Plan], Any]) -> Any:
            def real(one: Any) -> Any:
                return expression_of(plans[id(one)]) if id(one) in plans else one
            return getattr(rows, name)(*map(real, args), **{key: real(one) for key, one in kwargs.items()})

        def resolve() -> Any:
            return step(self.resolve(), lambda plan: plan.resolve())

        given = (*args, *kwargs.values())
        plans = {id(one): plan_of(one) for one in given if issubclass(type(one), Pending)}
        is_plain = all(id(one) in plans or isinstance(one, (str, int, float)) for one in given) and all(
            plan.root is self.root for plan in plans.values())
        if self.is_resolved or not is_plain or "category" in self.draft._types():
            return resolve()
        try:
            draft = step(self.draft, lambda plan: plan.draft)
        except (TypeError, ValueError):  # the real types may be others
            return resolve()
        needs_no_index = self.has_values and name in REDUCTIONS and not args and "axis" not in kwargs
        return pending(Plan(draft, resolve, lambda _: draft if needs_no_index else resolve(), self.has_values, self.root))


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
        if (name in REDUCTIONS or name == "assign") and hasattr(kind, name):
            return functools.partial(plan.call, name)
        if name in OF_DRAFT or not hasattr(kind, name) and not is_column(plan.draft, name):
            return getattr(plan.draft, name)
        return getattr(resolved(self), name) if hasattr(kind, name) else self[name]

    def __getitem__(self, key: Any) -> Any:
        plan = plan_of(self)
        if is_column(plan.draft, key) or type(key) is list and all(is_column(plan.draft, one) for one in key):
            key = copy.copy(key)
            return plan.then(lambda rows: rows[key])
        is_mask = issubclass(type(key), Pending) and key.ndim == 1 and key.dtype.kind == "b"
        return plan.call("__getitem__", key) if is_mask else resolved(self)[key]

    def __repr__(self) -> str:
        return repr(plan_of(self).draft)

    def __copy__(self) -> Any:
        return copy.copy(resolved(self))


def operator_of(name: str) -> Callable:
    return lambda rows, *other: plan_of(rows).call(name, *other)


def is_column(rows: Any, name: Any) -> bool:
    return isinstance(name, str) and rows.ndim == 2 and name in rows._names()


def plan_of(rows: Any) -> Plan:
    return object.__getattribute__(rows, "_handle")


@functools.cache
def pending_class(kind: type) -> type:
    operators = {f"__{name}__": operator_of(f"__{name}__") for name in OPERATORS}
    return type(kind.__name__, (Pending, kind), {"__slots__": (), "_resolved_class": kind, "__module__": kind.__module__,
                                                 "__hash__": kind.__hash__, **operators})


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
