"""The type of a cluster's queues: the best for a new one, and for an existing one the type that it has."""

from __future__ import annotations

from dataclasses import asdict

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.application import without_copies
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import application_facts
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.celery_versions import judge
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.loader_variables import (
    CONFIRMS,
    celery_loader_variables,
)

from tests.unit.shared.stack.plans import ALONE, CLUSTER, planned

KEPT = "a cluster keeps the queues that it was set up with"
HINT = "\nhint: write `stack_queue_type: quorum`"


def released(celery, kind, defaults="celery"):
    """The facts that Rabbitry 1.5 has saved."""
    queues = {"celery": {"arguments": {"x-queue-type": kind}}}
    report = {"celery": celery, "queues": queues}
    has_quorum = defaults == "celery" and kind == "quorum"
    return {"defaults": defaults, "report": report, "queues": queues, "has_quorum": has_quorum}


def up(state, celery, groups=CLUSTER, asked="", **facts):
    """(the queues' type, the warnings, the loader's variables) of a run that imports the application."""
    application_facts.remember(str(state), "app", pins={"celery": celery}, **facts)
    stored = {"application_facts": application_facts.read(str(state))}
    decisions = {"stack_app_source": "../shop", "stack_celery_set": "", "stack_queue_type": asked}
    plan = planned(groups, groups["workers"][0], stored=stored, **decisions)
    role = plan.by_app["app"].celery_app
    of_roles = {f"celery_app_{name}": value for name, value in asdict(role).items()}
    warnings = without_copies(plan.apps[0], of_roles, str(state))
    report = {"celery": celery, "queues": {"celery": {}}}
    application_facts.remember_report({**role.facts, "directory": str(state)}, report)
    variables = celery_loader_variables(role.settings, **role.defaults)
    return plan.apps[0]["queue_type"], "".join(warnings), variables


@pytest.mark.parametrize(
    ("celery", "facts", "kind", "why"),
    [
        ("5.5.3", {}, "quorum", ""),
        ("5.6.3", {}, "quorum", ""),
        ("5.4.0", {}, "classic", "Celery before 5.5"),
        ("5.6.3", released("5.6.3", "classic"), "classic", KEPT),
        ("5.7.0", released("5.6.3", "classic"), "classic", KEPT),
        ("5.6.3", released("5.7.0", "quorum"), "quorum", ""),
        ("5.6.3", released("5.6.3", "classic", "stack"), "classic", KEPT),
        ("5.6.3", released("5.6.3", "quorum", "stack"), "quorum", ""),
    ],
)
def test_a_cluster_gets_quorum_queues_or_a_warning_in_every_run(tmp_path, celery, facts, kind, why):
    for known in (facts, {}):
        found, warning, variables = up(tmp_path, celery, **known)
        assert found == kind and why in warning and bool(warning) == bool(why)
        assert CONFIRMS in variables["RABBITRY_SETTINGS"]


def test_a_newer_celery_converts_nothing_and_the_hint_does_for_good(tmp_path):
    assert "hint: pin Celery 5.5 or newer, and write" in up(tmp_path, "5.4.0")[1]
    kind, warning, _ = up(tmp_path, "5.6.3")
    assert kind == "classic" and HINT in warning
    assert up(tmp_path, "5.6.3", asked="quorum")[:2] == up(tmp_path, "5.6.3")[:2] == ("quorum", "")


def test_an_older_celery_does_not_take_the_copies_away_unasked(tmp_path):
    up(tmp_path, "5.6.3")
    kind = up(tmp_path, "5.4.0")[0]
    assert "stack_queue_type: classic" in judge({"celery": "5.4.0"}, "uv.lock", kind, "stack_queue_type").hint


def test_who_asks_for_classic_queues_is_told_without_a_hint(tmp_path):
    kind, warning, _ = up(tmp_path, "5.7.0", asked="classic")
    assert kind == "classic" and "`stack_queue_type` is `classic`" in warning and "hint" not in warning


def test_a_cluster_after_one_broker_or_after_destroy_is_a_new_one(tmp_path):
    kind, warning, variables = up(tmp_path / "one", "5.6.3", ALONE)
    assert (kind, warning) == ("classic", "") and CONFIRMS in variables["RABBITRY_SETTINGS"]
    assert up(tmp_path / "one", "5.6.3")[0] == "quorum"
    up(tmp_path, "5.6.3", **released("5.6.3", "classic"))
    application_facts.forget_classic(str(tmp_path))
    assert up(tmp_path, "5.6.3")[0] == "quorum"


@pytest.mark.parametrize(("celery", "kind"), [("5.7.0", "quorum"), ("5.5.3", "quorum"), ("5.4.0", "classic")])
def test_one_broker_that_cannot_flush_classic_queues_gives_quorum_queues(tmp_path, celery, kind):
    assert up(tmp_path, celery, ALONE, needs_quorum=False)[0] == "classic"
    assert up(tmp_path, celery, ALONE, needs_quorum=True)[:2] == up(tmp_path, celery, ALONE)[:2] == (kind, "")


def test_one_broker_does_not_refuse_an_older_celery_for_that(tmp_path):
    up(tmp_path, "5.7.0", ALONE, needs_quorum=True)
    assert up(tmp_path, "5.3.6", ALONE)[0] == up(tmp_path, "5.7.0", ALONE, asked="classic")[0] == "classic"
