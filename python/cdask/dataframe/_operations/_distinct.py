"""Rows that differ, and how often values are there."""
from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import numpy as np
import pandas as pd

from ... import _abi
from ..._conversion import _axes, _carried, _labels
from ..._conversion._dtypes import is_nullable
from .._calls._arguments import label_list, refuse
from .._expression._collections import Collection
from .._expression._kinds import new_scalar, new_series
from .._functions._gather import with_all_rows
from .._support._in_place import in_place
from .._types._level_categories import with_known_index
from ._object_keys import as_key
from ._reshaping import cut
from ._row_counts import RowCounts, partitioned_counts
from ._sorting import SHUFFLES

KEEP = {"first": _abi.DK_KEEP_FIRST, "last": _abi.DK_KEEP_LAST, False: _abi.DK_KEEP_NONE}


class Distinct(Collection):
    """The methods of DataFrame and Series that compare all rows with each other."""

    __slots__ = ()

    @in_place
    def drop_duplicates(self, subset: Any = None, split_every: Any = None, split_out: Any = True,
                        shuffle_method: str | None = None, ignore_index: bool = False, keep: Any = "first",
                        inplace: bool = False) -> Any:
        """Removes duplicate rows. Missing values count as equal to each other.

        Follows :meth:`dask.dataframe.DataFrame.drop_duplicates`.

        Parameters
        ----------
        subset : str or list of str, optional
            The columns to compare. Default: all. Only for dataframes.
        split_every
            Ignored.
        split_out : bool or int
            The number of output partitions. True keeps the current number.
        shuffle_method
            Ignored.
        ignore_index : bool
            Whether to renumber the remaining rows from 0.
        keep : {"first", "last", False}
            Which duplicate to keep. False drops all of them.
        inplace : bool
            Whether to modify this object instead of returning a new one. Pass it by keyword.

        Returns
        -------
        Same type as the caller
            The remaining rows, in their original order.

        Raises
        ------
        KeyError
            There is no such column.
        ValueError
            `keep` has an invalid value.
        """
        refuse("drop_duplicates", {"inplace": inplace, "shuffle_method": shuffle_method}, inplace=(False,),
               shuffle_method=SHUFFLES)
        rows = self._with_unified(subset)
        if not rows._names():  # pandas keeps all rows then
            return rows.reset_index(drop=True) if ignore_index else rows.copy()
        made = _abi.dk_drop_duplicates(rows._frame, self._compared(subset), kept(keep, KEEP), bool(ignore_index))
        return spread_out(self._like(made), split_out, self.npartitions)

    def duplicated(self, subset: Any = None, keep: Any = "first") -> Any:
        """Marks the duplicate rows, which :meth:`drop_duplicates` would remove.

        Follows :meth:`pandas.DataFrame.duplicated`.

        Parameters
        ----------
        subset : str or list of str, optional
            The columns to compare. Default: all. Only for dataframes.
        keep : {"first", "last", False}
            Which occurrence is not marked as a duplicate. False marks all of them.

        Returns
        -------
        Series of bools
        """
        rows = self._with_unified(subset)
        if rows.ndim == 2:
            return new_series(_abi.dk_duplicated(rows._frame, self._compared(subset), kept(keep, KEEP)))
        if isinstance(subset, (str, bool)) and subset in KEEP:  # pandas' series have no `subset`
            subset, keep = None, subset
        return new_series(_abi.dk_duplicated(rows._frame, self._compared(subset), kept(keep, KEEP))).rename(rows.name)

    def _with_unified(self, subset: Any) -> Any:
        """These rows, where equal Python objects in the compared columns are the same."""
        rows: Any = self
        if rows.ndim == 1:
            return as_key(rows)
        names = _labels.listed(subset, self)
        return rows._assigned({name: as_key(rows[name]) for name, of in zip(rows._names(), rows._types())
                               if _carried.is_pickled(of) and (not names or name in names)})

    def _compared(self: Any, subset: Any) -> Any:
        names = _labels.listed(subset, self)
        if names and self.ndim == 1:
            raise TypeError("a series got an unexpected keyword argument 'subset': it has no columns to choose from")
        return label_list(checked(self, names))

    def nunique_approx(self, split_every: Any = None) -> Any:
        """Counts the distinct rows. The count is exact.

        Follows :meth:`dask.dataframe.DataFrame.nunique_approx`.

        Parameters
        ----------
        split_every
            Ignored.

        Returns
        -------
        Scalar
        """
        rows: Any = self
        different = rows.drop_duplicates()
        return new_scalar(_abi.dk_size(different._frame))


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
        """Returns the distinct values in order of first appearance, including a missing value if there is one.

        Follows :meth:`dask.dataframe.Series.unique`.

        Parameters
        ----------
        split_every
            Ignored.
        split_out : bool or int
            The number of output partitions. True keeps the current number.
        shuffle_method
            Ignored.

        Returns
        -------
        Same type as the caller
        """
        values = as_key(self)
        made = _abi.dk_drop_duplicates(values._frame, label_list(()), _abi.DK_KEEP_FIRST, True)
        return spread_out(self._like(made), split_out, self.npartitions)

    def value_counts(self, sort: bool | None = None, ascending: bool = False, dropna: bool = True, normalize: bool = False,
                     split_every: Any = None, split_out: Any = True, *, bins: Any = None) -> Any:
        """Counts the occurrences of each distinct value.

        Follows :meth:`dask.dataframe.Series.value_counts`.

        Parameters
        ----------
        sort : bool
            Whether to sort by frequency, most frequent first. False keeps the order of first appearance.
        ascending : bool
            Whether to put the least frequent value first.
        dropna : bool
            Whether to exclude missing values.
        normalize : bool
            Whether to return proportions instead of counts.
        split_every
            Ignored.
        split_out : int, optional
            The number of output partitions. Default: 1.
        bins : int or list of float, optional
            Counts numeric values in these bins instead. See :func:`cut`.

        Returns
        -------
        Series
            The counts, indexed by value.
        """
        if bins is not None:
            made = cut(self, bins, include_lowest=True).value_counts(sort, ascending, dropna)  # type: ignore[arg-type]
            made = (made / self.size).rename("proportion") if normalize else made  # type: ignore[attr-defined]
            return _axes.with_property(made, _axes.INDEX_DTYPE, "interval")
        if split_out not in (True, False, None, 1):
            return self.value_counts(sort, ascending, dropna, normalize).repartition(npartitions=split_out)
        rows = as_key(self)
        is_sorted, has_categories = sort is None or bool(sort), rows.dtype == "category"
        options = _abi.dk_value_counts_options(keep_missing=not dropna, no_sort=not is_sorted or has_categories,
                                               ascending=bool(ascending), normalize=bool(normalize))
        made = new_series(_abi.dk_value_counts(rows._frame, options))
        if not has_categories:
            return made.astype("Float64" if normalize else "Int64") if is_nullable(rows.dtype) else made
        return with_known_index(with_all_rows(with_unused, made, is_sorted, bool(ascending)), rows)

    def mode(self, dropna: bool = True, split_every: Any = None) -> Any:
        """Returns the most frequent values.

        Follows :meth:`dask.dataframe.Series.mode`.

        Parameters
        ----------
        dropna : bool
            Whether to exclude missing values.
        split_every
            Ignored.

        Returns
        -------
        Series
            In ascending order, numbered from 0.
        """
        values = as_key(self)
        return self._like(_abi.dk_mode(values._frame, not dropna))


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

    def value_counts(self, subset: Any = None, normalize: bool = False, sort: bool = True, ascending: bool = False,
                     dropna: bool = True, *, split_out: Any = None) -> Any:
        """Counts the occurrences of each distinct combination of values.

        Follows :meth:`pandas.DataFrame.value_counts`.

        Parameters
        ----------
        subset : str or list of str, optional
            The columns whose combinations are counted. Default: all.
        normalize : bool
            Whether to return proportions instead of counts.
        sort : bool
            Whether to sort by frequency, most frequent first. False keeps the order of first appearance.
        ascending : bool
            Whether to put the least frequent combination first.
        dropna : bool
            Whether to exclude rows that contain a missing value.
        split_out : int or True, optional
            The number of output partitions. True keeps the current number. Pass it to persist or write a large result.

        Returns
        -------
        Delayed or Series
            A Series if `split_out` is given. Both compute to a pandas.Series that is indexed by the combinations.
        """
        rows: Any = self
        if subset is not None:
            rows = rows[checked(rows, [subset] if isinstance(subset, str) else list(subset))]
        if split_out is None:
            return RowCounts(rows, normalize, sort, ascending, dropna)
        return spread_out(partitioned_counts(rows, normalize, sort, ascending, dropna), split_out, self.npartitions)
