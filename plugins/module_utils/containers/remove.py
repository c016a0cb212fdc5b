"""Stops the containers of a stack, and removes its containers, volumes, networks and images."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, TypedDict

from ..host import trees
from .compose_project import Compose
from .docker_cli import PROJECT, DockerError, inspect_listed, run
from .substitutes import RECIPE

SERVERS = ("rabbitmq-server", "redis-server")
# How the names of the volumes begin that applications write to.
FILES = "files-"
ALIVE = ("running", "restarting", "paused")
# Seconds for `docker stop`; each container has its own, shorter stop timeout.
PATIENCE = 3600

Things = list[dict[str, str]]


def stop(compose: Compose, check: bool = False) -> list[str]:
    """Stop all running services, RabbitMQ and Redis last; returns their names."""
    running = [container for container in compose.containers() if container.state in ALIVE]
    for are_servers in (False, True):
        containers = [
            container for container in running if container.service.startswith(SERVERS) == are_servers
        ]
        if containers and not check:
            paused = [container.id for container in containers if container.state == "paused"]
            if paused:
                run(["docker", "unpause", *paused])
            run(["docker", "stop", *(container.id for container in containers)], PATIENCE)
    return sorted(container.service for container in running)


class Volume(TypedDict):
    """A volume with an application's data; `to` is the folder of its copy, or ""."""

    name: str
    to: str


def application_data(compose: Compose, folder: str, check: bool = False) -> list[Volume]:
    """List the volumes that applications write to, and copy them below `folder` if one is given.

    The stack is stopped for that. Empty volumes are left out then. Raises DockerError and OSError.
    """
    prefix = f"{compose.project}_{FILES}"
    listing = [
        "docker",
        "volume",
        "ls",
        "--filter",
        f"label={PROJECT}={compose.project}",
        "--format={{.Name}}",
    ]
    volumes = [name for name in run(listing).split() if name.startswith(prefix)]
    if check or not folder or not volumes:
        return [{"name": name, "to": folder} for name in volumes]
    stop(compose)
    # Docker only copies out of a container. This one never starts, so any image does.
    images = [container.image for container in compose.containers()]
    images += run(["docker", "image", "ls", "--quiet", "--filter", f"label={RECIPE}"]).split()
    if not images:
        raise DockerError(
            f"the volume `{volumes[0]}` cannot be copied without an image",
            "./inv up --on compose   # or delete its files too: ./inv destroy --delete-data",
        )
    kept: list[Volume] = []
    for volume in volumes:
        target = Path(folder, volume.removeprefix(prefix))
        target.mkdir(mode=0o700, parents=True)
        reader = run(["docker", "create", f"--volume={volume}:/kept:ro", images[0], "true"]).strip()
        try:
            run(["docker", "cp", f"{reader}:/kept/.", str(target)], PATIENCE)
        finally:
            run(["docker", "rm", "--volumes", reader])
        if any(target.iterdir()):
            kept.append({"name": volume, "to": str(target)})
        else:
            target.rmdir()
    if not kept:
        Path(folder).rmdir()
    return kept


def remove(compose: Compose, paths: Sequence[str], check: bool = False) -> tuple[Things, Things]:
    """Remove the project's containers, volumes, networks and images, and the files `paths`; with `check` only
    list them. Returns two lists: what was removed, and what was kept, with the reason.
    """
    if not check:
        stop(compose)
        compose.forget_private_layers()
    own_project = f"label={PROJECT}={compose.project}"
    objects = [
        *(("container", container.id, container.name) for container in compose.containers()),
        *(
            (kind, name, name)
            for kind in ("volume", "network")
            for name in run(["docker", kind, "ls", "--filter", own_project, "--format={{.Name}}"]).split()
        ),
    ]
    removed: Things = [{"kind": kind, "name": name} for kind, _, name in objects]
    for kind, key, _ in objects:
        if not check:
            run(["docker", kind, "rm", *(["--force"] if kind == "container" else []), key])
    images, kept = _images(compose.project, check)
    for path in map(Path, paths):
        if path.exists():
            removed.append({"kind": "directory" if path.is_dir() else "file", "name": str(path)})
            if not check:
                trees.delete(path)
    return removed + images, kept


def _images(project: str, check: bool) -> tuple[Things, Things]:
    """Remove images that this repository built, unless others use them; returns (removed, kept and why)."""
    images = inspect_listed("image", "ls", "-q", "--no-trunc", "--filter", f"label={RECIPE}")
    removed: Things = []
    kept: Things = []
    used = _used_by_others(project)
    shared = any(_has_other_tags(image, project) for image in images)
    for image in sorted(images, key=lambda one: str(one["Created"]), reverse=True):
        names = image["RepoTags"] or []
        if not names and shared:
            # An intermediate image with installed packages, which builds of another stack can reuse.
            continue
        if _has_other_tags(image, project):
            # Another stack uses the same image, so only this stack's tag is removed.
            for name in (tag for tag in names if tag.startswith(f"{project}:")):
                removed.append({"kind": "image", "name": name})
                if not check:
                    run(["docker", "image", "rm", name])
            continue
        shown = names[0] if names else image["Id"].partition(":")[2][:12]
        if image["Id"] in used:
            kept.append({"kind": "image", "name": shown, "why": "another container uses it"})
            continue
        try:
            if not check:
                run(["docker", "image", "rm", "--force", image["Id"]])
        except DockerError as error:
            # Other images are based on it.
            kept.append({"kind": "image", "name": shown, "why": str(error)})
            continue
        removed.append({"kind": "image", "name": shown})
    return removed, kept


def _has_other_tags(image: Mapping[str, Any], project: str) -> bool:
    """Whether another stack has a tag for the image."""
    names = image["RepoTags"] or []
    return any(name.startswith("rabbitry-") and not name.startswith(f"{project}:") for name in names)


def _used_by_others(project: str) -> set[str]:
    """The ids of images that containers outside of this project use."""
    containers = inspect_listed("ps", "-aq", "--no-trunc")
    return {
        container["Image"]
        for container in containers
        if (container["Config"]["Labels"] or {}).get(PROJECT) != project
    }
