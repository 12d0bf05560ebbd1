"""Tables and other values of the library as Python objects, which Dask's workers can measure, send and spill."""
from __future__ import annotations

import ctypes
import operator
import pickle
import sys
from collections.abc import Callable, Sequence
from typing import Any

from .. import _abi, _context, _tasks
from .._binding import _errors, _exceptions
from .._support._after_import import after_import, if_dask_is_supported
from . import _values

CONTAINERS = (_abi.DK_KIND_TABLE, _abi.DK_KIND_LIST, _abi.DK_KIND_MAP)


def call(function: Callable[..., int], *arguments: Any) -> None:
    """Calls a function of the library that may call Python code. An exception of that code is raised as itself."""
    error = _abi.dk_error()
    status = function(_context.current(), *arguments, ctypes.byref(error))
    problem = _exceptions.take(error.message.decode(errors="replace")) if status == _abi.DK_ETASK else None
    if problem is None:
        return _errors.check(status, error)
    try:
        raise problem
    finally:
        del problem  # its traceback refers to this frame


def items_of(value: Any) -> list[Any]:
    """The values in a list, which are borrowed from it."""
    count = ctypes.c_size_t()
    return list(_abi.dk_value_items(value, ctypes.byref(count))[:count.value])


class NativeValue:
    """Owns a reference of a dk_value."""

    __slots__ = ("value", "__weakref__")

    def __init__(self, value: Any) -> None:
        self.value = value

    _as_parameter_ = property(operator.attrgetter("value"))
    __del__ = _context.finalizer(_abi.dk_value_unref)

    @property
    def nbytes(self) -> int:
        return int(_abi.dk_value_nbytes(self.value))

    def __sizeof__(self) -> int:
        return object.__sizeof__(self) + self.nbytes

    def __repr__(self) -> str:
        return f"<cdask {_abi.dk_kind_name(self.value.kind).decode()} of {self.nbytes} bytes>"

    def items(self) -> list[Any]:
        return items_of(self.value)

    def parts(self) -> list[memoryview]:
        """The packed value. Large buffers are not copied."""
        packed, count = Packed(self.value), ctypes.c_size_t()
        parts = _abi.dk_packed_parts(packed.handle, ctypes.byref(count))
        return [packed.view(parts[i]) for i in range(count.value)]

    def __reduce_ex__(self, protocol: Any) -> Any:
        return unpacked, tuple(map(pickle.PickleBuffer if protocol >= 5 else bytes, self.parts()))


class Packed:
    """Owns a dk_packed."""

    def __init__(self, value: Any) -> None:
        self.handle = _abi.packed_p()
        call(_abi.dk_value_pack, value, ctypes.byref(self.handle))

    _as_parameter_ = property(operator.attrgetter("handle"))
    __del__ = _context.finalizer(_abi.dk_packed_free)

    def view(self, part: Any) -> memoryview:
        if not part.nbytes:
            return memoryview(b"")
        array: Any = (ctypes.c_char * part.nbytes).from_address(part.data)
        array.owner = self
        return memoryview(array).cast("B").toreadonly()


def new_buffer(nbytes: int) -> tuple[NativeValue, memoryview]:
    """A value of bytes, which is on disk if it does not fit, and a view to fill it. Either keeps the bytes alive."""
    import numpy as np
    address, value = ctypes.c_void_p(), _abi.dk_value()
    call(_abi.dk_value_buffer, nbytes, ctypes.byref(address), ctypes.byref(value))
    array: Any = (ctypes.c_char * (1 << nbytes.bit_length())).from_address(address.value or 0)  # each length is a class
    array.owner = NativeValue(value)
    return array.owner, np.frombuffer(array, np.uint8, nbytes).data


def unpacked(*parts: Any) -> NativeValue:
    _tasks.begin()
    places = (_abi.dk_part * len(parts))(*(_abi.dk_part(*_values._place_of(part)) for part in parts))
    value = _abi.dk_value()
    call(_abi.dk_value_unpack, places, len(parts), ctypes.byref(value))
    return NativeValue(value)


class Received:
    """A value that there was no room to unpack. Dask reports the error of a task, but stalls after that of a transfer."""

    def __init__(self, *parts: Any) -> None:
        self.parts = parts

    def __sizeof__(self) -> int:
        return sum(memoryview(part).nbytes for part in self.parts)


def object_of(value: Any) -> Any:
    """The Python object for a borrowed value. Tables stay tables."""
    kind = value.kind
    if kind == _abi.DK_KIND_OBJECT:
        address = _abi.dk_value_as_object(value, _values.OBJECT)
        if address:
            return _values.object_at(address)
    elif kind not in CONTAINERS:
        return _values.python_of(value)
    return NativeValue(_abi.dk_value_ref(value))


def value_of(thing: Any) -> Any:
    """The reverse. The caller owns the reference."""
    return _abi.dk_value_ref(thing.value) if type(thing) is NativeValue else _values.value_of(thing)


def result_value(thing: Any) -> Any:
    """The same for a result that cdask's workers may send to each other. They pickle a container without a table, and it would
    arrive as a Python list or dict. So such a container stays inside its NativeValue."""
    if type(thing) is NativeValue and all(one.kind != _abi.DK_KIND_TABLE for one in (thing.value, *thing.items())):
        return _values.object_value(thing)
    return value_of(thing)


def arguments_of(graph: Any, task: Any, kind: type[NativeValue] = NativeValue) -> tuple[NativeValue, dict[int, int]]:
    """The list of a task's arguments, with nulls for the results of other tasks; and the ids of those by their positions."""
    count = ctypes.c_size_t()
    arguments = _abi.dk_graph_arguments(graph, task, ctypes.byref(count))[:count.value]
    inputs = {i: one.as_.task for i, one in enumerate(arguments) if one.kind == _abi.DK_KIND_TASK}
    constants = [_abi.dk_value() if i in inputs else _abi.dk_value_ref(one) for i, one in enumerate(arguments)]
    return kind(_values._container(_abi.dk_value_list, constants)), inputs


def register_with_dask() -> None:
    """Makes Dask's processes exchange these values in the form that cdask's own clients and workers use."""
    from distributed.protocol import dask_deserialize, dask_serialize, register_serialization_family

    def dumps(thing: Any) -> tuple[dict[str, str], Sequence[Any]]:
        if type(thing) is Received:
            return {"serializer": "cdask"}, list(thing.parts)
        if type(thing) is not NativeValue:
            raise NotImplementedError
        return {"serializer": "cdask"}, thing.parts()

    def loads(header: Any, frames: Sequence[Any]) -> NativeValue | Received:
        try:
            return unpacked(*frames)
        except MemoryError:
            if "cdask._on_dask._dask_spill" not in sys.modules:  # a client
                raise
            return Received(*frames)

    dask_serialize.register((NativeValue, Received))(dumps)
    dask_deserialize.register((NativeValue, Received))(loads)
    register_serialization_family("cdask", dumps, loads)


# A worker that receives such a value imports this module first, unless its program has done so before it imported Dask.
after_import("distributed.protocol", if_dask_is_supported(register_with_dask))
