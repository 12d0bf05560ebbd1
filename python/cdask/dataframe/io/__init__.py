"""Helpers for stored datasets.   Source: dask.dataframe.io."""
from ..._support import _submodules
from . import parquet

__getattr__ = _submodules.getattr_of(__name__)
__all__ = ["parquet"]
