"""What the tests of native expressions ask of a plan."""
import contextlib
from unittest import mock

import cdask.dataframe as dd
from cdask.dataframe._frames import Rows


@contextlib.contextmanager
def pandas_calls():
    """A list that gets an entry whenever an expression is built that calls pandas with each partition."""
    calls, mapped = [], Rows._mapped

    def counted(self, call, name, *args, **kwargs):
        calls.append(name)
        return mapped(self, call, name, *args, **kwargs)

    with mock.patch.object(Rows, "_mapped", counted):
        yield calls


def natively(build):
    """build(), which must not call pandas with partitions."""
    with pandas_calls() as calls:
        made = build()
    assert not calls
    return made


def with_damaged_column(df, path, name):
    """`df` as a Parquet file in which any read of the column `name` fails."""
    import pyarrow.parquet as pq
    df.to_parquet(path, index=False)
    group = pq.read_metadata(path).row_group(0)
    chunk = group.column(list(df.columns).index(name))
    with open(path, "r+b") as file:
        file.seek(chunk.dictionary_page_offset or chunk.data_page_offset)
        file.write(b"\xff" * chunk.total_compressed_size)
    return dd.read_parquet(path)
