"""Marks on the library's types that dtypes do not show: Arrow-backed columns, and categories of "string".

Such a column has the dtype of its plain or nullable counterpart. The mark gives it pandas' logic of missing values
(src/column/nullable.h). Plain timestamps, durations, dates, times of day, binary and UUIDs have another logic, so marked ones are
Arrow-backed again wherever users get them: in results, in the partitions of their functions, and in files.
"""
from __future__ import annotations

import contextlib
from typing import Any

import pandas as pd
import pyarrow as pa

from ... import _abi
from ..._conversion import _dtypes, _logical
from ..._conversion._axes import kinds_of_levels, level_strings
from ..._conversion._dtypes import backed_dtype, has_backed_form, has_mark, is_arrow_time
from ..._conversion._retyping import marked, with_columns, with_levels
from ..._conversion._type_info import has_arrow_mark, info, is_masked, unmarked
from ..._support._pandas_versions import is_str
from .._support import _typed


def dtype_of_name(dtype: Any) -> Any:
    """The dtype for the name of an Arrow-backed one; anything else as it is."""
    return pd.api.types.pandas_dtype(dtype) if isinstance(dtype, str) and dtype.endswith("[pyarrow]") else dtype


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


def arrow_dtype(kind: int) -> pd.ArrowDtype | None:
    """The dtype that any marked column has had in pandas."""
    if has_arrow_mark(kind) and is_masked(kind):
        return pd.ArrowDtype(next(of for of, name in _dtypes.NULLABLE_OF_ARROW.items() if name == _dtypes.dtype(kind).name))
    return _logical.as_in_pandas(backed_dtype(kind))  # type: ignore[no-any-return]


def with_marks(rows: Any, names: list[Any]) -> Any:
    """A dataframe with marks on these columns."""
    wanted, kinds = set(names), rows._kinds()
    return with_columns(rows, {i: info(kinds[i]).marked for i, name in enumerate(rows._names()) if name in wanted})


def with_marks_of(made: Any, source: Any, of_times: bool = True) -> Any:
    """What pandas or a cast made of `source`, where columns of the same name and kind of type have their marks again. Without
    `of_times`, pandas has had Arrow-backed times, and the types of `made` say which still are."""
    def family(kind: int) -> int:
        return _abi.DK_TIMESTAMP if has_backed_form(kind) else _abi.dk_type_base(kind)

    own = {i: family(kind) for i, kind in enumerate(source._kinds())
           if kind != unmarked(kind) and (of_times or not has_backed_form(kind))}
    if not own:
        return made
    if made.ndim == 1:
        return marked(made) if family(made._kinds()[0]) in own.values() else made
    names = source._names()
    by_name = {names[i]: kind for i, kind in own.items()}
    return with_marks(made, [name for name, kind in zip(made._names(), made._kinds()) if by_name.get(name) == family(kind)])


def with_index_mark_of(made: Any, source: Any) -> Any:
    """The same for the levels of the index, in which dates are timestamps."""
    kinds = kinds_of_levels(source._frame)
    if not any(map(backed_dtype, kinds)):
        return made
    backed = {(name, plain) for name, kind in zip(level_strings(source._frame), kinds) if backed_dtype(kind)
              for plain in (unmarked(kind), _abi.DK_TIMESTAMP if unmarked(kind) == _dtypes.DATE else None)}
    levels = zip(level_strings(made._frame), kinds_of_levels(made._frame))
    return with_levels(made, {i: info(kind).marked for i, (name, kind) in enumerate(levels) if (name, kind) in backed})


def with_plain_times(rows: Any) -> Any:
    """Lazy rows for a writer of pandas that does not take Arrow-backed times, or formats them differently."""
    columns, levels = ({i: unmarked(kind) for i, kind in enumerate(kinds) if backed_dtype(kind)}
                       for kinds in (rows._kinds(), kinds_of_levels(rows._frame)))
    return with_levels(with_columns(rows, columns), levels)


def arrow_times(rows: Any) -> list[int]:
    """The positions of the columns that are Arrow-backed times, binary or UUIDs."""
    return [i for i, kind in enumerate(rows._kinds()) if has_arrow_mark(kind) and has_backed_form(kind)]


def is_null_constant(value: Any) -> bool:
    return value is not pd.NA and bool(pd.api.types.is_scalar(value) and pd.isna(value))


def takes_nulls_for_na(rows: Any) -> bool:
    """Whether None, NaN and NaT mean <NA> beside one of the columns. Nullable numbers and bools compare them as values."""
    return any(has_arrow_mark(kind) or isinstance(of, pd.ArrowDtype) and _logical.is_decimal(of)
               or is_masked(kind) and of == "string" for kind, of in zip(rows._kinds(), rows._types()))


def is_arrow_binary(kind: int) -> bool:
    """Arrow compares it with a string as with its bytes in UTF-8."""
    return has_arrow_mark(kind) and _logical.name_of(_dtypes.dtype(kind)) == "binary"


def narrow_arrow_integers(rows: Any) -> list[int]:
    """The positions of the Arrow-backed integers of fewer than 64 bits."""
    return [i for i, of in enumerate(map(arrow_dtype, rows._kinds())) if of is not None and of.kind in "iu" and of.itemsize < 8]


def with_wide_integers(rows: Any, is_signed: bool) -> Any:
    """Arrow computes with a scalar in int64, but pandas gets nullable integers, which wrap around. uint64 stays unless the
    result `is_signed`."""
    unsigned = [i for i, of in enumerate(map(arrow_dtype, rows._kinds())) if is_signed and of == "uint64[pyarrow]"]
    return with_columns(rows, dict.fromkeys(narrow_arrow_integers(rows) + unsigned, info(_dtypes.kind_of("Int64")).marked))


def with_missing_of(made: Any, times: Any) -> Any:
    """Numbers, bools or strings that pandas made of a column of Arrow-backed times, with <NA> where those are missing."""
    if made.ndim != 1 or times.ndim != 1 or not arrow_times(times) or made.dtype.kind not in "biuf" and not is_str(made.dtype):
        return made
    dtype = "string" if is_str(made.dtype) else "Float64" if made.dtype.kind == "f" else _typed.type_with_na(made.dtype)
    return marked(made.astype(dtype).where(times.notna()))


class WithArrowTimes:
    """Calls query() or eval() with a partition whose times or integers at these positions are Arrow-backed."""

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
    return dtype.kind == "M" or _dtypes.is_dates(dtype) or _logical.name_of(dtype) == "date[wide]"


def iso_timestamp(string: str) -> pd.Timestamp:
    try:
        return pd.to_datetime(string, format="ISO8601")
    except pd.errors.OutOfBoundsDatetime:  # to_datetime() of pandas 2 has only nanoseconds
        return pd.Timestamp(string)


def parsed_strings(strings: list[Any], kind: int) -> list[Any] | None:
    """Arrow converts a list of strings to the numbers, bools or bytes beside it. None: that does not apply, or fails."""
    dtype = arrow_dtype(kind)
    are_strings = strings and all(isinstance(one, str) for one in strings)
    if dtype is not None and (dtype.kind in "biuf" or is_arrow_binary(kind)) and are_strings:
        with contextlib.suppress(ValueError):
            return list(pa.array(strings).cast(dtype.pyarrow_dtype).to_pylist())
    return None


def parsed_instant(value: Any, dtype: Any) -> Any:
    """The timestamp that a string in ISO 8601 means beside a column of such a type. Other values stay as they are."""
    if not isinstance(value, str) or not value[:1].isdigit():
        return value
    try:
        instant, zone = iso_timestamp(value), getattr(dtype, "tz", None)
        return instant if zone is None or instant.tzinfo else instant.tz_localize(zone)
    except ValueError:
        return value
