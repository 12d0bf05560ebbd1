"""Guesses that a native kernel contradicts. It cannot raise a Misfit, so its OverflowError stands for one."""
from __future__ import annotations

import weakref
from typing import Any

from ._computing import _replay
from ._computing._steps import running_step

_corrections: weakref.WeakKeyDictionary[_replay.Guess, Any] = weakref.WeakKeyDictionary()


class Overflow(_replay.Misfit, OverflowError):
    """It is still an OverflowError for a caller that cannot restart."""


def has_overflowed(name: str, correction: Any) -> bool:
    """Guesses that the results of the running call fit a narrow type. True in the replay after an overflow."""
    guess = _replay.new_guess(name, warns=False)
    if guess is None:
        return False
    _corrections[guess] = correction
    return guess.correction is not None


class NarrowGuess:
    """The first such guess of the running call that still holds. An overflow with another cause comes again when none is left."""

    def __init__(self) -> None:
        last = running_step() if _corrections and _replay.is_recording() else None
        guesses = (one for step in (_replay.steps_up_to(last) if last else ()) for one in step.guesses.values())
        self.found = next(((one.key, _corrections[one]) for one in guesses if one in _corrections and not one.correction), None)

    def explain(self, problem: BaseException) -> BaseException:
        """Its Misfit for an overflow in the library, else `problem`. That of a user's function may come after a commit."""
        if self.found is None or not hasattr(problem, "dk_overflow"):
            return problem
        misfit = Overflow(str(problem))
        misfit.key, misfit.correction = self.found
        return misfit


class OverflowsAsMisfits:
    """A block that raises the error of a computation."""

    def __enter__(self) -> None:
        pass

    def __exit__(self, kind: Any, problem: BaseException | None, traceback: Any) -> None:
        if problem is not None and (misfit := NarrowGuess().explain(problem)) is not problem:
            try:
                raise misfit from problem
            finally:
                del misfit  # its traceback has this frame
