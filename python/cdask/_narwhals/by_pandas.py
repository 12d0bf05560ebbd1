"""Uses narwhals' pandas back end: for schemas, for results, and on each partition for element-wise functions without a kernel."""
from __future__ import annotations

import functools
import operator
from collections.abc import Sequence
from typing import Any

import narwhals as nw
import pandas as pd
import pyarrow as pa

from .._conversion import _carried, _dtypes, _logical, _nested
from ..dataframe import DataFrame, Series

FUNCTIONS = {"list", "struct"}  # of the namespace; the others are methods of an expression
NEED_ARROW = {"str.split", "str.to_date", "str.to_time"}


@functools.cache
def pandas_namespace(version: Any) -> Any:
    return nw.from_native(pd.DataFrame())._compliant_frame._with_version(version).__narwhals_namespace__()


def arrow_type_of(dtype: Any) -> pa.DataType | None:
    """Of the types that pandas gets as objects, in which narwhals would see no type. None: it is another one."""
    if _nested.name_of(dtype):
        return of if pa.types.is_nested(of := _nested.arrow_type(dtype)) else None
    if _logical.is_decimal(dtype):
        return _logical.arrow_type(dtype)
    if _logical.name_of(dtype) == "binary":
        return pa.binary()
    return pa.date32() if _dtypes.is_dates(dtype) else pa.time64("us") if _carried.is_times(dtype) else None


def nullable(dtype: Any) -> Any:
    """pandas' type for integers or bools with nulls."""
    return pd.Series(dtype=dtype).convert_dtypes().dtype


def with_declared_types(table: pd.DataFrame, dtypes: Sequence[Any]) -> pd.DataFrame:
    """Computed rows with the types of the lazy schema. Integers and bools with nulls arrive as floats and objects."""
    table = table.copy(deep=False)
    for (name, values), declared in zip(list(table.items()), dtypes):
        if (of := arrow_type_of(declared)) is not None and values.dtype == object:
            table[name] = pd.arrays.ArrowExtensionArray(pa.array(values, of, from_pandas=True))
        elif declared.kind in "biu" and values.dtype.kind != declared.kind:
            table[name] = values.astype(nullable(declared))
    return table


def example_of(rows: DataFrame) -> pd.DataFrame:
    """Made-up rows, since narwhals tells strings from other objects by their values."""
    example = rows._meta_nonempty.reset_index(drop=True)
    for name, declared in zip(example.columns, rows._types()):
        if (of := arrow_type_of(declared)) is not None:
            example[name] = pd.arrays.ArrowExtensionArray(pa.nulls(len(example), of))
        elif isinstance(declared, pd.CategoricalDtype):
            known = rows[name].cat
            example[name] = pd.Categorical([None] * len(example), known.categories if known.known else [], known.ordered)
    return example


class Column:
    """Stands for a column among the operands of a call."""

    def __init__(self, name: str) -> None:
        self.name = name


class PandasCall:
    """Repeats a call that narwhals has made, on a partition."""

    def __init__(self, function: str, operands: list[Any], options: dict[str, Any], dtypes: Sequence[Any], version: Any) -> None:
        self.__name__ = function
        self.operands, self.options, self.dtypes, self.version = operands, options, dtypes, version

    def __call__(self, part: pd.DataFrame) -> pd.Series:
        namespace, options = pandas_namespace(self.version), dict(self.options)
        table = with_declared_types(part.reset_index(drop=True), self.dtypes)
        if self.__name__ in NEED_ARROW:
            table = table.astype(pd.ArrowDtype(pa.string()))
        exprs = [namespace.col(one.name) if isinstance(one, Column) else namespace.lit(one, None).broadcast()
                 for one in self.operands]
        if "names" in options:
            exprs = [expr.alias(name) for expr, name in zip(exprs, options.pop("names"))]
        owner = namespace if self.__name__ in FUNCTIONS else exprs.pop(0)
        [result] = operator.attrgetter(self.__name__)(owner)(*exprs, **options)(namespace.from_native(table))
        return result.native.set_axis(part.index).rename(None)


def by_pandas(function: str, operands: Sequence[Any], options: dict[str, Any], version: Any) -> Series:
    """`operands` are literals, and columns of the same rows. The first is a column."""
    columns = {str(i): one for i, one in enumerate(operands) if isinstance(one, Series)}
    rows = operands[0].to_frame("0").assign(**columns)
    places = [Column(str(i)) if str(i) in columns else one for i, one in enumerate(operands)]
    each = PandasCall(function, places, options, rows._types(), version)
    meta = each(example_of(rows).iloc[:0])
    result = rows.map_partitions(each, meta=meta)
    lost_type = isinstance(meta.dtype, pd.ArrowDtype) and _carried.kind_of(result._types()[0]) == _carried.OBJECT
    return result.astype(meta.dtype) if lost_type else result


def check_unique(names: Sequence[Any]) -> None:
    """Errors: narwhals' DuplicateError, in its own words."""
    if len(set(names)) < len(names):
        nw.from_native(pd.DataFrame(columns=list(names)))
