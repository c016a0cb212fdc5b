"""A plugin of pytest that runs one part of the collected tests, and writes down which groups have failed.

A group is what shares a test host, so its tests are run, and repeated, together.
"""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

import pytest

from tests.support.scheduling import group_of


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--part", default="1/1", help="run part K of N, as K/N")
    parser.addoption("--group", action="append", default=[], help="run only these groups")
    parser.addoption("--failed-to", type=Path, help="the file for the groups that fail")


def part_of(groups: Iterable[str], part: str) -> set[str]:
    """Each N-th group, so that the groups of one file, which take about as long, are in different parts."""
    number, count = map(int, part.split("/"))
    return set(sorted(set(groups))[number - 1 :: count])


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    groups = (group_of(item.nodeid) for item in items)
    wanted = set(config.getoption("--group")) or part_of(groups, config.getoption("--part"))
    config.hook.pytest_deselected(items=[item for item in items if group_of(item.nodeid) not in wanted])
    items[:] = [item for item in items if group_of(item.nodeid) in wanted]


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    if path := config.getoption("--failed-to"):
        reports = [*terminalreporter.getreports("failed"), *terminalreporter.getreports("error")]
        path.write_text("".join(sorted({f"{group_of(one.nodeid)}\n" for one in reports})))
