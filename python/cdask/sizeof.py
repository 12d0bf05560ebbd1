"""The sizes of objects, by which workers place and spill results.   Source: dask.sizeof."""
from __future__ import annotations

from typing import Any

from ._conversion._values import sizeof as _sizeof

__all__ = ["sizeof"]


def sizeof(o: Any) -> int:
    """Estimates the size of an object in bytes. For containers, only a sample of the items is measured.

    Follows :func:`dask.sizeof.sizeof`. ``@sizeof.register(cls)`` adds a function for a class, in this process.

    Parameters
    ----------
    o : object

    Returns
    -------
    int
    """
    return int(_sizeof(o))


sizeof.register = _sizeof.register  # type: ignore[attr-defined]
