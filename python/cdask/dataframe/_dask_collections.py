"""Arrays and bags of Dask, if that package is installed: their blocks are made of the partitions of lazy rows, and the other way
round."""
from __future__ import annotations

import importlib
import threading
from collections.abc import Callable, Sequence
from typing import Any

import numpy as np
import pandas as pd

from .. import _abi, _tasks
from ._meta import is_near


def package(name: str) -> Any:
    """A module of Dask; None: there is no Dask."""
    try:
        return importlib.import_module(f"dask.{name}")
    except ImportError:
        return None


def is_dask_array(thing: Any) -> bool:
    return type(thing).__module__.partition(".")[0] == "dask" and hasattr(thing, "numblocks")


def is_array(thing: Any) -> bool:
    """Whether it is an array of numpy, or of scipy and the like, with at least one dimension."""
    is_of_pandas = isinstance(thing, (pd.DataFrame, pd.Series, pd.Index, pd.api.extensions.ExtensionArray))
    return bool(getattr(thing, "ndim", 0)) and hasattr(thing, "shape") and hasattr(thing, "dtype") and not is_of_pandas


class Source:
    """Lazy rows whose partitions are asked for one by one, by any thread. Where a partition needs all others, as behind a sort,
    all are computed by the first who asks."""

    def __init__(self, rows: Any) -> None:
        self.rows, self.is_ready, self.lock = rows, is_near(rows), threading.Lock()
        self.token = rows.__dask_tokenize__()

    def partition(self, number: int) -> Any:
        with self.lock:
            if not self.is_ready:
                self.rows, self.is_ready = self.rows.persist(), True
        return self.rows.partitions[number].compute(scheduler="sync")


class Part:
    """A partition as an argument of Dask's tasks. Other processes get its values."""

    def __init__(self, source: Source, number: int) -> None:
        self.source, self.number = source, number
        self.token = source.token, number

    def computed(self) -> Any:
        return self.source.partition(self.number)

    def __reduce__(self) -> Any:
        return Values, (self.computed(),)

    def __dask_tokenize__(self) -> Any:
        return self.token


class Values:
    """A partition that was computed in another process."""

    def __init__(self, values: Any) -> None:
        self.values = values

    def computed(self) -> Any:
        return self.values


def block_of(part: Part, function: Callable, *args: Any) -> Any:
    return function(part.computed(), *args)


def blocks_of(rows: Any, function: Callable, *args: Any) -> list[Any]:
    """Delayed objects of Dask with what `function` makes of each partition."""
    from dask import delayed
    source = Source(rows)
    return [delayed(block_of, pure=True)(Part(source, i), function, *args) for i in range(rows.npartitions)]


def array_of(rows: Any, function: Callable, *args: Any, lengths: Any = None, meta: Any = None) -> Any:
    """An array of Dask: what `function` makes of the partitions, one below the other. `lengths` is how many rows they have, or
    True: they are counted now.   Errors: ValueError."""
    import dask.array as da
    from dask.base import tokenize
    from dask.highlevelgraph import HighLevelGraph
    if lengths is True:
        lengths = rows.map_partitions(len, meta=pd.Series(dtype="int64")).compute().tolist()
    if not isinstance(lengths, (list, tuple, type(None))):
        raise ValueError(f"Unexpected value for `lengths`: {lengths!r}; expected True, or a length for each partition")
    if lengths is not None and len(lengths) != rows.npartitions:
        raise ValueError("The number of items in `lengths` does not match the number of partitions. "
                         f"{len(lengths)} != {rows.npartitions}")
    example = function(rows._example(), *args)[:0] if meta is None else meta
    example = example.view(np.ndarray) if isinstance(example, np.ndarray) else example  # as joined results are
    sizes: Sequence[Any] = [np.nan] * rows.npartitions if lengths is None else lengths
    blocks, others = blocks_of(rows, function, *args), (0,) * (example.ndim - 1)
    name = f"{_tasks.name_of(function)}-{tokenize([block.key for block in blocks])}"
    graph = HighLevelGraph.from_collections(name, {(name, i, *others): block.key for i, block in enumerate(blocks)}, blocks)
    return da.Array(graph, name, (tuple(sizes), *((size,) for size in example.shape[1:])), meta=example)


def values_of(part: Any) -> np.ndarray:
    return part.to_numpy()


def records_of(part: pd.DataFrame, index: bool) -> np.ndarray:
    return part.to_records(index=index)


def items_of(part: Any, index: bool, form: str) -> list[Any]:
    """The rows of a partition as tuples or dicts; those of a column as values."""
    if form == "dict":
        rows = part.to_frame() if isinstance(part, pd.Series) else part
        records = rows.to_dict(orient="records")
        is_labelled = index and isinstance(part, pd.DataFrame)
        return [{"index": label, **row} for label, row in zip(rows.index, records)] if is_labelled else records
    if isinstance(part, pd.Series):
        return list(part.items()) if index else list(part)
    return list(part.itertuples(index=index, name=None))


def to_bag(df: Any, index: bool = False, format: str = "tuple") -> Any:
    """The rows as a bag of Dask, whose package has to be installed. Each partition is one of the bag.

    Follows :func:`dask.dataframe.to_bag`.

    Parameters
    ----------
    df : DataFrame or Series
    index : bool
        Whether the labels are in the items, too.
    format : {"tuple", "dict", "frame"}
        What the items are; "frame": the partitions stay pandas objects.

    Returns
    -------
    dask.bag.Bag

    Raises
    ------
    ImportError
        Dask is not installed.
    """
    if format not in ("tuple", "dict", "frame"):
        raise ValueError(f"to_bag(): format must be 'tuple', 'dict' or 'frame', not {format!r}")
    bags = package("bag")
    if bags is None:
        raise ImportError("to_bag() makes a bag of Dask: pip install dask")
    return bags.from_delayed(blocks_of(df, unchanged) if format == "frame" else blocks_of(df, items_of, index, format))


def unchanged(part: Any) -> Any:
    return part


class Beside:
    """Gives the values of a block the labels of the partition that it belongs to."""

    __name__ = "values_of_block"

    def __call__(self, labels: pd.Series, block: Any) -> Any:
        if len(labels) != len(block):
            raise ValueError(f"Length of values ({len(block)}) does not match length of index ({len(labels)}): rechunk the array "
                             "as the partitions are")
        return block.set_axis(labels.index)


def column_of(rows: Any, array: Any) -> Any:
    """An array of Dask as a lazy column beside `rows`.   Errors: ValueError."""
    if array.ndim != 1:
        raise ValueError(f"Array assignment only supports 1-D arrays, and this one has {array.ndim} dimensions")
    return beside(rows, array)


def beside(rows: Any, array: Any) -> Any:
    """An array of Dask, whose blocks fit the partitions of `rows`, as a lazy column or dataframe with the same rows.
    Errors: ValueError."""
    from ._from_array import from_dask_array
    if array.numblocks[0] != rows.npartitions:
        raise ValueError(f"Number of partitions do not match: the array has {array.numblocks[0]} blocks, and the rows have "
                         f"{rows.npartitions} partitions, which are different numbers: rechunk the array")
    if array.ndim > 1 and (not hasattr(rows, "columns") or array.shape[1] != len(rows._names())):
        raise ValueError(f"an array of the shape {array.shape} does not fit the columns")
    blocks = from_dask_array(array, rows._names() if array.ndim > 1 else None)
    labels = rows.index.to_series()
    call = _tasks.Call(Beside(), (_tasks.Slot(0), _tasks.Slot(1)), {}, True)
    meta = blocks._example().set_axis(labels._example().index)
    return labels._mapped(call, _tasks.register(Beside()), meta, _abi.dk_map_rows, [blocks])
