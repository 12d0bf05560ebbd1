"""Writes dataframes into SQL tables. A partition's transaction also records its number in a table of receipts, so a task that
runs again adds no rows."""
from __future__ import annotations

import contextlib
import datetime
import decimal
import uuid
from collections.abc import Mapping
from typing import Any

from .._collections import compute as compute_all
from ..delayed import delayed
from ._collections import Collection
from ._database import Database, sqlalchemy
from ._nullable import with_plain_times

# pandas finds these by the values, of which a new table has none.
OBJECT_TYPES = {datetime.date: "Date", datetime.time: "Time", decimal.Decimal: "Numeric", bytes: "LargeBinary"}


class TableWriter:
    """`options` are those of pandas' to_sql()."""

    def __init__(self, database: Database, options: dict[str, Any]) -> None:
        self.database, self.options, self.receipts_name = database, options, f"cdask_{uuid.uuid4().hex[:20]}"

    def receipts(self) -> Any:
        sa = sqlalchemy()
        number = sa.Column("part", sa.Integer, primary_key=True, autoincrement=False)
        return sa.Table(self.receipts_name, sa.MetaData(), number, schema=self.options["schema"])

    def create_table(self, example: Any, if_exists: str) -> bool:
        """False: there are no receipts, as the user may not create a table."""
        sa, frame = sqlalchemy(), example.to_frame() if example.ndim == 1 else example
        given = self.options["dtype"] or {}
        found = {name: getattr(sa, OBJECT_TYPES[type(column.iloc[0])]) for name, column in frame.items()
                 if len(column) and type(column.iloc[0]) in OBJECT_TYPES}
        with self.database.transaction() as connection:
            if sa.inspect(connection).has_table(self.receipts_name, self.options["schema"]):
                return True  # this task has run before, and partitions may have been written since
            dtype = {**found, **given} if isinstance(given, Mapping) else given
            frame.iloc[:0].to_sql(con=connection, if_exists=if_exists, **{**self.options, "dtype": dtype or None, "method": None})
        with contextlib.suppress(sa.exc.DBAPIError), self.database.transaction() as connection:
            self.receipts().create(connection)
            return True
        return False

    def write_partition(self, part: Any, number: int, has_receipts: bool) -> bool:
        receipts = self.receipts()
        with self.database.transaction() as connection:
            if has_receipts:
                if connection.execute(receipts.select().where(receipts.c.part == number)).first():
                    return True
                connection.execute(receipts.insert().values(part=number))
            part.to_sql(con=connection, if_exists="append", **self.options)
        return has_receipts

    def drop_receipts(self, *written: bool) -> None:
        with self.database.transaction() as connection:
            self.receipts().drop(connection, checkfirst=True)


class SqlWriting(Collection):
    """The method of DataFrame and Series that writes a table of a database."""

    __slots__ = ()

    def to_sql(self, name: str, uri: str, schema: str | None = None, if_exists: str = "fail", index: bool = True,
               index_label: Any = None, chunksize: int | None = None, dtype: Any = None, method: Any = None, compute: bool = True,
               parallel: bool = False, engine_kwargs: Mapping[str, Any] | None = None) -> Any:
        """Writes the rows into a table of a database, each partition in a transaction of its own.

        Follows :meth:`dask.dataframe.DataFrame.to_sql`. After a failure the partitions that were committed stay.

        Parameters
        ----------
        name : str
            The table.
        uri : str
            The URL of the database, as SQLAlchemy takes it.
        schema : str, optional
        if_exists : "fail", "replace", "append" or "delete_rows"
        index, index_label, chunksize, dtype, method
            As of :meth:`pandas.DataFrame.to_sql`.
        compute : bool
            False: a delayed object that writes the table.
        parallel : bool
            Whether partitions are written at the same time, and so in any order.
        engine_kwargs : dict, optional
            Parameters of :func:`sqlalchemy.create_engine`.

        Returns
        -------
        None or Delayed
        """
        rows = with_plain_times(self)
        writer = TableWriter(Database("to_sql", uri, engine_kwargs), {
            "name": name, "schema": schema, "index": index, "index_label": index_label, "chunksize": chunksize, "dtype": dtype,
            "method": method})
        steps = [delayed(writer.create_table)(rows._example(), if_exists)]
        for number, part in enumerate(rows.to_delayed()):
            steps.append(delayed(writer.write_partition)(part, number, steps[0 if parallel else -1]))
        written = delayed(writer.drop_receipts)(*steps)
        if not compute:
            return written
        try:
            compute_all(written)
        except BaseException:
            with contextlib.suppress(Exception):  # the first error is the one to report
                writer.drop_receipts()
            raise
        return None


def to_sql(df: Any, name: str, uri: str, *args: Any, **kwargs: Any) -> Any:
    """Writes a lazy dataframe into a table of a database.

    Follows :func:`dask.dataframe.to_sql`.

    Parameters
    ----------
    df : DataFrame or Series
    name : str
        The table.
    uri : str
        The URL of the database.
    *args, **kwargs
        Other parameters of :meth:`DataFrame.to_sql`.

    Returns
    -------
    None or Delayed
    """
    return df.to_sql(name, uri, *args, **kwargs)
