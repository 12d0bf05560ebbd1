"""The one place that chooses between the library and pandas.

An operation has a native builder, which may decline for these types or arguments, and says how pandas runs it otherwise: on each
partition, on whole groups, or on all rows at once. pandas is tried on dummy rows first. If it refuses too, the builder's error
stands, because that names the column and the remedy.
"""
from __future__ import annotations

from collections.abc import Callable
from typing import Any

from .._calls._gaps import for_function, places_with_gaps
from . import _checked_method, _gather, _rowwise
from ._methods import Method


def dispatch(native: Callable[[], Any], by_pandas: Callable[[], Any]) -> Any:
    """native(), or by_pandas() if that declines: by None, NotImplemented, TypeError or NotImplementedError. by_pandas() declines
    by None or any error."""
    try:
        made = native()
    except (TypeError, NotImplementedError):
        try:
            made = by_pandas()
        except Exception:
            made = None
        if made is None:
            raise
        return made
    if made is not None and made is not NotImplemented:
        return made
    found = by_pandas()
    return made if found is None else found


def attempt(native: Callable[..., Any], *args: Any) -> Any:
    """native(*args), or None if it refuses them. For builders that leave it to pandas to say what is wrong with an argument."""
    try:
        return native(*args)
    except (TypeError, ValueError, OverflowError, NotImplementedError):
        return None


def on_partitions(name: str, rows: Any, *args: Any, **kwargs: Any) -> Any:
    """pandas' method `name`, such as "clip" or "str.cat", whose result for a row depends on no other row."""
    accessor, _, name = name.rpartition(".")
    return _rowwise.rowwise(Method(accessor or None, name), rows, *args, **kwargs)


def arithmetic_on_partitions(name: str, rows: Any, *args: Any, backed: frozenset[int] = frozenset(), **kwargs: Any) -> Any:
    """on_partitions() for a method that can overflow. Integers with gaps get 64 bits, and results are checked if these or the
    Arrow-backed types `backed` take part."""
    rows = for_function(rows)
    places = places_with_gaps(rows, backed)
    method = _checked_method.CheckedMethod(name, [places, *[{}] * len(args)]) if places else Method(None, name)
    return _rowwise.rowwise(method, rows, *args, **kwargs)


def on_all_rows(name: str, rows: Any, *args: Any, **kwargs: Any) -> Any:
    """pandas' method `name`, called once. The user is told, because the rows have to fit into one task."""
    made = _gather.with_all_rows(Method(None, name), rows, *args, **kwargs)
    _gather.tell_of_gathering(name, rows)
    return made
