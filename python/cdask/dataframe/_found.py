"""Where certain values are: their labels and their places."""
from __future__ import annotations

from typing import Any

import pandas as pd

from ._collections import Collection
from ._mapped import divided
from ._numbered import numbers_of


def place_of(column: Any, value: Any) -> Any:
    """The position of the first row with a value, as a Scalar."""
    return numbers_of(column)[column == value].min()


class Found(Collection):
    """Methods of Series."""

    __slots__ = ()

    @property
    def hasnans(self) -> Any:
        """Whether a value is missing, as a Scalar."""
        rows: Any = self
        return rows.isna().any()

    def reindex(self, index: Any = None, *, method: str | None = None, fill_value: Any = None, tolerance: Any = None) -> Any:
        """Chooses values by their labels, of which some may be new.

        Follows :meth:`pandas.Series.reindex`.

        Parameters
        ----------
        index : list-like
            The labels of the result. The column must have each of its labels once.
        method : {"ffill", "bfill", "nearest"}, optional
            Which neighbour stands for a row that is not there. The labels have to be sorted then.
        fill_value : scalar
            Stands in new rows.
        tolerance : number or length of time, optional
            How far away a neighbour may be.

        Returns
        -------
        Series
        """
        rows: Any = self
        value = float("nan") if fill_value is None else fill_value
        return rows.to_frame("0").reindex(index, method=method, fill_value=value, tolerance=tolerance)["0"].rename(rows.name)


PLACE = """The row position of the {what} value, from 0.

Follows :meth:`pandas.Series.{name}`.

Parameters
----------
axis, skipna
    Ignored: missing values are skipped.

Returns
-------
Scalar
"""


def define_place(name: str, of: str, what: str) -> None:
    """Gives columns a method that finds the place of the value that the method `of` gives."""
    def method(self: Any, axis: Any = None, skipna: bool = True) -> Any:
        return place_of(self, getattr(self, of)())
    method.__name__, method.__qualname__, method.__doc__ = name, f"Found.{name}", PLACE.format(what=what, name=name)
    setattr(Found, name, method)


define_place("argmin", "min", "least")
define_place("argmax", "max", "greatest")


class Timed(Collection):
    """Methods of DataFrame and Series whose labels are times."""

    __slots__ = ()

    def _with_times(self, method: str, args: tuple) -> Any:
        rows: Any = self
        if not hasattr(rows, "columns"):
            return rows.to_frame("0")._with_times(method, args)["0"].rename(rows.name)
        labels = rows.index.to_series()
        made = rows.set_index(getattr(labels.dt, method)(*args).rename(labels.name), sort=False)
        if method == "to_period" or not rows.known_divisions:  # a period may be in two partitions then
            return made
        bounds = getattr(pd.Series(rows.divisions).dt, method)(*args)
        return divided(made, bounds) if bounds.is_monotonic_increasing else made

    def to_timestamp(self, freq: Any = None, how: str = "start", axis: Any = 0, copy: Any = None) -> Any:
        """The times at which the periods of the labels begin or end.

        Follows :meth:`pandas.DataFrame.to_timestamp`.

        Parameters
        ----------
        freq : str, optional
            What the times are multiples of.
        how : {"start", "end"}
        axis, copy
            Ignored.

        Returns
        -------
        The same class

        Raises
        ------
        AttributeError
            The labels are no periods.
        """
        return self._with_times("to_timestamp", (freq, how))

    def to_period(self, freq: Any = None, *, axis: Any = 0, copy: Any = None) -> Any:
        """The periods in which the times of the labels are, such as months.

        Follows :meth:`pandas.DataFrame.to_period`.

        Parameters
        ----------
        freq : str
            How long they are: "M", "D", "h" and so on.
        axis, copy
            Ignored.

        Returns
        -------
        The same class
        """
        return self._with_times("to_period", (freq,))

    def tz_localize(self, tz: Any, axis: Any = 0, level: None = None, copy: Any = None, ambiguous: Any = "raise",
                    nonexistent: Any = "raise") -> Any:
        """Says in which zone the times of the labels are; None: in none.

        Follows :meth:`pandas.DataFrame.tz_localize`.

        Parameters
        ----------
        tz : str or None
        axis, level, copy
            Ignored.
        ambiguous, nonexistent : str
            As of pandas, where clocks are changed.

        Returns
        -------
        The same class
        """
        return self._with_times("tz_localize", (tz, ambiguous, nonexistent))

    def tz_convert(self, tz: Any, axis: Any = 0, level: None = None, copy: Any = None) -> Any:
        """The times of the labels as clocks of another zone show them.

        Follows :meth:`pandas.DataFrame.tz_convert`.

        Parameters
        ----------
        tz : str or None
        axis, level, copy
            Ignored.

        Returns
        -------
        The same class
        """
        return self._with_times("tz_convert", (tz,))

    def asfreq(self, freq: Any, method: str | None = None, how: None = None, normalize: bool = False,
               fill_value: Any = None) -> Any:
        """The rows at regular times. Where there is none, values are missing. The first and the last label are computed now.

        Follows :meth:`pandas.DataFrame.asfreq`.

        Parameters
        ----------
        freq : str or pandas.DateOffset
            The distance of the times, such as "D" or "30min".
        method : {"ffill", "bfill"}, optional
            Which neighbour stands for a missing row, be it at a regular time or not.
        how : None
        normalize : bool
            Whether the times of day are dropped.
        fill_value : scalar, optional
            Stands in the rows that are new.

        Returns
        -------
        The same class
        """
        from ._axes import at_labels
        rows: Any = self
        if not hasattr(rows, "columns"):
            return rows.to_frame("0").asfreq(freq, method, how, normalize, fill_value)["0"].rename(rows.name)
        first, last = rows.index.min().compute(), rows.index.max().compute()
        times = pd.date_range(first, last, freq=freq, name=rows.index.name, unit=first.unit)
        made = at_labels(rows, times, fill_value, method)
        return made.set_index(made.index.to_series().dt.normalize(), sort=False) if normalize else made
