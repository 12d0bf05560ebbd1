#!/usr/bin/env python3
"""Writes python/cdask/_abi.py from include/cdask/*.h and abi_facts.py.

    build/venv/bin/python tools/generate_abi.py [OUTPUT]
"""
import argparse
import itertools
import re
from collections.abc import Iterable
from pathlib import Path

import abi_facts as facts
import headers
from pycparser import c_ast

TARGET = headers.ROOT / "python/cdask/_abi.py"
WIDTH = 130
PLAIN_TYPE = re.compile(r"(bool|char|int|float|double|size_t|u?int\d+)(?:_t)?")

PROLOGUE = '''\
"""The C API, name for name: what include/cdask/*.h declares and documents, as ctypes sees it.

tools/generate_abi.py writes this file. Do not edit it: change the headers or tools/abi_facts.py.

The functions of `keep` hold the GIL, and those of `release` let it go. A `const char *` result arrives as bytes, or None.
"""
import ctypes
{imports}

from . import _library

PATH = _library.find()
release = ctypes.CDLL(PATH)  # for us alone: others in this process may call other functions by the same names
keep = ctypes.PyDLL(PATH, handle=release._handle)
text_out = POINTER(c_char_p)  # the library's string: dk_text_free() takes what was filled in


def functions(library, **prototypes):
    """Defines functions of `library` by name: the type of the result, then those of the arguments."""
    for name, (result, *arguments) in prototypes.items():
        try:
            function = library[name]
        except AttributeError:
            raise ImportError(f"{PATH} is of another version: it has no {name}()") from None
        function.restype, function.argtypes = result, arguments
        globals()[name] = function
'''


def wrap(opening: str, items: Iterable[str], closing: str) -> str:
    """A list with commas, whose further lines are aligned with its first item."""
    *others, last = items
    first, *rest = [item + "," for item in others] + [last + closing]
    lines = [opening + first]
    for item in rest:
        if len(lines[-1]) + 1 + len(item) <= WIDTH:
            lines[-1] += " " + item
        else:
            lines.append(" " * len(opening) + item)
    return "\n".join(lines)


def releases_gil(name: str, result: str) -> bool:
    return name not in facts.KEEP_GIL if result == "dk_status" else name in facts.RELEASE_GIL


class Binding:
    """The statements of the module. A type is declared when the headers first mention it."""

    def __init__(self, declared: headers.Headers) -> None:
        constants = [*itertools.chain(*declared.enums.values()), *headers.macros()]
        self.values = dict(zip(constants, headers.compiled(constants)))
        self.statements: list[str] = []
        self.classes: set[str] = set()
        self.aliases: dict[str, str] = {}  # by the expression that they stand for
        self.scheduler_signature: list[str] = []

    def type_of(self, node: c_ast.Node, name_if_anonymous: str = "") -> str:
        if isinstance(node, c_ast.PtrDecl):
            return self.pointer_to(node.type)
        if isinstance(node, c_ast.ArrayDecl):
            return f"{self.type_of(node.type)} * {node.dim.value}"
        if isinstance(node, c_ast.TypeDecl):
            return self.type_of(node.type, name_if_anonymous)
        if isinstance(node, (c_ast.Struct, c_ast.Union)):
            return self.declare_record(node, node.name or name_if_anonymous)
        if isinstance(node, c_ast.Enum):
            return self.declare_enum(node)
        (name,) = node.names
        plain = PLAIN_TYPE.fullmatch(name)
        return "None" if name == "void" else f"c_{plain[1]}" if plain else name

    def pointer_to(self, node: c_ast.Node) -> str:
        if isinstance(node, c_ast.FuncDecl):
            return f"CFUNCTYPE({', '.join(self.signature_of(node))})"
        target = self.type_of(node)
        if target == "c_char_p" and "const" not in node.type.quals:
            return "text_out"
        pointer = {"None": "c_void_p", "c_char": "c_char_p"}.get(target, f"POINTER({target})")
        return self.aliases.get(pointer, pointer)

    def signature_of(self, function: c_ast.FuncDecl) -> list[str]:
        """The type of the result, then those of the arguments, of which an array is a pointer."""
        nodes = [parameter.type for parameter in function.args.params]
        arguments = [self.pointer_to(node.type) if isinstance(node, c_ast.ArrayDecl) else self.type_of(node) for node in nodes]
        return [self.type_of(function.type), *([] if arguments == ["None"] else arguments)]

    def declare_enum(self, node: c_ast.Enum) -> str:
        names = [enumerator.name for enumerator in node.values.enumerators]
        values = [self.values[name] for name in names]
        ranges = [range(len(names)), range(0, -len(names), -1)]
        shown = next((one for one in ranges if list(one) == values), values)
        self.statements.append(wrap("(", names, f") = {shown}"))
        return "c_int"

    def declare_record(self, node: c_ast.Node, name: str) -> str:
        name = facts.NESTED_NAMES.get(name, name)
        fields = [f'("{member.name}", {self.type_of(member.type, f"{name}_{member.name}")})' for member in node.decls or []]
        if name not in self.classes:
            body = wrap("    _fields_ = [", fields, "]") if fields else "    pass"
            base = "Union" if isinstance(node, c_ast.Union) else "Structure"
            self.statements.append(facts.WRITTEN_OUT.get(name, f"class {name}({base}):\n{body}"))
            self.classes.add(name)
            self.declare_aliases(name)
        elif fields:  # a pointer to it came first
            self.statements.append(wrap(f"{name}._fields_ = [", fields, "]"))
        return name

    def declare_aliases(self, record: str) -> None:
        aliases = {text: alias for alias, text in facts.ALIASES.items() if re.search(rf"\b{record}\b", text)}
        if aliases:
            self.statements.append("\n".join(f"{alias} = {text}" for text, alias in aliases.items()))
        self.aliases.update(aliases)

    def declare_type(self, node: c_ast.Node) -> None:
        text = self.type_of(node.type, node.name)
        if node.name and node.name != text:
            self.statements.append(f"{node.name} = {text}")
        if node.name == facts.SCHEDULER_TYPE:
            self.scheduler_signature = self.signature_of(node.type.type)

    def declare_functions(self, nodes: list[c_ast.Decl]) -> None:
        rows: dict[str, list[str]] = {"keep": [], "release": []}
        for node in nodes:
            name, signature = node.name, self.signature_of(node.type)
            library = "release" if releases_gil(name, signature[0]) else "keep"
            if name in facts.RETURN_ADDRESSES:
                signature[0] = "c_void_p"
            if signature == self.scheduler_signature:
                self.statements.append(f'{name} = {facts.SCHEDULER_TYPE}(("{name}", {library}))')
            elif alias := self.aliases.get(f"({', '.join(signature)})"):
                rows[library].append(f"    {name}={alias},")
            else:
                rows[library].append(wrap(f"    {name}=(", signature, ")," if signature[1:] else ",),"))
        self.statements += ["\n".join([f"functions(\n    {library},", *lines, ")"]) for library, lines in rows.items() if lines]

    def declare_header(self, path: Path, nodes: Iterable[c_ast.Node]) -> None:
        self.statements.append(f"# {path.name}")
        self.statements += [f"{name} = {self.values[name]}" for name in headers.macros(path.read_text())]
        functions = []
        for node in nodes:
            if isinstance(node, c_ast.FuncDef):
                self.statements.append(facts.WRITTEN_OUT[node.decl.name])
            elif not isinstance(node.type, c_ast.FuncDecl):
                self.declare_type(node)
            elif node.name not in headers.OF_PROGRAMS:
                functions.append(node)
        self.declare_functions(functions)


def blank_lines(before: str, after: str) -> str:
    if before.startswith("#"):
        return "\n"
    if before.startswith(("class ", "def ")) or after.startswith(("class ", "def ")):
        return "\n\n"
    return "\n" if after.startswith("#") else ""


def generate(declared: headers.Headers) -> str:
    unknown = (facts.KEEP_GIL | facts.RELEASE_GIL | facts.RETURN_ADDRESSES) - set(declared.functions)
    if unknown:
        raise ValueError(f"abi_facts.py names functions that no header declares: {', '.join(sorted(unknown))}")
    binding = Binding(declared)
    for path, nodes in itertools.groupby(declared.tree.ext, lambda node: Path(node.coord.file)):
        if path.name not in headers.SYSTEM:
            binding.declare_header(path, nodes)
    body = "".join(f"{blank_lines(*pair)}{pair[1]}\n" for pair in itertools.pairwise(["", *binding.statements]))
    names = sorted(set(re.findall(r"\b(?:CFUNCTYPE|POINTER|Structure|Union|c_\w+)\b", body)))
    return PROLOGUE.replace("{imports}", wrap("from ctypes import (", names, ")")) + "\n" + body


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Writes the ctypes binding of the C API.")
    parser.add_argument("output", nargs="?", type=Path, default=TARGET)
    parser.parse_args().output.write_text(generate(headers.Headers()))
