"""Columns that become rows, and values that become columns."""
from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

import numpy as np
import pandas as pd

from .. import _carried, _labels
from ._collections import Collection
from ._typed import with_columns

if TYPE_CHECKING:
    from ._frames import DataFrame, Series


def melt(frame: DataFrame, id_vars: Any = None, value_vars: Any = None, var_name: str | None = None,
         value_name: str = "value", col_level: None = None) -> DataFrame:
    """Puts columns under each other: a row for each of their values.

    Follows :func:`dask.dataframe.melt`.

    Parameters
    ----------
    frame : DataFrame
    id_vars : str or list of str, optional
        Columns that are repeated beside the values.
    value_vars : str or list of str, optional
        Columns that are put under each other. Default: all others.
    var_name : str, optional
        What the column is called that says from which column a value is. Default: "variable".
    value_name : str
        What the column of the values is called.
    col_level : None

    Returns
    -------
    DataFrame
        Column after column, and numbered from 0.

    Raises
    ------
    KeyError
        There is no such column.
    """
    known = set(frame._names())
    kept, names = ([_labels.meant(name, known) for name in _labels.listed(given)] for given in (id_vars, value_vars))
    names = [name for name in frame._names() if name not in kept] if value_vars is None else names
    from ._melt import melted
    return melted(frame, kept, names, var_name, value_name)


def values_of(column: Any) -> pd.Index:
    """The different values of a column, in order, which are computed now. Of categories these are all that there are."""
    found = column.unique().compute()
    if isinstance(found.dtype, pd.CategoricalDtype):
        return found.cat.categories
    return pd.Index(found.dropna().sort_values())


def without_values(example: Any, values: dict[Any, pd.Index]) -> Any:
    """Made-up rows that have none of the values, so that those of others are not missed."""
    nothing = {name: pd.Series(pd.Categorical([None] * len(example), found), example.index) for name, found in values.items()}
    return nothing[None].rename(example.name) if None in nothing else with_columns(example, nothing)


def indicated(part: Any, values: dict[str | None, pd.Index], options: dict[str, Any]) -> pd.DataFrame:
    if isinstance(part, pd.Series):
        return pd.get_dummies(part.astype(pd.CategoricalDtype(values[None])), **options)
    typed = part.astype({name: pd.CategoricalDtype(found) for name, found in values.items()})
    return pd.get_dummies(typed, columns=list(values), **options)


def get_dummies(data: Any, prefix: Any = None, prefix_sep: str = "_", dummy_na: bool = False,
                columns: Any = None, sparse: bool = False, drop_first: bool = False, dtype: Any = bool,
                **kwargs: Any) -> DataFrame:
    """A column for each value of a column, that says which rows have it. The different values are computed now.

    Follows :func:`dask.dataframe.get_dummies`.

    Parameters
    ----------
    data : DataFrame or Series
    prefix : str, list of str or dict, optional
        What the names of the new columns begin with. Default: the name of the column.
    prefix_sep : str
        The separator after the prefix.
    dummy_na : bool
        Whether missing values get a column, too.
    columns : list of str, optional
        The columns that are replaced. Default: all strings and categories.
    sparse : False
    drop_first : bool
        Whether the first value gets no column.
    dtype : dtype
        The type of the new columns.
    **kwargs
        None are known.

    Returns
    -------
    DataFrame
    """
    options = {"prefix": prefix, "prefix_sep": prefix_sep, "dummy_na": dummy_na, "drop_first": drop_first, "dtype": dtype}
    if isinstance(data, (pd.DataFrame, pd.Series)):
        return pd.get_dummies(data, columns=columns, sparse=sparse, **options)
    if sparse or kwargs:
        raise NotImplementedError("get_dummies(): sparse columns are not supported")
    from ._rowwise import rowwise
    if not hasattr(data, "columns"):
        found: dict[Any, pd.Index] = {None: values_of(data)}
        made = rowwise(indicated, data, found, options, meta=indicated(without_values(data._example(), found), found, options))
        if data.dtype == "category" and not prefix:
            made._axis_type = pd.CategoricalDtype(found[None], data.cat.ordered)
        return made
    chosen = columns
    if chosen is None:
        chosen = [name for name, of in zip(data._names(), data._types()) if not hasattr(of, "itemsize") or of.kind == "O"]
    if not chosen:
        return data
    found = {name: values_of(data[name]) for name in chosen}
    return rowwise(indicated, data, found, options, meta=indicated(without_values(data._example(), found), found, options))


def cut(x: Series, bins: int | Sequence[float], right: bool = True, labels: Any = None, precision: int = 3,
        include_lowest: bool = False) -> Series:
    """In which interval each number lies.

    Follows :func:`pandas.cut`.

    Parameters
    ----------
    x : Series
    bins : int or list of float
        The bounds; or how many intervals of equal width, for which the least and the greatest value are computed now.
    right : bool
        Whether the right bound belongs to an interval, or else the left one.
    labels : list of str or False, optional
        What the intervals are called; False: they are numbered. Default: the categories are intervals.
    precision : int
        How many digits of the bounds are shown.
    include_lowest : bool
        Whether the least bound belongs to the first interval.

    Returns
    -------
    Series
        Of categories, or of numbers.
    """
    if np.ndim(bins) == 0:
        ends = pd.Series([x.min().compute(), x.max().compute()])
        _, bins = pd.cut(ends, bins, right=right, retbins=True, include_lowest=include_lowest)
    from ._rowwise import rowwise
    meta = pd.Series(dtype="int64", name=x.name) if labels is False else None
    return rowwise(place_in_bins, x, list(bins), right=right, labels=labels, precision=precision,  # type: ignore[arg-type]
                   include_lowest=include_lowest, meta=meta)


def qcut(x: Series, q: int | Sequence[float], labels: Any = None, retbins: bool = False, precision: int = 3,
         duplicates: str = "raise") -> Any:
    """In which part of the sorted values each one lies. The bounds are computed now.

    Follows :func:`pandas.qcut`.

    Parameters
    ----------
    x : Series
    q : int or list of float
        How many parts of equal size there are; or their ends, from 0 to 1.
    labels : list of str or False, optional
        What the parts are called; False: they are numbered. Default: the categories are intervals.
    retbins : bool
        Whether the bounds are returned, too.
    precision : int
        How many digits of the bounds are shown.
    duplicates : {"raise", "drop"}
        What happens if two bounds are equal.

    Returns
    -------
    Series, or (Series, numpy.ndarray)

    Raises
    ------
    ValueError
        Two bounds are equal.
    """
    ends = np.linspace(0, 1, q + 1) if isinstance(q, (int, np.integer)) else np.asarray(q)
    bounds = x.quantile(ends.tolist()).compute().to_numpy()
    pd.cut(pd.Series(bounds), bounds, labels=labels, include_lowest=True, duplicates=duplicates)  # says what is wrong
    bounds = np.unique(bounds)
    made = cut(x, bounds.tolist(), labels=labels, precision=precision, include_lowest=True)
    return (made, bounds) if retbins else made


def place_in_bins(column: pd.Series, bins: list[float], labels: Any, **options: Any) -> pd.Series:
    made = pd.cut(column, bins, labels=labels, **options)
    return made.astype("Int64") if labels is False else made


class Reshaping(Collection):
    """The same as methods of DataFrame."""

    __slots__ = ()

    def melt(self, id_vars: Any = None, value_vars: Any = None, var_name: str | None = None, value_name: str = "value",
             col_level: None = None) -> Any:
        """Puts columns under each other: see :func:`melt`.

        Parameters
        ----------
        id_vars, value_vars, var_name, value_name, col_level
            As of :func:`melt`.

        Returns
        -------
        DataFrame
        """
        return melt(self, id_vars, value_vars, var_name, value_name, col_level)  # type: ignore[arg-type]

    def pivot_table(self, index: Any = None, columns: Any = None, values: Any = None, aggfunc: Any = "mean",
                    fill_value: Any = None, *, observed: bool = True, **options: Any) -> Any:
        """Values as columns: see :func:`pivot_table`.

        Parameters
        ----------
        index, columns, values, aggfunc, fill_value, observed, **options
            As of :func:`pivot_table`.

        Returns
        -------
        DataFrame
        """
        from ._pivot import pivot_table
        return pivot_table(self, index, columns, values, aggfunc, fill_value, observed=observed, **options)  # type: ignore[arg-type]

    def pivot(self, *, columns: Any, index: Any, values: Any) -> Any:
        """The values of one column by those of two others: see :func:`pivot`.

        Parameters
        ----------
        columns, index, values
            As of :func:`pivot`.

        Returns
        -------
        DataFrame
        """
        from ._pivot import pivot
        return pivot(self, columns=columns, index=index, values=values)  # type: ignore[arg-type]

    def explode(self, column: Any, ignore_index: bool = False) -> Any:
        """A row for each member of the lists in a column. Other values stay as they are.

        Follows :meth:`pandas.DataFrame.explode`.

        Parameters
        ----------
        column : str or list of str
        ignore_index : bool
            Whether the rows are numbered from 0.

        Returns
        -------
        DataFrame

        Raises
        ------
        KeyError
            There is no such column.
        """
        rows: Any = self
        if ignore_index:
            return rows.explode(column).reset_index(drop=True)
        names = _labels.listed(column)
        if not any(_carried.is_objects(rows[name].dtype) for name in names):
            return self
        from ._by_pandas import Method
        from ._nested_columns import exploded_rows, is_exploded_natively
        from ._rowwise import rowwise
        if len(set(names)) == len(names) and all(is_exploded_natively(rows[name]) for name in names):
            return exploded_rows(rows, names)
        example = rows._example().explode(names)
        meta = example.assign(**{name: example[name].infer_objects() for name in names})
        return rowwise(Method(None, "explode"), rows, names, meta=meta)

