"""Puts a fresh clone of the repository into a test host and runs its commands there, as a user would."""

from __future__ import annotations

import copy
import functools
import hashlib
import re
import tarfile
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml

from rabbitry.contributing.repository import entries
from tests.support import images
from tests.support.docker import Result, docker
from tests.support.hosts import CACHE_VOLUME, Boot, Host
from tests.support.lived_in.watch import WATCH
from tests.support.systems import Suite

REPOSITORY = Path(__file__).resolve().parents[2]
ORIGIN, CLONE = "/srv/rabbitry", "/root/rabbitry"
# What a terminal's user has and `docker exec` lacks; without a terminal the commands print plain lines.
ENVIRONMENT = {"LANG": "C.UTF-8"}
# The label of the images that have a clone.
CLONED = "rabbitry.clone"
# For another account than ORIGIN's owner. Git goes on refusing all other repositories, as on any machine.
TRUST_ORIGIN = (
    f"git config --global --replace-all safe.directory {ORIGIN}"
    f" && git config --global --add safe.directory {ORIGIN}/.git"
)
COMMIT = (
    "git init -q . && git add -A && git -c user.name=test -c user.email=test@localhost commit -q -m Snapshot"
)


@dataclass(frozen=True)
class Checkout:
    """A clone at `CLONE` in `host`, made from the files that git would commit here now."""

    host: Host

    @classmethod
    @contextmanager
    def fresh(
        cls, label: str, suite: Suite = "trixie", boot: Boot = "systemd", **options: Any
    ) -> Iterator[Checkout]:
        """A clone on a fresh host, which goes when the block ends; `options` are those of Host.start."""
        checkout = cls.start(label, suite, boot, **options)
        try:
            yield checkout
        finally:
            checkout.host.remove()

    @classmethod
    def start(cls, label: str, suite: Suite = "trixie", boot: Boot = "systemd", **options: Any) -> Checkout:
        """A clone on a fresh host, which the caller removes. Under pytest its `.venv` is ready."""
        if WATCH.on:
            return cls(Host.start(suite, boot, label=label, on_top=with_clone, **options))
        host = Host.start(suite, boot, label=label, **options)
        try:
            return cls.clone_into(host)
        except BaseException:
            host.remove()
            raise

    @classmethod
    def clone_into(cls, host: Host) -> Checkout:
        """Commit the working tree's files (ignored ones left out) in the host and clone that."""
        with tempfile.TemporaryFile() as archive:
            with tarfile.open(fileobj=archive, mode="w") as tar:
                for name in entries(REPOSITORY):
                    tar.add(REPOSITORY / name, arcname=name, filter=_owned_by_root)
            archive.seek(0)
            host.run(["mkdir", "-p", ORIGIN])
            host.run(["tar", "-x", "-C", ORIGIN], stdin=archive)
        host.run(COMMIT, cwd=ORIGIN)
        host.run(["git", "clone", "-q", f"file://{ORIGIN}", CLONE])
        return cls(host)

    def inv(
        self,
        *arguments: str,
        seconds: float = 120,
        check: bool = True,
        env: Mapping[str, str] | None = None,
        stdin: str | None = None,
    ) -> Result:
        """Run `./inv ARGUMENTS` in the clone."""
        environment = {**ENVIRONMENT, **(env or {})}
        return self.host.run(
            ["./inv", *arguments], seconds=seconds, check=check, env=environment, cwd=CLONE, stdin=stdin
        )

    def changed(self, env: str = "local", playbook: str = "site", clone: str = CLONE) -> int:
        """Return how many tasks of the newest run of `playbook` changed something, on all hosts together.

        When `up` found nothing to do, it has a log of its own.
        """
        # By time and not by name: both logs of one `up` may begin in the same second.
        logs = self.host.run(["ls", "-t", f".state/{env}/log"], cwd=clone).out.split()
        newest = next(name for name in logs if name.endswith((f"-{playbook}.log", "-unchanged.log")))
        if newest.endswith("-unchanged.log"):
            return 0
        log = self.host.read(f"{clone}/.state/{env}/log/{newest}")
        counts = re.findall(r"^\S+ +: ok=\d+ +changed=(\d+)", log.partition("PLAY RECAP")[2], re.M)
        assert counts, f"the newest log of {playbook} has no recap:\n{log[-2000:]}"
        return sum(map(int, counts))

    def write_inventory(
        self, name: str, variables: Mapping[str, object], drop: Mapping[str, str] | None = None
    ) -> str:
        """Write inventory/NAME.yml, the local one with `variables` in group_vars; return its path there.

        `drop` maps a group to a host that is taken out of it.
        """
        inventory: dict[str, Any] = yaml.safe_load(self.host.read(f"{CLONE}/inventory/local.yml"))
        # Its groups share one mapping of hosts; here each gets its own.
        groups = {
            name: copy.deepcopy(group)
            for name, group in inventory["all"]["children"]["local"]["children"].items()
        }
        for group, host in (drop or {}).items():
            del groups[group]["hosts"][host]
        inventory = {"all": {"children": {name: {"children": groups}}}}
        path = f"inventory/{name}.yml"
        self.host.write(f"{CLONE}/inventory/group_vars/{name}.yml", yaml.safe_dump(dict(variables)))
        self.host.write(f"{CLONE}/{path}", yaml.safe_dump(inventory))
        return path


def with_clone(image: str, prepare: str = f"cd {CLONE} && ./inv version") -> str:
    """Return an image that adds to `image` a clone, and what the shell line `prepare` makes of it.

    That takes a host 15 seconds of processor time, so it is done once for each state of the working tree.
    """
    base = docker("image", "inspect", "--format", "{{.Id}}", image).out
    key = hashlib.sha256(f"{base}{prepare}{_tree_digest()}".encode()).hexdigest()[:12]
    name = f"rabbitry-test-clone:{key}"
    with images.locked(f"clone-{hashlib.sha256(image.encode()).hexdigest()[:12]}"):
        if docker("image", "inspect", name, check=False).rc:
            docker(
                "image",
                "prune",
                "--all",
                "--force",
                f"--filter=label={CLONED}",
                "--filter=until=3h",
                check=False,
            )
            host = Host(f"rabbitry-clone-{key}", "trixie", "noinit")
            docker("rm", "-f", host.name, check=False)
            options = ("--name", host.name, "-v", f"{CACHE_VOLUME}:/root/.cache", "-e", "UV_LINK_MODE=copy")
            try:
                docker("run", "-d", *options, image, "sleep", "infinity")
                Checkout.clone_into(host)
                host.run(prepare, seconds=600, env=ENVIRONMENT)
                docker("commit", *images.BOOT, "-c", f"LABEL {CLONED}=yes", host.name, name, seconds=300)
            finally:
                docker("rm", "-f", host.name, check=False)
    return name


@functools.cache
def _tree_digest() -> str:
    digest = hashlib.sha256()
    for name in entries(REPOSITORY):
        path = REPOSITORY / name
        content = str(path.readlink()).encode() if path.is_symlink() else path.read_bytes()
        digest.update(f"{name} {path.lstat().st_mode} {len(content)}".encode() + content)
    return digest.hexdigest()


def _owned_by_root(info: tarfile.TarInfo) -> tarfile.TarInfo:
    info.uid = info.gid = 0
    info.uname = info.gname = "root"
    return info
