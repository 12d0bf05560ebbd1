"""The categories of the levels of a MultiIndex."""
from __future__ import annotations

from typing import Any

import pandas as pd

from ... import _abi
from ..._conversion._dtypes import knows_categories, lists_categories
from ..._conversion._retyping import with_categories, with_levels, with_levels_like
from .._expression._index_levels import levels_of
from .._expression._kinds import new_series
from ._categories import dtype_of


def categories_of_levels(rows: Any) -> dict[int, pd.CategoricalDtype]:
    """The dtypes of the levels that list their categories, by their positions."""
    types = [level.dtype for level in levels_of(rows)] if _abi.dk_frame_index_nlevels(rows._frame) > 1 else []
    return {i: pd.CategoricalDtype(of.categories, of.ordered) for i, of in enumerate(types) if lists_categories(of)}


def with_listed_categories(key: Any) -> Any:
    """A lazy column whose type lists its categories, if it has any. Unknown ones are computed."""
    if not isinstance(key.dtype, pd.CategoricalDtype) or knows_categories(key.dtype):
        return key
    source = new_series(_abi.dk_category_source(key._frame))  # whose only partition has them without any join
    return with_categories(key, dtype_of(source if source.npartitions == 1 else key), _abi.DK_CATEGORIES_DECLARED)


def with_known_index(made: Any, key: Any) -> Any:
    """`made`, whose only level has the values of `key`, with its categories if these are known."""
    return with_levels(made, {0: key._kinds()[0]}) if knows_categories(key.dtype) else made


def remember(made: Any, keys: list[Any]) -> Any:
    """`made`, whose first levels are the values of `keys`, with the categories of the keys that have some."""
    if _abi.dk_frame_index_nlevels(made._frame) == 1:
        return made
    levels = levels_of(made)
    listed = {i: with_listed_categories(key) for i, (level, key) in enumerate(zip(levels, keys))
              if level.name == key.name and all(isinstance(one.dtype, pd.CategoricalDtype) for one in (level, key))}
    return with_levels_like(made, [listed.get(i, level) for i, level in enumerate(levels)]) if listed else made
