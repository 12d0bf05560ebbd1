"""A meta of names and dtypes says nothing of the index, and costs no early computation where the index does not matter."""
import pandas as pd
import pytest
from pandas.testing import assert_frame_equal, assert_series_equal

import cdask
import cdask.dataframe as dd

TABLE = pd.DataFrame({"k": list("abcabc"), "x": range(1, 7)})
INDEXES = [pd.Index([7, 8], name="id"), pd.Index(["a", "b"]), pd.to_datetime(["2020", "2021"]),
           pd.MultiIndex.from_arrays([[1, 2], ["a", "b"]], names=["i", "j"])]


@pytest.mark.parametrize("index", INDEXES)
def test_any_index(index):
    want, meta = pd.DataFrame({"x": [1, 2]}, index), {"x": int}
    for make in (lambda: dd.from_map(lambda _: want, [0], meta=meta),
                 lambda: dd.from_delayed([cdask.delayed(lambda: want)()], meta=meta),
                 lambda: dd.from_pandas(TABLE).map_partitions(lambda _: want, meta=meta)):
        assert_frame_equal(make().compute(), want)
        assert_frame_equal(make().reset_index().compute(), want.reset_index())
        assert_series_equal((make().x + 1).compute(), want.x + 1)
        assert make().x.sum().compute() == 3


def test_name_of_the_index_is_that_of_the_result():
    rows = dd.from_pandas(TABLE.rename_axis("id"), npartitions=2)
    assert rows.map_partitions(lambda part: part.x, meta=("x", int)).compute().index.name == "id"
    assert rows.map_partitions(lambda part: part.x.reset_index(drop=True), meta=("x", int)).compute().index.name is None


@pytest.mark.parametrize("strings", [object, str, "string"])
def test_simple_programs_compute_nothing_early(strings):
    seen = []
    rows = dd.from_pandas(TABLE, npartitions=3).map_partitions(lambda part: seen.extend(part.x) or part,
                                                               meta={"k": strings, "x": int})
    total = rows[(rows.k != "a") & (rows.x > 2)].assign(one=1)[["x"]].x.sum()
    assert not seen
    assert total.compute() == 14 and sorted(seen) == list(TABLE.x)


def test_meta_attributes():
    rows = dd.from_pandas(TABLE, npartitions=2)
    assert_frame_equal(rows._meta, TABLE[:0], check_index_type=False)
    assert_series_equal(rows._meta_nonempty.dtypes, TABLE.dtypes)
    assert (len(rows.x._meta), rows.x._meta.name, len(rows.x._meta_nonempty)) == (0, "x", 2)
    assert isinstance(rows.index._meta, pd.Index)
    halves = rows.map_partitions(lambda part: part.assign(half=part.x / 2), meta=rows._meta.assign(half=0.0))
    assert halves.half.sum().compute() == 10.5


@pytest.mark.filterwarnings("ignore:`meta` is not specified")
@pytest.mark.parametrize("npartitions", [1, 6])
@pytest.mark.parametrize("function, meta", [(lambda group: group[["x"]] if group.x.max() > 5 else None, {"x": int}),
                                            (lambda group: group[["x"]] if group.x.max() > 5 else None, None),
                                            (lambda group: group.x.mean() if group.x.max() > 5 else None, (None, float))])
def test_groups_for_which_apply_gives_none(function, meta, npartitions):
    found = dd.from_pandas(TABLE, npartitions=npartitions).groupby("k").apply(function, meta=meta).compute()
    dd.utils.assert_eq(found, TABLE.groupby("k").apply(function))


def test_errors_name_lazy_objects_of_dask():
    theirs = pytest.importorskip("dask.dataframe").from_pandas(TABLE, 2)
    ours = dd.from_pandas(TABLE, 2)
    for call in (lambda: dd.concat([ours, theirs]), lambda: ours.merge(theirs), lambda: ours.x + theirs.x.sum(),
                 lambda: ours.x > theirs.x, lambda: dd.from_map(lambda _: theirs, [0], meta=TABLE[:0]).compute()):
        with pytest.raises(TypeError, match=r"is Dask's, not cdask's: compute\(\) it first"):
            call()
    with pytest.raises(TypeError, match="a delayed object"):
        ours.x + cdask.delayed(5)


def test_categories_cost_no_second_call(tmp_path):
    table, seen = TABLE.assign(k=TABLE.k.astype("category"), lists=[[1]] * 6), []
    rows = dd.from_pandas(table, npartitions=2).map_partitions(lambda part: seen.extend(part.x) or part, meta=table[:0])
    rows.to_csv(tmp_path / "rows.csv", single_file=True)
    assert sorted(seen) == list(TABLE.x)
