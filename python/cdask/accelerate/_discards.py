"""Gives the report the native work whose result was not used."""
from __future__ import annotations

import collections
import dataclasses
from collections.abc import Sequence, Set
from typing import Any

from ._report import Entry
from ._task_declines import open_log
from ._translator import Doubt, Translator, name_of

OTHER_TRANSLATION = "some values, such as missing ones, need other steps or dtypes"


@dataclasses.dataclass
class Discards:
    entry: Entry
    client: Any
    confirmed: Set[Doubt]

    def note(self, cause: str, seconds: float) -> None:
        self.entry.discarded.append((cause, seconds))

    def cause_of(self, roots: Sequence[Any], doubt: Doubt) -> str:
        """A rule says what a doubt means only once it is true."""
        translator = Translator(roots, {*self.confirmed, doubt}, doubt.is_optimized)
        step = next((f"{name_of(node)}: " for node in translator.nodes if node._name == doubt.node), "")
        return step + (translator.reasons.get(doubt.node) or OTHER_TRANSLATION)

    def note_doubt(self, roots: Sequence[Any], doubt: Doubt, seconds: float) -> None:
        if self.entry.is_shown:
            self.note(self.cause_of(roots, doubt), seconds)

    def of_tasks(self, roots: Sequence[Any], doubts: Sequence[Doubt], npartitions: int = 1) -> str | None:
        """The log of tasks that fall back to Dask's. Each notes its error or the position of its true doubt, and the seconds."""
        def report(notes: list[tuple[str | int, float]]) -> None:
            times = collections.defaultdict(list)
            for cause, seconds in notes:
                times[cause].append(seconds)
            for cause, some in times.items():
                text = cause if isinstance(cause, str) else self.cause_of(roots, doubts[cause])
                self.note(text if npartitions == 1 else f"{text} ({len(some)} of {npartitions} partitions)", sum(some))

        return open_log(self.entry, self.client, report)
