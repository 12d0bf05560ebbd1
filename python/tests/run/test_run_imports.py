"""Under `cdask run`, the program's own imports of Dask give cdask, and those of installed packages give Dask."""
import re
import sys

import pytest
from programs import RUN, printed, python, ran, write

NAMES_ITS_DASK = "import dask\nNAME = dask.__name__\ndef late():\n    from dask import delayed\n    return delayed.__module__\n"


def test_every_spelling(tmp_path):
    ran(tmp_path, """
        import importlib, importlib.util, pkgutil, sys
        from unittest import mock
        import cdask, cdask.dataframe, cdask.distributed

        import dask.dataframe
        import dask.dataframe as dd, distributed, dask.distributed as inner, distributed.client
        from dask import dataframe, delayed, diagnostics
        from dask.dataframe.io.parquet import read_parquet
        from dask.delayed import Delayed
        from distributed.client import Future
        from dask.distributed import *
        assert dask is cdask and dd is dataframe is cdask.dataframe and distributed is inner is cdask.distributed
        assert delayed is cdask.delayed and isinstance(delayed(1), Delayed) and read_parquet is dd.read_parquet
        assert Client is inner.Client and Future is inner.Future and diagnostics is cdask.diagnostics

        def late():
            import dask.dataframe as found
            return found
        exec("from dask import dataframe", names := {})
        assert late() is names["dataframe"] is importlib.import_module("dask.dataframe") is pkgutil.resolve_name("dask.dataframe")
        assert late() is dd is importlib.import_module(".dataframe", "dask") is __import__("dask.dataframe", fromlist=["x"])
        assert __import__("dask.dataframe") is cdask and __import__("distributed", globals(), locals(), [], 0) is distributed
        assert importlib.util.find_spec("distributed") and not importlib.util.find_spec("dask.nothing")
        with mock.patch("dask.dataframe.read_csv", return_value=3):
            assert dd.read_csv("x") == 3
        assert tuple(map(int, dask.__version__.split("."))) >= (2026, 8) and distributed.__version__ == dask.__version__
        assert not {"dask", "distributed"} & set(sys.modules)
        """)


def test_the_monkeypatch_of_pytest_acts_for_the_program(tmp_path):
    assert ran(tmp_path, """
        import dask, pytest
        pytest.MonkeyPatch().setattr("dask.compute", len)
        print(dask.compute is len)
        """) == ["True"]


@pytest.mark.parametrize("options, of_package", [((), "dask"), (("--package", "tool", "--package", "placed"), "cdask")])
def test_installed_packages_keep_dask(tmp_path, options, of_package):
    pytest.importorskip("dask")
    write(tmp_path, {
        **dict.fromkeys(["app/beside.py", "app/steps/inner.py", "target/unrecorded.py", "target/placed/__init__.py",
                         "app/venv/site-packages/tool/part.py", "app/venv/site-packages/toolbox.py"], NAMES_ITS_DASK),
        "target/other_name-1.0.dist-info/RECORD": "placed/__init__.py,,\n",
        "app/job.py": """
            import beside, steps.inner, unrecorded, tool.part, placed, toolbox
            for module in beside, steps.inner, unrecorded, tool.part, placed, toolbox:
                assert module.late().startswith(module.NAME)
                print(module.NAME)
            """})
    found = printed(tmp_path, *RUN, *options, "app/job.py", paths=[tmp_path / "target", tmp_path / "app/venv/site-packages"])
    assert found == ["cdask"] * 3 + [of_package] * 2 + ["dask"]


def test_the_package_of_a_module_is_the_programs(tmp_path):
    write(tmp_path, {"site-packages/app/steps.py": NAMES_ITS_DASK,
                     "site-packages/app/job.py": "import sys\nfrom . import steps\nprint(steps.NAME, *sys.argv[1:])"})
    arguments = ["--package", "-m", "--", "--help"]
    assert printed(tmp_path, *RUN, "-m", "app.job", *arguments, paths=[tmp_path / "site-packages"]) == ["cdask", *arguments]


def test_a_module_of_the_program_may_be_called_distributed(tmp_path):
    assert ran(tmp_path, "import distributed, dask.distributed\nprint(distributed.MINE, dask.distributed.__name__)",
               distributed="MINE = 1") == ["1", "cdask.distributed"]


def test_pickles_of_dasks_objects_load(tmp_path):
    pytest.importorskip("dask")
    printed(tmp_path, "-c", "import dask, pickle; open('stored', 'wb').write(pickle.dumps(dask.delayed(abs)(-3)))")
    assert ran(tmp_path, "import pickle\nprint(pickle.load(open('stored', 'rb')).compute())") == ["3"]


def test_dask_need_not_be_installed(tmp_path):
    write(tmp_path, {
        "hidden/sitecustomize.py": "import sys\nsys.modules.update(dask=None, distributed=None)",
        "steps.py": "import dask.dataframe as dd\ndef total(n): return dd.from_dict({'n': [n, 1]}, 2).n.sum().compute()",
        "job.py": """
            import dask, steps
            from distributed import Client
            if __name__ == "__main__":
                dask.config.set({"survey.year": 2031})
                print(steps.total(1), dask.delayed(steps.total)(2).compute(), hasattr(dask, "array"))
                with Client(n_workers=1, dashboard_address=None) as client:
                    print(client.submit(steps.total, 3).result())
            """})
    assert printed(tmp_path, *RUN, "job.py", paths=[tmp_path / "hidden"]) == ["2", "3", "False", "4"]


def test_imports_warn_and_fail_as_under_python(tmp_path):
    write(tmp_path, {"old.py": "import warnings\nwarnings.warn('old', DeprecationWarning, stacklevel=2)",
                     "outer.py": "import importlib\nimportlib.import_module('broken')", "broken.py": "import absent_module",
                     "job.py": "import old\nimport outer"})
    expected, found = python(tmp_path, "job.py"), python(tmp_path, *RUN, "job.py")
    assert "job.py:1: DeprecationWarning" in expected.stderr
    if sys.version_info < (3, 11):  # whose bare `raise` brings back the frame that has caught the exception
        found.stderr = re.sub(r'  File ".*_importlib_bootstrap.py".*\n.*\n', "", found.stderr)
    assert (found.returncode, found.stderr) == (expected.returncode, expected.stderr)


def test_what_cdask_lacks_is_named_with_the_way_out(tmp_path):
    write(tmp_path, {"job.py": """
        import dask, dask.dataframe as dd, distributed
        df = dd.from_dict({"n": [1]}, npartitions=1)
        for name, line in [("SSHCluster", "from dask.distributed import SSHCluster"), ("dask.cache", "import dask.cache"),
                           ("distributed.comm.core", "from distributed.comm.core import connect"),
                           ("optimize", "dask.optimize"), ("expr", "df.expr"), ("Nanny", "distributed.Nanny")]:
            try:
                exec(line)
            except (ImportError if "import" in line else AttributeError) as error:
                assert name in str(error) and str(error).count("python -m cdask.accelerate job.py ...") == 1, error
                print(name)
        dask.delayed(abs)(1).compute(scheduler=object())
        """})
    done = python(tmp_path, *RUN, "job.py", "secret")
    assert len(done.stdout.split()) == 6 and done.stderr.endswith("python -m cdask.accelerate job.py ...\n"), done.stderr


def test_the_programs_own_error_gets_no_advice(tmp_path):
    write(tmp_path, {"job.py": "import dask\ndef fail(): raise ValueError('mine')\ndask.delayed(fail)().compute()"})
    done = python(tmp_path, *RUN, "job.py")
    assert "ValueError: mine" in done.stderr and "accelerate" not in done.stderr


@pytest.mark.parametrize("words, message", [((), "name a script"), (("absent.py",), "there is no file 'absent.py'"),
                                            (("--package", "a-b", "x"), "'a-b' is no name"),
                                            (("--package", "dask", "x"), "needs Dask itself")])
def test_wrong_command_lines(tmp_path, words, message):
    done = python(tmp_path, *RUN, *words)
    assert done.returncode == 2 and message in done.stderr


def test_the_installed_command_finds_modules_in_the_current_folder(tmp_path):
    write(tmp_path, {"bin/cdask": "import sys\nfrom cdask.__main__ import main\nsys.exit(main())",
                     "job.py": "import dask, sys\nprint(dask.__name__)\nsys.exit(3)"})
    done = python(tmp_path, "bin/cdask", "run", "-m", "job")
    assert (done.returncode, done.stdout) == (3, "cdask\n")


def test_notebook(tmp_path, monkeypatch):
    pytest.importorskip("IPython")
    pytest.importorskip("dask")
    monkeypatch.setenv("IPYTHONDIR", str(tmp_path))
    write(tmp_path, {"steps.py": NAMES_ITS_DASK, "shell.py": """
        import builtins, os, cdask
        from IPython.core.interactiveshell import InteractiveShell

        def state():
            return builtins.__import__, dict(os.environ), cdask.__version__, cdask.config.set, repr(cdask.config.config)
        def run(cell):
            InteractiveShell.instance().run_cell(cell).raise_error()
        run("import dask as early")
        before = state()
        run("%load_ext cdask\\nimport dask, steps\\nprint(dask.__name__, steps.NAME)")
        run("%unload_ext cdask\\nimport dask\\nprint(dask.__name__, dask.config.get('scheduler', None))")
        assert state() == before
        """})
    done = python(tmp_path, "shell.py")
    assert done.returncode == 0 and done.stdout.split() == ["cdask", "cdask", "dask", "None"], done
    assert "still refer to Dask: early" in done.stderr
