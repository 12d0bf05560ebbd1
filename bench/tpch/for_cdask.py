"""The queries for cdask, in the order in which people type them: read, merge, filter, group.

Tables are joined in the order of the specification's FROM clause, as far as that needs no cross join. No query selects columns or
filters rows early by hand: that is the optimizer's work. Each returns a lazy result.
"""
from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

Frame = Any
Read = Callable[[str], Frame]


def discounted_price(rows: Frame) -> Frame:
    return rows.l_extendedprice * (1 - rows.l_discount)


def in_period(dates: Frame, start: str, end: str) -> Frame:
    return (dates >= datetime.fromisoformat(start)) & (dates < datetime.fromisoformat(end))


def top(rows: Frame, count: int, **ascending: bool) -> Frame:
    return rows.sort_values(list(ascending), ascending=list(ascending.values())).head(count, npartitions=-1, compute=False)


def q1(read: Read, scale: float) -> Frame:
    """Pricing summary report."""
    rows = read("lineitem")
    rows = rows[rows.l_shipdate <= datetime(1998, 9, 2)]
    rows = rows.assign(disc_price=discounted_price(rows), charge=discounted_price(rows) * (1 + rows.l_tax))
    return rows.groupby(["l_returnflag", "l_linestatus"]).agg(
        sum_qty=("l_quantity", "sum"), sum_base_price=("l_extendedprice", "sum"), sum_disc_price=("disc_price", "sum"),
        sum_charge=("charge", "sum"), avg_qty=("l_quantity", "mean"), avg_price=("l_extendedprice", "mean"),
        avg_disc=("l_discount", "mean"), count_order=("l_orderkey", "size"),
    ).reset_index().sort_values(["l_returnflag", "l_linestatus"])


def q2(read: Read, scale: float) -> Frame:
    """Minimum cost supplier."""
    rows = (read("part").merge(read("partsupp"), left_on="p_partkey", right_on="ps_partkey")
            .merge(read("supplier"), left_on="ps_suppkey", right_on="s_suppkey")
            .merge(read("nation"), left_on="s_nationkey", right_on="n_nationkey")
            .merge(read("region"), left_on="n_regionkey", right_on="r_regionkey"))
    rows = rows[(rows.p_size == 15) & rows.p_type.str.endswith("BRASS") & (rows.r_name == "EUROPE")]
    cheapest = rows.groupby("p_partkey").agg(min_cost=("ps_supplycost", "min")).reset_index()
    rows = rows.merge(cheapest, on="p_partkey")
    rows = rows[rows.ps_supplycost == rows.min_cost]
    rows = rows[["s_acctbal", "s_name", "n_name", "p_partkey", "p_mfgr", "s_address", "s_phone", "s_comment"]]
    return top(rows, 100, s_acctbal=False, n_name=True, s_name=True, p_partkey=True)


def q3(read: Read, scale: float) -> Frame:
    """Shipping priority."""
    rows = (read("customer").merge(read("orders"), left_on="c_custkey", right_on="o_custkey")
            .merge(read("lineitem"), left_on="o_orderkey", right_on="l_orderkey"))
    day = datetime(1995, 3, 15)
    rows = rows[(rows.c_mktsegment == "BUILDING") & (rows.o_orderdate < day) & (rows.l_shipdate > day)]
    rows = rows.assign(revenue=discounted_price(rows))
    orders = rows.groupby(["l_orderkey", "o_orderdate", "o_shippriority"]).revenue.sum().reset_index()
    return top(orders[["l_orderkey", "revenue", "o_orderdate", "o_shippriority"]], 10, revenue=False, o_orderdate=True)


def q4(read: Read, scale: float) -> Frame:
    """Order priority checking."""
    items = read("lineitem")
    late = items[items.l_commitdate < items.l_receiptdate]
    rows = read("orders").merge(late, how="leftsemi", left_on="o_orderkey", right_on="l_orderkey")
    rows = rows[in_period(rows.o_orderdate, "1993-07-01", "1993-10-01")]
    return rows.groupby("o_orderpriority").agg(order_count=("o_orderkey", "size")).reset_index().sort_values("o_orderpriority")


def q5(read: Read, scale: float) -> Frame:
    """Local supplier volume."""
    rows = (read("customer").merge(read("orders"), left_on="c_custkey", right_on="o_custkey")
            .merge(read("lineitem"), left_on="o_orderkey", right_on="l_orderkey")
            .merge(read("supplier"), left_on=["l_suppkey", "c_nationkey"], right_on=["s_suppkey", "s_nationkey"])
            .merge(read("nation"), left_on="s_nationkey", right_on="n_nationkey")
            .merge(read("region"), left_on="n_regionkey", right_on="r_regionkey"))
    rows = rows[(rows.r_name == "ASIA") & in_period(rows.o_orderdate, "1994-01-01", "1995-01-01")]
    rows = rows.assign(revenue=discounted_price(rows))
    return rows.groupby("n_name").revenue.sum().reset_index().sort_values("revenue", ascending=False)


def q6(read: Read, scale: float) -> Frame:
    """Forecasting revenue change."""
    rows = read("lineitem")
    rows = rows[in_period(rows.l_shipdate, "1994-01-01", "1995-01-01") & rows.l_discount.between(0.05, 0.07)
                & (rows.l_quantity < 24)]
    return (rows.l_extendedprice * rows.l_discount).sum()


def nations_as(read: Read, role: str) -> Frame:
    """The nations, for queries that join them twice: the name is in the column `role`, and the key in `role`_key."""
    return read("nation")[["n_nationkey", "n_name"]].rename(columns={"n_nationkey": f"{role}_key", "n_name": role})


def q7(read: Read, scale: float) -> Frame:
    """Volume shipping."""
    rows = (read("supplier").merge(read("lineitem"), left_on="s_suppkey", right_on="l_suppkey")
            .merge(read("orders"), left_on="l_orderkey", right_on="o_orderkey")
            .merge(read("customer"), left_on="o_custkey", right_on="c_custkey")
            .merge(nations_as(read, "supp_nation"), left_on="s_nationkey", right_on="supp_nation_key")
            .merge(nations_as(read, "cust_nation"), left_on="c_nationkey", right_on="cust_nation_key"))
    between_both = (((rows.supp_nation == "FRANCE") & (rows.cust_nation == "GERMANY"))
                    | ((rows.supp_nation == "GERMANY") & (rows.cust_nation == "FRANCE")))
    rows = rows[between_both & in_period(rows.l_shipdate, "1995-01-01", "1997-01-01")]
    rows = rows.assign(l_year=rows.l_shipdate.dt.year, revenue=discounted_price(rows))
    keys = ["supp_nation", "cust_nation", "l_year"]
    return rows.groupby(keys).revenue.sum().reset_index().sort_values(keys)


def q8(read: Read, scale: float) -> Frame:
    """National market share."""
    rows = (read("part").merge(read("lineitem"), left_on="p_partkey", right_on="l_partkey")
            .merge(read("supplier"), left_on="l_suppkey", right_on="s_suppkey")
            .merge(read("orders"), left_on="l_orderkey", right_on="o_orderkey")
            .merge(read("customer"), left_on="o_custkey", right_on="c_custkey")
            .merge(read("nation"), left_on="c_nationkey", right_on="n_nationkey")
            .merge(nations_as(read, "supp_nation"), left_on="s_nationkey", right_on="supp_nation_key")
            .merge(read("region"), left_on="n_regionkey", right_on="r_regionkey"))
    rows = rows[(rows.r_name == "AMERICA") & in_period(rows.o_orderdate, "1995-01-01", "1997-01-01")
                & (rows.p_type == "ECONOMY ANODIZED STEEL")]
    volume = discounted_price(rows)
    rows = rows.assign(o_year=rows.o_orderdate.dt.year, volume=volume, brazil=volume.where(rows.supp_nation == "BRAZIL", 0.0))
    years = rows.groupby("o_year")[["volume", "brazil"]].sum().reset_index()
    return years.assign(mkt_share=years.brazil / years.volume)[["o_year", "mkt_share"]].sort_values("o_year")


def q9(read: Read, scale: float) -> Frame:
    """Product type profit measure."""
    rows = (read("part").merge(read("lineitem"), left_on="p_partkey", right_on="l_partkey")
            .merge(read("supplier"), left_on="l_suppkey", right_on="s_suppkey")
            .merge(read("partsupp"), left_on=["l_partkey", "l_suppkey"], right_on=["ps_partkey", "ps_suppkey"])
            .merge(read("orders"), left_on="l_orderkey", right_on="o_orderkey")
            .merge(read("nation"), left_on="s_nationkey", right_on="n_nationkey"))
    rows = rows[rows.p_name.str.contains("green")]
    rows = rows.assign(nation=rows.n_name, o_year=rows.o_orderdate.dt.year,
                       sum_profit=discounted_price(rows) - rows.ps_supplycost * rows.l_quantity)
    profits = rows.groupby(["nation", "o_year"]).sum_profit.sum().reset_index()
    return profits.sort_values(["nation", "o_year"], ascending=[True, False])


def q10(read: Read, scale: float) -> Frame:
    """Returned item reporting."""
    rows = (read("customer").merge(read("orders"), left_on="c_custkey", right_on="o_custkey")
            .merge(read("lineitem"), left_on="o_orderkey", right_on="l_orderkey")
            .merge(read("nation"), left_on="c_nationkey", right_on="n_nationkey"))
    rows = rows[in_period(rows.o_orderdate, "1993-10-01", "1994-01-01") & (rows.l_returnflag == "R")]
    rows = rows.assign(revenue=discounted_price(rows))
    keys = ["c_custkey", "c_name", "c_acctbal", "c_phone", "n_name", "c_address", "c_comment"]
    customers = rows.groupby(keys).revenue.sum().reset_index()
    customers = customers[["c_custkey", "c_name", "revenue", "c_acctbal", "n_name", "c_address", "c_phone", "c_comment"]]
    return top(customers, 20, revenue=False)


def q11(read: Read, scale: float) -> Frame:
    """Important stock identification."""
    rows = (read("partsupp").merge(read("supplier"), left_on="ps_suppkey", right_on="s_suppkey")
            .merge(read("nation"), left_on="s_nationkey", right_on="n_nationkey"))
    rows = rows[rows.n_name == "GERMANY"]
    rows = rows.assign(value=rows.ps_supplycost * rows.ps_availqty)
    parts = rows.groupby("ps_partkey")["value"].sum().reset_index()
    return parts[parts["value"] > rows["value"].sum() * (0.0001 / scale)].sort_values("value", ascending=False)


def q12(read: Read, scale: float) -> Frame:
    """Shipping modes and order priority."""
    rows = read("orders").merge(read("lineitem"), left_on="o_orderkey", right_on="l_orderkey")
    rows = rows[rows.l_shipmode.isin(["MAIL", "SHIP"]) & (rows.l_commitdate < rows.l_receiptdate)
                & (rows.l_shipdate < rows.l_commitdate) & in_period(rows.l_receiptdate, "1994-01-01", "1995-01-01")]
    urgent = rows.o_orderpriority.isin(["1-URGENT", "2-HIGH"])
    rows = rows.assign(high_line_count=urgent, low_line_count=~urgent)
    return rows.groupby("l_shipmode")[["high_line_count", "low_line_count"]].sum().reset_index().sort_values("l_shipmode")


def q13(read: Read, scale: float) -> Frame:
    """Customer distribution. The filter is part of the outer join's condition, so it comes first."""
    orders = read("orders")
    orders = orders[~orders.o_comment.str.contains("special.*requests")]
    rows = read("customer").merge(orders, how="left", left_on="c_custkey", right_on="o_custkey")
    customers = rows.groupby("c_custkey").agg(c_count=("o_orderkey", "count")).reset_index()
    counts = customers.groupby("c_count").agg(custdist=("c_custkey", "size")).reset_index()
    return counts.sort_values(["custdist", "c_count"], ascending=False)


def q14(read: Read, scale: float) -> Frame:
    """Promotion effect."""
    rows = read("lineitem").merge(read("part"), left_on="l_partkey", right_on="p_partkey")
    rows = rows[in_period(rows.l_shipdate, "1995-09-01", "1995-10-01")]
    revenue = discounted_price(rows)
    return 100 * revenue.where(rows.p_type.str.startswith("PROMO"), 0.0).sum() / revenue.sum()


def q15(read: Read, scale: float) -> Frame:
    """Top supplier."""
    items = read("lineitem")
    items = items[in_period(items.l_shipdate, "1996-01-01", "1996-04-01")]
    revenues = items.assign(total_revenue=discounted_price(items)).groupby("l_suppkey").total_revenue.sum().reset_index()
    rows = read("supplier").merge(revenues, left_on="s_suppkey", right_on="l_suppkey")
    rows = rows[rows.total_revenue == revenues.total_revenue.max()]
    return rows[["s_suppkey", "s_name", "s_address", "s_phone", "total_revenue"]].sort_values("s_suppkey")


def q16(read: Read, scale: float) -> Frame:
    """Parts/supplier relationship."""
    suppliers = read("supplier")
    criticized = suppliers[suppliers.s_comment.str.contains("Customer.*Complaints")]
    rows = read("partsupp").merge(read("part"), left_on="ps_partkey", right_on="p_partkey")
    rows = rows[(rows.p_brand != "Brand#45") & ~rows.p_type.str.startswith("MEDIUM POLISHED")
                & rows.p_size.isin([49, 14, 23, 45, 19, 3, 36, 9]) & ~rows.ps_suppkey.isin(criticized.s_suppkey)]
    keys = ["p_brand", "p_type", "p_size"]
    counts = rows.groupby(keys).ps_suppkey.nunique().rename("supplier_cnt").reset_index()
    return counts.sort_values(["supplier_cnt", *keys], ascending=[False, True, True, True])


def q17(read: Read, scale: float) -> Frame:
    """Small-quantity-order revenue."""
    rows = read("lineitem").merge(read("part"), left_on="l_partkey", right_on="p_partkey")
    rows = rows[(rows.p_brand == "Brand#23") & (rows.p_container == "MED BOX")]
    means = rows.groupby("p_partkey").agg(mean_quantity=("l_quantity", "mean")).reset_index()
    rows = rows.merge(means, on="p_partkey")
    return rows[rows.l_quantity < 0.2 * rows.mean_quantity].l_extendedprice.sum() / 7.0


def q18(read: Read, scale: float) -> Frame:
    """Large volume customer."""
    items = read("lineitem")
    totals = items.groupby("l_orderkey").l_quantity.sum().reset_index()
    rows = (read("customer").merge(read("orders"), left_on="c_custkey", right_on="o_custkey")
            .merge(items, left_on="o_orderkey", right_on="l_orderkey")
            .merge(totals[totals.l_quantity > 300], how="leftsemi", on="l_orderkey"))
    keys = ["c_name", "c_custkey", "o_orderkey", "o_orderdate", "o_totalprice"]
    return top(rows.groupby(keys).agg(sum_qty=("l_quantity", "sum")).reset_index(), 100, o_totalprice=False, o_orderdate=True)


def q19(read: Read, scale: float) -> Frame:
    """Discounted revenue."""
    rows = read("lineitem").merge(read("part"), left_on="l_partkey", right_on="p_partkey")

    def matches(brand: str, containers: list[str], quantity: int, size: int) -> Frame:
        return ((rows.p_brand == brand) & rows.p_container.isin(containers) & rows.l_quantity.between(quantity, quantity + 10)
                & rows.p_size.between(1, size) & rows.l_shipmode.isin(["AIR", "AIR REG"])
                & (rows.l_shipinstruct == "DELIVER IN PERSON"))

    return discounted_price(rows[matches("Brand#12", ["SM CASE", "SM BOX", "SM PACK", "SM PKG"], 1, 5)
                                 | matches("Brand#23", ["MED BAG", "MED BOX", "MED PKG", "MED PACK"], 10, 10)
                                 | matches("Brand#34", ["LG CASE", "LG BOX", "LG PACK", "LG PKG"], 20, 15)]).sum()


def q20(read: Read, scale: float) -> Frame:
    """Potential part promotion."""
    items = read("lineitem")
    items = items[in_period(items.l_shipdate, "1994-01-01", "1995-01-01")]
    shipped = items.groupby(["l_partkey", "l_suppkey"]).l_quantity.sum().reset_index()
    stock = (read("partsupp").merge(read("part"), left_on="ps_partkey", right_on="p_partkey")
             .merge(shipped, left_on=["ps_partkey", "ps_suppkey"], right_on=["l_partkey", "l_suppkey"]))
    excess = stock[stock.p_name.str.startswith("forest") & (stock.ps_availqty > 0.5 * stock.l_quantity)]
    rows = (read("supplier").merge(read("nation"), left_on="s_nationkey", right_on="n_nationkey")
            .merge(excess, how="leftsemi", left_on="s_suppkey", right_on="ps_suppkey"))
    return rows[rows.n_name == "CANADA"][["s_name", "s_address"]].sort_values("s_name")


def q21(read: Read, scale: float) -> Frame:
    """Suppliers who kept orders waiting: the order has several suppliers, and only one of them was late."""
    items = read("lineitem")

    def supplier_range(rows: Frame, prefix: str) -> Frame:
        ends = {f"{prefix}_{end}": ("l_suppkey", end) for end in ("min", "max")}
        return rows.groupby("l_orderkey").agg(**ends).reset_index()

    rows = (read("supplier").merge(items, left_on="s_suppkey", right_on="l_suppkey")
            .merge(read("orders"), left_on="l_orderkey", right_on="o_orderkey")
            .merge(read("nation"), left_on="s_nationkey", right_on="n_nationkey")
            .merge(supplier_range(items, "all"), on="l_orderkey")
            .merge(supplier_range(items[items.l_receiptdate > items.l_commitdate], "late"), on="l_orderkey"))
    rows = rows[(rows.o_orderstatus == "F") & (rows.l_receiptdate > rows.l_commitdate) & (rows.n_name == "SAUDI ARABIA")
                & (rows.all_min != rows.all_max) & (rows.late_min == rows.late_max)]
    return top(rows.groupby("s_name").agg(numwait=("l_orderkey", "size")).reset_index(), 100, numwait=False, s_name=True)


def q22(read: Read, scale: float) -> Frame:
    """Global sales opportunity."""
    rows = read("customer")
    rows = rows.assign(cntrycode=rows.c_phone.str.slice(0, 2))
    rows = rows[rows.cntrycode.isin(["13", "31", "23", "29", "30", "18", "17"])]
    mean_balance = rows[rows.c_acctbal > 0].c_acctbal.mean()
    rows = rows[(rows.c_acctbal > mean_balance) & ~rows.c_custkey.isin(read("orders").o_custkey)]
    countries = rows.groupby("cntrycode").agg(numcust=("c_custkey", "size"), totacctbal=("c_acctbal", "sum"))
    return countries.reset_index().sort_values("cntrycode")


QUERIES = {query.__name__: query for query in (q1, q2, q3, q4, q5, q6, q7, q8, q9, q10, q11, q12, q13, q14, q15, q16, q17, q18,
                                               q19, q20, q21, q22)}
