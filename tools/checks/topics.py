"""Groups of test files that some steps run whole, because a fault in their code loses rows."""
from __future__ import annotations

from pathlib import Path

from .outcome import files


def named(folder: str, patterns: str) -> list[Path]:
    return files(*(f"{folder}/test_{pattern}.py" for pattern in patterns.split()))


DIFFERENTIAL = [*named("python/tests/differential", "*"), *named("tests/differential", "*"),
                *named("python/tests", "*_random regular_expressions")]
FORMATS = named("python/tests", """arrow* csv* earlier_files evolved_columns file* hive* json* lakehouse logical_parquet
    logical_text_files long_l* native_writers nested_columns orc other_formats parquet* spark* table_*
    write_round_trips writing""")
OTHER_IO = [*named("python/tests", """dask_file_options datasets fsspec given_schema http readers_by_pandas remote_[hop]*
                replaced_files rewritten_types s3* sql* storage_errors write_safety writing_into_inputs"""),
            *named("tests/black", "append_once commit* old_commits old_pieces")]
