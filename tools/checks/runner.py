"""Runs the steps on as many lanes as the machine allows, and prints a line when a step ends."""
from __future__ import annotations

import contextlib
import threading
import time
from collections import deque
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import interpreters
from jobs import jobs

from .outcome import PYTHON, Outcome, Part, one_test, say, total
from .python_tests import environment_of_tests
from .skips import fail_unlisted

Named = dict[str, list[Part]]  # the parts of each step
Queue = deque[tuple[str, Part]]

# Tests wait a lot, so two more lanes than processors keep those busy. More would make tests late that look at the clock.
SPARE_LANES = 2
LANE_MEGABYTES = 2000
LANES_MAX = 12  # each starts threads for all processors, and shared machines limit their number


class Steps(NamedTuple):
    sources: Named  # need no build, and fill the gaps that builds leave
    builds: Named  # one after the other, since each keeps all processors busy
    waiting: Named  # tests that often wait for clusters or the clock
    computing: Named  # tests that do not
    last: Named  # take the time that the tests leave


def queue_of(steps: Named) -> Queue:
    return deque((name, part) for name, parts in steps.items() for part in parts)


class Run:
    def __init__(self, steps: Steps, is_strict: bool) -> None:
        self.steps, self.is_strict = steps, is_strict
        self.nparts = {name: len(parts) for kind in steps for name, parts in kind.items()}
        self.outcomes: dict[str, list[Outcome]] = {name: [] for name in self.nparts}
        self.seconds = dict.fromkeys(self.nparts, 0.0)
        self.lock = threading.Lock()

    def run_part(self, name: str, part: Part) -> Outcome:
        start = time.monotonic()
        try:
            outcome = fail_unlisted(name, part()) if self.is_strict else part()
        except Exception as problem:  # the other steps go on
            outcome = one_test(False, f"{type(problem).__name__}: {problem}")
        if outcome.failed and outcome.output:
            say(f"FAILED in {name}:\n{outcome.output}")
        with self.lock:
            self.seconds[name] += time.monotonic() - start
            self.outcomes[name].append(outcome)
            if len(self.outcomes[name]) == self.nparts[name]:
                self.finish_step(name)
        return outcome

    def finish_step(self, name: str) -> None:
        if not any(one.passed or one.failed for one in self.outcomes[name]):
            say(f"FAILED in {name}: it ran no test")
            self.outcomes[name].append(Outcome(failed=1))
        passed, failed, _, skipped, _ = total(self.outcomes[name])
        say(f"{name:32}{self.seconds[name]:7.1f} s {passed:6} passed"
            + f", {len(skipped)} skipped" * bool(skipped) + f", {failed} FAILED" * bool(failed))

    def left_out(self) -> dict[str, int]:
        """By step."""
        return {name: count for name, outcomes in self.outcomes.items() if (count := total(outcomes).left_out)}

    def drain(self, *queues: Queue) -> None:
        for queue in queues:
            with contextlib.suppress(IndexError):  # it is empty
                while True:
                    self.run_part(*queue.popleft())

    def perform(self) -> Outcome:
        """After a failed build no test runs, since it would test the build before."""
        queues = sources, builds, waiting, computing, last = [queue_of(kind) for kind in self.steps]
        nlanes = min(jobs(LANE_MEGABYTES, SPARE_LANES), LANES_MAX)
        with ThreadPoolExecutor(1) as background, ThreadPoolExecutor(nlanes) as lanes:
            try:
                running = [background.submit(self.drain, sources)]
                if not any(self.run_part(name, part).failed and name.startswith("build ") for name, part in builds):
                    if waiting:
                        interpreters.start_parent(PYTHON, environment_of_tests())  # it ends with the thread that starts it
                    # One lane begins with the tests that compute, so that the processors are busy while others wait.
                    running += [lanes.submit(self.drain, computing, waiting), background.submit(self.drain, last),
                                *(lanes.submit(self.drain, waiting, computing) for _ in range(nlanes - 1))]
                for lane in running:
                    lane.result()
            finally:  # after Ctrl-C, nothing more starts
                for queue in queues:
                    queue.clear()
        return total(outcome for outcomes in self.outcomes.values() for outcome in outcomes)
