"""The first run of a workflow tells as much as it can: no test stops `up`, and a failure keeps the logs."""

from __future__ import annotations

import re

import yaml

from rabbitry.stack.environment import ROOT

JOBS = {
    f"{path.stem}/{name}": job
    for path in (ROOT / ".github/workflows").iterdir()
    for name, job in yaml.safe_load(path.read_text())["jobs"].items()
}


def steps_with(job, pattern):
    return [step for step in job.get("steps", ()) if re.search(pattern, step.get("run", ""))]


def test_up_and_smoke_are_a_job_of_their_own_that_keeps_its_logs():
    stacks = {name: job for name, job in JOBS.items() if steps_with(job, r"inv up\b")}
    assert {name.partition("/")[0] for name in stacks} == {"ci", "macos", "nightly", "redhat", "ubuntu"}
    for name, job in stacks.items():
        (smoke, *_) = steps_with(job, r"inv smoke\b")
        before = {"steps": job["steps"][: job["steps"].index(smoke)]}
        assert "needs" not in job and not steps_with(before, r"inv test(?! --shard list)|\.ci/run"), name
        assert not job.get("strategy", {"fail-fast": False}).get("fail-fast", True), name
        collect, upload = job["steps"][-2:]
        assert ".ci/logs" in collect["run"] and upload["with"]["path"] == ".state/ci", name
        assert "failure()" in collect["if"] and "failure()" in upload["if"], name
