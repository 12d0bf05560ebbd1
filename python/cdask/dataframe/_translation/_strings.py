"""Methods of strings."""
from __future__ import annotations

import dataclasses
import functools
import operator
import re
from typing import Any

from ..._binding._lifetime import Lazy
from ._bytecode import concatenated, is_in
from ._calls import apply
from ._conditions import native
from ._containers import Items, members_of
from ._numbers import COMPARISONS, NAN
from ._values import INTEGERS, Column, Scope, Symbol, Untranslatable, constant, named_rules, rule, stored

CASES = "lower upper capitalize title swapcase casefold"
CLASSES = "isalnum isalpha isdecimal isdigit isnumeric isspace islower isupper istitle"
# Pairs of a first and a last character: Latin, Cyrillic, Greek and punctuation; symbols, kana, Han, Hangul and emoji.
ALPHABETS = "\u0080\u017f\u0400\u052f\u0386\u03ce\u2000\u205f"
CASELESS = "\u20a0\u20bf\u2600\u27bf\u3000\u30ff\u4e00\u9fa5\uac00\ud7a3\ufe0f\ufe0f\U0001f300\U0001faff"
# Of the library's functions: the class of the result, and those that each argument may have.
SIGNATURES: dict[str, tuple[Any, ...]] = {name: signature for names, signature in (
    ("strip lstrip rstrip", (str, (str, None))), ("removeprefix removesuffix", (str, (str,))), ("zfill repeat", (str, (int,))),
    ("ljust rjust center", (str, (int,), (str,))), ("slice", (str, (int, None), (int, None))),
    ("find rfind", (int, (str,), (int, None), (int, None))), ("len", (int,)), ("startswith endswith", (bool, (str,))),
    ("isascii", (bool,))) for name in names.split()}


@dataclasses.dataclass(eq=False)
class Parts(Symbol):
    """What split() or rsplit() gives. No list is built."""

    noun = "a list"
    string: Lazy
    separator: str | None
    limit: int  # of the cuts; 0: none
    function: str

    def count(self) -> Lazy:
        return native("str.count_parts", self.string, self.separator or NAN, self.limit)


def doubt_characters(scope: Scope, string: Column, settled: str) -> None:
    """Python computes the rows with other characters, whose properties may depend on its version of Unicode."""
    scope.doubt(native("not", native("str.has_only", string.lazy, settled)))


def of_characters(name: str, scope: Scope, string: Column) -> Any:
    doubt_characters(scope, string, ALPHABETS if name.startswith("is") else ALPHABETS + CASELESS)
    return Column(native(f"str.{name}", string.lazy, *[True] * (name != "casefold")), bool if name.startswith("is") else str)


def with_constants(name: str, scope: Scope, string: Any, *args: Any) -> Any:
    if not isinstance(string, Column):
        raise Untranslatable("an argument that differs from row to row")
    kind, *takes = SIGNATURES[name]
    given = [constant(one, *kinds) for one, kinds in zip(args, takes[:len(args)], strict=True)]
    return Column(native(f"str.{name}", string.lazy, *(NAN if one is None else one for one in given)), kind)


def affix(name: str, scope: Scope, string: Any, options: Any) -> Any:
    listed = options if isinstance(options, tuple) and options else [options]
    masks = [with_constants(name, scope, string, one).lazy for one in listed]
    return Column(functools.reduce(functools.partial(native, "or"), masks), bool)


def split(function: str, scope: Scope, string: Column, sep: Any = None, maxsplit: Any = -1) -> Any:
    if constant(sep, str, None) == "" or constant(maxsplit, int) == 0:
        raise Untranslatable("an empty separator, or no split")
    return Parts(string.lazy, sep, max(maxsplit, 0), function)


def partition(name: str, scope: Scope, string: Column, separator: Any) -> Any:
    return Items.of(tuple, [Column(native(f"str.{name}", string.lazy, constant(separator, str), i), str) for i in range(3)])


def comparison(name: str, scope: Scope, left: Any, right: Any) -> Any:
    return Column(native(name, stored(left), stored(right)), bool)


named_rules(f"{CASES} {CLASSES}", of_characters, str)
named_rules("strip lstrip rstrip removeprefix removesuffix zfill ljust rjust center find rfind isascii", with_constants, str)
named_rules({len: "len"}, with_constants, str)
named_rules("startswith endswith", affix, str)
named_rules("partition rpartition", partition, str)
named_rules({"split": "str.part", "rsplit": "str.rpart"}, split, str)
named_rules(COMPARISONS, comparison, str, str)


@rule([operator.truth, bool], str)
def truth(scope: Scope, string: Column) -> Any:
    return Column(native("ne", string.lazy, ""), bool)


@rule(operator.add, str, str)
@rule(concatenated)
def joined(scope: Scope, *strings: Any) -> Any:
    made: Any = ""
    for one in strings:
        if isinstance(made, str) and isinstance(one, str):
            made += one
        elif isinstance(made, str) and not made:
            made = one
        elif isinstance(one, Column) or one:
            made = Column(native("add", stored(made), stored(one)), str)
    return made


@rule(operator.mul, str, int)
def repeated(scope: Scope, string: Any, count: Any) -> Any:
    return with_constants("repeat", scope, string, max(constant(count, int), 0))


@rule(operator.getitem, str, INTEGERS)
def character(scope: Scope, string: Column, position: Any) -> Any:
    return scope.checked(native("str.get", stored(string), int(constant(position, *INTEGERS))), str)


@rule(operator.getitem, str, slice)
def sliced(scope: Scope, string: Column, part: slice) -> Any:
    if part.step not in (None, 1):
        raise Untranslatable("a step")
    return with_constants("slice", scope, string, part.start, part.stop)


@rule(is_in, str, str)
def contains(scope: Scope, part: Any, string: Any) -> Any:
    if isinstance(string, str) and len(string) < 100:
        return members_of(scope, part, {string[i:k] for k in range(len(string) + 1) for i in range(k + 1)})
    return Column(native("str.contains", stored(string), part, False, False), bool) if constant(part, str) else True


@rule("replace", str, str, str)
def replaced(scope: Scope, string: Any, old: Any, new: Any, count: Any = -1, /) -> Any:
    if not constant(count, int):
        return string
    return Column(native("str.replace", stored(string), constant(old, str), constant(new, str), count, False), str)


@rule("count", str, str)
def counted(scope: Scope, string: Column, part: Any) -> Any:
    return Column(native("sub", split("str.part", scope, string, constant(part, str)).count(), 1), int)


@rule("index", str, str)
def position_of(scope: Scope, string: Column, part: Any) -> Any:
    made = with_constants("find", scope, string, part)
    scope.doubt(native("lt", made.lazy, 0))
    return made


@rule(int, str)
def to_integer(scope: Scope, string: Column) -> Any:
    return scope.checked(native("parse_int64", string.lazy), int)


@rule(float, str)
def to_float(scope: Scope, string: Column) -> Any:
    return scope.checked(native("parse_float64", string.lazy), float)


@rule(len, Parts)
def count_parts(scope: Scope, parts: Parts) -> Any:
    return Column(parts.count(), int)


@rule([operator.truth, bool], Parts)
def has_parts(scope: Scope, parts: Parts) -> Any:
    return Column(native("gt", parts.count(), 0), bool)


@rule(operator.getitem, Parts, INTEGERS)
def part_at(scope: Scope, parts: Parts, position: Any) -> Any:
    position = int(constant(position, *INTEGERS))
    made = native(parts.function, parts.string, parts.separator or NAN, position, parts.limit)
    return Column(made, str) if parts.separator and position in (0, -1) else scope.checked(made, str)


@rule("join", str, Parts)
def rejoined(scope: Scope, separator: Any, parts: Parts) -> Any:
    if parts.limit or parts.function != "str.part":
        raise Untranslatable("a limited split")
    if parts.separator:
        return replaced(scope, Column(parts.string, str), parts.separator, separator)
    stripped = apply(scope, str.strip, Column(parts.string, str))
    return apply(scope, re.sub, r"\s+", constant(separator, str).replace("\\", r"\\"), stripped)


@rule("join", str, Items)
def joined_items(scope: Scope, separator: Any, items: Items) -> Any:
    made = apply(scope, operator.add, "", items.values[0])
    for value in items.values[1:]:
        made = apply(scope, operator.add, apply(scope, operator.add, made, separator), value)
    return made
