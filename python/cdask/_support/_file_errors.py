"""Errors of files that are both what pandas raises and what this package raised before: whichever a program catches is caught."""
from __future__ import annotations

import re

from pandas.errors import EmptyDataError, MergeError, OutOfBoundsDatetime, ParserError
from pyarrow import ArrowInvalid

from .._moved import keep_path


class EmptyFileError(EmptyDataError, ParserError):
    """A file has no columns."""


class TextError(UnicodeDecodeError, ParserError):
    """A file has bytes that are no text in its encoding. The library does not keep them, so `object` is empty."""

    def __str__(self) -> str:
        return self.reason

    def __reduce__(self) -> tuple:
        """Without it tblib, which distributed sets up to pickle all exceptions, skips __init__() and so loses `reason`."""
        return type(self), (self.encoding, self.object, self.start, self.end, self.reason), self.__dict__


class CutOffError(EOFError, ParserError):
    """Compressed data ends too early."""


class NoParquetError(ArrowInvalid, ParserError):
    """A file is no Parquet file, or is damaged."""


class MissingColumnError(KeyError, ValueError):
    """A file does not have a column that was asked for."""


class MissingParquetColumnError(KeyError, ArrowInvalid):
    """The same of a Parquet file."""


# What the library says of damaged files, and of columns that are not there.
DAMAGED: dict[str, type[Exception]] = {
    "No columns to parse from file": EmptyFileError, "data is cut off": CutOffError,
    "is not a Parquet file, or is damaged": NoParquetError, ", not Parquet: ": NoParquetError}
MISSING: dict[str, type[Exception]] = {
    "Usecols do not match columns": MissingColumnError, "Missing column provided to 'parse_dates'": MissingColumnError,
    "Defining usecols with out-of-bounds indices": MissingColumnError, ": columns: no column ": MissingParquetColumnError}


def damaged(message: str, other: type[Exception] = ParserError) -> Exception:
    """The exception for a file that cannot be parsed; `other` is for what no class here is about."""
    found = re.search(r"the text is not valid ([\w-]+)", message)
    if found:
        return TextError(found[1].lower(), b"", 0, 0, message)
    return next((kind for words, kind in DAMAGED.items() if words in message), other)(message)


def of_worker(message: str, is_parse_error: bool) -> Exception:
    """The exception that threads raise where a worker in C sends a ValueError."""
    if "Merge keys are not unique" in message:
        return MergeError(message)
    if not is_parse_error and "Out of bounds nanosecond timestamp" in message:
        return OutOfBoundsDatetime(message)
    return damaged(message, ParserError if is_parse_error else ValueError)


def missing(message: str) -> Exception:
    """The exception for a column that is not there."""
    return next((kind for words, kind in MISSING.items() if words in message), KeyError)(message)


keep_path(EmptyFileError, TextError, CutOffError, NoParquetError, MissingColumnError, MissingParquetColumnError)
