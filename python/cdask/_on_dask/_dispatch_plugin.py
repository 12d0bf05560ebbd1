"""A plugin for Dask's scheduler, which keeps workers from waiting for cdask's tasks. Fused graphs have few tasks in many stages,
so latency and a task on the wrong worker cost more than messages do. It also admits native tasks of any size.

The scheduler gets the source of this file, which needs only Dask.
"""
from __future__ import annotations

import asyncio
import functools
from typing import Any

import toolz
from distributed import SchedulerPlugin

from .._support import _patches


def is_cdasks(task: Any) -> bool:
    spec = task.run_spec
    return getattr(spec, "func", None) is toolz.apply and getattr(next(iter(spec.args), None), "func", None) is eval


def is_native(task: Any) -> bool:
    """Whether it runs only operators of dataframes. A packed task begins with the name of its function, and
    dask.compute() under cdask's client packs the pickle of a bundle."""
    if not is_cdasks(task):
        return False
    verb, first = (getattr(one, "value", one) for one in task.run_spec.args[2:4])
    if verb == "run_packed":
        return b"frame." in first[:16] or b"run_bundle" in first
    return bool(verb == "run_bundle" or (verb == "run_function" and first.startswith("frame.")))


def is_movable_scan(task: Any) -> bool:
    return task.run_spec.data_producer and not (task.worker_restrictions or task.host_restrictions or task.resource_restrictions)


class DispatchPlugin(SchedulerPlugin):
    def start(self, scheduler: Any) -> None:  # type: ignore[override]
        self.scheduler = scheduler
        self.scans: dict[Any, None] = {}  # the keys of those that workers have, oldest first
        self.is_steal_due = False
        _patches.wrap(_patches.ASSIGN_TASK, self.assign, scheduler)

    @functools.cached_property
    def can_flush(self) -> bool:
        """Asked when there is a worker."""
        return all(_patches.fits(one, self.scheduler) for one in (_patches.BATCH_DEADLINE, _patches.WAKE_SENDER))

    @functools.cached_property
    def can_steal(self) -> bool:
        is_on = "stealing" in self.scheduler.extensions
        return is_on and all(_patches.fits(one, self.scheduler) for one in (_patches.MOVE_TASK, _patches.MOVING_TASKS))

    def assign(self, assign_if_fits: Any, task: Any, worker: Any, *args: Any, **kwargs: Any) -> Any:
        """Dask refuses a task whose inputs exceed the worker's limit. Those of a native task spill."""
        limit = worker.memory_limit
        if limit and task.get_nbytes_deps() > limit and is_native(task):
            worker.memory_limit = 0
        try:
            return assign_if_fits(task, worker, *args, **kwargs)
        finally:
            worker.memory_limit = limit

    def restart(self, scheduler: Any) -> None:
        self.scans.clear()

    def transition(self, key: Any, start: str, finish: str, *args: Any, **kwargs: Any) -> None:
        if start == "processing":
            self.scans.pop(key, None)
        elif finish == "processing" and is_cdasks(task := self.scheduler.tasks[key]):
            if len(task.processing_on.processing) <= task.processing_on.nthreads:
                self.flush(task.processing_on)
            if is_movable_scan(task):
                self.scans[key] = None
        else:
            return
        if self.scans and not self.is_steal_due:  # after the scheduler has handed out its queue
            self.is_steal_due = True
            asyncio.get_running_loop().call_soon(self.steal_scans)

    def flush(self, worker: Any) -> None:
        """Dask sends a worker one batch of messages in 5 ms. A free thread should not wait for the next."""
        stream = self.scheduler.stream_comms.get(worker.address)
        if stream is not None and self.can_flush and stream.next_deadline is not None:
            stream.next_deadline = None
            stream.waker.set()

    def steal_scans(self) -> None:
        """Moves scans that wait on a busy worker to free threads. Dask looks for such tasks only once in a second."""
        self.is_steal_due = False
        if not self.can_steal or self.scheduler.queued:
            return
        stealing = self.scheduler.extensions["stealing"]

        def surplus(worker: Any) -> int:
            return int(len(worker.processing) + stealing.in_flight_tasks.get(worker, 0) - worker.nthreads)

        thieves = [worker for worker in self.scheduler.idle.values() if surplus(worker) < 0]
        for key in reversed(list(self.scans) if thieves else []):
            task = self.scheduler.tasks[key]
            if surplus(victim := task.processing_on) > 0:
                del self.scans[key]  # the victim refuses if the task has started
                stealing.move_task_request(task, victim, thieves[-1])
                self.flush(victim)
                if surplus(thieves[-1]) >= 0:
                    thieves.pop()
                if not thieves:
                    return
