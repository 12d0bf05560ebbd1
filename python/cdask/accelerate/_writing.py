"""Writes CSV files natively where they get Dask's names and bytes."""
from __future__ import annotations

import itertools
import os
import stat
from typing import Any

from fsspec.core import get_fs_token_paths

from ..dataframe import concat
from ._declined import Declined, need
from ._plan import Plan
from ._translator import Index, Native

OPTIONS = {"index", "header", "sep", "na_rep", "single_file", "df", "filename", "scheduler", "compute", "compute_kwargs"}
DEFAULTS = {"encoding": "utf-8", "mode": "wt", "compression": None, "name_function": None, "storage_options": None}


def checked_paths(native: Native, options: dict[str, Any]) -> list[str]:
    """Errors: Declined."""
    for name, value in options.items():
        need(name in OPTIONS or name in DEFAULTS and value == DEFAULTS[name], f"the option {name}")
    target, count = options["filename"], len(native.bounds or ()) - 1
    need(isinstance(target, (str, os.PathLike)) and ":" not in str(target), "the files are remote, or listed")
    need(native.index is Index.SAME or options.get("index") is False, "only Dask's tasks give its index")
    need(native.kinds <= set("biufsM") and native.meta.index.nlevels == 1, "pandas formats these dtypes")
    if options.get("single_file"):
        need("*" not in str(target), "the name has a *")
        paths = [os.path.abspath(os.path.expanduser(target))]
    else:
        paths = get_fs_token_paths(target, "wt", count)[2]
    # cdask replaces a file by renaming another, where Dask writes into it.
    found = [os.lstat(path) for path in paths if os.path.lexists(path)]
    need(all(stat.S_ISREG(one.st_mode) and one.st_nlink == 1 for one in found), "a file is a link or a device")
    return list(map(os.path.normpath, paths))


def written_natively(plan: Plan, arguments: dict[str, Any]) -> list[str]:
    """What Dask's to_csv() returns for these arguments. After an error nothing is written, and Dask can take over."""
    [native] = plan.native_roots
    if native is None or not native.has_rows or native.is_final or plan.values:
        raise Declined("Dask's tasks give its rows")
    need(not plan.place.needs_graph, "callbacks or options need Dask's own scheduler")
    options = {**arguments, **arguments.get("kwargs", {})}
    options.pop("kwargs", None)
    paths = checked_paths(native, options)
    passed = {name: options[name] for name in ("index", "header", "sep", "na_rep", "single_file") if name in options}
    need(None not in (passed.get("sep", ""), passed.get("na_rep", "")), "pandas does not take None for its defaults")
    rows, bounds = native.lazy, native.bounds or ()
    if rows.npartitions != len(bounds) - 1:
        rows = concat([rows.partitions[start:end].repartition(npartitions=1) for start, end in itertools.pairwise(bounds)])
    rows.to_csv(paths[0] if passed.get("single_file") else paths, compression=None, compute_kwargs=plan.place.options, **passed)
    return paths
