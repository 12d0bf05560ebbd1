"""Whether pandas may evaluate a condition of DataFrame.query() on each partition by itself."""
from __future__ import annotations

import ast
import re
from collections.abc import Mapping
from typing import Any

import pandas as pd

from ..._binding._lifetime import Lazy
from .._expression._collections import Collection
from .._functions._methods import TEXTS
from ._query_constants import with_stored_constants

AT = "_at_"  # begins the names that a condition has with an @
BY_ROW = "abs between fillna isin isna isnull notna notnull round"  # methods of columns; isin() with a list
SPELLINGS = [("`[^`]*`", "_quoted"), (r"@(?=\w)", AT), (r"&", " and "), (r"\|", " or ")]  # of pandas, in those of Python


def queried(rows: Any, expr: str, *, method: str = "query", **kwargs: Any) -> Any:
    """Checks the expression of query() or eval(), whose @names are in `local_dict` by now (../_recording.py).
    Returns the result if constants had to be converted, else None.
    Errors: NotImplementedError, it needs rows of other partitions."""
    variables = kwargs.pop("local_dict", None) or {}
    if not Condition(variables).is_by_row(expr):
        raise NotImplementedError(f"{method}() can only work row by row here, and {expr!r} needs all rows: use df[...] with lazy "
                                  "columns, such as df[df.a.isin(df.b)] and df[df.a > df.a.mean()], or compute() first")
    converted = with_stored_constants(rows, expr, variables)
    return None if converted is None else getattr(rows, method)(converted[0], local_dict=converted[1], **kwargs)


class Condition:
    """Finds out whether a condition can be judged row by row, if its names with an @ have these values."""

    def __init__(self, values: Mapping[str, Any]) -> None:
        self.values = values

    def is_by_row(self, expr: str) -> bool:
        for pandas, python in SPELLINGS:
            expr = re.sub(pandas, python, expr)
        try:
            return self.judge(ast.parse(expr.strip()))
        except SyntaxError:
            return not re.search(r"\.\s*\w+\s*\(", expr)  # pandas says what is wrong, or understands it

    def has_rows(self, node: ast.AST) -> bool:
        """Whether it depends on a column."""
        return any(isinstance(one, ast.Name) and (not one.id.startswith(AT) or isinstance(self.value_of(one), Collection))
                   for one in ast.walk(node))

    def value_of(self, node: ast.AST) -> Any:
        """The value of @name and @name.attribute; None: it is something else."""
        if isinstance(node, ast.Attribute):
            return getattr(self.value_of(node.value), node.attr, None)
        return self.values.get(node.id.removeprefix(AT)) if isinstance(node, ast.Name) and node.id.startswith(AT) else None

    def judge(self, node: ast.AST) -> bool:
        if isinstance(node, ast.Name) or isinstance(node, ast.Attribute) and not self.has_rows(node):
            value = self.value_of(node)  # a list or array would be taken for the rows of each partition
            return isinstance(value, Lazy) or not pd.api.types.is_list_like(value)
        if isinstance(node, ast.Compare):
            sides = [node.left, *node.comparators]
            return all(map(self.compares_by_row, sides, node.ops, sides[1:]))
        if isinstance(node, (ast.Attribute, ast.Subscript)) and self.has_rows(node):
            return self.is_field(node)
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and self.has_rows(node.func):
            given = [*node.args, *(keyword.value for keyword in node.keywords)]
            fits = not any(map(self.has_rows, given)) if node.func.attr == "isin" else all(map(self.judge, given))
            return fits and self.is_method(node.func)
        return not self.has_rows(node) and isinstance(node, (ast.Attribute, ast.Subscript, ast.Call)) or all(
            map(self.judge, ast.iter_child_nodes(node)))

    def compares_by_row(self, left: ast.AST, how: ast.cmpop, right: ast.AST) -> bool:
        if isinstance(how, (ast.In, ast.NotIn)):
            return self.judge(left) and not self.has_rows(right) or isinstance(left, ast.List) and self.judge(right)
        return self.judge(left) and (self.judge(right) or isinstance(self.value_of(right), (list, tuple, set)))

    def is_field(self, node: ast.Attribute | ast.Subscript) -> bool:
        """a.dt.year, a.str[0], a.values"""
        owner = node.value
        if isinstance(owner, ast.Attribute) and owner.attr == ("dt" if isinstance(node, ast.Attribute) else "str"):
            return self.judge(owner.value)
        return isinstance(node, ast.Attribute) and node.attr == "values" and self.judge(owner)

    def is_method(self, function: ast.Attribute) -> bool:
        """a.isna(), a.str.len(), a.dt.day_name()"""
        owner, name = function.value, function.attr
        if isinstance(owner, ast.Attribute) and owner.attr in ("str", "dt"):
            return (owner.attr == "dt" or name in TEXTS.split()) and self.judge(owner.value)
        return name in BY_ROW.split() and self.judge(owner)
