"""Decides which servers the machine's stack must install for a project, and asks the user first."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files

from rabbitry import report
from rabbitry.ansible import inventory
from rabbitry.controller import programs
from rabbitry.detect import own_settings
from rabbitry.dev import redis_only
from rabbitry.dev_shared.own_broker import AMQP, NAMES, REDIS, Address, without_password
from rabbitry.errors import StackError
from rabbitry.found import probe
from rabbitry.found.choice import BROKER, DEFAULTS, Place
from rabbitry.found.start_commands import start_command
from rabbitry.stack import machine
from rabbitry.stack.environment import Environment

# The variable that makes a server of this kind a managed one, and the end of its line.
MANAGED, FOUND = {AMQP: "stack_broker_url", REDIS: "stack_backend_url"}, "  # found by `dev`\n"


@dataclass
class Question:
    """The question before the project in `folder` joins the machine's stack, which runs `on` hosts or in
    containers. `places` are the project's addresses; without them it gets both servers.
    """

    folder: Path
    on: str
    places: Mapping[str, Place]
    is_agreed: bool
    adds_rabbitmq: bool = field(default=False, init=False)
    _lines: list[str] | None = field(default=None, init=False)

    def ask(self, environment: Environment) -> None:
        """Say what will be installed, if anything, and raise StackError unless the user agrees."""
        needs_amqp = BROKER not in self.places or self.places[BROKER].address.kind != REDIS
        if environment.in_use.exists():
            is_new = not (environment.project and environment.project.copy(environment.state).exists())
            if is_new and needs_amqp and redis_only.is_on(environment):
                self._confirm(environment, [AMQP], "This machine's stack has only Redis.", [])
                self.adds_rabbitmq = True
            return
        there, kinds = {}, _not_managed(environment)
        if _has_no_own_variables(environment):
            there = self._there()
            kinds = [kind for kind in NAMES if kind not in there and (needs_amqp or kind != AMQP)]
            self._lines = [
                *([] if needs_amqp else [redis_only.LINE]),
                *(f"{MANAGED[kind]}: !unsafe {json.dumps(url)}{FOUND}" for kind, url in there.items()),
            ]
        more = [
            *(
                f"The {NAMES[kind]} at {without_password(url)} is used as it is."
                for kind, url in there.items()
            ),
            "Only this machine can reach what is installed, and `./inv destroy --all` removes it again.",
            "Your project is not installed: it runs from its folder, as you.",
        ]
        if kinds:
            self._confirm(environment, kinds, "This machine has no stack yet.", more)

    def write(self, environment: Environment) -> None:
        """Write the variables by which a new stack leaves out the servers that `ask` has not named."""
        path = redis_only.path(environment)
        if self._lines:
            path.parent.mkdir(exist_ok=True)
            files.write(path, "".join(self._lines).encode(), 0o600)
        elif self._lines is not None:
            path.unlink(missing_ok=True)

    def _there(self) -> dict[str, str]:
        """Return the URL of each kind of server that the machine has for the project."""
        places = list(self.places.values())
        if places and places[0].address.kind == AMQP and not places[1:]:
            # Each stack has a Redis, even for a project that uses none.
            places.append(Place(DEFAULTS[REDIS], probe.log_in(Address.of(DEFAULTS[REDIS]))))
        missing = {place.address.kind for place in places if not place.works}
        there = {
            place.address.kind: place.address.url for place in places if place.address.kind not in missing
        }
        return there if missing else {}

    def _confirm(self, environment: Environment, kinds: list[str], first: str, more: list[str]) -> None:
        """Name the commands that start the user's own servers, and ask whether to install `kinds`."""
        starts = {
            NAMES[place.address.kind]: command
            for place in self.places.values()
            if place.address.kind and not place.answer
            if (command := start_command(place.address, self.folder))
        }
        for name, command in starts.items():
            report.note(f"You have a {name} that does not run. To use it, answer no and type:")
            report.note(report.whole(f"  {command}\n"))
        is_contained = inventory.is_in_containers(replace(environment, on=self.on))
        report.note("\n".join([f"{first} {_installs(kinds, is_contained=is_contained)}", *more]))
        if self.is_agreed or report.confirm("Install them?" if kinds[1:] else "Install it?"):
            return
        again = programs.typed_command()
        other = "" if is_contained else "   # or `--on compose`, for containers"
        hint = " && ".join([*starts.values(), again]) if starts else f"{again} --yes{other}"
        raise StackError("nothing was installed", hint)


def _not_managed(environment: Environment) -> list[str]:
    """The kinds of servers for which the stack's variables name no URL."""
    stated = {name for path in environment.inventory_files for name in own_settings.stated(path)}
    return [kind for kind in NAMES if MANAGED[kind] not in stated]


def _has_no_own_variables(environment: Environment) -> bool:
    """Whether the stack's variables are Rabbitry's to write: a failed first run may have left some."""
    lines = (files.read(redis_only.path(environment)) or b"").decode(errors="replace").splitlines(True)
    is_ours = all(line == redis_only.LINE or line.endswith(FOUND) for line in lines)
    return is_ours and environment.root == machine.own_folder()


def _installs(kinds: list[str], *, is_contained: bool) -> str:
    names, are_two = " and ".join(NAMES[kind] for kind in kinds), bool(kinds[1:])
    if is_contained:
        containers = (
            "two containers of Docker, which start" if are_two else "a container of Docker, which starts"
        )
        return f"{names} will run in {containers} with it."
    services = "services that start" if are_two else "a service that starts"
    if programs.is_mac():
        return f"Homebrew will install {names}, as {services} at your login."
    return f"{names} will be installed by sudo, as {services} at boot."
