"""The accessor `hvplot`, which dataframes and series have once the program imports hvplot."""
from __future__ import annotations

from typing import Any

from .._support._after_import import after_import
from .._support._pandas_versions import is_str


def plots_of(rows: Any) -> Any:
    """hvplot's plots. It knows a fixed list of types, so it gets Dask's lazy view of the partitions, which it can rasterize
    without collecting them."""
    import hvplot
    hvplot.post_patch(check_loaded=True)  # chooses Bokeh unless the program has chosen a plotting library
    if rows.ndim == 2:  # datashader refuses pandas 3's `str`, even in a column that it does not use
        rows = rows.astype({name: "string" for name, dtype in zip(rows._names(), rows._types()) if is_str(dtype)})
    return hvplot.hvPlotTabular(rows.to_dask())


def add_accessor() -> None:
    from .extensions import register_dataframe_accessor, register_series_accessor
    register_dataframe_accessor("hvplot")(plots_of)
    register_series_accessor("hvplot")(plots_of)


def add_accessor_on_import() -> None:
    after_import("hvplot", add_accessor)
