"""Which of the library's tasks run inside their only dependent on Dask's workers, where each task costs milliseconds."""
from __future__ import annotations

import collections
from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

PICK = "frame.concat"  # with two arguments it takes one table out of the result of a pass
BROADCASTS = ("frame.hash_build", "frame.key_filter")
MEASURE = "frame.build_size"
DEPTH_MAX = 8


class Outline(NamedTuple):
    function: str
    nargs: int
    inputs: Sequence[int]
    is_annotated: bool

    @property
    def is_pick(self) -> bool:
        return self.function == PICK and self.nargs == 2

    @property
    def can_fuse(self) -> bool:
        """Users' functions keep their keys, by which graphs that are planned apart share them."""
        return self.function.startswith("frame.") and not self.is_annotated


def find_inlined(tasks: Mapping[int, Outline], wanted: Collection[int]) -> set[int]:
    """`tasks` are in topological order. Linear chains are fused, and a broadcast picks its own tables out of small results."""
    dependents = collections.defaultdict(list)
    for id, task in tasks.items():
        for one in task.inputs:
            dependents[one].append(id)

    def only_dependent(id: int) -> Outline | None:
        if len(dependents[id]) != 1 or id in wanted or not tasks[id].can_fuse:
            return None
        dependent = tasks[dependents[id][0]]
        return dependent if dependent.can_fuse else None

    def feeds_broadcast(id: int) -> bool:
        dependent = only_dependent(id)
        return tasks[id].is_pick and dependent is not None and dependent.function in BROADCASTS

    def is_all_broadcast(id: int) -> bool:
        return all(feeds_broadcast(one) or tasks[one].function == MEASURE for one in dependents[id])

    depths: dict[int, int] = {}
    for id, task in tasks.items():
        dependent = only_dependent(id)
        depth = 1 + max((depths.get(one, 0) for one in task.inputs), default=0)
        if dependent is None or depth > DEPTH_MAX:
            continue
        # A pick that has its pass inside must stay a task, or one thread would run the passes of all partitions.
        if len(dependent.inputs) == 1 or (depth == 1 and feeds_broadcast(id) and is_all_broadcast(task.inputs[-1])):
            depths[id] = depth
    return set(depths)
