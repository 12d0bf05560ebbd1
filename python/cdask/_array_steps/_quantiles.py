"""Medians and quantiles. The kernel finds the two nearest values, and the replaced function's formula interpolates."""
from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from typing import Any

import numpy as np

from . import _kernels
from ._kernels import require
from ._reductions import exact_floats, without_errors
from ._tiles import Partials, Tiled

DASK_SORTS_UP_TO = 1000  # values of a slice. For more, its nanquantile is NumPy's
SELECTIONS_MAX = 8  # the kernel goes through a long slice once for each quantile

Formula = Callable[[Any, Any, Any], Any]  # of the lower and the upper values, and the fractional ranks


def midpoint(lower: Any, upper: Any, ranks: Any) -> Any:
    return np.add(lower, np.where(ranks == np.floor(ranks), lower, upper), dtype=None if lower.dtype.kind == "f" else float) / 2


def from_nearer_end(lower: Any, upper: Any, ranks: Any) -> Any:
    fractions, distances = ranks - np.floor(ranks), upper - lower
    return np.where(fractions < 0.5, lower + distances * fractions, upper - distances * (1 - fractions))


def weighted_ends(lower: Any, upper: Any, ranks: Any) -> Any:
    fractions = ranks - np.floor(ranks)
    return np.where(fractions == 0, lower, upper * fractions + lower * (np.ceil(ranks) - ranks))


def interpolated(x: Tiled, axes: Sequence[int], quantiles: Sequence[float], skip_nan: bool, formula: Formula) -> Partials:
    """A result for each quantile, in C order as from NumPy."""
    floats, length = exact_floats(x.dtype), math.prod(x.shape[axis] for axis in axes)
    require(len(quantiles) <= SELECTIONS_MAX or length <= DASK_SORTS_UP_TO)

    def kernel(tile: Any, reduced: list[int]) -> Partials:
        counts, *bounds = _kernels.quantile_bounds(tile.astype(floats, copy=False), reduced, quantiles)
        require(not any(np.isinf(one).any() for one in bounds))
        bounds = [one.astype(x.dtype, copy=False) for one in bounds]
        results = [without_errors(formula, lower, upper, (counts - 1) * q)
                   for q, lower, upper in zip(quantiles, bounds, bounds[len(quantiles):])]
        for result in () if skip_nan else results:
            result[counts < length] = np.nan
        return results

    return [np.ascontiguousarray(one) for one in x.in_tiles().reduce(axes, kernel)]


def warn_of_empty_slices(original: Any, result: Any, *args: Any) -> None:
    if np.isnan(result).any():
        original(np.full(1, np.nan), *args)


def median(original: Any, x: Tiled, *, axis: Any, keepdims: bool = False) -> Any:
    axes = x.axes(axis)
    [result] = interpolated(x, axes, [0.5], original is np.nanmedian, midpoint)
    if original is np.nanmedian:
        warn_of_empty_slices(original, result)
    return result if keepdims else result.squeeze(tuple(axes))[()]


def quantiles_of(x: Tiled, q: Any, axis: Any, keepdims: bool, skip_nan: bool, formula: Formula) -> Any:
    require(type(q) in (np.ndarray, np.float64, float, list))
    q, axes = np.asarray(q), x.axes(axis)
    require(q.dtype == np.float64 and q.ndim <= 1 and q.size and ((q >= 0) & (q <= 1)).all())
    results = [one if keepdims else one.squeeze(tuple(axes))
               for one in interpolated(x, axes, q.ravel().tolist(), skip_nan, formula)]
    return np.stack(results) if q.ndim else results[0][()]


def quantile(original: Any, x: Tiled, q: Any, *, axis: Any, keepdims: bool = False, method: str = "linear",
             interpolation: Any = None, weights: Any = None) -> Any:
    require(method == "linear" and interpolation is None and weights is None)
    skip_nan = original is np.nanquantile
    # For a scalar `q`, some versions interpolate in float32.
    require(x.dtype.kind != "b" and original(np.ones((1, 1), x.dtype), q, axis=0).dtype == np.float64)
    result = quantiles_of(x, q, axis, keepdims, skip_nan, from_nearer_end)
    if not skip_nan:
        require(np.ndim(result) or not np.isnan(result))  # NumPy returns that NaN in the type of the values
        return result
    if np.isnan(result.flat[0]):  # NumPy takes the type of the result from the first slice
        return result.astype(original(np.full((1, 1), np.nan, x.dtype), q, axis=0).dtype, copy=False)
    warn_of_empty_slices(original, result, q)
    return result


def dask_nanquantile(original: Any, x: Tiled, q: Any, *, axis: Any, keepdims: bool = False, method: str = "linear",
                     interpolation: Any = None, weights: Any = None) -> Any:
    require(method == "linear" and interpolation is None and weights is None)
    if x.ndim > 1 and list(axis) == [x.ndim - 1] and x.shape[-1] <= DASK_SORTS_UP_TO:
        return quantiles_of(x, q, axis, keepdims, True, weighted_ends)
    return quantile(np.nanquantile, x, q, axis=axis, keepdims=keepdims)
