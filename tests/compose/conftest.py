"""One stack in containers for each file of tests, on ports of its own beside whatever runs here."""

from __future__ import annotations

from collections.abc import Generator, Iterator

import pytest

from tests.support import contained
from tests.support.contained import Contained
from tests.support.docker import docker


@pytest.fixture(scope="session")
def images(request: pytest.FixtureRequest) -> Iterator[None]:
    """Every image of compose.yaml, whether or not a registry answers."""
    if reason := contained.why_not():
        if request.config.getoption("--require-hosts"):
            raise AssertionError(reason)
        pytest.skip(reason)
    with contained.held_images():
        yield


@pytest.fixture(scope="module")
def stack(images: None, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Contained]:
    """An environment whose stack is not up yet; nothing of it is left afterwards."""
    found = Contained.write(tmp_path_factory.mktemp("contained"))
    try:
        yield found
    finally:
        found.forget()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Add the containers' last log lines to a failure, since the containers are removed afterwards."""
    report = yield
    for value in getattr(item, "funcargs", {}).values() if report.failed else ():
        if isinstance(found := getattr(value, "checkout", value), Contained):
            for service, container in found.containers().items():
                log = docker("logs", "--timestamps", "--tail", "40", container["Id"], check=False)
                report.sections.append((f"log of {service}", log.text))
    return report
