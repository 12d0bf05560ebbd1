"""What tasks log to "distributed.worker" is in the worker's log, which ``client.get_worker_logs()`` gives.

Source: distributed.node.Node, distributed.config.
"""
from __future__ import annotations

import logging

from .. import _abi, _context

_worker = logging.getLogger("distributed.worker")
_above = (logging.getLogger("distributed"), logging.getLogger())


class _Keeper(logging.Handler):
    """Gives the lines to the workers that run in this process."""

    def emit(self, record: logging.LogRecord) -> None:
        text = self.format(record).encode(errors="replace")
        _abi.dk_worker_log(_context.current(), record.levelname.encode(errors="replace"), text)
        last = logging.lastResort
        if last and record.levelno >= last.level and not any(logger.handlers for logger in _above):
            last.handle(record)  # which Python leaves out where there is a handler


_keeper = _Keeper()


def keep(level: int | None = None) -> None:
    """Begins to keep them.

    Parameters
    ----------
    level : int, optional
        The lowest that is logged, unless the program or Dask's settings say another one.
    """
    if _keeper not in _worker.handlers:
        _worker.addHandler(_keeper)
    if level is not None and _above[0].level == logging.NOTSET:
        _above[0].setLevel(level)
