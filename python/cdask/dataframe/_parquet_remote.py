"""Parquet files that fsspec reaches, read by the local reader.

A temporary folder mirrors their names and footers. There the library decides the files, their order, the columns, the types
and the Hive keys, as it does for any folder. Each file is then a partition, whose task downloads the file and reads it.
"""
from __future__ import annotations

import contextlib
import glob
import os
import tempfile
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlsplit

import numpy as np
import pandas as pd

from .. import _abi, _arrow, _carried, _tasks
from ._arrow_backed import with_marks_of
from ._carried_labels import with_index_mark_of
from ._listing import list_files
from ._mapped import divided
from ._meta import example, example_index
from ._nullable import is_restored
from ._parquet_pyarrow import open_parquet
from ._remote_files import fetch
from ._typed import nullable, type_with_na

REQUESTS = 16  # for footers at a time


def is_http(path: str) -> bool:
    return path.startswith(("http://", "https://"))


def relative(path: str) -> str:
    """The place of a remote path in a mirror, which it cannot leave. It has no host, password or query."""
    parts = [unquote(one).replace("/", "%2F") for one in urlsplit(path).path.split("/")] if is_http(path) else path.split("/")
    return "/".join(one.replace(".", "%2E") if one == ".." else one for one in parts if one not in ("", ".")) or "file"


def files_at(system: Any, path: str) -> list[str]:
    """All files that a path may mean; the library chooses among them."""
    if not glob.has_magic(relative(path)) or system.exists(path):
        return list(system.find(path)) if system.isdir(path) else [path]
    matches = system.glob(path, detail=True)
    folders = [] if path.endswith("**") else [name for name, info in matches.items() if info["type"] == "directory"]
    return [name for name, info in matches.items() if info["type"] != "directory"] + [
        name for folder in folders for name in system.find(folder)]


@contextlib.contextmanager
def renamed(names: dict[str, str]) -> Iterator[None]:
    """Errors name the remote files, not their copies."""
    try:
        yield
    except Exception as problem:
        for local in sorted(names, key=len, reverse=True):
            problem.args = tuple(one.replace(local, names[local]) if isinstance(one, str) else one for one in problem.args)
        raise


class Mirror:
    """The temporary folder, while a dataframe is built. `paths` stand for the given ones."""

    def __init__(self, system: Any, given: list[str], endings: Sequence[str]) -> None:
        self.system, self.given, self.endings = system, given, endings
        self.paths: list[str] = []
        self.remote: dict[str, str] = {}  # by the local path
        self.fetched: set[str] = set()

    @contextlib.contextmanager
    def made(self) -> Iterator[None]:
        with tempfile.TemporaryDirectory(prefix="cdask-") as root, renamed(self.remote):
            for number, path in enumerate(self.given):
                self.add(os.path.join(os.path.abspath(root), str(number)), path)
            files = list_files(self.paths, self.endings)
            for local in {files[0], files[-1]}:  # which are asked for the types of Hive keys
                self.fetch_footer(local)
            yield

    def add(self, root: str, path: str) -> None:
        self.paths.append(f"{root}/{relative(path)}" if path.strip("/") else root)
        self.remote[self.paths[-1]] = path
        files = {f"{root}/{relative(name)}": name for name in files_at(self.system, path) if not name.endswith("/")}
        for local in files:
            os.makedirs(os.path.dirname(local), exist_ok=True)
        for local, name in files.items():
            if not os.path.isdir(local):  # object stores may have an empty object for a folder
                Path(local).touch()
                os.utime(local, (0, 0))
                self.remote[local] = name

    def fetch_footer(self, local: str) -> None:
        fetch(self.system, self.remote[local], local, ())
        os.utime(local, (0, 0))  # the order of the downloads must not decide which file is the newest
        self.fetched.add(local)

    def fetch_footers(self, files: list[str]) -> None:
        with ThreadPoolExecutor(REQUESTS if self.system.async_impl else 1) as pool:
            list(pool.map(self.fetch_footer, set(files) - self.fetched))

    def read(self, dataset: Any, names: list[str] | None, schema: Any, labels: list[str]) -> Any:
        """Stands for dataset.read()."""
        from ._io import from_pandas
        options = dataset.options
        options.blocksize, options.row_groups, options.aggregate_files = -1, 0, False
        local = dataset.read(names, schema, labels)
        index = False if options.index_off else options.index and options.index.decode()
        task = Download(self.system, [self.remote[file] for file in dataset.files], dataset.keys, local, index, names is None)
        numbers = from_pandas(pd.Series(np.arange(len(task.files))), npartitions=len(task.files))
        marked = {name: of for name, of in task.types.items() if is_restored(_arrow.kind_of(of))}
        like = pd.DataFrame({name: pd.Series([["a"]] * 2) if _carried.is_objects(of) else example(of)
                             for name, of in task.types.items()}, pd.RangeIndex(2)).set_axis(task.like_index)
        rows = numbers._mapped(_tasks.Call(task, (_tasks.Slot(0),), {}, True), _tasks.register(task), like, types=marked)
        rows = with_index_mark_of(with_marks_of(rows, local), local)
        return divided(rows, local.divisions) if local.known_divisions else rows


def with_type(column: pd.Series, dtype: Any) -> pd.Series:
    """A column of one file with the type that it has in all files together."""
    if _carried.is_carried(dtype) or _arrow.is_dates(dtype):
        return column
    column = nullable(column, dtype)
    if isinstance(dtype, pd.CategoricalDtype):
        return column
    return column.astype(type_with_na(dtype) if column.isna().any() else dtype)


class Download:
    """Makes the partition of a file."""

    __name__ = "read-parquet"

    def __init__(self, system: Any, files: list[str], keys: pd.DataFrame, local: Any, index: Any, is_whole: bool) -> None:
        """`keys` has a row for each file, and `local` is the dataframe of the mirror. `index` is as for read_parquet()."""
        self.system, self.files, self.keys, self.index, self.is_whole = system, files, keys, index, is_whole
        self.types = dict(zip(local._names(), local._types()))
        self.like_index, self.index_type = example_index(local._frame), _arrow.dtype(_abi.dk_frame_index_dtype(local._frame))
        self.is_sorted = local.known_divisions

    def __call__(self, numbers: pd.Series) -> pd.DataFrame:
        number = int(numbers.iloc[0])
        part = self.read(self.files[number])
        keys = self.keys.iloc[np.full(len(part), number)].set_axis(part.index)
        missing = pd.Series([None] * len(part), part.index, dtype=object)
        columns = {name: with_type(keys[name] if name in keys else part.get(name, missing), of).array
                   for name, of in self.types.items()}
        labels = keys[self.index] if self.index in keys else part.index.to_series()
        index = with_type(labels, self.index_type).array
        return pd.DataFrame(columns, pd.Index(index, name=self.like_index.name))

    def read(self, path: str) -> pd.DataFrame:
        from ._parquet import read_parquet
        with tempfile.NamedTemporaryFile(prefix="cdask-") as copy, renamed({copy.name: path}):
            fetch(self.system, path, copy.name, None if self.is_whole else [*self.types, self.index or ""])
            with open_parquet(copy.name) as file:
                if not file.metadata.num_rows:
                    return pd.DataFrame()
                own = [name for name in self.types if name in file.schema_arrow.names]
            rows = read_parquet(copy.name, columns=own, index=False if self.index in self.keys else self.index,
                                categories=[name for name in own if isinstance(self.types[name], pd.CategoricalDtype)],
                                calculate_divisions=self.is_sorted, dataset={"partitioning": None})
            return rows.compute(scheduler="sync")
