"""Makes dataframes from other libraries' data."""
import numpy as np
import pandas as pd
import pyarrow as pa

from ... import _abi, _context
from ..._conversion import _arrow, _axes, _carried, _logical, _nested
from ..._conversion._date32 import with_day_counts
from ..._binding._lifetime import Lazy
from ..._support._pandas_versions import is_str
from ..._conversion._type_info import is_categorical
from ..._conversion._uuids import with_uuids
from .._expression._kinds import FrameBase, SeriesBase, new_frame, new_series
from .._types._carried_labels import type_of_labels, with_type_of_labels
from .._types._categories import with_categories
from .._types._nullable import plain, types_of, with_types

KEPT_AS_OBJECTS = ("integer", "integer-na", "floating", "mixed-integer-float", "datetime", "datetime64", "timedelta", "timedelta64")


def from_arrow(data, npartitions=1, index=None):
    """Creates a lazy dataframe from the data of any Arrow-compatible library.

    Parameters
    ----------
    data : object with __arrow_c_stream__
        For example a pyarrow.Table or RecordBatchReader, or a result of polars or DuckDB. Buffers are shared without copying if
        cdask uses the same type.
    npartitions : int
        Number of partitions, which have nearly equal numbers of rows.
    index : str, optional
        The column that becomes the index. Default: the rows are numbered.

    Returns
    -------
    DataFrame

    Raises
    ------
    TypeError
        A column has an unsupported type. The message names it.
    KeyError
        There is no column `index`.
    """
    if not hasattr(data, "__arrow_c_stream__"):
        raise TypeError(f"from_arrow: {type(data).__name__} has no __arrow_c_stream__()")
    # The stream of a lazy object lacks an index that counts the rows, and `index` may name it.
    table = data.to_arrow() if isinstance(data, (FrameBase, SeriesBase)) and index is not None else with_uuids(pa.table(data))
    types = {field.name: _arrow.DATES for field in table.schema if pa.types.is_date(field.type) and field.name != index}
    for i, field in enumerate(table.schema):
        if field.type == pa.date32() and field.name != index and table.column_names.count(field.name) == 1:
            days = _arrow.joined(table.column(i))
            types[field.name] = _logical.WIDE_DATES if _logical.has_far_times(days) else _arrow.DATES
            table = table.set_column(i, field.name, days.view(pa.int32()))
        elif is_foreign(field.type) and field.name != index:
            column = table.column(i).to_pandas(integer_object_nulls=True)
            types[field.name] = _carried.type_of(column) or _carried.OBJECTS
            table = table.set_column(i, field.name, pa.array(_carried.encoded(column, types[field.name]), pa.large_string()))
    batch = pa.RecordBatch.from_arrays([_arrow.joined(column) for column in table.columns], names=table.column_names)
    rows = cut(_arrow.import_batch(batch, index), npartitions, new_frame)
    return with_types(rows, {name: of for name, of in types.items() if not _logical.is_wide(rows[name].dtype)})


def is_foreign(of: pa.DataType) -> bool:
    """Whether the library has to carry what Arrow has in such a column."""
    if pa.types.is_nested(of):
        return _nested.has_extension(of) or _nested.name_of_arrow(of) is None
    return pa.types.is_decimal(of) and not _logical.is_arrow_decimal(of)


def cut(table, npartitions, made):
    """Makes a lazy object of a table, whose reference it takes."""
    try:
        return made(_abi.dk_from_table(_context.current(), table, npartitions))
    finally:
        _abi.dk_table_unref(table)


def from_pandas(data, npartitions=None, sort=True, chunksize=None):
    """Creates a lazy dataframe or series by splitting a pandas object into partitions.

    Follows :func:`dask.dataframe.from_pandas`.

    Parameters
    ----------
    data : pandas.DataFrame or Series
        The data, which is copied. Column names must be strings or integers. Columns of lists, periods and other objects are
        supported too: pandas runs the operations on them, partition by partition.
    npartitions : int, optional
        Number of partitions. Default: 1.
    sort : bool
        Whether to sort by the index if it is not sorted. Rows with equal index values keep their order. An index whose values
        cannot be compared stays as it is.
    chunksize : int, optional
        The number of rows per partition, as an alternative to `npartitions`. The last partition gets the remainder. If the index
        is not sorted and unique, the rows are instead spread evenly over the same number of partitions.

    Returns
    -------
    DataFrame or Series

    Raises
    ------
    TypeError
        `data` is not a pandas object, or a column has an unsupported type. The message names the column.
    ValueError
        Both `npartitions` and `chunksize` are given, or one is invalid.
    """
    if not isinstance(data, (pd.DataFrame, pd.Series)):
        raise TypeError("Input must be a pandas DataFrame or Series")
    for name, number, other in (("npartitions", npartitions, "chunksize"), ("chunksize", chunksize, "npartitions")):
        if not isinstance(number, (int, np.integer, type(None))):
            raise TypeError(f"Please provide {name} as an int, or possibly as None if you specify {other}.")
    if npartitions is not None and chunksize is not None:
        raise ValueError("Exactly one of npartitions and chunksize must be specified.")
    if chunksize is not None:
        if chunksize < 1:
            raise ValueError(f"chunksize must be at least 1, not {chunksize}")
        npartitions = max(1, -(-len(data) // chunksize))
    data = with_wider_floats(with_dense_columns(in_index_order(data) if sort else data.copy()))
    types, labels = types_of(data) | object_types(data), type_of_labels(data.index)
    table = _arrow.table(with_day_counts(plain(data, types), types))
    wrap = new_series if isinstance(data, pd.Series) else new_frame
    made = with_types(cut(table, 1 if npartitions is None else npartitions, wrap), types)
    made = with_known_missing(with_categories_as_in(made, data), data)
    made = made if labels is None else with_type_of_labels(made, labels)
    made = made if chunksize is None else in_full_chunks(made, data.index, chunksize)
    made = _axes.with_columns_like(made, data.columns) if data.ndim == 2 else made
    if isinstance(data.index, (pd.DatetimeIndex, pd.TimedeltaIndex)) and data.index.freq is not None:
        made = _axes.with_property(made, _axes.FREQUENCY, data.index.freq)
    return made


def in_full_chunks(rows, index, chunksize):
    """The library cuts a table into partitions of equal size. Dask fills all but the last."""
    if len(index) <= chunksize or not len(index) % chunksize or not rows.known_divisions or not index.is_unique:
        return rows
    return rows.repartition(divisions=[*index[::chunksize], index[-1]])


def in_index_order(data):
    """A copy that is sorted by the index, unless its values have no order among each other."""
    try:
        return data.copy() if data.index.is_monotonic_increasing else data.sort_index(kind="stable")
    except TypeError:
        return data.copy()


def columns_with(data, test):
    """The names and columns whose dtypes pass the test. A series has the name None."""
    if data.ndim == 1:
        return [(None, data)] if test(data.dtype) else []
    return [(data.columns[i], data.iloc[:, i]) for i, of in enumerate(data.dtypes) if test(of)]


def with_dense_columns(data):
    """The library has no sparse columns."""
    if not columns_with(data, lambda of: isinstance(of, pd.SparseDtype)):
        return data
    if data.ndim == 1:
        return data.sparse.to_dense()
    for i, of in enumerate(data.dtypes):
        if isinstance(of, pd.SparseDtype):
            data.isetitem(i, data.iloc[:, i].array.to_dense())
    return data


def with_wider_floats(data):
    """The library has no float16."""
    names = [name for name, _ in columns_with(data, lambda of: of == np.float16)]
    return data.astype("float32" if data.ndim == 1 else dict.fromkeys(names, "float32")) if names else data


def object_types(data):
    """The object columns of numbers and times, which stay objects. Bools beside missing values are native, since they are
    computed to objects anyway."""
    def stays(column):
        inferred = pd.api.types.infer_dtype(column)
        return inferred in KEPT_AS_OBJECTS and column.notna().any() or inferred == "boolean" and not column.hasnans
    if data.ndim == 2 and not data.columns.is_unique:
        return {}
    return {name: _carried.OBJECTS for name, column in columns_with(data, pd.api.types.is_object_dtype) if stays(column)}


def with_categories_as_in(rows, data):
    if data.ndim == 1:
        return with_categories(rows, data.dtype) if isinstance(data.dtype, pd.CategoricalDtype) else rows
    if not any(map(is_categorical, rows._kinds())):
        return rows
    return rows._assigned({name: with_categories(rows[name], of) for name, of in zip(rows._names(), data.dtypes)
                           if isinstance(of, pd.CategoricalDtype) and data.columns.is_unique})


def with_known_missing(rows, data):
    """Lazy `rows` of `data`. Columns without any value become literals, which take the type of other columns in concat()."""
    if data.ndim == 2 and not data.columns.is_unique or len(data) and not data.iloc[:1].isna().to_numpy().any():
        return rows
    frame = rows if data.ndim == 2 else rows.to_frame("0")
    columns = [data] if data.ndim == 1 else [column for _, column in data.items()]
    for name, column, of in zip(frame._names(), columns, frame._types()):
        if (of == np.float64 and len(column) or column.dtype == object and is_str(of)) and column.isna().all():
            frame = frame._assigned({name: np.nan if of == np.float64 else None})
    return frame if data.ndim == 2 else frame["0"].rename(rows.name)


def from_dict(data, npartitions=1, orient="columns", dtype=None, columns=None):
    """Creates a lazy dataframe from a dict of columns or rows.

    Follows :func:`dask.dataframe.from_dict`.

    Parameters
    ----------
    data : dict
    npartitions : int
        Number of partitions.
    orient : {"columns", "index", "tight"}
        "index": the keys are the index values.
    dtype : dtype, optional
        The type of the values.
    columns : list of str, optional
        The names of the columns, with ``orient="index"``.

    Returns
    -------
    DataFrame

    Raises
    ------
    NotImplementedError
        The dict contains lazy objects.
    """
    if any(isinstance(one, Lazy) for one in (data.values() if hasattr(data, "values") else ())):
        raise NotImplementedError("from_dict does not accept Dask collections as inputs: combine lazy columns with "
                                  "df.assign(name=series)")
    return from_pandas(pd.DataFrame.from_dict(data, orient, dtype, columns), npartitions)


def map_partitions(func, *args, meta=None, **kwargs):
    """Applies a function to each partition of one or more dataframes or series.

    Follows :func:`dask.dataframe.map_partitions`.

    Parameters
    ----------
    func : callable
    *args
        Its arguments, the first of which is a lazy dataframe or column.
    meta : DataFrame, Series, or scalar, optional
        An example of what `func` returns.
    **kwargs
        See :meth:`DataFrame.map_partitions`.

    Returns
    -------
    DataFrame or Series
    """
    if not args or not hasattr(args[0], "map_partitions"):
        raise TypeError("map_partitions(): the first argument after the function has to be a lazy dataframe or column")
    return args[0].map_partitions(func, *args[1:], meta=meta, **kwargs)


def repartition(df, divisions=None, force=False):
    """Repartitions a dataframe or series along the given divisions.

    Follows :func:`dask.dataframe.repartition`.

    Parameters
    ----------
    df : DataFrame or Series
        A cdask or pandas object.
    divisions : list
        Ascending index values, one more than the number of partitions.
    force : bool
        Whether `divisions` may extend beyond the current first and last division. This is always allowed for a pandas object.

    Returns
    -------
    DataFrame or Series
    """
    if isinstance(df, Lazy):
        return df.repartition(divisions=divisions, force=force)
    return from_pandas(df, npartitions=1).repartition(divisions=divisions, force=True)
