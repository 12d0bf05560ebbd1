"""Asks and tells the library where a column comes from (src/frame/expr/lineage.h)."""
from __future__ import annotations

from typing import Any

from .. import _abi
from .._binding._lifetime import array_type


def lineage(name: str, *frames: Any) -> Any:
    return _abi.dk_call(f"lineage.{name}".encode(), array_type(_abi.dk_frame, len(frames))(*frames), len(frames))
