"""Rows that differ, how often values are there, and the greatest and least rows."""
from __future__ import annotations

import operator
from collections.abc import Sequence
from typing import Any

import numpy as np
import pandas as pd

from .. import _abi, _labels
from ._arguments import label_list, refuse
from ._collections import Collection
from ._nullable import is_nullable
from ._sorting import SHUFFLES

KEEP = {"first": _abi.DK_KEEP_FIRST, "last": _abi.DK_KEEP_LAST, False: _abi.DK_KEEP_NONE}
KEEP_TOP = {"first": _abi.DK_KEEP_FIRST, "last": _abi.DK_KEEP_LAST, "all": _abi.DK_KEEP_ALL}


class Distinct(Collection):
    """The methods of DataFrame and Series that compare all rows with each other."""

    __slots__ = ()

    def drop_duplicates(self, subset: Any = None, split_every: Any = None, split_out: Any = True,
                        shuffle_method: str | None = None, ignore_index: bool = False, keep: Any = "first",
                        inplace: bool = False) -> Any:
        """Drops rows that are equal to others. Missing values are equal to each other.

        Follows :meth:`dask.dataframe.DataFrame.drop_duplicates`.

        Parameters
        ----------
        subset : str or list of str, optional
            The columns that are compared. Default: all. Not for series.
        split_every
            Ignored.
        split_out : bool or int
            How many partitions the result has; True: as many as before.
        shuffle_method
            Ignored.
        ignore_index : bool
            Whether the rows that are left are numbered from 0.
        keep : {"first", "last", False}
            Which of equal rows is kept; False: none of them.
        inplace : bool
            Whether this object changes, instead of a new one being made. It is given by name.

        Returns
        -------
        The same class
            The rows that are left, in their order.

        Raises
        ------
        KeyError
            There is no such column.
        ValueError
            `keep` is something else.
        """
        refuse("drop_duplicates", {"inplace": inplace, "shuffle_method": shuffle_method}, inplace=(False,),
               shuffle_method=SHUFFLES)
        made = _abi.dk_drop_duplicates(self._frame, self._compared(subset), kept(keep, KEEP), bool(ignore_index))
        return spread_out(self._like(made), split_out, self.npartitions)

    def duplicated(self, subset: Any = None, keep: Any = "first") -> Any:
        """Whether each row is equal to another one, and so dropped by :meth:`drop_duplicates`.

        Follows :meth:`pandas.DataFrame.duplicated`.

        Parameters
        ----------
        subset : str or list of str, optional
            The columns that are compared. Default: all. Not for series.
        keep : {"first", "last", False}
            For which of equal rows the result is False; False: for none of them.

        Returns
        -------
        Series of bools
        """
        from ._frames import Series
        rows: Any = self
        if hasattr(rows, "columns"):
            return Series(_abi.dk_duplicated(rows._frame, self._compared(subset), kept(keep, KEEP)))
        if isinstance(subset, (str, bool)) and subset in KEEP:  # pandas' series have no `subset`
            subset, keep = None, subset
        return Series(_abi.dk_duplicated(rows._frame, self._compared(subset), kept(keep, KEEP))).rename(rows.name)

    def _compared(self, subset: Any) -> Any:
        names = _labels.listed(subset)
        if names and not hasattr(self, "columns"):
            raise TypeError("a series got an unexpected keyword argument 'subset': it has no columns to choose from")
        return label_list(checked(self, names))


def top(rows: Any, what: Any, n: int, columns: Any, keep: str) -> Any:
    """The first `n` rows in the order that `what` makes."""
    names = _labels.listed(columns)
    if hasattr(rows, "columns") and not names:
        name = what.__name__.removeprefix("dk_")
        raise TypeError(f"{name}() missing 1 required positional argument: 'columns': {name}(5, 'x') looks at the column x")
    return rows._like(what(rows._frame, max(operator.index(n), 0), label_list(checked(rows, names)), kept(keep, KEEP_TOP)))


def spread_out(rows: Any, split_out: Any, npartitions: int) -> Any:
    """`rows`, which have one partition, in as many as are wanted."""
    count = npartitions if split_out is True else int(split_out or 1)
    return rows if count == 1 else rows.repartition(npartitions=count)


def checked(rows: Any, names: Sequence[Any]) -> Sequence[Any]:
    """Names of columns that are there.   Errors: KeyError."""
    known = set(rows._names())
    names = [_labels.meant(name, known) for name in names]
    missing = [name for name in names if name not in known]
    if missing:
        raise KeyError(pd.Index(missing))
    return names


def kept(keep: Any, known: dict[Any, int]) -> int:
    """The library's number for one of the words.   Errors: ValueError."""
    if keep not in known:
        raise ValueError(f"keep must be {', '.join(map(repr, list(known)[:-1]))} or {list(known)[-1]!r}, not {keep!r}")
    return known[keep]


class DistinctValues(Collection):
    """What Series has beyond that."""

    __slots__ = ()

    def unique(self, split_every: Any = None, split_out: Any = True, shuffle_method: str | None = None) -> Any:
        """The different values, in the order in which they come first. A missing one is among them.

        Follows :meth:`dask.dataframe.Series.unique`.

        Parameters
        ----------
        split_every
            Ignored.
        split_out : bool or int
            How many partitions the result has; True: as many as before.
        shuffle_method
            Ignored.

        Returns
        -------
        The same class
        """
        made = _abi.dk_drop_duplicates(self._frame, label_list(()), _abi.DK_KEEP_FIRST, True)
        return spread_out(self._like(made), split_out, self.npartitions)

    def value_counts(self, sort: bool | None = None, ascending: bool = False, dropna: bool = True, normalize: bool = False,
                     split_every: Any = None, split_out: Any = True, *, bins: Any = None) -> Any:
        """How often each value is there.

        Follows :meth:`dask.dataframe.Series.value_counts`.

        Parameters
        ----------
        sort : bool
            Whether the most frequent value comes first. False: the values are in the order in which they come first.
        ascending : bool
            Whether the rarest value comes first.
        dropna : bool
            Whether missing values are left out.
        normalize : bool
            Whether the result is the part of all values, instead of the number.
        split_every
            Ignored.
        split_out : int, optional
            How many partitions the result has. Default: one.
        bins : int or list of float, optional
            Intervals in which numbers are counted, as of :func:`cut`.

        Returns
        -------
        Series
            Labelled with the values.
        """
        from ._frames import Series
        if bins is not None:
            from ._reshaping import cut
            made = cut(self, bins, include_lowest=True).value_counts(sort, ascending, dropna)  # type: ignore[arg-type]
            made = (made / self.size).rename("proportion") if normalize else made  # type: ignore[attr-defined]
            made._has_bins = True
            return made
        if split_out not in (True, False, None, 1):
            return self.value_counts(sort, ascending, dropna, normalize).repartition(npartitions=split_out)
        rows: Any = self
        is_sorted, has_categories = sort is None or bool(sort), rows.dtype == "category"
        options = _abi.dk_value_counts_options(keep_missing=not dropna, no_sort=not is_sorted or has_categories,
                                               ascending=bool(ascending), normalize=bool(normalize))
        made = Series(_abi.dk_value_counts(self._frame, options))
        if not has_categories:
            return made.astype("Float64" if normalize else "Int64") if is_nullable(rows.dtype) else made
        from ._statistics import with_all_rows
        return with_all_rows(with_unused, made, is_sorted, bool(ascending))

    def mode(self, dropna: bool = True, split_every: Any = None) -> Any:
        """The values that are there most often.

        Follows :meth:`dask.dataframe.Series.mode`.

        Parameters
        ----------
        dropna : bool
            Whether missing values are left out.
        split_every
            Ignored.

        Returns
        -------
        Series
            In ascending order, numbered from 0.
        """
        return self._like(_abi.dk_mode(self._frame, not dropna))

    def nlargest(self, n: int = 5, split_every: Any = None, keep: str = "first") -> Any:
        """The greatest values, the greatest first.

        Follows :meth:`dask.dataframe.Series.nlargest`.

        Parameters
        ----------
        n : int
            How many.
        split_every
            Ignored.
        keep : {"first", "last", "all"}
            Which of equal values are taken if not all fit; "all": more than `n` then.

        Returns
        -------
        Series

        Raises
        ------
        TypeError
            These are no numbers or times.
        """
        return top(self, _abi.dk_nlargest, n, None, keep)

    def nsmallest(self, n: int = 5, split_every: Any = None, keep: str = "first") -> Any:
        """The least values, the least first.

        Follows :meth:`dask.dataframe.Series.nsmallest`.

        Parameters
        ----------
        n : int
            How many.
        split_every
            Ignored.
        keep : {"first", "last", "all"}
            Which of equal values are taken if not all fit; "all": more than `n` then.

        Returns
        -------
        Series

        Raises
        ------
        TypeError
            These are no numbers or times.
        """
        return top(self, _abi.dk_nsmallest, n, None, keep)


def with_unused(counts: pd.Series, sort: bool, ascending: bool) -> pd.Series:
    """Categories that no row has are there 0 times. Those that are equally frequent are in their own order, as in pandas."""
    known = pd.CategoricalIndex(counts.index)
    unused = [one for one in known.categories if one not in known]
    labels = pd.CategoricalIndex([*known, *unused], dtype=known.dtype, name=counts.index.name)
    made = pd.Series([*counts, *[0] * len(unused)], labels, counts.dtype, counts.name)
    made = made.iloc[np.argsort(np.where(labels.codes < 0, len(labels), labels.codes), kind="stable")]
    return made.sort_values(ascending=ascending, kind="stable") if sort else made


class DistinctRows(Collection):
    """What DataFrame has beyond that."""

    __slots__ = ()

    def nlargest(self, n: int = 5, columns: Any = None, split_every: Any = None, keep: str = "first") -> Any:
        """The rows with the greatest values in some columns, the greatest first.

        Follows :meth:`dask.dataframe.DataFrame.nlargest`.

        Parameters
        ----------
        n : int
            How many rows.
        columns : str or list of str
            The columns, the first of which matters most.
        split_every
            Ignored.
        keep : {"first", "last", "all"}
            Which of equal rows are taken if not all fit; "all": more than `n` then.

        Returns
        -------
        DataFrame

        Raises
        ------
        KeyError
            There is no such column.
        TypeError
            A column has no numbers or times.
        """
        return top(self, _abi.dk_nlargest, n, columns, keep)

    def nsmallest(self, n: int = 5, columns: Any = None, split_every: Any = None, keep: str = "first") -> Any:
        """The rows with the least values in some columns, the least first.

        Follows :meth:`dask.dataframe.DataFrame.nsmallest`.

        Parameters
        ----------
        n : int
            How many rows.
        columns : str or list of str
            The columns, the first of which matters most.
        split_every
            Ignored.
        keep : {"first", "last", "all"}
            Which of equal rows are taken if not all fit; "all": more than `n` then.

        Returns
        -------
        DataFrame

        Raises
        ------
        KeyError
            There is no such column.
        TypeError
            A column has no numbers or times.
        """
        return top(self, _abi.dk_nsmallest, n, columns, keep)

    def value_counts(self, subset: Any = None, normalize: bool = False, sort: bool = True, ascending: bool = False,
                     dropna: bool = True) -> Any:
        """How often each combination of values is there.

        Follows :meth:`pandas.DataFrame.value_counts`.

        Parameters
        ----------
        subset : str or list of str, optional
            The columns that count. Default: all.
        normalize : bool
            Whether the result is the part of all rows, instead of the number.
        sort : bool
            Whether the most frequent combination comes first. False: they are in the order in which they come first.
        ascending : bool
            Whether the rarest combination comes first.
        dropna : bool
            Whether rows that miss a value are left out.

        Returns
        -------
        Delayed
            It is computed to a pandas.Series that is labelled with the combinations.
        """
        from ..delayed import delayed
        from ._native import made_of
        rows: Any = self
        if subset is not None:
            rows = rows[checked(rows, [subset] if isinstance(subset, str) else list(subset))]
        if dropna and not any(isinstance(of, pd.CategoricalDtype) for of in rows._types()):  # where these come first counts
            rows = rows.dropna()
        first, *others = (rows[name] for name in rows._names())
        counts = made_of("row_key_with_missing", first, others).value_counts(sort=False).reset_index(drop=True)
        return delayed(counted)(rows.drop_duplicates(split_out=1), counts, normalize, sort, ascending, dropna)


def counted(rows: pd.DataFrame, counts: pd.Series, normalize: bool, sort: bool, ascending: bool, dropna: bool) -> pd.Series:
    """The counts of different rows, which are in the same order. Of categories those without rows count, too: they are 0, in each
    combination with other values."""
    found = pd.Series(counts.to_numpy(), pd.MultiIndex.from_frame(rows))
    if any(isinstance(of, pd.CategoricalDtype) for of in rows.dtypes):
        groups = found.groupby([column.set_axis(found.index) for _, column in rows.items()], sort=False, observed=False,
                               dropna=dropna)
        found = groups.sum()
        found.index = found.index if len(rows.columns) > 1 else pd.MultiIndex.from_arrays([found.index])
    found.name = "proportion" if normalize else "count"
    found = found / found.sum() if normalize else found
    return found.sort_values(ascending=ascending, kind="stable") if sort else found
