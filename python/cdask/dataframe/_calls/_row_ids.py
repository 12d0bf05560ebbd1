"""Row numbers that restart in each partition. Those of the same rows are looked up by ids (src/frame/expr/row_ids.h), which gives
pandas' result. Any other look-up among them warns."""
from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator
from contextvars import ContextVar
from typing import Any

from ... import _abi
from ..._binding._lifetime import Handle, array_type
from ..._binding._warnings import advise
from ..._conversion._retyping import with_index
from .._expression._builders import index_of
from .._expression._kinds import RowsBase, ScalarBase, SeriesBase, new_scalar, new_series

NO_ROW = -1  # stands for a missing id, which pandas would make a float of, and so round the others
_are_values = ContextVar("row numbers are values", default=False)


@contextlib.contextmanager
def row_numbers_as_values() -> Iterator[None]:
    """For Dask's results: equal row numbers match, whichever rows they stand for, and nothing warns."""
    before = _are_values.set(True)
    try:
        yield
    finally:
        _are_values.reset(before)


def call(name: str, *lazies: Any) -> Any:
    frames = array_type(_abi.dk_frame, len(lazies))(*(one._frame for one in lazies))
    return _abi.dk_call(f"row_ids.{name}".encode(), frames, len(lazies))


def holds(question: str, *values: Any) -> bool:
    if _are_values.get() or not all(isinstance(one, (SeriesBase, ScalarBase)) for one in values):
        return False
    answer = Handle(call(question, *values))
    return bool(_abi.dk_frame_ncolumns(answer.frame))


def index_if_lazy(rows: Any) -> Any:
    """None unless it is a lazy index of integers."""
    return index_of(rows) if isinstance(rows, RowsBase) and _abi.dk_frame_index_dtype(rows._frame) == _abi.DK_INT64 else None


def restart(values: Any) -> bool:
    """Whether they are row numbers of which equal ones may stand for different rows."""
    return holds("restart", values)


def are_alike(first: Any, *others: Any) -> bool:
    """Whether all are row numbers of the same rows."""
    return all(holds("alike", first, one) for one in others)


def have_alike_indexes(*frames: Any) -> bool:
    return are_alike(*map(index_if_lazy, frames))


def need_ids(*frames: Any) -> bool:
    """Whether their indexes are row numbers of the same rows, which cannot be aligned partition by partition."""
    return have_alike_indexes(*frames) and any(holds("moved", index_of(one)) for one in frames)


def ids_of(values: Any) -> Any:
    return (new_scalar if isinstance(values, ScalarBase) else new_series)(call("of", values))


def computed_ids(values: Any) -> Any:
    """One id, or an array of them."""
    ids = ids_of(values)
    if isinstance(values, ScalarBase):
        return int(ids.to_series().fillna(NO_ROW).compute().iloc[0])
    return ids.fillna(NO_ROW).compute().to_numpy("int64")


def with_ids_as_values(values: Any) -> Any:
    """ids_of(), with the name and class of `values`."""
    return ids_of(values) if isinstance(values, ScalarBase) else values._of_values(ids_of(values).rename(values.name))


def indexed_by_ids(rows: Any) -> Any:
    return with_index(rows, ids_of(index_of(rows)))


def with_row_numbers(made: Any, *frames: Any) -> Any:
    """`made`, whose index has ids of these frames, with their row numbers. The index gets the name that the first has."""
    return made._like(call("shown", made, *map(index_of, reversed(frames))))


def placed_beside(rows: Any, made: Any) -> Any:
    """`made`, whose partitions are as long as those of `rows`, with their index."""
    return made._like(call("zip", made, rows))


def warn_if_restart(what: str, *values: Any) -> None:
    if any(map(restart, values)):
        advise(f"{what} uses row numbers that start again in each partition, so one number can match unrelated rows of several "
               "partitions: call reset_index(drop=True) right after reading, which numbers the rows as pandas does")


def warn_if_indexes_restart(what: str, *frames: Any) -> None:
    warn_if_restart(what, *map(index_if_lazy, frames))


def compared(left: Any, right: Any) -> tuple[Any, Any]:
    """The operands of a comparison."""
    if are_alike(left, right):
        return with_ids_as_values(left), with_ids_as_values(right)
    warn_if_restart("the comparison", left, right)
    return left, right


def require_rows(index: Any, numbers: Any) -> None:
    """Errors: KeyError, which names the row numbers that `index` lacks. A look-up by ids would name the ids."""
    if holds("complete", index):
        return
    ours, theirs = ids_of(index), ids_of(numbers)
    if isinstance(numbers, ScalarBase):
        numbers, theirs = numbers.to_series(), theirs.to_series()
    found = ours[ours.isin(theirs)]  # so that no hash table has all of the index
    if len(missing := numbers[~theirs.isin(found)].compute()):
        raise KeyError(f"{missing.tolist()} not found in axis")


def looked_up(what: str, rows: Any, labels: Any, look_up: Callable[[Any, Any], Any], must_be_there: bool = False) -> Any:
    """look_up(rows, labels), a function that selects rows by index values, which may be the ends of a slice."""
    index = index_if_lazy(rows)
    ends = [labels.start, labels.stop] if isinstance(labels, slice) else [labels]
    if not (given := [one for one in ends if one is not None]):
        return look_up(rows, labels)
    if not are_alike(index, *given):
        warn_if_restart(what, index, *given)
        return look_up(rows, labels)
    if must_be_there and not isinstance(labels, slice):
        require_rows(index, labels)
    ids = [None if one is None else computed_ids(one) for one in ends]
    return with_row_numbers(look_up(indexed_by_ids(rows), slice(ids[0], ids[1], labels.step) if len(ids) == 2 else ids[0]), rows)
