"""The small computations by which a reader plans. They run in the caller's thread, and no profiler or progress bar sees them."""
from __future__ import annotations

import contextlib
import ctypes
from typing import Any

from ... import _abi, _compute
from ..._binding._warnings import Told
from ..._conversion import _arrow


class Unobserved(_compute.Options):
    def observed(self) -> contextlib.AbstractContextManager[None]:  # type: ignore[override]
        return contextlib.nullcontext()


def probed(rows: Any, nrows: int) -> Any:
    """The first rows of the first partition, as the library has them. Warnings are left to the user's own computation."""
    options, table, told = Unobserved(scheduler="sync"), _abi.table_p(), Told()
    with told:
        try:
            _compute.perform(options, _abi.dk_head_partitions, rows._frame, nrows, 1, ctypes.byref(options.filled),
                             ctypes.byref(table))
        finally:
            told.texts.clear()
    try:
        return _arrow.pandas(table)
    finally:
        _abi.dk_table_unref(table)
