"""Every controller learns from the hosts which of them are behind, and which have left the inventory."""

from __future__ import annotations

import json
import sys
from dataclasses import asdict, dataclass, field, replace
from types import SimpleNamespace

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import history
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import History, Release

from rabbitry.ansible import inventory, logins, ssh_login
from rabbitry.connections.ssh import Ssh
from rabbitry.controller import programs
from rabbitry.errors import StackError
from rabbitry.hosts import releases
from rabbitry.hosts.releases import ReleaseHistory
from rabbitry.roster import cleaning, record
from rabbitry.roster.around import around
from rabbitry.smoke import proof
from rabbitry.stack import absent
from tests.unit.shared.stack.cluster_document import NAMES, controller, document, lose, ssh
from tests.unit.shared.stack.invocations import invocation


@dataclass
class Hosts:
    """What the hosts have: their rosters, and their real histories of releases in folders below `root`."""

    root: object
    rosters: dict = field(default_factory=dict)
    cleaned: set = field(default_factory=set)
    renamed: dict = field(default_factory=dict)
    clock: float = 0.0
    commands: int = 0

    def use(self, release, by, names=NAMES):
        for name in names:
            (self.root / name).mkdir(exist_ok=True)
            own, self.clock = History(self.root / name), self.clock + 1
            own.uses.append(history.Deployment(release, "venv", self.clock, by))
            own.write()

    def in_use(self):
        return [History(self.root / name).current.release for name in NAMES]

    def histories(self, environment, stack):
        names = [name for name in NAMES if name not in absent.left_out(environment)]
        return {name: ReleaseHistory.read(History(self.root / name).as_dict()) for name in names}

    def call(self, connection, call, seconds=None):
        name = connection.host.name
        assert not connection.lost()
        if call.function == "keep_roster":
            self.rosters[self.renamed.get(name, name)] = call.arguments["text"]
            return None
        return getattr(history, call.function)(**call.arguments | {"home": str(self.root / name)})

    def look(self, environment, name, command, script):
        name = self.renamed.get(name, name)
        if tuple(command) in absent.lost(environment):
            return programs.Answer(255, "", "")
        text = (
            self.rosters.get(name, "")
            if script == record.print_file_script(record.NAME)
            else '{"env": "prod"}'
        )
        return programs.Answer(0, "" if name in self.cleaned else text, "")

    def new_command(self, data=None):
        """A controller that has nothing but the model."""
        self.commands += 1
        return controller(self.root / f"controller{self.commands}", data)[0]

    def run(self, verb, without="", data=None, work=lambda: None, **options):
        environment = self.new_command(data)
        for name in filter(None, without.split(",")):
            lose(environment, name)
        with around(environment, invocation(verb, **options), without):
            work()


@pytest.fixture
def hosts(tmp_path, monkeypatch):
    made = Hosts(tmp_path)
    everybody = {name: SimpleNamespace(ssh=ssh(name)) for name in (*NAMES, "h4", "new")}
    monkeypatch.setattr(ssh_login, "run_as_user", made.look)
    monkeypatch.setattr(Ssh, "call", lambda *arguments: made.call(*arguments))
    monkeypatch.setattr(Ssh, "enter", lambda _: None)
    monkeypatch.setattr(logins, "read", lambda _: everybody)
    monkeypatch.setattr(inventory, "listed", lambda _: {"workers": {"hosts": NAMES}})
    monkeypatch.setattr(Release, "is_there", lambda *_: True)
    monkeypatch.setattr(releases, "histories", made.histories)
    monkeypatch.setattr(proof, "prove", lambda *_: None)

    def roll_back(environment, stack, pairs, run, progress):
        for name, pair in pairs.items():
            made.use(pair["release"], "rollback", [name])

    monkeypatch.setattr(releases, "roll_back", roll_back)
    made.use("a", "up")
    made.run("up")
    return made


def warned(hosts, capsys, data=None):
    """What `status` adds on another controller."""
    capsys.readouterr()
    hosts.run("status", data=data)
    return capsys.readouterr().err


def test_a_host_that_was_left_out_is_behind_until_it_has_the_release(hosts, capsys):
    assert warned(hosts, capsys) == ""
    hosts.run("deploy", "h1", work=lambda: hosts.use("b", "deploy", NAMES[1:]))
    said = warned(hosts, capsys)
    assert (
        "host h1 has been out of date since" in said
        and "skipped by `deploy`" in said
        and "hint: ./inv up" in said
    )
    hosts.run("deploy", work=lambda: hosts.use("b", "deploy", ["h1"]))
    assert "host h1 has caught up" in capsys.readouterr().out
    assert warned(hosts, capsys) == ""


def test_only_an_up_on_that_host_makes_up_for_an_up(hosts, capsys):
    hosts.run("up", "h3")
    for verb, options in (("deploy", {}), ("up", {"check": True}), ("up", {"limit": "h2"})):
        hosts.run(verb, **options)
        assert "host h3 has been out of date" in warned(hosts, capsys)
    hosts.run("up", limit="h3")
    assert warned(hosts, capsys) == ""


def test_up_makes_up_for_a_rollback(hosts, capsys):
    hosts.use("b", "deploy")
    hosts.run("rollback", "h1", work=lambda: hosts.use("a", "rollback", NAMES[1:]))
    hosts.run("up")
    assert (hosts.in_use(), warned(hosts, capsys)) == (["a"] * 3, "")


def test_a_release_that_came_and_went_meanwhile_is_kept_from_the_host(hosts):
    hosts.run("deploy", "h1", work=lambda: hosts.use("b", "deploy", NAMES[1:]))
    hosts.run("rollback", "h1", work=lambda: hosts.use("a", "rollback", NAMES[1:]))
    refused = []
    hosts.run("up", work=lambda: refused.extend(History(hosts.root / "h1").refused))
    assert refused == [Release("b", "venv")]


def test_a_host_that_never_had_the_release_of_the_others_stays_behind(hosts, capsys):
    for release, verb in (("b", "deploy"), ("c", "deploy"), ("b", "rollback")):
        hosts.use(release, verb, NAMES[1:])
        hosts.run(verb, "h1")
    hosts.run("up")
    assert "runs release a of `app`, and the other hosts run b, which h1 never had" in capsys.readouterr().err
    assert "host h1 has been out of date" in warned(hosts, capsys)


def test_a_rollback_takes_all_hosts_to_one_release(hosts):
    hosts.use("b", "deploy")
    hosts.use("c", "deploy", NAMES[1:])
    environment = hosts.new_command()
    pairs, faults = releases.targets(hosts.histories(environment, None), "")
    assert ({name: pair["release"] for name, pair in pairs.items()}, faults) == ({"h2": "b", "h3": "b"}, [])
    hosts.use("d", "deploy", NAMES[1:])
    (fault,) = releases.targets(hosts.histories(environment, None), "")[1]
    assert fault.message == "host h1 has no release `c`"


@pytest.mark.parametrize("has_begun", [False, True])
def test_a_failed_command_marks_the_host_if_it_had_begun(hosts, capsys, has_begun):
    environment = hosts.new_command()
    with pytest.raises(StackError, match="fails"), around(environment, invocation("deploy"), "h1"):
        if has_begun:
            absent.begin_change(environment)
        raise StackError("fails")
    assert ("has been out of date" in warned(hosts, capsys)) is has_begun


@pytest.mark.parametrize(
    ("words", "lost", "hint"),
    [
        ("deploy shop", ["h1"], "./inv deploy shop --without h1"),
        ("deploy", ["h1", "h2"], "ssh h1 true"),
        ("deploy --without h3", ["h1"], "ssh h1 true"),
        ("down --without h3", ["h1"], "./inv down --without h3,h1"),
        ("reset", ["h1"], "ssh h1 true"),
    ],
)
def test_the_hint_of_a_refusal_leaves_the_host_out_if_the_stack_bears_that(
    hosts, monkeypatch, words, lost, hint
):
    monkeypatch.setattr(sys, "argv", ["inv", *words.split()])
    environment, without = hosts.new_command(), words.partition("--without ")[2]
    with pytest.raises(StackError) as caught, around(environment, invocation(words.split()[0]), without):
        raise StackError.of([lose(environment, name) for name in lost], 3, ["release 1 runs on h3"])
    assert caught.value.hint == hint
    assert (caught.value.exit_code, caught.value.ending) == (3, ["release 1 runs on h3"])


def test_a_host_without_the_application_stops_no_deployment_and_misses_nothing(hosts, capsys):
    data = document(workers=NAMES[1:])
    environment, stack = controller(hosts.root / "other", data)
    lose(environment, "h1")
    with around(environment, invocation("deploy")):
        releases.enter(environment, stack)
    assert absent.left_out(environment) == ["h1"] and "host h1 cannot be reached" in capsys.readouterr().err
    assert warned(hosts, capsys, data) == ""
    lose(environment, "h2")
    with pytest.raises(StackError, match="host h2 cannot be reached"):
        releases.enter(environment, stack)


def test_wrong_use_is_refused_at_once(hosts):
    with pytest.raises(StackError) as caught:
        hosts.run("up", "h1,h9", work=pytest.fail, upgrade=True, limit="h1")
    assert [one.message.partition(" ")[0] for one in caught.value.faults] == [
        "there",
        "`--upgrade`",
        "`--limit`",
    ]
    with pytest.raises(StackError, match="names every host"):
        hosts.run("up", "h1,h2,h3", work=pytest.fail)


FOUR = document((*NAMES, "h4"))


def test_a_host_that_has_left_is_named_until_it_has_no_stack(hosts, capsys):
    hosts.run("up", data=FOUR)
    hosts.run("up")
    assert "host h4 was removed from the inventory" in capsys.readouterr().err
    assert "hint: ./inv destroy --host h4" in warned(hosts, capsys)
    hosts.cleaned.add("h4")
    hosts.run("up")
    assert warned(hosts, capsys) == ""


def test_a_host_of_an_earlier_release_that_has_left_is_known_from_the_model(hosts, capsys):
    hosts.rosters.clear()
    environment = hosts.new_command(FOUR)
    with around(environment, invocation("up")):
        environment.stack.write_text(json.dumps(document()))
    assert "host h4 was removed from the inventory" in warned(hosts, capsys)


def test_a_host_with_a_new_name_is_never_cleaned(hosts, capsys):
    hosts.run("up", data=FOUR)
    hosts.renamed["new"] = "h4"
    environment = hosts.new_command(document((*NAMES, "new")))
    cleaning.clean(environment, "h4", pytest.fail, forget=False)
    assert "nothing was removed" in capsys.readouterr().out


def test_only_a_host_that_has_left_can_be_forgotten(hosts, capsys):
    hosts.run("up", data=FOUR)
    for name, message in (("h1", "is in the inventory"), ("h9", "known: `h4`")):
        with pytest.raises(StackError, match=message):
            cleaning.clean(hosts.new_command(), name, pytest.fail, forget=True)
    cleaning.clean(hosts.new_command(), "h4", pytest.fail, forget=True)
    assert warned(hosts, capsys) == ""


def test_a_broker_that_is_still_in_the_cluster_is_not_removed(hosts, monkeypatch):
    hosts.run("up", data=FOUR)
    monkeypatch.setattr(cleaning, "_nodes", lambda *_: ["rabbit@h4"])
    with pytest.raises(StackError, match="still in the cluster"):
        cleaning.clean(hosts.new_command(), "h4", pytest.fail, forget=False)


@pytest.mark.parametrize("address", ["-oProxyCommand=x", "{{ 7 * 7 }}", "a b", 7])
def test_a_roster_with_more_than_plain_words_is_not_used(hosts, address):
    roster = record.parsed(hosts.rosters["h1"], "prod")
    assert roster.hosts["h2"] == record.Member("h2.invalid", "me", "2222", "rabbit@h2")
    assert record.parsed(hosts.rosters["h1"], "test") is None
    spoiled = replace(roster, hosts={"h2": record.Member(address)})
    assert record.parsed(json.dumps(asdict(spoiled)), "prod") is None
