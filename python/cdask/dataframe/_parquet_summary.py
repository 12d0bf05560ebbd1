"""Writes the _metadata file of existing Parquet files."""
from __future__ import annotations

import os
import secrets
from typing import Any

from .. import _abi, _context, _errors
from ._file_systems import place_of
from ._listing import list_files
from ._parquet_pyarrow import open_parquet
from ._storage import is_url, open_file, staged_path, using


def create_metadata_file(paths: Any, root_dir: Any = None, out_dir: Any = None, engine: str = "pyarrow",
                         storage_options: Any = None, split_every: int = 32) -> Any:
    """Writes a file _metadata with the footers of Parquet files, for readers such as Dask and Spark.

    Follows :func:`dask.dataframe.io.parquet.create_metadata_file`.

    Parameters
    ----------
    paths : str, path, or list of them
        Files and globs.
    root_dir : str or path, optional
        The folder that the files' paths are relative to. Default: the deepest that has all of them, above any Hive folders.
    out_dir : str, path or False, optional
        Where the file goes. Default: `root_dir`. False: nothing is written.
    engine, split_every
        Ignored.
    storage_options : dict, optional
        For URLs: credentials, the endpoint and other options of the file system.

    Returns
    -------
    None or pyarrow.parquet.FileMetaData
        The footers, with ``out_dir=False``.

    Raises
    ------
    OSError
        There are no such files.
    ValueError
        A file is outside `root_dir`, or its schema differs from that of the first.
    """
    names = [paths] if isinstance(paths, (str, os.PathLike)) else list(paths)
    folders = {name: one for name, one in (("root", root_dir), ("out", out_dir)) if one not in (None, False)}
    places, storage = place_of("create_metadata_file", list(map(os.fsdecode, [*names, *folders.values()])), None, storage_options)
    folders = {name: one.rstrip("/") if is_url(one) else os.path.abspath(one) for name, one in zip(folders, places[len(names):])}
    with using(storage):
        files = list_files(places[:len(names)])
        root = folders.get("root") or dataset_root(files)
        summary = united_footers(files, root)
        if out_dir is False:
            return summary
        replace_summary(summary, os.path.join(folders.get("out", root), "_metadata"))
    return None


def dataset_root(files: list[str]) -> str:
    root = os.path.dirname(os.path.commonprefix(files))
    while "=" in os.path.basename(root):
        root = os.path.dirname(root)
    return root


def footer_of(path: str, root: str) -> Any:
    folder = os.path.join(root, "")
    if not path.startswith(folder):
        raise ValueError(f"create_metadata_file: {path} is not below {root}: pass another root_dir")
    with open_file(path) as opened, open_parquet(opened) as file:
        footer = file.metadata
    footer.set_file_path(path.removeprefix(folder))
    return footer


def united_footers(files: list[str], root: str) -> Any:
    summary = footer_of(files[0], root)
    for path in files[1:]:
        if not (footer := footer_of(path, root)).schema.equals(summary.schema):
            raise ValueError(f"create_metadata_file: {path} has another schema than {files[0]}: write both with the same types")
        summary.append_row_groups(footer)
    return summary


def replace_summary(summary: Any, path: str) -> None:
    """Readers see the old file or the whole new one."""
    run, is_written = secrets.token_hex(8).encode(), False
    staged = staged_path(path, run, b"w")
    try:
        summary.write_metadata_file(staged)
        is_written = True
    finally:
        _errors.call(_abi.dk_commit_file, _context.current(), os.fsencode(path), run, is_written)
