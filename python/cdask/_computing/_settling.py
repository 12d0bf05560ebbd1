"""Decides guesses before a computation, where a restart would be impossible or would repeat calls."""
from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from .._binding._warnings import advise
from ._guessing import Guess, Probe, decide
from ._origins import has_effects, origin_of
from ._steps import (
    REPEATS,
    Step,
    _running,
    guesses_before,
    is_recording,
    journal,
    refresh,
    steps_before,
    steps_before_functions,
    steps_up_to,
)


class Unprepared(BaseException):
    """The running call has to start again, with inputs that are up to date. No `except Exception` may hide that. The first
    results of `steps` are to be computed before, on `scheduler`."""

    def __init__(self, scheduler: Any, steps: Sequence[Step] = ()) -> None:
        self.scheduler, self.steps = scheduler, steps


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
    """Those that need no user's function, and decide the input of one, so that it gets all partitions in one type."""
    steps, calling = list(steps_up_to(last)), set()
    for step in steps:
        if step.sites or any(one.origin and one.origin.step in calling for one in step.inputs):
            calling.add(step)
    feeding = set(steps_up_to(*(step for step in steps if step.sites))) - calling
    return {} if any(step.takes_part for step in steps) else {
        guess: guess.probe for step in feeding for guess in step.guesses.values() if guess.probe and not guess.correction}


def open_before_calls(last: Step, dropped: Callable) -> list[Step]:
    """The steps whose objects have not shown their type, and go to a user's function. A partition of missing values fits any
    guess, so it would reach that function as strings. dropped(checks) gives those that the computation does not run."""
    if any(step.recorder and step.recorder.takes_part for step in steps_up_to(last)):
        return []
    steps = {guess.check: step for step in steps_before_functions(last)
             for guess in step.guesses.values() if guess.look and guess.has_open_objects}
    unused = dropped(set(steps)) if steps else ()
    return [step for check, step in steps.items() if check not in unused]


def reads_early(has_function: bool = False) -> bool:
    """For a call that computes rows only to learn a type, where Dask computes none. Returns whether users' functions make these
    rows. The further runs of the call then get their results. `has_function`: the call itself has mapped one."""
    if not is_recording() or not (has_function or any(step.sites for step in steps_before(_running.call))):
        return False
    journal().is_early = journal().reuses = True
    return True


def defers_reading() -> bool:
    """The same, but returns whether the call is to make up a type instead. The first computation then replays it, and reuses
    what it reads. Results that waited from now until then could be outdated."""
    if reads_early() and _running.call.may_defer:
        _running.call.is_deferred = True
        return True
    return False


def defers_value(argument: Any) -> bool:
    """The same for a call that needs the value of a lazy argument. One that no function makes is computed at once."""
    return origin_of(argument) is not None and defers_reading()


def end_deferrals(last: Step) -> None:
    for step in steps_up_to(last):
        with step.lock:
            if step.is_deferred:
                step.is_deferred, step.may_defer, step.is_stale, step.guesses = False, False, True, {}
    Guess.corrections += 1  # even if another thread has ended them, since a step that was built meanwhile counts as checked


def require_real_types(scheduler: Any = None) -> None:
    """Makes the running call start again if it has made-up ones."""
    if is_recording() and not _running.is_replaying and not _running.call.is_settled:
        _running.call.may_defer = False
        if _running.call.is_provisional:
            end_deferrals(_running.call)
            journal().scheduler = scheduler
            raise Unprepared(scheduler)


def scheduler_of_replay() -> Any:
    return journal().scheduler if _running.is_replaying else None


def prepare(settles: bool = False, scheduler: Any = None, dropped: Callable = lambda checks: ()) -> None:
    """Called before the running call hands its inputs to a scheduler. `settles`: a restart would be impossible or late, so the
    first results have to confirm weak guesses."""
    require_real_types(scheduler)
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
        if journal().is_reachable and (steps := open_before_calls(step, dropped)):
            raise Unprepared(scheduler, steps)


def settle(steps: Sequence[Step], scheduler: Any) -> None:
    """Looks at the first results of the weak guesses of these steps. The further runs of the running call get these results."""
    own = journal()
    own.reuses = own.keeps_all = own.is_early = True
    for step in steps:
        earlier, step.history = step.history, {} if step.selects_by_type else step.history  # the first real types count
        refresh(step)
        step.history = step.history or earlier
        for guess in step.guesses.values():
            if guess.look:
                guess.look(scheduler)
                guess.look = None
    own.keeps_all = False
    if own.runs and not own.stop():
        advise(f"the types of a function's results were needed early: pass an example of the result as meta. {REPEATS}")
