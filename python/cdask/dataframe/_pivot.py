"""Values that become columns: unstack(), pivot_table(), pivot() and crosstab().

Which columns there are depends on the values, so these are looked up now. The rest is computed with the result: groups in every
partition, and their aggregates, of which there are few, at once by pandas.
"""
from __future__ import annotations

from collections.abc import Hashable
from typing import TYPE_CHECKING, Any

import pandas as pd

from .. import _labels
from ._collections import Collection
from ._group_keys import key_of, level_called, levels_of
from ._level_words import categories_of_levels, with_known_categories
from ._meta import example
from ._reshaping import values_of
from ._rowwise import side_by_side
from ._typed import nullable, type_with_na

if TYPE_CHECKING:
    from ._frames import DataFrame, Series


def named(values: pd.Index) -> list[Any]:
    """How the columns of these values are called: as they are, but periods and intervals by their text."""
    return [value if isinstance(value, str) or _labels.is_value(value) else str(value) for value in values]


class Unstacked:
    """pandas' unstack() of all rows at once, with columns that are known before."""

    def __init__(self, level: int, values: pd.Index, dtype: Any, fill_value: Any = None) -> None:
        self.level, self.values, self.dtype, self.fill_value, self.__name__ = level, values, dtype, fill_value, "unstack"

    def __call__(self, rows: pd.Series) -> pd.DataFrame:
        if self.dtype.kind in "iu" and self.fill_value is None:
            rows = rows.astype(type_with_na(self.dtype))  # as floats, long integers would be rounded
        made = rows.unstack(self.level, self.fill_value).reindex(columns=self.values, fill_value=self.fill_value)
        columns = {i: nullable(made.iloc[:, i], self.dtype) for i in range(len(self.values))}
        return pd.DataFrame(columns, made.index).set_axis(named(self.values), axis=1)

    def example(self, rest: list[Series]) -> pd.DataFrame:
        """What that gives for made-up rows with the levels `rest`."""
        index: pd.Index = pd.MultiIndex.from_arrays([level._example().array for level in rest], names=[one.name for one in rest])
        index = index if len(rest) > 1 else index.get_level_values(0)
        columns = {i: example(self.dtype, index) for i in range(len(self.values))}
        return pd.DataFrame(columns, index).set_axis(named(self.values), axis=1)


def unstack(series: Any, level: Any = -1, fill_value: Any = None, sort: bool = True) -> DataFrame:
    """The values of one level of the index as columns: see Series.unstack()."""
    levels = levels_of(series)
    if len(levels) < 2:
        raise ValueError("index must be a MultiIndex to unstack, and there is one level: groupby() with several keys makes more")
    if not sort:
        raise NotImplementedError("unstack(sort=False): the columns are sorted here")
    chosen = level_called(series, level)
    at = level % len(levels) if isinstance(level, int) else [one.name for one in levels].index(chosen.name)
    known = categories_of_levels(series._frame)
    if at in known:  # categories without rows get no column
        used = chosen.drop_duplicates().compute()
        words, values = used.dtype, used.cat.remove_unused_categories().cat.categories
    else:
        words, values = None, values_of(chosen)
    function = Unstacked(at, values, series.dtype, fill_value)
    meta = function.example([one for i, one in enumerate(levels) if i != at])
    if known:
        meta = meta.set_axis(with_known_categories(series._example().index, series._frame).droplevel(at))
    made = series.repartition(npartitions=1).map_partitions(function, meta=meta)._with_name_of_columns(chosen.name)
    made._axis_type = values.dtype if words is None and isinstance(values.dtype, pd.PeriodDtype) else words
    return made  # type: ignore[no-any-return]


def keys_named(df: Any, given: Any, what: str) -> list[Hashable]:
    """The columns or levels of the index that `given` names.   Errors: ValueError."""
    known = {*df._names(), *(level.name for level in levels_of(df))}
    names = [_labels.meant(name, known) for name in _labels.listed(given)]
    for name in names:
        if not isinstance(name, Hashable) or name not in known:
            raise ValueError(f"'{what}' must be the name of an existing column, not {name!r}")
    return names


def with_keys(df: Any, index: Any, columns: Any) -> tuple[Any, Any, Any]:
    """The dataframe with the keys among its columns, and their names. A key may be a lazy column with the same rows, or a
    pandas.Grouper."""
    names: list[Any] = []
    for what, given in (("index", index), ("columns", columns)):
        keys = given if isinstance(given, list) else [given]
        for i, key in enumerate(keys):
            if isinstance(key, pd.Grouper):
                key = key_of(df, key)
            if isinstance(key, Collection):
                name = key._names()[0]
                name = what if name is None or name in names else name
                df, keys = df._assigned({name: key}), [*keys[:i], name, *keys[i + 1:]]
        names.append(keys if isinstance(given, list) else keys[0])
    return df, *names


def pivot_table(df: DataFrame, index: Any = None, columns: Any = None, values: Any = None, aggfunc: Any = "mean",
                fill_value: Any = None, *, observed: bool = True, **options: Any) -> Any:
    """A row for each value of one column, a column for each value of another, with aggregates of a third one. The different
    values of `columns` are computed now.

    Follows :func:`dask.dataframe.pivot_table`.

    Parameters
    ----------
    df : DataFrame
    index : str, list of str or Series
        The columns whose values are the rows.
    columns : str, list of str or Series, optional
        The column whose values are the columns. Default: there is a column for each of `values`.
    values : str or list of str, optional
        The column that is aggregated. Default: all columns of numbers.
    aggfunc : str, callable, list or dict
        An aggregate of groups, such as "mean" or "sum".
    fill_value : scalar, optional
        Stands where no row has both values.
    observed : bool
        Of categories: whether only those that rows have are there.
    **options
        As of :func:`pandas.pivot_table`, for example ``margins=True`` for totals.

    Returns
    -------
    DataFrame
        With several `columns`, `values` or aggregates, or with `options`, it is a delayed object that computes to a
        pandas.DataFrame. Then all rows of the columns concerned are brought together.
    """
    has_no_name = isinstance(index, Collection) and index._names()[0] is None
    df, index, columns = with_keys(df, index, columns)
    rows, across = keys_named(df, index, "index"), keys_named(df, columns, "columns")
    values = _labels.meant(values, set(df._names())) if isinstance(values, Hashable) else values
    if isinstance(values, Hashable) and values is not None and values not in df._names():
        raise ValueError(f"'values' must be the name of an existing column, not {values!r}")
    if options or not rows or len(across) != 1 or values is None or isinstance(values, list) or isinstance(aggfunc, (list, dict)):
        from ._pivot_any import pivoted
        return pivoted(df, rows, across, values, aggfunc, fill_value, {"observed": observed, **options})
    made = df.groupby([*rows, *across], observed=observed)[values].agg(aggfunc)
    made = unstack(made[made.notna()], -1, fill_value)
    return made.rename_axis(None) if has_no_name else made


def pivot(data: DataFrame, *, columns: Any, index: Any, values: Any) -> DataFrame:
    """The values of one column, in a row for each value of `index` and a column for each value of `columns`. The different values
    of `columns` are computed now.

    Follows :func:`pandas.pivot`.

    Parameters
    ----------
    data : DataFrame
    columns : str
        The column whose values are the columns.
    index : str or list of str
        The columns whose values are the rows.
    values : str
        The column whose values are arranged.

    Returns
    -------
    DataFrame
        Computing it is a ValueError if several rows have the same place.
    """
    rows, across = keys_named(data, index, "index"), keys_named(data, columns, "columns")
    if len(across) != 1 or not isinstance(values, Hashable):
        raise NotImplementedError("pivot() takes one column for `columns`, and one for `values`")
    keys = [key_of(data, name) for name in (*rows, *across)]
    function = Unstacked(-1, values_of(keys[-1]), data[values].dtype)
    all_rows = side_by_side([*keys, data[values]], range(len(keys) + 1)).repartition(npartitions=1)
    made = all_rows.map_partitions(arranged, function, [key.name for key in keys], meta=function.example(keys[:-1]))
    made = made._with_name_of_columns(keys[-1].name)
    made._axis_type = function.values.dtype if isinstance(function.values.dtype, pd.PeriodDtype) else None
    return made  # type: ignore[no-any-return]


def arranged(rows: pd.DataFrame, function: Unstacked, names: list[Any]) -> pd.DataFrame:
    """The last column by the others.   Errors: ValueError, if two rows have the same place."""
    index = pd.MultiIndex.from_arrays([rows[i] for i in range(len(names))], names=names)
    if not index.is_unique:
        raise ValueError("Index contains duplicate entries, cannot reshape: pivot_table() aggregates them")
    return function(rows[len(names)].set_axis(index))


def crosstab(index: Series, columns: Series) -> DataFrame:
    """How many rows have each pair of values. The different values of `columns` are computed now.

    Follows :func:`pandas.crosstab`.

    Parameters
    ----------
    index : Series
        Its values are the rows.
    columns : Series
        Its values are the columns. It has the same rows.

    Returns
    -------
    DataFrame
    """
    if not isinstance(index, Collection) or not isinstance(columns, Collection):
        raise TypeError("crosstab() takes two lazy columns, as in crosstab(df.x, df.y)")
    return unstack(index.groupby([index, columns]).size(), -1, 0)  # type: ignore[attr-defined]
