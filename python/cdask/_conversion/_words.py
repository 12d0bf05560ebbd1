"""Categories that are intervals, periods, times of day or any Python objects, as the library's words for them.

Each word has what is needed to make the value again, in the order of the values, and behind that how people read it:
src/column/kernels/cast/category.h describes such words.
"""
from __future__ import annotations

import datetime
import re
from typing import Any

import numpy as np
import pandas as pd
import pyarrow as pa

from .._support._pandas_versions import STR
from . import _carried, _objects
from ._batches import import_batch, plain_values, taken_batch

FOREIGN, MARK = "\x03~", "\x03"
LEAST = np.uint64(1 << 63)  # the bit of the sign
DIGITS = 16
HEAD = re.compile(MARK + r"([a-z](\+\d+)?:|~(?!object\|)[^|]*\|[^|]*\|)")  # tells the type, except of strings and objects
OBJECT = FOREIGN + "object|"
MIXED = ("mixed", "mixed-integer", "decimal", "bytes", "complex", "unknown-array")  # as pandas infers them
OF_OBJECTS = (*MIXED, "time", "interval", "period")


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
    elif categories.inferred_type in OF_OBJECTS:  # strings stay, since the library compares them
        return [one if isinstance(one, str) else f"{OBJECT}{_objects.encoded(one)}{MARK}{str(one).replace(MARK, '')}"
                for one in categories]
    else:
        return None
    return [f"{FOREIGN}{head}|{key}{MARK}{text}" for key, text in zip(keys, map(str, categories))]


def categories_of(words: pd.Index) -> pd.Index:
    """The opposite of words_of(); other words stay as they are."""
    if any(word.startswith(OBJECT) for word in words):
        return pd.Index([next(_objects.decoded([word[len(OBJECT):].rpartition(MARK)[0]])) if word.startswith(OBJECT) else word
                         for word in words], dtype=object, tupleize_cols=False)
    if not all(word.startswith(FOREIGN) for word in words):
        return words
    kind, dtype, _ = words[0][len(FOREIGN):].split("|", 2)
    keys = [word.split("|", 2)[2].partition(MARK)[0] for word in words]
    if kind == "time":
        return pd.Index([datetime.time.fromisoformat(key) for key in keys], dtype=object)
    if kind == "period":
        return pd.PeriodIndex.from_ordinals(restored(keys, "int64"), freq=pd.api.types.pandas_dtype(dtype).freq)
    left, right = (restored([key[start:start + DIGITS] for key in keys], dtype) for start in (0, DIGITS))
    return pd.IntervalIndex.from_arrays(left, right, kind)  # type: ignore[arg-type]


def decoded(words: list[str]) -> list[Any]:
    """The values of words with the same HEAD."""
    batch = pa.record_batch([pa.array(words, pa.large_string()).dictionary_encode()], ["words"])
    return list(categorical(taken_batch(import_batch(batch, None))[0].column(0)))


def of_several_types(words: pd.Index) -> pd.Index:
    """categories_of() for partitions whose categories had different types, which the library leaves encoded.
    Errors: TypeError, it has told equal values apart."""
    groups: dict[str | None, list[str]] = {}
    for word in words:
        groups.setdefault((head := HEAD.match(word)) and head[0], []).append(word)
    if len(groups) == 1:
        return categories_of(words)
    values = {word: value for head, some in groups.items()
              for word, value in zip(some, decoded(some) if head else categories_of(pd.Index(some)), strict=True)}
    if not (made := pd.Index([values[word] for word in words], dtype=object, tupleize_cols=False)).is_unique:
        raise TypeError(f"the category {made[made.duplicated()][0]!r} has different types in different partitions: cast the "
                        'values to one type, as with astype("float64"), before they become categories')
    return made.astype("float64") if made.inferred_type in ("floating", "mixed-integer-float") and (
        made.astype("float64").astype(object) == made).all() else made


def may_be_encoded(words: pa.Array) -> bool:
    data = words.buffers()[2] if pa.types.is_large_string(words.type) and len(words) else None
    return data is not None and MARK.encode() in data.to_pybytes()


def categorical(column: pa.DictionaryArray) -> pd.Categorical:
    """Converts an Arrow array of categories. to_pandas() would lose zones, and that there are no strings."""
    categories = pd.Index(plain_values(column.dictionary)) if len(column.dictionary) else pd.Index([], dtype=STR)
    categories = of_several_types(categories) if may_be_encoded(column.dictionary) else categories
    codes = column.indices.fill_null(-1).to_numpy(zero_copy_only=False)
    return pd.Categorical.from_codes(codes, categories, ordered=column.type.ordered)


def shown(word: str) -> str:
    return word.rpartition(MARK)[2] if word.startswith(FOREIGN) else str(decoded([word])[0]) if HEAD.match(word) else word


def readable(batch: pa.RecordBatch) -> pa.RecordBatch:
    """`batch` with such words as people read them."""
    columns = []
    for column in batch.columns:
        words = column.dictionary if pa.types.is_dictionary(column.type) else None
        if words is not None and may_be_encoded(words):
            texts = pa.array(list(map(shown, words.to_pylist())), words.type)
            column = pa.DictionaryArray.from_arrays(column.indices, texts, ordered=column.type.ordered)
        columns.append(column)
    return pa.RecordBatch.from_arrays(columns, schema=batch.schema) if columns else batch
