"""read_csv and read_table, with the blocks and dtypes that Dask has chosen."""
from __future__ import annotations

import functools
import re
from collections.abc import Sequence
from typing import Any

import numpy as np
import pandas as pd

from ... import dataframe as dd
from ..._support._pandas_versions import STR
from .._declined import need
from .._dtypes import dtypes_of, has_unknown_categories, is_supported
from .._translator import Index, Native, Translator, class_of, rule
from ._casts import first_values, guessed_format, parsed_times
from ._csv_options import check_lines, has_python_parser, integer_pattern, literal_pattern, native_options
from ._csv_peeks import findings_of
from ._each_partition import summaries
from ._files import selected
from ._text_files import Block, Files, check_cells, is_opaque

HEAD_NROWS_MAX = 1000
FEW_ROWS = 20
EXACT_DIGITS = 15
MINUS_ZERO = "pandas drops the sign of -0 among integers"


def are_all_literals(pattern: str, cells: Any) -> bool:
    """Mostly one of the first strings is none."""
    first = np.flatnonzero(~cells.isna())[:FEW_ROWS]
    return (len(first) > 0 and all(re.match(pattern, cells[i], re.IGNORECASE) for i in first)
            and bool(pd.Series(cells.unique()).str.match(pattern, case=False, na=True).all()))


def has_column_of_literals(pattern: str, part: pd.DataFrame) -> bool:
    return any(are_all_literals(pattern, column.array) for _, column in part.items())


def with_zeros_of_pandas(translator: Translator, floats: Any, strings: Any, options: dict[str, Any], drops_sign: bool) -> Any:
    """pandas reads -0 as 0 in a block that has only integers. `strings` are the same cells as they are written.
    Unless `drops_sign`, the options may make it read them as floats."""
    is_integer = strings.str.match(integer_pattern(options), na=True)
    first = first_values(strings)
    if not drops_sign or first.empty or not first.str.match(integer_pattern(options)).all():
        need(not translator.occurs(is_integer & strings.str.match(r"\s*-[^1-9]*$", na=False)), MINUS_ZERO)
        return floats
    need(not translator.occurs(~is_integer | (strings.str.len() > EXACT_DIGITS)), MINUS_ZERO)
    return floats.mask(floats == 0, 0.0)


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
    proven, unsure = findings_of(node.func, options, [blocks[i] for i in wanted], "storage_options" in files.options)
    labels = [meta.name] if meta.ndim == 1 else meta.columns.tolist()
    read = functools.partial(dd.read_csv, files.urls, blocksize=call["blocksize"], **options, **files.options)
    lazy = read(include_path_column=call["colname"] or False,
                dtype={label: dtype_to_read(sample[label]) if label in labels else STR for label in stored})
    need(list(lazy.columns) == list(sample.columns), "cdask would give other columns")
    lazy, bounds = files.partitions(lazy)

    check_cells(translator, lazy[labels])
    check_lines(translator, files, options, given.get("engine"))
    if given.get("on_bad_lines") == "warn" and not translator.doubts:  # so that a bad line is found before Dask's tasks start
        translator.occurs(lazy[stored[0]].astype(STR).str.len() < 0)
    literal, strings = literal_pattern(options), []
    for label, dtype in zip(labels, dtypes_of(meta), strict=True):
        if has_unknown_categories(dtype):  # pandas infers the type of each block's categories
            need(label not in proven and not translator.occurs(lazy[label].str.match(literal, case=False, na=False)),
                 "categories may be numbers or bools")
        elif dtype.kind == "M":
            need(not sample[label].dt.nanosecond.any(), "its timestamps have nanoseconds")
            form, dayfirst = given.get("date_format"), given.get("dayfirst", False)
            form = form.get(label) if isinstance(form, dict) else form
            lazy[label] = parsed_times(translator, lazy[label], form or guessed_format(lazy[label], dayfirst), bounds,
                                       is_guessed=not form, dayfirst=dayfirst, has_dates=label not in unsure)
        elif dtype.kind == "O" and label in unsure:
            strings.append(label)
    if strings:  # in one summary, since each costs a Python call for each block
        has_literals = summaries(lazy[strings], bounds, functools.partial(has_column_of_literals, literal), "bool")
        need(not translator.occurs(has_literals), "pandas reads the strings of a block as numbers or bools")
    integers = [label for label in labels if label in unsure and sample[label].dtype == np.float64]
    if integers and translator.occurs(1 / lazy[integers] == -np.inf):  # last, since its further doubts would renumber others
        written, _ = files.partitions(read(dtype=dict.fromkeys(stored, STR)))
        typed = {} if given.get("dtype") is None else given["dtype"]
        drops_sign = type(typed) is dict and typed.keys() <= set(stored) and not has_python_parser(options, given.get("engine"))
        for label in integers:
            lazy[label] = with_zeros_of_pandas(translator, lazy[label], written[label], options, drops_sign)
    made = Native(selected(lazy, meta), bounds, Index.SAME if bounds else Index.OTHER, meta=meta,
                  is_final=any(map(has_unknown_categories, dtypes_of(meta))))
    if call["colname"] and call["colname"] in labels:
        with_paths(made, call["colname"], blocks, files)
    return made
