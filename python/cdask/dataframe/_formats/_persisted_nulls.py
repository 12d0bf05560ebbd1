"""Persisted integers no longer show which nulls were filled or dropped. So persist() counts these for _removed_nulls.py."""
from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ... import _abi
from ..._conversion._lineage import lineage
from .._calls._arguments import operand
from .._calls._gaps import INTEGERS, has_gaps
from .._expression._kinds import new_series
from .._functions._removed_nulls import asked, witnesses_of
from ._probes import probed


def counts_of_nulls(rows: Any) -> tuple[list[Any], Callable[[Any, list[Any]], Any]]:
    """As Lazy._witnesses()."""
    counts: list[tuple[int, Any]] = []
    for i, kind in enumerate(rows._kinds()):
        if kind in INTEGERS and has_gaps(rows, i):
            column = new_series(_abi.dk_col_at(rows._frame, i)) if rows.ndim == 2 else rows
            if asked("unwitnessed", column) is None:
                counts += [(i, mask.sum()) for name in ("paired_witness", "whole_witness") for mask in witnesses_of(name, column)]

    def marked(kept: Any, found: list[Any]) -> Any:
        had_nulls = {i for (i, _), count in zip(counts, found, strict=True) if probed(count.to_series(), 1).iloc[0]}
        for position in map(operand, dict(counts).keys() - had_nulls):
            kept = kept._like(lineage("set_complete", kept._frame, position._frame))
        return kept
    return [count for _, count in counts], marked
