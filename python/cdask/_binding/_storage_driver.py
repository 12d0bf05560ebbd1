"""Serves the library's requests (cdask/storage.h) by the file systems of fsspec, and finds S3 credentials by botocore."""
from __future__ import annotations

import base64
import contextlib
import copy
import ctypes
import datetime
import functools
import hashlib
import os
import sys
import tempfile
import threading
import uuid
import weakref
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from .. import _abi
from .._serializing import _pickling
from .._support import _forked, _redact
from . import _errors, _exceptions, _rename_notes
from ._rename_notes import Renames, is_note, note_of

# The names that drivers have for these in info().
VERSIONS = ("ETag", "etag", "e_tag", "generation", "md5Hash", "sha", "blob_id", "modify")
TIMES = ("mtime", "LastModified", "last_modified", "updated", "modificationTime", "modification_time", "created")
CHANGED = "the file has changed since it was opened: open it again"
MARK = "cdask-write"  # in the metadata of an S3 object: which write has made it
ONE_REQUEST_MAX = 1 << 30
BY_BYTES = " bytes="
WHOLES_MAX = 128 << 20  # bytes
STAGING = ".cdask-"  # readers skip such names
JOURNAL = ".cdask-commit"  # keeps readers and other writers out of its folder
STATUSES = ((FileNotFoundError, _abi.DK_ENOFILE, "No such file or directory"), (FileExistsError, _abi.DK_EIO, "File exists"),
            (PermissionError, _abi.DK_EIO, "Permission denied"), (MemoryError, _abi.DK_ENOMEM, "out of memory"),
            (KeyboardInterrupt, _abi.DK_ECANCELED, "cancelled"), (NotImplementedError, _abi.DK_ENOTSUP, "not supported"))


class Refusal(OSError):
    """An error that this module finds. The library reports it as its own."""


def mtime_ns(info: Mapping[str, Any]) -> int:
    found = next((info[name] for name in TIMES if info.get(name) is not None), None)
    seconds = found.timestamp() if isinstance(found, datetime.datetime) else found
    if isinstance(seconds, int) and 9e9 <= seconds < 9e12:  # HDFS counts milliseconds
        return seconds * 10**6
    return int(seconds * 1e9) if isinstance(seconds, (int, float)) and 0 < seconds < 9e9 else 0


def version_of(info: Mapping[str, Any]) -> str:
    """The size, then a tag or else the time, each with a mark of its kind."""
    tags = [f"{name.lower()}={info[name]}" for name in VERSIONS if info.get(name)]
    tags += [f"time={mtime_ns(info)}"] if mtime_ns(info) else []
    return " ".join([f"size={info.get('size')}", *tags[:1]])


_wholes: dict[str, bytes] = {}  # by their versions, the oldest first


def fetch_whole(system: Any, path: str) -> tuple[str, bytes]:
    """The version and the bytes of a file without a size or ranges. A server may generate other bytes for each request, so the
    latest are kept."""
    whole = system.cat_file(path)
    version = f"size={len(whole)}{BY_BYTES}{hashlib.sha256(whole).hexdigest()}"
    with _lock:
        _wholes[version] = whole
        while sum(map(len, _wholes.values())) > WHOLES_MAX:
            del _wholes[next(iter(_wholes))]
    return version, whole


def report(request: Any, name: str = "", version: str | None = None, **members: Any) -> None:
    entry = _abi.dk_storage_entry(os.fsencode(name), None if version is None else os.fsencode(version), **members)
    if request.found and request.found(request.self, ctypes.byref(entry)):
        raise MemoryError


def bytes_of(request: Any) -> bytes:
    return ctypes.string_at(request.bytes, request.nbytes) if request.nbytes else b""


_writing: dict[int, weakref.WeakValueDictionary[bytes, Any]] = {}  # by process, then by URL


def turn_to_write(request: Any) -> contextlib.AbstractContextManager[Any]:
    """The conditional writes of this process to one file follow one another."""
    if not request.is_exclusive and not request.if_version:
        return contextlib.nullcontext()
    with _lock:
        return _writing.setdefault(os.getpid(), weakref.WeakValueDictionary()).setdefault(request.url, threading.RLock())


def is_of_arrow(system: Any) -> bool:
    return type(system).__module__ == "fsspec.implementations.arrow"


def hidden_beside(path: str, kind: str = "") -> str:
    return f"{path[:path.rfind('/') + 1]}{STAGING}{kind}{uuid.uuid4().hex}"


@contextlib.contextmanager
def local_file_of(data: bytes) -> Iterator[str]:
    with tempfile.NamedTemporaryFile(prefix="cdask-") as local:
        local.write(data)
        local.flush()
        yield local.name


def has_renames(system: Any) -> bool:
    """HDFS, FTP and SFTP show a file while it is written, and rename it without moving its bytes. Object stores do neither."""
    from fsspec import AbstractFileSystem
    if is_of_arrow(system):
        return system.fs.type_name == "hdfs"
    return not system.async_impl and type(system).mv is not AbstractFileSystem.mv


def survives_fork(system: Any) -> bool:
    """A Java VM does not, nor a driver with an extension module of its own, such as hdfs-native: its threads stay behind."""
    if is_of_arrow(system):
        return system.fs.type_name != "hdfs"
    package = type(system).__module__.partition(".")[0] + "."
    return not any(name.startswith(package) and str(getattr(module, "__file__", "")).endswith(".so")
                   for name, module in list(sys.modules.items()))


def finds_by_walking(system: Any) -> bool:
    """Whether find() is the one of fsspec, which takes a folder that it cannot list for an empty one."""
    from fsspec.asyn import AsyncFileSystem
    from fsspec.spec import AbstractFileSystem
    system = getattr(system, "sync_fs", system)
    method = system._find if system.async_impl else system.find
    return getattr(method, "__func__", None) in (AbstractFileSystem.find, AsyncFileSystem._find)


class FileSystem:
    """A file system of fsspec, whose paths the library knows as URLs."""

    def __init__(self, system: Any, scheme: str, root: str) -> None:
        """A path is `root` and what follows `scheme` in its URL. Without a scheme the paths are URLs themselves."""
        self.system, self.scheme, self.root, self.pid = system, scheme, root, os.getpid()
        self.is_archive = hasattr(system, "dir_cache") or hasattr(system, "_get_dirs")
        # Clients of FTP, SFTP and tar have one connection or file position.
        self.is_concurrent = bool(system.async_impl) or "memory" in system.protocol or hasattr(system, "fs")
        self.lock = contextlib.nullcontext() if self.is_concurrent and not self.is_archive else threading.RLock()
        # For a range from byte 0, fsspec would seek in a stream of pyarrow's that cannot seek.
        self.range_options = {"seekable": True} if is_of_arrow(system) else {}
        self.renames, self.walks = has_renames(system), finds_by_walking(system)
        self.survives_fork, self.is_of_arrow = survives_fork(system), is_of_arrow(system)
        self.member: tuple[str, Any] | None = None

    def spawned(self, pickled: bytes) -> FileSystem:
        """The same in a process of its own."""
        from ._storage_process import Spawned
        made = copy.copy(self)
        made.system, made.pid, made.lock = Spawned(self.system, pickled), os.getpid(), threading.RLock()
        return made

    def url_of(self, path: str) -> str:
        return self.scheme + path.removeprefix(self.root)

    def path_of(self, url: bytes) -> str:
        return self.root + os.fsdecode(url).removeprefix(self.scheme)

    def with_time_of_change(self, path: str, info: Mapping[str, Any]) -> Mapping[str, Any]:
        """A file that is overwritten in place keeps its time of creation, which is all that info() of memory:// tells."""
        if [name for name in VERSIONS + TIMES if info.get(name)] == ["created"]:
            with contextlib.suppress(NotImplementedError, FileNotFoundError):  # a listed file may be gone by now
                return {**info, "mtime": self.system.modified(path)}
        return info

    def version_now(self, path: str) -> str:
        return version_of(self.with_time_of_change(path, self.system.info(path)))

    def report_file(self, request: Any, name: str, path: str, info: Mapping[str, Any]) -> None:
        """The listings of HTTP have no sizes, nor have some of its files."""
        if info["type"] == "directory":
            return report(request, name, nbytes=-1)
        info = self.system.info(path) if info.get("size") is None or info["type"] != "file" else info
        is_weak = str(info.get("ETag")).startswith("W/") and not info.get("Last-Modified")  # its ranges may not fit together
        if info.get("size") is None or info.get("partial") is False or is_weak:
            version, whole = fetch_whole(self.system, path)
            return report(request, name, version, nbytes=len(whole), has_no_ranges=True)
        info = self.with_time_of_change(path, info)
        return report(request, name, version_of(info), nbytes=info["size"], mtime_ns=mtime_ns(info))

    def forget(self, path: str | None) -> None:
        """Drops the cached listings that tell of `path`; None: all. adlfs takes only the exact name of a folder, and its
        coroutines expect no other thread to change the cache."""
        name = path and path.rstrip("/")
        loop = getattr(self.system, "loop", None) if self.system.async_impl else None
        for one in {path, name, name and (name.rpartition("/")[0] or self.system.root_marker)}:
            if loop:
                loop.call_soon_threadsafe(self.system.invalidate_cache, one)  # before the request that follows
            else:
                self.system.invalidate_cache(one)

    def look_at(self, look: Callable[[Any, str], None], request: Any, path: str) -> None:
        """Between its two renames, a file is found under its staged name. Drivers differ in their errors for a missing file."""
        try:
            return look(request, path)
        except Exception:
            renames = None
            with contextlib.suppress(Exception):  # the first error is the one to report
                renames = self.half_done(note_of(path)) if self.may_have_note(path) else None
            if renames is None:
                raise
        with contextlib.suppress(Exception):  # its writer may have renamed it by now
            return look(request, renames.staged)
        return look(request, path)

    def stat(self, request: Any, path: str) -> None:
        self.look_at(self.stat_file, request, path)

    def stat_file(self, request: Any, path: str) -> None:
        self.forget(path)
        self.report_file(request, "", path, self.system.info(path))

    def entries_in(self, folder: str) -> Iterator[Mapping[str, Any]]:
        with contextlib.suppress(FileNotFoundError, NotADirectoryError):
            yield from (info for info in self.system.ls(folder, detail=True) if info["name"].strip("/") != folder.strip("/"))

    def files_below(self, folder: str) -> Iterator[Mapping[str, Any]]:
        if self.walks:
            for info in self.entries_in(folder):
                yield from self.files_below(info["name"]) if info["type"] == "directory" else [info]
            return
        with contextlib.suppress(FileNotFoundError, NotADirectoryError):
            found = self.system.find(folder, detail=True)
            yield from found.values() if isinstance(found, Mapping) else ()  # adlfs gives a list if the folder is a file

    def with_half_renamed(self, entries: Iterator[Mapping[str, Any]]) -> Iterator[Mapping[str, Any]]:
        """Adds the files that are between their two renames."""
        by_name = {info["name"]: info for info in entries}
        yield from by_name.values()
        for renames in map(self.read_note, filter(is_note, by_name)):
            if renames and renames.aside in by_name and renames.staged in by_name and renames.path not in by_name:
                yield {**by_name[renames.staged], "name": renames.path}

    def list(self, request: Any, path: str) -> None:
        folder = path[:path.rfind("/") + 1]
        is_deep = request.operation == _abi.DK_STORAGE_LIST_ALL
        self.forget(None if is_deep else folder)
        entries = self.files_below(folder) if is_deep else self.entries_in(folder)
        for info in self.with_half_renamed(entries) if self.renames else entries:
            name = info["name"].strip("/")
            if name.startswith(path.lstrip("/")) and name != folder.strip("/"):
                with contextlib.suppress(FileNotFoundError):  # a link that leads nowhere
                    self.report_file(request, name[len(folder.lstrip("/")):], info["name"], info)

    def range_of(self, path: str, begin: int, end: int) -> bytes:
        """An archive's member stays open: to seek in it is to decompress it."""
        if not self.is_archive:
            return self.system.cat_file(path, start=begin, end=end, **self.range_options)
        if self.member is None or self.member[0] != path:
            self.member = path, self.system.open(path, "rb")
        self.member[1].seek(begin)
        return self.member[1].read(end - begin)

    def has_changed(self, path: str, version: bytes) -> bool:
        """Listings and info() of one driver may tell different things, so only the same are compared."""
        self.forget(path)
        then, now = (dict(one.split("=", 1) for one in text.split(" ", 1))
                     for text in (os.fsdecode(version), self.version_now(path)))
        return any(then[kind] != now[kind] for kind in then.keys() & now.keys())

    def read(self, request: Any, path: str) -> None:
        self.look_at(self.read_file, request, path)

    def read_file(self, request: Any, path: str) -> None:
        version, end = os.fsdecode(request.argument or b""), request.offset + request.nbytes
        if BY_BYTES in version:
            kept = _wholes.get(version)
            found, whole = fetch_whole(self.system, path) if kept is None else (version, kept)
            data, has_changed = whole[request.offset:end], found != version
        else:
            data = self.range_of(path, request.offset, end)
            has_changed = bool(version) and self.has_changed(path, request.argument)
        if has_changed:
            raise Refusal(CHANGED)
        if len(data) != request.nbytes:
            raise Refusal(f"the file system has sent {len(data)} bytes in place of {request.nbytes}")
        ctypes.memmove(request.bytes, bytes(data), len(data))

    def type_of(self, path: str) -> str | None:
        """None: it is missing. exists() of fsspec takes any error for that."""
        self.forget(path)
        with contextlib.suppress(FileNotFoundError):
            return self.system.info(path)["type"]
        return None

    def exists(self, path: str) -> bool:
        return self.type_of(path) is not None

    def check_conditions(self, request: Any, path: str) -> None:
        """Except with s3fs, another process may come between this and the write."""
        if request.is_exclusive and self.exists(path):
            raise Refusal("File exists")
        try:
            if request.if_version and self.has_changed(path, request.if_version):
                raise Refusal(CHANGED)
        except FileNotFoundError:
            raise Refusal(CHANGED) from None

    def prepare(self, request: Any, path: str) -> None:
        self.settle(path)
        self.check_conditions(request, path)
        if not self.system.async_impl or hasattr(self.system, "sync_fs"):  # an object store would create the bucket
            self.make_folders(self.system._parent(path))

    def make_folders(self, folder: str) -> None:
        """FTP and SFTP fail if another process makes one of the folders at the same time."""
        for _ in folder.split("/"):
            with contextlib.suppress(Exception):  # the last attempt reports it
                return self.system.makedirs(folder, exist_ok=True)
            self.forget(None)
        return self.system.makedirs(folder, exist_ok=True)

    def move(self, source: str, path: str) -> None:
        """WebHDFS reports no error if the name is taken."""
        self.system.mv(source, path)
        if self.exists(source):
            raise Refusal("File exists")

    def replace_at_once(self, source: str, path: str) -> bool:
        """False: the server has refused, as HDFS and FTP on Windows always do. For HDFS, pyarrow would remove the file first."""
        if self.is_of_arrow:
            return False
        try:
            self.move(source, path)
        except Exception:
            if self.exists(source):
                return False
            raise
        return True

    def replace_in_steps(self, source: str, path: str) -> None:
        renames = Renames(hidden_beside(path, "old-"), source, path)
        if renames.needs_note:
            with local_file_of(_rename_notes.encode(renames)) as local:
                self.system.put_file(local, note_of(path))
        try:
            self.move(path, renames.aside)
            self.finish_renames(renames)
        except BaseException:
            self.put_back(renames.aside, path)
            raise

    def finish_renames(self, renames: Renames) -> None:
        """Any process may make the second rename. It happens only once, so nobody has to know whether the writer is alive."""
        try:
            self.move(renames.staged, renames.path)
        except Exception:
            if self.exists(renames.staged):
                raise
        if not self.exists(renames.path) and self.exists(renames.aside):
            raise Refusal("the staged file is gone: write it again")
        with contextlib.suppress(Exception):  # the new file is in place
            self.system.rm_file(renames.aside)
            self.drop_note(renames.staged, renames.path)

    def may_have_note(self, path: str) -> bool:
        return self.renames and f"/{STAGING}" not in f"/{path}"

    def read_note(self, note: str) -> Renames | None:
        if not self.exists(note):
            return None
        try:
            return _rename_notes.decode(note, self.system.cat_file(note))
        except Exception:
            if self.exists(note):
                raise
        return None

    def drop_note(self, staged: str, path: str) -> None:
        """The note of a later writer stays."""
        renames = self.read_note(note_of(path))
        if renames and renames.staged == staged:
            self.remove_entry(note_of(path))

    def half_done(self, note: str) -> Renames | None:
        """The note's renames, if only the first has happened. Otherwise a missing file was removed on purpose."""
        renames = self.read_note(note)
        if renames and self.exists(renames.aside) and self.exists(renames.staged) and not self.exists(renames.path):
            return renames
        return None

    def settle(self, path: str) -> None:
        """Precedes every change to a file, so that no note outlasts a later write or a removal."""
        renames = self.read_note(note_of(path)) if self.may_have_note(path) else None
        if renames is None or not self.exists(renames.aside):
            return
        if self.half_done(note_of(path)) == renames:
            self.finish_renames(renames)
        else:
            self.drop_note(renames.staged, path)

    def settle_below(self, folder: str) -> None:
        self.forget(None)
        for note in [info["name"] for info in self.files_below(folder) if is_note(info["name"])]:
            if renames := self.read_note(note):
                self.settle(renames.path)

    def put_back(self, aside: str, path: str) -> None:
        try:
            if self.exists(aside) and not self.exists(path):
                self.move(aside, path)
        except Exception as problem:
            raise Refusal(f"cannot replace the file ({details_of_causes(problem)}). If it is missing even after dd.recover(), "
                          f"rename {aside.rpartition('/')[2]} in its folder, which is the old file") from problem

    def rename(self, request: Any, source: str, path: str, local: str | None = None) -> None:
        """A failure leaves the old file. With a `local` copy of `source`, the name is never missing, but may show a part."""
        found = None if request.is_exclusive else self.type_of(path)
        if found == "directory":
            raise Refusal("Is a directory")
        if found is None:
            return self.move(source, path)
        if self.replace_at_once(source, path):
            return None
        if local is None:
            return self.replace_in_steps(source, path)
        self.system.put_file(local, path)
        return self.system.rm_file(source)

    def put_on_condition(self, request: Any, local: str, path: str) -> None:
        """s3fs passes S3's conditions on, for a file that it sends in one request. It may send that again and not say so."""
        size, mark = os.path.getsize(local), {MARK: uuid.uuid4().hex}
        tag = os.fsdecode(request.if_version or b"").partition(" etag=")[2]
        if size > ONE_REQUEST_MAX or not (request.is_exclusive or tag):
            return self.system.put_file(local, path)
        options = {"Metadata": {**self.system.s3_additional_kwargs.get("Metadata", {}), **mark}, "chunksize": ONE_REQUEST_MAX}
        condition = {"IfNoneMatch": "*"} if request.is_exclusive else {"IfMatch": tag}
        try:
            return self.system.put_file(local, path, **options, **condition)
        except OSError as problem:
            answer = getattr(problem.__cause__, "response", None) or {}
            if answer.get("ResponseMetadata", {}).get("HTTPStatusCode") not in (404, 409, 412, 501):
                raise
        with contextlib.suppress(FileNotFoundError):
            if mark[MARK] in self.system.metadata(path, refresh=True).values():
                return self.forget(path)
        try:
            self.check_conditions(request, path)
        except Refusal:
            raise Refusal("another write has replaced the file at the same time: check whether it has the new rows") from None
        return self.system.put_file(local, path, **options)  # the server lacks the condition, which holds

    def put(self, request: Any, local: str, path: str) -> None:
        self.prepare(request, path)
        if (request.is_exclusive or request.if_version) and hasattr(self.system, "s3_additional_kwargs"):
            return self.put_on_condition(request, local, path)
        folder, _, name = path.rpartition("/")
        if not self.renames or f"/{STAGING}" in f"/{folder}" or name.startswith(STAGING) and name != JOURNAL:
            return self.system.put_file(local, path)
        staged = hidden_beside(path)
        try:
            self.system.put_file(local, staged)
            self.settle(path)
            self.check_conditions(request, path)
            return self.rename(request, staged, path, local if name == JOURNAL else None)
        except BaseException:
            with contextlib.suppress(Exception):  # the first error is the one to report
                self.system.rm_file(staged)
                self.drop_note(staged, path)
            raise

    def write(self, request: Any, path: str) -> None:
        with local_file_of(bytes_of(request)) as local, turn_to_write(request):
            self.put(request, local, path)
            if request.found:
                self.forget(path)
                report(request, version=self.version_after_write(request, path), nbytes=request.nbytes)

    def version_after_write(self, request: Any, path: str) -> str | None:
        """A writer may lack the right to read. A journal's version proves its lease, so it must not be a rival's."""
        from fsspec.implementations.cached import CachingFileSystem
        uncached = self.system.fs if isinstance(self.system, CachingFileSystem) else self.system
        is_lease = request.nbytes and path.rpartition("/")[2] == JOURNAL
        with contextlib.suppress(PermissionError):
            version = self.version_now(path)
            return None if is_lease and uncached.cat_file(path) != bytes_of(request) else version
        return None

    def begin_upload(self, request: Any, path: str) -> None:
        """fsspec has no parts: they are collected in a local file."""
        descriptor, name = tempfile.mkstemp(prefix="cdask-")
        os.close(descriptor)
        report(request, version=name)

    def upload_part(self, request: Any, path: str) -> None:
        with open(request.argument, "r+b") as local:
            local.seek(request.offset)
            local.write(bytes_of(request))

    def end_upload(self, request: Any, path: str) -> None:
        with turn_to_write(request):
            self.put(request, os.fsdecode(request.argument), path)
        os.unlink(request.argument)

    def abort_upload(self, request: Any, path: str) -> None:
        os.unlink(request.argument)

    def copy(self, request: Any, path: str) -> None:
        """The library copies only staged files, which it then removes."""
        with turn_to_write(request):
            self.prepare(request, path)
            if self.renames:
                self.rename(request, self.path_of(request.argument), path)
            else:
                self.system.cp_file(self.path_of(request.argument), path)

    def remove(self, request: Any, path: str) -> None:
        self.settle(path)
        self.remove_entry(path)

    def remove_entry(self, path: str) -> None:
        """FTP has one error for a missing file and for a refusal."""
        try:
            if path.endswith("/"):
                self.remove_folder(path)
            else:
                self.system.rm_file(path)
        except FileNotFoundError:
            pass
        except Exception:
            if not self.renames or self.exists(path.rstrip("/")):
                raise

    def remove_folder(self, path: str) -> None:
        """Some S3 servers keep an empty folder until its key is deleted, which only rm_file() of s3fs does."""
        self.forget(None)
        if any(self.files_below(path)):
            return
        if "s3a" in self.system.protocol:
            self.system.rm_file(path)
        else:
            self.system.rm(path.rstrip("/"), recursive=True)


OPERATIONS = (FileSystem.stat, FileSystem.list, FileSystem.list, FileSystem.read, FileSystem.write, FileSystem.begin_upload,
              FileSystem.upload_part, FileSystem.end_upload, FileSystem.abort_upload, FileSystem.copy, FileSystem.remove)

_lock = _forked.guarded(threading.Lock())
_by_name: dict[bytes, FileSystem] = {}
_names: dict[tuple[int, str, str], tuple[str, Any]] = {}  # with the file system, whose id() so stays its own


def name_of(made: FileSystem) -> str:
    """The option file_system, by which other processes find it, too: a random name and, if there can be one, a pickle."""
    key = id(made.system), made.scheme, made.root
    if key not in _names:
        pickled = b""
        with contextlib.suppress(Exception):
            pickled = base64.b64encode(_pickling.pickled((made.system, made.scheme, made.root)))
        name = f"{uuid.uuid4().hex}:{pickled.decode()}"
        _by_name[name.encode()], _names[key] = made, (name, made.system)
    return _names[key][0]


def file_system_of(name: bytes) -> FileSystem:
    """A forked process needs its own event loop, connections and file positions."""
    known = _by_name.get(name)
    if known is not None and known.pid == os.getpid():
        return known
    pickled = base64.b64decode(name.partition(b":")[2])
    if not pickled and known is None:
        raise Refusal("the file system cannot be pickled, which other processes need: use the scheduler 'threads'")
    if known is not None and not known.survives_fork and pickled:
        with _lock:
            if _by_name[name] is known:
                _by_name[name] = known.spawned(pickled)
        return _by_name[name]
    parts = _pickling.unpickled(pickled) if pickled or known is None else (known.system, known.scheme, known.root)
    _redact.note_options(getattr(parts[0], "storage_options", None))
    with _lock:
        if _by_name.get(name) is known:
            _by_name[name] = FileSystem(*parts)
    return _by_name[name]


def finish_renames_below(name: str, url: str) -> None:
    """Gives their names to the files of a folder whose writers were killed between two renames."""
    system = file_system_of(name.encode())
    if system.renames:
        with system.lock:
            system.settle_below(system.path_of(os.fsencode(url)))


@functools.lru_cache(16)
def botocore_credentials(profile: str | None, pid: int, environment: tuple[tuple[str, str], ...]) -> Any:
    """They renew themselves. The last two arguments are for the cache.   Errors: LookupError, there are none."""
    from botocore.session import Session
    found = Session(profile=profile).get_credentials()
    if found is None:
        raise LookupError
    return found


def find_credentials(request: Any) -> None:
    environment = tuple(item for item in os.environ.items() if item[0].startswith("AWS_"))
    try:
        found = botocore_credentials(request.argument and request.argument.decode(), os.getpid(), environment)
    except (ImportError, LookupError):
        return
    frozen = found.get_frozen_credentials()
    _redact.note_options([frozen.secret_key, frozen.token])
    for name, value in (("key", frozen.access_key), ("secret", frozen.secret_key), ("token", frozen.token)):
        report(request, name, value)


def causes(problem: BaseException | None) -> Iterator[BaseException]:
    for _ in range(3):
        if problem is not None:
            yield problem
            problem = problem.__cause__


def details_of_causes(problem: BaseException) -> str:
    return _redact.redacted("; ".join(map(_pickling.summary, causes(problem))))


def details_of(problem: BaseException, request: Any) -> str:
    """What an exception adds to the URL and the status."""
    if isinstance(problem, Refusal):
        return str(problem)
    is_missing = type(problem) is FileNotFoundError and not problem.__cause__
    if is_missing and str(problem).strip("/") in os.fsdecode(request.url or b""):
        return ""
    return details_of_causes(problem)


def keep(problem: BaseException, request: Any) -> str:
    """Keeps the exception of a file system for the caller, and returns what the library's message needs to find it again. A file
    that a look-up does not find is mostly no error, and the library says what was missing."""
    is_missing = type(problem) is FileNotFoundError and request.operation == _abi.DK_STORAGE_STAT
    if is_missing or not isinstance(problem, Exception) or isinstance(problem, (Refusal, MemoryError)):
        return ""
    note = _redact.redacted(f"This was in a request for {os.fsdecode(request.url)}.")
    with contextlib.suppress(Exception):  # such as an exception with frozen attributes, of which the text is still reported
        _errors.add_note(problem, note)
        return f"{_exceptions.put_storage_error(problem)} "
    return ""


def serve(name: bytes | None, request: Any, error: Any) -> int:
    """A dk_storage_driver."""
    try:
        if name is None:
            find_credentials(request)
            return _abi.DK_OK
        system = file_system_of(name)
        with system.lock:
            OPERATIONS[request.operation](system, request, system.path_of(request.url))
        return _abi.DK_OK
    except BaseException as problem:  # none may pass through C
        status, words = next(((status, words) for kind, status, words in STATUSES if isinstance(problem, kind)),
                             (_abi.DK_EIO, ""))
        if words and isinstance(problem, OSError) and problem.args == (None,):  # s3fs, for a response without a message
            problem.args = (_redact.redacted(f"{os.fsdecode(request.url or b'')}: {words}"),)
        details = details_of(problem, request)
        details = details if name is None else keep(problem, request) + details
        message = f"{words} ({details})" if words and details else words or details
        error.message = message.encode(errors="replace")[:_abi.DK_ERROR_MESSAGE_MAX - 1]
        return status
