"""Accelerates arrays, bags and delayed calls, whose tasks stay Dask's."""
from __future__ import annotations

import concurrent.futures
import contextlib
import contextvars
import functools
import multiprocessing.pool
import sys
from collections.abc import Iterator, Sequence
from typing import Any

import dask

from .._array_steps._allocator import reuse_memory
from .._array_steps._versions import has_array_steps, is_known
from .._for_dask import _dask_settings
from ._declined import need, reason_of
from ._report import OF_ARRAYS, Entry, need_at_all
from ._schedulers import OWN, check_scheduler, check_workers, client_of, has_own_options, scheduler_of
from ._versions import check_version

LOCAL_POOLS = concurrent.futures.ThreadPoolExecutor, concurrent.futures.ProcessPoolExecutor, multiprocessing.pool.Pool

_client: contextvars.ContextVar[Any] = contextvars.ContextVar("client", default=None)  # whose next graph gets the fast steps


def is_of_array(layer: Any) -> bool:
    """An array loses its layers when it becomes delayed objects, or the argument of one."""
    from .._array_steps._graph import may_gain
    return "chunk_type" in (layer.collection_annotations or ()) or layer.is_materialized() and any(map(may_gain, layer.values()))


def may_have_arrays(collection: Any) -> bool:
    """Delayed calls and bags may be made of arrays, as by to_zarr(compute=False). The workers of others need not import cdask."""
    if not type(collection).__module__.startswith(("dask.bag.", "dask.delayed")) or not hasattr(collection.dask, "layers"):
        return True
    return any(map(is_of_array, collection.dask.layers.values()))


def check_array_steps(collections: Sequence[Any]) -> None:
    need(sys.modules.get("dask.array") and any(map(may_have_arrays, collections)),
         "only arrays have fast steps on processes, on clusters and under callbacks")
    need_at_all(is_known("numpy"), f"NumPy {sys.modules['numpy'].__version__} is untested; upgrade cdask", OF_ARRAYS)
    need(has_array_steps(), "the setting array.kernels is off")


def get_with_fast_steps(get: Any, graph: Any, keys: Any, /, **options: Any) -> Any:
    from .._array_steps._graph import with_fast_steps
    variables = contextvars.copy_context()  # which Dask's threads inherit
    if get is not dask.multiprocessing.get:
        variables.run(reuse_memory)
    return variables.run(get, with_fast_steps(graph), keys, **options)


def local_scheduler(entry: Entry, get: Any, collections: Sequence[Any], options: dict[str, Any]) -> Any:
    """Dask's processes stay, since they are new interpreters: forks would share random generators and open files.

    Errors: Declined."""
    is_cdasks = get in (*OWN.values(), _dask_settings.get, _dask_settings.default_get)
    if is_cdasks or get in (dask.local.get_sync, dask.threaded.get) and not has_own_options(options):
        entry.uses_own_scheduler = True
        return OWN.get(get, get)
    pool = options.get("pool") or dask.config.get("pool", None)
    need_at_all(get in tuple(OWN) and (pool is None or isinstance(pool, LOCAL_POOLS)), "the scheduler is the program's own")
    check_array_steps(collections)
    entry.has_array_steps = True
    return functools.partial(get_with_fast_steps, get)


@contextlib.contextmanager
def accelerating(entry: Entry, collections: Sequence[Any], options: dict[str, Any]) -> Iterator[dict[str, Any]]:
    """Yields the options with which Dask is to compute or persist them."""
    with contextlib.ExitStack() as stack:
        try:
            check_version()
            if (client := client_of(get := scheduler_of(collections, options))) is None:
                options = {**options, "scheduler": local_scheduler(entry, get, collections, options)}
            else:
                check_array_steps(collections)
                check_workers(client)
                check_scheduler(client)
                stack.callback(_client.reset, _client.set(client))
                entry.has_array_steps = True
        except Exception as problem:
            entry.reasons.append(reason_of(problem))
        yield options


def for_cluster(client: Any, expr: Any) -> Any:
    """What a client sends in the place of an expression."""
    if _client.get() is not client:
        return expr
    from .._array_steps._graph import FastGraph
    _client.set(None)
    return FastGraph(expr)
