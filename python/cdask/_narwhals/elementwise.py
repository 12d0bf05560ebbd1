"""Element-wise functions of narwhals as operations of cdask's columns."""
from __future__ import annotations

import functools
import operator
from collections.abc import Callable
from typing import Any

import narwhals as nw
import numpy as np
import pandas as pd

from .._conversion import _dtypes
from ..dataframe import DataFrame, Series, to_datetime
from .by_pandas import FUNCTIONS, by_pandas
from .nodes import Node

COMPARISONS = {"__eq__", "__ne__", "__lt__", "__le__", "__gt__", "__ge__"}
CONNECTIVES = {"__and__": operator.and_, "all_horizontal": operator.and_, "__or__": operator.or_, "any_horizontal": operator.or_}


def is_column(value: Any) -> bool:
    return isinstance(value, Series)


def is_string(values: Series) -> bool:
    return values.dtype.kind in "OU" and pd.api.types.infer_dtype(values._meta_nonempty) == "string"


def all_null(like: Series) -> Series:
    return like.mask(like.notnull())


def without_nulls(values: Series, fill: Any) -> Series:
    return values if fill is None else values.fillna(fill)


def as_number(values: Series) -> Series:
    return values.astype("uint32") if values.dtype.kind == "b" else values


def as_string(values: Series) -> Series:
    if is_string(values):
        return values
    strings = values.astype("str").where(values.notnull())
    return strings.str.lower() if values.dtype.kind == "b" else strings


def cast(values: Series, dtype: Any) -> Series:
    if dtype == nw.String:
        return as_string(values)
    if dtype == nw.Date and values.dtype.kind == "M":
        return values.dt.date
    if dtype == nw.Date and _dtypes.is_dates(values.dtype):
        return values
    if dtype == nw.Decimal:
        return values.astype(nw.Schema({"": dtype}).to_pandas("pyarrow")[""])
    is_number = dtype.is_integer() or dtype in (nw.Float32, nw.Float64, nw.Boolean)
    if not (is_number and (values.dtype.kind in "biuf" or is_string(values)) or dtype in (nw.Categorical, nw.Enum)):
        return NotImplemented
    target = nw.Schema({"": dtype}).to_pandas()[""]
    if values.dtype.kind == "f" and is_number and not dtype.is_float():  # astype() refuses NaN, or takes it for true
        return values.astype("float64").fillna(0).astype(target).where(values.notnull())
    return values.astype(target)


def compare(function: Callable, *operands: Any) -> Series:
    """A comparison with a null is null. pandas' is false, or true for !=."""
    return function(*operands).where(functools.reduce(operator.and_, (one.notnull() for one in operands if is_column(one))))


def kleene(function: Callable, *operands: Any) -> Series:
    """Three-valued logic, which cdask has for the nullable bools. Integers are combined bit by bit."""
    if any(one.dtype.kind in "iu" for one in operands if is_column(one)):
        return function(*operands)
    return function(*(one.astype("boolean") if is_column(one) else one for one in operands)).astype("bool")


def floor_divide(left: Any, right: Any) -> Series:
    """A division by zero gives null, also for floats."""
    quotient = left // right
    if is_column(right):
        return quotient.mask((right == 0).fillna(False))
    return all_null(quotient) if right == 0 else quotient


def replace(values: Series, value: str, pattern: str, literal: bool, n: int = -1) -> Series:
    return values.str.replace(pattern, value, n=n, regex=not literal) if n else values


def substring(values: Series, offset: int, length: int | None) -> Series:
    reaches_end = length is None or (offset < 0 and length >= -offset)
    return values.str.slice(offset, None if reaches_end else offset + (length or 0))


def parse_timestamps(values: Series, format: str | None) -> Series:
    """Timestamps with an offset are converted to UTC."""
    has_offset = format is not None and ("%z" in format or "Z" in format)
    parsed = to_datetime(values, format=format and format.replace("%.f", ".%f"), utc=has_offset)
    return parsed.dt.tz_convert("UTC") if parsed.dt.tz else parsed


def convert_time_zone(values: Series, time_zone: str) -> Series:
    return (values if values.dt.tz else values.dt.tz_localize("UTC")).dt.tz_convert(time_zone)


def extreme(is_better: Callable[[Series, Series], Series], *columns: Series) -> Series:
    return functools.reduce(lambda best, one: best.mask(is_better(one, best).fillna(False) | best.isnull(), one), columns)


def total(*columns: Series) -> Any:
    return functools.reduce(operator.add, (as_number(one).fillna(0) for one in columns))


def logical(combine: Callable, neutral: bool, *columns: Series, ignore_nulls: bool) -> Series:
    return functools.reduce(functools.partial(kleene, combine), (one.fillna(neutral) if ignore_nulls else one for one in columns))


def concat_str(*columns: Series, separator: str, ignore_nulls: bool) -> Series:
    def joined(left: Any, right: Series) -> Series:
        both = left + separator + right
        return both.fillna(left).fillna(right) if ignore_nulls else both
    result = functools.reduce(joined, map(as_string, columns))
    return result.fillna("") if ignore_nulls else result


def field(name: str) -> Callable[[Series], Series]:
    return operator.attrgetter(f"dt.{name}")


# At least one operand is a column.
BINARY: dict[str, Callable[..., Series]] = {
    **{name: getattr(operator, name) for name in ("__add__", "__sub__", "__mul__", "__truediv__", "__mod__", "__pow__")},
    **{name: functools.partial(compare, getattr(operator, name)) for name in COMPARISONS},
    **{name: functools.partial(kleene, getattr(operator, name)) for name in ("__and__", "__or__", "__xor__")},
    "__floordiv__": floor_divide,
}
# The first operand is a column, and the others are columns or literals. NotImplemented leaves the call to pandas.
METHODS: dict[str, Callable[..., Series]] = {
    "__invert__": operator.invert, "__neg__": operator.neg, "abs": operator.abs,
    "_is_close_float_promote": lambda values: values + 0.0,
    "cast": cast,
    "ceil": np.ceil, "floor": np.floor, "cos": np.cos, "sin": np.sin, "exp": np.exp,
    "clip": lambda values, lower, upper: values.clip(lower, upper),
    "clip_lower": lambda values, lower: values.clip(lower=lower),
    "clip_upper": lambda values, upper: values.clip(upper=upper),
    "fill_null": lambda values, value, **_: without_nulls(values, value),
    "is_in": lambda values, other: values.isin([one for one in other if one is not None]).where(values.notnull()),
    "is_null": lambda values: values.isnull(),
    "round": lambda values, decimals: values.round(decimals),
    "list.get": lambda values, index: values.list[index],
    "list.len": lambda values: values.list.len(),
    "struct.field": lambda values, name: values.struct.field(name),
    "dt.convert_time_zone": convert_time_zone,
    "dt.replace_time_zone": lambda values, time_zone: values.dt.tz_localize(None).dt.tz_localize(time_zone),
    **{f"dt.{name}": field(name) for name in ("date", "year", "month", "day", "hour", "minute", "second", "microsecond")},
    "dt.millisecond": lambda values: values.dt.microsecond // 1000,
    "dt.nanosecond": lambda values: values.dt.microsecond * 1000 + values.dt.nanosecond,
    "dt.ordinal_day": field("day_of_year"),
    "dt.weekday": lambda values: values.dt.day_of_week + 1,
}
# Those whose other operands must be literals.
STRING_METHODS: dict[str, Callable[..., Series]] = {
    "str.contains": lambda values, pattern, literal: values.str.contains(pattern, regex=not literal).where(values.notnull()),
    "str.starts_with": lambda values, prefix: values.str.startswith(prefix).where(values.notnull()),
    "str.ends_with": lambda values, suffix: values.str.endswith(suffix).where(values.notnull()),
    "str.len_chars": lambda values: values.str.len(),
    "str.replace": replace, "str.replace_all": replace,
    "str.slice": substring,
    "str.strip_chars": lambda values, characters: values.str.strip(characters),
    "str.to_datetime": parse_timestamps,
    "str.to_lowercase": lambda values: values.str.lower(),
    "str.to_uppercase": lambda values: values.str.upper(),
}
# All operands are columns.
HORIZONTAL: dict[str, Callable[..., Series]] = {
    "all_horizontal": functools.partial(logical, operator.and_, True),
    "any_horizontal": functools.partial(logical, operator.or_, False),
    "min_horizontal": functools.partial(extreme, operator.lt),
    "max_horizontal": functools.partial(extreme, operator.gt),
    "sum_horizontal": total,
    "mean_horizontal": lambda *columns: total(*columns) / total(*(one.notnull() for one in columns)),
    "coalesce": lambda *columns: functools.reduce(without_nulls, columns),
    "concat_str": concat_str,
}
# Only functions that are known to be element-wise may run on each partition.
BY_PANDAS = {*FUNCTIONS, "bin_intervals", "fill_nan", "is_finite", "is_nan", "log", "replace_strict", "sqrt"}
ACCESSORS_BY_PANDAS = ("dt.", "list.", "map.", "str.", "struct.")


def is_elementwise(node: Node) -> bool:
    if node.function == "fill_null":
        return node.options.get("strategy") is None
    tables = (BINARY, METHODS, HORIZONTAL, BY_PANDAS, ("col", "lit", "when_then"))
    return any(node.function in table for table in tables) or node.function.startswith(ACCESSORS_BY_PANDAS)


class Evaluator:
    """Turns element-wise nodes into columns of `rows`."""

    def __init__(self, rows: DataFrame, version: Any) -> None:
        self.rows, self.version = rows, version

    def column(self, node: Node) -> Series:
        return self.broadcast(self.value(node))

    def broadcast(self, value: Any) -> Series:
        return value if isinstance(value, Series) else self.rows[[]].assign(value=np.nan if value is None else value)["value"]

    def value(self, node: Node) -> Any:
        """A column, or a literal."""
        function, options = node.function, node.options
        if function == "col":
            return self.rows[options["name"]]
        if function == "lit":
            return options["value"]
        if function == "when_then":
            return self.choose(self.condition(node.inputs[0]), *map(self.value, node.inputs[1:]))
        operands = [self.value(one) for one in node.inputs]
        if function in BINARY:
            return BINARY[function](*self.pair(*operands))
        if function in HORIZONTAL:
            return HORIZONTAL[function](*self.columns(operands), **options)
        if function in FUNCTIONS:
            return by_pandas(function, self.columns(operands), options, self.version)
        operands[0] = self.broadcast(operands[0])
        method = METHODS.get(function) or (None if any(map(is_column, operands[1:])) else STRING_METHODS.get(function))
        result = method(*operands, **options) if method else NotImplemented
        return by_pandas(function, operands, options, self.version) if result is NotImplemented else result

    def columns(self, values: list[Any]) -> list[Series]:
        """A null literal gets the type of the first other value."""
        like = self.broadcast(next((one for one in values if one is not None), None))
        return [all_null(like) if one is None else self.broadcast(one) for one in values]

    def pair(self, left: Any, right: Any) -> list[Any]:
        """A literal beside a column stays one, so that it does not widen the column's type."""
        has_column = is_column(left) or is_column(right)
        return [left, right] if has_column and left is not None and right is not None else self.columns([left, right])

    def condition(self, node: Node) -> Series:
        """Where `node` is true. Null and false are the same here, which leaves plain comparisons that readers can use."""
        if node.function in CONNECTIVES and not node.options.get("ignore_nulls"):
            return functools.reduce(CONNECTIVES[node.function], map(self.condition, node.inputs))
        if node.function in COMPARISONS - {"__ne__"}:
            holds = getattr(operator, node.function)(*self.pair(*map(self.value, node.inputs)))
            return holds if holds.dtype == "bool" else holds.fillna(False).astype("bool")
        values = self.column(node)
        if values.dtype.kind != "b" and not (node.function == "lit" and node.options["value"] is None):
            raise nw.exceptions.InvalidOperationError(f"a condition must be boolean, not {values.dtype}")
        return values.fillna(False).astype("bool") if values.dtype.kind == "b" else values.notnull()

    def choose(self, holds: Series, then: Any, otherwise: Any = None) -> Series:
        if otherwise is None:
            return self.broadcast(then).where(holds)
        if then is None:
            return self.broadcast(otherwise).mask(holds)
        if isinstance(otherwise, Series) and not isinstance(then, Series):
            return otherwise.mask(holds, then)
        return self.broadcast(then).where(holds, otherwise)
