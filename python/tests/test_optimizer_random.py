"""Random queries give identical results with the optimizer's rules on, with them off, and in pandas.

Each seed gives four queries on average. CDASK_RANDOM_QUERIES=25000 runs that many seeds, and 4711:4712 only that one.
"""
import os
import random

import numpy as np
import pandas as pd
import pytest
from random_queries import Query, make_sources

import cdask

RULES = ["unused_sort", "unused_index", "filter_pushdown", "join_order", "runtime_filters", "top_k", "distinct_aggregate",
         "hash_aggregate", "unordered_distinct", "late_materialization", "limit_pushdown",
         "aggregate_pushdown", "split_scans", "join_pipeline", "nunique_to_min_max", "join_elimination",
         "split_shared", "unused_repartition", "encode_group_keys", "partition_pruning", "map_pushdown", "map_pruning",
         "file_skipping"]
SEEDS = range(*map(int, os.environ.get("CDASK_RANDOM_QUERIES", "200").split(":")))
NBATCHES = 4


@pytest.fixture(scope="module")
def sources(tmp_path_factory):
    return make_sources(tmp_path_factory.mktemp("sources"))


def run(lazy, limit, disabled, **settings):
    with cdask.config.set({"optimizer.disabled_rules": disabled, **settings}):
        return lazy.head(limit, npartitions=-1) if limit else lazy.compute()


def assert_identical(got, want):
    """equals() compares values and dtypes too, much faster, but does not say what differs."""
    is_indexed_alike = type(got.index) is type(want.index) and got.index.identical(want.index)
    if not (is_indexed_alike and got.equals(want)):
        pd.testing.assert_frame_equal(got, want, check_exact=True, check_index_type=True)
    for name in [name for name, dtype in want.dtypes.items() if dtype == "float64"]:
        values, wanted = got[name].to_numpy(), want[name].to_numpy()
        assert np.array_equal(np.signbit(values[values == 0]), np.signbit(wanted[wanted == 0]))


def assert_like_pandas(got, want):
    """pandas makes floats of integers as soon as a step has nulls among them; cdask only if the result has."""
    widened = [name for name, dtype in want.dtypes.items() if name[0] == "i" and dtype == "float64"]
    got = got.astype(dict.fromkeys(widened, "float64")) if widened else got
    if not (got.index.dtype == want.index.dtype and got.index.names == want.index.names and got.equals(want)):
        pd.testing.assert_frame_equal(got, want, check_exact=True, check_index_type="equiv" if len(want) else False)


def check_query(query, eager, lazy, chance):
    limit = chance.choice([None, None, None, 1, 7]) if query.has_rows else None
    plain = run(lazy, limit, "all")
    assert_identical(run(lazy, limit, ""), plain)
    assert_identical(run(lazy, limit, chance.sample(RULES, chance.randint(1, 3))), plain)
    if chance.random() < 1 / 8:  # joins with a build side of some hundred rows are shuffled
        assert_identical(run(lazy, limit, "", memory_budget="40kB"), plain)
    if query.is_like_pandas:
        assert_like_pandas(plain, eager.head(limit) if limit else eager)


def check(seed, sources):
    """Returns the number of queries."""
    query, chance = Query(seed, sources), random.Random(-seed)
    try:
        for eager, lazy in query.build():
            check_query(query, eager, lazy, chance)
        return len(query.made)
    except Exception as error:
        raise AssertionError("\n".join([f"seed {seed}:", *query.steps])) from error


@pytest.mark.filterwarnings("ignore:.*memory budget")
@pytest.mark.parametrize("batch", range(NBATCHES))
def test_rules_change_no_result(batch, sources):
    for seed in SEEDS[batch::NBATCHES]:
        check(seed, sources)
