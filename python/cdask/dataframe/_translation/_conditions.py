"""Conditions on rows, as conjunctions of native masks. Keeping the terms apart shows which branches exclude each other, and lets
two branches that meet again forget what parted them."""
from __future__ import annotations

import functools
from collections.abc import Iterable
from typing import Any

from ... import _abi
from ..._binding._lifetime import Lazy
from .._calls._arguments import operand
from .._expression._kinds import new_series

Condition = frozenset[int]  # numbers of masks, negative for their opposites
ALWAYS: Condition = frozenset()


def native(name: str, *inputs: Any) -> Lazy:
    """A function of the library, of columns and constants.   Errors: those of the library."""
    if any(isinstance(one, str) and "\0" in one for one in inputs):
        raise ValueError("a string with a null character")
    lazies = [operand(one) for one in inputs]
    frames = (_abi.dk_frame * len(lazies))(*(one._frame for one in lazies))
    return new_series(_abi.dk_call(name.encode(), frames, len(frames)))  # type: ignore[no-any-return]


def both(left: Condition, right: Condition) -> Condition | None:
    """None: they exclude each other."""
    return None if any(-term in left for term in right) else left | right


class Conditions:
    """The masks that the conditions of one translation are made of."""

    def __init__(self) -> None:
        self.masks: list[Lazy] = []
        self.numbers: dict[bytes, int] = {}  # by the address of the expression: equal ones are one
        self.conjunctions: dict[tuple[int, ...], Lazy] = {}

    def of(self, mask: Lazy, value: bool = True) -> Condition:
        number = self.numbers.setdefault(bytes(mask._frame), len(self.masks) + 1)
        if number > len(self.masks):
            self.masks.append(mask)
        return frozenset([number if value else -number])

    def implies(self, condition: Condition, mask: Lazy) -> bool:
        """Whether `mask` is one of its terms."""
        return self.numbers.get(bytes(mask._frame)) in condition

    def mask(self, condition: Condition) -> Lazy:
        """Of a condition with at least one term. Those that begin alike share that part."""
        terms = tuple(sorted(condition, key=abs))
        for count, term in enumerate(terms, 1):
            if terms[:count] not in self.conjunctions:
                own = self.masks[term - 1] if term > 0 else native("not", self.masks[-term - 1])
                self.conjunctions[terms[:count]] = native("and", self.conjunctions[terms[:count - 1]], own) if count > 1 else own
        return self.conjunctions[terms]

    def either(self, left: Condition, right: Condition) -> Condition:
        common = left & right
        left, right = left - common, right - common
        if not left or not right or len(left) == 1 and right == {-term for term in left}:
            return common
        return common | self.of(native("or", self.mask(left), self.mask(right)))

    def any(self, conditions: Iterable[Condition]) -> Condition | None:
        """None: there are none."""
        listed = sorted(dict.fromkeys(conditions), key=len, reverse=True)
        return functools.reduce(self.either, listed) if listed else None
