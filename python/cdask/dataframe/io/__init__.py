"""Helpers for stored datasets.   Source: dask.dataframe.io."""
from . import parquet

__all__ = ["parquet"]
