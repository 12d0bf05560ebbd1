"""Runs unchanged Dask programs on cdask's engine.

Use ``python -m cdask.accelerate script.py``, ``%load_ext cdask.accelerate`` or :func:`install`. All objects stay Dask's. Each
computation runs natively as far as that gives Dask's answer, and the rest runs as Dask's tasks.
"""
from __future__ import annotations

from typing import Any

from .._for_dask import _dask_rechunk
from .._support._after_import import after_import
from . import _hooks
from ._report import Report
from ._versions import name_old_dask

__all__ = ["install", "uninstall"]


def install(*, report: bool = False, compare: bool = False) -> None:
    """Accelerates the computations that follow, also those of collections that exist already.

    Call it before ``from dask import compute``, since a name that is imported earlier keeps Dask's own function.

    Parameters
    ----------
    report : bool
        Whether each computation is described on standard error: its line, the time of each part, what ran natively, and every
        obstacle, the most expensive first.
    compare : bool
        Whether Dask computes each dataframe, array and bag too. The report then has both times and any difference. Your
        functions run twice, but files are written once.
    """
    _hooks.install(Report(report or compare, compare))
    _dask_rechunk.is_accelerated = True
    after_import("dask", name_old_dask)


def uninstall() -> None:
    """Leaves the computations that follow to Dask."""
    _hooks.uninstall()
    _dask_rechunk.is_accelerated = False


def load_ipython_extension(shell: Any) -> None:
    """Called by ``%load_ext cdask.accelerate``."""
    install()


def unload_ipython_extension(shell: Any) -> None:
    """Called by ``%unload_ext cdask.accelerate``."""
    uninstall()
