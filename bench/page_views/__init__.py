"""A benchmark on one wide table of page views with skewed values: its data, and its queries for cdask, Polars and DuckDB."""
