"""The file systems of fsspec serve the library's readers and writers, in any process."""
import uuid

import numpy as np
import pandas as pd
import pytest

import cdask.dataframe as dd
from cdask.distributed import Client, LocalCluster

fsspec = pytest.importorskip("fsspec")
ROWS = pd.DataFrame({"n": np.arange(90), "s": [f"w{i % 7}" for i in range(90)]})


def check(df, **options):
    pd.testing.assert_frame_equal(df.compute(**options).reset_index(drop=True), ROWS)


def test_all_formats():
    base, rows = f"memory://{uuid.uuid4().hex}", dd.from_pandas(ROWS, npartitions=3)
    rows.to_csv(f"{base}/*.csv.gz", index=False)
    rows.to_json(f"{base}/*.json")
    rows.to_feather(f"{base}/a.arrow")
    rows.to_orc(f"{base}/orc", write_index=False)
    rows.partitions[:1].to_parquet(f"{base}/parquet")
    rows.partitions[1:].to_parquet(f"{base}/parquet", append=True)
    for read, name in ((dd.read_csv, "*.csv.gz"), (dd.read_json, "*.json"), (dd.read_feather, "a.arrow"), (dd.read_orc, "orc"),
                       (dd.read_parquet, "parquet")):
        check(read(f"{base}/{name}"), scheduler="processes")
    assert not any(".cdask" in name for name in fsspec.filesystem("memory").find(base, withdirs=True))


def test_asynchronous_file_system_in_other_processes(tmp_path):
    from fsspec.implementations.asyn_wrapper import AsyncFileSystemWrapper
    system = AsyncFileSystemWrapper(fsspec.filesystem("file"), asynchronous=False)
    dd.from_pandas(ROWS, npartitions=3).to_parquet(tmp_path, filesystem=system, compute_kwargs={"scheduler": "processes"})
    assert sorted(one.name for one in tmp_path.iterdir()) == [f"part.{i}.parquet" for i in range(3)]
    with LocalCluster(n_workers=1, dashboard_address=None) as cluster, Client(cluster):
        check(dd.read_parquet(tmp_path, filesystem=system))


def test_large_file_and_replacement():
    url, rows = f"memory://{uuid.uuid4().hex}.arrow", pd.DataFrame({"n": np.arange(2_500_000)})
    dd.from_pandas(rows, npartitions=2).to_feather(url, compression=None)
    assert dd.read_feather(url).n.sum().compute() == rows.n.sum()
    df = dd.read_feather(url)
    dd.from_pandas(-rows, npartitions=2).to_feather(url, compression=None)
    with pytest.raises(OSError, match="has changed"):
        df.n.sum().compute()
    fsspec.filesystem("memory").rm(url)


def test_folder_with_brackets_in_its_name():
    """It is that folder, although the name is also a pattern that matches another."""
    base, rows = f"memory://{uuid.uuid4().hex}", dd.from_pandas(ROWS, npartitions=2)
    rows.to_parquet(f"{base}/run[1]")
    rows.partitions[:1].to_parquet(f"{base}/run1")
    check(dd.read_parquet(f"{base}/run[1]"))
    assert len(dd.read_parquet(f"{base}/run[12]")) == 45
