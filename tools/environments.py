"""The Python environments of `make matrix`, with cdask's wheel installed in each. They lie outside the checkout."""
from __future__ import annotations

import fcntl
import functools
import hashlib
import os
import shutil
import subprocess
import tempfile
import threading
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

from layers import REMEMBERED, ROOT

PYTHON = ROOT / "build/venv/bin/python"  # has the installers
PIP: list[str | Path] = [PYTHON, "-m", "pip", "--disable-pip-version-check"]


class Environment(NamedTuple):
    conda: str  # packages of conda-forge, with the interpreter
    pypi: str


TEST_TOOLS = "pytest==9.2.0 pytest-timeout==2.4.0 hypothesis==6.168.5 psutil cryptography scipy xarray ipython SQLAlchemy"

# The first has the oldest version of everything that cdask supports, and the last the newest.
ENVIRONMENTS = {
    "oldest": Environment(
        "python=3.10",
        "pandas==2.2.0 numpy==1.26.0 pyarrow==16.0.0 dask[array,distributed]==2025.4.0 "
        "polars==2.0.0 duckdb==1.5.6 narwhals==2.28.0 matplotlib tables lz4 zstandard botocore psycopg[binary] PyMySQL"),
    "pandas-2.3": Environment(
        "python=3.11",
        "pandas==2.3.3 numpy==2.2.6 pyarrow==20.0.0 dask[array,distributed]==2025.10.0 "
        "polars==2.2.0 duckdb==2.0.1 matplotlib==3.10.9 tables lz4 zstandard botocore"),
    "conda": Environment(
        "python=3.13 pandas=3.0 numpy=2 pyarrow dask-core=2026.1 distributed=2026.1 lz4 zstandard",
        "polars==2.2.0 duckdb==2.0.1 matplotlib"),
    "free-threaded": Environment(
        "python-freethreading=3.14",
        "pandas==3.0.6 numpy==2.5.5 pyarrow==27.0.0 dask[array,distributed]==2026.3.0 matplotlib"),
    "newest": Environment(
        "python=3.15",
        "pandas==3.1.2 numpy==2.6.0 pyarrow==27.0.0 dask[array,distributed]==2027.1.0 zarr==3.5.0 "
        "polars==2.2.0 duckdb==2.0.1 narwhals==2.28.0 matplotlib zstandard psycopg[binary] PyMySQL"),
}

_installing = threading.RLock()


def run(*command: str | Path, env: Mapping[str, str] | None = None) -> None:
    """Errors: RuntimeError, with what the command printed."""
    done = subprocess.run(command, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if done.returncode:
        raise RuntimeError(f"{' '.join(map(str, command))}\n{done.stdout}")


@functools.cache
def _folder() -> tempfile.TemporaryDirectory[str]:
    return tempfile.TemporaryDirectory(prefix="cdask-matrix-")


def wheel() -> Path:
    """What `pip install .` installs. It is compiled as the release is, and by the same name, so that ccache knows the files."""
    with _installing:
        folder = Path(_folder().name)
        if not any(folder.glob("*.whl")):
            run(*PIP, "wheel", "-q", "--no-deps", "--no-build-isolation", "-w", folder, "--config-settings",
                "cmake.define.CMAKE_C_FLAGS_RELEASE=-O3 -g", ROOT, env={"CC": "cc", **os.environ})
        return next(folder.glob("*.whl"))


def interpreter_of(environment: Environment) -> Path:
    """conda-forge's packages are installed once for all checkouts."""
    prefix = REMEMBERED / "conda" / hashlib.sha256(environment.conda.encode()).hexdigest()[:16]
    prefix.parent.mkdir(parents=True, exist_ok=True)
    with open(prefix.with_suffix(".lock"), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (prefix / "installed").exists():
            shutil.rmtree(prefix, ignore_errors=True)
            run(PYTHON, ROOT / "tools/conda_install.py", prefix, *environment.conda.split())
            (prefix / "installed").touch()
    return prefix / "bin/python"


def python_of(name: str) -> Path:
    """The interpreter of an environment, which the first call makes. It lasts as long as this process."""
    with _installing:
        environment, folder = ENVIRONMENTS[name], Path(_folder().name) / name
        if not (folder / "bin/cdask").exists():
            run(interpreter_of(environment), "-m", "venv", "--without-pip", "--system-site-packages", folder)
            run(*PIP, "--python", folder / "bin/python", "install", "-q", "--no-compile", "--only-binary", ":all:", wheel(),
                *TEST_TOOLS.split(), *environment.pypi.split())
        return folder / "bin/python"
