"""Columns of Parquet and Arrow files that the library does not read, such as lists and structs.

pyarrow reads them when they are wanted, for exactly the rows that the library has put into each partition.
"""
from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Any

import numpy as np
import pandas as pd
import pyarrow as pa

from .. import _abi, _carried, _tasks
from ._file_types import type_made
from ._listing import Rows
from ._meta import example
from ._nullable import with_types
from ._typed import type_with_na

# Reads a column in a range of rows, which is not empty. None: the file lacks the column.
ReadColumn = Callable[[Rows, str], pa.ChunkedArray | None]


def united_schema(schemas: Iterable[pa.Schema], asked: Sequence[str] = ()) -> pa.Schema:
    """The columns of the first file, and those in `asked` that only later ones have. `schemas` is consumed only while a
    column is missing or has no type."""
    fields: dict[str, pa.Field] = {}
    notes = None
    for number, schema in enumerate(schemas):
        notes = notes or schema.metadata
        for field in schema:
            if field.name in fields or number == 0 or field.name in asked:
                known = fields.get(field.name, field)
                fields[field.name] = field if pa.types.is_null(known.type) else known
        is_open = any(pa.types.is_null(one.type) for one in fields.values())
        if not is_open and all(name in fields for name in asked):
            break
    return pa.schema(list(fields.values()), notes)


class Reading:
    """Reads a column for the partition whose number it is given."""

    def __init__(self, read: ReadColumn, partitions: list[Rows], name: str, index_type: Any, label: str) -> None:
        self.read, self.partitions, self.name, self.index_type, self.__name__ = read, partitions, name, index_type, label
        self.encodes = False  # its objects itself, with their type

    def __call__(self, part: pd.Series, numbers: pd.Series) -> pd.Series:
        rows, index = self.partitions[int(numbers.iloc[0])], part.index
        if index.dtype.kind == "f" and self.index_type.kind in "iu":  # as pandas has integers of which some are missing
            index = index.astype(type_with_na(self.index_type))
        column = self.read(rows, self.name) if rows.nrows else None
        if column is None:
            return pd.Series([None] * len(part), index, dtype=object, name=self.name)
        if len(column) != len(part):
            raise ValueError(f"{rows.path}: the file has changed since it was opened")
        made = column.to_pandas(integer_object_nulls=True).set_axis(index).rename(self.name)
        return _carried.with_arrow_type(_carried.encoded(made, _carried.OBJECTS), column.type) if self.encodes else made


def with_foreign(frame: Any, partitions: list[Rows], fields: list[pa.Field], read: ReadColumn, label: str) -> Any:
    """`frame`, whose partitions have these rows, with `fields` as pandas has them. `label` names the tasks."""
    from ._io import from_pandas
    plain = [name for name in frame._names() if name not in {field.name for field in fields}]
    labels = frame[plain[0]] if plain else frame.index.to_series()
    numbers = from_pandas(pd.Series(np.arange(len(partitions))), npartitions=len(partitions))
    columns, index = {}, frame._example().index[:1]
    for field in fields:
        of = type_made(field.type)
        like = pd.Series([["a"]] if _carried.is_objects(of) else example(of), name=field.name)
        like = like.set_axis(index.repeat(len(like)))
        reading = Reading(read, partitions, field.name, index.dtype, label)
        call = _tasks.Call(reading, (_tasks.Slot(0), _tasks.Slot(1)), {}, True)
        reading.encodes = _carried.has_map(field.type)
        like, types = (like.astype("str"), {}) if reading.encodes else (like, {None: of})
        made = labels._mapped(call, _tasks.register(reading), like, _abi.dk_map_rows, [numbers], types)
        columns[field.name] = with_types(made, {None: of}) if reading.encodes else made
    return frame._assigned(columns)
