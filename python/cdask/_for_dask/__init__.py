"""Dask's graphs and collections on cdask's schedulers."""
