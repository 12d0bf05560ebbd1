"""Categories: the accessor `series.cat`."""
from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pandas as pd

from ..._binding._ignored import warn_of_unused
from ..._support._absent import missing
from .._calls._hive_keys import beside_categories
from .._calls._lookup_tables import looked_up
from .._functions._methods import Method
from .._functions._rowwise import rowwise
from .._types._categories import as_values, is_ordered
from ._pivot import values_of

if TYPE_CHECKING:
    from .._frames import Series


class Coded:
    """A method of pandas' accessor, called with a partition whose categories are those of all."""

    def __init__(self, name: str, categories: pd.Index) -> None:
        self.name, self.categories, self.__name__ = name, categories, name

    def __call__(self, column: pd.Series, *args: Any, **kwargs: Any) -> pd.Series:
        column = column.cat.set_categories(self.categories, ordered=column.cat.ordered)
        return Method("cat", self.name)(column, *args, **kwargs)


class Categories:
    """The accessor `series.cat`. The categories are found by computing the column.

    Follows :attr:`pandas.Series.cat`.
    """

    __slots__ = ("_series",)
    _named = "Series.cat"
    known = True

    def __init__(self, series: Series) -> None:
        if series.dtype != "category":
            raise AttributeError("Can only use .cat accessor with a 'category' dtype")
        self._series = series.to_series() if hasattr(series, "to_series") else series

    @property
    def categories(self) -> pd.Index:
        """All categories, which are computed now."""
        return values_of(self._series)

    @property
    def ordered(self) -> bool:
        """Whether the categorical is ordered."""
        return is_ordered(self._series)

    @property
    def codes(self) -> Series:
        """The integer code of each value's category, or -1 for a missing value."""
        categories = self.categories
        keys = pd.Categorical.from_codes([*range(len(categories)), -1], categories)  # type: ignore[arg-type]
        return looked_up(self._series, keys, keys.codes).rename(None)  # type: ignore[no-any-return]

    def as_known(self, **kwargs: Any) -> Series:
        """Returns the series unchanged, because categories are always known.

        Parameters
        ----------
        **kwargs
            Ignored.

        Returns
        -------
        Series
        """
        warn_of_unused("as_known", kwargs)
        return self._series

    as_unknown = as_known

    def _values(self) -> Series:
        """The column as the values that its categories are."""
        return as_values(self._series)  # type: ignore[no-any-return]

    def remove_unused_categories(self) -> Series:
        """Removes the categories that no row uses. All partitions are computed now to find them.

        Follows :meth:`pandas.Series.cat.remove_unused_categories`.

        Returns
        -------
        Series
        """
        used = self._series.unique().compute().cat.remove_unused_categories().cat.categories
        return self._made("set_categories", used)

    def _made(self, name: str, *args: Any, **kwargs: Any) -> Series:
        given: Any = next(iter((*args, *kwargs.values())), None)
        if pd.api.types.is_list_like(given) and (name != "rename_categories" or isinstance(given, dict)) and (
                series := beside_categories(self._series, given)) is not self._series:
            return series.cat._made(name, *args, **kwargs)  # type: ignore[no-any-return]
        categories = self.categories
        example = pd.Series(pd.Categorical(categories[[0, 0]] if len(categories) else [None, None], categories),
                            name=self._series.name)
        call = Coded(name, categories)
        return rowwise(call, self._series, *args, meta=call(example, *args, **kwargs), **kwargs)

    def __getattr__(self, name: str) -> Any:
        if name in METHODS.split():
            return lambda *args, **kwargs: self._made(name, *args, **kwargs)
        raise missing(self, name, {}, pd.Series.cat)


METHODS = ("add_categories remove_categories rename_categories reorder_categories set_categories "
           "as_ordered as_unordered")
