"""Hands the topmost native nodes to Dask, in such a way that no error of the engine's reaches the program."""
from __future__ import annotations

import contextlib
import dataclasses
import itertools
import time
from collections.abc import Callable, Iterator, Set
from typing import Any

import dask
import numpy as np
import pandas as pd

from .._computing._collections import compute, persist
from .._dask_tasks._dask_api import Alias, DataNode
from .._on_dask._dask_protocol import planned_together
from .._on_dask._dask_recovery import register_by_dask_client
from .._support._pandas_versions import IS_PANDAS_2
from ..dataframe._operations.interchange._dask_collections import blocks_of
from ._declined import reason_of
from ._discards import Discards
from ._dtypes import finished
from ._guarded import file_source_of, guarded
from ._nodes import Aggregated
from ._report import Entry
from ._schedulers import Place
from ._translator import Doubt, Native, class_of, inputs_first

Leaves = list[tuple[Any, Native]]
# Hashing more would slow the programs that never align, and takes so long that Dask's own tasks meet in it too.
PREPARED_LABELS_MAX = 100_000
SHUFFLES = ("_shuffle.TaskShuffle", "_shuffle.DiskShuffle", "_shuffle.P2PShuffle", "_merge.HashJoinP2P")


def follows_shuffle(node: Any) -> bool:
    return any(class_of(one) in SHUFFLES or type(one) is Aggregated and one.npartitions > 1 for one in inputs_first([node]))


def keeps_dtypes(group: Leaves, doubts: dict[Doubt, Any]) -> bool:
    """Whether the leaves of one reader have their `meta` even if these doubts are true. Dask casts CSV to its sample."""
    source = file_source_of(group[0][0])
    return class_of(source) == "io.io.FromMapProjectable" and all(key.node == source._name for key in doubts)


def dry_run(lazy: Any) -> Any:
    """Computes every value, and keeps none."""
    return lazy.memory_usage(deep=True)


class Handover:
    """One attempt. It runs only pure functions of the program's and writes nothing, so Dask can take over if it fails."""

    def __init__(self, place: Place, confirmed: Set[Doubt], entry: Entry) -> None:
        self.place, self.confirmed = place, confirmed
        self.discards = Discards(entry, place.client, confirmed)
        self.true_doubts: list[Doubt] = []  # if there are any, the rest is void
        self.values: dict[str, Any] = {}  # of the leaves that have been computed at once
        self.tasks: dict[Any, Any] = {}  # which give the leaves' partitions under the keys of Dask's own
        self.names: dict[str, str] = {}  # of the tasks that convert each leaf's native partitions

    def doubts_of(self, leaves: Leaves) -> dict[Doubt, Any]:
        return {key: mask for _, native in leaves for key, mask in native.doubts.items() if key not in self.confirmed}

    def compute(self, *lazies: Any) -> Any:
        return compute(*lazies, **self.place.options)

    @contextlib.contextmanager
    def reported(self, leaves: Leaves) -> Iterator[None]:
        """Tells the report if the work of the block is void."""
        start = time.perf_counter()
        try:
            yield
        except Exception as problem:
            self.discards.note(reason_of(problem), time.perf_counter() - start)
            raise
        if self.true_doubts:
            self.discards.note_doubt([node for node, _ in leaves], self.true_doubts[0], time.perf_counter() - start)

    def results(self, leaves: Leaves, by_dask: Callable[..., Any] | None) -> None:
        """Computes whole results, in the same pass as their doubts. `by_dask` runs them on Dask's scheduler."""
        doubts = self.doubts_of(leaves)
        with self.reported(leaves):
            found = (by_dask or self.compute)(*(mask.any() for mask in doubts.values()), *(one.lazy for _, one in leaves))
            self.take(doubts, leaves, found)

    def partitions(self, leaves: Leaves, needs_exact_meta: bool) -> None:
        """A leaf that cannot be guarded is computed now."""
        if self.place.client is not None:
            register_by_dask_client(self.place.client)
        with self.reported(leaves):
            self.compute_ahead(*self.guard(leaves, needs_exact_meta))

    def compute_ahead(self, others: Leaves, doubts: dict[Doubt, Any]) -> None:
        """Rows are kept if their leaf holds them all anyway or is one column of numbers, and spill."""
        wanted: Leaves = []
        kept: Leaves = []
        streamed: Leaves = []
        for leaf in others:
            node, native = leaf
            is_wanted = native.is_single and (self.place.client is None or not native.has_rows)
            is_narrow = native.has_rows and native.ndim == 1 and native.kinds <= set("biufMm")
            (wanted if is_wanted else kept if native.is_single or is_narrow or follows_shuffle(node) else streamed).append(leaf)
        asked = [*(mask.any() for mask in doubts.values()), *(one.lazy for _, one in wanted),
                 *(dry_run(one.lazy) for _, one in streamed)]
        if kept:
            asked, lazies = persist(asked, [one.lazy for _, one in kept], **self.place.options)
            kept = [(node, dataclasses.replace(one, lazy=lazy)) for (node, one), lazy in zip(kept, lazies, strict=True)]
            asked += [lazy.shape[0] for lazy in lazies]  # a cluster reports errors only to those who wait
        self.take(doubts, wanted, self.compute(*asked))
        if self.true_doubts:
            return
        self.add_native_tasks(kept + streamed)
        for key in ((node._name, i) for node, native in others for i in range(len(native.bounds or ()) - 1)):
            name = self.names.get(key[0])
            self.tasks[key] = Alias(key, (name, key[1])) if name else DataNode(key, self.values[key[0]])

    def guard(self, leaves: Leaves, needs_exact_meta: bool) -> tuple[Leaves, dict[Doubt, Any]]:
        """Returns the leaves that cannot be guarded, and the doubts to be answered now."""
        groups: dict[str | None, Leaves] = {}
        for leaf in leaves:
            groups.setdefault(getattr(file_source_of(leaf[0]), "_name", None), []).append(leaf)
        others, doubts, checked = groups.pop(None, []), self.doubts_of(leaves), dict[Doubt, Any]()
        for group in groups.values():
            own = self.doubts_of(group)
            if made := guarded(group, {} if needs_exact_meta and not keeps_dtypes(group, own) else own, self.discards):
                self.tasks |= made.tasks
                checked |= made.doubts
            else:
                others += group
        for key in checked.keys() - self.doubts_of(others).keys():
            if key.node in groups:  # Dask has sampled the file
                del doubts[key]
            else:  # if it is true there, it probably is everywhere, and another translation saves the steps before it
                doubts[key] = doubts[key].partitions[0]
        return others, doubts

    def take(self, doubts: dict[Doubt, Any], wanted: Leaves, found: Any) -> None:
        self.true_doubts = list(itertools.compress(doubts, map(np.any, found[:len(doubts)])))
        if not self.true_doubts:
            self.values = {node._name: finished(value, *native.shape)
                           for (node, native), value in zip(wanted, found[len(doubts):], strict=False)}

    def prepare_for_sharing(self, node: Any) -> None:
        """While one thread builds the hash table of an index, pandas 2 tells the others that its labels repeat (its issue 21150).
        The tasks that use a finished value all start at once, so the table is built before them."""
        index = getattr(self.values.get(node._name), "index", None)
        if IS_PANDAS_2 and isinstance(index, pd.Index) and len(index) <= PREPARED_LABELS_MAX:
            with contextlib.suppress(TypeError):  # labels that cannot be hashed
                _ = index.is_unique

    def add_native_tasks(self, leaves: Leaves) -> None:
        with planned_together([native.lazy for _, native in leaves]):
            for node, native in leaves:
                graph, self.names[node._name] = blocks_of(native.lazy, finished, *native.shape, bounds=native.bounds)
                self.tasks.update(dask.utils.ensure_dict(graph))
