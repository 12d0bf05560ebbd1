"""A benchmark derived from TPC-H: its tables, and its 22 queries for cdask, Polars and DuckDB.

The queries use the validation parameters of the specification. Decimals are stored as floats and dates as timestamps, and there
are no refresh functions or concurrent streams, so results are not comparable to published TPC-H results.
"""
