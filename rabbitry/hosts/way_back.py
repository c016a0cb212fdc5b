"""Takes the hosts back to an earlier release, with the stack fitted to it and without hosts that die.

What only going back needs is imported where it is used, since every `up` and `deploy` imports this file.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import asdict, dataclass, field, replace
from operator import methodcaller
from typing import cast

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import Call
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv.earlier_celery import EarlierCelery

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.connections import connect
from rabbitry.errors import Fault, StackError, listed
from rabbitry.hosts import releases
from rabbitry.hosts.ask import DEADLINE
from rabbitry.hosts.releases import SHORT, Release, ReleaseHistory
from rabbitry.report import Progress
from rabbitry.stack import absent
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack


@dataclass
class WayBack:
    """Rolls an application's hosts back to an earlier release. Hosts that become unreachable meanwhile are
    left out, and `lost` has their faults by host name.
    """

    environment: Environment
    stack: Stack
    run: str
    progress: Progress
    fits: bool = True
    """Whether it fits the stack to the earlier release's settings; `up` does that itself, afterwards."""
    lost: dict[str, Fault] = field(default_factory=dict)

    def go(self, pairs: Mapping[str, Release], histories: Mapping[str, ReleaseHistory]) -> None:
        """Roll each host back to the release and virtual environment that `pairs` has for it. The other hosts
        in `histories`, the deployments by host name, keep theirs.

        Raises StackError before any change if the Celery of a pair cannot use the stack's queues.
        """
        self._refuse_old_celery(pairs)
        every = {host: asdict(history.current.pair) for host, history in histories.items() if history.current}
        every |= pairs
        if every and self.fits and self._fit(*next(iter((pairs or every).items()))):
            # Their workers restart if they have other settings now.
            pairs = every
        while left := {host: pair for host, pair in pairs.items() if host not in self.lost}:
            lost_before = len(self.lost)
            try:
                releases.roll_back(self.environment, self.stack, left, self.run, self.progress)
                return
            except StackError as error:
                if self.without_lost(error.faults) or len(self.lost) == lost_before:
                    raise

    def _refuse_old_celery(self, pairs: Mapping[str, Release]) -> None:
        from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import celery_versions

        faults = []
        for pair in {tuple(pair.values()): pair for pair in pairs.values()}.values():
            asked = Call(
                "virtualenv.earlier_celery", "celery_of", {"home": self.stack.app.home, "venv": pair["venv"]}
            )
            answers = self._ask(asked, [host for host in pairs if pairs[host] == pair])
            old = {
                host: found["version"]
                for host, found in cast("Mapping[str, EarlierCelery]", answers).items()
                if found["has_quorum"]
                and celery_versions.has_celery_before(
                    {"celery": found["version"]}, celery_versions.WITH_QUORUM
                )
            }
            if old:
                message = (
                    f"release {pair['release'][:SHORT]} on {some(old)} has Celery {min(old.values())}, "
                    "which cannot consume the stack's quorum queues"
                )
                hint = "./inv deploy   # from a checkout of that release, with Celery 5.5 or newer"
                faults.append(Fault(message, hint))
        if faults:
            raise StackError.of(faults)

    def _fit(self, host: str, pair: Release) -> bool:
        """Adapt the stack to the application's settings in the earlier release `pair` on `host`, if they
        differ from the current ones; returns whether they differ.
        """
        from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack import application_facts

        app = self.stack.app
        known = application_facts.read(str(self.environment.state)).get(app.name, {}).get("report")
        asked = Call("releases.history", "report_of", {"home": app.home, "release": pair["release"]})
        if self._ask(asked, [host]).get(host) in (None, known):
            return False
        extra = {"rabbitry_app": app.name, "rabbitry_pairs": {host: pair}, "rabbitry_earlier": True}
        try:
            playbooks.run(
                "playbooks/steps/fit_to_earlier", self.environment, extra=extra, listen=self.progress.hear
            )
        except StackError as error:
            if error.exit_code == playbooks.INTERRUPTED:
                raise
            self.progress.end()  # so that the reason stands below the line of the failed step
            # The earlier code matters more than its settings.
            for fault in self.without_lost(error.faults)[:1]:
                message = f"the stack keeps the settings of the newer release: {fault.message}"
                report.warnings([Fault(message, fault.hint)])
        return True

    def without_lost(self, faults: Iterable[Fault]) -> list[Fault]:
        """Leave out the hosts that these faults call unreachable; returns the other faults."""
        others = []
        for fault in faults:
            if host := absent.host_of(fault):
                self.lost.setdefault(host, fault)
            else:
                others.append(fault)
        absent.leave_out(self.environment, self.lost)
        return others

    def lost_hosts(self) -> list[Fault]:
        """Return a list with one fault that names the hosts that became unreachable; [] if none did."""
        line = (
            f"{', '.join(self.lost)} may start with either release, and `./inv up` then gives it the release "
            "that the other hosts run"
        )
        return [replace(first, log=(line,)) for first in self.lost.values()][:1]

    def commands_that_stay(self, digests: Collection[str]) -> list[Fault]:
        """Return a list with one fault that says which release commands, such as migrations, have run for the
        releases `digests` and are not undone by a rollback; [] if none ran.
        """
        asked = Call("releases.history", "commands_run", {"home": self.stack.app.home})
        found = [
            (digest, names)
            for answer in self._ask(asked, releases.hosts(self.stack)).values()
            for digest, names in (answer.items() if isinstance(answer, dict) else ())
            if digest in digests
        ]
        if not found:
            return []
        names = dict.fromkeys(name for _, commands in found for name in commands)
        of = ", ".join(dict.fromkeys(digest[:SHORT] for digest, _ in found))
        message = f"the release commands of {of} have already run, and are not undone"
        return [
            Fault(message + (f": {listed(names)}" if names else ""), "./inv run -- COMMAND   # to undo it")
        ]

    def _ask(self, call: Call, names: Collection[str]) -> Mapping[str, object]:
        hosts = [
            connection
            for connection in connect.to_all(self.environment, self.stack)
            if connection.host.name in names
        ]
        return connect.each(hosts, methodcaller("call", call, DEADLINE)).answers if hosts else {}


def releases_after(histories: Mapping[str, ReleaseHistory], pairs: Mapping[str, Release]) -> set[str]:
    """Return the digests of the releases that a rollback undoes: those deployed on each host after its target
    release in `pairs`. `histories` has the deployments by host name.
    """
    later = set()
    for host, pair in pairs.items():
        for use in reversed(histories[host].uses):
            if use.release == pair["release"]:
                break
            later.add(use.release)
    return later
