"""read_csv and read_json. Dask has no nodes of their own for them, so the rules look at the calls that read the blocks."""
from __future__ import annotations

import copy
import itertools
from collections.abc import Sequence
from typing import Any

import pandas as pd
from dask.dataframe.io import csv, json

from ... import dataframe as dd
from ..._computing._origins import origin_of
from ..._support._pandas_versions import STR
from .._declined import need
from .._dtypes import cannot_be_missing, check_source, dtypes_of, has_unknown_categories, is_supported
from .._translator import Native, Translator, class_of, rule
from ._arguments import need_defaults
from ._casts import parsed_times
from ._files import located, selected

PASSED = {"sep", "delimiter", "header", "names", "usecols", "na_values", "keep_default_na", "na_filter", "encoding", "quotechar",
          "quoting", "doublequote", "skipinitialspace", "decimal", "thousands", "true_values", "false_values", "skiprows"}
TYPING = {"dtype", "low_memory", "parse_dates", "date_format", "dayfirst", "float_precision"}  # Dask's sample has applied them
LITERAL = r"\s*([-+.,\d\se]+|true|false|[-+]?inf(inity)?)\s*$"
SEPARATORS = {pd.read_csv: ",", pd.read_table: "\t"}


def json_calls(node: Any) -> list[Any]:
    """The task that reads each file. None are given for any other from_delayed()."""
    calls = []
    for one in node.delayed_container.operands:
        if getattr(task := getattr(one, "dask", {}).get(one.key), "func", None) is not json.read_json_file:
            return []
        calls.append(task)
    return calls


def is_opaque(node: Any) -> bool:
    """Whether it has the class of these readers, but calls another function."""
    if class_of(node) == "io.io.FromMapProjectable":
        return getattr(node.func, "func", None) is not csv._read_csv
    return class_of(node) == "io._delayed.FromDelayed" and not json_calls(node)


def check_blocks(blocks: Sequence[Any], header: bytes) -> bool:
    """Whether cdask divides a file at the same rows. The two round their offsets differently.   Errors: Declined."""
    size = blocks[-1][1] + (blocks[-1][2] or 0)
    need(blocks[-1][2] is None or size == blocks[0][0].fs.size(blocks[0][0].path), "a file has changed its size")
    with copy.copy(blocks[0][0]) as file:
        need(file.read(len(header.rstrip()) + 1).rstrip() == header.rstrip() or not header, "its files have different headers")
        for i, (_, offset, *_) in enumerate(blocks):
            if (own := size * i // len(blocks)) != offset:
                file.seek(min(own, offset))
                if b"\n" in file.read(abs(own - offset)):
                    return False
    return True


def check_cells(translator: Translator, rows: Any) -> None:
    """Computing these doubts parses every number. So one that only pandas understands is found before Dask's tasks start."""
    dtypes = {label: dtype for label, dtype in zip(rows._names(), rows._types(), strict=True) if dtype.kind in "biuf"}
    if exact := [label for label, dtype in dtypes.items() if cannot_be_missing(dtype)]:
        need(not translator.occurs(rows[exact].isna()), "a column of integers or bools has missing values")
    if others := [label for label, dtype in dtypes.items() if not cannot_be_missing(dtype)]:
        translator.occurs(rows[others].astype("float64").abs() < 0)


def dtype_to_read(column: pd.Series) -> Any:
    """`column` is Dask's sample. Times and unknown categories are made of strings later."""
    if column.dtype == object:
        need(all(isinstance(one, str) for one in column.dropna()), "a column of Python objects")
    elif column.dtype.kind != "M" and not has_unknown_categories(column.dtype):
        need(is_supported(column.dtype), f"a column of the dtype {column.dtype}")
        return column.dtype
    return STR


@rule("io.io", "FromMapProjectable", pays=True)
def read_csv(translator: Translator, node: Any) -> Native:
    need(not is_opaque(node), "only running it shows its dtypes")
    call, meta = node.func.keywords, node._meta
    given, sample = call["kwargs"], call["head"]
    need(call["reader"] in SEPARATORS and not call["colname"], "read_fwf, or the option include_path_column")
    need_defaults({name: value for name,
                   value in given.items() if name not in TYPING and (name not in PASSED or callable(value))},
                  engine="c", on_bad_lines="error", index_col=False)
    need(isinstance(sample.index, pd.RangeIndex) and sample.index.equals(pd.RangeIndex(len(sample))),
         "its rows have more fields than its header")
    options = {name: value for name, value in given.items() if name in PASSED or name == "index_col"}
    options["sep"] = options.pop("delimiter", None) or options.get("sep", SEPARATORS[call["reader"]])
    need(len(options["sep"] or "") == 1, "the option sep")

    blocks, wanted = [task.args for task in node.iterables[0]], list(node._partitions)
    starts = [i for i, (_, is_first, _) in enumerate(node.iterables[1]) if is_first]
    is_wanted = set(wanted).intersection
    files = [numbers for numbers in map(range, starts, [*starts[1:], len(blocks)]) if is_wanted(numbers)]
    header = b"" if given.get("skiprows") or given["header"] not in ("infer", 0) else call["header"]
    are_divided_alike = [check_blocks(blocks[numbers.start:numbers.stop], header) for numbers in files]
    need(all(are_divided_alike), "cdask would divide a file at another row")
    need(len(starts) == len(blocks) or not given.get("names") or given["header"] is None, "the options names and header")
    opened = [blocks[numbers.start][0] for numbers in files]
    urls, storage = located(opened[0].fs, [one.path for one in opened])
    labels = [meta.name] if meta.ndim == 1 else meta.columns.tolist()
    lazy = dd.read_csv(urls, blocksize=call["blocksize"], compression=opened[0].compression, **options, **storage,
                       dtype={label: dtype_to_read(sample[label]) if label in labels else STR for label in sample.columns})
    places = {number: i for i, number in enumerate(itertools.chain(*files))}
    need(lazy.npartitions == len(places) and list(lazy.columns) == list(sample.columns),
         "cdask would give other columns or blocks")
    if list(places) != wanted:
        lazy = lazy.partitions[[places[number] for number in wanted]]

    check_cells(translator, lazy[labels])
    for label, dtype in zip(labels, dtypes_of(meta), strict=True):
        if has_unknown_categories(dtype):  # pandas infers the type of each block's categories
            need(not translator.occurs(lazy[label].str.match(LITERAL, case=False, na=False)),
                 "categories may be numbers or bools")
        elif dtype.kind == "M":
            form = given.get("date_format")
            lazy[label] = parsed_times(translator, lazy[label], form.get(label) if isinstance(form, dict) else form,
                                       given.get("dayfirst", False))
    return Native(selected(lazy, meta), tuple(range(len(wanted) + 1)), meta=meta,
                  is_final=any(map(has_unknown_categories, dtypes_of(meta))))


@rule("io._delayed", "FromDelayed", pays=True)
def read_json(translator: Translator, node: Any) -> Native:
    """pandas infers the dtypes of each file anew, and Dask refuses a file whose dtypes are not those of the first."""
    need(calls := json_calls(node), "only running it shows its dtypes")
    first, orient, lines, engine, path_column, _, _, options = calls[0].args
    need(orient == "records" and lines and engine is pd.read_json and not path_column
         and (first.encoding, first.errors) == ("utf-8", "strict"), "only JSON lines in UTF-8 are read natively")
    need(not (options() if callable(options) else options), "it has options for pandas")
    columns = translator.columns_used(node)
    meta = node._meta if columns is None else node._meta[columns]
    check_source(meta.loc[:, meta.dtypes != "object"])
    urls, storage = located(first.fs, [calls[i].args[0].path for i in node._partitions])
    lazy = dd.read_json(urls, lines=True, compression=first.compression, **storage)
    need(origin_of(lazy) is None, "strings among numbers")
    need(lazy.npartitions == len(urls) and list(lazy.columns) == node.columns, "cdask would give other columns")
    check_cells(translator, selected(lazy, meta))
    for label, dtype in meta.dtypes.items():
        need(dtype.kind != "M" or len(calls) == 1, "pandas infers the unit of times for each file")
        if dtype == "object":  # as strings are before pandas 3
            need(not translator.occurs(lazy[label].str.match(rf"([\[{{]|{LITERAL})", na=False)), "a column of Python objects")
    return Native(selected(lazy, meta), tuple(range(len(urls) + 1)), meta=meta)
