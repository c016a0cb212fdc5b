"""What a host is judged against, and why it is stale."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.plugin_utils import fingerprint
from ansible_collections.rabbitry.stack.plugins.plugin_utils.inventory.apps import processes
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import deploy, questions
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.facts import host_facts

from tests.unit.shared.stack.healthy_model import EVERYWHERE, HEALTHY, SEEN, app_with, system_with
from tests.unit.shared.stack.plans import planned


def test_what_a_host_is_judged_against_comes_from_the_model() -> None:
    one = questions.TargetHost(host="web1", groups={**EVERYWHERE, "backends": ["web2"]})
    wanted = questions.host_needs(HEALTHY, {"rabbitmq_distribution_port": 25673}, one)
    assert [port.number for port in wanted.ports] == [5672, 15672, 25673, 5555, 8000, 8001, 9672, 4369]
    assert (wanted.groups, wanted.disk_limit) == (
        ("brokers", "workers", "scheduler", "dashboard"),
        200_000_000,
    )
    assert wanted.processes == 2
    asked = questions.probe_arguments(HEALTHY, one)
    assert (asked["servers"], asked["username"], asked["password"]) == (["rabbitmq"], "admin", "s3cret")


def test_processes_are_counted_by_pool() -> None:
    workers: list[dict[str, Any]] = [{"pool": "gevent"}, {"autoscale": "8,2"}, {"concurrency": 3}, {}]
    assert [processes(worker) for worker in workers] == [1, 8, 3, 0]


def test_the_digest_names_what_changed() -> None:
    parts = {"variables": {"a": 1, "b": 2}, "code": "x"}
    old = fingerprint.compose(parts)
    assert fingerprint.compose({"code": "x", "variables": {"b": 2, "a": 1}}) == old
    assert fingerprint.differences(old, old) == []
    assert fingerprint.differences(old, fingerprint.compose({**parts, "variables": {"a": 2}})) == [
        "the variables changed since the last run"
    ]
    assert fingerprint.differences("a different kind of run", old) == [
        "the variables changed since the last run",
        "the roles and plugins changed since the last run",
    ]


def test_what_there_are_several_of_is_named_once() -> None:
    old = fingerprint.compose({"application:shop": 1, "application:news": 1, "code": "x"})
    new = fingerprint.compose({"application:shop": 2, "application:news": 2, "code": "x"})
    assert fingerprint.differences(old, new) == ["the application's source changed since the last run"]
    taken = fingerprint.with_checksum_from(old, new, "application:shop")
    assert taken == fingerprint.compose({"application:shop": 2, "application:news": 1, "code": "x"})


APPS = [app_with(app) for app in [{"name": name, "label": name, "source": ""} for name in ("news", "shop")]]


def test_what_is_on_the_host_already_is_not_deployed() -> None:
    sealed = fingerprint.compose({"application:shop": 1})
    seen = {**SEEN, "seal": {"env": "local", "digest": sealed}}
    (fault,) = deploy.judge(seen, "web1", sealed, "shop", [{**APPS[1], "source": "existing:/srv/shop"}])
    assert "`shop` exists on host web1 already, as `existing:/srv/shop`" in fault.message
    assert fault.hint == "./inv restart"
    (fault,) = deploy.judge(seen, "web1", sealed, "shop", [{**APPS[1], "venv": "/srv/venv"}])
    assert "`shop` on host web1 runs in `/srv/venv`" in fault.message and fault.hint == "./inv up"


def test_a_deployment_brings_an_applications_source_and_nothing_else() -> None:
    sealed = fingerprint.compose({"application:shop": 1, "application:news": 1, "variables": 1})
    seen = {**SEEN, "seal": {"env": "local", "digest": sealed}}

    def said(**parts: int) -> list[str]:
        given = {"application:shop": 1, "application:news": 1, "variables": 1}
        now = fingerprint.compose(
            {**given, **{name.replace("_", ":"): value for name, value in parts.items()}}
        )
        return [fault.message for fault in deploy.judge(seen, "web1", now, "shop", APPS)]

    assert said() == said(application_shop=2) == said(application_news=2) == []
    start = "more than an application's source was changed for host web1 since the last `up`: "
    assert said(variables=2) == [f"{start}the variables changed"]
    now = fingerprint.compose({"application:shop": 2, "application:news": 2, "variables": 1})
    left = fingerprint.compose({"application:shop": 2, "application:news": 1, "variables": 1})
    assert deploy.digest_after_deploy(seen, now, "shop") == left
    (fault,) = deploy.judge(SEEN, "web1", sealed, "shop", APPS)
    assert fault.message.startswith("`up` has never completed on host web1") and fault.hint == "./inv up"
    (fault,) = deploy.judge(seen, "web1", sealed, "x", APPS)
    assert fault.message == "there is no application `x`; known: `news`, `shop`"


def test_where_the_source_is_and_how_it_is_deployed_are_no_variables_of_the_host() -> None:
    model = {"stack_app_source": "/a", "stack_app_deploy_deadline": 9, "x": 1}
    entry = {"name": "shop", "source": "/a", "keep_releases": 2, "queues": ["q"]}
    assert questions.deciding_variables({**model, "stack_apps": [entry]}) == {
        "x": 1,
        "stack_apps": [{"name": "shop", "queues": ["q"]}],
    }
    role = {"celery_app_source": "/a", "celery_app_run": "1", "celery_app_module": "shop"}
    assert questions.deciding_variables(role) == {"celery_app_module": "shop"}
    assert deploy.digest_inputs([{"label": "shop"}], [["sum"]], [role]) == {
        "application:shop": [["sum"], {"celery_app_source": "/a"}]
    }


def test_the_way_from_one_password_to_the_next_makes_no_host_stale() -> None:
    assert questions.deciding_variables({"redis_password": "new", "redis_former_password": "old"}) == {
        "redis_password": "new"
    }


def test_a_host_is_stale_for_a_reason() -> None:
    now = fingerprint.compose({"code": "x"})
    sealed = {**SEEN, "seal": {"env": "local", "digest": now}}
    assert questions.reasons(sealed, now, full=False) == []
    assert questions.reasons(sealed, now, full=True) == ["a full run was requested"]
    assert questions.reasons(SEEN, now, full=False) == ["no completed run is recorded there"]
    halfway = {**sealed, "run": {"verb": "deploy"}}
    assert questions.reasons(halfway, now, full=False) == ["the last `deploy` did not finish there"]
    drifted = {**sealed, "drift": [{"owner": "redis", "kind": "file", "name": "/x", "why": "`/x` is gone"}]}
    assert questions.reasons(drifted, now, full=False) == ["`/x` is gone"]


@pytest.mark.parametrize(
    ("system", "family"),
    [
        ({"system": "Linux", "id": "debian", "like": []}, "Debian"),
        ({"system": "Linux", "id": "ubuntu", "like": ["debian"]}, "Debian"),
        ({"system": "Linux", "id": "rocky", "like": ["rhel", "centos", "fedora"]}, "RedHat"),
        ({"system": "Linux", "id": "fedora", "like": []}, "RedHat"),
        ({"system": "Darwin", "id": "macos", "like": []}, "Darwin"),
    ],
)
def test_later_plays_need_not_gather_facts(system: dict[str, Any], family: str) -> None:
    facts = host_facts({**SEEN, "os": system_with(system)}, {"stale": True})
    assert (facts["os_family"], facts["system"]) == (family, system["system"])
    assert (facts["rabbitry"]["supervisor"], facts["rabbitry"]["stale"]) == ("systemd", True)


def test_names_that_yaml_took_for_truths_have_a_checksum() -> None:
    assert fingerprint.checksum({False: "x", "A": 1}) == fingerprint.checksum({"A": 1, "false": "x"})


def test_what_differs_between_up_and_deploy_is_in_no_digest() -> None:
    """Otherwise `deploy` would say that the variables were changed since the last `up`."""
    found = {"stack_queues": [], "stack_workers": [{"name": "all"}]}
    up, deploy = (vars(planned(**found, deploys=one).by_app["app"].celery_app) for one in (False, True))
    differing = {f"celery_app_{name}" for name in up if up[name] != deploy[name]}
    assert "celery_app_facts" in differing and differing <= fingerprint.UNDECIDING
