"""read_csv and read_table, with the blocks and dtypes that Dask has chosen."""
from __future__ import annotations

import functools
import io
import re
import weakref
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import numpy as np
import pandas as pd

from ... import dataframe as dd
from ..._support._pandas_versions import STR
from .._declined import need
from .._dtypes import dtypes_of, has_unknown_categories, is_supported
from .._translator import Index, Native, Translator, class_of, rule
from ._casts import guessed_format, parsed_times
from ._csv_options import DATES, check_lines, literal_pattern, native_options
from ._each_partition import summaries
from ._files import selected
from ._text_files import PEEK_NBYTES, Block, Files, check_cells, is_opaque

PEEK_NROWS = 20
HEAD_NROWS_MAX = 1000
REQUESTS = 16  # at a time, to a remote file system
_starts: weakref.WeakKeyDictionary[Any, dict[Any, set[Any]]] = weakref.WeakKeyDictionary()  # by the reader's function


def first_rows(call: dict[str, Any], block: Block, **changes: Any) -> pd.DataFrame:
    """As Dask's task parses them, before it casts them to the dtypes of its sample."""
    options = {name: value for name, value in call["kwargs"].items() if name not in DATES} | {"nrows": PEEK_NROWS} | changes
    with block.peek() as file:
        if not block.offset:
            return call["reader"](file, **options)
        file.seek(block.offset)
        file.readline()
        remaining = block.offset + (block.length or 0) - file.tell()
        data = file.read(min(remaining, PEEK_NBYTES)) + file.readline() if remaining >= 0 else b""
    header = call["header"] if options.get("names") is None else b""
    need(not header or not data.startswith(header.rstrip()), "Dask takes a row for a header")
    options |= {"skiprows": None, "header": None if options["header"] is None else "infer"}
    return call["reader"](io.BytesIO(header + data), **options)


def has_implicit_index(call: dict[str, Any], block: Block, rows: pd.DataFrame) -> bool:
    """pandas makes an index of surplus fields. Row numbers look like the default index, unless 0 is read as missing.
    That is tried only with the options under which the engine accepts such rows."""
    if call["kwargs"].get("usecols") is not None or call["kwargs"].get("on_bad_lines") == "skip":
        rows = first_rows(call, block, nrows=1, dtype=object, na_values=[0], na_filter=True)
    return not (isinstance(rows.index, pd.RangeIndex) and rows.index.equals(pd.RangeIndex(len(rows))))


def proves(column: pd.Series, dtype: Any) -> bool:
    if dtype == np.float64:  # integers become floats only beside a missing value
        if column.dtype != dtype or not len(values := column.to_numpy()):
            return False
        return bool(not np.isnan(values).any() or (np.floor(values) < values).any())
    if dtype.kind == "M":
        return bool(column.notna().any())
    return bool(column.dtype.kind == "O" and (column.dtype != object or pd.api.types.infer_dtype(column) == "string"))


def unsure_columns(function: Any, block: Block, labels: list[Any]) -> set[Any]:
    """Those whose first rows in a block do not prove that pandas infers the sample's strings, floats or timestamps for it.
    Errors: Declined, pandas finds other columns there."""
    known, key = _starts.setdefault(function, {}), (block.file.fs.ukey(block.file.path), block.file.path, block.offset)
    if key not in known:
        rows = first_rows(function.keywords, block)
        need(list(rows.columns) == labels, "its files have different headers")
        need(rows.empty or not has_implicit_index(function.keywords, block, rows), "its rows have more fields than its header")
        sample = function.keywords["head"].dtypes.to_dict()
        known[key] = {label for label, column in rows.items() if not proves(column, sample[label])}
    return known[key]


def are_all_literals(pattern: str, strings: pd.Series) -> bool:
    return len(strings) > 0 and all(re.match(pattern, one, re.IGNORECASE) for one in strings)


def dtype_to_read(column: pd.Series) -> Any:
    """`column` is Dask's sample. Times and unknown categories are made of strings later."""
    if column.dtype == object:
        need(all(isinstance(one, str) for one in column.dropna()), "a column of Python objects")
    elif column.dtype.kind != "M" and not has_unknown_categories(column.dtype):
        need(is_supported(column.dtype), f"a column of the dtype {column.dtype}")
        return column.dtype
    return STR


def with_paths(made: Native, label: str, blocks: Sequence[Block], files: Files) -> None:
    """Dask's partitions have the paths as sorted categories, and its `meta` has them in any order."""
    need("storage_options" not in files.options, "the option include_path_column, with remote files")
    dtype = pd.CategoricalDtype(sorted({one.file.path for one in blocks}))
    strings, categories = ({label: one} if made.ndim == 2 else one for one in (STR, dtype))
    made.lazy, made.meta = (one.astype(strings).astype(categories) for one in (made.lazy, made.meta))


def is_short_head(node: Any) -> bool:
    return (class_of(node) == "_expr.Head" and class_of(node.frame) == "io.io.FromMapProjectable" and not is_opaque(node.frame)
            and node.operand("npartitions") == 1 and 0 < node.n <= HEAD_NROWS_MAX)


def short_head(translator: Translator, node: Any) -> Native:
    """It is read at once, like Dask's sample. In one scan with the doubts, all strings of the block would be read."""
    block = read_blocks(translator, node.frame, node.frame._partitions[:1])
    need(not block.is_final, "its categories are those of the whole block")
    rows = block.lazy.head(node.n, npartitions=-1, compute=False).compute(scheduler="sync")
    need(len(rows) == node.n or node.frame.npartitions == 1, "Dask warns that the first partition has too few rows")
    return block.with_rows(dd.from_pandas(rows, npartitions=1, sort=False), bounds=(0, 1), meta=block.meta, pays=True)


@rule("io.io", "FromMapProjectable", pays=True)
def read_csv(translator: Translator, node: Any) -> Native:
    need(not is_opaque(node), "only running it shows its dtypes")
    need(not all(map(is_short_head, translator.consumers[node._name])), "")  # which reads its own block
    return read_blocks(translator, node, node._partitions)


def read_blocks(translator: Translator, node: Any, wanted: Sequence[int]) -> Native:
    call, meta = node.func.keywords, node._meta
    given, sample, stored = call["kwargs"], call["head"], call["full_columns"]
    options = native_options(call["reader"], given, stored)
    blocks = [Block(*task.args[:3]) for task in node.iterables[0]]
    files = Files.of(blocks, wanted)
    with ThreadPoolExecutor(REQUESTS) as pool:
        each: Any = pool.map if "storage_options" in files.options else map
        unsure = set().union(*each(lambda i: unsure_columns(node.func, blocks[i], stored), wanted))
    labels = [meta.name] if meta.ndim == 1 else meta.columns.tolist()
    lazy = dd.read_csv(files.urls, blocksize=call["blocksize"], include_path_column=call["colname"] or False, **options,
                       dtype={label: dtype_to_read(sample[label]) if label in labels else STR for label in stored},
                       **files.options)
    need(list(lazy.columns) == list(sample.columns), "cdask would give other columns")
    lazy, bounds = files.partitions(lazy)

    check_cells(translator, lazy[labels])
    if integers := [label for label in labels if label in unsure and sample[label].dtype == np.float64]:
        need(not translator.occurs(1 / lazy[integers] == -np.inf), "pandas drops the sign of -0 among integers")
    check_lines(translator, files, options, given.get("engine"))
    if given.get("on_bad_lines") == "warn" and not translator.doubts:  # so that a bad line is found before Dask's tasks start
        translator.occurs(lazy[stored[0]].astype(STR).str.len() < 0)
    literal = literal_pattern(options)
    for label, dtype in zip(labels, dtypes_of(meta), strict=True):
        if has_unknown_categories(dtype):  # pandas infers the type of each block's categories
            need(not translator.occurs(lazy[label].str.match(literal, case=False, na=False)),
                 "categories may be numbers or bools")
        elif dtype.kind == "M":
            form, dayfirst = given.get("date_format"), given.get("dayfirst", False)
            form = form.get(label) if isinstance(form, dict) else form
            lazy[label] = parsed_times(translator, lazy[label], form or guessed_format(lazy[label], dayfirst), bounds,
                                       is_guessed=not form, dayfirst=dayfirst, has_dates=label not in unsure)
        elif dtype.kind == "O" and label in unsure:
            is_literal = summaries(lazy[label].dropna(), bounds, functools.partial(are_all_literals, literal), "bool")
            need(not translator.occurs(is_literal), "pandas reads the strings of a block as numbers or bools")
    made = Native(selected(lazy, meta), bounds, Index.SAME if bounds else Index.OTHER, meta=meta,
                  is_final=any(map(has_unknown_categories, dtypes_of(meta))))
    if call["colname"] and call["colname"] in labels:
        with_paths(made, call["colname"], blocks, files)
    return made
