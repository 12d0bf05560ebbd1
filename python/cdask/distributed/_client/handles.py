"""Owners of the library's pointers to clients and futures, which are freed once no thread uses them any more."""
import ctypes
from typing import Any

from ... import _abi, _context


class _Handle:
    """Can be passed to the library's functions in place of its pointer. The pointer is freed with the last reference to
    this object. A thread that is inside such a function holds a reference, whatever other threads do."""

    __slots__ = ("_as_parameter_",)

    def __init__(self, pointer):
        self._as_parameter_ = pointer

    @property
    def pointer(self):
        """The pointer, for structures. Whoever stores it there must also keep this object."""
        return self._as_parameter_

    @property
    def address(self):
        """The pointer as a number."""
        return ctypes.cast(self._as_parameter_, ctypes.c_void_p).value


class ClientHandle(_Handle):
    """A dk_client *."""

    __slots__ = ()

    __del__ = _context.finalizer(_abi.dk_client_close)


class FutureHandle(_Handle):
    """A dk_future *."""

    __slots__ = ("_has_hold",)

    __del__ = _context.finalizer(_abi.dk_future_free)

    def __init__(self, pointer: Any) -> None:
        self._as_parameter_, self._has_hold = pointer, True

    def release(self) -> None:
        """Releases its owner's hold on the result. A traceback or a profiler may keep this object for longer, in a frame."""
        try:
            del self._has_hold  # atomic, so two threads cannot both release it
        except AttributeError:
            return
        if _context.is_open():
            _abi.dk_futures_release(ctypes.byref(self._as_parameter_), 1)


class FutureHandles(_Handle):
    """An array of dk_future *, made from handles."""

    __slots__ = ("_handles",)

    def __init__(self, handles):
        array = (_abi.future_p * len(handles))(*[handle._as_parameter_ for handle in handles])
        super().__init__(ctypes.cast(array, ctypes.POINTER(_abi.future_p)))
        self._handles = handles

    def __len__(self):
        return len(self._handles)
