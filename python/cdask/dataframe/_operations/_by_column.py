"""DataFrame.apply() of functions that get one column at a time."""
from __future__ import annotations

from collections.abc import Callable
from typing import Any

import numpy as np

from ... import _tasks
from ..._conversion import _axes
from .._calls._from_memory import from_pandas
from .._calls._same_rows import side_by_side
from .._expression._collections import Collection
from ._agg import applied
from ._scalar_results import one_row, reduced

OPTIONS = "by_row", "engine", "engine_kwargs"  # of pandas


def by_column(rows: Any, func: Any, /, axis: Any = 0, raw: bool = False, result_type: Any = None, args: tuple = (),
              **kwargs: Any) -> Any:
    """What apply() gives for each column, put together; None: it works row by row. The function gets lazy columns, and of
    pandas' options only those that it names.
    Errors: NotImplementedError."""
    if axis in (1, "columns"):
        return None
    kwargs = _tasks.without_options(OPTIONS, func, 1 + len(args), kwargs)
    if isinstance(func, (str, list, dict)):
        return rows.agg(func, 0, *args, **kwargs)
    if raw or result_type is not None:
        raise NotImplementedError("DataFrame.apply(raw=..., result_type=...) can only work row by row here, with axis=1: "
                                  "compute() first")
    return _axes.with_axis_of(together({name: of_column(rows[name], func, args, kwargs) for name in rows._names()}), rows)


def of_column(column: Any, func: Callable, args: tuple, kwargs: dict[str, Any]) -> Any:
    """func(column), or, if it cannot work with lazy columns, the same with all values.   Errors: those of `func`."""
    if isinstance(func, np.ufunc):
        return func(column, *args, **kwargs)
    try:
        return func(column, *args, **kwargs)
    except (AttributeError, NotImplementedError, TypeError):
        return applied(column, func, args, kwargs)


def together(made: dict[Any, Any]) -> Any:
    """Single values as a Row, columns as a dataframe.   Errors: NotImplementedError."""
    if all(np.ndim(one) == 0 and not hasattr(one, "npartitions") or type(one).__name__ == "Scalar" for one in made.values()):
        return one_row({name: one if isinstance(one, Collection) else literal(one) for name, one in made.items()})
    if all(type(one).__name__ == "Series" for one in made.values()):
        return side_by_side(list(made.values()), list(made))
    raise NotImplementedError("DataFrame.apply(): the function must return one value per column, or a series with the same rows: "
                              "compute() first, or use map_partitions()")


def literal(value: Any) -> Any:
    """A value that is known as a Scalar."""
    import pandas as pd

    return reduced(from_pandas(pd.Series([value])), "first")
