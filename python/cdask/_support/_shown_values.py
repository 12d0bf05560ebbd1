"""Lets lazy objects show their values to a function that was written for pandas, and makes strings of them."""
from __future__ import annotations

import contextlib
import contextvars
import functools
from collections.abc import Callable, Iterator
from typing import Any

_are_shown = contextvars.ContextVar("cdask_shown_values", default=False)


@contextlib.contextmanager
def showing_values(are_shown: bool = True) -> Iterator[None]:
    token = _are_shown.set(are_shown)
    try:
        yield
    finally:
        _are_shown.reset(token)


def or_of_value(convert: Callable[..., str]) -> Callable[[Callable[..., str]], Callable[..., str]]:
    """For __repr__ and the like. Inside showing_values(), the method gives convert() of the computed value."""
    def decorate(method: Callable[..., str]) -> Callable[..., str]:
        @functools.wraps(method)
        def shown(self: Any, *args: Any) -> str:
            if not _are_shown.get():
                return method(self, *args)
            with showing_values(False):
                return convert(self.compute(), *args)
        return shown
    return decorate
