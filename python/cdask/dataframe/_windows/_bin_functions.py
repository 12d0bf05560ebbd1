"""Users' functions of time bins: those that need whole bins, and the values of empty bins."""
from __future__ import annotations

import contextlib
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd

from ..._binding._warnings import advise
from ..._conversion import _carried
from ..._conversion._pandas_schema import as_for_user
from ..._support._pandas_versions import resample_rule
from .._functions._gather import gathered
from .._functions._meta import as_described, first_rows
from .._groups._grouped_rows import Called, without_dasks

SAMPLE_ROWS = 100


class OfAllBins:
    """Calls pandas' apply() of the bins of all rows."""

    __name__ = "apply"
    shows_user = True

    def __init__(self, bins: Any, function: Called) -> None:
        options, own = bins._options, bins._own()
        self.function, self.bins, self.group_keys = function, options["bins"], options["adds_keys"]
        self.on = options["times"].name if options["has_column"] else None
        self.columns = None if options["whole"].ndim == 1 else own.name if own.ndim == 1 else own._names()

    def __call__(self, rows: Any) -> Any:
        rule = resample_rule(self.bins.rule, rows.index if self.on is None else pd.Index(rows[self.on]))
        if self.on is None:  # a selection from the bins would lose group_keys
            rows = rows if self.columns is None else rows[self.columns]
        bins = rows.resample(rule, on=self.on, group_keys=self.group_keys, **self.bins.options)
        return self.function(bins if self.on is None else bins[self.columns])

    def in_two_bins(self, rows: Any) -> Any:
        """Sample rows in each of two neighbouring bins: their own times may be very many bins apart."""
        first = (rows.index if self.on is None else pd.Index(rows[self.on])).dropna()[:1]
        times = first.append(first + pd.tseries.frequencies.to_offset(self.bins.rule)).repeat(len(rows))
        twice = pd.concat([rows, rows])
        if self.on is None:
            return twice.set_axis(times)
        twice[self.on] = times
        return twice


class OfEmptyBin:
    """Like OfNoRows for a function with `meta`, which must get no dummy rows."""

    def __init__(self, example: Any, function: Called) -> None:
        self.rows, self.function = example.iloc[:0].set_axis(pd.DatetimeIndex([])), function

    def __call__(self) -> list[Any]:
        method, (func, *args), options = self.function.calls[0]
        rows, label = self.rows.copy(), pd.Timestamp("2000-01-02")
        if method == "agg":
            values = [func(column, *args, **options) for column in ([rows] if rows.ndim == 1 else dict(rows.items()).values())]
            return [one if not isinstance(one, pd.Series) else one.iloc[0] if len(one) == 1 else one.to_numpy() for one in values]
        object.__setattr__(rows, "name", label)  # apply() names each group by its key
        made = func(rows, *args, **{name: value for name, value in options.items() if name != "include_groups"})
        return made.tolist() if isinstance(made, pd.Series) else [made]


def warn_of_objects(made: Any, meta: Any) -> None:
    """pandas' agg() makes an array of each Series that a function returns."""
    if any(map(_carried.is_any, made._types())) and not any(pd.DataFrame(as_described(meta)).dtypes == "object"):
        advise("resample(): the function returned objects, and meta has none. With meta=, each bin gives one row: leave it out "
               "for a function that returns rows")


def has_rows(result: Any) -> bool:
    return isinstance(result, (pd.DataFrame, pd.Series, np.ndarray)) and result.ndim > 0


def is_aggregate(array: Any, sample: pd.Series) -> bool:
    """Whether pandas' agg() takes an array for one value, which depends on its version and on the column's dtype."""
    try:
        sample.groupby(np.zeros(len(sample))).agg(lambda _: array)
    except ValueError:
        return False
    return True


def needs_whole_bins(function: Callable, sample: Any) -> bool:
    """Whether the function returns rows, or fails for single columns because it selects some."""
    if sample.ndim == 1:
        result = function(sample)
        return has_rows(result) and not (isinstance(result, np.ndarray) and is_aggregate(result, sample))
    try:
        return has_rows(function(sample.iloc[:, 0]))
    except (AttributeError, KeyError):
        function(sample)
        return True


def applied_to_whole_bins(bins: Any, func: Callable, args: tuple, options: dict[str, Any]) -> Any:
    """pandas' result. None: the function is an aggregate, or it fails for both dummy and real rows."""
    options, meta = without_dasks(options)
    if meta is not None:  # which promises that the function gets no other rows than its bins
        return None
    rows, call = bins._options["whole"], OfAllBins(bins, Called(("apply", (func, *args), options)))
    for is_real in (False, True):
        sample = first_rows([rows], SAMPLE_ROWS)[0] if is_real else as_for_user(rows._example(), rows)
        with contextlib.suppress(Exception):
            chosen = sample if call.columns is None else sample[call.columns]
            if not needs_whole_bins(lambda one: func(one, *args, **options), chosen.copy()):
                return None
            meta = call(call.in_two_bins(sample))
            # A bin is named by its label, which value_counts() takes for the name of a level.
            meta.index.names = [None if isinstance(name, (pd.Timestamp, pd.Timedelta)) else name for name in meta.index.names]
            break
    return None if meta is None else gathered("apply", rows).map_partitions(call, meta=meta)
