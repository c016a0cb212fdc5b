"""The images that `./inv images` builds in place of official ones, under names that no other project uses."""

from __future__ import annotations

import re
from contextlib import suppress

from .docker_cli import DockerError, run

# The label of images that were built by this repository.
RECIPE = "rabbitry.recipe"
# No registry can have a name below `.invalid`, so Docker never pulls somebody else's image for one.
PREFIX = "rabbitry.invalid/instead-of/"
BASE = "debian:trixie-slim"
OFFICIAL = re.compile(rf"rabbitmq:[\d.]+-management|redis:[\d.]+|{BASE}")


def _names(*options: str) -> set[str]:
    return set(run(["docker", "image", "ls", *options, "--format={{.Repository}}:{{.Tag}}"]).split())


def in_use() -> dict[str, str]:
    """{official image: its substitute} for those of which this machine has only the substitute."""
    with suppress(DockerError):
        own = _names("--filter", f"label={RECIPE}")
        found = {name.removeprefix(PREFIX): name for name in own if name.startswith(PREFIX)}
        official = _names() - own if found else ()
        return {name: found[name] for name in found if name not in official}
    return {}


def replaced() -> set[str]:
    """The substitutes that releases up to 1.7 gave official names, once there are new ones."""
    own = _names("--filter", f"label={RECIPE}")
    return {*filter(OFFICIAL.fullmatch, own)} if any(name.startswith(PREFIX) for name in own) else set()
