"""MultiIndex: the index of rows that have several levels."""
from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pandas as pd

from .. import _abi
from .._conversion import _labels
from .._conversion._pandas_schema import restoring
from ._calls._same_rows import side_by_side
from ._expression._collections import Collection
from ._expression._index_levels import level_position, levels_of
from ._expression._kinds import constructs, new_collection
from ._operations._concat import index_objects
from ._operations._foreign import Foreign
from ._operations._operators import Operators
from ._operations._reduced import reduced

if TYPE_CHECKING:
    from ._index import Index


@constructs("multi-index")
class MultiIndex(Collection, Foreign, Operators):
    """The lazy labels of rows that have several levels. It is computed to a pandas.MultiIndex."""

    __slots__ = ()

    def _finish(self, value: pd.DataFrame) -> pd.MultiIndex:
        restore = restoring(self._frame, for_user=True)
        return restore.labels(value.index) if restore and restore.levels else value.index

    @property
    def nlevels(self) -> int:
        """The number of levels."""
        return _abi.dk_frame_index_nlevels(self._frame)

    @property
    def names(self) -> list[str | None]:
        """The names of the levels."""
        return [level.name for level in levels_of(self)]

    @property
    def size(self) -> Any:
        """The number of rows, as a Scalar."""
        return levels_of(self)[0].size

    def to_series(self, *, name: Any = None) -> Any:
        """The index as a Series of tuples, indexed by itself.

        Follows :meth:`pandas.Index.to_series`.

        Parameters
        ----------
        name : str, optional
            The name of the column.

        Returns
        -------
        Series
        """
        return index_objects(self).rename(name)

    def min(self) -> Any:
        """The least tuple.

        Follows :meth:`pandas.Index.min`.

        Returns
        -------
        Scalar
        """
        return self._first(ascending=True)

    def max(self) -> Any:
        """The greatest tuple.

        Follows :meth:`pandas.Index.max`.

        Returns
        -------
        Scalar
        """
        return self._first(ascending=False)

    def _first(self, ascending: bool) -> Any:
        row = levels_of(self)[0].sort_index(ascending=ascending).head(1, npartitions=-1, compute=False)
        return reduced(index_objects(row), "first")

    def get_level_values(self, level: int | str) -> Index:
        """One level.

        Follows :meth:`pandas.MultiIndex.get_level_values`.

        Parameters
        ----------
        level : int or str
            Its number, or its name.

        Returns
        -------
        Index

        Raises
        ------
        KeyError
            There is no such level.
        """
        return new_collection("index", _abi.dk_index_level(self._frame, level_position(self, level)))

    def to_frame(self, index: bool = True, name: Any = None) -> Any:
        """Converts the levels to the columns of a dataframe.

        Follows :meth:`pandas.MultiIndex.to_frame`.

        Parameters
        ----------
        index : bool
            Whether the result keeps this index. If False, its rows are numbered from 0.
        name : list of str, optional
            The names of the columns. Default: those of the levels, or the position of a level that has none.

        Returns
        -------
        DataFrame
        """
        names = [i if one is None else one for i, one in enumerate(self.names)] if name is None else _labels.listed(name)
        made = side_by_side([*levels_of(self)], names)
        return made if index else made.reset_index(drop=True)
