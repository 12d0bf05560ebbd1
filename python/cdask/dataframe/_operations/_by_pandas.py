"""Methods that work row by row. The library calculates those that it has; pandas runs the others on each partition.

What is added to the tables here is a method, and one that the library has too (src/column/functions) needs nothing here.
`explain()` shows the call. The result of a method of pandas has the types that pandas finds for two rows of made-up values;
`meta=` gives an example instead.
"""
from __future__ import annotations

import contextlib
import copy
from collections.abc import Callable
from typing import Any, NamedTuple

import numpy as np
import pandas as pd

from ... import _abi
from ..._computing._replay import PLAIN, defers_operand
from ..._support._pandas_versions import ARE_STRINGS_OBJECTS, IS_PANDAS_2
from ...delayed import Delayed
from .._calls._gaps import ARROW_INTEGERS, as_numbers, has_gaps, typed_like
from .._calls._hive_keys import beside_values
from .._calls._lookup_tables import mapped_by_table
from .._calls._native import call, signature
from .._calls._same_rows import have_other_rows, is_matched_by_position, share_partitions
from .._calls._stored_values import stored_keys
from .._expression._collections import Collection
from .._expression._kinds import MultiIndexBase
from .._functions._dispatch import arithmetic_on_partitions, attempt, dispatch
from .._functions._gather import whole
from .._functions._lookups import (
    Lookup,
    MappedByLookup,
    aligned_lookup,
    is_series,
    lazy_if_index_repeats,
    map_lookup,
    partitioned_like,
)
from .._functions._meta import as_described
from .._functions._methods import Method
from .._functions._null_bools import MapOfBools, has_bools
from .._functions._numbered import paired_if_index
from .._functions._rowwise import by_position, rowwise
from .._functions._value_functions import with_function
from .._support._method_summaries import SUMMARIES
from .._types._categories import as_values, dtype_of, has_object_categories, is_ordered
from ._all_rows import check_lists, instead
from ._expressions import BUILDERS
from ._logical_methods import with_room_for

# For categories, pandas follows Python's rules of patterns, case and whitespace, not Arrow's. These methods use none.
SAME_FOR_CATEGORIES = frozenset(("str.endswith", "str.get", "str.len", "str.slice", "str.startswith"))


def natively(function: Method, rows: Any, args: tuple, kwargs: dict[str, Any]) -> Any:
    """What the library itself makes of such a call; None: it cannot."""
    name = f"{function.accessor}.{function.__name__}" if function.accessor else function.__name__
    if name in SAME_FOR_CATEGORIES and rows.dtype == "category":
        rows = rows._like(_abi.dk_astype(rows._frame, _abi.DK_TEXT))
    if name in BUILDERS:
        made = BUILDERS[name](rows, args, kwargs)
    else:
        owner = getattr(pd.Series, function.accessor) if function.accessor else getattr(pd, type(rows).__name__)
        method = getattr(owner, function.__name__, None)
        made = method and call(name, method, rows, args, kwargs)
    is_of_strings = made is not None and function.accessor == "str"
    return with_missing_results(made, rows, function.__name__, args, kwargs) if is_of_strings else made


class PartitionOrAll(NamedTuple):
    """An argument with other rows. Its partition is used if that has the right index, which may then repeat, as in Dask."""

    partition: Any
    all_rows: Any


class AligningMethod(Method):
    """A method whose arguments pandas aligns on the index. They come from arguments_to_align()."""

    takes_partitions = True

    def __call__(self, thing: Any, *args: Any, **kwargs: Any) -> Any:

        def chosen(given: Any) -> Any:
            if isinstance(given, Lookup):
                return given.aligned(thing.index)
            if not isinstance(given, PartitionOrAll):
                return given
            return given.partition if given.partition.index.equals(thing.index) else given.all_rows

        return super().__call__(thing, *map(chosen, args), **{key: chosen(one) for key, one in kwargs.items()})


DOC = """{summary}

Follows :meth:`pandas.{follows}`. If no native kernel supports the arguments, pandas runs on each partition.

Parameters
----------
*args
    As in pandas. Lazy objects are allowed.
meta : Series, DataFrame or dtype, optional
    An example of the result, or its dtype. Default: it is inferred by running pandas on two rows of dummy values.
**kwargs
    As in pandas.

Returns
-------
Series or DataFrame
"""

OF_FUNCTIONS = """Without `meta`, the type of the result is inferred from two dummy rows, with a warning. If the function fails on
them or returns integers, the first real rows decide. A partition with other types widens the result.

A function gets the values of an integer column as integers, even if some are missing. Integers that it returns keep every
digit, even if the result has missing values.
"""
OF_NEW_VALUES = """Floats cannot hold every integer beyond 2**53. Where such an integer would be rounded, the native kernel fails.
If pandas runs the call instead, as for an argument from another dataframe, the integer is rounded.
"""
OF_CONDITIONS = f"A function is called once with the lazy object, not with each partition.\n\n{OF_NEW_VALUES}"
OF_EXPRESSIONS = """``@name`` is a variable of the caller, as in pandas. An expression that needs all rows, such as
``x > x.mean()``, is refused. Native expressions compute as ``engine="python"`` does: numexpr rounds some divisions and powers
differently, and compares uint64 as int64.
"""
NOTES = {
    "apply": f"{OF_FUNCTIONS}\nWith ``by_row=False``, the function of a Series is called once with the lazy Series.\n",
    "map": f"""{OF_FUNCTIONS}
If the mapping is a lazy Series, values are looked up in all of its rows, by a join if its index has the same type as the
values. Categories stay categories, in their order, if a dict or a pandas Series maps each to another value. A function
keeps only ordered categories.
""",
    "where": OF_CONDITIONS, "mask": OF_CONDITIONS, "clip": OF_NEW_VALUES, "fillna": OF_NEW_VALUES,
    "query": OF_EXPRESSIONS, "eval": OF_EXPRESSIONS,
    "isin": """If the argument is a lazy Series, all of its rows are searched, and its distinct values must fit in memory.
Integers are compared exactly, whatever their types. NaN matches the missing values of plain integers and bools.
""",
    "replace": "A fraction turns an integer column into floats, and a mix of strings and numbers gives objects.\n"}


def computed(values: Any) -> Any:
    """The result of a delayed object, whose type nothing else tells, or of a MultiIndex, which is no column."""
    if not isinstance(values, (Delayed, MultiIndexBase)):
        return values
    return [] if defers_operand(values) else values.compute()


def rounds_integers(decimals: Any = 0, *args: Any, **kwargs: Any) -> bool:
    """Whether round() with these arguments may change an integer."""
    places = dict(decimals).values() if isinstance(decimals, (dict, pd.Series)) else [decimals]
    return any(pd.api.types.is_integer(one) and one < 0 for one in places)


def row_method(follows: str, name: str) -> Callable:
    """The method `name` of pandas' "Series" or "DataFrame", or of an accessor such as "Series.str"."""
    accessor = follows.partition(".")[2] or None
    function = Method(accessor, name)

    def method(self: Any, *args: Any, meta: Any = None, **kwargs: Any) -> Any:
        if name == "isin":
            args, kwargs = tuple(map(computed, args)), {key: computed(one) for key, one in kwargs.items()}
        check(f"{accessor or follows}.{name}", args, kwargs)
        rows = self._series if accessor else self
        if name == "map" and not args and (keyword := "arg" if "arg" in kwargs else "func") in kwargs:
            args = (kwargs.pop(keyword),)  # pandas 3 has renamed it
        if not any(map(callable, (*args, *kwargs.values()))):  # functions of the user's may count on objects beside them
            args, kwargs = copied(args), copied(kwargs)
        if name in ("combine_first", "fillna", "mask", "where"):
            rows = typed_like(rows, (*args, *kwargs.values()), name == "fillna")
        if name == "clip":
            rows = as_numbers(rows)
        if name in ("map", "replace") and not accessor and args:
            rows = beside_values(rows, keys_of(args[0]))
        if name == "map" and not accessor and args and rows.ndim == 1:
            args = (stored_keys(args[0], rows.dtype), *args[1:])
        made = None if accessor else instead(f"{follows}.{name}", rows, args, kwargs)
        if made is None and name == "map" and is_series(rows) and not keeps_categories(rows, args):
            made = mapped_by_table(rows, None if meta is None else as_described(meta, rows.name), *args, **kwargs)
        if made is not None:
            return made
        return dispatch(lambda: attempt(natively, function, rows, args, kwargs) if meta is None else None,
                        lambda: by_pandas(function, rows, args, kwargs, meta))
    method.__name__, method.__qualname__ = name, f"{follows}.{name}"
    method.__doc__ = DOC.format(summary=SUMMARIES[accessor][name], follows=f"{follows}.{name}")
    if accessor is None and name in NOTES:
        method.__doc__ += f"\nNotes\n-----\n{NOTES[name]}"
    return method


def by_pandas(function: Method, rows: Any, args: tuple, kwargs: dict[str, Any], meta: Any) -> Any:
    """The call on each partition."""
    name = None if function.accessor else function.__name__
    is_declared, is_function = meta is not None, callable([*args, *kwargs.values(), None][0])
    if name == "round" and meta is None and rounds_integers(*args, **kwargs):  # 255 becomes 260
        return arithmetic_on_partitions(name, rows, *args, backed=ARROW_INTEGERS, **kwargs)
    if name in ("clip", "replace") and meta is None:
        rows = with_room_for(rows, (args, kwargs))
    if name == "map" and meta is None and keeps_categories(rows, args):
        meta = meta_of_map(rows, *args).astype("category")  # type: ignore[union-attr]
    if name in ("map", "apply") and meta is None and len(args) == 1 and callable(args[0]) and is_ordered(rows) and (
            made := with_order(rows, args[0], **kwargs)) is not None:
        return made
    if name in ("map", "apply") and meta is None and is_function and rows.ndim == 1 and has_object_categories(rows):
        function = OfObjects(None, name)
    elif name in ("map", "apply", "where", "mask"):
        rows, meta = prepared(name, rows, meta, args, kwargs)
    if name in ("map", "apply") and is_function:
        return with_function(function, rows, args, kwargs, meta)
    if meta is not None:
        meta = as_described(meta, rows.name if rows.ndim == 1 else None)
    elif name == "map":
        meta = meta_of_map(rows, *args, **kwargs)
    elif name == "isin":
        meta = rows._example().notna()
    elif function.accessor == "str" and function.__name__ in ("index", "rindex"):  # dummy strings lack the substring
        meta = rows._example().str.find(*args, **kwargs)
    is_of_bools = name == "map" and args and is_series(rows) and has_bools(rows)
    called: Any = MapOfBools(None, "map") if is_of_bools else copy.copy(function)
    if name in ("where", "mask", "clip"):
        args = tuple(paired_if_index(rows, one) for one in args)
        kwargs = {key: paired_if_index(rows, one) for key, one in kwargs.items()}
    if name in ("where", "mask"):
        args = tuple(with_matching_positions(name, rows, one, i == 0) for i, one in enumerate(args))
        kwargs = {key: with_matching_positions(name, rows, one, key == "cond") for key, one in kwargs.items()}
        if has_other_rows(rows, (*args, *kwargs.values())):
            called = AligningMethod(None, name)  # pandas matches the labels, and says what missing ones mean
            args, kwargs = arguments_to_align(name, rows, args, kwargs)
    if name == "map" and rows.ndim == 1 and (found := map_lookup(rows, *args, **kwargs)) is not None:
        called, args, kwargs = MappedByLookup(), (found,), {}
    if is_declared:
        called.runs_user_code = True
    called.adds_gaps = name == "map"
    return rowwise(called, rows, *args, meta=meta, **kwargs)


def with_order(column: Any, func: Callable, na_action: Any = None, **others: Any) -> Any:
    """Ordered categories stay so if a function gives each another value, and none for a missing one, as in pandas. Else None."""
    categories = dtype_of(column).categories
    try:
        values = None if others else categories.map(func)
    except Exception:  # perhaps only for a category without rows
        return None
    with contextlib.suppress(Exception):
        values = values if na_action or not has_gaps(column) or pd.isna(func(np.nan)) else None
    is_renaming = values is not None and values.nlevels == 1 and values.is_unique and not values.hasnans
    return column.cat.rename_categories(values) if is_renaming else None


def with_missing_results(made: Any, strings: Any, name: str, args: tuple, kwargs: dict[str, Any]) -> Any:
    """Where strings are objects, a predicate such as contains() is missing for a missing string, unless `na=` is given."""
    if not ARE_STRINGS_OBJECTS or made.ndim != 1 or made.dtype != "bool":
        return made
    given = signature(getattr(pd.Series.str, name)).bind(strings, *args, **kwargs).arguments
    return made if isinstance(given.get("na"), (bool, np.bool_, int)) else made.where(strings.notna())


def copied(thing: Any) -> Any:
    """What a user passes as it is now: the result is computed later, and lists may have changed by then."""
    if isinstance(thing, (pd.Series, pd.DataFrame)):
        return thing.copy(deep=IS_PANDAS_2)  # pandas 3 copies the values when somebody changes them
    if type(thing) in (list, tuple):
        return type(thing)(thing if PLAIN.issuperset(map(type, thing)) else map(copied, thing))
    if type(thing) is dict:
        return {key: copied(value) for key, value in thing.items()}
    return copy.copy(thing) if isinstance(thing, (dict, list, set, np.ndarray)) else thing


class OfObjects(Method):
    """Converts categories in the task, where a missing one stays NaN."""

    def __call__(self, thing: Any, *args: Any, **kwargs: Any) -> Any:
        return super().__call__(thing.astype(object).where(thing.notna().array, np.nan), *args, **kwargs)


def prepared(name: str, rows: Any, meta: Any, args: tuple, kwargs: dict[str, Any]) -> tuple[Any, Any]:
    """Categories as pandas needs them: what they are mapped to has other words, and where() may name any of theirs."""
    if meta is not None or getattr(rows, "dtype", None) != "category":
        return rows, meta
    if name in ("map", "apply"):
        return as_values(rows), None
    return rows, rows._example()


def arguments_to_align(name: str, rows: Any, args: tuple, kwargs: dict[str, Any]) -> tuple[tuple, dict[str, Any]]:
    """What each partition of `rows` needs of the arguments of where() or mask()."""
    is_by_index = kwargs.get("axis") in (None, 0, "index") and _abi.dk_frame_index_nlevels(rows._frame) == 1

    def needed(given: Any, is_condition: bool) -> Any:
        if not have_other_rows(rows, given) or share_partitions(rows, given):
            return given
        is_joinable = is_by_index and (not is_condition or all(of.kind == "b" for of in given._types()))
        if is_joinable and (found := aligned_lookup(rows.index.to_series(), given)) is not None:
            # Both methods replace the rows that the condition lacks.
            return found._replace(values=found.values.fillna(name == "mask") if is_condition else found.values, found=None)
        all_rows = whole(given, rows.npartitions)
        own = partitioned_like(rows, given) if rows.npartitions > 1 else None
        return all_rows if own is None else PartitionOrAll(own, all_rows)

    return (tuple(needed(one, i == 0) for i, one in enumerate(args)),
            {key: needed(one, key == "cond") for key, one in kwargs.items()})


def with_matching_positions(name: str, rows: Any, given: Any, is_condition: bool) -> Any:
    """where() and mask() both replace the rows that the condition lacks."""
    if not is_matched_by_position(rows, given):
        return lazy_if_index_repeats(rows, given)
    return by_position(rows, given, keeps_all=False, fill=name == "mask" if is_condition else np.nan)


def has_other_rows(rows: Any, given: tuple) -> bool:
    """Whether one of the lazy objects among the arguments has other rows than `rows`."""
    return any(have_other_rows(rows, one) for one in given)


def keys_of(mapping: Any) -> Any:
    """What map() or replace() looks for."""
    if isinstance(mapping, (dict, pd.Series)):
        return mapping.keys()
    return mapping if isinstance(mapping, (list, tuple)) else [mapping]


def keeps_categories(rows: Any, args: tuple) -> bool:
    """Whether map() with these arguments gives categories."""
    return bool(args) and getattr(rows, "dtype", None) == "category" and is_one_to_one(args[0])


def is_one_to_one(mapping: Any) -> bool:
    """Whether pandas maps categories by it to categories, in the same order."""
    values = pd.Series(mapping) if type(mapping) is dict else mapping
    if not isinstance(values, pd.Series) or values.index.nlevels > 1 or values.hasnans or values.index.hasnans:
        return False
    return pd.api.types.infer_dtype(values) in ("string", "integer", "floating") and values.is_unique


def meta_of_map(series: Any, func: Any = None, *args: Any, **kwargs: Any) -> pd.Series | None:
    """What a dict or a Series maps to; made-up values are not in it."""
    if isinstance(func, (dict, pd.Series)):
        return pd.Series(list(func.values()) if isinstance(func, dict) else func.array, name=series.name)
    return pd.Series(dtype=func._types()[0], name=series.name) if isinstance(func, Collection) else None


def check_replace(to_replace: Any = None, *value: Any, regex: Any = False, method: Any = None, **others: Any) -> None:
    """pandas 2 would take the new values from the neighbouring rows, which may lie in another partition.   Errors: ValueError."""
    if method is not None or not (value or "value" in others or any(map(pd.api.types.is_dict_like, (to_replace, regex)))):
        raise ValueError("replace() must specify either 'value', a dict-like 'to_replace', or dict-like 'regex'. To take values "
                         "from neighbouring rows, use mask() and then ffill() or bfill()")


def check(name: str, args: tuple, kwargs: dict[str, Any]) -> None:
    """Refuses what needs rows of other partitions, or changes the object.   Errors: NotImplementedError."""
    check_lists(name, args, kwargs)
    if kwargs.get("inplace"):
        raise NotImplementedError(f"{name}(inplace=True): lazy objects do not change; use the result")
    if IS_PANDAS_2 and name in ("Series.replace", "DataFrame.replace"):
        check_replace(*args, **kwargs)
    if kwargs.get("limit") is not None:
        raise NotImplementedError(f"{name}() can only work row by row here, and with these arguments it needs all rows: "
                                  "compute() first")
