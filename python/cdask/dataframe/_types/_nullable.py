"""Types that tables do not have: those of pandas whose missing values are <NA>, dates, and those of _carried.py. The library
has plain types and says which columns have these; what comes in is converted here, and what it gives back gets them again."""
from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from typing import Any

import numpy as np
import pandas as pd
import pyarrow as pa

from ... import _abi, _tasks
from ..._conversion import _arrow, _axes, _carried, _labels, _logical, _nested
from ..._conversion._date32 import as_date32, as_dates, is_date_type
from ..._conversion._dtypes import has_real_categories, whole_type
from ..._conversion._type_info import info, is_masked, unmarked
from .._expression._index_levels import kinds_of_levels, levels_of
from ._arrow_backed import (
    arrow_times,
    as_backed,
    backed_dtype,
    dtype_of_name,
    has_mark,
    is_arrow_time,
    kinds_of,
    marked,
    with_level_kinds,
)
from ._carried_labels import is_promised, type_of_labels, type_of_partition_labels, with_index_kind, with_plain_labels
from ._categories import with_categories

IN_TABLES = (_abi.DK_ID_BOOL, _abi.DK_ID_NUMBER, _abi.DK_ID_STRING, _abi.DK_ID_CATEGORY, _abi.DK_ID_TIMESTAMP,
             _abi.DK_ID_DURATION)


def typed(column: Any, dtype: Any) -> Any:
    """A Series or Index with its type."""
    if is_arrow_time(dtype):
        return as_backed(column, dtype)
    if _carried.is_carried(dtype):
        is_series = isinstance(column, pd.Series)
        made = _carried.restored(column if is_series else pd.Series(column), dtype)
        return made if is_series else pd.Index(made.array, name=column.name, dtype=made.dtype)
    if not _arrow.is_dates(dtype):
        return column.astype(dtype)
    days = (column.dt if isinstance(column, pd.Series) else column).date
    days = pd.Series(days, dtype=object).to_numpy(copy=True)
    days[column.isna()] = None
    return (pd.Series(days, column.index, dtype=object, name=column.name) if isinstance(column, pd.Series)
            else pd.Index(days, dtype=object, name=column.name))


def without_index(frame: pd.DataFrame) -> pd.DataFrame:
    """concat() compares indexes, which pandas 2 cannot do for all Arrow types."""
    plain = frame.copy(deep=False)
    plain.index = pd.RangeIndex(len(frame))
    return plain


class Restored:
    """Gives the columns of a pandas object, which are at these places, and the levels of its index their types again."""

    def __init__(self, columns: dict[int, Any], levels: dict[int, Any], axes: _axes.Axes | None = None) -> None:
        self.columns, self.levels, self.axes = columns, levels, axes

    def __call__(self, thing: Any) -> Any:
        if self.levels:  # first, because pandas looks attributes up in an index of strings, which stored decimals are not
            thing = thing.set_axis(self.labels(thing.index), axis=0)
        if isinstance(thing, pd.Series) and self.columns:
            thing = typed(thing, self.columns[0])
        elif isinstance(thing, pd.DataFrame) and self.columns:
            made = [typed(column, self.columns[i]) if i in self.columns else column
                    for i, (_, column) in enumerate(without_index(thing).items())]
            index, names, thing = thing.index, thing.columns, pd.concat(dict(enumerate(made)), axis=1)
            thing.index, thing.columns = index, names
        return self.axes(thing) if self.axes else thing

    def labels(self, index: Any) -> Any:
        if not isinstance(index, pd.MultiIndex):
            return typed(index, self.levels[0])
        types = {i: _logical.UUIDS if _logical.name_of(of) == "uuid[pyarrow]" else of for i, of in self.levels.items()}
        levels = [typed(index.levels[i], of) for i, of in types.items()]
        return _labels.unnamed(index).set_levels(levels, level=list(types)).set_names(index.names)


def is_restored(kind: int) -> bool:
    return is_masked(kind) or info(kind).id not in IN_TABLES


def restored_by(frame: Any, dtype_of: Callable[[int], Any]) -> Restored | None:
    kinds = [_abi.dk_frame_column_dtype(frame, i) for i in range(_abi.dk_frame_ncolumns(frame))]
    columns, levels = ({i: dtype for i, kind in enumerate(some) if (dtype := dtype_of(kind)) is not None}
                       for some in (kinds, kinds_of_levels(frame)))
    axes = _axes.axes_of(frame)
    return Restored(columns, levels, axes) if columns or levels or axes else None


def restoring(frame: Any, for_user: bool = False) -> Restored | None:
    """What gives results of `frame` their nullable types, and `for_user` Arrow-backed times theirs; None: it has none."""
    return restored_by(frame, lambda kind: for_user and backed_dtype(kind) or (whole_type(kind) if is_restored(kind) else None))


def receiving(lazy: Any, for_user: bool) -> Any:
    """What converts a partition for a function: this package's own expect plain times."""
    convert = lazy._received
    return restoring(lazy._frame) if isinstance(convert, Restored) and not for_user else convert


def as_for_user(example: Any, lazy: Any) -> Any:
    """An example of `lazy` with the types that a user's function gets."""
    restore = restored_by(lazy._frame, backed_dtype) if hasattr(lazy, "partitions") else None
    return restore(example) if restore else example


def with_plain_times(rows: Any) -> Any:
    """Lazy rows for a writer of pandas that does not take Arrow-backed times, or formats them differently."""
    def plain_times(column: Any) -> Any:
        return column._like(_abi.dk_astype(column._frame, unmarked(kinds_of(column)[0])))

    names, levels = [rows._names()[i] for i in arrow_times(rows)], kinds_of_levels(rows._frame)
    if names:
        rows = plain_times(rows) if rows.ndim == 1 else rows._assigned({name: plain_times(rows[name]) for name in names})
    if not any(map(backed_dtype, levels)):
        return rows
    kinds = list(map(unmarked, levels))
    return with_index_kind(rows, kinds[0]) if len(kinds) == 1 else with_level_kinds(rows, dict(enumerate(kinds)))


def types_with_labels(rows: Any) -> list[Any]:
    """The types of the columns of lazy `rows`, followed by those of the levels of their index."""
    return [*rows._types(), *map(_arrow.dtype, kinds_of_levels(rows._frame))]


def wide_types_of(rows: Any, keys: Iterable[Any] = ()) -> dict[Any, Any]:
    """The wide types and Python objects among the columns and index levels of lazy `rows` and among `keys`, by their names."""
    named = [(key.name, key.dtype) for key in keys]
    if any(map(is_promised, types := types_with_labels(rows))):
        names = [rows.name] if rows.ndim == 1 else rows._names()
        named += zip([*names, *(level.name for level in levels_of(rows))], types)
    return {name: of for name, of in named if is_promised(of)}


def is_nullable(dtype: Any) -> bool:
    return isinstance(dtype, pd.api.extensions.ExtensionDtype) and is_masked(_arrow.kind_of(dtype))


def is_arrow_date(dtype: Any) -> bool:
    """Whether these are days as Arrow has them, which are dates here; `dtype` may be a name."""
    return str(dtype).startswith(("date32[", "date64["))


def type_of(column: pd.Series) -> Any:
    """Its type, if that is one of those here; else None."""
    if has_mark(column.dtype) or has_real_categories(column.dtype):
        return _logical.wide_type_of(column) or column.dtype
    if column.dtype == object and pd.api.types.infer_dtype(column) == "date":
        return _logical.wide_type_of(column, are_dates=True) or _arrow.DATES
    return column.dtype if is_nullable(column.dtype) else _carried.type_of(column)


def types_of(like: Any) -> dict[Any, Any]:
    """The types here among those of a pandas object, by the names of its columns; None is that of a series."""
    if isinstance(like, pd.Series):
        found = type_of(like)
        return {} if found is None else {None: found}
    if all(isinstance(of, np.dtype) and of.kind not in "OmM" for of in like.dtypes):
        return {}
    return {name: found for name, column in like.items()
            if (found := type_of(column)) is not None and (like.columns.is_unique or not has_real_categories(found))}


def plain(thing: Any, types: dict[Any, Any], labels: Any = None) -> Any:
    """A pandas object with what stands for values that the library has to carry. `labels` is the type of its index, if the
    values do not have to tell it.   Errors: TypeError, they are others."""
    carried = {name: of for name, of in types.items() if _carried.is_carried(of)}
    labels = type_of_labels(thing.index) if labels is None else labels
    thing = thing if labels is None else with_plain_labels(thing, labels)
    for name in (name for name, of in types.items() if _arrow.is_dates(of)):  # without any, they would be taken for strings
        if isinstance(thing, pd.Series) and thing.dtype == object and thing.isna().all():
            thing = thing.astype("M8[ns]")
        elif thing.ndim == 2 and name in thing and thing[name].ndim == 1 and thing[name].isna().all():
            thing = thing.astype({name: "M8[ns]"})
    if not carried or isinstance(thing, pd.Series):
        return _carried.encoded(thing, carried[None]) if carried else thing
    columns = {i: _carried.encoded(column, carried[name]) if name in carried else column
               for i, (name, column) in enumerate(thing.items())}
    return pd.DataFrame(columns, thing.index).set_axis(thing.columns, axis=1)


def arrow_of(rows: Any, table: pa.Table) -> pa.Table:
    """What was computed of lazy `rows`, with the values of Arrow's types."""
    for i, of in enumerate(types_with_labels(rows)[:table.num_columns]):
        if _logical.name_of(of) == "binary":
            table = table.set_column(i, table.column_names[i], table.column(i).cast(pa.binary()))
        elif _arrow.is_dates(of):
            table = table.set_column(i, table.column_names[i], table.column(i).cast(pa.date32()))
        elif _carried.is_carried(of) and not _logical.name_of(of) and not _nested.name_of(of):
            column = table.column(i).to_pandas().rename(table.column_names[i])
            table = table.set_column(i, table.column_names[i], _carried.in_arrow(column, of))
    names = [_labels.shown(_labels.without_number(name)[0]) if _labels.DIGEST in name else _labels.without_number(name)[0]
             for name in table.column_names]
    return table.rename_columns(names) if names else table  # pyarrow would forget the number of rows


class Plain:
    """Runs a call, whose result gets what stands for its values."""

    def __init__(self, call: _tasks.Call, types: dict[Any, Any], labels: Any = None, promised: Any = None) -> None:
        """`labels` is the type of the index, unless each result tells it. `promised` is that of meta's index."""
        self.call, self.types, self.labels, self.promised = call, types, labels, promised

    def __call__(self, *parts: Any) -> Any:
        made = self.call.run(list(parts))
        if None in self.types and not isinstance(made, pd.Series):
            made = pd.Series([made])  # one value of a partition
        if not isinstance(made, (pd.DataFrame, pd.Series)):
            return made
        labels = type_of_partition_labels(made.index, self.promised) if self.labels is None else self.labels
        return plain(made, self.types, labels)


def with_types(lazy: Any, types: dict[Any, Any]) -> Any:
    """`lazy`, whose columns are plain, with these types of them."""
    def with_type(column: Any, of: Any) -> Any:
        if has_real_categories(of):
            column = with_categories(column, of, _abi.DK_CATEGORIES_DECLARED)
        if is_date_type(of) and kinds_of(column)[0] == _abi.DK_INT32:
            column = as_date32(column)
        if isinstance(of, _logical.Backed):
            return column._like(_abi.dk_astype(column._frame, _arrow.kind_of(of)))
        if is_arrow_date(of) or not is_arrow_time(of) and of != "category":
            column = column._like(_abi.dk_astype(column._frame, _arrow.DATE if is_arrow_date(of) else _arrow.kind_of(of)))
        return marked(column) if has_mark(of) else column
    if None in types:
        return with_type(lazy, types[None])
    return lazy._assigned({name: with_type(lazy[name], of) for name, of in types.items()}) if types else lazy


def with_given_types(lazy: Any, dtype: Any) -> Any:
    """`lazy`, the columns of a file, with the nullable types among those that `read_csv` was given."""
    types, dates = {}, {}
    for name, found in zip(lazy.columns, lazy._types()):
        of = dtype.get(name) if isinstance(dtype, Mapping) else dtype
        if of is None and isinstance(dtype, defaultdict) and dtype.default_factory:
            of = dtype.default_factory()
        is_time = of is not None and is_arrow_time(dtype_of_name(of)) and found.kind in "mM"
        if is_time and is_date_type(dtype_of_name(of)) and isinstance(found, np.dtype) and not _logical.is_wide(found):
            dates[name] = marked(as_dates(lazy[name]))
        elif is_time or of is not None and _arrow.kind_of(of) != _arrow.plain_kind_of(of) == _arrow.kind_of(found):
            types[name] = of
    lazy = lazy._assigned(dates) if dates else lazy
    return lazy.astype(types) if types else lazy
