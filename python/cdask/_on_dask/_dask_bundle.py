"""Several tasks of the library as one task of Dask's: the client encodes them, and a worker runs them.

Arguments are numbers of *slots*. These hold the constants, then the values of tasks outside, then the result of each call.
"""
from __future__ import annotations

import ctypes
from collections.abc import Mapping, Sequence
from typing import Any

from .. import _abi
from .._conversion import _native_value, _values
from ._dask_memory import keep_warm

Location = tuple[int, int | None]  # an input of Dask's task, and a position in it if it is a list of results
Call = tuple[bytes, tuple[int, ...]]  # a function, and the slots of its arguments
Code = tuple[list[Location], list[Call], list[int]]  # the last are the slots of the results


def encode(calls: Mapping[int, tuple[str, Sequence[Any]]], outside: Mapping[int, Location],
           results: Sequence[int]) -> tuple[Code, Any]:
    """The code of the calls, and the list of their constants, whose reference belongs to the caller. Arguments are dk_values or
    the ids of tasks. A constant that several calls share, such as the program of a pass, is there once."""
    constants = {(one.kind, one.bits): one for _, arguments in calls.values() for one in arguments if type(one) is not int}
    slots = {name: slot for slot, name in enumerate([*constants, *outside, *calls])}

    def slot_of(one: Any) -> int:
        return slots[one if type(one) is int else (one.kind, one.bits)]

    encoded = [(function.encode(), tuple(map(slot_of, arguments))) for function, arguments in calls.values()]
    code = list(outside.values()), encoded, [slots[id] for id in results]
    return code, list_of(list(constants.values()))


def list_of(borrowed: Sequence[Any]) -> Any:
    return _values._container(_abi.dk_value_list, [_abi.dk_value_ref(one) for one in borrowed])


def run(code: Code, constants: Sequence[Any], inputs: Sequence[Any]) -> Any:
    """Returns a reference of the one result, or of the list of several. Others are freed after their last use."""
    outside, calls, results = code
    lists = {number: _native_value.items_of(inputs[number]) for number in {number for number, at in outside if at is not None}}
    slots = [*constants, *(inputs[number] if at is None else lists[number][at] for number, at in outside)]
    last_use = {slot: i for i, (_, arguments) in enumerate(calls) for slot in arguments} | dict.fromkeys(results, len(calls))
    owned: dict[int, Any] = {}
    try:
        for i, (function, arguments) in enumerate(calls):
            keep_warm()
            values, result = (_abi.dk_value * len(arguments))(*map(slots.__getitem__, arguments)), _abi.dk_value()
            _native_value.call(_abi.dk_run_function, function, values, len(values), ctypes.byref(result))
            owned[len(slots)] = result
            slots.append(result)
            _values.drop([owned.pop(slot) for slot in set(arguments) if slot in owned and last_use[slot] == i])
        return _abi.dk_value_ref(slots[results[0]]) if len(results) == 1 else list_of([slots[slot] for slot in results])
    finally:
        _values.drop(owned.values())
