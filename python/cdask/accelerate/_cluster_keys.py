"""Gives a plan's tasks keys of their own on a cluster, whose scheduler outlives the graph.

A native or fused task has other dependencies than Dask's task of the same key. A scheduler that gets both warns, and that of an
older Dask can fail or hang."""
from __future__ import annotations

import functools
import graphlib
from collections.abc import Container
from typing import Any

from dask.base import tokenize

from ._fusion import under_key
from ._timing import name_in


def renamed(tasks: dict[Any, Any], changed: Container[str]) -> tuple[dict[Any, Any], dict[Any, Any]]:
    """Renames the tasks with a `changed` name, and those that depend on them. Also returns the new key of each old one.
    A new name follows from those of the inputs, so plans share the tasks that they have in common."""
    @functools.cache
    def new_name(name: Any, inputs: frozenset[str]) -> str:
        return f"{name}-{tokenize(sorted(inputs))}"

    inputs_of = {key: task.dependencies for key, task in tasks.items() if hasattr(task, "dependencies")}  # futures have none
    # The scheduler finds the barrier of a shuffle by its key, which is a string. So its inputs have to keep theirs too.
    fixed = {one for key, inputs in inputs_of.items() if type(key) is not tuple for one in (key, *inputs)}
    made, keys = dict(tasks), dict[Any, Any]()
    for key in filter(inputs_of.__contains__, graphlib.TopologicalSorter(inputs_of).static_order()):
        if new_inputs := {one: keys[one] for one in inputs_of[key] if one in keys}:
            made[key] = made[key].substitute(new_inputs)
        if key not in fixed and (new_inputs or key[0] in changed):
            keys[key] = new = new_name(key[0], frozenset(str(name_in(keys.get(one, one))) for one in inputs_of[key])), *key[1:]
            made[new] = under_key(new, made.pop(key))
    return made, keys
