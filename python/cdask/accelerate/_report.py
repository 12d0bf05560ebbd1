"""Describes computations on standard error."""
from __future__ import annotations

import collections
import contextlib
import dataclasses
import os
import sys
import sysconfig
import time
import traceback
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from . import _timing
from ._declined import Declined

LIBRARIES = (os.path.dirname(os.path.dirname(__file__)), *map(sysconfig.get_path, ("stdlib", "purelib", "platlib")), "<frozen")
NATIVE, IN_DASK = "native", "Dask's tasks"
OF_ARRAYS = "acceleration of arrays"

_announced: set[str] = set()  # since install()


def say(text: str) -> None:
    if sys.stderr is not None:
        with contextlib.suppress(OSError, ValueError):  # the program has closed it
            print(text, file=sys.stderr, flush=True)


def need_at_all(condition: Any, otherwise: str, subject: str = "acceleration") -> None:
    """need() for a condition without which `subject` is wholly off. The user learns of it once, even without a report."""
    if condition:
        return
    if otherwise not in _announced:
        _announced.add(otherwise)
        say(f"cdask: {subject} is off: {otherwise}")
    raise Declined(otherwise)


@dataclasses.dataclass
class Entry:
    """One computation. `native` has the names of its native steps, and `reasons` says why others were left to Dask.
    `discarded` has the cause and the seconds of each native pass whose result was not used."""

    verb: str
    native: list[str] = dataclasses.field(default_factory=list)
    reasons: list[str] = dataclasses.field(default_factory=list)
    is_whole: bool = False
    uses_own_scheduler: bool = False
    has_array_steps: bool = False  # on Dask's scheduler
    is_shown: bool = False
    discarded: list[tuple[str, float]] = dataclasses.field(default_factory=list)

    def __post_init__(self) -> None:
        self.start = time.perf_counter()
        self.parts: dict[str, float] = collections.defaultdict(float)  # seconds on the clock
        self.causes: dict[Any, str] = {}  # by the name or prefix of a task: NATIVE, or the reason why Dask runs it
        self.task_seconds: _timing.Seconds = {}
        self.timers = contextlib.ExitStack()
        self.late_logs: list[Callable[[], None]] = []  # each adds what the tasks of a client.compute() have noted so far

    @property
    def route(self) -> str:
        if self.uses_own_scheduler:
            return "Dask's tasks on cdask's scheduler"
        if self.has_array_steps:
            return "Dask's tasks with the fast steps for arrays"
        return "native" if self.is_whole else "partly native" if self.native else "Dask"

    @contextlib.contextmanager
    def timed(self, part: str) -> Iterator[None]:
        start = time.perf_counter()
        try:
            yield
        finally:
            self.parts[part] += time.perf_counter() - start

    def charge(self, cause: str, keys: Iterable[Any]) -> None:
        """Notes why these tasks run."""
        for name in set(map(_timing.name_in, keys)) if self.is_shown else ():
            self.causes[name] = self.causes[sys.modules["dask.utils"].key_split(name)] = cause

    def end_planning(self, client: Any) -> None:
        """Dask's scheduler takes over."""
        self.parts["planning"] += time.perf_counter() - self.start - sum(self.parts.values())
        if self.is_shown:
            self.task_seconds = self.timers.enter_context(_timing.in_process() if client is None else _timing.on_cluster(client))

    def costs(self, seconds: float) -> dict[str, float]:
        """Divides the time in Dask's scheduler among the causes of its tasks. Empty: they were not measured."""
        # The tasks that no plan knows are those of a writer, or of a computation that was declined as a whole.
        other = next((reason for reason in reversed(self.reasons) if reason not in self.causes.values()), IN_DASK)
        if self.is_whole or not self.causes:
            return {NATIVE if self.is_whole else other: seconds}
        total, costs = sum(self.task_seconds.values()), collections.defaultdict[str, float](float)
        for name, share in self.task_seconds.items() if total else ():
            cause = self.causes.get(name) or self.causes.get(sys.modules["dask.utils"].key_split(name), other)
            costs[cause] += seconds * share / total
        return costs


def line_of_user() -> str:
    """The innermost call outside installed packages, or else outside Dask and cdask."""
    frames = [frame for frame, _ in traceback.walk_stack(sys._getframe())
              if str(frame.f_globals.get("__name__")).partition(".")[0] not in ("cdask", "dask", "distributed", "contextlib")]
    frames.sort(key=lambda frame: frame.f_code.co_filename.startswith(LIBRARIES))
    return f"{os.path.basename(frames[0].f_code.co_filename)}:{frames[0].f_lineno}" if frames else "Dask"


def discarded_lines(discarded: Iterable[tuple[str, float]]) -> list[str]:
    return [f"  discarded: {spent:.3f} s of native work: {cause}" for cause, spent in discarded]


class Report:
    def __init__(self, is_shown: bool, compares: bool) -> None:
        self.is_shown, self.compares = is_shown, compares
        _announced.clear()
        if compares:
            say("cdask: Dask computes each result too, so your functions run twice. Files are written only once.")

    @contextlib.contextmanager
    def entry(self, verb: str) -> Iterator[Entry]:
        entry = Entry(verb, is_shown=self.is_shown)
        try:
            with entry.timers:
                yield entry
        finally:
            if self.is_shown:
                self.show(entry, time.perf_counter() - entry.start)

    def follow(self, entry: Entry, futures: Iterable[Any]) -> None:
        """Shows the native work that the cluster discards after client.compute() has returned."""
        def show_new(_: Any) -> None:
            count = len(entry.discarded)
            with contextlib.suppress(Exception):  # the client may be closed
                for take in entry.late_logs:
                    take()
            if new := entry.discarded[count:]:
                say("\n".join([f"cdask: {line}: {entry.verb} has ended", *discarded_lines(new)]))

        line = line_of_user() if entry.late_logs else None
        for future in futures if line else ():
            future.add_done_callback(show_new)

    def show(self, entry: Entry, seconds: float) -> None:
        lines = [f"cdask: {line_of_user()}: {entry.verb}, {seconds:.3f} s, {entry.route}"]
        costs = entry.costs(rest := seconds - sum(entry.parts.values()))
        if entry.parts:
            parts = {"planning": entry.parts["planning"], NATIVE: entry.parts[NATIVE] + costs.get(NATIVE, 0.0),
                     IN_DASK if costs else "Dask's scheduler": rest - costs.get(NATIVE, 0.0)}
            lines.append(f"  time: {', '.join(f'{part} {spent:.3f} s' for part, spent in parts.items() if spent > 0)}")
        if entry.native:
            lines.append(f"  native: {', '.join(dict.fromkeys(entry.native))}")
        lines += discarded_lines(entry.discarded)
        for reason in sorted(dict.fromkeys(entry.reasons), key=lambda reason: -costs.get(reason, 0.0)):
            lines.append(f"  in Dask: {reason}" + (f"\n    costs {costs[reason]:.3f} s" if reason in costs else ""))
        say("\n".join(lines))
