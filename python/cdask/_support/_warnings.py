"""Ignores the warnings of one thread.

catch_warnings() would silence the program's other threads too, and two threads in it leave each other's filters in place.
"""
from __future__ import annotations

import contextlib
import re
import sys
import threading
import warnings
from collections.abc import Iterator
from typing import Any, cast

EVERY_MESSAGE, NO_MESSAGE = re.compile(""), re.compile("(?!)")


class ThreadPattern(threading.local):
    """The message pattern of a filter. Matching runs no Python code, during which another thread could change the filters."""

    pattern, match = NO_MESSAGE.pattern, NO_MESSAGE.match

    def __reduce__(self) -> Any:
        """scikit-learn sends the filters to its workers."""
        return re.compile, (self.pattern,)


@contextlib.contextmanager
def warnings_ignored() -> Iterator[None]:
    if getattr(sys.flags, "context_aware_warnings", False):  # each thread has its own filters
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")
            yield
        return
    pattern: Any = ThreadPattern()
    pattern.match = EVERY_MESSAGE.match
    filters: Any = warnings.filters
    filters.insert(0, added := ("ignore", pattern, Warning, None, 0))
    try:
        yield
    finally:
        del pattern.match  # another thread's catch_warnings() may have copied the filter, and bring it back
        for listed in filters, cast(Any, warnings.filters):
            with contextlib.suppress(ValueError):
                listed.remove(added)
