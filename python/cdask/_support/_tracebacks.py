"""Leaves the package's frames out of a traceback, where they only lead from a call to the user's function."""
from __future__ import annotations

import enum
import functools
import os
import re
from collections.abc import Callable
from types import TracebackType
from typing import Any, TypeVar, cast

from .. import config

Function = TypeVar("Function", bound=Callable[..., Any])

SETTING = "full_tracebacks"  # CDASK_FULL_TRACEBACKS in the environment
PACKAGE = os.path.dirname(os.path.dirname(__file__)) + os.sep
# The packages that cdask calls for its own work. An error that ends in them may well be cdask's.
CALLED = """aiobotocore aiohttp botocore cloudpickle dask dateutil deltalake distributed fsspec gcsfs matplotlib narwhals
    numexpr numpy pandas pyarrow pydantic pyiceberg pytz s3fs scipy sqlalchemy tables tblib tornado xarray zarr""".split()
LIBRARY_FILE = re.compile(rf"-packages/({'|'.join(CALLED)})/|\.(pyx|pxd|pxi)$"
                          r"|/lib(64)?/python3[.\dt]+/(?!\w+-packages/)|^<frozen ")


class Owner(enum.Enum):
    CDASK = enum.auto()
    LIBRARY = enum.auto()
    USER = enum.auto()


@functools.lru_cache(1000)
def owner_of(path: str) -> Owner:
    """A worker's frames have nothing but their paths, and it may have the package in another folder."""
    _, is_inside, module = path.rpartition("/cdask/")
    if path.startswith(PACKAGE) or is_inside and os.path.isfile(PACKAGE + module):
        return Owner.CDASK
    return Owner.LIBRARY if LIBRARY_FILE.search(path) else Owner.USER


def shortened(trace: TracebackType | None) -> TracebackType | None:
    """Unlinks the package's frames before the user's last one, and returns the first that stays."""
    entries = []
    while trace is not None:
        entries.append((trace, owner_of(trace.tb_frame.f_code.co_filename)))
        trace = trace.tb_next
    has_user = False
    if entries and str(config.get(SETTING, False)).lower() in ("true", "1"):
        return entries[0][0]
    for entry, owner in reversed(entries):
        entry.tb_next = trace  # also of one that goes, since Python 3.10 raises again with the first
        has_user |= owner is Owner.USER
        if owner is not Owner.CDASK or not has_user:
            trace = entry
    return trace


def shorten(problem: BaseException) -> None:
    """Also its causes. A bare `raise` adds no frame afterwards."""
    waiting, seen = [problem], set()
    while waiting:
        if id(one := waiting.pop()) not in seen:
            seen.add(id(one))
            BaseException.with_traceback(one, shortened(one.__traceback__))  # a frozen dataclass refuses assignments
            waiting += (cause for cause in (one.__cause__, one.__context__) if cause is not None)


def with_short_tracebacks(function: Function) -> Function:
    """For a public call that may raise the exception of a task."""
    @functools.wraps(function)
    def call(*args: Any, **kwargs: Any) -> Any:
        try:
            return function(*args, **kwargs)
        except Exception as problem:
            shorten(problem)
            raise
    return cast(Function, call)
