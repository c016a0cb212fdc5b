"""The copy of the collection's modules that a remote host keeps in memory, so that their code travels once.

Only root can read it. It goes with the host's stack, and at a reboot.
"""

from __future__ import annotations

import hashlib
import io
import shlex
import zipfile
from dataclasses import dataclass
from pathlib import Path

from ..module_utils.host.layout import LINUX

FOLDER = "/run/rabbitry-code"
LEDGER = f"{LINUX.state}/ledger"
PLUGINS = Path(__file__).parents[1]
PACKAGE = "ansible_collections/rabbitry/stack/plugins"
# The last line that a host prints instead of a module's result.
LACKS_CODE, LACKS_STACK = "rabbitry: no code", "rabbitry: no stack"
# Unpacks standard input as a new copy, and deletes those that no run has used for a day.
UNPACK = """
import io, os, shutil, sys, tempfile, time, zipfile
archive, copy = zipfile.ZipFile(io.BytesIO(sys.stdin.buffer.read())), sys.argv[1]
os.makedirs(os.path.dirname(copy), 0o700, exist_ok=True)
for old in os.scandir(os.path.dirname(copy)):
    if old.stat().st_mtime < time.time() - 86400:
        shutil.rmtree(old.path)
new = tempfile.mkdtemp(dir=os.path.dirname(copy))
try:
    archive.extractall(new)
    os.rename(new, copy)
finally:
    shutil.rmtree(new, ignore_errors=True)
"""


@dataclass(frozen=True)
class HostCode:
    """The files of a copy: the collection's own by their names there, and those of the Ansible in the folder
    `ansible`, which has this `version`.
    """

    own: dict[str, bytes]
    ansible: Path
    version: str

    @classmethod
    def read(cls, ansible: Path, version: str) -> HostCode:
        paths = sorted(
            path for part in ("modules", "module_utils") for path in (PLUGINS / part).rglob("*.py")
        )
        own = {f"{PACKAGE}/{path.relative_to(PLUGINS)}": path.read_bytes() for path in paths}
        return cls(own, ansible, version)

    def path(self) -> str:
        """The copy's folder on a host, which is called by its content."""
        total = hashlib.sha256(self.version.encode())
        for name, content in self.own.items():
            total.update(f"\0{name}\0".encode() + content)
        return f"{FOLDER}/{total.hexdigest()[:16]}"

    def archive(self) -> bytes:
        """The copy as a zip file."""
        # Of Ansible's modules, an action runs only this one.
        paths = [*(self.ansible / "module_utils").rglob("*.py"), self.ansible / "modules/slurp.py"]
        contents = {
            f"ansible/{path.relative_to(self.ansible)}": path.read_bytes() for path in paths
        } | self.own
        # Each folder is a package of its own, so that none that the host has installed takes its place.
        folders = {folder for name in contents for folder in Path(name).parents[:-1]}
        contents = {f"{folder}/__init__.py": b"" for folder in folders} | contents
        contents["ansible/__init__.py"] = f"__version__ = {self.version!r}\n".encode()
        buffer = io.BytesIO()
        with zipfile.ZipFile(buffer, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
            for name, content in contents.items():
                archive.writestr(name, content)
        return buffer.getvalue()


def with_copy(path: str, command: str) -> str:
    """Return a shell line that runs `command` if the host has the copy `path`, or says what it lacks."""
    return (
        f"if touch -c {path} && [ -d {path} ]; then {command}; status=$?; "
        f"[ -d {LEDGER} ] || rm -rf {FOLDER}; exit $status; fi; cat >/dev/null; "
        f"if [ -d {LEDGER} ]; then echo {LACKS_CODE}; else echo {LACKS_STACK}; fi"
    )


def unpacking(python: str, path: str) -> str:
    """Return the shell line that unpacks standard input as the copy `path`. It fails with a Python before
    3.11, which lacks the option `-P`.
    """
    return shlex.join([*shlex.split(python), "-P", "-c", UNPACK, path])
