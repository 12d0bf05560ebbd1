"""The queries as lazy frames of Polars, with filters before joins and the most selective joins first, as its users write them."""
from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

import polars as pl
from polars import LazyFrame, col

Read = Callable[[str], LazyFrame]
DISCOUNTED_PRICE = col.l_extendedprice * (1 - col.l_discount)


def in_period(name: str, start: str, end: str) -> pl.Expr:
    return col(name).is_between(datetime.fromisoformat(start), datetime.fromisoformat(end), closed="left")


def nations_of(read: Read, region: str) -> LazyFrame:
    return read("nation").join(read("region").filter(col.r_name == region), left_on="n_regionkey", right_on="r_regionkey")


def suppliers_in(read: Read, nation: str) -> LazyFrame:
    return read("supplier").join(read("nation").filter(col.n_name == nation), left_on="s_nationkey", right_on="n_nationkey")


def q1(read: Read, scale: float) -> LazyFrame:
    return (read("lineitem").filter(col.l_shipdate <= datetime(1998, 9, 2)).group_by("l_returnflag", "l_linestatus")
            .agg(sum_qty=col.l_quantity.sum(), sum_base_price=col.l_extendedprice.sum(), sum_disc_price=DISCOUNTED_PRICE.sum(),
                 sum_charge=(DISCOUNTED_PRICE * (1 + col.l_tax)).sum(), avg_qty=col.l_quantity.mean(),
                 avg_price=col.l_extendedprice.mean(), avg_disc=col.l_discount.mean(), count_order=pl.len())
            .sort("l_returnflag", "l_linestatus"))


def q2(read: Read, scale: float) -> LazyFrame:
    suppliers = read("supplier").join(nations_of(read, "EUROPE"), left_on="s_nationkey", right_on="n_nationkey")
    return (read("part").filter(col.p_size == 15, col.p_type.str.ends_with("BRASS"))
            .join(read("partsupp"), left_on="p_partkey", right_on="ps_partkey")
            .join(suppliers, left_on="ps_suppkey", right_on="s_suppkey")
            .filter(col.ps_supplycost == col.ps_supplycost.min().over("p_partkey"))
            .select("s_acctbal", "s_name", "n_name", "p_partkey", "p_mfgr", "s_address", "s_phone", "s_comment")
            .sort("s_acctbal", "n_name", "s_name", "p_partkey", descending=[True, False, False, False]).head(100))


def q3(read: Read, scale: float) -> LazyFrame:
    day = datetime(1995, 3, 15)
    return (read("customer").filter(col.c_mktsegment == "BUILDING")
            .join(read("orders").filter(col.o_orderdate < day), left_on="c_custkey", right_on="o_custkey")
            .join(read("lineitem").filter(col.l_shipdate > day), left_on="o_orderkey", right_on="l_orderkey")
            .group_by("o_orderkey", "o_orderdate", "o_shippriority").agg(revenue=DISCOUNTED_PRICE.sum())
            .select(col.o_orderkey.alias("l_orderkey"), "revenue", "o_orderdate", "o_shippriority")
            .sort("revenue", "o_orderdate", descending=[True, False]).head(10))


def q4(read: Read, scale: float) -> LazyFrame:
    late = read("lineitem").filter(col.l_commitdate < col.l_receiptdate)
    return (read("orders").filter(in_period("o_orderdate", "1993-07-01", "1993-10-01"))
            .join(late, how="semi", left_on="o_orderkey", right_on="l_orderkey")
            .group_by("o_orderpriority").agg(order_count=pl.len()).sort("o_orderpriority"))


def q5(read: Read, scale: float) -> LazyFrame:
    orders = read("orders").filter(in_period("o_orderdate", "1994-01-01", "1995-01-01"))
    return (nations_of(read, "ASIA").join(read("customer"), left_on="n_nationkey", right_on="c_nationkey")
            .join(orders, left_on="c_custkey", right_on="o_custkey")
            .join(read("lineitem"), left_on="o_orderkey", right_on="l_orderkey")
            .join(read("supplier"), left_on=["l_suppkey", "n_nationkey"], right_on=["s_suppkey", "s_nationkey"])
            .group_by("n_name").agg(revenue=DISCOUNTED_PRICE.sum()).sort("revenue", descending=True))


def q6(read: Read, scale: float) -> LazyFrame:
    return (read("lineitem")
            .filter(in_period("l_shipdate", "1994-01-01", "1995-01-01"), col.l_discount.is_between(0.05, 0.07),
                    col.l_quantity < 24)
            .select(revenue=(col.l_extendedprice * col.l_discount).sum()))


def q7(read: Read, scale: float) -> LazyFrame:
    nations = read("nation").filter(col.n_name.is_in(["FRANCE", "GERMANY"]))
    suppliers = read("supplier").join(nations.select(s_nationkey="n_nationkey", supp_nation="n_name"), on="s_nationkey")
    customers = read("customer").join(nations.select(c_nationkey="n_nationkey", cust_nation="n_name"), on="c_nationkey")
    orders = read("orders").join(customers, left_on="o_custkey", right_on="c_custkey")
    return (read("lineitem").filter(in_period("l_shipdate", "1995-01-01", "1997-01-01"))
            .join(suppliers, left_on="l_suppkey", right_on="s_suppkey").join(orders, left_on="l_orderkey", right_on="o_orderkey")
            .filter(col.supp_nation != col.cust_nation)
            .group_by("supp_nation", "cust_nation", l_year=col.l_shipdate.dt.year()).agg(revenue=DISCOUNTED_PRICE.sum())
            .sort("supp_nation", "cust_nation", "l_year"))


def q8(read: Read, scale: float) -> LazyFrame:
    customers = read("customer").join(nations_of(read, "AMERICA"), how="semi", left_on="c_nationkey", right_on="n_nationkey")
    orders = read("orders").filter(in_period("o_orderdate", "1995-01-01", "1997-01-01"))
    return (read("part").filter(col.p_type == "ECONOMY ANODIZED STEEL")
            .join(read("lineitem"), left_on="p_partkey", right_on="l_partkey")
            .join(orders, left_on="l_orderkey", right_on="o_orderkey").join(customers, left_on="o_custkey", right_on="c_custkey")
            .join(read("supplier"), left_on="l_suppkey", right_on="s_suppkey")
            .join(read("nation"), left_on="s_nationkey", right_on="n_nationkey")
            .group_by(o_year=col.o_orderdate.dt.year())
            .agg(mkt_share=pl.when(col.n_name == "BRAZIL").then(DISCOUNTED_PRICE).otherwise(0.0).sum() / DISCOUNTED_PRICE.sum())
            .sort("o_year"))


def q9(read: Read, scale: float) -> LazyFrame:
    return (read("part").filter(col.p_name.str.contains("green", literal=True))
            .join(read("partsupp"), left_on="p_partkey", right_on="ps_partkey")
            .join(read("supplier"), left_on="ps_suppkey", right_on="s_suppkey")
            .join(read("nation"), left_on="s_nationkey", right_on="n_nationkey")
            .join(read("lineitem"), left_on=["p_partkey", "ps_suppkey"], right_on=["l_partkey", "l_suppkey"])
            .join(read("orders"), left_on="l_orderkey", right_on="o_orderkey")
            .group_by(nation="n_name", o_year=col.o_orderdate.dt.year())
            .agg(sum_profit=(DISCOUNTED_PRICE - col.ps_supplycost * col.l_quantity).sum())
            .sort("nation", "o_year", descending=[False, True]))


def q10(read: Read, scale: float) -> LazyFrame:
    return (read("orders").filter(in_period("o_orderdate", "1993-10-01", "1994-01-01"))
            .join(read("lineitem").filter(col.l_returnflag == "R"), left_on="o_orderkey", right_on="l_orderkey")
            .group_by(c_custkey="o_custkey").agg(revenue=DISCOUNTED_PRICE.sum())
            .join(read("customer"), on="c_custkey").join(read("nation"), left_on="c_nationkey", right_on="n_nationkey")
            .select("c_custkey", "c_name", "revenue", "c_acctbal", "n_name", "c_address", "c_phone", "c_comment")
            .sort("revenue", descending=True).head(20))


def q11(read: Read, scale: float) -> LazyFrame:
    return (read("partsupp").join(suppliers_in(read, "GERMANY"), left_on="ps_suppkey", right_on="s_suppkey")
            .group_by("ps_partkey").agg(value=(col.ps_supplycost * col.ps_availqty).sum())
            .filter(col.value > col.value.sum() * (0.0001 / scale)).sort("value", descending=True))


def q12(read: Read, scale: float) -> LazyFrame:
    urgent = col.o_orderpriority.is_in(["1-URGENT", "2-HIGH"])
    return (read("lineitem").filter(col.l_shipmode.is_in(["MAIL", "SHIP"]), col.l_commitdate < col.l_receiptdate,
                                    col.l_shipdate < col.l_commitdate, in_period("l_receiptdate", "1994-01-01", "1995-01-01"))
            .join(read("orders"), left_on="l_orderkey", right_on="o_orderkey")
            .group_by("l_shipmode").agg(high_line_count=urgent.sum(), low_line_count=(~urgent).sum()).sort("l_shipmode"))


def q13(read: Read, scale: float) -> LazyFrame:
    orders = read("orders").filter(~col.o_comment.str.contains("special.*requests"))
    return (read("customer").join(orders, how="left", left_on="c_custkey", right_on="o_custkey")
            .group_by("c_custkey").agg(c_count=col.o_orderkey.count())
            .group_by("c_count").agg(custdist=pl.len()).sort("custdist", "c_count", descending=True))


def q14(read: Read, scale: float) -> LazyFrame:
    promoted = pl.when(col.p_type.str.starts_with("PROMO")).then(DISCOUNTED_PRICE).otherwise(0.0)
    return (read("lineitem").filter(in_period("l_shipdate", "1995-09-01", "1995-10-01"))
            .join(read("part"), left_on="l_partkey", right_on="p_partkey")
            .select(promo_revenue=100 * promoted.sum() / DISCOUNTED_PRICE.sum()))


def q15(read: Read, scale: float) -> LazyFrame:
    best = (read("lineitem").filter(in_period("l_shipdate", "1996-01-01", "1996-04-01"))
            .group_by("l_suppkey").agg(total_revenue=DISCOUNTED_PRICE.sum()).filter(col.total_revenue == col.total_revenue.max()))
    return (read("supplier").join(best, left_on="s_suppkey", right_on="l_suppkey")
            .select("s_suppkey", "s_name", "s_address", "s_phone", "total_revenue").sort("s_suppkey"))


def q16(read: Read, scale: float) -> LazyFrame:
    criticized = read("supplier").filter(col.s_comment.str.contains("Customer.*Complaints"))
    return (read("part").filter(col.p_brand != "Brand#45", ~col.p_type.str.starts_with("MEDIUM POLISHED"),
                                col.p_size.is_in([49, 14, 23, 45, 19, 3, 36, 9]))
            .join(read("partsupp"), left_on="p_partkey", right_on="ps_partkey")
            .join(criticized, how="anti", left_on="ps_suppkey", right_on="s_suppkey")
            .group_by("p_brand", "p_type", "p_size").agg(supplier_cnt=col.ps_suppkey.n_unique())
            .sort("supplier_cnt", "p_brand", "p_type", "p_size", descending=[True, False, False, False]))


def q17(read: Read, scale: float) -> LazyFrame:
    return (read("part").filter(col.p_brand == "Brand#23", col.p_container == "MED BOX")
            .join(read("lineitem"), left_on="p_partkey", right_on="l_partkey")
            .filter(col.l_quantity < 0.2 * col.l_quantity.mean().over("p_partkey"))
            .select(avg_yearly=col.l_extendedprice.sum() / 7.0))


def q18(read: Read, scale: float) -> LazyFrame:
    large = read("lineitem").group_by("l_orderkey").agg(sum_qty=col.l_quantity.sum()).filter(col.sum_qty > 300)
    return (read("orders").join(large, left_on="o_orderkey", right_on="l_orderkey")
            .join(read("customer"), left_on="o_custkey", right_on="c_custkey")
            .select("c_name", col.o_custkey.alias("c_custkey"), "o_orderkey", "o_orderdate", "o_totalprice", "sum_qty")
            .sort("o_totalprice", "o_orderdate", descending=[True, False]).head(100))


def q19(read: Read, scale: float) -> LazyFrame:
    def matches(brand: str, containers: list[str], quantity: int, size: int) -> pl.Expr:
        return ((col.p_brand == brand) & col.p_container.is_in(containers) & col.l_quantity.is_between(quantity, quantity + 10)
                & col.p_size.is_between(1, size))

    return (read("lineitem").filter(col.l_shipmode.is_in(["AIR", "AIR REG"]), col.l_shipinstruct == "DELIVER IN PERSON")
            .join(read("part"), left_on="l_partkey", right_on="p_partkey")
            .filter(matches("Brand#12", ["SM CASE", "SM BOX", "SM PACK", "SM PKG"], 1, 5)
                    | matches("Brand#23", ["MED BAG", "MED BOX", "MED PKG", "MED PACK"], 10, 10)
                    | matches("Brand#34", ["LG CASE", "LG BOX", "LG PACK", "LG PKG"], 20, 15))
            .select(revenue=DISCOUNTED_PRICE.sum()))


def q20(read: Read, scale: float) -> LazyFrame:
    parts = read("part").filter(col.p_name.str.starts_with("forest"))
    shipped = (read("lineitem").filter(in_period("l_shipdate", "1994-01-01", "1995-01-01"))
               .join(parts, how="semi", left_on="l_partkey", right_on="p_partkey")
               .group_by("l_partkey", "l_suppkey").agg(col.l_quantity.sum()))
    excess = (read("partsupp").join(shipped, left_on=["ps_partkey", "ps_suppkey"], right_on=["l_partkey", "l_suppkey"])
              .filter(col.ps_availqty > 0.5 * col.l_quantity))
    return (suppliers_in(read, "CANADA").join(excess, how="semi", left_on="s_suppkey", right_on="ps_suppkey")
            .select("s_name", "s_address").sort("s_name"))


def q21(read: Read, scale: float) -> LazyFrame:
    items = read("lineitem")
    late = items.filter(col.l_receiptdate > col.l_commitdate)
    one_supplier = col.l_suppkey.min() == col.l_suppkey.max()
    return (late.join(suppliers_in(read, "SAUDI ARABIA"), left_on="l_suppkey", right_on="s_suppkey")
            .join(read("orders").filter(col.o_orderstatus == "F"), left_on="l_orderkey", right_on="o_orderkey")
            .join(items.group_by("l_orderkey").agg(alone=one_supplier).filter(~col.alone), on="l_orderkey")
            .join(late.group_by("l_orderkey").agg(alone_late=one_supplier).filter(col.alone_late), on="l_orderkey")
            .group_by("s_name").agg(numwait=pl.len()).sort("numwait", "s_name", descending=[True, False]).head(100))


def q22(read: Read, scale: float) -> LazyFrame:
    return (read("customer").with_columns(cntrycode=col.c_phone.str.slice(0, 2))
            .filter(col.cntrycode.is_in(["13", "31", "23", "29", "30", "18", "17"]))
            .filter(col.c_acctbal > col.c_acctbal.filter(col.c_acctbal > 0).mean())
            .join(read("orders"), how="anti", left_on="c_custkey", right_on="o_custkey")
            .group_by("cntrycode").agg(numcust=pl.len(), totacctbal=col.c_acctbal.sum()).sort("cntrycode"))


QUERIES = {query.__name__: query for query in (q1, q2, q3, q4, q5, q6, q7, q8, q9, q10, q11, q12, q13, q14, q15, q16, q17, q18,
                                               q19, q20, q21, q22)}
