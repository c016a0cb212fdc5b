"""A plugin of pytest that lists the groups of tests, runs some of them, and records how each has ended.

A group is what shares a test host, so its tests run together. The command `test` reads the files.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

import pytest

from tests.support.scheduling import group_of


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--groups", type=Path, help="run only the groups in this file, in its order")
    parser.addoption("--groups-to", type=Path, help="the file for the names of the collected groups")
    parser.addoption(
        "--record-to", type=Path, help="the file that gets a line of JSON when a group has ended"
    )
    parser.addoption("--commit", default="", help="what these lines say of the code")


def pytest_configure(config: pytest.Config) -> None:
    # The workers of a parallel run send their reports to the first process.
    if config.getoption("--record-to") and not hasattr(config, "workerinput"):
        config.pluginmanager.register(Recorder(config.getoption("--record-to"), config.getoption("--commit")))


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if path := config.getoption("--groups"):
        places = {group: place for place, group in enumerate(path.read_text().splitlines())}
        config.hook.pytest_deselected(items=[item for item in items if group_of(item.nodeid) not in places])
        wanted = (item for item in items if group_of(item.nodeid) in places)
        items[:] = sorted(wanted, key=lambda item: places[group_of(item.nodeid)])
    if path := config.getoption("--groups-to"):
        path.write_text("".join(dict.fromkeys(f"{group_of(item.nodeid)}\n" for item in items)))


class Recorder:
    """Adds a line to a file when the last test of a group has ended, so that a stopped run loses little."""

    def __init__(self, path: Path, commit: str) -> None:
        self.path, self.commit = path, commit
        self.left: Counter[str] = Counter()
        self.seconds: Counter[str] = Counter()
        self.failed: set[str] = set()

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        self.left = Counter(group_of(item.nodeid) for item in session.items)

    @pytest.hookimpl(optionalhook=True)
    def pytest_xdist_node_collection_finished(self, ids: Sequence[str]) -> None:
        self.left = Counter(map(group_of, ids))

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        group = group_of(report.nodeid)
        self.seconds[group] += report.duration
        if report.failed:
            self.failed.add(group)
            # A long run shows a failure at once, and not only at its end.
            with self.path.with_suffix(".failures.log").open("a") as log:
                print(f"FAILED {report.nodeid} at {self.commit}\n{report.longreprtext}\n", file=log)
        self.left[group] -= report.when == "teardown"
        if not self.left[group]:
            run = {"group": group, "passed": group not in self.failed, "seconds": round(self.seconds[group])}
            with self.path.open("a") as file:
                print(json.dumps({**run, "commit": self.commit}), file=file)
