"""The paths that modules had in earlier releases, whose pickles and clients name them."""
from __future__ import annotations

import functools
import importlib
import sys
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any

from ._support._after_import import after_import

FROM_THE_TOP = {
    "_support": "_absent _advice _after_import _clients _collector _data_warning _dot _file_errors _forked _os_errors "
        "_pandas_versions _patches _redact _requirements _shown _sizes _stacks _upcalls",
    "_binding": "_annotations _dashboard _errors _exceptions _ignored _kept_futures _lifetime _logged _signals "
        "_storage_driver _storage_process _table_versions _waiting _warnings",
    "_serializing": "_fixed_functions _pickled_exceptions _pickling _stateless _task_state",
    "_conversion": "_arrow _batches _carried _labels _logical _native_value _nested _objects _schema _uuids _values "
        "_words _zones",
    "_computing": "_collections _endings _known_call _portable _replay _traversal _watching",
    "_on_dask": "_dask_bundle _dask_fusion _dask_joint_plan _dask_memory _dask_protocol _dask_recovery _dask_spill "
        "_dask_worker _dispatch_plugin _nanny_plugin _pause_plugin _scheduler_plugin _shard_store _stale_plugin "
        "_to_dask",
    "_for_dask": "_dask_api _dask_compiler _dask_hooks _dask_in_process _dask_mixed _dask_ml _dask_programs _dask_rechunk "
        "_dask_scheduler _dask_settings _dask_shuffles _from_dask",
}
PATHS = {f"cdask.{name}": f"cdask.{folder}.{name}" for folder, names in FROM_THE_TOP.items() for name in names.split()}
PATHS["cdask.dataframe._frames"] = "cdask.dataframe._dataframe"  # which also imports Series and Rows

# Modules of cdask.dataframe, and their names in the same folder.
RENAMED = {
    "_operations._aggregate": "_agg",
    "_operations._axes": "_at_iat",
    "_operations._casts": "_astype",
    "_operations._conversions": "_to_numeric_timedelta",
    "_operations._datetimes": "_dt_accessor",
    "_operations._evaluation": "_parsed_expressions",
    "_operations._ordered": "_ordered_categories",
    "_operations._outputs": "_to_dask_array",
    "_operations._pair_statistics": "_pair_sums",
    "_operations._partition_calls": "_map_partitions",
    "_operations._places": "_iloc",
    "_operations._quantiles": "_quantile_describe",
    "_operations._query": "_query_eval",
    "_operations._ranking": "_nlargest_argmax",
    "_operations._reduced": "_scalar_results",
    "_operations._replacements": "_replace",
    "_operations._replacing": "_loc_assignment",
    "_operations._row_counts": "_value_counts",
    "_operations._texts": "_str_accessor",
    "_statistics": "_corr_cov",
    "_windows._all_windows": "_expanding_ewm",
    "_windows._time_series": "_shift_diff",
}
PATHS |= {f"cdask.dataframe.{old}": ".".join(["cdask.dataframe", *old.split(".")[:-1], new]) for old, new in RENAMED.items()}

# Modules whose contents are now in several others of the same folder.
SPLIT = {
    "cdask.dataframe._operations._columns": "_drop _renaming _iloc _categorical",
    "cdask.dataframe._operations._distinct": "_duplicates_unique _value_counts",
    "cdask.dataframe._operations._properties": "",
    "cdask.dataframe._operations._reshaping": "_melt _get_dummies _cut _explode",
}

# Former base classes of public ones, by their module in cdask.dataframe. A method's pickle names the class that had defined it.
FORMER_BASES = {
    "DataFrame": """_formats._orc:OrcWriting _formats._parquet_writing:ParquetWriting _formats._tables._methods:TableWriting
        _operations._axes:FrameAxes _operations._casts:Casting _operations._columns:Columns _operations._distinct:DistinctRows
        _operations._joins:Joining _operations._outputs:Records _operations._properties:FrameProperties
        _operations._ranking:FrameRanking _operations._reshaping:Reshaping _operations._sorting:Labelling
        _statistics:FrameStatistics""",
    "Series": """_operations._axes:SeriesAxes _operations._columns:Labels _operations._distinct:DistinctValues
        _operations._properties:SeriesProperties _operations._ranking:SeriesRanking _operations._transformed:Transformed
        _statistics:SeriesStatistics""",
    "DataFrame Series": """_formats._sql_writing:SqlWriting _formats._writing:Writing _functions._mapped:Overlapping
        _operations._aggregate:Aggregating _operations._aligned:Aligning _operations._axes:Axes _operations._distinct:Distinct
        _operations._outputs:Arrays _operations._partition_calls:PartitionCalls _operations._partitions:Partitioned
        _operations._sorting:Sorting _operations._time_index:Timed _statistics:Statistics _windows._time_series:TimeSeries""",
    "DataFrame Series GroupBy": "_operations._columns:Common",
}


class FormerBase:
    """Has the methods of the public classes that it was a base of."""

    def __init__(self, heirs: str) -> None:
        self._heirs = heirs

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_") and name != "__dataframe__":
            raise AttributeError(name)
        package = importlib.import_module("cdask.dataframe")
        methods = {getattr(getattr(package, heir), name, None) for heir in self._heirs.split()}
        if methods == {None}:
            raise AttributeError(name)
        return methods.pop() if len(methods) == 1 else functools.partial(call_method, name)


def call_method(name: str, owner: Any, /, *args: Any, **kwargs: Any) -> Any:
    return getattr(owner, name)(*args, **kwargs)


def add_former_base(module: str, name: str, heirs: str) -> None:
    setattr(sys.modules[module], name, FormerBase(heirs))


class Importer:
    """Imports a module by its old path."""

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> ModuleSpec | None:
        return ModuleSpec(name, self) if name in PATHS or name in SPLIT else None  # type: ignore[arg-type]

    def create_module(self, spec: ModuleSpec) -> ModuleType:
        """Another thread may get this placeholder from sys.modules, so it forwards to the module."""
        placeholder = ModuleType(spec.name)
        if spec.name in PATHS:
            vars(placeholder)["__getattr__"] = importlib.import_module(PATHS[spec.name]).__getattribute__
        for part in SPLIT.get(spec.name, "").split():
            members = vars(importlib.import_module(f"{spec.parent}.{part}"))
            vars(placeholder).update({name: one for name, one in members.items() if not name.startswith("__")})
        return placeholder

    def exec_module(self, module: ModuleType) -> None:
        if module.__name__ in PATHS:
            sys.modules[module.__name__] = sys.modules[PATHS[module.__name__]]


def keep_path(*things: Any) -> None:
    """Pickles these functions or classes by their module's first path, which the clients of every release can import. Call it
    at the end of that module."""
    module = sys.modules[things[0].__module__]
    path = f"cdask.{module.__name__.rpartition('.')[2]}"
    sys.modules[path] = module  # cloudpickle looks only there
    for thing in things:
        thing.__module__ = path


def install() -> None:
    sys.meta_path.append(Importer())
    for heirs, bases in FORMER_BASES.items():
        for old, name in (f"cdask.dataframe.{base}".split(":") for base in bases.split()):
            module = PATHS.get(old, old)
            after_import(module, functools.partial(add_former_base, module, name, heirs))
