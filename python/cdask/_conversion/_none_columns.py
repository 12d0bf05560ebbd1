"""Columns that were set to None. The library has them as strings, and users' functions get objects, which take any value."""
from __future__ import annotations

from typing import Any

import pandas as pd

from .. import _abi
from .._binding._lifetime import Lazy, column_kinds
from ._lineage import lineage
from ._null_tags import missing_objects, with_tags_of


class NoneType:
    """Stands for the dtype of such a column in a PandasSchema."""


def none_columns(frame: Any) -> dict[int, NoneType]:
    """By position."""
    if _abi.DK_TEXT not in (kinds := column_kinds(frame)):
        return {}
    found = Lazy(lineage("with_none", frame))
    names = {_abi.dk_frame_column_name(found._frame, i) for i in range(_abi.dk_frame_ncolumns(found._frame))}
    return {i: NoneType() for i in range(len(kinds) if names else 0) if _abi.dk_frame_column_name(frame, i) in names}


def with_none(strings: pd.Series) -> pd.Series:
    values, is_missing = strings.to_numpy(object, copy=True), strings.isna().to_numpy()
    values[is_missing] = missing_objects(strings, is_missing)
    return pd.Series(values, strings.index, dtype=object, name=strings.name, copy=False)


def as_strings(column: pd.Series) -> pd.Series:
    """Such a column of a function's result. The function may have replaced it by strings with NaN."""
    return with_tags_of(column, column) if column.notna().any() and pd.api.types.infer_dtype(column) == "string" else column
