"""Runs cdask's tasks in a worker of Dask's. Tasks reach enter() through dk_python_entry()."""
from __future__ import annotations

import contextlib
import ctypes
import sys
from collections.abc import Callable, Sequence
from typing import Any

from .. import _abi, _tasks
from .._binding._warnings import Told
from .._conversion import _native_value, _values
from .._conversion._native_value import NativeValue
from .._serializing import _pickling
from .._support._tracebacks import with_short_tracebacks
from . import _dask_bundle
from ._dask_memory import keep_warm

BUILD = _abi.dk_build_id().decode()


def prepare_worker() -> None:
    """cdask's scheduler sends Dask's workers no plugins.   Errors: MemoryError."""
    try:
        worker = sys.modules["distributed"].get_worker()
    except (KeyError, ValueError, AttributeError):
        return
    if not type(worker).__module__.startswith("cdask."):  # else it stands in for a worker of cdask's
        from ._dask_spill import prepare
        from ._pause_plugin import install_guard
        from ._stale_plugin import install_filter
        install_filter(worker)
        prepare(worker)
        install_guard(worker).refuse_if_full()


def arrived(argument: Any) -> Any:
    """Errors: MemoryError."""
    return _native_value.unpacked(*argument.parts) if type(argument) is _native_value.Received else argument


@with_short_tracebacks
def enter(build: str, verb: str, *arguments: Any) -> Any:
    """Calls one of VERBS for a client. Its first parameter must stay: every release has to recognize every other."""
    if build != BUILD:
        raise RuntimeError(f"the client has cdask {build}, and this worker has cdask {BUILD} at {_abi.PATH}: pip install the "
                           "same build on the client and on every worker, and restart the workers")
    _tasks.begin()
    prepare_worker()
    try:
        with Told(getattr(sys.modules.get("distributed"), "warn", None)):
            return VERBS[verb](*map(arrived, arguments))
    except _tasks.Reschedule:
        if "distributed" in sys.modules:
            raise sys.modules["distributed"].Reschedule from None
        raise


def result_of(inputs: Sequence[Any], run: Callable[[list[Any], Any], None]) -> Any:
    """What run(values of the inputs, where the result goes) computes."""
    values: list[Any] = []
    result = _abi.dk_value()
    with contextlib.ExitStack() as stack:
        stack.callback(_values.drop, values)
        values.extend(map(_native_value.value_of, inputs))
        run(values, ctypes.pointer(result))
        values.append(result)
        return _tasks._awaited(_native_value.object_of(result))


def run_packed(task: bytes, *inputs: Any) -> Any:
    """A task of cdask's client."""
    def run(values: list[Any], result: Any) -> None:
        _native_value.call(_abi.dk_run_packed_task, _abi.dk_part(*_values._place_of(task)),
                           (_abi.dk_value * len(values))(*values), len(values), result)
    keep_warm()
    return result_of(inputs, run)


def received(constants: NativeValue | tuple[bytes, ...]) -> NativeValue:
    return constants if isinstance(constants, NativeValue) else _native_value.unpacked(*constants)


def run_function(function: str, constants: NativeValue | tuple[bytes, ...], positions: Sequence[int], *inputs: Any) -> Any:
    """A task of Dask's client. `constants` is the list of all arguments, in which the inputs have the `positions`."""
    held = received(constants)
    items = held.items()
    arguments = (_abi.dk_value * len(items))(*items)

    def run(values: list[Any], result: Any) -> None:
        for position, value in zip(positions, values, strict=True):
            arguments[position] = value
        _native_value.call(_abi.dk_run_function, function.encode(), arguments, len(arguments), result)
    return result_of(inputs, run)


def run_bundle(code: _dask_bundle.Code, constants: NativeValue | tuple[bytes, ...], *inputs: Any) -> Any:
    """Fused tasks of Dask's client."""
    held = received(constants)

    def run(values: list[Any], result: Any) -> None:
        result[0] = _dask_bundle.run(code, held.items(), values)
    return result_of(inputs, run)


def as_table(partition: Any) -> NativeValue:
    """A persisted partition. cdask's own workers hand tables to Dask's tasks as pandas objects."""
    return partition if type(partition) is NativeValue else NativeValue(_values.partition_value(partition))


def finish(description: bytes, partitions: Sequence[NativeValue]) -> Any:
    """What compute() returns for a collection, from its partitions."""
    parts = list(map(arrived, partitions))
    return _pickling.unpickled(description).of([part.value for part in parts]).compute(scheduler="sync")


def convert(description: bytes, function: bytes, *pieces: NativeValue) -> Any:
    """What a function makes of a partition, such as the chunk of an array."""
    work, args = _pickling.unpickled(function)
    return work(finish(description, pieces), *args)


VERBS: dict[str, Callable[..., Any]] = {
    verb.__name__: verb for verb in (run_packed, run_function, run_bundle, as_table, finish, convert)}
