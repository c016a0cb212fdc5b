"""Compares the release that a host runs with the source that would replace it, for `up` and `deploy`."""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property

from ...module_utils.releases import transfer
from ...module_utils.releases.history import InUse
from ...module_utils.releases.origin import ANY_COMMIT, SHORT, Origin, origin_of, paths, sender, version
from ..fault import Fault
from ..schema.app_types import App
from ..source import git_origin
from ..source.application import Application
from ..source.patterns import Patterns
from ..stack.apps import variable_of
from .disk_and_memory import APPLICATION, MIB, release_bytes
from .facts import Work

# The files that git ignores and that are sent, without those of settings.
CODE = Patterns(
    ["*.py", "*.so", "*.mo", "!*settings*", "!*config*", "!*secret*", "!**/settings/*", "!instance/*"]
)


@dataclass(frozen=True, kw_only=True)
class Replacement:
    """The `source` of the application `app`, and the release `in_use` on a host, if the host has one.

    `is_local` says that the host is this machine, and `copies` that the new release is made of copies, as
    for build commands.
    """

    app: App
    host: str
    source: Application
    in_use: InUse | None
    is_local: bool
    copies: bool = False

    @property
    def running(self) -> Origin:
        return origin_of(self.in_use and self.in_use["origin"])

    @property
    def has_other_files(self) -> bool:
        """Whether the source differs from the running release."""
        if self.in_use and not self.running["checksum"]:
            return self.in_use["release"] not in self._checksums
        return self.running["checksum"] not in self._checksums

    @cached_property
    def _checksums(self) -> list[str]:
        """The checksums under which the host may know the source, with and without its packages."""
        earlier = self.source.earlier_checksums() if self.in_use and self.in_use["earlier"] else []
        return [*self.source.checksums[:1], self.source.origin["checksum"], *earlier]

    @property
    def was_rolled_back(self) -> bool:
        """Whether the source is one that `up` does not put in use again."""
        return bool(self.in_use and set(self._checksums) & set(self.in_use["refused"]))

    @property
    def is_own(self) -> bool:
        """Whether this folder runs on this machine, where switching branches is everyday work."""
        return self.is_local and self.running["source"] in ("", self.source.origin["source"])

    @cached_property
    def _is_ancestor(self) -> bool | None:
        old, new = self.running["commit"], self.source.origin["commit"]
        return (
            True if self.is_own or not old or not new or old == new else self.source.comes_after(self.running)
        )

    @property
    def lacks_running_commit(self) -> bool:
        """Whether the running commit is not known to be in the source's history, as it is or squashed."""
        return not self._is_ancestor

    @property
    def space(self) -> int:
        """The bytes that the new release needs, with a virtual environment if it has other packages."""
        has_packages = self.in_use and self.running["packages"] in ("", self.source.origin["packages"])
        listed, offer = self.source.listed, self.in_use and self.in_use.get("offer")
        present = listed.items.keys() - transfer.lacking(listed, offer) if offer else ()
        of_files = release_bytes(self.source.entries, present, copies=self.copies)
        return of_files + (0 if has_packages else APPLICATION * MIB)

    def refusal(self) -> Fault | None:
        """The fault for which `deploy` does not replace the release unasked, if there is one."""
        if not (self.has_other_files and self.lacks_running_commit):
            return None
        message = f"{self._release} runs on {self.host}, and {self._reason}"
        return Fault(message, self._hint("deploy"), kind="other_commit", host=self.host)

    def kept_note(self) -> Fault:
        """The warning that `up` keeps the running release."""
        return Fault(f"{self._release} stays on {self.host}, because {self._reason}", self._hint("up"))

    def remarks(self) -> list[str]:
        """The lines that say what the source replaces, and which of its files are not in git."""
        new, old = self.source.origin, self.running
        lines = []
        if self.in_use:
            lines.append(f"replaces {self._release}" + (f" with {version(new)}" if new["commit"] else ""))
            if old["uncommitted"] and _sender(old) != _sender(new):
                lines.append(f"replaces changes that were not committed: {paths(old['uncommitted'])}")
        if new["ignored"]:
            lines.append(f"sends files that git ignores: {paths(new['ignored'])}")
        return lines + ([f"removes files that git ignores: {paths(self._gone)}"] if self._gone else [])

    def lacking_files(self) -> Fault | None:
        """The fault if the source lacks a file that git does not bring, as `.env`, and does not exclude it.

        Only who has sent generated code, from the same folder, may just delete that.
        """
        excluded = Patterns(self.app["exclude"] or ())
        lost = [name for name in self._gone if not excluded.match(name, True)]
        if _sender(self.running) == _sender(self.source.origin):
            lost = [name for name in lost if not CODE.match(name, False)]
        if not lost:
            return None
        hint = f"to take it from the servers, add it to `{variable_of(self.app, 'exclude')}`"
        if self.source.root and not self.source.repository:
            name, path = shlex.quote(lost[0]), shlex.quote(str(self.source.root / lost[0]))
            run = f"./inv run {self.app['name']}".strip()
            hint = f"(umask 077; {run} -- cat {name} >{path} || rm {path})   # fetches it; {hint}"
        return Fault(f"{self._release} has {paths(lost)}, which your source lacks", hint)

    @cached_property
    def _gone(self) -> list[str]:
        present = {*self.source.origin["ignored"], *(entry.name for entry in self.source.entries)}
        sent = dict.fromkeys([*self.running["ignored"], *(self.in_use["dotenv"] if self.in_use else ())])
        return [name for name in sent if name not in present]

    @property
    def _release(self) -> str:
        digest = self.in_use["release"][:SHORT] if self.in_use else ""
        known = ", ".join(filter(None, [version(self.running), sender(self.running, "by ")]))
        release = f"release {digest} of `{self.app['name']}`" if self.app["name"] else f"release {digest}"
        return f"{release} ({known})" if known else release

    @property
    def _reason(self) -> str:
        own = version({**self.source.origin, "uncommitted": []})
        if self._is_ancestor is None:
            return f"this clone, at {own}, does not have that commit in its history"
        return f"the source, at {own}, is older than that commit or on another branch"

    def _hint(self, command: str) -> str:
        app = f" {self.app['name']}" if self.app["name"] and command != "up" else ""
        anyway = f"./inv {command}{app} {ANY_COMMIT}"
        anyway += "   # replaces the release anyway, for example after a squash merge"
        if not self.source.tree or self.source.repository:
            return anyway
        git = f"git -C {shlex.quote(self.source.origin['source'])}"
        catch_up = "fetch --unshallow" if git_origin.is_shallow(self.source.tree) else "pull"
        if self._is_ancestor is False and self.source.origin["branch"] != self.running["branch"]:
            catch_up = f"merge {shlex.quote(self.running['commit'][:SHORT])}"
        return f"{git} {catch_up}   # and try again; or:\n{anyway}"


@dataclass
class Verdict:
    """What a run does with the releases of one host; `kept` and `replaced` have labels of applications."""

    kept: list[str] = field(default_factory=list)
    replaced: list[str] = field(default_factory=list)
    faults: list[Fault] = field(default_factory=list)
    warnings: list[Fault] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)
    space: int = 0
    """The bytes that the new releases need."""


def judge(
    replacements: Mapping[str, Replacement], *, deploys: bool, any_commit: bool, keeps_all: bool = False
) -> Verdict:
    """Decide for each application, by its label, whether its source replaces the running release."""
    verdict = Verdict()
    for label, one in replacements.items():
        if keeps_all and not one.in_use:
            message = f"host {one.host} has no release of `{label}` yet, and this command installs no code"
            verdict.faults.append(Fault(message, "./inv up"))
        elif keeps_all:
            verdict.kept.append(label)
        elif deploys and not any_commit and (refusal := one.refusal()):
            verdict.faults.append(refusal)
        elif not deploys and not any_commit and one.lacks_running_commit:
            verdict.kept.append(label)
            verdict.warnings.append(one.kept_note())
        elif one.has_other_files and (deploys or not one.was_rolled_back):
            verdict.faults += filter(None, [one.lacking_files()])
            verdict.replaced.append(label)
            verdict.remarks += one.remarks()
            verdict.space += one.space
    return verdict


def judge_hosts(work: Mapping[str, Work]) -> Iterator[Fault]:
    """Yield a fault for each application that some hosts would keep while others get the older source."""
    for label in dict.fromkeys(label for of_host in work.values() for label in of_host.get("kept", ())):
        keeping = next(host for host, of_host in work.items() if label in of_host.get("kept", ()))
        if others := [host for host, of_host in work.items() if label in of_host.get("replaced", ())]:
            yield Fault(
                f"{', '.join(others)} would get different code for `{label}` than {keeping}, which runs a "
                "commit that is not in the source's history",
                f"git pull   # and try again; or:\n./inv up {ANY_COMMIT}   # installs your source on all "
                "hosts",
                kind="other_commit",
            )


def _sender(origin: Origin) -> tuple[str, ...]:
    return origin["user"], origin["machine"], origin["source"]
