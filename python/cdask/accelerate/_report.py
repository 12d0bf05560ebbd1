"""Describes computations on standard error."""
from __future__ import annotations

import contextlib
import dataclasses
import os
import sys
import sysconfig
import time
import traceback
from collections.abc import Iterator

LIBRARIES = (os.path.dirname(os.path.dirname(__file__)), *map(sysconfig.get_path, ("stdlib", "purelib", "platlib")), "<frozen")


@dataclasses.dataclass
class Entry:
    """One computation. `native` has the names of its native steps, and `reasons` says why others were left to Dask."""

    verb: str
    native: list[str] = dataclasses.field(default_factory=list)
    reasons: list[str] = dataclasses.field(default_factory=list)
    is_whole: bool = False
    uses_own_scheduler: bool = False

    @property
    def route(self) -> str:
        if self.uses_own_scheduler:
            return "Dask's tasks on cdask's scheduler"
        return "native" if self.is_whole else "partly native" if self.native else "Dask"


def line_of_user() -> str:
    """The innermost call outside installed packages, or else outside Dask and cdask."""
    frames = [frame for frame, _ in traceback.walk_stack(sys._getframe())
              if str(frame.f_globals.get("__name__")).partition(".")[0] not in ("cdask", "dask", "distributed", "contextlib")]
    frames.sort(key=lambda frame: frame.f_code.co_filename.startswith(LIBRARIES))
    return f"{os.path.basename(frames[0].f_code.co_filename)}:{frames[0].f_lineno}" if frames else "Dask"


class Report:
    def __init__(self, is_shown: bool, compares: bool) -> None:
        self.is_shown, self.compares = is_shown, compares
        if compares:
            self.say("cdask: Dask computes each result too, so your functions run twice. Files are written only once.")

    def say(self, text: str) -> None:
        print(text, file=sys.stderr, flush=True)

    @contextlib.contextmanager
    def entry(self, verb: str) -> Iterator[Entry]:
        entry, start = Entry(verb), time.perf_counter()
        try:
            yield entry
        finally:
            if self.is_shown:
                self.show(entry, time.perf_counter() - start)

    def show(self, entry: Entry, seconds: float) -> None:
        lines = [f"cdask: {line_of_user()}: {entry.verb}, {seconds:.3f} s, {entry.route}"]
        if entry.native:
            lines.append(f"  native: {', '.join(dict.fromkeys(entry.native))}")
        self.say("\n".join([*lines, *(f"  in Dask: {reason}" for reason in dict.fromkeys(entry.reasons))]))
