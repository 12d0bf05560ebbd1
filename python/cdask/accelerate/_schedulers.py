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
from .._for_dask._dask_scheduler import has_dask_callbacks
from .._support._clients import is_dask_client
from .._support._requirements import OLDEST, release_of
from ._declined import Declined, need

NEWEST_DASK = "2026.11"  # that the rules are tested with
OWN: dict[Any, Any] = {dask.local.get_sync: local.get_sync, dask.threaded.get: local.get_threads,
                       dask.multiprocessing.get: local.get_processes}
# Of Dask's local schedulers, which cdask's would ignore.
SETTINGS = ("pool", "cache", "rerun_exceptions_locally", "func_loads", "func_dumps", "multiprocessing.context",
            "multiprocessing.initializer")
BUILD_OF_WORKER = ("__import__('importlib.util').util.find_spec('cdask') and "
                   "__import__('cdask._abi')._abi.dk_build_id()")

_builds: weakref.WeakKeyDictionary[Any, dict[str, Any]] = weakref.WeakKeyDictionary()  # of each client's workers


@dataclasses.dataclass
class Place:
    options: dict[str, Any]  # for cdask.compute()
    client: Any = None
    needs_graph: bool = False  # the caller observes or steers Dask's tasks, or does not wait for them


def check_version() -> None:
    need(release_of(OLDEST["dask"]) <= release_of(dask.__version__) <= release_of(NEWEST_DASK),
         f"Dask {dask.__version__} is untested; this cdask accelerates {OLDEST['dask']} to {NEWEST_DASK}")


def check_workers(client: Any) -> None:
    need(not client.asynchronous, "an asynchronous client cannot be asked for its workers")
    workers, builds = list(client.nthreads()), _builds.setdefault(client, {})
    need(workers, "the cluster has no workers yet")
    if new := [worker for worker in workers if worker not in builds]:
        builds.update(client.run(eval, BUILD_OF_WORKER, workers=new, on_error="return"))
    for worker in workers:
        need(builds.get(worker) == _abi.dk_build_id(), f"the worker {worker} does not have this build of cdask")


def has_own_options(options: dict[str, Any]) -> bool:
    return bool(options.keys() - {"scheduler", "num_workers", "optimize_graph", "traverse"} or has_dask_callbacks()
                or any(dask.config.get(name, None) for name in SETTINGS))


def scheduler_of(collections: Sequence[Any], options: dict[str, Any]) -> Any:
    return dask.base.get_scheduler(scheduler=options.get("scheduler"), collections=collections)


def place_of(collections: Sequence[Any], options: dict[str, Any]) -> Place:
    """For dataframes that Dask would compute with these options.   Errors: Declined."""
    check_version()
    given = options.get("scheduler")
    get = given if is_dask_client(given) else scheduler_of(collections, options)
    if is_dask_client(client := getattr(get, "__self__", get)):
        need(not hasattr(sys.modules["distributed.utils"].thread_state, "key"), "it was started by a task")
        check_workers(client)
        return Place({"scheduler": client}, client, has_own_options(options))
    if get is _dask_settings.default_get:
        return Place({}, None, has_own_options(options))
    need(get in (*OWN, *OWN.values()), "the scheduler is the program's own")
    return Place({"scheduler": "sync" if OWN.get(get, get) is local.get_sync else "threads",
                  "num_workers": options.get("num_workers") or dask.config.get("num_workers", None)}, None,
                 has_own_options(options))


def own_scheduler(collections: Sequence[Any], options: dict[str, Any]) -> Any:
    """cdask's counterpart of the local scheduler on which Dask would run arrays, bags or delayed calls.   Errors: Declined."""
    check_version()
    need(not has_own_options(options), "callbacks or options need Dask's own scheduler")
    get = scheduler_of(collections, options)
    for dasks, ours in OWN.items():
        if get is dasks:
            return ours
    raise Declined("arrays, bags and delayed calls stay on the program's cluster or scheduler")
