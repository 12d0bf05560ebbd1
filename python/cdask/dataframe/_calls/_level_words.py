"""The categories of the levels of a MultiIndex. Its row keys hold only the values; the name of the index holds the categories
and their order, so they follow the rows through every operation. src/column/level_categories.h describes the encoding."""
from __future__ import annotations

import functools
import re
from typing import Any

import pandas as pd

from ... import _abi
from ..._conversion import _arrow, _labels
from ..._support._pandas_versions import STR
from .._expression._index_levels import LENGTH, levels_of, split_levels, with_levels_described
from .._expression._kinds import new_series
from .._types._categories import dtype_of, in_order_like  # noqa: F401
from ._from_memory import from_pandas
from ._native import made_of

ORDERED, UNORDERED = b"<", b"="
ESCAPES = ((b"\1", b"\1\2"), (b"\0", b"\1\1"))
# Each batch of rows gets its own copy of a level's categories. Beyond this number they are kept only if their order matters.
MOST_SORTED = 10_000


@functools.lru_cache(64)
def decoded(encoding: bytes) -> pd.CategoricalDtype:
    """The dtype with these categories."""
    strings, at = [], 1
    encoding = re.sub(rb"\x01([\x01\x02])", lambda found: bytes([found[1][0] - 1]), encoding)
    while length := LENGTH.match(encoding, at):
        at = length.end() + int(length[1])
        strings.append(encoding[length.end():at].decode())
    table = _arrow.table(pd.Series(pd.Categorical([], pd.Index(strings, dtype=STR))))
    try:  # the library exports the values that the strings stand for
        return pd.CategoricalDtype(_arrow.pandas(table).cat.categories, ordered=encoding.startswith(ORDERED))
    finally:
        _abi.dk_table_unref(table)


def encoded(dtype: pd.CategoricalDtype) -> bytes:
    """The opposite of decoded(); empty if the values of the rows give the same order."""
    count = len(dtype.categories)
    if not count or count > MOST_SORTED and not dtype.ordered and dtype.categories.is_monotonic_increasing:
        return b""
    categories = from_pandas(pd.Series(pd.Categorical.from_codes(range(count), dtype=dtype)))
    strings = [string.encode() for string in made_of("words", categories, []).compute(scheduler="sync")]
    encoding = b"".join(b"%d:%s" % (len(string), string) for string in strings)
    for byte, escaped in ESCAPES:
        encoding = encoding.replace(byte, escaped)
    return (ORDERED if dtype.ordered else UNORDERED) + encoding


def categories_of_levels(frame: Any) -> dict[int, pd.CategoricalDtype]:
    """The dtypes of the levels whose categories are known, by their positions."""
    return {i: decoded(categories) for i, (_, categories, _) in enumerate(split_levels(frame)) if categories}


def with_known_categories(example: pd.Index, frame: Any) -> pd.Index:
    """A made-up index for the rows of `frame`, with the real categories of its levels."""
    known = categories_of_levels(frame)
    if not known:
        return example
    levels = [pd.Categorical.from_codes([0] * len(example), dtype=known[i]) if i in known else level
              for i, level in enumerate(_labels.level_values(example))]
    return pd.MultiIndex.from_arrays(levels, names=example.names)


def remember(made: Any, keys: list[Any]) -> Any:
    """`made`, whose first levels are the values of `keys`, with the categories of the keys that have some."""
    levels = split_levels(made._frame)
    before = [categories for _, categories, _ in levels]
    for parts, level, key in zip(levels, levels_of(made), keys, strict=False):
        if level.name == key.name and all(isinstance(one.dtype, pd.CategoricalDtype) for one in (level, key)):
            source = new_series(_abi.dk_category_source(key._frame))  # whose only partition has them without any join
            parts[1] = encoded(dtype_of(source if source.npartitions == 1 else key))
            parts[0] = parts[0][:1] if parts[1] else parts[0]  # the library takes categories only with the unmarked type
    if before == [categories for _, categories, _ in levels]:
        return made
    return with_levels_described(made, levels)
