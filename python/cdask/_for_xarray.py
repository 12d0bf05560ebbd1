"""Tells xarray when cdask's schedulers run tasks in other processes.

xarray chooses the locks of netCDF files by Dask's scheduler, and takes one that it does not know for threads. Processes would
then write to their own copies of an open file.
"""
from __future__ import annotations

import functools
import sys
from typing import Any

from . import _compute, _dask_settings
from ._after_import import after_import


def kind_of(get: Any) -> str | None:
    """xarray's word for a scheduler of cdask's that is not in this process; None for any other."""
    if get in (_dask_settings.get, _dask_settings.default_get):
        get = _compute.chosen_scheduler() or ("distributed" if _compute.has_default_client() else None)
    if _compute.client_of(get) is not None or get == "distributed":
        return "distributed"
    name = get if isinstance(get, str) else getattr(get, "scheduler_name", "")
    return "multiprocessing" if name.lower() in ("processes", "multiprocessing") else None


def extend_detection() -> None:
    original = getattr(sys.modules.get("xarray.backends.locks"), "get_dask_scheduler", None)
    if original is None:
        return

    @functools.wraps(original)
    def get_dask_scheduler(get: Any = None, collection: Any = None) -> Any:
        found = original(get, collection)
        return kind_of(sys.modules["dask.base"].get_scheduler(get, collection)) or found if found == "threaded" else found

    for name, module in list(sys.modules.items()):
        if name.startswith("xarray.") and vars(module).get("get_dask_scheduler") is original:
            vars(module)["get_dask_scheduler"] = get_dask_scheduler


def announce_schedulers() -> None:
    after_import("xarray", extend_detection)
