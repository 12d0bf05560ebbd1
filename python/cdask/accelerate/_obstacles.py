"""Finds every step that keeps a computation from being native, and the tasks that Dask runs because of it."""
from __future__ import annotations

from collections.abc import Container, Sequence
from typing import Any

import pandas as pd
from dask._expr import _ExprSequence
from dask.utils import key_split

from ..dataframe._calls._same_rows import have_other_rows
from ..delayed import delayed
from ._declined import Declined
from ._dtypes import check_source
from ._nodes import Aggregated
from ._report import IN_DASK, Entry
from ._rules import ARGUMENTS, NO_GAIN
from ._translator import RULES, Native, Translator, class_of, inputs_first, name_of, single

OTHER_PARTITIONS = "only Dask's tasks give its partitions, index or categories"


def unknown_rows() -> None:
    """A rule that looks at a sample must not take the lack of one for an obstacle."""
    raise LookupError("only Dask's tasks give these rows")


def stand_in(meta: Any) -> Native:
    rows = meta if isinstance(meta, (pd.DataFrame, pd.Series)) else pd.Series([meta])
    check_source(rows)
    from ..dataframe import from_delayed
    lazy = from_delayed([delayed(unknown_rows)()], meta=rows.iloc[:0])
    return Native(lazy if rows is meta else lazy.max(), single(lazy), meta=meta)


class Survey(Translator):
    """Goes on where a translator has stopped, as if each declined step gave its `meta`. Nothing of this is computed."""

    def __init__(self, stopped: Translator) -> None:
        self.stopped = stopped
        self.declined: dict[str, str] = {}
        self.needed: set[str] = set()  # the rule of a consumer may translate a node without asking for it
        super().__init__(roots_of(stopped), stopped.confirmed, stopped.is_optimized)

    def translate(self, node: Any) -> Native:
        if node._name in self.stopped.natives:
            return self.stopped.natives[node._name]
        reason = self.stopped.reasons.get(node._name, "")
        if not reason:
            try:
                return super().translate(node)
            except Exception as problem:  # any other may be the fault of a stand-in
                reason = str(problem) if isinstance(problem, Declined) else ""
        inputs = node.dependencies()
        if not reason and any(class_of(one) in ARGUMENTS for one in inputs):
            reason = "it has a delayed argument"
        self.needed.update(one._name for one in inputs)
        if class_of(node) in ARGUMENTS:
            raise Declined
        self.declined[node._name] = reason
        return stand_in(node._meta)

    def of(self, node: Any) -> Native:
        self.needed.add(node._name)
        return super().of(node)

    def beside(self, rows: Native, node: Any) -> Any:
        """A stand-in has rows of its own, which is no obstacle."""
        lazy = self.of(node).lazy
        if have_other_rows(rows.lazy, lazy):
            raise Declined
        return lazy

    def obstacles(self) -> dict[str, str]:
        needed = self.needed | {root._name for root in roots_of(self)}
        return {name: reason for name, reason in self.declined.items() if reason and name in needed}


def is_writer(node: Any) -> bool:
    return class_of(node).startswith("io.parquet.ToParquet")


def roots_of(translator: Translator) -> list[Any]:
    return [node for node in translator.nodes if any(one is None for one in translator.consumers[node._name])]


class Lowering:
    """Lowers `rewritten`, which is `logical` with some nodes replaced, and remembers which nodes each step has become.

    The report could not lower a step again to find that out, since lowering a sort computes its input."""

    def __init__(self, logical: Sequence[Any], rewritten: Sequence[Any]) -> None:
        self.logical, self.rewritten = logical, rewritten
        self.lowered: dict[str, Any] = {}  # by one round
        sequence = _ExprSequence(*rewritten)
        while (lower := sequence.lower_once(self.lowered))._name != sequence._name:
            sequence = lower
        self.unsimplified, self.roots = sequence.operands, sequence.simplify().operands

    def steps(self) -> dict[str, Any]:
        """The logical node for the name of each lowered one."""
        logical, found = counterparts(self.rewritten, self.logical), dict[str, Any]()
        for node in inputs_first(self.rewritten):
            lowest = node
            while (lower := self.lowered.get(lowest._name, lowest))._name != lowest._name:
                lowest = lower
            # A step with nothing to do lowers to its input, which is then lowered under another name.
            step: Any = next((one for one in node.dependencies()
                              if one._name not in self.lowered and type(one) is type(self.lowered.get(node._name))), node)
            for one in inputs_first([lowest], lambda one: one._name in found):
                found.setdefault(one._name, logical.get(step._name, step))
        # Simplifying renames the nodes after each one that it changes.
        by_prefix = {key_split(name): step for name, step in found.items()}
        by_place = {name: found[one._name] for name, one in counterparts(self.roots, self.unsimplified).items()
                    if one._name in found}
        return {node._name: by_prefix.get(key_split(node._name), node) for node in inputs_first(self.roots)} | by_place | found


def counterparts(roots: Sequence[Any], others: Sequence[Any]) -> dict[str, Any]:
    """The nodes at the same places of a similar expression, by name."""
    found, pairs = {}, list(zip(roots, others, strict=True))
    while pairs:
        node, other = pairs.pop()
        if node._name not in found and (type(node) is type(other) or type(node) is Aggregated):
            found[node._name] = other
            pairs += zip(node.dependencies(), other.dependencies(), strict=False)
    return found


def note_obstacles(entry: Entry, lowering: Lowering, logical: Translator, lowered: Translator, leaves: Container[str]) -> None:
    """Dask runs the nodes above the `leaves`. An obstacle is charged with its own tasks and those up to the next obstacle."""
    obstacles, steps, causes = Survey(logical).obstacles(), lowering.steps(), dict[str, str]()
    for node in inputs_first(lowering.roots, lambda node: node._name in leaves):
        if node._name in leaves or class_of(node) in ARGUMENTS or is_writer(node):
            continue  # a writer gives its own reason
        step = node if is_writer(steps[node._name]) else steps[node._name]
        native = lowered.natives.get(node._name)
        inherited = [causes[one._name] for one in node.dependencies() if one._name in causes]
        if step._name in obstacles:
            causes[node._name] = f"{name_of(step)}: {obstacles[step._name]}"
        elif inherited:
            causes[node._name] = max(inherited, key=list(dict.fromkeys(causes.values())).index)
        elif native is None or native.pays:
            own = lowered.reasons.get(node._name) if class_of(node) in RULES else None
            causes[node._name] = f"{name_of(step)}: {own or OTHER_PARTITIONS}"
        entry.charge(causes.get(node._name, IN_DASK), [node._name])
    entry.reasons += dict.fromkeys(causes.values())
    if not entry.reasons:
        entry.reasons.append(NO_GAIN)
