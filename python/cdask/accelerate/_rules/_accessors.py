"""The accessors `str`, `dt` and `cat`."""
from __future__ import annotations

from typing import Any

import numpy as np

from .._declined import need
from .._dtypes import cannot_be_missing
from .._translator import Native, Translator, rule
from ._casts import with_floats

KINDS = {"str": "s", "dt": "Mm", "cat": "c"}
MEMBERS = {
    "str": """capitalize contains count endswith find fullmatch get isalnum isalpha isdigit islower isnumeric isspace isupper len
              ljust lower lstrip match pad removeprefix removesuffix replace rjust rstrip slice startswith strip title upper zfill
              __getitem__""".split(),
    "dt": """ceil date day day_name day_of_week day_of_year dayofweek dayofyear days days_in_month floor hour is_leap_year
             is_month_end is_month_start microsecond minute month month_name normalize quarter round second seconds strftime
             total_seconds tz_convert weekday year""".split(),
    "cat": ["codes"]}


@rule("_accessor", "PropertyMap FunctionMap", pays=True)
def member(translator: Translator, node: Any) -> Native:
    accessor, name = node.accessor, node.attr
    need(name in MEMBERS.get(accessor, ()), "it has no native rule")
    rows = translator.rows(node.frame, KINDS[accessor])
    lazy = getattr(getattr(rows.lazy, accessor), name)
    if "args" in node._parameters:
        need(all(one is None or isinstance(one, (str, int, slice, tuple)) for one in (*node.args, *node.kwargs.values())),
             "an argument is no plain value")
        lazy = lazy(*node.args, **node.kwargs)
    meta = translator.meta()
    made = rows.with_columns(lazy, meta=meta)
    if name == "date" or rows.meta.dtype == np.dtype(object):  # which have other missing values in pandas
        need(not translator.has_nulls(rows.lazy), "its input has missing values")
    elif accessor != "cat" and lazy.dtype.kind == "i" and cannot_be_missing(lazy.dtype):
        made.meta = rows.meta.astype(lazy.dtype) if accessor == "str" else meta
        return with_floats(translator, made, [meta.name] if translator.has_nulls(rows.lazy) else [])
    return made
