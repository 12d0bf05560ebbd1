"""What pyarrow reads of Arrow files: schemas, and the order of categories."""
from __future__ import annotations

from collections.abc import Callable, Iterator

import pyarrow as pa

from ._storage import arrow_file, is_storage_error, open_file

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
    except (OSError, pa.ArrowException) as problem:
        if is_storage_error(problem):
            raise


def read_first(path: str, names: list[str]) -> pa.RecordBatch | None:
    """The first record batch, with those of the columns that the file has."""
    open_it: Callable = pa.ipc.open_stream if is_stream(path) else pa.ipc.open_file
    with arrow_file(path) as source:
        fields = [i for i, name in enumerate(open_it(source).schema.names) if name in names]
        source.seek(0)
        reader = open_it(source, options=pa.ipc.IpcReadOptions(included_fields=fields))
        return next(iter(reader), None) if is_stream(path) else reader.get_batch(0) if reader.num_record_batches else None
