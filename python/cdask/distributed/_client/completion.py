"""Collects futures in the order in which they are done, for `wait`, `as_completed` and progress bars."""
import collections
import threading

from ... import _abi
from ..._binding._signals import acquire
from ..._binding._waiting import waited
from .gathering import handles_of


class Tally:
    """A queue of futures that are done."""

    def __init__(self):
        self.lock = threading.RLock()
        self.done = collections.deque()
        self.listeners = []  # called once, with the lock held

    def add(self, future):
        future._when_done(self._take)

    def _take(self, future):
        with self.lock:
            self.done.append(future)
            listeners, self.listeners = self.listeners, []
            for listener in listeners:
                listener()

    def next(self, end):
        """Waits for the next future that is done.   Errors: TimeoutError."""
        while True:
            with self.lock:
                if self.done:
                    return self.done.popleft()
                (has_changed := threading.Lock()).acquire()
                self.listeners.insert(0, has_changed.release)  # before that of a closed event loop, which raises
            if not acquire(has_changed, end):
                raise TimeoutError("not done in time")


def until(futures, count, end):
    """Waits until `count` futures are done."""
    tally, left = Tally(), count - sum(future.done() for future in futures)
    if left <= 0:
        return
    for future in futures:
        tally.add(future)
    try:
        for _ in range(count):
            tally.next(end)
    except TimeoutError:
        _explain([future for future in futures if not future.done()])
        raise


def _explain(pending):
    """Raises a TimeoutError that says more than ours, where the cluster knows what futures wait for."""
    if pending:
        handles, client = handles_of(pending), pending[0]._client._open()
        waited(lambda options, error: _abi.dk_client_wait(client, handles, len(handles), options, error), 0)
