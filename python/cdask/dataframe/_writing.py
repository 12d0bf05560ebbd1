"""Dataframes as files. The library writes what it can write as pandas does; else pandas writes each partition."""
from __future__ import annotations

import ctypes
import glob
import os
import warnings
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from .. import _abi, _compute, _labels
from .._carried import is_objects
from .._collections import compute as compute_all
from .._warnings import _callers_level
from ..delayed import delayed
from ._arguments import name_list
from ._collections import Collection
from ._file_places import from_root
from ._hdf import write_hdf
from ._nullable import needs_pandas_to_write


class Unfinished:
    """A file that has its name when the block ends well, and is gone when it does not."""

    def __init__(self, path: Any, mode: str = "w") -> None:
        """What is added to a file, and what is somewhere else, is written there at once."""
        self.path = path
        is_new = isinstance(path, (str, os.PathLike)) and "://" not in os.fspath(path) and mode.startswith("w")
        self.beside = f"{os.fspath(path)}.{os.getpid()}.part" if is_new else None

    def __enter__(self) -> Any:
        return self.beside or self.path

    def __exit__(self, kind: Any, *_: Any) -> None:
        if self.beside is not None and kind is None:
            os.replace(self.beside, self.path)
        elif self.beside is not None and os.path.exists(self.beside):
            os.remove(self.beside)


def packing(path: Any, compression: Any) -> Any:
    """What pandas' "infer" means for the file that gets this name."""
    kinds = {".gz": "gzip", ".bz2": "bz2", ".zip": "zip", ".xz": "xz", ".zst": "zstd", ".tar": "tar"}
    if compression != "infer" or not isinstance(path, (str, os.PathLike)):
        return None if compression == "infer" else compression
    return kinds.get(os.path.splitext(os.fspath(path))[1].lower())


def write_part(part: Any, method: str, path: Any, options: dict[str, Any]) -> Any:
    """part.to_csv(path, **options), or another method of pandas."""
    options = {**options, "compression": packing(path, options.get("compression"))}
    with Unfinished(path, options.get("mode", "w")) as name:
        getattr(part, method)(name, **options)
    return path


def write_arrow(rows: Any, path: Any, compression: str | None, chunksize: int | None, stream: bool,
                options: dict[str, Any]) -> None:
    """Computes all rows, and has pyarrow write them: it finds the type of objects by all values."""
    import pyarrow as pa

    from ._file_types import with_intervals
    part = with_intervals(rows.compute(**options), [name for name, of in zip(rows.columns, rows._types()) if is_objects(of)])
    table, is_packed = pa.Table.from_pandas(part), compression not in (None, "none", "uncompressed")
    settings = pa.ipc.IpcWriteOptions(compression=compression if is_packed else None)
    begin = pa.ipc.new_stream if stream else pa.ipc.new_file
    with Unfinished(path) as name, begin(name, table.schema, options=settings) as sink:
        sink.write_table(table, chunksize or 131072)


def make_folder(path: str) -> None:
    """Makes the folder for the files of partitions, but none above it, whose name may be mistyped.   Errors: OSError."""
    above = os.path.dirname(os.path.abspath(path))
    if not os.path.isdir(above):
        raise OSError(f"Cannot save file into a non-existent directory: '{above}'")
    os.makedirs(path or ".", exist_ok=True)


def tell_of_older(paths: Sequence[str], there: Iterable[str], method: str, remedy: str) -> None:
    """Warns of files beside those that are written: who reads them all gets the rows of both."""
    written = set(map(os.path.abspath, paths))
    older = sorted(path for path in there if os.path.abspath(path) not in written)
    if older:
        which = (f"is a file {older[0]}, which stays" if len(older) == 1 else
                 f"are {len(older)} files such as {older[0]}, which stay")
        warnings.warn(f"{method}: beside what is written there {which}: who reads all gets those rows, too. {remedy}",
                      UserWarning, stacklevel=_callers_level())


def paths_of(filename: Any, count: int, name_function: Callable[[int], str] | None, method: str = "to_csv",
             is_added: bool = False) -> list[Any]:
    """A path for each partition. Unless rows are added to older files, the user is told of those that stay as they are.
    Errors: ValueError."""
    if isinstance(filename, Sequence) and not isinstance(filename, str):
        if len(filename) != count:
            raise ValueError(f"{method}(): there are {len(filename)} paths for {count} partitions")
        return list(map(from_root, filename))
    name = name_function or (lambda number: str(number).zfill(len(str(count - 1))))
    names = [name(i) for i in range(count)]
    if names != sorted(names):
        raise ValueError(f"{method}(): the names that name_function gives have to be in the order of the partitions, as files "
                         "are read in the order of their names")
    pattern = os.fspath(from_root(filename))
    is_here = "://" not in pattern
    if "*" not in pattern:
        pattern = f"{pattern.rstrip('/')}/*.part"
    if pattern.count("*") > 1:
        raise ValueError(f"{method}(): {pattern!r} has more than one *, which stands for the partition")
    if is_here and "*" in os.path.basename(pattern):
        make_folder(os.path.dirname(pattern))
    paths = [pattern.replace("*", one) for one in names]
    if is_here and not is_added and "*" in pattern:
        there = glob.glob("*".join(map(glob.escape, pattern.split("*"))))
        tell_of_older(paths, there, method, "Remove what is no longer wanted")
    return paths


def is_here(paths: Sequence[Any]) -> bool:
    """Whether the library can write to these paths."""
    return all(isinstance(path, (str, os.PathLike)) and "://" not in os.fspath(path) for path in paths)


def native_packing(compression: Any, paths: Sequence[Any]) -> bytes | None:
    """The library's name for a compression; None: it does not have it."""
    kinds = {packing(path, compression) for path in paths}
    known = {None: b"none", "gzip": b"gzip", "zstd": b"zstd"}
    return None if len(kinds) > 1 or isinstance(compression, Mapping) else known.get(kinds.pop())


def csv_options(given: Mapping[str, Any], paths: Sequence[Any]) -> Any:
    """What the library is told to write CSV files; None: pandas has to do it."""
    options = {key: value for key, value in given.items() if value is not None}
    sep, compression = options.pop("sep", ","), native_packing(options.pop("compression", None), paths)
    header, index, missing = options.pop("header", True), options.pop("index", True), options.pop("na_rep", "")
    known = options.pop("mode", "w") in ("w", "wt") and options.pop("encoding", "utf-8").lower() in ("utf-8", "utf8")
    known = known and isinstance(sep, str) and len(sep.encode()) == 1 and sep not in "\"\r\n" and isinstance(missing, str)
    if options or not known or not is_here(paths) or compression is None or not isinstance(header, bool) or \
            not isinstance(index, bool):
        return None
    return _abi.dk_file_options(format=b"csv", compression=compression, no_index=not index, sep=sep.encode(),
                                no_header=not header, na_rep=missing.encode())


def json_options(given: Mapping[str, Any], paths: Sequence[Any]) -> Any:
    """What the library is told to write JSON lines; None: pandas has to do it."""
    options = {key: value for key, value in given.items() if value is not None}
    compression = native_packing(options.pop("compression", None), paths)
    digits, unit = options.pop("double_precision", 10), options.pop("date_unit", "ms")
    known = options.pop("lines", False) is True and options.pop("orient", "records") == "records" and \
        options.pop("force_ascii", True) is True and options.pop("date_format", "epoch") == "epoch" and \
        options.pop("mode", "w") == "w" and unit in ("s", "ms", "us", "ns") and digits in range(1, 16)
    if options or not known or not is_here(paths) or compression is None:
        return None
    return _abi.dk_file_options(format=b"json", compression=compression, double_precision=digits, force_ascii=True,
                                date_unit=unit.encode())


class Writing(Collection):
    """The methods of DataFrame and Series that write files."""

    __slots__ = ()

    def _write(self, method: str, paths: list[Any], filled: Any, settings: list[dict[str, Any]], compute: bool,
               options: dict[str, Any]) -> list[Any]:
        """Writes a file for each partition. `settings` are those of pandas, if the library cannot do what `filled` says."""
        rows: Any = self
        if filled is not None and compute:
            written = type(rows.to_frame() if hasattr(rows, "to_frame") else rows)(
                _abi.dk_to_files(rows._frame, name_list(paths), ctypes.byref(filled)))
            written.compute(**options)
            return paths
        writes = [delayed(write_part)(part, method, path, one) for part, path, one in zip(rows.partitions, paths, settings)]
        return list(compute_all(*writes, **options)) if compute else writes

    def to_csv(self, filename: Any = None, single_file: bool = False, encoding: str = "utf-8", mode: str = "wt",
               name_function: Callable[[int], str] | None = None, compression: str | None = "infer", compute: bool = True,
               scheduler: Any = None, storage_options: dict[str, Any] | None = None,
               header_first_partition_only: bool | None = None, compute_kwargs: dict[str, Any] | None = None,
               **kwargs: Any) -> Any:
        """Writes a CSV file for each partition, or one for all. A file has its name when it is complete.

        Follows :meth:`dask.dataframe.DataFrame.to_csv`.

        Parameters
        ----------
        filename : str or list of str, optional
            A path with a `*`, which stands for the number of the partition; a folder; or a path for each partition. Default: no
            file is written, and the result is the text, as of pandas. The folder of numbered files is made if need be.
        single_file : bool
            Whether all partitions are written to one file, one after the other.
        encoding : str
        mode : str
            "wt" writes new files, "at" adds to those that there are.
        name_function : callable, optional
            Gives the text that stands for a partition, by its number.
        compression : str, optional
            Such as "gzip". Default: what the names of the files say. None: none.
        compute : bool
            False: a list of delayed objects that write the files.
        scheduler
            As in :func:`cdask.compute`.
        storage_options : dict, optional
            For paths that are addresses.
        header_first_partition_only : bool, optional
            Whether only the first partition has the names of the columns. Default: if there is one file.
        compute_kwargs : dict, optional
            Further parameters of :func:`cdask.compute`.
        **kwargs
            As of :meth:`pandas.DataFrame.to_csv`.

        Returns
        -------
        list or str
            The paths, or the text.
        """
        rows: Any = self
        if filename is None:
            return rows.compute().to_csv(**kwargs)
        filename = from_root(filename)
        first_only = single_file if header_first_partition_only is None else header_first_partition_only
        if single_file and not first_only:
            raise ValueError("header_first_partition_only cannot be False in the single file mode.")
        count, header = rows.npartitions, kwargs.pop("header", True)
        given = {"encoding": encoding, "mode": mode.replace("t", ""), "compression": compression,
                 "storage_options": storage_options, **kwargs}
        options = {**({} if scheduler is None else {"scheduler": scheduler}), **(compute_kwargs or {})}
        paths = [filename] if single_file else paths_of(filename, count, name_function, "to_csv", "a" in mode)
        by_pandas = needs_pandas_to_write(rows) or _labels.shared(rows._names())
        filled = None if by_pandas else csv_options({**given, "header": header}, paths)
        settings = [{**given, "header": header if i == 0 or not first_only else False} for i in range(count)]
        if not single_file:
            return self._write("to_csv", paths, None if first_only else filled, settings, compute, options)
        if filled is not None:
            _compute.to_file(rows._frame, os.fsencode(filename), filled, **options)
            return paths
        with Unfinished(filename, given["mode"]) as name:
            packed = packing(filename, compression)
            for i, part in enumerate(rows.partitions):
                mode_now = given["mode"] if i == 0 else given["mode"].replace("w", "a").replace("x", "a")
                part.compute(**options).to_csv(name, **{**settings[i], "mode": mode_now, "compression": packed})
        return paths

    def to_json(self, url_path: Any = None, orient: str = "records", lines: bool | None = None, storage_options: Any = None,
                compute: bool = True, encoding: str = "utf-8", errors: str = "strict", compression: str | None = "infer",
                compute_kwargs: dict[str, Any] | None = None, name_function: Callable[[int], str] | None = None,
                **kwargs: Any) -> Any:
        """Writes a JSON file for each partition: an object in each line, or what `orient` says. A file has its name when it is
        complete.

        Follows :meth:`dask.dataframe.DataFrame.to_json`.

        Parameters
        ----------
        url_path : str or list of str, optional
            A path with a `*`, which stands for the number of the partition; a folder; or a path for each partition. Default: no
            file is written, and the result is the text, as of pandas.
        orient : str
            As of :meth:`pandas.DataFrame.to_json`.
        lines : bool, optional
            Whether each row is a line. Default: if `orient` is "records".
        storage_options : dict, optional
            For paths that are addresses.
        compute : bool
            False: a list of delayed objects that write the files.
        encoding : "utf-8"
        errors : "strict"
        compression : str, optional
            Such as "gzip". Default: what the names of the files say. None: none.
        compute_kwargs : dict, optional
            Parameters of :func:`cdask.compute`.
        name_function : callable, optional
            Gives the text that stands for a partition, by its number.
        **kwargs
            As of :meth:`pandas.DataFrame.to_json`.

        Returns
        -------
        list or str
            The paths, or the text.
        """
        rows: Any = self
        if url_path is None:
            return rows.compute().to_json(orient=orient, lines=bool(lines), **kwargs)
        if encoding.lower() not in ("utf-8", "utf8") or errors != "strict":
            raise NotImplementedError("to_json: files are written in UTF-8")
        given = {"orient": orient, "lines": orient == "records" if lines is None else lines, "compression": compression,
                 "storage_options": storage_options, **kwargs}
        paths = paths_of(url_path, rows.npartitions, name_function, "to_json")
        is_known = hasattr(rows, "columns") and not needs_pandas_to_write(rows) and not _labels.shared(rows._names())
        filled = json_options(given, paths) if is_known else None
        return self._write("to_json", paths, filled, [given] * rows.npartitions, compute, compute_kwargs or {})

    def to_feather(self, path: Any, compression: str | None = "lz4", chunksize: int | None = None, *, stream: bool = False,
                   **options: Any) -> None:
        """Writes all partitions into one Feather file, which is an Arrow file. It has its name when it is complete.

        Follows :meth:`pandas.DataFrame.to_feather`. Labels that are not only numbers of rows become a column, which pandas and
        cdask read as the index. Lists, decimals, periods and other objects need all rows in memory.

        Parameters
        ----------
        path : str or path
        compression : "lz4", "zstd", "uncompressed" or None
        chunksize : int, optional
            Rows of a record batch at most. Default: 131,072.
        stream : bool
            Whether it is written as Arrow's stream, for readers that begin before the end is there.
        **options
            `scheduler`, `get` and `num_workers` as in :func:`cdask.compute`.

        Returns
        -------
        None
        """
        rows: Any = self
        path = from_root(path)
        if needs_pandas_to_write(rows):
            write_arrow(rows if hasattr(rows, "columns") else rows.to_frame(), path, compression, chunksize, stream, options)
            return
        filled = _abi.dk_file_options(format=b"arrows" if stream else b"arrow", compression=(compression or "none").encode(),
                                      group_rows=chunksize or 0)
        _compute.to_file(rows._frame, os.fsencode(path), filled, **options)

    def to_hdf(self, path_or_buf: Any, key: str, mode: str = "a", append: bool = False, scheduler: Any = None,
               name_function: Callable[[int], str] | None = None, compute: bool = True, lock: Any = None,
               dask_kwargs: dict[str, Any] | None = None, **kwargs: Any) -> Any:
        """Writes an HDF5 table, partition by partition. pandas does it, which needs PyTables.

        Follows :meth:`dask.dataframe.DataFrame.to_hdf`.

        Parameters
        ----------
        path_or_buf : str or path
            A `*` in it stands for the number of the partition: each is a file then.
        key : str
            The name of the table. A `*` in it stands for the number of the partition: each is a table then.
        mode : "a", "w" or "r+"
            "w": the file begins anew.
        append : bool
            Whether the rows are added to those that the table has.
        scheduler
            As in :func:`cdask.compute`.
        name_function : callable, optional
            Gives the text that stands for a partition, by its number.
        compute : bool
            False: a delayed object that writes all.
        lock
            Makes no difference: partitions are written one after the other.
        dask_kwargs : dict, optional
            Parameters of :func:`cdask.compute`.
        **kwargs
            As of :meth:`pandas.DataFrame.to_hdf`.

        Returns
        -------
        list or Delayed
            The paths.
        """
        rows: Any = self
        path = os.fspath(from_root(path_or_buf))
        if path.count("*") + key.count("*") > 1:
            raise ValueError("A maximum of one asterisk is accepted in file path and dataset key")
        width = len(str(rows.npartitions - 1))
        names = [name_function(i) if name_function else str(i).zfill(width) for i in range(rows.npartitions)]
        paths = [path.replace("*", name) for name in names]
        settings = {"format": "table", **kwargs}
        beside = [f"{one}.{os.getpid()}.part" for one in paths]
        last: Any = None
        for i, part in enumerate(rows.partitions):
            is_first, is_last = i == 0 or "*" in path, i == len(paths) - 1 or "*" in path
            added = append or not (is_first or "*" in key)
            last = delayed(write_hdf)(part, paths[i], beside[i], last,
                                      {**settings, "key": key.replace("*", names[i]), "append": added,
                                       "mode": mode if is_first else "a"}, is_first, is_last)
        if not compute:
            return last
        try:
            last.compute(**({} if scheduler is None else {"scheduler": scheduler}), **(dask_kwargs or {}))
        finally:
            for one in filter(os.path.exists, beside):
                os.remove(one)
        return list(dict.fromkeys(paths))


def to_csv(df: Any, filename: Any, **kwargs: Any) -> list[Any]:
    """Writes a lazy dataframe as CSV files, one for each partition or one for all.

    Follows :func:`dask.dataframe.to_csv`.

    Parameters
    ----------
    df : DataFrame or Series
    filename : str or list of str
        A path with a `*`, which stands for the number of the partition; a folder; or a path for each partition.
    **kwargs
        Other parameters of :meth:`DataFrame.to_csv`.

    Returns
    -------
    list
        The paths.
    """
    return df.to_csv(filename, **kwargs)


def to_json(df: Any, url_path: Any, **kwargs: Any) -> list[Any]:
    """Writes a lazy dataframe as JSON files, one for each partition.

    Follows :func:`dask.dataframe.to_json`.

    Parameters
    ----------
    df : DataFrame or Series
    url_path : str or list of str
        A path with a `*`, which stands for the number of the partition; a folder; or a path for each partition.
    **kwargs
        Other parameters of :meth:`DataFrame.to_json`.

    Returns
    -------
    list
        The paths.
    """
    return df.to_json(url_path, **kwargs)


def to_hdf(df: Any, path: Any, key: str, **kwargs: Any) -> list[Any]:
    """Writes a lazy dataframe as an HDF5 table.

    Follows :func:`dask.dataframe.to_hdf`.

    Parameters
    ----------
    df : DataFrame or Series
    path : str or path
        A `*` in it stands for the number of the partition: each is a file then.
    key : str
        The name of the table.
    **kwargs
        Other parameters of :meth:`DataFrame.to_hdf`.

    Returns
    -------
    list
        The paths.
    """
    return df.to_hdf(path, key, **kwargs)
