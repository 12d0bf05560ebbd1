#!/usr/bin/env python3
"""Writes src/column/kernels/strings/text_case.inc.h: which letter is the small or capital one of which, by Unicode's
simple mappings,
as pyarrow (and so pandas) has them. Run it by the Python of build/venv when a new version of Unicode matters, then `make fmt`.
"""
from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pyarrow as pa
import pyarrow.compute as pc

TARGET = Path(__file__).parent.parent / "src/column/kernels/strings/text_case.inc.h"
LETTERS = [code for code in range(0x80, 0x110000) if not 0xd800 <= code < 0xe000]


def ranges(convert: Callable[[Any], Any]) -> list[tuple[int, int, int, int]]:
    """The letters that `convert` changes: first, last, step, and how far away the other one is."""
    found: list[tuple[int, int, int, int]] = []
    for letter, other in zip(LETTERS, convert(pa.array(map(chr, LETTERS))).to_pylist()):
        delta = ord(other) - letter
        if not delta:
            continue
        if found:
            first, last, step, before = found[-1]
            if delta == before and letter - last in ((1, 2) if first == last else (step,)):
                found[-1] = (first, letter, letter - last, delta)
                continue
        found.append((letter, letter, 1, delta))
    return found


def main() -> None:
    lines = ["/* Written by tools/letters.py. */"]
    for name, convert in (("lower", pc.utf8_lower), ("upper", pc.utf8_upper)):
        rows = ranges(convert)
        lines += [f"#define N{name.upper()} {len(rows)}", f"static const struct letters {name}[N{name.upper()}] = {{"]
        lines += ["    " + " ".join(f"{{0x{a:x}, 0x{b:x}, {step}, {delta}}}," for a, b, step, delta in rows[at:at + 3])
                  for at in range(0, len(rows), 3)]
        lines.append("};")
    TARGET.write_text("\n".join(lines) + "\n")


if __name__ == "__main__":
    main()
