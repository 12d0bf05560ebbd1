"""Keeps Dask's nanny from counting the mapped pages of spill files, which are page cache that the system can reclaim. The worker
unmaps them every few milliseconds (_dask_spill.py), but a task can map them faster than that.

The nanny gets the source of this file, which needs only Dask.
"""
from __future__ import annotations

import os
from typing import Any

import psutil
from distributed import NannyPlugin

from .._support import _patches


def resident_nbytes(pid: int, folder: str) -> int:
    """Without the unnamed files in `folder`. One pass reads all, so it does not matter when their pages are unmapped."""
    prefix, total, counts = os.fsencode(os.path.join(os.path.realpath(folder), "")), 0, True
    with open(f"/proc/{pid}/smaps", "rb") as lines:
        for line in lines:
            if not line[:1].isupper():  # the head of a mapping
                counts = not (prefix in line and line.endswith(b" (deleted)\n"))
            elif counts and line.startswith(b"Rss:"):
                total += int(line.split()[1]) << 10
    return total


def fits(nanny: Any) -> bool:
    manager, pid = nanny.memory_manager, nanny.pid
    most = manager.memory_limit * manager.memory_terminate_fraction
    try:
        if not pid or psutil.Process(pid).memory_info().rss <= most:
            return bool(pid)
        if os.path.exists("/proc/self/smaps"):
            return resident_nbytes(pid, nanny.worker_dir) <= most
        _patches.warn("this system does not report the resident pages of each file", _patches.MEMORY_MONITOR.guarantee, nanny)
        return False
    except (OSError, TypeError, psutil.Error):  # the worker is starting or has ended
        return False


class SpillFilePlugin(NannyPlugin):
    def setup(self, nanny: Any) -> None:
        if nanny.memory_manager.memory_terminate_fraction and not hasattr(nanny, "cdask_is_patched"):
            nanny.cdask_is_patched = True  # each new worker sends the plugin
            _patches.wrap(_patches.MEMORY_MONITOR, lambda check: None if fits(nanny) else check(), nanny)
