"""Examples keep in containers what they promise on hosts: the same classes of tests/examples.

These have what differs there: several workers, beat, Flower, release commands and a database.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.examples.promises.canvas import Canvas
from tests.examples.promises.django_tables import DjangoTables
from tests.examples.promises.hello import HelloCelery
from tests.support.contained_example import ContainedExample
from tests.support.example import Deployed

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]


@pytest.fixture(scope="class")
def example(
    request: pytest.FixtureRequest, images: None, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[ContainedExample]:
    """A stack of its own for each; nothing of it is left afterwards."""
    found = ContainedExample.write(tmp_path_factory.mktemp("example"), request.cls.name)
    try:
        yield found
    finally:
        found.checkout.forget()


def contained(name: str, promises: type) -> type:
    """A class of tests: what every example keeps, and what this one promises beyond."""
    return type(f"Test{promises.__name__}Contained", (promises, Deployed), {"name": name})


TestHelloCeleryContained = contained("hello_celery", HelloCelery)
TestCanvasContained = contained("canvas", Canvas)
TestDjangoTablesContained = contained("django_tables", DjangoTables)
