"""A pytest plugin that divides each file into the sample that `make check` runs, and the rest.

The sample has the first case of every few test functions, so it is the same on every machine. With --turn, the cases of the long
functions in tests/sweeps.txt take turns, but for those of the sample.
"""
import os
import zlib

import pytest

NTURNS = 8
MARKERS = ["always: the sample has all of its cases",
           "slow: the sample takes it only from a file that has nothing else",
           "uninstrumented: it measures, limits or crashes a process, which sanitizers and coverage distort",
           "outside: it needs a server, a browser or a compiler that only `make check-all` installs"]


def pytest_addoption(parser):
    parser.addoption("--part", choices=("main", "rest"), help="run the sample of `make check`, or all other tests")
    parser.addoption("--sample", action="store_true", help="run the first case of every fifth test, slow ones and servers too")
    parser.addoption("--every", type=int, default=1, metavar="N", help="run every Nth case")
    parser.addoption("--first", type=int, default=0, metavar="N", help="with --every: begin at case N, modulo that number")
    parser.addoption("--turn", type=int, metavar="N", help="run the Nth eighth of each function in tests/sweeps.txt")


def pytest_configure(config):
    for marker in MARKERS:
        config.addinivalue_line("markers", marker)
    if config.getoption("--part") == "main":
        os.environ["CDASK_TEST_NO_SERVERS"] = "1"  # so that a missing marker shows where the servers are installed, too


def without(marker, items):
    return [item for item in items if not item.get_closest_marker(marker)]


def function_of(item):
    return item.nodeid.partition("[")[0]


def out_of_turn(config, items):
    """The cases are shuffled, so that no turn has only one value of a parameter. Functions begin at different turns, so that
    those with few cases do not all run in the same."""
    turn = config.getoption("--turn")
    if turn is None:
        return set()
    sweeps = {line: [] for line in (config.rootpath / "tests/sweeps.txt").read_text().splitlines()}
    for item in sorted(items, key=lambda item: zlib.crc32(item.name.encode())):
        sweeps.get(function_of(item), []).append(item)
    return {item for name, cases in sweeps.items() for i, item in enumerate(cases, zlib.crc32(name.encode()))
            if (i - turn) % NTURNS}


def first_cases(items, stride):
    firsts = {}
    for item in items:
        firsts.setdefault(function_of(item), item)
    return {*list(firsts.values())[::stride], *(item for item in items if item.get_closest_marker("always"))}


def main_part(items):
    possible = without("outside", items)
    return first_cases(without("slow", possible) or possible[:1], 10)


def sample_of(items, choose):
    files = {}
    for item in items:
        files.setdefault(item.path, []).append(item)
    return {item for tests in files.values() for item in choose(tests)}


# Before -k deselects tests, and before pytest reorders them by their fixtures.
@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config, items):
    every = config.getoption("--every")
    taken = items[config.getoption("--first") % every::every]
    waiting, chosen = out_of_turn(config, taken) - sample_of(taken, main_part), chosen_part(config, taken)
    due = chosen if config.getoption("--part") == "rest" else items  # `make check` has run the others
    kept = set(chosen) - waiting
    config.hook.pytest_deselected(items=[item for item in due if item not in kept])
    items[:] = [item for item in chosen if item in kept]


def chosen_part(config, items):
    part = config.getoption("--part")
    if not part and not config.getoption("--sample"):
        return items
    sample = sample_of(items, main_part if part else lambda tests: first_cases(tests, 5))
    return [item for item in items if (item in sample) != (part == "rest")]
