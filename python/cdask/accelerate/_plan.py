"""Divides a computation between the engine and Dask. README.md explains the steps."""
from __future__ import annotations

import dataclasses
import uuid
from collections.abc import Callable, Collection, Sequence
from typing import Any

import dask
from dask._expr import _ExprSequence
from dask.dataframe.dask_expr import new_collection
from dask.dataframe.dask_expr._expr import Blockwise
from dask.utils import M, key_split

from .._dask_tasks._dask_api import FinalizeCompute, convert_legacy_graph
from .._on_dask._dask_joint_plan import culled
from . import _rules
from ._cluster_keys import renamed
from ._declined import Declined, reason_of
from ._dtypes import Levels
from ._fusion import fused
from ._gain import Thrifty, check_cluster_sources
from ._guarded import file_source_of
from ._leaves import Handover, Leaves
from ._nodes import Aggregated, from_tasks
from ._obstacles import Lowering, note_obstacles
from ._optimizer import tuned
from ._report import NATIVE, Entry
from ._schedulers import Place
from ._translator import Doubt, Index, Native, Order, Translator, class_of, inputs_first, single
from ._warm_memory import PARTITIONS_MIN, warm_memory
from ._writing import encoded_input, with_parquet_encoder


def has_dasks_partitions(native: Native | None) -> bool:
    return bool(native and native.bounds and native.index is not Index.OTHER and native.order is not Order.OTHER
                and native.levels is not Levels.OTHER and (native.is_single or not native.has_mixed_dtypes))


def partly_needed(roots: Sequence[Any]) -> set[str]:
    """The nodes of which Dask may compute only some partitions, as for head(). Their doubts would read them all."""
    return {node._name for node in inputs_first([one for one in inputs_first(roots) if class_of(one) == "_expr.Partitions"],
                                                lambda node: class_of(node).startswith(("_shuffle.", "_reductions.")))
            if type(node) is not Aggregated}


def as_needed(translator: Translator, node: Any) -> Native:
    """Dask's search for divisions needs no index, which would double the memory of its merged partitions. It reduces a series.
    The same functions of a dataframe, with axis=1, keep the index."""
    native = translator.natives[node._name]
    finds_divisions = all(class_of(one) == "_quantiles.RepartitionQuantiles"
                          or class_of(one) == "_expr.MapPartitions" and (one.func is M.min or one.func is M.max)
                          for one in translator.consumers[node._name])
    is_series = native.has_rows and native.ndim == 1
    return dataclasses.replace(native, index=Index.RENUMBERED) if finds_divisions and is_series else native


class Plan:
    """Errors of Dask's own optimizer pass through, since it may have run the program's functions."""

    def __init__(self, collections: Sequence[Any], place: Place, entry: Entry) -> None:
        self.place, self.entry = place, entry
        self.roots = [self.with_encoder(one.expr) for one in collections]
        nodes = list(inputs_first(self.roots))
        self.may_skip_optimizer = _rules.may_skip_optimizer(nodes)
        self.writes = any(class_of(node).startswith("io.parquet.ToParquet") for node in nodes)
        self.confirmed: set[Doubt] = set()
        self.handover = Handover(place, self.confirmed, entry)
        self.native_roots: list[Native | None] = []
        self.has_failed = False
        try:
            _rules.check_sources(nodes)
            if place.client is not None:
                check_cluster_sources(nodes)
                if entry.verb == "compute" and not place.needs_graph:
                    _rules.wait_for_sizes(nodes)
        except Declined as problem:  # a writer is native all the same
            self.give_up(problem)

    def with_encoder(self, root: Any) -> Any:
        if class_of(root) == "io.parquet.ToParquet":
            try:
                root = with_parquet_encoder(root, self.entry, self.place.client)
                self.entry.native.append("to_parquet")
            except Exception as problem:
                self.entry.reasons.append(f"to_parquet: {reason_of(problem)}")
        return root

    def give_up(self, problem: Exception) -> None:
        self.entry.reasons.append(reason_of(problem))
        self.has_failed = True

    def results(self, by_dask: Callable[..., Any] | None = None) -> Sequence[Any]:
        """For each collection its result, or a collection that gives it. `by_dask` computes as the caller asked. Without it,
        the caller wants futures."""
        if self.has_failed:
            return list(map(new_collection, self.roots))
        if self.may_skip_optimizer and (made := self.whole(self.roots, False, by_dask)):
            return made
        roots = tuned(FinalizeCompute(_ExprSequence(*self.roots))).operands
        if self.writes:
            return self.mixed(roots)
        return self.whole(roots, True, by_dask) or self.mixed(roots, self.translator)

    def partitions(self, is_method: bool) -> Sequence[Any]:
        """For each collection one with the same partitions. A method optimizes its dataframe alone, which merges fewer files."""
        if self.has_failed:
            return list(map(new_collection, self.roots))
        roots = [tuned(self.roots[0])] if is_method else tuned(_ExprSequence(*self.roots)).operands
        return self.mixed(roots)

    def note_persisted(self, collections: Sequence[Any]) -> None:
        for collection, native in zip(collections, self.native_roots, strict=False):
            if native and not native.is_final:
                _rules.note_persisted(collection.expr, native.meta)

    def whole(self, roots: Sequence[Any], is_optimized: bool, by_dask: Callable[..., Any] | None) -> Sequence[Any] | None:
        """None: Dask has to compute a part."""
        def choose(translator: Translator) -> Leaves:
            leaves = [(root, dataclasses.replace(native, bounds=single(native.lazy))) for root in roots
                      if (native := translator.natives.get(root._name)) and native.pays and native.is_exact]
            return leaves if len(leaves) == len(roots) else []

        def hand_over(leaves: Leaves) -> None:
            if by_dask is None:
                from ._futures import future_tasks  # which needs distributed
                self.handover.tasks = future_tasks(leaves, self.handover.discards)
            else:
                self.handover.results(leaves, by_dask if self.place.needs_graph else None)

        if not self.settle(lambda: Translator(roots, self.confirmed, is_optimized), choose, hand_over):
            return None
        self.entry.is_whole, self.entry.native = True, _rules.steps_of(roots)
        self.entry.end_planning(self.place.client)
        if by_dask is not None:
            return [self.handover.values[root._name] for root in roots]
        from ._futures import result_key
        return [self.collection(self.handover.tasks, root, (None, None), [result_key(root)]) for root in roots]

    def mixed(self, roots: Sequence[Any], logical: Translator | None = None, declined: Collection[str] = ()) -> Sequence[Any]:
        """Dask's own tasks, of which the first steps are replaced by native ones. Dask lowers the `declined` aggregations."""
        if logical is None and any(map(_rules.is_aggregation, inputs_first(roots))):
            logical = Translator(roots, self.confirmed, True)
        hidden = roots if self.has_failed or logical is None else _rules.with_hidden_aggregations(roots, logical, declined)
        roots = (lowering := Lowering(roots, hidden)).roots
        partial = partly_needed(roots)
        lacking: set[str] = set()  # the hidden aggregations whose partitions the engine does not give after all

        def choose(translator: Translator) -> Leaves:
            def is_leaf(node: Any) -> bool:
                native = translator.natives.get(node._name)
                return bool(native and has_dasks_partitions(native) and (native.pays or type(node) is Aggregated)
                            and len(native.bounds or ()) == node.npartitions + 1
                            and (node._name not in partial
                                 or not native.doubts and (node.npartitions == 1 or file_source_of(node) is not None)))
            nodes = list(inputs_first(roots, is_leaf))
            lacking.update(node.node._name for node in nodes
                           if type(node) is Aggregated and not is_leaf(node) and node.node._name not in declined)
            return [] if lacking else [(node, as_needed(translator, node)) for node in nodes if is_leaf(node)]

        # Nobody can look at the dtypes of the partitions on a cluster.
        needs_exact_meta = self.place.client is not None and self.entry.verb == "persist"
        leaves = self.settle(lambda: Thrifty(roots, self.confirmed, self.place.client is not None), choose,
                             lambda leaves: self.handover.partitions(leaves, needs_exact_meta))
        if lacking:
            return self.mixed(lowering.logical, None, {*declined, *lacking})
        natives = {node._name: native for node, native in leaves}
        self.native_roots = [natives.get(root._name) for root in roots]
        self.entry.is_whole = all(encoded_input(root)._name in natives for root in roots)
        self.entry.native[:0] = _rules.steps_of([node for node, _ in leaves])
        if self.entry.is_shown and not self.entry.is_whole and not self.has_failed:
            logical = logical or Translator(lowering.logical, self.confirmed, True)
            note_obstacles(self.entry, lowering, logical, self.translator, natives)
        self.entry.charge(NATIVE, self.handover.tasks)
        for root in roots:
            if (rows := encoded_input(root)) is not root:  # a cluster times a fused chain as its last task
                cause = NATIVE if self.place.client is None else self.entry.causes.get(rows._name, NATIVE)
                self.entry.charge(cause, [root.frame._name])
        self.entry.end_planning(self.place.client)
        if not leaves and not any(type(node) is Aggregated for node in inputs_first(roots)):
            return list(map(new_collection, roots))
        is_streamed = not self.handover.names and any(node.npartitions >= PARTITIONS_MIN for node, _ in leaves)
        if is_streamed and self.place.client is None:
            self.entry.timers.enter_context(warm_memory())
        for node, _ in leaves:
            if sum(one.npartitions for one in self.translator.consumers[node._name] if one is not None) > 1:
                self.handover.prepare_for_sharing(node)
        tasks = dict(self.handover.tasks)
        for node in inputs_first(roots, lambda node: node._name in natives):
            tasks.update({} if node._name in natives else node._layer())
        tasks |= convert_legacy_graph(tasks)  # which drops futures
        blockwise = {node._name for node in inputs_first(roots) if isinstance(node, Blockwise)}
        tasks = fused(tasks, {*blockwise, *natives, *self.handover.names.values()},
                      [key for root in roots for key in root.__dask_keys__()])
        tasks, keys = (tasks, {}) if self.place.client is None else renamed(tasks, {*blockwise, *natives})
        return [self.collection(tasks, root, root.divisions, [keys.get(key, key) for key in root.__dask_keys__()])
                for root in roots]

    def settle(self, translate: Callable[[], Translator], choose: Callable[[Translator], Leaves],
               hand_over: Callable[[Leaves], None]) -> Leaves:
        """Translates until the chosen nodes are handed over without a true doubt."""
        while not self.has_failed:
            self.translator = translate()
            if not (leaves := choose(self.translator)):
                break
            try:
                with self.entry.timed(NATIVE):
                    hand_over(leaves)
            except Exception as problem:
                self.give_up(problem)
            else:
                if not (true := self.handover.true_doubts):
                    return leaves
                # The doubts of later nodes rest on a wrong answer.
                self.confirmed.update(doubt for doubt in true if doubt.node == true[0].node)
            self.handover = Handover(self.place, self.confirmed, self.entry)
        return []

    def collection(self, tasks: dict[Any, Any], root: Any, divisions: Any, keys: list[Any]) -> Any:
        """On a cluster its name is repeatable, so that a second persist() finds the results of the first."""
        token = uuid.uuid4().hex if self.place.client is None else dask.base.tokenize(keys, self.place.client.id)
        name = f"{key_split(root._name)}-{token}"
        return new_collection(from_tasks(culled(tasks, keys), root._meta, divisions, keys, name))
