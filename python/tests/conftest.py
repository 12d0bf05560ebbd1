"""The package as it lies in the tree, over the library of $CDASK_BUILD (default build/release); or with $CDASK_TEST_INSTALLED
the one that is installed."""
import os
import sys
from pathlib import Path
from unittest import mock

import pytest

# pytest has put this folder on the path, where `distributed` would stand in for a package that is not installed.
HERE = Path(__file__).parent
sys.path[:] = [str(HERE / "helpers"), *(path for path in sys.path if path != str(HERE))]
pytest.register_assert_rewrite(*(path.stem for path in HERE.glob("helpers/*.py")))

import versions  # noqa: E402
from tree import BUILD, IS_INSTALLED, ROOT  # noqa: E402

versions.accept_either_missing_string()

sys.path += [str(ROOT / "tests/differential"), str(ROOT / "tools")]  # compare, ports
if not IS_INSTALLED:
    sys.path.insert(0, str(ROOT / "python"))
    os.environ["CDASK_LIBRARY"] = str(BUILD / "lib/libcdask.so")
    # Programs that tests start find the same.
    os.environ["PYTHONPATH"] = os.pathsep.join(
        filter(None, [str(ROOT / "python"), os.environ.get("PYTHONPATH")]))
# Dask's clients ask every two seconds who the scheduler is, without its workers, and keep the answer in the same place
# as the one to scheduler_info(): who asks at that moment sees no workers. No test takes an hour.
os.environ["DASK_DISTRIBUTED__CLIENT__SCHEDULER_INFO_INTERVAL"] = "1h"


def pytest_itemcollected(item):
    """Fixtures cannot carry markers. These two start servers: see storage_fixtures.py and sql_fixtures.py."""
    database = item.callspec.params.get("url") if hasattr(item, "callspec") else None
    if "s3_port" in item.fixturenames or database in ("postgresql", "mariadb"):
        item.add_marker("outside")


@pytest.fixture(autouse=True, scope="session")
def expressions_without_race():
    """Dask sees an equal expression in a weak dictionary and then fetches it. If Dask's scheduler runs in a thread of this process,
    the client can drop that expression in between. A second attempt no longer sees it."""
    from dask._expr import SingletonExpr

    create = SingletonExpr.__new__

    def new(cls, *args, **kwargs):
        try:
            return create(cls, *args, **kwargs)
        except KeyError:
            return create(cls, *args, **kwargs)

    SingletonExpr.__new__ = staticmethod(new)


@pytest.fixture(autouse=True, scope="module")
def environment_as_it_was():
    """Dask's nanny sets PYTHONHASHSEED and more in this process, and the programs of later files would inherit them."""
    with mock.patch.dict(os.environ):
        yield


@pytest.fixture(autouse=True, scope="module")
def dask_as_it_was():
    """Dask is the oracle of the next file too. `import cdask.array` and `cdask.bag` give it cdask's schedulers, and so does a
    client that stays open. Those two modules are forgotten, so that the next import has its effect again."""
    import dask.base

    scheduler, named = dask.config.get("scheduler", None), dict(dask.base.named_schedulers)
    yield
    dask.config.config.pop("scheduler", None)
    if scheduler:
        dask.config.set(scheduler=scheduler)
    dask.base.named_schedulers.update(named)
    for name in "array", "bag":
        if sys.modules.pop(f"cdask.{name}", None):
            vars(sys.modules["cdask"]).pop(name, None)
