"""The public headers as programs outside the tree use them, in C and in C++."""
import pathlib
import re
import shutil
import subprocess

import pytest
from command_line import CDASK, ROOT
from public_headers import HEADERS, STRICT

CPP_PROGRAM = ROOT / "tests/install/consumer.cpp"
COMPILERS = ["g++", "clang++-22"]


def compile_program(compiler: str, *words: object) -> None:
    """Runs a compiler, and fails with what it says."""
    if not shutil.which(compiler):
        pytest.skip(f"no {compiler}")
    done = subprocess.run([compiler, *map(str, words), *STRICT], check=False, text=True, timeout=300,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    assert (done.returncode, done.stdout) == (0, "")


@pytest.mark.parametrize("compiler, standard", [
    ("gcc", "c11"), ("clang-22", "c11"), ("g++", "c++11"), ("clang++-22", "c++11"), ("g++", "c++20"), ("g++", "c++23"),
    ("clang-22", "c23"), ("gcc", "c2x")])  # Debian 12's GCC knows C23 only by that name
def test_each_header_stands_alone(tmp_path: pathlib.Path, compiler: str, standard: str) -> None:
    """A program may include any header first, and only that one."""
    for header in HEADERS:
        source = tmp_path / f"{header.stem}{'.cpp' if '++' in compiler else '.c'}"
        source.write_text(f"#include <cdask/{header.name}>\n")
        compile_program(compiler, f"-std={standard}", "-fsyntax-only", source)


@pytest.mark.parametrize("compiler", COMPILERS)
@pytest.mark.parametrize("standard", ["c++11", "c++20", "c++23"])
def test_cpp_program(tmp_path: pathlib.Path, compiler: str, standard: str) -> None:
    """A program that uses all macros compiles without warnings and gives the right answers."""
    library = CDASK.parents[1] / "lib"
    program = tmp_path / "consumer"
    compile_program(compiler, f"-std={standard}", "-O2", CPP_PROGRAM, "-o", program, f"-L{library}", "-lcdask",
                    f"-Wl,-rpath,{library}")
    done = subprocess.run([program], check=False, text=True, capture_output=True, timeout=60)
    assert (done.returncode, done.stderr) == (0, "")
    assert done.stdout == "   price  city\n0    1.5  Oslo\n1    2.5   NaN\n2    4.0  Rome\n"


def test_cpp_program_uses_everything() -> None:
    """It includes every header and uses every macro, so that a new one is tried as well."""
    text = CPP_PROGRAM.read_text()
    defined = {name for header in HEADERS for name in re.findall(r"^ *#define (\w+)", header.read_text(), re.MULTILINE)}
    macros = {name for name in defined if not name.startswith("CDASK_")} - {
        "ARROW_C_DATA_INTERFACE", "ARROW_C_STREAM_INTERFACE",  # guards
        "DK_TYPE_ENUM", "DK_STATUS_ENUM"}  # undefined again
    assert [name for name in sorted(macros) if not re.search(rf"\b{name}\b", text)] == []
    assert [header.name for header in HEADERS if f"#include <cdask/{header.name}>" not in text] == []
