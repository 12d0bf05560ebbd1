"""Translates the `storage_options` of s3fs and of fsspec's HTTP for the library's own clients."""
from __future__ import annotations

import os
from collections.abc import Iterator, Mapping
from typing import Any
from urllib.parse import urlsplit

BOTH = {name: name for name in ("connect_timeout", "read_timeout", "max_attempts", "max_concurrency", "verify")}
# By the names of nested options, joined by dots.
S3 = {**BOTH, **{name: name for name in ("key", "secret", "token", "anon", "profile", "endpoint_url", "region_name", "use_ssl",
                                         "requester_pays", "addressing_style")},
      **{f"client_kwargs.{name}": name for name in ("endpoint_url", "region_name", "verify", "use_ssl")},
      **{f"config_kwargs.{name}": name for name in ("region_name", "connect_timeout", "read_timeout")},
      "username": "key", "password": "secret", "client_kwargs.aws_access_key_id": "key",
      "client_kwargs.aws_secret_access_key": "secret", "client_kwargs.aws_session_token": "token",
      "config_kwargs.retries.max_attempts": "max_attempts", "config_kwargs.retries.total_max_attempts": "max_attempts",
      "config_kwargs.s3.addressing_style": "addressing_style", "config_kwargs.max_pool_connections": "max_concurrency"}
HTTP = {**BOTH, "ssl": "verify"}
# About caches and buffers that the library does not have.
IGNORED = ("default_block_size", "default_cache_type", "default_fill_cache", "use_listings_cache", "listings_expiry_time",
           "skip_instance_cache", "cache_regions", "block_size", "cache_type", "config_kwargs.retries.mode")


def flattened(options: Mapping[str, Any], prefix: str = "") -> Iterator[tuple[str, Any]]:
    for name, value in options.items():
        if isinstance(value, Mapping):
            yield from flattened(value, f"{prefix}{name}.")
        elif value is not None:
            yield f"{prefix}{name}", os.fspath(value) if isinstance(value, os.PathLike) else value


def scheme_of(url: str) -> str | None:
    """"s3" or "http" if the library serves the URL itself. Folders of HTTP are pages of links, which fsspec follows."""
    scheme, _, rest = url.partition("://")
    if scheme in ("s3", "s3a"):
        return None if "::" in rest or "@" in rest.partition("/")[0] or "?versionId=" in rest else "s3"
    path = urlsplit(url).path if scheme in ("http", "https") else "/"
    return None if path.endswith("/") or "*" in path else "http"


def native_options(urls: list[str], options: Mapping[str, Any]) -> list[str] | None:
    """The options for dk_storage_open(); None: only fsspec knows a URL or an option."""
    schemes = set(map(scheme_of, urls))
    if schemes not in ({"s3"}, {"http"}):
        return None
    known, words = S3 if "s3" in schemes else HTTP, []
    for name, value in flattened(options):
        header = name.removeprefix("client_kwargs.").partition("headers.")
        if known is HTTP and header[1] and not header[0]:
            words += ["header", f"{header[2]}: {value}"]
        elif name in known and isinstance(value, (str, int, float)):
            # botocore's max_attempts does not count the first.
            words += [known[name], str(int(value) + 1 if name.endswith("retries.max_attempts") else value)]
        elif name not in IGNORED and (name, value) != ("config_kwargs.signature_version", "s3v4"):
            return None
    return words
