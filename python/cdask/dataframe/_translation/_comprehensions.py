"""Gives simple comprehensions and generator expressions one form in the bytecode of all versions of Python:

    the iterable, EACH class, the body with YIELD, SKIP

Python compiles them to inner functions, or since 3.12 some to loops. A simple one has one `for` with one variable. Others keep
their instructions, which _bytecode.py does not know.
"""
from __future__ import annotations

import dis
import sys
from types import CodeType, GeneratorType
from typing import Any, NamedTuple

CLASSES = {"<listcomp>": list, "<setcomp>": set, "<genexpr>": GeneratorType, "BUILD_LIST": list, "BUILD_SET": set}
SHORTCUT = ["LOAD_GLOBAL", "COPY", "LOAD_COMMON_CONSTANT", "IS_OP", "POP_JUMP_IF_FALSE", "NOT_TAKEN", "POP_TOP"]


class Opcode(NamedTuple):
    """As dis.Instruction. The `argval` of a jump is the `label` of its target."""

    opname: str
    arg: int | None = None
    argval: Any = None
    argrepr: str = ""
    label: Any = None
    line: int | None = None

    @property
    def is_jump(self) -> bool:
        return "JUMP" in self.opname or self.opname == "FOR_ITER"


def opcodes_of(code: CodeType) -> list[Opcode]:
    made, lines, owner, offsets = [], dict(dis.findlinestarts(code)), object(), []
    for one in dis.get_instructions(code):
        offsets.append(one.offset)
        if one.opname != "EXTENDED_ARG":
            own = Opcode(one.opname, one.arg, one.argval, one.argrepr, (owner, offsets[0]), lines.get(offsets[0]))
            if own.opname == "KW_NAMES":
                own = own._replace(argval=code.co_consts[one.arg or 0])
            made.append(own._replace(argval=(owner, one.argval)) if own.is_jump else own)
            offsets = []
    return made


def names_of(opcodes: list[Opcode]) -> list[str]:
    return [one.opname for one in opcodes]


def target_of(opcodes: list[Opcode], jump: int) -> int:
    return [one.label for one in opcodes].index(opcodes[jump].argval)


def ignored(opcodes: list[Opcode]) -> list[Opcode]:
    """They may be the targets of jumps."""
    return [one._replace(opname="NOP") for one in opcodes]


def loop_at(opcodes: list[Opcode], head: int, kind: type) -> list[Opcode] | None:
    """The form of the loop whose FOR_ITER is at `head`. None: it is not simple."""
    body = opcodes[head + 1:target_of(opcodes, head)]
    labels = {opcodes[head].label, *(one.label for one in body)}
    if body[0].opname not in ("STORE_FAST", "STORE_FAST_LOAD_FAST") or any(
            "STORE" in one.opname or one.opname == "MAKE_FUNCTION"
            or one.is_jump and one.argval not in labels for one in body[1:]):
        return None
    body = [one._replace(opname="YIELD") if one.opname == "YIELD_VALUE" and kind is GeneratorType
            or one.opname in ("LIST_APPEND", "SET_ADD") and one.arg != 1 else one for one in body]
    return [Opcode("EACH", argval=kind), *body, Opcode("SKIP", label=opcodes[head].label)]


def of_inline_loop(opcodes: list[Opcode], at: int) -> list[Opcode] | None:
    """`at` is LOAD_FAST_AND_CLEAR, which saves the variable. The code after the loop restores it."""
    names = names_of(opcodes)
    head = at + 4 + (names[at + 4] == "GET_ITER")
    if (names[at + 1], opcodes[at + 1].arg, names[at + 3], names[head]) != ("SWAP", 2, "SWAP", "FOR_ITER"):
        return None
    if names[at + 2] not in CLASSES or (loop := loop_at(opcodes, head, CLASSES[names[at + 2]])) is None:
        return None
    start, end = at - (names[at - 1] == "GET_ITER"), target_of(opcodes, head)
    end += 1 if sys.version_info < (3, 13) else 2  # past the removal of the iterator
    return [*opcodes[:start], *ignored(opcodes[start:at]), opcodes[at]._replace(opname="SAVE"), opcodes[at + 1], *loop,
            *opcodes[end:]]


def call_of(opcodes: list[Opcode], start: int) -> int | None:
    """The position of the call whose only argument begins at `start`. None: the argument has branches."""
    depth = 0
    for at, one in enumerate(opcodes[start:], start):
        if one.is_jump or one.opname not in dis.opmap:
            break
        depth += dis.stack_effect(dis.opmap[one.opname], one.arg)
        if depth == 0 and one.opname in ("CALL", "CALL_FUNCTION"):
            return at
    return None


def of_inner_function(opcodes: list[Opcode], at: int) -> list[Opcode] | None:
    """`at` loads its code, after the tuple of its closure."""
    code, names = opcodes[at].argval, names_of(opcodes)
    inner, start = opcodes_of(code), names.index("MAKE_FUNCTION", at) + 1
    start += names[start] == "SET_FUNCTION_ATTRIBUTE"
    if code.co_cellvars or names_of(inner).count("FOR_ITER") != 1:
        return None
    loop, call = loop_at(inner, names_of(inner).index("FOR_ITER"), CLASSES[code.co_name]), call_of(opcodes, start)
    first = at - len(code.co_freevars) - bool(code.co_freevars)
    if loop is None or call is None or code.co_freevars != tuple(one.argval for one in opcodes[first:at][:-1]):
        return None
    end = call - (names[call - 1] == "PRECALL")
    end -= names[end - 1] == "GET_ITER"
    return [*opcodes[:first], *ignored(opcodes[first:start]), *opcodes[start:end], *loop, *opcodes[call + 1:]]


def without_shortcut(opcodes: list[Opcode], at: int) -> list[Opcode] | None:
    """Since 3.14, a call such as any() of a generator has a loop of its own in front of the ordinary call."""
    made = [*opcodes[:at + 1], *opcodes[target_of(opcodes, at + SHORTCUT.index("POP_JUMP_IF_FALSE")):]]
    return made if {one.argval for one in made if one.is_jump} <= {one.label for one in made} else None


def normalized(code: CodeType) -> list[Opcode]:
    opcodes, at = opcodes_of(code), 0
    while at < len(opcodes):
        one = opcodes[at]
        if one.opname == "LOAD_FAST_AND_CLEAR":
            opcodes = of_inline_loop(opcodes, at) or opcodes
        elif isinstance(one.argval, CodeType) and one.argval.co_name in CLASSES:
            opcodes = of_inner_function(opcodes, at) or opcodes
        elif names_of(opcodes[at:at + len(SHORTCUT)]) == SHORTCUT and one.argval in ("all", "any", "list", "set", "tuple"):
            opcodes = without_shortcut(opcodes, at) or opcodes
        at += 1
    return opcodes
