"""Tags select parts of `site`, and the next run finds all that they have left out."""

from __future__ import annotations

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.groups import ROLES
from ansible_collections.rabbitry.stack.plugins.plugin_utils import fingerprint, tags
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import roles
from ansible_collections.rabbitry.stack.plugins.plugin_utils.work_groups import work_groups

from tests.support.repository import ROOT, load
from tests.unit.shared.preflight.host_work import BUSY, HOST, PLAN

GROUPS = ("brokers", "backends", "workers", "scheduler", "dashboard")
PARTS = ("code", "variables", "application:app", *(f"variables:{role}" for role in ROLES))
APPLICATION = ["celery_app", "celery_worker", "celery_beat", "flower"]


def digest(*changed: str) -> str:
    return fingerprint.compose({part: part in changed for part in PARTS})


def run(selected: str, now: str, before: str = digest(), *, skip="", in_turn=False, departed=(), **options):
    """Preflight's work with these tags, its faults and its warnings."""
    here = roles.roles_of_host(roles.with_work(before, now, []), GROUPS, in_turn=in_turn)
    whole = {"stale": now != before, "digest": now, "roles": here, "drifting": [], "departed": departed}
    excluded = tags.excluded_roles(
        selected.split(), skip.split(), [tags.shared_tag(selected.split(), skip.split())]
    )
    known = {"ledgers": list(ROLES), "apps": [""], **options}
    selection = tags.Selection(excluded=excluded, host="web1", before=before, **known)
    work = selection.narrow(whole | {"in_turn": in_turn})
    return work, [fault.message for fault in selection.faults(work)], selection.warnings(work)


@pytest.mark.parametrize("tag", tags.TAGS)
@pytest.mark.parametrize("before", ["", digest()], ids=["new host", "new code"])
def test_a_tag_runs_its_role_and_the_next_run_the_others(tag: str, before: str) -> None:
    role, now = tags.TAGS[tag], digest("code")
    work, faults, _ = run(tag, now, before)
    assert (work["roles"], faults) == ([role], [])
    assert roles.with_work(work["digest"], now, []) - {role} == ROLES.keys() - {role}
    assert not run(tag, now, work["digest"])[0]["stale"] or role in APPLICATION[1:]


def test_the_next_run_repeats_no_part_that_was_applied() -> None:
    now = digest("variables:redis", "variables:flower", "variables:celery_beat")
    work, _, warnings = run("redis flower", now)
    assert roles.with_work(work["digest"], now, []) == {"celery_beat"}
    assert warnings == ["host web1: changes of `beat` are not applied until a run without tags"]


def test_a_new_release_leaves_its_programs_to_be_restarted() -> None:
    now = digest("application:app")
    assert roles.with_work(run("app", now)[0]["digest"], now, []) == set(APPLICATION[1:])


def test_a_host_is_never_recorded_as_whole() -> None:
    now = digest("variables:redis")
    assert fingerprint.differences(run("redis", now)[0]["digest"], now)


def test_a_host_without_work_for_the_part_is_left_alone() -> None:
    assert not run("redis", digest("variables:flower"))[0]["stale"]


def test_skip_tags_leaves_what_has_no_tag() -> None:
    work = run("all", digest("code"), skip="flower redis", apps=["shop"])[0]
    assert work["roles"] == ["celery_app", "shell_path", "rabbitmq", "celery_worker", "celery_beat"]
    assert {"watch", "rabbitmq", "celery_worker-shop"} <= {*work["owners"]} and "redis" not in work["owners"]


@pytest.mark.parametrize(("selected", "groups"), [("redis", "redis"), ("rabbitmq", "rabbitmq declaring")])
def test_no_play_of_another_part_has_the_host(selected: str, groups: str) -> None:
    work = run(selected, digest("code"), departed=["flower-old", "watch"])[0]
    found = work_groups(HOST | work, PLAN | BUSY, GROUPS, watch=True)
    assert set(found) == {f"rabbitry_{name}" for name in f"stale starting managing narrowed {groups}".split()}


def test_a_part_removes_its_undeclared_services() -> None:
    work = run("flower", digest("variables"), departed=["flower-old", "watch"])[0]
    assert work["stale"] and work["departed"] == ["flower-old"]


def test_a_managed_broker_is_the_part_rabbitmq() -> None:
    now = digest("variables:rabbitmq")
    work = {"stale": True, "digest": now, "roles": [], "drifting": [], "departed": [], "in_turn": False}
    known = {"host": "web1", "before": digest(), "ledgers": [], "apps": [""], "declares": True}
    assert tags.Selection(excluded=["redis", *tags.UNTAGGED], **known).narrow(work)["stale"]
    assert tags.Selection(excluded=["rabbitmq"], **known).narrow(work)["left"] == ["rabbitmq"]


def test_redis_keeps_its_former_password_until_a_whole_run() -> None:
    now = digest("variables:redis")
    work = run("redis", now, changes_login=True)[0]
    assert work["keeps_former"] and roles.with_work(work["digest"], now, []) == {"redis"}


def test_workers_are_refused_before_what_they_need() -> None:
    faults = run("workers redis", digest(), "", ledgers=["site"])[1]
    assert faults == ["`rabbitmq,app` cannot be left out on host web1: it was never set up there"]


def test_several_workers_are_still_replaced_in_turn() -> None:
    work, faults, _ = run("workers", digest("variables:celery_worker"), in_turn=True)
    assert (work["roles"], work["in_turn"], faults) == (APPLICATION[:2], True, [])
    work, faults, _ = run("workers", digest("application:app"), in_turn=True)
    assert (work["roles"], work["in_turn"], faults) == (["celery_worker"], True, [])
    work, faults, _ = run("app flower", digest("code"), in_turn=True)
    assert (work["roles"], work["in_turn"], faults) == (["celery_app", "flower"], False, [])


def test_containers_have_no_parts() -> None:
    assert "containers" in run("redis", digest("code"), is_contained=True)[1][0]


def test_a_tag_of_the_users_import_selects_all() -> None:
    assert tags.excluded_roles(["celery"], [], ["celery", "all"]) == set()
    assert tags.excluded_roles(["tagged"], [], ["all"]) == tags.UNTAGGED
    assert "flower" in tags.excluded_roles(["nginx", "redis"], [], ["celery", "redis"])


@pytest.mark.parametrize(
    ("playbook", "selected", "skip", "said"),
    [
        ("rabbitry.stack.site", "redis app", "flower", ""),
        (f"{ROOT}/playbooks/site.yml", "all", "beat", ""),
        ("own.yml", "nginx", "", ""),
        ("rabbitry.stack.down", "all", "", ""),
        ("rabbitry.stack.site", "redis worker", "", "`site` has no tag `worker`; known: rabbitmq, redis"),
        ("rabbitry.stack.site", "all", "all", "`site` has no tag `all`"),
        ("rabbitry.stack.site", "redis", "redis", "`--skip-tags` leaves nothing"),
        ("rabbitry.stack.destroy", "redis", "", "the playbook `rabbitry.stack.destroy` has no tags"),
    ],
)
def test_options_that_select_nothing_are_refused(playbook: str, selected: str, skip: str, said: str) -> None:
    faults = tags.judge_options([playbook], selected.split(), skip.split())
    assert [fault.message[: len(said)] for fault in faults] == ([said] if said else [])


def test_only_the_plays_of_no_part_lack_tags() -> None:
    untagged = [play["name"] for play in load("playbooks/site.yml") if "tags" not in play]
    assert untagged == ["Containers", "Backups", "Watcher"]


def test_no_key_of_the_work_has_a_meaning_for_ansible() -> None:
    assert not {"skipped", "changed", "failed"} & run("redis", digest("code"))[0].keys()
