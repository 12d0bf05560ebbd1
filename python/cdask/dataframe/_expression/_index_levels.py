"""The levels of the index as lazy columns, and the name of a MultiIndex, which describes them."""
from __future__ import annotations

import ctypes
import re
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from ... import _abi
from ..._binding._lifetime import Lazy
from ..._conversion import _labels
from ._kinds import new_series

if TYPE_CHECKING:
    from .._frames import Series

LEVEL_TYPE = re.compile(rb"(?s)(.(?:\+\d+\+)?)(?:\[(\d+)\])?")  # and the length of its categories
LENGTH = re.compile(rb"(\d*):")


def levels_of(rows: Any) -> list[Series]:
    """The levels of the index, each a series with the same rows."""
    return [new_series(_abi.dk_index_level(rows._frame, i)) for i in range(_abi.dk_frame_index_nlevels(rows._frame))]


def level_called(rows: Any, level: Any) -> Series:
    """A level by its name or number.   Errors: KeyError, IndexError."""
    return levels_of(rows)[level_position(rows, level)]


def level_position(rows: Any, level: Any) -> int:
    """The position of that level.   Errors: KeyError, IndexError."""
    levels = levels_of(rows)
    for i, one in enumerate(levels):
        if one.name == level and level is not None:
            return i
    if not isinstance(level, int):
        raise KeyError(f"Level {level} not found")
    if not -len(levels) <= level < len(levels):
        raise IndexError(f"Too many levels: Index has only {len(levels)} level{'s' if len(levels) > 1 else ''}, not {level + 1}")
    return level % len(levels)


def level_names(rows: Any) -> list[Any]:
    return [level.name for level in levels_of(rows)]


def kinds_of_levels(frame: Any) -> list[int]:
    """The types of the levels of the index of `frame`."""
    count = _abi.dk_frame_index_nlevels(frame)
    if count == 1:
        return [_abi.dk_frame_index_dtype(frame)]
    levels = [_abi.dk_index_level(frame, i) for i in range(count)]
    kinds = [_abi.dk_frame_column_dtype(level, 0) for level in levels]
    for level in levels:
        _abi.dk_forget(level)
    return kinds


def with_labels(rows: Any, make: Callable[[Any], Any]) -> Any:
    """The same rows with labels that `make` makes of theirs, a lazy column."""
    if not hasattr(rows, "columns"):
        return with_labels(rows.to_frame("0"), make)["0"].rename(rows.name)
    labels = rows.index.to_series().rename("label")
    return rows.set_index(make(labels).rename(rows.index.name), sort=False)


def split_levels(frame: Any) -> list[list[bytes]]:
    """The type, the categories and the name of each level, as they are encoded; none for an index of one level."""
    if _abi.dk_frame_index_nlevels(frame) == 1:
        return []
    index = Lazy(_abi.dk_index(frame))
    name, at, levels = _abi.dk_frame_column_name(index._frame, 0), 1, []
    while (kind := LEVEL_TYPE.match(name, at)) and (length := LENGTH.match(name, kind.end() + int(kind[2] or 0))):
        at = length.end() + int(length[1] or 0)
        levels.append([kind[1], name[kind.end():length.start()], name[length.start():at]])
    return levels


def with_levels_described(rows: Any, levels: list[list[bytes]]) -> Any:
    """The same row keys under another description of their levels: the opposite of split_levels()."""
    if not hasattr(rows, "columns"):
        return with_levels_described(rows.to_frame("0"), levels)["0"].rename(rows.name)
    name = _labels.PARTS.encode() + b"".join(kind + (b"[%d]" % len(categories) if categories else b"") + categories + called
                                             for kind, categories, called in levels)
    index = Lazy(_abi.dk_index(rows._frame))
    renamed = Lazy(_abi.dk_rename(index._frame, name))
    return rows._like(_abi.dk_set_index(rows._frame, renamed._frame, ctypes.byref(_abi.dk_set_index_options(no_sort=True))))
