"""Categories that are intervals, as those of pandas.cut(), periods or times of day, as the library's words for them.

Each word has what is needed to make the value again, in the order of the values, and behind that how people read it:
src/column/kernels/cast/category.h describes such words.
"""
from __future__ import annotations

import datetime

import numpy as np
import pandas as pd
import pyarrow as pa

from . import _carried

FOREIGN, MARK = "\x03~", "\x03"
LEAST = np.uint64(1 << 63)  # the bit of the sign
DIGITS = 16


def ordered(values: pd.Index) -> list[str]:
    """Texts in the order of numbers or times."""
    if values.dtype.kind != "f":
        bits = (values.asi8 if values.dtype.kind in "mM" else values.to_numpy().astype(np.int64)).view(np.uint64) ^ LEAST
    else:
        bits = (values.to_numpy().astype(np.float64) + 0.0).view(np.uint64)
        bits = np.where(bits & LEAST, ~bits, bits | LEAST)
    return [f"{number:0{DIGITS}x}" for number in bits.tolist()]


def restored(texts: list[str], dtype: str) -> pd.Index:
    """The opposite of ordered()."""
    bits = np.array([int(text, 16) for text in texts], np.uint64)
    kind = pd.api.types.pandas_dtype(dtype)
    if kind.kind == "f":
        return pd.Index(np.where(bits & LEAST, bits ^ LEAST, ~bits).view(np.float64).astype(kind))
    whole = (bits ^ LEAST).view(np.int64)
    if isinstance(kind, pd.DatetimeTZDtype):
        return pd.DatetimeIndex(whole.view(f"M8[{kind.unit}]")).tz_localize("UTC").tz_convert(kind.tz)
    return pd.Index(whole.view(kind) if kind.kind in "mM" else whole.astype(kind))


def words_of(categories: pd.Index) -> list[str] | None:
    """A word for each of the categories; None: the library has values of their type."""
    if isinstance(categories, pd.IntervalIndex):
        head = f"{categories.closed}|{categories.dtype.subtype}"
        keys = [left + right for left, right in zip(ordered(categories.left), ordered(categories.right))]
    elif isinstance(categories, pd.PeriodIndex):
        head, keys = f"period|{categories.dtype}", ordered(pd.Index(categories.asi8))
    elif categories.inferred_type == "time" and all(map(_carried.is_time, categories)):
        head, keys = "time|object", [time.isoformat("microseconds") for time in categories]
    else:
        return None
    return [f"{FOREIGN}{head}|{key}{MARK}{shown}" for key, shown in zip(keys, map(str, categories))]


def categories_of(words: pd.Index) -> pd.Index:
    """The opposite of words_of(); other words stay as they are."""
    if words.inferred_type != "string" or not len(words) or not all(word.startswith(FOREIGN) for word in words):
        return words
    kind, dtype, _ = words[0][len(FOREIGN):].split("|", 2)
    keys = [word.split("|", 2)[2].partition(MARK)[0] for word in words]
    if kind == "time":
        return pd.Index([datetime.time.fromisoformat(key) for key in keys], dtype=object)
    if kind == "period":
        return pd.PeriodIndex.from_ordinals(restored(keys, "int64"), freq=pd.api.types.pandas_dtype(dtype).freq)
    left, right = (restored([key[start:start + DIGITS] for key in keys], dtype) for start in (0, DIGITS))
    return pd.IntervalIndex.from_arrays(left, right, kind)  # type: ignore[arg-type]


def readable(batch: pa.RecordBatch) -> pa.RecordBatch:
    """`batch` with such words as people read them."""
    columns = []
    for column in batch.columns:
        words = column.dictionary if pa.types.is_dictionary(column.type) else None
        if words is not None and len(words) and pa.types.is_large_string(words.type) and words[0].as_py().startswith(FOREIGN):
            texts = pa.array([word.rpartition(MARK)[2] for word in words.to_pylist()], words.type)
            column = pa.DictionaryArray.from_arrays(column.indices, texts, ordered=column.type.ordered)
        columns.append(column)
    return pa.RecordBatch.from_arrays(columns, schema=batch.schema) if columns else batch
