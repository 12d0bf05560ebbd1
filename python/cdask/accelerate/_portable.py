"""Functions of cdask's inside Dask's graphs."""
from __future__ import annotations

import importlib
import pickle
from collections.abc import Callable
from typing import Any


def portable(function: Callable[..., Any]) -> Callable[..., Any]:
    """Dask's scheduler unpickles every task and may not have cdask. A closure is pickled by value, so only its call imports."""
    pickled = pickle.dumps(function)

    def call(*args: Any, **kwargs: Any) -> Any:
        importlib.import_module("cdask")  # Python would not wait for another thread that is importing the package
        return importlib.import_module("cdask._serializing._pickling").unpickled(pickled)(*args, **kwargs)
    return call
