"""Which missing value an object is. In tables, all are null strings, and all but None have a tag (src/column/null_tags.h)."""
from __future__ import annotations

from typing import Any

import numpy as np
import pandas as pd
import pyarrow as pa

from .._support._pandas_versions import ARE_STRINGS_OBJECTS, strings_from_arrow

MISSING = np.array([None, np.nan, pd.NA, pd.NaT], object)  # by tag
NAN, NA, NAT = 1, 2, 3
# Strings that are objects have no place for a tag, so the identity of their NaN carries it.
TAGGED_NANS = np.array([np.nan, *(float("nan") for _ in MISSING[1:])], object)


def tag_of(missing: Any) -> int:
    return NAN if isinstance(missing, (float, np.floating)) else NA if missing is pd.NA else NAT if missing is pd.NaT else 0


def with_tags(strings: pd.Series, tags: Any) -> pd.Series:
    """`tags` has one for each missing string, or is one for all."""
    is_missing = strings.isna().to_numpy()
    if not is_missing.any() or not np.any(tags):
        return strings
    values = strings.to_numpy(object, copy=True)
    values[is_missing] = np.array(["", *map(chr, range(1, len(MISSING)))], object)[tags]
    validity = pa.py_buffer(np.packbits(~is_missing, bitorder="little"))
    made = pa.Array.from_buffers(pa.large_string(), len(values), [validity, *pa.array(values, pa.large_string()).buffers()[1:]])
    array = pd.arrays.ArrowStringArray(made) if ARE_STRINGS_OBJECTS else strings_from_arrow(made)
    return pd.Series(array, strings.index, name=strings.name, copy=False)


def with_tags_of(strings: pd.Series, objects: pd.Series) -> pd.Series:
    """`strings` stand for these objects, and are missing in the same rows."""
    return with_tags(strings, list(map(tag_of, objects.array[objects.isna().to_numpy()]))) if objects.hasnans else strings


def tags_in(strings: pa.Array) -> np.ndarray:
    """For each row. Those of other rows than nulls are 0."""
    tags = np.zeros(len(strings), np.uint8)
    if strings.null_count and strings.type == pa.large_string() and strings.buffers()[2]:
        offsets = np.frombuffer(strings.buffers()[1], np.int64, len(strings) + 1, 8 * strings.offset)
        rows = np.flatnonzero(strings.is_null().to_numpy(zero_copy_only=False) & (np.diff(offsets) == 1))
        found = np.frombuffer(strings.buffers()[2], np.uint8)[offsets[rows]]
        tags[rows] = np.where(found < len(MISSING), found, 0)
    return tags


def has_tags(column: pd.Series) -> bool:
    """Whether with_tags() has given it some."""
    return isinstance(column.array, pd.arrays.ArrowStringArray) and bool(tags_of_column(column).any())


def tags_of_column(strings: pd.Series) -> np.ndarray:
    array = pa.array(strings.array)
    return np.concatenate([np.zeros(0, np.uint8), *map(tags_in, getattr(array, "chunks", [array]))])


def tagged_strings(strings: pa.Array) -> Any:
    """strings_from_arrow(), which missing_objects() can read."""
    made = strings_from_arrow(strings)
    if isinstance(made, np.ndarray) and strings.null_count and (tags := tags_in(strings)).any():
        made[tags > 0] = TAGGED_NANS[tags[tags > 0]]
    return made


def missing_objects(strings: pd.Series, is_missing: np.ndarray) -> Any:
    """The objects for the missing strings."""
    if strings.dtype == object:
        tags = {id(nan): tag for tag, nan in enumerate(TAGGED_NANS)}
        return MISSING[[tags.get(id(one), 0) for one in strings.to_numpy()[is_missing]]]
    if not is_missing.any() or not isinstance(strings.array, pd.arrays.ArrowExtensionArray):
        return None
    return MISSING[tags_of_column(strings)[is_missing]]
