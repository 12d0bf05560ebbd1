"""The table `views` as Parquet files, always the same for a number of rows.

A few sites, users, URLs and search phrases are very frequent, and most are rare. Rows are sorted by site and then by time within
a file, so a filter on the site can skip most row groups.
"""
from __future__ import annotations

import tempfile
from pathlib import Path

import numpy as np
import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.parquet as pq

WORDS = pa.array("""weather news football recipe hotel flight music video map shop price review cheap best near open google login
    forum photo game movie book train bank school doctor garden car phone""".split())
START = np.datetime64("2024-07-01", "ms")
NSITES = 2_000


def skewed(random: np.random.Generator, nrows: int, nvalues: int, power: float) -> np.ndarray:
    """Integers below `nvalues`. The larger `power` is, the more of them are small."""
    return (nvalues * random.random(nrows) ** power).astype(np.int64)


def scrambled(numbers: np.ndarray, bits: int) -> np.ndarray:
    """An identifier of so many bits for each number, without their order."""
    return ((numbers.astype(np.uint64) + np.uint64(1)) * np.uint64(0x9E3779B97F4A7C15) >> np.uint64(64 - bits)).astype(np.int64)


def word(numbers: np.ndarray, bits: int) -> pa.Array:
    return WORDS.take(scrambled(numbers, bits) % len(WORDS))


def joined(*parts: str | np.ndarray | pa.Array) -> pa.Array:
    strings = [pa.array(part).cast(pa.string()) if isinstance(part, np.ndarray) else part for part in parts]
    return pc.binary_join_element_wise(*strings, "")


def url(pages: np.ndarray) -> pa.Array:
    host = pages % 5_000
    return joined("https://", pc.if_else(host % 3 == 0, "www.", ""), word(host, 20), host, ".example/", word(pages, 21), "/",
                  word(pages, 22), "/article?id=", scrambled(pages, 40), "&source=", word(pages, 23))


def make_views(nrows: int, total: int, seed: int) -> pa.Table:
    """`nrows` of a table of `total` rows."""
    random = np.random.default_rng(seed)

    def sometimes(fraction: float, strings: pa.Array) -> pa.Array:
        return pc.if_else(random.random(nrows) < fraction, strings, "")

    def small(nvalues: int, power: float) -> np.ndarray:
        return skewed(random, nrows, nvalues, power).astype(np.int16)

    users, pages, phrases = (skewed(random, nrows, total // part, power) for part, power in ((5, 2), (3, 4), (8, 3)))
    times = START + random.integers(0, 31 * 86_400, nrows) * 1_000
    table = pa.table({
        "view_id": random.integers(0, 2**63, nrows), "site_id": skewed(random, nrows, NSITES, 3).astype(np.int32), "time": times,
        "day": times.astype("datetime64[D]").astype("datetime64[ms]"), "user_id": scrambled(users, 63),
        "client_ip": scrambled(users // 2, 31).astype(np.int32), "region_id": (scrambled(users, 16) ** 3 >> 36).astype(np.int32),
        "url": url(pages),
        "title": joined(word(pages, 24), " ", word(pages, 25), " and ", word(pages, 26), ", page ", pages),
        "referrer": sometimes(0.8, url(skewed(random, nrows, total // 3, 5))),
        "search_phrase": sometimes(0.15, joined(word(phrases, 27), " ", word(phrases, 28), " ", phrases)),
        "phone_model": sometimes(0.06, joined("model ", skewed(random, nrows, 150, 4))),
        "search_engine": small(30, 12), "ad_network": small(20, 200), "traffic_source": small(10, 2),
        "browser": (scrambled(users, 8) ** 2 >> 12).astype(np.int16), "os": (scrambled(users, 9) % 4).astype(np.int16),
        "screen_width": (800 + scrambled(users, 10) % 12 * 160).astype(np.int16), "is_refresh": random.random(nrows) < 0.07,
        "load_ms": pa.array(random.lognormal(6, 1, nrows).round(), mask=random.random(nrows) < 0.2)})
    return table.sort_by([("site_id", "ascending"), ("time", "ascending")])


def generate(folder: Path, nrows: int, *, file_rows: int = 2_500_000, row_group_rows: int = 250_000) -> Path:
    """Writes the table to `folder`/views, unless `folder` exists. An interrupted run leaves no `folder`."""
    if folder.exists():
        return folder
    folder.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=folder.parent) as temporary:
        views = Path(temporary, "tables", "views")
        views.mkdir(parents=True)
        for part, first in enumerate(range(0, nrows, file_rows)):
            pq.write_table(make_views(min(file_rows, nrows - first), nrows, part), views / f"part-{part:04}.parquet",
                           row_group_size=row_group_rows)
        views.parent.rename(folder)
    return folder
