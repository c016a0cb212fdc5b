"""Creates accounts, directories, files and links on a host, and records them in a ledger."""

from __future__ import annotations

import os
import re
import stat
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from pathlib import Path

from ..host import accounts, files, layout
from ..records.changes import Changes
from ..records.ledger import Ledger
from ..records.ledger_entry import Facts, Original
from . import erlang_list, selinux
from .arguments import Arguments, Directory, File, Group, Link, OwnedPath, User, absolute_path, mode_of
from .permission_walk import describe
from .permissions import Trees, TreesOf, as_given

SECRET = "(secret content, not shown)\n"
PYTHON_PROGRAM = re.compile(r"#!.*python")


class Placement:
    """Creates and changes files and accounts; check=True only predicts. The caller saves the ledger.

    In `changes` an account is `user NAME` or `group NAME`, and anything else a path. `before_change` is
    called with each file that is about to be written or deleted.
    """

    def __init__(self, ledger: Ledger, check: bool = False, trees_of: TreesOf = as_given) -> None:
        self.ledger, self.trees_of = ledger, trees_of
        self.changes = Changes(check=check)
        self.notes: list[dict[str, str]] = []
        self.before_change: Callable[[Path], None] = lambda _: None

    def all(self, arguments: Arguments) -> None:
        """Carry out all arguments of the module `place`. Raises Refused, AccountError, OSError.

        Nothing is changed when something in one of the trees looks like an intrusion.
        """
        trees = Trees(self.ledger, self.changes, self.trees_of)
        trees.refuse(arguments.get("trees") or ())
        for group in arguments["groups"]:
            self.group(group)
        for user in arguments["users"]:
            self.user(user)
        for directory in arguments["directories"]:
            self.directory(directory)
        for file in arguments["files"]:
            self.file(file)
        for file in arguments["secret_files"]:
            self.file(file, secret=True)
        for link in arguments["links"]:
            self.link(link)
        for name in arguments["absent"]:
            self.absent(name)
        if not self.changes.check:
            # Some file systems have no SELinux labels; they refuse them and need none.
            with suppress(selinux.SelinuxError):
                selinux.restore(name for name in self.changes.names if name.startswith("/"))
        if arguments.get("trees"):
            trees.forget_others(arguments["trees"])
            trees.place(arguments["trees"])
            self.notes += trees.notes()

    def group(self, item: Group) -> None:
        """Create the system group if it does not exist. Raises AccountError."""
        name = str(item["name"])
        missing = accounts.gid(name) is None
        if missing:
            add = partial(accounts.add_group, name)
            self.changes.make(f"group {name}", "absent\n", "present\n", add)
        self.ledger.record("group", name, created=missing)

    def user(self, item: User) -> None:
        """Create the system user, or correct one that Rabbitry created; any other is only added to groups.

        It leaves a group that is no longer listed only if Rabbitry has added it there. Raises AccountError.
        """
        name = str(item["name"])
        label, change = f"user {name}", partial(accounts.change_user, name)
        missing = accounts.uid(name) is None
        entry = self.ledger.find("user", name)
        if missing:
            self.changes.make(label, "absent\n", "present\n", partial(accounts.add_user, item))
        elif entry and entry["created"] and (options := accounts.usermod_options(item)):
            self.changes.make(label, "other\n", " ".join(options) + "\n", partial(change, options))
        joined = [
            group for group in (entry.get("joined", []) if entry else []) if accounts.is_member(name, group)
        ]
        if missing:
            # Joining may fail.
            self.ledger.record("user", name, created=True)
        if joins := [group for group in item["groups"] if not accounts.is_member(name, group)]:
            after = f"in {', '.join(joins)}\n"
            self.changes.make(label, "not in these groups\n", after, partial(accounts.join, name, joins))
        for group in (group for group in joined if group not in item["groups"]):
            leave = partial(accounts.run, ["gpasswd", "--delete", name, group])
            self.changes.make(label, f"in {group}\n", "not in that group\n", leave)
        joined = sorted({*joined, *joins}.intersection(item["groups"]))
        self.ledger.record(
            "user", name, **Facts(created=missing, joined=joined) if joined else Facts(created=missing)
        )

    def directory(self, item: Directory) -> None:
        """Create the directory and set its mode and owner; missing parents belong to root, with mode 0755."""
        item = {**item, "user": layout.user_here(item["user"]), "group": layout.group_here(item["group"])}
        path, mode = absolute_path(item["path"]), mode_of(item["mode"], item["path"])
        status = files.status(files.behind_link(path))
        if status is not None and not stat.S_ISDIR(status.st_mode):
            raise files.Refused(
                f"`{path}` is {files.type_in_words(status)} and not a directory", f"ls -ld {path}"
            )
        uid, gid = self._ids(item)
        entry = self.ledger.find("directory", str(path))
        if status is not None and not item.get("take_over", True) and not (entry and entry["created"]):
            _refuse_other_owner(item, status, uid)
            self.ledger.record("directory", str(path), created=False, user=item["user"])
            return
        facts: Facts = {"mode": item["mode"], "user": item["user"], "group": item["group"]}
        if item.get("data"):
            facts["data"] = True
        if not _is_as_wanted(status, mode, uid, gid):
            if status is not None and entry is None:
                facts["original"] = _original(status)
            after = f"{item['user']}:{item['group']} {item['mode']}\n"
            self.changes.make(
                str(path), _attributes(status), after, lambda: self._make_directory(path, mode, uid, gid)
            )
        self.ledger.record("directory", str(path), **(facts | {"created": status is None}))

    def _make_directory(self, path: Path, mode: int, uid: int, gid: int) -> None:
        self._make_parents(path)
        files.own_directory(files.behind_link(path), mode, uid, gid)

    def file(self, item: File, secret: bool = False) -> None:
        """Write the file that `item` describes, with its content, mode and owner. The content of an earlier
        file is kept, to be restored at uninstallation; with `secret` the diff shows no content.
        """
        item = {**item, "user": layout.user_here(item["user"]), "group": layout.group_here(item["group"])}
        path, mode = absolute_path(item["path"]), mode_of(item["mode"], item["path"])
        if not isinstance(item["content"], str):
            kind = type(item["content"]).__name__
            raise files.Refused(
                f"the content for `{path}` must be text and is {kind}", "quote it, or use to_json"
            )
        status, before = files.status(path), files.read(path)
        uid, gid = self._ids(item)
        entry = self.ledger.find("file", str(path))
        facts: Facts = self._inherit("absent", path)
        if item.get("keeps_added"):
            facts["listed"] = sorted(erlang_list.names(item["content"]))
            if entry and before:
                item["content"] = erlang_list.with_added(item["content"], before, entry)
        content = item["content"].encode()
        facts |= {"sha256": files.digest(content), "mode": item["mode"]}
        facts |= {"user": item["user"], "group": item["group"]}
        if secret:
            facts["secret"] = True
        if before != content or not _is_as_wanted(status, mode, uid, gid):
            if before is not None and entry is None and not self.changes.check:
                facts |= self._keep(path, before)
            old, new = (before or b"").decode(errors="replace"), item["content"]
            if secret:
                old, new = ("" if before is None else SECRET), SECRET
            elif path.suffix == ".py" or PYTHON_PROGRAM.match(new):
                old, new = _program(before), _program(content)
            if before == content:
                old, new = _attributes(status), f"{item['user']}:{item['group']} {item['mode']}\n"
            self.changes.make(str(path), old, new, lambda: self._write(path, content, mode, uid, gid))
        self.ledger.record("file", str(path), **(facts | {"created": status is None}))

    def _write(self, path: Path, content: bytes, mode: int, uid: int, gid: int) -> None:
        self.before_change(path)
        self._make_parents(path.parent)
        files.write(path, content, mode, uid, gid)

    def link(self, item: Link) -> None:
        """Make the link point to its target."""
        path, target = absolute_path(item["path"]), str(item["target"])
        status = files.status(path)
        before = str(path.readlink()) if status is not None and stat.S_ISLNK(status.st_mode) else None
        if status is not None and before is None:
            raise files.Refused(f"`{path}` is {files.type_in_words(status)} and not a link", f"ls -ld {path}")
        facts: Facts = {"target": target}
        if before not in (None, target) and self.ledger.find("link", str(path)) is None:
            facts["original"] = str(before)
        if before != target:
            self.changes.make(
                str(path), f"{before}\n" if before else "", f"{target}\n", lambda: self._link(path, target)
            )
        self.ledger.record("link", str(path), **(facts | {"created": status is None}))

    def _link(self, path: Path, target: str) -> None:
        self._make_parents(path.parent)
        files.link(path, target)

    def _make_parents(self, path: Path) -> None:
        for made in files.make_directories(path):
            self.ledger.record("directory", str(made), created=True)

    def absent(self, name: str) -> None:
        """Remove the file, link or empty directory at the path `name`. The content of a file from before
        Rabbitry is kept, to be restored at uninstallation.
        """
        path = absolute_path(name)
        status = files.status(path)
        entry = self.ledger.find("file", name)
        facts = self._inherit("file", path)
        if status is not None:
            if stat.S_ISREG(status.st_mode) and entry is None and not facts and not self.changes.check:
                facts = self._keep(path, files.read(path) or b"")
            elif stat.S_ISLNK(status.st_mode) and not (entry or facts or self.ledger.find("link", name)):
                facts = {"original": str(path.readlink())}
            if stat.S_ISREG(status.st_mode) and not self.changes.check:
                self.before_change(path)
            directory = stat.S_ISDIR(status.st_mode)
            self.changes.make(
                name, f"{files.type_in_words(status)}\n", "absent\n", path.rmdir if directory else path.unlink
            )
        for kind in ("link", "directory"):
            self.ledger.forget(kind, name)
        self.ledger.record("absent", name, **facts)

    def _inherit(self, kind: str, path: Path) -> Facts:
        """Remove a path's ledger entry of this `kind`, and return what a new entry must take over from it:
        {"original": the record of the file that was there before Rabbitry}, or {} without such a record.
        """
        entry = self.ledger.find(kind, str(path))
        self.ledger.forget(kind, str(path))
        return {"original": entry["original"]} if entry and entry.get("original") else {}

    def _keep(self, path: Path, content: bytes) -> Facts:
        return {"original": {"sha256": self.ledger.keep(content), **_original(path.lstat())}}

    def _ids(self, item: OwnedPath) -> tuple[int, int]:
        """The ids of a path's user and group. Only check mode accepts a missing account, as -1."""
        uid, gid = accounts.uid(item["user"]), accounts.gid(item["group"])
        for kind, name, number in (("user", item["user"], uid), ("group", item["group"], gid)):
            if number is None and not self.changes.check:
                raise files.Refused(
                    f"`{item['path']}` must belong to the {kind} `{name}`, which does not exist"
                )
        return -1 if uid is None else uid, -1 if gid is None else gid


def _program(content: bytes | None) -> str:
    """What a diff shows of one of Rabbitry's programs, whose text would bury the configuration."""
    if content is None:
        return ""
    return f"(program {files.digest(content)[:6]}, {len(content.splitlines())} lines, not shown)\n"


def _refuse_other_owner(item: OwnedPath, status: os.stat_result, uid: int) -> None:
    """Raise Refused when an existing directory belongs to another user."""
    if status.st_uid != uid:
        owner = describe(status.st_uid, status.st_gid, stat.S_IMODE(status.st_mode))
        raise files.Refused(
            f"`{item['path']}` exists and belongs to others ({owner}): `{item['user']}` must own it",
            accounts.ownership_hint(
                str(item["path"]), owner.partition(":")[0], item["user"], "celery_app_user"
            ),
        )


def _is_as_wanted(status: os.stat_result | None, mode: int, uid: int, gid: int) -> bool:
    return status is not None and (stat.S_IMODE(status.st_mode), status.st_uid, status.st_gid) == (
        mode,
        uid,
        gid,
    )


def _attributes(status: os.stat_result | None) -> str:
    if status is None:
        return ""
    return f"{describe(status.st_uid, status.st_gid, stat.S_IMODE(status.st_mode))}\n"


def _original(status: os.stat_result) -> Original:
    return {"mode": files.mode_of(status), "uid": status.st_uid, "gid": status.st_gid}
