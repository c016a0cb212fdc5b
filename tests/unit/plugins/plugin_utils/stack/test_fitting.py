"""The application's own settings decide: real imports with the plan's variables, and the next plan."""

from __future__ import annotations

import json
import re
import shutil
import sys
from dataclasses import asdict
from pathlib import Path

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq import definitions, objects
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import installed
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.import_check import import_check
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.shell_environment import (
    process_environment,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.services.environment_file import environment_file
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import application_facts
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.application_report import Report, client_of
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.apps import apps_topology
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.loader_variables import (
    celery_app_variables,
    celery_loader_variables,
)

from tests.support.celery_faults.library import LIB
from tests.support.checkout import REPOSITORY
from tests.unit.shared.stack.plans import ALONE, CLUSTER, planned
from tests.unit.shared.stack.worker_services import services

pytestmark = pytest.mark.ci

SILENT = {
    "stack_app_source": "../shop",
    "stack_app_results": "redis",
    "stack_celery_set": "",
    "stack_queue_type": "",
    "stack_queues": [],
    "stack_workers": [{"name": "default", "concurrency": 0}],
    "stack_bindings": [],
}
CODE = """\
from celery import Celery
from kombu import Exchange, Queue
from kombu.common import Broadcast
app = Celery("shop")
{settings}
@app.task(name="shop.sell", **{options})
def sell(): pass
"""
QUORUM = {"x-queue-type": "quorum"}


class Fit:
    """The plan after the trial import of an application, as `up` makes it."""

    def __init__(self, folder, settings="", options="{}", groups=ALONE, facts=None, **decisions):
        pytest.importorskip("celery")

        def plan(facts):
            stored = {"application_facts": {"app": facts}}
            return planned(groups, groups["workers"][0], stored=stored, **(SILENT | decisions))

        role = plan(facts or {}).by_app["app"].celery_app
        self.lib = shutil.copytree(LIB, folder / "lib")
        (self.lib / "stack_settings.json").write_text(json.dumps(role.settings))
        (folder / "shop.py").write_text(CODE.format(settings=settings, options=options))
        variables = celery_loader_variables(role.settings, **role.defaults) | {
            "PYTHONPATH": self.lib,
            "RABBITRY_OWN_QUEUES": "" if decisions.get("stack_queues") else "yes",
            "CELERY_BROKER_URL": role.broker_url,
            "CELERY_RESULT_BACKEND": role.result_backend,
        }
        (folder / "celery.env").write_text(environment_file(variables))
        self.report = import_check(
            "shop", folder, Path(sys.executable), "", str(folder / "celery.env")
        ).report
        self.plan = plan({**(facts or {}), "report": self.report, "queues": self.report["queues"]})
        self.app = self.plan.apps[0]
        self.changes = {row["setting"]: row for row in self.app["changes"]}
        self.queues = {queue["name"]: queue["arguments"] for queue in self.plan.rabbitmq.queues}
        limits = {key: self.app[key] for key in ("longest_task", "time_limit")}
        self.service = services(*self.app["workers"], **limits)[0]
        self.words = " ".join(self.service["command"][4:])


def test_a_silent_application_on_a_new_stack_is_as_under_celery(tmp_path):
    fit = Fit(tmp_path)
    assert list(fit.report["added"]) == [
        "broker_transport_options.confirm_publish",
        "worker_send_task_events",
    ]
    assert fit.words == "-n default@%h -Q celery -l INFO -I rabbitry_probe"
    assert fit.queues["celery"] == {} and fit.queues["rabbitry.ticks"] == {"x-queue-type": "classic"}
    assert fit.report["queues"]["celery"]["bindings"] == [
        {"exchange": "celery", "type": "direct", "key": "celery"}
    ]
    assert fit.plan.rabbitmq.consumer_timeout == fit.changes["consumer_timeout"]["ours"] > 365 * 24 * 3600


@pytest.mark.parametrize("groups", [ALONE, CLUSTER], ids=["classic", "quorum"])
def test_what_workers_bind_themselves_is_not_undeclared(tmp_path, groups):
    queues = """app.conf.task_queues = [
    Queue("feeds", Exchange("tasks", "topic"), "feed.*"),
    Queue("pdf", Exchange("files", "headers"), "pdf", binding_arguments={"kind": "pdf"}),
]
app.conf.task_default_queue = "feeds"
app.conf.event_exchange = "shop.events"
"""
    declared = asdict(Fit(tmp_path, queues, groups=groups).plan.rabbitmq)
    exported = objects.document(declared)
    exported["exchanges"] += [{"vhost": "app", "name": name} for name in ("files", "shop.events", "by_hand")]
    made = [("tasks", "queue", "feeds", key) for key in ("feed.*", "by.hand")]
    if groups is CLUSTER:
        made += [
            ("tasks", "queue", "feeds", "#.feed.*"),
            ("celery_delayed_delivery", "exchange", "files", "#.pdf"),
        ]
    else:
        made += [("feeds", "queue", "pdf", "pdf")]
    exported["bindings"] += [
        dict(zip(objects.IDENTITY["bindings"], one, strict=True))
        for one in (
            ("app", "files", "queue", "pdf", "pdf", {"kind": "pdf"}),
            *(("app", *one, {}) for one in made),
        )
    ]
    by_hand = ["binding `tasks` -> `feeds` by `by.hand` on vhost `app`", "exchange `by_hand` on vhost `app`"]
    assert [str(one) for one in definitions.surplus(definitions.names(declared), exported)] == by_hand
    assert definitions.undeclared(json.loads(json.dumps(definitions.names(declared))), exported) == by_hand


def test_an_application_of_an_earlier_release_keeps_what_it_has_and_is_told(tmp_path):
    fit = Fit(tmp_path, facts={"defaults": "stack"})
    assert "-Q default" in fit.words and "--concurrency=2 --time-limit=300 --soft-time-limit=270" in fit.words
    assert (fit.queues["default"], fit.plan.rabbitmq.consumer_timeout) == (QUORUM, 1800)
    assert fit.report["settings"]["task_acks_late"] is True
    assert next(iter(fit.changes.values())) == {
        "setting": "task_acks_late",
        "celery": False,
        "ours": True,
        "why": "late acknowledgement: a task may run twice",
        "variable": "stack_acknowledge",
    }
    assert fit.changes["task_default_queue"]["variable"] == "stack_app_defaults"
    assert installed.applications(tmp_path)[""]["defaults"] == "stack"


@pytest.mark.parametrize(
    ("defaults", "acknowledge", "settings", "is_late"),
    [
        ("stack", "early", "", False),
        ("celery", "late", "", True),
        ("celery", "late", "app.config_from_object({'CELERY_TIMEZONE': 'UTC'}, namespace='CELERY')", True),
        ("celery", "late", "app.conf.CELERY_ACKS_LATE = False", False),
        ("celery", "early", "app.config_from_object('stack_settings')", True),
    ],
)
def test_the_inventory_acknowledges_unless_the_application_does(
    tmp_path, defaults, acknowledge, settings, is_late
):
    fit = Fit(tmp_path, settings, stack_app_defaults=defaults, stack_acknowledge=acknowledge)
    assert fit.report["settings"]["task_acks_late"] is is_late
    assert ("task_acks_late" in fit.changes) == (is_late and acknowledge == "late")


def test_a_task_that_is_made_while_the_settings_are_read_has_them(tmp_path):
    early = "@app.task\ndef first(): pass\napp.on_after_configure.connect(lambda **_: first.s(), weak=False)"
    assert Fit(tmp_path, early, stack_acknowledge="late").report["tasks"]["shop.first"] == {}


def test_timeouts_follow_the_longest_limit_of_a_task(tmp_path):
    fit = Fit(tmp_path, options="{'time_limit': 3600}", stack_longest_task=20, stack_app_defaults="stack")
    assert "--time-limit=20" in fit.words and fit.service["stop_timeout"] == 3615
    assert fit.plan.rabbitmq.consumer_timeout == 5 * 3600
    assert "`time_limit` of `shop.sell`, 1 h" in fit.changes["stop timeout"]["why"]


def test_its_own_limit_pool_and_concurrency_are_not_overridden(tmp_path):
    settings = "app.conf.update(task_soft_time_limit=900, worker_pool='solo', broker_heartbeat=30)"
    fit = Fit(tmp_path, settings, stack_longest_task=20)
    assert "-P solo" in fit.words and "limit" not in fit.words and "heartbeat" not in fit.words
    assert fit.service["stop_timeout"] == 945


def test_countdowns_that_workers_hold_count_for_the_broker(tmp_path):
    fit = Fit(tmp_path, stack_app_defaults="stack", stack_longest_countdown=86400)
    assert fit.plan.rabbitmq.consumer_timeout == 88200


def test_redis_follows_its_limits_and_its_names_of_keys(tmp_path):
    options = (
        "{'sep': ':', 'priority_steps': list(range(3)), 'global_keyprefix': 'shop:', 'password': 'hush'}"
    )
    settings = f"app.conf.update(broker_transport_options={options}, task_time_limit=7200)"
    fit = Fit(tmp_path, settings, stack_broker="redis")
    client, given = fit.app["client"], fit.plan.by_app["app"].celery_app.settings["settings"]
    assert (client["global_keyprefix"], client["sep"], client["priority_steps"]) == ("shop:", ":", [0, 1, 2])
    assert given["broker_transport_options"]["visibility_timeout"] == 5 * 7200 + 3600
    assert "hush" not in json.dumps(fit.report) and "s3cret" not in json.dumps(fit.report)


def test_a_cluster_has_quorum_queues_that_a_plain_sender_may_declare(tmp_path):
    settings = "app.conf.task_queues = [Queue('celery'), Queue('urgent', max_priority=3)]"
    fit = Fit(tmp_path, settings, "{'queue': 'mails'}", CLUSTER)
    assert fit.queues["celery"] == fit.queues["mails"] == QUORUM
    assert fit.queues["urgent"] == {"x-queue-type": "classic", "x-max-priority": 3}
    assert fit.plan.rabbitmq.vhosts[0]["default_queue_type"] == "quorum"
    # Not `celery` or `mails`, which such a sender declares as direct exchanges.
    assert {one["exchange"] for queue in fit.report["queues"].values() for one in queue["bindings"]} == {
        "tasks"
    }
    assert fit.report["settings"]["result_backend_transport_options"]["master_name"]


@pytest.mark.parametrize(
    ("settings", "decisions"),
    [
        ("", {"stack_queues": ["first", "second"]}),
        ("app.config_from_object('stack_settings')", {}),
    ],
)
def test_celery_s_default_queue_is_consumed_where_the_stack_names_another(tmp_path, settings, decisions):
    fit = Fit(tmp_path, settings, **decisions)
    assert "celery" not in fit.app["queues"] and fit.queues["celery"] == {}
    assert fit.service["environment"]["RABBITRY_ALSO"] == "celery"


def test_a_cluster_that_is_down_to_one_broker_keeps_its_quorum_queues(tmp_path):
    cluster = Fit(tmp_path / "cluster", groups=CLUSTER)
    saved = {**cluster.plan.by_app["app"].celery_app.facts, "directory": str(tmp_path / "state")}
    application_facts.remember_report(saved, cluster.report)
    facts = application_facts.read(saved["directory"])["app"]
    assert installed.applications(tmp_path / "cluster")[""]["has_quorum"] is facts["has_quorum"] is True
    assert Fit(tmp_path / "one", facts=facts).queues == cluster.queues
    assert "task_default_exchange" not in Fit(tmp_path / "redis", facts=facts, stack_broker="redis").changes
    asked = Fit(tmp_path / "classic", facts=facts, stack_queue_type="classic")
    assert (asked.queues["celery"], asked.plan.rabbitmq.vhosts[0]["default_queue_type"]) == ({}, "classic")


@pytest.mark.parametrize(("groups", "kind"), [(CLUSTER, "classic"), (ALONE, "quorum")])
def test_a_new_clone_converts_no_cluster_that_has_kept_classic_queues(tmp_path, groups, kind):
    Fit(tmp_path / "first", groups=groups, facts={"has_classic": True})
    facts = installed.applications(tmp_path / "first")[""]
    assert Fit(tmp_path / "clone", groups=CLUSTER, facts=facts).app["queue_type"] == kind


def test_the_workers_of_default_get_the_tasks_that_name_no_queue(tmp_path):
    fit = Fit(
        tmp_path, stack_workers=[{"name": "a", "queues": ["default"]}, {"name": "b", "queues": ["mails"]}]
    )
    assert [worker["queues"] for worker in fit.app["workers"]] == [["default", "celery"], ["mails"]]


def test_a_client_knows_how_its_tasks_and_results_look(tmp_path):
    settings = (
        "app.conf.update(task_serializer='pickle', accept_content=['pickle'])\n"
        "app.conf.result_backend_transport_options = {'global_keyprefix': 'shop'}"
    )
    client = Fit(tmp_path, settings).app["client"]
    assert (client["content_type"], client["accepts_json"]) == ("application/x-python-serialize", False)
    assert client["result_prefix"] == "shop_"


def test_not_where_the_application_names_another(tmp_path):
    assert "celery" not in Fit(tmp_path, "app.conf.task_default_queue = 'orders'").queues


def test_a_broadcast_is_consumed_by_its_alias_and_not_declared(tmp_path):
    fit = Fit(tmp_path, "app.conf.task_queues = [Queue('celery'), Broadcast('everybody')]")
    assert fit.service["environment"]["RABBITRY_ALSO"] == "everybody"
    assert "bcast" not in json.dumps([fit.report, fit.queues]) and "everybody" not in fit.queues


def test_with_redis_no_probe_is_sent_to_the_queue_of_a_fanout_exchange(tmp_path):
    settings = "app.conf.task_queues = [Queue('celery'), Queue('siren', Exchange('alarm', 'fanout'))]"
    fit = Fit(tmp_path, settings, stack_broker="redis")
    assert fit.service["environment"]["RABBITRY_ALSO"] == "siren" and "-Q celery " in fit.words


def test_the_stack_s_exchange_makes_way_for_the_application_s(tmp_path):
    fit = Fit(tmp_path, "app.conf.task_default_exchange = 'tasks'")
    assert "tasks" not in {exchange["name"] for exchange in fit.plan.rabbitmq.exchanges}


def test_the_inventory_s_scheduler_wins_as_on_beat_s_command_line(tmp_path):
    settings = "app.config_from_object({'CELERY_BEAT_SCHEDULER': 'own:One'}, namespace='CELERY')"
    fit = Fit(tmp_path, settings, stack_app_scheduler="django")
    assert fit.report["settings"]["beat_scheduler"] == fit.changes["beat_scheduler"]["ours"] == "django"


def test_further_celery_objects_and_the_schedule_are_reported_without_arguments(tmp_path):
    settings = (
        "other = Celery('other', set_as_current=False); other.conf.task_default_queue = 'elsewhere'\n"
        "app.conf.beat_schedule = {'x': {'task': 'shop.sell', 'schedule': 9, 'args': ['hush']}}"
    )
    report = Fit(tmp_path, settings).report
    assert list(report["others"]["shop:other"]["queues"]) == ["elsewhere"]
    assert report["schedule"] == {"x": {"task": "shop.sell", "schedule": 9, "options": {}}}


@pytest.mark.parametrize("more", ["", 'RABBITRY_OWN_QUEUES="yes"\n'])
def test_a_host_shows_that_an_earlier_release_has_set_it_up(tmp_path, more):
    (tmp_path / "lib").mkdir()
    (tmp_path / "lib/stack_settings.json").write_text(
        '{"queues": ["default", "math"], "queue_type": "quorum"}'
    )
    (tmp_path / "celery-my-shop.env").write_text(f'PYTHONPATH="{tmp_path}/lib:{tmp_path}/current"\n{more}')
    declared = {} if more else {"names": ["default", "math"], "queue_type": "quorum"}
    assert installed.applications(tmp_path) == {"my-shop": {"defaults": "stack", **declared}}


def test_only_a_new_application_gets_a_limit_of_dead_letters_unasked(tmp_path):
    def limit(facts, asked=0):
        stored = {"application_facts": {"app": facts}}
        plan = planned(ALONE, ALONE["workers"][0], stored=stored, **SILENT)
        definitions = [one["definition"] for one in apps_topology(plan.apps, asked)["policies"]]
        return [*{(one["max-length"], one["max-length-bytes"]) for one in definitions if "max-length" in one}]

    new = Fit(tmp_path / "new")
    saved = {**new.plan.by_app["app"].celery_app.facts, "directory": str(tmp_path / "state")}
    application_facts.remember_report(saved, new.report)
    # At the first run, at later ones, and from another checkout.
    for facts in (
        {},
        application_facts.read(saved["directory"])["app"],
        installed.applications(tmp_path / "new")[""],
    ):
        assert limit(facts) == [(100_000, 2**30)]
    for defaults in ("celery", "stack"):
        saved |= {"directory": str(tmp_path / defaults), "defaults": defaults}
        application_facts.remember(saved["directory"], "app", defaults=defaults)
        application_facts.remember_report(saved, new.report)
        earlier = application_facts.read(saved["directory"])["app"]
        assert (limit(earlier), limit(earlier, 50)) == ([], [(50, 2**30)])


@pytest.mark.parametrize(
    ("backend", "asked", "results"),
    [
        ("shop.backends.Jobs", "auto", "settings"),
        ("db+sqlite:///results", "auto", "settings"),
        ("redis://localhost/1", "auto", "redis"),
        ("django-db", "redis", "redis"),
    ],
)
def test_a_result_backend_of_its_own_is_kept_unless_the_inventory_says_redis(
    tmp_path, backend, asked, results
):
    fit = Fit(tmp_path, f"app.conf.result_backend = {backend!r}", stack_app_results=asked)
    assert fit.app["results"] == results


@pytest.mark.parametrize(
    ("settings", "options", "asked", "kept"),
    [
        ("", "{}", "auto", "for 1 d"),
        ("app.conf.result_expires = None", "{}", "auto", "for ever"),
        ("app.conf.task_ignore_result = True", "{'ignore_result': False}", "auto", "for 1 d"),
        ("app.conf.task_ignore_result = True", "{}", "auto", None),
        ("", "{}", "redis", None),
        ("app.conf.result_backend = 'redis://localhost'", "{}", "auto", None),
        ("import os; app.conf.result_backend = os.environ['CELERY_RESULT_BACKEND']", "{}", "auto", None),
    ],
)
def test_results_that_nobody_asked_for_are_a_change(tmp_path, settings, options, asked, kept):
    changes = Fit(tmp_path, settings, options, stack_app_results=asked).changes
    assert changes.get("stored results", {}).get("ours") == kept
    assert ("result_backend" in changes) == ("environ" not in settings)
    assert (changes["broker_url"]["celery"], changes["broker_url"]["ours"]) == (None, "amqp://")


def test_each_variable_that_the_role_sets_is_among_the_changes(tmp_path):
    source = (REPOSITORY / "roles/celery_app/vars/main.yml").read_text()
    computed = process_environment(celery_app_variables({}, "/app", [], {}), "/venv")
    given = {*re.findall(r"(?:^  |\{')([A-Z_]{4,})\b", source, re.M), *computed}
    django = {"stack_app_django_settings": "shop.settings", "stack_app_database_url": "sqlite://"}
    listed = Fit(tmp_path, **django).changes["environment variables"]["ours"]
    with_own_row = {"CELERY_BROKER_URL", "CELERY_RESULT_BACKEND"}
    assert {name for name in given if not name.startswith("RABBITRY_")} - with_own_row == set(listed)


@pytest.mark.parametrize(("backend", "has_chords"), [(None, False), ("rpc://", False), ("redis://", True)])
def test_smoke_sends_a_chord_only_to_an_application_that_can_end_one(backend, has_chords):
    assert client_of(Report(settings={"result_backend": backend}))["has_chords"] == has_chords
    assert client_of(Report())["has_chords"]
