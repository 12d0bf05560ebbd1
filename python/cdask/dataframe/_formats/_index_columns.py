"""Prepares the levels of an index to be stored as columns.

ORC, Delta Lake and Iceberg have no index, so they get a dataframe with these columns. For other formats the library makes them
(src/io/index_columns.h).
"""
from __future__ import annotations

import itertools
from typing import Any

from ... import _abi
from ..._conversion._dtypes import lists_categories
from ..._conversion._retyping import with_levels_like
from .._expression._index_levels import levels_of
from .._types._categories import is_category
from .._types._level_categories import with_listed_categories


def lists_strings(level: Any) -> bool:
    return bool(lists_categories(level.dtype) and level.dtype.categories.inferred_type == "string")


def with_typed_levels(rows: Any) -> Any:
    """A function's partitions have only the categories that their levels use. One that uses none would be stored with strings
    where the others have numbers or times, so all get the first categories."""
    frame = rows._frame
    if rows.npartitions == 1 or _abi.dk_frame_index_nlevels(frame) == 1:
        return rows
    levels, has_function = levels_of(rows), _abi.dk_frame_depth(frame, _abi.DK_STEP_ANY_MAP)
    listed = {i: with_listed_categories(level) for i, level in enumerate(levels)
              if is_category(level) and not lists_strings(level) and (has_function or not lists_categories(level.dtype))}
    typed = {i: level for i, level in listed.items() if not lists_strings(level)}
    return with_levels_like(rows, [typed.get(i, level) for i, level in enumerate(levels)]) if typed else rows


def stored_level_names(rows: Any) -> list[Any]:
    """As in pyarrow and src/io/index_names.h, a level whose name is missing or taken is called by its number."""
    taken, names = set(map(str, rows.columns)), []
    for level, name in enumerate(rows._example().index.names):
        numbered = (f"__index_level_{number}__" for number in itertools.count(level))
        names.append(next(one for one in itertools.chain([name], numbered) if one is not None and str(one) not in taken))
        taken.add(str(names[-1]))
    return names


def with_levels_as_columns(rows: Any, names: list[Any]) -> Any:
    """They come first, under these names."""
    is_renamed = names != list(rows._example().index.names)
    return (rows.rename_axis(names) if is_renamed else rows).reset_index()
