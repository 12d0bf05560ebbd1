"""A rule for each class of Dask's nodes that the engine computes as Dask does."""
from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from .._declined import need
from .._nodes import Aggregated
from .._translator import RULES, class_of, inputs_first, name_of
from . import (  # noqa: F401
    _accessors,
    _aggregates,
    _casts,
    _categories,
    _columns,
    _csv,
    _functions,
    _joins,
    _json,
    _known_functions,
    _numbers,
    _operators,
    _parquet,
    _quantiles,
    _resample,
    _rows,
    _shuffles,
    _values,
    _windows,
)
from ._hidden import is_aggregation, with_hidden_aggregations
from ._in_memory import note_persisted, wait_for_sizes
from ._text_files import is_opaque

__all__ = ["ARGUMENTS", "NO_GAIN", "check_sources", "is_aggregation", "may_skip_optimizer", "note_persisted", "sources_among",
           "steps_of", "wait_for_sizes", "with_hidden_aggregations"]

ARGUMENTS = ("_expr._DelayedExpr", "_expr.DelayedsExpr")  # which the rules of their consumers look into
NO_GAIN = "the rows are in memory, and native steps would not be faster"
UNLISTED = (*ARGUMENTS, "_expr.Projection", "_expr.ArrowStringConversion", "_repartition.Repartition", "_expr.Index")


def sources_among(nodes: Sequence[Any]) -> list[Any]:
    return [node for node in nodes if class_of(node) not in ARGUMENTS
            and all(class_of(one) in ARGUMENTS for one in node.dependencies())]


def check_sources(nodes: Sequence[Any]) -> None:
    """Native steps begin at a source, so a program without a known one costs nothing further.   Errors: Declined."""
    sources = sources_among(nodes)
    need(any(class_of(node) in RULES and not is_opaque(node) for node in sources),
         f"{', '.join(dict.fromkeys(map(name_of, sources)))}: only running it shows its dtypes")
    need(any(type(node) is Aggregated or RULES.get(class_of(node), (None, False))[1] for node in nodes), NO_GAIN)


def may_skip_optimizer(nodes: Sequence[Any]) -> bool:
    """Dask's optimizer often takes longer than a native query. Other sources than Parquet need it to prune their columns, and
    it changes what filters do with their missing strings."""
    return (all(class_of(node) in RULES or class_of(node) in ARGUMENTS for node in nodes)
            and all(class_of(node).startswith("io.parquet.") for node in sources_among(nodes)))


def steps_of(roots: Sequence[Any]) -> list[str]:
    names = []
    for node in inputs_first(roots):
        if type(node) is Aggregated or class_of(node) == "io.io.FusedIO":
            names += steps_of([node.node if type(node) is Aggregated else node.operands[0]])
        elif class_of(node) not in UNLISTED:
            names.append(name_of(node))
    return names
