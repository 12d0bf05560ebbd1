"""Columns of Parquet files that the library does not read: lists, structs, maps, decimals and bytes.

pyarrow reads them, when somebody wants them, for the rows of each partition, which has whole groups of rows of a file then.
"""
from __future__ import annotations

import glob
import os
import re
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import pyarrow as pa

from .. import _abi, _carried, _tasks
from ._file_types import type_made, with_intervals
from ._meta import example

Place = tuple[str, list[int]]  # a file, and the numbers of groups of rows


def in_order(path: str) -> tuple[list[tuple[int, int]], bytes]:
    """What sorts names as the library does: by their bytes, and numbers in them by their value."""
    name = os.fsencode(path)
    return [(ord("0"), int(part)) if part.isdigit() else (part[0], 0) for part in re.findall(rb"[0-9]+|[^0-9]", name)], name


def files_in(folder: str) -> list[str]:
    """The files in a folder and those in it that are not hidden."""
    found: list[str] = []
    for here, folders, names in os.walk(folder.rstrip("/") or "/", followlinks=True):
        folders[:] = [name for name in folders if not name.startswith(("_", "."))]
        found += [os.path.join(here, name) for name in names if not name.startswith(("_", "."))]
    return found


def parquet_of_pyarrow() -> Any:
    """Its module for these files, which takes a while to import."""
    import pyarrow.parquet
    return pyarrow.parquet


def files_of(path: Any, endings: tuple[str, ...] = (".parq", ".parquet", ".pq")) -> list[str]:
    """The files that somebody names, in the library's order; none, if these are no plain ones of this machine."""
    found: list[str] = []
    for named in [path] if isinstance(path, (str, os.PathLike)) else path:
        one = os.fspath(named)
        for place in glob.glob(one) if any(sign in one for sign in "*?[") else [one]:
            inside = files_in(place) if os.path.isdir(place) else [place]
            if os.path.isdir(place) and not all(name.endswith(endings) for name in inside):
                return []
            found += inside
    return [os.path.abspath(one) for one in sorted(found, key=in_order)]


def names_in(file: str) -> list[str]:
    """The columns that a file has itself; none, if it is damaged, which the library says if it has to read it."""
    try:
        return parquet_of_pyarrow().read_schema(file).names
    except (OSError, pa.ArrowException):
        return []


FILES_ASKED = 100


def schema_of(path: Any) -> pa.Schema:
    """The columns as Arrow has them, by the first file, and where that has no value by those behind it; none, if nobody knows."""
    found: dict[str, pa.Field] = {}
    notes = None
    try:
        for file in files_of(path)[:FILES_ASKED]:
            schema = parquet_of_pyarrow().read_schema(file)
            notes = notes or schema.metadata
            found = {field.name: field for field in schema} if not found else {
                name: schema.field(name) if pa.types.is_null(field.type) and name in schema.names else field
                for name, field in found.items()}
            if not any(pa.types.is_null(field.type) for field in found.values()):
                break
    except (OSError, pa.ArrowException):  # the library says what is wrong
        return pa.schema([])
    return pa.schema(list(found.values()), notes)


def places_of(files: list[str], ngroups: int) -> list[Place]:
    """What each partition has: so many groups of rows of a file; 0: all."""
    places: list[Place] = []
    for file in files:
        count = parquet_of_pyarrow().read_metadata(file).num_row_groups
        step = ngroups or count or 1
        places += [(file, list(range(i, min(i + step, count)))) for i in range(0, count or 1, step)]
    return places


class Reading:
    """Reads a column for a partition, whose number it is told."""

    def __init__(self, places: list[Place], name: str) -> None:
        self.places, self.name, self.__name__ = places, name, "read-parquet"

    def __call__(self, part: pd.Series, numbers: pd.Series) -> pd.Series:
        path, groups = self.places[int(numbers.iloc[0])]
        with parquet_of_pyarrow().ParquetFile(path) as file:
            column = file.read_row_groups(groups, columns=[self.name]).column(self.name)
        if len(column) != len(part):
            raise ValueError(f"{path}: the file has changed since it was opened")
        return column.to_pandas().set_axis(part.index).rename(self.name)


def with_foreign(rows: Any, places: list[Place], fields: list[pa.Field]) -> Any:
    """`rows`, whose partitions have these places of the files, with these columns as pandas has them."""
    from ._io import from_pandas
    plain = [name for name in rows._names() if name not in {field.name for field in fields}]
    if len(places) != rows.npartitions:
        return rows
    labels = rows[plain[0]] if plain else rows.index.to_series()
    numbers = from_pandas(pd.Series(np.arange(len(places))), npartitions=len(places))
    columns, index = {}, rows._example().index[:1]
    for field in fields:
        of = type_made(field.type)
        like = pd.Series([["a"]] if _carried.is_objects(of) else example(of), name=field.name)
        like = like.set_axis(index.repeat(len(like)))
        read = Reading(places, field.name)
        call = _tasks.Call(read, (_tasks.Slot(0), _tasks.Slot(1)), {}, True)
        columns[field.name] = labels._mapped(call, _tasks.register(read), like, _abi.dk_map_rows, [numbers], {None: of})
    return rows._assigned(columns)


class PandasFile:
    """Writes rows to a file by pandas, which knows the types that the library's tables do not have."""

    def __init__(self, rows: Any, settings: dict[str, Any], metadata: list[str], types: dict[str, pa.DataType]) -> None:
        """`types` are those that columns shall have in the file, where they are not the usual ones."""
        # A partition without a time of day would not tell their type.
        times = {name: pa.time64("us") for name, of in zip(rows._names(), rows._types()) if _carried.is_times(of)}
        self.types = times | types
        self.options = {"compression": settings["compression"].decode(), "row_group_size": settings["row_group_size"] or None}
        self.index = False if settings["no_index"] else None
        self.metadata = dict(zip(metadata[::2], metadata[1::2]))
        self.scales = {name: _carried.scale_of(of) for name, of in zip(rows._names(), rows._types())
                       if _carried.is_decimal(of) and not isinstance(of, pd.ArrowDtype)}
        self.objects = [name for name, of in zip(rows._names(), rows._types()) if _carried.is_objects(of)]

    def table_of(self, part: Any) -> pa.Table:
        """With the same type of decimals in all files, whatever digits a partition has."""
        part = with_intervals(part, self.objects)
        table = pa.Table.from_pandas(part, preserve_index=self.index)
        if self.types:
            fields = [field.with_type(self.types.get(field.name, field.type)) for field in table.schema]
            table = table.cast(pa.schema(fields, table.schema.metadata))
        for i, name in enumerate(table.column_names):
            if name in self.scales and name not in self.types:
                table = table.set_column(i, name, table.column(i).cast(pa.decimal128(_carried.MOST_DIGITS, self.scales[name])))
        return table.replace_schema_metadata({**(table.schema.metadata or {}), **self.metadata})

    def write(self, part: Any, path: Path) -> None:
        """The file has its name when it is complete."""
        beside = path.with_name(f".{path.name}.{os.getpid()}.part")
        try:
            parquet_of_pyarrow().write_table(self.table_of(part), beside, **self.options)
            beside.replace(path)
        finally:
            beside.unlink(missing_ok=True)


class Written:
    """Writes a partition by pandas."""

    def __init__(self, folder: Path, names: list[str] | None, first_number: int, file: PandasFile) -> None:
        self.folder, self.names, self.first_number, self.file = folder.absolute(), names, first_number, file
        self.__name__ = "to-parquet"

    def __call__(self, part: Any, partition_info: Any = None) -> pd.DataFrame:
        written: dict[str, list[Any]] = {"path": [], "rows": []}
        if partition_info is not None:
            number = partition_info["number"]
            path = self.folder / (self.names[number] if self.names else f"part.{number + self.first_number}.parquet")
            self.folder.mkdir(parents=True, exist_ok=True)
            self.file.write(part, path)
            written = {"path": [str(path)], "rows": [len(part)]}
        return pd.DataFrame(written).astype({"path": "str", "rows": "int64"})


def written_by_pandas(rows: Any, folder: Path, names: list[str] | None, first_number: int, file: PandasFile) -> Any:
    """A lazy dataframe of the files, which writes them when it is computed."""
    write = Written(folder, names, first_number, file)
    return rows.map_partitions(write, meta=write(None))
