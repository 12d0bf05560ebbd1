"""The first stage of Dask's reductions. Each function returns the partial result that Dask's later stages expect."""
from __future__ import annotations

import itertools
import math
from collections.abc import Sequence
from typing import Any

import numpy as np

from . import _kernels
from ._kernels import Unsupported, require
from ._tiles import Partials, Tiled

FLOAT64 = np.dtype(np.float64)
NUMPY_RUN_MIN = 32  # along so many adjacent values, NumPy's extremes and plain sums are at least as fast as the kernels
BINS_MAX = 1 << 12  # each call of the kernel checks the edges


def without_errors(function: Any, *args: Any, **kwargs: Any) -> Any:
    """Leaves the step to NumPy if it has anything to warn of."""
    try:
        with np.errstate(all="raise"):
            return function(*args, **kwargs)
    except FloatingPointError:
        raise Unsupported from None


def has_long_runs(tile: Any) -> bool:
    return bool(tile.shape[-1] >= NUMPY_RUN_MIN and tile.strides[-1] == tile.itemsize)


def merged_sums(x: Tiled, axes: Sequence[int], skip_nan: bool, dtype: Any, nresults: int) -> Partials:
    return x.reduce(axes, lambda tile, reduced: _kernels.sums(tile, reduced, skip_nan, dtype, nresults),
                    lambda a, b: without_errors(np.add, a, b, out=a))


def sums_of(x: Tiled, axes: Sequence[int], skip_nan: bool, dtype: Any, nresults: int) -> Partials:
    """See _kernels.sums()."""
    require(dtype is not None and (dtype := np.dtype(dtype)) in _kernels.TYPES)
    require(x.dtype == dtype if x.dtype.kind == "f" else np.can_cast(x.dtype, dtype))
    if nresults == 1 and not (x.function or skip_nan) and x.dtype == dtype and has_long_runs(x.arrays[0]):
        # Only accuracy is to be gained: NumPy adds pairwise along a run, but one term after the other across runs.
        require(x.order[-1] not in axes and math.prod([x.shape[axis] for axis in axes]) >= NUMPY_RUN_MIN)
    if nresults == 3 or not x.function:  # deviations need the mean of the whole slice
        return x.reduce(axes, lambda tile, reduced: _kernels.sums(tile, reduced, skip_nan, dtype, nresults))
    totals, *counts = merged_sums(x, axes, skip_nan, FLOAT64 if dtype.kind == "f" else dtype, nresults)
    return [without_errors(totals.astype, dtype, copy=False), *counts]


def total(original: Any, x: Tiled, *, axis: Any, keepdims: bool, dtype: Any) -> Any:
    require(keepdims is True and type(axis) is tuple)
    return sums_of(x, x.axes(axis), original is np.nansum, dtype, 1)[0]


def skips_nan(sum: Any, numel: Any) -> bool:
    """What these two arguments of Dask's mean and variance say."""
    if sum is np.sum and numel is None:
        return False
    require(sum is np.nansum and getattr(numel, "__name__", None) == "nannumel")
    return True


def mean(original: Any, x: Tiled, *, axis: Any, keepdims: bool, dtype: Any, sum: Any = np.sum, numel: Any = None) -> Any:
    require(keepdims is True and np.dtype(dtype).kind == "f")
    axes = x.axes(axis)
    if skips_nan(sum, numel):
        totals, counts = sums_of(x, axes, True, dtype, 2)
        return {"n": counts.astype(dtype), "total": totals}
    [totals] = sums_of(x, axes, False, dtype, 1)
    return {"n": np.broadcast_to(np.array(math.prod(x.shape) // totals.size, dtype), totals.shape), "total": totals}


def variance(original: Any, x: Tiled, *, axis: Any, keepdims: bool, dtype: Any, sum: Any = np.sum, numel: Any = None,
             order: int = 2, implicit_complex_dtype: bool = False) -> Any:
    require(keepdims is True and order == 2 and not implicit_complex_dtype and np.geterr()["under"] == "ignore")
    totals, counts, squares = sums_of(x, x.axes(axis), skips_nan(sum, numel), dtype, 3)
    return {"total": totals, "n": counts, "M": squares[..., None]}


def extreme(choose: np.ufunc, original: Any, x: Tiled, *, axis: Any, keepdims: bool) -> Any:
    """`choose` is minimum, maximum, fmin or fmax."""
    require(keepdims is True and x.dtype.kind != "b")
    skip_nan, is_max = choose in (np.fmin, np.fmax), choose in (np.maximum, np.fmax)

    def kernel(tile: Any, reduced: list[int]) -> Partials:
        if has_long_runs(tile):
            return [choose.reduce(tile, tuple(reduced), keepdims=True)]
        return [_kernels.extremes(tile, reduced, skip_nan, is_max)]

    return x.reduce(x.axes(axis), kernel, choose)[0]


def einsum(original: Any, x: Tiled, weights: Any, *, subscripts: str, kernel_dtype: Any, ncontract_inds: int,
           optimize: Any = False) -> Any:
    """A weighted sum. `x` is first summed along the axes that the weights lack."""
    own, _, others = subscripts.partition(",")
    require(type(weights) is np.ndarray and weights.dtype.kind in "biuf" and weights.ndim and kernel_dtype is None)
    require(own.isalpha() and len(set(own)) == len(own) == x.ndim and "->" in others)
    axes, dtype = [axis for axis, letter in enumerate(own) if letter not in others], np.promote_types(x.dtype, weights.dtype)
    require(axes and dtype.kind == "f" and dtype in _kernels.TYPES and np.isfinite(weights).all())
    [totals] = merged_sums(x, axes, False, np.dtype(np.int64) if x.dtype == bool else FLOAT64, 1)
    result = original(totals.astype(FLOAT64, copy=False), weights, subscripts=subscripts, kernel_dtype=None,
                      ncontract_inds=ncontract_inds, optimize=optimize)
    require(np.isfinite(result).all())
    return without_errors(result.astype, dtype, copy=False)


def exact_floats(dtype: Any) -> Any:
    """The narrowest type of the kernels' floats that holds each value."""
    require(dtype in _kernels.TYPES and (dtype.kind == "f" or dtype.kind in "iu" and dtype.itemsize < 8))
    return np.promote_types(dtype, np.float32)


def histogram(original: Any, x: Tiled, bins_and_range: Any) -> Any:
    (bins, limits), floats = bins_and_range, exact_floats(x.dtype)
    if np.ndim(bins) == 0:  # NumPy compares with each limit in that limit's type
        require(type(bins) is int and type(limits) in (tuple, list))
        require((kinds := set(map(type, limits))) <= {int, float} or kinds in ({np.float64}, {x.dtype.type}))
    edges = np.histogram_bin_edges(np.empty(0, x.dtype), bins, limits)
    require(edges.dtype in _kernels.TYPES and 1 < len(edges) <= BINS_MAX + 1 and np.isfinite(edges).all())
    # In bins of a few units in the last place, NumPy's own rounding decides.
    resolution = 16 * float(without_errors(np.spacing, abs(edges).max()))
    without_errors(np.ptp, edges)
    widths = np.diff(edges := edges.astype(FLOAT64))
    require(widths.min() > max(resolution, widths.max() * (1 - 1 / len(edges))))
    counts = np.zeros(len(widths), np.int64)
    for box in itertools.product(*x.cuts()):
        _kernels.add_to_histogram(x.tile(box).astype(floats, copy=False), edges, counts)
    return counts[None]
