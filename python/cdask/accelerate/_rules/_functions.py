"""Users' functions of values and rows, and mappings. pandas infers the dtype from the results, whatever `meta` says."""
from __future__ import annotations

import types
from typing import Any

import numpy as np
import pandas as pd
from dask.dataframe.utils import meta_nonempty

from .._declined import Declined, need
from .._dtypes import cannot_be_missing, dtypes_of
from .._translator import Native, Translator, rule
from ._arguments import OTHER_DTYPES, fits, kind_of_constant
from ._casts import with_floats
from ._each_partition import partitions_without

EXAMPLES = {"str": "word", "int64": 2, "float64": 0.5, "bool": True}
NUMBERS = {"int64", "float64"}
ANNOUNCED = {"b": {"bool"}, "i": NUMBERS, "u": NUMBERS, "f": NUMBERS}  # by the kind of a `meta`. Others announce strings


def result_of(rows: Native, values: Any, dtype: Any, **facts: Any) -> Native:
    name = rows.meta.name if rows.meta.ndim == 1 else None
    return rows.with_columns(values, meta=pd.Series(index=rows.meta.index, dtype=dtype, name=name), **facts)


def inferred(rows: Native, *values: Any) -> Any:
    """The dtype of a partition with such results. Since pandas 3.1 it has the storage of the input."""
    inputs, results = meta_nonempty(rows.meta) if rows.ndim == 1 else pd.Series([0]), iter(values)
    return inputs.iloc[[0] * len(values)].map(lambda _: next(results)).dtype


def can_hold(rows: Native, dtype: str, thing: Any) -> bool:
    """Whether a partition of such results can also have `thing`, which is a result of a translation."""
    from ...dataframe._translation import _translate, _values
    if _values.is_missing(thing):
        return bool(inferred(rows, EXAMPLES[dtype], thing) != "object")
    own = _translate.PLAIN_TYPES.get(_values.kind_of(thing))
    return own in (dtype, None) or {own, dtype} == NUMBERS


def translation_of(rows: Any, function: Any, args: Any, kwargs: dict[str, Any], ignores_na: bool) -> tuple[Any, list[Any] | None]:
    """Also the labels that a function of rows reads."""
    from ...dataframe._translation import _translate
    if rows.ndim == 1:
        return _translate.of_values(rows, function, args, kwargs, ignores_na), None
    from ...dataframe._functions._value_functions import type_of_rows
    common = type_of_rows(rows)
    return _translate.of_rows(rows.__getitem__, rows._names(), None if common.kind == "O" else common, function, args, kwargs)


def called(translator: Translator, rows: Native, function: Any, args: Any, kwargs: dict[str, Any], ignores_na: bool) -> Native:
    from ...dataframe._translation import _translate
    from ...dataframe._translation._values import Untranslatable, as_untranslatable, kind_of
    need(isinstance(function, (types.FunctionType, types.BuiltinFunctionType, types.MethodDescriptorType, type)),
         f"a function of the class {type(function).__name__}")
    need(not rows.has_mixed_dtypes, "the function would get integers in some partitions, and floats in others")
    try:
        with as_untranslatable():
            translation, fields = translation_of(rows.lazy, function, args, kwargs, ignores_na)
            translation.expect(ANNOUNCED.get(dtypes_of(translator.node._meta)[0].kind, {"str"}))
            dtype, floats = translation.plain_type, translation.certain_floats()
            if floats is not None:
                dtype = "float64" if translator.occurs(floats) else "int64"
            elif dtype is None:
                kinds = {_translate.PLAIN_TYPES.get(kind_of(case.thing)) for case in translation.value}
                dtype = kinds.pop() if len(kinds) == 1 else None
            if dtype is None:
                raise Untranslatable("results of several types")
            values, needs_python = translation.column(dtype)
    except Untranslatable as reason:
        raise Declined(f"{function.__name__} is not translated because of {reason}") from None
    is_odd = needs_python
    if not translation.is_complete:  # the dtype depends on which missing value it is
        is_odd = values.isna() if is_odd is None else is_odd | values.isna()
    if floats is not None and dtype == "int64":  # a float is answered by the doubt above
        is_odd, needs_python = is_odd & ~floats, needs_python & ~floats
    # In the first pass, so that a second one is not discarded too.
    others = [where for where, thing in translation.results if not can_hold(rows, dtype, thing)]
    if (where := translation.scope.conditions.any(others)) is not None:
        need(not translator.occurs(translation.scope.mask(where)), f"{function.__name__} gives several types")
    made = result_of(rows, values, inferred(rows, EXAMPLES[dtype]),
                     has_mixed_dtypes=floats is not None and dtype == "float64" and not rows.is_single)
    if is_odd is None or not translator.occurs(is_odd):
        return made
    from . import _odd_rows
    made.lazy, classes = _odd_rows.completed(translation, rows, fields, ignores_na, values, needs_python, dtype)
    need(not translator.occurs(classes == _odd_rows.TOO_MANY), f"many rows need Python to run {function.__name__}")
    return with_missing(translator, rows, made, classes, EXAMPLES[dtype], function.__name__)


def with_missing(translator: Translator, rows: Native, made: Native, classes: Any, example: Any, name: str) -> Native:
    """pandas infers the dtype of each partition from the classes of its results, which are those of _odd_rows.completed()."""
    from ._odd_rows import MISSING, VALUE
    dtype = inferred(rows, example, np.nan)
    allowed = {code: one for code, one in MISSING.items() if dtype != "object" and inferred(rows, example, one) == dtype}
    if made.bounds is None:  # nothing shows whether a partition has only missing values
        allowed = {code: one for code, one in allowed.items() if inferred(rows, one) == dtype}
    need(not translator.occurs(~classes.isin([VALUE, *allowed])), f"{name} fails for some rows, or gives another type")
    if any(inferred(rows, one) != dtype for one in allowed.values()):
        is_typed = classes.isin([VALUE, *(code for code, one in allowed.items() if inferred(rows, one) == dtype)])
        need(not translator.occurs(partitions_without(is_typed, made.bounds)), f"{name} gives no value in a partition")
    if dtype == made.meta.dtype or not allowed or not translator.occurs(classes != VALUE):
        return made
    need(dtype == np.float64 and made.meta.dtype == np.int64, OTHER_DTYPES)
    return with_floats(translator, made, [made.meta.name])


@rule("_expr", "Apply", pays=True)
def apply(translator: Translator, node: Any) -> Native:
    from ...dataframe._functions._value_functions import OF_PANDAS
    rows, kwargs = translator.rows(node.frame), dict(node.kwargs)
    need(rows.ndim == 1 or kwargs.pop("axis", 0) in (1, "columns"), "the option axis")
    need(not node.args and not OF_PANDAS & kwargs.keys(), "it has options for pandas")
    return called(translator, rows, node.function, kwargs.pop("args", ()), kwargs, False)


@rule("_expr", "Map", pays=True)
def map_values(translator: Translator, node: Any) -> Native:
    rows, mapping = translator.rows(node.frame), node.arg
    need(rows.ndim == 1, "it is applied to a dataframe")
    if type(mapping) is not dict:
        return called(translator, rows, mapping, (), {}, node.na_action == "ignore")
    kinds = set(map(kind_of_constant, mapping.values()))
    need(rows.kinds <= set("is") and fits(set(map(kind_of_constant, mapping)), rows.kinds)
         and (kinds == {"s"} or kinds <= set("if")), OTHER_DTYPES)
    dtype = pd.Series(list(mapping), dtype=rows.meta.dtype).map(mapping).dtype
    values = rows.lazy.map(mapping)
    if not cannot_be_missing(dtype):
        # pandas maps to floats where a value is missing, also if it then restores a nullable storage.
        floats = pd.Series([*mapping, None], dtype=rows.meta.dtype).map(mapping).dtype if dtype.kind in "iu" else dtype
        if floats != dtype and translator.occurs(values.isna()):
            need(max(map(abs, mapping.values())) < 2**53, "Dask rounds large integers only in some partitions")
            return result_of(rows, values.astype("float64"), floats, has_mixed_dtypes=not rows.is_single)
        return result_of(rows, values, dtype)
    has_gaps = translator.occurs(values.isna())
    return with_floats(translator, result_of(rows, values if has_gaps else values.fillna(0).astype(dtype), dtype),
                       [rows.meta.name] * has_gaps)
