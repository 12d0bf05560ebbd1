"""Files that pandas reads: each one, or each table in it, is a partition, or several."""
from __future__ import annotations

import os
from collections.abc import Callable, Iterable
from typing import Any

import pandas as pd

from .. import _tasks
from ._file_systems import is_address
from ._listing import list_files
from ._mapped import Made, from_calls
from ._meta import as_meta
from ._typed import Typed


def files_of(paths: Any) -> list[str]:
    """The files behind paths and patterns, as read_csv finds them. Addresses stay as they are.   Errors: OSError."""
    given = [os.fspath(one) for one in ([paths] if isinstance(paths, (str, os.PathLike)) else paths)]
    if not any(map(is_address, given)):
        return list_files(given)
    return [file for path in given for file in ([path] if is_address(path) else list_files(path))]


def read_files(reader: Callable, paths: Any, meta: Any = None, **options: Any) -> Any:
    """A partition for each file, which `reader` makes of its path."""
    files = files_of(paths)
    meta = reader(files[0], **options) if meta is None else as_meta(meta)
    if isinstance(meta, pd.DataFrame) and meta.columns.is_unique:
        reader, options = Typed(_tasks.Call(reader, (_tasks.Slot(0),), options, True), meta, only_missing=True), {}
    return from_calls(Made(reader, [(file,) for file in files], (), options, None), meta, files=files)


def from_parts(reader: Callable, parts: list[Any], meta: Any = None, divisions: Any = None, files: Iterable[str] = (),
               **options: Any) -> Any:
    """A partition for each of `parts`, which `reader` makes of it. Whole numbers that some of them lack have one type in all."""
    meta = reader(parts[0], **options) if meta is None else as_meta(meta)
    reader = Typed(_tasks.Call(reader, (_tasks.Slot(0),), options, True), meta)
    return from_calls(Made(reader, [(part,) for part in parts], (), {}, None), meta, divisions, files)


def read_fwf(urlpath: Any, blocksize: Any = "default", storage_options: Any = None, meta: Any = None, **kwargs: Any) -> Any:
    """Reads files whose columns have fixed widths. pandas reads them, each into a partition.

    Follows :func:`dask.dataframe.read_fwf`.

    Parameters
    ----------
    urlpath : str, path, or list of them
        Paths and patterns.
    blocksize
        Ignored: each file is a partition.
    storage_options : dict, optional
        For paths that are addresses.
    meta : DataFrame, optional
        An example of a partition. Default: the first file is read now.
    **kwargs
        As of :func:`pandas.read_fwf`.

    Returns
    -------
    DataFrame
    """
    return read_files(pd.read_fwf, urlpath, meta, storage_options=storage_options, **kwargs)


def read_table(urlpath: Any, *args: Any, sep: str = "\t", **kwargs: Any) -> Any:
    """Reads text files whose fields stand between tabs into a lazy dataframe.

    Follows :func:`dask.dataframe.read_table`.

    Parameters
    ----------
    urlpath : str, path, or list of them
        Paths and patterns.
    *args
        As of :func:`read_csv`.
    sep : str
        What stands between fields.
    **kwargs
        As of :func:`read_csv`.

    Returns
    -------
    DataFrame
    """
    from ._csv import read_csv
    return read_csv(urlpath, *args, sep=kwargs.pop("delimiter", None) or sep, **kwargs)
