"""What pyarrow reads of Arrow files for _second_reader.py: schemas, and the columns that the library leaves to it."""
from __future__ import annotations

import bisect
import itertools
from collections.abc import Callable, Iterator

import pyarrow as pa

from ._listing import Rows
from ._storage import arrow_file, open_file

MAGIC = b"ARROW1\0\0"


def is_stream(path: str) -> bool:
    with open_file(path) as file:
        return file.read(len(MAGIC)) != MAGIC


def schemas_of(files: list[str]) -> Iterator[pa.Schema]:
    """Their schemas, up to a file that pyarrow cannot read."""
    try:
        for path in files:
            with arrow_file(path) as source:
                yield (pa.ipc.open_stream if is_stream(path) else pa.ipc.open_file)(source).schema
    except (OSError, pa.ArrowException):
        return


def width_of(field: pa.Field) -> int:
    """Bits of a value; of texts and the like more than any other has."""
    return field.type.bit_width if pa.types.is_primitive(field.type) else 1024


def starts_of(path: str) -> list[int]:
    """The first row of each record batch of a file, and behind them how many rows there are. Of the batches only the narrowest
    column is looked at."""
    with arrow_file(path) as source:
        schema = pa.ipc.open_file(source).schema
        narrowest = min(range(len(schema)), key=lambda i: width_of(schema.field(i)))
        batches = pa.ipc.open_file(source, options=pa.ipc.IpcReadOptions(included_fields=[narrowest]))
        return [0, *itertools.accumulate(batches.get_batch(i).num_rows for i in range(batches.num_record_batches))]


class ColumnReader:
    """Reads the record batches that have a range of rows. A stream is read from its beginning."""

    def __init__(self, files: set[str]) -> None:
        self.starts = {path: [] if is_stream(path) else starts_of(path) for path in sorted(files)}

    def __call__(self, rows: Rows, name: str) -> pa.ChunkedArray | None:
        starts = self.starts[rows.path]
        with arrow_file(rows.path) as source:
            open_it: Callable = pa.ipc.open_file if starts else pa.ipc.open_stream
            at = open_it(source).schema.get_field_index(name)
            if at < 0:
                return None
            source.seek(0)
            reader = open_it(source, options=pa.ipc.IpcReadOptions(included_fields=[at]))
            if not starts:
                return reader.read_all().column(0).slice(rows.first, rows.nrows)
            begin, end = bisect.bisect_right(starts, rows.first) - 1, bisect.bisect_left(starts, rows.first + rows.nrows)
            batches = [reader.get_batch(i) for i in range(begin, end)]
            return pa.Table.from_batches(batches, reader.schema).column(0).slice(rows.first - starts[begin], rows.nrows)


def read_first(path: str, names: list[str]) -> pa.RecordBatch | None:
    """The first record batch, with those of the columns that the file has."""
    open_it: Callable = pa.ipc.open_stream if is_stream(path) else pa.ipc.open_file
    with arrow_file(path) as source:
        fields = [i for i, name in enumerate(open_it(source).schema.names) if name in names]
        source.seek(0)
        reader = open_it(source, options=pa.ipc.IpcReadOptions(included_fields=fields))
        return next(iter(reader), None) if is_stream(path) else reader.get_batch(0) if reader.num_record_batches else None
