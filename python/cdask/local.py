"""The `get` functions: schedulers for graphs that are dicts.   Source: dask.local.

    >>> get_sync({"x": 1, "y": (add, "x", 10)}, "y")
    11

A graph maps keys to tasks. A task is a tuple of a callable and its arguments. Keys among the arguments are replaced by their
results, even inside lists, tuples, sets and nested tasks. Any other argument is passed unchanged.
"""
import ctypes
import operator
import sys

from . import _abi, _compute, _context, _tasks
from ._conversion import _values
from ._binding._errors import call, check
from ._support._tracebacks import with_short_tracebacks
from .delayed import _identity


def is_dask_graph(dsk):
    """Whether it is an expression or a HighLevelGraph of Dask's, or a dict with its Task objects."""
    spec = sys.modules.get("dask._task_spec")
    if spec is None or not isinstance(dsk, dict):
        return spec is not None and (hasattr(dsk, "__dask_graph__") or hasattr(dsk, "layers"))
    return any(isinstance(task, (spec.GraphNode, spec.TaskRef)) for task in dsk.values())


def _getter(name, title):
    @with_short_tracebacks
    def get(dsk, keys, num_workers=None, **unknown):
        if is_dask_graph(dsk):
            from ._for_dask import _from_dask
            return _from_dask.get(dsk, keys, **unknown, scheduler=name, **({"num_workers": num_workers} if num_workers else {}))
        return _run(dsk, keys, _compute.Options(name, num_workers=num_workers, **unknown))
    get.__name__ = get.__qualname__ = title
    get.__doc__ = f"""Runs a task graph with the "{name}" scheduler.

    Parameters
    ----------
    dsk : dict
        The task graph, in the format that :mod:`cdask.local` describes. Dask graphs and expressions work too, so this function
        can be passed to Dask as `scheduler`.
    keys : key or list of keys, possibly nested
        The keys whose results are wanted.
    num_workers : int, optional
        Number of threads or processes. Default: the CPUs that this process may use.
    **unknown
        Other options raise an error, unless the graph comes from Dask.

    Returns
    -------
    object or tuple
        The result. For lists of keys, tuples of results.

    Raises
    ------
    KeyError
        A key is not in the graph.
    RuntimeError
        The tasks depend on each other in a cycle.
    Exception
        The exception of a task that failed.
    """
    get.scheduler_name = name
    return get


get_sync = _getter("sync", "get_sync")
get_threads = _getter("threads", "get")
get_processes = _getter("processes", "get")
__all__ = ["get_processes", "get_sync", "get_threads"]


class _Graph:
    """Converts a dict graph to one of the library's."""

    def __init__(self, dsk):
        self.dsk, self.handle = dsk, _abi.graph_p()
        self.keys, self.texts = {}, set()
        check(_abi.dk_graph_new(_context.current(), ctypes.byref(self.handle)), _abi.dk_error())
        for key in dsk:
            self.add(key, dsk[key])

    def c_key(self, key):
        """The library's form of a key. If another key has the same text, it gets a mark."""
        found = self.keys.get(key)
        if found is None:
            found = c_key(key)
            while (found.name, found.index) in self.texts:
                found.name += b"'"
            self.texts.add((found.name, found.index))
            self.keys[key] = found
        return found

    def task(self, key):
        found = _abi.dk_task_id()
        check(_abi.dk_graph_task(self.handle, self.c_key(key), ctypes.byref(found)),
              _abi.dk_error())
        return found

    def is_key(self, thing):
        try:
            return thing in self.dsk
        except TypeError:
            return False

    def slots(self, thing, keys):
        """`thing`, with slots in place of keys, and with calls in place of tasks inside it. Dicts
        are not changed."""
        if is_task(thing):
            function, *args = thing
            return _tasks.Apply(function, tuple(self.slots(arg, keys) for arg in args))
        if self.is_key(thing) or hasattr(type(thing), "_kept_value"):
            keys.append(thing)
            return _tasks.Slot(len(keys) - 1)
        if type(thing) in (list, tuple, set, frozenset):
            parts = [self.slots(one, keys) for one in thing]
            return thing if all(map(operator.is_, parts, thing)) else type(thing)(parts)
        return thing

    def add(self, key, task):
        keys = []
        function, *given = task if is_task(task) else (_identity, task)
        args = tuple(self.slots(arg, keys) for arg in given)
        made = _tasks.Call(function, args, None, not all(map(operator.is_, args, given)))
        values = (_abi.dk_value * (len(keys) + 1))()
        values[0] = _values.object_value(made)
        for i, needed in enumerate(keys):
            if needed not in self.keys and hasattr(type(needed), "_kept_value"):
                self.add_kept(needed)
            values[i + 1] = _abi.dk_value_task(self.task(needed))
        call(_abi.dk_graph_add, self.handle, self.c_key(key), _tasks.register(function), values,
             len(values), ctypes.byref(_abi.dk_task_id()))

    def add_kept(self, future):
        """Adds the result of a future, which is on its cluster."""
        values = (_abi.dk_value * 1)(future._kept_value())
        call(_abi.dk_graph_add, self.handle, self.c_key(future), b"cluster.result", values, 1,
             ctypes.byref(_abi.dk_task_id()))

    _as_parameter_ = property(operator.attrgetter("handle"))
    __del__ = _context.finalizer(_abi.dk_graph_free)


def is_task(thing):
    return type(thing) is tuple and bool(thing) and callable(thing[0])


def c_key(key):
    if type(key) is str and "\0" not in key:
        return _abi.dk_key_text(key.encode())
    if (type(key) is tuple and len(key) == 2 and type(key[0]) is str and "\0" not in key[0]
            and type(key[1]) is int and abs(key[1]) < 2**63):
        return _abi.dk_key_at(key[0].encode(), key[1])
    return _abi.dk_key_text((f"future-{id(key)}" if hasattr(type(key), "_kept_value") else repr(key)).encode())


def _flat(keys):
    return [one for key in keys for one in _flat(key)] if isinstance(keys, list) else [keys]


def _nested(keys, results):
    return tuple(_nested(key, results) for key in keys) if isinstance(keys, list) else next(results)


def _run(dsk, keys, options):
    wanted = _flat(keys)
    for key in wanted:
        if key not in dsk:
            raise KeyError(f"{key!r} is not in the graph")
    graph = _Graph(dsk)
    ids = (_abi.dk_task_id * len(wanted))(*map(graph.task, wanted))
    values = (_abi.dk_value * len(wanted))()
    options.dsk, options.wanted = dsk, [one.id for one in ids]
    options.names = lambda: {graph.task(key).id: key for key in dsk}
    _compute.perform(options, _compute.GETS[options.name], _context.current(), graph, ids,
                     len(wanted), ctypes.byref(options.filled.run), values,
                     ctypes.byref(options.error), discard=lambda: _values.drop(values))
    return _nested(keys, iter(_values.taken(list(values))))
