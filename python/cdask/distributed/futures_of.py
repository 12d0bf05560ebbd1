"""Finds the futures inside lists, dicts and persisted collections.   Source: distributed.client.futures_of."""
from .._on_dask._dask_protocol import is_dask_collection
from .._binding._kept_futures import kept_futures
from .._binding._lifetime import Lazy
from .futures import Future


def futures_of(o, client=None):
    """Finds the futures inside an object.

    Follows :func:`dask.distributed.futures_of`.

    Parameters
    ----------
    o : object
        A future, a persisted collection of cdask's or Dask's, or lists, tuples, sets and dicts of these.
    client : Client, optional
        Ignored; accepted for compatibility with Dask.

    Returns
    -------
    list of Future
        The futures, without duplicates.
    """
    found = {}
    _find_futures(o, found)
    return list(found.values())


def _find_futures(thing, found):
    if isinstance(thing, Future):
        found[id(thing)] = thing
    elif isinstance(thing, Lazy):
        for future in kept_futures(thing):
            found[id(future)] = future
    elif isinstance(thing, dict):
        _find_futures(list(thing.values()), found)
    elif isinstance(thing, (list, tuple, set, frozenset)):
        for one in thing:
            if type(one) is Future:
                found[id(one)] = one
            else:
                _find_futures(one, found)
    elif is_dask_collection(thing):
        _find_futures(_futures_in_dask(thing), found)


def _futures_in_dask(collection):
    from .._for_dask._from_dask import futures_in
    from .._on_dask._to_dask import FutureRef
    refs = futures_in(collection)
    return [ref.future if isinstance(ref, FutureRef) else ref.client.cdask_future(ref) for ref in refs
            if isinstance(ref, FutureRef) or hasattr(type(getattr(ref, "client", None)), "cdask_client")]
