"""The package, its metadata, the manual and the matrix agree on the oldest versions, and an older one is refused by name."""
import datetime
import re
import subprocess
import sys

import environments
import numpy as np
import pandas as pd
import pytest
from tree import IS_INSTALLED, ROOT

import cdask
import cdask.dataframe as dd
from cdask._requirements import OLDEST, release_of

pytestmark = pytest.mark.always

PACKAGES = ("pandas", "numpy", "pyarrow", "dask")


def test_every_module_is_imported():
    pytest.importorskip("distributed")
    pytest.importorskip("narwhals")
    program = """if True:
        import importlib, pathlib, cdask
        folder = pathlib.Path(cdask.__file__).parent
        for file in folder.rglob("*.py"):
            name = ".".join(file.relative_to(folder.parent).with_suffix("").parts)
            print(importlib.import_module(name.removesuffix(".__init__")))"""
    assert len(subprocess.check_output([sys.executable, "-c", program], text=True).splitlines()) > 250


def test_the_policy_is_one():
    project, policy = (ROOT / "pyproject.toml").read_text(), (ROOT / "docs/compatibility.md").read_text()
    oldest = environments.ENVIRONMENTS["oldest"]
    for package in PACKAGES:
        version = re.escape(OLDEST[package])
        assert re.search(rf'"{package}(\[.*\])?>={version}"', project), package
        assert re.search(rf"^\| {package} \| {version} ", policy, re.IGNORECASE | re.MULTILINE), package
        assert re.search(rf"\b{package}(\[\S*\])?=={version}\.0\b", oldest.pypi), package
    for message in ("python/graph_helper.py", "src/node/scheduler/graph_reading.c"):  # which cannot import the table
        assert OLDEST["dask"] in (ROOT / message).read_text()
    [python] = re.findall(r'requires-python = ">=(.*)"', project)
    assert f"| Python | {python} " in policy and oldest.conda == f"python={python}"
    assert f'target-version = "py{python.replace(".", "")}"' in project
    assert f'python_version = "{(ROOT / ".python-version").read_text().strip()}"' in project
    assert f"sys.version_info < {release_of(python)}" in (ROOT / "python/cdask/__init__.py").read_text()


@pytest.mark.parametrize("package, old", [("pandas", "2.1.4"), ("numpy", "1.25.2"), ("pyarrow", "15.0.2")])
def test_an_older_package_is_named_and_goes_on_working(package, old):
    program = f"""if True:
        import numpy, pandas, pyarrow
        installed, {package}.__version__ = {package}.__version__, "{old}"
        import cdask
        print(cdask.delayed(abs)(-1).compute())
        try:
            import cdask.dataframe
        except ImportError as error:
            print(error)
        {package}.__version__ = installed
        print(pyarrow.table(pandas.DataFrame({{"x": numpy.arange(3)}})).num_rows)"""
    lines = subprocess.check_output([sys.executable, "-c", program], text=True).splitlines()
    needed = OLDEST[package]
    message = f"cdask needs {package} {needed} or newer, but {old} is installed: pip install '{package}>={needed}'"
    assert lines == ["1", message, "3"]


def test_an_import_hook_may_hide_pyarrow():
    program = """if True:
        import sys
        class Hiding:
            def find_spec(self, name, *_):
                if name == "pyarrow":
                    raise ModuleNotFoundError(name)
        sys.meta_path.insert(0, Hiding())
        import cdask
        print(cdask.delayed(abs)(-1).compute())"""
    assert subprocess.check_output([sys.executable, "-c", program], text=True).split() == ["1"]


def test_a_thread_that_ends_may_import_pyarrow():
    program = """if True:
        import threading, cdask
        def count():
            import pyarrow
            print(len(pyarrow.array(["text"] * 100_000)))
        for _ in range(3):
            (thread := threading.Thread(target=count)).start()
            thread.join()"""
    assert subprocess.check_output([sys.executable, "-c", program], text=True).split() == ["100000"] * 3


@pytest.mark.skipif(not IS_INSTALLED, reason="only `make matrix` and the steps like it install the wheel")
def test_the_wheel_is_what_runs():
    import importlib.metadata
    import pathlib
    package = pathlib.Path(cdask.__file__).parent
    assert package.is_relative_to(sys.prefix) and not package.is_relative_to(ROOT)
    assert cdask._abi.PATH == str(package / "libcdask.so")
    assert cdask.__version__ == importlib.metadata.version("cdask")
    assert subprocess.check_output([f"{sys.prefix}/bin/cdask", "--version"], text=True) == f"cdask {cdask.__version__}\n"
    subprocess.run([sys.executable, "-W", "error", "-c", "import cdask"], check=True)


TABLE = pd.DataFrame({"day": [20200101, 20210228, 20200101], "k": pd.Categorical(list("xyx")), "s": ["a", np.nan, "c"]})


@pytest.mark.filterwarnings("ignore::FutureWarning")
@pytest.mark.parametrize("program", [
    lambda df, lib: df.assign(d=pd.Timedelta("1s"), t=pd.Timestamp("2020-01-01"), p=datetime.datetime(2020, 1, 1, 5)),
    lambda df, lib: lib.to_datetime(df.day, format="%Y%m%d").to_frame(),
    lambda df, lib: df.assign(n=df.day).pivot_table(index="day", columns="k", values="n", aggfunc="sum")[["x", "y"]],
    lambda df, lib: df.assign(s=df.s.astype(str), found=df.s.str.contains("a"))])
def test_results_are_those_of_the_installed_pandas(program):
    pd.testing.assert_frame_equal(program(dd.from_pandas(TABLE, npartitions=2), dd).compute(), program(TABLE, pd),
                                  check_column_type=False, check_categorical=False)


@pytest.mark.skipif(sys.version_info < (3, 14), reason="Python before 3.14 evaluates annotations at once")
def test_annotations_are_not_evaluated():
    def same(rows: OnlyForTypeCheckers):  # noqa: F821
        return rows
    pd.testing.assert_frame_equal(dd.from_pandas(TABLE, npartitions=2).map_partitions(same).compute(), TABLE)
