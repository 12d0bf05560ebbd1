"""Gives a plan's tasks keys of their own on a cluster, whose scheduler outlives the graph.

A native or fused task has other dependencies than Dask's task of the same key. A scheduler that gets both warns, and that of an
older Dask can fail or hang."""
from __future__ import annotations

import dataclasses
import functools
import graphlib
from collections.abc import Container
from typing import Any, NamedTuple

from dask.base import tokenize

from .._dask_tasks._dask_api import Task, TaskRef
from ._fusion import under_key
from ._timing import name_in


class Renaming(NamedTuple):
    barrier_key: str  # the new one
    old_id: str
    new_id: str


def takes_id(task: Any, shuffle_id: str) -> bool:
    return any(type(one) is str and one == shuffle_id for one in getattr(task, "args", ()))


def shuffle_ids(tasks: dict[Any, Any], inputs_of: dict[Any, Any]) -> dict[Any, str]:
    """The ids of P2P shuffles, by the keys of their barriers. It is empty if a fused task hides an id, which then has to stay."""
    ids = {key: tasks[key].spec.id for key in inputs_of if type(tasks[key]).__name__ == "P2PBarrierTask"}
    neighbours = [(barrier, one) for barrier in ids for one in inputs_of[barrier]]
    neighbours += [(one, key) for key, inputs in inputs_of.items() for one in inputs if one in ids]
    return ids if all(takes_id(tasks.get(one), ids[barrier]) for barrier, one in neighbours) else {}


def with_id(task: Any, key: Any, old: str, new: str) -> Any:
    return Task(key, task.func, *(new if type(one) is str and one == old else one for one in task.args), **task.kwargs)


def rename_shuffle(tasks: dict[Any, Any], key: str, new: str) -> Renaming:
    """Gives a barrier and its transfers a new id. The scheduler finds a barrier by the id in its key."""
    barrier = tasks.pop(key)
    old, transfers = barrier.spec.id, {one: (f"{one[0]}-{new}", *one[1:]) for one in sorted(barrier.dependencies)}
    tasks.update({new_key: with_id(tasks.pop(one), new_key, old, new) for one, new_key in transfers.items()})
    key, spec = key.replace(old, new), dataclasses.replace(barrier.spec, id=new)
    tasks[key] = type(barrier)(key, barrier.func, new, *map(TaskRef, transfers.values()), spec=spec)
    return Renaming(key, old, new)


def rename_shuffles(made: dict[Any, Any], barriers: dict[Any, str], originals: dict[Any, Any]) -> dict[Any, Renaming]:
    """Renames all of these shuffles if a transfer of one has changed, since the two shuffles of a join must change together.
    Two joins that shared one could disagree on the workers of its partitions."""
    transfers = sorted(one for barrier in barriers for one in originals[barrier].dependencies)
    if all(made[one] is originals[one] for one in transfers):
        return {}
    token = tokenize([sorted(map(str, made[one].dependencies)) for one in transfers])
    return {barrier: rename_shuffle(made, barrier, tokenize(old, token)) for barrier, old in barriers.items()}


def renamed(tasks: dict[Any, Any], changed: Container[str]) -> tuple[dict[Any, Any], dict[Any, Any]]:
    """Renames the tasks with a `changed` name, and those that depend on them. Also returns the new key of each old one.
    A new name follows from those of the inputs, so plans share the tasks that they have in common."""
    @functools.cache
    def new_name(name: Any, inputs: frozenset[str]) -> str:
        return f"{name}-{tokenize(sorted(inputs))}"

    inputs_of = {key: task.dependencies for key, task in tasks.items() if hasattr(task, "dependencies")}  # futures have none
    # The key of a barrier is a string. It changes together with those of its inputs, or not at all.
    fixed = {one for key, inputs in inputs_of.items() if type(key) is not tuple for one in (key, *inputs)}
    made, keys, undecided = dict(tasks), dict[Any, Any](), shuffle_ids(tasks, inputs_of)
    shuffles: dict[Any, Renaming] = {}  # by the barrier's old key
    for key in filter(inputs_of.__contains__, graphlib.TopologicalSorter(inputs_of).static_order()):
        barriers = {one: undecided.pop(one) for one in inputs_of[key] if one in undecided}
        for barrier, shuffle in rename_shuffles(made, barriers, tasks).items():
            shuffles[barrier], keys[barrier] = shuffle, shuffle.barrier_key
        if new_inputs := {one: keys[one] for one in inputs_of[key] if one in keys}:
            made[key] = made[key].substitute(new_inputs)
            for shuffle in (shuffles[one] for one in new_inputs if one in shuffles):
                made[key] = with_id(made[key], key, shuffle.old_id, shuffle.new_id)
        if key not in fixed and (new_inputs or key[0] in changed):
            keys[key] = new = new_name(key[0], frozenset(str(name_in(keys.get(one, one))) for one in inputs_of[key])), *key[1:]
            made[new] = under_key(new, made.pop(key))
    return made, keys
