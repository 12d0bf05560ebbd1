"""Connections to SQL databases, by SQLAlchemy."""
from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from typing import Any


def sqlalchemy() -> Any:
    try:
        import sqlalchemy
    except ImportError as error:
        raise ImportError("SQL databases need SQLAlchemy and the database's driver: pip install sqlalchemy") from error
    return sqlalchemy


class Database:
    """The URL of a database, which is never shown. Each task connects by itself."""

    def __init__(self, call: str, url: Any, engine_options: Mapping[str, Any] | None) -> None:
        if not isinstance(url, (str, sqlalchemy().URL)):
            raise TypeError(f"{call}: expected the URL of the database, which all workers can use, not a {type(url).__name__}")
        self.url, self.options = url, dict(engine_options or {})

    @contextlib.contextmanager
    def transaction(self) -> Iterator[Any]:
        engine = sqlalchemy().create_engine(self.url, **self.options)
        try:
            with engine.begin() as connection:
                yield connection
        finally:
            engine.dispose()

    @contextlib.contextmanager
    def schema_transaction(self) -> Iterator[Any]:
        """A transaction that may begin with CREATE or DROP, which SQLite's driver would commit at once."""
        with self.transaction() as connection:
            if connection.dialect.name == "sqlite" and not getattr(connection.connection, "in_transaction", True):
                connection.exec_driver_sql("BEGIN IMMEDIATE")
            yield connection
