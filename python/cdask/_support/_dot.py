"""Adds users' Graphviz attributes to a DOT document."""
from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any


def quoted(text: Any) -> str:
    return '"' + str(text).replace("\\", "\\\\").replace('"', '\\"') + '"'


def statement(kind: str, attributes: Mapping[str, Any] | None) -> str:
    if not attributes:
        return ""
    return f"  {kind} [{', '.join(f'{quoted(name)}={quoted(value)}' for name, value in attributes.items())}]\n"


def with_attributes(dot: str, **attributes: Mapping[str, Any] | None) -> str:
    """`attributes` are for "graph", "node" and "edge". They follow the document's own defaults, and so replace them."""
    head = re.match(r".*\{\n(?:\s*(?:(?:graph|node|edge) *\[|\w+ *=).*\n)*", dot)
    assert head
    return head[0] + "".join(statement(kind, given) for kind, given in attributes.items()) + dot[head.end():]
