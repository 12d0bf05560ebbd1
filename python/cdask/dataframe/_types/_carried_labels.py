"""Labels of types that tables do not have, such as periods: what stands for them there, and what texts mean beside them."""
from __future__ import annotations

import uuid
from collections.abc import Iterable
from typing import Any

import pandas as pd
import pyarrow as pa

from ... import _abi
from ..._conversion import _arrow, _carried, _labels, _logical
from ..._conversion._extensions import Extension, is_extension
from ..._conversion._type_info import has_arrow_mark, info, unmarked
from ..._conversion._uuids import UUID
from .._expression._index_levels import kinds_of_levels, levels_of, with_labels
from ._arrow_backed import backed_dtype, has_backed_form, is_arrow_time, with_level_kinds

MIXED = ("mixed", "mixed-integer", "complex")  # what pandas infers of tuples, and of values of several types


def are_numbers(dtype: Any) -> bool:
    """Whether labels of this type have to be encoded."""
    return (isinstance(dtype, pd.PeriodDtype) or _carried.is_times(dtype) or _carried.is_any(dtype)
            or is_extension(dtype) or _logical.name_of(dtype) is not None)


def is_marked(dtype: Any) -> bool:
    """Whether tables have a plain type for labels of this one: these, nullable ones, and Arrow-backed times."""
    if are_numbers(dtype) or is_arrow_time(dtype):
        return True
    return isinstance(dtype, pd.api.extensions.ExtensionDtype) and _arrow.kind_of(dtype) != _arrow.plain_kind_of(dtype)


def kind_of_labels(dtype: Any, plain: int) -> int:
    """Of labels that have the type `plain` in a table. Dates stay timestamps, by which rows can be chosen and resampled."""
    return info(plain).marked if is_arrow_time(dtype) else _arrow.kind_of(dtype)


def are_uuids(values: pd.Series | pd.Index) -> bool:
    return values.dtype == object and all(type(one) is uuid.UUID for one in values.dropna())


def is_promised(dtype: Any) -> bool:
    """Whether the values of a partition cannot tell that they have this type."""
    return _logical.is_wide(dtype) or _carried.is_any(dtype)


def type_of_level(level: pd.Index) -> Any:
    """Its type, where times of day, decimals and bytes are told from other objects, and wide times from others."""
    if (backed := _logical.backed(level.dtype)) is not None and not _logical.is_wide(backed):
        return backed
    if is_extension(level.dtype):
        return Extension.of_array(level.array)
    if level.dtype == object and level.inferred_type in ("decimal", "bytes"):
        found = _carried.type_of(level.to_series())
        return found if are_numbers(found) else level.dtype
    if (wide := _logical.wide_type_of(level, level.dtype == object and level.inferred_type == "date")) is not None:
        return wide
    if level.dtype == object and pd.api.types.infer_dtype(level) in MIXED and not are_uuids(level):
        return _carried.OBJECTS
    is_times = level.dtype == object and level.inferred_type == "time" and all(map(_carried.is_time, level.dropna()))
    return _carried.TIMES if is_times else level.dtype


def type_of_labels(index: pd.Index) -> Any:
    """The type of such labels, or of several levels a list of all types; None: tables have them."""
    if index.nlevels > 1:
        types = [type_of_level(level) for level in index.levels]  # type: ignore[attr-defined]
        return types if any(map(is_marked, types)) else None
    found = type_of_level(index.get_level_values(0))
    return found if is_marked(found) else None


def type_of_partition_labels(index: pd.Index, promised: Any) -> Any:
    """type_of_labels() of a partition, whose levels are wide or objects if and only if they are in `promised`, the type of meta's
    index. Else the counts of one unit would be taken for another, and encoded objects for strings. The library refuses such
    values if meta has not promised them."""
    found = type_of_labels(index)
    types = found if isinstance(found, list) else [found] * index.nlevels
    wanted = promised if isinstance(promised, list) else [promised] * index.nlevels
    if len(wanted) != len(types) or not any(map(is_promised, [*types, *wanted])):
        return found
    dtypes = [level.dtype for level in index.levels] if isinstance(index, pd.MultiIndex) else [index.dtype]
    types = [of_meta if is_promised(of_meta) else plain if own is None or is_promised(own) else own
             for own, of_meta, plain in zip(types, wanted, dtypes)]
    return types if index.nlevels > 1 else types[0]


def plain_labels(labels: Iterable[Any], dtype: Any) -> pd.Series:
    """What stands for labels of an index of this type.   Errors: TypeError, ValueError: they are others."""
    of = object if _carried.is_any(dtype) else None
    column = labels if isinstance(labels, pd.Series) else pd.Series(list(labels), dtype=of)
    if is_extension(dtype):
        return _carried.encoded(column, dtype)
    return _carried.encoded(column.astype(_logical.as_in_pandas(dtype)), dtype) if are_numbers(dtype) else column


def plain_level(level: pd.Index, dtype: Any) -> Any:
    """Arrow cannot factorize its UUIDs, but their bytes."""
    values: Any = plain_labels(level.to_series(), dtype)
    if values.dtype != pd.ArrowDtype(UUID):
        return values.array
    return pd.arrays.ArrowExtensionArray(_logical.arrow_values(values).storage.cast(pa.large_binary()))


def with_plain_labels(data: Any, dtype: Any) -> Any:
    """A pandas object with what stands for its labels."""
    if isinstance(dtype, list):
        levels = _labels.level_values(data.index)
        plain = [plain_level(level, of) if are_numbers(of) else level for level, of in zip(levels, dtype)]
        return data.set_axis(pd.MultiIndex.from_arrays(plain, names=data.index.names))
    index = data.index.get_level_values(0)
    return data.set_axis(pd.Index(plain_labels(index.to_series(), dtype).array, name=index.name))


def with_type_of_labels(rows: Any, dtype: Any) -> Any:
    """Lazy rows whose plain labels stand for those of the type `dtype`."""
    if isinstance(dtype, list):
        return with_types_of_levels(rows, dtype)
    return with_index_kind(rows, kind_of_labels(dtype, _abi.dk_frame_index_dtype(rows._frame)))


def with_index_kind(rows: Any, kind: int) -> Any:
    if kind == _abi.dk_frame_index_dtype(rows._frame) and _logical.dtype_of(kind) is not None:
        return rows
    made = with_labels(rows, lambda labels: labels._like(_abi.dk_astype(labels._frame, kind)))
    if not rows.known_divisions:
        return made
    divisions = plain_labels(rows.divisions, rows._index_type)
    if _logical.unit_of(divisions.dtype) and (unit := _logical.unit_of(rows._index_type)):  # pandas 2 infers nanoseconds
        divisions = divisions.dt.as_unit(unit)
    table = _arrow.table(divisions.astype(rows._index_type) if rows._index_type.kind in "iuf" else divisions)
    try:
        return made._like(_abi.dk_with_divisions(made._frame, table))
    finally:
        _abi.dk_table_unref(table)


def with_backed_index(rows: Any) -> Any:
    """Lazy rows whose index, if it has plain times, is Arrow-backed."""
    kind = _abi.dk_frame_index_dtype(rows._frame)
    is_plain = has_backed_form(kind) and not has_arrow_mark(kind) and not _logical.is_bytes(_arrow.dtype(kind))
    return with_index_kind(rows, info(kind).marked) if is_plain else rows


def with_index_mark_of(made: Any, source: Any) -> Any:
    """What pandas made of `source`, where levels of the index that have the same name and type are Arrow-backed again."""
    kinds = kinds_of_levels(source._frame)
    if not any(map(backed_dtype, kinds)):
        return made
    backed = {(level.name, plain): dtype for level, kind in zip(levels_of(source), kinds) if (dtype := backed_dtype(kind))
              for plain in (unmarked(kind), _abi.DK_TIMESTAMP if unmarked(kind) == _arrow.DATE else None)}
    types = [backed.get((level.name, kind)) for level, kind in zip(levels_of(made), kinds_of_levels(made._frame))]
    return with_type_of_labels(made, types if len(types) > 1 else types[0]) if any(types) else made


def with_types_of_levels(rows: Any, types: list[Any]) -> Any:
    """The same of an index with several levels, whose name tells the library their types."""
    plain = kinds_of_levels(rows._frame)
    return with_level_kinds(rows, {i: kind_of_labels(of, plain[i]) for i, of in enumerate(types) if is_marked(of)})


def span_of(key: Any, dtype: Any) -> tuple[int, int]:
    """The numbers of the first and the last period that a label means: "2015-05" is all days of that month.
    Errors: TypeError, it is no time, or a period of another length."""
    try:
        if isinstance(key, pd.Period):
            if key.freq != dtype.freq:
                raise ValueError(f"it is a period of {key.freqstr}")
            return key.ordinal, key.ordinal
        meant = pd.Period(key) if isinstance(key, str) else pd.Period(key, dtype.freq)
        return meant.asfreq(dtype.freq, "S").ordinal, meant.asfreq(dtype.freq, "E").ordinal
    except ValueError as problem:
        raise TypeError(f"{key!r} is not a valid value for an index of {dtype}: {problem}") from None
