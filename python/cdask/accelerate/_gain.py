"""Leaves steps to Dask where native ones would cost more than they gain.

On a cluster each task costs some milliseconds. The engine needs about ten tasks to convert and aggregate a pandas partition, or
to shuffle or join a partition and hand it back, where Dask needs two to five. Only reading large files makes up for that."""
from __future__ import annotations

import math
from collections.abc import Iterable, Sequence
from typing import Any

from ._declined import need
from ._leaves import SHUFFLES, follows_shuffle
from ._nodes import Aggregated
from ._rules import NO_GAIN, sources_among
from ._rules._text_files import Block
from ._translator import Doubt, Native, Translator, class_of, inputs_first

IN_MEMORY = ("io.io.FromPandas", "io.io.FromPandasDivisions", "datasets.Timeseries")
JOINS = ("_merge.BlockwiseMerge", "_merge.BroadcastJoin")
FILE_NBYTES_MIN = 8 << 20  # for each partition of a shuffle or join on a cluster
TOO_SMALL = "its partitions are too small to pay for more tasks on a cluster"


def check_cluster_sources(nodes: Sequence[Any]) -> None:
    """Rows in memory may only be the lesser part, as in a join with a lookup table.   Errors: Declined."""
    sources = sources_among(nodes)
    if count := sum(one.npartitions for one in sources if class_of(one) in IN_MEMORY):
        need(count <= sum(one.npartitions for one in sources if class_of(one) not in IN_MEMORY),
             "the rows are in memory, and native steps would take more tasks on a cluster")


def file_nbytes(source: Any) -> float:
    """An estimate from its first partition, since each file may cost a request. Other sources have proved to be worth it."""
    if class_of(source) in IN_MEMORY or type(source) is Aggregated:
        return 0
    if class_of(source) == "io.io.FusedIO":
        return file_nbytes(source.operands[0])
    if class_of(source) == "io.io.FromMapProjectable":
        block = Block(*source.iterables[0][0].args[:3])
        return float(block.length or block.file.fs.size(block.file.path)) * int(source.npartitions)
    if class_of(source) == "io.parquet.ReadParquetFSSpec":
        paths = [source._plan["parts"][i]["piece"][0] for i in source._partitions]
        return float(source._dataset_info["fs"].size(paths[0])) * len(set(paths))
    return math.inf


class Thrifty(Translator):
    """For lowered nodes, whose partitions go to Dask's tasks."""

    def __init__(self, roots: Iterable[Any], confirmed: set[Doubt], is_on_cluster: bool) -> None:
        self.is_on_cluster = is_on_cluster
        super().__init__(roots, confirmed, True)

    def translate(self, node: Any) -> Native:
        if class_of(node) in (*SHUFFLES, *JOINS) and all(one._name in self.natives for one in node.dependencies()):
            self.check_gain(node)
        return super().translate(node)

    def check_gain(self, node: Any) -> None:
        sources = sources_among(list(inputs_first([node])))
        if not self.is_on_cluster:
            need(follows_shuffle(node) or not all(class_of(one) in IN_MEMORY for one in sources), NO_GAIN)
        else:
            need(sum(map(file_nbytes, sources)) >= FILE_NBYTES_MIN * node.npartitions, TOO_SMALL)
