"""Tells whether this process is the program's own, or one that the library has forked, and prepares the latter."""
import _warnings
import contextlib
import logging  # noqa: F401  (for the order of the hooks in _guard_warnings())
import os
import sys
import threading

_owner = None  # the process that starts computations under processes
_worker = None  # the last process that the library has forked
_here = threading.local()  # .is_forking: whether the library is forking processes in this thread


@contextlib.contextmanager
def forking(is_forking=True):
    """Within it, the processes that this thread forks are the library's."""
    before, _here.is_forking = getattr(_here, "is_forking", False), is_forking
    try:
        yield
    finally:
        _here.is_forking = before


def _begin_child():
    """Gives a process of the library random numbers of its own, as Python's `random` does by itself. Other children have
    those that the program gave them."""
    global _worker
    if getattr(_here, "is_forking", False):
        _here.is_forking, _worker = False, os.getpid()
        random = sys.modules.get("numpy.random")
        if not hasattr(random, "get_bit_generator"):
            return  # nobody has imported it, or a thread was about to
        lock = random.get_bit_generator().lock
        if lock.acquire(blocking=False):  # else another thread was drawing, which is not here to let go
            lock.release()
            random.seed()


def _prepare_child():
    """A worker that is forked during a computation would repeat the buffered output of callbacks."""
    if getattr(_here, "is_forking", False):
        flush()


def _forget_unfinished_imports() -> None:
    """A child has only the thread that forked, and would wait forever for a module that another thread was importing. If that
    thread was importing a module of cdask's, the child treats its imports as failed, and so runs them again when it needs them.
    Having the fork wait instead could deadlock: the import may need a lock that the forking thread holds."""
    locks = getattr(sys.modules["importlib._bootstrap"], "_module_locks", {})  # no public function shows them
    owners = {name: getattr(lock(), "owner", None) for name, lock in locks.copy().items()}
    lost = {owner for name, owner in owners.items() if name.partition(".")[0] == "cdask"} - {threading.get_ident()}
    for name, owner in owners.items():
        if lost and (owner is None or owner in lost):  # None: a thread was about to take the lock, or to release it
            locks.pop(name, None)
            if getattr(getattr(sys.modules.get(name), "__spec__", None), "_initializing", False):
                del sys.modules[name]


def _guard_warnings() -> None:
    """Since 3.14 Python's warnings have a lock, which most calls of pandas take. A child cannot reset it, so a fork waits for it,
    as it does for that of logging. Hooks run in reverse, and so take the locks in the order that threads do: those of guarded(),
    under which pandas may be called, then this one, and then that of logging, which may show a warning."""
    internals = vars(_warnings)  # no public function reaches the lock

    def release() -> None:
        with contextlib.suppress(RuntimeError):  # in case Python has reset it
            internals["_release_lock"]()

    if "_acquire_lock" in internals:
        os.register_at_fork(before=internals["_acquire_lock"], after_in_parent=internals["_release_lock"], after_in_child=release)


_guard_warnings()
os.register_at_fork(after_in_child=_forget_unfinished_imports)
os.register_at_fork(before=_prepare_child, after_in_child=_begin_child)


def guarded(lock):
    """Returns the lock, which from now on no other thread has while this process forks: the new process, which has only the
    thread that forked, would wait for it for ever. Whoever has it must not fork."""
    os.register_at_fork(before=lock.acquire, after_in_parent=lock.release, after_in_child=lock.release)
    return lock


def own():
    """Declares this process to be the program's own, even if it was forked from another one."""
    global _owner
    _owner = os.getpid()


def is_owner():
    return _owner == os.getpid()


def is_worker() -> bool:
    """Whether this process was forked by the library."""
    return _worker == os.getpid()


def is_forked():
    """Whether this process was forked by the library, or by somebody else from a process that has
    computed under processes."""
    return _owner not in (None, os.getpid())


def flush():
    """Flushes the output streams, which the library's processes do not do when they end."""
    for stream in (sys.stdout, sys.stderr):
        try:  # after each task, where contextlib.suppress() would cost more than the rest
            stream.flush()
        except (AttributeError, OSError, ValueError):  # missing, closed or broken streams
            pass
