"""What threads of this process do, for the profile of a worker."""
from __future__ import annotations

import linecache
import os
import sys
from collections.abc import Iterable
from types import FrameType

_OURS = os.path.dirname(os.path.dirname(__file__)) + os.sep
_FIELD = "\x1f"


def stacks_of(threads: Iterable[int]) -> list[str]:
    """A text for each thread: a line for each call, the outermost first; "" if it does not run Python.

    The fields of a line are an identifier, the function's name, its file, and the number and text of the line.
    """
    # The frames of other threads are dropped at once: they would keep what the program deletes meanwhile, such as a future.
    frames = list(map(sys._current_frames().get, threads))
    try:
        return ["\n".join(map(_line_of, _calls_of(frame))) for frame in frames]
    finally:
        frames.clear()  # if this call is among them, they are a cycle


def _calls_of(frame: FrameType | None) -> list[FrameType]:
    """Without the calls in which cdask has called the task."""
    calls = []
    while frame is not None:
        calls.append(frame)
        frame = frame.f_back
    calls.reverse()
    if calls and calls[0].f_code.co_name == "_host_thread":  # in which native tasks run, too
        del calls[0]
    first = 0
    while first < len(calls) - 1 and calls[first].f_code.co_filename.startswith(_OURS):
        first += 1
    return calls[first:]


def _line_of(frame: FrameType) -> str:
    code, number = frame.f_code, frame.f_lineno or 0
    text = linecache.getline(code.co_filename, number, frame.f_globals).strip()
    name = f"{code.co_name};{code.co_filename};{code.co_firstlineno}"
    fields = (name, code.co_name, code.co_filename, str(number), text)
    return _FIELD.join(field.replace("\n", " ").replace(_FIELD, " ") for field in fields)
