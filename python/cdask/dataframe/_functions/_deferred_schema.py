"""Lazy objects whose schema depends on the results of a user's function, so that their expression is built when it is needed.

Until then a draft with the same columns answers `dtypes`, `repr()` and the like, and the operations of _deferrable.py are
recorded. _user_meta.py says why.
"""
from __future__ import annotations

import copy
import dataclasses
import functools
from collections.abc import Callable
from typing import Any

from ... import _compute
from ..._computing import _collections, _replay
from ._deferrable import METHODS, OPERATORS, drops_index, is_deferrable, is_selection, writes_no_index

OF_DRAFT = frozenset(("columns", "divisions", "dtype", "dtypes", "known_divisions", "name", "ndim", "npartitions",
                      "visualize", "_has_effects", "_meta", "_meta_nonempty", "_names", "_repr_html_"))
# Methods that compute all partitions at once.
WRITERS = frozenset(("to_csv", "to_feather", "to_json", "to_orc", "to_parquet"))
DEPTH_MAX = 50  # of recorded operations, which are replayed by recursion

Options = dict[str, Any]


@dataclasses.dataclass(eq=False)
class Calls:
    """The calls of the function, and the ways to an expression of their results. `from_first(options)` takes the types from the
    first partitions, `from_all(options)` from all. With options of compute(), the expression serves one computation; with None,
    any. `has_values`: drafts lack only the index."""

    from_first: Callable[[Options | None], Any]
    from_all: Callable[[Options], Any]
    has_values: bool
    expressions: dict[Plan, Any] = dataclasses.field(default_factory=dict)  # for any computation

    def join(self, lazies: list[Any], options: Options, is_alone: bool) -> list[Any]:
        """Expressions for one computation. Another one before it must not repeat work that others than `lazies` need."""
        plans = list(map(plan_of, lazies))
        if self.has_values and not self.expressions and not any(plan.has_index for plan in plans):
            return [plan.draft for plan in plans]
        return self.expressions_for(plans, options, is_alone and any(plan.is_selection for plan in plans))

    def expressions_for(self, plans: list[Plan], options: Options, wants_all: bool) -> list[Any]:
        if self.expressions:
            return [plan.resolve() for plan in plans]
        built: dict[Plan, Any] = {}
        return [plan.build(built, lambda: (self.from_all if wants_all else self.from_first)(options)) for plan in plans]


@dataclasses.dataclass(eq=False)
class Plan:
    """The results of `calls`, or the method `name` of `args[0]`, which is a plan, as other arguments may be."""

    calls: Calls
    draft: Any
    name: str = ""
    args: tuple = ()
    kwargs: dict[str, Any] = dataclasses.field(default_factory=dict)
    has_index: bool = True  # of the function's results
    is_selection: bool = True  # of their columns
    depth: int = 0
    resolved: Any = None  # the handle that has replaced it

    def build(self, built: dict[Plan, Any], results: Callable[[], Any]) -> Any:
        if self not in built:
            built[self] = called(self.name, self.args, self.kwargs, lambda plan: plan.build(built, results)) if self.name \
                else results()
        return built[self]

    def resolve(self) -> Any:
        return self.build(self.calls.expressions, lambda: self.calls.from_first(None))


def called(name: str, args: tuple, kwargs: dict[str, Any], expression_of: Callable[[Plan], Any]) -> Any:
    def real(one: Any) -> Any:
        return expression_of(one) if type(one) is Plan else one
    return getattr(real(args[0]), name)(*map(real, args[1:]), **{key: real(one) for key, one in kwargs.items()})


def recorded(name: str, args: tuple, kwargs: dict[str, Any]) -> Plan | None:
    """The plan of a call, in which plans stand for deferred objects. None: the call needs their expressions."""
    def draft_of(one: Any) -> Any:
        return one.draft if type(one) is Plan else one

    first, plans = args[0], [one for one in (*args, *kwargs.values()) if type(one) is Plan]
    depth = 1 + max(plan.depth for plan in plans)
    drafts = [plan.draft for plan in plans]
    if first.calls.expressions or depth > DEPTH_MAX or any(plan.calls is not first.calls for plan in plans) or not is_deferrable(
            name, tuple(map(draft_of, args)), {key: draft_of(one) for key, one in kwargs.items()}, drafts):
        return None
    try:
        draft = called(name, args, kwargs, draft_of)
    except (TypeError, ValueError):  # the real types may be others
        return None
    has_index = any(plan.has_index for plan in plans) and not drops_index(name)
    args, kwargs = copy.deepcopy((args, kwargs), {id(plan): plan for plan in plans})  # lists may change before the replay
    return Plan(first.calls, draft, name, args, kwargs, has_index,
                first.is_selection and name == "__getitem__" and len(plans) == 1, depth)


def call(rows: Any, name: str, /, *args: Any, **kwargs: Any) -> Any:
    """A method of a deferred object, whose result is deferred if that is possible."""
    if any(callable(one) and not isinstance(one, type) for one in (*args, *kwargs.values())):
        return getattr(resolved(rows), name)(*args, **kwargs)  # which calls them before it is recorded
    return planned_call(rows, name, *args, **kwargs)


@_replay.recorded
def planned_call(rows: Any, name: str, /, *args: Any, **kwargs: Any) -> Any:
    def planned(one: Any) -> Any:
        return plan_of(one) if is_deferred(one) else one

    plan = recorded(name, tuple(map(planned, (rows, *args))), {key: planned(one) for key, one in kwargs.items()}) \
        if is_deferred(rows) else None
    return getattr(resolved(rows), name)(*args, **kwargs) if plan is None else deferred(plan)


@_replay.recorded
def write(rows: Any, name: str, /, *args: Any, **kwargs: Any) -> Any:
    """One of WRITERS."""
    if not is_deferred(rows) or len(args) > 1 or not kwargs.get("compute", True):
        return getattr(resolved(rows), name)(*args, **kwargs)
    plan = plan_of(rows)
    if plan.calls.has_values and not plan.calls.expressions and (not plan.has_index or writes_no_index(name, kwargs)):
        return getattr(plan.draft, name)(*args, **kwargs)
    options = {key: kwargs[key] for key in ("scheduler", "num_workers") if key in kwargs} | (kwargs.get("compute_kwargs") or {})
    return getattr(plan.calls.expressions_for([plan], options, False)[0], name)(*args, **kwargs)


class Deferred:
    """The first base class of a deferred object, whose `_handle` is a Plan. Resolving gives it the `_resolved_class`."""

    __slots__ = ()
    _resolved_class: Any

    def __new__(cls, *args: Any, **kwargs: Any) -> Any:
        return cls._resolved_class(*args, **kwargs)  # for type(rows)(frame)

    def __getattribute__(self, name: str) -> Any:
        plan, kind = plan_of(self), type(self)._resolved_class
        if name == "__class__":
            return kind
        if name == "__narwhals_lazyframe__":  # it only wraps the object
            return object.__getattribute__(self, name)
        if name == "_whole":
            return plan.calls
        if not hasattr(kind, name):
            return self[name] if is_selection(plan.draft, name) else getattr(plan.draft, name)  # type: ignore[index]
        if name == "compute":
            return lambda **options: _compute.compute([self], **options)[0]
        if name == "explain":  # a draft is not run
            return lambda **options: (resolved(self).explain(**options) if options.get("analyze") else
                                      _collections.with_notes(plan.draft.explain(**options), [self]))
        if name in METHODS or name in WRITERS:
            return functools.update_wrapper(functools.partial(write if name in WRITERS else call, self, name),
                                            getattr(plan.draft, name))
        return getattr(plan.draft if name in OF_DRAFT else resolved(self), name)

    def __repr__(self) -> str:
        return repr(plan_of(self).draft)

    def __copy__(self) -> Any:
        return copy.copy(resolved(self))


@_replay.recorded
def length(rows: Any) -> int:
    if not is_deferred(rows):
        return len(rows)
    plan = plan_of(rows)
    return len(plan.draft if plan.calls.has_values and not plan.calls.expressions else resolved(rows))


def operator_of(name: str) -> Callable:
    return lambda rows, *other: call(rows, name, *other)


def is_deferred(thing: Any) -> bool:
    return issubclass(type(thing), Deferred)


def plan_of(rows: Any) -> Plan:
    return object.__getattribute__(rows, "_handle")


@functools.cache
def deferred_class(kind: type) -> type:
    special = {name: operator_of(name) for name in OPERATORS} | {"__len__": length}
    return type(kind.__name__, (Deferred, kind), {
        "__slots__": (), "_resolved_class": kind, "__module__": kind.__module__, "__hash__": kind.__hash__,
        **{name: method for name, method in special.items() if name in dir(kind)}})


def deferred(plan: Plan) -> Any:
    kind: Any = type(plan.draft)
    made: Any = object.__new__(deferred_class(kind))
    object.__setattr__(made, "_handle", plan)
    return made


@functools.partial(_replay.recorded, is_identity=True)
def resolved(rows: Any) -> Any:
    """Turns a deferred object into its result, in place. If `meta` describes the wrong class, only returns the result."""
    if not is_deferred(rows):
        return rows
    made = plan_of(rows).resolve()
    if type(made) is not type(rows)._resolved_class:
        return made
    plan_of(rows).resolved = made._handle
    for kind in type(made).__mro__:
        for name in getattr(kind, "__slots__", ()):
            if name != "__weakref__" and hasattr(made, name):
                object.__setattr__(rows, name, getattr(made, name))
    object.__setattr__(rows, "__class__", type(made))
    return rows
