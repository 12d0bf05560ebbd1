"""Another name for a part of _conversion."""
from ..._conversion._pandas_schema import plain_labels  # noqa: F401
