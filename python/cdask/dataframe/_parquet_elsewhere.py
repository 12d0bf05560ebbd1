"""Parquet files that are not on this machine: they are written here, and copied through fsspec."""
from __future__ import annotations

import shutil
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any


def write_elsewhere(system: Any, path: str, write: Callable[[Path], Any], overwrite: bool) -> None:
    """Has the files written into a folder of this machine, and copies them when they are complete."""
    folder = Path(tempfile.mkdtemp(prefix="cdask-"))
    try:
        write(folder / "all")
        if overwrite and system.exists(path):
            system.rm(path, recursive=True)
        system.makedirs(path, exist_ok=True)
        for file in sorted(one for one in (folder / "all").rglob("*") if one.is_file()):
            target = f"{path.rstrip('/')}/{file.relative_to(folder / 'all')}"
            system.makedirs(target.rpartition("/")[0], exist_ok=True)
            system.put_file(str(file), target)
    finally:
        shutil.rmtree(folder, ignore_errors=True)
