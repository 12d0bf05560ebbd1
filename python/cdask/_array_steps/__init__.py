"""Faster steps for the tasks of Dask's arrays. README.md explains how they fit together."""
