"""Brings the reasons for which tasks declined their partitions to the report.

The results of those tasks belong to Dask, and they may run in any process. So they append to a file on their host."""
from __future__ import annotations

import contextlib
import json
import tempfile
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ._report import Entry


def note_decline(log: str | None, reason: Any) -> None:
    """`reason` is any value of JSON."""
    if log is not None:
        with contextlib.suppress(OSError), Path(tempfile.gettempdir(), log).open("a", encoding="utf-8") as file:
            file.write(json.dumps(reason) + "\n")


def take_declines(log: str) -> list[Any]:
    path, reasons = Path(tempfile.gettempdir(), log), []
    with contextlib.suppress(OSError):  # there were none, or another worker of this host has taken them
        reasons = list(map(json.loads, path.read_text("utf-8").splitlines()))
        path.unlink()
    return reasons


def open_log(entry: Entry, client: Any, report: Callable[[list[Any]], None]) -> str | None:
    """What tasks pass to note_decline(). `report` gets their reasons. None: the report cannot wait for them, or is off."""
    def close() -> None:
        found = [take_declines(log)] if client is None else client.run(take_declines, log, on_error="ignore").values()
        report([reason for some in found for reason in some])

    if not entry.is_shown or client is not None and entry.verb == "persist":
        return None
    log = f"cdask-declines-{uuid.uuid4().hex}"
    if entry.verb == "client.compute":
        entry.late_logs.append(close)
    else:
        entry.timers.callback(close)
    return log


def writer_log(entry: Entry, step: str, client: Any) -> str | None:
    def report(reasons: list[str]) -> None:
        for reason in sorted(set(reasons)):
            entry.is_whole = False
            entry.reasons.append(f"{step}, for some partitions: {reason}")

    return open_log(entry, client, report)
