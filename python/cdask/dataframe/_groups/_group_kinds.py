"""Dask's two classes of groups, for annotations and isinstance(). cdask has one class for both."""
from __future__ import annotations

from ._groupby import GroupBy


class Kind(type):
    def __instancecheck__(cls, thing: object) -> bool:
        return isinstance(thing, GroupBy) and thing._is_series == (cls is SeriesGroupBy)


class DataFrameGroupBy(metaclass=Kind):
    """A grouped dataframe."""


class SeriesGroupBy(metaclass=Kind):
    """A grouped series."""
