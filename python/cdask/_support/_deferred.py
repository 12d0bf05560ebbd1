"""Imports modules at their first use, since a program needs few of them. _forked.py makes late imports safe during a fork."""
from __future__ import annotations

import functools
import importlib
import importlib.util
import os
import sys
from collections.abc import Callable
from typing import Any

own = object.__getattribute__


class ImportedModule:
    """Stands for a module whose namespace it shares, so that no Python code runs when an attribute is used."""

    __slots__ = ("__dict__", "__module_path__")

    def __reduce_ex__(self, protocol: Any) -> tuple[Any, ...]:
        return importlib.import_module, (own(self, "__module_path__"),)


class DeferredModule(ImportedModule):
    """Imports the module when one of its attributes is used, and then becomes an ImportedModule."""

    __slots__ = ()

    def __init__(self, path: str) -> None:
        object.__setattr__(self, "__module_path__", path)

    def __getattribute__(self, name: str) -> Any:
        if name in ("__class__", "__reduce_ex__"):  # isinstance() and pickle import nothing
            return own(self, name)
        return getattr(imported(self), name)

    def __setattr__(self, name: str, value: Any) -> None:
        setattr(imported(self), name, value)

    def __delattr__(self, name: str) -> None:
        delattr(imported(self), name)


def imported(deferred: DeferredModule) -> Any:
    """The class changes last, so that other threads and signal handlers find a whole object at each step."""
    module = importlib.import_module(own(deferred, "__module_path__"))
    object.__setattr__(deferred, "__dict__", vars(module))
    object.__setattr__(deferred, "__class__", ImportedModule)
    return module


def deferred_modules(package: str) -> Callable[[str], Any]:
    """The __getattr__ of a package, with which ``from package import module`` gives a DeferredModule until it is imported."""
    folder = sys.modules[package].__path__[0]

    def exists(name: str) -> bool:
        """The finders take much longer than a look at the usual place."""
        return os.access(f"{folder}/{name}.py", os.F_OK) or importlib.util.find_spec(f"{package}.{name}") is not None

    @functools.cache
    def __getattr__(name: str) -> Any:
        if name.startswith("__") or not name.isidentifier() or not exists(name):
            raise AttributeError(f"module {package!r} has no attribute {name!r}", name=name)
        return DeferredModule(f"{package}.{name}")
    return __getattr__
