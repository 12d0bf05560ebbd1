"""The surface of the programs: the flags of each subcommand, and the HTTP routes and wire handlers of each node."""
from __future__ import annotations

import os
import re
import tempfile
from collections.abc import Iterator
from pathlib import Path

from surface_c import COMPILER, output
from surface_entries import Entries

# Preloaded in place of the C library's function, it prints the real table of a command, with the aliases that --help omits.
GETOPT = r"""
#include <getopt.h>
#include <stdio.h>
#include <unistd.h>
int getopt_long(int argc, char *const *argv, const char *letters, const struct option *options, int *index)
{
    for (; options->name; options++)
        dprintf(1, "--%s%s\n", options->name, (const char *[]){"", " VALUE", " [=VALUE]"}[options->has_arg]);
    for (; *letters; letters++)
        if (*letters != ':' && *letters != '+')
            dprintf(1, "-%c%s\n", *letters, letters[1] == ':' ? " VALUE" : "");
    _exit(0);
}
"""

# The sources of each node, under src/.
NODES = {"scheduler": ("node/scheduler/*.c", "core/scheduler/*.c", "core/coordination/*.c"),
         "worker": ("node/worker/*.c", "core/worker/*.c"), "nanny": ("node/nanny/*.c",), "client": ("node/client/*.c",),
         "local dashboard": ("node/local_page.c",), "every connection": ("node/server.c", "node/stream.c")}
# These compare operations without handling them, or speak with the scheduler's own helper process.
NO_HANDLERS = re.compile(r"held\.c|python_\w+\.c|dialect_\w+\.c")
STRING_OR_COMMENT = re.compile(r'("(?:\\.|[^"\\\n])*")|/\*.*?\*/', re.S)


def flags(programs: dict[str, list[str]]) -> Entries:
    """`programs` has the command line of each by its name."""
    found: Entries = {}
    with tempfile.TemporaryDirectory() as folder:
        source = Path(folder, "getopt.c")
        source.write_text(GETOPT)
        output(COMPILER, "-shared", "-fPIC", source, "-o", source.with_suffix(".so"))
        preload = f"LD_PRELOAD={source.with_suffix('.so')} {os.environ.get('LD_PRELOAD', '')}"
        for program, words in programs.items():
            for command in re.findall(r"^  ([a-z][\w-]*) ", output(*words, "--help"), re.M):
                for flag, value in re.findall(r"^(-\S+)(.*)", output("env", preload, *words, command, "--help"), re.M):
                    found[f"{program} {command}", flag] = {value}
    return found


def sources(src: Path) -> Iterator[tuple[str, Path, str]]:
    """(node, file, its code without comments)"""
    for node, patterns in NODES.items():
        for path in (path for pattern in patterns for path in src.glob(pattern)):
            yield node, path, STRING_OR_COMMENT.sub(r"\1", path.read_text())


def tables(code: str, of: str) -> str:
    """The rows of all arrays whose type matches `of`."""
    return "".join(re.findall(rf"struct (?:{of}) \w+\[\] = (\{{.*?\}});", code, re.S))


def routes(src: Path) -> Entries:
    return {(node, route): {""} for node, _, code in sources(src)
            for route in re.findall(r'(?:\.path = |_PAGE\()"(/[^"]*)"', tables(code, "http_page"))}


def handlers(src: Path) -> Entries:
    """The operations in tables of handlers, and those that code compares a message's `op` with."""
    found: Entries = {}
    for node, path, code in sources(src):
        if not NO_HANDLERS.fullmatch(path.name):
            rows = tables(code, r"server_op|coord_question|coord_saying|\{\s*const char \*op;[^}]*\}")
            for op in re.findall(r'\{"([^"]+)",', rows) + re.findall(r'wire_text_is\(op, "([^"]+)"\)', code):
                found[node, op] = {""}
    return found
