"""Python's warnings in the tasks of a worker process go to the clients that wait for these tasks."""
from __future__ import annotations

import contextvars
import sys
import warnings
from typing import Any

from .. import _abi

is_sent = contextvars.ContextVar("is_sent", default=False)  # the current warning has gone to the clients in another way


def forward() -> None:
    """Starts forwarding. The workers of a LocalCluster share their client's terminal, so they do not also print them."""
    show, is_local = warnings.showwarning, "--parent-fd" in sys.argv

    def send(message: Warning | str, category: type[Warning], *args: Any, **kwargs: Any) -> None:
        text = str(message).encode(errors="replace")
        classes = " ".join(f"{kind.__module__}:{kind.__name__}" for kind in category.__mro__).encode(errors="replace")
        if is_sent.get() or not (_abi.dk_worker_warn(text, classes) and is_local):
            show(message, category, *args, **kwargs)

    warnings.showwarning = send


def rebuilt(text: str, classes: str) -> Warning:
    """An instance of the first class that this process has imported, and that takes a message."""
    for name in classes.split():
        module, _, attribute = name.partition(":")
        try:
            warning = getattr(sys.modules[module], attribute)(text)
        except Exception:
            continue
        if isinstance(warning, Warning):
            return warning
    return UserWarning(text)
