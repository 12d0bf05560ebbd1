"""Groups of test files that steps treat in their own way, most of them because a fault in their code loses rows."""
from __future__ import annotations

from pathlib import Path

from .outcome import files

NTURNS = 8  # as in tests/plugins/sampling.py


def found(patterns: list[str]) -> list[Path]:
    """A pattern that finds no file is an error, since its step would lose tests without a word."""
    if lost := [pattern for pattern in patterns if not files(pattern)]:
        raise FileNotFoundError(f"there is no {lost[0]}: correct the list that names it")
    return sorted(set(files(*patterns)))


def inside(suite: str, folders: str) -> list[Path]:
    return found([f"{suite}/{folder}/test_*.py" for folder in folders.split()])


def named(suite: str, names: str) -> list[Path]:
    return found([f"{suite}/**/test_{name}.py" for name in names.split()])


# These test the checkout, its tools and its benchmarks, not the installed package. By name, since releases have other folders.
OF_THE_CHECKOUT = {path.stem for path in inside("python/tests", "checkout")}
DIFFERENTIAL = [*inside("python/tests", "differential"), *inside("tests", "differential"),
                *named("python/tests", "*_random regular_expressions")]
FORMATS = [*inside("python/tests/io", "arrow csv files json parquet tables"),
           *named("python/tests", """arrow arrow_stream earlier_files file_staging file_system_faults files_by_url long_lists
                  nested_columns""")]
DURABILITY = [*inside("python/tests", "durability"), *inside("tests/black", "durability")]
OTHER_IO = [*inside("python/tests/io", "remote sql"), *DURABILITY]
# Tests of commits, of killed writers and workers, and of lost rows. They take no turns.
WITHOUT_TURNS = [*DURABILITY, *named("python/tests", """changing_keys divisions_for_dask nullable_pushdown reported s3_commit
                 s3_faults s3_recovery s3_takeover sql_writing table_commits table_edges table_handles table_versions
                 zarr_grid""")]
SCENARIOS_WITHOUT_TURNS = found([f"tests/unit/api/test_out_of_memory_{name}.c"
                                 for name in ("commits", "lakehouse", "resumed_writes", "snapshots")])
