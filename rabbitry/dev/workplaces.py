"""Prepares where an application runs under `dev`: its folder, its packages and its commands."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files

from rabbitry.detect import own_settings
from rabbitry.detect.dev_commands import Development
from rabbitry.dev import app_search, dotenv_files
from rabbitry.dev.addresses import Addresses, Choice
from rabbitry.dev.as_it_is import AsItIs
from rabbitry.dev.commands import Workplace
from rabbitry.dev.folder import own_venv, up_to, working_folder
from rabbitry.dev.log import Log
from rabbitry.dev.packages import Packages
from rabbitry.dev_shared.own_broker import OwnBroker, Report
from rabbitry.env import description as descriptions
from rabbitry.errors import Fault
from rabbitry.found.environment import FoundEnvironment, others_in_dev
from rabbitry.projects import membership
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Stack
from rabbitry.stack.project_folder import SETTINGS

WEB_PORT = 8000

# When the stack's settings last changed, and each file that lists packages.
Stamp = tuple[float, dict[Path, float]]


class Workplaces:
    """Prepares the folder, packages and variables (a Workplace) with which `dev` runs one application, again
    after each change. `top` is the folder of the application's files.

    `run` is a temporary directory, and `debugger` the socket of debugger.py.
    """

    def __init__(
        self, environment: Environment, stack: Stack, run: Path, log: Log, debugger: Path | None
    ) -> None:
        self._environment, self._app, self._log = environment, stack.app.name, log
        self._run, self._debugger = run, debugger
        self._project = membership.run_as_it_is(environment, stack.app)
        self.top = Path(self._project.folder) if self._project else self._source_folder(stack)
        self._port = membership.free_ports([WEB_PORT], ())[str(WEB_PORT)]
        self._has_neighbours = isinstance(environment, FoundEnvironment) and bool(others_in_dev(environment))
        self._packages: Packages | None = None
        self._code: Development | None = None
        # What was last installed.
        self._followed: Stamp = (0.0, {})

    def _source_folder(self, stack: Stack) -> Path:
        source = descriptions.describe(self._environment, self._app).source.removeprefix("existing:")
        return working_folder(
            descriptions.local_path(self._environment, source), stack.app.module, Path.cwd()
        )

    def stamp(self) -> Stamp:
        """Return the modification times of the stack's settings and of the project's requirement files, which
        may lie outside the watched folder.

        FileNotFoundError while an editor replaces one.
        """
        lists = {path: path.stat().st_mtime for path in self._packages.lists} if self._packages else {}
        return descriptions.last_input_change(self._environment), lists

    def note_saved(self, saved: Sequence[Path]) -> None:
        """Read these files of the project again."""
        self._code = self._code and self._code.after(saved)

    def _development(self) -> Development:
        self._code = self._code or Development.below(self.top)
        return self._code

    def prepare(self, broker: OwnBroker | None, *, builds: bool = True) -> tuple[Workplace, AsItIs | None]:
        """Install the packages that have changed, and return the Workplace, with an AsItIs if the project
        runs unchanged from its own folder, else None.

        Without `builds` a project that has no environment gets none. StackError when that fails.
        """
        stack = Stack.load(self._environment.stack).only(self._app)
        if not self._project:
            place = self._workplace(stack, self.top, builds=True)
            reads_itself = place.dotenv and self._development().reads_dotenv()
            return replace(place, dotenv=None) if reads_itself else place, None
        stated = own_settings.stated(self._project.settings_file, as_it_is=True)
        for candidate in () if "stack_app_module" in stated else self._development().candidates():
            own = self._as_it_is(stack, candidate, stated, broker, builds=builds)
            if not Path(own.place.python).exists():
                break
            if not (failure := app_search.failure(own)):
                self._code = candidate
                return own.place, own
            self._log.say(f"tried `celery -A {own.module}`: {failure}")
        own = self._as_it_is(stack, self._development(), stated, broker, builds=builds)
        return own.place, own

    def no_application(self) -> Fault:
        """The fault of a project in which neither reading nor Celery's search has found an application."""
        settings = shlex.quote(str(self._project.settings_file if self._project else SETTINGS))
        hint = f"$EDITOR {settings}   # at its top write `stack_app_module: NAME`, as in `celery -A NAME`"
        return Fault(f"no Celery application was found in {self.top}", hint)

    def _as_it_is(
        self, stack: Stack, project: Development, stated: set[str], broker: OwnBroker | None, *, builds: bool
    ) -> AsItIs:
        folder = self._source_folder(stack) if "stack_app_source" in stated else project.folder
        has_code = bool(project.module or project.procfile or "stack_app_module" in stated)
        place = self._workplace(stack, folder, builds=builds and has_code)
        own = AsItIs(place=place, project=project, stated=stated, broker=broker, port=self._port)
        return replace(own, has_neighbours=self._has_neighbours)

    def _workplace(self, stack: Stack, folder: Path, *, builds: bool) -> Workplace:
        description = descriptions.describe(self._environment, self._app)
        top = self.top if self._project else None
        self._packages = Packages(self._environment, self._app, description, folder, self._log, top)
        if builds:
            now = self.stamp()
            venv, added = self._packages.prepare(follows=now != self._followed)
            self._followed = now
        else:
            venv, added = own_venv(folder, top=top) or self._run / "no-environment", []
        return Workplace(
            stack=stack,
            description=description,
            folder=folder,
            venv=venv,
            added=added,
            run=self._run,
            debugger=self._debugger,
            queues=[*stack.app.queues, *stack.app.further_queues, *self._reported_queues()],
            dotenv=dotenv_files.nearest(up_to(folder, self.top)),
        )

    def _reported_queues(self) -> list[str]:
        """Return the queues that the application's code had at the last `up` or `deploy`; the inventory may
        leave some of them to other workers.
        """
        reports = files.json_or_empty(self._environment.state / descriptions.REPORTS)
        return list(reports.get(self._app, {}).get("queues", ()))

    def choose(self, own: AsItIs, report: Report) -> tuple[AsItIs, Choice]:
        """Choose the project's broker and result backend from its worker's `report`, and save them for other
        commands. Returns `own` with these addresses, and the choice.
        """
        addresses = Addresses(self._environment, Stack.load(self._environment.stack), self._app, own.urls)
        choice = addresses.choose(report, own.own_variables.values(), own.needed)
        choice.broker.save(self._environment, self._app)
        return replace(own, broker=choice.broker), choice
