"""tools/python_layers.py finds each way to break the layers of the Python package, and nothing else."""
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

TOOL = Path(__file__).resolve().parents[2] / "tools/python_layers.py"
TABLE = "[low]\n_a\n_b  # a comment\n_old unchecked\n\n[high]\n_top\n__init__\n"
UPWARDS = "python/cdask/dataframe/_a.py:{}: the layer low may not import {}, which is in high\n"


def check(root: Path, table: str = TABLE, **sources: str) -> str:
    """Runs the tool on a package with these modules, and returns its complaints."""
    package = root / "python/cdask/dataframe"
    package.mkdir(parents=True)
    for module, source in {"_a": "", "_b": "", "_old": "", "_top": "", "__init__": "", **sources}.items():
        (package / f"{module}.py").write_text(source)
    (root / "tools").mkdir()
    (root / "tools/python_layers.txt").write_text(table)
    done = subprocess.run([sys.executable, shutil.copy(TOOL, root / "tools")], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (bool(done.stdout), "")
    return done.stdout


@pytest.mark.parametrize(("source", "line", "module"), [
    ("from ._top import x", 1, "_top"),
    ("from . import _b, _top", 1, "_top"),
    ("def f():\n    from ._top import x", 2, "_top"),
    ("from ..dataframe._top import x", 1, "_top"),
    ("import cdask.dataframe._top", 1, "_top"),
    ("from cdask.dataframe import _top", 1, "_top"),
    ("if TYPE_CHECKING:\n    pass\nelse:\n    from . import _top", 4, "_top"),
    ("from . import DataFrame", 1, "__init__"),
    ("from .. import dataframe", 1, "__init__"),
])
def test_an_import_from_a_higher_layer_fails(tmp_path, source, line, module):
    assert check(tmp_path, _a=source) == UPWARDS.format(line, module)


def test_a_cycle_within_a_layer_fails(tmp_path):
    assert "_a.py:1: import cycle: _a -> _b -> _a" in check(tmp_path, _a="from . import _b", _b="from ._a import x")


def test_the_table_lists_exactly_the_modules(tmp_path):
    said = check(tmp_path, TABLE + "_gone\n", _new="")
    assert "_new.py:1: give it a layer" in said
    assert "there is no module _gone" in said


def test_imports_downwards_for_types_and_of_unchecked_modules_pass(tmp_path):
    only_types = "from .. import _top\nfrom . import _old\nif TYPE_CHECKING:\n    from ._top import x"
    assert check(tmp_path, _a=only_types, _top="from . import _a", _old="from . import _a, _top") == ""
