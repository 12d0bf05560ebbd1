"""What the rules of readers share."""
from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from fsspec.implementations.local import LocalFileSystem

from .._declined import need


def located(fs: Any, paths: Sequence[str]) -> tuple[list[str], dict[str, Any]]:
    """The paths and options with which cdask's readers open these files."""
    need(not any(mark in path for path in paths for mark in "*?["), "a file name looks like a pattern")
    if type(fs) is LocalFileSystem:
        return list(paths), {}
    need(not fs.storage_args and not hasattr(fs, "fs"), "its file system wraps another")
    return list(map(fs.unstrip_protocol, paths)), {"storage_options": fs.storage_options}


def selected(lazy: Any, meta: Any) -> Any:
    """The columns that Dask's optimizer has left."""
    return lazy[meta.name if meta.ndim == 1 else meta.columns.tolist()]
