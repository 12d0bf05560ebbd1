"""The methods and functions that write tables."""
from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..._expression._collections import Collection
from ._access import imported
from ._delta_log import Address
from ._delta_writing import write_delta
from ._iceberg_log import is_table, properties_of
from ._iceberg_writing import IcebergWrite
from ._index import with_index_as_columns

# What to do instead of the keywords of deltalake and dask-deltatable.
REMEDIES = {
    "schema_mode": "to replace the schema, pass overwrite_schema=True; to add columns, call DeltaTable.alter.add_columns() first",
    "predicate": "to replace some partitions, pass partition_filters, or mode='overwrite_partitions'",
    **dict.fromkeys(("max_rows_per_file", "target_file_size"), "each partition becomes one file, so repartition() first"),
    **dict.fromkeys(("file_options", "writer_properties", "min_rows_per_group"), "pass compression and row_group_size"),
    **dict.fromkeys(("engine", "large_dtypes", "max_open_files", "max_partitions"), "leave it out, as cdask writes the files"),
    "commit_properties": "pass custom_metadata", "filesystem": "pass a URL and storage_options",
    "post_commithook_properties": "call DeltaTable.create_checkpoint() or cleanup_metadata() afterwards"}


def refuse_keywords(call: str, given: Mapping[str, Any]) -> None:
    for name in given:
        if name in REMEDIES:
            raise TypeError(f"{call}({name}=...) is not supported: {REMEDIES[name]}")


class TableWriting(Collection):
    """The methods of DataFrame that write Delta Lake and Iceberg tables."""

    __slots__ = ()

    def to_delta(self, path: Any, mode: str = "error", *, partition_by: str | Sequence[str] | None = None,
                 partition_filters: Any = None, schema: Any = None, overwrite_schema: bool = False, name: str | None = None,
                 description: str | None = None, configuration: Mapping[str, str | None] | None = None,
                 custom_metadata: Mapping[str, str] | None = None, compression: str | None = "snappy",
                 row_group_size: int | None = None, storage_options: Mapping[str, Any] | None = None,
                 delta_storage_options: Mapping[str, str] | None = None, compute_kwargs: Mapping[str, Any] | None = None) -> None:
        """Writes the rows to a Delta Lake table. Tasks write the files, and this process commits them once, with deltalake.

        Named levels of the index become columns. Columns are matched by name, and those that the dataframe lacks are null.

        Parameters
        ----------
        path : str, path or deltalake.DeltaTable
            The table's folder or URL. The table is created if there is none.
        mode : "error", "append", "overwrite", "overwrite_partitions" or "ignore"
            What to do if the table exists. "overwrite_partitions" replaces the partitions for which there are new rows.
        partition_by : str or list of str, optional
            The partition columns of a new table.
        partition_filters : list, optional
            With "overwrite", the partitions to replace, such as ``[("year", "=", 2024)]``. All new rows must be in these.
        schema : pyarrow.Schema, optional
            The types and required columns of a new table, or of `overwrite_schema`. Default: the dataframe's types.
        overwrite_schema : bool
            With "overwrite", whether the table gets the new schema.
        name : str, optional
            The name of a new table.
        description : str, optional
            Its description.
        configuration : dict, optional
            Its properties, such as ``{"delta.appendOnly": "true"}``.
        custom_metadata : dict, optional
            Strings for the commit's entry in the table's history.
        compression : "snappy", "zstd", "gzip", "lz4" or None
        row_group_size : int, optional
            As in :meth:`to_parquet`.
        storage_options : dict, optional
            As in :func:`read_delta`.
        delta_storage_options : dict, optional
            As in :func:`read_delta`.
        compute_kwargs : dict, optional
            Parameters of :func:`cdask.compute`.

        Returns
        -------
        None

        Raises
        ------
        ImportError
            deltalake is not installed.
        FileExistsError
            The table exists, and `mode` is "error".
        NotImplementedError
            The table has a feature that is not supported. The message names it.
        TypeError, ValueError
            The rows do not fit the table's schema or constraints.
        RuntimeError
            Another writer has changed the schema, or the rows that were to be replaced. If the dataframe was read from this
            table, changes of those rows count from that read on. Otherwise they count from the version that a DeltaTable
            has loaded.
        """
        address = Address.of("to_delta", path, storage_options, delta_storage_options)
        loaded = path if isinstance(path, imported("to_delta", "deltalake").DeltaTable) else None
        write_delta(self, address, mode, loaded=loaded, schema=schema, partition_by=partition_by,
                    partition_filters=partition_filters, overwrite_schema=overwrite_schema,
                    creation={"name": name, "description": description, "configuration": configuration},
                    custom_metadata=custom_metadata, compression=compression, row_group_size=row_group_size,
                    compute_kwargs=compute_kwargs)
        if loaded is not None:
            loaded.update_incremental()

    def to_iceberg(self, table_identifier: Any, catalog_name: str | None = None, *,
                   catalog_properties: Mapping[str, Any] | None = None, location: str | None = None, append: bool = False,
                   snapshot_properties: Mapping[str, str] | None = None, overwrite_partitions: bool = False,
                   partition_by: str | Sequence[str] | None = None, table_properties: Mapping[str, str] | None = None,
                   row_group_size: int | None = None, storage_options: Mapping[str, Any] | None = None,
                   compute_kwargs: Mapping[str, Any] | None = None) -> None:
        """Writes the rows to an Iceberg table. Tasks write the files, and this process commits them once, with pyiceberg.

        Follows :meth:`pandas.DataFrame.to_iceberg`. Named levels of the index become columns. Columns are matched by name, and
        those that the dataframe lacks get their write default, or null.

        Parameters
        ----------
        table_identifier : str or pyiceberg.table.Table
            The table's name in the catalog. The table is created if there is none; its namespace must exist.
        catalog_name : str, optional
            The name of the catalog in pyiceberg's configuration.
        catalog_properties : dict, optional
            As in :func:`read_iceberg`.
        location : str, optional
            The folder or URL of a new table. Default: the catalog chooses it.
        append : bool
            Whether to add the rows. By default they replace all rows of the table.
        snapshot_properties : dict, optional
            Strings for the summary of the new snapshot.
        overwrite_partitions : bool
            Whether to replace only the partitions for which there are new rows.
        partition_by : str or list of str, optional
            The partition fields of a new table: names of columns, or "year(c)", "month(c)", "day(c)", "hour(c)", "bucket(16, c)"
            and "truncate(4, c)".
        table_properties : dict, optional
            The properties of a new table, such as ``{"write.parquet.compression-codec": "snappy"}``.
        row_group_size : int, optional
            As in :meth:`to_parquet`.
        storage_options : dict, optional
            As in :func:`read_iceberg`.
        compute_kwargs : dict, optional
            Parameters of :func:`cdask.compute`.

        Returns
        -------
        None

        Raises
        ------
        ImportError
            pyiceberg is not installed.
        NotImplementedError
            The table has a feature that is not supported. The message names it.
        TypeError, ValueError
            The rows do not fit the table's schema.
        RuntimeError
            Another writer has changed the schema, or the rows that were to be replaced. If the dataframe was read from this
            table, changes of those rows count from that read on. Otherwise they count from the snapshot that a Table has
            loaded.
        """
        if append and overwrite_partitions:
            raise ValueError("to_iceberg: pass append or overwrite_partitions, not both")
        write = IcebergWrite(table_identifier, catalog_name, properties_of(catalog_properties, storage_options),
                             "append" if append else "overwrite_partitions" if overwrite_partitions else "overwrite")
        write.snapshot_properties = dict(snapshot_properties or {})
        columns = None if write.table is None else [one.name for one in write.table.schema().fields]
        rows = with_index_as_columns("to_iceberg", self, columns, compute_kwargs)
        write.plan(rows, location, partition_by, table_properties)
        write.write(rows, storage_options, row_group_size, compute_kwargs)
        if is_table("to_iceberg", table_identifier):
            table_identifier.refresh()


def to_delta(df: Any, path: Any, mode: str = "error", **kwargs: Any) -> None:
    """Writes a lazy dataframe to a Delta Lake table.

    Parameters
    ----------
    df : DataFrame
    path : str, path or deltalake.DeltaTable
        The table's folder or URL.
    mode : str
        What to do if the table exists.
    **kwargs
        Other parameters of :meth:`DataFrame.to_delta`.

    Returns
    -------
    None
    """
    refuse_keywords("to_delta", kwargs)
    df.to_delta(path, mode, **kwargs)


def to_deltalake(table_or_uri: Any, df: Any, *, max_rows_per_group: int | None = None, compute: bool = True,
                 **kwargs: Any) -> None:
    """:func:`to_delta` under the name, and in the order of arguments, that dask-deltatable has for it.

    Parameters
    ----------
    table_or_uri : str, path or deltalake.DeltaTable
        The table's folder or URL.
    df : DataFrame
    max_rows_per_group : int, optional
        The `row_group_size` of :meth:`DataFrame.to_delta`.
    compute : bool
        Must be True: this process commits, and no task.
    **kwargs
        Other parameters of :meth:`DataFrame.to_delta`.

    Returns
    -------
    None
    """
    refuse_keywords("to_deltalake", kwargs)
    if not compute:
        raise NotImplementedError("to_deltalake(compute=False): the calling process commits, so the write cannot be lazy")
    df.to_delta(table_or_uri, **({} if max_rows_per_group is None else {"row_group_size": max_rows_per_group}), **kwargs)


def to_iceberg(df: Any, table_identifier: Any, catalog_name: str | None = None, **kwargs: Any) -> None:
    """Writes a lazy dataframe to an Iceberg table.

    Parameters
    ----------
    df : DataFrame
    table_identifier : str or pyiceberg.table.Table
        The table's name in the catalog.
    catalog_name : str, optional
        The name of the catalog in pyiceberg's configuration.
    **kwargs
        Other parameters of :meth:`DataFrame.to_iceberg`.

    Returns
    -------
    None
    """
    df.to_iceberg(table_identifier, catalog_name, **kwargs)
