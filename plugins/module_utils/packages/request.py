"""Carries out the arguments of the module `packages`."""

from __future__ import annotations

import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..host.layout import Owner
from ..placement.arguments import File
from ..placement.place import Placement
from ..records.ledger import Ledger, load_all
from . import managers, pins
from .base_manager import Manager
from .errors import PackageError
from .transaction import Transactions
from .versions import version_sort_key

# Repositories have a ledger of their own, since several roles may need the same one.
LEDGER = "sources"
RABBITMQ = "rabbitmq-server"
OWNER = Owner(user="root", group="root")


@dataclass(frozen=True, kw_only=True)
class Request:
    """A request to install packages, as given to the module `packages`. `names` are `name` or `name=version`;
    `sources` are repository files {path, content}. The packages `again` have lost files, and get them anew.
    """

    owner: str
    names: Sequence[str]
    sources: Sequence[Mapping[str, str]] = ()
    again: Sequence[str] = ()
    fetch: bool = False
    wait: bool = True
    mask: Sequence[str] = ()
    timeout: float = 900
    manager: Manager = field(default_factory=managers.for_host)

    @classmethod
    def read(cls, arguments: Mapping[str, Any]) -> Request:
        """Build the request from the module's arguments. Raises PackageError without a package manager."""
        return cls(**{**arguments, "names": pins.merge(arguments["names"])})

    def converge(self, check: bool) -> dict[str, Any]:
        """Install the packages, or with check=True only predict that; returns the module's result.

        Raises PackageError, Refused, LedgerError, OSError.
        """
        before = self.manager.installed()
        missing = self._missing(before)
        self._refuse_downgrades(missing, before)
        self._refuse_leaving_the_vendor()
        upgraded = [pin for pin in missing if pins.split(pin)[0] in before]
        if self.fetch:
            changed = self._fetch(upgraded) if upgraded and not check else False
            return {"changed": changed, "missing": missing, "moving": upgraded}
        placement = self._place_sources(check)
        if not check:
            self._install(missing)
        diff = list(placement.changes.diff)
        if missing:
            old_pins = [f"{name}={before[name]}" for name, _ in map(pins.split, upgraded)]
            diff.append({"before": _lines(old_pins), "after": _lines(missing)})
        paths = placement.changes.names
        changed = bool(missing or paths)
        return {"changed": changed, "missing": missing, "moving": upgraded, "paths": paths, "diff": diff}

    def _missing(self, installed: Mapping[str, str]) -> list[str]:
        """The requested packages that are neither installed nor provided by a package of another name."""
        missing = pins.missing(self.names, installed)
        provided = (
            self.manager.provided([name for name in missing if name not in installed]) if missing else ()
        )
        return [name for name in missing if name not in provided]

    def _refuse_downgrades(self, missing: Sequence[str], installed: Mapping[str, str]) -> None:
        for pin in missing:
            name, wanted = pins.split(pin)
            present = installed.get(name, "").rpartition(":")[2]
            if present and version_sort_key(present) > version_sort_key(wanted.rpartition(":")[2]):
                raise PackageError(
                    f"`{name}` {present} is installed, and {wanted} would be a downgrade",
                    "./inv destroy   # exports the definitions; then ./inv up installs the older release",
                )

    def _refuse_leaving_the_vendor(self) -> None:
        """Refuse a request for the distribution's RabbitMQ, which the vendor's would seem to meet."""
        is_distributions = RABBITMQ in self.names and not self.sources
        if is_distributions and any(entry["kind"] == "file" for entry in Ledger(LEDGER).entries):
            raise PackageError(
                f"`{RABBITMQ}` comes from the vendor's packages, and the distribution's would be a downgrade",
                "write `rabbitmq_package_source: vendor`",
            )

    def _place_sources(self, check: bool) -> Placement:
        placement = Placement(Ledger(LEDGER), check)
        try:
            for file in self.sources:
                placement.file(
                    File(
                        path=file["path"],
                        content=file["content"],
                        mode="0644",
                        user=OWNER["user"],
                        group=OWNER["group"],
                    )
                )
        finally:
            if not check and self.sources:
                placement.ledger.save()
        return placement

    def _fetch(self, moving: Sequence[str]) -> bool:
        """Wait for running installations, write the repository files, and download the packages `moving`,
        which are about to be upgraded. Returns whether a repository file was changed.
        """
        Transactions().join(self.timeout)
        placement = self._place_sources(check=False)
        with tempfile.TemporaryDirectory() as folder:
            paths = [Path(file["path"]) for file in self.sources]
            self.manager.log = Path(folder) / "log"
            self.manager.fetch(moving, paths)
        return bool(placement.changes.names)

    def _install(self, missing: Sequence[str]) -> None:
        """Install the requested packages, of which the host lacks those in `missing`; without the option
        `wait`, only start that in the background.
        """
        transactions = Transactions()
        if self.wait:
            transactions.join(self.timeout)
            if self.again or self._missing(self.manager.installed()):
                self._start(transactions)
                transactions.join(self.timeout)
            transactions.settle()
        else:
            transactions.failures(self.names)  # drop old failures: the packages are tried again
            if not set(missing) <= transactions.running():
                self._start(transactions)
        present = self.manager.installed()
        ledger = Ledger(self.owner)
        for name in {pins.split(pin)[0] for pin in self.names} & set(present):
            ledger.record("package", name, version=present[name])
        ledger.save()
        self._update_other_ledgers(present)

    def _update_other_ledgers(self, present: Mapping[str, str]) -> None:
        """Update the package versions in all ledgers to the installed ones in `present`, {name: version},
        since a package that another role has recorded too may have been upgraded.
        """
        for ledger in load_all():
            for entry in ledger.entries:
                name, version = entry["name"], entry.get("version")
                if entry["kind"] == "package" and version and present.get(name, version) != version:
                    ledger.record("package", name, version=present[name])
            ledger.save()

    def _start(self, transactions: Transactions) -> None:
        sources = [file["path"] for file in self.sources]
        transactions.start(self.owner, self.names, self.mask, sources, self.again)


def _lines(names: Sequence[str]) -> str:
    return "".join(f"{name}\n" for name in names)
