"""The queries in SQL."""

ONE_SITE = "site_id = 1 AND day BETWEEN '2024-07-02' AND '2024-07-30' AND NOT is_refresh"


def most_frequent(keys: str, rows: str = "views") -> str:
    return f"SELECT {keys}, count(*) AS views FROM {rows} GROUP BY ALL ORDER BY count(*) DESC, {keys} LIMIT 10"


QUERIES = {
    "count": "SELECT count(COLUMNS(*)) FROM views",
    "first_searches": "SELECT time, view_id, search_phrase FROM views WHERE search_phrase <> '' ORDER BY time, view_id LIMIT 10",
    "first_rows": """SELECT time, view_id, user_id, url, title, referrer FROM views WHERE url LIKE '%google%'
                     ORDER BY time, view_id LIMIT 10""",
    "by_four_integers": most_frequent("client_ip, region_id, browser, os"),
    "by_user": most_frequent("user_id"),
    "by_user_phrase": most_frequent("user_id, search_phrase"),
    "by_user_minute_phrase": most_frequent("user_id, minute, search_phrase", "(SELECT *, minute(time) AS minute FROM views)"),
    "by_url": most_frequent("url"),
    "distinct_users": "SELECT count(DISTINCT user_id) AS users FROM views",
    "distinct_phrases": "SELECT count(DISTINCT search_phrase) AS phrases FROM views",
    "users_by_region": """SELECT region_id, count(DISTINCT user_id) AS users FROM views
                          GROUP BY ALL ORDER BY users DESC, region_id LIMIT 10""",
    "referrer_hosts": most_frequent(
        "host", r"(SELECT regexp_extract(referrer, '^https?://(?:www\.)?([^/]+)/', 1) AS host FROM views WHERE referrer <> '')"),
    "site_titles": most_frequent("title", f"views WHERE {ONE_SITE}"),
    "site_sources": most_frequent(
        "traffic_source, source, url",
        f"(SELECT *, if(search_engine = 0 AND ad_network = 0, referrer, '') AS source FROM views WHERE {ONE_SITE})"),
}
