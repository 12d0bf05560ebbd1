"""The computations of `make chaos`. Each runs on the default scheduler and returns a pandas frame."""
import pathlib
import shutil
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas as pd

import cdask.dataframe as dd

NFILES = 24


def write_table(folder: pathlib.Path, name: str, nrows: int, chance: np.random.Generator) -> Any:
    """Has a unique key `k`, and a key `hot` with one value in 90 % of the rows."""
    table = pd.DataFrame({"k": chance.permutation(nrows), f"{name}_group": chance.integers(0, 100, nrows),
                          f"{name}_hot": chance.integers(0, nrows, nrows) * (chance.random(nrows) > 0.9),
                          f"{name}_x": chance.random(nrows)})
    (folder / name).mkdir()
    for i in range(NFILES):
        table[i * nrows // NFILES:(i + 1) * nrows // NFILES].to_parquet(folder / name / f"{i:03}.parquet", index=False)
    return dd.read_parquet(str(folder / name))


class Inputs:
    def __init__(self, folder: pathlib.Path, nrows: int, seed: int) -> None:
        chance = np.random.default_rng(seed)
        self.a, self.b = (write_table(folder, name, nrows, chance) for name in "ab")
        self.kept = self.b
        self.output = folder / "output"

    def persist(self) -> None:
        """From now on `kept` lives on the cluster, through all faults."""
        self.kept = self.b.persist()

    def release(self) -> None:
        self.kept = self.b


Job = Callable[[Inputs], pd.DataFrame]


def written(inputs: Inputs, write: Callable[[str], object], read: Callable[[pathlib.Path], pd.DataFrame]) -> pd.DataFrame:
    """Writes a dataset, and reads all files beside and in it with pandas, so that a stray file changes the result or fails."""
    shutil.rmtree(inputs.output, ignore_errors=True)
    inputs.output.mkdir()
    write(str(inputs.output / "dataset"))
    assert [path.name for path in inputs.output.iterdir()] == ["dataset"], list(inputs.output.glob(".*/**/*"))
    paths = sorted((inputs.output / "dataset").iterdir(), key=lambda path: (len(path.name), path.name))
    return pd.concat(map(read, paths), ignore_index=True)


def write_sorted(inputs: Inputs) -> pd.DataFrame:
    return written(inputs, lambda path: inputs.a.sort_values("a_x").to_parquet(path, write_index=False), pd.read_parquet)


def write_joined(inputs: Inputs) -> pd.DataFrame:
    joined = inputs.a[inputs.a.a_group < 10].merge(inputs.kept, on="k")
    return written(inputs, lambda path: joined.to_csv(f"{path}/*.csv", index=False), pd.read_csv)


def write_pairs(inputs: Inputs) -> pd.DataFrame:
    """Keys repeat on both sides, so the join is made in pieces."""
    pairs = inputs.a[inputs.a.k < 15_000][["a_group", "k"]].merge(inputs.b[inputs.b.k < 15_000][["b_group", "k"]],
                                                                  left_on="a_group", right_on="b_group")
    return written(inputs, lambda path: pairs.to_parquet(path, write_index=False), pd.read_parquet)


JOBS: dict[str, Job] = {
    "join": lambda inputs: inputs.a.merge(inputs.b, on="k").compute(),
    "shuffled join": lambda inputs: (inputs.a.merge(inputs.kept, on="k", broadcast=False).groupby(["a_group", "b_group"])
                                     .agg({"a_x": "sum", "b_x": "max", "k": "count"}).compute()),
    "skewed join": lambda inputs: (inputs.a.merge(inputs.b, left_on="a_hot", right_on="k", how="left", broadcast=False)
                                   .groupby("b_group").agg({"a_x": "sum", "b_x": "count"}).compute()),
    "sort": lambda inputs: inputs.a.sort_values("a_x").compute(),
    "set_index": lambda inputs: inputs.kept.set_index("k").compute(),
    "group-by": lambda inputs: inputs.a.groupby("k").agg({"a_x": "sum"}, split_out=4).compute().sort_index(),
    "drop_duplicates": lambda inputs: inputs.kept.drop_duplicates("b_hot").compute(),
    "write Parquet": write_sorted,
    "write pairs": write_pairs,
    "write CSV": write_joined,
}
