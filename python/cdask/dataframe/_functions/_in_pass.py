"""Python calls as a step of a pass. Unlike a call with each partition, this needs no example and does not split the plan.
It suits rare rows only: each pass that needs the column calls again."""
from __future__ import annotations

import binascii
from typing import Any

from ... import _tasks
from ..._serializing import _pickling
from .._translation._conditions import native
from ._checks import note_check


def called_where(values: Any, mask: Any, call: _tasks.Call, *columns: Any, guess: Any = None) -> Any:
    """`values`, with the results of `call` in the rows of `mask`. It gets these rows of `columns`, a morsel at a time, as a
    dataframe with plain types and without names or index."""
    _tasks.begin()
    packed = binascii.b2a_base64(_pickling.pickled(call))
    made = native("call_where", values, mask, "python", packed.decode(), *columns)
    note_check(guess, packed, made)
    return made
