"""The connection to a stack in containers: its host is this machine, and Docker is its supervisor."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping, Sequence
from types import ModuleType
from typing import TYPE_CHECKING, Any

from ansible_collections.rabbitry.stack.plugins.module_utils.containers import handover
from ansible_collections.rabbitry.stack.plugins.module_utils.containers.compose_project import Compose
from ansible_collections.rabbitry.stack.plugins.module_utils.containers.docker_cli import waiting_note
from ansible_collections.rabbitry.stack.plugins.module_utils.host import layout
from ansible_collections.rabbitry.stack.plugins.module_utils.packing import pack
from ansible_collections.rabbitry.stack.plugins.module_utils.packing.call import ISOLATED
from ansible_collections.rabbitry.stack.plugins.module_utils.records import current_run
from ansible_collections.rabbitry.stack.plugins.module_utils.services.log_lines import Line, Wanted

from rabbitry import report
from rabbitry.connections.connection import Address, Command, Streams
from rabbitry.connections.local import Local
from rabbitry.containers import docker
from rabbitry.controller import programs
from rabbitry.errors import Fault, StackError
from rabbitry.installation import PRODUCT
from rabbitry.stack.model import BROKER, App, Endpoint

if TYPE_CHECKING:
    from ansible_collections.rabbitry.stack.plugins.module_utils.facts.evidence.question import DockerFacts

# The same as in roles/celery_app/tasks/contained.yml.
DATA = "/var/tmp"
# The same as in compose/program.yaml.
RESTRICTED = ("--read-only", "--tmpfs=/tmp", "--cap-drop=ALL", "--security-opt=no-new-privileges:true")
TEMPORARY = ("docker", "run", "--rm", "--interactive")


class Container(Local):
    def _privileged(self, argv: Sequence[str]) -> Command:
        # Docker's group is enough.
        return Command(argv)

    def facts(self, *, logs: bool) -> DockerFacts | None:
        return docker.facts(self.environment, self.stack, logs=logs)

    def whose_stack(self) -> str:
        # The machine's own stack is another one.
        return ""

    def is_known_as_own(self, answer: str) -> bool:
        # Containers of this name may be those of another folder.
        return self.environment.in_use.exists()

    @contextlib.contextmanager
    def addresses(self, endpoints: Mapping[str, Endpoint]) -> Iterator[dict[str, Address]]:
        docker.refuse_other_servers(self.environment, self.stack)
        yield {}

    def stop(self, names: Sequence[str]) -> None:
        docker.stop(self.environment, names)

    def restart(self, name: str) -> None:
        docker.restart(self.environment, name)

    def _restart_worker(self, name: str, *, only_wait: bool) -> list[Fault]:
        own, notes = [str(one.name) for one in self._containers([name]).values()], []
        waiting, file = waiting_note(self.environment.state), PRODUCT / "compose/compose.yaml"
        compose = Compose(str(file), str(waiting.with_name(".env")), docker.project(self.environment))
        if not only_wait:
            notes += [note for one in own for note in handover.finish(one, waiting, compose.argv())]
            self.restart(name)
        docker.wait_until_healthy(self.environment, name)
        notes += [note for one in own for note in handover.finish(one + layout.TEMPORARY, waiting)]
        return [Fault(note["message"], note["hint"]) for note in notes]

    def _finish_tasks(self, name: str, *, stops: bool) -> list[dict[str, str]]:
        found = self._containers([name]).get(name)
        drain = found and handover.drain_of(found.name, waiting_note(self.environment.state))
        return drain.finish_tasks(stops=stops) if drain else []

    def _awaited(self) -> str:
        return current_run.awaited(waiting_note(self.environment.state))

    def switch(self, names: Sequence[str], state: str) -> None:
        if state != "started":
            self.stop(names)
        if state != "stopped":
            docker.start(self.environment, names)

    def log(self, names: Sequence[str], count: int) -> list[str]:
        return list(docker.logs(self.environment, names, count))

    def timed_log(self, names: Sequence[str], wanted: Wanted) -> list[Line]:
        found: list[Line] = []
        for name, container in self._containers(names).items():
            every = docker.timed_lines(container, wanted.since)
            found += wanted.among(Line(time, name, text) for time, text in every)
        return found

    def follow(self, names: Sequence[str], count: int) -> int:
        for line in docker.follow(self.environment, names, count):
            report.foreign(line)
        return 0

    def broker_flushes(self) -> str:
        # The container's health check turns it on where that is possible.
        said = self.server_output(BROKER, ["/usr/local/lib/rabbitry/rabbitmq-synchronous"])
        return "yes" if said.strip() == "yes" else "impossible"

    def server_output(self, service: str, argv: Sequence[str]) -> str:
        return docker.run(self.environment, service, argv)

    def in_release(self, app: App, command: Sequence[str], *, has_terminal: bool) -> list[str]:
        """Return the command that runs `command` in a temporary container, with the image, volumes and
        network of one of the application's running containers.

        It is `docker run`, because `docker exec` does not pass signals on.
        """
        from ansible_collections.rabbitry.stack.plugins.module_utils.releases import user_command

        running = [
            container
            for container in self._containers(app.services).values()
            if container.status == "running"
        ]
        if not running:
            raise StackError(f"no container of the application `{app.name}` is running", "./inv up")
        beside = running[0]
        file, hints = docker.state(beside).environment_file or "", user_command.Hints(*self._hints())
        words = user_command.words(file, f"{app.home}/venv", hints, "its image", command)
        groups = [f"--group-add={group}" for group in beside.attrs["HostConfig"]["GroupAdd"] or []]
        same = [f"--volumes-from={beside.id}", f"--network=container:{beside.id}", *groups]
        options = [*(["--tty"] if has_terminal else []), *same, "--init", *RESTRICTED]
        return [*TEMPORARY, *options, beside.attrs["Image"], *words]

    def piped(self, app: App, command: Sequence[str]) -> Command:
        return Command(self.in_release(app, command, has_terminal=False))

    def data_directory(self, app: App) -> str:
        return DATA

    def on_files(
        self, module: ModuleType, arguments: Sequence[str], files: Streams, app: App | None = None
    ) -> programs.Answer:
        """Run the module in a temporary container with the application's volumes; the application's own
        containers need not run.
        """
        app = app or self.stack.app
        beside = next(iter(self._containers(app.services).values()), None)
        if beside is None:
            raise StackError(f"the application `{app.name}` has no container", "./inv up")
        user = beside.attrs["Config"]["User"]
        options = [f"--volumes-from={beside.id}", *([f"--user={user}"] if user else []), "--network=none"]
        # Docker would copy an archive into the container's log.
        options += [*RESTRICTED, "--log-driver=none", f"--entrypoint={app.home}/venv/bin/python"]
        program = [ISOLATED, "-c", *pack.program(module), *arguments]
        return self.run([*TEMPORARY, *options, beside.attrs["Image"], *program], files=files)

    def _containers(self, names: Sequence[str]) -> dict[str, Any]:
        """Return the containers of the services `names`, by service; a service without one is left out."""
        containers = docker.by_service(self.environment, docker.client())
        return {name: containers[name] for name in names if name in containers}
