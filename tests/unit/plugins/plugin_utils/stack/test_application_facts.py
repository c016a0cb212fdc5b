"""What applications say of themselves is kept beside the inventory."""

from __future__ import annotations

import json
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import application_facts


def test_facts_of_an_application_are_put_to_those_that_are_known(tmp_path: Path) -> None:
    state = str(tmp_path / "state")
    assert application_facts.read(state) == {}
    assert application_facts.remember(state, "shop", celery_set="5.6")
    assert application_facts.remember(state, "shop", queues={"mails": {}})
    assert not application_facts.remember(state, "shop", celery_set="5.6")
    assert application_facts.remember(state, "mail", queues={})
    assert application_facts.read(state) == {
        "shop": {"celery_set": "5.6", "queues": {"mails": {}}, "has_classic": True},
        "mail": {"queues": {}},
    }
    assert (tmp_path / "state" / application_facts.FILE).stat().st_mode & 0o777 == 0o600


def learn(state: Path, *queues: str, defaults: str = "stack", deploys: bool = False) -> bool:
    app = {"directory": str(state), "label": "app", "defaults": defaults, "deploys": deploys}
    return application_facts.remember_report(
        app, {"queues": {name: {"task": "shop.sell"} for name in queues}}
    )


def queues_of(state: Path) -> list[str]:
    return list(application_facts.read(str(state))["app"]["queues"])


def describe(state: Path, **more: str) -> None:
    described = {"apps": [{"name": "app", "queue_type": "quorum", "queues": ["default", "math"], **more}]}
    (state / "stack.json").write_text(json.dumps(described))


def test_a_stack_of_an_earlier_release_keeps_its_defaults_and_queues(tmp_path: Path) -> None:
    describe(tmp_path)
    application_facts.remember(str(tmp_path), "app", celery_set="")
    describe(tmp_path, defaults="stack")
    assert application_facts.read(str(tmp_path))["app"]["defaults"] == "stack"
    learn(tmp_path, "default")
    queues = application_facts.read(str(tmp_path))["app"]["queues"]
    assert queues["default"] == {"task": "shop.sell"}
    assert queues["math"]["arguments"] == {"x-queue-type": "quorum"}
    # Not only until the next release: a name may be computed when a task is sent.
    learn(tmp_path, "mails")
    assert queues_of(tmp_path) == ["mails", "math"]
    learn(tmp_path, "celery", defaults="celery")
    assert queues_of(tmp_path) == ["celery"]


def test_a_description_of_this_release_is_no_sign_of_an_earlier_one(tmp_path: Path) -> None:
    describe(tmp_path, defaults="celery")
    assert application_facts.read(str(tmp_path)) == {}


def test_only_a_new_report_needs_a_new_plan(tmp_path: Path) -> None:
    assert [learn(tmp_path, name) for name in ("a", "a", "b")] == [True, False, True]


def test_a_deployment_takes_no_queue_away(tmp_path: Path) -> None:
    learn(tmp_path, "a", "b")
    learn(tmp_path, "c", "a", deploys=True)
    assert queues_of(tmp_path) == ["c", "a", "b"]
    assert learn(tmp_path, "c", "a")
    assert queues_of(tmp_path) == ["c", "a"]


def test_what_a_host_says_replaces_nothing_that_is_known(tmp_path: Path) -> None:
    application_facts.remember(str(tmp_path), "app", celery_set="5.6")
    application_facts.remember(str(tmp_path), "app", only_missing=True, celery_set="5.7", defaults="stack")
    facts = application_facts.read(str(tmp_path))["app"]
    assert facts == {"celery_set": "5.6", "defaults": "stack", "limits_dead_letters": False}


def test_what_a_missing_key_means_is_not_saved_so_a_host_can_still_say_it(tmp_path: Path) -> None:
    for facts in ({"defaults": "celery"}, {"db": 1}, {"limits_dead_letters": True}):
        application_facts.remember(str(tmp_path), "app", only_missing=True, **facts)
    assert application_facts.read(str(tmp_path))["app"]["limits_dead_letters"]
