"""`call`, `schedule` and completion for a user without sudo, with three applications and three schedulers."""

from __future__ import annotations

import json
import time
from datetime import UTC, datetime
from zoneinfo import ZoneInfo

import pytest
import yaml

from tests.support.checkout import ENVIRONMENT, ORIGIN, TRUST_ORIGIN, Checkout
from tests.support.terminal import add_user
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.steps, pytest.mark.long]

CLONE, SUDOERS = "/home/dev/rabbitry", "/etc/sudoers.d/dev"
SOON, LONG = 120, 900


def application(name, queues=("celery",), **more):
    workers = [{"name": "default", "queues": list(queues), "concurrency": 1}]
    source = f"{CLONE}/tests/flow/application/calls/{name}"
    return {"name": name, "module": name, "source": source, "workers": workers, "flower": False, **more}


APPS = [
    application("shop", ("celery", "mails")),
    application("club", django_settings="settings"),
    application("mail", results="settings"),
]


class User:
    def __init__(self, host):
        self.host = host

    def inv(self, *words, check=True, seconds=SOON, stdin=None):
        options = {"user": "dev", "cwd": CLONE, "env": {**ENVIRONMENT, "HOME": "/home/dev"}}
        return self.host.run(["./inv", *words], check=check, seconds=seconds, stdin=stdin, **options)

    def json(self, *words, **options):
        return json.loads(self.inv(words[0], "--json", *words[1:], **options).out)

    def entries(self, app):
        return {one["name"]: one for one in self.json("schedule", "--app", app)["entries"]}

    def may_sudo(self, may):
        self.host.write(SUDOERS, "dev ALL=(ALL) NOPASSWD: ALL\n" * may)


def set_up(host):
    add_user(host, "dev")
    user = User(host)
    user.may_sudo(True)
    clone = f"{TRUST_ORIGIN} && git clone -q file://{ORIGIN} rabbitry"
    host.run(clone, user="dev", cwd="/home/dev", env={"HOME": "/home/dev"})
    host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump({"stack_apps": APPS}))
    user.inv("up", seconds=LONG)
    for name in ("club", "mail"):
        user.inv("run", name, "--", "python", f"{name}.py")
    user.may_sudo(False)
    return user


@pytest.fixture(scope="module")
def user():
    with Checkout.fresh("calls") as checkout:
        yield set_up(checkout.host)


def test_tasks_are_listed_with_their_signatures(user):
    lines = [" ".join(line.split()) for line in user.inv("call").out.splitlines()]
    assert {"shop shop.add(x, y=0)", "club club.greet(name)", "mail mail.kind(word='')"} <= set(lines)
    assert "shop shop.mail(to: str, *, token=...)" in lines


def test_arguments_are_as_typed(user):
    assert user.inv("call", "shop.add", "2", "-3.5").out == "-1.5\n"
    words = ["it's two", '{"a": [1]}', "key=-", "--", "--json"]
    assert json.loads(user.inv("call", "shop.echo", *words, stdin="s3cret\n").out) == {
        "args": ["it's two", {"a": [1]}, "--json"],
        "kwargs": {"key": "s3cret"},
    }


def test_routes_are_the_applications(user):
    assert user.json("call", "shop.mail", "123")["value"] == ["123", "mails"]
    assert user.json("call", "shop.mail", "a", "--queue", "celery")["value"] == ["a", "celery"]
    assert user.json("call", "shop.echo", "urgent=true")["queue"] == "mails"


def test_a_failure_has_its_traceback(user):
    done = user.inv("call", "shop.divide", "1", "0", check=False)
    assert (done.rc, done.out) == (1, "")
    assert "return x / y" in done.text and "ZeroDivisionError: division by zero" in done.text


@pytest.mark.parametrize(
    ("words", "said"),
    [
        ("shop.ad 1", "hint: ./inv call shop.add X"),
        ("shop.add", "missing 1 required positional argument: 'x'"),
        ("shop.add 1 --queue mail", "has no queue `mail`"),
        ("everywhere", "the applications `shop`, `club` have a task `everywhere`"),
        ("shop.killed", "WorkerLostError"),
        ("shop.endless", "TimeLimitExceeded"),
    ],
)
def test_what_goes_wrong_is_said(user, words, said):
    done = user.inv("call", *words.split(), check=False)
    assert done.rc == 1 and said in done.text


@pytest.mark.parametrize(
    ("words", "state", "value"),
    [
        ("shop.quiet", "SUCCESS", {"day": "2030-01-02", "sum": "1.10"}),
        ("shop.flaky", "SUCCESS", "at last"),
        ("shop.replaced", "SUCCESS", 7),
        ("shop.ignored", "IGNORED", None),
        ("everywhere --app club", "SUCCESS", "club"),
        ("mail.kind x", "SUCCESS", ["x", "DisabledBackend", "{1, 2}"]),
    ],
)
def test_each_end_is_seen_with_or_without_results(user, words, state, value):
    end = user.json("call", *words.split())
    assert (end["state"], end["value"]) == (state, value)


def test_a_task_that_is_not_waited_for_is_found_with_name_and_value(user):
    sent = time.time()
    identifier = user.inv("call", "shop.add", "40", "y=2", "--countdown", "3", "--no-wait").out.strip()
    command = ("tasks", identifier, "--app", "shop")
    wait_until(lambda: "value: 42" in user.inv(*command, check=False).out, SOON, "the task has ended")
    (found,) = user.json(*command)["tasks"]
    assert (found["task"], found["value"]) == ("shop.add", 42) and found["time"] >= sent + 3


def test_waiting_ends_at_the_timeout(user):
    done = user.inv("call", "shop.add", "1", "--countdown", "600", "--timeout", "1", check=False)
    assert done.rc == 3 and "has not finished within" in done.text


def test_entries_of_the_settings(user):
    wait_until(lambda: user.entries("shop")["unsendable"]["error"], SOON, "beat has tried each")
    entries = user.entries("shop")
    assert set(entries) == {"often", "nightly report", "broken", "unsendable", "added"}
    assert entries["often"]["last_run"] and entries["added"]["schedule"] == "every 1 h"
    nightly = entries["nightly report"]
    due = datetime.fromtimestamp(nightly["next_run"], ZoneInfo(nightly["timezone"]))
    assert (f"{due:%H:%M:%S}", nightly["timezone"]) == ("04:30:00", "Europe/Berlin")
    shown = user.inv("schedule").text
    assert "cron 30 4 * * *" in shown and "beat cannot send `unsendable`: TypeError" in shown
    assert "s3cret" not in shown + json.dumps(entries)


@pytest.mark.parametrize(
    ("app", "entry", "state"),
    [
        ("shop", "often", "SUCCESS"),
        ("shop", "broken", "FAILURE"),
        ("club", "greeting", "SUCCESS"),
        ("mail", "flush", "SUCCESS"),
    ],
)
def test_an_entry_has_its_last_outcome(user, app, entry, state):
    outcome = wait_until(lambda: user.entries(app).get(entry, {}).get("outcome"), SOON, "it has ended")
    assert (outcome["state"], "ZeroDivisionError" in outcome["error"]) == (state, state == "FAILURE")


def test_entries_of_the_table(user):
    wait_until(lambda: user.entries("club").get("greeting", {}).get("last_run"), SOON, "it has run")
    entries, then = user.entries("club"), datetime(2040, 1, 2, tzinfo=UTC).timestamp()
    assert [entries[name]["next_run"] for name in ("off", "later", "one day")] == [None, then, then]
    assert entries["greeting"]["timezone"] == "America/New_York", "Django's TIME_ZONE alone sets it"
    tokyo = entries["tokyo"]
    due = datetime.fromtimestamp(tokyo["next_run"], ZoneInfo("Asia/Tokyo"))
    assert (tokyo["schedule"], tokyo["timezone"]) == (f"cron 5 {due.hour} * * *", "Asia/Tokyo")
    assert not any(one["overdue"] for one in entries.values())


def test_entries_of_redbeat(user):
    wait_until(lambda: set(user.entries("mail")) >= {"flush", "yearly"}, SOON, "beat has seen both")
    entries = user.entries("mail")
    assert f"{datetime.fromtimestamp(entries['yearly']['next_run'], UTC):%m-%d %H:%M}" == "01-01 00:00"
    assert entries["flush"]["last_run"] and entries["yearly"]["last_run"] is None


@pytest.mark.parametrize(
    ("entry", "value"),
    [("added", 42), ("tokyo", "Hello, Ada"), ("yearly", ["new year", "DisabledBackend", "{1, 2}"])],
)
def test_an_entry_is_run_with_its_arguments(user, entry, value):
    assert user.json("schedule", "--run", entry)["value"] == value


def test_completion_knows_tasks_and_entries(user):
    def offered(*words):
        return user.inv("--complete", "--", "./inv", *words, "").out.splitlines()

    assert {"shop.add", "club.greet"} <= set(offered("call"))
    assert {"nightly report", "one day", "yearly"} <= set(offered("schedule", "--run"))
    assert "stack-beat-club" in offered("logs")


def test_the_release_sends_and_nobody_waits_for_ever(user):
    user.may_sudo(True)
    user.host.run("systemctl stop stack-worker-shop-default")
    done = user.inv("call", "shop.echo", "t0p-s3cret", check=False)
    assert done.rc == 3 and "stays in queue celery" in done.text
    user.host.run("systemctl start stack-worker-shop-default")
    identifier = done.text.partition("queue celery as ")[2].partition(":")[0]
    command = ("tasks", identifier, "--app", "shop")
    wait_until(lambda: "t0p-s3cret" in user.inv(*command, check=False).out, SOON, "the task has run")
    # sudo writes each command line to the journal.
    commands = user.host.run("journalctl -t sudo -o cat").out
    assert "rabbitry_call" in commands and "t0p-s3cret" not in commands
