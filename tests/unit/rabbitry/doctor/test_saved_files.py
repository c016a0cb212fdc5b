"""A file of `doctor --save` from an earlier release is judged as that release has judged it.

Rabbitry 1.7.0 has saved the sample after Flower was stopped and redis.conf was edited. Its logs and its
longest lists were shortened.
"""

from __future__ import annotations

import json

import pytest

from rabbitry.commands.diagnosis import doctor
from rabbitry.doctor import collect
from rabbitry.errors import StackError
from tests.support.repository import ROOT

SAMPLE = ROOT / "tests/released/b0148c28/doctor_save.json"
FOUND = ["flower/down", "host/changed_by_hand"]


def saved(tmp_path, change=lambda sections: None):
    document = json.loads(SAMPLE.read_text(encoding="utf-8"))
    change(document["evidence"][0]["sections"])
    (tmp_path / "saved.json").write_text(json.dumps(document), encoding="utf-8")
    return collect.read(tmp_path / "saved.json")


def slugs(collected):
    return [finding.slug for finding in doctor.examine(collected, doctor.choose(()))]


def test_the_file_has_its_findings_and_figures(tmp_path):
    collected = saved(tmp_path)
    (host,) = collected.evidence
    assert slugs(collected) == FOUND
    assert host.broker.queues_of("app")["default"].consumers == 1 and host.broker_details.answered
    assert host.redis.memory.used_memory and host.service("stack-worker-default").from_
    assert sum(task.hour.succeeded for task in host.work(collected.stack.app).tasks) == 11


@pytest.mark.parametrize(("project", "more"), [({}, []), ({"routes": {}}, ["application/no_tasks"])])
def test_a_project_that_could_not_be_examined_is_none_without_tasks(tmp_path, project, more):
    collected = saved(tmp_path, lambda sections: sections["app"]["app"].update(project=project))
    assert sorted(slugs(collected)) == [*more, *FOUND]


def test_a_word_for_an_unknown_size_fails_no_check(tmp_path):
    collected = saved(
        tmp_path, lambda all_: all_["servers"]["broker"]["nodes"][0].update(disk_free="unknown")
    )
    assert slugs(collected) == FOUND


def test_a_file_without_the_quick_figures_is_refused(tmp_path):
    with pytest.raises(StackError, match="it lacks the servers' figures"):
        saved(tmp_path, lambda sections: sections.pop("servers"))
