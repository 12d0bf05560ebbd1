"""Lets Dask's own functions, such as its merge(), take cdask's dataframes as operands."""
from __future__ import annotations

import sys
from typing import Any

from .._after_import import after_import
from ._frames import DataFrame, Series


def convert_operands() -> None:
    """Dask looks for an attribute `expr` of each operand. cdask's dataframes cannot have one: dask.compute() would then leave
    their plans aside. So the function that looks converts them first."""
    module: Any = sys.modules.get("dask._expr")
    unpack = getattr(module, "_unpack_collections", None)
    if unpack is not None:
        module._unpack_collections = lambda one: unpack(one.to_dask() if isinstance(one, (DataFrame, Series)) else one)


def accept_as_operands() -> None:
    after_import("dask.dataframe", convert_operands)
