"""Reads and writes the chunks of a Zarr array. zarr-python has the metadata and the store, and does all that is unknown here."""
from __future__ import annotations

import asyncio
import contextlib
import gzip
import itertools
import lzma
import math
import os
import zlib
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

import numpy as np

from ._kernels import Unsupported, require
from ._tiles import Box
from ._zarr_codecs import ChunkFormat, formats_of, text_of

ABSENT = 2**64 - 1  # in the index of a shard
DECODING_ERRORS = ValueError, RuntimeError, EOFError, zlib.error, gzip.BadGzipFile, lzma.LZMAError


class DamagedChunkError(ValueError, RuntimeError):
    """zarr-python raises either, depending on the codec."""


class Piece(NamedTuple):
    """The part of a selection that lies in one chunk."""

    position: tuple[int, ...]  # of the chunk in its grid
    in_chunk: Box
    in_selection: Box


def pieces_of(box: Box, chunk_shape: Sequence[int]) -> list[Piece]:
    def along(cut: slice, side: int) -> Iterator[tuple[int, slice, slice]]:
        rest, done = range(cut.start, cut.stop, cut.step), 0
        while rest:
            number, start = divmod(rest[0], side)
            stop = min(side, cut.stop - number * side)
            count = len(range(start, stop, cut.step))
            yield number, slice(start, stop, cut.step), slice(done, done + count)
            rest, done = rest[count:], done + count

    return [Piece(*zip(*parts)) for parts in itertools.product(*map(along, box, chunk_shape))]


def shape_of(box: Box) -> tuple[int, ...]:
    return tuple(len(range(cut.start, cut.stop, cut.step)) for cut in box)


def box_of(index: Any, shape: Sequence[int]) -> Box:
    """Slices and integers as slices with all three numbers."""
    require(type(index) is tuple and len(index) == len(shape) and slice in map(type, index))
    box = []
    for one, length in zip(index, shape):
        require(type(one) is slice or type(one) is int and 0 <= one < length)
        box.append(slice(*one.indices(length)) if type(one) is slice else slice(one, one + 1, 1))
        require(box[-1].step > 0 and box[-1].start < box[-1].stop)
    return tuple(box)


async def for_each(function: Any, pieces: Sequence[Piece]) -> None:
    import zarr
    from zarr.core.common import concurrent_map
    await concurrent_map([(one,) for one in pieces], function, zarr.config.get("async.concurrency"))


class Selection:
    """A box of a Zarr array.   Errors: Unsupported."""

    def __init__(self, array: Any, index: Any) -> None:
        from zarr.core.buffer import cpu, default_buffer_prototype
        inner = array._async_array
        self.array, self.config = array, getattr(inner, "config", None) or inner._config
        require(type(inner.codec_pipeline).__module__.startswith("zarr.") and default_buffer_prototype() == cpu.buffer_prototype)
        require(getattr(self.config, "read_missing_chunks", True))
        try:
            self.stored_shape = array.shards or array.chunks
        except NotImplementedError:  # an irregular grid
            raise Unsupported from None
        require(all(type(side) is int for side in self.stored_shape))
        self.box = box_of(index, array.shape)
        self.pieces = pieces_of(self.box, self.stored_shape)
        self.fill_value = 0 if array.fill_value is None else array.fill_value

    def path_of(self, piece: Piece) -> Any:
        return self.array.store_path / self.array.metadata.encode_chunk_key(piece.position)

    def in_array(self, piece: Piece) -> Box:
        return tuple(slice(number * side + cut.start, number * side + cut.stop, cut.step)
                     for number, side, cut in zip(piece.position, self.stored_shape, piece.in_chunk))

    def covers(self, piece: Piece) -> bool:
        """Whether it is all that the array has of its chunk."""
        return shape_of(piece.in_chunk) == tuple(min(side, length - number * side) for number, side, length
                                                 in zip(piece.position, self.stored_shape, self.array.shape))

    @contextlib.contextmanager
    def naming_errors(self, piece: Piece) -> Iterator[None]:
        try:
            yield
        except DECODING_ERRORS as error:
            raise DamagedChunkError(f"cannot decode the Zarr chunk {self.path_of(piece)}: {error}") from error


async def fetch(path: Any, byte_range: Any = None) -> Any:
    from zarr.core.buffer import cpu
    buffer = await path.get(cpu.buffer_prototype, byte_range)
    return None if buffer is None else np.ascontiguousarray(buffer.as_numpy_array()).view(np.uint8)


def local_folder(store: Any) -> Any:
    """None: the store is of another kind. Dask's from_zarr() opens a local path through fsspec."""
    import zarr
    from fsspec.implementations.local import LocalFileSystem
    if type(store) is zarr.storage.FsspecStore and type(getattr(store.fs, "sync_fs", None)) is LocalFileSystem:
        return store.path if os.path.isabs(store.path) else None
    return store.root if type(store) is zarr.storage.LocalStore else None


def opened(path: Any) -> contextlib.AbstractContextManager[Any]:
    """A local file, which needs no detour through two other threads. If there is none to open, what the store gives."""
    from zarr.core.sync import sync
    if folder := local_folder(path.store):
        with contextlib.suppress(OSError):
            return open(os.path.join(folder, path.path), "rb")
    return contextlib.nullcontext(sync(fetch(path)))


class Reader:
    def __init__(self, selection: Selection) -> None:
        self.selection, array = selection, selection.array
        self.format, self.index_format = formats_of(array)
        self.out = np.empty(shape_of(selection.box), array.dtype, array.order)

    def read(self) -> Any:
        """Several chunks are fetched and decoded concurrently, as in zarr-python."""
        from zarr.core.sync import sync
        first, *others = pieces = self.selection.pieces
        if others or self.index_format:
            sync(for_each(self.read_shard if self.index_format else self.read_chunk, pieces))
        else:
            with opened(self.selection.path_of(first)) as data:
                self.decode(first, data, first, self.out)
        return self.out

    def decode(self, stored: Piece, data: Any, piece: Piece, out: Any) -> None:
        """`stored` is `piece` or its shard."""
        target = out[piece.in_selection]
        if data is None:
            target[...] = self.selection.fill_value
            return
        chunk = target if self.format.is_layout_of(target) else self.format.empty()
        with self.selection.naming_errors(stored):
            self.format.decode(data, chunk)
        if chunk is not target:
            target[...] = chunk[piece.in_chunk]

    async def read_chunk(self, piece: Piece) -> None:
        await asyncio.to_thread(self.decode, piece, await fetch(self.selection.path_of(piece)), piece, self.out)

    async def read_shard(self, shard: Piece) -> None:
        """One request for a whole shard; else one for its index, and one for each chunk."""
        from zarr.abc.store import RangeByteRequest, SuffixByteRequest
        assert self.index_format
        path, is_whole, index = self.selection.path_of(shard), self.selection.covers(shard), self.index_format.empty()
        nbytes = index.nbytes + (4 if self.index_format.checksum else 0)
        is_first = text_of(self.selection.array.metadata.codecs[0].index_location) == "start"
        data = await fetch(path, None if is_whole else RangeByteRequest(0, nbytes) if is_first else SuffixByteRequest(nbytes))
        if data is None:
            return self.decode(shard, None, shard, self.out)
        with self.selection.naming_errors(shard):
            self.index_format.decode(data[:nbytes] if is_first else data[-nbytes:], index)

        async def read_inner(piece: Piece) -> None:
            start, length = index[piece.position].tolist()
            part = None
            if (start, length) != (ABSENT, ABSENT):
                part = data[start:start + length] if is_whole else await fetch(path, RangeByteRequest(start, start + length))
            await asyncio.to_thread(self.decode, shard, part, piece, self.out[shard.in_selection])

        await for_each(read_inner, pieces_of(shard.in_chunk, self.format.shape))


def read_by_zarr(selection: Selection) -> Any:
    """zarr-python's errors name no chunk, so after one the chunks are read singly."""
    try:
        return selection.array[selection.box]
    except DECODING_ERRORS as error:
        if type(error) not in DECODING_ERRORS:  # a store's or a codec's own class, which callers may catch
            raise
        for piece in selection.pieces:
            with selection.naming_errors(piece):
                selection.array[selection.in_array(piece)]
        raise


def read(array: Any, index: Any) -> Any:
    """array[index].   Errors: Unsupported, before anything is read."""
    selection, reader = Selection(array, index), None
    with contextlib.suppress(Unsupported):
        reader = Reader(selection)
    out = reader.read() if reader else read_by_zarr(selection)
    dropped = tuple(axis for axis, one in enumerate(index) if type(one) is int)
    return out.squeeze(dropped) if dropped else out


def may_be_empty(x: Any, fill_value: Any) -> bool:
    """Whether it has nothing but the fill value and NaN. Mostly a sample settles that."""
    sample = x[tuple(slice(None, None, math.isqrt(length)) for length in x.shape)]
    return all(((one == fill_value) | (one != one)).all() for one in (sample, x))


def encoded(selection: Selection, layout: ChunkFormat, piece: Piece, values: Any) -> Any:
    """None: zarr-python has to merge it with the stored chunk, or to decide whether it is stored at all."""
    from zarr.core.buffer import cpu
    if not selection.covers(piece) or not selection.config.write_empty_chunks and may_be_empty(values, selection.fill_value):
        return None
    chunk = values
    if values.shape != layout.shape:
        chunk = np.full(layout.shape, selection.fill_value, layout.dtype, layout.order)
        chunk[piece.in_chunk] = values
    return cpu.Buffer.from_bytes(layout.encode(chunk))


def write(array: Any, index: Any, x: Any) -> None:
    """array[index] = x.   Errors: Unsupported, before anything is written."""
    from zarr.core.sync import sync
    selection = Selection(array, index)
    layout, index_format = formats_of(array)
    require(not index_format and int not in map(type, index) and x.shape == shape_of(selection.box) and x.dtype == array.dtype)

    async def write_chunk(piece: Piece) -> None:
        values = x[piece.in_selection]
        if (buffer := await asyncio.to_thread(encoded, selection, layout, piece, values)) is None:
            await array._async_array.setitem(selection.in_array(piece), values)
        else:
            await selection.path_of(piece).set(buffer)

    sync(for_each(write_chunk, selection.pieces))
