"""The commands and variables of an application's services, changed to run from the working folder."""

from __future__ import annotations

import json
import os
import runpy
import shlex
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from itertools import count
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import dev_celery
from ansible_collections.rabbitry.stack.plugins.module_utils.packing import pack
from ansible_collections.rabbitry.stack.plugins.module_utils.releases.shell_environment import (
    process_environment,
)
from ansible_collections.rabbitry.stack.plugins.module_utils.services.site import is_web

from rabbitry.controller import programs
from rabbitry.dev import dotenv_files
from rabbitry.dev.log import OWN
from rabbitry.env import variables
from rabbitry.env.description import Description, Service
from rabbitry.env.places import replace_places
from rabbitry.installation import PRODUCT
from rabbitry.stack.model import Stack

INJECTED = Path(__file__).parents[1] / "injected"
LAUNCH = PRODUCT / "roles/service/files/launch"
STACKS = "as the stack's service"


@dataclass(frozen=True)
class Command:
    """A process for `dev` to start. `name` prefixes its lines in the log, and `shown` is its command line as
    printed for the user. `kind` is `beat`, `web`, `program` for one that may listen, or another word.
    `is_worker` is true for a worker of a project that runs as it is.
    """

    name: str
    argv: Sequence[str]
    variables: Mapping[str, str]
    folder: Path
    shown: str
    kind: str = ""
    is_worker: bool = False

    @property
    def ready_file(self) -> Path | None:
        """The file that a worker makes once it takes tasks."""
        name = self.variables.get("RABBITRY_READY_FILE")
        return Path(name) if name else None


@dataclass(frozen=True, kw_only=True)
class Workplace:
    """Where an application's processes run under `dev`.

    `added` are folders with packages beside `venv`. `run` is a temporary directory for sockets and beat's
    schedule. `debugger` is the socket of debugger.py, None without `--debug`. `queues` are those that the
    stack knows, whether it consumes them or not. `dotenv` is the `.env` that processes may get.
    """

    stack: Stack
    description: Description
    folder: Path
    venv: Path
    added: Sequence[Path]
    run: Path
    debugger: Path | None
    queues: Sequence[str]
    dotenv: Path | None = None

    @property
    def python(self) -> str:
        return str(self.venv / "bin/python")

    @property
    def _paths(self) -> dict[str, str]:
        home = self.description.home
        places = {f"{home}/current": self.folder, f"{home}/venv": self.venv, self.description.run: self.run}
        return {old: str(new) for old, new in places.items()}

    def of_services(self) -> dict[str, str]:
        """The variables of the application's services, with the paths and addresses of this machine."""
        given = variables.localized(self.stack, self.description, self._paths)
        # Without bytecode each restart would compile all packages again.
        del given["PYTHONDONTWRITEBYTECODE"]
        return given

    def variables(self, shell: Mapping[str, str] = os.environ) -> dict[str, str]:
        """Return the environment for the application's processes: the variables of the user's shell and
        `.env`, overridden by those of its services.
        """
        # Celery prefers such variables to the application's settings, and the services have none of them.
        own = {
            name: value
            for name, value in variables.users_own(shell).items()
            if not name.startswith("CELERY_")
        }
        return self.combined(dotenv_files.read(self.dotenv, own), self.of_services())

    def combined(self, own: Mapping[str, str], given: Mapping[str, str]) -> dict[str, str]:
        """Merge the user's `own` environment variables, the `given` ones, which override them, and those that
        activate the virtual environment and the debugger.
        """
        given = variables.before_path(given, own)
        shared = process_environment(given, str(self.venv), path=own.get("PATH", os.defpath))
        injected = (INJECTED, INJECTED / "debug") if self.debugger else (INJECTED,)
        return {
            **own,
            **({"OBJC_DISABLE_INITIALIZE_FORK_SAFETY": "YES"} if programs.is_mac() else {}),
            **{name: str(value) for name, value in shared.items()},
            **({"RABBITRY_DEBUGGER": str(self.debugger)} if self.debugger else {}),
            "PYTHONPATH": os.pathsep.join([given["PYTHONPATH"], *map(str, (*self.added, *injected))]),
            "PYTHONBREAKPOINT": "rabbitry_breakpoint.stop",
        }

    def commands(self, shell: Mapping[str, str] = os.environ) -> list[Command]:
        """A command for each worker and program, and for beat; their directories are made."""
        shared, names = self.variables(shell), self._names()
        # By this name beat tells itself from the beats of other applications.
        celery = self.run / "celery"
        if not celery.exists():
            files.write(celery, pack.script(dev_celery.__name__).encode(), 0o600)
        found = []
        for service in self.description.services:
            own = {name: replace_places(value, self._paths) for name, value in service.variables.items()}
            if service is self.description.services[0] and service.queues:
                consumed = [queue for one in self.description.services for queue in one.queues]
                own["RABBITRY_KNOWN_QUEUES"] = json.dumps(sorted({*self.queues, *consumed}))
            name = names.get(service.name, service.name.removeprefix("stack-"))
            if service.is_program:
                found.append(self.program(service, name, shared | own, STACKS))
                continue
            option, module, kind, *rest = self.words(service)[1:]
            shown = f"{shlex.join(['celery', option, module, kind, *rest])}   # {STACKS}"
            if kind == "beat":
                rest[rest.index("-s") + 1] = str(self.run / "schedule")
                # By this mark a release's beat knows that the recorded periods are not its own.
                own["RABBITRY_DEV"] = str(self.run)
            else:
                # It would wait a second for other workers, which all start at the same time.
                rest.insert(0, "--without-mingle")
            argv = [self.python, str(celery), "--quiet", option, module, kind, *rest]
            found.append(Command(name, argv, shared | own, self.folder, shown, kind))
        return found

    def words(self, service: Service) -> list[str]:
        """A service's command with the paths of this machine; its directories are made."""
        for name in service.runtime_dirs:
            (self.run / name).mkdir(exist_ok=True)
        return [replace_places(word, self.description.paths | self._paths) for word in service.command]

    def program(self, service: Service, name: str, given: Mapping[str, str], origin: str) -> Command:
        """Return the Command, called `name`, that runs `service`, one of `stack_programs`, with the
        environment variables `given`. `origin` tells the user where the command comes from.
        """
        words = self.words(service)[1:]
        shown = f"{shlex.join(words[words.index('--') + 1 :])}   # {origin}"
        argv = [sys.executable, "-IS", str(LAUNCH), *words]
        return Command(name, argv, given, self.folder, shown, "web" if is_web(name, words) else "program")

    def _names(self) -> dict[str, str]:
        """Return the name that each service has in the log of `dev`, such as `worker-mails`, `beat` or
        `web-2`.
        """
        app = self.stack.app
        names = {
            worker.service: f"worker-{worker.name}" if app.workers[1:] else "worker" for worker in app.workers
        }
        names |= {app.beat.service: "beat"} if app.beat else {}
        for program in app.programs:
            free = (f"{program.name}-{number}" if number > 1 else program.name for number in count(1))
            names[program.service] = next(
                candidate for candidate in free if candidate not in (OWN, *names.values())
            )
        return names


@cache
def allow_open_files(limit: str) -> None:
    """Give this process, and so those that it starts, the limit of open files as the services get it."""
    runpy.run_path(str(LAUNCH))["allow_open_files"](limit)
