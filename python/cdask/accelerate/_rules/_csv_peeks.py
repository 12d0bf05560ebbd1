"""What the first rows of each CSV block show about the columns and dtypes that pandas finds for it.

One call of pandas costs as much as Dask's task for a small file. So blocks that begin alike are parsed together."""
from __future__ import annotations

import codecs
import collections
import contextlib
import dataclasses
import io
import itertools
import re
import weakref
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any, NamedTuple

import numpy as np
import pandas as pd

from .._declined import need
from .._dtypes import has_unknown_categories
from ._csv_options import DATES, has_python_parser, integer_pattern, is_like_ascii, literal_pattern
from ._text_files import PEEK_NBYTES, Block

PEEK_NROWS = 20
BATCH = 256  # blocks whose first bytes are held at a time
REQUESTS = 16  # at a time, to a remote file system


class Findings(NamedTuple):
    """The labels of the columns with and without a proof (Peeks.proof_for) in some block."""

    proven: set[Any]
    unsure: set[Any]


_findings: weakref.WeakKeyDictionary[Any, dict[Any, Findings]] = weakref.WeakKeyDictionary()  # by the reader's function


@dataclasses.dataclass(eq=False)
class Start:
    """The first lines of a block, as Dask's task gives them to pandas."""

    block: Block
    data: bytes
    lines: list[bytes] = dataclasses.field(default_factory=list)  # the first rows, as long as each is plainly one line


class Peeks:
    """`call` has the arguments of Dask's reader, and `options` those of the engine's."""

    def __init__(self, call: dict[str, Any], options: dict[str, Any]) -> None:
        self.call, self.options, given = call, options, call["kwargs"]
        self.header = call["header"] if given.get("names") is None else b""  # which Dask puts before a later block
        dtypes = call["head"].dtypes.to_dict()
        self.proofs = {label: proof for label in call["full_columns"] if (proof := self.proof_for(label, dtypes[label]))}
        self.quote = (options.get("quotechar") or '"').encode()
        marks = [re.escape(mark) for name in ("comment", "escapechar") if (mark := options.get(name))]
        self.odd_line = re.compile("|".join([r"\r[^\n]", r"^\s*$", "\0", *marks]).encode())
        comments = [options["comment"].encode()] if options.get("comment") else []
        self.ignored = (b"\n", b"\r\n", *comments) if options.get("skip_blank_lines", True) else ()  # how such lines begin

    def proof_for(self, label: Any, dtype: Any) -> Callable[[str], Any] | None:
        """Tells whether one cell makes pandas infer the sample's dtype, or may make it infer categories that are no strings.
        None: the column needs no proof."""
        given = self.call["kwargs"]
        is_given = label in typed if isinstance(typed := given.get("dtype"), Mapping) else typed is not None
        if dtype.kind == "M":
            return bool
        if has_unknown_categories(dtype):
            return re.compile(literal_pattern(self.options), re.IGNORECASE).match
        if dtype.kind == "O" and not is_given:
            pattern = re.compile(literal_pattern(self.options), re.IGNORECASE)
        elif dtype == np.float64 and (not is_given or has_python_parser(self.options, given.get("engine"))):
            pattern = re.compile(integer_pattern(self.options))
        else:
            return None
        return lambda cell: not pattern.match(cell)

    def start_of(self, block: Block) -> Start:
        with block.peek() as file:
            if block.offset:
                file.seek(block.offset)
                file.readline()
            remaining = PEEK_NBYTES if block.length is None else block.offset + block.length - file.tell()
            data = file.read(min(remaining, PEEK_NBYTES)) + file.readline() if remaining >= 0 else b""
        if not block.offset:
            return Start(block, data)
        need(not self.header or not data.startswith(self.header.rstrip()), "Dask takes a row for a header")
        return Start(block, self.header + data)

    def parsed(self, start: Start, file: Any, **changes: Any) -> pd.DataFrame:
        """Its cells are strings or missing."""
        options = {name: value for name, value in self.call["kwargs"].items() if name not in DATES}
        if start.block.offset:
            options |= {"skiprows": None, "header": None if options["header"] is None else "infer"}
        return self.call["reader"](file, **options | {"dtype": object} | changes)

    def first_rows(self, start: Start, **changes: Any) -> pd.DataFrame:
        is_cut = not start.block.offset and len(start.data) >= PEEK_NBYTES  # perhaps in a quote or a character
        with start.block.peek() if is_cut else io.BytesIO(start.data) as file:
            return self.parsed(start, file, **{"nrows": PEEK_NROWS} | changes)

    def has_implicit_index(self, start: Start, rows: pd.DataFrame) -> bool:
        """pandas makes an index of surplus fields. Row numbers look like the default index, unless 0 is read as missing.
        That is tried only with the options under which the engine accepts such rows."""
        if self.options.get("usecols") is not None or self.options.get("on_bad_lines") == "skip":
            rows = self.first_rows(start, nrows=1, na_values=[0], na_filter=True)
        return not has_default_index(rows)

    def cells_alone(self, start: Start) -> np.ndarray:
        """Errors: Declined, pandas finds other columns there."""
        rows = self.first_rows(start)
        need(list(rows.columns) == self.call["full_columns"], "its files have different headers")
        need(rows.empty or not self.has_implicit_index(start, rows), "its rows have more fields than its header")
        return np.asarray(rows[list(self.proofs)], object)

    def layout_of(self, start: Start) -> tuple[Any, Any]:
        """The options skiprows and header, as they apply to it."""
        given = self.call["kwargs"]
        header = given["header"]
        if header == "infer" or start.block.offset and header is not None:
            header = 0 if given.get("names") is None else None
        return 0 if start.block.offset else given.get("skiprows") or 0, header

    def is_plain(self, line: bytes) -> bool:
        return line.count(self.quote) % 2 == 0 and not self.odd_line.search(line)

    def divide(self, start: Start) -> tuple[tuple[Any, ...], bytes] | None:
        """Sets its `lines`. Returns what decides its columns, and the lines before its rows. None: it is parsed alone."""
        (skipped, header), sep = self.layout_of(start), self.options["sep"].encode()
        if type(skipped) is not int or not isinstance(header, int | None) or not is_like_ascii(self.options):
            return None
        count, file = skipped + (0 if header is None else header + 1), io.BytesIO(start.data)
        if not count and start.data.startswith(codecs.BOM_UTF8):  # which would be part of a cell after other rows
            return None
        lines = [*itertools.islice(file, skipped),
                 *itertools.islice((line for line in file if not line.startswith(self.ignored)), count - skipped + PEEK_NROWS)]
        plain = [line.removesuffix(b"\n") for line in itertools.takewhile(self.is_plain, lines)]
        if len(plain) <= count and not len(plain) == len(lines) == count:
            return None
        lines, start.lines = plain, plain[count:]
        before = b"".join(line + b"\n" for line in lines[:count])
        if header is not None:
            return (not start.block.offset, lines[count - 1]), before
        if len(sep) > 1 or not start.lines or self.quote in start.lines[0] and not self.has_plain_quotes(start.lines[0]):
            return None
        return (not start.block.offset, b"".join(start.lines[0].split(self.quote)[::2]).count(sep)), before

    def has_plain_quotes(self, line: bytes) -> bool:
        """Whether pandas finds a separator exactly where it is outside quotes."""
        q, sep = re.escape(self.quote), re.escape(self.options["sep"].encode())
        field = b"(?:[^%s%s]*|%s[^%s]*%s)" % (q, sep, q, q, q)
        return "quoting" not in self.options and bool(re.fullmatch(b"%s(?:%s%s)*\r?" % (field, sep, field), line))

    def cells_together(self, before: bytes, starts: Sequence[Start]) -> list[np.ndarray] | None:
        """None: a row is odd. The first one is doubled, so that an index of surplus fields cannot look like the default."""
        lines = [line for start in starts for line in start.lines]
        lines[:0] = lines[:1]
        with contextlib.suppress(ValueError, KeyError):
            rows = self.parsed(starts[0], io.BytesIO(before + b"\n".join(lines)), usecols=None, index_col=None,
                               on_bad_lines="error")
            if len(rows) == len(lines) and has_default_index(rows):
                ends = list(itertools.accumulate(len(start.lines) for start in starts))
                return np.split(np.asarray(rows[list(self.proofs)], object)[1:], ends[:-1])
        return None

    def cells(self, starts: Sequence[Start]) -> dict[Start, np.ndarray]:
        """Of the columns that need a proof.   Errors: Declined."""
        groups, before, found = collections.defaultdict(list), dict[Any, bytes](), dict[Start, np.ndarray]()
        for start in starts:
            if divided := self.divide(start):
                groups[divided[0]].append(start)
                before.setdefault(*divided)
        for key, (_, *others) in groups.items():  # the first shows that these are the sample's columns
            found.update(zip(others, others and self.cells_together(before[key], others) or (), strict=False))
        return found | {start: self.cells_alone(start) for start in starts if start not in found}

    def findings(self, cells: np.ndarray) -> Findings:
        proven = {label for (label, proves), column in zip(self.proofs.items(), cells.T, strict=True)
                  if any(type(cell) is str and proves(cell) for cell in column)}
        return Findings(proven, self.proofs.keys() - proven)


def has_default_index(rows: pd.DataFrame) -> bool:
    return isinstance(rows.index, pd.RangeIndex) and bool(rows.index.equals(pd.RangeIndex(len(rows))))


def key_of(block: Block) -> tuple[Any, ...]:
    return block.file.fs.ukey(block.file.path), block.file.path, block.offset


def findings_of(function: Any, options: dict[str, Any], blocks: Sequence[Block], is_remote: bool) -> Findings:
    """Errors: Declined, pandas finds other columns in a block."""
    known = _findings.setdefault(function, {})
    with ThreadPoolExecutor(REQUESTS) as pool:
        each: Any = pool.map if is_remote else map
        by_key = dict(zip(each(key_of, blocks), blocks, strict=True))
        new = [key for key in by_key if key not in known]
        for first in range(0, len(new), BATCH):
            peeks, keys = Peeks(function.keywords, options), new[first:first + BATCH]
            starts = list(each(peeks.start_of, map(by_key.get, keys)))
            cells = peeks.cells(starts)
            known.update((key, peeks.findings(cells[start])) for key, start in zip(keys, starts, strict=True))
    return Findings(*(set().union(*sets) for sets in zip(*(known[key] for key in by_key), strict=True)))
