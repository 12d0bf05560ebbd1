"""to_sql(), and the column types of the tables that it creates."""
from __future__ import annotations

import datetime
import decimal
from collections.abc import Mapping
from typing import Any

import numpy as np
import pandas as pd

from ..._computing import _replay
from ..._computing._collections import compute as compute_all
from ..._computing._portable import steps_of
from ..._conversion import _carried, _labels, _logical
from ..._conversion._pandas_schema import types_with_labels
from ...delayed import delayed
from .._expression._collections import Collection
from .._types._arrow_backed import with_plain_times
from ._database import Database, sqlalchemy
from ._sql_target import Target
from ._sql_tasks import TableWriter

# pandas finds these by the values, of which a new table has none and a partition may have none. It takes some for strings.
OBJECT_TYPES = {datetime.date: "Date", datetime.time: "Time", decimal.Decimal: "Numeric", bytes: "LargeBinary", bool: "Boolean",
                np.bool_: "Boolean"}


def in_mysql(usual: Any, variant: Any) -> Any:
    return usual.with_variant(variant, "mysql").with_variant(variant, "mariadb")


def sql_type(values: Any, dtype: Any) -> Any:
    """By example values and the library's dtype. None: pandas finds the type in any partition."""
    sa = sqlalchemy()
    from sqlalchemy.dialects import mysql
    if _logical.is_decimal(dtype):
        return sa.Numeric(_logical.arrow_type(dtype).precision, _logical.scale_of(dtype))
    name = OBJECT_TYPES.get(type(next(iter(values.dropna()), None)))
    # By default MySQL keeps no fractions, neither of numbers nor of seconds.
    if name == "Numeric":
        return in_mysql(sa.Numeric(), sa.Numeric(65, 30))
    if name == "Time":
        return in_mysql(sa.Time(), mysql.TIME(fsp=6))
    if isinstance(values.dtype, pd.DatetimeTZDtype):
        return in_mysql(sa.TIMESTAMP(timezone=True), mysql.TIMESTAMP(fsp=6))
    if pd.api.types.is_datetime64_dtype(values.dtype):
        return in_mysql(sa.DateTime(), mysql.DATETIME(fsp=6))
    return getattr(sa, name) if name else None


def sql_types(example: pd.DataFrame, dtypes: list[Any]) -> dict[Any, Any]:
    """pandas' dtype= for all partitions. `dtypes` are those of the columns, followed by those of the index's levels."""
    columns = [column for _, column in example.items()]
    levels = _labels.level_values(example.index)
    found = {values.name: sql_type(values, of) for values, of in reversed(list(zip(columns + levels, dtypes)))}
    return {name: of for name, of in found.items() if of is not None}


def example_of(rows: Any) -> pd.DataFrame:
    """A column of objects shows its first value, or a made-up list if that is null. Its type would then be TEXT."""
    example = rows._example()
    for i, (name, of) in enumerate(zip(rows._names(), rows._types())):
        if _carried.is_objects(of) and isinstance(example.iloc[0, i], list):
            example.isetitem(i, rows[name].dropna()._example().array)
    return example


def given_types(example: pd.DataFrame, dtype: Any) -> dict[Any, Any]:
    """The argument dtype= by column.   Errors: ValueError."""
    given = dict(dtype) if pd.api.types.is_dict_like(dtype) else dict.fromkeys(example.columns, dtype) if dtype else {}
    for name, of in given.items():
        if not issubclass(of if isinstance(of, type) else type(of), sqlalchemy().types.TypeEngine):
            raise ValueError(f"to_sql: the dtype of {name!r} is not a SQLAlchemy type")
    return given


def may_read_database(rows: Any) -> bool:
    """Any task but the library's own may: it runs Python, or stands for a result on a cluster that can be computed again."""
    return not all(function.startswith(b"frame.") for function, _, _ in steps_of(rows))


class SqlWriting(Collection):
    """The method of DataFrame and Series that writes a table of a database."""

    __slots__ = ()

    def to_sql(self, name: str, uri: str, schema: str | None = None, if_exists: str = "fail", index: bool = True,
               index_label: Any = None, chunksize: int | None = None, dtype: Any = None, method: Any = None, compute: bool = True,
               parallel: bool = False, engine_kwargs: Mapping[str, Any] | None = None) -> Any:
        """Writes the rows to a database table. The dataframe may read from the same table.

        Follows :meth:`dask.dataframe.DataFrame.to_sql`. An existing table changes in one transaction, after all partitions are
        computed. A new table keeps the partitions that were committed before a failure.

        Parameters
        ----------
        name : str
            The table.
        uri : str
            The SQLAlchemy URL of the database.
        schema : str, optional
        if_exists : "fail", "replace", "append" or "delete_rows"
        index, index_label, chunksize, dtype, method
            See :meth:`pandas.DataFrame.to_sql`.
        compute : bool
            If False, returns a delayed object that writes the table.
        parallel : bool
            Whether to write partitions concurrently, and therefore in any order.
        engine_kwargs : dict, optional
            Parameters of :func:`sqlalchemy.create_engine`.

        Returns
        -------
        None or Delayed

        Notes
        -----
        Decimals are written as NUMERIC with the same precision and scale. Nanoseconds, and decimals that the database would
        round, are an error unless `dtype` names the column.

        There is no staging table if the user may not create tables, or if `method` is a function. All partitions then wait for
        the last transaction: in temporary files, or on a cluster in memory. The exception is an append whose rows are computed
        without calling Python. It goes directly into the table.

        A task that runs again adds no rows. It raises RuntimeError if it has other rows than before, or if the outcome of its
        first run is unknown. That includes a failure in or after a `method` function, which may have committed rows. The helper
        tables are dropped at the end, except after a failure with ``compute=False``.
        """
        if if_exists not in ("fail", "replace", "append", "delete_rows"):
            raise ValueError(f"{if_exists!r} is not valid for if_exists")
        rows = with_plain_times(self)
        example = example_of(rows.to_frame() if rows.ndim == 1 else rows)
        given = given_types(example, dtype)
        options = {"index": index, "index_label": index_label, "dtype": sql_types(example, types_with_labels(rows)) | given}
        target = Target(name, schema, example.iloc[:0], options, chunksize, method, set(given))
        must_wait = if_exists != "append" or _replay.is_recording() or may_read_database(rows)
        writer = TableWriter(Database("to_sql", uri, engine_kwargs), target, if_exists, must_wait, is_lazy=not compute)
        steps = [delayed(writer.prepare)(*_replay.history(writer)[:-1])]
        for number, part in enumerate(rows.partitions):
            steps.append(delayed(writer.write_partition)(part, number, steps[0 if parallel else -1]))
        written = delayed(writer.finish, name="cdask.commit-sql")(*steps[1:])
        if not compute:
            return written
        try:
            compute_all(written)
        except BaseException as problem:
            try:
                if isinstance(problem, _replay.Misfit) and _replay.is_recording():
                    _replay.journal().stop()
                    writer.undo()
            finally:
                writer.clean_up()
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
