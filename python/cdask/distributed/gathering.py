"""Fetches the results of futures."""
from concurrent.futures import CancelledError

from .. import _abi
from .._conversion import _values
from .._binding._waiting import waited
from .cancelled import FutureCancelledError
from .handles import FutureHandles


def handle_of(future):
    handle = future._handle
    if not handle:
        raise FutureCancelledError(future.key, "the future was released, or its client is closed")
    return handle


def handles_of(futures):
    return FutureHandles([handle_of(future) for future in futures])


def direct_of(choice):
    """The library's constant for the option `direct`."""
    if choice is None:
        return _abi.DK_DIRECT_AUTO
    return _abi.DK_DIRECT_YES if choice else _abi.DK_DIRECT_NO


def gathered(client, futures, timeout=None, direct=None):
    """The results of futures of one client, in a list. Raises the exception of the first task that failed."""
    for future in futures:
        if future._restart:
            future._wait(timeout)
    handles = handles_of(futures)
    values = (_abi.dk_value * len(futures))()
    try:
        waited(lambda options, error: _abi.dk_client_gather_with(
            client._open(), handles, len(handles), direct_of(direct), options, values, error), timeout)
    except TimeoutError:
        raise
    except (RuntimeError, OSError, CancelledError):
        problem = next(filter(None, (future._problem() for future in futures)), None)
        if problem is None:
            raise
        try:
            raise problem from problem.__cause__
        finally:
            del problem  # its traceback has this frame, and so the futures
    things = _values.taken(values)
    return [future._finish(thing) if future._finish else thing for future, thing in zip(futures, things)]
