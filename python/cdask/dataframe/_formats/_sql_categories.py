"""to_sql() of categories whose type only a function's results show. Unless the first partition has strings, all partitions are
held until the table can be created."""
from __future__ import annotations

import copy
import dataclasses
from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

import pandas as pd

from ._sql_tasks import Progress, Route, TableWriter


class Waiting(NamedTuple):
    progress: Progress
    examples: list[pd.Index]  # of each categorical column: up to one category


class Prepared(NamedTuple):
    writer: TableWriter  # with the types
    progress: Progress
    types: dict[int, Any]


def common_example(examples: Sequence[pd.Index]) -> pd.Series | None:
    """A value of the type of all partitions. None: the column is TEXT, which holds any."""
    found = [one for one in examples if len(one)]
    kinds = {one.inferred_type for one in found}
    if len(kinds) != 1 or any(one.dtype.name.lower() == "uint64" for one in found):
        return None
    common = found[0].append(found[1:])[:1]
    if common.dtype.kind in "biu":
        return pd.Series(pd.array(common.to_numpy()))  # which can have nulls
    return pd.Series(common) if common.dtype.kind in "fmM" or kinds <= {"date", "decimal", "time", "bytes"} else None


def with_types(rows: pd.DataFrame, types: dict[int, Any], nlevels: int) -> pd.DataFrame:
    """`types` are by position among the first `nlevels` index levels and the columns."""
    rows, levels = rows.copy(deep=False), list(map(rows.index.get_level_values, range(nlevels)))
    for i, of in types.items():
        own = (levels[i] if i < nlevels else rows.iloc[:, i - nlevels]).array
        categories = own.categories.astype(of) if len(own) and len(own.categories) else pd.Index([], dtype=of)
        values = categories.array.take(own.codes, allow_fill=True)
        if i >= nlevels:
            rows.isetitem(i - nlevels, values)
        else:
            levels[i] = pd.Index(values, name=levels[i].name)
            rows.index = pd.MultiIndex.from_arrays(levels) if nlevels > 1 else levels[0]
    return rows


class CategoryWriter:
    """The tasks around those of `writer`. `sql_type` gives the database's type for example values and their dtype."""

    def __init__(self, writer: TableWriter, earlier: Sequence[TableWriter], sql_type: Callable[[Any, Any], Any]) -> None:
        self.writer, self.earlier, self.sql_type = writer, earlier, sql_type
        self.nlevels = writer.target.empty.index.nlevels if writer.target.options["index"] else 0
        self.names = {i: column.name for i, column in enumerate(writer.target.columns_of(writer.target.empty))
                      if isinstance(column.dtype, pd.CategoricalDtype)}

    def examples_of(self, part: Any) -> list[pd.Index]:
        columns = self.writer.target.columns_of(part.to_frame() if part.ndim == 1 else part)
        found = [columns[i].cat.categories for i in self.names]
        return [pd.Index([""]) if one.inferred_type.startswith("mixed") else one[:1].copy(deep=True) for one in found]

    def write_or_hold(self, part: Any, number: int, before: Any) -> Progress | Waiting:
        """`before` is the summary of an earlier partition, or None for the first."""
        if before is None and all(len(one) and common_example([one]) is None for one in self.examples_of(part)):
            before = self.writer.prepare(*self.earlier)
        if isinstance(before, Progress):
            return self.writer.write_partition(part, number, before)
        return Waiting(self.writer.write_partition(part, number, Progress(Route.HELD, False)), self.examples_of(part))

    def summary(self, part: Progress | Waiting) -> Any:
        """It has no rows, so that no task gets those of all partitions."""
        return part.examples if isinstance(part, Waiting) else dataclasses.replace(part, held=None)

    def prepare(self, *summaries: Any) -> Prepared:
        writer, target = copy.copy(self.writer), self.writer.target
        if isinstance(summaries[0], Progress):
            return Prepared(writer, summaries[0], {})
        common = map(common_example, zip(*summaries))
        examples = {i: one for i, one in zip(self.names, common) if one is not None and self.names[i] not in target.typed_by_user}
        types = {i: one.dtype for i, one in examples.items()}
        declared = {self.names[i]: of for i, one in examples.items() if (of := self.sql_type(one, one.dtype)) is not None}
        writer.target = dataclasses.replace(target, empty=with_types(target.empty, types, self.nlevels),
                                            options=target.options | {"dtype": target.options["dtype"] | declared})
        return Prepared(writer, writer.prepare(*self.earlier), types)

    def write_held(self, part: Progress | Waiting, number: int, prepared: Prepared, _before: Any) -> Progress:
        if isinstance(part, Progress):
            return part
        if part.progress.held is None:  # the write has finished
            return part.progress
        rows = with_types(part.progress.rows(), prepared.types, self.nlevels)
        return dataclasses.replace(prepared.writer.write_partition(rows, number, prepared.progress), digest=part.progress.digest)

    def finish(self, prepared: Prepared, *written: Progress) -> None:
        prepared.writer.finish(*written)
