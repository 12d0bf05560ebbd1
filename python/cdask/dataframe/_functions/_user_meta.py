"""Maps a user's function that comes with `meta`. The function gets each real partition once, and no other rows.

An expression needs exact types, but `meta` may leave some open: `object` means strings or any objects, narrow numbers often stand
for wide ones, and names and dtypes alone say nothing of the index. Then the schema is deferred (_deferred_schema.py). compute()
runs the function everywhere and takes the types from the results. What does not depend on the open types needs none of them. Any
other operation computes the first partition for the types, and keeps it.
"""
from __future__ import annotations

import ctypes
import dataclasses
import functools
import inspect
import itertools
from collections.abc import Callable, Collection, Iterator, Sequence
from typing import Any

import numpy as np
import pandas as pd

from ... import _abi, _compute, _tasks, config
from ..._binding._warnings import advise
from ..._computing import _replay
from ..._conversion import _arrow, _carried
from .._calls._from_memory import from_pandas
from .._calls._gaps import for_function, narrow_with_gaps
from .._support._shared_work import shares_python_tasks
from .._support._typed import nullable
from .._types._arrow_backed import with_marks_of
from .._types._nullable import wide_types_of
from ._deferred_schema import Calls, Plan, deferred
from ._first_rows import AfterFirstRows, RowsAndResults, first_rows_of, with_positions
from ._fitting import Fitted, are_convertible, columns_of, fitted, in_order_of, is_numeric, is_unknown, numpy_dtype
from ._guesses import corrected
from ._meta import as_described, as_meta, example_index, example_of_schema, has_index, is_scalar_meta
from ._untyped_results import ResultStore, Untyped, concatenated, loaded, sample_of, unpickled

LOOKED_AT_MAX = 8  # partitions that are computed in search of a value


def is_users(function: Any) -> bool:
    """Whether `function` may have side effects. Those of this package and of pandas may be called with made-up rows."""
    own = str(getattr(function, "__module__", "")).partition(".")[0] in ("cdask", "pandas")
    return bool(vars(function).get("runs_user_code", not own)) if hasattr(function, "__dict__") else not own


def shows_user(function: Any, args: tuple) -> bool:
    """Whether the user's code gets the partitions, from this call or from a function of this package that it is passed to."""
    is_pandas = str(getattr(function, "__module__", "")).startswith("pandas")
    return is_users(function) or is_pandas or getattr(function, "shows_user", False) or any(
        inspect.isfunction(one) and is_users(one) for one in args)


def wide_types_known_to(function: Any) -> dict[Any, Any] | None:
    """A function of this package that renames columns says which of its names have wide times."""
    return None if is_users(function) else getattr(function, "wide_types", None)


def expected_by(function: Any, example: Any) -> Any:
    """Passes a corrected example to a function of this package that shapes its results by the guessed one, and returns it."""
    if not is_users(function) and hasattr(function, "expect"):
        function.expect(example)
    return example


def is_narrow(meta: Any, rows: Any = None) -> bool:
    """Whether the real numbers may be wider. They then stay so: later arithmetic would round, or wrap around. It does not for the
    types that have gaps in the function's `rows`."""
    known = set() if rows is None else narrow_with_gaps(rows)
    return any(isinstance(of := column.dtype, np.dtype) and (of == np.float32 or of.kind in "iu" and of != np.int64)
               and of not in known for column in columns_of(meta))


class Numbered(Fitted):
    """Runs a call, converts its result to the dtypes of `meta`, and drops its index."""

    drops_index = True

    def __call__(self, *parts: Any) -> Any:
        made = super().__call__(*parts)
        return made.reset_index(drop=True) if isinstance(made, (pd.DataFrame, pd.Series)) else made


def second_argument(_: Any, result: Any) -> Any:
    return result


@dataclasses.dataclass
class Mapping:
    """The arguments of Rows._mapped(), except for `meta`."""

    rows: Any
    call: _tasks.Call
    name: bytes
    build: Any = _abi.dk_map_partitions
    given: Sequence[Any] = ()
    wide_types: dict[Any, Any] | None = None
    source: Any = None  # the rows whose types say what the values of `meta` stand for; None: `rows`
    guess: _replay.Guess | None = None
    enforces_meta: bool = True  # False: computed results keep their own name or column order
    widened: Collection[Any] = ()  # the narrow dtypes with gaps that are int64 in `rows`

    def run_by(self, runner: Callable, meta: Any) -> Any:
        count = 1 + len(self.given) + (self.build is _abi.dk_map_numbered_partitions)
        call = _tasks.Call(runner, tuple(map(_tasks.Slot, range(count))), {}, True)
        types = None if self.source is None else self.source._types_made(as_meta(meta))
        return self.rows._mapped(call, self.name, meta, self.build, self.given, types, wide_types=self.wide_types,
                                 guess=self.guess)

    def typed(self, meta: Any) -> Any:
        return self.run_by(Fitted(self.call, meta, self.widened), meta)

    def with_results(self, rows: Any, function: Callable, *args: Any) -> Mapping:
        """mapping_of() for a function that hands on what this one has computed. It gets the same types."""
        own = wide_types_of(self.rows)
        if self.rows.ndim == 1 and _carried.is_any(own.get(None)) and not _carried.is_any(self.rows._index_type):
            del own[None]  # the objects of a Series without a name are not those of an index without one
        wide_types = own | (self.wide_types or {})
        return dataclasses.replace(mapping_of(rows, function, *args), wide_types=wide_types, source=self.rows, guess=self.guess,
                                   widened=self.widened)

    def untyped(self, store: ResultStore, is_strict: bool = False) -> Any:
        """A row of strings for the result of each partition."""
        build = _abi.dk_map_partitions if self.build is _abi.dk_map_rows else self.build
        meta = as_described({"sample": str, "result": str})
        return dataclasses.replace(self, build=build, guess=None).run_by(Untyped(self.call, store, is_strict), meta)


def mapping_of(rows: Any, function: Callable, *args: Any) -> Mapping:
    """function(partition, *args) for each partition."""
    call = _tasks.Call(function, (_tasks.Slot(0), *args), {}, True, {0: rows._received} if rows._received else None)
    return Mapping(rows, call, _tasks.register(function), wide_types=wide_types_known_to(function))


def mapped(mapping: Mapping, meta: Any, is_open: bool = False, keeps_all: bool = False,
           finish: Callable[[Any], Any] = lambda rows: rows, has_values: bool = False) -> Any:
    """finish() of the mapped rows. `is_open`: `meta` does not settle the types, even without object columns. `keeps_all`: one
    partition costs about as much as all, as after a shuffle, so all are computed if one is needed. `has_values`: only the index
    is open."""
    guess = _replay.new_guess(mapping.name, warns=True)
    mapping = dataclasses.replace(mapping, rows=for_function(mapping.rows), guess=guess, widened=narrow_with_gaps(mapping.rows))
    correction = guess and guess.correction
    if correction:
        meta = expected_by(mapping.call.function, corrected(guess))
    is_settled = correction and correction.has_index or not is_open and not any(map(is_unknown, columns_of(meta)))
    complete = functools.partial(with_index_of if has_values else completed, meta)
    of_results = (meta if is_settled else complete) if mapping.enforces_meta else functools.partial(with_real_labels, meta)

    def from_all(options: dict[str, Any]) -> Any:
        return finish(with_marks_of(from_all_results(mapping, of_results, options, False), mapping.rows))

    if is_settled:
        made = finish(mapping.typed(meta))
        if not keeps_all:
            made._handle.alone = functools.partial(computed_alone, from_all, looks_of(made))
        return made

    def from_first(options: dict[str, Any] | None) -> Any:
        if any(map(_replay.has_effects, (mapping.rows, *mapping.given))):  # a look at the first rows would write, too
            return from_all(options or {})
        needs_all = keeps_all or shares_python_tasks(mapping.untyped(ResultStore()), count_at_once(options))
        rest = mapping
        if not needs_all and options is None and mapping.build is _abi.dk_map_rows and not mapping.given:
            rest, sample = after_first_rows(mapping)
            if len(sample) and not any(map(is_unknown, columns_of(sample))):
                return finish(with_marks_of(rest.typed(complete(sample)), mapping.rows))
        made = (from_all_results(mapping, complete, options or {}, True) if needs_all
                else from_first_results(rest, complete, has_values, options))
        made = with_marks_of(made, mapping.rows)
        return finish(beside(mapping.rows, made, mapping.name) if mapping.build is _abi.dk_map_rows else made)

    numbered = meta.reset_index(drop=True)
    draft = (mapping.run_by(Numbered(mapping.call, numbered, mapping.widened), numbered) if has_values
             else finish(mapping.typed(meta)))
    return deferred(Plan(Calls(from_first, from_all, has_values), draft))


def looks_of(rows: Any) -> list[Any]:
    """What an object has besides its expression, which others may share."""
    return [type(rows), *(value for name, value in _replay.state_of(rows).items() if name != "_handle")]


def computed_alone(from_all: Callable[[dict[str, Any]], Any], looks: list[Any], rows: Any, options: dict[str, Any]) -> Any:
    """The expression for computing only a function's results. A second run of the function is never needed for these."""
    return from_all(options) if list(map(id, looks_of(rows))) == list(map(id, looks)) else rows


def mapped_partitions(mapping: Mapping, meta: Any) -> Any:
    """The result of a function of whole partitions. An example with pandas' default index settles it only if the input has
    such an index, too."""
    described = as_described(meta)
    if has_index(meta) and not _arrow.is_numbered(described.index):  # which pandas puts there by default
        return mapped(mapping, described, is_narrow(described, mapping.rows))
    index = example_index(mapping.rows._frame)[:0]
    has_integers = index.nlevels == 1 and index.dtype == "int64"
    if has_index(meta) and has_integers and index.name is None:
        return mapped(mapping, described, is_narrow(described, mapping.rows))
    described = described if is_scalar_meta(meta) else described.iloc[:0].reindex(index)
    has_objects = any(column.dtype == object for column in columns_of(described))
    is_settled = has_integers and not is_narrow(described, mapping.rows) and not has_objects
    return mapped(mapping, described, is_open=True, has_values=is_settled)


def from_all_results(mapping: Mapping, complete: Any, options: dict[str, Any], persists: bool) -> Any:
    """Unless it `persists`, the expression serves one computation. Results that do not fit are converted again, and not computed
    again: the function may have effects. `complete` gives the example for the real results, or is the example."""
    store = ResultStore(config.get("memory_budget", None) is None)  # tables can spill, and the store cannot
    kept = mapping.untyped(store, not callable(complete)).persist(**options)
    meta = complete(unpickled(kept["sample"].compute(**options))) if callable(complete) else complete
    while True:
        try:
            rows = mapping.with_results(kept["result"], functools.partial(store.get, empty=meta.iloc[:0])).typed(meta)
            rows = rows.persist(**options)
            if _compute.futures_behind([rows]):  # which fail only when they are used
                rows.index.size.compute(**options)
            break
        except _replay.Misfit as misfit:
            if mapping.guess is None or not mapping.guess.correct(misfit):
                raise
            meta = corrected(mapping.guess)
            advise(misfit.args[0])
    store.results.clear()
    return in_place_of(mapping.typed(meta), [rows]) if persists else rows


def count_at_once(options: dict[str, Any] | None) -> int:
    """How many partitions to compute first. If all are about to be computed, one for each thread: none stays idle then."""
    chosen = None if options is None else _compute.Options(**options)
    if chosen is None or not chosen.is_threads or chosen.name is None and _compute.has_default_client():
        return 1
    return chosen.filled.run.num_workers or _abi.dk_cpu_count()


def first_results(mapping: Mapping, options: dict[str, Any] | None, results: list[Any]) -> Iterator[Any]:
    """Yields a sample of each partition, from the first on. `results` gets those of all that have been computed."""
    store, count = ResultStore(True), count_at_once(options)
    untyped = mapping.untyped(store)
    for start in range(0, untyped.npartitions, count):
        cells = untyped.partitions[start:start + count].compute(**options or {})
        rows = [cells.iloc[i:i + 1] for i in range(len(cells))]
        results += [store.get(row["result"]) for row in rows]
        yield from (unpickled(row["sample"]) for row in rows)


def after_first_rows(mapping: Mapping) -> tuple[Mapping, Any]:
    """Calls a row-wise function for a few rows. Returns the mapping that has their results, and a sample of these."""
    some = dataclasses.replace(mapping, rows=first_rows_of(mapping.rows), build=_abi.dk_map_partitions, guess=None)
    first, known = loaded(some.run_by(RowsAndResults(mapping.call), as_described(str)).compute().iloc[0])
    call = _tasks.Call(AfterFirstRows(mapping.call, mapping.rows, first, known), (_tasks.Slot(0),), {}, True)
    rest = dataclasses.replace(mapping, rows=with_positions(mapping.rows), call=call, source=mapping.rows, widened=())
    return rest, sample_of(known)


def from_first_results(mapping: Mapping, complete: Callable[[Any], Any], has_values: bool, options: dict[str, Any] | None) -> Any:
    kept: list[Any] = []
    samples = itertools.islice(first_results(mapping, options, kept), LOOKED_AT_MAX)
    for sample in itertools.accumulate(samples, lambda before, one: concatenated([before, one])):
        if len(sample) and (has_values or not any(map(is_unknown, columns_of(sample)))):
            break
    meta, one_row = complete(sample), from_pandas(pd.Series([0]), npartitions=1)
    parts = [mapping.with_results(one_row, second_argument, result).typed(meta) for result in kept]
    return in_place_of(mapping.typed(meta), parts)


def in_place_of(rows: Any, parts: list[Any]) -> Any:
    """`rows`, with `parts` in place of their first partitions, which are then not computed. The expression still shows which
    files the rows come from, so that writers can look at that."""
    count = sum(one.npartitions for one in parts)
    is_all = count == rows.npartitions
    parts = [*parts, rows if is_all else rows.partitions[count:]]
    frames = (_abi.dk_frame * len(parts))(*(one._frame for one in parts))  # concat() would compute rows to compare categories
    made = type(rows)(_abi.dk_concat(frames, len(parts), ctypes.byref(_abi.dk_concat_options())))
    return made.partitions[:count] if is_all else made


def beside(rows: Any, made: Any, name: bytes) -> Any:
    """`made`, which has a row for each of `rows`, as columns that can be assigned to them."""
    received = {1: made._received} if made._received else None
    call = _tasks.Call(second_argument, (_tasks.Slot(0), _tasks.Slot(1)), {}, True, received)
    return Mapping(rows, call, name, _abi.dk_map_rows, [made]).typed(example_of_schema(made))


def with_index_of(meta: Any, real: Any) -> Any:
    """An example with the columns of `meta` and the index of the `real` results."""
    index = real.index[:1]
    columns = [placeholders(column.dtype, index) for column in columns_of(meta)]
    return like_meta(columns, meta) if columns else pd.DataFrame(index=index)


def placeholders(dtype: Any, index: pd.Index) -> pd.Series:
    is_never_missing = isinstance(dtype, np.dtype) and dtype.kind in "biu"
    return pd.Series(np.zeros(len(index), dtype) if is_never_missing else None, index, dtype=dtype)


def like_meta(columns: list[pd.Series], meta: Any) -> Any:
    if meta.ndim == 1:
        return columns[0].rename(meta.name)
    return pd.concat(columns, axis=1, ignore_index=True).set_axis(meta.columns, axis=1)


def completed(meta: Any, real: Any, warns: bool = True) -> Any:
    """An example with the names of `meta`, and with the index and the dtypes of the `real` results."""
    real = in_order_of(real, list(meta.columns)) if real.ndim == meta.ndim == 2 else real
    if real.ndim != meta.ndim or meta.ndim == 2 and not real.columns.equals(meta.columns):
        if warns and len(real) and real.ndim == meta.ndim and not _replay.is_replaying():
            advise(f"the function returned the columns {list(real.columns)}, and meta has {list(meta.columns)}: correct meta")
        return real if len(real) else meta
    columns = [as_declared(*pair) for pair in zip(columns_of(real), columns_of(meta), strict=True)]
    return like_meta(columns, meta) if columns else real


def with_real_labels(meta: Any, real: Any) -> Any:
    """The same with the name or the column order of the `real` results."""
    made = completed(meta, real, warns=False)
    if made.ndim != real.ndim:
        return made
    return made.rename(real.name) if real.ndim == 1 else in_order_of(made, list(real.columns))


def as_declared(real: pd.Series, declared: pd.Series) -> pd.Series:
    """`real` with the declared dtype, unless that is narrower or of another kind."""
    dtype = declared.dtype
    if real.empty:
        return declared.iloc[:0].set_axis(real.index)
    if real.isna().all():
        return real.astype(object) if is_unknown(declared) else nullable(real, dtype)
    if isinstance(dtype, pd.CategoricalDtype) or is_numeric(dtype) and real.dtype == object:
        return fitted(real, dtype)
    if not are_convertible(real.dtype, dtype):
        return real
    wider = np.result_type(numpy_dtype(dtype), numpy_dtype(real.dtype))
    return real.astype(dtype) if wider == numpy_dtype(dtype) and (dtype.kind == "f" or real.notna().all()) else real
