"""Other names for parts of _conversion."""
from __future__ import annotations

from typing import Any

from ..._conversion._inference import type_of, types_of  # noqa: F401
from ..._conversion._pandas_schema import PandasSchema, as_for_user, is_restored, receiving, restored_by, restoring  # noqa: F401
from ..._conversion._retyping import with_types  # noqa: F401

Restored = PandasSchema


def plain(data: Any, types: dict[Any, Any]) -> Any:
    return PandasSchema.of_example(data, types).encode(data)
