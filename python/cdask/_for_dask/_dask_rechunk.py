"""Fits Dask's plan of a rechunk to cdask's schedulers.

Dask saves tasks by going through intermediate chunks of up to 128 MiB, in several stages. Such chunks leave threads idle and may
exceed a worker's memory, and each stage spills an array that exceeds the cluster's. In cdask more tasks cost less.
"""
from __future__ import annotations

import itertools
import math
import sys
from typing import Any

from .. import local
from .._array_steps._versions import has_array_steps
from .._support._clients import newest_default
from ._dask_settings import SCHEDULERS, default_get

CHUNKS_PER_THREAD = 4  # intermediate ones, at least
CHUNKS_IN_MEMORY = 16  # of a thread's share
PIECE_NBYTES = 500_000  # the task of a piece costs as much as copying these
PIECES_MAX = 100_000  # the client makes their tasks alone, however large the cluster is

is_accelerated = False  # set by cdask.accelerate, under which cdask's threads and sync schedulers take the place of Dask's


def is_scheduler_own(dask: Any) -> bool:
    """Whether cdask computes an array that is given no scheduler."""
    chosen = dask.config.get("scheduler", None)
    if chosen is default_get or not is_accelerated:
        return chosen is default_get
    get = SCHEDULERS.get(chosen.lower()) if isinstance(chosen, str) else chosen
    return not chosen or get in (local.get_threads, local.get_sync, dask.threaded.get, dask.local.get_sync)


def plan_rechunk(original: Any, old_chunks: Any, new_chunks: Any, itemsize: int, threshold: Any = None,
                 block_size_limit: Any = None) -> Any:
    """The chunks after each stage. A plan for which the user has set a limit stays Dask's."""
    stages = original(old_chunks, new_chunks, itemsize, threshold, block_size_limit)
    if len(stages) == 1 or threshold or block_size_limit or any(0 in sizes for sizes in (*old_chunks, *new_chunks)):
        return stages  # Dask's planner fails for empty chunks with a smaller limit
    dask, nbytes = sys.modules["dask"], itemsize * math.prod(map(sum, old_chunks))

    def cost(plan: list[Any]) -> int:
        return int(PIECE_NBYTES * count_pieces(old_chunks, plan) + nbytes * len(plan))

    if (client := newest_default()) is None:
        is_own = is_scheduler_own(dask) and has_array_steps()
        return min(stages, [new_chunks], key=cost) if is_own and count_pieces(old_chunks, [new_chunks]) <= PIECES_MAX else stages
    if not (workers := client.scheduler_info(n_workers=-1)["workers"].values()):
        return stages
    nthreads = sum(worker["nthreads"] for worker in workers)
    share = min((worker["memory_limit"] or math.inf) / worker["nthreads"] for worker in workers)
    limit = min(dask.utils.parse_bytes(dask.config.get("array.chunk-size")), nbytes / CHUNKS_PER_THREAD / nthreads,
                share / CHUNKS_IN_MEMORY)
    stages, backwards = (original(*ends, itemsize, None, limit) for ends in ((old_chunks, new_chunks), (new_chunks, old_chunks)))
    before, after = tuple(map(joined, old_chunks, stages[0])), tuple(map(joined, new_chunks, backwards[0]))
    plans = [[new_chunks], [before, new_chunks], [before, after, new_chunks]]  # each exchanges the data once
    plans = [plan for plan in plans if count_pieces(old_chunks, plan) <= PIECES_MAX]
    if not plans or nbytes < share * nthreads / 2:
        plans.append(stages)
    return min(plans, key=cost)


def joined(sizes: tuple[int, ...], wanted: tuple[int, ...]) -> tuple[int, ...]:
    """Whole neighbours along an axis, joined up to the largest wanted size."""
    sums, limit = [sizes[0]], max(wanted)
    for size in sizes[1:]:
        if sums[-1] + size <= limit:
            sums[-1] += size
        else:
            sums.append(size)
    return tuple(sums)


def count_pieces(old_chunks: Any, plan: list[Any]) -> int:
    """At most so many intersections do the chunks before and after its stages have."""
    return sum(math.prod(len(old) if old == new else len(old) + len(new) - 1 for old, new in zip(*stage, strict=True))
               for stage in itertools.pairwise([old_chunks, *plan]))
