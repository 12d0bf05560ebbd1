"""Dask's own :mod:`dask.array`, computed by cdask's schedulers. Importing this module makes them Dask's default."""
import importlib
from typing import Any

from ._for_dask._dask_settings import adopt

__path__: list[str] = []  # its submodules are Dask's, too
globals().update(adopt("array"))


def __getattr__(name: str) -> Any:
    return getattr(importlib.import_module("dask.array"), name)
