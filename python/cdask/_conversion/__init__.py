"""Labels, dtypes and values, between pandas or Python and the library."""
