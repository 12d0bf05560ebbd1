"""Keeps a worker of Dask's from using rows of an earlier run of a user's function (_scheduler_plugin.py).

A worker cannot stop a run or a transfer that is cancelled, and takes its result if the same key is wanted again in the meantime.
It gets the source of this file, which needs only Dask: its first transfer begins before it has imported cdask.
"""
from __future__ import annotations

import contextvars
import dataclasses
from typing import Any

from distributed import WorkerPlugin
from distributed import worker_state_machine as machine

from .._support import _patches

DISCARD = "cdask-discard-cancelled"  # the stimulus of an empty "free-keys", which other workers ignore (src/core/stale.h)


class CopyRequests:
    """Dask fetches the copies of replicate() and rebalance() outside of the worker's state machine, where nothing cancels them.
    So a copy is dropped here if its key is freed or computed during the transfer."""

    def __init__(self) -> None:
        self.cancelled: dict[object, set[Any]] = {}  # keys, by request
        self.current: contextvars.ContextVar[object] = contextvars.ContextVar("cdask_copy_request")

    async def gather(self, unchecked: Any, who_has: dict[Any, Any]) -> Any:
        request = object()
        self.cancelled[request] = set()
        token = self.current.set(request)
        try:
            answer = await unchecked(who_has=who_has)
        finally:
            self.current.reset(token)
            dropped = self.cancelled.pop(request) & who_has.keys()
        return {"status": "partial-fail", "keys": [*dropped.union(answer.get("keys", ()))]} if dropped else answer

    def filter(self, event: Any) -> Any:
        if isinstance(event, (machine.FreeKeysEvent, machine.ComputeTaskEvent)):
            for keys in self.cancelled.values():
                keys.update(event.keys if isinstance(event, machine.FreeKeysEvent) else [event.key])
        elif isinstance(event, machine.UpdateDataEvent) and (dropped := self.cancelled.get(self.current.get(None))):
            return dataclasses.replace(event, data={key: value for key, value in event.data.items() if key not in dropped})
        return event


class StaleResultFilter:
    """Stands in for Worker.handle_stimulus."""

    def __init__(self, state: Any, handle: Any) -> None:
        self.state, self.handle = state, handle
        self.stale: set[Any] = set()  # keys
        self.copies = CopyRequests()

    def __call__(self, *events: Any) -> None:
        self.handle(*map(self.filter, events))

    def filter(self, event: Any) -> Any:
        if self.copies.cancelled:
            event = self.copies.filter(event)
        if event.stimulus_id == DISCARD:
            active = (*self.state.executing, *self.state.long_running, *self.state.in_flight_tasks)
            self.stale.update(task.key for task in active if task.state in ("cancelled", "resumed"))
        elif not self.stale:
            pass
        elif isinstance(event, machine.ExecuteDoneEvent) and event.key in self.stale:
            self.stale.remove(event.key)
            return machine.RescheduleEvent(key=event.key, stimulus_id=event.stimulus_id)
        elif isinstance(event, machine.GatherDepDoneEvent):
            keys = self.stale.intersection(self.state.in_flight_workers.get(event.worker, ()))
            self.stale -= keys
            if keys and isinstance(event, machine.GatherDepSuccessEvent):
                return dataclasses.replace(event, data={key: value for key, value in event.data.items() if key not in keys})
        return event


def install_filter(worker: Any) -> None:
    if hasattr(vars(worker).get("handle_stimulus"), "stale"):  # the class exists once for each copy of this source
        return
    _patches.replace(_patches.HANDLE_STIMULUS, lambda handle: StaleResultFilter(worker.state, handle), worker)
    if isinstance(worker.handle_stimulus, StaleResultFilter):
        _patches.wrap(_patches.GATHER_COPIES, worker.handle_stimulus.copies.gather, worker)


class StaleResultPlugin(WorkerPlugin):
    def setup(self, worker: Any) -> None:
        install_filter(worker)
