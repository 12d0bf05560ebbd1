"""What cannot be installed stops `make check` and is named, what is too old is replaced, and jobs follow a container's limits."""
import os
import shlex
import shutil
import subprocess
import sys

import pytest
from cluster import ROOT

GB = 1 << 30


def write(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(f"{text}\n")


def make_check(folder, files):
    """Runs it in a checkout that needs only what `files` say, without apt and without an index of packages."""
    shutil.copytree(ROOT / "tools", folder / "tools")
    for name in "Makefile", ".python-version":
        shutil.copy(ROOT / name, folder)
    write(folder, {"cmake/libraries.txt": "", "tools/bootstrap/packages.txt": "check program:sh dash -", **files})
    env = os.environ | {"CDASK_APT": "no", "PIP_NO_INDEX": "1", "PATH": f"{os.path.dirname(sys.executable)}:{os.environ['PATH']}"}
    done = subprocess.run(["make", "check"], cwd=folder, env=env, text=True, capture_output=True, timeout=240)
    assert done.returncode and "0 failed" not in done.stdout
    return done


def test_missing_program_is_named_with_its_command(tmp_path):
    done = make_check(tmp_path, {"tools/bootstrap/packages.txt": "check program:sh dash -\ncheck program:absent its-package -"})
    assert "could not install program absent.\n" in done.stderr and "apt-get install its-package\n" in done.stderr
    assert not (tmp_path / "build/venv").exists()


def test_pin_that_cannot_be_installed(tmp_path):
    """A missing optional program is only mentioned."""
    done = make_check(tmp_path, {"tests/requirements.txt": "pandas==0.0.0.1",
                                 "tools/bootstrap/packages.txt": "check? program:absent its-package -"})
    assert "apt-get install its-package\n" in done.stdout
    assert "pandas==0.0.0.1" in done.stderr and "pip install -r tests/requirements.txt" in done.stderr
    assert not list(tmp_path.glob("build/venv/*.installed"))


def write_programs(folder, scripts):
    write(folder, {name: f"#!/bin/sh\n{script}" for name, script in scripts.items()})
    for name in scripts:
        (folder / name).chmod(0o755)


def compiler_posing_as(*macros):
    """The real one, with other versions in its macros."""
    options = " ".join(["-w", "-U__GNUC__", "-U__clang__", "-U__clang_major__", *(f"-D{one}" for one in macros)])
    return f'PATH={shlex.quote(os.environ["PATH"])} exec {os.environ.get("CC") or "cc"} {options} "$@"'


@pytest.mark.parametrize("macros, chosen", [
    (["__GNUC__=15"], "clang-22"), (["__GNUC__=16"], ""),
    (["__GNUC__=4", "__clang__", "__clang_major__=18"], "clang-22"), (["__GNUC__=4", "__clang__", "__clang_major__=23"], "")])
def test_clang_22_takes_the_place_of_an_old_compiler(tmp_path, macros, chosen):
    write_programs(tmp_path, {"bin/cc": compiler_posing_as(*macros), "bin/clang-22": "exit 1"})
    shutil.copytree(ROOT / "tools", tmp_path / "tools")
    shutil.copy(ROOT / ".python-version", tmp_path)
    env = os.environ | {"CC": "", "PATH": f"{tmp_path}/bin:{os.environ['PATH']}"}
    assert subprocess.check_output([tmp_path / "tools/shell.sh", "-c", 'printf %s "$CC"'], env=env, text=True) == chosen


def test_builds_forget_a_compiler_that_is_old_or_gone(tmp_path):
    write_programs(tmp_path, {name: compiler_posing_as(f"__GNUC__={version}")
                              for name, version in {"old": 12, "new": 16, "gone": 16}.items()})
    write(tmp_path, {"CMakeLists.txt": "cmake_minimum_required(VERSION 4.4)\nproject(any C)",
                     "cross.cmake": f"set(CMAKE_C_COMPILER {tmp_path}/old)"})
    for name, compiler, *options in [("old", "old"), ("new", "new"), ("gone", "gone"), ("launched", "new"),
                                     ("cross", "new", "--toolchain", "cross.cmake")]:
        subprocess.run(["cmake", "-G", "Ninja", "-B", f"build/{name}", *options], cwd=tmp_path, check=True,
                       env=os.environ | {"CC": f"{'env ' * (name == 'launched')}{tmp_path / compiler}"})
    (tmp_path / "gone").unlink()
    make_check(tmp_path, {"tests/requirements.txt": "pandas==0.0.0.1"})
    assert sorted(path.parent.name for path in tmp_path.glob("build/*/CMakeCache.txt")) == ["launched", "new"]


def test_packages_of_conda_are_replaced_when_other_versions_are_wanted(tmp_path):
    write_programs(tmp_path, {"micromamba": 'shift 7; mkdir "$1"; shift; echo "$@"'})
    script = f'for part in paths conda; do . "{ROOT}/tools/bootstrap/$part.sh"; done; PATH=$PWD:$PATH\n' + "".join(
        f'conda_create "$PWD/prefix" {packages}\n' for packages in ("gcc=14 zlib", "gcc=14 zlib", "gcc=16 zlib", "gcc=16 zlib"))
    assert subprocess.check_output(["bash", "-ec", script], cwd=tmp_path, text=True) == "gcc=14 zlib\ngcc=16 zlib\n"


@pytest.mark.parametrize("groups, limits, expected", [
    ("0::/", {"cpu.max": "max 100000", "memory.max": "max"}, [64, 66]),
    ("0::/", {"cpu.max": "250000 100000"}, [3, 5]),
    ("0::/job/step", {"job/cpu.max": "400000 100000", "job/step/cpu.max": "max 100000"}, [4, 6]),
    ("0::/job", {"job/memory.max": "max", "job/memory.high": 8 * GB}, [8, 8]),
    ("0::/", {"memory.max": GB // 2}, [1, 1]),
    ("2:cpu,cpuacct:/hidden", {"cpu,cpuacct/cpu.cfs_quota_us": 200000, "cpu,cpuacct/cpu.cfs_period_us": 100000}, [2, 4]),
    ("1:cpu:/\n2:memory:/job", {"cpu/cpu.cfs_quota_us": -1, "cpu/cpu.cfs_period_us": 100000,
                                "memory/memory.limit_in_bytes": 2**63 - 4096, "memory/job/memory.limit_in_bytes": 3 * GB},
     [3, 3]),
])
def test_jobs_in_a_container_on_a_large_host(tmp_path, groups, limits, expected):
    write(tmp_path, {"proc/self/cgroup": groups, "proc/meminfo": f"MemTotal:  {256 << 20} kB", "nproc": "#!/bin/sh\necho 64"})
    write(tmp_path / "sys/fs/cgroup", limits)
    (tmp_path / "nproc").chmod(0o755)
    env = {"CDASK_TEST_SYSTEM_ROOT": str(tmp_path), "PATH": f"{tmp_path}:{os.environ['PATH']}"}
    assert [int(subprocess.check_output([ROOT / "tools/jobs.sh", "1024", extra], env=env)) for extra in "02"] == expected
