"""Serves the library's requests (cdask/storage.h) by the file systems of fsspec, and finds S3 credentials by botocore."""
from __future__ import annotations

import base64
import contextlib
import ctypes
import datetime
import functools
import os
import pickle
import tempfile
import threading
import uuid
from collections.abc import Iterator, Mapping
from typing import Any

from . import _abi, _forked, _pickling, _redact

# The names that drivers have for these in info().
VERSIONS = ("ETag", "etag", "generation", "md5Hash", "sha", "blob_id")
TIMES = ("mtime", "LastModified", "last_modified", "updated", "modificationTime", "created")
STATUSES = ((FileNotFoundError, _abi.DK_ENOFILE, "No such file or directory"), (FileExistsError, _abi.DK_EIO, "File exists"),
            (PermissionError, _abi.DK_EIO, "Permission denied"), (MemoryError, _abi.DK_ENOMEM, "out of memory"),
            (KeyboardInterrupt, _abi.DK_ECANCELED, "cancelled"), (NotImplementedError, _abi.DK_ENOTSUP, "not supported"))


def mtime_ns(info: Mapping[str, Any]) -> int:
    found = next((info[name] for name in TIMES if info.get(name) is not None), None)
    seconds = found.timestamp() if isinstance(found, datetime.datetime) else found
    return int(seconds * 1e9) if isinstance(seconds, (int, float)) and 0 < seconds < 9e9 else 0


def version_of(info: Mapping[str, Any]) -> str:
    """The size, then a tag or else the time, each with a mark of its kind."""
    tags = [f"{name.lower()}={info[name]}" for name in VERSIONS if info.get(name)]
    tags += [f"time={mtime_ns(info)}"] if mtime_ns(info) else []
    return " ".join([f"size={info.get('size')}", *tags[:1]])


def report(request: Any, name: str = "", version: str | None = None, **members: Any) -> None:
    entry = _abi.dk_storage_entry(os.fsencode(name), None if version is None else os.fsencode(version), **members)
    if request.found and request.found(request.self, ctypes.byref(entry)):
        raise MemoryError


def bytes_of(request: Any) -> bytes:
    return ctypes.string_at(request.bytes, request.nbytes) if request.nbytes else b""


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
        self.range_options = {"seekable": True} if type(system).__module__ == "fsspec.implementations.arrow" else {}
        self.member: tuple[str, Any] | None = None

    def url_of(self, path: str) -> str:
        return self.scheme + path.removeprefix(self.root)

    def path_of(self, url: bytes) -> str:
        return self.root + os.fsdecode(url).removeprefix(self.scheme)

    def report_file(self, request: Any, name: str, path: str, info: Mapping[str, Any]) -> None:
        """The listings of HTTP have no sizes, nor have some of its files."""
        if info["type"] == "directory":
            return report(request, name, nbytes=-1)
        info = self.system.info(path) if info.get("size") is None or info["type"] != "file" else info
        has_no_ranges = info.get("size") is None or info.get("partial") is False
        size = len(self.system.cat_file(path)) if info.get("size") is None else info["size"]
        return report(request, name, version_of(info), nbytes=size, mtime_ns=mtime_ns(info), has_no_ranges=has_no_ranges)

    def stat(self, request: Any, path: str) -> None:
        self.system.invalidate_cache(path)
        self.report_file(request, "", path, self.system.info(path))

    def list(self, request: Any, path: str) -> None:
        folder = path[:path.rfind("/") + 1]
        self.system.invalidate_cache(folder)
        with contextlib.suppress(FileNotFoundError, NotADirectoryError):
            infos = (self.system.ls(folder, detail=True) if request.operation == _abi.DK_STORAGE_LIST else
                     self.system.find(folder, detail=True).values())
            for info in infos:
                name = info["name"].strip("/")
                if name.startswith(path.lstrip("/")) and name != folder.strip("/"):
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
        self.system.invalidate_cache(path)
        then, now = (dict(one.split("=", 1) for one in text.split(" ", 1))
                     for text in (os.fsdecode(version), version_of(self.system.info(path))))
        return any(then[kind] != now[kind] for kind in then.keys() & now.keys())

    def read(self, request: Any, path: str) -> None:
        data = self.range_of(path, request.offset, request.offset + request.nbytes)
        if request.argument and self.has_changed(path, request.argument):
            raise OSError("the file has changed since it was opened: open it again")
        if len(data) != request.nbytes:
            raise OSError(f"the file system has sent {len(data)} bytes in place of {request.nbytes}")
        ctypes.memmove(request.bytes, bytes(data), len(data))

    def prepare(self, request: Any, path: str) -> None:
        if request.is_exclusive and self.system.exists(path):
            raise FileExistsError
        if not self.system.async_impl or hasattr(self.system, "sync_fs"):  # an object store would create the bucket
            self.system.makedirs(self.system._parent(path), exist_ok=True)

    def write(self, request: Any, path: str) -> None:
        with tempfile.NamedTemporaryFile(prefix="cdask-") as local:
            local.write(bytes_of(request))
            local.flush()
            self.prepare(request, path)
            self.system.put_file(local.name, path)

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
        self.prepare(request, path)
        self.system.put_file(os.fsdecode(request.argument), path)
        os.unlink(request.argument)

    def abort_upload(self, request: Any, path: str) -> None:
        os.unlink(request.argument)

    def copy(self, request: Any, path: str) -> None:
        self.prepare(request, path)
        try:
            self.system.cp_file(self.path_of(request.argument), path)
        except NotImplementedError:  # FTP and SFTP can only rename
            with contextlib.suppress(FileNotFoundError):
                self.system.rm_file(path)
            self.system.mv(self.path_of(request.argument), path)

    def remove(self, request: Any, path: str) -> None:
        with contextlib.suppress(FileNotFoundError):
            if not path.endswith("/"):
                self.system.rm_file(path)
            elif not self.system.find(path):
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
        raise TypeError("the file system cannot be pickled, which other processes need: use the scheduler 'threads'")
    parts = pickle.loads(pickled) if pickled or known is None else (known.system, known.scheme, known.root)
    _redact.note_options(getattr(parts[0], "storage_options", None))
    with _lock:
        if _by_name.get(name) is known:
            _by_name[name] = FileSystem(*parts)
    return _by_name[name]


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
        details = _redact.redacted("; ".join(map(_pickling.summary, causes(problem))))
        message = f"{words} ({details})" if words else details
        error.message = message.encode(errors="replace")[:_abi.DK_ERROR_MESSAGE_MAX - 1]
        return status
