"""Lazy objects of cdask and of Dask in one program. Dask is imported only after the program has imported it."""
from __future__ import annotations

import ctypes
import functools
import operator
import os
import sys
from collections.abc import Sequence
from typing import Any

from . import _abi, _errors

DASK_SCHEDULERS = ("threads", "threading", "processes", "multiprocessing", "sync", "synchronous", "single-threaded")
SALT = os.urandom(8).hex()  # delayed calls are numbered in each process, and processes may share a cluster of Dask's


def is_dask_collection(thing: Any) -> bool:
    """Whether `thing` is lazy in Dask: an array, bag, dataframe or Delayed, or an object of xarray that holds one."""
    if not hasattr(type(thing), "__dask_graph__") or isinstance(thing, DaskCollection):
        return False
    return "dask" in sys.modules and sys.modules["dask"].is_dask_collection(thing)


def run_in_dask(verb: str, collections: Sequence[Any], options: dict[str, Any]) -> Sequence[Any]:
    """dask.compute() or dask.persist() of Dask's collections, with those of cdask's `options` that Dask understands."""
    passed = {name: options[name] for name in ("num_workers", "optimize_graph") if options.get(name) is not None}
    if isinstance(options.get("scheduler"), str) and options["scheduler"].lower() in DASK_SCHEDULERS:
        passed["scheduler"] = options["scheduler"].lower()
    # One call for each class: Dask refuses some mixtures, and returns the results of others in the wrong order.
    results: dict[int, Any] = {}
    for kind in dict.fromkeys(map(type, collections)):
        alike = [one for one in collections if type(one) is kind]
        results.update(zip(map(id, alike), getattr(sys.modules["dask"], verb)(*alike, **passed), strict=True))
    return [results[id(one)] for one in collections]


def key_of(frame: Any) -> str:
    """The key of the task that gives the result of an expression. Equal work has equal keys, and other work has others."""
    graph, task, key = _abi.graph_p(), (_abi.dk_task_id * 1)(), ctypes.create_string_buffer(_abi.DK_ERROR_KEY_MAX)
    _errors.call(_abi.dk_frame_graph, (_abi.dk_frame * 1)(frame), 1, ctypes.byref(graph), task)
    _abi.dk_graph_key_text(graph, task[0], key)
    _abi.dk_graph_free(graph)
    return key.value.decode(errors="replace")


class ComputeInDask:
    """A cdask task that computes a collection of Dask's."""

    __name__ = "dask-compute"

    def __init__(self, collection: Any) -> None:
        self.collection = collection

    def __call__(self) -> Any:
        return self.collection.compute()


class ComputeInCdask:
    """A Dask task that computes a lazy object of cdask's. Other processes get the result, as expressions cannot be pickled."""

    def __init__(self, lazy: Any) -> None:
        self.lazy = lazy

    @functools.cached_property
    def result(self) -> Any:
        return self.lazy.compute()

    def __call__(self) -> Any:
        return self.result

    def __reduce__(self) -> Any:
        return functools.partial, (operator.getitem, [self.result], 0)

    def __dask_tokenize__(self) -> Any:
        return self.lazy.__dask_keys__()


class DaskCollection:
    """Dask's collection protocol for cdask's lazy objects: each is a graph of one task."""

    __slots__ = ()
    _frame: Any

    def __dask_tokenize__(self) -> Any:
        return self.__dask_keys__()[0]

    def __dask_keys__(self) -> list[str]:
        return [f"cdask-{type(self).__name__}-{key_of(self._frame)}-{SALT}"]

    def __dask_graph__(self) -> dict[str, Any]:
        return {self.__dask_keys__()[0]: (ComputeInCdask(self),)}

    def __dask_optimize__(self, graph: Any, keys: Any, **options: Any) -> Any:
        """Not static: Dask moves collections with an equal optimizer next to each other, and their results with them."""
        return graph

    def __dask_postcompute__(self) -> tuple[Any, tuple]:
        return operator.itemgetter(0), ()

    def __dask_postpersist__(self) -> Any:
        raise TypeError(f"Dask cannot persist or optimize a {type(self).__name__} of cdask: use cdask.persist(), or its method "
                        "persist()")

    @property
    def __dask_scheduler__(self) -> Any:
        from dask.threaded import get
        return get
