"""Calls of a user's function with partitions, which a restart does not repeat (_kept_results.py)."""
from __future__ import annotations

import contextlib
import functools
import numbers
import zlib
from collections.abc import Callable, Sequence
from typing import Any

import numpy as np
import pandas as pd

from ... import _tasks
from ..._computing import _kept_results, _replay
from ..._conversion._labels import level_values
from ..._conversion._values import sizeof
from ..._serializing._pickling import pickled
from ..._support._pandas_versions import IS_PANDAS_2

ROWS = (pd.DataFrame, pd.Series)


def copied(thing: Any) -> Any:
    """A function may change its partition, or return one object again and again."""
    return thing.copy(deep=IS_PANDAS_2) if isinstance(thing, ROWS) else thing


def nbytes_of(thing: Any) -> int:
    """pandas' memory_usage() takes longer than many a function."""
    if not isinstance(thing, ROWS):
        return int(sizeof(thing))
    return int(thing.index.nbytes + sum(sizeof(block.values) for block in thing._mgr.blocks))


def values_of(rows: Any) -> np.ndarray:
    """Those of the index and the columns. A correction may have added columns without values."""
    frames = *level_values(rows.index), pd.DataFrame(rows).dropna(axis=1, how="all")
    values = np.column_stack([one.astype(object).to_numpy() for one in frames])
    return np.where(pd.isna(values), None, values)  # type: ignore[call-overload,no-any-return]


def is_same_value(left: Any, right: Any) -> bool:
    with contextlib.suppress(TypeError, ValueError):  # arrays have no truth value
        if left == right or {type(left), type(right)} == {int, float} and float(left) == float(right):
            return True
    return bool(pickled(left) == pickled(right))


def are_same(left: Any, right: Any) -> bool:
    if not isinstance(left, ROWS) or not isinstance(right, ROWS):
        return is_same_value(left, right)
    if left.equals(right):
        return True
    left, right = values_of(left), values_of(right)
    return left.shape == right.shape and all(map(is_same_value, left.flat, right.flat))


class Inputs:
    """The partitions of one call. Those with the same values are equal, since a restart may have widened their types."""

    def __init__(self, parts: Sequence[Any], received: dict[int, Callable] | None) -> None:
        self.parts, self.received = list(map(copied, parts)), received or {}

    def restored(self, number: int, part: Any) -> Any:
        return self.received[number](copied(part)) if number in self.received else part

    def __hash__(self) -> int:
        first = values_of(self.restored(0, self.parts[0].iloc[:1])).flat
        shown = [str(one) if isinstance(one, str) else float(one) for one in first if isinstance(one, (str, numbers.Real))]
        return zlib.crc32(ascii((len(self.parts[0]), shown)).encode())

    def __eq__(self, other: Any) -> bool:
        pairs = enumerate(zip(self.parts, other.parts, strict=True))
        return all(are_same(self.restored(i, ours), other.restored(i, theirs)) for i, (ours, theirs) in pairs)


def called_once(site: bytes | None, parts: Sequence[Any], call: Callable[[], Any], received: Any = None) -> Any:
    """call(), which passes `parts` to the user's function."""
    if site is None or not (_kept_results.ticket.get() or _kept_results.offered):
        return call()
    inputs = Inputs(parts, received)
    return copied(_kept_results.once(site, inputs, lambda: copied(call()),
                                     lambda result: sum(map(nbytes_of, (*inputs.parts, result)))))


def run_once(site: bytes | None, call: _tasks.Call, *parts: Any) -> Any:
    return called_once(site, parts, functools.partial(call.run, parts), call.received)


def once(call: _tasks.Call, nslots: int) -> _tasks.Call:
    """The same call, for a function that may have effects. One of this package with a `site` looks after that itself."""
    if type(call.function).__module__.startswith("cdask.") and hasattr(call.function, "site"):
        return call
    site = _replay.new_site(call.function, *call.args)
    return _tasks.Call(run_once, (site, call, *map(_tasks.Slot, range(nslots))), {}, True)
