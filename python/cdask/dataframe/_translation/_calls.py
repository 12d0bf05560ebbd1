"""Applies an operator, a function or a method to values, case by case."""
from __future__ import annotations

import dataclasses
import itertools
import operator
import types
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from ._bytecode import OPERATORS, dict_of, dict_with_keys, is_in, set_of
from ._conditions import ALWAYS, Condition, both
from ._values import (
    BOOLS,
    RULES,
    Case,
    Column,
    Scope,
    Symbol,
    Untranslatable,
    Value,
    is_nan,
    noun_of,
    restricted,
    rule_for,
    value_of,
    within,
)

CONTAINERS: tuple[type[Iterable[Any]], ...] = (tuple, list, set, frozenset, dict, type({}.keys()), type({}.values()))
CASES_MAX = 3  # of a value that is kept; more are compacted
NAMES: dict[Any, str] = {**{function: symbol for symbol, function in OPERATORS.items()}, is_in: "in", operator.is_: "is",
                         operator.truth: "the truth", slice: "a slice", dict_of: "a dict", dict_with_keys: "a dict",
                         set_of: "a set"}


@dataclasses.dataclass(eq=False)
class Method(Symbol):
    owner: Any
    name: str


def has_nan(thing: Any) -> bool:
    return any(map(has_nan, thing)) if isinstance(thing, CONTAINERS) else is_nan(thing)


def key_of(function: Any) -> tuple[Any, list[Any]]:
    """The key of its rules, and the object that it is bound to, if any."""
    if isinstance(function, Method):
        return function.name, [function.owner]
    if isinstance(function, types.MethodDescriptorType):
        return function.__name__, []
    owner = getattr(function, "__self__", None)
    is_bound = isinstance(function, types.BuiltinMethodType) and owner is not None and not isinstance(owner, types.ModuleType)
    return (function.__name__, [owner]) if is_bound else (function, [])


def folded(scope: Scope, function: Callable, things: list[Any], args: Sequence[Any], kwargs: dict[str, Any]) -> Any:
    """A call of constants. Containers find NaN by its identity, which only the real rows have."""
    reads_clock = getattr(function, "__name__", None) in ("Timestamp", "to_datetime")
    if reads_clock and any(isinstance(one, str) and one in ("now", "today") for one in things):
        raise Untranslatable("the current time")
    try:
        if sum(map(has_nan, things)) > 1 and any(isinstance(one, CONTAINERS) for one in things):
            raise LookupError
        return function(*args, **kwargs)
    except Exception:
        scope.doubt()
        return Value()


def describe(key: Any, things: Iterable[Any]) -> str:
    name = key.lstrip(".") if isinstance(key, str) else NAMES.get(key) or getattr(key, "__name__", "a call")
    return f"{name} of {', '.join(dict.fromkeys(map(noun_of, things)))}"


def apply_to_things(scope: Scope, function: Any, args: Sequence[Any], kwargs: dict[str, Any]) -> Any:
    key, owner = key_of(function)
    things = [*owner, *args, *kwargs.values()]
    if function is not operator.is_ and not any(isinstance(one, Symbol) for one in (function, *things)):
        return folded(scope, function, things, args, kwargs)
    path = scope.where
    try:
        found = rule_for(key, [*owner, *args])
        if found is not None:
            return found(scope, *owner, *args, **kwargs)
        problem = Untranslatable(describe(key, things))
    except Untranslatable as refusal:
        problem = Untranslatable(f"{describe(key, things)}: {refusal}")
    except (TypeError, ValueError, OverflowError, NotImplementedError):  # other arguments, or a limit of the library
        problem = Untranslatable(f"{describe(key, things)} with these arguments")
    scope.where = path
    return scope.give_up(problem, things)


def each_case(scope: Scope, values: Sequence[Value], compute: Callable[..., Any]) -> Value:
    """compute(*things) for each combination of cases that the rows can be in."""
    path, made = scope.where, []
    for cases in itertools.product(*values):
        condition: Condition | None = ALWAYS
        for case in cases:
            condition = None if condition is None else both(condition, case.condition)
        if condition is None:
            continue
        scope.where = path | condition
        made += within(condition, value_of(compute(*(case.thing for case in cases))))
    scope.where = path
    return restricted(Value(made), path)


def prepared(scope: Scope, values: Iterable[Any]) -> list[Value]:
    """Constants stay apart while they meet only each other."""
    own = [restricted(value_of(one), scope.where) for one in values]
    are_few = sum(map(len, own)) <= len(own) + CASES_MAX
    if are_few and not any(isinstance(case.thing, Symbol) for value in own for case in value):
        return own
    return list(map(scope.compacted, own))


def apply(scope: Scope, function: Any, *args: Any, **kwargs: Any) -> Value:
    """`function` is a thing. The arguments are values or things."""
    def compute(*things: Any) -> Any:
        return apply_to_things(scope, function, things[:len(args)], dict(zip(kwargs, things[len(args):], strict=True)))
    return each_case(scope, prepared(scope, [*args, *kwargs.values()]), compute)


def attribute(scope: Scope, value: Value, name: str) -> Value:
    def compute(thing: Any) -> Any:
        if not isinstance(thing, Symbol):
            return folded(scope, getattr, [], (thing, name), {})
        if rule_for(f".{name}", [thing]):
            return apply_to_things(scope, f".{name}", [thing], {})
        if (found := rule_for(".", [thing])) and (field := found(scope, thing, name)) is not None:
            return field
        if name not in RULES or isinstance(thing, Column) and not hasattr(thing.kind, name):
            return scope.give_up(Untranslatable(f"the attribute {name} of {noun_of(thing)}"))
        return Method(thing, name)
    return each_case(scope, prepared(scope, [value]), compute)


def truths(scope: Scope, value: Value) -> Value:
    """The value as the constants True and False."""
    def compute(thing: Any) -> Any:
        is_mask = isinstance(thing, Column) and thing.kind in BOOLS
        return scope.choice(thing.lazy, True, False) if is_mask else thing

    known = each_case(scope, [restricted(value, scope.where)], lambda thing: apply_to_things(scope, operator.truth, [thing], {}))
    cases = each_case(scope, [known], compute)
    found = [(scope.conditions.any(case.condition for case in cases if case.thing is truth), truth) for truth in (True, False)]
    return Value(Case(condition, truth) for condition, truth in found if condition is not None)


def choose(scope: Scope, test: Value, yes: Any, no: Any) -> Value:
    return each_case(scope, [truths(scope, test)], lambda truth: yes if truth else no)
