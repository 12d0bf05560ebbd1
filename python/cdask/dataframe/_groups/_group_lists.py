"""Functions that make a list or a string of a group's values, such as ``lambda s: sorted(set(s))``. They are translated as
functions of the natively collected lists."""
from __future__ import annotations

import dataclasses
import types
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd

from ... import _abi, _tasks
from ..._support._pandas_versions import STR, is_str
from .._functions._guesses import any_objects
from .._functions._meta import example_index
from .._functions._translated import on_partition, translated
from .._functions._user_meta import mapping_of
from .._translation._bytecode import instructions_of
from .._translation._lists import GroupValues
from .._translation._translate import Translation
from .._translation._values import Untranslatable, value_of
from ._group_recipes import Recipe

COLLECTORS = frozenset(("sorted", "list", "tolist", "to_list", "join"))


class OfLists:
    """Calls a function with each list of a partition, or with a Series of it."""

    def __init__(self, func: Callable, dtype: Any, as_series: bool = False, item_dtype: Any = None) -> None:
        self.func, self.dtype, self.__name__ = func, dtype, func.__name__
        self.as_series, self.item_dtype = as_series, item_dtype

    def __call__(self, lists: pd.Series) -> pd.Series:
        groups = (pd.Series(one, dtype=self.item_dtype) for one in lists) if self.as_series else lists.tolist()
        return pd.Series(np.fromiter(map(self.func, groups), object, len(lists)), lists.index, self.dtype, lists.name)


def in_python(lists: Any, function: OfLists, example: pd.Series) -> Any:
    example = example.rename(lists.name).set_axis(example_index(lists._frame))
    return dataclasses.replace(mapping_of(lists, function), build=_abi.dk_map_rows).typed(example)


def may_collect(func: Any) -> bool:
    """Other functions are better translated to aggregates, which keep no values."""
    if not isinstance(func, types.FunctionType):
        return getattr(func, "__name__", None) in COLLECTORS
    code = func.__code__
    return not COLLECTORS.isdisjoint(code.co_names) or any(one.op == "each" for one in instructions_of(code, code.co_firstlineno))


def translation_of(lists: Any, item: type, func: Callable) -> Translation:
    made = Translation(lists, func, (), {})
    made.finish(made.run(value_of(GroupValues(lists, item, lists))))
    may_need_index = made.has_unseen("local") or made.scope.speculative
    if may_need_index or not made.is_complete or made.lists is None and made.plain_type != "str":
        raise Untranslatable("a function that may need the index of its group, or whose results pandas converts")
    return made


def translated_recipe(groups: Any, column: Any, func: Callable) -> Recipe | None:
    item = str if is_str(column.dtype) else {"int64": int, "float64": float}.get(str(column.dtype))
    if item is None or not may_collect(func):
        return None
    try:
        translation_of(groups._of(column)._plain().agg(list), item, func)
    except Untranslatable:
        return None

    def combine(lists: Any) -> Any:
        made = translation_of(lists, item, func)
        function = OfLists(made.function, object, isinstance(func, types.FunctionType), STR if item is str else None)
        try:
            return translated(made, lists, on_partition(function), _tasks.name_of(func), None)
        except Untranslatable:  # some lists have turned out to have other items
            return in_python(lists, function, any_objects())

    return Recipe([(column, "agg", list)], combine)
