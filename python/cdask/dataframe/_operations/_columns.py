"""Columns: their names, and which of them there are. Nothing here computes values."""
from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pandas as pd

from ... import _abi
from ..._binding._warnings import advise
from ..._conversion import _axes, _carried, _dtypes, _labels
from ..._conversion._sparse import is_sparse
from ..._support._pandas_versions import ARE_STRINGS_OBJECTS, STR, is_str
from .._calls._arguments import refuse
from .._calls._same_rows import columns_of, side_by_side
from .._expression._collections import Collection
from .._expression._index_levels import indexed_by, levels_of, with_labels
from .._functions._dispatch import on_partitions
from .._functions._mapped import divided
from .._support._earlier_calls import OF_SERIES_RENAME, also_as
from .._support._in_place import in_place
from .._types._arrow_backed import arrow_dtype, dtype_of_name
from ._categorical import with_computed_categories
from ._places import by_place


class Renamed:
    """Gives a label its new name: a function that can be pickled."""

    def __init__(self, mapper: Any) -> None:
        self.mapper, self.__name__ = mapper, "rename"

    def __call__(self, label: Any) -> Any:
        return self.mapper(label) if callable(self.mapper) else self.mapper.get(label, label)


class Affixed:
    """Puts text before and behind a name."""

    def __init__(self, prefix: str, suffix: str) -> None:
        self.prefix, self.suffix, self.__name__ = prefix, suffix, "affix"

    def __call__(self, name: Any) -> str:
        return f"{self.prefix}{name}{self.suffix}"


def renames_padding(rename: Renamed) -> bool:
    """Whether it changes the empty string in a label such as ("k", "")."""
    try:
        return bool(rename("") != "")
    except (LookupError, TypeError, ValueError):
        return False


def with_renamed_columns(rows: Any, mapper: Any) -> Any:
    """Each level of the columns is renamed by itself, unless a dict names the whole label."""
    rename, has_levels = Renamed(mapper), _axes.has_levels(rows)
    names = list(map(_labels.plain, rows._names()))
    if has_levels and not all(isinstance(name, tuple) for name in names) and renames_padding(rename):
        names = list(rows.columns)
    labels = [tuple(map(rename, name)) if has_levels and isinstance(name, tuple) and (callable(mapper) or name not in mapper)
              else rename(name) for name in names]
    made = _axes.flat_like(rows._renamed(labels), [rows])
    return made if has_levels and not _axes.has_levels(made) else _axes.with_names_of(made, rows)


def relabelled(rows: Any, mapper: Any) -> Any:
    """The same rows with other labels. Each level is renamed by itself."""
    mapper = mapper.compute() if isinstance(mapper, Collection) else mapper
    if len(levels := levels_of(rows)) > 1:
        return indexed_by(rows, [level.map(Renamed(mapper)) for level in levels])
    return with_labels(rows, lambda labels: labels.map(Renamed(mapper)))


def without_labels(rows: Any, labels: Any, must_be_there: bool) -> Any:
    """The rows that have other labels.   Errors: KeyError."""
    labels = labels.compute() if isinstance(labels, Collection) else labels
    known, *others = levels_of(rows)
    labels = list(labels) if pd.api.types.is_list_like(labels) and not (others and isinstance(labels, tuple)) else [labels]
    if others and any(isinstance(label, tuple) for label in labels):
        if {len(_labels.parts_of(label)) for label in labels} != {1 + len(others)}:
            raise NotImplementedError("drop(): on a MultiIndex, pass values of the first level, or tuples of all levels")
        known = rows.index.to_series()
    is_named = known.isin(labels)
    if must_be_there:
        missing = set(labels) - set(known[is_named].unique())
        if missing:
            raise KeyError(f"{list(missing)} not found in axis")
    return rows[~is_named]


def names_arrow_type(dtypes: Any) -> bool:
    listed = dtypes if pd.api.types.is_list_like(dtypes) else [dtypes]
    return any(one is pd.ArrowDtype or isinstance(dtype_of_name(one), pd.ArrowDtype) for one in listed)


def names_intervals(dtypes: Any) -> bool:
    listed = dtypes if pd.api.types.is_list_like(dtypes) else [dtypes]
    return any(one is pd.IntervalDtype or one is pd.Interval or pd.IntervalDtype.is_dtype(one) for one in listed)


def with_own_strings(dtypes: Any) -> Any:
    """Programs for Dask ask for "string[pyarrow]", the dtype that it gives to all strings."""
    listed = list(dtypes) if pd.api.types.is_list_like(dtypes) else [dtypes]
    wants_strings = any(isinstance(one, pd.StringDtype) or isinstance(one, str) and one == "string[pyarrow]" for one in listed)
    return [*listed, object if ARE_STRINGS_OBJECTS else STR] if wants_strings else dtypes


class Choice:
    """What `iloc` gives: it chooses columns and rows by their places."""

    __slots__ = ("_rows",)

    def __init__(self, rows: Columns | Labels) -> None:
        self._rows = rows

    def __getitem__(self, key: Any) -> Any:
        key = key(self._rows) if callable(key) else key
        if not isinstance(key, tuple):
            return by_place(self._rows, key)
        if len(key) > 2:
            raise ValueError("Too many indexers")
        if not isinstance(key[0], slice) or key[0] != slice(None):
            return by_place(Choice(self._rows)[:, key[1]] if len(key) == 2 else self._rows, key[0])
        rows: Any = self._rows
        names = pd.Series(rows._names(), dtype=object).iloc[key[1]]
        return rows[names.tolist()] if isinstance(names, pd.Series) else rows[names].rename(_labels.plain(names))


class Columns(Collection):
    """The methods of DataFrame about its columns."""

    __slots__ = ()

    def _renamed(self, names: Any) -> Any:
        """The same columns with other labels. A pandas.Index also gives its names and its dtype."""
        made = side_by_side(columns_of(self), list(names)) if self._names() else self
        return _axes.with_columns_like(made, names) if isinstance(names, pd.Index) else made

    @property
    def iloc(self) -> Choice:
        """Selects columns or rows by position. Columns: ``df.iloc[:, 0]``, ``df.iloc[:, [2, 0]]``, ``df.iloc[:, 1:]``. Rows:
        ``df.iloc[:10]``, ``df.iloc[-10:]``, ``df.iloc[[5, 2]]``. Selecting rows other than the first or last ones requires
        numbering all rows.

        Follows :attr:`dask.dataframe.DataFrame.iloc`."""
        return Choice(self)

    @in_place
    def rename(self, mapper: Any = None, axis: Any = 0, columns: Any = None, index: Any = None) -> Any:
        """Renames columns or index values.

        Follows :meth:`pandas.DataFrame.rename`.

        Parameters
        ----------
        mapper : dict or callable, optional
            Maps old names to new ones, along `axis`.
        axis : {0, 1, "index", "columns"}
            0 renames index values, and 1 renames columns.
        columns : dict or callable, optional
            Maps old column names to new ones.
        index : dict or callable, optional
            Maps old names or index values to new ones.

        Returns
        -------
        DataFrame
        """
        if mapper is not None:
            index, columns = (index, mapper) if axis in (1, "columns") else (mapper, columns)
        if index is None and columns is None:
            raise TypeError("must pass an index to rename")
        if columns is not None and not callable(columns):
            known = set(self._names())
            columns = {_labels.meant(old, known): new for old, new in columns.items()}
        made = self if columns is None else with_renamed_columns(self, columns)
        return made if index is None else relabelled(made, index)

    @in_place
    def drop(self, labels: Any = None, axis: Any = 0, columns: Any = None, errors: str = "raise", index: Any = None) -> Any:
        """Removes columns, or rows by their index values.

        Follows :meth:`pandas.DataFrame.drop`.

        Parameters
        ----------
        labels : label or list of labels, optional
            The index values or column names to remove, depending on `axis`.
        axis : {0, 1, "index", "columns"}
        columns : str or list of str, optional
            Names of columns to remove.
        errors : {"raise", "ignore"}
            Whether to raise an error if a column or row does not exist.
        index : label or list of labels, optional
            Index values of rows to remove. Unless errors are ignored, they are looked up now.

        Returns
        -------
        DataFrame

        Raises
        ------
        KeyError
            There is no such column, or no such row.
        """
        if labels is not None:
            index, columns = (index, labels) if axis in (1, "columns") else (labels, columns)
        if index is None and columns is None:
            raise ValueError("Need to specify at least one of 'labels', 'index' or 'columns'")
        made: Any = self
        if columns is not None:
            known = set(map(_labels.plain, self._names()))
            wanted = {_labels.meant(name, known) for name in _labels.listed(columns, self)}
            wanted = {one for name in wanted for one in ([name] if name in known else _labels.below(name, known) or [name])}
            missing = [name for name in wanted if name not in known]
            if missing and errors == "raise":
                raise KeyError(f"{missing} not found in axis")
            made = made[[name for name in self._names() if _labels.plain(name) not in wanted]]
        if index is None:
            return made
        return without_labels(made, index, errors == "raise")

    def select_dtypes(self, include: Any = None, exclude: Any = None) -> Any:
        """Selects columns by dtype.

        Follows :meth:`pandas.DataFrame.select_dtypes`.

        Parameters
        ----------
        include : dtype or list of dtypes, optional
            The dtypes to keep. "number" means all numeric dtypes.
        exclude : dtype or list of dtypes, optional
            Types to leave out.

        Returns
        -------
        DataFrame
        """
        rows: Any = self
        include, exclude = (list(one) if pd.api.types.is_iterator(one) else one for one in (include, exclude))
        names = rows._names()
        if (names_intervals(include) or names_intervals(exclude)) and any(map(_carried.is_any, rows._types())):
            advise("select_dtypes: in files, intervals have the dtype object, so an interval dtype matches none. "
                   "Select or drop them by name")
        for one in (*_labels.listed(include), *_labels.listed(exclude)):
            if one is pd.SparseDtype or is_sparse(one) or str(one).startswith("date64"):
                advise(f"select_dtypes: lazy columns are dense, and their dates are date32, so {one} matches none. "
                       "Select or drop them by name")
        example = rows._example().set_axis(range(len(names)), axis=1)
        wants_arrow = names_arrow_type(include) or names_arrow_type(exclude)
        for i, dtype in enumerate(map(arrow_dtype, rows._kinds())):  # which `dtypes` does not show
            if dtype is not None and (wants_arrow or _dtypes.is_arrow_date(dtype)):
                example.isetitem(i, pd.array([None] * len(example), dtype))
        return rows[[names[i] for i in example.select_dtypes(with_own_strings(include), with_own_strings(exclude))]]

    def filter(self, items: Any = None, like: str | None = None, regex: str | None = None, axis: Any = None) -> Any:
        """Selects columns by name, substring or regular expression.

        Follows :meth:`pandas.DataFrame.filter`.

        Parameters
        ----------
        items : list of str, optional
            The column names to keep. Names that do not exist are ignored.
        like : str, optional
            Keeps the columns whose name contains this string.
        regex : str, optional
            Keeps the columns whose name contains a match of this regular expression.
        axis : {None, 1, "columns"}

        Returns
        -------
        DataFrame
        """
        refuse("filter", {"axis": axis}, axis=(None, 1, "columns"))
        rows: Any = self
        return rows[list(pd.DataFrame(columns=rows.columns).filter(items, like, regex, axis=1).columns)]

    def add_prefix(self, prefix: str, axis: Any = None) -> Any:
        """Adds a prefix to the column names.

        Follows :meth:`pandas.DataFrame.add_prefix`.

        Parameters
        ----------
        prefix : str
        axis : {None, 0, 1, "index", "columns"}
            0 adds the prefix to the index values instead.

        Returns
        -------
        DataFrame
        """
        return self.rename(Affixed(prefix, ""), 1 if axis is None else axis)

    def add_suffix(self, suffix: str, axis: Any = None) -> Any:
        """Adds a suffix to the column names.

        Follows :meth:`pandas.DataFrame.add_suffix`.

        Parameters
        ----------
        suffix : str
        axis : {None, 0, 1, "index", "columns"}
            0 adds the suffix to the index values instead.

        Returns
        -------
        DataFrame
        """
        return self.rename(Affixed("", suffix), 1 if axis is None else axis)

    def pop(self, item: str) -> Any:
        """Removes a column from this object, and returns it.

        Follows :meth:`pandas.DataFrame.pop`.

        Parameters
        ----------
        item : str

        Returns
        -------
        Series
        """
        rows: Any = self
        column = rows[item]
        self._handle = self.drop(columns=item)._handle
        return column

    def insert(self, loc: int, column: str, value: Any, allow_duplicates: bool = False) -> None:
        """Inserts a column at a given position, in place.

        Follows :meth:`pandas.DataFrame.insert`.

        Parameters
        ----------
        loc : int
            The position of the new column, starting at 0.
        column : str
        value : Series or scalar
        allow_duplicates : bool
            Whether to allow a name that another column already has.

        Returns
        -------
        None

        Raises
        ------
        ValueError
            A column with that name already exists.
        """
        names = self._names()
        if column in names and allow_duplicates:
            made: Any = self.copy()  # type: ignore[attr-defined]
            made.insert(loc, next(name for name in map(str, range(len(names) + 1)) if name not in names), value)
            labels = list(self.columns)  # type: ignore[attr-defined]
            made.columns = [*labels[:loc], column, *labels[loc:]]
            self._handle = made._handle
            return
        if column in names:
            raise ValueError(f"cannot insert {column}, already exists")
        if not 0 <= loc <= len(names):
            raise IndexError(f"position {loc} is out of bounds for {len(names)} columns")
        rows: Any = self
        made = rows._assigned({column: value})
        self._handle = made[[*names[:loc], column, *names[loc:]]]._handle

    def get(self, key: Any, default: Any = None) -> Any:
        """Returns a column, or `default` if it does not exist.

        Follows :meth:`pandas.DataFrame.get`.

        Parameters
        ----------
        key : str or list of str
        default
            The value to return if a column does not exist.

        Returns
        -------
        Series or DataFrame, or `default`
        """
        rows: Any = self
        return rows[key] if set(_labels.listed(key, self)) <= set(self._names()) else default

    def categorize(self, columns: Any = None, index: Any = None, split_every: Any = None) -> Any:
        """Converts string columns to categoricals. Their categories are computed now, so that `dtypes` has them.

        Follows :meth:`dask.dataframe.DataFrame.categorize`.

        Parameters
        ----------
        columns : str or list of str, optional
            The columns to convert. Default: all string and categorical columns.
        index : bool, optional
            Whether to convert the index too. A categorical index has unknown divisions, and `loc` cannot look up its values.
        split_every
            Ignored.

        Returns
        -------
        DataFrame
        """
        if columns is None:
            columns = [name for name, of in zip(self._names(), self._types()) if is_str(of) or of == "category"]
        rows: Any = self
        columns = _labels.listed(columns)
        made = rows._assigned(dict(zip(columns, with_computed_categories([rows[name].astype("category") for name in columns]))))
        has_categories = index and len(levels_of(made)) == 1
        return made.set_index(made.index.to_series().astype("category"), sort=False) if has_categories else made

    def squeeze(self, axis: Any = None) -> Any:
        """Converts a dataframe with a single column to a Series.

        Follows :meth:`pandas.DataFrame.squeeze`.

        Parameters
        ----------
        axis : {None, 1, "columns"}

        Returns
        -------
        DataFrame or Series
        """
        if axis in (0, "index"):
            raise NotImplementedError(f"{type(self)} does not support squeeze along axis 0: compute() first")
        if axis not in (None, 1, "columns"):
            raise ValueError(f"No axis {axis} for object type {type(self)}")
        rows: Any = self
        return rows[self._names()[0]] if len(self._names()) == 1 else self

    def info(self, buf: Any = None, verbose: bool = False, memory_usage: bool = False) -> None:
        """Prints a summary of the columns. `verbose` and `memory_usage` trigger a computation.

        Follows :meth:`dask.dataframe.DataFrame.info`.

        Parameters
        ----------
        buf : file, optional
            The file to write to. Default: sys.stdout.
        verbose : bool
            Whether to list every column with its number of non-missing values.
        memory_usage : bool
            Whether to report the memory usage.

        Returns
        -------
        None
        """
        rows: Any = self
        names, types = self._names(), self._types()
        lines = [f"<class 'cdask.dataframe.{type(self).__name__}'>"]
        if names and verbose:
            counts = rows.count().compute()
            names = [str(name) for name in names]
            width = max(7, *(len(name) + 1 for name in names))
            lines += [f"Index: {len(rows)} entries", f"Data columns (total {len(names)} columns):",
                      f" #   {'Column':<{width}} Non-Null Count  Dtype", f"---  {'------':<{width}} --------------  -----"]
            lines += [f"{i:^3}  {name:<{width}} {count} non-null      {of}"
                      for i, (name, count, of) in enumerate(zip(names, counts, types))]
        else:
            lines.append(f"Columns: {len(names)} entries" + (f", {names[0]} to {names[-1]}" if names else ""))
        if names:
            kinds = pd.Series([str(of) for of in types]).value_counts()
            lines.append("dtypes: " + ", ".join(f"{of}({count})" for of, count in sorted(kinds.items())))
        if memory_usage:
            lines.append(f"memory usage: {rows.memory_usage(deep=True).compute().sum() / 1024:.1f} KB")
        if buf is None:
            print("\n".join(lines))
        else:
            buf.write("\n".join(lines))

    def infer_objects(self, copy: Any = None) -> Any:
        """Gives columns of Python objects a native dtype, if all their values have one.

        Follows :meth:`pandas.DataFrame.infer_objects`.

        Parameters
        ----------
        copy
            Ignored.

        Returns
        -------
        DataFrame
        """
        rows: Any = self
        names = [name for name, of in zip(self._names(), self._types()) if _carried.is_any(of)]
        return rows._assigned({name: on_partitions("infer_objects", rows[name]) for name in names}) if names else rows.copy()


class Labels(Collection):
    """The same of Series, whose names are its own and those of its rows."""

    __slots__ = ()

    @property
    def iloc(self) -> Choice:
        """Selects rows by position, like ``df.iloc``. A single position gives a Scalar.

        Follows :attr:`pandas.Series.iloc`."""
        return Choice(self)

    @also_as(OF_SERIES_RENAME)
    @in_place
    def rename(self, index: Any = None, sorted_index: bool = False) -> Any:
        """Changes the name of the series, or its index values.

        Follows :meth:`dask.dataframe.Series.rename`.

        Parameters
        ----------
        index : str, None, dict, Series or callable
            The new name, or a mapping from old index values to new ones. A lazy Series is computed now.
        sorted_index : bool
            Declares that the mapping preserves the order of the index, so that the divisions stay known.

        Returns
        -------
        Series

        Raises
        ------
        ValueError
            `sorted_index` is true, but the new divisions are not ascending.
        """
        if callable(index) or hasattr(index, "items"):
            index = index.compute() if isinstance(index, Collection) else index
            made = relabelled(self, index)
            if not sorted_index or not self.known_divisions:
                return made
            divisions = pd.Series(list(map(Renamed(index), self.divisions)))
            if not divisions.is_monotonic_increasing:
                raise ValueError("sorted_index=True, but the function gives non-monotonic divisions: "
                                 f"{', '.join(map(str, divisions))}")
            return divided(made, divisions)
        return self._like(_abi.dk_rename(self._frame, _labels.encoded(index)))

    def add_prefix(self, prefix: str) -> Any:
        """Adds a prefix to the index values.

        Follows :meth:`pandas.Series.add_prefix`.

        Parameters
        ----------
        prefix : str

        Returns
        -------
        Series
        """
        return relabelled(self, Affixed(prefix, ""))

    def add_suffix(self, suffix: str) -> Any:
        """Adds a suffix to the index values.

        Follows :meth:`pandas.Series.add_suffix`.

        Parameters
        ----------
        suffix : str

        Returns
        -------
        Series
        """
        return relabelled(self, Affixed("", suffix))


class Common(Collection):
    """What any of them has."""

    __slots__ = ()

    def copy(self, deep: bool = False) -> Any:
        """Returns a copy. Assigning columns to the copy does not change the original, and vice versa.

        Follows :meth:`dask.dataframe.DataFrame.copy`.

        Parameters
        ----------
        deep
            Ignored: the data is immutable.

        Returns
        -------
        Same type as the caller
        """
        made = type(self).__new__(type(self))
        made._handle = self._handle
        return made

    def pipe(self, func: Callable | tuple[Callable, str], *args: Any, **kwargs: Any) -> Any:
        """Calls a function with this object.

        Follows :meth:`pandas.DataFrame.pipe`.

        Parameters
        ----------
        func : callable or (callable, str)
            The function. With a tuple ``(function, name)``, this object is passed as the keyword argument `name`.
        *args, **kwargs
            Further arguments.

        Returns
        -------
        What `func` returns.
        """
        if isinstance(func, tuple):
            return func[0](*args, **{**kwargs, func[1]: self})
        return func(self, *args, **kwargs)
