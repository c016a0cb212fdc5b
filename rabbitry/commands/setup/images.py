"""The command `images`: builds the images of compose.yaml from Debian packages, without a registry."""

from __future__ import annotations

import hashlib
import shutil
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ansible_collections.rabbitry.stack.plugins.module_utils.containers.substitutes import (
    BASE,
    PREFIX,
    RECIPE,
)
from ansible_collections.rabbitry.stack.plugins.plugin_utils.stack.broker_image import NEWEST, REDIS

from rabbitry import report
from rabbitry.containers import docker
from rabbitry.controller import programs
from rabbitry.doctor.pins import broker_of
from rabbitry.errors import StackError
from rabbitry.installation import PRODUCT
from rabbitry.report import Progress
from rabbitry.stack.environment import Environment

if TYPE_CHECKING:
    from docker import DockerClient

COMPOSE = PRODUCT / "compose"
KEY = "rabbitry.key"
TIMEOUT = 900
# Certificates of this machine's own authorities, which the images must trust too.
CERTIFICATES = Path("/usr/local/share/ca-certificates")
# As in Debian's official image: little documentation, and no service starts during its installation.
OPTIONS = (
    "--variant=minbase",
    "--include=ca-certificates",
    "--dpkgopt=path-exclude=/usr/share/doc/*",
    "--dpkgopt=path-include=/usr/share/doc/*/copyright",
    "--dpkgopt=path-exclude=/usr/share/man/*",
    "--dpkgopt=path-exclude=/usr/share/locale/*",
    '--customize-hook=rm -f "$1/etc/hostname" "$1/etc/resolv.conf"; : > "$1/etc/machine-id"',
    "--customize-hook=printf '#!/bin/sh\\nexit 101\\n' > \"$1/usr/sbin/policy-rc.d\""
    ' && chmod 0755 "$1/usr/sbin/policy-rc.d"',
)
TRUST = (
    f'--customize-hook=mkdir -p "$1{CERTIFICATES}" && cp {CERTIFICATES}/*.crt "$1{CERTIFICATES}/"'
    ' && chroot "$1" update-ca-certificates >/dev/null 2>&1'
)


def images(environment: Environment, *, force: bool = False) -> None:
    """Build images that are missing or whose recipe has changed.

    They get names of their own, and a stack uses one where this machine lacks the official image.

    --force, -f: rebuild images that already exist
    """
    engine = docker.client(TIMEOUT)
    with report.progress() as progress:
        base = _build_if_needed(engine, BASE, "", force, progress)
        servers = (broker_of(environment) or NEWEST, REDIS)
        rows = [base, *(_build_if_needed(engine, name, base[0], force, progress) for name in servers)]
    report.table(rows, ("image", "made from"))


def _build_if_needed(
    engine: DockerClient, official: str, base: str, force: bool, progress: Progress
) -> tuple[str, str]:
    """Build the substitute of an image if needed, on the image `base` or else from nothing. Returns the image
    that a stack gets, and what that is made from.
    """
    labels = _labels(engine, official)
    if labels is not None and RECIPE not in labels:
        return official, "unchanged: it was not built here"
    official = official.removeprefix(PREFIX)
    name, recipe = PREFIX + official, COMPOSE / "images" / official.partition(":")[0]
    text = (recipe / "Dockerfile").read_text(encoding="utf-8") if base else "\0".join((*OPTIONS, TRUST))
    key = hashlib.sha256(text.encode()).hexdigest()[:12]
    if force or (_labels(engine, name) or {}).get(KEY) != key:
        with progress.step(f"Image in place of {official}") as phase:
            phase.changed = 1
            if base:
                _build(engine, recipe, name, key, base)
            else:
                _bootstrap(engine, name, key)
    return name, str((_labels(engine, name) or {}).get(RECIPE, ""))


def _bootstrap(engine: DockerClient, name: str, key: str) -> None:
    """Build a minimal Debian image with mmdebstrap, from the machine's own package sources."""
    if shutil.which("mmdebstrap") is None:
        raise StackError(
            f"the image {name} is missing, and `mmdebstrap`, which builds it, is not installed",
            "sudo apt-get install mmdebstrap",
        )
    repository, _, tag = name.partition(":")
    with tempfile.TemporaryDirectory(prefix="rabbitry-image-") as folder:
        archive = f"{folder}/debian.tar"
        trust = [TRUST] if any(CERTIFICATES.glob("*.crt")) else []
        answer = programs.run(
            ["mmdebstrap", *OPTIONS, *trust, tag.partition("-")[0], archive], timeout=TIMEOUT
        )
        if answer.code:
            # Without root, mmdebstrap works in a user namespace.
            lacks_uidmap = not programs.is_root() and not shutil.which("newuidmap")
            hint = "sudo apt-get install uidmap" if lacks_uidmap else "mmdebstrap --version"
            raise StackError(f"`mmdebstrap` made no image {name}", hint, answer.lines[-15:])
        changes = ['CMD ["bash"]', f"LABEL {RECIPE}=mmdebstrap", f"LABEL {KEY}={key}"]
        engine.api.import_image_from_file(archive, repository=repository, tag=tag, changes=changes)


def _build(engine: DockerClient, folder: Path, name: str, key: str, base: str) -> None:
    from docker.errors import APIError, BuildError

    try:
        engine.images.build(
            path=str(folder),
            tag=name,
            rm=True,
            labels={KEY: key},
            buildargs={"RABBITRY_BASE": base},
            timeout=TIMEOUT,
        )
    except BuildError as error:
        output = [line for each in error.build_log for line in str(each.get("stream", "")).splitlines()]
        raise StackError(
            f"the image {name} cannot be built: {error}", f"ls {folder}", output[-15:]
        ) from error
    except APIError as error:
        raise StackError(f"the image {name} cannot be built: {error.explanation}", f"ls {folder}") from error


def _labels(engine: DockerClient, name: str) -> dict[str, Any] | None:
    from docker.errors import ImageNotFound

    try:
        return dict(engine.images.get(name).labels)
    except ImageNotFound:
        return None
