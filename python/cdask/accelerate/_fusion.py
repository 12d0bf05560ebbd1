"""Fuses chains of tasks, which Dask's optimizer cannot do in a finished graph."""
from __future__ import annotations

import collections
from collections.abc import Container, Iterable
from typing import Any

from .._for_dask._dask_api import Alias, Task


def fused(tasks: dict[Any, Any], names: Container[str], outputs: Iterable[Any]) -> dict[Any, Any]:
    """A task with one of the `names` runs inside its only consumer. So a worker holds one partition of a chain at a time."""
    uses = collections.Counter([*outputs, *(key for task in tasks.values() for key in getattr(task, "dependencies", ()))])
    fusable = {key for key, task in tasks.items() if type(key) is tuple and key[0] in names and type(task) in (Task, Alias)}
    inputs = {key: own[0] for key in fusable
              if len(own := [one for one in tasks[key].dependencies if uses[one] == 1]) == 1 and own[0] in fusable}
    made = dict(tasks)
    for last in inputs.keys() - inputs.values():
        chain, key = [tasks[last]], last
        while key in inputs:
            chain.append(made.pop(key := inputs[key]))
        made[last] = Task.fuse(*chain, key=last)
    return made
