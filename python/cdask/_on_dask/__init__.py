"""The library's graphs on Dask's scheduler and workers."""
