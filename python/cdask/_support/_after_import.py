"""Calls a function when the program imports a module, so that cdask need not import it."""
from __future__ import annotations

import functools
import importlib.util
import sys
import threading
from collections.abc import Callable
from types import ModuleType
from typing import Any

from ._requirements import is_supported


class Finder:
    """Finds modules as the other finders do, and gives those that are waited for a loader that reports back."""

    def __init__(self) -> None:
        self.waiting: dict[str, list[Callable[[], None]]] = {}
        self.searching: set[tuple[str, int]] = set()  # modules and threads

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> Any:
        if name not in self.waiting or (search := (name, threading.get_ident())) in self.searching:
            return None
        self.searching.add(search)
        try:
            spec: Any = importlib.util.find_spec(name)
        finally:
            self.searching.discard(search)
        if spec is not None and spec.loader is not None:
            spec.loader = Loader(spec.loader)
        return spec


class Loader:
    def __init__(self, loader: Any) -> None:
        self.loader = loader

    def __getattr__(self, name: str) -> Any:
        return getattr(self.loader, name)

    def exec_module(self, module: ModuleType) -> None:
        spec: Any = module.__spec__
        module.__loader__ = spec.loader = self.loader
        self.loader.exec_module(module)
        for function in FINDER.waiting.pop(module.__name__, ()):
            function()


FINDER: Any = Finder()


def after_import(name: str, function: Callable[[], None]) -> None:
    """Calls `function` now if the module `name` is imported, else once it is."""
    if sys.modules.get(name) is not None:
        importlib.import_module(name)  # waits for a thread that is still importing it
        function()
        return
    if function not in (waiting := FINDER.waiting.setdefault(name, [])):
        waiting.append(function)
    if FINDER not in sys.meta_path:
        sys.meta_path.insert(0, FINDER)


@functools.cache  # so that after_import() recognizes it
def if_dask_is_supported(function: Callable[[], None]) -> Callable[[], None]:
    """For after_import() of Dask's modules. An older Dask is left as it is, and so is another module of that name."""
    def call() -> None:
        if hasattr(sys.modules.get("dask"), "__version__") and is_supported("dask"):
            function()
    return call
