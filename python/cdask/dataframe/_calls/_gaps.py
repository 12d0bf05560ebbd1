"""The types of columns with missing values. pandas holds such integers as floats, so its results never wrap around."""
from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ... import _abi
from ..._conversion import _dtypes
from ..._conversion._lineage import lineage
from ..._conversion._retyping import cast
from ..._conversion._type_info import info
from .._expression._builders import assigned, column_of
from .._expression._kinds import FrameBase, RowBase, RowsBase, SeriesBase
from ._arguments import operand

NARROW = frozenset(_abi.dk_type_named(name.encode()) for name in "int8 int16 int32 uint8 uint16 uint32".split())
INTEGERS = NARROW | {_abi.DK_INT64, _abi.DK_UINT64}
ARROW_TOTALS = frozenset(info(_abi.dk_type_named(name)).marked for name in (b"Int64", b"UInt64"))
ARROW_INTEGERS = ARROW_TOTALS | {info(_abi.dk_type_named(name)).marked
                                 for name in b"Int8 Int16 Int32 UInt8 UInt16 UInt32".split()}


def called(name: str, left: Any, right: Any) -> Any:
    return _abi.dk_call(name.encode(), (_abi.dk_frame * 2)(left._frame, right._frame), 2)


def has_gaps(lazy: Any, i: int = 0) -> bool:
    return bool(_abi.dk_frame_column_nulls(lazy._frame, i) >= _abi.DK_NULLS_LIKELY)


def may_be_widened(column: Any) -> bool:
    """Whether operators compute its narrow integers as int64 where they could overflow. Adding the greatest int32 shows it."""
    if column._kinds() != [_abi.DK_INT32]:
        return column._kinds()[0] in NARROW and has_gaps(column)
    return column._like(called("widened.add", column, operand(2**31 - 1)))._kinds() == [_abi.DK_INT64]


def for_arithmetic(thing: Any) -> Any:
    """An operand of pandas' arithmetic, with int64 for such columns."""
    if isinstance(thing, FrameBase):
        names = [name for name, kind in zip(thing._names(), thing._kinds(), strict=True) if kind in NARROW]
        return assigned(thing, {name: for_arithmetic(column_of(thing, name)) for name in names})
    return cast(thing, _abi.DK_INT64) if isinstance(thing, SeriesBase) and may_be_widened(thing) else thing


def is_placeholder(thing: Any) -> bool:
    """Whether it is a column of None, which is a string column only for lack of values."""
    return isinstance(thing, SeriesBase) and thing._kinds() == [_abi.DK_TEXT] and (
        _abi.dk_frame_column_nulls(thing._frame, 0) == _abi.DK_NULLS_ALL)


def typed_like(column: Any, others: Iterable[Any], fills: bool) -> Any:
    """A placeholder with the type of the first lazy column of numbers or times among `others`, or of a number that `fills` it.
    Any other `column` stays as it is. A dataframe that is filled has this done to each column."""
    if isinstance(column, FrameBase) and fills:
        values = next(iter(others), None)
        names = [name for i, name in enumerate(column._names())
                 if _abi.dk_frame_column_nulls(column._frame, i) == _abi.DK_NULLS_ALL]
        fillers = values if isinstance(values, dict) else dict.fromkeys(names, values)
        return assigned(column, {name: typed_like(column_of(column, name), [fillers.get(name)], True) for name in names})
    if is_placeholder(column):
        for other in others:
            if isinstance(other, SeriesBase) and other.dtype.kind in "iufmM":
                return column.astype(other.dtype)
            if fills and type(other) in (int, float):
                return column.astype(type(other))
    return column


def as_numbers(column: Any) -> Any:
    """A placeholder as floats."""
    return cast(column, _abi.DK_FLOAT64) if is_placeholder(column) else column


def with_gaps_as(lazy: Any, kinds: frozenset[int], wanted: int) -> Any:
    """`lazy`, whose columns of these types have the type `wanted` if they have gaps."""
    places = [i for i, kind in enumerate(lazy._kinds()) if kind in kinds and has_gaps(lazy, i)]
    if not places or isinstance(lazy, RowBase):
        return lazy
    if not isinstance(lazy, FrameBase):
        return type(lazy)(_abi.dk_astype(lazy._frame, wanted))
    names = lazy._names()
    return assigned(lazy, {names[i]: cast(column_of(lazy, names[i]), wanted) for i in places})


def narrow_with_gaps(*lazies: Any) -> set[Any]:
    """The dtypes of their narrow integers with gaps."""
    return {_dtypes.dtype(kind) for lazy in lazies if isinstance(lazy, RowsBase)
            for i, kind in enumerate(lazy._kinds()) if kind in NARROW and has_gaps(lazy, i)}


def for_function(lazy: Any) -> Any:
    """`lazy` with int64 for those. A partition without a gap would give a function narrow integers, which wrap around."""
    return with_gaps_as(lazy, NARROW, _abi.DK_INT64) if isinstance(lazy, RowsBase) else lazy


def with_new_nulls(lazy: Any) -> Any:
    """The result of a step that can add missing values, in which the library then looks for them."""
    has_integers = isinstance(lazy, RowsBase) and _abi.DK_INT64 in lazy._kinds()
    return lazy._like(lineage("set_nulls", lazy._frame)) if has_integers else lazy


def with_new_gaps(lazy: Any) -> Any:
    """The result of a method of pandas that can add missing values. The library then knows that its narrow integers have gaps."""
    lazy = with_new_nulls(lazy)
    names = [name for name, kind in zip(lazy._names(), lazy._kinds()) if kind in NARROW]
    if isinstance(lazy, FrameBase):
        return assigned(lazy, {name: with_new_gaps(column_of(lazy, name)) for name in names})
    return lazy._like(called("where", lazy, operand(True))) if names else lazy


def as_floats(lazy: Any) -> Any:
    """The operand of a product of many rows."""
    return with_gaps_as(lazy, INTEGERS, _abi.DK_FLOAT64)


def checked_totals(totals: Any, terms: Any, name: str = "cumsum", groups: Any = None) -> Any:
    """`totals`, the result of the cumulative method `name` of `terms`, which fail where integers with gaps have wrapped around.
    They are accumulated within `groups`, if given. Without groups, Arrow-backed integers fail too, as in pandas."""
    kinds = {"cumsum": INTEGERS - NARROW, "cumprod": INTEGERS}.get(name, frozenset())
    backed = [key for key, kind in zip(totals._names(), totals._kinds(), strict=True)
              if kinds and groups is None and kind in ARROW_TOTALS]
    names = [key for i, (key, kind) in enumerate(zip(terms._names(), terms._kinds(), strict=True))
             if kind in kinds and _abi.dk_frame_column_nulls(terms._frame, i) != _abi.DK_NULLS_NONE] + backed
    if names and totals.ndim == 2:
        return assigned(totals, {key: checked_totals(column_of(totals, key), column_of(terms, key), name, groups)
                                 for key in names})
    if not names:
        return totals
    if name == "cumsum":  # subtracting the last term from a sum that has wrapped around overflows, too
        prefix = "checked_" if has_gaps(terms) and not backed else "widened."
        return totals._like(called(f"{prefix}add", totals._like(called(f"{prefix}sub", totals, terms)), terms))
    factors = cast(terms, _abi.DK_FLOAT64)
    grouped = factors if groups is None else groups._of(factors)
    estimates = factors._like(_abi.dk_cumprod(grouped._frame))
    return totals._like(called("checked_total" if has_gaps(terms) or backed else "widened.with_estimate", totals, estimates))


def places_with_gaps(thing: Any, backed: frozenset[int] = frozenset()) -> dict[int, bool]:
    """The positions of an operand's integer columns that may have gaps, each with whether that is known. Columns of the
    types `backed` count as known, since they do not wrap around in pandas either."""
    kinds = thing._kinds() if isinstance(thing, (FrameBase, SeriesBase)) else []
    return {i: kind in backed or has_gaps(thing, i) for i, kind in enumerate(kinds)
            if kind in backed or kind in INTEGERS and _abi.dk_frame_column_nulls(thing._frame, i) != _abi.DK_NULLS_NONE}
