"""A benchmark does not time the compilation of cdask's Python modules."""
import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
PROGRAM = """
import importlib.util, os
import run

def count_modules(settings):
    sources = list(run.ROOT.glob("python/cdask/**/*.py"))
    print(sum(os.path.exists(importlib.util.cache_from_source(source)) for source in sources), len(sources))
    return {}, True

run.ROWS["modules"] = count_modules
run.main()
"""


def test_each_module_is_compiled_before_the_first_row(tmp_path):
    env = os.environ | {"PYTHONDONTWRITEBYTECODE": "1", "PYTHONPYCACHEPREFIX": str(tmp_path)}
    command = [sys.executable, "-c", PROGRAM, "--rows", "modules", "--json", tmp_path / "results.json"]
    compiled, modules = map(int, subprocess.check_output(command, cwd=ROOT / "bench", env=env, text=True).split()[-2:])
    assert compiled == modules > 0
