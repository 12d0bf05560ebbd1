"""The 24 tables as folders of Parquet files in `tables`, and the SQL of the queries in `sql.json`."""
from __future__ import annotations

import json
import tempfile
from pathlib import Path
from typing import Any

import pyarrow as pa
import pyarrow.parquet as pq
from benchbox.core.tpcds import c_tools, schema
from benchbox.core.tpcds.qualification import runner
from benchbox.tpcds import TPCDS
from pyarrow import csv

FILE_ROWS, ROW_GROUP_ROWS = 1_500_000, 250_000
ARROW_TYPES = {"DATE": pa.date32(), "DECIMAL": pa.float64(), "INTEGER": pa.int64()}  # all others are strings
NAMES: list[str] = list(runner.STATEMENTS)  # four of the 99 queries have two parts, such as 14a and 14b


def number_of(name: str) -> int:
    return int(name.strip("ab"))


def parameters_of(name: str) -> Any:
    """Those that the specification gives for its qualification database."""
    return runner.qualification_parameters()["values"][str(number_of(name))]


def convert(source: Path, table: Any, folder: Path) -> None:
    types = {column.name: ARROW_TYPES.get(column.data_type.name, pa.string()) for column in table.columns}
    rows = csv.read_csv(source, read_options=csv.ReadOptions(encoding="latin1", column_names=[*types]),
                        parse_options=csv.ParseOptions(delimiter="|"),
                        convert_options=csv.ConvertOptions(null_values=[""], strings_can_be_null=True, column_types=types))
    folder.mkdir(parents=True)
    for part in range(max(-(-len(rows) // FILE_ROWS), 1)):
        pq.write_table(rows.slice(part * FILE_ROWS, FILE_ROWS), folder / f"{part:03}.parquet", row_group_size=ROW_GROUP_ROWS)


def duckdb_sql() -> dict[str, str]:
    benchmark, generator, texts = TPCDS(scale_factor=1.0)._impl, c_tools.DSQGenBinary(), {}
    for name in NAMES:
        generated = generator.generate_with_parameters(name, parameters_of(name), scale_factor=1.0, seed=1)
        translated = benchmark.translate_query_text(generated, "netezza", "duckdb")
        part = "b" if name.endswith("b") else None
        texts[name] = benchmark._apply_target_dialect_overrides(number_of(name), translated, "duckdb", variant=part)
    return texts


def generate(folder: Path, scale: float) -> Path:
    """Writes `folder`, unless it exists. An interrupted run leaves none."""
    if folder.exists():
        return folder
    folder.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=folder.parent) as temporary:
        text, made = Path(temporary, "text"), Path(temporary, "made")
        TPCDS(scale_factor=scale, output_dir=text, compress_data=False).generate_data()
        for table in schema.TABLES:
            if table.name != "dbgen_version":
                convert(text / f"{table.name}.dat", table, made / "tables" / table.name)
        (made / "sql.json").write_text(json.dumps(duckdb_sql(), indent=1))
        made.rename(folder)
    return folder
