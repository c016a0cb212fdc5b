"""The Mac that the tests of one file share."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.macos.mac import Mac


@pytest.fixture(scope="module")
def mac() -> Iterator[Mac]:
    with Mac.fresh() as started:
        yield started
