"""The queries as lazy frames of Polars."""
from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

import polars as pl
from polars import LazyFrame, col

ONE_SITE = (col.site_id == 1) & col.day.is_between(datetime(2024, 7, 2), datetime(2024, 7, 30)) & ~col.is_refresh


def top_ten(groups: LazyFrame, count: str, *keys: str) -> LazyFrame:
    return groups.sort(count, *keys, descending=[True] + [False] * len(keys)).head(10)


def most_frequent(views: LazyFrame, *keys: str) -> LazyFrame:
    return top_ten(views.group_by(keys).agg(views=pl.len()), "views", *keys)


def first_searches(views: LazyFrame) -> LazyFrame:
    return views.filter(col.search_phrase != "").select("time", "view_id", "search_phrase").sort("time", "view_id").head(10)


def first_rows(views: LazyFrame) -> LazyFrame:
    return (views.filter(col.url.str.contains("google", literal=True)).sort("time", "view_id").head(10)
            .select("time", "view_id", "user_id", "url", "title", "referrer"))


def referrer_hosts(views: LazyFrame) -> LazyFrame:
    host = col.referrer.str.extract(r"^https?://(?:www\.)?([^/]+)/")
    return most_frequent(views.filter(col.referrer != "").with_columns(host=host), "host")


def site_sources(views: LazyFrame) -> LazyFrame:
    source = pl.when(col.search_engine == 0, col.ad_network == 0).then(col.referrer).otherwise(pl.lit(""))
    return most_frequent(views.filter(ONE_SITE).with_columns(source=source), "traffic_source", "source", "url")


def of_views(query: Callable[[LazyFrame], LazyFrame]) -> Callable[[Callable[[str], LazyFrame], float], LazyFrame]:
    return lambda read, scale: query(read("views"))


QUERIES = {name: of_views(query) for name, query in {
    "count": lambda views: views.count(),
    "first_searches": first_searches,
    "first_rows": first_rows,
    "by_four_integers": lambda views: most_frequent(views, "client_ip", "region_id", "browser", "os"),
    "by_user": lambda views: most_frequent(views, "user_id"),
    "by_user_phrase": lambda views: most_frequent(views, "user_id", "search_phrase"),
    "by_user_minute_phrase":
        lambda views: most_frequent(views.with_columns(minute=col.time.dt.minute()), "user_id", "minute", "search_phrase"),
    "by_url": lambda views: most_frequent(views, "url"),
    "distinct_users": lambda views: views.select(users=col.user_id.n_unique()),
    "distinct_phrases": lambda views: views.select(phrases=col.search_phrase.n_unique()),
    "users_by_region": lambda views: top_ten(views.group_by("region_id").agg(users=col.user_id.n_unique()), "users", "region_id"),
    "referrer_hosts": referrer_hosts,
    "site_titles": lambda views: most_frequent(views.filter(ONE_SITE), "title"),
    "site_sources": site_sources,
}.items()}
