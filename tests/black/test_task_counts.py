"""A join of 10,000 by 10,000 partitions has a few tasks for each partition. They are counted on a scheduler, but do not run."""
import os
import pathlib
import re
import urllib.request
from collections.abc import Iterator

import numpy as np
import pandas as pd
import pytest
from test_dataframe_shuffles import Tables, connected
from test_recovery import until

import cdask.dataframe as dd
from cdask.distributed import Client

NFILES = 10_000


@pytest.fixture(scope="module")
def tables(tmp_path_factory: pytest.TempPathFactory) -> Tables:
    """Of 16 GB each, as links to one file."""
    def link_files(folder: pathlib.Path) -> dd.DataFrame:
        pd.DataFrame({"k": np.random.default_rng(0).permutation(100_000), "x": 1.0}).to_parquet(folder / "0.parquet")
        for i in range(1, NFILES):
            os.link(folder / "0.parquet", folder / f"{i}.parquet")
        return dd.read_parquet(folder)
    return link_files(tmp_path_factory.mktemp("a")), link_files(tmp_path_factory.mktemp("b"))


@pytest.fixture
def client(tmp_path: pathlib.Path) -> Iterator[Client]:
    with connected(tmp_path, lambda cluster: cluster.start_native_worker("--memory-limit", "512MB", "--no-nanny"), 1) as opened:
        yield opened


def count_tasks(client: Client) -> float:
    address = client.dashboard_link.rpartition("/")[0] + "/metrics"
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(address, timeout=60) as page:
        return sum(map(float, re.findall(r"^dask_scheduler_tasks\{.*\} (\S+)", page.read().decode(), re.MULTILINE)))


@pytest.mark.parametrize("how, is_reduced", [("inner", False), ("left", True), ("outer", True)])
def test_join(client: Client, tables: Tables, how: str, is_reduced: bool) -> None:
    joined = tables[0].merge(tables[1], on="k", how=how)
    kept = client.persist(joined[["x_x", "x_y"]].sum() if is_reduced else joined, workers="nobody")
    until(lambda: count_tasks(client))
    assert 2 * NFILES < count_tasks(client) < 100_000
    del kept
