"""Runs Ansible's playbooks as root on the hosts, with the environment's lock and a log."""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.containers.docker_cli import waiting_note
from ansible_collections.rabbitry.stack.plugins.module_utils.records import current_run

from rabbitry.ansible import host_lock, logins, process, run_log, ssh_access, ssh_login
from rabbitry.ansible.inventory import is_local, without_hosts
from rabbitry.ansible.inventory_files import check_files, require_secrets
from rabbitry.ansible.process import INTERRUPTED as INTERRUPTED
from rabbitry.ansible.process import Request
from rabbitry.controller import sudo
from rabbitry.errors import Fault, StackError
from rabbitry.events import Answers, Event, Logins, Play, Result, Waiting, notes
from rabbitry.stack import absent
from rabbitry.stack.abilities import runs_on
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE

# The task that marks a host as one on which a run is working.
BEGINS = "Mark the host as busy"
# It only asks, for any command. Like a dry run it takes no lock; it has a log only if it fails.
GUARD = "playbooks/steps/guard"
# For a run of `site` that is not `up`: values for development in a release that stays do not stop it.
REPAIRS = {"rabbitry_repairs": True}


@dataclass(frozen=True)
class Run:
    """A successful run of a playbook.

    `changed` are the results of tasks that changed something, or would in check mode. `notes` are warnings.
    `answers` are what the playbook has found out for its command.
    """

    changed: tuple[Result, ...]
    log: Path
    notes: tuple[Fault, ...] = ()
    answers: Mapping[str, Any] = field(default_factory=dict)


class _NotEntered(Exception):
    """Raised when a playbook has not begun, because the test of the logins before it has failed."""


def run(
    playbook: str,
    environment: Environment,
    *,
    listen: Callable[[Event], None] = lambda event: None,
    check: bool = False,
    extra: Mapping[str, object] | None = None,
    all_or_none: bool = True,
    only: str = "",
) -> Run:
    """Run playbooks/<playbook>.yml; StackError with every fault when a host fails or is unreachable.

    A `playbook` with a slash is a path from the root of the repository. The user is asked for a sudo password
    if one is needed. Without `all_or_none`, hosts without access are left out, as are those of
    `absent.left_out`; the playbook gets their names as `rabbitry_without`. `only` is the name of a host.
    """
    check_files(environment)
    if environment.project_folder and not check and applies_variables(process.path_of(playbook, environment)):
        require_secrets(environment)
    request = Request(playbooks=[playbook], extra=extra or {}, check=check)
    if not only and _lacks_logins(environment):
        # Where every host lets the user in without a question, one start of Ansible does both.
        with suppress(_NotEntered):
            return _play(environment, logins.tested_before(request), listen)
    is_here = runs_on(environment) == COMPOSE or _is_local(environment)
    secret, hosts, without = _get_root_access(environment, all_or_none, only, is_here=is_here)
    extra = {**request.extra, **({"rabbitry_without": without} if without else {})}
    return _play(
        environment, replace(request, extra=extra, secret=secret, hosts=hosts), listen, is_here=is_here
    )


def applies_variables(playbook: Path) -> bool:
    """Whether a playbook writes the inventory's variables to the hosts. Each that does runs `validate`."""
    imported = re.findall(r"^[ -]*[\w.]*import_playbook: (\S+)", playbook.read_text(encoding="utf-8"), re.M)
    return playbook.stem == "validate" or any(applies_variables(playbook.parent / one) for one in imported)


def enter(environment: Environment, hosts: Sequence[str]) -> None:
    """Get root access to remote hosts now, because a progress display would disturb the password prompt."""
    access = ssh_login.enter(environment, all_or_none=False)
    if faults := [access.faults[name] for name in hosts if name in access.faults]:
        raise StackError.of(faults)


def _lacks_logins(environment: Environment) -> bool:
    """Whether only Ansible can tell how to log in to the hosts, and none of them is known to be absent."""
    if runs_on(environment) == COMPOSE or absent.left_out(environment) or absent.lost(environment):
        return False
    return not logins.known(environment) and not (environment.is_described and is_local(environment))


def _is_local(environment: Environment) -> bool:
    known = logins.known(environment)
    return all(login.is_local for login in known.values()) if known else is_local(environment)


def _get_root_access(
    environment: Environment, all_or_none: bool, only: str, *, is_here: bool
) -> tuple[str | None, list[str], list[str]]:
    """Get root access for a playbook run. Returns the sudo password or None, the hosts to limit the run to
    (empty for all), and the hosts that the run has to leave out.
    """
    hosts = [only] if only else []
    if runs_on(environment) == COMPOSE:
        return None, hosts, []
    if is_here:
        return sudo.password(), hosts, []
    access = ssh_login.enter(environment, all_or_none=all_or_none and not only)
    enter(environment, hosts)
    left_out = absent.left_out(environment)
    without = [name for name in access.hosts if name in access.faults or (name in left_out and name != only)]
    if without and not only:
        hosts = [name for name in access.hosts if name not in without]
        if not hosts:
            raise StackError(f"all hosts are left out: {', '.join(without)}", "./inv status")
    return access.secret, hosts, without


def _play(
    environment: Environment, request: Request, listen: Callable[[Event], None], *, is_here: bool = False
) -> Run:
    """Run the last playbook of `request`. Raises _NotEntered if the test of the logins before it fails.

    `is_here` says that the stack is on this machine alone, if no such test tells.
    """
    *before, playbook = request.playbooks
    started = time.time()
    results: list[Result] = []
    answers: dict[str, Any] = {}
    has_logins = has_begun = not before

    def hear(event: Event) -> None:
        nonlocal has_logins, has_begun, is_here
        has_begun |= has_logins and isinstance(event, Play)
        if isinstance(event, Logins) and not has_logins:
            ssh_access.offer(environment, logins.keep(environment, started, event))
            is_here = all(host["login"]["is_local"] for host in event.hosts)
        has_logins |= isinstance(event, Answers)
        if not has_begun or isinstance(event, Logins):
            return
        if isinstance(event, Result):
            results.append(event)
            if not request.check and _begins_change(event):
                absent.begin_change(environment)
        answers.update(event.by_name if isinstance(event, Answers) else {})
        listen(replace(event, is_dry=request.check) if isinstance(event, Play) else event)

    def mark(state: host_lock.State) -> None:
        unreachable = {result.host for result in results if result.status == "unreachable"}
        # For an upgrade, preflight fetches the package lists, so hosts may wait before they are marked.
        asks_all = state == "renewed" and request.extra.get("rabbitry_upgrade")
        hosts = sorted({one.host for one in results if asks_all or _begins_change(one)} - unreachable)
        if hosts and not request.check:
            waiting = host_lock.mark(environment, hosts, state, request.secret, is_here=is_here)
            for host, text in waiting.items():
                listen(Waiting(host, text))
        # A stack in containers has no lock.
        elif text := current_run.awaited(waiting_note(environment.state)):
            listen(Waiting("containers", text))

    opened = run_log.reading if request.check or playbook == GUARD else run_log.new
    with opened(environment, playbook.replace("/", "-")) as (log, lock):
        try:
            with host_lock.renewing(lambda: mark("renewed")):
                process.play(environment, request, log, lock, hear)
        except BaseException as error:
            if not has_begun and isinstance(error, StackError) and error.exit_code != INTERRUPTED:
                log.unlink()
                raise _NotEntered from error
            with suppress(StackError):
                mark("free")
            raise
    if not results:
        raise without_hosts(environment)
    if playbook == GUARD:
        log.unlink(missing_ok=True)
    changed = tuple(result for result in results if result.status == "changed")
    return Run(changed, log, tuple(notes(results)), answers)


def _begins_change(result: Result) -> bool:
    return result.task == BEGINS and result.status == "ok"
