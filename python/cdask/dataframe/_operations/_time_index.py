"""An index of times: its periods, time zone and frequency."""
from __future__ import annotations

from typing import Any

import pandas as pd

from ..._conversion import _axes
from .._expression._collections import Collection
from .._expression._index_levels import level_position, levels_of, with_labels
from .._functions._mapped import divided
from ._axes import at_labels


class Timed(Collection):
    """Methods of DataFrame and Series whose labels are times."""

    __slots__ = ()

    def _with_times(self, method: str, args: tuple, axis: Any = 0, level: Any = None) -> Any:
        rows: Any = self
        if axis in (1, "columns") and rows.ndim == 2:
            return rows.set_axis(getattr(rows.columns, method)(*args), axis=1)
        if rows.ndim == 1:
            return rows.to_frame("0")._with_times(method, args, 0, level)["0"].rename(rows.name)
        if level is not None and len(levels := levels_of(rows)) > 1:
            at = level_position(rows, level)
            levels[at] = getattr(levels[at].dt, method)(*args)
            return rows.set_index(levels)
        labels = rows.index.to_series()
        made = rows.set_index(getattr(labels.dt, method)(*args).rename(labels.name), sort=False)
        if method.startswith("tz_"):
            made = _axes.with_frequency_after(made, rows, lambda index: getattr(index, method)(args[0]))
        if method == "to_period" or not rows.known_divisions:  # a period may be in two partitions then
            return made
        bounds = getattr(pd.Series(rows.divisions).dt, method)(*args)
        return divided(made, bounds) if bounds.is_monotonic_increasing else made

    def to_timestamp(self, freq: Any = None, how: str = "start", axis: Any = 0, copy: Any = None) -> Any:
        """Converts a PeriodIndex to the timestamps at which its periods begin or end.

        Follows :meth:`pandas.DataFrame.to_timestamp`.

        Parameters
        ----------
        freq : str, optional
            The frequency of the timestamps.
        how : {"start", "end"}
        axis : {0, 1, "index", "columns"}
        copy
            Ignored.

        Returns
        -------
        Same type as the caller

        Raises
        ------
        AttributeError
            The index is not a PeriodIndex.
        """
        return self._with_times("to_timestamp", (freq, how), axis)

    def to_period(self, freq: Any = None, *, axis: Any = 0, copy: Any = None) -> Any:
        """Converts the timestamps of the index to periods, such as months.

        Follows :meth:`pandas.DataFrame.to_period`.

        Parameters
        ----------
        freq : str
            The length of each period, such as "M", "D" or "h".
        axis : {0, 1, "index", "columns"}
        copy
            Ignored.

        Returns
        -------
        Same type as the caller
        """
        return self._with_times("to_period", (freq,), axis)

    def tz_localize(self, tz: Any, axis: Any = 0, level: Any = None, copy: Any = None, ambiguous: Any = "raise",
                    nonexistent: Any = "raise") -> Any:
        """Localizes the timestamps of the index to a time zone; None removes the zone.

        Follows :meth:`pandas.DataFrame.tz_localize`.

        Parameters
        ----------
        tz : str or None
        axis : {0, 1, "index", "columns"}
        level : int or str, optional
            The level of a MultiIndex.
        copy
            Ignored.
        ambiguous, nonexistent : str
            How to handle times that a daylight saving change repeats or skips, as in pandas.

        Returns
        -------
        Same type as the caller
        """
        return self._with_times("tz_localize", (tz, ambiguous, nonexistent), axis, level)

    def tz_convert(self, tz: Any, axis: Any = 0, level: Any = None, copy: Any = None) -> Any:
        """Converts the timestamps of the index to another time zone.

        Follows :meth:`pandas.DataFrame.tz_convert`.

        Parameters
        ----------
        tz : str or None
        axis : {0, 1, "index", "columns"}
        level : int or str, optional
            The level of a MultiIndex.
        copy
            Ignored.

        Returns
        -------
        Same type as the caller
        """
        return self._with_times("tz_convert", (tz,), axis, level)

    def asfreq(self, freq: Any, method: str | None = None, how: str | None = None, normalize: bool = False,
               fill_value: Any = None) -> Any:
        """Converts the index to a regular frequency, with missing values in the gaps. The range of the index is computed now.

        Follows :meth:`pandas.DataFrame.asfreq`.

        Parameters
        ----------
        freq : str or pandas.DateOffset
            The new frequency, such as "D" or "30min".
        method : {"ffill", "bfill"}, optional
            Fills a new row from the previous or next original row, even if that row is not on the new frequency.
        how : {"end", "start"}, optional
            For an index of periods, which keeps its rows: the part of each period that becomes the new one. Default: the end.
        normalize : bool
            Whether to reset the timestamps to midnight.
        fill_value : scalar, optional
            The value for new rows.

        Returns
        -------
        Same type as the caller
        """
        rows: Any = self
        if isinstance(rows._index_type, pd.PeriodDtype):
            if method is not None:
                raise NotImplementedError("asfreq(): an index of periods gets no new rows, so it takes no method")
            return with_labels(rows, lambda labels: labels.dt.asfreq(freq, how or "end"))
        if rows.ndim == 1:
            return rows.to_frame("0").asfreq(freq, method, how, normalize, fill_value)["0"].rename(rows.name)
        first, last = rows.index.min().compute(), rows.index.max().compute()
        times = pd.date_range(first, last, freq=freq, name=rows.index.name, unit=first.unit)
        made = at_labels(rows, times, fill_value, method)
        if normalize:
            return made.set_index(made.index.to_series().dt.normalize(), sort=False)
        return _axes.with_property(made, _axes.FREQUENCY, times.freq)
