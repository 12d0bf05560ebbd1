"""Changes of dtype."""
from __future__ import annotations

import dataclasses
from typing import Any

import numpy as np
import pandas as pd
from pandas.tseries.api import guess_datetime_format

from ...dataframe._calls._same_rows import columns_of
from ...dataframe._operations._to_datetime import of_column
from .._declined import need
from .._dtypes import cannot_be_missing, dtypes_of, is_supported, kind_of
from .._translator import Native, Translator, class_of, rule
from ._arguments import OTHER_DTYPES, need_defaults

KEEP_VALUES = ("_expr.Projection", "_expr.Filter", "_expr.DropnaFrame", "_repartition.Repartition")


def with_floats(translator: Translator, made: Native, labels: list[Any]) -> Native:
    """pandas has floats for these columns of integers, in the partitions where they have missing values."""
    if not labels:
        return made
    is_frame = made.meta.ndim == 2
    need(all(dtype.kind in "iu" for dtype in dtypes_of(made.meta[labels] if is_frame else made.meta)),
         "a column of bools has missing values")
    for column in columns_of(made.lazy[labels] if is_frame else made.lazy) if not made.is_single else ():
        need(not translator.occurs(column.astype("float64").abs() >= 2**53), "Dask rounds large integers only in some partitions")
    dtypes = dict.fromkeys(labels, "float64") if is_frame else "float64"
    return dataclasses.replace(made, lazy=made.lazy.astype(dtypes), meta=made.meta.astype(dtypes),
                               has_mixed_dtypes=not made.is_single)


def cast(translator: Translator, rows: Native, column: Any, dtype: Any) -> Any:
    """A cast that can fail is a doubt, so that it fails before any of Dask's tasks has run."""
    own = column._types()[0]
    kinds = kind_of(own), kind_of(dtype)
    need(is_supported(dtype), f"a cast to {dtype}")
    if kinds[1] == "s":
        need(kinds[0] in "sibu" or own == np.float64 and not rows.has_mixed_dtypes, OTHER_DTYPES)
        return column.astype("string" if dtype.na_value is pd.NA else dtype)
    if kinds[1] == "c":
        need(kinds[0] == {"string": "s", "integer": "i"}[dtype.categories.inferred_type], OTHER_DTYPES)
        return column.astype(dtype)
    need(set(kinds) <= set("biuf") or kinds[0] == "s" and dtype in (np.float64, np.int64), OTHER_DTYPES)
    made = column.astype(dtype)
    is_safe = kinds[0] != "s" and (dtype.kind == "f" or np.can_cast(*(getattr(one, "numpy_dtype", one) for one in (own, dtype))))
    if cannot_be_missing(dtype) and not cannot_be_missing(own):
        need(not translator.has_nulls(column), f"a missing value cannot be cast to {dtype}")
    need(is_safe or not translator.occurs(made.isna() != column.isna()), f"a value cannot be cast to {dtype}")
    return made


@rule("_expr", "AsType")
@rule("_categorical", "Categorize")
def astype(translator: Translator, node: Any) -> Native:
    rows = translator.rows(node.frame)
    meta, casts = translator.meta(), {}
    need(meta.index.dtype == rows.meta.index.dtype, "it changes the index")
    for column, before, after in zip(columns_of(rows.lazy), dtypes_of(rows.meta), dtypes_of(meta), strict=True):
        if before != after or after == "object" or after == "category" and not before.categories.equals(after.categories):
            casts[column.name] = cast(translator, rows, column, after)
    lazy = rows.lazy._assigned(casts) if rows.ndim == 2 else casts.get(rows.lazy.name, rows.lazy)
    return rows.with_columns(lazy, meta=meta)


@rule("_expr", "ArrowStringConversion")
def with_arrow_strings(translator: Translator, node: Any) -> Native:
    """The translator casts strings to what `meta` says."""
    rows = translator.rows(node.frame)
    return rows.with_columns(rows.lazy)


def unfiltered(translator: Translator, node: Any) -> Any:
    """The node's column before its filters, whose first rows may need all data, as for a comparison with the mean."""
    label = node._meta.name
    while class_of(node) in KEEP_VALUES or class_of(node) == "_expr.Assign" and label not in node.keys:
        node = node.frame
    lazy = translator.natives[node._name].lazy
    return lazy[label] if lazy.ndim == 2 else lazy


def first_values(column: Any) -> Any:
    """They serve for a guess, which a doubt has to confirm."""
    return column.dropna().head(100, npartitions=1, compute=False).compute(scheduler="sync")


def parsed_times(translator: Translator, strings: Any, form: str | None, dayfirst: bool, examples: Any) -> Any:
    """Without a format, pandas takes that of each partition's first value. They all agree if the format that pandas prefers fits
    every row."""
    if form is None:
        form = next(filter(None, (guess_datetime_format(one, dayfirst) for one in first_values(examples))), None)
        need(form and guess_datetime_format(pd.Timestamp("2001-02-03 04:05:06.7").strftime(form), dayfirst) == form,
             "each partition may have a date format of its own")
    need(form and "%" in form and "%z" not in form.lower(), "such dates may differ in time zone or unit")
    made = of_column(strings, None, False, {"format": form, "errors": "coerce"})  # with no guess: plans cannot restart
    is_odd = made.isna() & strings.notna()
    if "%f" in str(form):
        is_odd |= strings.str.contains(r"[.,]\d{7}", na=False)
    need(not translator.occurs(is_odd), "a value does not fit the date format")
    return made


def times_of(translator: Translator, frame: Any, **options: Any) -> Native:
    rows = translator.rows(frame, "sM")
    form, dayfirst = options.pop("format", None), options.pop("dayfirst", False)
    options.pop("errors", None)
    is_utc = options.pop("utc", False)
    options.pop("cache", None)
    need_defaults(options, yearfirst=False, exact=True, unit=None, origin="unix")
    need(rows.ndim == 1 and (rows.bounds or form or rows.kinds == {"M"}), "only Dask's tasks give the first date of each partition")
    made = rows.lazy if rows.kinds == {"M"} else parsed_times(translator, rows.lazy, form, dayfirst, unfiltered(translator, frame))
    if is_utc:
        made = made.dt.tz_convert("UTC") if isinstance(made.dtype, pd.DatetimeTZDtype) else made.dt.tz_localize("UTC")
    return rows.with_columns(made, meta=pd.Series(index=rows.meta.index, dtype=made.dtype, name=rows.meta.name))


@rule("_expr", "ToDatetime", pays=True)
def to_datetime(translator: Translator, node: Any) -> Native:
    return times_of(translator, node.frame, **node.operand("kwargs") or {})
