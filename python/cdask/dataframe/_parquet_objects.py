"""Writes Parquet files whose columns have types that the library does not write."""
from __future__ import annotations

import os
from pathlib import Path
from typing import Any

import pandas as pd
import pyarrow as pa

from .. import _carried
from ._file_types import with_intervals


def parquet_of_pyarrow() -> Any:
    """Its module for these files, which takes a while to import."""
    import pyarrow.parquet
    return pyarrow.parquet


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
