"""shuffle(): rows with equal keys come together."""
from __future__ import annotations

from typing import Any

from ... import _abi
from ..._binding._ignored import warn_of_unused
from .._expression._collections import Collection
from .._expression._index_levels import levels_of
from ._group_keys import keys_of
from ._object_keys import as_key

KEY = "\x7fkey"


def shuffle(self: Any, on: Any = None, ignore_index: bool = False, npartitions: int | None = None,
            shuffle_method: str | None = None, on_index: bool = False, force: bool = False, **options: Any) -> Any:
    """Moves rows between partitions, so that rows with the same key are in the same partition.

    Follows :meth:`dask.dataframe.DataFrame.shuffle`. Within each partition, the rows are sorted by key.

    Parameters
    ----------
    on : str, list of str, Series or DataFrame
        The key.
    ignore_index : bool
        Whether to replace the index with row numbers.
    npartitions : int, optional
        The number of output partitions. Default: unchanged.
    shuffle_method : str, optional
        Ignored.
    on_index : bool
        Whether the key is the index.
    force : bool
        Ignored.
    **options
        Ignored: options of Dask's shuffle, such as `max_branch`.

    Returns
    -------
    DataFrame

    Raises
    ------
    TypeError
        Neither or both of `on` and `on_index` are given.
    """
    warn_of_unused("shuffle", options)
    if on is not None and on_index:
        raise TypeError("Cannot shuffle on both columns and the index: leave out one of on and on_index")
    if on is None and not on_index:
        raise TypeError("Must shuffle on either columns or the index: on='column', on=['a', 'b'] or on_index=True")
    if ignore_index:
        return shuffle(self, on, npartitions=npartitions, on_index=on_index).reset_index(drop=True)
    if npartitions is not None and npartitions > self.npartitions:
        if not isinstance(on, Collection):
            return self.repartition(npartitions=npartitions).shuffle(on, on_index=on_index)
        if self.ndim == 2 and not hasattr(on, "columns"):  # the key goes with its rows
            return self._assigned({KEY: on}).shuffle(KEY, npartitions=npartitions).drop(columns=KEY)
    if hasattr(on, "columns"):
        on = [on[name] for name in on.columns]
    try:
        keys = levels_of(self) if on_index else keys_of(self, on, None)
    except KeyError as problem:
        raise KeyError(f"Cannot shuffle on {on!r}: {problem.args[0]}") from None
    keys = list(map(as_key, keys))
    frames = (_abi.dk_frame * len(keys))(*(key._frame for key in keys))
    key = _abi.dk_call(b"row_key_with_missing", frames, len(frames))
    made = self._like(_abi.dk_gather_groups(self._frame, key, True))
    return made if npartitions is None or npartitions >= made.npartitions else made.repartition(npartitions=npartitions)
