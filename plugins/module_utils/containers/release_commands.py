"""Runs the release commands of an application in its new image, before its services use that image."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypedDict

from ..host import files, programs
from ..in_application import trial
from ..messages.masking import masked
from ..packing import pack
from ..releases import commands, import_check
from ..releases.error import ServersNeededError, raise_refusal
from ..releases.refusals import refuse_addresses
from ..releases.shapes import PopenOptions
from ..services.environment_file import secrets_in
from .compose_project import MISSING_IMAGE, Compose
from .docker_cli import LOG_LINES, DockerError, build_environment, run


class Release(TypedDict):
    """An application's image, with the release commands to run in it and their settings; `mounted` is the
    path of its environment file inside a container.
    """

    label: str
    service: str
    image: str
    home: str
    account: str
    module: str
    pools: list[str]
    beat: bool
    commands: list[str | list[str]]
    seconds: int
    environment_file: str
    mounted: str


@dataclass(frozen=True)
class ReleaseContainer(commands.Place):
    """A temporary container of a service's image, in which one command runs.

    `environment_file` is its path on this machine; in the container it is at `mounted`.
    """

    compose: Compose
    service: str
    mounted: str

    @property
    def name(self) -> str:
        return f"{self.compose.project}-release-{self.service}"

    def argv(self, command: Sequence[str]) -> list[str]:
        shell = commands.shell(self.mounted, self.release, self.venv)
        words = ["run", "--rm", "--no-deps", "-T", "--name", self.name]
        return [*self.compose.argv(*words, self.service), *shell, *command]

    def options(self) -> PopenOptions:
        return {"env": {**programs.environment(), **build_environment()}}

    def end(self) -> None:
        """Remove the container, which still runs after `docker compose run` was killed."""
        run(["docker", "rm", "--force", self.name], failing=True)


def pending_releases(record: Path, releases: Sequence[Release]) -> list[Release]:
    """Those of the `releases` whose release commands have not yet run in their present image, according to
    the file `record`.
    """
    recorded = files.json_or_empty(record)
    return [
        release
        for release in releases
        if release["commands"] and recorded.get(release["label"]) != _mark(release)
    ]


def run_due(compose: Compose, record: Path, releases: Sequence[Release]) -> None:
    """Run the release commands that have not yet run in each application's present image, and note that in
    the file `record`. Raises DeploymentError if one fails.
    """
    for release in pending_releases(record, releases):
        commands.run_all(
            [commands.words_of(command) for command in release["commands"]], _container(compose, release)
        )
        _remember(record, release["label"], _mark(release))


def reports(
    compose: Compose, record: Path, releases: Sequence[Release], is_before_servers: bool = False
) -> dict[str, Any]:
    """Import each application in its image as a test; returns the reports by label, cached in the file
    `record`.

    An application is imported once for each image and its variables; DeploymentError when that fails.
    Before the servers, one whose import needs them is left out.
    """
    result = {}
    for release in releases:
        name = f"{release['label']}: report"
        recorded = files.json_or_empty(record).get(name) or {}
        trial = [release["image"], files.digest(Path(release["environment_file"]).read_bytes())]
        if recorded.get("trial") != trial:
            try:
                imported = _import_application(compose, release, is_before_servers)
            except ServersNeededError:
                continue
            refuse_addresses(release["module"], imported.addresses)
            recorded = {"trial": trial, "report": imported.report}
            _remember(record, name, recorded)
        result[release["label"]] = recorded["report"]
    return result


def _import_application(compose: Compose, release: Release, is_before_servers: bool) -> import_check.Imported:
    container = _container(compose, release)
    # What the project ships in the folders that it writes to goes to the volume first.
    share = ["sh", "-c", 'python -I "$0/release.py" share "$0" && exec "$@"', release["home"]]
    options = import_check.trial_words(
        release["pools"], has_beat=release["beat"], is_before_servers=is_before_servers
    )
    words = container.argv([*share, "python", "-c", *pack.program(trial), release["module"], *options])
    # Compose builds the image first if it is missing.
    result = programs.run(words, **container.options())
    if result.returncode:
        raise_refusal(result.stdout + result.stderr)
        if not run(["docker", "image", "ls", "--quiet", release["image"]]).strip():
            log = masked(result.stdout + result.stderr, secrets_in(release["environment_file"])).splitlines()
            hint = "./inv images" if MISSING_IMAGE.search("".join(log[-1:])) else ""
            message = ": ".join([f"the image `{release['image']}` cannot be built", *log[-1:]])
            raise DockerError(message, hint, log[-LOG_LINES:])
        # Its build could not import the application either; the next one has the corrected variables.
        run(["docker", "image", "rm", release["image"]], failing=True)
    return import_check.read_result(
        result, release["module"], container.release, release["account"], release["environment_file"]
    )


def _container(compose: Compose, release: Release) -> ReleaseContainer:
    home = Path(release["home"])
    return ReleaseContainer(
        release=home / "current",
        venv=home / "venv",
        user=release["account"],
        environment_file=release["environment_file"],
        seconds=int(release["seconds"]),
        compose=compose,
        service=release["service"],
        mounted=release["mounted"],
    )


def _remember(record: Path, name: str, value: Any) -> None:
    files.write(record, json.dumps({**files.json_or_empty(record), name: value}).encode(), 0o640)


def _mark(release: Release) -> list[str]:
    """Hashes of the image and its commands, which show whether the commands have to run again."""
    words = [commands.words_of(command) for command in release["commands"]]
    return commands.command_hashes(release["image"], words)
