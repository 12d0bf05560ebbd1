"""Marks on the library's types that dtypes do not show: Arrow-backed columns, and categories of "string".

Such a column has the dtype of its plain or nullable counterpart. The mark gives it pandas' logic of missing values
(src/column/nullable.h). Plain timestamps, durations, dates, times of day, binary and UUIDs have another logic, so marked ones are
Arrow-backed again wherever users get them: in results, in the partitions of their functions, and in files.
"""
from __future__ import annotations

import contextlib
from collections.abc import Callable
from typing import Any

import pandas as pd
import pyarrow as pa

from ... import _abi
from ..._conversion import _arrow, _carried, _logical
from ..._conversion._type_info import has_arrow_mark, info, is_masked, unmarked
from ..._support._pandas_versions import is_str
from .._expression._index_levels import levels_of, with_levels_like
from .._support._typed import type_with_na


def kinds_of(rows: Any) -> list[int]:
    return rows._kinds()  # type: ignore[no-any-return]


def is_logical(kind: int) -> bool:
    """Whether it is a logical type that can have the mark. That of decimals and nested values shows in their dtype."""
    return info(kind).id in (_abi.DK_ID_TIME_OF_DAY, _abi.DK_ID_WIDE_TIME, _abi.DK_ID_BYTES)


def has_backed_form(kind: int) -> bool:
    return info(kind).id in (_abi.DK_ID_TIMESTAMP, _abi.DK_ID_DURATION, _abi.DK_ID_DATE) or is_logical(kind)


def is_arrow_time(dtype: Any) -> bool:
    """Of those that are not wide."""
    return isinstance(dtype, pd.ArrowDtype) and not isinstance(dtype, _logical.Backed) and any(
        is_one(dtype.pyarrow_dtype) for is_one in (pa.types.is_timestamp, pa.types.is_duration, pa.types.is_date))


def dtype_of_name(dtype: Any) -> Any:
    """The dtype for the name of an Arrow-backed one; anything else as it is."""
    return pd.api.types.pandas_dtype(dtype) if isinstance(dtype, str) and dtype.endswith("[pyarrow]") else dtype


def has_mark(dtype: Any) -> bool:
    """Whether columns of this dtype of pandas get a mark."""
    if isinstance(dtype, pd.CategoricalDtype):
        values = getattr(dtype.categories, "dtype", None)
        return getattr(values, "na_value", None) is pd.NA and pd.api.types.is_string_dtype(values)
    return is_arrow_time(dtype) or isinstance(dtype, pd.ArrowDtype) and dtype.pyarrow_dtype in _arrow.NULLABLE_OF_ARROW


def gets_mark(source: Any, wanted: Any) -> bool:
    """Whether astype() from one dtype to the other gives a column with a mark."""
    return has_mark(dtype_of_name(wanted)) or str(source) == "string" and str(wanted) == "category" and getattr(
        wanted, "categories", None) is None


def without_mark(dtype: Any) -> Any:
    """The dtype that a column of an Arrow-backed timestamp or duration shows; any other as it is."""
    if not is_arrow_time(dtype) or pa.types.is_date(dtype.pyarrow_dtype):
        return dtype
    of = dtype.pyarrow_dtype
    return pd.DatetimeTZDtype(of.unit, of.tz) if getattr(of, "tz", None) else dtype.numpy_dtype


def backed_dtype(kind: int) -> pd.ArrowDtype | None:
    """The dtype in which users get a marked column, unless that is a nullable one. None: it is another type."""
    if not has_arrow_mark(kind) or not has_backed_form(kind):
        return None
    plain = _arrow.dtype(kind)
    if is_logical(kind):
        of = pa.time64("us") if _carried.is_times(plain) else _logical.arrow_type(plain)
        return _logical.Backed(pa.binary() if of == pa.large_binary() else of)
    return pd.ArrowDtype(pa.date32() if _arrow.is_dates(plain) else pa.array(pd.Series(dtype=plain)).type)


def arrow_dtype(kind: int) -> pd.ArrowDtype | None:
    """The dtype that any marked column has had in pandas."""
    if has_arrow_mark(kind) and is_masked(kind):
        return pd.ArrowDtype(next(of for of, name in _arrow.NULLABLE_OF_ARROW.items() if name == _arrow.dtype(kind).name))
    return _logical.as_in_pandas(backed_dtype(kind))  # type: ignore[no-any-return]


def as_backed(column: Any, dtype: pd.ArrowDtype) -> Any:
    """A Series or Index of plain times as an Arrow-backed one."""
    values = pd.array(pa.array(column, from_pandas=True).cast(dtype.pyarrow_dtype), dtype)
    return (pd.Series(values, column.index) if isinstance(column, pd.Series) else pd.Index(values)).rename(column.name)


def marked(column: Any) -> Any:
    """A lazy column with the mark that its type can have, if any."""
    kind = kinds_of(column)[0]
    return column if kind == info(kind).marked else column._like(_abi.dk_astype(column._frame, info(kind).marked))


def with_marks(rows: Any, names: list[Any]) -> Any:
    """A dataframe with marks on these columns."""
    return rows._assigned({name: marked(rows[name]) for name in names}) if names else rows


def with_marks_of(made: Any, source: Any, of_times: bool = True) -> Any:
    """What pandas or a cast made of `source`, where columns of the same name and kind of type have their marks again. Without
    `of_times`, pandas has had Arrow-backed times, and the types of `made` say which still are."""
    def family(kind: int) -> int:
        return _abi.DK_TIMESTAMP if has_backed_form(kind) else _abi.dk_type_base(kind)

    own = {i: family(kind) for i, kind in enumerate(kinds_of(source))
           if kind != unmarked(kind) and (of_times or not has_backed_form(kind))}
    if not own:
        return made
    if made.ndim == 1:
        return marked(made) if family(kinds_of(made)[0]) in own.values() else made
    names = source._names()
    by_name = {names[i]: kind for i, kind in own.items()}
    return with_marks(made, [name for name, kind in zip(made._names(), kinds_of(made)) if by_name.get(name) == family(kind)])


def with_level_kinds(rows: Any, kinds: dict[int, int]) -> Any:
    """The same rows, where the levels at these positions of the MultiIndex have other marks."""
    return with_levels_like(rows, [level._like(_abi.dk_astype(level._frame, kinds[i])) if i in kinds else level
                                   for i, level in enumerate(levels_of(rows))])


def arrow_times(rows: Any) -> list[int]:
    """The positions of the columns that are Arrow-backed times, binary or UUIDs."""
    return [i for i, kind in enumerate(kinds_of(rows)) if has_arrow_mark(kind) and has_backed_form(kind)]


def with_missing_of(made: Any, times: Any) -> Any:
    """Numbers, bools or strings that pandas made of a column of Arrow-backed times, with <NA> where those are missing."""
    if made.ndim != 1 or times.ndim != 1 or not arrow_times(times) or made.dtype.kind not in "biuf" and not is_str(made.dtype):
        return made
    dtype = "string" if is_str(made.dtype) else "Float64" if made.dtype.kind == "f" else type_with_na(made.dtype)
    return marked(made.astype(dtype).where(times.notna()))


class WithArrowTimes:
    """Calls query() or eval() with a partition whose times at these positions are Arrow-backed."""

    def __init__(self, function: Any, positions: list[int]) -> None:
        self.function, self.positions, self.__name__ = function, positions, function.__name__
        self.needs_all, self.keeps_rows = function.needs_all, function.keeps_rows
        self.takes_batches = function.takes_batches

    def __call__(self, part: pd.DataFrame, *args: Any, **kwargs: Any) -> Any:
        backed = part.copy(deep=False)
        for i in self.positions:
            column = part.iloc[:, i]
            if column.dtype == object and pd.api.types.infer_dtype(column) not in ("date", "empty"):
                continue  # pandas compares other objects, but not their Arrow arrays
            values = pa.array(column, pa.date32() if column.dtype == object else None, from_pandas=True)
            backed.isetitem(i, pd.array(values, pd.ArrowDtype(values.type)))
        with contextlib.suppress(TypeError, NotImplementedError):  # pandas compares only plain times with strings
            return self.function(backed, *args, **kwargs)
        return self.function(part, *args, **kwargs)


def has_instants(dtype: Any) -> bool:
    """Whether it is a type of timestamps or dates."""
    return dtype.kind == "M" or _arrow.is_dates(dtype) or _logical.name_of(dtype) == "date[wide]"


def iso_timestamp(string: str) -> pd.Timestamp:
    try:
        return pd.to_datetime(string, format="ISO8601")
    except pd.errors.OutOfBoundsDatetime:  # to_datetime() of pandas 2 has only nanoseconds
        return pd.Timestamp(string)


def parsed_instant(value: Any, dtype: Any) -> Any:
    """The timestamp that a string in ISO 8601 means beside a column of such a type. Other values stay as they are."""
    if not isinstance(value, str) or not value[:1].isdigit():
        return value
    try:
        instant, zone = iso_timestamp(value), getattr(dtype, "tz", None)
        return instant if zone is None or instant.tzinfo else instant.tz_localize(zone)
    except ValueError:
        return value


def among_arrow_values(otherwise: Callable) -> Callable:
    """isin(), where any missing value in the list matches those of Arrow-backed columns, and strings match their times."""
    def isin(rows: Any, values: Any = None, **kwargs: Any) -> Any:
        is_list = pd.api.types.is_list_like(values) and not hasattr(values, "npartitions") and (
            not hasattr(values, "keys") or isinstance(values, pd.Series) and rows.ndim == 1)
        if not any(has_arrow_mark(kind) for kind in kinds_of(rows)) or not is_list or not hasattr(values, "__len__"):
            return otherwise(rows, values, **kwargs)
        known = [value for value in values if pd.isna(value) is not True]
        parses = any(has_instants(rows._types()[i]) for i in arrow_times(rows)) and any(isinstance(one, str) for one in known)
        if rows.ndim == 2 and (parses or len(known) < len(values)):
            return rows._assigned({name: rows[name].isin(values) for name in rows._names()})
        if parses and any(parsed_instant(one, rows.dtype) is not one for one in known):
            return rows.isin([parsed_instant(one, rows.dtype) for one in values], **kwargs)
        if len(known) == len(values):
            return otherwise(rows, values, **kwargs)
        return rows.isin(known).astype(bool) | rows.isna() if known else rows.isna()
    return isin
