"""`make check ONLY=...`, `make quick` and `make release-check` choose the steps that they promise."""
import json
import subprocess

import check
import pytest
import release_check
import sampling
import tidy
from checks import sources, topics
from checks.outcome import verdict


@pytest.fixture
def git(tmp_path):
    def run(*words):
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org", *words], cwd=tmp_path, check=True)
    return run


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
    with pytest.raises(FileNotFoundError, match="test_absent_file.py"):
        check.named("python/tests", "abi absent_file")


def test_a_release_check_resumes_on_its_own_commit_only(tmp_path, git, capsys):
    def checked():
        (ran := tmp_path / "build/ran").write_text("")
        return release_check.check(tmp_path), tuple(ran.read_text().split())

    (tmp_path / "build").mkdir()
    (tmp_path / ".gitignore").write_text("build\n")
    (tmp_path / "Makefile").write_text(" ".join(release_check.STEPS) + ":\n\t@echo $@ | tee -a build/ran; test ! -e build/$@\n")
    git("init")
    with pytest.raises(SystemExit, match="commit or remove"):
        checked()
    git("add", ".")
    git("commit", "-m", "first")
    (tmp_path / "build/compat").touch()
    assert checked() == (False, release_check.STEPS) and "compat     FAILED" in capsys.readouterr().out
    (tmp_path / "build/compat").unlink()
    assert [checked(), checked()] == [(True, ("compat",)), (True, ())]
    git("commit", "--allow-empty", "-m", "second")
    assert checked() == (True, release_check.STEPS)


def test_tidy_takes_the_changes_since_a_commit_or_else_all_files(tmp_path, git):
    for name in "same.c", "committed.h", "edited.c", ".clang-tidy":
        (tmp_path / name).write_text("first")
    git("init")
    git("add", ".")
    git("commit", "-m", "release")
    assert sources.changes_to_tidy(tmp_path, "HEAD") == set()
    (tmp_path / "committed.h").write_text("second")
    git("commit", "-am", "change")
    for name in "edited.c", "new file.c":
        (tmp_path / name).write_text("second")
    assert sources.changes_to_tidy(tmp_path, "HEAD~") == {tmp_path / name for name in ("committed.h", "edited.c", "new file.c")}
    assert sources.changes_to_tidy(tmp_path, "0123abcd") is None
    (tmp_path / ".clang-tidy").write_text("second")
    assert sources.changes_to_tidy(tmp_path, "HEAD~") is None


def test_a_changed_header_is_tidied_in_the_files_that_include_it(tmp_path, monkeypatch):
    files = [tidy.ROOT / "src/base/error.c", tidy.ROOT / "src/io/csv/scan.c"]
    (commands := tmp_path / "commands.json").write_text(json.dumps([{"file": str(path), "command": ""} for path in files]))
    monkeypatch.setattr(tidy, "COMMANDS", commands)
    monkeypatch.setattr(tidy, "CACHE", tmp_path)
    monkeypatch.setattr(tidy, "PROGRAM", "false")  # complains of each file that it is given

    def examined(*names):
        return [file for file, complaint in tidy.tidy({tidy.ROOT / name for name in names}).items() if complaint]

    assert examined("src/base/error.h") == ["src/base/error.c", "src/io/csv/scan.c"]
    assert examined("src/io/csv/blocks.h") == examined("src/io/csv/scan.c") == ["src/io/csv/scan.c"]
    assert examined("README.md") == examined() == []


def test_each_turn_tidies_the_changes_and_eight_turns_tidy_all_files(monkeypatch):
    def tidied(turn, changes):
        monkeypatch.setattr(sources, "changes_to_tidy", lambda tree, commit: {last_release: changes}[commit])
        return sources.files_to_tidy(turn)

    last_release, header = sources.RELEASES.read_text().split()[-1], tidy.ROOT / "src/base/error.h"
    turns = [tidied(turn, {header}) for turn in range(5, 13)]
    assert set.intersection(*turns) == {header} and set.union(*turns) >= set(tidy.ROOT.glob("src/**/*.c"))
    assert tidied(None, {header}) is None and tidied(5, None) is None
    assert [part.args for turn in (None, 5) for part in check.rest_steps(turn).last["tidy"]] == [(None,), (5,)]


def test_the_step_tidies_the_files_of_its_turn(monkeypatch):
    monkeypatch.setattr(sources, "run", lambda *command: (True, ""))
    monkeypatch.setattr(sources, "files_to_tidy", lambda turn: {f"file of turn {turn}"})
    monkeypatch.setattr(sources, "tidy", lambda only: {file: f"{file}: a complaint" for file in only})
    assert sources.check_tidy(5) == verdict(["file of turn 5: a complaint"])


def test_tidy_forgets_a_clean_file_when_its_folder_gets_settings(tmp_path, monkeypatch):
    monkeypatch.setattr(tidy, "ROOT", tmp_path)
    (folder := tmp_path / "src").mkdir()
    (file := folder / "clean.c").write_text("int one;")
    before = tidy.fingerprint(file, "cc", "22")
    (folder / ".clang-tidy").write_text("Checks: '*'")
    assert tidy.fingerprint(file, "cc", "22") != before


def test_tidy_refuses_a_file_that_does_not_exist(monkeypatch):
    monkeypatch.setattr("sys.argv", ["tidy.py", str(tidy.ROOT / "src/base/error.c"), "src/base/eror.c"])
    with pytest.raises(SystemExit, match="There is no file src/base/eror.c"):
        tidy.main()


def test_the_steps_and_the_plugin_of_pytest_count_the_same_turns():
    assert topics.NTURNS == sampling.NTURNS
