"""The versions of the tables that a lazy object reads (cdask/snapshot.h), also on their way through a graph of Dask's."""
from __future__ import annotations

from typing import Any

from .. import _abi
from . import _errors

DECLARATION = "cdask.versions\n"  # begins the argument by which a delayed call declares them


def versions_of(frame: Any) -> str:
    return str(_errors.text(_abi.dk_frame_versions, frame))


class Versioned(str):
    """An argument of a task that carries them. Dask's optimizers rename and fuse tasks, but keep their arguments. Its pickle is
    the plain string, as a scheduler may not have cdask."""

    is_in_use = False  # until then, no graph is worth searching
    versions: str

    def __reduce__(self) -> Any:
        return str, (str(self),)
