"""Two builds of cdask, each in a process of its own: the trees $CDASK_OLD_TREE and $CDASK_NEW_TREE (default: this one)."""
import os
from collections.abc import Iterator

import pytest
from builds import ROOT, Build


@pytest.fixture(scope="module")
def old() -> Iterator[Build]:
    if "CDASK_OLD_TREE" not in os.environ:
        pytest.fail("These tests need an earlier build: run `make compat ONLY=upgrade`.")
    with Build(os.environ["CDASK_OLD_TREE"]) as build:
        yield build


@pytest.fixture(scope="module")
def new() -> Iterator[Build]:
    with Build(os.environ.get("CDASK_NEW_TREE", ROOT)) as build:
        yield build
