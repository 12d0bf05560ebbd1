"""Asks the library what a dk_type is, and to make one (include/cdask/types.h). Python never takes the number apart."""
from __future__ import annotations

import ctypes
import functools
from typing import Any

from .. import _abi, _context
from .._binding._errors import call


def current_info(kind: int) -> Any:
    found = _abi.dk_type_info()
    _abi.dk_type_describe(_context.current(), kind, found)
    return found


# The number of a categorical type is used again, so only current_info() has its parameters.
info = functools.cache(current_info)


def parameters_of(kind: int) -> bytes:
    found = current_info(kind)
    return ctypes.string_at(found.parameters, found.nbytes)


@functools.cache
def make_type(type_id: int, parameters: bytes = b"") -> int:
    made = _abi.dk_type()
    call(_abi.dk_type_make, _context.current() if parameters else None, type_id, parameters, len(parameters), ctypes.byref(made))
    return made.value


def unmarked(kind: int) -> int:
    """The type without the marks that its dtype does not show (dataframe/_types/_arrow_backed.py)."""
    return int(info(kind).unmarked)


def is_categorical(kind: int) -> bool:
    return bool(info(kind).id == _abi.DK_ID_CATEGORY)


def has_nullable_categories(kind: int) -> bool:
    return is_categorical(kind) and kind != unmarked(kind)


@functools.cache
def has_arrow_mark(kind: int) -> bool:
    return kind != unmarked(kind) and not is_categorical(kind)


@functools.cache
def is_masked(kind: int) -> bool:
    """Whether its dtype is one of pandas' nullable ones."""
    return bool(info(unmarked(kind)).backend == _abi.DK_BACKEND_NULLABLE)
