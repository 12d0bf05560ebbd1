"""A plugin for Dask's scheduler, which recovers cdask's graphs from a lost worker. cdask's scheduler does the same by itself
(src/core/scheduler/lineage.h).

The scheduler may have neither cdask nor the client's Python. So it gets the source of this file, which needs only Dask.
"""
from __future__ import annotations

import asyncio
from collections.abc import Iterable
from typing import Any

from distributed import SchedulerPlugin

USER_ROWS = "conform-0-0-"  # begins the names of the tasks that take the rows of a user's function (src/frame/plan/lower_emit.c)


def descendants_of(tasks: Iterable[Any]) -> list[Any]:
    """Breadth first."""
    found = dict.fromkeys(dependent for task in tasks for dependent in task.dependents)
    order = list(found)
    for task in order:
        new = [dependent for dependent in task.dependents if dependent not in found]
        found.update(dict.fromkeys(new))
        order += new
    return order


def is_stale(task: Any) -> bool:
    """A final result in one piece, such as the commit of a write, cannot get mixed with rows of another run."""
    is_final = not task.dependents and len(task.group) == 1
    return task.state == "memory" and not task.has_lost_dependencies and not is_final


class RecoveryPlugin(SchedulerPlugin):
    """Dask recomputes only the results that were lost. But a user's function may give other rows the second time, or another
    order, and shards of both runs would then lose or double rows. So all results of the first run are released."""

    def start(self, scheduler: Any) -> None:  # type: ignore[override]
        self.scheduler = scheduler
        self.repeated: set[Any] = set()

    def transition(self, key: Any, start: str, finish: str, *args: Any, stimulus_id: str = "", **kwargs: Any) -> None:
        if finish != "waiting" or stimulus_id.startswith("update-graph"):
            return
        if isinstance(key, tuple) and str(key[0]).startswith(USER_ROWS):
            if not self.repeated:  # not in the middle of other transitions
                asyncio.get_running_loop().call_soon(self.recover, stimulus_id)
            self.repeated.add(key)

    def remove_worker(self, scheduler: Any, worker: str, *, stimulus_id: str = "remove-worker", **kwargs: Any) -> None:
        self.recover(stimulus_id)

    def recover(self, stimulus_id: str) -> None:
        tasks = self.scheduler.tasks
        while self.repeated:  # released results need other partitions again
            repeated, self.repeated = self.repeated, set()
            stale = filter(is_stale, descendants_of(tasks[key] for key in repeated if key in tasks))
            # The last recommendation is taken first, so that few tasks start on inputs that are about to be released.
            self.scheduler.transitions({task.key: "released" for task in reversed(list(stale))}, stimulus_id)
        # Removing a worker frees the slots of the tasks that needed its results, but Dask does not look at its queue then
        # (distributed 2026.8). If no task is left running, the queued ones would wait forever.
        if hasattr(self.scheduler, "stimulus_queue_slots_maybe_opened"):
            self.scheduler.stimulus_queue_slots_maybe_opened(stimulus_id=stimulus_id)
