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
        "shop": {"celery_set": "5.6", "queues": {"mails": {}}},
        "mail": {"queues": {}},
    }
    assert (tmp_path / "state" / application_facts.FILE).stat().st_mode & 0o777 == 0o600


def test_queues_that_an_earlier_version_consumed_stay_consumed(tmp_path: Path) -> None:
    described = {"apps": [{"name": "app", "queue_type": "quorum", "queues": ["default", "math"]}]}
    (tmp_path / "stack.json").write_text(json.dumps(described))
    application_facts.remember(str(tmp_path), "app", celery_set="")
    application_facts.remember(str(tmp_path), "app", queues={"default": {"task": "shop.sell"}})
    queues = application_facts.read(str(tmp_path))["app"]["queues"]
    assert queues["default"] == {"task": "shop.sell"}
    assert queues["math"]["arguments"] == {"x-queue-type": "quorum"}
    # Not only until the next release: a name may be computed when a task is sent.
    application_facts.remember(str(tmp_path), "app", queues={"mails": {}})
    assert list(application_facts.read(str(tmp_path))["app"]["queues"]) == ["math", "mails"]


def used(**arguments: object) -> dict[str, object]:
    return {"task": "", "arguments": arguments, "durable": True, "auto_delete": False}


def test_queues_that_the_stack_has_already_need_nothing_of_it(tmp_path: Path) -> None:
    app = {"label": "app", "queues": ["default", "math"], "queue_type": "quorum"}
    quorum = used(**{"x-queue-type": "quorum"})

    def is_needed(**queues: object) -> bool:
        return application_facts.remember_queues(str(tmp_path), app, queues)

    assert not is_needed(default=quorum, math=quorum)
    assert is_needed(default=quorum, mails=quorum)
    assert not is_needed(default=quorum, mails=quorum)
    # What was declared for it before has to go, also when this run has declared it again.
    assert is_needed(default=quorum)
    assert is_needed(default=quorum, math=quorum) is False
    assert is_needed(default=quorum)
    assert is_needed(default=used(**{"x-max-priority": 3}))


def test_a_queue_of_an_earlier_version_is_consumed_from_the_first_run_on(tmp_path: Path) -> None:
    described = {"apps": [{"name": "app", "queue_type": "quorum", "queues": ["default", "math"]}]}
    (tmp_path / "stack.json").write_text(json.dumps(described))
    app = {"label": "app", "queues": ["default"], "queue_type": "quorum"}
    assert application_facts.remember_queues(
        str(tmp_path), app, {"default": used(**{"x-queue-type": "quorum"})}
    )
