"""Warns where a function of partitions or groups gets integers whose nulls were filled or dropped. pandas has floats there.

A left join may add nulls, but often adds none. So the call takes *witnesses* as further arguments, which say whether the column
had any before the step that removes them (src/frame/expr/lineage.h).
"""
from __future__ import annotations

import functools
import itertools
from collections.abc import Callable, Iterator, Sequence
from typing import Any, NamedTuple

import numpy as np

from ... import _abi, _tasks
from ..._binding._single_warnings import SingleWarning
from ..._conversion._lineage import lineage
from .._calls._arguments import operand
from .._calls._gaps import INTEGERS, has_gaps
from .._calls._same_rows import beside, is_beside
from .._expression._kinds import RowsBase, new_series
from ._converted_numbers import DeclaredNumbers, column_called, key_of_call, refute_from_task, warn_from_task


class Shown(NamedTuple):
    """What a user's function gets of a partition that goes to a function of this package."""

    labels: dict[int, Any]  # by position
    convert: Callable[[Any], Any] | None = None


class Suspect(NamedTuple):
    slot: int
    position: int
    convert: Callable[[Any], Any] | None
    witnesses: list[tuple[int, int]]  # a further argument and a position in it; empty: the nulls are taken for granted
    warning: SingleWarning


def all_columns(rows: Any) -> Shown:
    return Shown(dict(enumerate(rows._names() if rows.ndim == 2 else [rows.name])))


def asked(name: str, *lazies: Any) -> Any:
    found = new_series(lineage(name, *(one._frame for one in lazies)))
    return found if _abi.dk_frame_ncolumns(found._frame) else None


def witnesses_of(name: str, column: Any) -> Iterator[Any]:
    return itertools.takewhile(lambda one: one is not None, (asked(name, column, operand(i)) for i in itertools.count()))


class Witnesses:
    """Each argument is a count of nulls, or has the paired witnesses with the same rows."""

    def __init__(self) -> None:
        self.groups: list[tuple[bool, list[Any]]] = []

    def add(self, mask: Any, is_whole: bool) -> tuple[int, int]:
        for i, (are_whole, masks) in enumerate(self.groups):
            if not are_whole and not is_whole and is_beside(masks[0], mask):
                masks.append(mask)
                return i, len(masks) - 1
        self.groups.append((is_whole, [mask]))
        return len(self.groups) - 1, 0

    def add_those_of(self, column: Any) -> list[tuple[int, int]]:
        return [self.add(mask, is_whole) for name, is_whole in (("paired_witness", False), ("whole_witness", True))
                for mask in witnesses_of(name, column)]

    def arguments(self) -> list[Any]:
        return [masks[0].sum() if are_whole else beside(masks) for are_whole, masks in self.groups]


def warning_of(key: str, label: Any, is_certain: bool) -> SingleWarning:
    cause = "because it had missing values" if is_certain else "if it had missing values"
    return SingleWarning(f"{key} nulls {label!r}", (
        f"the function gets {column_called(label)} as integers, where pandas has floats {cause}. Integers lose fractions and can "
        'wrap around: cast it first with astype("float64") for pandas\' results, or with astype("int64") to keep integers'))


def watching_integers(call: _tasks.Call, inputs: dict[int, Any], shown: Shown | None, numbers: DeclaredNumbers | None,
                      warns: bool) -> tuple[_tasks.Call, list[Any]]:
    """The call that replaces `call`, and the lazy arguments that it takes after the others. `inputs` are these, by slot.
    Without `shown`, which is for slot 0, the user's function gets them all. Where pandas has floats, the floats among
    `numbers` are right for results that are integers here. Unless it `warns`, the call looks only for that."""
    if not warns and not (numbers and numbers.keys_of_floats()):
        return call, []
    witnesses, key = Witnesses(), key_of_call()
    suspects: dict[str, Suspect] = {}
    labels_shown: list[Any] = []
    for slot, rows in inputs.items():
        if not isinstance(rows, RowsBase) or shown and slot:
            continue
        (labels, convert), kinds = shown or all_columns(rows), rows._kinds()
        labels_shown += labels.values() if rows.ndim == 2 else ()
        for i, label in labels.items():
            if kinds[i] not in INTEGERS or repr(label) in suspects or \
                    _abi.dk_frame_column_nulls(rows._frame, i) == _abi.DK_NULLS_NONE or not (warns or has_gaps(rows, i)):
                continue
            column = new_series(_abi.dk_col_at(rows._frame, i)) if rows.ndim == 2 else rows
            is_unwitnessed = asked("unwitnessed", column) is not None
            own = [] if is_unwitnessed else witnesses.add_those_of(column)
            if own or is_unwitnessed:
                suspects[repr(label)] = Suspect(slot, i, convert, own, warning_of(key, label, bool(own)))
    if not suspects:
        return call, []
    slots = tuple(map(_tasks.Slot, range(len(call.args) + len(witnesses.groups))))
    refuted = numbers.keys_of_floats([one for one in labels_shown if repr(one) not in suspects]) if numbers else []
    watching = functools.partial(run_watching, call, list(suspects.values()), refuted=refuted, warns=warns)
    return _tasks.Call(watching, slots, {}, True), witnesses.arguments()


def run_watching(call: _tasks.Call, suspects: list[Suspect], *parts: Any, refuted: Sequence[str] = (), warns: bool = True) -> Any:
    count = len(call.args)
    had_nulls: list[Any] = [np.atleast_2d(one).any(axis=0) for one in parts[count:]]
    for slot, position, convert, witnesses, warning in suspects:
        if not witnesses or any(had_nulls[argument][i] for argument, i in witnesses):
            for key in refuted:
                refute_from_task(key)
            if not warns:
                continue
            part = convert(parts[slot]) if convert else parts[slot]
            is_shown = len(part) or witnesses  # other partitions may have no witness of these nulls
            if is_shown and (part.dtype if part.ndim == 1 else part.dtypes.iloc[position]).kind in "iu":
                warn_from_task(warning)
    return call.run(parts[:count])
