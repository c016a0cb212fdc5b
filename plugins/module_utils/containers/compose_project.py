"""Starts the containers of a stack with `docker compose`, and finds out which changed and why one fails."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ..host.layout import TEMPORARY
from . import handover, substitutes
from .docker_cli import (
    LOG_LINES,
    NOTE,
    PROJECT,
    SHORT,
    Container,
    DockerError,
    container,
    inspect_listed,
    run,
)

# Services whose names end in this belong to the profile `workers`.
MORE = "-more"
# Compose gives up when a container stops, even if Docker restarts it. RabbitMQ nodes that start at the same
# moment can stop each other, with `node_not_running`.
TRIES = 3
# A worker may end its tasks first.
RESTART_SECONDS = 900
MISSING_IMAGE = re.compile(
    r"pull access denied|manifest unknown|failed to resolve|dial tcp|no such image", re.I
)


@dataclass(frozen=True)
class Compose:
    """A compose project: the paths of its compose file and its .env file, and its name."""

    file: str
    env_file: str
    project: str
    notes: list[dict[str, str]] = field(default_factory=list, compare=False)
    """The warnings about workers that had to be killed."""

    def run(self, *words: str, seconds: float = SHORT) -> str:
        """Run `docker compose WORDS` and return its output. Raises DockerError if it fails."""
        return run(self.argv(*words), seconds)

    def argv(self, *words: str) -> list[str]:
        """The command line for `docker compose WORDS`."""
        return ["docker", "compose", "--env-file", self.env_file, "--file", self.file, "--ansi=never", *words]

    def profiles(self) -> list[str]:
        """The profiles in the .env file."""
        text = Path(self.env_file).read_text(encoding="utf-8")
        match = re.search(r"^COMPOSE_PROFILES='?([^'\n]*)", text, re.M)
        return [profile for profile in match[1].split(",") if profile] if match else []

    def containers(self) -> list[Container]:
        """All containers of the project, running or not, in any order."""
        own_project = ["--filter", f"label={PROJECT}={self.project}"]
        return [container(details) for details in inspect_listed("ps", "-aq", "--no-trunc", *own_project)]

    def hashes(self) -> dict[str, str]:
        """Compose's checksum of each service's present configuration, by the service's name."""
        lines = self.run("config", "--hash", "*").splitlines()
        return {name: checksum for name, _, checksum in (line.partition(" ") for line in lines)}

    def differing(self, names: Sequence[str] = ()) -> list[str]:
        """The names of the services whose container does not run, or has an outdated configuration. If
        `names` are given, only those services are checked.

        Before the first run there is no description, and all services count.
        """
        if not Path(self.env_file).exists():
            return list(names) or ["every service"]
        containers = {one.service: one for one in self.containers()}
        checksums = {name: checksum for name, checksum in self.hashes().items() if name in (names or (name,))}
        return sorted(
            name
            for name, checksum in checksums.items()
            if name not in containers
            or containers[name].state != "running"
            or containers[name].hash != checksum
        )

    def up(self, names: Sequence[str], seconds: int) -> list[str]:
        """Create and start the containers of the services `names` (all if empty) that are stopped or
        outdated, and wait up to `seconds` until they are healthy; returns the changed services.

        DockerError names the first service that did not become healthy.
        """
        existing, note = self.containers(), Path(self.env_file).with_name(NOTE)
        started_before = {one.id: one.started for one in existing}
        paused = [
            one for one in existing if one.state == "paused" and one.service in (names or (one.service,))
        ]
        if paused:
            run(["docker", "unpause", *(one.id for one in paused)])
        words = ["up", "--detach", "--wait", f"--wait-timeout={seconds}", "--quiet-pull", "--remove-orphans"]
        # Additional workers, which the user started with the profile `workers`, are updated too.
        added = any(one.service.endswith(MORE) for one in existing)
        # Options replace the profiles of the .env file, so these have to be repeated.
        profiles = ["workers", *self.profiles()] if added else []
        options = [f"--profile={profile}" for profile in profiles]
        if not names:
            self._replace_workers(existing, note)
        for tries_left in reversed(range(TRIES)):
            try:
                self.run(*options, *words, *names, seconds=seconds + 900)
                break
            except DockerError as error:
                tries_again = tries_left and (
                    self._was_restarted(existing) or (not names and self._restart_unhealthy(existing))
                )
                if not tries_again:
                    raise self._explained(error, names) from error
        for one in () if names else self.containers():
            if one.service.endswith(TEMPORARY):
                self.notes.extend(handover.finish(one.name, note))
        containers = [one for one in self.containers() if not one.service.endswith(TEMPORARY)]
        removed = set(started_before) - {one.id for one in containers}
        changed = {one.service for one in containers if started_before.get(one.id) != one.started}
        changed |= {one.service for one in paused}
        return sorted(changed) + [
            f"container {identifier[:12]}" for identifier in sorted(removed) if not changed
        ]

    def _replace_workers(self, existing: Sequence[Container], note: Path) -> None:
        """Replace each outdated worker after its tasks, of which compose would kill the long ones."""
        workers = [
            one for one in existing if one.service.startswith("stack-worker") and one.state == "running"
        ]
        checksums = self.hashes() if workers else {}
        outdated = {one.service for one in workers if checksums.get(one.service, one.hash) != one.hash}
        for one in sorted(workers, key=lambda one: one.service.endswith(MORE)):
            if one.service.removesuffix(MORE) in outdated:
                self.notes.extend(handover.finish(one.name, note, self.argv()))
                # The additional ones are replaced together with the other services.
                if not one.service.endswith(MORE):
                    self.run("up", "--detach", "--no-deps", one.service, seconds=RESTART_SECONDS)

    def _was_restarted(self, before: Sequence[Container]) -> bool:
        """Whether Docker has restarted a container since the list `before` was read."""
        restarts = {one.id: one.restarts for one in before if one.state == "running"}
        return any(
            one.state == "restarting" or one.restarts > restarts.get(one.id, 0) for one in self.containers()
        )

    def _restart_unhealthy(self, before: Sequence[Container]) -> bool:
        """Restart the unhealthy containers that were not started anew since the list `before` was read;
        returns whether there were any.

        A worker that lost its broker long ago waits half a minute before it tries again.
        """
        started = {one.id: one.started for one in before}
        unhealthy = [
            one.id
            for one in self.containers()
            if one.health == "unhealthy" and one.started == started.get(one.id)
        ]
        if unhealthy:
            run(["docker", "restart", *unhealthy], RESTART_SECONDS)
        return bool(unhealthy)

    def forget_images(self) -> None:
        """Remove the application's images and old substitutes that no container uses, if Docker allows it."""
        names = run(["docker", "image", "ls", self.project, "--format", "{{.Repository}}:{{.Tag}}"]).split()
        used = {one.image for one in self.containers()}
        for name in {*names, *substitutes.replaced()} - used:
            run(["docker", "image", "rm", name], failing=True)

    def forget_private_layers(self) -> None:
        """Remove the layers with passwords that the old builder has left, and its containers of failed steps.
        compose/Dockerfile gives them the label.
        """
        label = f"label=rabbitry.private={self.project}"
        for kind in ("container", "image"):
            run(["docker", kind, "prune", "--force", "--filter", label], failing=True)

    def _explained(self, error: DockerError, names: Sequence[str]) -> DockerError:
        """The error to raise for a failed `compose up`: one with the log of the first failing container, or
        one about a missing image, or else `error` itself.
        """
        for candidate in self.containers():
            if names and candidate.service not in names:
                continue
            if candidate.state != "running" or candidate.health == "unhealthy" or candidate.restarts:
                log = run(["docker", "logs", "--tail", str(LOG_LINES), candidate.id], both=True).splitlines()
                state = f"is {candidate.state}" if candidate.state != "running" else "is unhealthy"
                if candidate.restarts:
                    state = f"stopped {candidate.restarts} times and was restarted"
                if candidate.health_message and candidate.health == "unhealthy":
                    state += f": {candidate.health_message}"
                if candidate.state != "created":
                    return DockerError(f"the container of {candidate.service} {state}", "", log)
        if MISSING_IMAGE.search("\n".join(error.log)):
            return DockerError(
                f"an image of compose/compose.yaml is not on this machine, and cannot be pulled: {error}",
                "./inv images",
                error.log,
            )
        return error
