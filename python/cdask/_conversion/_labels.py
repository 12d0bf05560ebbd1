"""Column labels that are no texts, as the texts that the library has for names.

Labels of several parts, such as ("x", "sum"), are the encoding of the levels of an index, and numbers have a mark before their
digits: src/column/levels.h describes both. Bools, times and missing values have the same mark before their text. The library
finds columns by their names, and pandas may have several of one name: each of those gets a number behind its name.
"""
from __future__ import annotations

import datetime
import functools
import re
from collections import Counter
from collections.abc import Container, Iterable, Sequence
from numbers import Integral, Real
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import pandas as pd

PARTS, NUMBER, TEXT, AGAIN = "\x01", "\x02", "k", "\x03"


class Again:
    """What the labels have that several columns share: each is equal to itself only, so that its column can be found."""

    kind: Any = str
    again = 0

    def __eq__(self, other: object) -> bool:
        return type(other) is type(self) and (other.again, plain(other)) == (self.again, plain(self))  # type: ignore[attr-defined]

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __hash__(self) -> int:
        return hash((self.again, plain(self)))


@functools.cache
def _again(kind: type) -> Any:
    if kind is bool or issubclass(kind, (datetime.date, datetime.timedelta)):  # of which no other classes can be made
        return type("Again", (Again, str), {"kind": staticmethod(lambda label: value_of(str(label)))})
    return type("Again", (Again, kind), {"kind": kind})


def numbered(label: Any, number: int) -> Any:
    """The label of one of several columns that are called `label`."""
    kind: Any = type(label)
    made = _again(kind)(text_of_value(label) if is_value(label) and not is_number(label) else label)
    made.again = number
    return made


def plain(label: Any) -> Any:
    """The label as the user knows it."""
    return label.kind(label) if isinstance(label, Again) else label


def apart(labels: Iterable[Any]) -> list[Any]:
    """Labels for columns, as each of them has to have its own: those that are there several times are numbered."""
    found = list(map(plain, labels))
    if len(set(found)) == len(found):
        return found
    counts, seen = Counter(found), Counter[Any]()
    for i, label in enumerate(found):
        if counts[label] > 1 and label is not None:
            found[i] = numbered(label, seen[label])
            seen[label] += 1
    return found


def shared(labels: Iterable[Any]) -> list[Any]:
    """What columns are called that share their names."""
    return list(dict.fromkeys(plain(label) for label in labels if isinstance(label, Again)))


def called(label: Any, known: Iterable[Any]) -> list[Any]:
    """Those of the labels that the user knows as `label`: several, if columns share it."""
    return [one for one in known if plain(one) == label]


def is_number(label: Any) -> bool:
    return isinstance(label, Real) and not isinstance(label, bool) and label == label


def is_value(label: Any) -> bool:
    """Whether the label is no text, but a number, a bool, a time or a missing value."""
    return isinstance(label, (Real, datetime.date, datetime.timedelta)) or is_bool(label)


def is_bool(label: Any) -> bool:
    """Whether it is a bool, perhaps of numpy, which is not imported for it."""
    return type(label).__name__ in ("bool", "bool_")


def text_of_value(label: Any) -> str:
    """The text of a label of which is_value() is true. Times have the name of their zone behind it, if they have one."""
    if is_bool(label):
        return str(bool(label))
    if isinstance(label, Real):
        return str(int(label)) if isinstance(label, Integral) else repr(float(label))
    import pandas as pd
    if isinstance(label, datetime.timedelta):
        return str(pd.Timedelta(label))
    if label is pd.NaT or not isinstance(label, datetime.datetime):
        return str(label)
    return str(pd.Timestamp(label)) + (f" {label.tzinfo}" if label.tzinfo else "")


def value_of(text: str) -> Any:
    """The opposite of text_of_value()."""
    if text.lstrip("-").isdigit():
        return int(text)
    if text in ("True", "False"):
        return text == "True"
    import numpy as np
    import pandas as pd
    if text == "nan":
        return np.nan  # always the same object, as others are not equal to it
    if text == "NaT":
        return pd.NaT
    if not re.match(r"\d{4}-\d\d-|-?\d+ days", text):
        return float(text)
    if " days" in text:
        return pd.Timedelta(text)
    if len(text) == len("2015-03-28"):
        return datetime.date.fromisoformat(text)
    day, clock, *zone = text.split(" ")
    time = pd.Timestamp(f"{day} {clock}")
    return time.tz_convert(zone[0]) if zone else time


def text_of(label: Any) -> str:
    """The text that stands for a label.   Errors: TypeError; ValueError, if it has a NUL, which ends texts in C."""
    if isinstance(label, Again):
        return f"{text_of(plain(label))}{AGAIN}{label.again}"
    if isinstance(label, str):
        if "\0" in label:
            raise ValueError(f"the name {label!r} has a NUL character: rename it")
        return label
    if is_value(label):
        return NUMBER + text_of_value(label)
    if type(label).__name__ in ("Period", "Interval"):
        return str(label)  # typed() makes them again
    if not isinstance(label, tuple):
        raise TypeError(f"column names must be strings, numbers or timestamps, not {label!r}: "
                        "rename them with df.columns = df.columns.astype(str)")
    if not all(isinstance(part, str) for part in label):
        raise TypeError(f"the parts of a column's name must be strings, not {label!r}")
    return PARTS + "".join(f"{TEXT}{len(part.encode())}:{part}" for part in label)


def levels_text(levels: Iterable[tuple[int, str | None]]) -> str:
    """The name of an index that has these levels: the number of the type of each, and what it is called."""
    return PARTS + "".join(f"{chr(ord('a') + (kind & 0xff))}{f'+{kind >> 8}+' if kind >> 8 else ''}"
                           f"{'' if name is None else len(name.encode())}:{name or ''}" for kind, name in levels)


def encoded(label: Any) -> bytes | None:
    """A label as the library takes it. None: there is none."""
    if type(label) is str and "\0" not in label:
        return label.encode()
    return None if label is None else text_of(label).encode()


def without_number(name: str) -> tuple[str, int | None]:
    """The text of a label, and which of several equal ones it is."""
    known, mark, number = name.rpartition(AGAIN)
    return (known, int(number)) if mark and number.isdecimal() else (name, None)


def label_of(name: str | None) -> Any:
    """The opposite of text_of()."""
    known, number = without_number(name or "")
    if number is not None:
        return numbered(label_of(known), number)
    if not name or name[0] not in (PARTS, NUMBER):
        return name
    if name[0] == NUMBER:
        return value_of(name[1:])
    parts, left = [], name[1:].encode()
    while left:
        length, _, left = left[1:].partition(b":")
        parts.append(left[:int(length)].decode())
        left = left[int(length):]
    return tuple(parts)


@functools.lru_cache(4096)
def decoded(name: bytes | None) -> Any:
    """The opposite of encoded(). Each step of a query has mostly the names of the step before."""
    return None if name is None else label_of(name.decode())


@functools.lru_cache(64)
def index_of_strings(labels: tuple[str | None, ...]) -> pd.Index:
    """Programs ask for `columns` after nearly every step, and pandas takes longer for these than most steps do."""
    import pandas as pd
    return pd.Index(labels, dtype="str")


def columns_of(labels: Sequence[Any]) -> pd.Index:
    """pandas' columns for these labels."""
    import pandas as pd
    if set(map(type, labels)) == {str}:
        return index_of_strings(tuple(labels)).copy(deep=True)
    labels = list(map(plain, labels))
    nparts = max((len(label) for label in labels if isinstance(label, tuple)), default=0)
    if nparts:
        whole = [label if isinstance(label, tuple) else (label,) for label in labels]
        return pd.MultiIndex.from_tuples([label + ("",) * (nparts - len(label)) for label in whole])
    if not any(map(is_value, labels)):
        return index_of_strings(tuple(labels)).copy(deep=True)  # programs write to `columns.values`
    are_places = labels == list(range(len(labels))) and not any(isinstance(label, bool) for label in labels)
    return pd.RangeIndex(len(labels)) if are_places else pd.Index(labels)


def typed(columns: pd.Index, of: Any) -> pd.Index:
    """Columns that were made of values of the type `of`, as pandas has them. Other ones stay as they are."""
    import pandas as pd
    if isinstance(of, pd.CategoricalDtype):
        if isinstance(of.categories.dtype, (pd.PeriodDtype, pd.IntervalDtype)):
            places = of.categories.map(str).get_indexer(columns)
            if not all((places >= 0) | columns.isna()):
                return columns
            return pd.CategoricalIndex(pd.Categorical.from_codes(places, dtype=of))
        are_values = columns.isin(of.categories) | columns.isna()
        return pd.CategoricalIndex(columns, dtype=of) if are_values.all() else columns
    try:
        if of.kind in "mM":  # the text of a label lacks only the unit, and a new label may need a finer one
            with_unit = columns.as_unit(pd.Index([], of).unit) if columns.dtype.kind == of.kind else columns
            return with_unit if list(with_unit) == list(columns) else columns
        return columns.astype(of)
    except (TypeError, ValueError):  # somebody has renamed them
        return columns


def unnamed(index: Any) -> Any:
    """A pandas index whose levels can be given by position. pandas takes a number for a name first."""
    return index.set_names([None] * index.nlevels)


def level_values(index: Any) -> list[Any]:
    """The values of each level of a pandas index, with its name."""
    levels = unnamed(index)
    return [levels.get_level_values(i).rename(name) for i, name in enumerate(index.names)]


def listed(labels: Any) -> list[Any]:
    """One label, or several of them, as a list. None: an empty one."""
    if labels is None:
        return []
    return [labels] if isinstance(labels, str) or not isinstance(labels, Iterable) else list(labels)


def meant(label: Any, known: Container[Any]) -> Any:
    """The label that somebody means: "0" is the number 0 where only that is known, as for df["0"]."""
    is_text = isinstance(label, str) and label not in known and label.isdecimal()
    return int(label) if is_text and int(label) in known else label


def shown(text: str) -> str:
    """A text of the library with the labels in it as people read them."""
    text = re.sub(f"{AGAIN}([0-9]+)", lambda found: f" ({int(found[1]) + 1} of several)", text)
    before, mark, after = text.replace(NUMBER, "").partition(PARTS)
    if not mark:
        return before
    parts, left = [], after.encode()
    while found := re.match(rb"[a-z]([0-9]+):", left):
        parts.append(left[found.end():][:int(found[1])].decode(errors="replace"))
        left = left[found.end() + int(found[1]):]
    return f"{before}({', '.join(parts)}){shown(left.decode(errors='replace'))}"
