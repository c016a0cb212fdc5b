"""A command watches its programs until the checks of `status` can tell whether they work."""

from __future__ import annotations

from dataclasses import dataclass, field
from unittest.mock import Mock

import pytest

from rabbitry.errors import StackError
from rabbitry.hosts import ask
from rabbitry.report import Progress
from rabbitry.smoke import programs
from rabbitry.smoke.program_watch import DOWN, PAGE, WATCHED, Watch
from rabbitry.stack.model import Stack
from tests.unit.shared.evidence.quick import NOW, service
from tests.unit.shared.evidence.typed import host_evidence
from tests.unit.shared.stack.stack_document import document

NAME, PORT, DELAY, FOR_EVER = "stack-program-web", 8000, 2, 1e9
TRACEBACK = "Traceback (most recent call last):"
PLACE = ("localhost", NAME)
FINE, BROKEN = {"fault": "", "is_sure": True}, {"fault": "answers 500", "is_sure": True}


def stack_with(port: int = 0) -> Stack:
    plan = document()
    plan["hosts"][0]["services"].append({"name": NAME, "description": NAME})
    plan["apps"][0]["programs"] = [{"name": "web", "service": NAME, "host": "localhost", "port": port}]
    return Stack.from_data(plan)


@dataclass
class Program:
    """A program under a supervisor, which starts it again DELAY seconds after each of its `lives`."""

    lives: tuple[float, ...] = (FOR_EVER,)
    age: float = 1
    counted: int = 0
    listens: list[int] = field(default_factory=list)
    pages: tuple[dict, ...] = ()
    log: tuple[str, ...] = ()
    state: str = ""
    waited: float = 0
    looks: int = 0

    def look(self):
        now, start, ends = self.age + self.waited, 0.0, 0
        while now >= start + (life := self.lives[min(ends, len(self.lives) - 1)]) + DELAY:
            start, ends = start + life + DELAY, ends + 1
        state = self.state or ("running" if now < start + life else "crashing")
        since = NOW + start if state == "running" else 0
        seen = service(state=state, since=since, restarts=self.counted + ends, listens=self.listens)
        page = {f"page {NAME}": self.pages[min(self.looks, len(self.pages) - 1)]} if self.pages else {}
        self.looks += 1
        sections = {"pulse": {"services": {NAME: seen}}, "servers": {"attempts": page}}
        return [host_evidence("localhost", NOW + now, {**sections, "logs": {NAME: [*self.log]}})]

    def sleep(self, seconds: float) -> None:
        self.waited += seconds

    def findings(self, port: int = 0, seconds: float = WATCHED):
        return Watch(stack_with(port), [PLACE], seconds).until_decided(self.look, self.sleep)


@pytest.mark.parametrize("life", [0.2, 1.5, 3, 5, 8, 9.9])
def test_a_program_that_keeps_ending_is_found(life):
    assert [finding.slug for finding in Program((life,)).findings()] == [DOWN]


def test_an_excused_program_does_not_end_the_watch_of_another():
    plan, other = document(), "stack-program-bot"
    plan["hosts"][0]["services"] += [{"name": name, "description": name} for name in (NAME, other)]
    plan["apps"][0]["programs"] = [
        {"name": name, "service": name, "host": "localhost", "port": 0} for name in (NAME, other)
    ]
    slow = Program((8,))

    def look():
        services = {**slow.look()[0].services, other: service(state="failed")}
        return [host_evidence("localhost", NOW + 1 + slow.waited, {"pulse": {"services": services}})]

    watch = Watch(Stack.from_data(plan), [PLACE, ("localhost", other)], WATCHED, lambda one: one != PLACE)
    assert [finding.subject for finding in watch.until_decided(look, slow.sleep)] == [NAME]


def test_a_slow_import_is_waited_out():
    assert [finding.slug for finding in Program((16,)).findings(seconds=WATCHED + 15)] == [DOWN]


@pytest.mark.parametrize("state", ["stopped", "failed", "missing"])
def test_one_that_nothing_starts_is_found_at_once(state):
    program = Program(state=state)
    assert [finding.slug for finding in program.findings()] == [DOWN] and program.looks == 1


def test_one_that_never_starts_is_found_in_the_end():
    assert "is starting" in Program(state="starting").findings()[0].wrong


@pytest.mark.parametrize(
    ("program", "port", "looks"),
    [
        pytest.param(Program(), 0, 2, id="without a port"),
        pytest.param(Program(age=3600, counted=7), 0, 1, id="old, after crashes long ago"),
        pytest.param(Program(listens=[PORT]), PORT, 1, id="listens"),
        pytest.param(Program(listens=[9100]), PORT, 2, id="listens elsewhere"),
        pytest.param(Program(pages=(FINE,)), 0, 1, id="answers at a socket"),
        pytest.param(Program(pages=(BROKEN, FINE)), PORT, 2, id="warms up"),
    ],
)
def test_a_healthy_program_is_asked_no_more_than_needed(program, port, looks):
    assert program.findings(port) == [] and program.looks == looks


@pytest.mark.parametrize(
    "program",
    [Program((3, FOR_EVER)), Program(counted=40), Program((3, FOR_EVER), counted=40)],
    ids=["ends once", "the release before crashed", "both"],
)
def test_a_program_that_has_recovered_is_no_fault(program):
    assert program.findings() == []


def test_a_failing_page_is_a_warning_in_one_line_after_two_requests(capsys):
    log = ("Traceback (most recent call last):", '  File "web.py", line 1', "KeyError: 'SECRET_KEY'")
    program = Program(pages=(BROKEN,), listens=[PORT], log=log)
    findings = program.findings(PORT)
    assert [finding.slug for finding in findings] == [PAGE] and program.looks == 2
    programs.print_pages(findings)
    assert capsys.readouterr().out.strip() == (
        f"warning: on localhost, `{NAME}` answers 500: KeyError: 'SECRET_KEY'\nhint: ./inv logs {NAME}"
    )


@pytest.mark.parametrize(
    ("log", "hint"),
    [
        ((), "./inv run"),
        (("ERROR Internal Server Error: /",), "./inv run"),
        ((TRACEBACK, "KeyError: 'SECRET_KEY'"), f"./inv logs {NAME}"),
        ((TRACEBACK, "ValueError: Missing staticfiles manifest entry"), "`stack_app_build_commands`"),
    ],
)
def test_the_hint_of_a_failing_page_follows_its_log(log, hint):
    (finding,) = Program(pages=({**BROKEN, "command": "./inv run"},), listens=[PORT], log=log).findings(PORT)
    assert finding.command.endswith(hint)


def test_a_server_that_listens_and_then_ends_is_no_mere_warning():
    program = Program((4,), listens=[PORT], pages=({"fault": "hangs up", "is_sure": True},))
    assert [finding.slug for finding in program.findings(PORT)] == [DOWN]


DENIED = "PermissionError: [Errno 13] Permission denied: "
RELEASE = "/opt/rabbitry/releases/0123456789abcdef"


@pytest.mark.parametrize(
    ("log", "hint"),
    [
        ((DENIED + "'logs'",), "write `stack_app_writable: [logs]`"),
        ((DENIED + f"'{RELEASE}/var/log/a.log'",), "write `stack_app_writable: [var/log]`"),
        (("    os.mkdir('cache.d')", DENIED + "'cache.d'"), "write `stack_app_writable: [cache.d]`"),
        ((DENIED + "'./app.log'",), "move `app.log` into a folder"),
        ((DENIED + "'/var/log/shop.log'",), f"./inv logs {NAME}"),
        (("KeyError: 'SECRET_KEY'",), f"./inv logs {NAME}"),
        (("the tables are there",), f"./inv logs {NAME}   # a command that is meant to exit belongs in"),
    ],
)
def test_the_hint_for_a_crash_is_no_restart(log, hint):
    (finding,) = Program((3,), log=log).findings()
    assert finding.command.startswith(hint) and ("#" in finding.command) == ("#" in hint)
    assert log[-1] in finding.evidence


def test_the_hint_for_a_stopped_program_is_a_restart():
    assert Program(state="stopped").findings()[0].command == "./inv restart stack-program"


@pytest.mark.parametrize(
    ("stack", "started"), [(Stack.from_data(document()), None), (stack_with(), {("localhost", "stack-beat")})]
)
def test_no_host_is_asked_unless_a_program_was_started(stack, started, capsys):
    assert programs.check(None, stack, Progress(), started) == [] and not capsys.readouterr().err


def test_a_host_without_an_answer_fails_no_release(monkeypatch, capsys):
    monkeypatch.setattr(ask, "import_seconds", lambda _: 0)
    monkeypatch.setattr(ask, "all_hosts", Mock(side_effect=StackError("host localhost gave no answer")))
    assert programs.check(None, stack_with(), Progress()) == []
    assert "the programs could not be checked: host localhost gave no answer" in capsys.readouterr().err
