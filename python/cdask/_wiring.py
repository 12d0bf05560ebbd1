"""Provides the upcalls that `import cdask` must make available. Their modules are imported at the first call."""
from __future__ import annotations

from typing import Any

from . import _services
from ._support import _upcalls


def reduce_lazy(lazy: Any) -> Any:
    from .distributed import adopted
    return adopted.adopted, adopted.described(lazy)


def narwhals_frame(dataframe: Any) -> Any:
    from ._narwhals.frame import LazyFrame
    return LazyFrame(dataframe)


def narwhals_namespace(version: Any) -> Any:
    from ._narwhals.frame import Namespace
    return Namespace(version)


def provide_upcalls() -> None:
    _upcalls.register_services.provide(_services.register)
    _upcalls.reduce_lazy.provide(reduce_lazy)
    _upcalls.narwhals_frame.provide(narwhals_frame)
    _upcalls.narwhals_namespace.provide(narwhals_namespace)
