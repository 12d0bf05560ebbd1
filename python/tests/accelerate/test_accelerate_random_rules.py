"""On each kind of index, random programs reach every rule of cdask.accelerate and every fallback in one, and give Dask's results.

Each case checks its own reach, so that holds in any sample or turn.
"""
import ast
import contextlib
import functools
import os
import random
import threading

import numpy as np
import pandas as pd
import pytest

dask = pytest.importorskip("dask")
dd = pytest.importorskip("dask.dataframe")
distributed = pytest.importorskip("distributed")

import accelerate_indexes as indexes  # noqa: E402
from accelerate_forms import FORMS, STEPS, UNREACHED  # noqa: E402
from accelerate_reach import MODULES, Fallback, recorded, targets_of  # noqa: E402
from accelerated import assert_same  # noqa: E402
from dask.dataframe.dask_expr._shuffle import divisions_lru  # noqa: E402
from tree import IS_INSTALLED  # noqa: E402
from versions import PANDAS  # noqa: E402

from cdask import accelerate  # noqa: E402

ROUNDS = int(os.environ.get("CDASK_DIFFERENTIAL_PARTS", 1))


def same(part):
    return part


def gaining(df):
    """A step without which those after an aggregation would be left to Dask."""
    return df.assign(city=df.city.str.upper())


def labelled(df, labels):
    df.columns = labels
    return df


def timeseries():
    df = dask.datasets.timeseries("2000-01-01", "2000-01-04", freq="72min", dtypes={"name": str, "id": int}, seed=1)
    return df.assign(key=df.id, week=df.id % 15, shop=df.name)


# The names that are built when a form has them.
LAZY = {
    "one": "df.repartition(npartitions=1)",
    "parts": "indexes.in_several_partitions(df)",
    "two": "parts.repartition(npartitions=2)",
    "spread": "df.repartition(npartitions=5)",  # the engine does not know these partitions
    "many": "dd.concat([df] * -(-16 // df.npartitions))",  # so that Dask splits the groups
    "numbered": "parts.reset_index(drop=True)",
    "known": "df if df.known_divisions else with_index(in_memory(folder), has_divisions=True)",
    "low": "known.divisions[0] + 2",
    "high": "known.divisions[-1] - 2",
    "from_files": "dd.read_parquet(folder / indexes.LABELS[kind]) if kind in indexes.LABELS else df",
    "by_time": "one.sort_values(['t', 'id']).set_index('t', sorted=True, divisions=[rows.t.min(), rows.t.max()])",
    "by_city": "df.set_index('city', sort=False)",
    "daily": "dd.from_pandas(rows.set_index(pd.date_range('2024', periods=len(rows))), npartitions=2)",
    "zones": "dd.read_parquet(folder / 'zones.parquet')",
    "rows": "indexes.rows_with_keys()"}


def names_for(folder, kind, source):
    return {"dask": dask, "dd": dd, "np": np, "pd": pd, "M": dask.utils.M, "indexes": indexes, "folder": folder, "kind": kind,
            "same": same, "gaining": gaining, "labelled": labelled, "timeseries": timeseries, "parquet": indexes.parquet,
            "in_memory": indexes.in_memory, "with_index": functools.partial(indexes.with_index, kind),
            "cities": pd.CategoricalDtype(["Pune", "Oslo", "Lima"]), "df": built(folder, kind, source)}


def value_of(form, names):
    for node in ast.walk(ast.parse(form)):
        if isinstance(node, ast.Name) and node.id in LAZY and node.id not in names:
            names[node.id] = value_of(LAZY[node.id], names)
    return eval(form, names)


@functools.cache
def built(folder, kind, source):
    """Once, since Dask seeds the divisions of a sort by the name of its input."""
    return indexes.INDEXED[kind][source](folder)


# How a program goes on with the rows `it` of a form.
ENDS = ("it", "it", "it.map_partitions(same)", "it.persist()", "it.reset_index()", "df.assign(new=it)[['id', 'new']]",
        "it.map_partitions(lambda part: str(list(part.index)), meta=(None, object))")


def outcome_of(names, form, end, steps):
    """The results, or the exception."""
    divisions_lru.clear()
    try:
        for step in steps:
            names["df"] = value_of(step, dict(names))
        names["it"] = it = value_of(form, names)
        if isinstance(it, dd.Series) or isinstance(it, dd.DataFrame) and "assign" not in end:
            it = value_of(end, names)
        return dask.compute(*(it if isinstance(it, list) else [it]))
    except Exception as problem:
        return problem


def check(folder, kind, source, form, end, steps=()):
    """Returns the rules and fallbacks that the program reaches."""
    method, _, rest = form.partition(": ")
    method, form = (method, rest) if method in ("p2p", "disk") else ("tasks", form)
    with contextlib.ExitStack() as stack:
        stack.enter_context(dask.config.set({"dataframe.shuffle.method": method}))
        if method == "p2p":
            stack.enter_context(pytest.MonkeyPatch.context()).setattr("cdask.accelerate._gain.FILE_NBYTES_MIN", 0)
            stack.enter_context(distributed.Client(n_workers=1, threads_per_worker=1, processes=False, dashboard_address=None))
        expected = outcome_of(names_for(folder, kind, source), form, end, steps)
        accelerate.install()  # without a report, which translates steps that no plan has
        stack.callback(accelerate.uninstall)
        with recorded() as reached:
            found = outcome_of(names_for(folder, kind, source), form, end, steps)
    if isinstance(expected, Exception):  # a fallback has to give Dask's error
        return {one for one in reached if isinstance(one, Fallback) and type(found) is type(expected)}
    try:
        if isinstance(found, Exception):
            raise found
        for ours, dasks in zip(found, expected, strict=True):
            assert_same(ours, dasks, is_ordered=method != "disk")
    except Exception as problem:
        raise AssertionError(f"{kind} index, {source}: {'; '.join([*steps, form, end])}") from problem
    return reached


def listed(forms):
    return [form.strip() for form in forms.replace("\n", ";").split(";") if form.strip()]


def forms_of(module):
    return listed(FORMS.get(module, ""))


def expected_of(module, kind):
    excused = tuple(start for start, kinds in UNREACHED.items() if kind in kinds)
    return {target: text for target, text in targets_of(module).items() if not text.startswith(excused)}


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return indexes.write_indexed_sources(tmp_path_factory.mktemp("sources"))


@pytest.fixture(autouse=True)
def index_without_race(monkeypatch):
    """With pandas 2, Dask's own tasks can find duplicates in an index that they share, about once in 150 runs."""
    lock, original = threading.RLock(), vars(pd.Index)["is_unique"]

    def is_unique(index):
        with lock:
            return original.__get__(index, type(index))

    if PANDAS < (3, 0):
        monkeypatch.setattr(pd.Index, "is_unique", property(is_unique))


@pytest.mark.always
def test_the_tables_fit_the_rules():
    assert sorted(FORMS) == MODULES
    texts = [text for module in MODULES for text in targets_of(module).values()]
    assert [start for start in UNREACHED if sum(text.startswith(start) for text in texts) != 1] == []


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize("kind", indexes.KINDS)
@pytest.mark.parametrize("module", MODULES)
def test_random_programs_reach_each_rule_and_fallback(folder, module, kind):
    missed, sources, useless = expected_of(module, kind), list(indexes.INDEXED[kind]), set()
    for form in forms_of(module):
        for number in range(ROUNDS):
            generator = random.Random(f"{kind} {form} {number}")
            reached = check(folder, kind, generator.choice(sources), form, generator.choice(ENDS))
            if not [missed.pop(target) for target in reached & missed.keys()]:
                useless.add(form)
    if IS_INSTALLED:  # with other versions of Dask and pandas, which build other nodes
        return
    # A drawn source or end can take a form another way.
    for form in sorted(forms_of(module), key=lambda form: form not in useless):
        for target in check(folder, kind, sources[0], form, "it") if missed else ():
            missed.pop(target, None)
    assert not missed, "add forms to accelerate_forms.py for:\n" + "\n".join(missed.values())


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize("part", range(4 * ROUNDS))
def test_random_forms_after_steps_that_change_the_index(folder, part):
    forms = [form for module in MODULES for form in forms_of(module) if not form.startswith(("p2p:", "disk:"))]
    for seed in range(15 * part, 15 * part + 15):
        generator = random.Random(seed)
        source = generator.choice(list(indexes.INDEXED[kind := generator.choice(indexes.KINDS)]))
        steps = generator.choices(listed(STEPS), k=generator.randint(1, 2))
        check(folder, kind, source, generator.choice(forms), generator.choice(ENDS), steps)
