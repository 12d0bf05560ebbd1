"""Keeps `storage_options` and the credentials in URLs out of Python's messages.

Readers and writers are guarded: they note the secrets among their arguments. Exceptions that leave them, or a later task, lose
these secrets, whichever package wrote the message. The library redacts its own messages and logs (src/base/redact.h).
"""
from __future__ import annotations

import base64
import contextlib
import functools
import inspect
import re
from collections.abc import Callable, Iterable, Mapping
from typing import Any
from urllib.parse import unquote

STARS = "***"
SHORTEST = 6  # characters of a secret that is recognised without its surroundings; shorter ones would match ordinary words
GUARDED = re.compile(r"read_\w+|from_map|recover|to_(csv|json|parquet|orc|hdf|feather|sql|delta|deltalake|iceberg)")
PASSWORD = r"://([^:/?@\[]*):(?!\d+[/?,])([^@]*@(?:[^/?]*@)?)"
TOKEN = r"(?i)https?://([^:/?@]+@)"
QUERY = r"[?&]([^=&?]+=)([^&]+)"

_replacements: dict[str, str] = {}


class StorageOptions(dict):
    """A dict that does not show its contents."""

    def __repr__(self) -> str:
        return f"{{{STARS}}}"


def note_url(url: str) -> None:
    """Notes the password, the token before "@" and the query values of a URL."""
    found = []
    for user, secret in re.findall(PASSWORD, url):
        found.append((":", secret[:-1], "@"))
        note_login(unquote(user), unquote(secret[:-1]))
    found += [("//", secret[:-1], "@") for secret in re.findall(TOKEN, url)]
    found += [(name, value, "") for name, value in re.findall(QUERY, url)]
    for before, secret, after in found:
        for spelling in {secret, unquote(secret)} - {""}:
            _replacements[before + spelling + after] = before + STARS + after
            if after or len(spelling) >= 2 * SHORTEST:  # short query values are mostly no secrets
                note_options(spelling)


def note_login(user: str, password: str) -> None:
    """Notes the form that they have in an Authorization header, which errors of HTTP clients show."""
    for encoding in ("utf-8", "latin-1"):
        note_options(base64.b64encode(f"{user}:{password}".encode(encoding, "replace")).decode())


def note_options(value: Any) -> None:
    if isinstance(value, str) and len(value) >= SHORTEST:
        _replacements[value] = STARS
    elif isinstance(value, (Mapping, list, tuple)):
        for one in value.values() if isinstance(value, Mapping) else value:
            note_options(one)
    if hasattr(value, "login") and hasattr(value, "password"):  # aiohttp.BasicAuth
        note_login(value.login, value.password)


def note_urls(arguments: Iterable[Any]) -> None:
    for argument in arguments:
        for one in argument if isinstance(argument, (list, tuple)) else [argument]:
            if isinstance(one, str) and "://" in one:
                for url in re.split(r"::(?=\w+://)", one):  # fsspec chains them
                    note_url(url)


def redacted(text: str) -> str:
    """`text` without the secrets that were noted."""
    for secret in sorted((one for one in list(_replacements) if one in text), key=len, reverse=True):
        text = text.replace(secret, _replacements[secret])
    return text


def shows_secret(problem: BaseException) -> bool:
    with contextlib.suppress(Exception):  # an exception that cannot be printed shows nothing
        text = f"{problem} {problem!r} {getattr(problem, '__notes__', '')}"
        return redacted(text) != text
    return False


def without_secrets(problem: BaseException, seen: frozenset[int] = frozenset()) -> BaseException:
    """`problem` and its causes with redacted messages. One that builds its message from other objects is replaced."""
    if not _replacements or id(problem) in seen:
        return problem
    made = problem
    if shows_secret(problem):
        redact_attributes(problem)
    if shows_secret(problem):
        kind = next(one for one in (FileNotFoundError, PermissionError, OSError, ValueError, TypeError, BaseException)
                    if isinstance(problem, one))
        made = (OSError if kind is BaseException else kind)(redacted(f"{type(problem).__name__}: {problem}"))
        made.__traceback__ = problem.__traceback__
    is_suppressed = problem.__suppress_context__
    for link in ("__cause__", "__context__"):
        if getattr(problem, link) is not None:
            setattr(made, link, without_secrets(getattr(problem, link), seen | {id(problem)}))
    made.__suppress_context__ = is_suppressed
    return made


def redact_attributes(problem: BaseException) -> None:
    problem.args = tuple(redacted(one) if isinstance(one, str) else one for one in problem.args)
    for name in ("filename", "filename2", "strerror", "msg", "reason", "url"):
        if isinstance(getattr(problem, name, None), str):
            with contextlib.suppress(AttributeError):
                setattr(problem, name, redacted(getattr(problem, name)))
    if hasattr(problem, "__notes__"):
        problem.__notes__ = [redacted(note) for note in problem.__notes__]


def hidden(options: Any) -> Any:
    note_options(options)
    return StorageOptions(options) if options and isinstance(options, Mapping) else options


@functools.cache
def positional_names(function: Callable) -> list[str]:
    """Wrappers ask at their first call, since signatures would slow the import down."""
    return [name for name, one in inspect.signature(function).parameters.items() if one.kind is one.POSITIONAL_OR_KEYWORD]


def guarded(function: Callable) -> Callable:
    """A reader or writer that repeats no secret among its arguments."""
    @functools.wraps(function)
    def call(*args: Any, **kwargs: Any) -> Any:
        names = positional_names(function)
        note_urls((*args, *kwargs.values()))
        args = tuple(hidden(one) if names[i:i + 1] == ["storage_options"] else one for i, one in enumerate(args))
        if "storage_options" in kwargs:
            kwargs["storage_options"] = hidden(kwargs["storage_options"])
        try:
            return function(*args, **kwargs)
        except Exception as problem:
            replacement = without_secrets(problem)
            if replacement is problem:
                raise
        raise replacement  # outside the handler, so that the original is not its context
    return call


def guard_readers_and_writers(*classes: type) -> None:
    """Guards those among the methods of `classes`."""
    for owner in {base for kind in classes for base in kind.__mro__}:
        for name in filter(GUARDED.fullmatch, list(vars(owner))):
            setattr(owner, name, guarded(vars(owner)[name]))
