"""Registers _scheduler_plugin.py and _dispatch_plugin.py with Dask's scheduler, through a client of either package."""
from __future__ import annotations

import asyncio
import concurrent.futures
import functools
import hashlib
import importlib.resources
import logging
import pickle
import types
import weakref
from typing import Any

PLUGINS = {"cdask-recovery": ("_scheduler_plugin.py", "RecoveryPlugin"),
           "cdask-dispatch": ("_dispatch_plugin.py", "DispatchPlugin")}
WORKER_PLUGINS = {"cdask-recovery": [("_stale_plugin.py", "StaleResultPlugin"), ("_pause_plugin.py", "PausePlugin")]}

log = logging.getLogger("distributed.client")
_registered: weakref.WeakKeyDictionary[Any, Any] = weakref.WeakKeyDictionary()  # the id of its scheduler, by Dask's client


def source_of(file: str, folder: str = "_on_dask") -> str:
    return importlib.resources.files(f"cdask.{folder}").joinpath(file).read_text()


class PluginSource:
    """Unpickles as the plugin, also without cdask. The only module of cdask's that a plugin imports comes along."""

    def __init__(self, file: str, kind: str, *arguments: bytes) -> None:
        self.source, self.kind = source_of(file).replace("from .._support import _patches\n", "\n"), kind
        self.arguments = arguments

    def __reduce__(self) -> Any:
        names = {"__name__": "cdask_plugin", "source": self.source, "arguments": self.arguments,
                 "table": source_of("_patches.py", "_support"), "_patches": types.SimpleNamespace(__name__="cdask_patches")}
        return eval, (f"exec(table, vars(_patches)) or exec(source, globals()) or {self.kind}(*arguments)", names)


@functools.cache
def request(name: str) -> dict[str, Any]:
    """Clients with different versions of the plugin may share a scheduler."""
    arguments = [pickle.dumps(PluginSource(*one)) for one in WORKER_PLUGINS.get(name, ())]
    plugin = PluginSource(*PLUGINS[name], *arguments)
    sources = plugin.source + source_of("_patches.py", "_support")
    version = hashlib.sha256(b"".join([sources.encode(), *arguments])).hexdigest()[:8]
    return {"plugin": pickle.dumps(plugin), "name": f"{name}-{version}", "idempotent": True}


def warn_of_refusal(problem: Exception) -> None:
    log.warning("Dask's scheduler did not take cdask's recovery plugin (%s). If a worker is lost, a computation may stall, and "
                "functions that do not repeat their rows exactly may lose or double rows: allow register_scheduler_plugin in "
                "distributed.scheduler.blocked-handlers, or use `cdask scheduler`", problem)


def register_by_own_client(client: Any) -> None:
    try:
        if "cdask" not in client._ask("identity", _limit=client._timeout):
            for name in PLUGINS:
                client._ask("register_scheduler_plugin", _limit=client._timeout, **request(name))
    except Exception as problem:
        if client.status == "running":
            warn_of_refusal(problem)


async def _register(client: Any) -> None:
    try:
        for name in PLUGINS:
            await client.scheduler.register_scheduler_plugin(**request(name))
    except Exception as problem:
        if client.status == "running":
            warn_of_refusal(problem)


def register_by_dask_client(client: Any) -> concurrent.futures.Future[None] | None:
    """Does not wait, since the caller may be in an event loop. The twin of cdask's client leaves it to that."""
    if hasattr(type(client), "cdask_client") or client.status != "running":
        return None
    identity = client._scheduler_identity
    if "cdask" in identity or _registered.get(client, ()) == identity.get("id"):
        return None
    _registered[client] = identity.get("id")
    return asyncio.run_coroutine_threadsafe(_register(client), client.loop.asyncio_loop)
