"""Uninstalls Rabbitry by the ledgers of a host, and reports what was removed, and what was kept and why."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterable, Sequence
from pathlib import Path

from ..gate import aside, moved, purge, written
from ..gate.hosts import TYPES, Gate
from ..gate.ledgers import AllLedgers
from ..host import accounts, files, layout, processes, trees
from ..messages.phrases import some
from ..packages.base_manager import Manager
from ..packages.managers import forget
from ..placement import selinux
from ..placement.uninstall_report import BEFORE, UninstallReport
from ..records import seal
from ..records.changes import removal
from ..records.ledger import ROOT, Entry, Ledger, original, restore
from ..services import launchd, out_of_service, supervisor, supervisord, systemd
from ..shell_path import managed_block
from . import application_data


class Retirement:
    """Uninstalls what a host's ledgers list, or with check=True only reports it. Each step accepts that it
    was done before. `data` are directories that go with their content, whoever has written that.
    """

    def __init__(self, ledgers: AllLedgers, manager: Manager, data: Collection[str], check: bool) -> None:
        self.ledgers = ledgers
        self.manager = manager
        self.check = check
        self.verdict = UninstallReport()
        if not check:
            aside.put_back(Path("/", parent) for parent in layout.HERE.parents)
        self.gate = Gate(ledgers, check, data)
        self.gate.whole -= written.server_directories(ledgers).keys() - set(map(Path, data))
        self.existing = {
            (kind, entry["name"])
            for kind in ("directory", "user", "group")
            for entry in ledgers.of(kind)
            if ledgers.exists(entry)
        }
        self._users_in_use: dict[str, str] = {}
        # {link at or in a directory of the stack: where it leads}
        self._links: dict[Path, Path] = {}

    def all(self, server_data: Sequence[Path] = (), keep_data: bool = False) -> None:
        """Remove all that Rabbitry has set up, services first, so that nothing is removed while it is in use.

        `server_data` is where preflight looks for data of RabbitMQ and Redis. With `keep_data` the
        applications' data is moved aside. Raises HintedError and OSError; the ledgers are then kept.
        """
        self.services(self.ledgers.of("service"))
        for entry in () if self.check else self.ledgers.of("service"):
            self._note_undone(entry)  # or the export of another run starts a broker without its data
        self.application_data(keep_data)
        # Before the configuration goes, which says what the servers call their files.
        self.server_data(server_data)
        self.blocks_and_labels()
        self.files("file", "history", "link", "absent")
        self.units()
        self.packages()
        self.releases()  # once no process is left that runs from them
        self.what_was_written()
        self.directories()
        self.behind_links()
        self.accounts()
        for entry in self.ledgers.of("definitions"):
            if self.verdict.keeps("package", "rabbitmq-server") and not self.ledgers.began_with_preflight:
                self.verdict.keep(entry, "are in a broker that is kept")

    def services(self, entries: Sequence[Entry]) -> None:
        """Stop and remove all services, each before those that it needs. Raises SupervisorError."""
        if entries and not self.check:
            supervisor.remove(*entries)
        elif jobs := [entry for entry in entries if entry.get("supervisor") == "launchd"]:
            self.gate.gone |= launchd.property_lists([supervisor.service_of_entry(entry) for entry in jobs])
        for entry in reversed(entries):
            self.verdict.remove(entry)

    def application_data(self, keep: bool) -> None:
        """Report the applications' data that would be deleted, and with `keep` move it aside."""
        root = self.ledgers.root
        paths = [path for path in application_data.find(root.parent) if self.gate.made(path)]
        created = [Path(entry["name"]) for entry in self.ledgers.of("directory") if entry["created"]]
        behind: dict[Path, list[Path]] = {}
        for path in (path for path in created if path.parent == root.parent):
            self._note_links(moved.links(path))
            is_kept = keep and application_data.is_data(path)
            behind[path] = [] if is_kept else moved.parts(path, moved.account(self.ledgers, path))
        if keep:
            self.verdict.data = application_data.keep(paths, seal.last(root).get("env", ""), self.check)
        else:
            self.verdict.data = [application_data.measure(path, "", behind.get(path, ())) for path in paths]
        for path, parts in behind.items():
            if application_data.is_data(path) and path.is_symlink() and any(path.glob("*")):
                where = "" if parts else str(self._links[path])
                self.verdict.data.append(application_data.measure(path, where, parts))
            self.gate.whole.update(parts)
            self.gate.delete_all(parts)

    def _note_links(self, paths: Iterable[Path]) -> None:
        self._links |= {path: Path(os.path.realpath(path)) for path in paths if path.is_symlink()}

    def behind_links(self) -> None:
        """Report what is left where the links in the place of the stack's data and directories lead."""
        # In check mode a link that goes would hide what stays behind it.
        gone = {
            self._links[link] / path.name for path in self.gate.gone if (link := path.parent) in self._links
        }
        for link, target in sorted(self._links.items()):
            if target.is_dir():
                names = [f"`{path.name}`" for path in sorted(target.iterdir()) if path not in gone]
                why = f"`{link}` led there, and it {f'holds {some(names)}' if names else 'is empty'}"
                self.verdict.keep({"kind": "directory", "name": str(target)}, why, for_others=True)
            elif target.exists():
                self.verdict.keep(
                    {"kind": "file", "name": str(target)}, f"`{link}` led there", for_others=True
                )

    def server_data(self, usual: Sequence[Path]) -> None:
        """Delete the data and logs of the stack's RabbitMQ and Redis, also where their packages stay.

        The next `up` would take what is left at the `usual` paths for somebody else's.
        """
        paths, folders = written.by_servers(self.ledgers, usual)
        self._note_links([*folders, *written.server_directories(self.ledgers)])
        self._note_links(Path(entry["name"]) for entry in self.ledgers.of("directory") if entry["created"])
        self._note_links(link for path in paths for link in moved.links(path))
        self.gate.whole |= paths
        self.gate.single |= folders
        for path in self.gate.delete_all(paths):
            self.verdict.remove({"kind": "data", "name": str(path)})
        for path in sorted(path for path in paths if path in self.gate.staying or trees.is_mount(path)):
            why = self.gate.staying.get(path, "is a mount point")
            self.verdict.keep({"kind": "data", "name": str(path)}, why, for_others=True)
        # The servers' own directories go with their packages.
        self.gate.delete_all(folders - written.server_directories(self.ledgers).keys())

    def blocks_and_labels(self) -> None:
        """Take Rabbitry's lines out of the shells' startup files, and its labels out of SELinux."""
        for kind, undo in (("block", managed_block.retire), (selinux.KIND, selinux.retire)):
            for entry in self._newest_first(kind):
                undo(entry, self.verdict, self.check)

    def _newest_first(self, *kinds: str) -> list[Entry]:
        return [entry for kind in kinds for entry in reversed(self.ledgers.of(kind))]

    def files(self, *kinds: str) -> None:
        """Remove the files and links of these ledger `kinds`."""
        for entry in self._newest_first(*kinds):
            self.placed(entry)

    def releases(self) -> None:
        """Remove the virtual environments and releases."""
        for entry in self._newest_first("venv", "release"):
            path = Path(entry.get("path") or entry["name"])
            if not self._is_kept(entry) and self.gate.delete(path):
                self.verdict.remove(entry)
            elif path in self.gate.staying:
                self.verdict.keep(entry, self.gate.staying[path], for_others=True)

    def placed(self, entry: Entry) -> None:
        """Remove a file or link, or restore the file that was there before Rabbitry."""
        path, before = Path(entry["name"]), entry.get("original")
        status, is_as_placed = files.status(path), TYPES.get(entry["kind"])
        if not (before or is_as_placed):
            return
        if status and not (is_as_placed and is_as_placed(status.st_mode)):
            self.verdict.keep(entry, f"somebody has put {files.type_in_words(status)} there", for_others=True)
        elif isinstance(before, dict) and original(before["sha256"], self.ledgers.root) is None:
            self.verdict.keep(entry, "the copy of its former content is missing", for_others=True)
        elif before:
            if not self.check:
                restore(path, before, self.ledgers.root)
                self._note_undone(entry)  # or another run brings back what has gone with a package
            self.verdict.restore(entry)
        elif not entry["created"]:
            self.verdict.keep(entry, BEFORE)
        elif self.gate.made(path):
            if not self.check:
                forget(self.manager, path)
            self.gate.delete(path)
            self.verdict.remove(entry)

    def _note_undone(self, entry: Entry) -> None:
        for owner, entries in self.ledgers.by_owner.items():
            if any((one["kind"], one["name"]) == (entry["kind"], entry["name"]) for one in entries):
                ledger = Ledger(owner, self.ledgers.root)
                ledger.forget(entry["kind"], entry["name"])
                ledger.record(f"undone {entry['kind']}", entry["name"])
                ledger.save()

    def units(self) -> None:
        """Enable the units again that were enabled before Rabbitry. Raises SupervisorError."""
        packages = [entry["name"] for entry in self.ledgers.of("package") if entry["created"]]
        # A package enables its unit when it is installed.
        brought = {Path(path).name for name in packages for path in self.manager.owned_paths(name)}
        for entry in self.ledgers.of("unit"):
            if entry["name"] not in brought and not any(
                entry["name"] == f"{name}.service" for name in packages
            ):
                if not self.check:
                    systemd.enable_again(entry["name"])
                self.verdict.restore(entry)

    def packages(self) -> None:
        """Purge Rabbitry's packages that nobody else uses, and end what still runs of the stack.

        Raises PackageError and TimeoutError.
        """
        removal = purge.Purge(self.gate, self.manager)
        self._users_in_use = removal.users
        for entry in self.ledgers.of("package"):
            if not entry["created"]:
                self.verdict.keep(entry, BEFORE)
            elif entry["name"] in removal.kept:
                self.verdict.keep(entry, removal.kept[entry["name"]], entry["name"] in removal.used)
        self._end_processes()  # before their programs are removed
        removal.run()
        for entry in removal.removable:
            self.verdict.remove(entry)
        self._end_processes()

    def _end_processes(self) -> None:
        if self.check:
            return
        users = [user for user in self.ledgers.of("user") if not self._why_it_stays(user)]
        uids = {uid for user in users if (uid := accounts.uid(user["name"]))}
        erlang = self.ledgers.created("package", "erlang-base")
        erlang = erlang and not self.verdict.keeps("package", "erlang-base")
        for process in processes.leftovers(uids, erlang, supervisord.CONF):
            if processes.end(process):
                self.verdict.remove({"kind": "process", "name": f"{process.name} ({process.pid})"})

    def what_was_written(self) -> None:
        """Delete the logs, caches and state of the stack's other services."""
        paths = written.by_applications(self.ledgers)
        self.gate.whole |= paths
        self.gate.delete_all(path for path in paths if not self.ledgers.find("directory", str(path)))

    def directories(self) -> None:
        """Remove the directories, the deepest first; one that holds something of others stays."""
        root = self.ledgers.root
        for entry in sorted(self.ledgers.of("directory"), key=lambda one: str(one["name"]), reverse=True):
            path, before = Path(entry["name"]), entry.get("original")
            if path in (root, *root.parents, *self.ledgers.bookkeeping):
                continue  # `traces` removes these last
            if isinstance(before, dict) and not self.check and self.ledgers.exists(entry):
                files.own_directory(path, int(before["mode"], 8), before["uid"], before["gid"])
                purge.give_back(entry)
            if not self._is_kept(entry):
                self._directory(entry)

    def _directory(self, entry: Entry) -> None:
        path = Path(entry["name"])
        if self.gate.delete(path) or not self.gate.exists(path):
            self.verdict.remove(entry)
            return
        inside = list(self.gate.of_others(path)) or self.gate.left_in(path)
        names = [f"`{child.relative_to(path)}`" for child in inside]
        why = f"holds {some(names)}" if names else "is a mount point"
        self.verdict.keep(entry, self.gate.staying.get(path, why), for_others=True)

    def _is_kept(self, entry: Entry) -> bool:
        """Whether the thing in a ledger entry is not to be removed, because it is gone already or must be
        kept; adds that to the report.
        """
        if entry["kind"] in ("directory", "user", "group") and not self.ledgers.exists(entry):
            if entry["created"] and (entry["kind"], entry["name"]) in self.existing:
                self.verdict.remove(entry)  # the scripts of a package have removed it
            return True
        if why := self._why_it_stays(entry):
            self.verdict.keep(entry, why, why == self._users_in_use.get(entry["name"]))
        return bool(why)

    def _why_it_stays(self, entry: Entry) -> str:
        if not entry["created"]:
            return BEFORE
        if self.verdict.keeps("package", entry.get("by", "")):
            return f"the package `{entry['by']}` is kept"
        return self._users_in_use.get(entry["name"], "") if entry["kind"] == "user" else ""

    def accounts(self) -> None:
        """Remove the users and groups that Rabbitry created and that nobody needs. Raises AccountError."""
        for entry in self._newest_first("user", "group"):
            if self._is_kept(entry):
                continue
            if why := self._needed_for(entry):
                self.verdict.keep(entry, why)
                continue
            if not self.check:
                accounts.remove(entry["kind"], entry["name"])
            self.verdict.remove(entry)
        if not self.check:
            purge.give_orphans_to_root(self.gate)

    def _needed_for(self, account: Entry) -> str:
        # The owner of a directory that stays: a new account could get its id, and so the files.
        for directory in self.ledgers.of("directory"):
            # A server's package takes its account along, whatever stays in its usual directories.
            is_usual = Path(directory["name"]).name in layout.SERVERS
            if is_usual and not self.verdict.keeps("package", directory.get("by", "")):
                continue
            is_kept = self.verdict.keeps("directory", directory["name"])
            if (path := Path(directory["name"])) in self.gate.staying and (mounted := trees.mounts(path)):
                is_kept = accounts.uid(directory.get("user", "")) in {one.stat().st_uid for one in mounted}
            if is_kept and directory.get(account["kind"]) == account["name"]:
                return f"`{directory['name']}` belongs to it"
        removed = {entry["name"] for entry in self.verdict.removed if entry["kind"] == "user"}
        members = accounts.members(account["name"]) if account["kind"] == "group" else ()
        return next((f"the user `{name}` is in it" for name in members if name not in removed), "")

    def traces(self) -> None:
        """Remove the ledgers and Rabbitry's other records, and the directories that were created for them."""
        root = self.ledgers.root
        records = (seal.name_file(root), seal.roster_file(root), root.parent / out_of_service.FILE)
        self.gate.whole |= {*records, *self.ledgers.bookkeeping, root}
        for path in self.gate.delete_all(records):
            self.verdict.remove({"kind": "file", "name": str(path)})
        for path in self.gate.delete_all(self.ledgers.bookkeeping):
            self.verdict.remove({"kind": "directory", "name": str(path)})
        # The oldest ledger goes last: it says which directories were created for the ledgers.
        newer = [root / f"{owner}.json" for owner in self.ledgers.by_owner][1:]
        self.gate.single.update(newer)
        self.gate.delete_all(newer)
        for path in (root, *root.parents):
            if path.is_dir() and (path == root or self.ledgers.created("directory", str(path))):
                self._directory({"kind": "directory", "name": str(path)})


def depart(retirement: Retirement) -> None:
    """Uninstall a part of the stack from a host: remove the services, files, programs and empty directories
    in the ledgers of `retirement`, but no packages, users or groups.

    Raises HintedError and OSError.
    """
    retirement.services(retirement.ledgers.of("service"))
    retirement.files("file", "history", "link")
    retirement.releases()
    retirement.directories()


def told(retirement: Retirement) -> list[str]:
    """The lines that name, owner by owner, what `depart` has removed and what it had to leave."""
    verdict, lines = retirement.verdict, []
    removed = [entry["name"] for entry in verdict.removed]
    # A directory stands for its content.
    outermost = [name for name in removed if not any(name.startswith(f"{other}/") for other in removed)]
    for owner, entries in retirement.ledgers.by_owner.items():
        own = {entry["name"] for entry in entries}
        lines += removal(owner, [name for name in outermost if name in own], retirement.check)
    return lines + [f"{path} stays: {why}" for path, why in retirement.gate.staying.items()]


def forget_removed(owners: Sequence[str], report: UninstallReport, root: Path = ROOT) -> None:
    """Delete the ledger entries of everything that was removed or restored, or does not exist any more."""
    for owner in owners:
        ledger = Ledger(owner, root)
        for removed in (*report.removed, *report.restored):
            ledger.forget(removed["kind"], removed["name"])
            ledger.forget(f"undone {removed['kind']}", removed["name"])
        for entry in ledger.entries:
            if entry["kind"] in ("file", "history", "link", "tree") and not os.path.lexists(entry["name"]):
                ledger.forget(entry["kind"], entry["name"])
        ledger.save()
