"""An overwrite through a loaded DeltaTable or Iceberg Table erases no commit that the program has not seen."""
# ruff: noqa: F811
import shutil

import pytest
from table_fixtures import deltalake
from test_table_writing import Delta, data_files, ids, numbers, table  # noqa: F401

import cdask.dataframe as dd

pytestmark = pytest.mark.filterwarnings("ignore:Iceberg scan planning")

STALE = "has changed since this .*Table was loaded.* Nothing was committed"


def load(table):
    return deltalake.DeltaTable(table.folder) if isinstance(table, Delta) else table.table()


def write(rows, handle, mode):
    if isinstance(handle, deltalake.DeltaTable):
        rows.to_delta(handle, mode)
    else:
        rows.to_iceberg(handle, append=mode == "append", overwrite_partitions=mode == "overwrite_partitions")


def test_commits_since_the_load_conflict_if_they_would_be_replaced(table):
    table.write(numbers(), "append", partition_by="k")
    handle, other = load(table), load(table)
    table.write(numbers(1), "append")
    files = data_files(table)
    for mode in ("overwrite", "overwrite_partitions"):
        with pytest.raises(RuntimeError, match=STALE):
            write(numbers(3), handle, mode)
    assert data_files(table) == files
    write(numbers(2), handle, "overwrite_partitions")
    write(numbers(3), other, "append")
    assert ids(table) == [1, 2, 3]


def test_one_handle_writes_again_and_again(table):
    table.write(numbers(1), "append", partition_by="k")
    handle = load(table)
    for i, mode in enumerate(["overwrite", "append", "overwrite", "overwrite_partitions", "overwrite_partitions"]):
        write(numbers(i), handle, mode)
    table.write(numbers(5), "append")
    write(table.read().query("id > 3"), handle, "overwrite")  # this read has seen the append
    assert ids(table) == [4, 5]


def test_a_table_that_was_made_anew_is_another(table):
    table.write(numbers(1), "append")
    handle = load(table)
    if isinstance(table, Delta):
        shutil.rmtree(table.folder)
    else:
        table.catalog.drop_table("db.t")
    table.write(numbers(2), "append")
    with pytest.raises(RuntimeError, match=STALE):
        write(numbers(3), handle, "overwrite")


def test_compactions_restores_and_schemas_of_a_delta_table(tmp_path):
    table = Delta(tmp_path)
    for i in (1, 2):
        table.write(numbers(i), "append")
    handle, first = load(table), deltalake.DeltaTable(table.folder, 0)
    load(table).optimize.compact()
    numbers(3).to_delta(handle, "overwrite", overwrite_schema=True)
    table.add_column()
    with pytest.raises(RuntimeError, match=STALE):
        numbers(4).to_delta(handle, "overwrite", overwrite_schema=True)
    dd.read_delta(first).to_delta(first, "overwrite")
    assert ids(table) == [1]
