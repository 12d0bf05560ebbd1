"""Where files are: on this machine, whose files the library reads itself, or elsewhere, which fsspec reaches."""
from __future__ import annotations

import os
from typing import Any

BY_NAME = (None, "fsspec", "arrow", "pyarrow")


def of_arrow(system: Any) -> tuple[Any, str] | None:
    """The file system behind one of pyarrow, None for this machine's, and the folder that it calls its root."""
    from pyarrow import fs
    if isinstance(system, fs.SubTreeFileSystem):
        below = of_arrow(system.base_fs)
        return below and (below[0], os.path.join(below[1], system.base_path))
    if isinstance(system, fs.LocalFileSystem):
        return None, ""
    if isinstance(system, fs.FileSystem):
        from fsspec.implementations.arrow import ArrowFSWrapper
        return ArrowFSWrapper(system), ""
    return None


def of_object(call: str, system: Any) -> tuple[Any, str]:
    """The same for any file system.   Errors: TypeError."""
    found = of_arrow(system)
    if found is not None:
        return found
    try:
        from fsspec import AbstractFileSystem
        from fsspec.implementations.dirfs import DirFileSystem
        from fsspec.implementations.local import LocalFileSystem
    except ImportError:
        AbstractFileSystem = DirFileSystem = LocalFileSystem = ()  # so it is none of these
    if isinstance(system, DirFileSystem):
        below, root = of_object(call, system.fs)
        return below, os.path.join(root, system.path)
    if isinstance(system, LocalFileSystem):
        return None, ""
    if isinstance(system, AbstractFileSystem):
        return system, ""
    raise TypeError(f"{call}: filesystem is a {type(system).__name__}: expected a file system of fsspec or pyarrow, or their "
                    "names")


def is_address(path: str) -> bool:
    return "://" in path and not path.startswith(("file://", "local://"))


def place_of(call: str, path: Any, filesystem: Any = None, storage_options: Any = None) -> tuple[Any, Any]:
    """The paths in the file system that has them, which is None for this machine.

    Errors: ImportError (names the package that reaches it), TypeError, ValueError."""
    is_one = isinstance(path, (str, os.PathLike))
    paths = [os.fsdecode(one) for one in ([path] if is_one else path)]
    if isinstance(filesystem, str) and filesystem not in BY_NAME:
        raise ValueError(f"{call}(filesystem={filesystem!r}): expected 'fsspec', 'arrow', or a file system")
    system, root = (None, "") if filesystem in BY_NAME else of_object(call, filesystem)
    if filesystem in BY_NAME and any(map(is_address, paths)):
        try:
            from fsspec.core import url_to_fs
        except ImportError as error:
            raise ImportError(f"{call}: install fsspec to reach files of other machines, or copy them to this one: "
                              "pip install fsspec") from error
        found = [url_to_fs(one, **(storage_options or {})) for one in paths]
        if any(other != found[0][0] for other, _ in found):
            raise ValueError(f"{call}: the paths are on different file systems: read them separately, and combine them with "
                             "concat()")
        return [one for _, one in found], found[0][0]
    paths = [os.path.join(root, one.lstrip("/") if root else one) for one in paths]
    if system is not None:
        return [system._strip_protocol(one) for one in paths], system
    paths = [one.removeprefix("local://") for one in paths]
    return paths[0] if is_one else paths, None
