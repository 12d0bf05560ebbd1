#!/usr/bin/env python3
"""Writes src/column/kernels/strings/unicode.inc.h: the classes and case mappings of characters, as pyarrow and Python have them.
Run it with the newest Python and pyarrow when a new version of Unicode matters.
"""
from __future__ import annotations

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pyarrow as pa
import pyarrow.compute as pc

TARGET = Path(__file__).parent.parent / "src/column/kernels/strings/unicode.inc.h"
CODES = [code for code in range(0x80, 0x110000) if not 0xd800 <= code < 0xe000]
LETTERS = list(map(chr, CODES))
CLASS_BITS = 10


def by_arrow(kernel: Callable[[Any], Any]) -> list[Any]:
    return list(kernel(pa.array(LETTERS)).to_pylist())


def ranges(others: list[str]) -> list[str]:
    """The letters that a simple mapping changes: first, last, step, and how far away the other one is."""
    found: list[tuple[int, int, int, int]] = []
    for letter, other in zip(CODES, others, strict=True):
        delta = ord(other) - letter
        if not delta:
            continue
        if found:
            first, last, step, before = found[-1]
            if delta == before and letter - last in ((1, 2) if first == last else (step,)):
                found[-1] = (first, letter, letter - last, delta)
                continue
        found.append((letter, letter, 1, delta))
    return [f"{{0x{first:x}, 0x{last:x}, {step}, {delta}}}" for first, last, step, delta in found]


def exceptions(method: Callable[[str], str], simple: list[str]) -> list[str]:
    """The letters that Python maps to something else than the simple mapping does."""
    return [f"{{0x{ord(letter):x}, {{{', '.join(f'0x{ord(one):x}' for one in method(letter))}}}}}"
            for letter, other in zip(LETTERS, simple, strict=True) if method(letter) != other]


def is_case_ignorable(letter: str) -> bool:
    """Python shows it only by the sigma at the end of a word."""
    return f"a{letter}Σ".lower()[-1] == "ς" and f"{letter}Σ".lower()[-1] != "ς"


def classes() -> Iterator[str]:
    """Where the bits of unicode.h change: the character above those that it has."""
    kernels = zip(LETTERS, by_arrow(pc.utf8_is_digit), by_arrow(pc.utf8_is_lower), by_arrow(pc.utf8_is_upper),
                  by_arrow(pc.utf8_is_title), strict=True)
    before = None
    for letter, is_number, is_lower, is_upper, is_title in kernels:
        bits = (letter.isalpha(), letter.isdecimal(), letter.isdigit(), is_number, letter.isnumeric(), is_case_ignorable(letter))
        in_arrow = 1 if is_lower else 2 if is_upper else 3 * is_title
        in_python = 1 if letter.islower() else 2 if letter.isupper() else 3 * letter.istitle()
        found = sum(bit << i for i, bit in enumerate(bits)) | in_arrow << 6 | in_python << 8
        if found != before:
            yield f"0x{ord(letter) << CLASS_BITS | found:x}"
        before = found


def table(kind: str, name: str, rows: list[str]) -> list[str]:
    lines = [f"static const {kind} {name}[] = {{", "   "]
    for row in rows:
        if len(lines[-1]) + len(row) > 98:
            lines.append("   ")
        lines[-1] += f" {row},"
    return [*lines, "};"]


def main() -> None:
    lower, upper = by_arrow(pc.utf8_lower), by_arrow(pc.utf8_upper)
    lines = ["/* Written by tools/letters.py. */", "/* clang-format off */",
             *table("struct letters", "to_lower", ranges(lower)), *table("struct letters", "to_upper", ranges(upper))]
    for method, simple in ((str.lower, lower), (str.upper, upper), (str.title, upper), (str.casefold, lower)):
        lines += table("struct full_mapping", f"full_{method.__name__}", exceptions(method, simple))
    TARGET.write_text("\n".join([*lines, *table("uint32_t", "classes", list(classes())), "/* clang-format on */\n"]))


if __name__ == "__main__":
    main()
