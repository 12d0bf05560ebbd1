"""Compares a result with Dask's."""
from __future__ import annotations

import reprlib
import sys
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import numpy as np
import pandas as pd

from .._support._warnings import warnings_ignored

SAME, REORDERED = "the same result", "the same rows in another order"
TOLERANCES = {2: 2e-3, 4: 1e-5, 8: 1e-10}  # relative, by the bytes of a float
WRITERS = "store-map", "to-textfiles-", "to-avro-"  # in the names of Dask's tasks


def may_run_twice(collection: Any) -> bool:
    """For others than dataframes. Delayed calls are often made for their effects, and libraries' writers are among them."""
    if isinstance(collection, sys.modules["dask.delayed"].Delayed):
        return False
    graph = collection.__dask_graph__()
    names = {str(key[0] if type(key) is tuple else key) for name, layer in getattr(graph, "layers", {"": graph}).items()
             for key in (layer if getattr(layer, "is_materialized", lambda: True)() else [name])}
    return not any(writer in name for name in names for writer in WRITERS)


def are_close(ours: Any, dasks: Any) -> Any:
    """Where sums cancel, the error is that of their terms. So a value near zero gets the tolerance of the median one."""
    tolerance = TOLERANCES[min(dasks.real.itemsize, 8)]
    sizes = np.abs(dasks[np.isfinite(dasks)])
    typical = float(np.quantile(sizes, 0.5, method="lower")) if sizes.size else 0.0
    with np.errstate(all="ignore"):
        return np.isclose(ours, dasks, rtol=tolerance, atol=tolerance * typical, equal_nan=True)


def unequal(what: str, ours: Any, dasks: Any) -> Iterator[str]:
    if ours != dasks:
        yield f"{what}{reprlib.repr(ours)} for {reprlib.repr(dasks)}"


def within(place: str, found: Iterator[str]) -> Iterator[str]:
    return (f"{place}: {one}" for one in found)


def of_arrays(ours: Any, dasks: Any) -> Iterator[str]:
    yield from unequal("the shape ", ours.shape, dasks.shape)
    yield from unequal("the dtype ", ours.dtype, dasks.dtype)
    if isinstance(dasks, np.ma.MaskedArray):
        yield from within("the mask", of_arrays(np.ma.getmaskarray(ours), np.ma.getmaskarray(dasks)))
        yield from of_arrays(np.asarray(ours.filled(dasks.fill_value)), np.asarray(dasks.filled()))
    elif dasks.dtype.names:
        for name in dasks.dtype.names:
            yield from within(name, of_arrays(ours[name], dasks[name]))
    elif dasks.dtype.kind == "O":
        yield from differences(list(ours.flat), list(dasks.flat))
    elif not (are_same := are_close(ours, dasks) if dasks.dtype.kind in "fc"
              else (ours == dasks) | (ours != ours) & (dasks != dasks)).all():
        first = np.unravel_index(are_same.argmin(), dasks.shape)
        place = f" at {list(map(int, first))}, and {(~are_same).sum()} of {dasks.size} values differ" if dasks.ndim else ""
        yield f"{ours[first]!s} for {dasks[first]!s}{place}"


def of_columns(ours: Any, dasks: Any) -> Iterator[str]:
    """The values of two series, or of indexes with one level."""
    if ours.dtype != dasks.dtype:
        yield f"the dtype {ours.dtype!r} for {dasks.dtype!r}"
    if isinstance(dasks.dtype, pd.CategoricalDtype):
        yield from within("the categories", differences(ours.dtype.categories, dasks.dtype.categories))
    if not ours.array.equals(dasks.array):
        options = {"dtype": f"f{dasks.dtype.itemsize}", "na_value": np.nan} if dasks.dtype.kind == "f" else {}
        if not options and not isinstance(dasks.dtype, np.dtype):
            options = {"dtype": object}  # integers with nulls would become floats
        yield from of_arrays(ours.to_numpy(**options), dasks.to_numpy(**options))


def of_levels(ours: Any, dasks: Any) -> Iterator[str]:
    """Equal indexes may list the values of a level in another order, which unstack() gives to its rows and columns."""
    if isinstance(dasks, pd.MultiIndex):
        for i in range(dasks.nlevels):
            used = (one.levels[i].take(np.setdiff1d(one.codes[i], [-1])).dropna() for one in (ours, dasks))
            yield from within(f"the order of level {i}", of_columns(*used))


def of_pandas(ours: Any, dasks: Any) -> Iterator[str]:
    yield from unequal("the shape ", ours.shape, dasks.shape)
    if isinstance(dasks, pd.Index):
        yield from unequal("the names ", list(ours.names), list(dasks.names))
        for i in range(dasks.nlevels):
            yield from of_columns(ours.get_level_values(i), dasks.get_level_values(i))
        yield from unequal("the frequency ", getattr(ours, "freq", None), getattr(dasks, "freq", None))
        yield from of_levels(ours, dasks)
        return
    yield from within("the index", differences(ours.index, dasks.index))
    if dasks.ndim == 1:
        yield from unequal("the name ", ours.name, dasks.name)
        yield from of_columns(ours, dasks)
        return
    yield from within("the columns", differences(ours.columns, dasks.columns))
    for i, label in enumerate(dasks.columns):
        yield from within(f"column {label!r}", of_columns(ours.iloc[:, i], dasks.iloc[:, i]))


def state_of(thing: Any) -> Any:
    """Of an object whose == gives no answer, such as a sparse matrix or an instance of a plain class."""
    if type(thing).__module__.startswith("xarray.") and hasattr(thing, "dims"):
        return thing.to_dict(data="array")
    return thing.__reduce_ex__(4)[1:3]


def differences(ours: Any, dasks: Any) -> Iterator[str]:
    """Take only the first: each check relies on those before it."""
    if ours is dasks:
        return
    if not (isinstance(ours, pd.Index) and isinstance(dasks, pd.Index)):  # a RangeIndex may stand for integers
        yield from unequal("the type ", type(ours).__name__, type(dasks).__name__)
    if isinstance(dasks, (pd.DataFrame, pd.Series, pd.Index)):
        yield from of_pandas(ours, dasks)
    elif isinstance(dasks, (np.ndarray, np.generic, float, complex)):
        if isinstance(dasks, np.ndarray) or ours != dasks:
            yield from of_arrays(np.asanyarray(ours), np.asanyarray(dasks))
    elif isinstance(dasks, (list, tuple)):
        yield from unequal("the length ", len(ours), len(dasks))
        for i, pair in enumerate(zip(ours, dasks, strict=True)):
            yield from within(f"item {i}", differences(*pair))
    elif isinstance(dasks, Mapping):
        yield from unequal("the keys ", set(ours), set(dasks))
        for key in dasks:
            yield from within(repr(key), differences(ours[key], dasks[key]))
    elif hasattr(dasks, "shape") or type(dasks).__eq__ is object.__eq__:
        yield from differences(state_of(ours), state_of(dasks))
    else:
        yield from unequal("", ours, dasks)


def in_order(rows: Any) -> pd.DataFrame:
    """Sorted by all values, floats last because of their rounding. An index of row numbers follows the order, and is dropped."""
    is_numbered = rows.index.names == [None] and rows.index.dtype == np.int64
    frame = pd.DataFrame(rows).reset_index(drop=is_numbered, allow_duplicates=True)
    columns = sorted((column for _, column in frame.items()), key=lambda column: column.dtype.kind != "f")
    floats = [column.to_numpy("float64", na_value=np.nan) for column in columns if column.dtype.kind == "f"]
    with np.errstate(over="ignore"):
        keys = [*floats, *(one.astype("float32") for one in floats),
                *(np.array(list(map(str, column))) for column in columns[len(floats):])]
    return frame.iloc[np.lexsort(keys)].reset_index(drop=True) if keys else frame


def items_in_order(items: list[Any]) -> list[Any]:
    """A bag's groupby() promises no order within its groups either."""
    return sorted(((one[0], sorted(one[1], key=repr)) if type(one) is tuple and len(one) == 2 and type(one[1]) is list else one
                   for one in items), key=repr)


def verdict(ours: Any, dasks: Any) -> str:
    if (found := next(differences(ours, dasks), None)) is None:
        return SAME
    if type(ours) is type(dasks) is list and not any(differences(items_in_order(ours), items_in_order(dasks))):
        return REORDERED
    if type(ours) is type(dasks) and isinstance(dasks, (pd.DataFrame, pd.Series)) and ours.index.names == dasks.index.names:
        if (in_rows := next(differences(in_order(ours), in_order(dasks)), None)) is not None:
            found = found if ours.index.equals(dasks.index) else f"after sorting, {in_rows}"
        elif not any(of_levels(ours.index, dasks.index)):
            return REORDERED
        elif not ours.index.equals(dasks.index):
            return f"{REORDERED}, with index levels in another order"
    return f"A DIFFERENT RESULT (Dask's is on the right): {' '.join(found.split())[:400]}"


def verdicts(ours: Sequence[Any], dasks: Sequence[Any]) -> str:
    """The program goes on, whatever its objects do when they are compared."""
    try:
        with warnings_ignored():
            return "; ".join(dict.fromkeys(map(verdict, ours, dasks)))
    except Exception as problem:
        return f"a result that cannot be compared: {problem!r}"
