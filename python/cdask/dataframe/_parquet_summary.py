"""Writes the _metadata file of existing Parquet files."""
from __future__ import annotations

import os
import secrets
from typing import Any

from ._by_files import local_files
from ._parquet_pyarrow import open_parquet


def create_metadata_file(paths: Any, root_dir: Any = None, out_dir: Any = None, engine: str = "pyarrow",
                         storage_options: Any = None, split_every: int = 32) -> Any:
    """Writes a file _metadata with the footers of local Parquet files, for readers such as Dask and Spark.

    Follows :func:`dask.dataframe.io.parquet.create_metadata_file`.

    Parameters
    ----------
    paths : str, path, or list of them
        Files and globs.
    root_dir : str or path, optional
        The folder that the files' paths are relative to. Default: the deepest that has all of them, above any Hive folders.
    out_dir : str, path or False, optional
        Where the file goes. Default: `root_dir`. False: nothing is written.
    engine, storage_options, split_every
        Ignored.

    Returns
    -------
    None or pyarrow.parquet.FileMetaData
        The footers, with ``out_dir=False``.

    Raises
    ------
    OSError
        There are no such files, or they are remote.
    ValueError
        A file is outside `root_dir`, or its schema differs from that of the first.
    """
    files = local_files("create_metadata_file", paths)
    root = dataset_root(files) if root_dir is None else os.path.abspath(root_dir)
    summary = footer_of(files[0], root)
    for path in files[1:]:
        if not (footer := footer_of(path, root)).schema.equals(summary.schema):
            raise ValueError(f"create_metadata_file: {path} has another schema than {files[0]}: write both with the same types")
        summary.append_row_groups(footer)
    if out_dir is False:
        return summary
    replace_summary(summary, root if out_dir is None else os.fspath(out_dir))
    return None


def dataset_root(files: list[str]) -> str:
    root = os.path.commonpath([os.path.dirname(path) for path in files])
    while "=" in os.path.basename(root):
        root = os.path.dirname(root)
    return root


def footer_of(path: str, root: str) -> Any:
    if os.path.commonpath([path, root]) != root:
        raise ValueError(f"create_metadata_file: {path} is not below {root}: pass another root_dir")
    with open_parquet(path) as file:
        footer = file.metadata
    footer.set_file_path(os.path.relpath(path, root))
    return footer


def replace_summary(summary: Any, folder: str) -> None:
    """Readers see the old file or the whole new one."""
    staged = os.path.join(folder, f"._metadata.{secrets.token_hex(8)}")
    try:
        summary.write_metadata_file(staged)
        os.replace(staged, os.path.join(folder, "_metadata"))
    finally:
        if os.path.exists(staged):
            os.unlink(staged)
