"""Spark's functions in the SQL of DataFusion. One that is not listed is refused, even if DataFusion has one of that name."""
from __future__ import annotations

import re
from collections.abc import Callable

from ._spark_operators import Term, Untranslatable, arithmetic, cast, member, quoted, unified

ALIKE = frozenset("""abs acos acosh array_contains array_distinct array_max array_min ascii asin asinh atan atan2 atanh
    bit_length btrim cbrt char_length character_length concat_ws contains cos cosh cot current_date current_timestamp degrees exp
    factorial find_in_set instr levenshtein lower lpad make_date map_keys map_values md5 nanvl now octet_length pi radians repeat
    reverse round rpad signum sin sinh split_part substring_index tan tanh translate upper""".split())
# Spark lacks these, so deltalake has written them.
OF_DATAFUSION = frozenset("""array_element array_has array_has_all array_has_any array_length arrow_cast arrow_try_cast empty
    ends_with gcd get_field iszero lcm make_array regexp_match starts_with strpos substr_index to_hex""".split())
UNIFYING = frozenset(("coalesce", "greatest", "least", "nullif"))
ALIASES = {"lcase": "lower", "ucase": "upper", "len": "length", "substring": "substr", "ceiling": "ceil", "pow": "power",
           "nvl": "coalesce", "ifnull": "coalesce", "startswith": "starts_with", "endswith": "ends_with", "sign": "signum",
           "dayofmonth": "day", "rlike": "regexp_like", "regexp": "regexp_like", "size": "cardinality", "array": "make_array",
           "array_size": "cardinality", "date_diff": "datediff", "to_date": "date", "to_timestamp": "timestamp",
           "week": "weekofyear", "doy": "dayofyear", "dow": "dayofweek", "datepart": "date_part", "position": "locate"}
CONVERSIONS = ("bigint", "boolean", "date", "double", "float", "int", "smallint", "string", "timestamp", "tinyint")
PARTS = {**{name: f"date_part('{name}', {{0}})" for name in ("year", "quarter", "month", "day", "hour", "minute", "second")},
         "weekofyear": "date_part('week', {0})", "dayofyear": "date_part('doy', {0})", "dayofweek": "date_part('dow', {0}) + 1",
         "weekday": "(date_part('dow', {0}) + 6) % 7"}
START = "CASE WHEN {1} < 0 THEN length({0}) + {1} + 1 WHEN {1} = 0 THEN 1 ELSE {1} END"
# By the name, the types to which the arguments are cast ("_": none), and the expression.
TEMPLATES = [
    *((name, "TIMESTAMP", sql) for name, sql in PARTS.items()),
    *((name, "DOUBLE", f"{name}(CASE WHEN {{0}} > 0 THEN {{0}} END)") for name in ("ln", "log2", "log10")),
    *((name, "STRING", f"{name}({{0}})") for name in ("ltrim", "rtrim")),
    *((name, "STRING _", f"{name}({{0}}, CASE WHEN {{1}} < 0 THEN 0 ELSE {{1}} END)") for name in ("left", "right")),
    ("log", "DOUBLE", "ln(CASE WHEN {0} > 0 THEN {0} END)"),
    ("log", "DOUBLE DOUBLE", "CASE WHEN {0} > 0 AND {1} > 0 THEN ln({1}) / ln({0}) END"),
    ("sqrt", "DOUBLE", "CASE WHEN {0} < 0 THEN CAST('NaN' AS DOUBLE) ELSE sqrt({0}) END"),
    ("power", "DOUBLE DOUBLE", "power({0}, {1})"), ("isnan", "DOUBLE", "isnan({0}) IS TRUE"),
    ("isnull", "_", "{0} IS NULL"), ("isnotnull", "_", "{0} IS NOT NULL"), ("nvl2", "_ _ _", "nvl2({0}, {1}, {2})"),
    ("trunc", "DOUBLE", "trunc({0})"),
    ("substr", "STRING _", f"substr({{0}}, {START})"),
    ("substr", "STRING _ _", f"substr({{0}}, {START}, CASE WHEN {{2}} < 0 THEN 0 ELSE {{2}} END)"),
    ("locate", "STRING STRING", "strpos({1}, {0})"), ("replace", "STRING STRING", "replace({0}, {1}, '')"),
    ("replace", "STRING STRING STRING", "CASE WHEN {1} = '' THEN {0} ELSE replace({0}, {1}, {2}) END"),
    ("datediff", "DATE DATE", "CAST({0} AS INT) - CAST({1} AS INT)"),
    ("date_add", "DATE INT", "CAST(CAST({0} AS INT) + {1} AS DATE)"),
    ("date_sub", "DATE INT", "CAST(CAST({0} AS INT) - {1} AS DATE)")]
UNITS = {"yyyy": "year", "yy": "year", "mon": "month", "mm": "month", "dd": "day"}
DATE_UNITS = ("year", "quarter", "month", "week")
TIME_PATTERNS = {"yyyy": "%Y", "yy": "%y", "MM": "%m", "M": "%-m", "MMM": "%b", "MMMM": "%B", "dd": "%d", "d": "%-d", "HH": "%H",
                 "H": "%-H", "mm": "%M", "ss": "%S", "SSS": "%3f", "SSSSSS": "%6f", "'T'": "T", **{one: one for one in "-/:._ "}}
# Java's classes have only ASCII, and more characters end its lines.
LINE_ENDS = r"\n\r\x85\u2028\u2029"
CLASSES = {r"\d": "[0-9]", r"\D": "[^0-9]", r"\w": "[[:word:]]", r"\W": "[[:^word:]]", r"\s": "[[:space:]]",
           r"\S": "[[:^space:]]", r"\<": "<", r"\>": ">",
           **{rf"\p{{{name}}}": f"[[:{name.lower()}:]]"
              for name in ("Alnum", "Alpha", "Digit", "Lower", "Punct", "Space", "Upper")}}


def constant(term: Term) -> str:
    if not isinstance(term.literal, str):
        raise Untranslatable(f"{term} in place of a string constant")
    return term.literal


def regex(pattern: Term, is_test: bool) -> str:
    """Java's $ also matches before a final line end. That can be imitated only where the matched text is not used."""
    text = constant(pattern)
    symbols = {} if re.search(r"\(\?\w*[sm]", text) else {
        ".": f"[^{LINE_ENDS}]", "$": rf"(?:\r\n|[{LINE_ENDS}])?$" if is_test else "$"}
    text = re.sub(r"\\.|\[(?:\\.|[^\]\\])*\]|[.$]", lambda found: symbols.get(found[0], found[0]), text)
    return quoted(re.sub(r"\\p\{\w+\}|\\.", lambda found: CLASSES.get(found[0], found[0]), text))


def regexp_like(value: Term, pattern: Term) -> str:
    sql = regex(pattern, is_test=True)
    value.type_of(f"regexp_like('', {sql})")  # which compiles it
    return f"regexp_like({cast(value, 'STRING')}, {sql})"


def regexp_replace(value: Term, pattern: Term, replacement: Term) -> str:
    if "\\" in constant(replacement):
        raise Untranslatable("a backslash in the replacement of regexp_replace")
    groups = re.sub(r"\$(\d)", r"${\1}", constant(replacement))
    return f"regexp_replace({value}, {regex(pattern, is_test=False)}, {quoted(groups)}, 'g')"


def date_format(time: Term, pattern: Term) -> str:
    parts = [found[0] for found in re.finditer(r"'T'|([a-zA-Z])\1*|.", constant(pattern), re.DOTALL)]
    if unknown := [part for part in parts if part not in TIME_PATTERNS]:
        raise Untranslatable(f"{unknown[0]} in the pattern of date_format")
    return f"to_char({cast(time, 'TIMESTAMP')}, {quoted(''.join(TIME_PATTERNS[part] for part in parts))})"


def truncated(time: Term, unit: Term, units: tuple[str, ...]) -> str:
    name = constant(unit).lower()
    if UNITS.get(name, name) not in units:
        raise Untranslatable(f"truncation to {unit}")
    return f"date_trunc('{UNITS.get(name, name)}', {cast(time, 'TIMESTAMP')})"


def date_part(unit: Term, time: Term) -> str:
    name = constant(unit).lower()
    if name == "second":  # with its fraction, unlike second()
        return f"CAST(date_part('microsecond', {time}) AS DECIMAL(8,0)) * CAST('0.000001' AS DECIMAL(6,6))"
    if ALIASES.get(name, name) not in PARTS:
        raise Untranslatable(f"the part {unit} of a time")
    return call(name, [time])


def rounded(name: str, number: Term) -> str:
    if number.kind == "decimal":
        return f"CAST({name}({number}) AS DECIMAL({min(38, number.type.precision - number.type.scale + 1)},0))"
    return f"CAST({number if number.kind == 'integer' else f'{name}({number})'} AS BIGINT)"


def pmod(left: Term, right: Term) -> str:
    rest = arithmetic(left, "%", right)
    return f"CASE WHEN {rest} < 0 THEN {arithmetic(arithmetic(rest, '+', right), '%', right)} ELSE {rest} END"


# By the name and the number of arguments.
BUILDERS: dict[tuple[str, int], Callable[..., str | Term]] = {
    ("regexp_like", 2): regexp_like, ("regexp_replace", 3): regexp_replace, ("date_format", 2): date_format,
    ("date_part", 2): date_part, ("pmod", 2): pmod, ("mod", 2): lambda left, right: arithmetic(left, "%", right),
    ("date_trunc", 2): lambda unit, time: truncated(time, unit, (*DATE_UNITS, "day", "hour", "minute", "second", "millisecond")),
    ("trunc", 2): lambda time, unit: f"CAST({truncated(time, unit, DATE_UNITS)} AS DATE)",
    ("floor", 1): lambda number: rounded("floor", number), ("ceil", 1): lambda number: rounded("ceil", number),
    ("unix_timestamp", 1): lambda time: cast(cast(time, "TIMESTAMP"), "BIGINT"),
    ("if", 3): lambda condition, *values: "CASE WHEN {} THEN {} ELSE {} END".format(condition, *unified(*values)),
    ("length", 1): lambda one: f"length(encode({one}, 'hex')) / 2" if one.kind == "binary" else f"length({cast(one, 'STRING')})",
    ("cardinality", 1): lambda one: f"CAST({'cardinality' if one.kind == 'map' else 'array_length'}({one}) AS INT)",
    ("element_at", 2): lambda owner, key: f"array_element({owner}, {key})" if owner.kind == "list" else member(owner, key)}


def call(given: str, arguments: list[Term]) -> str:
    """Errors: Untranslatable."""
    name = ALIASES.get(given.lower(), given.lower())
    if name in ALIKE or name in OF_DATAFUSION or name in UNIFYING:
        return f"{name}({', '.join(map(str, unified(*arguments) if name in UNIFYING else arguments))})"
    if name == "concat" and arguments:  # DataFusion's skips nulls
        return " || ".join(str(cast(one, "STRING")) for one in arguments)
    if name in CONVERSIONS and len(arguments) == 1:
        return str(cast(arguments[0], name.upper()))
    if build := BUILDERS.get((name, len(arguments))):
        return str(build(*arguments))
    for known, types, sql in TEMPLATES:
        if known == name and len(types.split()) == len(arguments):
            return sql.format(*(one if to == "_" else cast(one, to) for one, to in zip(arguments, types.split())))
    raise Untranslatable(f"the function {given}({', '.join(one.kind for one in arguments)})")
