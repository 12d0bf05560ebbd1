"""Writes to what only fsspec reaches, and to open files. Such places have no commit: see docs/writing.md."""
from __future__ import annotations

import contextlib
import io
import os
import shutil
import tempfile
import uuid
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any


@contextlib.contextmanager
def local_folder() -> Iterator[Path]:
    with tempfile.TemporaryDirectory(prefix="cdask-") as folder:
        yield Path(folder)


def write_partition(part: Any, method: str, url: str, options: dict[str, Any]) -> str:
    """part.to_csv(url, **options), or another method of pandas."""
    getattr(part, method)(url, **options)
    return url


def upload_file(target: Any, mode: str, encoding: str, storage_options: Any, write: Callable[[Path], Any]) -> None:
    """Has one file written on this machine, and copies it to a URL or an open file when it is complete."""
    with local_folder() as folder:
        made = folder / (os.path.basename(target.partition("::")[0]) if isinstance(target, str) else "file")
        write(made)
        if isinstance(target, io.TextIOBase):
            with open(made, encoding=encoding, newline="") as text:
                shutil.copyfileobj(text, target)
            return
        with open(made, "rb") as source, contextlib.ExitStack() as stack:
            if isinstance(target, str):
                import fsspec
                target = stack.enter_context(fsspec.open(target, f"{mode}b", compression=None, **(storage_options or {})))
            shutil.copyfileobj(source, target)


def upload_folder(system: Any, folder: str, overwrite: bool, write: Callable[[Path], Any]) -> None:
    """Has a dataset written on this machine, and copies it. No old file goes before all new ones are uploaded."""
    folder = folder.rstrip("/")
    staging = f"{folder}/.cdask-{uuid.uuid4().hex}"
    with local_folder() as local:
        write(local / "all")
        names = sorted(str(one.relative_to(local / "all")) for one in (local / "all").rglob("*") if one.is_file())
        old = system.find(folder) if system.exists(folder) else []
        try:
            system.makedirs(staging, exist_ok=True)
            for i, name in enumerate(names):
                system.put_file(str(local / "all" / name), f"{staging}/{i}")
        except BaseException:
            with contextlib.suppress(Exception):
                system.rm(staging, recursive=True)
            raise
    for i, name in enumerate(names):
        system.makedirs(f"{folder}/{name}".rpartition("/")[0], exist_ok=True)
        system.cp_file(f"{staging}/{i}", f"{folder}/{name}")
    stale = set(old if overwrite else (one for one in old if one.endswith(("/_metadata", "/_common_metadata"))))
    for one in sorted(stale - {f"{folder}/{name}" for name in names}):
        system.rm_file(one)
    system.rm(staging, recursive=True)
