"""A worker whose memory is full for good fails its tasks, also while it holds a result that is too small to be spilled."""
import sys

import pytest
from cluster import CDASK, TASKS, Process
from native_client import Client, Failure
from native_cluster import start  # noqa: F401


@pytest.mark.parametrize("program", [[CDASK], [sys.executable, "-m", "cdask"]], ids=["native", "python"])
def test_leak(start, program):  # noqa: F811
    cluster = start(0)
    worker = Process(*program, "worker", cluster.address, "--preload", TASKS, "--nthreads", 1, "--no-nanny",
                     "--memory-limit", "200MB", may_fork=False)
    cluster.processes.append(worker)
    worker.wait_for("Registered to:")
    with Client(cluster.address) as client:
        small = client.submit("test.fill", 100_000)
        client.wait(small)
        client.submit("test.leak", 180_000_000)
        worker.wait_for("Pausing worker")
        with pytest.raises(Failure, match=r"memory of worker .* is full"):
            client.gather([client.submit("test.add", 1, 2)])
        assert client.gather_bytes([small]) == [b"x" * 100_000]
