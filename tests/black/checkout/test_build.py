"""What a build says when something that it needs is not there."""
import os
import pathlib
import re
import subprocess
import sys

from command_line import ROOT

LIBRARIES = dict(line.split() for line in (ROOT / "cmake/libraries.txt").read_text().splitlines() if line[0] != "#")
# A build looks for the headers of these two: libbz2 has no file for pkg-config, and libcurl is loaded at run time.
BY_PKG_CONFIG = {name: debian for name, debian in LIBRARIES.items() if name not in ("bzip2", "libcurl")}
# Environment modules add libraries through these.
WITHOUT_PATHS = {name: value for name, value in os.environ.items() if name not in ("PKG_CONFIG_PATH", "CMAKE_PREFIX_PATH")}


def configure(folder: pathlib.Path, *options: str, **environment: str) -> str:
    """Configures the tree in `folder`, which fails; returns the error, with single blanks only."""
    done = subprocess.run(["cmake", "-S", ROOT, "-B", folder / "build", *options], check=False, text=True, timeout=300,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env={**WITHOUT_PATHS, **environment})
    assert done.returncode != 0
    return re.sub(r"\s+", " ", done.stdout[done.stdout.index("CMake Error"):])


def test_missing_libraries(tmp_path: pathlib.Path) -> None:
    """All of them are named at once, with the command that installs their Debian packages."""
    said = configure(tmp_path, "-DCDASK_INSTALLER=/usr/bin/apt-get", PKG_CONFIG_LIBDIR="/nowhere")
    listed = re.search(r"not installed, or not for developers: (.+?)\. ", said)
    assert listed and set(listed[1].split(", ")) == BY_PKG_CONFIG.keys()
    command = re.search(r"apt-get install ([\w. -]+?) Call Stack", said)
    assert command and set(command[1].split()) == set(BY_PKG_CONFIG.values())


def test_an_older_compiler_is_refused_with_the_remedy(tmp_path: pathlib.Path) -> None:
    """CMake takes the version from the compiler's macros."""
    older = "-U__GNUC__ -D__GNUC__=15 -U__clang_major__ -D__clang_major__=21"
    said = configure(tmp_path, CFLAGS=older)
    assert "cdask needs GCC 16 or Clang 22" in said and "Name a newer compiler in CC" in said


def test_readme_lists_what_a_build_needs() -> None:
    """The command that it shows installs all libraries."""
    command = re.search(r"apt-get install (.*?)\n\S", (ROOT / "README.md").read_text(), re.DOTALL)
    assert command
    assert set(LIBRARIES.values()) <= set(command[1].split())


def test_one_missing_library(tmp_path: pathlib.Path) -> None:
    """Only what is missing is named."""
    known = subprocess.run(["pkg-config", "--variable=pc_path", "pkg-config"], text=True, capture_output=True,
                           check=True).stdout.strip().split(":") + os.environ.get("PKG_CONFIG_PATH", "").split(":")
    folder = tmp_path / "known"
    folder.mkdir()
    for path in [path for place in known for path in sorted(pathlib.Path(place).glob("*.pc"))]:
        if path.name != "libuv.pc" and not (folder / path.name).exists():
            (folder / path.name).symlink_to(path)
    said = configure(tmp_path, "-DCDASK_INSTALLER=/usr/bin/apt-get", PKG_CONFIG_LIBDIR=str(folder))
    assert "not for developers: libuv. " in said
    assert "apt-get install libuv1-dev Call Stack" in said


def test_no_pkg_config(tmp_path: pathlib.Path) -> None:
    """Without pkg-config nobody knows what is there: it comes first, and all libraries with it."""
    said = configure(tmp_path, "-DCDASK_INSTALLER=/usr/bin/apt-get", "-DCMAKE_DISABLE_FIND_PACKAGE_PkgConfig=TRUE")
    assert "needs the program pkg-config" in said
    assert "apt-get install pkg-config liblz4-dev" in said


def test_another_system(tmp_path: pathlib.Path) -> None:
    """Fedora's installer is asked for pkg-config's own names."""
    said = configure(tmp_path, "-DCDASK_INSTALLER=/usr/bin/dnf", PKG_CONFIG_LIBDIR="/nowhere")
    assert "dnf install 'pkgconfig(libunwind)' 'pkgconfig(libxxhash)'" in said


def test_pip(tmp_path: pathlib.Path) -> None:
    """pip shows the same."""
    done = subprocess.run([sys.executable, "-m", "pip", "wheel", "--no-deps", "--no-build-isolation", "-w", tmp_path,
                           f"--config-settings=build-dir={tmp_path / 'build'}", ROOT], check=False, text=True, timeout=300,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          env={**WITHOUT_PATHS, "PKG_CONFIG_LIBDIR": "/nowhere"})
    assert done.returncode != 0
    assert "cdask needs libraries that are not installed" in done.stdout
    assert all(library in done.stdout for library in BY_PKG_CONFIG)


def test_package_that_names_a_relative_folder(tmp_path: pathlib.Path) -> None:
    """As msgpack-c of Debian 13 does."""
    (tmp_path / "include").mkdir()
    (tmp_path / "msgpack.pc").write_text(f"prefix={tmp_path}\nName: m\nDescription: m\nVersion: 6\nCflags: -Iinclude -I/absent\n")
    subprocess.run(["cmake", "-G", "Ninja", "-S", ROOT, "-B", tmp_path / "build"], check=True, timeout=300,
                   env={**os.environ, "PKG_CONFIG_PATH": f"{tmp_path}:{os.environ.get('PKG_CONFIG_PATH', '')}"})
    assert str(tmp_path / "include") in (tmp_path / "build/compile_commands.json").read_text()
