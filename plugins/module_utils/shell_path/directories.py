"""Adds directories to PATH, in a file for all users and in the shell startup files of certain users."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ..host import files
from ..host.files import Refused
from ..placement.place import Placement
from ..records.ledger import Entry, Ledger, restore
from . import managed_block, startup_files
from .user_files import User

HEAD = "# Puts the tools of the stack on PATH. Rabbitry writes these lines anew.\n"
APPEND = """\
for rabbitry_directory in {words}; do
  case ":${{PATH-}}:" in
    *":$rabbitry_directory:"*) ;;
    *) [ ! -d "$rabbitry_directory" ] || PATH="${{PATH:+$PATH:}}$rabbitry_directory" ;;
  esac
done
export PATH
unset rabbitry_directory
"""
PREPEND = APPEND.replace("${{PATH:+$PATH:}}$rabbitry_directory", "$rabbitry_directory${{PATH:+:$PATH}}")
# On macOS, path_helper puts the system's directories before those that a login shell has inherited.
MOVE = """\
rabbitry_path=${{PATH:+:$PATH}}:
for rabbitry_directory in {words}; do
  [ -d "$rabbitry_directory" ] || continue
  while :; do
    case "$rabbitry_path" in
      *":$rabbitry_directory:"*) ;;
      *) break ;;
    esac
    rabbitry_path=${{rabbitry_path%%:"$rabbitry_directory":*}}:${{rabbitry_path#*:"$rabbitry_directory":}}
  done
  rabbitry_path=:$rabbitry_directory$rabbitry_path
done
rabbitry_path=${{rabbitry_path#:}}
PATH=${{rabbitry_path%:}}
export PATH
unset rabbitry_directory rabbitry_path
"""
FISH = """\
for rabbitry_directory in {words}
  if test -d $rabbitry_directory; and not contains -- $rabbitry_directory $PATH
    set -gx PATH {order}
  end
end
set -e rabbitry_directory
"""


def fish_script(directories: Sequence[str], front: bool) -> str:
    """The same as `script` for a shell that is no login shell, in the language of fish."""
    quoted = ["'" + re.sub(r"['\\]", r"\\\g<0>", directory) + "'" for directory in directories]
    words = " ".join(reversed(quoted) if front else quoted)
    return HEAD + FISH.format(
        words=words, order="$rabbitry_directory $PATH" if front else "$PATH $rabbitry_directory"
    )


def script(directories: Sequence[str], front: bool, login: bool) -> str:
    """Shell commands that add the existing `directories` to PATH, each only once: at its end, or with `front`
    at its beginning. `login` says that they are for a login shell.

    They are added at the end, or with `front` at the beginning. With `front`, a login shell also moves
    directories that PATH already has; other shells do not, so that a virtual environment stays first.
    """
    if not directories:
        return HEAD
    template = (MOVE if login else PREPEND) if front else APPEND
    ordered = reversed(directories) if front else directories
    return HEAD + template.format(words=" ".join(map(shlex.quote, ordered)))


# Programs in these directories run as the caller; their wrappers in /usr/sbin switch to RabbitMQ's user.
UNWRAPPED = re.compile(r"/rabbitmq/bin$|/rabbitmq_server-[^/]+/sbin$")


def check_directories(directories: Sequence[str], front: bool) -> None:
    """Raise Refused for a directory that cannot be on PATH, and when RabbitMQ's own programs would hide their
    wrappers in /usr/sbin: by the order of `directories`, or because they go to the `front` of PATH.
    """
    for directory in directories:
        if not re.fullmatch(r"/[^:\n\0]*", directory):
            raise Refused(f"`{directory}` cannot be on PATH: an absolute path without `:` is needed")
    unwrapped = [index for index, directory in enumerate(directories) if UNWRAPPED.search(directory)]
    if unwrapped and (front or "/usr/sbin" not in directories[: unwrapped[0]]):
        raise Refused(
            f"`{directories[unwrapped[0]]}` must come after `/usr/sbin` and at the end of PATH: its programs "
            "do not switch to RabbitMQ's user, and files that they write as another user can stop RabbitMQ",
            "ls -l /usr/sbin/rabbitmqctl",
        )


class ShellPath:
    """Writes and removes the files that set PATH; with check=True it only lists the changes.

    The caller has to save the ledger. `notes` name users that were skipped, and `refusals` are the files that
    could not be changed; the other files are changed nevertheless.
    """

    def __init__(self, ledger: Ledger, check: bool = False) -> None:
        self.ledger = ledger
        self.placement = Placement(ledger, check)
        self.changes = self.placement.changes
        self.notes: list[str] = []
        self.refusals: list[Refused] = []
        self._wanted: set[tuple[str, str]] = set()
        self._untouched: set[str] = set()

    def all(self, options: Mapping[str, Any]) -> None:
        """Apply the options of the module `shell_path`; raises Refused for invalid directories, OSError."""
        if options["state"] == "present":
            check_directories(options["directories"], options["front"])
            if options["file"]:
                self.file(options)
            asking = options.get("asking") or []
            named = [*options["users"], *asking]
            asked = [entry["user"] for entry in self.ledger.entries if entry.get("asked")]
            for name in dict.fromkeys([*named, *filter(User.of, asked)]):
                try:
                    self.user(name, options, asked=name in (*asking, *asked), last=name in asking)
                except Refused as refused:
                    # What a user has once asked for must not stop the runs of others.
                    if name in named:
                        self.refusals.append(refused)
                    else:
                        self.notes.append(f"`{name}` was skipped: {refused.message}")
                    self._untouched.add(name)
        for entry in reversed(self.ledger.entries):
            if (entry["kind"], entry["name"]) not in self._wanted:
                self.undo(entry)

    def file(self, options: Mapping[str, Any]) -> None:
        """Write the file for all users: a script, or lines for macOS' path_helper."""
        lines = "".join(f"{directory}\n" for directory in options["directories"])
        text = f"# Written by Rabbitry.\n{script(options['directories'], options['front'], True)}"
        content = text if options["file_format"] == "script" else lines
        user, group = options["file_user"], options["file_group"]
        self.placement.file(
            {"path": options["file"], "content": content, "mode": "0644", "user": user, "group": group}
        )
        self._wanted.add(("file", options["file"]))

    def user(self, name: str, options: Mapping[str, Any], *, asked: bool, last: bool) -> None:
        """Write the block that the module's `options` describe into the startup files of the user `name`.

        `asked` records that the user has asked for it, and `last` moves it to the end. Raises Refused.
        """
        directories, front = options["directories"], options["front"]
        user = User.of(name)
        if user is None:
            raise Refused(
                f"there is no user `{name}` whose PATH could be set", f"getent passwd {shlex.quote(name)}"
            )
        if startup_files.shell_name(user) not in startup_files.KNOWN:
            self.notes.append(
                f"`{name}` was skipped: the startup files of its shell `{user.shell}` are not known"
            )
            return
        for startup in startup_files.startup_files(user, options["bash_login"]):
            is_fish, key = startup.path.suffix == ".fish", str(startup.path)
            body = fish_script(directories, front) if is_fish else script(directories, front, startup.login)
            entry = self.ledger.find("block", key)
            facts = managed_block.put(
                startup.path, user, managed_block.block(body), entry, self.changes, last
            )
            if asked:
                facts["asked"] = True
            self.ledger.record("block", key, **facts)
            self._wanted.add(("block", key))

    def undo(self, entry: Entry) -> None:
        """Undo the change that a ledger entry records."""
        if entry["kind"] == "block" and entry.get("user") not in self._untouched:
            try:
                managed_block.take(entry, self.changes)
            except Refused as refused:
                self.refusals.append(refused)
            else:
                self.ledger.forget("block", entry["name"])
        elif entry["kind"] == "file":
            self._undo_file(entry)
        elif entry["kind"] == "directory" and entry["created"]:
            path = Path(entry["name"])
            if path.is_dir() and not any(path.iterdir()):
                self.changes.make(entry["name"], "a directory\n", "absent\n", path.rmdir)
                self.ledger.forget("directory", entry["name"])

    def _undo_file(self, entry: Entry) -> None:
        path, original = Path(entry["name"]), entry.get("original")
        if original:
            self.changes.make(
                entry["name"],
                "Rabbitry's\n",
                "as before\n",
                lambda: restore(path, original, self.ledger.root),
            )
        elif entry["created"] and files.status(path) is not None:
            self.changes.make(entry["name"], "a file\n", "absent\n", path.unlink)
        self.ledger.forget("file", entry["name"])
