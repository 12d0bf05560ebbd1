"""read_json of lines, with the blocks and dtypes that Dask has chosen, and the floats of pandas' parser."""
from __future__ import annotations

import codecs
import collections
import functools
import io
import json
import operator
import re
from collections.abc import Sequence
from typing import Any

import numpy as np
import pandas as pd
from dask.dataframe.io.json import read_json_file

from ... import dataframe as dd
from ..._support._pandas_versions import IS_PANDAS_2, STR
from ...dataframe._calls._native import made_of
from .._declined import need
from .._dtypes import check_source
from .._translator import Index, Native, Translator, class_of, rule
from ._arguments import need_defaults
from ._csv_options import without_defaults
from ._each_partition import summaries
from ._files import selected
from ._text_files import Block, Files, check_cells, json_calls

SMALL_SAMPLE = 2**16  # below 1 MiB, the engine checks no further lines
LONE_SURROGATE = r"\\ud[89ab]..(?:[^\\]|\\[^u]|\\u[^d]|\\ud[^c-f])"  # as in a text that was cut inside an emoji


@functools.cache
def has_known_rounding() -> bool:
    """Another version of pandas may parse exactly, and a compiler may fuse its product and sum."""
    found = pd.read_json(io.StringIO("\n".join(f'{{"x": {n / 100:.2f}}}' for n in range(300))), lines=True).x
    return bool(found.tolist() == [n // 100 + n % 100 * 0.01 for n in range(300)])


def inexact_floats(translator: Translator, written: Any) -> Any:
    """pandas multiplies the decimals by a power of ten and adds the integer, so it reads 0.35 as 0.35000000000000003."""
    need(has_known_rounding(), "this pandas rounds the floats of JSON in an unknown way")
    floats = made_of("parse_ujson_float", written, [])
    need(not translator.occurs(floats.isna() & written.notna()), "a column of floats has other values")
    return floats


def has_false_column(masks: pd.DataFrame) -> bool:
    return len(masks) > 0 and not masks.to_numpy(bool).any(axis=0).all()


def blocks_of(node: Any, calls: Sequence[Any]) -> tuple[list[Block], dict[str, Any]]:
    """Also the options for pandas.   Errors: Declined."""
    if calls[0].func is read_json_file:
        first, orient, lines, engine, path_column, _, _, options = calls[0].args
        need(orient == "records" and lines, "only JSON lines are read natively")
        blocks, encoding = [Block(call.args[0]) for call in calls], first.encoding
    else:
        _, encoding, _, engine, path_column, _, _, options = calls[0].args
        tasks = [one.dask[call.args[0].key] for one, call in zip(node.delayed_container.operands, calls, strict=True)]
        blocks = [Block(*task.args[:3]) for task in tasks]
    need(codecs.lookup(encoding).name == "utf-8" and not path_column, "the option encoding or include_path_column")
    need(getattr(engine, "func", engine) is pd.read_json, "the option engine")
    return blocks, without_defaults(pd.read_json, getattr(engine, "keywords", {}) | (options() if callable(options) else options))


def blocksize_of(blocks: Sequence[Block]) -> int | None:
    """Dask's tasks do not have the option. No block of a divided file is shorter than it."""
    ends = [one for one, after in zip(blocks, [*blocks[1:], None], strict=True) if one.offset and not (after and after.offset)]
    counts = collections.Counter(one.file.path for one in blocks)
    return min(((one.offset + (one.length or 0)) // counts[one.file.path] for one in ends), default=None)


def key_pattern(labels: list[str]) -> str:
    """A regular expression for what precedes a value of one of these columns."""
    spellings = {json.dumps(label, ensure_ascii=is_ascii) for label in labels for is_ascii in (False, True)}
    keys = "|".join(sorted(map(re.escape, spellings | {one.replace("/", r"\/") for one in spellings})))
    return rf"(?:{keys})\s*:\s*"


def check_quotes(translator: Translator, files: Files, floats: list[str], strings: list[str], times: list[str]) -> None:
    """The engine gives a value as it is written, without telling whether it had quotes. Unless a date begins with the year,
    pandas may take another number for the day, or another century. pandas 2 takes a string of digits for an epoch time."""
    starts = (floats, '"'), (strings, r'[^"nN\s]'), (times, r'"(?:\d{0,3}[^\d"]|\d+(?:\.\d*)?\s*")')
    if odd := [key_pattern(labels) + start for labels, start in starts if labels]:
        need(not translator.occurs(files.lines().str.contains("|".join(odd))),
             "a column has both strings and other values, or dates that are bare digits or do not begin with the year")


def check_epoch_times(translator: Translator, files: Files, times: list[str]) -> None:
    """Among dates that are strings, pandas 2 takes every number for nanoseconds."""
    for key in (key_pattern([label]) for label in times if IS_PANDAS_2):
        lines = files.lines()
        kinds = lines.str.contains(key + '"[^"]').to_frame("is_string").assign(is_number=lines.str.contains(key + r"[-\d]"))
        need(not translator.occurs(~summaries(kinds, (0, kinds.npartitions), has_false_column, "bool")),
             "a column of dates has both strings and numbers")


def check_surrogates(translator: Translator, files: Files, columns: list[Any]) -> None:
    """pandas drops half a pair, where the engine puts a replacement character."""
    masks = [one.str.contains("\ufffd", regex=False, na=False) for one in columns]
    if masks and translator.occurs(functools.reduce(operator.or_, masks)):
        need(not translator.occurs(files.lines().str.contains(LONE_SURROGATE, case=False)), "a string has half a surrogate pair")


def opened(files: Files, blocksize: int | None, dtypes: dict[str, Any], labels: list[str]) -> Any:
    """The engine looks beyond its sample only if that lacks a column."""
    read = functools.partial(dd.read_json, files.urls, blocksize=blocksize, dtype=dtypes, **files.options)
    lazy = read(sample=SMALL_SAMPLE)
    lazy = lazy if list(lazy.columns) == labels else read()
    need(list(lazy.columns) == labels, "cdask would give other columns")
    return lazy


@rule("io._delayed", "FromDelayed", pays=True)
def read_json(translator: Translator, node: Any) -> Native:
    """pandas infers the dtypes of each block anew. Dask refuses other dtypes than its first, unless both are numeric."""
    need(calls := json_calls(node), "only running it shows its dtypes")
    blocks, options = blocks_of(node, calls)
    is_precise = options.pop("precise_float", False)
    need_defaults(options, convert_dates=False, keep_default_dates=False, dtype=True)
    is_counted = all(class_of(one) == "_reductions.Len" for one in translator.consumers[node._name])
    columns = [] if is_counted else translator.columns_used(node)
    meta = node._meta if columns is None else node._meta[columns]
    check_source(meta.loc[:, meta.dtypes != "object"])
    floats, strings, times = ([label for label, dtype in meta.dtypes.items() if dtype.kind == kind] for kind in "fOM")
    need(not times or len(calls) == 1, "pandas infers the unit of times for each file")
    need(all(dtype in (np.int64, np.uint64, np.float64, np.bool_) or dtype.kind in "OM" and dtype != "category"
             for dtype in meta.dtypes), "the option meta")
    inexact, files = [] if is_precise else floats, Files.of(blocks, node._partitions)
    dtypes = {label: STR if label in inexact + strings else dtype for label, dtype in meta.dtypes.items() if label not in times}
    lazy, bounds = files.partitions(opened(files, blocksize_of(blocks), dtypes, node.columns))

    check_cells(translator, lazy := selected(lazy, meta))
    check_quotes(translator, files, inexact, strings, times)
    check_epoch_times(translator, files, times)
    check_surrogates(translator, files, [lazy[label] for label in strings])
    lazy = lazy._assigned({label: inexact_floats(translator, lazy[label]) for label in inexact})
    if floats:  # in one summary, since each costs a Python call for each block
        has_fraction = lazy[floats] - lazy[floats].round() != 0
        need(not translator.occurs(summaries(has_fraction, bounds, has_false_column, "bool")),
             "pandas makes integers of a block's floats")
    return Native(lazy, bounds, Index.SAME if bounds else Index.OTHER, meta=meta)
