"""What pyarrow reads of Parquet files: schemas, and the order of categories."""
from __future__ import annotations

import contextlib
import importlib
from collections.abc import Iterator
from typing import Any

import pyarrow as pa

from ._file_types import ARROW_KEYS
from ._storage import is_storage_error, open_file


def open_parquet(file: Any) -> Any:
    """A pyarrow.parquet.ParquetFile."""
    from pyarrow import parquet  # which takes a while
    return parquet.ParquetFile(file)


def described(file: Any) -> tuple[pa.Schema, int]:
    """pyarrow leaves the footer's entries out of a schema that the file has stored."""
    schema, keys = file.schema_arrow, (file.metadata.metadata or {}).get(ARROW_KEYS.encode())
    return schema.with_metadata({**(schema.metadata or {}), ARROW_KEYS: keys}) if keys else schema, file.metadata.num_rows


def read_schema(opened: Any) -> tuple[pa.Schema, int]:
    """The schema and the number of rows. Importing pyarrow.parquet loads the clients of all remote file systems, which takes
    longer than many queries. The reader below it needs none, and gives the same schema unless that has extension types."""
    with contextlib.suppress(ImportError, AttributeError, TypeError):  # it is private, and other versions may differ
        reader = importlib.import_module("pyarrow._parquet").ParquetReader()
        reader.open(opened, arrow_extensions_enabled=True)
        if "extension<" not in "".join(map(str, reader.schema_arrow.types)):
            return described(reader)
    with open_parquet(opened) as file:
        return described(file)


def schemas_of(files: list[str]) -> Iterator[pa.Schema]:
    """The schemas of the files that have rows; if none has, that of the first. It ends at a file that pyarrow cannot read, of
    which the library says what is wrong."""
    empty, has_rows = [], False
    try:
        for path in files:
            with open_file(path) as opened:
                schema, nrows = read_schema(opened)
            if nrows:
                has_rows = True
                yield schema
            else:
                empty.append(schema)
    except (OSError, pa.ArrowException) as problem:
        if is_storage_error(problem):
            raise
        return
    yield from () if has_rows else empty[:1]


def read_first(path: str, names: list[str]) -> pa.RecordBatch | None:
    """The first row, which comes with the dictionaries of its row group."""
    with open_file(path) as opened, open_parquet(opened) as file:
        try:
            return next(file.iter_batches(1, columns=names), None)
        except (OSError, pa.ArrowException) as problem:  # the library says what is wrong
            if is_storage_error(problem):
                raise
            return None
