"""The types of the arguments of the action `containment`, which the roles make for a stack in containers."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NotRequired, TypedDict

from ..schema.value_types import Command, Directory


class ContainerFile(TypedDict):
    """A file that is mounted into a container or built into its image."""

    path: str
    content: str
    mode: NotRequired[str]


class ContainedServer(TypedDict):
    """The files of RabbitMQ's or Redis' container; it restarts when one of the paths in `watch` changes."""

    files: list[ContainerFile]
    watch: list[str]


class Image(TypedDict):
    """What an application's image is built from; compose/fill.py reads `environment`."""

    home: str
    account: str
    source: str
    commit: str
    exclude: list[str]
    package: str
    packages: dict[str, str]
    system_packages: list[str]
    directories: list[Directory]
    files: list[ContainerFile]
    environment: Mapping[str, Any]
    build: Mapping[str, object]
    mirror: str
    uv: str
    index: str


class ContainedRelease(TypedDict):
    """The settings for testing and preparing a release in a container: the module to import, and the release
    commands to run.
    """

    module: str
    pools: list[str]
    beat: bool
    commands: list[Command]
    seconds: int
    packages: object
    environment_file: str


class ContainedApp(TypedDict):
    """An application of a stack in containers, with its image, files, services, ports and volumes;
    playbooks/tasks/contained_application.yml builds it.
    """

    label: str
    kept: NotRequired[bool]
    image: Image
    release: ContainedRelease
    files: list[ContainerFile]
    services: list[Mapping[str, object]]
    ports: dict[str, int]
    volumes: dict[str, str]
