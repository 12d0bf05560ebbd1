"""Arguments that change the result in pandas or Dask change it here, too."""
import pandas as pd
import pytest

import cdask.dataframe as dd

DATA = pd.DataFrame({"k": [1, 1, 1, 2, 2, 2], "x": [1.0, 2, 4, 7, 11, 16]}, pd.date_range("2024", periods=6, freq="12h"))


def lazy(rows=DATA):
    return dd.from_pandas(rows, npartitions=2)


def assert_as_pandas(call, rows=DATA):
    pd.testing.assert_frame_equal(pd.DataFrame(call(lazy(rows)).compute()), pd.DataFrame(call(rows)), check_freq=False)


def scaled_sum(values, factor=1):
    return values.sum() * factor


@pytest.mark.parametrize("groups", [lambda df: df.groupby("k").x, lambda df: df.x.resample("D"), lambda df: df.x.rolling(3),
                                    lambda df: df.x.expanding()])
@pytest.mark.parametrize(("functions", "args", "options"), [(["std", "var"], (), {"ddof": 0}), (["std", "var"], (0,), {}),
                                                           ([scaled_sum], (3,), {}), ([scaled_sum], (), {"factor": 3})])
def test_each_aggregate_of_a_list_gets_the_arguments(groups, functions, args, options):
    def expected(one):
        return groups(DATA).agg(scaled_sum) * 3 if callable(one) else getattr(groups(DATA), one)(ddof=0)

    found = groups(lazy()).agg(functions, *args, **options).compute()
    for i, one in enumerate(functions):
        pd.testing.assert_series_equal(found.iloc[:, i], expected(one), check_names=False, check_freq=False)


@pytest.mark.parametrize("func", [["std", "sum"], {"x": "std"}])
def test_an_argument_that_dask_ignores_is_warned_of(func):
    with pytest.warns(UserWarning, match="ignores ddof="):
        made = lazy().groupby("k").agg(func, ddof=0)
    pd.testing.assert_frame_equal(made.compute(), DATA.groupby("k").agg(func))


def test_split_every_by_position_is_no_argument_of_the_aggregates():
    pd.testing.assert_frame_equal(lazy().groupby("k").agg(["std"], 2).compute(), DATA.groupby("k").agg(["std"]))


@pytest.mark.parametrize(("mapper", "divisions"), [(lambda n: n * 2, (0, 6, 10)), (lambda n: f"n{n}", ("n0", "n3", "n5")),
                                                  (lambda n: n // 2, (None,) * 3)])
def test_a_monotonic_map_keeps_divisions_that_hold(mapper, divisions):
    expected = DATA.reset_index(drop=True)
    rows = lazy(expected)
    mapped = rows.index.map(mapper, is_monotonic=True)
    rows.index, expected.index = mapped, expected.index.map(mapper)
    assert rows.divisions == divisions and (mapped.divisions == divisions or None in divisions)
    assert rows.loc[mapper(3)].x.compute().tolist() == expected.loc[[mapper(3)]].x.tolist()
    assert mapped.persist().repartition(npartitions=1).compute().tolist() == expected.index.tolist()


@pytest.mark.filterwarnings("ignore::UserWarning")
@pytest.mark.parametrize(("index", "mapped"), [
    ([0, 0.5, 1, 1.5, 2, 2.5], lambda index: index.map(lambda n: n // 1, is_monotonic=True)),
    (["a", "b", "ca", "cb", "d", "e"], lambda index: index.map(lambda word: word[0], is_monotonic=True)),
    (range(0, 60, 10), lambda index: index.map({n: n // 20 for n in range(0, 60, 10)}, is_monotonic=True)),
    (range(6), lambda index: (index + 10).map(lambda n: n * 2, is_monotonic=True)),
    (range(6), lambda index: index.map(str, meta=(None, "category"), is_monotonic=True))])
def test_a_monotonic_map_claims_no_divisions_that_may_be_false(index, mapped):
    rows = lazy(DATA.set_axis(index))
    rows.index = mapped(rows.index)
    assert not rows.known_divisions and rows.x.compute().tolist() == DATA.x.tolist()


@pytest.mark.parametrize(("split_every", "ncalls"), [(2, 5), (4, 2), (None, 0), (False, 0)])
def test_a_reduction_combines_as_often_as_dask(split_every, ncalls):
    def total(rows, **options):
        return rows.reduction(scaled_sum, scaled_sum, lambda sums, more: sums.sum() + more, split_every=split_every,
                              combine_kwargs={"more": 100}, **options).compute()

    rows = dd.from_pandas(DATA, npartitions=6)
    assert total(rows.x) == total(rows.x, meta=float) == 41 + 100 * ncalls
    pd.testing.assert_series_equal(total(rows), DATA.sum() + 100 * ncalls)


def test_group_keys_of_bins_are_warned_of():
    with pytest.warns(UserWarning, match="ignores group_keys"):
        assert_as_pandas(lambda df: df.resample("D", group_keys=True).sum())


def test_shuffle_ignores_the_index():
    found = lazy().shuffle("k", ignore_index=True).compute()
    assert found.index.dtype == "int64" and sorted(found.x) == DATA.x.tolist()


def test_concat_ignores_the_order_of_categories():
    parts = [lazy().astype({"k": pd.CategoricalDtype(order, ordered=True)}) for order in ([1, 2], [3, 2, 1])]
    for made in (dd.concat(parts, ignore_order=True).k, dd.concat([one.k for one in parts], ignore_order=True)):
        found = made.compute()
        assert found.dtype == pd.CategoricalDtype([1, 2, 3]) and found.tolist() == DATA.k.tolist() * 2


def test_time_zones_of_a_level():
    assert_as_pandas(lambda df: df.set_index("k", append=True).tz_localize("UTC", level=0).tz_convert("Asia/Tokyo", level=0))


def test_time_zones_of_the_columns():
    found = lazy(DATA.set_axis(DATA.index[:2], axis=1)).tz_localize("UTC", axis=1).compute()
    assert found.index.tz is None and list(found.columns) == list(DATA.index[:2].tz_localize("UTC"))


def test_melt_of_a_level():
    assert_as_pandas(lambda df: df.melt("a", col_level=1), DATA.set_axis(pd.MultiIndex.from_arrays([[*"kx"], [*"ab"]]), axis=1))


def test_an_index_as_a_series_with_another_index():
    assert_as_pandas(lambda df: df.index.to_series(index=df.x))


@pytest.mark.filterwarnings("ignore::UserWarning")
def test_strings_are_joined_as_asked():
    strings = lazy().x.astype(str)
    assert strings.str.cat(strings[lazy().x > 10], "-", join="inner").compute().tolist() == ["11.0-11.0", "16.0-16.0"]
