"""The greatest and least values of groups."""
from __future__ import annotations

from typing import Any

import pandas as pd

from ... import _abi
from .._expression._index_levels import indexed_by
from .._expression._kinds import new_series
from ._group_labels import are_sorted, positions_of
from ._group_runs import Runs, SortedGroups, comparable

TOPS_MAX = 64


def tops(groups: Any, n: Any = 5, keep: Any = "first", *, is_least: bool) -> Any:
    """What nlargest() and nsmallest() give; None: pandas has to find it."""
    if not groups._is_series or not pd.api.types.is_integer(n) or keep not in ("first", "last", "all"):
        return None
    groups = groups._for_functions()
    values = groups._own()
    if values.dtype.kind not in "biufmM" or comparable(values) is None:
        return None
    if 0 < n <= TOPS_MAX and keep != "last" and values.dtype.kind != "b" and are_sorted(groups):
        groups = groups._only(new_series(_abi.dk_may_be_top(groups._frame, int(-n if is_least else n))) | values.isna())
        values = groups._own()
    columns, ascending = [values], [is_least]
    if keep == "last":  # pandas ignores it for missing values, and for groups of which it takes all rows
        is_reversed = values.notna() & (groups.transform("size") > n).fillna(False)
        columns, ascending = [values, positions_of(values) * (1 - 2 * is_reversed.astype("int64"))], [is_least, True]
    rows = SortedGroups(groups, columns, ascending)
    found, positions = rows.columns[0], rows.runs.positions
    ranks = Runs([rows.runs.key, found]).first(positions) if keep == "all" else positions
    chosen = rows.of(rows.rows[ranks - rows.runs.first(positions) < n])
    found = chosen.columns[0]
    has_keys = groups._options.get("group_keys") is not False
    return rows.finished(indexed_by(found, [*chosen.keys, *chosen.levels]) if has_keys else found)
