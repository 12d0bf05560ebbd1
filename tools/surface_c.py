"""The C API and ABI. The baseline is a header: the public declarations and macros, without comments.

Declarations are compared as text, which finds what breaks source code, such as a renamed member or a lost `const`. Then the
baseline is compiled into a library of empty functions, and abidiff compares that with the real one.
"""
from __future__ import annotations

import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

SYSTEM_HEADERS = ("stdbool.h", "stddef.h", "stdint.h")
INCLUDES = "".join(f"#include <{name}>\n" for name in SYSTEM_HEADERS)
RESERVED = re.compile(r"uint64_t reserved\[\d+\]")
COUNTS = ("DK_TYPE_COUNT",)  # enumerators that count the others, and so grow with them
COMPILER = os.environ.get("CC", "cc")


class Api(NamedTuple):
    soname: str
    macros: dict[str, str]  # by name, as in `#define`
    declarations: dict[str, str]  # by name, in the order of the headers; each on one line


def output(*command: object) -> str:
    done = subprocess.run(list(map(str, command)), text=True, capture_output=True, check=False)
    if done.returncode:
        raise RuntimeError(f"{command[0]} failed:\n{done.stdout}{done.stderr}")
    return done.stdout


def evaluate(include: Path, expressions: list[str], prelude: str = "") -> list[int]:
    """The values of integer constant expressions over the public headers."""
    prints = "".join(f'printf("%lld\\n", (long long)({one}));\n' for one in expressions)
    with tempfile.TemporaryDirectory() as folder:
        source = Path(folder, "values.c")
        source.write_text(f"{INCLUDES}#include <stdio.h>\n#include <cdask/cdask.h>\n{prelude}\nint main(void) {{\n{prints}}}\n")
        output(COMPILER, f"-I{include}", source, "-o", source.with_suffix(""))
        return list(map(int, output(source.with_suffix("")).split()))


# Reading declarations


def statements(text: str) -> Iterator[str]:
    """The declarations of C text, or the members of a structure. The body of an inline function is left out."""
    text = re.sub(r"\s+", " ", text).replace("( ", "(")
    depth = start = 0
    for found in re.finditer(r"[{};]", text):
        depth += {"{": 1, "}": -1, ";": 0}[found[0]]
        statement = text[start:found.start()].strip()
        if depth == 0 and (found[0] == ";" or statement.startswith("static inline")):
            yield statement if found[0] == ";" else statement.partition("{")[0].strip()
            start = found.end()


def body(declaration: str) -> str:
    return declaration.partition("{")[2].rpartition("}")[0]


def is_enum(declaration: str) -> bool:
    return bool(re.match(r"(typedef )?enum \w* ?\{", declaration))


def is_function(declaration: str) -> bool:
    return declaration.endswith(")") and not declaration.startswith("typedef")


def name_of(declaration: str) -> str:
    """The name of a function, type or member."""
    outside = declaration.replace(f"{{{body(declaration)}}}", "").strip()
    return next(filter(None, re.findall(r"\(\*(\w+)\)|(\w+)(?:\((?!\*)|(?:\[\w*\])*$)", outside)[0]))


def without_parameter_names(declaration: str) -> str:
    return re.sub(r"(?<=[ *])(?<!\(\*)\w+(?=(\[\w*\])?[,)])", "", declaration)


def enumerators(declaration: str) -> list[str]:
    return [one.strip() for one in body(declaration).split(",") if one.strip()]


def with_values(declarations: list[str], include: Path) -> list[str]:
    """Writes out the value of every enumerator."""
    names = {one: [item.split()[0] for item in enumerators(one)] for one in declarations if is_enum(one)}
    values = iter(evaluate(include, [name for those in names.values() for name in those]))
    return [one.replace(body(one), f" {', '.join(f'{name} = {next(values)}' for name in names[one])} ") if one in names else one
            for one in declarations]


def macros_in(text: str) -> dict[str, str]:
    """Of a macro with parameters only these are promised, as lists like DK_TYPE_LIST grow."""
    found = re.findall(r"^#define ((?:DK|dk|ARROW)_\w+)(\(.*?\)|.*)", text, re.M)
    return {name: f"{name}{rest.rstrip()}" for name, rest in sorted(found)}


def api_of(include: Path, library: Path) -> Api:
    with tempfile.TemporaryDirectory() as empty:
        for name in SYSTEM_HEADERS:  # empty ones, so that int64_t and bool keep their names
            Path(empty, name).touch()
        # Without __GNUC__ the headers leave their attributes out.
        command = [COMPILER, "-E", "-P", "-U__GNUC__", "-nostdinc", f"-I{empty}", f"-I{include}", include / "cdask/cdask.h"]
        text, macros = output(*command), output(*command, "-dM")
    soname = re.findall(r"SONAME +(\S+)", output("objdump", "-p", library))[0]
    return Api(soname, macros_in(macros), {name_of(one): one for one in with_values(list(statements(text)), include)})


def written(api: Api) -> str:
    lines = [f"/* soname: {api.soname} */", INCLUDES, *(f"#define {macro}" for macro in api.macros.values()), ""]
    for one in api.declarations.values():
        parts = [f"{item}," for item in enumerators(one)] if is_enum(one) else [f"{item};" for item in statements(body(one))]
        lines.append((one.replace(body(one), "".join(f"\n    {part}" for part in parts) + "\n") if parts else one) + ";")
    return "\n".join(lines) + "\n"


def read(text: str) -> Api:
    code = re.sub(r"^(#|/\*).*", "", text, flags=re.M).replace(",\n}", " }")
    return Api(re.findall(r"soname: (\S+)", text)[0], macros_in(text), {name_of(one): one for one in statements(code)})


# Comparing them


def enum_breaks(recorded: str, today: str) -> Iterator[str]:
    old, new = ({name: int(value) for name, _, value in map(str.split, enumerators(one))} for one in (recorded, today))
    for name, value in old.items():
        if name not in new:
            yield f"{name} is gone"
        elif new[name] != value and not (name in COUNTS and new[name] > value):
            yield f"{name} was {value} and is {new[name]}"


def growth_breaks(recorded: str, today: str, added: str, include: Path) -> Iterator[str]:
    """New members must lie within the reserved words: programs leave those zero, but not the padding before them."""
    of = name_of(today)
    old_size, new_size, reserved_at, added_at = evaluate(
        include, ["sizeof(struct recorded)", f"sizeof({of})", "offsetof(struct recorded, reserved)", f"offsetof({of}, {added})"],
        f"struct recorded {{{body(recorded)}}};")
    if new_size != old_size:
        yield f"its size was {old_size} bytes and is {new_size}: shrink `reserved` by the words that the new members take"
    if added_at < reserved_at:
        yield f"{added} lies in padding, which compiled programs need not zero: begin the new members with one of 8 bytes"


def struct_breaks(recorded: str, today: str, include: Path) -> Iterator[str]:
    old, new = (list(statements(body(one))) for one in (recorded, today))
    has_room = bool(RESERVED.fullmatch(old[-1]))
    kept = old[:-1] if has_room else old
    for position, (was, now) in enumerate(zip(kept, [*new, "gone"]), 1):
        if without_parameter_names(was) != without_parameter_names(now):
            yield f"member {position} was `{was}` and is `{now}`"
            return
    if new[len(kept):] == old[len(kept):]:
        return
    if not has_room:
        yield f"it has no reserved words and cannot grow by `{new[len(kept)]}`"
    elif len(new) == len(kept) or any(map(RESERVED.fullmatch, new[:-1])):
        yield "new members go right before `reserved`, and take its words"
    else:
        yield from growth_breaks(recorded, today, name_of(new[len(kept)]), include)


def declaration_breaks(recorded: str, today: str, include: Path) -> Iterator[str]:
    if body(recorded) and recorded.replace(body(recorded), "") == today.replace(body(today), ""):
        yield from enum_breaks(recorded, today) if is_enum(recorded) else struct_breaks(recorded, today, include)
    elif without_parameter_names(recorded) != without_parameter_names(today):
        yield f"it has changed\n    recorded: {recorded}\n    today:    {today}"


def abidiff(recorded: Api, grown: list[str], include: Path, library: Path) -> str:
    """Its report, "" if the libraries are compatible. The structures in `grown` have been found to grow by the rules."""
    if not shutil.which("abidiff"):  # conda-forge has none; `make check` reports the skip
        return ""
    functions = [f"{one} {{}}\n" for name, one in recorded.declarations.items()
                 if is_function(one) and name.startswith("dk_") and not one.startswith("static")]
    if ".debug_info" not in output("objdump", "-h", library):
        return f"{library.name} has no debug information, so abidiff cannot see its types: build it with -g"
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        # abidiff tells public types by the name of their file, and silently passes over all others.
        (folder / "cdask.h").write_text(written(recorded))
        (folder / "stub.c").write_text('#include "cdask.h"\n' + "".join(functions))
        (folder / "grown").write_text("".join(f"[suppress_type]\nname = {one}\n" for one in grown))
        output(COMPILER, "-g", "-w", "-shared", "-fPIC", f"-Wl,-soname,{recorded.soname}", folder / "stub.c", "-o",
               folder / "stub.so")
        done = subprocess.run(["abidiff", "--no-default-suppression", "--no-added-syms", "--no-show-locs", "--leaf-changes-only",
                               "--exported-interfaces-only", "--drop-private-types", "--suppressions", folder / "grown",
                               "--headers-dir1", include, "--headers-dir2", include, folder / "stub.so", library],
                              text=True, capture_output=True, check=False)
    return f"abidiff:\n{done.stdout}{done.stderr}".rstrip() if done.returncode else ""


def breaks(recorded: Api, today: Api, include: Path, library: Path) -> list[str]:
    found = [f"macro {name} " + (f"was `{macro}` and is `{today.macros[name]}`" if name in today.macros else "is gone")
             for name, macro in recorded.macros.items() if today.macros.get(name) != macro]
    grown, expected = [], dict(recorded.declarations)
    for name, was in recorded.declarations.items():
        now = today.declarations.get(name)
        reasons = list(declaration_breaks(was, now, include)) if now else ["it is gone"]
        found += [f"{name}: {reason}" for reason in reasons]
        if now and not reasons and is_enum(now):
            expected[name] = now  # abidiff would report the new value of a count
        elif not reasons and body(was) and was != now:
            grown.append(name)
    return found + list(filter(None, [abidiff(recorded._replace(declarations=expected), grown, include, library)]))
