"""The `meta` of read_json, for which Dask has pandas parse a whole file.

Here pandas parses the first lines. Then the engine checks that every line is valid JSON with only such keys and values as leave
the dtypes as they are. pandas converts a column only if all of its values allow that, so one that it has refused stays refused.
"""
from __future__ import annotations

import io
import json
import re
from collections.abc import Iterable
from csv import QUOTE_NONE
from typing import Any

import numpy as np
import pandas as pd
from dask.dataframe.dispatch import make_meta
from dask.dataframe.io.json import read_json_file

from .. import dataframe as dd
from .._computing._collections import compute
from .._support._pandas_versions import STR
from ._declined import Declined, need
from ._rules._json import blocks_of
from ._rules._text_files import Files
from ._schedulers import Place

SAMPLE_NBYTES = 1 << 17
FILE_NBYTES_MIN = 1 << 20  # pandas parses a smaller one nearly as fast as a sample and a check

PLAIN = r'[^"\\\x00-\x1f]*'
HEX = "[0-9a-fA-F]"
ESCAPE = rf'\\(?:["\\/bfnrt]|u(?![dD][89a-fA-F]){HEX}{{4}}|u[dD][89abAB]{HEX}{{2}}\\u[dD][c-fC-F]{HEX}{{2}})'
STRING = f'"{PLAIN}(?:{ESCAPE}{PLAIN})*"'
INTEGER = "-?(?:[1-9][0-9]{0,17}|[1-8][0-9]{18}|0)"  # within int64
NUMBER = rf"{INTEGER}(?:\.[0-9]+)?(?:[eE][-+]?[0-9]{{1,2}})?"
DAY = ("(?:(?:19|20)[0-9]{2}-(?:(?:0[1-9]|1[0-2])-(?:0[1-9]|1[0-9]|2[0-8])|(?:0[13-9]|1[0-2])-(?:29|30)|(?:0[13578]|1[02])-31)"
       "|(?:(?:19|20)(?:0[48]|[2468][048]|[13579][26])|2000)-02-29)")
CLOCK = "(?:[01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9]"
TIMESTAMP = rf"{DAY}(?:([T ]){CLOCK}(?:\.([0-9]{{1,6}}))?(Z|[-+][0-9]{{2}}:[0-9]{{2}})?)?"
DATE_LABEL = r"(?is).*_(?:at|time)|modified|date|datetime|timestamp.*"  # pandas' option keep_default_dates


def sampled_call(collection: Any) -> Any:
    """The call that reads a file, if the delayed object is the `meta` of its result. Else None."""
    tasks = dict(collection.dask) if len(collection.dask) == 2 else {}
    if getattr(tasks.pop(collection.key, None), "func", None) is not make_meta:
        return None
    [call] = tasks.values()
    return call if getattr(call, "func", None) is read_json_file else None


def separated(item: str, closing: str) -> str:
    return f"{item} *(?:, *(?!{closing})|(?={closing}))"


def any_like(values: Iterable[Any]) -> str:
    """Matches valid JSON that has arrays and objects only at the depths at which these values have them."""
    lists = [one for one in values if type(one) is list]
    objects = [one for one in values if type(one) is dict]
    choices = [STRING, NUMBER, "null|true|false"]
    if lists:
        items = separated(any_like([item for one in lists for item in one]), r"\]")
        choices.append(rf"\[ *(?:{items})*\]")
    if objects:
        members = separated(f"{STRING} *: *{any_like([item for one in objects for item in one.values()])}", r"\}")
        choices.append(rf"\{{ *(?:{members})*\}}")
    return f"(?:{'|'.join(choices)})"


def time_like(value: Any) -> str:
    """Matches the valid times with the format, unit and zone of this one.   Errors: Declined."""
    if type(value) is int and re.fullmatch("1[0-9]{9}(?:[0-9]{3}){0,3}", str(value)):  # pandas tells the unit by the size
        return f"1[0-9]{{{len(str(value)) - 1}}}"
    if not (found := type(value) is str and re.fullmatch(TIMESTAMP, value)):
        raise Declined("pandas guesses the format of its times")
    gap, fraction, zone = found.groups("")
    decimals = rf"\.[0-9]{{{len(fraction)}}}" if fraction else ""
    return f'"{DAY}{gap + CLOCK if gap else ""}{decimals}{re.escape(zone)}"'


def member(label: str, column: pd.Series, values: list[Any]) -> str:
    """Matches the key, a value that leaves the dtype of the sampled column as it is, and the comma.   Errors: Declined."""
    dtype, has_gaps = column.dtype, True
    need(dtype.kind == "M" or not re.fullmatch(DATE_LABEL, label), f"pandas tries to read {label!r} as times")
    if dtype.kind == "M":
        value, has_gaps = time_like(next((one for one in values if one is not None), None)), column.hasnans
    elif dtype in (np.int64, np.bool_):
        value, has_gaps = INTEGER if dtype == np.int64 else "true|false", False
    elif dtype == np.float64:  # since the sample has a fraction or a gap
        value = f"{NUMBER}|NaN"
    else:
        need(dtype.kind == "O", f"a column of the dtype {dtype}")
        value = any_like(values) if dtype == np.dtype(object) else STRING
    keys = "|".join(sorted({re.escape(json.dumps(label, ensure_ascii=is_ascii)) for is_ascii in (False, True)}))
    pattern = separated(f"(?:{keys}) *: *(?:{value}{'|null' if has_gaps else ''})", r"\}")
    return f"(?:{pattern})?" if has_gaps else pattern


def line_like(text: str, sample: pd.DataFrame) -> str:
    """Errors: Declined."""
    rows = [json.loads(line) for line in text.split("\n") if line.strip()]
    labels = list(max(rows, key=len))
    need(labels and set(labels) == set(sample.columns), "none of its first lines has all keys")
    members = "".join(member(label, sample[label], [row.get(label) for row in rows]) for label in labels)
    return rf" *\{{ *{members}\}} *"


def meta_of(call: Any, place: Place) -> Any:
    """None: the file is small.   Errors: Declined, and those of a file that pandas or the engine cannot read."""
    [block], options = blocks_of(None, [call])
    with block.peek() as file:
        if len(start := file.read(FILE_NBYTES_MIN)) < FILE_NBYTES_MIN:
            return None
    need(not options and not place.needs_graph, "it has options or callbacks")
    text = start[:start.index(b"\n", SAMPLE_NBYTES)].decode()
    sample = pd.read_json(io.StringIO(text), orient="records", lines=True)
    files = Files.of([block], [0])
    lines = dd.read_csv(files.urls, blocksize=None, names=["line"], sep="\1", quoting=QUOTE_NONE, dtype=STR, na_filter=False,
                        **files.options)["line"]
    [is_alike] = compute(lines.str.fullmatch(line_like(text, sample)).all(), **place.options)
    need(is_alike, "later lines have other keys or types than the first")
    return make_meta(sample)
