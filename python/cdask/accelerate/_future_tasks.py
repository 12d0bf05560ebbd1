"""The tasks that _futures.py makes. Dask would pass an exception on to the program's future, so a failure is a value here."""
from __future__ import annotations

import dataclasses
import time
from typing import Any

import distributed

from .._on_dask import _dask_worker
from .._serializing import _pickling
from ._declined import reason_of
from ._task_declines import note_decline


@dataclasses.dataclass
class Failed:
    """The result of a native task that raised, and of all that depend on it."""

    reason: str


def enter(*arguments: Any) -> Any:
    if failed := next((one for one in arguments if type(one) is Failed), None):
        return failed
    try:
        return _dask_worker.enter(*arguments)
    except distributed.Reschedule:
        raise
    except Exception as problem:
        return Failed(reason_of(problem))


def result(lowered: bytes, native: Any, *doubts: Any, log: str | None, start: float) -> Any:
    """The native result, or else what the cluster computes for Dask's expression."""
    causes: list[str | int] = [one.reason for one in (native, *doubts) if type(one) is Failed]
    if not (causes := causes or [position for position, is_true in enumerate(doubts) if is_true]):
        return native
    note_decline(log, (causes[0], max(time.time() - start, 0.0)))
    expr = _pickling.unpickled(lowered)
    return distributed.get_client().get(expr.__dask_graph__(), (expr._name, 0))  # which frees the task's thread meanwhile
