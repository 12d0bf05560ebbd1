"""C source that was written for the releases compiles and means the same; their binaries are refused by name."""
import os
import re
import subprocess

import pytest
from command_line import CDASK, ROOT
from public_headers import HEADERS, STRICT

BUILD = CDASK.parents[1]


@pytest.mark.parametrize("compiler, language, standard", [
    ("gcc", "c", "c11"), ("clang-22", "c", "c11"), ("g++", "c++", "c++11"), ("clang++-22", "c++", "c++20")])
def test_positional_initialisers(tmp_path, compiler, language, standard):
    """Compilers note each initialiser that leaves out later members; they have no other warning."""
    subprocess.run([compiler, f"-x{language}", f"-std={standard}", *STRICT, "-Wno-missing-field-initializers",
                    ROOT / "tests/install/released.c", "-o", tmp_path / "released", f"-L{BUILD / 'lib'}", "-lcdask",
                    f"-Wl,-rpath,{BUILD / 'lib'}"], check=True, timeout=300)
    done = subprocess.run([tmp_path / "released"], text=True, capture_output=True, timeout=60)
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")


def test_options_can_grow():
    text = "".join(header.read_text() for header in HEADERS)
    structures = dict(re.findall(r"^typedef struct (dk_\w*options) \{(.*?)^\}", text, re.M | re.S))
    assert {"dk_options", "dk_csv_options"} <= set(structures)
    assert [name for name, members in structures.items() if not re.search(r"uint64_t reserved\[\d+\];[^;]*$", members)] == []


def test_installed_names(tmp_path):
    """Nothing is called libcdask.so.0, which binaries of the releases ask for. pkg-config has the version of the program."""
    subprocess.run(["cmake", "--install", BUILD], check=True, timeout=300, capture_output=True,
                   env=os.environ | {"DESTDIR": str(tmp_path)})
    (library,) = tmp_path.rglob("libcdask.so")
    assert os.readlink(library) == "libcdask.so.1" and library.exists()
    assert not list(tmp_path.rglob("libcdask.so.0*"))
    version = subprocess.run([CDASK, "--version"], check=True, text=True, capture_output=True, timeout=60).stdout.split()[1]
    assert f"Version: {version}\n" in (library.parent / "pkgconfig/cdask.pc").read_text()
