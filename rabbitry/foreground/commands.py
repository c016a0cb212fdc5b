"""The commands and variables of an application's services, changed to run from the working folder."""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import count
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils import files
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import foreground
from ansible_collections.rabbitry.stack.plugins.module_utils.packing import pack

from rabbitry.client import variables
from rabbitry.client.description import Description, Service
from rabbitry.client.places import moved
from rabbitry.foreground.log import OWN
from rabbitry.hosts import programs
from rabbitry.installation import PRODUCT
from rabbitry.stack.model import Stack

INJECTED = Path(__file__).with_name("injected")
LAUNCH = PRODUCT / "roles/service/files/launch"


@dataclass(frozen=True)
class Command:
    """A process of `dev`; `name` stands before its lines in the log."""

    name: str
    argv: Sequence[str]
    variables: Mapping[str, str]


@dataclass(frozen=True, kw_only=True)
class Workplace:
    """Where an application's processes run under `dev`.

    `added` are folders with packages beside `venv`. `run` is a temporary directory for sockets and beat's
    schedule. `debugger` is the socket of debugger.py, None without `--debug`. `queues` are those that the
    stack knows, whether it consumes them or not.
    """

    stack: Stack
    description: Description
    folder: Path
    venv: Path
    added: Sequence[Path]
    run: Path
    debugger: Path | None
    queues: Sequence[str]

    @property
    def python(self) -> str:
        return str(self.venv / "bin/python")

    @property
    def _paths(self) -> dict[str, str]:
        home = self.description.home
        places = {f"{home}/current": self.folder, f"{home}/venv": self.venv, self.description.run: self.run}
        return {old: str(new) for old, new in places.items()}

    def variables(self, shell: Mapping[str, str] = os.environ) -> dict[str, str]:
        """Those of the user's shell, and over them those of the application's services."""
        # Celery prefers such variables to the application's settings, and the services have none of them.
        own = {
            name: one for name, one in variables.users_own(shell).items() if not name.startswith("CELERY_")
        }
        given = variables.before_path(variables.localized(self.stack, self.description, self._paths), own)
        # Without bytecode each restart would compile all packages again.
        del given["PYTHONDONTWRITEBYTECODE"]
        path = given.get("PATH", own.get("PATH", os.defpath))
        return {
            **own,
            **({"OBJC_DISABLE_INITIALIZE_FORK_SAFETY": "YES"} if programs.is_mac() else {}),
            **given,
            **({"RABBITRY_DEBUGGER": str(self.debugger)} if self.debugger else {}),
            "PATH": f"{self.venv / 'bin'}{os.pathsep}{path}",
            "VIRTUAL_ENV": str(self.venv),
            "PYTHONPATH": os.pathsep.join([given["PYTHONPATH"], *map(str, (*self.added, INJECTED))]),
            "PYTHONUNBUFFERED": "1",
            "PYTHONBREAKPOINT": "rabbitry_breakpoint.stop",
        }

    def commands(self, shell: Mapping[str, str] = os.environ) -> list[Command]:
        """A command for each worker and program, and for beat; their directories are made."""
        shared, names = self.variables(shell), self._names()
        # By this name beat tells itself from the beats of other applications.
        celery = self.run / "celery"
        if not celery.exists():
            files.write(celery, pack.script(foreground.__name__).encode(), 0o600)
        found = []
        for service in self.description.services:
            for name in service.runtime_dirs:
                (self.run / name).mkdir(exist_ok=True)
            own = {name: moved(value, self._paths) for name, value in service.variables.items()}
            if service is self.description.services[0] and service.queues:
                consumed = [queue for one in self.description.services for queue in one.queues]
                own["RABBITRY_KNOWN_QUEUES"] = json.dumps(sorted({*self.queues, *consumed}))
            name = names.get(service.name, service.name.removeprefix("stack-"))
            found.append(Command(name, self._argv(service, celery), shared | own))
        return found

    def _names(self) -> dict[str, str]:
        """{service: its name in the log}, such as `worker`, `worker-mails`, `beat`, `web` and `web-2`."""
        app = self.stack.app
        names = {one.service: f"worker-{one.name}" if app.workers[1:] else "worker" for one in app.workers}
        names |= {app.beat.service: "beat"} if app.beat else {}
        for program in app.programs:
            free = (f"{program.name}-{number}" if number > 1 else program.name for number in count(1))
            names[program.service] = next(one for one in free if one not in (OWN, *names.values()))
        return names

    def _argv(self, service: Service, celery: Path) -> list[str]:
        program, *words = (moved(word, self.description.paths | self._paths) for word in service.command)
        if Path(program).name == "launch":
            return [sys.executable, "-IS", str(LAUNCH), *words]
        option, module, kind, *rest = words
        if kind == "beat":
            rest[rest.index("-s") + 1] = str(self.run / "schedule")
        else:
            # It would wait a second for other workers, which all start at the same time.
            rest.insert(0, "--without-mingle")
        return [self.python, str(celery), "--quiet", option, module, kind, *rest]
