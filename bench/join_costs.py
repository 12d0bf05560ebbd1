#!/usr/bin/env python3
"""Runs TPC-H's largest join on a local cluster, and prints each stage's cost per unit of scale, for sim/tpch_join.c.

    bench/join_costs.py build/bench-data/tpch-3 3
"""
import collections
import sys

import cdask.dataframe as dd
from cdask.distributed import Client, get_task_stream


def main(folder: str, scale: float) -> None:
    lineitem = dd.read_parquet(f"{folder}/lineitem", columns=["l_orderkey", "l_extendedprice", "l_discount"])
    orders = dd.read_parquet(f"{folder}/orders", columns=["o_orderkey", "o_orderdate"])
    joined = lineitem.merge(orders, left_on="l_orderkey", right_on="o_orderkey", broadcast=False)
    revenue = joined.assign(revenue=joined.l_extendedprice * (1 - joined.l_discount)).groupby("o_orderdate").revenue.sum()
    with Client(n_workers=2, threads_per_worker=1, memory_limit="2GB", dashboard_address=None):
        revenue.compute()  # fills the page cache
        with get_task_stream() as stream:
            revenue.compute()
    stages = collections.defaultdict(list)
    for task in stream.data:
        is_indexed = isinstance(task["key"], tuple)
        name, side = (task["key"][0], task["key"][1] >> 32) if is_indexed else (task["key"], 0)
        seconds = sum(step["stop"] - step["start"] for step in task["startstops"] if step["action"] == "compute")
        stages[name, side].append((seconds, task["nbytes"]))
    print(f"{'tasks':>8} {'seconds':>8} {'MB':>8}  per unit of scale")
    for (name, side), tasks in stages.items():
        seconds, nbytes = map(sum, zip(*tasks, strict=True))
        print(f"{len(tasks) / scale:8.2f} {seconds / scale:8.3f} {nbytes / scale / 1e6:8.2f}  {name[:60]}, input {side}")


if __name__ == "__main__":
    main(sys.argv[1], float(sys.argv[2]))
