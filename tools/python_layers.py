#!/usr/bin/env python3
"""The layer rule of python/cdask/dataframe. Prints each import that breaks it.

tools/python_layers.txt gives every module a layer. A module imports only from its own layer and those below, and the checked
modules form no cycle. Imports inside functions count; those under `if TYPE_CHECKING:` do not.
"""
from __future__ import annotations

import ast
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parent.parent
PACKAGE = "cdask.dataframe"
FOLDER = Path("python/cdask/dataframe")
TABLE = Path("tools/python_layers.txt")


class Entry(NamedTuple):
    layer: str
    height: int
    is_checked: bool


def read_table(text: str) -> dict[str, Entry]:
    table: dict[str, Entry] = {}
    layer, height = "", 0
    for line in text.splitlines():
        words = line.partition("#")[0].split()
        if words and words[0].startswith("["):
            layer, height = words[0].strip("[]"), height + 1
        elif words:
            table[words[0]] = Entry(layer, height, words[1:] != ["unchecked"])
    return table


def running_nodes(node: ast.AST) -> Iterator[ast.AST]:
    """As ast.walk(), without the code that only type checkers see."""
    yield node
    only_types = isinstance(node, ast.If) and ast.unparse(node.test) in ("TYPE_CHECKING", "typing.TYPE_CHECKING")
    for child in node.orelse if isinstance(node, ast.If) and only_types else ast.iter_child_nodes(node):
        yield from running_nodes(child)


def dotted_names(node: ast.Import | ast.ImportFrom) -> list[str]:
    if isinstance(node, ast.Import):
        return [alias.name for alias in node.names]
    parents = PACKAGE.split(".")[: max(PACKAGE.count(".") + 2 - node.level, 0)] if node.level else []
    return [".".join([*parents, *filter(None, [node.module]), alias.name]) for alias in node.names]


def imports(source: str, modules: set[str]) -> list[tuple[int, str]]:
    """(line, module of the package). A name that is taken from the package itself imports `__init__`."""
    found = set()
    for node in running_nodes(ast.parse(source)):
        if isinstance(node, (ast.Import, ast.ImportFrom)):
            for name in dotted_names(node):
                if f"{name}.".startswith(f"{PACKAGE}."):
                    module = name[len(PACKAGE) + 1:].partition(".")[0]
                    found.add((node.lineno, module if module in modules else "__init__"))
    return sorted(found)


def path_between(start: str, goal: str, graph: dict[str, list[tuple[int, str]]]) -> list[str]:
    """The shortest chain of imports; empty if there is none."""
    paths, seen = [[start]], {start}
    for path in paths:
        if path[-1] == goal:
            return path
        following = {module for _, module in graph.get(path[-1], [])} - seen
        seen |= following
        paths += [[*path, module] for module in sorted(following)]
    return []


def broken_rules(module: str, table: dict[str, Entry], graph: dict[str, list[tuple[int, str]]]) -> Iterator[str]:
    own = table[module]
    for line, other in graph[module]:
        where = f"{FOLDER / module}.py:{line}"
        if other in table and table[other].height > own.height:
            yield f"{where}: the layer {own.layer} may not import {other}, which is in {table[other].layer}"
        elif cycle := path_between(other, module, graph):
            yield f"{where}: import cycle: {' -> '.join([module, *cycle])}"


def complaints(root: Path = ROOT) -> dict[str, str]:
    """{module: complaint, "" if there is none}"""
    table = read_table((root / TABLE).read_text())
    modules = {path.stem for path in (root / FOLDER).glob("*.py")}
    modules |= {path.parent.name for path in (root / FOLDER).glob("*/__init__.py")}
    graph = {module: imports((root / FOLDER / f"{module}.py").read_text(), modules)
             for module in sorted(modules & set(table)) if table[module].is_checked}
    found = {module: "\n".join(broken_rules(module, table, graph)) for module in graph}
    found.update({module: f"{FOLDER / module}.py:1: give it a layer in {TABLE}" for module in modules - set(table)})
    found.update({module: f"{TABLE}: there is no module {module}; remove its line" for module in set(table) - modules})
    return found


def main() -> int:
    found = [text for text in complaints().values() if text]
    print("\n".join(found), end="\n" if found else "")
    return bool(found)


if __name__ == "__main__":
    sys.exit(main())
