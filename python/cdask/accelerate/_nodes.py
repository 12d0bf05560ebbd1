"""The nodes that a plan adds to Dask's expressions."""
from __future__ import annotations

from typing import Any

from dask.base import tokenize
from dask.dataframe.dask_expr._expr import Expr
from dask.dataframe.dask_expr.io import FromGraph

from .._for_dask._dask_api import Alias


def from_tasks(tasks: Any, meta: Any, divisions: Any, keys: list[Any], name: str) -> Any:
    """`name` ends in a token, so Dask need not hash the tasks."""
    prefix, _, token = name.rpartition("-")
    return FromGraph(tasks, meta, divisions, keys, prefix, _determ_token=token)


class Aggregated(Expr):  # type: ignore[misc]
    """Hides a native aggregation with one partition from Dask, which would lower it to steps for each partition of its input."""

    _parameters = ["hidden"]  # noqa: RUF012

    @classmethod
    def of(cls, node: Any) -> Aggregated:
        return cls((node,), _determ_token=tokenize("hidden", node._name))

    @property
    def node(self) -> Any:
        return self.operands[0][0]

    @property
    def _meta(self) -> Any:
        return self.node._meta

    def _divisions(self) -> tuple[None, None]:
        return None, None

    def _layer(self) -> dict[Any, Any]:
        """Dask's own tasks, in case the data turn out to need them."""
        lowered, key = self.node.lower_completely().simplify(), (self._name, 0)
        return {**lowered.__dask_graph__(), key: Alias(key, (lowered._name, 0))}
