"""A pytest plugin for `make compat`, which excuses the cases that tests/corrected.txt lists, and no others."""
import functools
import importlib.machinery
import importlib.util
import sys

import pytest

PROGRAM, MODULE = " in the program with ", " and its module "


def pytest_addoption(parser):
    parser.addoption("--excuse", action="append", default=[],
                     help=f"TEST, TEST[CASE], TEST[CASE]{PROGRAM}TEXT, or TEST{MODULE}NAME")


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector):
    """An empty module stands in for a removed one while a file is imported, so that the tests that do not use it run."""
    rows = (line.partition(MODULE) for line in collector.config.getoption("--excuse"))
    with pytest.MonkeyPatch.context() as patch:
        for test, _, name in rows:
            if name and test.partition("::")[0] == collector.nodeid:
                patch.setitem(sys.modules, name, importlib.util.module_from_spec(importlib.machinery.ModuleSpec(name, None)))
        return (yield)


def pytest_collection_modifyitems(config, items):
    """--deselect would also take the tests whose names begin with a listed one."""
    listed = {line.partition(MODULE)[0] for line in config.getoption("--excuse")}
    excused = [item for item in items if listed & {item.nodeid, item.nodeid.partition("[")[0]}]
    config.hook.pytest_deselected(items=excused)
    items[:] = [item for item in items if item not in excused]


@pytest.fixture(autouse=True)
def excuse_programs(request):
    """A case of the differential tests runs a hundred random programs. The message of a failure has its program."""
    rows = (line.partition(PROGRAM) for line in request.config.getoption("--excuse"))
    if texts := [text for test, _, text in rows if test == request.node.nodeid]:
        @functools.wraps(run_program := request.module.run_program)
        def run_excused(data):
            try:
                run_program(data)
            except AssertionError as problem:
                if not any(text in str(problem) for text in texts):
                    raise

        request.getfixturevalue("monkeypatch").setattr(request.module, "run_program", run_excused)
