"""Writes Parquet files under the names of Dask's options."""
from __future__ import annotations

import ctypes
import os
import re
import shutil
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import quote

import pandas as pd

from .. import _abi, _arrow, _errors, _labels
from ._arguments import name_list, refuse
from ._collections import Collection
from ._file_systems import place_of
from ._nullable import needs_pandas_to_write, restoring
from ._parquet_elsewhere import write_elsewhere
from ._parquet_objects import PandasFile, written_by_pandas
from ._writing import tell_of_older

# Options that ask for what happens anyway.
ACCEPTED: dict[str, tuple[Any, ...]] = {"engine": (None, "auto", "pyarrow", "fastparquet")}


def folder_at(path: str) -> Path:
    """Where the files go."""
    return Path(os.path.expanduser(path.removeprefix("file://")))


def types_in(schema: Any, frame: Any) -> dict[str, Any]:
    """The types that columns shall have in the files, by their names.   Errors: TypeError, ValueError."""
    import pyarrow as pa  # which takes a while
    if schema is None or (isinstance(schema, str) and schema == "infer"):
        return {}
    if not isinstance(schema, (pa.Schema, Mapping)):
        raise TypeError(f"to_parquet(schema={schema!r}): expected a pyarrow.Schema, a dict of types by column, 'infer' or None")
    fields = {field.name: field.type for field in schema} if isinstance(schema, pa.Schema) else dict(schema)
    unknown = [name for name in fields if name not in frame.columns and name != frame.index.name
               and not name.startswith("__")]  # as an index without a name is called
    if unknown:
        raise ValueError(f"to_parquet(schema=...): there is no column {unknown[0]!r}; there are {list(frame.columns)}")
    wrong = [name for name, of in fields.items() if not isinstance(of, pa.DataType)]
    if wrong:
        raise TypeError(f"to_parquet(schema=...): the type of {wrong[0]!r} is {fields[wrong[0]]!r}: expected one of pyarrow, "
                        "such as pyarrow.int32()")
    return fields


def take_place(made: Path, folder: Path) -> None:
    """Puts a folder in the place of another one."""
    if folder.is_dir():
        shutil.rmtree(folder)
    made.rename(folder)


def next_number(folder: Path) -> int:
    """Behind the files that there are."""
    found = [re.fullmatch(r"part\.(\d+)\.parquet", path.name) for path in folder.rglob("*.parquet")]
    return max((int(one[1]) + 1 for one in found if one), default=0)


def last_of(folder: Path) -> Path | None:
    """The file behind which others are appended."""
    number = next_number(folder) - 1
    return next(iter(folder.rglob(f"part.{number}.parquet")), None) if number >= 0 else None


def check_appended(frame: Any, last: Path, keys: list[str], write_index: bool) -> None:
    """Whether the rows have the columns and types of those in a file of the folder.   Errors: ValueError."""
    from ._parquet import read_parquet
    there, all_there = read_parquet(last), read_parquet(last, index=False)
    before = {name: str(dtype) for name, dtype in (there if write_index else all_there).dtypes.items() if name not in keys}
    now = {name: str(dtype) for name, dtype in frame.dtypes.items() if name not in keys}
    if set(before) != set(now):
        raise ValueError(f"Appended columns not the same: {last} has {list(before)}, and the rows to append {list(now)}")
    differ = [f"{name} is {now[name]}, and {before[name]} there" for name in now if now[name] != before[name]]
    if differ:
        raise ValueError(f"Appended dtypes differ from those in {last}: {'; '.join(differ)}: change them by astype()")


def check_divisions(frame: Any, last: Path) -> None:
    """Whether the labels go on behind those of the last file, where both are known.   Errors: ValueError."""
    from ._parquet import read_parquet
    end, first = read_parquet(last, calculate_divisions=True).divisions[-1], frame.divisions[0]
    if end is not None and isinstance(first, type(end)) and first <= end:
        raise ValueError(f"to_parquet: the divisions overlap with previously written divisions: the labels begin with {first}, "
                         f"and those in {last} end with {end}: append rows behind them, or set ignore_divisions=True")


def metadata_list(given: Mapping[Any, Any] | None) -> list[str]:
    """Keys, each with its value behind it.   Errors: ValueError."""
    texts = [one.decode() if isinstance(one, bytes) else str(one) for pair in (given or {}).items() for one in pair]
    if {"pandas", "ARROW:schema"} & set(texts[::2]):
        raise ValueError("User-defined key/value metadata (custom_metadata) can not contain a 'pandas' key, "
                         "nor 'ARROW:schema': these are written anyway")
    return texts


class Divided:
    """Writes a partition as files in folders that are called after the values of some columns: year=2024/part.0.parquet."""

    __name__ = "to_parquet"

    def __init__(self, folder: Path, keys: list[str], first_number: int, names: list[str] | None,
                 options: dict[str, Any], by_pandas: PandasFile | None) -> None:
        """`by_pandas` writes the files if they have types that the library's tables do not have."""
        self.folder, self.keys, self.options, self.by_pandas = folder.absolute(), keys, options, by_pandas
        self.first_number, self.names = first_number, names

    def __call__(self, part: Any, partition_info: Any = None) -> pd.DataFrame:
        number = 0 if partition_info is None else partition_info["number"]
        name = self.names[number] if self.names else f"part.{number + self.first_number}.parquet"
        written = {"path": [], "rows": []} if partition_info is None else self.write(part, name)
        return pd.DataFrame(written).astype({"path": "str", "rows": "int64"})

    def write(self, part: Any, name: str) -> dict[str, list[Any]]:
        written: dict[str, list[Any]] = {"path": [], "rows": []}
        for values, rows in part.groupby(self.keys, observed=True, dropna=False, sort=True):
            folder = self.folder.joinpath(*(f"{key}={folder_text(value)}" for key, value in zip(self.keys, values)))
            folder.mkdir(parents=True, exist_ok=True)
            self.write_file(rows.drop(columns=self.keys), folder / name)
            written["path"].append(str(folder / name))
            written["rows"].append(len(rows))
        return written

    def write_file(self, rows: pd.DataFrame, path: Path) -> None:
        if self.by_pandas is not None:
            self.by_pandas.write(rows, path)
            return
        metadata, filled = self.options["metadata"], {key: one for key, one in self.options.items() if key != "metadata"}
        options, table = _abi.dk_to_parquet_options(metadata=name_list(metadata), **filled), _arrow.table(rows)
        try:
            _errors.call(_abi.dk_table_to_parquet, table, os.fsencode(path), ctypes.byref(options))
        finally:
            _abi.dk_table_unref(table)


def folder_text(value: Any) -> str:
    """A value in the name of a folder, as Hive writes it."""
    return "__HIVE_DEFAULT_PARTITION__" if pd.isna(value) else quote(str(value), safe=" :-.,+()@")


def write_metadata(folder: Path) -> None:
    """Puts what all files say of themselves into _metadata, and their columns into _common_metadata."""
    from pyarrow import parquet  # which takes a while
    whole = None
    paths = sorted((path for path in folder.rglob("*") if path.is_file() and path.suffix in (".parquet", ".parq", ".pq")
                    and not path.name.startswith(("_", "."))), key=lambda path: [int(one) if one.isdigit() else one
                                                                                 for one in re.split(r"(\d+)", str(path))])
    for path in paths:
        found = parquet.read_metadata(path)
        found.set_file_path(str(path.relative_to(folder)))
        if whole is None:
            whole = found
        else:
            whole.append_row_groups(found)
    if whole is None:
        return
    beside = folder / f"_metadata.{os.getpid()}.part"
    parquet.write_metadata(parquet.read_schema(paths[0]), beside)
    beside.replace(folder / "_common_metadata")
    whole.write_metadata_file(beside)
    beside.replace(folder / "_metadata")


class ParquetWriting(Collection):
    """The method of DataFrame that writes Parquet files."""

    __slots__ = ()

    def to_parquet(self, path: Any, compression: str | None = "snappy", write_index: bool = True, append: bool = False,
                   overwrite: bool = False, ignore_divisions: bool = False, partition_on: Any = None,
                   storage_options: Any = None, custom_metadata: Any = None, write_metadata_file: bool | None = None,
                   compute: bool = True, compute_kwargs: dict[str, Any] | None = None, schema: Any = "infer",
                   name_function: Callable[[int], str] | None = None, filesystem: Any = None, engine: str | None = None,
                   row_group_size: int | None = None) -> Any:
        """Writes a Parquet file for each partition: part.0.parquet, part.1.parquet and so on.

        Follows :meth:`dask.dataframe.DataFrame.to_parquet`. A file is there when it is complete.

        Parameters
        ----------
        path : str or path
            The folder, which is made if need be.
        compression : "snappy", "zstd", "gzip", "lz4" or None
        write_index : bool
            Whether the labels of the rows are written, too.
        append : bool
            Whether the files are numbered on from those that there are.
        overwrite : bool
            Whether the folder is replaced, with all that is in it, when the files are written. They may be made of those that
            are there.
        ignore_divisions : bool
            Whether labels may be appended that begin before those of the last file end. Otherwise that is an error, if both
            are known.
        partition_on : str or list of str, optional
            Columns whose values become folders: year=2024/part.0.parquet. Each partition has a file in each folder of its values.
        storage_options : dict, optional
            What fsspec is told of addresses such as s3://bucket/folder.
        custom_metadata : dict, optional
            Texts that are written into each file, beside the columns.
        write_metadata_file : bool, optional
            Whether a file _metadata has what all files say of themselves, so that readers need not open them. Default: if there
            is one, which is written anew.
        compute : bool
            False: a lazy dataframe of the paths, which writes the files when it is computed.
        compute_kwargs : dict, optional
            Parameters of :func:`cdask.compute`.
        schema : "infer", pyarrow.Schema or dict
            The types of columns in the files, by name, where they are not the usual ones.
        name_function : callable, optional
            Gives the name of a file by the number of its partition.
        filesystem : "fsspec", "arrow" or a file system of these, optional
            Where the folder is. What is not on this machine gets the files when all are written.
        engine : str, optional
            The library writes the files itself.
        row_group_size : int, optional
            Rows of a group at most, which readers pass over by what it says of its values. Default: 131,072.

        Returns
        -------
        None or DataFrame
        """
        refuse("to_parquet", {"engine": engine}, **ACCEPTED)
        if shared := _labels.shared(self._names()):
            raise ValueError(f"Duplicate column names found: {shared}: give each column of the file a name of its own")
        if append and overwrite:
            raise ValueError("Cannot use both `overwrite=True` and `append=True`!")
        path, system = place_of("to_parquet", path, filesystem, storage_options)
        if system is not None:
            if append or not compute:
                raise NotImplementedError("to_parquet: files of other machines are written at once, and none are appended: write "
                                          "the folder on this machine, and copy it")
            write_elsewhere(system, path if isinstance(path, str) else path[0], lambda made: self.to_parquet(
                made, compression, write_index, partition_on=partition_on, custom_metadata=custom_metadata, schema=schema,
                write_metadata_file=write_metadata_file, compute_kwargs=compute_kwargs, name_function=name_function,
                row_group_size=row_group_size), overwrite)
            return None
        if compression is not None and not isinstance(compression, str):
            raise TypeError(f"to_parquet(compression={compression!r}): expected one name for all columns, or None")
        frame: Any = self
        types = types_in(schema, frame)
        folder = folder_at(path)
        keys = [partition_on] if isinstance(partition_on, str) else list(partition_on or ())
        missing = [key for key in keys if key not in frame.columns]
        if missing or len(keys) == len(frame.columns):
            raise ValueError("No data left to save outside partition columns" if not missing else
                             f"Partitioning on non-existent column. partition_on={keys} columns={list(frame.columns)}")
        settings = {"compression": (compression or "none").lower().encode(), "no_index": not write_index,
                    "row_group_size": row_group_size or 0}
        metadata = metadata_list(custom_metadata)
        options = _abi.dk_to_parquet_options(metadata=name_list(metadata), **settings)
        last = last_of(folder) if append else None
        if last is not None:
            check_appended(frame, last, keys, write_index)
            if write_index and not ignore_divisions:
                check_divisions(frame, last)
        if append:
            options.first_number = next_number(folder)
        names = None
        if name_function is not None and not callable(name_function):
            raise ValueError("``name_function`` must be a callable with one argument.")
        if name_function is not None:
            names = [name_function(i + options.first_number) for i in range(frame.npartitions)]
            if len(set(names)) < len(names):
                raise ValueError("``name_function`` must produce unique filenames.")
            options.names = name_list(names)
        if overwrite and not compute:
            raise NotImplementedError("to_parquet: overwrite=True needs compute=True")
        if overwrite and folder.resolve() == Path.cwd():
            raise ValueError("Cannot clear the contents of the current working directory!")
        made = folder.with_name(f".{folder.name}.{os.getpid()}.part") if overwrite else folder
        if keys:
            is_plain = not types and not needs_pandas_to_write(frame) and restoring(frame._frame) is None
            write = Divided(made, keys, options.first_number, names, {**settings, "metadata": metadata},
                            None if is_plain else PandasFile(frame, settings, metadata, types))
            written = frame.map_partitions(write, meta=write(None))
        elif types or needs_pandas_to_write(frame) or any(map(_arrow.is_dates, frame._types())):
            written = written_by_pandas(frame, made, names, options.first_number, PandasFile(frame, settings, metadata, types))
        else:
            written = type(frame)(_abi.dk_to_parquet(frame._frame, os.fsencode(made), ctypes.byref(options)))
        if not compute:
            return written
        try:
            paths = written.compute(**(compute_kwargs or {})).path
            if not append and not overwrite:
                tell_of_older(list(paths), map(str, folder.rglob("*.parquet")), "to_parquet",
                              "Pass overwrite=True to replace the folder")
            if write_metadata_file or (write_metadata_file is None and (made / "_metadata").exists()):
                write_metadata(made)
            if overwrite:
                take_place(made, folder)
        finally:
            if overwrite:
                shutil.rmtree(made, ignore_errors=True)
        return None


def to_parquet(df: Any, path: Any, compression: str | None = "snappy", write_index: bool = True, append: bool = False,
               overwrite: bool = False, **kwargs: Any) -> Any:
    """Writes a lazy dataframe as Parquet files, one for each partition.

    Follows :func:`dask.dataframe.to_parquet`.

    Parameters
    ----------
    df : DataFrame
    path : str or path
        The folder, which is made if need be.
    compression : "snappy", "zstd", "gzip", "lz4" or None
    write_index : bool
        Whether the labels of the rows are written, too.
    append : bool
        Whether the files are numbered on from those that there are.
    overwrite : bool
        Whether the folder is replaced, with all that is in it.
    **kwargs
        Other parameters of :meth:`DataFrame.to_parquet`.

    Returns
    -------
    None or DataFrame
    """
    return df.to_parquet(path, compression=compression, write_index=write_index, append=append, overwrite=overwrite, **kwargs)
