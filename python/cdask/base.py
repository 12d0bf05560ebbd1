"""Functions for all lazy objects, under the names that :mod:`dask.base` has."""
from __future__ import annotations

import hashlib
import importlib.util
from typing import Any

from ._binding._annotations import annotate, get_annotations
from ._computing._collections import compute, is_dask_collection, persist, visualize
from ._computing._traversal import collect, is_collection
from ._serializing import _pickling
from ._support import _submodules
from ._tasks import filled

__getattr__ = _submodules.getattr_of(__name__)
__all__ = ["annotate", "compute", "get_annotations", "is_dask_collection", "persist", "tokenize", "visualize"]


def tokenize(*args: Any, **kwargs: Any) -> str:
    """Returns a hash that is the same for equal arguments. Lazy objects are hashed by their expressions, and are not computed.

    Follows :func:`dask.base.tokenize`, and is Dask's own if Dask is installed. Otherwise it hashes pickles.

    Parameters
    ----------
    *args, **kwargs : any

    Returns
    -------
    str
        32 hexadecimal digits.
    """
    if importlib.util.find_spec("dask"):
        import dask.base
        return str(dask.base.tokenize(*args, **kwargs))
    lazies: list[Any] = []
    shape = collect((args, sorted(kwargs.items())), lazies, is_collection)
    drawn = [visualize(lazy, filename=None, full_keys=True) for lazy in lazies]
    return hashlib.blake2b(_pickling.pickled(filled(shape, drawn)), digest_size=16).hexdigest()
