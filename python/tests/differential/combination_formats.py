"""The sources and outputs of test_combinations.py. A source stores tables without cdask, and returns a lazy dataframe of
them. An output returns the rows of a lazy dataframe, for pandas or Arrow."""
import json

import pandas as pd
import pyarrow as pa
import pyarrow.csv
import pyarrow.feather
import pyarrow.parquet as pq
import pytest

import cdask.dataframe as dd


def write_files(tables, folder, pattern, write):
    paths = [folder / pattern.format(i) for i in range(len(tables))]
    for table, path in zip(tables, paths):
        path.parent.mkdir(exist_ok=True)
        write(table, str(path))
    return paths


def write_parquet(table, path):
    pq.write_table(table, path, row_group_size=50 if len(table) < 100 else None, use_dictionary=len(table) % 3 > 0)


def write_json(table, path):
    with open(path, "w", encoding="utf-8") as file:
        file.writelines(json.dumps(row) + "\n" for row in table.to_pylist())


def from_parquet(tables, schema, folder):
    write_files(tables, folder, "{}.parquet", write_parquet)
    return dd.read_parquet(folder, columns=schema.names)


def from_hive(tables, schema, folder):
    write_files(tables, folder, "part={}/0.parquet", write_parquet)
    df = dd.read_parquet(folder)
    return df[df.part >= 0][schema.names]


def from_feather(tables, schema, folder):
    write_files(tables, folder, "{}.arrow", pyarrow.feather.write_feather)
    return dd.read_feather(f"{folder}/*.arrow")


def from_orc(tables, schema, folder):
    write_files(tables, folder, "{}.orc", pytest.importorskip("pyarrow.orc").write_table)
    return dd.read_orc(f"{folder}/*.orc")


def from_csv(tables, schema, folder):
    write_files(tables, folder, "{}.csv", pyarrow.csv.write_csv)
    return dd.read_csv(f"{folder}/*.csv", dtype={"v": pd.ArrowDtype(schema.field("v").type)})


def from_json(tables, schema, folder):
    write_files(tables, folder, "{}.json", write_json)
    return dd.read_json(f"{folder}/*.json", nested=True)


def has_wide_times(table):
    """The logs below have no statistics that would show them."""
    return any(time and time.year > 2262 for column in table.columns if pa.types.is_temporal(column.type)
               for time in column.unique().to_pylist())


def from_delta(tables, schema, folder):
    """The log is written here, because deltalake would cast the files to the table's schema."""
    fields = pytest.importorskip("deltalake").Schema.from_arrow(schema).to_json()
    features = ["timestampNtz"]
    actions = [{"protocol": dict(minReaderVersion=3, minWriterVersion=7, readerFeatures=features, writerFeatures=features)},
               {"metaData": dict(id="t", format={"provider": "parquet", "options": {}}, schemaString=fields,
                                 partitionColumns=[], configuration={})}]
    actions += [{"add": dict(path=path.name, size=path.stat().st_size, partitionValues={}, modificationTime=0, dataChange=True)}
                for path in write_files(tables, folder, "{}.parquet", write_parquet)]
    (folder / "_delta_log").mkdir()
    (folder / f"_delta_log/{0:020}.json").write_text("\n".join(map(json.dumps, actions)))
    return dd.read_delta(folder, wide_times=any(map(has_wide_times, tables)))


def iceberg_catalog(folder):
    return pytest.importorskip("table_fixtures").catalog_in(folder)


def from_iceberg(tables, schema, folder):
    """The files are listed here, because pyiceberg would cast them, too."""
    catalog, where = iceberg_catalog(folder)
    from pyiceberg.manifest import DataFile, DataFileContent, FileFormat
    from pyiceberg.typedef import Record
    with catalog.create_table_transaction("db.t", schema) as transaction:
        names = transaction.table_metadata.schema().name_mapping
        transaction.set_properties({"schema.name-mapping.default": names.model_dump_json()})
        with transaction.update_snapshot().fast_append() as append:
            for table, path in zip(tables, write_files(tables, folder, "{}.parquet", write_parquet)):
                append.append_data_file(DataFile.from_args(
                    content=DataFileContent.DATA, file_path=path.as_uri(), file_format=FileFormat.PARQUET, partition=Record(),
                    record_count=len(table), file_size_in_bytes=path.stat().st_size, spec_id=0))
    return dd.read_iceberg("db.t", **where, wide_times=any(map(has_wide_times, tables)))


def from_memory(tables, schema, folder):
    return dd.concat([dd.from_pandas(table.to_pandas(types_mapper=pd.ArrowDtype), npartitions=1) for table in tables])


SOURCES = {"parquet": from_parquet, "hive": from_hive, "feather": from_feather, "orc": from_orc, "csv": from_csv,
           "json": from_json, "delta": from_delta, "iceberg": from_iceberg, "memory": from_memory}


def through_parquet(df, folder):
    df.to_parquet(folder, write_index=False)
    return dd.read_parquet(folder).compute()


def through_hive(df, folder):
    df.assign(part=df.n % 2).to_parquet(folder, write_index=False, partition_on=["part"])
    return dd.read_parquet(folder).compute()


def through_feather(df, folder):
    df.to_feather(folder / "all.arrow")
    pyarrow.feather.read_table(folder / "all.arrow").validate(full=True)
    return dd.read_feather(folder / "all.arrow").compute()


def through_orc(df, folder):
    pytest.importorskip("pyarrow.orc")
    df.to_orc(folder, write_index=False)
    return dd.read_orc(f"{folder}/*.orc").compute()


def through_csv(df, folder):
    df.to_csv(folder / "all.csv", index=False, single_file=True)
    return dd.read_csv(folder / "all.csv", sample=2**24).compute()


def through_json(df, folder):
    df.to_json(folder)
    lines = [json.loads(line) for path in folder.glob("*.part") for line in path.read_bytes().splitlines()]
    return pd.DataFrame(lines, columns=df.columns, dtype=object)


def through_delta(df, folder):
    pytest.importorskip("deltalake")
    df.reset_index(drop=True).to_delta(folder)
    return dd.read_delta(folder).compute()


def through_iceberg(df, folder):
    _, where = iceberg_catalog(folder)
    df.reset_index(drop=True).to_iceberg("db.t", **where)
    return dd.read_iceberg("db.t", **where).compute()


def through_stream(df, folder):
    table = pa.RecordBatchReader.from_stream(df).read_all()
    table.validate(full=True)
    return table


OUTPUTS = {"compute": lambda df, folder: df.compute(), "persist": lambda df, folder: df.persist().compute(),
           "stream": through_stream, "parquet": through_parquet, "hive": through_hive, "feather": through_feather,
           "orc": through_orc, "csv": through_csv, "json": through_json, "delta": through_delta, "iceberg": through_iceberg}
