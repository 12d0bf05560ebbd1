"""A plugin for Dask's scheduler, which recovers cdask's graphs from a lost worker, and tracks the files of their shuffles
(_shard_store.py). cdask's scheduler needs none (src/core/scheduler/lineage.h).

The scheduler may have neither cdask nor the client's Python. So it gets the source of this file, which needs only Dask.
"""
from __future__ import annotations

import asyncio
from collections.abc import Iterable
from typing import Any

from distributed import SchedulerPlugin

USER_ROWS = "conform-0-0-"  # begins the names of the tasks that take the rows of a user's function (src/frame/plan/lower_emit.c)
STORED, PUBLISHED = "cdask-stored", "cdask-published"  # in the metadata of a task: the ids of files that it has written, or lists


class ShardFiles:
    """A file lives until the directory of its shuffle is released, which happens when all reducers have finished."""

    def __init__(self) -> None:
        self.writers: dict[str, tuple[Any, str]] = {}  # the key of the task and its worker, by id
        self.stored: dict[Any, list[str]] = {}  # ids, by the key of their task
        self.published: dict[Any, list[str]] = {}  # ids, by the key of their directory

    def add(self, key: Any, worker: str, metadata: dict[str, Any]) -> None:
        if STORED in metadata:
            self.writers.update(dict.fromkeys(metadata[STORED], (key, worker)))
            self.stored.setdefault(key, []).extend(metadata[STORED])
        if PUBLISHED in metadata:
            self.published[key] = metadata[PUBLISHED]

    def release_directory(self, key: Any, tasks: Any) -> None:
        """A writer that is still in memory, because it has other results too, would not run again."""
        for id in self.published.pop(key, ()):
            if id in self.writers and getattr(tasks.get(self.writers[id][0]), "state", None) != "memory":
                del self.writers[id]

    def forget_writer(self, key: Any) -> None:
        for id in self.stored.pop(key, ()):
            self.writers.pop(id, None)

    def lose(self, worker: str) -> set[Any]:
        """Returns the keys of the tasks whose files it had."""
        return {self.writers.pop(id)[0] for id, (_, holder) in list(self.writers.items()) if holder == worker}


def descendants_of(tasks: Iterable[Any]) -> list[Any]:
    """Breadth first."""
    found = dict.fromkeys(dependent for task in tasks for dependent in task.dependents)
    order = list(found)
    for task in order:
        new = [dependent for dependent in task.dependents if dependent not in found]
        found.update(dict.fromkeys(new))
        order += new
    return order


def is_abandoned(task: Any) -> bool:
    """Whether a released task has only served tasks that failed. Dask remembers it for as long as their futures are held."""
    seen, stack = {task}, [task]
    while stack:
        task = stack.pop()
        if task.state == "erred":
            continue
        if task.state != "released" or not task.dependents:
            return False
        stack += task.dependents - seen
        seen |= task.dependents
    return True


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
        self.files = ShardFiles()
        self.ask_other_version = scheduler.handlers.get("cdask_live_shards", lambda ids: [])
        scheduler.handlers["cdask_live_shards"] = self.live_shards
        for worker in scheduler.workers:
            self.add_worker(scheduler, worker)

    def add_worker(self, scheduler: Any, worker: str) -> None:
        """Planners see this among the information on the worker. cdask's own workers have no shard store."""
        state = scheduler.workers[worker]
        if "cdask" not in state.resources:
            state.extra["cdask_stores_shards"] = True

    def live_shards(self, ids: list[str]) -> list[str]:
        for key in {self.files.writers[id][0] for id in ids if id in self.files.writers}:
            if is_abandoned(self.scheduler.tasks[key]):
                self.files.forget_writer(key)
        return [*filter(self.files.writers.__contains__, ids), *self.ask_other_version(ids)]

    def valid_workers_downscaling(self, scheduler: Any, workers: list[Any]) -> list[Any]:
        """Dask does not see the files, so it would close their holders first, and each would restart the shuffle."""
        if not any(worker.processing for worker in scheduler.workers.values()):
            return workers
        holders = {holder for _, holder in self.files.writers.values()}
        return [worker for worker in workers if worker.address not in holders]

    def transition(self, key: Any, start: str, finish: str, *args: Any, stimulus_id: str = "", **kwargs: Any) -> None:
        if finish == "memory" and kwargs.get("metadata"):
            self.files.add(key, kwargs["worker"], kwargs["metadata"])
        if start == "memory":
            self.files.release_directory(key, self.scheduler.tasks)
        if finish == "forgotten":
            self.files.forget_writer(key)
        if finish != "waiting" or stimulus_id.startswith("update-graph"):
            return
        if isinstance(key, tuple) and str(key[0]).startswith(USER_ROWS):
            if not self.repeated:  # not in the middle of other transitions
                asyncio.get_running_loop().call_soon(self.recover, stimulus_id)
            self.repeated.add(key)

    def remove_worker(self, scheduler: Any, worker: str, *, stimulus_id: str = "remove-worker", **kwargs: Any) -> None:
        writers = [scheduler.tasks[key] for key in self.files.lose(worker)]
        self.release([*writers, *descendants_of(writers)], stimulus_id)
        self.recover(stimulus_id)

    def release(self, tasks: list[Any], stimulus_id: str) -> None:
        """The last recommendation is taken first, so that few tasks start on inputs that are about to be released."""
        for task in tasks:
            self.files.forget_writer(task.key)
        self.scheduler.transitions({task.key: "released" for task in reversed(tasks) if is_stale(task)}, stimulus_id)

    def recover(self, stimulus_id: str) -> None:
        tasks = self.scheduler.tasks
        while self.repeated:  # released results need other partitions again
            repeated, self.repeated = self.repeated, set()
            self.release(descendants_of(tasks[key] for key in repeated if key in tasks), stimulus_id)
        # Removing a worker frees the slots of the tasks that needed its results, but Dask does not look at its queue then
        # (distributed 2026.8). If no task is left running, the queued ones would wait forever.
        if hasattr(self.scheduler, "stimulus_queue_slots_maybe_opened"):
            self.scheduler.stimulus_queue_slots_maybe_opened(stimulus_id=stimulus_id)
