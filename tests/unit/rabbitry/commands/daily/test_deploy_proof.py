"""How `deploy` ends when its release is proven, and when it is not."""

from __future__ import annotations

import json
from contextlib import nullcontext

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.checks.finding import Finding

from rabbitry.commands.daily import deploy
from rabbitry.errors import Fault, StackError
from rabbitry.smoke import programs, proof
from tests.unit.shared.releases.deploy_site import site
from tests.unit.shared.stack.local_environment import environment

__all__ = ["environment", "site"]


@pytest.mark.parametrize("doubts", [[], ["`shop.report` did not finish yet"]])
def test_the_last_line_and_the_json_say_whether_a_release_is_proven(environment, site, capsys, doubts):
    site.result = proof.Result(doubts)
    deploy.deploy(environment)
    assert capsys.readouterr().out.splitlines()[-1].startswith("not proven: `shop.report`") is bool(doubts)
    deploy.deploy(environment, as_json=True)
    uses = json.loads(capsys.readouterr().out)["uses"]
    assert [one["proof"] for one in uses[:2]] == ["not proven" if doubts else "proven", None]


@pytest.mark.parametrize("has_succeeded", [True, None, False])
def test_a_smoke_task_may_wait_only_if_another_task_has_succeeded(environment, site, has_succeeded):
    site.result, site.notes = proof.Result([], has_succeeded), [Fault("it waits", kind="smoke_task_waits")]
    with (
        pytest.raises(StackError, match="no task has succeeded")
        if has_succeeded is False
        else nullcontext() as caught
    ):
        deploy.deploy(environment)
    assert site.release("web1") == "b" and (not caught or caught.value.exit_code == 4)


@pytest.mark.parametrize("despite_failures", [False, True])
def test_a_release_that_stays_without_any_success_ends_with_4(environment, site, despite_failures):
    site.result = proof.Result(failures=["`shop.work` has run 2 times without a success"])
    with pytest.raises(StackError) as caught:
        deploy.deploy(environment, despite_failures=despite_failures)
    assert (caught.value.exit_code, caught.value.ending) == (4, ["release bbbbbbbb runs on web1, web2"])


def test_a_task_in_doubt_leaves_a_release_unproven_though_another_has_succeeded(environment, site, capsys):
    site.result, site.notes = proof.Result([], True), [Fault("4 of 4 failed", kind="in_doubt")]
    deploy.deploy(environment)
    assert capsys.readouterr().out.splitlines()[-1].startswith("not proven: a task looks worse")


@pytest.mark.parametrize(
    ("failed_before", "despite_failures", "stays"),
    [
        ({"web1": ["bot"]}, False, True),
        ({}, True, True),
        ({}, False, False),
        ({"web2": ["bot"], "web1": ["web"]}, False, False),
    ],
    ids=["as before", "on request", "broken by the release", "others failed before"],
)
def test_a_failing_program_is_blamed_on_the_release_only_if_it_worked_before(
    environment, site, monkeypatch, capsys, failed_before, despite_failures, stays
):
    def check(*_, is_excused):
        if not is_excused(("web1", "bot")):
            raise StackError("bot is crashing")
        return [Finding("bot is crashing", host="web1", subject="bot")]

    monkeypatch.setattr(programs, "check", check)
    site.failed_before = failed_before
    with nullcontext() if stays else pytest.raises(StackError, match="bot is crashing"):
        deploy.deploy(environment, despite_failures=despite_failures)
    assert site.release("web1") == ("b" if stays else "a")
    assert ("not proven: `bot` keeps failing" in capsys.readouterr().out) is stays


@pytest.mark.parametrize("despite_failures", [False, True])
@pytest.mark.parametrize("failed_before", [[], ["web"]])
def test_a_failing_page_is_only_a_warning_unless_its_program_failed_before(
    environment, site, monkeypatch, capsys, despite_failures, failed_before
):
    page = Finding("/ answers 500", slug="celery/page_failing", host="web1", subject="web")
    monkeypatch.setattr(programs, "check", lambda *_, **__: [page])
    site.failed_before = {"web1": failed_before}
    deploy.deploy(environment, despite_failures=despite_failures)
    said = capsys.readouterr().out
    assert "/ answers 500" in said and ("not proven" in said) is bool(failed_before)
