"""The queries for cdask. Groups come sorted by their keys, so nlargest() breaks ties by the keys, as the peers are told to."""
from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

Frame = Any


def most_frequent(views: Frame, *keys: str) -> Frame:
    return views.groupby(list(keys)).size().nlargest(10).rename("views").reset_index()


def first_searches(views: Frame) -> Frame:
    searches = views[views.search_phrase != ""][["time", "view_id", "search_phrase"]]
    return searches.sort_values(["time", "view_id"]).head(10, npartitions=-1, compute=False)


def first_rows(views: Frame) -> Frame:
    return views[views.url.str.contains("google", regex=False)].nsmallest(10, ["time", "view_id"])[
        ["time", "view_id", "user_id", "url", "title", "referrer"]]


def users_by_region(views: Frame) -> Frame:
    return views.groupby("region_id").user_id.nunique().nlargest(10).rename("users").reset_index()


def referrer_hosts(views: Frame) -> Frame:
    views = views[views.referrer != ""]
    return most_frequent(views.assign(host=views.referrer.str.extract(r"^https?://(?:www\.)?([^/]+)/", expand=False)), "host")


def of_one_site(views: Frame) -> Frame:
    return views[(views.site_id == 1) & views.day.between(datetime(2024, 7, 2), datetime(2024, 7, 30)) & ~views.is_refresh]


def site_sources(views: Frame) -> Frame:
    views = of_one_site(views)
    views = views.assign(source=views.referrer.where((views.search_engine == 0) & (views.ad_network == 0), ""))
    return most_frequent(views, "traffic_source", "source", "url")


def of_views(query: Callable[[Frame], Frame]) -> Callable[[Callable[[str], Frame], float], Frame]:
    return lambda read, scale: query(read("views"))


QUERIES = {name: of_views(query) for name, query in {
    "count": lambda views: views.count(),
    "first_searches": first_searches,
    "first_rows": first_rows,
    "by_four_integers": lambda views: most_frequent(views, "client_ip", "region_id", "browser", "os"),
    "by_user": lambda views: most_frequent(views, "user_id"),
    "by_user_phrase": lambda views: most_frequent(views, "user_id", "search_phrase"),
    "by_user_minute_phrase":
        lambda views: most_frequent(views.assign(minute=views.time.dt.minute), "user_id", "minute", "search_phrase"),
    "by_url": lambda views: most_frequent(views, "url"),
    "distinct_users": lambda views: views.user_id.nunique(),
    "distinct_phrases": lambda views: views.search_phrase.nunique(),
    "users_by_region": users_by_region,
    "referrer_hosts": referrer_hosts,
    "site_titles": lambda views: most_frequent(of_one_site(views), "title"),
    "site_sources": site_sources,
}.items()}
