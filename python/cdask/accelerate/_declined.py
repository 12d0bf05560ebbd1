"""How a step or a computation is left to Dask."""
from __future__ import annotations

from typing import Any


class Declined(Exception):
    """Its message says why, for the report. Without one, the reason is that of an input."""


def need(condition: Any, otherwise: str) -> None:
    if not condition:
        raise Declined(otherwise)


def reason_of(problem: Exception) -> str:
    """Any error of cdask's leaves the work to Dask, which may succeed or raises what the program expects."""
    return str(problem) if isinstance(problem, Declined) else f"cdask raised {type(problem).__name__}: {str(problem)[:200]}"
