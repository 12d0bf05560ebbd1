"""The queries for Dask's own dataframes. They are cdask's, except where Dask lacks a call."""
from __future__ import annotations

from . import for_cdask
from .for_cdask import Frame, Read


def q22(read: Read, scale: float) -> Frame:
    """Dask's isin() takes no series of several partitions, so a left join finds the customers without orders."""
    rows = read("customer")
    rows = rows.assign(cntrycode=rows.c_phone.str.slice(0, 2))
    rows = rows[rows.cntrycode.isin(["13", "31", "23", "29", "30", "18", "17"])]
    rows = rows[rows.c_acctbal > rows[rows.c_acctbal > 0].c_acctbal.mean()]
    rows = rows.merge(read("orders"), how="left", left_on="c_custkey", right_on="o_custkey")
    groups = rows[rows.o_custkey.isna()].groupby("cntrycode")
    return groups.agg(numcust=("c_custkey", "size"), totacctbal=("c_acctbal", "sum")).reset_index().sort_values("cntrycode")


QUERIES = for_cdask.QUERIES | {"q22": q22}
