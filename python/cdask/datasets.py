"""Generated data for examples and tests.   Source: dask.datasets."""
from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ._for_dask import _dask_settings
from .dataframe import DataFrame
from .dataframe._random_series import random_series

__all__ = ["make_people", "timeseries"]


def timeseries(start: Any = "2000-01-01", end: Any = "2000-01-31", freq: Any = "1s", partition_freq: Any = "1D",
               dtypes: Mapping[str, Any] | None = None, seed: int | None = None, **kwargs: Any) -> DataFrame:
    """A lazy dataframe of random values at regular timestamps.

    Follows :func:`dask.datasets.timeseries`, with other random numbers. Floats are uniform from -1 to 1, integers are
    Poisson-distributed, and strings are first names.

    Parameters
    ----------
    start, end : str or datetime
        The time range. The divisions are ``pandas.date_range(start, end, freq=partition_freq)``. There is no row at the last
        division.
    freq : str or timedelta
        The fixed time between two rows.
    partition_freq : str
        The time that a partition covers, such as "1D" or "1ME".
    dtypes : dict, optional
        The columns and their types: floats, integers, `str` or "category". Default: name, id, x and y.
    seed : int, optional
        The random seed. The same seed gives the same value for each column and timestamp. Default: a random seed.
    **kwargs
        Column options, prefixed with the column name. ``id_lam=1000`` sets the mean of an integer column. ``name_choices=[...]``
        lists the strings to draw from, and ``name_nunique=10`` uses ten numbered strings. Other options are ignored with a
        warning.

    Returns
    -------
    DataFrame

    Raises
    ------
    ValueError
        The range is shorter than one partition, `freq` is not fixed, or a type cannot be generated.
    """
    return random_series(start, end, freq, partition_freq, dtypes, seed, kwargs)


def make_people(npartitions: int = 10, records_per_partition: int = 1000, seed: int | None = None, locale: str = "en") -> Any:
    """Returns a Dask bag of random people. This calls Dask's own function, and requires Dask and mimesis.

    Follows :func:`dask.datasets.make_people`.

    Parameters
    ----------
    npartitions : int
    records_per_partition : int
    seed : int, optional
    locale : str

    Returns
    -------
    dask.bag.Bag
    """
    _dask_settings.adopt("bag")
    import dask.datasets
    return dask.datasets.make_people(npartitions, records_per_partition, seed, locale)
