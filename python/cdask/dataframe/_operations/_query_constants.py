"""Converts the UUIDs and times of day in an expression of query() or eval() for the columns that they are compared with."""
from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from typing import Any

from .._calls._stored_values import class_stored_as, stored_members, stored_value
from .._expression._index_levels import levels_of

# Strings, quoted names and the characters that Python would read differently, or count as several bytes.
SPECIAL = re.compile(r"""'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"|`[^`]*`|[@&|]|[^\x00-\x7f]""")


def placeholder(match: re.Match[str]) -> str:
    """Python of the same length. Like & and | in pandas, a comma binds less tightly than a comparison."""
    token = match[0]
    return "," if token in "&|" else repr("_" * (len(token) - 2)) if token[0] in "'\"" else "_" * len(token)


def comparisons(line: str) -> Iterator[list[ast.expr]]:
    """The operands of each comparison, isin() and between(). Only their structure and positions are those of `line`."""
    try:
        tree = ast.parse(SPECIAL.sub(placeholder, line))
    except SyntaxError:  # pandas says what is wrong
        return
    for node in ast.walk(tree):
        if isinstance(node, ast.Compare):
            yield [node.left, *node.comparators]
        elif isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.func.attr in ("isin", "between"):
            yield [node.func.value, *node.args, *(keyword.value for keyword in node.keywords)]


def dtype_named(rows: Any, name: str) -> Any:
    """The dtype of a column or an index level; None: there is none of this name."""
    if name in rows._names():
        return rows._types()[rows._names().index(name)]
    levels = levels_of(rows)
    return next((level.dtype for level in levels if name == level.name or name == "index" and len(levels) == 1), None)


def stored_constant(source: str, variables: dict[str, Any], dtype: Any) -> Any:
    """An operand such as `@ids[0]` as a column of this dtype has it; None: it does not change."""
    python = SPECIAL.sub(lambda match: "" if match[0] == "@" else match[0], source)
    try:
        value = eval(python, {**variables, "__builtins__": {}})
    except Exception:  # of any kind: pandas raises it again when it gets the call
        return None
    stored = stored_value(value, dtype)
    return stored_members(value, dtype) if stored is value else stored


def converted_line(rows: Any, line: str, variables: dict[str, Any]) -> str:
    """`line` with a new variable for each converted operand, since one @name may be compared with columns of several types.
    These are added to `variables`."""
    def source(node: ast.expr) -> str:
        return line[node.col_offset:node.end_col_offset]

    def is_constant(node: ast.expr) -> bool:
        return {source(one)[0] for one in ast.walk(node) if isinstance(one, ast.Name)} == {"@"}

    changes = {}
    for operands in comparisons(line):
        dtypes = [dtype_named(rows, source(one).strip("`")) for one in operands
                  if isinstance(one, ast.Name) and not is_constant(one)]
        if dtypes and all(dtype is not None and class_stored_as(dtype) for dtype in dtypes):
            for one in filter(is_constant, operands):
                if (value := stored_constant(source(one), variables, dtypes[0])) is not None:
                    changes[one.col_offset, one.end_col_offset] = value
    for start, end in sorted(changes, reverse=True):
        name = f"_cdask_stored_{len(variables)}"
        variables[name] = changes[start, end]
        line = f"{line[:start]}@{name} {line[end:]}"
    return line


def with_stored_constants(rows: Any, expr: str, variables: dict[str, Any]) -> tuple[str, dict[str, Any]] | None:
    """The converted expression and its variables; None: nothing changes."""
    if all(isinstance(value, (int, float, str)) for value in variables.values()):
        return None
    extended = dict(variables)
    lines = [converted_line(rows, line.strip(), extended) for line in expr.splitlines()]
    return ("\n".join(lines), extended) if len(extended) > len(variables) else None
