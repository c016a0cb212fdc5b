"""The long tests do not grow. The limits are on the recorded times, so no machine changes the result."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

import pytest

from rabbitry.contributing.shards import DURATIONS, PLAIN
from rabbitry.contributing.test import suites
from tests.support.repository import ROOT, load, text

MOST_HOURS, MOST_MINUTES_OF_GROUP = 24, 30
RECORDED = json.loads(text(DURATIONS))


def test_their_sum_is_within_its_limit() -> None:
    hours = sum(RECORDED.values()) / 3600
    assert hours <= MOST_HOURS, "add a case to a group that has its host, or shorten another group"


def test_no_group_is_too_long() -> None:
    assert [group for group, seconds in RECORDED.items() if seconds > 60 * MOST_MINUTES_OF_GROUP] == []


def test_the_nightly_job_has_time_for_such_a_group_on_a_machine_of_half_the_speed() -> None:
    job = load(".github/workflows/nightly.yml")["jobs"]["shard"]
    assert job["timeout-minutes"] > 2 * MOST_MINUTES_OF_GROUP


@pytest.mark.ci
def test_each_group_has_its_fixtures_and_a_time_and_each_time_a_group(tmp_path: Path) -> None:
    folders = [f"tests/{suite}" for suite in suites() if suite not in PLAIN]
    options = ["--whole", "--setup-plan", "-qqq", "-p", "tests.shards", f"--groups-to={tmp_path}/groups"]
    done = subprocess.run([sys.executable, "-m", "pytest", *options, *folders], cwd=ROOT, capture_output=True)
    assert done.returncode == 0, done.stdout.decode()[-5000:] + done.stderr.decode()
    groups = set((tmp_path / "groups").read_text().splitlines())
    assert sorted(groups - RECORDED.keys()) == [], f"run each, and write its seconds into {DURATIONS}"
    assert sorted(RECORDED.keys() - groups) == [], f"remove these from {DURATIONS}"
