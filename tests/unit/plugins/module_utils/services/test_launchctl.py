"""launchctl's documented answers as states and errors, and which domain an agent belongs to."""

from __future__ import annotations

import json
import os
import plistlib
import subprocess
import sys
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.host import layout, processes
from ansible_collections.rabbitry.stack.plugins.module_utils.packages import brew
from ansible_collections.rabbitry.stack.plugins.module_utils.services import (
    brew_services,
    launchctl,
    launchd,
    started_with,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.services.control import State, SupervisorError
from ansible_collections.rabbitry.stack.plugins.module_utils.services.description import Service

UID = os.getuid()
FRAMEWORK = "Frameworks/Python.framework/Versions/3.14"
OPT_PYTHON = "/opt/homebrew/opt/python@3.14/bin/python3.14"
RUNNING = """\
gui/501/rabbitry.app = {
\tactive count = 1
\tpath = /Users/ann/Library/LaunchAgents/rabbitry.app.plist
\ttype = LaunchAgent
\tstate = running

\tprogram = /opt/homebrew/opt/python@3.13/bin/python3.13
\tendpoints = {
\t\tstate = active
\t\tpid = 7
\t}
\truns = 3
\tpid = 4242
\tlast exit code = 9
}
"""
ENDED = (
    "gui/501/rabbitry.app = {\n\tstate = spawn scheduled\n\truns = 3\n\tlast exit code = 78: EX_CONFIG\n}\n"
)
NEVER = "x = {\n\tstate = spawn scheduled\n\truns = 0\n\tlast exit code = (never exited)\n}\n"
DISABLED = (
    '\tdisabled services = {\n\t\t"rabbitry.app" => disabled\n\t\t"old" => true\n\t\t"on" => enabled\n\t}\n'
)

Answers = Callable[[Mapping[str, tuple[int, str]]], list[list[str]]]


@pytest.fixture
def mac(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> layout.Layout:
    here = layout.darwin(f"{tmp_path}/homebrew", "ann", "staff", str(tmp_path))
    for module in (launchd, brew_services):
        monkeypatch.setattr(module, "HERE", here)
    monkeypatch.setattr(brew_services, "_answered", {})
    Path(here.agents).mkdir(parents=True)
    return here


@pytest.fixture
def says(monkeypatch: pytest.MonkeyPatch) -> Answers:
    """Let launchctl answer by the first words of what it is asked: {words: (status, output)}."""

    def answer(known: Mapping[str, tuple[int, str]]) -> list[list[str]]:
        asked: list[list[str]] = []

        def run(command: list[str], *_: object, **__: object) -> subprocess.CompletedProcess[str]:
            asked.append(command[1:])
            line = " ".join(command[1:])
            code, text = next((one for words, one in known.items() if line.startswith(words)), (0, ""))
            return subprocess.CompletedProcess(command, code, "" if code else text, text if code else "")

        monkeypatch.setattr(launchctl, "run", run)
        return asked

    return answer


def service(**more: Any) -> Service:
    return Service.from_vars({"name": "app", "command": ["/bin/x"], "user": "ann", **more})


def agent(here: layout.Layout, **more: Any) -> None:
    job = {"Label": "rabbitry.app", "KeepAlive": True, **more}
    (Path(here.agents) / f"{job['Label']}.plist").write_bytes(plistlib.dumps(job))


@pytest.mark.parametrize(
    ("text", "code", "job", "state", "restarts", "reason"),
    [
        (RUNNING, 0, {}, "running", 2, "exit status 9"),
        (ENDED, 0, {}, "crashing", 2, "exit status 78"),
        (NEVER, 0, {}, "starting", 0, ""),
        (ENDED, 0, {"KeepAlive": False}, "failed", 2, "exit status 78"),
        ("Could not find service", 113, {}, "stopped", 0, ""),
        ("Domain does not support specified action", 125, {}, "stopped", 0, ""),
    ],
)
def test_states(
    mac: layout.Layout, says: Answers, monkeypatch: pytest.MonkeyPatch,
    text: str, code: int, job: dict[str, Any], state: str, restarts: int, reason: str,
) -> None:  # fmt: skip
    agent(mac, **job)
    says({"print-disabled": (0, ""), "print": (code, text)})
    monkeypatch.setattr(launchd, "waiting", lambda pid: False)
    found = launchd.Launchd().states([service()])["app"]
    assert (found.state, found.restarts, found.reason) == (state, restarts, reason)
    assert found.pid == (4242 if state == "running" else 0)
    assert found.enabled


def test_an_agent_without_a_property_list_is_missing_and_a_formula_is_stopped(
    mac: layout.Layout, says: Answers
) -> None:
    says({"print-disabled": (0, ""), "print": (113, "Could not find service")})
    formula = service(name="redis-server", formula="redis")
    states = launchd.Launchd().states([service(), formula])
    assert [one.state for one in states.values()] == ["missing", "stopped"]


@pytest.mark.parametrize(("job", "listed"), [({"Disabled": True}, ""), ({}, DISABLED)])
def test_what_does_not_start_at_login_is_not_enabled(
    mac: layout.Layout, says: Answers, job: dict[str, Any], listed: str
) -> None:
    agent(mac, **job)
    says({"print-disabled": (0, listed), "print": (113, "")})
    assert not launchd.Launchd().states([service()])["app"].enabled


def test_the_domain_is_that_of_the_screen_or_of_the_user(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    console = tmp_path / "console"
    monkeypatch.setattr(launchctl, "CONSOLE", console)
    assert launchctl.domains() == (f"user/{UID}", f"gui/{UID}")
    console.touch()
    assert launchctl.domains() == (f"gui/{UID}", f"user/{UID}")


def test_a_job_of_the_login_is_found_from_ssh(
    says: Answers, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(launchctl, "CONSOLE", tmp_path / "none")
    asked = says(
        {f"print user/{UID}": (113, ""), f"print gui/{UID}": (0, RUNNING), "bootout": (36, "in progress")}
    )
    assert launchctl.find("rabbitry.app")[0] == f"gui/{UID}"
    launchctl.unload("rabbitry.app")
    assert asked[-1] == ["bootout", f"gui/{UID}/rabbitry.app"]


def test_a_job_that_is_not_loaded_is_not_stopped(says: Answers) -> None:
    asked = says({"print": (113, "")})
    launchctl.unload("rabbitry.app")
    assert all(words[0] == "print" for words in asked)


def test_an_error_of_launchds_is_told_with_its_words(says: Answers) -> None:
    says({"bootstrap": (5, "Bootstrap failed: 5: Input/output error")})
    with pytest.raises(SupervisorError, match="Bootstrap failed: 5") as failed:
        launchctl.load("rabbitry.app", "/a/rabbitry.app.plist")
    assert failed.value.hint == "plutil -lint /a/rabbitry.app.plist"
    says({"print": (1, "Operation not permitted")})
    with pytest.raises(SupervisorError, match="launchd does not answer: Operation not permitted"):
        launchctl.find("rabbitry.app")


def test_only_what_was_disabled_is_enabled(says: Answers) -> None:
    asked = says({"print-disabled": (0, DISABLED)})
    assert launchctl.disabled() == {"rabbitry.app", "old"}
    launchctl.load("on", "/a")
    assert [words[0] for words in asked if words[0] != "print-disabled"] == ["bootstrap"]
    launchctl.load("rabbitry.app", "/a")
    assert [words[0] for words in asked[-2:]] == ["enable", "bootstrap"]


def test_an_agent_is_the_users_own(mac: layout.Layout) -> None:
    ((path, text),) = launchd.Launchd().files(service(restart="on-failure", umask="0027")).items()
    job = plistlib.loads(text.encode())
    assert path == f"{mac.agents}/rabbitry.app.plist"
    assert not {"UserName", "GroupName", "HardResourceLimits"} & job.keys()
    assert job["KeepAlive"] == {"SuccessfulExit": False} and job["Umask"] == 0o027
    assert "Disabled" not in job and {"Aqua", "Background"} <= set(job["LimitLoadToSessionType"])
    off = launchd.Launchd().files(service(), enabled=False)[path]
    assert plistlib.loads(off.encode())["Disabled"] is True


def test_a_file_of_the_second_in_which_a_service_started_does_not_restart_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """`ps` cuts off the fraction of a second, and RabbitMQ does not survive a restart in its first boot."""
    monkeypatch.setattr(started_with, "is_darwin", lambda: True, raising=False)
    file = tmp_path / "rabbitmq.conf"
    file.touch()
    watching, written = service(watch=[str(file)]), file.stat().st_ctime
    assert not started_with.outdated(watching, {}, State(pid=7, since=written - 0.99), tmp_path)
    assert started_with.outdated(watching, {}, State(pid=7, since=written - 5), tmp_path)


def test_nobody_elses_account_can_be_asked_for(mac: layout.Layout) -> None:
    with pytest.raises(Exception, match="runs it as the user ann"):
        launchd.render(service(user="celery"))


def test_a_formula_has_only_its_variables(mac: layout.Layout, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("XDG_CONFIG_HOME", raising=False)
    formula = service(name="rabbitmq-server", formula="rabbitmq", environment={"A": "b c"})
    assert brew_services.files(formula) == {f"{mac.user_home}/.homebrew/services/rabbitmq.env": "A=b c\n"}
    monkeypatch.setenv("XDG_CONFIG_HOME", "/c")
    assert list(brew_services.files(formula)) == ["/c/homebrew/services/rabbitmq.env"]
    assert brew_services.files(service(formula="redis")) == {}
    with pytest.raises(Exception, match="one plain line"):
        brew_services.files(service(formula="redis", environment={"A": "b\nc"}))


def pour(here: layout.Layout, label: str) -> None:
    keg = Path(here.prefix, "opt/redis")
    keg.mkdir(parents=True)
    (keg / f"{label}.plist").touch()


@pytest.mark.parametrize(
    ("poured", "running", "questions"),
    [
        ("sh.brew.redis", "sh.brew.redis", 0),
        ("homebrew.mxcl.redis", "homebrew.mxcl.redis", 0),
        ("sh.brew.redis", "homebrew.mxcl.redis", 1),  # upgraded, and not restarted yet
        ("homebrew.mxcl.redis", "sh.brew.redis", 1),  # restarted by a newer Homebrew
        ("sh.brew.redis", "a.later.label", 1),
    ],
)
def test_homebrew_says_under_which_label_a_formula_runs(
    mac: layout.Layout, says: Answers, monkeypatch: pytest.MonkeyPatch,
    poured: str, running: str, questions: int,
) -> None:  # fmt: skip
    pour(mac, poured)
    agent(mac, Label=running)
    says({"print-disabled": (0, ""), f"print user/{UID}/{running}": (0, RUNNING), "print": (113, "")})
    info = json.dumps([{"service_name": running, "file": f"{mac.agents}/{running}.plist"}], indent=2)
    asked = []

    def run(*words: str, **_: object) -> subprocess.CompletedProcess[str]:
        asked.append(words)
        return subprocess.CompletedProcess(["brew"], 0, f"Warning: [a]\n{info}\nWarning: b\n")

    monkeypatch.setattr(brew, "run", run)
    for _ in range(2):
        state = launchd.Launchd().states([service(formula="redis")])["app"]
        assert (state.pid, state.enabled) == (4242, True)
    assert asked == [("services", "info", "redis", "--json")] * questions


def test_an_answer_of_brew_without_a_job_is_an_error(
    mac: layout.Layout, says: Answers, monkeypatch: pytest.MonkeyPatch
) -> None:
    pour(mac, "sh.brew.redis")
    says({"print": (113, "")})
    monkeypatch.setattr(brew, "run", lambda *_, **__: subprocess.CompletedProcess(["brew"], 0, "[]\n"))
    with pytest.raises(SupervisorError, match="`brew services info redis --json` names no job"):
        brew_services.job("redis")


@pytest.mark.parametrize(
    ("python", "stored"),
    [
        (f"/opt/homebrew/Cellar/python@3.14/3.14.2_1/{FRAMEWORK}/bin/python3.14", OPT_PYTHON),
        ("/opt/homebrew/Cellar/python@3.14/3.14.2/bin/python3.14", OPT_PYTHON),
        (OPT_PYTHON, OPT_PYTHON),
        (f"/Library/{FRAMEWORK}/bin/python3.14", f"/Library/{FRAMEWORK}/bin/python3.14"),
    ],
)
def test_an_agent_names_no_version_of_a_keg(
    mac: layout.Layout, monkeypatch: pytest.MonkeyPatch, python: str, stored: str
) -> None:
    monkeypatch.setattr(sys, "_base_executable", python)
    assert plistlib.loads(launchd.render(service()).encode())["ProgramArguments"][0] == stored


@pytest.mark.parametrize(
    ("names", "ended"), [(["epmd"], ["epmd"]), (["epmd", "beam.smp"], []), (["bash"], [])]
)
def test_the_port_mapper_goes_with_the_last_node(
    monkeypatch: pytest.MonkeyPatch, names: list[str], ended: list[str]
) -> None:
    found = [
        processes.Process(pid=number, uid=501, name=name, arguments=(name,), service="", started="x")
        for number, name in enumerate(names, 2)
    ]
    gone: list[str] = []

    def end(one: processes.Process) -> bool:
        gone.append(one.name)
        return True

    monkeypatch.setattr(processes, "running", lambda: iter(found))
    monkeypatch.setattr(processes, "end", end)
    brew_services.end_leftovers(service(formula="rabbitmq"))
    assert gone == ended


def test_brews_refusal_is_told(mac: layout.Layout, monkeypatch: pytest.MonkeyPatch) -> None:
    said = "==> Downloading\nError: Formula `redis` is not installed.\n"
    done = subprocess.CompletedProcess(["brew"], 1, said)
    monkeypatch.setattr(brew, "run", lambda *_, **__: done)
    with pytest.raises(SupervisorError, match="failed: Formula `redis` is not installed") as failed:
        brew_services.start(service(formula="redis"))
    assert failed.value.hint == "brew services info redis"


@pytest.mark.parametrize("stays", [False, True])
def test_a_formula_ends_in_its_own_time_and_is_looked_for_afterwards(
    mac: layout.Layout, says: Answers, monkeypatch: pytest.MonkeyPatch, stays: bool
) -> None:
    broker = processes.Process(pid=4242, uid=501, name="sh", arguments=("sh",), service="", started="x")
    done: list[object] = []

    def run(*words: str, **_: object) -> subprocess.CompletedProcess[str]:
        done.append(words)
        says({"print": (0, RUNNING) if stays else (113, "")})
        return subprocess.CompletedProcess(["brew"], 0, "Warning: it takes long\n")

    pour(mac, "sh.brew.redis")
    says({"print": (0, RUNNING)})
    monkeypatch.setattr(brew, "run", run)
    monkeypatch.setattr(processes, "running", lambda: iter([broker]))
    monkeypatch.setattr(processes, "end", lambda one, seconds: done.append((one.pid, seconds)))
    formula = service(formula="redis", stop_timeout=300)
    if stays:
        with pytest.raises(SupervisorError, match="`brew services stop redis` has not stopped it"):
            brew_services.stop(formula)
    else:
        brew_services.stop(formula)
    assert done == [(4242, 300), ("services", "stop", "redis")]
