"""Builds expressions again when a guessed type turns out wrong.

The library fixes an expression's types when it is built, but the types of a Python function's results are only a Guess. So each
public call that makes a guess, or takes an object that depends on one, is recorded as a Step. A partition that does not fit
raises Misfit. The public call that was computing then corrects the guess, replays the steps after it, and starts again.
The calls of users' functions that have finished are not repeated (_journal.py).

An object that has lost its record keeps the old expression, whose Misfit reaches the user as a TypeError. No value is wrong.
"""
from __future__ import annotations

import contextlib
import copy
import dataclasses
import functools
import inspect
import os
import threading
import time
import weakref
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from .. import _abi
from .._binding._lifetime import Handle, Lazy
from .._binding._warnings import advise
from ._journal import Journal

PLAIN = frozenset((int, float, str, bytes, bool, type(None)))
DEPTH_MAX = 4  # of containers among the arguments that are searched for lazy objects
RESTARTS_UNPROBED = 2  # a probe reads all rows, while most restarts come after a few
HELPERS: set[type] = set()  # classes such as that of `series.str`, whose objects are recorded like lazy ones
HOLDERS: set[type] = set()  # classes such as that of `df.loc`, which hold the user's own object and may change it
REPEATS = "The results so far could not all be kept, so functions are now called twice for some partitions"


class Misfit(TypeError):
    """A partition does not have the guessed types. `key` is that of the Guess, and `correction` describes types that it has."""

    key: tuple[bytes, int]
    correction: Any
    fallback: Any = None  # another correction, for later calls that refuse the types of the first
    is_news: bool | None = None  # whether to tell the user; None: as the guess says
    is_final = False  # a call has refused to start again, and so must those around it


class Unprepared(BaseException):
    """The running call has to start again, with inputs that are up to date. No `except Exception` may hide that. The first
    results of `steps` are to be computed before, on `scheduler`."""

    def __init__(self, scheduler: Any, steps: Sequence[Step] = ()) -> None:
        self.scheduler, self.steps = scheduler, steps


class Probe(NamedTuple):
    """Decides a guess without running into its Misfit: the `correction` applies if any row of the lazy `mask` is true."""

    mask: Any
    correction: Any
    counts: Callable[[list[Any], dict[str, Any]], list[int | None]]  # the true rows of masks, with options; None: not now


class Guess:
    """The types of one function's results. `correction` is None until a partition has contradicted them."""

    corrections = 0  # of all guesses

    def __init__(self, warns: bool, basis: Any = None) -> None:
        self.token, self.warns, self.basis = os.urandom(8), warns, basis
        self.probe: Probe | None = None
        self.is_open = False  # `meta` leaves the types to the results, so a correction is no news to the user
        self.look: Callable[[Any], None] | None = None  # computes the first results on a scheduler, while the guess is weak
        self.has_open_index = self.has_open_objects = False
        self.is_of_groups = False  # and open
        self.check: int | bytes = 0  # the id() of the Call that raises its Misfit, or that call as a plan has it
        self.is_probed = False  # then it outlasts corrections of its step's inputs that leave its `basis` alone
        self.correction: Any = None
        self.fallback: Any = None
        self.failures: list[str] = []
        self.is_used = True  # whether its step was built with the correction
        _guesses[self.token] = self

    @property
    def key(self) -> tuple[bytes, int]:
        return self.token, len(self.failures)

    def correct(self, misfit: Misfit) -> bool:
        """False: it is the misfit of an earlier expression, or one that the last correction has not helped."""
        if misfit.key != self.key or str(misfit) in self.failures:
            return False
        self.change(str(misfit), misfit.correction, misfit.fallback)
        self.is_probed = False
        return True

    def change(self, failure: str, correction: Any, fallback: Any = None) -> None:
        self.failures.append(failure)
        self.correction, self.fallback, self.is_used = correction, fallback, False
        Guess.corrections += 1


class Origin(NamedTuple):
    """Where an object comes from: the position among the outputs of a step, and the step's version at that time."""

    step: Step
    position: int
    version: int

    @property
    def is_stale(self) -> bool:
        return self.version != self.step.version


class Running(threading.local):
    call: Any = None  # the outermost public call of this thread: a Step, or its arguments while none is needed
    is_replaying = False
    computations = 0
    journal: Journal | None = None  # of that call
    observers: dict[Any, Any] | None = None  # of its failed computation, by their Callback: a restart goes on telling them


_running = Running()
_guesses: weakref.WeakValueDictionary[bytes, Guess] = weakref.WeakValueDictionary()
_origins: dict[int, tuple[Origin, Any, Any]] = {}  # by id(): with the object's handle at that time, and a weak reference
_unfinished: weakref.WeakSet[Step] = weakref.WeakSet()  # calls of persist() whose tasks may still fail


# ---- objects ----


@functools.cache
def slots_of(kind: type) -> list[str]:
    return [name for base in kind.__mro__ for name in vars(base).get("__slots__", ()) if name != "__weakref__"]


def state_of(thing: Any) -> dict[str, Any]:
    """Its attributes. Ordinary access would look for a column."""
    kind: Any = type(thing)
    state = dict(object.__getattribute__(thing, "__dict__")) if kind.__dictoffset__ else {}
    for name in slots_of(kind):
        try:
            state[name] = object.__getattribute__(thing, name)
        except AttributeError:
            continue
    return state


def with_state(thing: Any, state: dict[str, Any]) -> Any:
    for name, value in state.items():
        object.__setattr__(thing, name, value)
    return thing


def is_lazy(thing: Any) -> bool:
    return issubclass(type(thing), Lazy)


def has_effects(thing: Any) -> bool:
    """Whether computing it may change anything, as a lazy write or the user's delayed call may."""
    return bool(thing._has_effects()) if hasattr(type(thing), "_has_effects") else commits(thing)


def commits(thing: Any) -> bool:
    """Whether computing it commits a write."""
    handle = handle_of(thing)
    return type(handle) is Handle and _abi.dk_frame_has_effects(handle.frame)


def types_of(thing: Any) -> Any:
    """Of rows, or of the rows behind groups and windows."""
    rows = state_of(thing).get("_rows", thing)
    return rows._kinds() if hasattr(type(rows), "_kinds") else None


def snapshot(thing: Any) -> Any:
    """A copy that later assignments to `thing` leave alone."""
    return with_state(object.__new__(type(thing)), state_of(thing)) if is_lazy(thing) else thing


def handle_of(thing: Any) -> Any:
    try:
        return object.__getattribute__(thing, "_handle") if is_lazy(thing) else None
    except AttributeError:  # a delayed function has none
        return None


def origin_of(thing: Any) -> Origin | None:
    found = _origins.get(id(thing))
    if found is None:
        return None
    origin = found[0] if handle_of(thing) is found[1] else getattr(handle_of(thing), "origin", None)  # it took another's handle
    return origin if origin and origin.step.recorder else None


def set_origin(thing: Any, origin: Origin) -> None:
    _origins[id(thing)] = origin, handle_of(thing), weakref.ref(thing, functools.partial(_origins.pop, id(thing)))


def traced_copy(thing: Any) -> Any:
    """A snapshot that has the same record."""
    made = snapshot(thing)
    if origin := origin_of(thing):
        set_origin(made, origin)
    return made


@functools.cache
def with_weak_references(kind: type) -> type:
    return type(kind.__name__, (kind,), {"__slots__": ("__weakref__",), "__module__": kind.__module__, "__doc__": kind.__doc__})


def refreshed(thing: Any) -> Any:
    """`thing` with the corrected types. It changes in place, unless it is now of another class."""
    origin = origin_of(thing)
    if origin is None:
        return thing
    refresh(origin.step)
    if not origin.is_stale:
        return thing
    made = origin.step.outputs[origin.position]
    if is_lazy(thing) and type(thing) is type(made):
        for name in state_of(thing).keys() - state_of(made).keys():
            object.__delattr__(thing, name)
        with_state(thing, state_of(made))
    else:
        thing = traceable(with_state(object.__new__(type(made)), state_of(made)))
    set_origin(thing, origin._replace(version=origin.step.version))
    return thing


def traceable(thing: Any) -> Any:
    kind: Any = type(thing)
    return thing if kind.__weakrefoffset__ else with_state(object.__new__(with_weak_references(kind)), state_of(thing))


# ---- arguments ----


def items_of(thing: Any) -> Any:
    kind = type(thing)
    if kind in (list, tuple):
        return thing
    return thing.values() if kind is dict else state_of(thing).values() if kind in HOLDERS else ()


def changed(thing: Any, change: Callable[[Any], Any], depth: int = 0) -> Any:
    """`thing` with change() of each item inside it. A container in which nothing changes is itself passed to change()."""
    kind = type(thing)
    if kind in PLAIN:
        return thing
    items = items_of(thing)
    if depth < DEPTH_MAX and not PLAIN.issuperset(map(type, items)):
        made = [changed(one, change, depth + 1) for one in items]
        if any(new is not old for new, old in zip(made, items, strict=True)):
            if kind in HOLDERS:
                return with_state(object.__new__(kind), dict(zip(state_of(thing), made, strict=True)))
            return dict(zip(thing, made, strict=True)) if kind is dict else kind(made)
    return change(thing)


def any_has_origin(things: Iterable[Any], depth: int = 1) -> bool:
    for one in things:
        if type(one) in PLAIN:
            continue
        if id(one) in _origins:
            return True
        if depth < DEPTH_MAX and (items := items_of(one)) and any_has_origin(items, depth + 1):
            return True
    return False


def is_mutable(thing: Any) -> bool:
    kind = type(thing)
    is_array = kind.__module__.partition(".")[0] in ("numpy", "pandas") and hasattr(kind, "__setitem__")
    return is_array or issubclass(kind, (dict, list, set))


@dataclasses.dataclass(eq=False, slots=True)
class Input:
    """A lazy argument of a step, as it was before the call."""

    thing: Any
    origin: Origin | None

    def update(self) -> bool:
        """Takes over what its own step has built since. Returns whether there was anything."""
        if self.origin is None or not self.origin.is_stale:
            return False
        self.thing = self.origin.step.outputs[self.origin.position]
        self.origin = self.origin._replace(version=self.origin.step.version)
        return True


# ---- steps ----


class Recorder(NamedTuple):
    """How the calls of one function are recorded."""

    again: Callable[..., Any]  # makes the call again. A method is looked up by name, because its object's class may change
    has_outputs: bool = True  # False: its results are values
    selects_by_type: bool = False  # its result depends on types in a way that no Misfit corrects, so weak guesses will not do
    takes_part: bool = False  # of the partitions, so that a probe of all would cost too much
    prepare: Callable[[tuple, dict[str, Any]], tuple[tuple, dict[str, Any]]] | None = None  # of arguments, before the record
    futures_of: Callable[[Any], list[Any]] | None = None  # of its results, which need no record once these have finished


class Step:
    """A call. Its outputs are its inputs, which it may have changed, followed by the lazy objects in its result."""

    def __init__(self, recorder: Recorder, args: tuple, kwargs: dict[str, Any]) -> None:
        self.recorder: Recorder | None = recorder
        self.guesses: dict[tuple[Any, int], Guess] = {}
        self.names: list[Any] = []  # of the guesses and sites of this run
        self.sites: dict[tuple[Any, int], bytes] = {}
        self.history: list[Any] = []  # what each of its runs has left for later ones
        self.watched: list[Callable[[], bool]] = []  # whether something that the expression has a copy of has changed
        self.journals: list[Journal] = []  # of its futures, or with results that wait for the next computation
        self.is_settled = False  # whether it is too late for a look at the guesses behind it
        self.notes: list[str] = []  # for explain()
        self.inputs: list[Input] = []
        self.given: list[Any] = []  # the caller's own objects, during the call
        self.outputs: list[Any] = []  # once it was replayed
        self.futures: list[Any] = []
        self.lock = threading.RLock()  # of replays
        self.version, self.checked, self.is_stale, self.is_repeatable = 0, Guess.corrections, False, True
        self.selects_by_type = recorder.selects_by_type or kwargs.get("numeric_only") is True
        self.takes_part = recorder.takes_part or bool(args) and type(args[0]) in HOLDERS
        self.is_in_place = kwargs.get("inplace") is True
        # Tasks share a function's further arguments with the caller, and these may be large.
        copies = recorder.has_outputs and not any(callable(one) and not is_lazy(one) for one in (*args, *kwargs.values()))
        self.arguments = changed((args, kwargs), functools.partial(self.kept, copies, {}), -1)

    def kept(self, copies: bool, inputs: dict[int, Input], thing: Any) -> Any:
        if is_lazy(thing) or id(thing) in _origins:
            if id(thing) not in inputs:
                inputs[id(thing)] = Input(snapshot(thing), origin_of(thing))
                self.inputs.append(inputs[id(thing)])
                self.given.append(thing)
            return inputs[id(thing)]
        self.is_repeatable &= not hasattr(type(thing), "__next__")  # an iterator or a file
        return copy.copy(thing) if copies and is_mutable(thing) else thing

    def finish(self, made: Any) -> Any:
        """Notes that the result, and the inputs that the call has changed, come from this step. A call that does nothing with
        the guessed types may do something with others, so its result is recorded, too."""
        given, self.given, recorder = self.given, [], self.recorder
        if recorder is None or not (recorder.has_outputs and self.is_repeatable):
            return made
        if recorder.futures_of:
            self.is_settled = True
            self.futures, self.journals = recorder.futures_of(made), [journal()]
            if not self.futures or any(map(commits, given)):
                return made
            _unfinished.add(self)
        elif _running.journal and _running.journal.runs and outputs_in(made) and any(
                guess.is_open or guess.has_open_index for guess in guesses_before(self)):
            self.journals = [_running.journal]  # it has read rows to build its result, which will need them again
            _running.journal.publish(is_offered=True)
        handles = [handle_of(one.thing) for one in self.inputs]
        is_changed = [handle_of(thing) is not handle or self.is_in_place and thing is given[0]
                      for thing, handle in zip(given, handles, strict=True)]
        were_changed = {id(thing): is_so for thing, is_so in zip(given, is_changed, strict=True)}

        def own(thing: Any) -> Any:
            is_borrowed = not were_changed.get(id(thing), id(thing) not in _origins)
            return snapshot(thing) if is_borrowed else thing

        made = type(made)(map(own, made)) if type(made) in (list, tuple) and outputs_in(made) else own(made)
        made = traceable(made) if type(made) in HELPERS else made
        for position, thing in enumerate([*given, *outputs_in(made)]):
            if not (is_changed[position] if position < len(given) else id(thing) not in were_changed):
                continue
            origin, handle = Origin(self, position, 0), handle_of(thing)
            set_origin(thing, origin)
            if type(handle) is Handle and handle.origin is None and handle not in handles:
                handle.origin = origin
        return made

    def update(self) -> None:
        """Makes the call again, if its inputs or guesses have changed."""
        before = [one.thing for one in self.inputs]
        if any([one.update() for one in self.inputs]):  # noqa: C419 - each is updated
            self.guesses, self.is_stale = {key: guess for key, guess in self.guesses.items() if guess.is_probed}, True
        self.is_stale |= not all(guess.is_used for guess in self.guesses.values())
        if not self.is_stale or self.recorder is None:
            return
        if self.futures and not self.take_over():
            return self.release()
        if self.futures and not journal().stop():
            advise(f"a partition of a persisted result has other types than expected. {REPEATS}")
        if not journal().sites.isdisjoint(self.sites.values()) and any(
                types_of(old) != types_of(new.thing) for old, new in zip(before, self.inputs, strict=True)):
            advise("the input of a function has changed its type, so the function may now be called twice for some partitions: "
                   "give the operation before it a meta= or an input type that holds all its results")
        cancel_unfinished(self.futures)
        things = {one: snapshot(one.thing) for one in self.inputs}
        args, kwargs = changed(self.arguments, lambda one: things[one] if type(one) is Input else one, -1)
        outer, self.names, self.notes, self.watched = _running.call, [], [], []
        _running.call, _running.is_replaying = self, True
        try:
            made = self.recorder.again(*args, **kwargs)
        finally:
            _running.call, _running.is_replaying = outer, False
        journal().reuses |= bool(journal().runs)  # the call has read rows that the running one is going to need
        self.guesses = {key: guess for key, guess in self.guesses.items() if guess.is_used or not guess.is_probed}
        self.outputs, self.is_stale = [*things.values(), *outputs_in(made)], False
        if self.recorder.futures_of:
            self.futures, self.journals = self.recorder.futures_of(made), [journal()]
        self.version += 1

    def take_over(self) -> bool:
        """Gives the running call the kept results of a persist(), and returns whether that has failed. It waits for the tasks,
        whose keys a new graph may share."""
        for future in self.futures:
            while future.status == "pending":
                time.sleep(0.01)
        journal().earlier |= {each for one in self.journals for each in (one, *one.earlier)} - {journal()}
        return any(future.status != "finished" for future in self.futures)

    def release_if_finished(self) -> None:
        """The record would keep the results alive that these were computed from."""
        while self.futures and self.futures[-1].status == "finished":
            self.futures.pop()
        if not self.futures:
            self.release()

    def release(self) -> None:
        self.inputs, self.arguments, self.guesses, self.futures, self.journals = [], None, {}, [], []
        self.recorder = self.recorder if self.version else None  # the user may still hold the first, failed result
        _unfinished.discard(self)


def cancel_unfinished(futures: list[Any]) -> None:
    """A new graph shares the keys of tasks that a correction leaves alone, and would inherit their failure. Dask's scheduler
    may lose a key that is cancelled and submitted again at once."""
    for future in futures:
        if type(future).__module__.startswith("cdask") and future.status != "finished":
            future.cancel()


def steps_up_to(*lasts: Step) -> Iterator[Step]:
    """Each comes after those that it depends on."""
    stack, seen = [(one, False) for one in reversed(lasts)], set()
    while stack:
        step, is_due = stack.pop()
        if is_due:
            yield step
        elif step not in seen:
            seen.add(step)
            stack += [(step, True), *((one.origin.step, False) for one in reversed(step.inputs) if one.origin)]


def steps_before(*lasts: Step) -> list[Step]:
    return list(steps_up_to(*(one.origin.step for last in lasts for one in last.inputs if one.origin)))


def guesses_before(last: Step) -> list[Guess]:
    return [guess for step in steps_before(last) for guess in step.guesses.values()]


def outputs_in(made: Any) -> list[Any]:
    things = made if type(made) in (list, tuple) else [made]
    return [one for one in things if is_lazy(one) or type(one) in HELPERS or type(one).__base__ in HELPERS]


def refresh(last: Step) -> None:
    """Updates a step after all before it. A chain can be longer than Python's stack."""
    stack, now = [last], Guess.corrections
    while stack:
        step = stack[-1]
        if step.checked >= now:
            stack.pop()
        elif waiting := [one.origin.step for one in step.inputs if one.origin and one.origin.step.checked < now]:
            stack += waiting
        else:
            with step.lock:
                step.update()
            step.checked = now


def running_step() -> Step | None:
    if type(_running.call) is tuple:
        _running.call = Step(*_running.call)
    return _running.call  # type: ignore[no-any-return]


def note(text: str) -> None:
    """explain() shows it for everything that is made of the running call's result."""
    if step := running_step():
        step.notes.append(text)


def pin_arguments(copies: Mapping[int, Any], has_changed: Callable[[], bool]) -> None:
    """A replay of the running call gets these copies, by the id() of their originals. One is due if has_changed()."""
    if step := running_step():
        step.arguments = changed(step.arguments, lambda one: copies.get(id(one), one), -1)
        step.watched.append(has_changed)


def notes_behind(things: Iterable[Any]) -> list[str]:
    """Those of earlier calls come first."""
    steps = steps_up_to(*(origin.step for origin in map(origin_of, things) if origin))
    return [text for step in steps for text in dict.fromkeys(step.notes)]


def new_site(*called: Any) -> bytes | None:
    """Names a use of the functions among `called` by the running call, and is the same in a replay."""
    if (step := running_step()) is None:
        return None
    step.names.append(name := tuple(one.__code__ for one in called if inspect.isfunction(one)))
    return step.sites.setdefault((name, step.names.count(name)), os.urandom(8))


def history(item: Any) -> list[Any]:
    """What the earlier runs of the running call have passed, followed by `item`."""
    items: list[Any] = _running.call.history if is_recording() else []
    items.append(item)
    return list(items)


def new_guess(name: Any, warns: bool, basis: Any = None) -> Guess | None:
    """The guess for a function `name` that the running call maps: in a replay, the one of its earlier run. `warns`: the user is
    told if it is wrong. `basis`: the types that a Probe of it depends on. None: no call is being recorded."""
    step = running_step()
    if step is None:
        return None
    key = name, step.names.count(name)
    step.names.append(name)
    if key not in step.guesses or step.guesses[key].is_probed and step.guesses[key].basis != basis:
        step.guesses[key] = Guess(warns, basis)
    step.guesses[key].is_used, step.guesses[key].look = True, None
    return step.guesses[key]  # type: ignore[no-any-return]


def is_replaying() -> bool:
    return _running.is_replaying


def is_recording() -> bool:
    return type(_running.call) is Step


def journal() -> Journal:
    _running.journal = _running.journal or Journal()
    return _running.journal


def observers() -> dict[Any, Any] | None:
    """None: the running call cannot restart."""
    if is_recording() and _running.observers is None:
        _running.observers = {}
    return _running.observers


def guess_of(misfit: Misfit) -> Guess | None:
    return _guesses.get(misfit.key[0])


@contextlib.contextmanager
def outside_calls() -> Iterator[None]:
    """For tasks that run in the caller's thread: their calls are not part of the one that computes."""
    outer = _running.call, _running.journal, _running.observers
    _running.call = _running.journal = _running.observers = None
    _running.computations += 1
    try:
        yield
    finally:
        _running.call, _running.journal, _running.observers = outer


# ---- before a computation ----


def notice_changes(last: Step) -> bool:
    """Marks the steps whose expressions have copies of containers that have changed. Returns whether there are any."""
    outdated = [step for step in steps_before(last) if any(has_changed() for has_changed in step.watched)]
    for step in outdated:
        step.guesses, step.watched, step.is_stale = {}, [], True
        Guess.corrections += 1
    return bool(outdated)


def weak_guesses(last: Step) -> list[Guess]:
    return [guess for guess in guesses_before(last) if guess.look]


def may_repeat_effects() -> bool:
    """Whether a restart of the running call could, without kept results."""
    return any(step.sites or any(has_effects(one.thing) for one in step.inputs) for step in steps_up_to(_running.call))


def awaited_guesses() -> frozenset[bytes]:
    """Of the running call. After a shuffle, their first result comes when all earlier calls have finished."""
    return frozenset(guess.token for guess in weak_guesses(_running.call) if guess.has_open_index and not guess.correction)


def probes_before_calls(last: Step) -> dict[Guess, Probe]:
    """Those that need no user's function, and decide the input of one, which a restart would have to call again."""
    steps, calling = list(steps_up_to(last)), set()
    for step in steps:
        if step.sites or any(one.origin and one.origin.step in calling for one in step.inputs):
            calling.add(step)
    feeding = set(steps_up_to(*(step for step in steps if step.sites))) - calling
    return {} if any(step.takes_part for step in steps) else {
        guess: guess.probe for step in feeding for guess in step.guesses.values() if guess.probe and not guess.correction}


def open_before_calls(last: Step) -> list[Step]:
    """The steps whose objects have not shown their type, and go to a user's function. A partition of missing values fits any
    guess, so it would reach that function once as strings, and again in the real type."""
    return [step for step in steps_before(*(step for step in steps_up_to(last) if step.sites))
            if any(guess.look and guess.has_open_objects for guess in step.guesses.values())]


def keep_results_of_groups() -> None:
    """For a call that reads all rows to build its result. It hands on the results of a function of groups, whatever their size."""
    if is_recording() and any(guess.is_of_groups for guess in guesses_before(_running.call)):
        journal().keeps_all = True


def prepare(settles: bool = False, scheduler: Any = None) -> None:
    """Called before the running call hands its inputs to a scheduler. `settles`: a restart would be impossible or late, so the
    first results have to confirm weak guesses."""
    step = _running.call
    if is_recording() and not _running.is_replaying and not step.is_settled:
        if notice_changes(step):
            raise Unprepared(scheduler)
        if probes := probes_before_calls(step):
            step.is_settled = True
            decide(probes, {"scheduler": scheduler})
            step.is_settled = False
            for guess in probes:
                guess.probe = None
            raise Unprepared(scheduler)
        if any(weak_guesses(one) for one in steps_up_to(step) if one.selects_by_type or settles and one is step):
            raise Unprepared(scheduler, steps_before(step))
        if journal().is_reachable and (steps := open_before_calls(step)):
            raise Unprepared(scheduler, steps)


def settle(steps: Sequence[Step], scheduler: Any) -> None:
    """Looks at the first results of the weak guesses of these steps. The next computation gets these results."""
    own = journal()
    own.reuses = own.keeps_all = True
    for step in steps:
        earlier, step.history = step.history, [] if step.selects_by_type else step.history  # the first real types count
        refresh(step)
        step.history = step.history or earlier
        for guess in step.guesses.values():
            if guess.look:
                guess.look(scheduler)
                guess.look = None
    if own.runs:
        if not own.stop():
            advise(f"the types of a function's results were needed early: pass an example of the result as meta. {REPEATS}")
        own.publish(is_offered=True)
        for step in steps_up_to(*steps):
            step.journals += [own] if step.guesses else []
    _running.journal = None


# ---- calls ----


def misfit_behind(problem: BaseException | None) -> Misfit | None:
    """A method may have reported it as the cause of its own error."""
    for _ in range(DEPTH_MAX):
        if problem is None or isinstance(problem, Misfit):
            return problem
        problem = problem.__cause__
    return None


def corrects(problem: Exception, step: Step | None, seen: set[Any]) -> bool:
    """Corrects the guess that has caused `problem`, if one has. Returns whether to make the call again."""
    misfit = misfit_behind(problem)
    guess = None if misfit is None else guess_of(misfit)
    if misfit is None or guess is None or misfit.key in seen:
        return False
    seen.add(misfit.key)
    guess.correct(misfit)
    if misfit.key == guess.key or misfit.is_final:
        return False
    for persisted in _unfinished.intersection(steps_up_to(step)) if step else ():
        persisted.take_over()
    is_kept = journal().stop()
    misfit.is_final = not is_kept and step is not None and any(
        has_effects(one.thing) and not commits(one.thing) for one in step.inputs)
    if not is_kept and not misfit.is_final:
        advise(f"{misfit.args[0]}. {REPEATS}")
    elif guess.warns and not guess.is_open if misfit.is_news is None else misfit.is_news:
        advise(misfit.args[0])
    return not misfit.is_final


def probe_guesses(last: Step, kwargs: dict[str, Any]) -> None:
    """Decides many guesses by one computation, where each would restart the call. This cannot make the call loop: only a Misfit
    restarts it, a guess is probed once, and it is replaced only after a guess before it has changed."""
    probes = {guess: guess.probe for step in steps_up_to(last) for guess in step.guesses.values()
              if guess.probe and not guess.is_probed}
    if not all(guess.correction for guess in probes):
        decide(probes, kwargs)


def decide(probes: dict[Guess, Probe], kwargs: dict[str, Any]) -> None:
    counts = next(iter(probes.values())).counts([probe.mask for probe in probes.values()], kwargs)
    for (guess, probe), count in zip(probes.items(), counts, strict=True):
        if count is not None:
            if count and guess.correction is None:
                guess.change("probed", probe.correction)
            guess.probe, guess.is_probed = None, True


def falls_back(problem: Exception, seen: set[Any]) -> bool:
    """For a replay that has failed: other partitions may have the types that the calls were written for. Returns whether one of
    the guesses with these keys had a fallback."""
    guesses = {guess for token, _ in seen if (guess := _guesses.get(token)) and guess.fallback}
    for guess in guesses:
        guess.change(str(problem), guess.fallback)
    return bool(guesses)


def attempted(function: Callable, recorder: Recorder, args: tuple, kwargs: dict[str, Any], step: Step | None,
              seen: set[Any]) -> Any:
    """Makes a call until no guess is wrong. `step` is that of an attempt that has failed."""
    for one in list(_unfinished) if _unfinished else ():
        one.release_if_finished()
    unsettled: Sequence[Step] = ()
    has_settled, scheduler = False, None
    while True:
        earlier, call, is_built, computations = step, function, False, _running.computations
        try:
            if unsettled and step:
                _running.call, step.is_settled = step, True
                settle(unsettled, scheduler)
                unsettled, has_settled = (), True
            if Guess.corrections:
                receiver = args[0] if args else None
                args, kwargs = changed((args, kwargs), refreshed, -1)
                call = function if not args or args[0] is receiver else recorder.again
            _running.call = step = Step(recorder, args, kwargs)
            if earlier:
                step.sites = earlier.sites
                step.guesses = {} if any(one.origin and one.origin.is_stale for one in earlier.inputs) else earlier.guesses
            if not step.is_repeatable:
                prepare(settles=True)
            is_built = True
            return step.finish(call(*args, **kwargs))
        except Unprepared as need:
            unsettled, scheduler = need.steps, need.scheduler
        except Exception as problem:
            step, misfit = step or Step(recorder, args, kwargs), misfit_behind(problem)
            if misfit:
                misfit.is_final |= is_built and not step.is_repeatable
                if not corrects(problem, step, seen):
                    raise
                has_settled = False
            elif not (unsettled or has_settled or is_built and _running.computations != computations) and weak_guesses(step):
                weak = {guess.key for guess in weak_guesses(step)[-1:] if guess.correction is None}
                unsettled = () if falls_back(problem, weak) else steps_before(step)  # the call may accept the real types
            elif is_built or not falls_back(problem, seen):
                raise
        function = call
        if step and is_built and len(seen) > RESTARTS_UNPROBED:
            probe_guesses(step, kwargs)


def resumed(function: Callable, lazies: list[Any], misfits: list[Misfit], earlier: Journal) -> list[Any]:
    """function(lazies) once more, in a new thread, after its tasks have failed. Empty: it would not help."""
    recorder, _running.journal = Recorder(function, has_outputs=False), earlier
    seen: set[Any] = set()
    step = Step(recorder, (lazies,), {})
    is_corrected = [corrects(one, step, seen) for one in misfits]
    return attempted(function, recorder, (lazies,), {}, step, seen) if any(is_corrected) else []


def needs_record(lazies: list[Any]) -> bool:
    """For a function that makes no guess, and is too cheap to be a public call unless these arguments depend on one."""
    return bool(_origins) and _running.call is None and not _origins.keys().isdisjoint(map(id, lazies))


def recorded(function: Callable, again: Callable | None = None, **options: Any) -> Callable:
    """Makes `function` a public call. The options are those of Recorder."""
    recorder = Recorder(again or function, **options)
    prepared = recorder.prepare

    @functools.wraps(function)
    def public_call(*args: Any, **kwargs: Any) -> Any:
        if _running.call is not None:
            return function(*args, **kwargs)
        if prepared:
            args, kwargs = prepared(args, kwargs)
        _running.call = call = recorder, args, kwargs
        try:
            if _origins and (any_has_origin(args) or kwargs and any_has_origin(kwargs.values())):
                return attempted(function, recorder, args, kwargs, None, set())
            try:
                made = function(*args, **kwargs)
                return made if _running.call is call else _running.call.finish(made)
            except Exception as problem:
                seen: set[Any] = set()
                if _running.call is call or not _running.call.is_repeatable or not corrects(problem, _running.call, seen):
                    raise
            return attempted(function, recorder, args, kwargs, _running.call, seen)
        finally:
            _running.call = _running.journal = None
            if (left := _running.observers) is not None:
                _running.observers = None
                for one in left.values():
                    one.fail()
    return public_call


@functools.partial(recorded, has_outputs=False)
def settled(things: Any) -> Any:
    """Lazy objects for a consumer that cannot restart, with types that first results have confirmed. They change in place."""
    prepare(settles=True)
    return things
