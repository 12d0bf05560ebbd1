"""Each part of the check of the public surface fails on a real break and passes on an addition."""
import inspect
import re
import shutil
import subprocess
import types
from functools import partial

import pytest
import surface
import surface_c
import surface_entries
import surface_programs
import surface_python
from tree import BUILD, ROOT


def edited(text, *edits):
    for old, new in zip(edits[::2], edits[1::2]):
        assert old in text
        text = text.replace(old, new)
    return text


def check(breaks, expected):
    report = "\n".join(breaks)
    assert expected in report if expected else not breaks, report


# C

HEADER = """
#include <stdbool.h>
#include <stdint.h>
#define DK_MAX 8
typedef struct dk_context dk_context;
typedef enum dk_type { DK_INT, DK_FLOAT, DK_TYPE_COUNT } dk_type;
typedef struct dk_pair { int32_t first; int32_t second; } dk_pair;
typedef struct dk_options { const char *name; int64_t low; int64_t high; bool force; uint64_t reserved[4]; } dk_options;
int dk_run(dk_context *dk, const dk_options *options, dk_type type);
int dk_add(const dk_pair *pair, int32_t more);
"""
SOURCE = """
struct dk_context { int secret; };
int dk_run(dk_context *dk, const dk_options *options, dk_type type) { return dk->secret; }
int dk_add(const dk_pair *pair, int32_t more) { return more; }
"""
needs_abidiff = pytest.mark.skipif(not shutil.which("abidiff"), reason="no abidiff")


def library(folder, *edits, flags=("-g",)):
    """Builds HEADER and SOURCE with these replacements; returns the part of the check that looks at them."""
    header, _, source = edited(f"{HEADER}@{SOURCE}", *edits).partition("@")
    (folder / "include/cdask").mkdir(parents=True)
    (folder / "include/cdask/cdask.h").write_text(header)
    (folder / "toy.c").write_text(f"#include <cdask/cdask.h>\n{source}")
    subprocess.run(["cc", "-shared", "-fPIC", "-Wl,-soname,toy.so.1", *flags, "-Iinclude", "toy.c", "-o", "toy.so"], cwd=folder,
                   check=True)
    return partial(surface.compare_c, folder / "include", folder / "toy.so")


@pytest.fixture(scope="module")
def recorded_c(tmp_path_factory):
    return library(tmp_path_factory.mktemp("recorded"))("")[1]


@needs_abidiff
@pytest.mark.parametrize("edits, expected", [
    (("more);", "more); int dk_new(void);", "secret; };", "secret; }; int dk_new(void) { return 0; }"), ""),
    (("uint64_t reserved[4]", "const char *path; bool append; uint64_t reserved[2]"), ""),
    (("uint64_t reserved[4]", "int64_t last[4]"), ""),
    (("DK_FLOAT,", "DK_FLOAT, DK_DATE,", "#define DK_MAX", "#define DK_MIN 1\n#define DK_MAX"), ""),
    (("more", "extra", "int secret;", "double hidden; int secret;"), ""),
    (("dk_add", "dk_plus"), "dk_add: it is gone"),
    (("int32_t more", "int64_t more"), "dk_add: it has changed"),
    (("const dk_pair *", "dk_pair *"), "dk_add: it has changed"),
    (("int64_t low; int64_t high;", "int64_t high; int64_t low;"), "dk_options: member 2 was `int64_t low` and is"),
    (("force", "forced"), "dk_options: member 4 was `bool force` and is `bool forced`"),
    (("uint64_t reserved[4]", "int64_t more; uint64_t reserved[4]"), "dk_options: its size was 64 bytes and is 72"),
    (("reserved[4]", "reserved[3]"), "dk_options: its size was 64 bytes and is 56"),
    (("uint64_t reserved[4];", "uint64_t reserved[3]; int64_t more;"), "new members go right before `reserved`"),
    (("bool force;", "bool force; bool append;"), "append lies in padding"),
    (("int32_t second;", "int32_t second; int32_t third;"), "dk_pair: it has no reserved words"),
    (("DK_INT,", "DK_BOOL, DK_INT,"), "dk_type: DK_INT was 0 and is 1"),
    (("DK_FLOAT", "DK_REAL"), "dk_type: DK_FLOAT is gone"),
    (("DK_MAX 8", "DK_MAX 9"), "macro DK_MAX was `DK_MAX 8` and is `DK_MAX 9`"),
    (("#define DK_MAX 8", ""), "macro DK_MAX is gone"),
])
def test_c(tmp_path, recorded_c, edits, expected):
    check(library(tmp_path, *edits)(recorded_c)[0], expected)


@needs_abidiff
@pytest.mark.parametrize("edits, flags, expected", [
    (("int dk_add(const dk_pair *pair, int32_t more) { return more; }", ""), ["-g"], "1 Removed function"),
    ((), ["-g", "-fpack-struct"], "type size changed from 512 to 456"),
    ((), ["-g", "-Wl,-soname,toy.so.2"], "SONAME changed"),
    ((), [], "no debug information"),
])
def test_abidiff_sees_what_the_headers_do_not_show(tmp_path, recorded_c, edits, flags, expected):
    (report,) = library(tmp_path, *edits, flags=flags)(recorded_c)[0]
    assert expected in report


@needs_abidiff
@pytest.mark.parametrize("edits, expected", [
    (("    int64_t current;\n    int64_t peak;", "    int64_t peak;\n    int64_t current;"), "'int64_t peak' offset changed"),
    (("    int32_t nchildren;\n", "    int32_t nchildren;\n    char gone[64];\n"), "dk_resource_reading"),
    (("dk_version(void)", "dk_version(int which)"), "dk_version"),
])
def test_abidiff_sees_the_types_of_the_real_library(edits, expected):
    recorded = edited((ROOT / "baseline/c.h").read_text(), *edits)
    report = surface.compare_c(ROOT / "include", BUILD / "lib/libcdask.so", recorded)[0][-1]
    assert report.startswith("abidiff:") and expected in report


@needs_abidiff
def test_a_structure_of_the_real_library_may_grow():
    text = (ROOT / "baseline/c.h").read_text()
    last = re.search(r"    const char \*na_rep;\n.*?\} dk_to_csv_options;", text, re.S)[0]
    before = edited(text, last, "    uint64_t reserved[17];\n} dk_to_csv_options;")
    check(surface.compare_c(ROOT / "include", BUILD / "lib/libcdask.so", before)[0], "")


# Python

MODULE = """
def read(path, columns=None, *, engine="c", **options): ...
def apply(func, *args): ...
class Frame:
    def __init__(self, rows):
        self.rows = rows
    def head(self, n=5, compute=True): ...
    def __len__(self): ...
    @property
    def name(self): ...
    @name.setter
    def name(self, name): ...
"""


def python_entries(*edits):
    module = types.ModuleType("cdask.toy")
    exec(edited(MODULE, *edits), vars(module))
    return surface_python.entries_of([module], {})


@pytest.mark.parametrize("edits, expected", [
    (("compute=True", "compute=True, npartitions=1"), ""),
    (('engine="c"', 'filters=None, engine="c"'), ""),
    (('*, engine="c"', 'engine="c"'), ""),
    (("path,", "path=None,", "class Frame:", "def write(): ...\nclass Frame:\n    def tail(self): ..."), ""),
    (("def read", "def _read"), "cdask.toy: read is gone"),
    (("def head", "def first"), "cdask.toy.Frame: head is gone"),
    (("__len__", "_size"), "__len__ is gone"),
    (("self.rows", "self._rows"), "rows is gone"),
    (("columns=", "usecols="), "columns= is gone"),
    (("n=5, compute=True", "compute=True, n=5"), "position 1 was n and is compute"),
    (("n=5, compute", "n=5, npartitions=1, compute"), "position 2 was compute and is npartitions"),
    (("n=5, compute", "n=5, *, compute"), "compute cannot be passed at position 2"),
    (("n=5,", "n=5, /,"), "n= is gone"),
    (("n=5", "n=10"), "the default of n was 5 and is 10"),
    (("n=5", "n"), "the default of n was 5 and is gone"),
    (("self, rows", "self, rows, meta"), "the new parameter meta has no default"),
    ((", **options", ""), "**kwargs is gone"),
    (("func, *args", "func, meta=None, *args"), "*args does not get the same arguments"),
    (("@name.setter\n    def name", "def rename"), "name: it cannot be assigned"),
    (("    def head(self, n=5, compute=True)", "    @property\n    def head(self)"), "head: it cannot be called"),
])
def test_python(edits, expected):
    recorded = surface_entries.read(surface_entries.written(python_entries()))
    check(surface_entries.breaks(recorded, python_entries(*edits), surface_python.broken), expected)


def test_only_the_name_of_a_function_of_dask_is_ours():
    before = python_entries("class Frame:", "__all__ = ['tril']\ndef tril(*args, **kwargs): ...\nclass Frame:")
    adopted = python_entries("class Frame:", "__all__ = ['tril']\nfrom dask.array import tril\nclass Frame:")
    assert not surface_entries.breaks(before, adopted, surface_python.broken)
    assert surface_entries.breaks(adopted, python_entries(), surface_python.broken) == ["cdask.toy: tril is gone"]


def test_the_calls_of_e2558cf_are_recorded(monkeypatch):
    import cdask.dataframe as dd
    monkeypatch.setattr(dd.Series, "rename", inspect.unwrap(dd.Series.rename))
    monkeypatch.delattr(dd.Series, "dt")
    breaks = surface.PARTS["python.txt"]((ROOT / "baseline/python.txt").read_text())[0]
    check(breaks, "cdask.dataframe.Series: rename: position 1 was name and is index; name= is gone")
    check(breaks, "cdask.dataframe.Series.dt: year is gone")


# Flags, routes and handlers

PROGRAM = """
#include <getopt.h>
#include <stdio.h>
static const struct option options[] = {{"port", required_argument}, {"quiet", no_argument}, {0}};
int main(int argc, char **argv)
{
    return argc == 2 ? puts("Commands:\\n  serve  serves") < 0 : getopt_long(argc, argv, "h", options, NULL);
}
"""


def flags(folder, *edits):
    subprocess.run(["cc", "-xc", "-", "-o", folder / "toy"], input=edited(PROGRAM, *edits), text=True, check=True)
    return surface_programs.flags({"toy": [folder / "toy"]})


@pytest.mark.parametrize("edits, expected", [
    (("{0}", '{"host", required_argument}, {0}', "serves", "serves\\n  stop  stops"), ""),
    (('"quiet"', '"silent"'), "toy serve: --quiet is gone"),
    (('"h"', '""'), "toy serve: -h is gone"),
    (("no_argument", "required_argument"), "toy serve: --quiet: it has changed"),
    (("  serve ", "  start "), "toy serve: --port is gone"),
])
def test_flags(tmp_path, edits, expected):
    check(surface_entries.breaks(flags(tmp_path), flags(tmp_path, *edits)), expected)


@pytest.mark.parametrize("find, file, edits, expected", [
    ("routes", "node/scheduler/dashboard.c", ('LIVE_PAGE("/graph"),', 'LIVE_PAGE("/graph"), LIVE_PAGE("/new"),'), ""),
    ("routes", "node/scheduler/dashboard.c", ('LIVE_PAGE("/graph"),', '/* LIVE_PAGE("/graph"), */'), "scheduler: /graph is gone"),
    ("routes", "node/worker/dashboard.c", ('"/health"', '"/healthy"'), "worker: /health is gone"),
    ("handlers", "node/nanny/questions.c", ('{"kill",', '{"new", take_kill}, {"kill",'), ""),
    ("handlers", "node/nanny/questions.c", ('{"kill",', '{"end",'), "nanny: kill is gone"),
    ("handlers", "node/scheduler/questions.c", ('{"who_has",', '{"has",'), "scheduler: who_has is gone"),
    ("handlers", "core/coordination/queues.c", ('{"queue_put",', '{"put",'), "scheduler: queue_put is gone"),
    ("handlers", "core/scheduler/decode.c", ('"add-keys"', '"more-keys"'), "scheduler: add-keys is gone"),
    ("handlers", "core/worker/decode.c", ('{"free-keys",', '{"drop-keys",'), "worker: free-keys is gone"),
])
def test_routes_and_handlers(tmp_path, find, file, edits, expected):
    find, copy = getattr(surface_programs, find), tmp_path / file
    copy.parent.mkdir(parents=True)
    copy.write_text((ROOT / "src" / file).read_text())
    recorded = find(tmp_path)
    copy.write_text(edited(copy.read_text(), *edits))
    assert find(tmp_path) != recorded
    check(surface_entries.breaks(recorded, find(tmp_path)), expected)


# Recording


def test_additions_are_recorded_and_breaks_are_not(tmp_path, capsys):
    def compare(record, **names):
        parts = {file: partial(surface.compare_entries, partial(dict.fromkeys, [("toy", one) for one in those], {""}),
                               surface_entries.same) for file, those in names.items()}
        return surface.compare(parts, tmp_path, record), (tmp_path / "one").exists() and (tmp_path / "one").read_text()

    assert compare(False, one="a", two="x") == (1, False)
    assert compare(True, one="a", two="x") == (0, "[toy]\na\n")
    assert compare(False, one="ab", two="x") == (0, "[toy]\na\n")
    assert compare(True, one="ab", two="y") == (1, "[toy]\na\n")
    assert "two: BROKEN\n  toy: x is gone\n" in capsys.readouterr().out
    assert compare(True, one="ab", two="x") == (0, "[toy]\na\nb\n")


def test_baseline_is_read_as_it_is_written():
    for path in (ROOT / "baseline").iterdir():
        text, of = path.read_text(), surface_c if path.suffix == ".h" else surface_entries
        assert of.written(of.read(text)) == text
        assert str(ROOT) not in text and " at 0x" not in text
