"""Keeps the results of users' calls in the process that made them, so that a computation can restart without repeating any.

A run that does not restart only adds results. Otherwise its Journal (_journal.py) tells all processes where the results are, and
a task claims its result there. Each can be claimed once in a run, since equal partitions need a call each.
"""
from __future__ import annotations

import contextlib
import contextvars
import dataclasses
import fcntl
import os
import pickle
import socket
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

from .._serializing import _pickling
from .._support import _forked, _upcalls

Key = tuple[Any, int]  # the call's site, and a hash of its inputs
NEXT_RUN = "next"  # of any computation


class Ticket(NamedTuple):
    """What the tasks of one run know of its journal."""

    journal: str
    run: str
    limit: int  # of the bytes that a process keeps
    folder: Path | None  # for forked workers, which end with the run


class Place(NamedTuple):
    journal: str
    entry: int | Path
    process: tuple[str, int]
    worker: str | None = None


class Entry(NamedTuple):
    site: Any
    inputs: Any  # hashable, or None for a site with one call
    result: Any
    runs: set[str]  # that have had the result


@dataclasses.dataclass
class Store:
    """One process's part of a journal."""

    entries: list[Entry] = dataclasses.field(default_factory=list)
    places: dict[Key, list[Place]] = dataclasses.field(default_factory=dict)  # of the results of earlier runs
    stopped: set[str] = dataclasses.field(default_factory=set)  # runs
    nbytes: int = 0
    running: int = 0
    is_complete: bool = True

    def give_up(self) -> None:
        self.entries, self.nbytes, self.is_complete = [], 0, False


ticket: contextvars.ContextVar[Ticket | None] = contextvars.ContextVar("ticket", default=None)
offered: dict[str, Store] = {}  # those whose places any computation may claim
_stores: dict[str, Store] = {}
_lock = _forked.guarded(threading.RLock())


@contextlib.contextmanager
def holding(held: Ticket | None) -> Iterator[None]:
    token = ticket.set(held)
    try:
        yield
    finally:
        ticket.reset(token)


def this_process() -> tuple[str, int]:
    return socket.gethostname(), os.getpid()


def key_of(site: Any, inputs: Any) -> Key:
    return site, 0 if inputs is None else hash(inputs)


def once(site: Any, inputs: Any, call: Callable[[], Any], size_of: Callable[[Any], int]) -> Any:
    """call(), unless an earlier run has its result. size_of(result) counts against the limit."""
    held = ticket.get()
    store = _stores.setdefault(held.journal, Store()) if held else Store()
    for source, run in [(store, held.run if held else ""), *((one, NEXT_RUN) for one in list(offered.values()))]:
        for place in source.places.get(key_of(site, inputs), ()) if source.places else ():
            is_here = isinstance(place.entry, Path) or place.worker is None or place.process == this_process()
            if found := claim(place, run, inputs) if is_here else _upcalls.run_on_worker(place.worker, claim, place, run, inputs):
                if source is store:
                    return found[0]
                return kept(held, store, site, inputs, found.pop, size_of)
    return kept(held, store, site, inputs, call, size_of)


def kept(held: Ticket | None, store: Store, site: Any, inputs: Any, call: Callable[[], Any],
         size_of: Callable[[Any], int]) -> Any:
    if held is None:
        return call()
    if held.folder:
        return kept_in_file(held, held.folder, site, inputs, call)
    with _lock:
        if held.run in store.stopped:
            raise RuntimeError("the computation has restarted without this task")
        store.running += 1
        excess = sum(one.nbytes for one in list(_stores.values())) - held.limit
        for oldest in list(_stores.values()) if excess > 0 else ():  # its client may have died
            if excess > 0 and oldest.nbytes:
                excess -= oldest.nbytes
                oldest.give_up()
    try:
        result, nbytes = call(), 0
        with contextlib.suppress(Exception):  # an object's `nbytes` may raise anything
            nbytes = size_of(result) if store.is_complete else 0
        with _lock:
            if store.is_complete:
                store.entries.append(Entry(site, inputs, result, {held.run}))
                store.nbytes += nbytes
        return result
    finally:
        with _lock:
            store.running -= 1


def claim(place: Place, run: str, inputs: Any) -> list[Any]:
    """A list of the result, which is empty if that is taken or belongs to other inputs."""
    if isinstance(place.entry, Path):
        with contextlib.suppress(FileExistsError):
            entry = _pickling.unpickled(place.entry.read_bytes())
            if entry.inputs == inputs:
                place.entry.with_suffix(f".{run}").touch(exist_ok=False)
                return [entry.result]
        return []
    for entry in _stores.get(place.journal, Store()).entries[place.entry:place.entry + 1]:
        if run not in entry.runs and entry.inputs == inputs:
            with _lock:
                if run not in entry.runs:
                    entry.runs.add(run)
                    return [entry.result]
    return []


# ---- forked workers ----


def kept_in_file(held: Ticket, folder: Path, site: Any, inputs: Any, call: Callable[[], Any]) -> Any:
    """The file "sizes" has a line for each result, and is locked during calls."""
    with open(folder / "sizes", "a+") as sizes:
        fcntl.flock(sizes, fcntl.LOCK_SH)
        if (folder / held.run).exists():
            raise _pickling.unpickled((folder / held.run).read_bytes())
        sizes.seek(0)
        has_room = sum(map(int, sizes)) <= held.limit
        result, path = call(), folder / os.urandom(8).hex()
        if has_room:
            with contextlib.suppress(Exception):  # it has no pickle, or the disk is full
                print(path.write_bytes(_pickling.pickled(Entry(site, inputs, result, set()))), file=sizes, flush=True)
                path.rename(path.with_suffix(".entry"))
                return result
        (folder / "incomplete").touch()
        return result


def finish_other_calls(problem: Exception) -> None:
    """Before a forked worker fails with `problem`, which kills the others."""
    if (held := ticket.get()) and held.folder:
        (own := held.folder / str(os.getpid())).write_bytes(pickle.dumps(problem))
        own.replace(held.folder / held.run)
        with open(held.folder / "sizes", "a") as sizes:
            fcntl.flock(sizes, fcntl.LOCK_EX)


# ---- what a journal asks of each process ----


def listed(journal: str, stopped: list[str] | None, folder: Path | None = None) -> tuple[list[tuple[Key, Place]], bool] | None:
    """The results, and whether these are all. After a failure, `stopped` are the runs whose tasks must make no more calls.
    None: some calls have yet to finish."""
    with _lock:
        store = _stores.setdefault(journal, Store())
        if stopped is not None:
            store.stopped.update(stopped)
            if store.running:
                return None
            for entry in store.entries:
                entry.runs.clear()
        entries: list[tuple[int | Path, Entry]] = list(enumerate(store.entries))
    entries += [(path, _pickling.unpickled(path.read_bytes())) for path in (folder.glob("*.entry") if folder else ())]
    return ([(key_of(entry.site, entry.inputs), Place(journal, at, this_process())) for at, entry in entries],
            store.is_complete and not (folder and (folder / "incomplete").exists()))


def learn(journals: list[str], places: dict[Key, list[Place]], is_offered: bool) -> None:
    """A scheduler may keep a task of a failed graph, with its ticket, for a new one. So earlier journals learn them, too."""
    for journal in journals:
        _stores.setdefault(journal, Store()).places = places
    if is_offered:
        offered[journals[0]] = _stores[journals[0]]


def forget(journal: str) -> None:
    _stores.pop(journal, None)
    offered.pop(journal, None)
