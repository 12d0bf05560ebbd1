"""The instructions of a Python function, in a small form that is the same for every version of Python.

The slots that CPython keeps on its stack for `self` or NULL are left out. Whatever is not listed here is "unknown".
"""
from __future__ import annotations

import functools
import opcode
import operator
import sys
from collections.abc import Callable
from types import CodeType
from typing import Any, NamedTuple

from ._comprehensions import Opcode, normalized

VERSION = sys.version_info[:2]
IS_KNOWN_PYTHON = sys.implementation.name == "cpython" and (3, 10) <= VERSION <= (3, 15)
LOOP_SLOTS = 2 if VERSION >= (3, 15) else 1  # that an iterator takes on the stack


class Instruction(NamedTuple):
    """`op` and its `arg` are one of these. A target is the position of an instruction.

    const value         local name          store name          global name         free name         import name
    attribute name      call (count, names of the last ones)    apply (function, count)               update function
    build (class, count)                    unpack count        pop                 copy depth        swap depth
    jump target         if target           unless target       iterate             next target       return       raise
    each class, yield, skip: a comprehension                    save name: as local, but it may have no value
    handler: a part of `except` or `finally`                    unknown description
    """

    op: str
    arg: Any = None
    line: int = 0


def is_in(item: Any, container: Any) -> Any:
    return item in container


def concatenated(*strings: str) -> str:
    return "".join(strings)


def set_of(*items: Any) -> set[Any]:
    return set(items)


def dict_of(*pairs: Any) -> dict[Any, Any]:
    return dict(zip(pairs[::2], pairs[1::2], strict=True))


def dict_with_keys(*values: Any) -> dict[Any, Any]:
    return dict(zip(values[-1], values[:-1], strict=True))


def extended(items: Any, more: Any) -> Any:
    return items | more if isinstance(items, dict) else type(items)([*items, *more])


def with_item(items: Any, item: Any, *value: Any) -> Any:
    return extended(items, {item: value[0]} if value else [item])


OPERATORS: dict[str, Callable] = {
    "+": operator.add, "-": operator.sub, "*": operator.mul, "/": operator.truediv, "//": operator.floordiv, "%": operator.mod,
    "**": operator.pow, "<<": operator.lshift, ">>": operator.rshift, "&": operator.and_, "|": operator.or_, "^": operator.xor,
    "[]": operator.getitem, "==": operator.eq, "!=": operator.ne, "<": operator.lt, "<=": operator.le, ">": operator.gt,
    ">=": operator.ge}
OPERATORS_OF_310 = {"ADD": "+", "SUBTRACT": "-", "MULTIPLY": "*", "TRUE_DIVIDE": "/", "FLOOR_DIVIDE": "//", "MODULO": "%",
                    "POWER": "**", "LSHIFT": "<<", "RSHIFT": ">>", "AND": "&", "OR": "|", "XOR": "^", "SUBSCR": "[]"}
CONVERSIONS = {1: str, 2: repr, 3: ascii}

Steps = list[tuple[str, Any]]
POP, NOT, TRUTH = ("pop", None), ("apply", (operator.not_, 1)), ("apply", (operator.truth, 1))
IS_NONE: Steps = [("const", None), ("apply", (operator.is_, 2))]
IGNORED = """CACHE COPY_FREE_VARS KW_NAMES MAKE_CELL NOP NOT_TAKEN POP_BLOCK PRECALL PUSH_NULL RESUME
    SETUP_FINALLY"""
HANDLERS = "CHECK_EXC_MATCH DELETE_FAST JUMP_IF_NOT_EXC_MATCH POP_EXCEPT PUSH_EXC_INFO RERAISE"
FIXED: dict[str, Steps] = {
    **{name: [] for name in IGNORED.split()}, **{name: [("handler", None)] for name in HANDLERS.split()},
    "POP_TOP": [POP], "DUP_TOP": [("copy", 1)], "DUP_TOP_TWO": [("copy", 2)] * 2, "ROT_TWO": [("swap", 2)],
    "ROT_THREE": [("swap", 3), ("swap", 2)], "ROT_FOUR": [("swap", 4), ("swap", 3), ("swap", 2)],
    "RETURN_VALUE": [("return", None)], "RAISE_VARARGS": [("raise", None)], "LOAD_ASSERTION_ERROR": [("const", AssertionError)],
    "UNARY_NOT": [NOT], "TO_BOOL": [TRUTH], "UNARY_NEGATIVE": [("apply", (operator.neg, 1))],
    "UNARY_POSITIVE": [("apply", (operator.pos, 1))], "UNARY_INVERT": [("apply", (operator.invert, 1))],
    "BINARY_SLICE": [("apply", (slice, 2)), ("apply", (operator.getitem, 2))],
    "FORMAT_SIMPLE": [("const", ""), ("apply", (format, 2))], "FORMAT_WITH_SPEC": [("apply", (format, 2))],
    "GET_ITER": [("iterate", None), *[("const", None)] * (LOOP_SLOTS - 1)], "POP_ITER": [POP] * LOOP_SLOTS,
    "YIELD": [("yield", None)], "SKIP": [("skip", None)], "END_FOR": [POP] if VERSION == (3, 12) else []}
COUNTED: dict[str, Callable] = {"BUILD_STRING": concatenated, "BUILD_SLICE": slice, "BUILD_SET": set_of}
ADDITIONS: dict[str, tuple[Callable, int]] = {
    "LIST_EXTEND": (extended, 2), "SET_UPDATE": (extended, 2), "DICT_UPDATE": (extended, 2), "LIST_APPEND": (with_item, 2),
    "SET_ADD": (with_item, 2), "MAP_ADD": (with_item, 3)}
DESCRIPTIONS = {"MAKE_FUNCTION": "a comprehension or an inner function", "LOAD_CLOSURE": "a comprehension or an inner function",
                "LOAD_FAST_AND_CLEAR": "a comprehension", "STORE_GLOBAL": "an assignment to a global variable",
                "STORE_DEREF": "an assignment to a nonlocal variable", "STORE_ATTR": "an assignment to an attribute",
                "STORE_SUBSCR": "an assignment to an item", "CALL_FUNCTION_EX": "a call with * or **",
                "RETURN_GENERATOR": "yield", "GEN_START": "yield"}


def of_operator(symbol: str) -> Steps | None:
    if symbol in OPERATORS:
        return [("apply", (OPERATORS[symbol], 2))]
    return [("update", OPERATORS[symbol[:-1]])] if symbol[:-1] in OPERATORS else None


def of_variable(name: str, value: Any, code: CodeType) -> Steps | None:
    if name.endswith("_DEREF") and value in code.co_freevars:
        return [("free", value)] if name == "LOAD_DEREF" else None
    parts = name.replace("_BORROW", "").replace("_CHECK", "").replace("_DEREF", "_FAST").split("_FAST")[:-1]
    ops = [{"LOAD": "local", "STORE": "store"}.get(part.strip("_")) for part in parts]
    names = value if isinstance(value, tuple) else (value,)
    is_plain = all(ops) and len(ops) == len(names) and not name.endswith(("_CLEAR", "_NULL"))
    return [(str(op), one) for op, one in zip(ops, names, strict=True)] if is_plain else None


def of_jump(name: str, target: int) -> Steps | None:
    plain = name.replace("_FORWARD", "").replace("_BACKWARD", "")
    jumps: dict[str, Steps] = {
        "JUMP": [("jump", target)], "JUMP_ABSOLUTE": [("jump", target)], "JUMP_NO_INTERRUPT": [("jump", target)],
        "POP_JUMP_IF_TRUE": [("if", target)], "POP_JUMP_IF_FALSE": [("unless", target)],
        "POP_JUMP_IF_NONE": [*IS_NONE, ("if", target)], "POP_JUMP_IF_NOT_NONE": [*IS_NONE, ("unless", target)],
        "JUMP_IF_TRUE_OR_POP": [("copy", 1), ("if", target), POP],
        "JUMP_IF_FALSE_OR_POP": [("copy", 1), ("unless", target), POP]}
    return jumps.get(plain)


def of_format(flags: int) -> Steps:
    spec: Steps = [] if flags & 4 else [("const", "")]
    converted: Steps = [("swap", 2), ("apply", (CONVERSIONS[flags & 3], 1)), ("swap", 2)] if flags & 3 else []
    return [*spec, *converted, ("apply", (format, 2))]


def of_values(one: Opcode, code: CodeType) -> Steps | None:
    name, arg, value = one.opname, one.arg or 0, one.argval
    if name in ("LOAD_CONST", "LOAD_SMALL_INT", "RETURN_CONST"):
        return [("const", value), ("return", None)] if name == "RETURN_CONST" else [("const", value)]
    if name == "LOAD_COMMON_CONSTANT":
        constants = getattr(opcode, "_common_constants", ())
        return [("const", constants[arg])] if arg < len(constants) else None
    if "_FAST" in name or name.endswith("_DEREF"):
        return of_variable(name, value, code)
    if name in COUNTED or name in ADDITIONS and arg == 1:
        return [("apply", (COUNTED[name], arg) if name in COUNTED else ADDITIONS[name])]
    others: dict[str, Steps] = {
        "LOAD_GLOBAL": [("global", value)], "LOAD_ATTR": [("attribute", value)], "LOAD_METHOD": [("attribute", value)],
        "IMPORT_NAME": [POP, POP, ("import", value)], "IMPORT_FROM": [("copy", 1), ("attribute", value)],
        "EACH": [("each", value)], "SAVE": [("save", value)],
        "COPY": [("copy", arg)], "SWAP": [("swap", arg)], "UNPACK_SEQUENCE": [("unpack", arg)], "FOR_ITER": [("next", value)],
        "BUILD_TUPLE": [("build", (tuple, arg))], "BUILD_LIST": [("build", (list, arg))],
        "BUILD_MAP": [("apply", (dict_of, 2 * arg))], "BUILD_CONST_KEY_MAP": [("apply", (dict_with_keys, arg + 1))],
        "IS_OP": [("apply", (operator.is_, 2)), *[NOT] * (arg & 1)], "CONTAINS_OP": [("apply", (is_in, 2)), *[NOT] * (arg & 1)]}
    return others.get(name)


def steps_of(one: Opcode, code: CodeType) -> Steps | None:
    name, arg = one.opname, one.arg or 0
    kind, _, rest = name.partition("_")
    if name in FIXED:
        return FIXED[name]
    if name == "BINARY_OP":
        return of_operator(one.argrepr)
    if kind in ("BINARY", "INPLACE") and rest in OPERATORS_OF_310:
        return of_operator(OPERATORS_OF_310[rest] + "=" * (kind == "INPLACE"))
    if name == "COMPARE_OP":
        return [("apply", (OPERATORS[one.argval], 2)), *[TRUTH] * one.argrepr.startswith("bool")]
    if name == "CALL_INTRINSIC_1":
        return FIXED["UNARY_POSITIVE"] if one.argrepr == "INTRINSIC_UNARY_POSITIVE" else None
    if name in ("FORMAT_VALUE", "CONVERT_VALUE"):
        return of_format(arg) if name == "FORMAT_VALUE" else [("apply", (CONVERSIONS[arg], 1))]
    return of_jump(name, one.argval) if "JUMP" in name else of_values(one, code)


@functools.lru_cache(256)
def instructions_of(code: CodeType, first_line: int = 0) -> tuple[Instruction, ...]:
    """`first_line` only tells equal code in different places apart."""
    made: list[Instruction] = []
    positions, names, line = {}, (), code.co_firstlineno
    for one in normalized(code):
        positions[one.label], line = len(made), one.line or line
        if one.opname == "KW_NAMES":
            names = one.argval
        if one.opname in ("CALL_KW", "CALL_FUNCTION_KW"):
            names = made.pop().arg
        if one.opname in ("CALL", "CALL_KW", "CALL_FUNCTION", "CALL_FUNCTION_KW", "CALL_METHOD"):
            made.append(Instruction("call", (one.arg, names), line))
            names = ()
            continue
        steps = steps_of(one, code)
        if steps is None:
            steps = [("unknown", DESCRIPTIONS.get(one.opname, f"the instruction {one.opname}"))]
        made += [Instruction(op, arg, line) for op, arg in steps]
    return tuple(one._replace(arg=positions[one.arg]) if one.op in ("jump", "if", "unless", "next") else one for one in made)
