"""Copies the parts of a remote Parquet file that a reader needs into a sparse file of the same size."""
from __future__ import annotations

import shutil
from collections.abc import Iterator, Sequence
from typing import Any, BinaryIO

import pyarrow as pa

from ._file_types import index_columns
from ._parquet_pyarrow import open_parquet

TAIL = 1 << 16  # bytes at the end of a file, which mostly hold its whole footer
BLOCK = 1 << 24
MAGIC = b"PAR1"


def copy_range(remote: Any, local: BinaryIO, begin: int, end: int) -> None:
    remote.seek(begin)
    local.seek(begin)
    for at in range(begin, end, BLOCK):
        wanted = min(BLOCK, end - at)
        if local.write(remote.read(wanted)) != wanted:
            raise ValueError("the file is shorter than its size says")


def copy_footer(remote: Any, local: BinaryIO) -> None:
    """Errors: ValueError, the file must be copied as a whole."""
    size = remote.seek(0, 2)
    copy_range(remote, local, max(size - TAIL, 0), size)
    local.seek(max(size - 8, 0))
    end = local.read(8)
    if not end.endswith(MAGIC):
        copy_range(remote, local, 0, min(size, TAIL))  # by which the library says what it is instead
    elif size > TAIL:
        copy_range(remote, local, max(size - 8 - int.from_bytes(end[:4], "little"), 0), size - TAIL)
        local.seek(0)
        local.write(MAGIC)


def chunks_of(local: BinaryIO, columns: Sequence[str]) -> Iterator[tuple[int, int]]:
    """The byte ranges of these columns and of the index."""
    file = open_parquet(local)
    names = {*columns, *index_columns(file.schema_arrow, None)}
    prefixes = tuple(f"{name}." for name in names)
    leaves = [i for i in range(len(file.schema)) if f"{file.schema.column(i).path}.".startswith(prefixes)]
    for group in map(file.metadata.row_group, range(file.num_row_groups)):
        for chunk in map(group.column, leaves if group.num_rows else ()):
            begin = min(chunk.dictionary_page_offset or chunk.data_page_offset, chunk.data_page_offset)
            yield begin, begin + chunk.total_compressed_size


def fetch(system: Any, path: str, target: str, columns: Sequence[str] | None) -> None:
    """Copies the footer and `columns`; None: everything. So it does from a server that takes no range requests."""
    if columns is not None:
        try:
            with system.open(path, "rb") as remote, open(target, "w+b") as local:
                copy_footer(remote, local)
                for begin, end in list(chunks_of(local, columns)) if columns else ():
                    copy_range(remote, local, begin, end)
            return
        except (ValueError, pa.ArrowException):
            pass
    with system.open(path, "rb") as remote, open(target, "wb") as whole:
        shutil.copyfileobj(remote, whole, BLOCK)
