"""The oldest versions of other packages that cdask works with. A test holds pyproject.toml and the docs to this table."""
from __future__ import annotations

import importlib
import importlib.util
import os
import re
import sys

OLDEST = {"numpy": "1.26", "pandas": "2.2", "pyarrow": "16.0", "dask": "2025.4", "distributed": "2025.4"}


def release_of(version: str) -> tuple[int, ...]:
    """The first two numbers of a version."""
    return tuple(map(int, re.findall(r"\d+", version)[:2]))


def is_supported(package: str) -> bool:
    """Imports the package. A build without a tag, whose version begins with 0+, counts as new.   Errors: ImportError."""
    version = importlib.import_module(package).__version__
    return version.startswith("0+") or release_of(version) >= release_of(OLDEST[package])


def require(*packages: str) -> None:
    """Imports the packages.   Errors: ImportError, which names the version needed if one is too old."""
    for package in packages:
        if not is_supported(package):
            oldest, found = OLDEST[package], importlib.import_module(package).__version__
            raise ImportError(f"cdask needs {package} {oldest} or newer, but {found} is installed: "
                              f"pip install '{package}>={oldest}'")


def avoid_faulty_allocator() -> None:
    """The default allocator of pyarrow 25.0.0 crashes after the thread that imported pyarrow has ended (apache/arrow#50471), and
    tasks import it in threads. The version is found without an import, which not every program needs."""
    try:
        spec = None if "pyarrow" in sys.modules else importlib.util.find_spec("pyarrow")
    except ImportError:  # an import hook hides it
        return
    if spec and spec.origin and os.path.exists(os.path.dirname(spec.origin) + "-25.0.0.dist-info"):
        os.environ.setdefault("ARROW_DEFAULT_MEMORY_POOL", "system")
