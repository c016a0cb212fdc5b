"""Deploys a change of an application's code alone through the hosts' connections, without Ansible.

It calls the functions of the modules of playbooks/deploy.yml in that playbook's order, with the arguments
that preflight has recorded. A deployment that needs a new plan or new packages, or that preflight may
refuse, is left to the playbook.
"""

from __future__ import annotations

import base64
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.records.current_run import DEPLOY, LEASE
from ansible_collections.rabbitry.stack.plugins.module_utils.releases import archive, transfer
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.calls import deploy_steps
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.calls.deploy_steps import StepResult
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.history import InUse
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.groups import APPLICATION_GROUPS
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.host_order import host_order
from ansible_collections.rabbitry.stack.plugins.plugin_utils import run_owner
from ansible_collections.rabbitry.stack.plugins.plugin_utils.explanation import (
    ROLE_VARIABLE,
    explanation,
    reworded,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.fingerprint import release_digest
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight import replacement
from ansible_collections.rabbitry.stack.plugins.plugin_utils.preflight.disk_and_memory import release_bytes
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source import groups
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import application_facts

from rabbitry import events, unexpected
from rabbitry.ansible import host_lock, run_log
from rabbitry.ansible.process import INTERRUPTED
from rabbitry.connections import connect
from rabbitry.connections.connection import Connection
from rabbitry.deploy import code_change
from rabbitry.deploy.attempt import Attempt
from rabbitry.deploy.code_change import CodeChange
from rabbitry.errors import Fault, StackError, paging
from rabbitry.events import Play, Result
from rabbitry.hosts import unchanged
from rabbitry.hosts.ask import DEADLINE
from rabbitry.hosts.unchanged import ALL_BUT_SOURCES
from rabbitry.report import Progress
from rabbitry.servers.clients import import_meanwhile
from rabbitry.stack import absent
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


def deploy(attempt: Attempt, stack: Stack, progress: Progress, *, any_commit: bool = False) -> bool:
    """Deploy the one application of `stack`, if only its code has changed and all hosts are as the last run
    left them. False if no service was changed, and the playbook has to deploy it. Raises StackError as the
    playbook does.
    """
    environment = attempt.environment
    with unexpected.shortcut() as shortcut:
        if not unchanged.can_compare(environment, ALL_BUT_SOURCES):
            return False
        with run_log.new(environment, "deploy-code") as (log, _):
            with progress.step(ALL_BUT_SOURCES.phase) as phase:
                phase.is_inner = True
                change, notes = code_change.find(environment, stack.app.name), None
                if change:
                    # On a host with less, the playbook's preflight counts only what has changed.
                    space = release_bytes(change.source.entries)
                    notes = unchanged.notes_if_as_recorded(environment, ALL_BUT_SOURCES, space)
                phase.is_inner, phase.remark = notes is None, "all checks passed"
            if not change or notes is None:
                log.unlink()
                return False
            steps = _Steps(environment, stack, change, attempt, any_commit, progress, log)
            try:
                is_done = steps.lock_build_and_switch(shortcut)
            except KeyboardInterrupt as error:
                hint = paging(log)
                raise StackError("the deployment was interrupted", hint, exit_code=INTERRUPTED) from error
        # The playbook's preflight would repeat the warnings about the hosts and the source.
        events.unprinted.add([*notes, *map(Fault, change.warnings)] if is_done else [])
        return is_done
    return False


@dataclass
class _Steps:
    """The steps of one deployment; `results` grows with them."""

    environment: Environment
    stack: Stack
    change: CodeChange
    attempt: Attempt
    any_commit: bool
    progress: Progress
    log: Path
    results: list[Result] = field(default_factory=list)

    def lock_build_and_switch(self, shortcut: unexpected.Shortcut) -> bool:
        """Lock the hosts, build the release and put it in use. False if that needs the playbook."""
        hosts, is_done = connect.to_all(self.environment, self.stack), False
        who = {"verb": DEPLOY, **run_owner.of_this_run(self.environment.state), "lease": LEASE}

        def finish(host: Connection) -> None:
            digest = self.change.digests[host.host.name]
            host.call(Call.of(deploy_steps.finish, who=who, digest=digest), DEADLINE)

        try:
            with host_lock.renewing(lambda: self._mark(hosts, "renewed")):
                lock = Call.of(deploy_steps.lock, who=who, home=self.stack.app.home)
                locked = connect.at_once(hosts, lambda host: host.call(lock, DEADLINE))
                if not all(locked):
                    return False
                offers = {}
                for host, answer in zip(hosts, locked, strict=True):
                    if answer and _in_groups([host], *APPLICATION_GROUPS):
                        self._judge(host.host.name, answer["in_use"])
                        offers[host.host.name] = answer["offer"]
                self.progress.hear(Play("Build"))
                shortcut.has_changed = True
                absent.begin_change(self.environment)
                if not (built := self._build(_in_groups(hosts, *APPLICATION_GROUPS), offers)):
                    return False
                self._switch(hosts, built)
                connect.at_once(hosts, finish)
                is_done = True
        finally:
            if not is_done:
                self._mark(hosts, "free")
        with unexpected.shortcut():
            self.change.remember(self.environment)
        return True

    def _judge(self, host: str, in_use: InUse | None) -> None:
        """Say what the source replaces on a host, as preflight does; StackError if it may not do that."""
        replaced = replacement.Replacement(
            app=self.change.records[host]["app"],
            host=host,
            source=self.change.source,
            in_use=in_use,
            is_local=self.stack.is_local,
        )
        verdict = replacement.judge({self.stack.app.name: replaced}, deploys=True, any_commit=self.any_commit)
        if verdict.faults:
            raise StackError.of(verdict.faults)
        self.progress.hear(Result(host, "Preflight", "ok", 0, "", "", (), (), remarks=verdict.remarks))

    def _mark(self, hosts: Sequence[Connection], state: host_lock.State) -> None:
        lost = {absent.host_of(fault) for fault in events.faults(self.results)}
        names = [host.host.name for host in hosts if host.host.name not in lost]
        with suppress(StackError):
            waiting = host_lock.mark(self.environment, names, state, None, is_here=self.stack.is_local)
            for host, text in waiting.items():
                self.progress.hear(events.Waiting(host, text))

    def _build(self, hosts: Sequence[Connection], offers: Mapping[str, str]) -> dict[str, StepResult]:
        """Build the release on the hosts, and then run its commands. Returns the hosts' results, or {} if
        the trial import finds a new task, queue or setting, which needs a new plan.
        """
        source, records, label = self.change.source, self.change.records, self.stack.app.name
        try:
            missing = {
                one: transfer.missing(source.entries, source.listed, one) for one in {*offers.values()}
            }
        except archive.BundleError as error:
            raise StackError(error.message, error.hint or "./inv deploy") from error
        packed = {offer: base64.b64encode(archive.pack(sent)).decode() for offer, sent in missing.items()}

        def call(host: str, *, with_commands: bool) -> Call:
            recorded = records[host]["release"]
            params = {
                **recorded,
                "digest": release_digest(source.checksums[0], recorded),
                "commands": recorded["commands"] if with_commands else [],
                "origin": source.origin,
                "switch": False,
                "again": True,
            }
            return Call.of(
                deploy_steps.build, params=params, archive="" if with_commands else packed[offers[host]]
            )

        built = self._call_each(hosts, "Build the release", lambda host: call(host, with_commands=False))
        state = str(self.environment.state)
        known = application_facts.read(state).get(label, {}).get("report")
        if any(result["report"] != known for result in built.values()):
            return {}
        if seconds := max(result.get("import_seconds", 0) for result in built.values()):
            application_facts.remember(state, label, import_seconds=seconds)
        if first := [host for host in hosts if records[host.host.name]["release"]["commands"]]:
            self._call_each(
                first, "Run the commands of the release", lambda host: call(host, with_commands=True)
            )
        return built

    def _switch(self, hosts: Sequence[Connection], built: Mapping[str, StepResult]) -> None:
        """Restart the workers host by host, and then beat and Flower."""
        import_meanwhile()
        names = {group: [one.host.name for one in _in_groups(hosts, group)] for group in APPLICATION_GROUPS}
        order, by_name = host_order(names), {host.host.name: host for host in hosts}

        def call(host: str, part: str) -> Call:
            recorded = self.change.records[host]["rollout"]
            params = {
                **recorded,
                "release": built[host]["digest"],
                "venv": built[host]["venv"],
                "part": part,
                "run": self.attempt.run,
                "smoke_tasks": recorded["smoke_tasks"]
                if (host, part) == (order["last"], order["part"])
                else [],
                "despite_failures": self.attempt.despite_failures or recorded["despite_failures"],
            }
            return Call.of(deploy_steps.switch, params=params)

        for turn in order["turns"]:
            self.progress.hear(Play("Workers", in_turn=True))
            workers = [by_name[name] for name in turn]
            self._call_each(workers, "Restart the workers", lambda host: call(host, order["part"]))
        if others := [by_name[name] for name in order["others"]]:
            self.progress.hear(Play("Beat and Flower"))
            self._call_each(others, "Restart beat and Flower", lambda host: call(host, "others"))

    def _call_each(
        self, hosts: Sequence[Connection], task: str, call: Callable[[str], Call]
    ) -> dict[str, StepResult]:
        """Make each host's `call` side by side, and return the results by host. StackError if one fails."""

        def attempt(host: Connection) -> tuple[StepResult, float]:
            began = time.monotonic()
            try:
                result: StepResult = host.call(call(host.host.name))
            except StackError as error:
                result = {"failed": True, "faults": [fault.as_dict() for fault in error.faults]}
            return result, time.monotonic() - began

        self.progress.hear(events.Task(task))
        answers = dict(zip((host.host.name for host in hosts), connect.at_once(hosts, attempt), strict=True))
        for host, (result, seconds) in answers.items():
            self._show_and_log(self._event(host, task, result, seconds))
        if faults := events.faults(self.results):
            raise StackError.of(events.beside_log(fault, self.log) for fault in faults)
        return {host: result for host, (result, _) in answers.items()}

    def _event(self, host: str, task: str, result: StepResult, seconds: float) -> Result:
        """A host's result as the playbook would report it."""
        explained, packages = explanation(result, host), self.change.source.packages
        explained["hint"] = groups.hint_for(
            result.get("missing", ""), explained["hint"], packages.offered, packages.origin
        )
        names = self.change.records[host]["inventory_names"]
        explained = reworded(
            explained, lambda text: ROLE_VARIABLE.sub(lambda name: names.get(name[0], name[0]), text)
        )
        status = "failed" if result.get("failed") else "changed" if result["changed"] else "ok"
        return events.result_of(
            {"host": host, "task": task, "status": status, "seconds": seconds, **explained}
        )

    def _show_and_log(self, result: Result) -> None:
        self.results.append(result)
        self.attempt.listener(self.progress)(result)
        faults = [*(result.explain() if result.is_bad else result.faults), *result.notes]
        lines = [f"{result.status}: {result.host}: {result.task}"]
        lines += [f"  {line}" for fault in faults for line in (fault.message, *fault.log, fault.hint) if line]
        with self.log.open("a", encoding="utf-8") as stream:
            stream.writelines(f"{line}\n" for line in lines)


def _in_groups(hosts: Sequence[Connection], *names: str) -> list[Connection]:
    return [host for host in hosts if set(names) & set(host.host.groups)]
