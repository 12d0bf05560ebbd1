"""Finds out where Dask would compute, and whether native tasks can run there."""
from __future__ import annotations

import dataclasses
import sys
import weakref
from collections.abc import Sequence
from typing import Any

import dask
import dask.multiprocessing
import dask.threaded

from .. import _abi, local
from .._for_dask import _dask_settings
from .._support._clients import has_dask_callbacks, is_dask_client
from ._declined import need
from ._report import OF_ARRAYS, need_at_all
from ._versions import check_version

OWN: dict[Any, Any] = {dask.local.get_sync: local.get_sync, dask.threaded.get: local.get_threads,
                       dask.multiprocessing.get: local.get_processes}
# Of Dask's local schedulers, which cdask's would ignore.
SETTINGS = ("pool", "cache", "rerun_exceptions_locally", "func_loads", "func_dumps", "multiprocessing.context",
            "multiprocessing.initializer")
BUILD_OF_WORKER = ("__import__('importlib.util').util.find_spec('cdask') and "
                   "__import__('cdask._abi')._abi.dk_build_id()")

_builds: weakref.WeakKeyDictionary[Any, dict[str, Any]] = weakref.WeakKeyDictionary()  # of each client's cluster


@dataclasses.dataclass
class Place:
    options: dict[str, Any]  # for cdask.compute()
    client: Any = None
    needs_graph: bool = False  # the caller observes or steers Dask's tasks, or does not wait for them


def check_workers(client: Any) -> None:
    need(not hasattr(sys.modules["distributed.utils"].thread_state, "key"), "it was started by a task")
    need_at_all(not client.asynchronous, "an asynchronous client cannot be asked for its workers")
    workers, builds = list(client.nthreads()), _builds.setdefault(client, {})
    need_at_all(workers, "the cluster has no workers yet; call client.wait_for_workers(1) first")
    if new := [worker for worker in workers if worker not in builds]:
        builds.update(client.run(eval, BUILD_OF_WORKER, workers=new, on_error="return"))
    for worker in workers:
        need_at_all(builds.get(worker) == _abi.dk_build_id(), f"the worker {worker} does not have this build of cdask")


def check_scheduler(client: Any) -> None:
    """It puts the fast steps into the graphs of arrays.   Errors: Declined."""
    if "scheduler" not in (builds := _builds.setdefault(client, {})):
        builds["scheduler"] = client.run_on_scheduler(eval, BUILD_OF_WORKER)
    need_at_all(builds["scheduler"] == _abi.dk_build_id(), "the scheduler does not have this build of cdask", OF_ARRAYS)


def has_own_options(options: dict[str, Any]) -> bool:
    return bool(options.keys() - {"scheduler", "num_workers", "optimize_graph", "traverse"} or has_dask_callbacks()
                or any(dask.config.get(name, None) for name in SETTINGS))


def scheduler_of(collections: Sequence[Any], options: dict[str, Any]) -> Any:
    given = options.get("scheduler")
    return given if is_dask_client(given) else dask.base.get_scheduler(scheduler=given, collections=collections)


def client_of(get: Any) -> Any:
    return client if is_dask_client(client := getattr(get, "__self__", get)) else None


def place_of(collections: Sequence[Any], options: dict[str, Any]) -> Place:
    """For dataframes that Dask would compute with these options.   Errors: Declined."""
    check_version()
    if (client := client_of(get := scheduler_of(collections, options))) is not None:
        check_workers(client)
        return Place({"scheduler": client}, client, has_own_options(options))
    if get is _dask_settings.default_get:
        return Place({}, None, has_own_options(options))
    need_at_all(get in (*OWN, *OWN.values()), "the scheduler is the program's own")
    return Place({"scheduler": "sync" if OWN.get(get, get) is local.get_sync else "threads",
                  "num_workers": options.get("num_workers") or dask.config.get("num_workers", None)}, None,
                 has_own_options(options))
