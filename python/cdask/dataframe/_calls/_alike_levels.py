"""Gives the indexes of several dataframes types in which the library finds equal values equal."""
from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ... import _abi
from .._expression._index_levels import levels_of, with_new_levels
from .._types._categories import as_values_unless_alike, has_object_categories
from ._hive_keys import beside_columns


def as_floats_if_mixed(levels: Sequence[Any]) -> list[Any]:
    """Levels that are compared as parts of row keys, in which no integer equals a float."""
    kinds = {level.dtype.kind for level in levels}
    return [level._cast("float64") for level in levels] if {"f"} < kinds <= {*"iuf"} else list(levels)


def alike_indexes(indexes: Sequence[Any]) -> list[Any]:
    """Indexes of one level, as lazy columns."""
    return as_values_unless_alike(beside_columns(list(indexes)))


def alike_levels(levels: Sequence[Any]) -> list[Any]:
    """The levels at one position of several MultiIndexes. Python objects in their place would not compare any better."""
    return list(levels) if any(map(has_object_categories, levels)) else as_floats_if_mixed(alike_indexes(levels))


def with_alike_levels(frames: list[Any]) -> list[Any]:
    """Rows whose indexes are matched or stacked, level by level."""
    count, *others = {_abi.dk_frame_index_nlevels(rows._frame) for rows in frames}
    if others or count == 1 and all(_abi.dk_frame_index_type(rows._frame) != _abi.DK_CATEGORY for rows in frames):
        return frames
    old = list(map(levels_of, frames))
    new = zip(*map(alike_levels if count > 1 else alike_indexes, zip(*old, strict=True)), strict=True)
    return [with_new_levels(rows, {i: level for i, level in enumerate(made) if level is not own[i]})
            for rows, own, made in zip(frames, old, new, strict=True)]
