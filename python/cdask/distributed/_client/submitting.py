"""What a client submits: function calls, graphs and collections.   Source: distributed.client.Client."""
import array
import contextlib
import ctypes
import functools
import itertools
from collections.abc import Callable, Iterable
from typing import Any

from ... import _abi, _tasks, config, local
from ..._binding._annotations import SubmitOptions
from ..._binding._errors import call
from ..._binding._ignored import warn_of_unused
from ..._binding._lifetime import Lazy
from ..._binding._waiting import sent, waited
from ..._calls import Batch, Call, Keywords, current_batch
from ..._compute import Options, job_of_caller, journaled, run_on
from ..._computing import _collections
from ..._computing._traversal import PLAIN
from ..._conversion import _values
from ..._guesses import _plans, _replay
from ..._serializing import _pickling
from ..._support._collector import collector_paused
from ..._support._result_type import Result
from ..._support._tracebacks import with_short_tracebacks
from ...delayed import collect, delayed, eager
from .. import actors as _actors
from ..futures import Future
from ..futures_of import futures_of
from .executor import ClientExecutor
from .gathering import Retained
from .function_names import name_for
from .handles import FutureHandles
from .map_graph import MapGraph, call_of, calls_of
from .restarts import Restart, pass_journals
from .tokens import call_tokens, random_token

# Calls in the first message of a map. The workers begin with them while the client packs the next, twice as many each time.
FIRST_BATCH = 500


def _to_call(func, args, kwargs):
    """In Dask the result of a delayed function is a Delayed, which the program computes afterwards."""
    plain = eager(func, args, kwargs)
    return func if plain is not func and config.get("submit_keeps_delayed", False) else plain


class Submitting:
    """The methods of a client that submit tasks."""

    def submit(self, func: Callable[..., Result], *args, key=None, workers=None, resources=None, retries=None, priority=0,
               fifo_timeout="100 ms", allow_other_workers=False, actor=False, actors=False, pure=True,
               **kwargs) -> Future[Result]:
        """Calls a function on the cluster.

        Follows :meth:`dask.distributed.Client.submit`.

        Parameters
        ----------
        func : callable
            The function to call. A delayed function is unwrapped first, unless ``submit_keeps_delayed`` is set.
        *args
            Arguments of `func`. Futures and lazy collections are replaced by their results, even inside lists, tuples, sets and
            dicts.
        key : str, optional
            The task's key. Tasks with the same key are the same task. Default: the function's name and a hash, which
            covers the function and its arguments if `pure` is set and is random otherwise.
        workers : str or list of str, optional
            Addresses, names or hosts of the workers that may run the task.
        resources : dict, optional
            The worker resources that the task needs, as {name: amount}.
        retries : int, optional
            How many times the task is run again if it fails.
        priority : number
            Tasks with a larger priority run earlier.
        fifo_timeout : str
            Ignored; accepted for compatibility with Dask.
        allow_other_workers : bool
            Whether `workers` is only a preference.
        actor : bool
        actors : bool
            Whether `func` is a class whose instance stays on its worker. The result is then an :class:`Actor`.
        pure : bool
            Whether `func` is deterministic, so that identical calls can share one task.
        **kwargs
            Keyword arguments of `func`.

        Returns
        -------
        Future

        Raises
        ------
        TypeError
            `func` is not callable.

        Notes
        -----
        Unlike in Dask, a dataframe as an argument arrives computed: capture it in the function to keep it lazy. The
        task waits for an argument that is another client's future. A future that is hidden in an object, such as an
        array, works inside the task. A cancelled key can be submitted again at once.
        """
        if not callable(func):
            raise TypeError("First input to submit must be a callable function")
        func = _to_call(func, args, kwargs)
        if allow_other_workers and workers is None:
            raise ValueError("Only use allow_other_workers= if using workers=")
        if actor or actors:
            return _actors.submit(self, func, args, kwargs,
                                  SubmitOptions(key, workers, resources, retries, priority, allow_other_workers))
        resumed = self._resumed(is_named=key is not None)
        with Batch(shares=False) as batch:
            if key is None:
                key = f"{_tasks.name_of(func)}-{call_tokens(batch, func, kwargs)(args) if pure else random_token()}"
            _check_task_key(key)
            options = SubmitOptions(key, workers, resources, retries, priority, allow_other_workers)
            return self._submit(func, args, kwargs, options, resumed)

    def _resumed(self, is_named):
        """In a resumable job, the Submission of the next calls. Otherwise None."""
        if (job := job_of_caller()) is None:
            return None
        from ..._resume.calls._futures import Submission
        return Submission(job, self, is_named)

    def _submit(self, func, args, kwargs, options, resumed=None):
        if not isinstance(options.key, str):
            return self._map(func, [tuple(args)], kwargs, [options.key], options, {}, resumed)[0]
        remote = []
        args, kwargs = collect(tuple(args), remote, _is_remote), kwargs and collect(kwargs, remote, _is_remote)
        futures = remote and [self._own(future) for future in self._begun_of(remote)]
        task = call_of(func, args, kwargs, futures) if futures else Call(func, args, kwargs)
        if resumed:
            [(key, task, futures)] = resumed.resumed([(options.key, task, futures)])
            options = options if key == options.key else options.renamed(key)
        with Retained(futures) if futures else contextlib.nullcontext() as handles:
            out = self._send_task(task, name_for(func, options.key), handles, options)
        made = Future._of(self, out, options.key)
        if futures:
            pass_journals(futures, [made])
        if resumed:
            resumed.add_futures([made])
        return made

    def _send_task(self, task: Any, name: bytes, handles: FutureHandles | None, options: SubmitOptions) -> Any:
        """Returns its dk_future *. `handles` are those of the futures among its arguments."""
        count = len(handles or ())
        values = value = _values.object_value(task)
        if count:
            results = [_abi.dk_value_task(_abi.dk_task_id(i)) for i in range(count)]
            values = (_abi.dk_value * (count + 1))(value, *results)
        out = _abi.future_p()
        try:
            sent(_abi.dk_client_submit, self._open(), name, values, count + 1, handles, count, options.filled, out)
        finally:
            _abi.dk_value_unref(value)
        return out

    def _own(self, future):
        """This client's future of what another client's future stands for. When this returns, the scheduler knows that
        both clients want the result."""
        if future._captured and (batch := current_batch.get()):  # its task may outlive it
            batch.captured.update(future._captured)
        if future.client is self:
            return future
        if future.client.address != self.address:
            raise ValueError("Inputs contain futures that were created by another client.")
        future._wait()
        own = Future._like(future, self)
        own._wait()
        return own

    def map(self, func: Callable[..., Result], *iterables, key=None, workers=None, retries=None, resources=None, priority=0,
            allow_other_workers=False, fifo_timeout="100 ms", actor=False, actors=False, pure=True, batch_size=None,
            **kwargs) -> list[Future[Result]]:
        """Calls a function on the cluster, once for each element of iterables.

        Follows :meth:`dask.distributed.Client.map`.

        Parameters
        ----------
        func : callable
        *iterables
            The arguments, as in the built-in ``map``. The shortest iterable determines the number of calls.
        key : str or iterable, optional
            A prefix for the keys of all tasks, or a list with the key of each. Another iterable is a prefix if it is a tuple, or
            does not have a distinct key for each task.
        workers : str or list of str, optional
        retries : int, optional
        resources : dict, optional
        priority : number
        allow_other_workers : bool
        fifo_timeout : str
        actor : bool
        actors : bool
        pure : bool
            See :meth:`submit`.
        batch_size : int, optional
            Ignored; accepted for compatibility with Dask.
        **kwargs
            Keyword arguments of every call.

        Returns
        -------
        list of Future

        Raises
        ------
        TypeError
            `func` is not callable, or an argument cannot be pickled. A long map is submitted in batches, so calls before that
            argument may have run.
        """
        if not callable(func):
            raise TypeError("First input to map must be a callable function")
        if allow_other_workers and workers is None:
            raise ValueError("Only use allow_other_workers= if using workers=")
        calls, pure = list(zip(*iterables)), pure and not (actor or actors)
        func = _to_call(func, calls[0] if calls else (), kwargs)
        kwargs, begun = Keywords(kwargs), {}
        with Batch() as batch:
            keys = _keys_of_map(key, func, calls, call_tokens(batch, func, kwargs) if pure and calls else None)
            resumed = self._resumed(is_named=key is not None and not isinstance(key, str))
            options = SubmitOptions(None, workers, resources, retries, priority, allow_other_workers)
            if actor or actors:
                return [_actors.submit(self, func, args, dict(kwargs), options.renamed(key)) for key, args in zip(keys, calls)]
            if options.by_key:
                return [self._submit(func, args, dict(kwargs), options.renamed(key), resumed) for key, args in zip(keys, calls)]
            futures, size = [], FIRST_BATCH
            while (at := len(futures)) < len(calls):
                try:
                    futures += self._map(func, calls[at:at + size], kwargs, keys[at:at + size], options, begun, resumed)
                except BaseException as problem:
                    futures.clear()  # the traceback would keep their tasks running
                    _name_call(problem, calls[at:at + size], at)
                    raise
                size *= 2
            return futures

    def _map(self, func, calls, kwargs, keys, options, futures, resumed=None):
        """Submits all calls in one message. `futures` has those of the remote arguments so far, by id()."""
        common, graph = [], MapGraph()
        with_slots = collect(dict(kwargs), common, _is_remote)
        with collector_paused():
            tasks = {key: _with_slots(args, common) for key, args in zip(keys, calls)}
            remote = {id(one): one for _, needed in tasks.values() for one in needed}
        new = [one for number, one in remote.items() if number not in futures]
        futures.update(zip(map(id, new), map(self._own, self._begun_of(new))))
        with collector_paused():
            planned = calls_of(func, Keywords(with_slots) if common else kwargs, tasks, futures)
            if resumed:
                planned = resumed.resumed(planned)
                keys = list(map(dict(zip(tasks, (key for key, _, _ in planned))).get, keys))
            ids = graph.add_all(func, planned)
        wanted = (_abi.dk_task_id * len(keys)).from_buffer(array.array("I", map(ids.get, keys)))
        made = self._begun(graph, wanted, keys, options)
        pass_journals([futures[one] for one in remote], made)
        if resumed:
            resumed.add_futures(made)
        return made

    def _begin(self, graph, keys, options):
        """Submits a graph and returns the futures of `keys`, by key."""
        if not keys:
            return []
        ids = (_abi.dk_task_id * len(keys))(*map(graph.task, keys))
        with Batch():
            return self._begun(graph, ids, keys, options)

    def _begun(self, handle, ids, keys, options, lazies=None):
        out = (_abi.future_p * len(ids))()
        waited(lambda wait, error: _abi.dk_client_compute(self._open(), handle, ids, len(ids),
                                                          ctypes.byref(options.filled), wait, out, error))
        with collector_paused():
            return [Future._of(self, handle, keys and keys[i], lazies and lazies[i]) for i, handle in enumerate(out)]

    def get_executor(self, **kwargs):
        """Returns a ``concurrent.futures`` executor that runs calls on the cluster.

        Follows :meth:`dask.distributed.Client.get_executor`.

        Parameters
        ----------
        **kwargs
            `pure`, `workers`, `resources`, `allow_other_workers` and `retries` of :meth:`submit`, for all calls.

        Returns
        -------
        ClientExecutor
        """
        return ClientExecutor(self, **kwargs)

    @with_short_tracebacks
    def compute(self, collections, sync=False, optimize_graph=True, workers=None, allow_other_workers=False,
                resources=None, retries=0, priority=0, fifo_timeout="60s", actors=None, traverse=True):
        """Starts to compute lazy collections on the cluster.

        Follows :meth:`dask.distributed.Client.compute`.

        Parameters
        ----------
        collections : DataFrame, Series, Scalar, Delayed, or a list of them
            Dask's collections may be among them.
        sync : bool
            Whether to wait and return the results instead of futures.
        optimize_graph : bool
            Whether Dask optimizes the graphs of its collections.
        workers : str or list of str, optional
        allow_other_workers : bool
        resources : dict, optional
        retries : int
        priority : number
        fifo_timeout : str
        actors : bool, optional
            See :meth:`submit`.
        traverse : bool
            Whether to also compute lazy objects inside lists, tuples, sets and dicts. Each such container becomes one future.

        Returns
        -------
        Future or list of Future
            With `sync`, the results instead. Arguments that are not lazy are returned unchanged.
        """
        many = isinstance(collections, (list, tuple, set, frozenset))
        things = [_as_collection(thing, traverse) for thing in (collections if many else [collections])]
        lazies = iter(_collections.own_lazies([one for one in things if _collections.is_dask_collection(one)], optimize_graph, self))
        things = [next(lazies) if _collections.is_dask_collection(one) else one for one in things]
        _refuse_actors(actors)
        options = SubmitOptions(None, workers, resources, retries, priority, allow_other_workers, as_named=False)
        futures = self._begun_of(things, options)
        result = futures if many else futures[0]
        return self.gather(result) if sync else result

    def _begun_of(self, things, options=None):
        """`things`, with futures in place of lazy collections."""
        lazies = {id(thing): thing for thing in things if isinstance(thing, Lazy)}
        if not lazies:
            return things
        options = options or SubmitOptions(as_named=False)
        made = dict(zip(lazies, self._compute(list(lazies.values()), options)))
        return [made.get(id(thing), thing) for thing in things]

    @functools.partial(_replay.recorded, has_outputs=False)
    def _compute(self, lazies, options):
        use = _plans.use_of([lazy._frame for lazy in lazies]) if _replay.is_recording() else None
        _replay.prepare(True, self, use)
        graph, ids, chosen = _abi.graph_p(), (_abi.dk_task_id * len(lazies))(), Options(self, **options.wished)
        try:
            run_on(_abi.dk_frame_graph_with, lazies, chosen, ctypes.byref(graph), ids)
            with journaled(chosen, list(map(_replay.handle_of, lazies)), True, use), Batch():
                futures = self._begun(graph, ids, None, options, lazies)
            if chosen.resumed:
                chosen.resumed.add_futures(futures)
            if _replay.is_recording():
                Restart(functools.partial(self._compute, options=options), lazies, futures)
            return futures
        finally:
            _abi.dk_graph_free(graph)

    def persist(self, collections, optimize_graph=True, workers=None, allow_other_workers=None, resources=None,
                retries=None, priority=0, fifo_timeout="60s", actors=None):
        """Starts to compute lazy collections, and keeps their results on the cluster.

        Follows :meth:`dask.distributed.Client.persist`.

        Parameters
        ----------
        collections : DataFrame, Series, Delayed, or a list of them
        optimize_graph : bool
            Whether to fuse chains of tasks into single tasks.
        workers : str or list of str, optional
        allow_other_workers : bool, optional
        resources : dict, optional
        retries : int, optional
        priority : number
        fifo_timeout : str
        actors : bool, optional
            See :meth:`submit`.

        Returns
        -------
        Collections of the same classes, whose results are kept on the cluster; a list if a list was given.
        """
        _refuse_actors(actors)
        many = isinstance(collections, (list, tuple, set, frozenset))
        made = _collections.persist(
            *(collections if many else [collections]), scheduler=self, optimize_graph=optimize_graph, workers=workers,
            allow_other_workers=allow_other_workers, resources=resources, retries=retries, priority=priority)
        return list(made) if many else made[0]

    @with_short_tracebacks
    def get(self, dsk, keys, workers=None, allow_other_workers=None, resources=None, sync=True, asynchronous=None,
            direct=None, retries=None, priority=0, fifo_timeout="60s", actors=None, **kwargs):
        """Runs a task graph on the cluster. Like :func:`cdask.get_sync`, it accepts a dict or a Dask graph.

        Follows :meth:`dask.distributed.Client.get`.

        Parameters
        ----------
        dsk : dict
        keys : key or list of keys, possibly nested
        workers : str or list of str, optional
        allow_other_workers : bool, optional
        resources : dict, optional
        sync : bool
            Whether to wait and return the results instead of futures.
        asynchronous : bool, optional
        direct : bool, optional
            See :meth:`gather`.
        retries : int, optional
        priority : number
            See :meth:`submit`.
        fifo_timeout : str
        actors : bool, optional
        **kwargs
            Ignored: Dask passes the options of all schedulers.

        Returns
        -------
        object, or lists nested like `keys`
            The results, or futures if `sync` is false.

        Raises
        ------
        KeyError
            A key is not in the graph.
        Exception
            The exception of a task that failed.
        """
        warn_of_unused("get", {"actors": actors or None, **kwargs}, "a cluster has no such option for graphs")
        wanted = local._flat(keys)
        options = SubmitOptions(None, workers, resources, retries, priority, allow_other_workers, as_named=False)
        if local.is_dask_graph(dsk):
            from ..._for_dask._from_dask import Converter
            futures = self._begun_of(Converter(dsk, False, Options(self), wanted).lazies(wanted), options)
        else:
            for key in wanted:
                if key not in dsk:
                    raise KeyError(f"{key!r} is not in the graph")
            futures = self._begin(local._Graph(dsk), wanted, options)
        nested = _nested(keys, iter(futures))
        try:
            return self.gather(nested, direct=direct, asynchronous=asynchronous) if sync else nested
        except BaseException:
            for future in futures:  # the traceback would keep the other tasks running
                future.release()
            raise

    get.scheduler_name = "distributed"


def _keys_of_map(key, func, calls, token_of_call):
    """`token_of_call` None: the calls are not pure."""
    if isinstance(key, Iterable) and not isinstance(key, (str, bytes, tuple, list)):  # a tuple is one key, and so a prefix
        if _are_keys(keys := list(itertools.islice(key, len(calls) + 1)), len(calls)):  # it may be endless
            return keys
    if isinstance(key, list):
        if len(key) != len(calls):
            raise ValueError(f"there are {len(key)} keys for {len(calls)} calls")
        for one in key:
            _check_task_key(one)
        return key
    name = key or _tasks.name_of(func)
    if token_of_call:
        return [f"{name}-{token_of_call(args)}" for args in calls]
    prefix = f"{name}-{random_token()}"
    return [f"{prefix}-{i}" for i in range(len(calls))]


def _are_keys(keys: list, count: int) -> bool:
    """Whether they name so many tasks."""
    try:
        for one in keys:
            _check_task_key(one)
    except (NotImplementedError, TypeError, ValueError):
        return False
    return len(keys) == len(set(keys)) == count


def _with_slots(args, common):
    """The arguments of a call of a map, and the futures and lazy objects that their slots stand for, after the `common` ones."""
    for arg in args:
        if type(arg) not in PLAIN:
            needed = common.copy()
            return collect(args, needed, _is_remote), needed
    return args, common


def _name_call(problem, calls, first):
    """Adds to the error of a map which call cannot be pickled. `calls` begin with number `first`; those before were submitted."""
    if type(problem) is not TypeError or not str(problem).startswith(_pickling.NOT_SERIALIZABLE):
        return
    refused = (i for i, args in enumerate(calls, first) if not _pickling.can_pickle(_with_slots(args, [])[0]))
    if (index := next(refused, None)) is not None:
        earlier = f" The first {first} calls were submitted and are now released; some may have run." if first else ""
        problem.args = (f"{problem}\nIt is at index {index} of map()'s iterables.{earlier}",)


def _check_key(key):
    """Errors: TypeError, ValueError: `key` cannot be a key."""
    if type(key) is tuple:
        for part in key:
            _check_key(part)
    elif not isinstance(key, (str, int, float)):
        raise TypeError(f"Unexpected key type {type(key)} ({key=!r})")
    if key in ("", ()):
        raise ValueError("a key must not be empty")


def _check_task_key(key):
    _check_key(key)
    if isinstance(key, (int, float)):
        raise NotImplementedError(f"the key of a task must be a string or a tuple, not the number {key!r}")


def _as_collection(thing, traverse):
    """A Delayed for a container of lazy objects; anything else as it is."""
    found = []
    if traverse and not _collections.is_dask_collection(thing):
        collect(thing, found, _collections.is_dask_collection)
    return delayed(thing) if found else thing


def _is_remote(thing):
    return isinstance(thing, (Future, Lazy))


def fire_and_forget(obj):
    """Runs tasks to completion, even if their futures are released or their client is closed.

    Follows :func:`dask.distributed.fire_and_forget`.

    Parameters
    ----------
    obj : Future
        Or anything that contains futures.

    Returns
    -------
    None
    """
    for future in futures_of(obj):
        with Retained([future]) as handles:
            call(_abi.dk_client_fire_and_forget, future.client._open(), handles.pointer[0])
        future._is_forgotten = True
        future._keep_captured()


def _refuse_actors(wanted):
    if wanted:
        raise NotImplementedError("collections cannot have actors: make them with submit(cls, actor=True)")


def _nested(keys, futures):
    return [_nested(key, futures) for key in keys] if isinstance(keys, list) else next(futures)
