"""The operations that _deferred_schema.py records: they compute nothing when they are built, and no value of their results
depends on the index."""
from __future__ import annotations

from typing import Any

import numpy as np

from ..._conversion import _carried
from .._calls._same_rows import is_beside

OPERATORS = frozenset(f"__{name}__" for name in (
    "add radd sub rsub mul rmul truediv rtruediv floordiv rfloordiv mod rmod pow rpow and or xor invert neg eq ne lt le gt ge "
    "getitem").split())
ROW_WISE = frozenset("abs assign astype between drop dropna fillna isin isna isnull notna notnull rename round to_frame".split())
REDUCTIONS = frozenset("count max mean min std sum var".split())
OF_GROUPS = REDUCTIONS | {"first", "last", "nunique", "size"}
AGGREGATES = OF_GROUPS | {"agg", "aggregate", "value_counts"}
METHODS = ROW_WISE | AGGREGATES | {"groupby"}
# Parameters by which a method looks at the index, or changes its object.
REFUSED = frozenset(("axis", "index", "inplace", "level", "method"))
WITH_CONTAINERS = frozenset(("__getitem__", "agg", "aggregate", "astype", "drop", "dropna", "groupby", "isin", "rename"))


def drops_index(name: str) -> bool:
    return name in AGGREGATES


def writes_no_index(name: str, kwargs: dict[str, Any]) -> bool:
    return kwargs.get("index" if name == "to_csv" else "write_index") is False


def rows_of(lazy: Any) -> Any:
    """Of groups, their rows."""
    return lazy._rows if hasattr(type(lazy), "get_group") else lazy


def has_rows(thing: Any) -> bool:
    return hasattr(type(thing), "partitions")


def is_selection(lazy: Any, key: Any) -> bool:
    """Whether `key` names one or several columns."""
    rows = rows_of(lazy)
    names = rows._names() if has_rows(rows) and rows.ndim == 2 else []
    return bool(names) and all(isinstance(one, str) and one in names for one in (key if type(key) is list else [key]))


def leaves(thing: Any) -> list[Any]:
    if type(thing) not in (list, tuple, dict):
        return [thing]
    return [leaf for one in (thing.values() if type(thing) is dict else thing) for leaf in leaves(one)]


def fits_method(name: str, first: Any, args: tuple, kwargs: dict[str, Any]) -> bool:
    """Whether the arguments give a method one of the meanings that leave the index alone."""
    given = [*args, *kwargs.values()]
    if name in ("agg", "aggregate"):
        return not has_rows(first) and all(isinstance(one, str) and one in OF_GROUPS for one in leaves(
            [*args, *(one[-1] if type(one) is tuple else one for one in kwargs.values())]))
    if name == "groupby":
        return len(args) < 2 and is_selection(first, args[0] if args else kwargs.get("by"))
    if name == "__getitem__":
        return is_selection(first, args[0]) or has_rows(args[0]) and args[0].ndim == 1 and args[0].dtype.kind == "b"
    if name in ("drop", "rename"):
        return not args and list(kwargs) == ["columns"]
    if name in ("isin", "astype"):
        return not any(map(has_rows, given)) and not any(str(one) == "category" for one in leaves(given))
    return not args or name not in AGGREGATES and name != "dropna"


def is_deferrable(name: str, args: tuple, kwargs: dict[str, Any], drafts: list[Any]) -> bool:
    """Whether to record the method `name` of `args[0]`. `drafts` are the arguments that stand for deferred objects."""
    given = [*args[1:], *kwargs.values()]
    plain: tuple[type, ...] = (str, int, float, type(None), *((type, np.dtype) if name == "astype" else ()))
    others = [one for one in given if not any(one is draft for draft in drafts)]
    others = leaves(others) if name in WITH_CONTAINERS else others
    if REFUSED & kwargs.keys() or not all(isinstance(one, plain) for one in others):
        return False
    is_selected = name == "__getitem__" and len(drafts) == 1
    if not is_selected and any(of == "category" or _carried.is_objects(of) for of in rows_of(args[0])._types()):
        return False  # examples of these are computed
    tables = list(filter(has_rows, drafts))  # which the index aligns, if their rows differ
    return fits_method(name, args[0], args[1:], kwargs) and all(is_beside(tables[0], one) for one in tables[1:])
