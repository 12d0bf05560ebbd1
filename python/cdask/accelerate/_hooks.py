"""Wraps the functions by which Dask computes. Dask's dataframes and cdask's are imported only once a program uses them."""
from __future__ import annotations

import contextlib
import functools
import inspect
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from .._support import _forked, _patches
from .._support._after_import import after_import, if_dask_is_supported
from .._support._collector import lasting_objects
from ._declined import need, reason_of
from ._pausing import is_paused, paused
from ._report import Entry, Report, need_at_all, say

_report: Report | None = None  # None: it is not installed
_wrapped: dict[_patches.Internal, Any] = {}


@contextlib.contextmanager
def attempt(entry: Entry, subject: str = "") -> Iterator[None]:
    try:
        yield
    except Exception as problem:
        entry.reasons.append(subject + reason_of(problem))


def is_frame(thing: Any) -> bool:
    return isinstance(thing, getattr(sys.modules.get("dask.dataframe.dask_expr._collection"), "FrameBase", ()))


def plan_of(entry: Entry, collections: Sequence[Any], options: dict[str, Any]) -> Any:
    """None: all is left to Dask."""
    with attempt(entry):
        need(all(map(is_frame, collections)), "not all of the collections are dataframes")
        need(all(type(one).__module__.startswith("dask.") for one in collections), "it is another library's subclass")
        try:
            with contextlib.nullcontext() if f"{__package__}._plan" in sys.modules else lasting_objects():
                from ._plan import Plan
        except ImportError as problem:  # a newer Dask may have moved a private name
            need_at_all(False, f"{problem}; upgrade cdask", "acceleration of dataframes")
        from ._schedulers import place_of
        return Plan(collections, place_of(collections, options), entry)
    return None


def run_others(entry: Entry, original: Any, collections: Sequence[Any], options: dict[str, Any]) -> Any:
    """Computes or persists arrays, bags and delayed calls. Their functions may compute dataframes."""
    from ._graphs import accelerating
    with accelerating(entry, collections, options) as chosen, contextlib.nullcontext() if entry.verb == "compute" else paused():
        return original(*collections, **{**chosen, "traverse": False})


def compare(results: Sequence[Any], by_dask: Callable[[], Any]) -> None:
    from ._compare import verdicts
    start = time.perf_counter()
    try:
        with paused():
            expected = by_dask()
    except Exception as problem:
        say(f"  compared: A DIFFERENT RESULT: Dask raises {problem!r}")
        return
    say(f"  compared: Dask takes {time.perf_counter() - start:.3f} s, and gives {verdicts(results, expected)}")


def json_meta(entry: Entry, collections: Sequence[Any], options: dict[str, Any]) -> list[Any] | None:
    """The result, if this is the computation by which read_json() finds its dtypes, and the engine can tell them."""
    first, *others = collections
    if (others or "dask.dataframe.io.json" not in sys.modules or not isinstance(first, sys.modules["dask.delayed"].Delayed)
            or not str(first.key).startswith("make_meta-")):
        return None
    with attempt(entry, "the dtypes of read_json: "):
        from ._json_meta import meta_of, sampled_call
        from ._schedulers import place_of
        if (call := sampled_call(first)) and (meta := meta_of(call, place_of(collections, options))) is not None:
            entry.is_whole, entry.native = True, ["the dtypes of read_json"]
            return [meta]
    return None


def compute_others(report: Report, original: Any, collections: Sequence[Any], options: dict[str, Any]) -> Any:
    with report.entry("compute") as entry:
        results = json_meta(entry, collections, options) or run_others(entry, original, collections, options)
    if report.compares:
        from ._compare import may_run_twice
        if all(map(may_run_twice, collections)):
            compare(results, lambda: original(*collections, **options))
    return results


def compute(report: Report, original: Any, *args: Any, **options: Any) -> Any:
    collections, repack = sys.modules["dask.base"].unpack_collections(*args, traverse=options.get("traverse", True))
    if not collections:
        return args
    if not any(map(is_frame, collections)):
        return repack(compute_others(report, original, collections, options))
    with report.entry("compute") as entry:
        plan = plan_of(entry, collections, options)
        by_dask = functools.partial(original, **{**options, "traverse": False})
        results = by_dask(*(plan.results(by_dask) if plan else collections))
    if report.compares and entry.native and not plan.writes:
        compare(results, lambda: original(*collections, **options))
    return repack(results)


def persisted(report: Report, collections: Sequence[Any], options: dict[str, Any], persist: Callable[..., Any],
              is_method: bool = False) -> Any:
    with report.entry("persist") as entry:
        plan = plan_of(entry, collections, options)
        prepared = plan.partitions(is_method) if plan else collections
        with paused():
            made = persist(*prepared)
        if plan:
            plan.note_persisted(made)
        return made


def persist(report: Report, original: Any, *args: Any, **options: Any) -> Any:
    collections, repack = sys.modules["dask.base"].unpack_collections(*args, traverse=options.get("traverse", True))
    if not collections:
        return args
    if any(map(is_frame, collections)):
        return repack(persisted(report, collections, options, functools.partial(original, **options)))
    with report.entry("persist") as entry:
        return repack(run_others(entry, original, collections, options))


def persist_frame(report: Report, original: Any, frame: Any, *args: Any, **options: Any) -> Any:
    """It would fuse the steps before it calls dask.persist()."""
    return persisted(report, [frame], options, lambda one: [original(one, *args, **options)], is_method=True)[0]


def on_client(report: Report, original: Any, client: Any, collections: Any, *args: Any, **options: Any) -> Any:
    """Client.compute() and Client.persist()."""
    is_list = isinstance(collections, (list, tuple))
    frames = list(collections) if is_list else [collections]
    if not any(map(is_frame, frames)):
        from ._graphs import accelerating
        with report.entry(f"client.{original.__name__}") as entry, accelerating(entry, frames, {"scheduler": client}):
            return original(client, collections, *args, **options)
    if original.__name__ == "persist":
        made = persisted(report, frames, {"scheduler": client}, lambda *some: original(client, list(some), *args, **options))
    else:
        with report.entry("client.compute") as entry:
            plan = plan_of(entry, frames, {"scheduler": client, "sync": False})
            made = original(client, plan.results() if plan else frames, *args, **options)
            if plan and entry.is_whole:
                from ._futures import keep_inputs
                keep_inputs(frames, made)
        report.follow(entry, [one for one in made if isinstance(one, sys.modules["distributed"].Future)]
                      if isinstance(made, list) else ())
    return made if is_list else made[0]


def submit(report: Report, original: Any, client: Any, expr: Any, *args: Any, **options: Any) -> Any:
    """Every graph of a client passes here, also those of computations that have paused the other hooks."""
    from ._graphs import for_cluster
    return original(client, for_cluster(client, expr), *args, **options)


def write(report: Report, original: Any, df: Any, *args: Any, **kwargs: Any) -> Any:
    """A writer that makes delayed calls of the partitions."""
    given = inspect.signature(original).bind(df, *args, **kwargs).arguments
    options = {"scheduler": given.get("scheduler"), **(given.get("compute_kwargs") or given.get("dask_kwargs") or {})}
    with report.entry(original.__name__) as entry:
        if not given.get("compute", True):
            entry.reasons.append("with compute=False, the scheduler is not known yet")
        elif plan := plan_of(entry, [df], options):
            from ._writing import check_csv, with_csv_encoder
            [df] = plan.partitions(is_method=True)
            is_whole, entry.is_whole = entry.is_whole, False
            with attempt(entry, f"{entry.verb}: "):
                need(entry.verb == "to_csv", "it has no native rule")
                check_csv(df, given)
                entry.is_whole = is_whole
                entry.native.append("to_csv")
            if "to_csv" in entry.native:
                df = with_csv_encoder(df, given.get("kwargs", {}), entry, plan.place.client)
        with paused():
            return original(df, *args, **kwargs)


def find_scheduler(report: Report, original: Any, get: Any = None, scheduler: Any = None, collections: Any = None,
                   cls: Any = None, **others: Any) -> Any:
    """Dask imports distributed to look for a client, which takes longer than many queries. Until then there can be none."""
    base = sys.modules["dask.base"]
    if "distributed" not in sys.modules and not (get or others or base.config.get("get", None)):
        chosen = (base.config.get("scheduler", None) or None) if scheduler is None else scheduler
        if isinstance(chosen, str) and chosen.lower() in base.named_schedulers:
            return base.named_schedulers[chosen.lower()]
        if chosen is None:
            defaults = [one.__dask_scheduler__ for one in ((collections or ()) if cls is None else [cls]) if one is not None]
            if all(one == defaults[0] for one in defaults):
                return defaults[0] if defaults else None
    return original(get, scheduler, collections, cls, **others)


def default_shuffle(report: Report, original: Any) -> Any:
    """It too imports distributed only to look for a client."""
    if "distributed" in sys.modules:
        return original()
    return sys.modules["dask.config"].get("dataframe.shuffle.method", None) or "disk"


NEVER_PAUSED = submit, find_scheduler, default_shuffle
HOOKS: dict[str, dict[_patches.Internal, Callable[..., Any]]] = {
    "dask": {_patches.COMPUTE: compute, _patches.PERSIST: persist, _patches.GET_SCHEDULER: find_scheduler,
             _patches.DEFAULT_SHUFFLE: default_shuffle},
    "dask.dataframe": {_patches.PERSIST_FRAME: persist_frame, _patches.TO_CSV: write, _patches.TO_JSON: write,
                       _patches.TO_HDF: write, _patches.TO_ORC: write},
    "distributed": {_patches.CLIENT_COMPUTE: on_client, _patches.CLIENT_PERSIST: on_client, _patches.SUBMIT_GRAPH: submit}}


def call(hook: Callable[..., Any], original: Any, /, *args: Any, **kwargs: Any) -> Any:
    if (report := _report) is None or is_paused.get() and hook not in NEVER_PAUSED or _forked.is_forked():
        return original(*args, **kwargs)
    return hook(report, original, *args, **kwargs)


def patch(module: str) -> None:
    for internal, hook in HOOKS[module].items():
        if _report is not None and internal not in _wrapped and _patches.fits(internal):
            _patches.wrap(internal, functools.partial(call, hook))
            _wrapped[internal] = _patches.find(internal)


PATCHERS = {module: if_dask_is_supported(functools.partial(patch, module)) for module in HOOKS}


def install(report: Report) -> None:
    global _report
    _report = report
    for module, patcher in PATCHERS.items():
        after_import(module, patcher)


def uninstall() -> None:
    """A wrapper stays if another package has wrapped it in turn, and then only passes calls on."""
    global _report
    _report = None
    for internal, wrapper in list(_wrapped.items()):
        if _patches.find(internal) is wrapper:
            _patches.replace(internal, lambda found: found.__wrapped__)
            del _wrapped[internal]
