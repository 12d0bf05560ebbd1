"""Calls a function when the program imports a module, so that cdask need not import it."""
from __future__ import annotations

import functools
import importlib.util
import sys
from collections.abc import Callable
from types import ModuleType
from typing import Any


class Finder:
    """Finds modules as the other finders do, and gives those that are waited for a loader that reports back."""

    def __init__(self) -> None:
        self.waiting: dict[str, Callable[[], None]] = {}
        self.searching: set[str] = set()

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> Any:
        if name not in self.waiting or name in self.searching:
            return None
        self.searching.add(name)
        try:
            spec: Any = importlib.util.find_spec(name)
        finally:
            self.searching.discard(name)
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
        if (function := FINDER.waiting.pop(module.__name__, None)) is not None:
            function()


FINDER: Any = Finder()


def after_import(name: str, function: Callable[[], None]) -> None:
    """Calls `function` now if the module `name` is imported, else once it is. A module has one such function."""
    if sys.modules.get(name) is not None:
        importlib.import_module(name)  # waits for a thread that is still importing it
        function()
        return
    FINDER.waiting[name] = function
    if FINDER not in sys.meta_path:
        sys.meta_path.insert(0, FINDER)


def extend(module: str, function: Callable[..., Any]) -> None:
    """Puts function(original, ...) in place of the function of the same name in `module`, and in the modules of its package that
    have imported it. A version without that function is left alone."""
    name, package = function.__name__, module.partition(".")[0]
    original = getattr(sys.modules.get(module), name, None)
    if original is None:
        return

    @functools.wraps(original)
    def extended(*args: Any, **kwargs: Any) -> Any:
        return function(original, *args, **kwargs)

    for loaded, one in list(sys.modules.items()):
        if loaded.startswith(f"{package}.") and getattr(one, "__dict__", {}).get(name) is original:
            setattr(one, name, extended)
