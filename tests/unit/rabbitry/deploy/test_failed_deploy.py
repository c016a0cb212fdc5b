"""The screen of a deployment that was rolled back is one error, and a rollback that has failed is none."""

from __future__ import annotations

import sys
import time

import pytest
from ansible_collections.rabbitry.stack.plugins.module_utils.outcomes import kept
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.origin import origin_of

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.commands.daily import deploy
from rabbitry.errors import Fault, StackError
from rabbitry.events import Play, Result, unprinted
from rabbitry.stack import absent
from tests.unit.shared.releases.deploy_site import NEW, OLD, site, told, use
from tests.unit.shared.stack.local_environment import environment

__all__ = ["environment", "site"]

WHY = (
    "`shop.order` failed in 2 of 2 runs in `stack-worker-default` on web2 (before: 0 of 232) "
    "with KeyError: 'gross', at shop.py:25 in order"
)
CAUSE = Fault(WHY, "./inv deploy --despite-failures", ("Traceback", "KeyError: 'gross'"))


def at(commit, entry):
    return entry | {"origin": origin_of({"commit": commit * 40, "branch": "main"})}


@pytest.fixture
def screen(environment, site, monkeypatch, capsys):
    """Deploy a release that web1 takes and web2 refuses with `faults`; returns the error as it is printed."""

    def deployed(*faults, kept_tasks=3, new=NEW, can_go_back=True, **options):
        old = at("1", use(OLD))

        def run(playbook, *_, **__):
            absent.begin_change(environment)
            if playbook == "rollback":
                if not can_go_back:
                    raise StackError("no worker starts on web1", "journalctl")
                site.told["web1"]["uses"].append(at("1", use(OLD, "rollback", "run-1")))
                return
            site.told["web1"] = told(old, at("2", use(new, run="run-1")), before=OLD)
            site.told["web2"] = told(old, at("2", use(new, run="run-1", failed="KeyError")))
            for number in range(kept_tasks):
                kept.put_back(
                    site.redis,
                    kept.Kept("shop.order", "KeyError", str(number), "2", "bbbbbbbb-eeeeeeee"),
                    "{}",
                    "1",
                )
            counter = f"shop.order\t{new['release']}\t{new['venv']}\tfailed:KeyError"
            site.redis.hset(f"rabbitry:outcomes:60:{int(time.time()) // 60 * 60}", counter, 3)
            raise StackError.of(faults)

        monkeypatch.setattr(playbooks, "run", run)
        with pytest.raises(StackError) as caught:
            deploy.deploy(environment, **options)
        assert caught.value.exit_code == 1
        report.failure(caught.value)
        return "\n".join(map(str.rstrip, capsys.readouterr().err.splitlines()))

    return deployed


def test_one_error_has_the_cause_the_commit_and_the_command_for_the_failed_tasks(screen):
    assert screen(CAUSE).splitlines() == [
        f"error: {WHY}",
        "",
        "    Traceback",
        "    KeyError: 'gross'",
        "",
        "  release bbbbbbbb (main@22222222) did not work on web2, and was rolled back",
        "  until the rollback was complete, 3 runs had an error; their tasks are saved",
        "",
        "hint: ./inv tasks --failed bbbbbbbb-eeeeeeee --again",
        "      # >>> sends the saved tasks again",
    ]


@pytest.mark.parametrize("verbose", [False, True])
def test_only_the_cause_says_failed(environment, site, monkeypatch, capsys, verbose):
    def fail(_, __, progress, **___):
        progress.hear(Play("Workers"))
        progress.hear(Result("web2", "Restart the workers", "failed", 0, "", "", (), (CAUSE,)))
        raise StackError.of([CAUSE])

    monkeypatch.setattr(deploy, "_put_in_use", fail)
    with pytest.raises(StackError):
        deploy.deploy(environment, verbose=verbose)
    progress = capsys.readouterr().err
    assert "x Workers" in progress and ("failed" in progress) == verbose


def test_on_a_terminal_no_line_is_wider_than_it(screen, monkeypatch):
    monkeypatch.setattr(type(sys.stderr), "isatty", lambda _: True, raising=False)
    monkeypatch.setenv("NO_COLOR", "1")
    monkeypatch.setenv("COLUMNS", "80")
    assert max(map(len, screen(CAUSE).splitlines())) <= 80


def test_verbose_has_the_other_hints(screen):
    said = screen(CAUSE, verbose=True)
    assert CAUSE.hint in said and said.count("error:") == 1


def test_without_kept_tasks_the_hint_is_that_of_the_cause(screen):
    assert screen(CAUSE, kept_tasks=0).endswith(f"3 runs had an error\n\nhint: {CAUSE.hint}")


def test_failed_tasks_that_were_not_kept_are_counted(screen):
    assert "3 runs had an error; their tasks are saved, except for 2" in screen(CAUSE, kept_tasks=1)


def test_no_warning_asks_for_the_deployment_that_has_just_failed(screen):
    other = Fault("a port is open", "close it")
    unprinted.take()
    unprinted.add([Fault("stays at release", "./inv deploy", kind="needs_deploy"), other])
    screen(CAUSE)
    assert unprinted.take() == [other]


def test_a_killed_task_is_named(screen):
    assert "  was killed with `shop.export`" in screen(CAUSE, Fault("was killed with `shop.export`", "wait"))


def test_the_same_code_with_other_packages_is_told_apart(screen):
    assert "with its new packages did not work on web2" in screen(CAUSE, new=OLD | {"venv": "f" * 16})


@pytest.mark.parametrize(
    ("fault", "can_go_back"),
    [(CAUSE, False), (Fault("the previous release does not work either", kind="no_way_back"), True)],
)
def test_a_rollback_that_has_failed_is_not_called_done(screen, fault, can_go_back):
    said = screen(fault, can_go_back=can_go_back)
    assert "error: the rollback is not done" in said and "was rolled back" not in said and "--again" in said
