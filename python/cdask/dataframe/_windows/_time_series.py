"""Methods whose values depend on the rows before and behind, right across the edges of partitions."""
from __future__ import annotations

import functools
import operator
from collections.abc import Callable
from typing import Any

import pandas as pd
from pandas.tseries import offsets

from ... import _abi
from ..._binding._ignored import warn_of_unused
from ..._conversion import _axes, _carried, _logical
from .._calls._arguments import refuse
from .._calls._gaps import checked_totals
from .._calls._same_rows import beside
from .._expression._collections import Collection
from .._expression._index_levels import level_called, with_labels
from .._functions._mapped import divided
from .._functions._rowwise import rowwise
from .._functions._whole_groups import LISTS, Bound, OfColumns, by_column, on_whole_columns
from .._groups._group_columns import at_inferred_steps
from .._operations._bins import offset_of, rule_of
from .._operations._interpolation import interpolate
from .._operations._logical_methods import accumulated, lacks_kernels
from .._operations._ordered import extremes_so_far
from .._operations._reductions import is_of_rows, numbers_of, of_rows, where
from .._support._in_place import in_place
from .._support._typed import type_with_na
from .._types._categories import is_ordered
from ._all_windows import ewm, expanding
from ._resample import resampled
from ._rolling import Rolling

CUMULATIONS = {"cumsum": "sum", "cumprod": "product", "cummax": "maximum", "cummin": "minimum"}
CUMULATION = """Returns the cumulative {what}. Missing values are skipped, and stay missing.

pandas computes that of strings and other objects, with all rows of the column in one task.

Follows :meth:`pandas.DataFrame.{name}`.

Parameters
----------
axis : int or str
    The axis along which to accumulate.
skipna : bool
    Whether to skip missing values. If False, every result from the first missing value on is missing.
**others
    `numeric_only` leaves out other columns. NumPy's `dtype` and `out` must be None.

Returns
-------
Same type as the caller

Raises
------
TypeError
    A column's dtype does not support this operation. The message names the column.
NotImplementedError
    Another parameter has a non-default value.
"""
AXES = (None, 0, "index", "rows")


def number_of_rows(method: str, periods: Any) -> int:
    """How many rows `periods` means.   Errors: TypeError."""
    if isinstance(periods, float) and periods.is_integer():
        return int(periods)
    try:
        return operator.index(periods)
    except TypeError:
        remedy = f": shift(freq={periods!r}) shifts the index by a duration" if method == "shift" else ""
        raise TypeError(f"{method}(): periods is a number of rows, not {periods!r}{remedy}") from None


def filled(rows: Any, moved: Any, periods: int, value: Any) -> Any:
    """What shift() gave, with `value` where nothing came in. Integers stay integers, and keep all digits."""
    if rows.ndim == 2:
        return rows._assigned({name: filled(rows[name], moved[name], periods, value) for name in rows._names()})
    is_outside = rows.isna().shift(periods).isna()
    if rows.dtype.kind not in "iu" or not isinstance(value, int):
        return moved.mask(is_outside, value)
    return rows.astype(type_with_na(rows.dtype)).shift(periods).mask(is_outside, value).astype(rows.dtype)


def unsigned_diff(column: Any, periods: int) -> Any:
    """Differences of uint64 as floats. They are subtracted first, as floats have fewer digits."""
    before = column.shift(periods, fill_value=0)
    return (column - before).astype("float64").where(column >= before, -(before - column).astype("float64"))


def differences(column: Any, periods: int) -> Any:
    """diff() of a dtype that has no kernel. That of bools is their XOR."""
    before = column.shift(periods)
    if isinstance(column.dtype, pd.PeriodDtype):  # whose differences are offsets, and which pandas 2 cannot subtract without rows
        return rowwise(OfColumns(operator.sub, _carried.OBJECTS), beside([column, before]), meta=LISTS).rename(column.name)
    if column.dtype.kind != "b":
        return column - before
    return where((column.fillna(False) ^ before.fillna(False)).astype(column.dtype), column.notna() & before.notna())


def within(rows: Any, made: Any, area: str | None, opposite: Callable[[], Any]) -> Any:
    """What ffill() or bfill() has `made`, only between values or only outside them. The `opposite` fill tells these apart.
    Errors: ValueError."""
    if area not in (None, "inside", "outside"):
        raise ValueError(f"Invalid limit_area: expecting one of ['inside', 'outside'], got {area}.")
    if area is None:
        return made
    return made.where(opposite().notna() if area == "inside" else opposite().isna() | rows.notna())


class Moved:
    """Moves times by an offset that has no fixed length, such as business days."""

    __name__ = "shift_labels"

    def __init__(self, periods: int, freq: Any) -> None:
        self.given = periods, freq

    def __call__(self, labels: pd.Series) -> pd.Series:
        moved = pd.DatetimeIndex(labels).shift(*self.given)
        return pd.Series(moved, labels.index, name=labels.name)


def cumulation(name: str) -> Callable:
    function = getattr(_abi, f"dk_{name}")

    def native(rows: Any, skipna: bool) -> Any:
        if rows.ndim == 1 and name in ("cummin", "cummax") and is_ordered(rows):
            return extremes_so_far(name, rows, skipna)
        if not any(map(lacks_kernels, rows._types())):
            made = rows._like(function(rows._frame))
            made = checked_totals(made, rows, name)
        elif rows.ndim == 1:
            made = accumulated(rows, name)
        else:
            return None
        # From the first missing value on, all are missing.
        return made if skipna else made.where(rows.isna().astype("int64").cumsum() == 0)

    def method(self: Any, axis: Any = 0, skipna: bool = True, **others: Any) -> Any:
        rows = numbers_of(self, others.pop("numeric_only", False))
        refuse(name, others, out=(None,), dtype=(None,))
        if axis in (1, "columns") and self.ndim == 2:
            return of_rows(name, rows, skipna=skipna)
        refuse(name, {"axis": axis}, axis=AXES)
        return by_column(rows, lambda some: native(some, skipna),
                         lambda column: on_whole_columns(Bound(name, skipna=skipna), column))
    method.__name__, method.__qualname__ = name, f"TimeSeries.{name}"
    method.__doc__ = CUMULATION.format(what=CUMULATIONS[name], name=name)
    return method


class TimeSeries(Collection):
    """The methods of DataFrame and Series that look at neighbouring rows."""

    __slots__ = ()
    interpolate = in_place(interpolate)
    expanding = expanding
    ewm = ewm

    cumsum = cumulation("cumsum")
    cumprod = cumulation("cumprod")
    cummax = cumulation("cummax")
    cummin = cumulation("cummin")

    @in_place
    def ffill(self, axis: Any = None, inplace: bool = False, limit: int | None = None, limit_area: str | None = None) -> Any:
        """Fills missing values with the last value before them.

        Follows :meth:`pandas.DataFrame.ffill`.

        Parameters
        ----------
        axis : {0, 1, "index", "columns"}
            0 works down each column, and 1 along each row.
        inplace : bool
            Whether to modify this object instead of returning a new one. Pass it by keyword.
        limit : int, optional
            The maximum number of consecutive missing values to fill.
        limit_area : {"inside", "outside"}, optional
            Fills only the gaps between two values, or only the others.

        Returns
        -------
        Same type as the caller

        Raises
        ------
        ValueError
            `limit` is not greater than 0.
        """
        if is_of_rows(self, axis):
            return of_rows("ffill", self, limit=limit, limit_area=limit_area)
        refuse("ffill", {"axis": axis, "inplace": inplace}, axis=AXES, inplace=(False,))
        return within(self, self._like(_abi.dk_ffill(self._frame, limit_of(limit))), limit_area, self.bfill)

    @in_place
    def bfill(self, axis: Any = None, inplace: bool = False, limit: int | None = None, limit_area: str | None = None) -> Any:
        """Fills missing values with the next value after them.

        Follows :meth:`pandas.DataFrame.bfill`.

        Parameters
        ----------
        axis : {0, 1, "index", "columns"}
            0 works down each column, and 1 along each row.
        inplace : bool
            Whether to modify this object instead of returning a new one. Pass it by keyword.
        limit : int, optional
            The maximum number of consecutive missing values to fill.
        limit_area : {"inside", "outside"}, optional
            Fills only the gaps between two values, or only the others.

        Returns
        -------
        Same type as the caller

        Raises
        ------
        ValueError
            `limit` is not greater than 0.
        """
        if is_of_rows(self, axis):
            return of_rows("bfill", self, limit=limit, limit_area=limit_area)
        refuse("bfill", {"axis": axis, "inplace": inplace}, axis=AXES, inplace=(False,))
        return within(self, self._like(_abi.dk_bfill(self._frame, limit_of(limit))), limit_area, self.ffill)

    def shift(self, periods: int = 1, freq: Any = None, axis: Any = 0, fill_value: Any = None) -> Any:
        """Shifts the values by a number of rows. The vacated rows are missing, so integers become floats.

        Follows :meth:`pandas.DataFrame.shift`.

        Parameters
        ----------
        periods : int
            The number of rows to shift by. A negative number shifts backwards.
        freq : str, DateOffset or Timedelta, optional
            Shifts the index instead of the values, by `periods` times this frequency. Days are calendar days, so the time of day
            stays the same across a daylight saving change.
        axis : {0, 1, "index", "columns"}
            0 works down each column, and 1 along each row.
        fill_value : scalar, optional
            The value for the vacated rows.

        Returns
        -------
        Same type as the caller

        Raises
        ------
        TypeError
            `freq` is given, but the index is not datetime-like.
        ValueError
            `freq` is invalid or is combined with `fill_value`. Also raised at compute time if a shifted timestamp does not exist
            in its time zone.
        """
        if freq is not None and fill_value is not None:
            raise ValueError("Passing a 'freq' together with a 'fill_value' is not allowed.")
        if is_of_rows(self, axis):
            if freq is not None:  # which moves the column labels
                return of_rows("shift", self, periods=periods, freq=freq)
            return of_rows("shift", self, periods=periods, **({} if fill_value is None else {"fill_value": fill_value}))
        if freq is not None:
            return with_later_labels(self, operator.index(periods), freq)
        moved = self._like(_abi.dk_shift(self._frame, number_of_rows("shift", periods)))
        return moved if fill_value is None else filled(self, moved, number_of_rows("shift", periods), fill_value)

    def diff(self, periods: int = 1, axis: Any = 0) -> Any:
        """Returns the difference between each value and the value `periods` rows earlier.

        Follows :meth:`pandas.DataFrame.diff`.

        Parameters
        ----------
        periods : int
            The number of rows to look back. A negative number looks ahead.
        axis : {0, 1, "index", "columns"}
            0 works down each column, and 1 along each row.

        Returns
        -------
        Same type as the caller

        Raises
        ------
        TypeError
            A column does not support subtraction. The message names it.
        """
        if is_of_rows(self, axis):
            return of_rows("diff", self, periods=periods)
        periods = number_of_rows("diff", periods)

        def native(rows: Any) -> Any:
            if any(lacks_kernels(of) or of == "uint64" and rows.ndim == 2 for of in rows._types()):
                return None
            made = rows._like(_abi.dk_diff(rows._frame, periods))
            return unsigned_diff(rows, periods).where(made.notna()) if rows._types() == ["uint64"] else made
        return by_column(self, native, lambda column: differences(column, periods))

    def pct_change(self, periods: int = 1, fill_method: None = None, freq: Any = None, axis: Any = 0) -> Any:
        """Returns the fractional change from the value `periods` rows earlier.

        Follows :meth:`pandas.DataFrame.pct_change`.

        Parameters
        ----------
        periods : int
            The number of rows to look back. A negative number looks ahead.
        fill_method : None
        freq : str, DateOffset or Timedelta, optional
            Looks back by `periods` times this frequency in the index. pandas then gets all rows of a column in one task.
        axis : {0, 1, "index", "columns"}
            0 works down each column, and 1 along each row.

        Returns
        -------
        Same type as the caller

        Raises
        ------
        TypeError
            A column is not numeric. The message names it.
        """
        if is_of_rows(self, axis):
            warn_of_unused("pct_change", {"fill_method": fill_method, "freq": freq}, "only axis=0 takes it")
            return of_rows("pct_change", self, periods=periods)
        refuse("pct_change", {"fill_method": fill_method}, fill_method=(None,))
        periods = number_of_rows("pct_change", periods)

        def native(rows: Any) -> Any:
            is_declined = freq is not None or any(map(_logical.is_decimal, rows._types()))
            return None if is_declined else rows._like(_abi.dk_pct_change(rows._frame, periods))

        def by_pandas(column: Any) -> Any:
            if freq is None:
                return column / column.shift(periods) - 1
            return on_whole_columns(Bound("pct_change", periods, fill_method=None, freq=freq), column)
        return by_column(self, native, by_pandas)

    def resample(self, rule: Any, closed: str | None = None, label: str | None = None, on: str | None = None,
                 level: Any = None, origin: Any = "start_day", offset: Any = None, group_keys: bool = False) -> Any:
        """Groups the rows into time bins.

        The result begins with the first bin that has rows, and ends with the last. pandas may add an empty bin with
        ``closed="right"`` or ``origin="end"``. Days are counted from `origin` and `offset` also in a time zone, where pandas
        counts from midnight.

        Follows :meth:`pandas.DataFrame.resample`.

        Parameters
        ----------
        rule : str, DateOffset or Timedelta
            The bin size, such as "90min", "1D", "B", "W-MON", "ME", "QS" or "2YE". The aliases of older pandas releases work too.
            For other rules, such as "BME", "SMS" and "2B", pandas computes the bins.
        closed, label : {"left", "right"}, optional
            Which edge of a bin is included, and which edge labels it. Default: right for "W", "ME", "QE" and "YE", otherwise
            left.
        on : str, optional
            The timestamp column to use. Default: the index. Neither has to be sorted.
        level : int or str, optional
            The index level to use, by number or name.
        origin : {"start_day", "start", "end", "end_day", "epoch"} or Timestamp
            The timestamp from which bins of a fixed length are counted.
        offset : Timedelta or str, optional
            An offset that is added to `origin`.
        group_keys : bool
            Whether `apply` adds the bin's label to the index, for a function that returns rows.

        Returns
        -------
        Resampler

        Raises
        ------
        ValueError
            The rule or an option is invalid.
        TypeError
            The index or column does not hold timestamps.
        """
        rows: Any = self
        if level is not None:
            times = level_called(rows, level)
            if on is None and _abi.dk_frame_index_nlevels(rows._frame) > 1:
                frame = (rows if rows.ndim == 2 else rows.to_frame("0")).set_index(times, drop=False, sort=False)
                rows = frame if rows.ndim == 2 else frame["0"].rename(rows.name)
        return resampled(rows, rule, closed, label, on, origin, offset, bool(group_keys))

    def rolling(self, window: Any, min_periods: int | None = None, center: bool = False, win_type: str | None = None,
                on: str | None = None, closed: str | None = None, step: int | None = None, method: str = "single") -> Any:
        """Creates rolling windows.

        Follows :meth:`pandas.DataFrame.rolling`.

        Parameters
        ----------
        window : int, str or Timedelta
            The window size: a number of rows that ends with the current row, or a duration. A duration needs sorted timestamps.
        min_periods : int, optional
            The minimum number of values in a window. With fewer, the result is missing. Default: the window size, or 1 if the
            window is a duration.
        center : bool
            Whether to center the window on the current row.
        win_type : str, optional
            A SciPy window type, such as "triang". pandas then computes the weighted `sum`, `mean`, `var` and `std`.
        on : str, optional
            The column with the timestamps. Default: the index.
        closed : {"right", "left", "both", "neither"}, optional
            Which ends of the window are included.
        step : int, optional
            Returns only every `step`-th result. The window must be a number of rows.
        method : "single"

        Returns
        -------
        Rolling

        Raises
        ------
        ValueError
            `window`, `closed` or `step` is invalid.
        NotImplementedError
            `step` is combined with a duration, or `method` is not "single".
        """
        refuse("rolling", {"method": method}, method=("single",))
        return Rolling(self, window, min_periods, center, closed, win_type, on, step)


def later(labels: pd.Series, periods: int) -> pd.Series:
    return labels + periods


def with_later_periods(rows: Any, periods: int, freq: Any) -> Any:
    """shift() of rows that are labelled with periods.   Errors: ValueError, these have another length than `freq`."""
    wanted = rows._index_type if freq == "infer" else pd.PeriodDtype(freq)
    if wanted != rows._index_type:
        raise ValueError(f"Given freq {wanted.freq.freqstr} does not match PeriodIndex freq {rows._index_type.freq.freqstr}")
    made = with_labels(rows, lambda labels: rowwise(later, labels, periods))
    return divided(made, [one + periods for one in rows.divisions]) if rows.known_divisions else made


def with_later_labels(rows: Any, periods: int, freq: Any) -> Any:
    """shift() of labels.   Errors: ValueError, `freq` is none; TypeError, the labels are no times."""
    if isinstance(rows._index_type, pd.PeriodDtype):
        return with_later_periods(rows, periods, freq)
    if isinstance(freq, str) and freq == "infer":
        moved = Bound("pipe", at_inferred_steps, periods)
        return with_labels(rows, lambda times: on_whole_columns(moved, times, dtype=times.dtype, name="shift"))
    offset = offset_of(freq)
    has_zone = getattr(rows._index_type, "tz", None) is not None  # where clocks are changed, and a day has not always 24 hours
    is_fixed = isinstance(offset, offsets.Tick) or isinstance(offset, offsets.Day) and not has_zone
    if offset is not None and not is_fixed and rows.index.dtype.kind == "M":
        made = with_labels(rows, functools.partial(rowwise, Moved(periods, offset)))
        is_own = offset == _axes.property_of(rows._frame, _axes.FREQUENCY)
        return _axes.with_property(made, _axes.FREQUENCY, offset) if is_own else made
    if is_fixed and offset.n <= 0:  # the library knows lengths, which have no sign
        periods, freq = (-periods, -offset) if offset.n else (0, "1ns")
    made = rows._like(_abi.dk_shift_labels(rows._frame, periods, rule_of(freq).encode()))
    return _axes.with_frequency_after(made, rows, lambda index: index.shift(1, offset)) if is_fixed else made


def limit_of(limit: int | None) -> int:
    """pandas' limit as the library's, for which 0 means none.   Errors: ValueError."""
    if limit is None:
        return 0
    if operator.index(limit) < 1:
        raise ValueError("Limit must be greater than 0")
    return operator.index(limit)


def with_method(fillna: Callable) -> Callable:
    """`fillna` with the parameter `method` that pandas 2 had."""
    @functools.wraps(fillna)
    def method(self: TimeSeries, *args: Any, method: str | None = None, **kwargs: Any) -> Any:
        if method is None:
            return fillna(self, *args, **kwargs)
        if method not in ("ffill", "pad", "bfill", "backfill"):
            raise ValueError(f"Invalid fill method. Expecting pad (ffill) or backfill (bfill). Got {method}")
        if args and args[0] is not None or kwargs.pop("value", None) is not None:
            raise ValueError("Cannot specify both 'value' and 'method'.")
        return (self.ffill if method in ("ffill", "pad") else self.bfill)(**kwargs)
    return method
