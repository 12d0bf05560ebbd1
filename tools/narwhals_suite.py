"""A pytest plugin that runs the lazy-frame tests of narwhals' own suite on cdask or Dask.

Copy it into narwhals' unpacked source distribution, and run there:

    export TZ=UTC PYARROW_IGNORE_TIMEZONE=1 FRAMES=cdask.dataframe   # or dask.dataframe
    python -m pytest -p narwhals_suite --use-external-constructor --runxfail -W ignore::pytest.PytestConfigWarning tests
"""
import importlib
import os
from typing import Any

import pandas as pd
import pyarrow as pa


def dask_lazy_p2_constructor(data: dict[str, Any]) -> Any:
    frame = pd.DataFrame(data)
    for name, values in data.items():
        if any(isinstance(one, list) for one in values):
            frame[name] = pd.arrays.ArrowExtensionArray(pa.array(values))
    return importlib.import_module(os.environ["FRAMES"]).from_pandas(frame, npartitions=2)


def pytest_generate_tests(metafunc: Any) -> None:
    if "constructor" in metafunc.fixturenames:
        metafunc.parametrize("constructor", [dask_lazy_p2_constructor], ids=["lazy"])


def pytest_collection_modifyitems(items: list[Any]) -> None:
    items[:] = [i for i in items if "constructor" in i.fixturenames and "constructor_eager" not in i.fixturenames]
