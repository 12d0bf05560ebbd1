"""A pytest plugin that runs on threads what tests ask of the processes scheduler.

The address sanitizer does not take its locks before a fork. If a thread of pyarrow's allocates just then, the child hangs.
"""
import sys


def pytest_collection_finish():
    if compute := sys.modules.get("cdask._compute"):
        name_of = compute.scheduler_name
        compute.scheduler_name = lambda chosen: name_of("threads" if chosen == "processes" else chosen)
