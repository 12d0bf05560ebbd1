"""Partitions of dataframes and columns: choosing some, and putting the rows into others."""
from __future__ import annotations

import ctypes
import datetime
import itertools
import operator
import re
from collections.abc import Iterator, Sequence
from numbers import Real
from typing import TYPE_CHECKING, Any

import numpy as np
import pandas as pd

from ... import _abi, _compute
from ..._binding._ignored import warn_of_unused
from ..._binding._warnings import Told, advise
from ..._computing._steps import as_when_built
from ..._conversion import _arrow
from ..._conversion._native_value import NativeValue
from ..._conversion._pandas_schema import plain_labels
from .._calls._arguments import name_list
from .._expression._collections import Collection
from .._expression._kinds import new_collection
from .._functions._gather import with_all_rows
from ._dask_collections import unchanged
from ._loc import Loc
from ._memory_usage import bytes_per_partition

if TYPE_CHECKING:
    from typing_extensions import Self

    from .._index import Index

FIXED = r"(\s*[\d.]*\s*(ns|us|ms|s|min|h|d|D|H|S|T|L|U|N))+"  # a length of time


class Partitions:
    """What `df.partitions` gives: indexing it chooses partitions."""

    __slots__ = ("_rows",)

    def __init__(self, rows: Partitioned) -> None:
        self._rows = rows

    def __len__(self) -> int:
        return self._rows.npartitions

    def __getitem__(self, chosen: Any) -> Any:
        numbers = np.atleast_1d(np.arange(len(self), dtype=np.int32)[chosen])
        if numbers.ndim != 1:
            raise IndexError(f"partitions[...] takes a number, a slice or a list of numbers, not {chosen!r}")
        if not len(numbers):
            raise IndexError(f"partitions[{chosen!r}]: none of the {len(self)} partitions is selected, "
                             "and at least one is needed")
        rows = self._rows
        return rows._like(_abi.dk_partitions(rows._frame, (ctypes.c_int32 * len(numbers))(*numbers.tolist()), len(numbers)))

    def __iter__(self) -> Iterator[Any]:
        return (self[i] for i in range(len(self)))


class Partitioned(Collection):
    """The methods of DataFrame and Series that are about their partitions and labels."""

    __slots__ = ()

    @property
    def index(self) -> Index:
        """The index. See :class:`Index`."""
        if _abi.dk_frame_index_nlevels(self._frame) > 1:
            rows: Any = self
            rows = rows if rows.ndim == 2 else rows.to_frame()
            return new_collection("multi-index", _abi.dk_select(rows._frame, name_list([])))
        labels = new_collection("index", _abi.dk_index(self._frame))
        labels._owner = self
        return labels

    @index.setter
    def index(self, labels: Any) -> None:
        rows: Any = self
        if rows.ndim == 2:
            rows._handle = rows.set_axis(labels)._handle
        else:
            rows._handle = rows.to_frame("0").set_axis(labels)["0"].rename(rows.name)._handle

    @property
    def loc(self) -> Loc:
        """Selects rows by index value: ``df.loc["2015-05-05"]``, ``df.loc["2015-05-04":"2015-05-08", ["high", "low"]]``.

        The row selector is an index value, a list of them, a slice that includes both ends, or a lazy boolean Series. A dataframe
        also accepts a column selector. On a timestamp index, a string selects the whole period that it names, such as a year,
        month, day or hour. If the divisions are known, only the partitions that can match are computed. The result is a DataFrame
        or Series even for a single row. An index value that does not exist raises KeyError.

        A slice whose start is greater than its stop returns the rows from one end to the other, as in pandas. Other slices
        return all rows whose index values lie between the ends, even if the index is not sorted.

        Follows :attr:`pandas.DataFrame.loc`."""
        return Loc(self)

    @property
    def partitions(self) -> Partitions:
        """Selects partitions: ``df.partitions[0]``, ``df.partitions[-3:]``, ``df.partitions[[4, 2]]``. The others are not
        computed.

        Follows :attr:`dask.dataframe.DataFrame.partitions`."""
        return Partitions(self)

    def get_partition(self, n: int) -> Self:
        """Selects one partition, as a lazy dataframe or series.

        Follows :meth:`dask.dataframe.DataFrame.get_partition`.

        Parameters
        ----------
        n : int
            The partition number, starting at 0.

        Returns
        -------
        Same type as the caller

        Raises
        ------
        ValueError
            There is no such partition.
        """
        if not 0 <= n < self.npartitions:
            raise ValueError(f"n must be 0 <= n < {self.npartitions}")
        return self.partitions[n]

    def repartition(self, divisions: Any = None, npartitions: Any = None, partition_size: int | str | None = None,
                    freq: Any = None, force: bool = False, **options: Any) -> Self:
        """Changes the partitioning and keeps the row order. Pass exactly one of `divisions`, `npartitions`, `partition_size` and
        `freq`.

        Follows :meth:`dask.dataframe.DataFrame.repartition`.

        Parameters
        ----------
        divisions : list, optional
            The new divisions: ascending index values, one more than the number of partitions. The first and last must equal the
            current ones.
        npartitions : int or callable, optional
            The new number of partitions, or a function that computes it from the current number. To get fewer, adjacent
            partitions are merged. To get more, each partition is split evenly: by index range if the divisions are known,
            otherwise by row count.
        partition_size : int or str, optional
            The target maximum size of a partition, such as "100MB" or "64MiB". Measuring the sizes computes all partitions once.
        freq : str or offset, optional
            For a timestamp index, puts the divisions at multiples of this frequency.
        force : bool
            Whether `divisions` may extend beyond the current first and last division.
        **options
            For finding the sizes: `scheduler`, `get` and `num_workers` as in :func:`cdask.compute`.

        Returns
        -------
        Same type as the caller

        Raises
        ------
        ValueError
            Not exactly one of the four options is given, or the divisions are unknown, are not ascending or would exclude rows.
        TypeError
            `divisions` do not have the type of the index, or `freq` is given and the index has no timestamps.
        """
        if callable(npartitions):
            npartitions = npartitions(self.npartitions)
        given = {"divisions": divisions, "npartitions": npartitions, "partition_size": partition_size, "freq": freq}
        if sum(one is not None for one in given.values()) != 1:
            raise ValueError("repartition(): give exactly one of npartitions, divisions, partition_size and freq")
        if divisions is not None and not pd.api.types.is_list_like(divisions):
            raise TypeError(f"repartition(): the divisions are a list of index values, not {divisions!r}: npartitions= sets "
                            "the number of partitions")
        if npartitions is not None:
            warn_of_unused("repartition", options, "npartitions= computes nothing")
            return self._like(_abi.dk_repartition(self._frame, operator.index(npartitions)))
        if divisions is not None and not self.known_divisions:
            raise ValueError("Cannot repartition on divisions with unknown divisions: set_index() makes them known")
        if freq is not None and not is_fixed(freq) and self.known_divisions and self.index.dtype.kind == "M":
            divisions, freq = calendar_divisions(self.divisions, freq), None
        if divisions is not None and self.known_divisions and tuple(divisions) == self.divisions:
            return self.copy()  # type: ignore[attr-defined, no-any-return]
        table = None if divisions is None else _arrow.table(plain_labels(divisions, self._index_type))  # type: ignore[attr-defined]
        chosen = _compute.Options(**options)
        filled = _abi.dk_repartition_options(divisions=table, force=force, compute=ctypes.pointer(chosen.filled),
                                             freq=None if freq is None else text_of(freq),
                                             partition_size=None if partition_size is None else str(partition_size).encode())
        filled.owned = table and NativeValue(_abi.dk_value_table(table))
        return self._like(_compute.build(chosen, _abi.dk_repartition_by, self._frame, ctypes.byref(filled)))

    def memory_usage_per_partition(self, index: bool = True, deep: bool = False) -> Any:
        """Returns the memory usage of each partition in bytes.

        Follows :meth:`dask.dataframe.DataFrame.memory_usage_per_partition`.

        Parameters
        ----------
        index : bool
            Whether the index is included.
        deep : bool
            See :meth:`Series.memory_usage`.

        Returns
        -------
        Series
            Indexed by partition number.
        """
        return bytes_per_partition(self, index, deep)

    def sample(self, n: int | None = None, frac: float | None = None, replace: bool = False, random_state: Any = None) -> Self:
        """Returns a random sample: a fraction of each partition in the original order, or `n` rows of the whole.

        The same `random_state` selects different rows than in Dask.

        Follows :meth:`dask.dataframe.DataFrame.sample`.

        Parameters
        ----------
        n : int, optional
            The number of rows to sample. The rows are counted now. A float up to 1 is treated as `frac`, with a warning.
        frac : float, optional
            The fraction of rows to sample, from 0 to 1. An alternative to `n`.
        replace : bool
            Whether to sample with replacement. `frac` may then exceed 1, and the rows are in random order.
        random_state : int or numpy.random.RandomState, optional
            The random seed. The same seed selects the same rows.

        Returns
        -------
        Same type as the caller

        Raises
        ------
        ValueError
            Neither `n` nor `frac` is given, there are fewer than `n` rows, or `frac` is not between 0 and 1.
        """
        if n is not None:
            warn_of_unused("sample", {"frac": frac}, "n is given, too")
        if isinstance(n, float) and 0 <= n <= 1:
            advise(f"sample({n}) takes a fraction of the rows: write sample(frac={n})")
            n, frac = None, n
        if n is not None:
            if operator.index(n) < 0:
                raise ValueError(f"sample(): a negative number of rows, {n}, was requested: n must be 0 or greater")
            places = np.random.default_rng(seed_of(random_state)).choice(len(self), n, replace)  # type: ignore[arg-type]
            return self.iloc[places]  # type: ignore[attr-defined]
        if frac is None:
            raise ValueError("frac must not be None")
        if not isinstance(frac, Real):
            raise TypeError(f"sample(): frac is a fraction of the rows, from 0 to 1, not {frac!r}")
        if replace:
            return drawn(self, frac, True, seed_of(random_state))
        return self._like(_abi.dk_sample(self._frame, 0, frac, seed_of(random_state)))

    def random_split(self, frac: Sequence[float], random_state: Any = None, shuffle: bool = False) -> list[Self]:
        """Divides the rows of each partition into random parts.

        The same `random_state` selects different rows than in Dask.

        Follows :meth:`dask.dataframe.DataFrame.random_split`.

        Parameters
        ----------
        frac : list of float
            The fraction of rows in each part. The fractions must sum to 1.
        random_state : int or numpy.random.RandomState, optional
            The random seed. The same seed selects the same rows.
        shuffle : bool
            Whether to put the rows of each partition into a random order.

        Returns
        -------
        list of DataFrame or Series

        Raises
        ------
        ValueError
            The fractions do not sum to 1.
        """
        if not np.allclose(sum(frac), 1):
            raise ValueError("frac should sum to 1")
        ends, seed = [0.0, *np.cumsum(frac)[:-1].tolist(), 1.0], seed_of(random_state)
        parts = [self._like(_abi.dk_sample(self._frame, first, last, seed)) for first, last in itertools.pairwise(ends)]
        return [drawn(part, 1, False, seed) for part in parts] if shuffle else parts

    def tail(self, n: int = 5, npartitions: int = 1, compute: bool = True, **options: Any) -> Any:
        """Computes the last rows. Earlier partitions are not computed.

        Follows :meth:`dask.dataframe.DataFrame.tail`.

        Parameters
        ----------
        n : int
            The number of rows. A negative number returns all but the first ``-n`` rows.
        npartitions : int
            The number of trailing partitions to use, or -1 for all. Warns if they hold fewer than `n` rows and there are more
            partitions.
        compute : bool
            If False, returns a lazy result.
        **options
            `scheduler`, `get` and `num_workers` as in :func:`cdask.compute`.

        Returns
        -------
        pandas.DataFrame or pandas.Series

        Raises
        ------
        ValueError
            There are fewer partitions than `npartitions`.
        """
        n = operator.index(n)
        if not compute:
            warn_of_unused("tail", options, "compute=False computes nothing")
        if n < 0:
            found = self[-n:]  # type: ignore[index]
            return found.compute(**options) if compute else found
        if npartitions > self.npartitions:
            raise ValueError(f"only {self.npartitions} partitions, tail received {npartitions}")
        if not compute:
            rows: Any = self
            return with_all_rows(type(rows._example()).tail, rows.partitions[0 if npartitions == -1 else -npartitions:], n)
        npartitions = self.npartitions if npartitions == -1 else npartitions
        with Told():
            table = _compute.tail(self._frame, n, npartitions, **options)
            try:
                found = self._finish(_arrow.pandas(table))
            finally:
                _abi.dk_table_unref(table)
        if len(found) < n and npartitions < self.npartitions:
            advise(f"Insufficient elements for `tail`. {n} elements requested, only {len(found)} elements available. "
                   "Try passing larger `npartitions` to `tail`.")
        return found

    def clear_divisions(self) -> Any:
        """Returns the same data with unknown divisions.

        Follows :meth:`dask.dataframe.DataFrame.clear_divisions`.

        Returns
        -------
        Same type as the caller
        """
        rows: Any = self
        return rows.map_partitions(unchanged, meta=rows._example())


def draw(partition: Any, frac: float, replace: bool, seed: int, partition_info: dict[str, Any] | None = None) -> Any:
    random = np.random.default_rng([seed, partition_info["number"] if partition_info else 0])
    return partition.sample(frac=frac, replace=replace, random_state=random)


def drawn(rows: Any, frac: float, replace: bool, seed: int) -> Any:
    """A sample of each partition in random order, which pandas draws."""
    if frac < 0:
        raise ValueError(f"sample(): frac must be 0 or greater, not {frac}")
    return rows.map_partitions(draw, frac, replace, seed, meta=rows._example())


def seed_of(random_state: Any) -> int:
    """A number of 64 bits, by chance if none is given."""
    if isinstance(random_state, (int, np.integer)):
        return int(random_state) % 2**64
    draw: Any = random_state.integers if isinstance(random_state, np.random.Generator) else (random_state or np.random).randint
    return int(as_when_built("seed", lambda: draw(0, 2**63 - 1, dtype=np.int64)))


def is_fixed(freq: Any) -> bool:
    """Whether it is always the same length of time, such as hours and days, as opposed to months."""
    return isinstance(freq, str) and re.fullmatch(FIXED, freq) is not None or isinstance(freq, datetime.timedelta)


def text_of(freq: Any) -> bytes:
    return (f"{pd.Timedelta(freq).value}ns" if isinstance(freq, datetime.timedelta) else str(freq)).encode()


def calendar_divisions(divisions: Sequence[Any], freq: Any) -> list[Any]:
    """The days between the first and the last division on which `freq` falls, and these two. The last one is there twice if a
    partition of its own begins with it."""
    first, last = divisions[0], divisions[-1]
    try:
        offset = pd.tseries.frequencies.to_offset(freq)
    except ValueError:  # which says it twice
        raise ValueError(f"repartition: Invalid frequency: {freq}, write for example 6h, 1D, W or MS") from None
    inner = pd.date_range(first, last, freq=offset, normalize=True)
    return [first, *(one for one in inner if first < one <= last), last]
