"""Measures the tasks that Dask's schedulers run, for the report."""
from __future__ import annotations

import collections
import contextlib
import threading
import time
from collections.abc import Iterator
from typing import Any

from .._support import _forked, _patches

Seconds = dict[Any, float]  # by the names of tasks, or on a cluster by their prefixes

_lock = _forked.guarded(threading.Lock())
_open: dict[int, Seconds] = {}
_thread = threading.local()  # .inner: the seconds of the tasks that are fused into the running one


def name_in(key: Any) -> Any:
    return key[0] if type(key) is tuple else key


def timed_call(original: Any, task: Any, *args: Any, **kwargs: Any) -> Any:
    if task.key is None:
        return original(task, *args, **kwargs)
    before, _thread.inner, start = getattr(_thread, "inner", 0.0), 0.0, time.perf_counter()
    try:
        return original(task, *args, **kwargs)
    finally:
        elapsed = time.perf_counter() - start
        with _lock:
            for seconds in _open.values():
                seconds[name_in(task.key)] += elapsed - _thread.inner
        _thread.inner = before + elapsed


@contextlib.contextmanager
def in_process() -> Iterator[Seconds]:
    """Dask's callbacks would not see into fused tasks, and their presence changes how a computation is accelerated."""
    seconds: Seconds = collections.defaultdict(float)
    with _lock:
        if not _open:
            _patches.wrap(_patches.RUN_TASK, timed_call)
        _open[id(seconds)] = seconds
    try:
        yield seconds
    finally:
        with _lock:
            del _open[id(seconds)]
            if not _open:
                _patches.replace(_patches.RUN_TASK, lambda found: found.__wrapped__)


@contextlib.contextmanager
def on_cluster(client: Any) -> Iterator[Seconds]:
    """The dict is filled at the end."""
    def totals() -> Seconds:
        with contextlib.suppress(Exception):  # the report does without them
            return dict(client.run_on_scheduler(lambda dask_scheduler: {
                name: prefix.all_durations.get("compute", 0.0) for name, prefix in dask_scheduler.task_prefixes.items()}))
        return {}

    seconds: Seconds = {}
    before = totals()
    yield seconds
    seconds.update({name: added for name, total in totals().items() if (added := total - before.get(name, 0.0)) > 0})
