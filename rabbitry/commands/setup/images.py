"""The command `images`: builds the images of compose.yaml from Debian packages, without a registry."""

from __future__ import annotations

import hashlib
import re
import shutil
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

import yaml

from rabbitry import report
from rabbitry.containers import docker
from rabbitry.controller import programs
from rabbitry.doctor.pins import NEWEST_BROKER, broker_of
from rabbitry.errors import StackError
from rabbitry.installation import PRODUCT
from rabbitry.report import Progress
from rabbitry.stack.environment import Environment

if TYPE_CHECKING:
    from docker import DockerClient

COMPOSE = PRODUCT / "compose"
RECIPE, KEY = "rabbitry.recipe", "rabbitry.key"
TIMEOUT = 900
# An image has a tag, an earlier stage has none.
FROM = re.compile(r"^FROM (\S+:\S+)", re.M)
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

    Images from elsewhere, such as the official ones, are left as they are.

    --force, -f: rebuild images that already exist
    """
    engine = docker.client(TIMEOUT)
    rows: list[tuple[str, ...]] = []
    with report.progress() as progress:
        for name, recipe in needed_images(broker_of(environment) or NEWEST_BROKER).items():
            rows.append((name, _build_if_needed(engine, name, recipe, force, progress)))
        for name, context in applications(environment):
            with progress.step(f"Image {name}") as phase:
                phase.changed = int(_labels(engine, name) is None)
                if phase.changed:
                    _build(engine, context, name, {})
            rows.append((name, "compose/Dockerfile"))
    report.table(rows, ("image", "made from"))


def needed_images(broker: str = NEWEST_BROKER) -> dict[str, Path | None]:
    """Return the Docker images that compose.yaml needs, in build order, each with the folder of its
    Dockerfile; the base images come first and have None.
    """
    document = yaml.safe_load((COMPOSE / "compose.yaml").read_text(encoding="utf-8"))
    named = [broker, document["services"]["redis-server"]["image"]]
    recipes = {name: COMPOSE / "images" / name.partition(":")[0] for name in dict.fromkeys(named)}
    files = [COMPOSE / "Dockerfile", *(path / "Dockerfile" for path in recipes.values())]
    bases = {base for file in files for base in FROM.findall(file.read_text(encoding="utf-8"))}
    return {**dict.fromkeys(sorted(bases)), **recipes}


def _build_if_needed(
    engine: DockerClient, name: str, recipe: Path | None, force: bool, progress: Progress
) -> str:
    """Build an image if needed; returns what it is made from."""
    labels = _labels(engine, name)
    if labels is not None and RECIPE not in labels:
        return "unchanged: it was not built here"
    key = _key(recipe)
    if labels is None or force or labels.get(KEY) != key:
        with progress.step(f"Image {name}") as phase:
            phase.changed = 1
            if recipe:
                _build(engine, recipe, name, {KEY: key})
            else:
                _bootstrap(engine, name, key)
    return str((_labels(engine, name) or {}).get(RECIPE, ""))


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


def _build(engine: DockerClient, folder: Path, name: str, labels: Mapping[str, str]) -> None:
    from docker.errors import APIError, BuildError

    try:
        engine.images.build(path=str(folder), tag=name, rm=True, labels=dict(labels), timeout=TIMEOUT)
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


def applications(environment: Environment) -> list[tuple[str, Path]]:
    """Return each application's image name and build folder, from the compose file of the last `up`."""
    path = environment.state / "compose" / "programs.yaml"
    if not path.exists():
        return []
    services = yaml.safe_load(path.read_text(encoding="utf-8"))["services"].values()
    return [
        (service["image"], path.parent / service["build"]["context"])
        for service in services
        if "build" in service
    ]


def _key(recipe: Path | None) -> str:
    text = (recipe / "Dockerfile").read_text(encoding="utf-8") if recipe else "\0".join((*OPTIONS, TRUST))
    return hashlib.sha256(text.encode()).hexdigest()[:12]
