"""A user's function with any `meta`, a look, an unused column or an earlier computation changes no program's answer.

The check runs 150 programs, `make differential` 20,000, and CDASK_DIFFERENTIAL_PARTS=n pytest ... n times 500. Each part lists
all of its failing seeds. CDASK_DISTURBED_SEEDS=7,12 pytest -s ... runs only these, on threads and on a cluster: it prints each
program, and shrinks one that fails.
"""
import os

import disturbances
import disturbed_runs
import pytest

import cdask
from cdask.distributed import Client, LocalCluster

PROGRAMS = 25  # a part
PARTS = 20 * int(os.environ.get("CDASK_DIFFERENTIAL_PARTS", "0")) or 6
REPLAYED = [int(seed) for seed in os.environ.get("CDASK_DISTURBED_SEEDS", "").replace(",", " ").split()]
CASES = ([(place, seed) for place in ("threads", "cluster") for seed in REPLAYED]
         or [("cluster" if part % 10 == 5 else "threads", part * PROGRAMS) for part in range(PARTS)])


@pytest.fixture(scope="module")
def cluster():
    with LocalCluster(n_workers=2, threads_per_worker=1, dashboard_address=None) as started:
        yield started


@pytest.fixture
def scheduler(request):
    with Client(request.getfixturevalue("cluster")) if request.param == "cluster" else cdask.config.set(scheduler="threads"):
        yield


def replay(seed, folder):
    program = disturbances.draw(seed)
    print(f"\n{program.tables['df']}\n{disturbed_runs.text_of(program, folder)}")
    if fault := disturbed_runs.fault_of(program, folder):
        program, fault = disturbed_runs.shrunk(program, fault, folder)
        raise AssertionError(f"seed {seed}, shrunk:\n{disturbed_runs.text_of(program, folder)}") from fault


def run_part(seeds, folder):
    reports, unjudged = {}, []
    for seed in seeds:
        program = disturbances.draw(seed)
        if (fault := disturbed_runs.fault_of(program, folder)) and disturbed_runs.fails_undisturbed(program, folder):
            unjudged.append(seed)
        elif fault:
            reports[seed] = f"seed {seed}: {fault!r:.300}\n{disturbed_runs.text_of(program, folder)}"
    if unjudged:
        print(f"The seeds {unjudged} fail even undisturbed.")
    if reports:
        pytest.fail("\n\n".join([f"CDASK_DISTURBED_SEEDS={','.join(map(str, reports))}", *reports.values()]), pytrace=False)
    assert len(unjudged) <= len(seeds) // 8


@pytest.mark.filterwarnings("ignore")
@pytest.mark.parametrize(("scheduler", "first_seed"), CASES, indirect=["scheduler"])
def test_disturbed(scheduler, first_seed, tmp_path):
    if REPLAYED:
        replay(first_seed, tmp_path)
    else:
        run_part(range(first_seed, first_seed + PROGRAMS), tmp_path)
