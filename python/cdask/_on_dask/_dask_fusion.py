"""Task fusion for Dask's scheduler, where each task costs milliseconds: which of the library's tasks run as one task of Dask's.

The tasks of one partition form a *pipeline*, and neighbouring pipelines form a *bundle*. Dask moves a result only as a whole, so
a bundle whose results have different consumers is followed by a *split* for each, which has no tasks and selects results.
Connected pipelines of *small* operators form one bundle, since their tasks take less time than a round trip to the scheduler.
Every dependency leads to a higher stage, and only pipelines of one stage are joined, so no cycle can arise.
"""
from __future__ import annotations

import collections
import dataclasses
import itertools
import math
from collections.abc import Collection, Hashable, Iterator, Mapping, Sequence
from typing import NamedTuple

PASS = "frame.pass"
SLICE = "frame.slice_shards"
COMBINE = "frame.combine"
BROADCASTS = ("frame.hash_build", "frame.key_filter")
PIPELINES_MAX = 16  # in a bundle: more would save little, and leave threads idle at the end of a layer
BRANCHES_MAX = 4  # so many independent tasks may run one after the other to save Dask's tasks
SMALL_NROWS = 250_000  # of an operator in all partitions: one thread takes about as long for them as a few round trips
SMALL_READS_MAX = 2  # files may be remote, and then their number counts
PARTITION_ROOM = 2e9  # a thread with so many bytes can hold one more partition


class Outline(NamedTuple):
    function: str
    layer: str
    index: int  # type: ignore[assignment]
    inputs: Sequence[int]
    is_annotated: bool = False
    has_rows: bool = False  # among its constants
    is_pick: bool = False  # it only takes one table out of the result of a pass, which is its last input
    nrows: float = math.inf  # estimated, of all tasks of its operator
    has_effects: bool = False

    @property
    def can_fuse(self) -> bool:
        """Users' functions keep their keys, by which graphs that are planned apart share them. Recovery looks for commits."""
        return self.function.startswith("frame.") and not self.has_effects and not self.is_annotated


class Cluster(NamedTuple):
    nthreads: int = 0  # of all workers; 0: unknown
    thread_nbytes: float = math.inf  # the least memory limit for a thread

    @property
    def headroom(self) -> float:
        """How many times as much as one task of the library a bundle may hold."""
        return max(1, min(self.thread_nbytes / PARTITION_ROOM, PIPELINES_MAX))


@dataclasses.dataclass(eq=False)
class Bundle:
    tasks: list[int]  # each after those that it needs
    stage: int
    results: list[int] = dataclasses.field(default_factory=list)  # the tasks whose values it returns
    npipelines: int = 1
    is_scan: bool = False  # one of many that need no partition, so any worker is as good as another
    is_small: bool = False


class Fusion:
    """`tasks` are in topological order."""

    def __init__(self, tasks: Mapping[int, Outline], wanted: Collection[int], cluster: Cluster) -> None:
        self.tasks, self.cluster = tasks, cluster
        self.dependents: dict[int, list[int]] = {id: [] for id in tasks}
        self.fan_out: collections.Counter[tuple[int, str]] = collections.Counter()  # of a task into a layer
        self.fan_in: collections.Counter[tuple[Bundle, str]] = collections.Counter()  # of a pipeline from a layer
        self.keyed = set(wanted)  # these need a key of their own
        self.bundle_of: dict[int, Bundle] = {}
        for id, task in tasks.items():
            for one in set(task.inputs):
                self.dependents[one].append(id)
                self.fan_out[one, task.layer] += 1
            if not task.can_fuse:
                self.keyed.update((id, *task.inputs))

    def bundles(self) -> Iterator[Bundle]:
        """Each comes after those whose results it needs. A result is to be taken from the last bundle that has it."""
        self.fuse_pipelines()
        self.fuse_builds()
        self.fuse_into_consumers()
        self.fuse_small_operators()
        for pipeline in self.by_stage():
            inputs = {one for id in pipeline.tasks for one in self.tasks[id].inputs}
            self.fan_in.update((pipeline, self.tasks[one].layer) for one in inputs)
        layers = collections.defaultdict(list)
        for pipeline in self.by_stage():
            layers[pipeline.stage, self.tasks[pipeline.tasks[0]].layer].append(pipeline)
        for layer in layers.values():
            self.fuse_layer(layer)
        for stage, bundles in itertools.groupby(self.by_stage(), lambda bundle: bundle.stage):
            splits: list[Bundle] = []
            for bundle in bundles:
                bundle.results = self.exports(bundle)
                yield bundle
                if len(parts := self.results_by_consumer(bundle)) > 1:
                    splits += (Bundle([], stage, part) for part in parts)
            yield from splits

    def by_stage(self) -> list[Bundle]:
        return sorted(dict.fromkeys(self.bundle_of.values()), key=lambda bundle: bundle.stage)

    def merge(self, bundles: Sequence[Bundle]) -> Bundle:
        merged = Bundle([id for bundle in bundles for id in bundle.tasks], bundles[-1].stage)
        self.bundle_of.update(dict.fromkeys(merged.tasks, merged))
        return merged

    def private_inputs(self, id: int) -> list[int]:
        """Those that no other task of its layer needs. Each slice needs another part of its input."""
        task = self.tasks[id]
        return [one for one in task.inputs if task.function == SLICE or self.fan_out[one, task.layer] == 1]

    def needs(self, pipeline: Bundle) -> tuple[frozenset[Bundle], frozenset[int]]:
        """The bundles that have its private inputs, and its other inputs."""
        private = {one for id in pipeline.tasks for one in self.private_inputs(id)}
        shared = {one for id in pipeline.tasks for one in self.tasks[id].inputs}.difference(private, pipeline.tasks)
        return frozenset(map(self.bundle_of.__getitem__, private)) - {pipeline}, frozenset(shared)

    def consumers(self, id: int) -> frozenset[Bundle]:
        return frozenset(map(self.bundle_of.__getitem__, self.dependents[id])) - {self.bundle_of[id]}

    def exports(self, bundle: Bundle) -> list[int]:
        return [id for id in bundle.tasks if id in self.keyed or self.consumers(id)]

    # ---- along a partition ----

    def fuse_pipelines(self) -> None:
        taken: set[tuple[Bundle, str]] = set()  # a pipeline has one task of a layer, so that the layer stays parallel
        for id, task in self.tasks.items():
            pipeline = self.pipeline_to_extend(id)
            if pipeline is None or (task.function != SLICE and (pipeline, task.layer) in taken):
                pipeline = Bundle([], 1 + max((self.bundle_of[one].stage for one in task.inputs), default=0))
            pipeline.tasks.append(id)
            taken.add((pipeline, task.layer))
            self.bundle_of[id] = pipeline

    def pipeline_to_extend(self, id: int) -> Bundle | None:
        task, private = self.tasks[id], self.private_inputs(id)
        if not task.can_fuse or len({self.bundle_of[one] for one in private}) != 1 or not self.tasks[private[0]].can_fuse:
            return None
        if task.function != SLICE and any(len(self.dependents[one]) > BRANCHES_MAX for one in private):
            return None
        pipeline = self.bundle_of[private[0]]
        others = {self.bundle_of[one] for one in task.inputs} - {pipeline}
        return pipeline if all(other.stage < pipeline.stage for other in others) else None

    def fuse_builds(self) -> None:
        """A hash table and the runtime filter of its keys are made from the same partitions, which then move once."""
        builds = collections.defaultdict(list)
        for pipeline in self.by_stage():
            first = self.tasks[pipeline.tasks[0]]
            if first.function in BROADCASTS and first.can_fuse:
                builds[frozenset(self.bundle_of[one] for one in first.inputs)].append(pipeline)
        for alike in builds.values():
            if 1 < len(alike) <= BRANCHES_MAX:
                self.merge(alike)

    def fuse_into_consumers(self) -> None:
        """A tree's root runs a narrow last level itself, and a build picks its own tables out of results that are small."""
        for id, task in self.tasks.items():
            root = self.bundle_of[id]
            if not task.can_fuse or not task.inputs or any(self.bundle_of[one] is root for one in task.inputs):
                continue
            inputs = list(dict.fromkeys(task.inputs))
            if task.function in BROADCASTS:
                fits = all(self.tasks[one].is_pick and self.is_all_broadcast(self.tasks[one].inputs[-1]) for one in inputs)
            else:
                fits = (1 < len(inputs) <= min(BRANCHES_MAX, self.cluster.headroom)
                        and all(self.tasks[one].function == COMBINE for one in inputs))
            if fits and all(map(self.is_alone, inputs)):
                self.merge([*map(self.bundle_of.__getitem__, inputs), root])

    def is_alone(self, id: int) -> bool:
        return len(self.bundle_of[id].tasks) == len(self.dependents[id]) == 1 and id not in self.keyed

    def is_all_broadcast(self, id: int) -> bool:
        def feeds_build(one: int) -> bool:
            return self.tasks[one].is_pick and all(self.tasks[user].function in BROADCASTS for user in self.dependents[one])
        return all(map(feeds_build, self.dependents[id]))

    # ---- small operators ----

    def fuse_small_operators(self) -> None:
        """Stages are counted anew, without the steps from one small pipeline to another. So a path that leaves the small
        pipelines of a stage does not come back to them."""
        pipelines = self.by_stage()
        small = self.small_pipelines(pipelines)
        if not small:
            return
        regions = {pipeline: [pipeline] for pipeline in small}
        for pipeline in pipelines:
            inputs = dict.fromkeys(self.bundle_of[one] for id in pipeline.tasks for one in self.tasks[id].inputs)
            inputs.pop(pipeline, None)
            pipeline.stage = max((one.stage + (one not in small or pipeline not in small) for one in inputs), default=1)
            for one in inputs:
                if one.stage == pipeline.stage and regions[one] is not regions[pipeline]:
                    shorter, longer = sorted((regions[one], regions[pipeline]), key=len)
                    longer += shorter
                    regions.update(dict.fromkeys(shorter, longer))
        ordered = collections.defaultdict(list)
        for pipeline in filter(small.__contains__, pipelines):
            ordered[regions[pipeline][0]].append(pipeline)
        for region in ordered.values():
            self.merge(region).is_small = True

    def small_pipelines(self, pipelines: Sequence[Bundle]) -> set[Bundle]:
        """An estimate may be wrong. So a layer stays parallel if it could use many threads, or fill a thread's memory."""
        layers = collections.defaultdict(list)
        for pipeline in pipelines:
            layers[self.tasks[pipeline.tasks[0]].layer].append(pipeline)
        most = BRANCHES_MAX * min(self.cluster.thread_nbytes / PARTITION_ROOM, PIPELINES_MAX)
        if not 0 < self.cluster.nthreads <= BRANCHES_MAX:
            most = min(most, BRANCHES_MAX) if self.cluster.nthreads else 0
        return {pipeline for layer in layers.values() if len(layer) <= most for pipeline in layer
                if all(self.is_small(id, len(layer)) for id in pipeline.tasks)}

    def is_small(self, id: int, npipelines: int) -> bool:
        task = self.tasks[id]
        if not task.can_fuse or (id in self.keyed and npipelines > 1):
            return False
        if task.function == PASS and npipelines > SMALL_READS_MAX and not self.private_inputs(id):
            return False
        if task.is_pick:  # it has no operator of its own
            given = self.tasks[task.inputs[-1]].nrows
            return min(given, max((self.tasks[one].nrows for one in self.dependents[id]), default=given)) <= SMALL_NROWS
        return task.nrows <= SMALL_NROWS

    # ---- across partitions ----

    def fuse_layer(self, layer: list[Bundle]) -> None:
        """Only pipelines whose inputs come from the same bundles are joined, so that no more data moves."""
        neighbours = collections.defaultdict(list)
        for pipeline in sorted(layer, key=lambda pipeline: self.tasks[pipeline.tasks[0]].index):
            sources, shared = self.needs(pipeline)
            pipeline.is_scan = len(layer) > 1 and not sources and self.tasks[pipeline.tasks[0]].function == PASS
            if self.keyed.isdisjoint(pipeline.tasks):
                neighbours[sources, shared].append(pipeline)
        if len(layer) <= self.cluster.nthreads or not self.cluster.nthreads:
            return
        for (sources, _), pipelines in neighbours.items():
            weight = 1 if sources else max(map(self.weight, pipelines))
            count = math.ceil(len(pipelines) / self.bundle_size(len(layer), weight))
            for start, stop in itertools.pairwise(len(pipelines) * i // count for i in range(count + 1)):
                bundle = self.merge(pipelines[start:stop])
                bundle.npipelines, bundle.is_scan = stop - start, pipelines[0].is_scan

    def weight(self, pipeline: Bundle) -> float:
        """The part of one task's memory that its results take. A task that needs n results of a layer has room for them all."""
        if any(self.tasks[id].has_rows for id in pipeline.tasks):
            return 1
        return min(1, sum(1 / min(self.fan_in[consumer, self.tasks[id].layer] for consumer in self.consumers(id))
                          for id in self.exports(pipeline)))

    def bundle_size(self, npipelines: int, weight: float) -> int:
        """The largest that fits into memory and gives each thread as many bundles."""
        most = min(PIPELINES_MAX, math.floor(self.cluster.headroom / weight + 1e-9))
        nwaves = math.ceil(npipelines / most / self.cluster.nthreads)
        return math.ceil(npipelines / nwaves / self.cluster.nthreads)

    # ---- splits ----

    def results_by_consumer(self, bundle: Bundle) -> list[list[int]]:
        is_build = any(self.tasks[id].function in BROADCASTS for id in bundle.tasks) and bundle.npipelines == 1
        is_small = bundle.is_small or all(consumer.is_small for id in bundle.results for consumer in self.consumers(id))
        parts: dict[Hashable, list[int]] = collections.defaultdict(list)
        for id in bundle.results:
            if id in self.keyed:
                parts[id].append(id)
            elif is_small or (is_build and self.is_broadcast(id)):  # these are cheap to move, or reach all workers anyway
                parts[BROADCASTS].append(id)
            else:
                parts[self.consumers(id)].append(id)
        return list(parts.values())

    def is_broadcast(self, id: int) -> bool:
        return self.tasks[id].function in BROADCASTS or any(
            self.fan_out[id, self.tasks[one].layer] > 1 for one in self.dependents[id])
