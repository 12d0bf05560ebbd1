"""The map outputs of large shuffles on a worker of Dask's: a file each, whose byte ranges peers fetch.

src/frame/ops/shuffle/shard_store.h has the design. _scheduler_plugin.py learns of the files from the metadata of their tasks.
"""
from __future__ import annotations

import array
import asyncio
import collections
import contextlib
import os
import threading
import uuid
import weakref
from collections.abc import Sequence
from typing import Any, NamedTuple

import dask
import distributed
from dask.utils import parse_timedelta
from distributed.protocol import to_serialize
from tornado.ioloop import PeriodicCallback

from .._conversion._native_value import NativeValue, new_buffer
from ._scheduler_plugin import PUBLISHED, STORED

INTERVAL_S = 1.0  # between questions to the scheduler
UNREPORTED = ("executing", "long-running", "cancelled", "resumed", "memory")  # the scheduler may not have heard of such a task


class MapOutput(NamedTuple):
    path: str
    offsets: Sequence[int]
    key: Any  # of its task


class ShardStore:
    """Of one worker. Tasks call put(), publish() and fetch() in their threads; coroutines run in the worker's event loop."""

    def __init__(self, worker: Any) -> None:
        self.worker = weakref.proxy(worker)
        self.outputs: dict[str, MapOutput] = {}
        worker.handlers["cdask_get_shards"] = self.serve
        worker.loop.add_callback(self.start_sweeping)

    def start_sweeping(self) -> None:
        self.worker.periodic_callbacks["cdask-shards"] = sweeping = PeriodicCallback(self.sweep, INTERVAL_S * 1000)
        sweeping.start()

    def report(self, name: str, ids: list[str]) -> None:
        """Adds to the metadata that the scheduler gets with the result of the running task."""
        if (task := self.worker.state.tasks.get(self.worker.get_current_task())) is not None:
            task.metadata[name] = [*task.metadata.get(name, ()), *ids]

    def put(self, shards: memoryview, offsets: bytes) -> list[str]:
        id = uuid.uuid4().hex
        path = os.path.join(self.worker.local_directory, f"cdask-shards-{id}")
        self.outputs[id] = MapOutput(path, array.array("q", offsets), self.worker.get_current_task())
        try:
            with open(path, "wb") as file:
                file.write(shards)
        except OSError as problem:
            raise OSError(problem.errno, f"worker {self.worker.address} cannot write the shards of a shuffle: "
                          f"{problem.strerror}. Free space there, or choose another --local-directory", path) from None
        self.report(STORED, [id])
        return [id, self.worker.address]

    def publish(self, locations: Sequence[Sequence[str]]) -> None:
        self.report(PUBLISHED, [id for id, _ in locations])

    async def sweep(self) -> None:
        """Removes the files that no shuffle needs any more, and those of tasks that failed or were cancelled."""
        tasks = self.worker.state.tasks
        ids = [id for id, one in self.outputs.copy().items() if getattr(tasks.get(one.key), "state", None) not in UNREPORTED]
        if not ids:
            return
        with contextlib.suppress(OSError):  # the worker closes if the scheduler is gone
            paths = [self.outputs.pop(id).path for id in await self.find_freed(ids) if id in self.outputs]
            await asyncio.to_thread(remove_files, paths)

    async def find_freed(self, ids: Sequence[str]) -> set[str]:
        return set(ids).difference(await self.worker.scheduler.cdask_live_shards(ids=ids))

    def read(self, ids: Sequence[str], start: int, stop: int) -> tuple[memoryview, list[int]]:
        """The buckets [start, stop) of each output, and their sizes. Its errors are no OSError, which stands for the network."""
        try:
            outputs = [self.outputs[id] for id in ids]
            sizes = [one.offsets[stop] - one.offsets[start] for one in outputs]
            _, data = new_buffer(sum(sizes))
            for output, shard in zip(outputs, cut(data, sizes), strict=True):
                read_range(output, start, shard)
            return data, sizes
        except (KeyError, OSError) as problem:
            raise RuntimeError(f"worker {self.worker.address} has lost shards of a shuffle ({problem!r}): check its "
                               "--local-directory, and compute again") from None

    async def serve(self, ids: Sequence[str], start: int, stop: int) -> dict[str, Any]:
        data, sizes = await asyncio.to_thread(self.read, ids, start, stop)
        return {"sizes": sizes, "data": to_serialize(data or b"")}

    def fetch(self, locations: Sequence[Sequence[str]], start: int, stop: int) -> NativeValue:
        """The shards in the order of `locations`."""
        held = collections.defaultdict(list)
        for id, holder in locations:
            held[holder].append(id)
        local = held.pop(self.worker.address, [])
        remote = asyncio.run_coroutine_threadsafe(self.ask_others(held, start, stop), self.worker.loop.asyncio_loop)
        try:
            shards = dict(zip(local, cut(*self.read(local, start, stop)), strict=True)) | remote.result()
        finally:
            remote.cancel()
        return concatenate([shards[id] for id, _ in locations])

    async def ask_others(self, held: dict[str, list[str]], start: int, stop: int) -> dict[str, memoryview]:
        """A holder may die or freeze. Then the scheduler frees its files and restarts the shuffle, and ignores the error."""
        requests = {asyncio.ensure_future(self.request(holder, ids, start, stop)): holder for holder, ids in held.items()}
        shards: dict[str, memoryview] = {}
        try:
            while requests:
                done, _ = await asyncio.wait(requests, timeout=INTERVAL_S)
                for request in done:
                    shards.update(zip(held[requests.pop(request)], request.result(), strict=True))
                if requests and await self.find_freed([held[holder][0] for holder in requests.values()]):
                    raise RuntimeError("a worker with shards of this shuffle was lost: compute again")
        finally:
            for request in requests:
                request.cancel()
        return shards

    async def request(self, holder: str, ids: list[str], start: int, stop: int) -> list[memoryview]:
        """Tries until the scheduler would have given up a dead holder."""
        loop = asyncio.get_running_loop()
        end = loop.time() + 30 + parse_timedelta(dask.config.get("distributed.scheduler.worker-ttl") or "5 minutes")
        while True:
            try:
                answer = await self.worker.rpc(holder).cdask_get_shards(ids=ids, start=start, stop=stop)
                return cut(memoryview(answer["data"]), answer["sizes"])
            except OSError as problem:
                if loop.time() > end:
                    raise ConnectionError(f"worker {self.worker.address} cannot fetch shards of a shuffle from {holder} "
                                          f"({problem}): workers must be able to connect to each other") from None
            await asyncio.sleep(INTERVAL_S)


def read_range(output: MapOutput, start: int, shard: memoryview) -> None:
    if not shard:
        return
    with open(output.path, "rb") as file:
        file.seek(output.offsets[start])
        if file.readinto(shard) < len(shard):
            raise OSError(f"{output.path} is truncated")


def concatenate(shards: Sequence[memoryview]) -> NativeValue:
    sizes = list(map(len, shards))
    value, data = new_buffer(sum(sizes))
    for place, shard in zip(cut(data, sizes), shards, strict=True):
        place[:] = shard
    return value


def cut(data: memoryview, sizes: Sequence[int]) -> list[memoryview]:
    pieces, start = [], 0
    for size in sizes:
        pieces.append(data[start:start + size])
        start += size
    return pieces


def remove_files(paths: Sequence[str]) -> None:
    for path in paths:
        with contextlib.suppress(FileNotFoundError):
            os.remove(path)


_stores: weakref.WeakKeyDictionary[Any, ShardStore] = weakref.WeakKeyDictionary()  # a process may have several workers
_lock = threading.Lock()
PUT, PUBLISH, FETCH = range(3)


def answer(request: int, data: memoryview, *others: Any) -> Any:
    """The requests of src/frame/ops/shuffle/shard_store.c. None: the task does not run on a worker of Dask's."""
    try:
        worker = distributed.get_worker()
    except ValueError:
        return None
    if type(worker).__module__.startswith("cdask."):  # its stand-in serves no requests
        return None
    with _lock:
        store = _stores.get(worker) or _stores.setdefault(worker, ShardStore(worker))
    if request == PUT:
        return store.put(data, *others)
    locations = [line.split(" ", 1) for line in str(data, "utf-8").splitlines()]
    return store.fetch(locations, *others) if request == FETCH else store.publish(locations)
