"""`make check ONLY=...` and `make quick` choose the steps that they promise."""
import check
import pytest


def names(steps):
    return [name for kind in steps for name in kind]


@pytest.mark.parametrize("words, expected", [
    (["tidy"], ["tidy"]),
    (["format", "python style"], ["format", "python style"]),
    (["surface"], ["build release", "public surface"]),
    (["install"], ["build release", "install"]),
    (["thread sanitizer"], ["build thread sanitizer", "unit tests, thread sanitizer"]),
    (["seconds"], ["build fuzzers", "fuzzers, seconds"]),
])
def test_chosen_steps_come_with_their_builds(words, expected):
    assert names(check.chosen_steps(words)) == expected


def test_unknown_step_lists_the_steps():
    with pytest.raises(SystemExit, match=r"(?s)called 'tidyy'.*\n  tidy"):
        check.chosen_steps(["tidyy"])


def test_tables_name_what_exists():
    assert {*check.NEEDS, *filter(None, check.NEEDS.values())} <= set(names(check.all_steps()))
    assert [name for name in check.QUICK if not (check.ROOT / f"{name}.py").exists()] == []
