"""Records which releases of an application were in use on this host, and which were rolled back."""

from __future__ import annotations

import json
import shutil
import socket
import time
from collections.abc import Iterable, Mapping
from contextlib import nullcontext, suppress
from dataclasses import asdict, dataclass, field, replace
from itertools import pairwise
from pathlib import Path
from typing import NotRequired, TypedDict, cast

from ..host import files
from ..records import current_run
from ..records.ledger import Entry, Ledger
from . import repair, sharing, transfer
from .error import DeploymentError
from .origin import SHORT, Origin, git_state, origin_of, store, stored
from .side_by_side import VersionedDirectory, switch, target
from .store import Store

KIND = "history"
FILE = "history.json"
SCHEMA = 1
# Free bytes that are enough for the largest release, also if it shares no file.
AMPLE = 3 * 2**30
# Deployments that are recorded; the releases themselves are removed much earlier.
KEPT = 100
ELSEWHERE = "the other hosts gave it up while this one was left out"


@dataclass(frozen=True)
class Release:
    """A release together with the virtual environment that it runs in, both by digest; called a "pair"."""

    release: str
    venv: str

    @classmethod
    def linked(cls, home: Path) -> Release:
        """The release and environment that the links `current` and `venv` point to; "" for a missing link."""
        return cls(
            VersionedDirectory(home, "release").linked("current"),
            VersionedDirectory(home, "venv").linked("venv"),
        )

    def is_there(self, home: Path) -> bool:
        """Whether the release and the environment are complete on this host."""
        release, venv = VersionedDirectory(home, "release"), VersionedDirectory(home, "venv")
        return bool(self.release and self.venv and release.note(self.release) and venv.note(self.venv))


@dataclass(frozen=True)
class Deployment:
    """One entry of the history: a release and its environment were put in use at the time `since`, in seconds
    since 1970.

    `by` is up, deploy or rollback; `run` identifies the command's run. `failed` is the reason why the pair
    was rolled back at once, "" when it worked. `origin` is where the release came from.
    """

    release: str
    venv: str
    since: float
    by: str = "up"
    run: str = ""
    failed: str = ""
    origin: Origin = field(default_factory=origin_of)

    @property
    def pair(self) -> Release:
        return Release(self.release, self.venv)

    def is_of(self, run: str) -> bool:
        """Whether the deployment `run` has put it in use, so that the way back of that run undoes it."""
        return self.run == run and self.by != "rollback"


class Use(TypedDict):
    """One deployment in an application's history, as JSON with the fields of `Deployment`; `kept` is true
    while its release and environment are still on the host.
    """

    release: str
    venv: str
    since: float
    by: str
    run: str
    failed: str
    kept: bool
    origin: Origin


class InUse(TypedDict):
    """The release that an application runs on a host; `refused` are the checksums of the sources that were
    rolled back since, as in `Origin`. `earlier` has the names of all these releases if they are made by
    `archive.digest`. `offer` is that of transfer.py, or "" on a host with AMPLE space. `dotenv` has `.env` if
    the release has that file, which git may have tracked then, or not known at all.
    """

    release: str
    origin: Origin
    refused: list[str]
    earlier: list[str]
    offer: str
    dotenv: list[str]


class HistoryAnswer(TypedDict):
    """An application's deployments on a host as JSON: `uses` lists them, and `before` has the release and
    environment that a rollback returns to. `running` are the releases that its processes run.
    """

    uses: list[Use]
    before: dict[str, str] | None
    running: NotRequired[list[str]]


class History:
    """An application's deployments on this host, oldest first, from `<home>/history.json`. If the links
    `current` and `venv` point to something else than the file says, the links count.
    """

    def __init__(self, home: Path) -> None:
        self.home = home
        self.path = home / FILE
        self.uses: list[Deployment] = _read(self.path)
        linked = Release.linked(home)
        if linked.release and (self.current is None or self.current.pair != linked):
            since = files.status(home / "current")
            began, origin = since.st_mtime if since else 0, stored(home, linked.release)
            self.uses.append(Deployment(linked.release, linked.venv, began, origin=origin))

    @property
    def current(self) -> Deployment | None:
        """The deployment that is in use now."""
        return next((deployment for deployment in reversed(self.uses) if not deployment.failed), None)

    @property
    def before(self) -> Release | None:
        """The release and environment that a rollback returns to: the newest before the current ones that are
        still on the host; None if there are none.

        A second rollback goes back one step more, and not to the pair that was rolled back first.
        """
        path: list[Release] = []
        for deployment in self.uses:
            if deployment.failed:
                continue
            if deployment.by == "rollback" and deployment.pair in path:
                del path[path.index(deployment.pair) + 1 :]
            else:
                path = [pair for pair in path if pair != deployment.pair] + [deployment.pair]
        return next((pair for pair in reversed(path[:-1]) if pair.is_there(self.home)), None)

    @property
    def refused(self) -> dict[Release, Deployment]:
        """The releases, each with its environment, that `up` must not put in use again, as {release: its
        failed deployment, or the rollback that left it}.

        They failed or were rolled back since the last successful `up` or `deploy`, and are not in use now.
        What `up` itself has taken back, it tries again: the fault may have been in a setting.
        """
        last_success = max(
            (
                index
                for index, deployment in enumerate(self.uses)
                if not deployment.failed and deployment.by != "rollback"
            ),
            default=0,
        )
        refused = {
            deployment.pair: deployment for deployment in self.uses[last_success + 1 :] if deployment.failed
        }
        successful = [deployment for deployment in self.uses[last_success:] if not deployment.failed]
        if successful and successful[-1].pair != successful[0].pair:
            refused |= {deployment.pair: following for deployment, following in pairwise(successful)}
        ups = [use for use in self.uses if use.by == "up" and use.failed != ELSEWHERE]
        ups += [use for use in self.uses if use.run and any(use.run == up.run for up in ups)]
        return {pair: use for pair, use in refused.items() if pair != successful[-1].pair and use not in ups}

    def without(self, run: str) -> Release | None:
        """The pair that is in use once the deployment `run` is taken back; None if it has changed none."""
        if self.current is None or not any(use.run == run for use in self.uses):
            return None
        return self.before if self.current.is_of(run) else self.current.pair

    def begin(self, pair: Release, by: str, run: str = "") -> None:
        """Record that a release with its environment (`pair`) is in use from now on, unless it is already.
        `by` is the command (up, deploy or rollback), and `run` identifies that command's run.
        """
        if self.current is not None and self.current.pair == pair:
            return
        origin = stored(self.home, pair.release)
        if by == "rollback":
            who = current_run.last()
            origin |= {"user": who.get("user", ""), "machine": who.get("machine", "")}
        self.uses.append(Deployment(pair.release, pair.venv, round(time.time(), 3), by, run, origin=origin))

    def fail(self, reason: str) -> None:
        """Mark the current deployment as failed and rolled back, with the reason."""
        last = max(index for index, deployment in enumerate(self.uses) if not deployment.failed)
        self.uses[last] = replace(self.uses[last], failed=reason)

    def used(self, keep: int) -> list[Release]:
        """The last `keep` releases that were in use, with their environments, the current one first."""
        pairs: list[Release] = []
        for deployment in reversed(self.uses):
            if not deployment.failed and deployment.pair not in pairs:
                if len({pair.release for pair in pairs} | {deployment.release}) > keep:
                    break
                pairs.append(deployment.pair)
        return pairs

    def save(self, ledger: Ledger) -> None:
        """Record the file in the ledger, save that, and write the file."""
        ledger.record(KIND, str(self.path), created=True)
        ledger.save()
        self.write()

    def write(self) -> None:
        """Write the file, readable by every account."""
        uses = [asdict(deployment) for deployment in self.uses[-KEPT:]]
        # Earlier versions of Rabbitry cannot read a deployment with a further key.
        document = {"schema": SCHEMA, "origins": [use.pop("origin") for use in uses], "uses": uses}
        files.write(self.path, (json.dumps(document, indent=1) + "\n").encode())

    def as_dict(self) -> HistoryAnswer:
        """The history as JSON."""
        uses = [cast(Use, {**asdict(use), "kept": use.pair.is_there(self.home)}) for use in self.uses]
        before = self.before
        return {"uses": uses, "before": asdict(before) if before else None}


def put(history: History, pair: Release, ledger: Ledger, by: str = "up", run: str = "") -> None:
    """Switch the links `current` and `venv` to a release and its environment (`pair`), and add that to the
    history. `by` is the command (up, deploy or rollback), and `run` identifies that command's run.

    If that cannot be recorded, as on a full disk, the links go back, and DeploymentError says so. Only a
    rollback goes on without its record.
    """
    home, releases = history.home, VersionedDirectory(history.home, "release")
    new = {"venv": pair.venv and f"venvs/{pair.venv}", "current": f"releases/{pair.release}"}
    old = {name: target(home, name) for name in new}
    is_rollback = by == "rollback" or bool(history.current and history.current.pair == pair)

    def link(targets: Mapping[str, str]) -> None:
        for name, path in targets.items():
            if path:
                switch(home, name, path, ledger)

    try:
        if not releases.facts(pair.release).used:
            releases.complete(pair.release, used=True)
        link(new)
        history.begin(pair, by, run)
        history.save(ledger)
    except OSError as error:
        if is_rollback and Release.linked(home) == pair:
            return
        link({name: path for name, path in old.items() if path != target(home, name)})
        with suppress(OSError):  # then it has the old links still
            ledger.save()
        message = f"host {socket.gethostname()} cannot switch to release {pair.release[:SHORT]}: {error}"
        raise DeploymentError(message, f"df -h {home} {ledger.root}   # on that host") from error


def record_origin(home: Path, pair: Release, origin: Origin, ledger: Ledger) -> None:
    """Record where a release comes from. If it runs already, its deployment keeps who made it."""
    history = History(home)
    current = history.current
    if current is None or current.pair != pair:
        store(home, pair.release, origin, ledger)
    elif has_other_commit(home, origin) or not current.origin["checksum"]:
        origin = {**origin, "user": current.origin["user"], "machine": current.origin["machine"]}
        store(home, pair.release, origin, ledger)
        if history.path.exists():
            history.uses[history.uses.index(current)] = replace(current, origin=origin)
            history.write()


def has_other_commit(home: Path, origin: Origin) -> bool:
    """Whether git says something else of `origin` than it did of the deployment in use."""
    current, state = History(home).current, git_state(origin)
    return bool(current and state and state != git_state(current.origin))


def in_use(home: str) -> InUse | None:
    """The release that the application at `home` runs; None if it has no complete one."""
    history = History(Path(home))
    current, refused = history.current, history.refused
    if current is None or not (note := VersionedDirectory(history.home, "release").note(current.release)):
        return None
    checksums = [use.origin["checksum"] for use in history.uses if use.pair in refused]
    earlier = [] if note.named_by_manifest else [pair.release for pair in (current.pair, *refused)]
    offer = transfer.offer(history.home) if shutil.disk_usage(home).free < AMPLE else ""
    dotenv = [path.name for path in Path(home, "current").glob(".env")]
    return InUse(
        release=current.release,
        origin=current.origin,
        refused=checksums,
        earlier=earlier,
        offer=offer,
        dotenv=dotenv,
    )


def releases_in_use(entries: Iterable[Entry]) -> dict[str, InUse]:
    """{an application's directory: the release that it runs}, by the entries of this host's ledgers."""
    links = (Path(str(entry["name"])) for entry in entries if entry["kind"] == "link")
    homes = (str(link.parent) for link in links if link.name == "current")
    return {home: release for home in homes if (release := in_use(home))}


def commands_run(home: str) -> dict[str, list[str]]:
    """{release: the names of the release commands that have run for it on this host}."""
    releases = VersionedDirectory(Path(home), "release")
    notes = {path.name: releases.facts(path.name) for path in releases.root.glob("*")}
    return {digest: [*note.commands] for digest, note in notes.items() if note.ran}


def report_of(home: str, release: str, run: str = "") -> object:
    """The report on the application's queues and settings that the test import of a release has stored on
    this host; None without one. `release` is "" for the one that was in use before the deployment `run`.
    """
    release = release or (History(Path(home)).without(run) or Release.linked(Path(home))).release
    return VersionedDirectory(Path(home), "release").facts(release).report


def refused_pairs(home: str) -> list[dict[str, str]]:
    """{release, venv} of each failed or rolled-back release that `up` must not use again on this host."""
    return [asdict(pair) for pair in History(Path(home)).refused]


def refuse(home: str, pairs: Iterable[Mapping[str, str]]) -> None:
    """Mark these releases ({release, venv} each) as failed in this host's history, so that `up` does not use
    them: other hosts gave them up while this host was left out.
    """
    history = History(Path(home))
    if history.current is None:
        return
    known = {history.current.pair, *history.refused}
    if new := [pair for pair in (Release(**fields) for fields in pairs) if pair not in known]:
        history.uses += [
            Deployment(release.release, release.venv, round(time.time(), 3), failed=ELSEWHERE)
            for release in new
        ]
        history.write()


def prune(home: Path, keep: int, ledger: Ledger) -> list[str]:
    """Remove an application's releases and their environments from its `home`, except for the last `keep`
    that were in use. Returns the removed paths.

    The pair that a rollback returns to is kept too.
    """
    pairs, removed = _kept(home, keep), []
    for kind in ("release", "venv"):
        used = {getattr(pair, kind) for pair in pairs} - {""}
        with (directory := VersionedDirectory(home, kind)).locked(ledger):
            is_shared = kind == "release" and any(path.name not in used for path in directory.root.iterdir())
            current = repair.in_use(directory)
            intact = [current] if is_shared and not repair.damage(directory, current) else []
            with sharing.relinking(directory, intact) if is_shared else nullcontext():
                removed += directory.prune(keep, used, ledger)
            if kind == "release":
                with suppress(OSError):
                    Store(home).prune()
    return removed


def surplus(home: Path, keep: int) -> list[str]:
    """The releases at `home` that were in use, and that a `keep` lower than before no longer allows."""
    history, releases = History(home), VersionedDirectory(home, "release")
    once_used = {pair.release for pair in history.used(len(history.uses))}
    older = once_used - {pair.release for pair in _kept(home, keep)}
    present = sum(releases.note(digest) is not None for digest in once_used)
    return sorted(digest for digest in older if releases.note(digest) is not None and present > keep)


def _kept(home: Path, keep: int) -> list[Release]:
    history = History(home)
    return [*history.used(keep), Release.linked(home), *([history.before] if history.before else [])]


def _read(path: Path) -> list[Deployment]:
    content = files.read(path)
    try:
        document = json.loads(content or b"{}")
        uses = document["uses"] if document.get("schema") == SCHEMA else []
        origins = iter(document.get("origins", ()))
        return [Deployment(**use, origin=origin_of(next(origins, None))) for use in uses]
    except (ValueError, KeyError, TypeError, AttributeError):
        return []  # the file is damaged; the links show what is in use
