"""str(), f-strings, format() and `%`."""
from __future__ import annotations

import operator
import re
import string
from typing import Any

from ._bytecode import concatenated
from ._calls import apply
from ._conditions import native
from ._containers import Items
from ._numbers import as_float
from ._values import BOOLS, FLOATS, INTEGERS, NUMBERS, Column, Scope, Untranslatable, Value, constant, rule

SPEC = re.compile(r"(?:(?P<fill>.)?(?P<align>[<>]))?(?P<zero>0)?(?P<width>[1-9][0-9]*)?"
                  r"(?P<comma>,)?(?:\.(?P<digits>[0-9]+))?(?P<type>[sdf%])?", re.DOTALL)
PERCENT = re.compile(r"%([-0]?)([1-9][0-9]*)?(\.[0-9]+)?(.?)", re.DOTALL)


@rule(str, str)
def same_string(scope: Scope, value: Column) -> Any:
    return value


@rule(str, NUMBERS)
@rule(repr, (bool, int, float))
def number_as_string(scope: Scope, number: Column) -> Any:
    if number.kind in BOOLS:
        return scope.choice(number.lazy, "True", "False")
    made = native("astype", number.lazy, "str")
    return Column(native("case", native("isna", number.lazy), "nan", made) if number.kind in FLOATS else made, str)


def with_decimals(scope: Scope, number: Column, digits: int, is_percent: bool) -> Any:
    scaled = native("mul", as_float(number), 100.0) if is_percent else as_float(number)
    made = scope.checked(native("case", native("isna", scaled), "nan", native("try_format", scaled, digits)), str)
    return apply(scope, operator.add, made, "%") if is_percent else made


@rule(format, (str, *NUMBERS), str)
def formatted(scope: Scope, value: Any, spec: Any) -> Any:
    if not constant(spec, str):
        return apply(scope, str, value)
    found = SPEC.fullmatch(spec)
    digits, kind = (found["digits"], found["type"]) if found else (None, "?")
    if value.kind is str and kind in (None, "s") and found and not found["zero"]:
        made = value if digits is None else apply(scope, operator.getitem, value, slice(int(digits)))
    elif value.kind in (*INTEGERS, *FLOATS) and kind in ("f", "%"):
        made = with_decimals(scope, value, int(digits or 6), kind == "%")
    elif digits is None and (value.kind in INTEGERS and kind in (None, "d") or value.kind in FLOATS and kind is None):
        made = apply(scope, str, value)
    else:
        found = None
    is_grouped = found and found["comma"]
    if not found or found["zero"] and found["align"] or is_grouped and (found["zero"] or value.kind is str or kind is None and (
            value.kind in FLOATS)):
        raise Untranslatable(f"the format {spec!r}")
    if is_grouped:
        end = r"\." if kind in ("f", "%") and int(digits or 6) else "%?$"
        made = apply(scope, re.sub, f"(?<=[0-9])(?=(?:[0-9]{{3}})+{end})", ",", made)
    if not found["width"]:
        return made
    if found["zero"]:
        return apply(scope, str.zfill, made, int(found["width"]))
    is_left = found["align"] == "<" or not found["align"] and value.kind is str
    return apply(scope, str.ljust if is_left else str.rjust, made, int(found["width"]), found["fill"] or " ")


@rule("format", str)
def by_method(scope: Scope, template: Any, *args: Any, **kwargs: Any) -> Any:
    fields = list(string.Formatter().parse(constant(template, str)))
    names = [name for _, name, _, _ in fields if name is not None]
    known: dict[str, Any] = {**kwargs, **{str(i): one for i, one in enumerate(args)}}
    pieces: list[Any] = []
    if "" in names and any(name.isdigit() for name in names):
        raise Untranslatable("numbered and unnumbered fields")
    numbers = map(str, range(len(names)))
    for text, name, spec, conversion in fields:
        pieces.append(text)
        if name is None:
            continue
        if (key := name or next(numbers)) not in known or conversion not in (None, "s", "r") or "{" in (spec or ""):
            raise Untranslatable(f"the field {{{name}}}")
        value = apply(scope, str if conversion == "s" else repr, known[key]) if conversion else known[key]
        pieces.append(apply(scope, format, value, spec))
    return apply(scope, concatenated, *pieces)


def of_directive(scope: Scope, value: Any, flag: str, width: str, digits: str, kind: str) -> Value:
    if kind not in ("s", "d", "i", "f") or kind != "f" and digits:
        raise Untranslatable(f"the directive %{digits}{kind}")
    if kind != "s":  # which refuses strings, as int() and float() do not
        value = apply(scope, operator.pos, value)
    value = apply(scope, {"s": str, "f": float}.get(kind, int), value)
    align = "<" if flag == "-" else "0" if flag == "0" and kind != "s" else ">"
    return apply(scope, format, value, f"{align}{width}{digits}{'d' if kind == 'i' else kind}")


@rule(operator.mod, str, (Items, str, *NUMBERS))
def by_operator(scope: Scope, template: Any, given: Any) -> Any:
    values = list(given.values) if isinstance(given, Items) and given.of_class is tuple else [given]
    first, *rest = PERCENT.split(constant(template, str))
    pieces = [first]
    for i in range(0, len(rest), 5):
        flag, width, digits, kind, text = (one or "" for one in rest[i:i + 5])
        if kind == "%" and not flag + width + digits:
            pieces += ["%", text]
        elif values:
            pieces += [of_directive(scope, values.pop(0), flag, width, digits, kind), text]
        else:
            raise Untranslatable("too few arguments")
    if values:
        raise Untranslatable("too many arguments")
    return apply(scope, concatenated, *pieces)
