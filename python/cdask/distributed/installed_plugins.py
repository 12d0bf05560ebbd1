"""Sets up and removes the plug-ins of the worker of this process."""
from __future__ import annotations

import asyncio
import sys
import threading
from typing import Any

from .._serializing import _pickling
from .worker import get_worker

_plugins: dict[str, Any] = {}  # by name
_lock = threading.Lock()


def change(name: str, code: bytes | None) -> None:
    """Sets up the plug-in whose pickle is `code`, or removes the one called `name` if `code` is None."""
    with _lock:
        if name in _plugins:
            _take_step(name, _plugins.pop(name), "teardown")
        if code is not None and b"distributed.shuffle" not in code:  # Dask's schedulers send it to all workers
            plugin = _pickling.unpickled(code)
            _take_step(name, plugin, "setup")
            _plugins[name] = plugin


def _take_step(name: str, plugin: Any, step: str) -> None:
    dask = sys.modules.get("distributed.diagnostics.plugin")
    if dask and isinstance(plugin, dask.WorkerPlugin):
        from . import worker_for_dask
        worker_for_dask.change_plugin(name, plugin if step == "setup" else None)
    elif hasattr(plugin, step):
        answer = getattr(plugin, step)(get_worker())
        if asyncio.iscoroutine(answer):
            asyncio.run(answer)
