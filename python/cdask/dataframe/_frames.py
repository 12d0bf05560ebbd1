"""DataFrame and Series."""
import functools
import operator
import weakref

import numpy as np
import pandas as pd
import pyarrow as pa

from .. import _abi, _compute
from .._binding._lifetime import column_strings
from .._computing import _replay
from .._conversion import _arrow, _axes, _carried, _dtypes, _labels, _logical, _words
from .._conversion._extensions import is_extension
from .._conversion._pandas_schema import arrow_of, restoring, with_none_columns
from .._support import _absent, _shown
from .._binding._ignored import warn_of_unused
from .._support._pandas_versions import IS_PANDAS_2, is_str
from .._binding._warnings import Told, advise
from ..delayed import Delayed
from ._calls._arguments import label_list, of_all_rows, operand, refuse_lazy
from ._calls._from_memory import from_dict
from ._calls._hive_keys import tell_of_strings
from ._calls._same_rows import is_beside, side_by_side
from ._expression._kinds import FrameBase, SeriesBase, constructs
from ._families import FrameFamilies, SeriesFamilies
from ._formats._orc import OrcWriting
from ._formats._parquet_writing import ParquetWriting
from ._formats._tables._methods import TableWriting
from ._formats._writing import Writing
from ._functions._dispatch import on_partitions
from ._functions._mapped import Overlapping
from ._functions._meta import example, example_index, example_of_schema, without_words
from ._functions._numbered import is_for_rows, is_mask, keeping_arrays, paired_if_index, placed
from ._operations._memory_usage import bytes_per_column
from ._operations._partition_calls import PartitionCalls
from ._functions._rowwise import matched, rowwise
from ._operations import _outputs
from ._operations._aggregate import Aggregating
from ._operations._aligned import Aligning
from ._operations._arrow_stream import stream_of
from ._operations._axes import Axes, FrameAxes, SeriesAxes
from ._operations._by_pandas import copied
from ._operations._categorical import Categories
from ._operations._casts import Casting
from ._operations._columns import Columns, Common, Labels
from ._operations._dask_collections import is_dask_array, own_rows
from ._operations._datetimes import Datetimes, on_first_day
from ._operations._distinct import Distinct, DistinctRows, DistinctValues
from ._operations._divisions import compute_current_divisions, enforce_runtime_divisions
from ._operations._foreign import Foreign
from ._operations._from_array import column_of
from ._operations._group_keys import grouped, keys_of
from ._operations._joins import Joining
from ._operations._levels import xs
from ._operations._lists import Accessor, Parts, exploded, objects_like
from ._operations._logical_columns import WideDatetimes
from ._operations._nested_columns import Lists, Structs
from ._operations._operators import Operators
from ._operations._partitions import Partitioned
from ._operations._pivot import unstack
from ._operations._places import chosen
from ._operations._plot import Plots, method_of
from ._operations._properties import FrameProperties, Properties, SeriesProperties
from ._operations._ranking import FrameRanking, SeriesRanking
from ._operations._reshaping import Reshaping
from ._operations._shuffling import shuffle
from ._operations._sorting import Labelling, Sorting
from ._operations._texts import Texts
from ._operations._time_index import Timed
from ._operations._time_keys import bins_of, is_time_grouper
from ._operations._transformed import Transformed
from ._scalars import Scalar
from ._statistics import FrameStatistics, SeriesStatistics
from ._support._mixed import DelayedTable
from ._types._arrow_backed import with_marks_of
from ._windows._time_series import TimeSeries

# The attributes that users have set, by the id() of the dataframe, with a weak reference to it. Pickles and copies leave them out.
ATTRIBUTES = {}


def only_column(frame, name):
    """The column of a dataframe that has one, such as str.extract() gives.   Errors: ValueError."""
    if len(frame._names()) != 1:
        raise ValueError(f"Cannot set a DataFrame with {len(frame._names())} columns to the single column {name}")
    return frame[frame._names()[0]]


def columns_for(labels, frame):
    """The columns of `frame` that replace those with these labels below an outer level.   Errors: ValueError."""
    if len(labels) != len(frame._names()):
        raise ValueError("Columns must be same length as key")
    if labels.equals(frame.columns):
        return [frame[name] for name in frame._names()]
    return [frame[label] if label in frame else np.nan for label in labels]


def called_with(rows, function, what):
    """function(rows). Delayed objects can be called, too, which gives another one.   Errors: TypeError."""
    if isinstance(function, Delayed):
        refuse_lazy(function, what)
    return function(rows)


def filtered(rows, mask):
    """The rows for which `mask` is true. If it has other rows, they are matched by label."""
    try:
        return rows._like(_abi.dk_filter(rows._frame, mask._frame))
    except TypeError:
        if not _carried.is_any(mask.dtype):
            raise
        return filtered(rows, mask.astype("boolean"))
    except ValueError:
        if mask.dtype not in ("bool", "boolean"):
            raise
        mask = paired_if_index(rows, mask)
        mask = mask if mask.dtype == "bool" else mask.fillna(False).astype("bool")
    mask = mask if is_beside(rows, mask) else matched(rows, mask, is_mask=True)
    return rows._like(_abi.dk_filter(rows._frame, mask._frame))


class Rows(Partitioned, Sorting, TimeSeries, Distinct, Aggregating, Common, Axes, Timed, Properties, Aligning, Overlapping,
           Writing, _outputs.Arrays, Casting, PartitionCalls, Foreign, Operators):
    """The methods that DataFrame and Series share."""

    shuffle = shuffle
    compute_current_divisions = compute_current_divisions
    enforce_runtime_divisions = enforce_runtime_divisions

    __slots__ = ()
    __pandas_priority__ = 5000  # more than a pandas.DataFrame has, which therefore leaves operators to us

    def __len__(self):
        return int(Scalar(_abi.dk_size(self._frame)).compute())

    @property
    def _meta(self):
        """A pandas object without rows that has the names and dtypes, as in Dask."""
        return without_words(example_of_schema(self), keeps_real=True)

    @property
    def _meta_nonempty(self):
        """The same with two made-up rows."""
        return example_of_schema(self)

    @property
    def _received(self):
        return with_none_columns(restoring(self._frame, for_user=True), self._frame)

    def _finish(self, value):
        restore = restoring(self._frame, for_user=True)
        value = restore(value) if restore else value
        tell_of_strings(self, value.index)
        return _axes.with_index_properties(value, self._frame)

    def _of_values(self, made):
        """What a function made of these values, as an object: other labels are an Index."""
        return made

    def head(self, n=5, npartitions=1, compute=True, **options):
        """Computes the first rows, and reads only the data needed for them.

        Follows :meth:`dask.dataframe.DataFrame.head`.

        Parameters
        ----------
        n : int
            The number of rows. A negative number returns all but the last ``-n`` rows.
        npartitions : int
            The number of leading partitions to use, or -1 for all. Warns if they hold fewer than `n` rows and there are more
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
            warn_of_unused("head", options, "compute=False computes nothing")
        if n < 0:
            return self[:n].compute(**options) if compute else self[:n]
        if npartitions > self.npartitions:
            raise ValueError(f"only {self.npartitions} partitions, head received {npartitions}")
        npartitions = self.npartitions if npartitions == -1 else npartitions
        if not compute:
            return self._like(_abi.dk_limit(self._frame, min(n, 2**63 - 1), npartitions))
        found = self._head(n, npartitions, **options)
        if len(found) < n and npartitions < self.npartitions:
            advise(f"Insufficient elements for `head`. {n} elements requested, only {len(found)} elements available. "
                   "Try passing larger `npartitions` to `head`.")
        return found

    def _head(self, n, npartitions, **options):
        """The computed head(), without a warning if it has fewer rows."""
        with Told():
            table = _compute.head(self._frame, n, npartitions, **options)
            try:
                return Rows._finish(self, _arrow.pandas(table))
            finally:
                _abi.dk_table_unref(table)

    def groupby(self, by=None, sort=True, dropna=True, group_keys=True, observed=None, *, level=None, as_index=True):
        """Groups the rows by one or several keys.

        Follows :meth:`pandas.DataFrame.groupby`.

        Parameters
        ----------
        by : str, Series, callable, dict, pandas.Grouper, or list of these
            The keys: column or index names, series with the same rows, or functions or dicts that map the index values. A Grouper
            with a `freq` groups by time, like `resample`.
        sort : bool
            Whether to sort the result by key. Categoricals sort in category order. False keeps the groups in order of first
            appearance.
        dropna : bool
            Whether to drop rows whose key is missing.
        group_keys : bool
            Whether apply() adds the group keys to the index of its result.
        observed : bool, optional
            If False, unused categories also get a group. With several keys, every combination gets one. As in pandas, the
            default is True with pandas 3 and False with pandas 2.
        level : int, str, or list of these, optional
            Levels of the index, instead of `by`. If `by` is a function or a dict, it maps this level.
        as_index : bool
            Whether the keys become the index of the result. If False, they become its first columns.

        Returns
        -------
        GroupBy

        Raises
        ------
        KeyError
            There is no such column.
        """
        only = by[0] if isinstance(by, list) and len(by) == 1 else by
        if is_time_grouper(only):
            return bins_of(self, only, as_index, bool(group_keys))
        keys, observed = keys_of(self, by, level), False if observed is None and IS_PANDAS_2 else observed
        return grouped(self, keys, {"as_index": as_index, "dropna": dropna, "group_keys": bool(group_keys), "observed": observed,
                                    "sort": sort, "has_list": isinstance(by, list)})

    def __repr__(self):
        return _shown.text_of(self) if self.known_divisions else super().__repr__()

    def _repr_html_(self):
        return _shown.frame_page_of(self)

    @property
    def plot(self):
        """Computes the values and plots them. See :class:`Plots`."""
        return Plots(self)

    hist = method_of("hist", 0)
    xs = xs

    def to_arrow(self, **options):
        """Computes the result as an Arrow table.

        Parameters
        ----------
        **options
            `scheduler`, `get` and `num_workers` as in :func:`cdask.compute`.

        Returns
        -------
        pyarrow.Table
            The columns, followed by the index if there is one.
        """
        with Told():
            table = _compute.table(self._frame, **options)
            try:
                return arrow_of(self, pa.Table.from_batches([_words.readable(_arrow.batch_of(table))]))
            finally:
                _abi.dk_table_unref(table)

    def __arrow_c_stream__(self, requested_schema=None):
        """Streams the rows to any Arrow library: what :meth:`to_arrow` gives, without an index that only counts the rows.

        Partitions are computed as the reader asks for them. Any other index is the last column. After a filter,
        ``reset_index(drop=True)`` leaves it out. A Series is a table of one column."""
        return stream_of(self, requested_schema)


@constructs("series")
class Series(SeriesFamilies, Labels, SeriesAxes, SeriesRanking, Transformed, SeriesProperties, SeriesStatistics, DistinctValues,
             SeriesBase, Rows):
    """A lazy column. Its operators, comparisons and reductions work like pandas'."""

    # Which texts it was cut of, and how, if it has lists of their parts; set if pandas has an array in its place.
    __slots__ = ("_cut", "_is_array")
    _partition_type, _accessors = pd.Series, {"cat", "dt", "str"}  # what partitions are computed to; attributes with methods

    @SeriesBase.name.setter
    def name(self, name):
        self._handle = self.rename(name)._handle

    dtypes = SeriesBase.dtype
    astype, __invert__ = keeping_arrays(Casting.astype), keeping_arrays(Operators.__invert__)
    _kept, copy = keeping_arrays(Rows._kept), keeping_arrays(Rows.copy)
    __and__, __or__, __xor__ = map(keeping_arrays, (Operators.__and__, Operators.__or__, Operators.__xor__))

    @property
    def cat(self):
        """The accessor for categorical values. See :class:`Categories`."""
        return Categories(self)

    @property
    def dt(self):
        """The accessor for timestamp fields and rounding. See :class:`Datetimes`."""
        if isinstance(self.dtype, pd.PeriodDtype):
            return Accessor(self, "dt")
        if _carried.is_any(self.dtype) and (values := on_partitions("infer_objects", self)).dtype.kind in "mM":
            return values.dt
        if _logical.is_wide(self.dtype):
            return WideDatetimes(self)
        if _carried.is_times(self.dtype):
            return Datetimes(rowwise(on_first_day, self))
        if self.dtype == "category" and (values := self.cat._values()).dtype.kind in "mM":
            return values.dt
        return Datetimes(with_marks_of(self.astype("datetime64[ns]"), self) if _dtypes.is_dates(self.dtype) else self)

    @property
    def str(self):
        """The accessor for string methods. It also works on lists."""
        if _carried.is_objects(self.dtype):
            return Parts(self) if hasattr(self, "_cut") else Accessor(self, "str")
        return Accessor(self, "str") if _logical.is_bytes(self.dtype) else Texts(self)

    @property
    def list(self):
        """The accessor for list values. See :class:`Lists`."""
        return Lists(self)

    @property
    def struct(self):
        """The accessor for struct fields. See :class:`Structs`."""
        return Structs(self)

    def _example(self):
        index = example_index(self._frame)
        if is_extension(self.dtype):  # nobody can make up its values
            first = pd.array([], self.dtype) if _replay.defers_reading() else self._head(1, self.npartitions).array
            return pd.Series(first.take([len(first) - 1] * 2, allow_fill=True), index, name=self.name)
        if _carried.is_objects(self.dtype):
            return objects_like(self, index)
        return example(self.dtype, index).rename(self.name)

    def explode(self, ignore_index=False):
        """Expands each list to one row per element. Values that are not lists stay unchanged.

        Follows :meth:`pandas.Series.explode`.

        Parameters
        ----------
        ignore_index : bool
            Whether to renumber the rows from 0.

        Returns
        -------
        Series
        """
        return exploded(self).reset_index(drop=True) if ignore_index else exploded(self)

    def __dir__(self):
        known = {"str": is_str(self.dtype) or str(self.dtype) == "string" or _carried.is_objects(self.dtype),
                 "dt": self.dtype.kind in "mM" or isinstance(self.dtype, pd.PeriodDtype) or _dtypes.is_dates(self.dtype)
                 or _carried.is_times(self.dtype) or _logical.is_wide(self.dtype),
                 "cat": self.dtype == "category", "list": hasattr(self, "list"), "struct": hasattr(self, "struct")}
        return [name for name in super().__dir__() if known.get(name, True)]

    def __getattr__(self, name):
        if name in Series.__slots__:  # each operation asks for these, and a helpful message takes long
            raise AttributeError(name)
        if name in ("list", "struct"):  # a property that has refused the type
            return getattr(Series, name).fget(self)
        if name in ("str", "dt", "cat"):  # a property that has refused the type
            wanted = {"str": "string", "dt": "datetimelike", "cat": "category"}[name]
            raise AttributeError(f"Can only use .{name} accessor with {wanted} values, not {self.dtype}")
        if name in self._accessors:
            return object.__getattribute__(self, name)  # which says why it refuses the values
        raise _absent.missing(self, name, _absent.FRAMES, pd.Series)

    def memory_usage(self, index=True, deep=False):
        """Returns the memory usage in bytes.

        Follows :meth:`pandas.Series.memory_usage`.

        Parameters
        ----------
        index : bool
            Whether the index is included.
        deep : bool
            Whether Python objects count with their own size, not as pointers. Other strings count as their bytes plus 8.

        Returns
        -------
        Scalar
        """
        return self.memory_usage_per_partition(index, deep).sum()

    def to_frame(self, name=None):
        """Converts the series to a dataframe with one column.

        Parameters
        ----------
        name : str, optional
            The name of the column; default: that of the series.

        Returns
        -------
        DataFrame
        """
        name = self.name if name is None else name
        return side_by_side([self], [0 if name is None else name])

    def __getitem__(self, key):
        if isinstance(key, _outputs.Array):
            key = key.beside(self.index.to_series())
        if is_dask_array(key) and key.dtype == bool:
            return self.loc[key]
        if isinstance(key, Series):
            return filtered(self, key)
        if callable(key):
            return self[called_with(self, key, "[...]")]
        if isinstance(key, (list, np.ndarray)) and is_mask(key):
            return self[placed(self, key)]
        if np.ndim(key) == 0 and not isinstance(key, slice) and not (isinstance(key, str) and self.index.dtype.kind in "mM"):
            return self.at[key]
        return chosen(self, key)

    def __iter__(self):
        """Iterates over the values, which are computed."""
        return iter(self.compute())

    def unstack(self, level=-1, fill_value=None, sort=True):
        """Pivots one index level into columns. The values of that level are computed now.

        Integers become floats only in the columns that have a missing value.

        Follows :meth:`pandas.Series.unstack`.

        Parameters
        ----------
        level : int or str
            The level, by its number or name.
        fill_value : scalar, optional
            The value for combinations that have no row.
        sort : True

        Returns
        -------
        DataFrame

        Raises
        ------
        ValueError
            The index has a single level.
        """
        return unstack(self, level, fill_value, sort)

    def __contains__(self, value):
        raise NotImplementedError("Using 'in' to test for membership is not supported: to look for a value, use "
                                  "(series == value).sum() > 0, or compute()")

    def between(self, left, right, inclusive="both"):
        """Tests whether each value lies between `left` and `right`. Missing values give False.

        Follows :meth:`pandas.Series.between`.

        Parameters
        ----------
        left, right : Series, Scalar, or scalar
        inclusive : {"both", "neither", "left", "right"}
            Which bounds are included.

        Returns
        -------
        Series of bools
        """
        if inclusive not in ("both", "neither", "left", "right"):
            raise ValueError("Inclusive has to be either 'both', 'neither', 'left' or 'right'")
        above = self >= left if inclusive in ("both", "left") else self > left
        below = self <= right if inclusive in ("both", "right") else self < right
        return above & below


@constructs("frame")
class DataFrame(FrameFamilies, Joining, Columns, FrameAxes, Reshaping, FrameProperties, Labelling, FrameStatistics, DistinctRows,
                FrameRanking, ParquetWriting, OrcWriting, TableWriting, _outputs.Records, FrameBase, Rows):
    """A lazy table. Select columns with ``[]`` or as attributes. Operators and reductions work as in pandas."""

    __slots__ = ()
    _partition_type, _accessors = pd.DataFrame, set()

    def _like(self, frame):
        return DataFrame(frame)

    boxplot = method_of("boxplot", 0)

    def __narwhals_lazyframe__(self):
        from .._support._upcalls import narwhals_frame
        return narwhals_frame(self)

    @staticmethod
    def from_dict(data, *, npartitions=1, orient="columns", dtype=None, columns=None):
        """Creates a lazy dataframe from a dict. See :func:`from_dict`.

        Parameters
        ----------
        data, npartitions, orient, dtype, columns
            See :func:`from_dict`.

        Returns
        -------
        DataFrame
        """
        return from_dict(data, npartitions, orient, dtype, columns)

    @property
    def columns(self):
        """The column names, as a pandas.Index. Assign a list to rename the columns."""
        return _axes.columns_of(self._frame, self._names())

    @columns.setter
    def columns(self, names):
        names, count = names if isinstance(names, pd.Index) else list(names), len(self._names())
        if len(names) != count:
            raise ValueError(f"Length mismatch: Expected axis has {count} elements, new values have {len(names)} elements")
        self._handle = self._renamed(names)._handle

    @property
    def dtypes(self):
        """The types of the columns, a pandas.Series indexed by their names."""
        return pd.Series(self._types(), index=self.columns, dtype=object)

    def memory_usage(self, index=True, deep=False):
        """Returns the memory usage of each column in bytes, summed over all partitions.

        Follows :meth:`pandas.DataFrame.memory_usage`.

        Parameters
        ----------
        index : bool
            Whether the index is included, as "Index".
        deep : bool
            Whether Python objects count with their own size, not as pointers. Other strings count as their bytes plus 8.

        Returns
        -------
        Row
            It computes to a pandas.Series.
        """
        return bytes_per_column(self, index, deep).sum()

    def _example(self):
        index, types, known = example_index(self._frame), self._types(), {}
        for dtype in types:  # of those that many columns have, values are made once
            if id(dtype) not in known and not _carried.is_objects(dtype):
                known[id(dtype)] = example(dtype).array
        columns = [known[id(dtype)] if id(dtype) in known else self[name]._example().set_axis(index)
                   for name, dtype in zip(self._names(), types)]
        return pd.DataFrame(dict(enumerate(columns)), index).set_axis(self.columns, axis=1)

    def __getattr__(self, name):
        if name in (own := ATTRIBUTES.get(id(self), (None, ()))[1]):
            return own[name]
        # merge(indicator=True) makes a column "_merge". Notebooks ask for other such names, for which no function may run.
        if not name.startswith("__") and not hasattr(type(self), name) and (
                not name.startswith("_") or name in _replay.snapshot(self)):
            try:  # cheaper than to look through the names of thousands of columns
                return self[name]
            except KeyError as problem:
                if ", but '" in str(problem) and not hasattr(pd.DataFrame, name):  # a column has that name, with blanks or capital letters
                    raise AttributeError(problem.args[0], name=name, obj=self) from None
        if name in self._accessors:
            return object.__getattribute__(self, name)  # which says why it refuses the columns
        raise _absent.missing(self, name, _absent.FRAMES, pd.DataFrame)

    def __dir__(self):
        return sorted({*super().__dir__(), *(name for name in self._names() if isinstance(name, str) and name.isidentifier())})

    def __getitem__(self, key):
        if type(key) is str or _labels.is_label(key):
            try:
                return Series(_abi.dk_col(self._frame, _labels.encoded(key) or _labels.text_of(key).encode()))
            except KeyError:
                if same := _labels.called(key, self._names()):
                    return self[same] if len(same) > 1 else self[same[0]].rename(key)
                parts = _labels.below(key, self._names())
                if not parts:
                    raise
            found = self[list(parts)]._renamed([name[0] if len(name) == 1 else name for name in parts.values()])
            return _axes.with_names(found, self.columns.names[-found.columns.nlevels:])
        if isinstance(key, _outputs.Array):
            key = key.beside(self.index.to_series())
        if is_dask_array(key) and key.dtype == bool:
            return self.loc[key]
        if isinstance(key, Series):
            return filtered(self, key)
        if isinstance(key, DataFrame):
            return self.where(key)
        if callable(key):
            return self[called_with(self, key, "[...]")]
        if isinstance(key, pd.Series) and key.dtype == "bool":
            return self[operand(key)]
        if isinstance(key, (np.ndarray, pd.Series)):
            key = list(key)
        if isinstance(key, slice):
            return chosen(self, key)
        if isinstance(key, (list, pd.Index)) and not self._is_list_of_bools(key):
            return self._selected(key)
        if isinstance(key, list) and is_mask(key):
            return self[placed(self, key)]
        raise NotImplementedError(f"df[...] takes a name, a list of names or a series of bools, not {key!r}")

    def _is_list_of_bools(self, key):
        """Whether the bools in `key` say which rows are meant. They may be names, too, if each is there once."""
        if not len(key) or not all(isinstance(one, (bool, np.bool_)) for one in key):
            return False
        names = [name for name in map(_labels.plain, self._names()) if isinstance(name, bool)]
        return len(set(key)) < len(key) or not set(key) <= set(names)

    def _selected(self, labels):
        """The columns with these labels; all of those that share one."""
        try:
            made = self._like(_abi.dk_select(self._frame, label_list(labels)))
        except KeyError:
            names = self._names()
            found = [one for label in labels for one in _labels.called(label, names) or _labels.below(label, names) or [label]]
            if found == list(labels):
                raise
            return self._selected(found)
        if not len(labels) and self.columns.dtype == "int64":
            return _axes.with_property(made, _axes.DTYPE, self.columns.dtype)
        if len(set(labels)) == len(labels) and not any(issubclass(kind, _labels.Again) for kind in set(map(type, labels))):
            return made
        return _axes.with_axis_of(side_by_side([self[label] for label in labels], labels), self)

    def __setitem__(self, name, value):
        """Changes this object into a dataframe with the new column, or with the value where a condition holds. Other objects
        that were built from it stay as they are."""
        if isinstance(name, (Series, DataFrame)):
            self._handle = self.mask(name, value)._handle
            return
        if isinstance(name, (list, pd.Index, pd.Series, np.ndarray)):
            values = [value[one] for one in value._names()] if isinstance(value, DataFrame) else [value] * len(name)
            if len(values) != len(name):
                raise ValueError("Columns must be same length as key")
            self._handle = self._assigned(dict(zip(name, values)), True)._handle
            return
        if not _labels.is_label(name):
            raise NotImplementedError("df[...] = value takes column names or a condition: use df = df.mask(condition, value) to "
                                      "change rows, or assign() to set several columns")
        self._handle = self._assigned({name: value}, True)._handle

    def _ipython_key_completions_(self):
        return [name for name in self._names() if isinstance(name, str)]

    def __setattr__(self, name, value):
        try:
            super().__setattr__(name, value)
        except AttributeError:
            if hasattr(type(self), name):
                raise
            if _labels.has(self._names(), name):
                self[name] = value
                return
            if isinstance(value, Rows) or pd.api.types.is_list_like(value):
                advise(f"df.{name} = ... sets an attribute and creates no column: write df[{name!r}] = ... for that")
            ATTRIBUTES.setdefault(id(self), (weakref.ref(self, functools.partial(ATTRIBUTES.pop, id(self))), {}))[1][name] = value

    def __delitem__(self, name):
        self._handle = self.drop(columns=name)._handle

    def __iter__(self):
        return map(_labels.plain, self._names())

    def __contains__(self, name):
        return _labels.has(list(iter(self)), name) or _axes.has_tuples(self) and _labels.is_label(name) and name in self.columns

    def assign(self, **columns):
        """Adds columns, or replaces columns of the same name.

        Follows :meth:`pandas.DataFrame.assign`.

        Parameters
        ----------
        **columns : Series, scalar, or callable
            The new columns, by name. Each is a series, a scalar, an array or list with one value per row, or a function that
            takes the dataframe and returns one of these. A series with different rows is aligned on the index.

        Returns
        -------
        DataFrame
        """
        made = self
        for name, value in columns.items():  # functions are called outside of the recorded call, and so only once
            made = made._assigned({name: value(made) if callable(value) and not isinstance(value, Delayed) else value}, True)
        return made

    @functools.partial(_replay.recorded, ignores_types=True)
    def _assigned(self, columns, are_labels=False):
        """assign() for names of any kind. If they `are_labels` of the user's, one of an outer level means all columns below it,
        and a tuple adds no level."""
        made = self
        for name, value in columns.items():
            if isinstance(value, _outputs.Array):
                value = value.beside(made.index.to_series())
            if is_dask_array(value):
                value = column_of(made, value)
            if type(value) is DelayedTable:  # a Series or a Scalar in Dask, as df.sum().sum() is
                value = 1.0 if _replay.defers_operand(value) else value.compute()  # its value decides the type of the column
            value = own_rows(called_with(made, value, f"column {name!r}") if callable(value) else value)
            if isinstance(value, DataFrame):
                if are_labels and (names := _axes.names_below(made, name)) and made[name].ndim == 2:
                    made = made._assigned(dict(zip(names, columns_for(made[name].columns, value))))
                    continue
                value = only_column(value, name)
            value = paired_if_index(made, value)
            if isinstance(value, pd.Series):
                value = matched(made, copied(value))
            value = placed(made, value, name) if is_for_rows(value) else of_all_rows(value)
            before = made
            try:
                made = made._like(_abi.dk_assign(made._frame, _labels.text_of(name).encode(), value._frame))
            except ValueError:  # it has other rows
                if not isinstance(value, Series):
                    raise
                value = matched(self, value)
                made = made._like(_abi.dk_assign(made._frame, _labels.text_of(name).encode(), value._frame))
            frame = made._frame
            if _abi.dk_frame_ncolumns(frame) == _abi.dk_frame_ncolumns(before._frame):
                may_be_flat = are_labels and (type(name) is tuple or _abi.dk_frame_axis_property(frame, _axes.DTYPE))
                if may_be_flat and _axes.is_new_flat_label(before, name):
                    made = before._assigned({"\x7fnew": value})._renamed([*before._names(), name])
                    made = _axes.flat_like(_axes.with_names_of(made, before), [before])
            elif not _labels.are_simple(column_strings(frame)):
                if names := _labels.called(name, before._names()) or are_labels and _axes.names_below(before, name):
                    made = before._assigned(dict.fromkeys(names, value))
                elif are_labels:
                    made = _axes.flat_like(made, [before])
        return made

    def items(self):
        """Iterates over the columns.

        Returns
        -------
        iterator of (str, Series)
        """
        return ((_labels.plain(name), self[name].rename(_labels.plain(name))) for name in self._names())
