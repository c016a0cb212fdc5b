"""Environment files and Flower's configuration: every value arrives as it was given."""

from __future__ import annotations

import subprocess
import sys
from dataclasses import dataclass
from types import ModuleType, SimpleNamespace
from typing import Any
from urllib.parse import unquote, urlsplit

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.services.environment_file import environment_file
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.flower_config import POOL, flower_config

NASTY = [
    "plain",
    "",
    " spaces around ",
    "quotes \" and ' and `date`",
    "$HOME ${HOME} $(id) \\$HOME",
    "back\\slash \\n \\\\ end\\",
    "#;!~*?[]{}|&<>()%h%%",
    "tab\tand\nline",
    "p@:/%2F ü é 漢",
]


@pytest.mark.parametrize("value", NASTY)
def test_a_shell_reads_the_value_back(value: str) -> None:
    text = environment_file({"FIRST": "1", "VALUE": value, "LAST": "2"})
    program = "import os; print(os.environ['VALUE'], os.environ['LAST'], sep=chr(0), end='')"
    words = ["/bin/sh", "-c", 'set -a; eval "$1"; exec "$2" -c "$3"', "sh", text, sys.executable, program]
    done = subprocess.run(words, capture_output=True, check=True)
    assert done.stdout.decode() == f"{value}\x002"


@pytest.mark.parametrize("name", ["", "1A", "A-B", "A B", "A=B", "É"])
def test_names_that_no_shell_can_hold_are_refused(name: str) -> None:
    with pytest.raises(ValueError, match="is not a valid name of a variable"):
        environment_file({name: "x"})


def test_a_nul_byte_is_refused_and_not_shown() -> None:
    with pytest.raises(ValueError, match="`SECRET` holds a NUL byte") as raised:
        environment_file({"SECRET": "hidden\0"})
    assert "hidden" not in str(raised.value)


@dataclass
class Request:
    url: str


SENT: list[Request] = []


class Client:
    """Tornado's HTTP client, which comes with Flower and is not here."""

    configure = staticmethod(print)

    def fetch_impl(self, request: Request, _: object) -> None:
        SENT.append(request)


@pytest.fixture(autouse=True)
def tornado(monkeypatch: pytest.MonkeyPatch) -> None:
    SENT.clear()
    for name, member in {
        "": "",
        ".httpclient": "AsyncHTTPClient",
        ".simple_httpclient": "SimpleAsyncHTTPClient",
    }.items():
        module = ModuleType(f"tornado{name}")
        setattr(module, member or "options", Client)
        monkeypatch.setitem(sys.modules, f"tornado{name}", module)


def options(text: str) -> dict[str, Any]:
    found: dict[str, Any] = {}
    exec(text, found)
    return found


def test_flower_reads_its_password_back() -> None:
    password = "a,b:c\"'\\ $%@/ "
    found = options(flower_config(5555, "127.0.0.1", "flower", password, database="/var/flower.db"))
    assert found["basic_auth"] == [f"flower:{password}"]
    assert (found["port"], found["address"]) == (5555, "127.0.0.1")
    assert (found["persistent"], found["db"]) == (True, "/var/flower.db")
    assert "broker_api" not in found


def test_flower_keeps_the_broker_api_of_who_has_no_login() -> None:
    api = "http://127.0.0.1:15672/api/"
    found = options(flower_config(1, "h", "u", "p", "", api))
    assert found["broker_api"] == api
    assert "persistent" not in found


@pytest.mark.parametrize("prefix", ["", "/flower", "tools/flower/"])
def test_flower_s_path_is_always_said(prefix: str) -> None:
    """Or FLOWER_URL_PREFIX of the application's environment would decide it."""
    assert options(flower_config(1, "h", "u", "p", url_prefix=prefix))["url_prefix"] == prefix.strip("/")


@pytest.mark.parametrize(
    ("name", "password", "fault"),
    [
        ("flower", "", "must not be empty"),
        ("", "x", "must not be empty"),
        ("a:b", "x", "has a colon"),
        ("f", "ü", "must be ASCII"),
    ],
)
def test_logins_that_flower_cannot_check_are_refused(name: str, password: str, fault: str) -> None:
    with pytest.raises(ValueError, match=fault):
        flower_config(5555, "127.0.0.1", name, password)


@pytest.mark.parametrize("password", ["morning/coffee", "p@:%2F \"'$x", "a?b#c[d]", "dé漢"])
def test_flower_can_log_in_at_the_broker_s_api_with_any_password(password: str) -> None:
    found = options(flower_config(1, "h", "u", "p", "", "http://127.0.0.1:1/api/", "mon itor", password))
    address = urlsplit(str(found["broker_api"]))
    # Flower takes these two out, and asks the same URL with them.
    assert (unquote(address.username or ""), unquote(address.password or "")) == ("mon itor", password)
    request = Request(address.geturl())
    found["Client"]().fetch_impl(request, print)
    assert (request.url, SENT) == ("http://127.0.0.1:1/api/", [request])


class Index:
    """The interface of Flower 2.2's search index, which counts its work."""

    def __init__(self):
        self.states, self.upserts = {}, 0

    def upsert(self, task):
        self.states[task.uuid], self.upserts = task.state, self.upserts + 1

    def remove(self, task_id):
        self.states.pop(task_id, None)

    def search(self):
        return self.states


class OtherIndex(Index):
    def upsert(self, task, event): ...


def flower_with(monkeypatch, **members):
    events = SimpleNamespace(**members)
    monkeypatch.setitem(sys.modules, "flower", SimpleNamespace(events=events))
    monkeypatch.setitem(sys.modules, "flower.events", events)
    options(flower_config(1, "h", "u", "p"))
    return events


def test_flower_indexes_a_task_once_when_somebody_searches(monkeypatch):
    index = flower_with(monkeypatch, TaskSearchEngine=Index).TaskSearchEngine()
    for state in ("RECEIVED", "STARTED", "SUCCESS"):
        for name in "abc":
            index.upsert(SimpleNamespace(uuid=name, state=state))
    index.remove("a")
    assert (index.search(), index.upserts) == ({"b": "SUCCESS", "c": "SUCCESS"}, 2)
    index.remove("b")
    assert index.search() == {"c": "SUCCESS"}


@pytest.mark.parametrize("members", [{}, {"TaskSearchEngine": OtherIndex}, {"TaskSearchEngine": object}])
def test_a_flower_with_another_index_or_none_is_left_as_it_is(monkeypatch, members):
    assert vars(flower_with(monkeypatch, **members)) == members


def test_the_code_leaves_no_name_that_an_older_flower_takes_for_its_option():
    """Tornado refuses a module as the value of Flower 1's switch `inspect`."""
    assert "inspect" not in options(flower_config(1, "h", "u", "p"))


ASKS_WORKERS = """
import click, types
from celery import Celery
app = Celery(broker="memory://")
app.config_from_object({{"CELERY_BROKER_POOL_LIMIT": {limit}}}, namespace="CELERY")
with click.Context(click.Command("flower"), obj=types.SimpleNamespace(app=app)):
    exec({code!r})
app.control.ping(timeout=0.01)
print(app.pool.limit)
"""


@pytest.mark.parametrize(("limit", "widened"), [(1, "10"), (50, "50"), (None, "0")])
def test_flower_can_ask_the_workers_of_an_application_with_one_connection(limit, widened) -> None:
    assert POOL in flower_config(1, "h", "u", "p")
    program = ASKS_WORKERS.format(limit=limit, code=POOL)
    assert subprocess.check_output([sys.executable, "-c", program], text=True, timeout=60).strip() == widened
