"""value_counts() of a dataframe: how often each row occurs."""
from __future__ import annotations

from typing import Any

import pandas as pd

from ..._calls import Call, Slot
from ..._computing._endings import Ending
from ..._support._pandas_versions import IS_PANDAS_2
from ...delayed import delayed
from .._calls._native import joined_key
from .._support._mixed import DelayedTable
from ._object_keys import as_key


class RowCounts(DelayedTable):
    """A delayed pandas.Series. compute() assembles it in the client, since it may be larger than a worker."""

    __slots__ = ()

    def __init__(self, rows: Any, normalize: bool, sort: bool, ascending: bool, dropna: bool) -> None:
        if dropna and not has_categories(rows._types()):  # where these come first counts
            rows = rows.dropna()
        counts = joined_key([as_key(rows[name]) for name in rows._names()]).value_counts(sort=False).reset_index(drop=True)
        inputs, options = [rows.drop_duplicates(split_out=1), counts], (normalize, sort, ascending, dropna)
        made = delayed(counted)(*inputs, *options)
        made._handle.ending = Ending(Call(counted, (Slot(0), Slot(1), *options), {}, True), inputs)
        super().__init__(made)


def has_categories(dtypes: Any) -> bool:
    return any(isinstance(dtype, pd.CategoricalDtype) for dtype in dtypes)


def is_observed(rows: Any) -> bool:
    """pandas 2 counts categories without rows only if there is no other column."""
    return IS_PANDAS_2 and len(rows.columns) > 1


def counted(rows: pd.DataFrame, counts: pd.Series, normalize: bool, sort: bool, ascending: bool, dropna: bool) -> pd.Series:
    """The counts of different rows, which are in the same order. Of categories those without rows count, too: they are 0, in each
    combination with other values."""
    found = pd.Series(counts.to_numpy(), pd.MultiIndex.from_frame(rows))
    if has_categories(rows.dtypes):
        groups = found.groupby([column.set_axis(found.index) for _, column in rows.items()], sort=False,
                               observed=is_observed(rows), dropna=dropna)
        found = groups.sum()
        found.index = found.index if len(rows.columns) > 1 else pd.MultiIndex.from_arrays([found.index])
    found.name = "proportion" if normalize else "count"
    found = found / found.sum() if normalize else found
    return found.sort_values(ascending=ascending, kind="stable") if sort else found


def partitioned_counts(rows: Any, normalize: bool, sort: bool, ascending: bool, dropna: bool) -> Any:
    """The same as a lazy Series."""
    groups = rows.groupby(list(rows.columns), sort=False, observed=is_observed(rows), dropna=dropna)
    counts = groups.size().astype("int64").rename("count")
    counts = counts.sort_values(ascending=bool(ascending)) if sort else counts
    return (counts / counts.sum()).rename("proportion") if normalize else counts
