"""The commands and variables of a project that has no release: its own, unless its settings overrule them."""

from __future__ import annotations

import json
import os
import re
import shlex
from collections.abc import Collection, Iterator, Mapping, Sequence, Set
from dataclasses import asdict, dataclass, replace
from functools import cached_property
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host import files
from ansible_collections.rabbitry.stack.plugins.module_utils.in_application import dev_loader
from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import some_names
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv import requirements

from rabbitry.detect.dev_commands import Development, Kind, Start
from rabbitry.detect.workers import scheduler
from rabbitry.dev import differences, dotenv_files
from rabbitry.dev.addresses import BACKEND
from rabbitry.dev.commands import Command, Workplace
from rabbitry.dev.log import OWN
from rabbitry.dev_shared.own_broker import OwnBroker, Report
from rabbitry.env import variables
from rabbitry.stack.project_folder import SETTINGS

# The name under which the project's Python imports module_utils/in_application.
PACKAGE = "rabbitry_in_application"
# The variables of the stack's services by which workers record their tasks.
RECORDING = (
    "RABBITRY_TASK_OUTCOMES",
    "RABBITRY_RECORDS",
    "RABBITRY_KEEP_FAILED_ARGUMENTS",
    "RABBITRY_CA_FILE",
    "RABBITRY_DATA",
)
# Celery's own queue, which a worker of the settings has if they name none for it.
PLAIN_QUEUES = ["celery"]
# What `init` writes for an address that the user has to fill in.
PLACEHOLDER = re.compile(r"[\w+]+://")
# A Procfile is written for bash, as on Heroku; Debian's /bin/sh lacks `source`.
SHELL = ("/bin/bash", "--norc") if Path("/bin/bash").exists() else ("/bin/sh",)
NAMES_NODE = re.compile(r"\s(-n|--hostname)")


@dataclass(frozen=True, kw_only=True)
class AsItIs:
    """Builds the commands and variables with which `dev` runs a project unchanged from its own folder, using
    only the stack's servers. `stated` are the names of the variables in its settings file.

    `broker` is None until its first worker has reported the application. `port` is free for a web server.
    `needed` are those of Celery's variables for addresses without which its import fails. `needs_dotenv` is
    true if the import fails without the variables of `.env`, although the code seems to read that file.
    `has_neighbours` is true if the `dev` of another project may use the same broker.
    """

    place: Workplace
    project: Development
    stated: Set[str]
    broker: OwnBroker | None
    port: int
    needed: frozenset[str] = frozenset()
    needs_dotenv: bool = False
    has_neighbours: bool = False

    @property
    def module(self) -> str:
        """The argument for `celery -A`; "" if there is no Celery application."""
        return self.place.description.module if "stack_app_module" in self.stated else self.project.module

    @cached_property
    def own_variables(self) -> dict[str, str]:
        """The environment variables of the user's shell and of the project's `.env`."""
        return dotenv_files.read(self.place.dotenv, variables.users_own(os.environ))

    @cached_property
    def urls(self) -> dict[str, str]:
        """The stack's URLs for this project, by the variables BROKER and BACKEND."""
        return variables.urls(self.place.of_services())

    @cached_property
    def _of_settings(self) -> dict[str, str]:
        services = self.place.of_services()
        stated = {name: services[name] for name in self.place.description.stated if name in services}
        return {name: value for name, value in stated.items() if not PLACEHOLDER.fullmatch(value)}

    def _gets_dotenv(self, start: Start | None) -> bool:
        return bool(self.place.dotenv) and (self.needs_dotenv or not self.project.reads_dotenv(start))

    def variables(self, start: Start | None = None) -> dict[str, str]:
        """Return the environment for a process, by default for an import of the Celery application: the
        shell's variables, those of the settings, and the stack's URLs where these replace the project's.

        A process that reads `.env` itself gets only those of the file's variables that its line names.
        """
        place, services, own = self.place, self.place.of_services(), self.own_variables
        if not self._gets_dotenv(start):
            kept = {*variables.users_own(os.environ), *re.findall(r"\$\{?(\w+)", start.line if start else "")}
            own = {name: value for name, value in own.items() if name in kept}
        given = {name: services[name] for name in RECORDING if name in services} | self._of_settings
        path = [services["PYTHONPATH"], *map(str, self.project.paths)]
        given |= {"PYTHONPATH": os.pathsep.join(path), "RABBITRY_RESULT_BACKEND": self.urls[BACKEND]}
        given |= {name: self.urls[name] for name in self.needed}
        # The limit of open files stays that of the shell.
        given["RABBITRY_OPEN_FILES"] = ""
        return place.combined(own, given | dict(self.broker.variables if self.broker else {}))

    def commands(self) -> list[Command]:
        """Return the commands that `dev` starts: the workers, then beat and the other processes. The files
        that they need are written too.
        """
        self._write_for_loader()
        workers = list(self._workers())
        found: dict[str, Command] = {}
        is_default_name_taken = self.has_neighbours
        for number, command in enumerate((*workers, *self._beats(), *self._others())):
            name = command.name
            while name in (OWN, *found):
                name += "-2"
            more = {"RABBITRY_READY_FILE": str(self.place.run / f"{name[-80:]}.ready")}
            if is_worker := number < len(workers):
                more |= {} if found else {"RABBITRY_FIRST": "yes"}
                # Two workers of one name would share a control queue.
                node = f"{name}-{self.place.stack.app.name}" if self.has_neighbours else name
                more |= {"RABBITRY_NODE": node} if is_default_name_taken else {}
                is_default_name_taken |= not NAMES_NODE.search(command.shown)
            found[name] = replace(
                command, name=name, variables={**command.variables, **more}, is_worker=is_worker
            )
        return list(found.values())

    def differences(self, commands: Sequence[Command]) -> list[str]:
        """Lines that name each variable that the commands do not have from the user's shell."""
        replaced = self.broker.variables if self.broker else {}
        of_dotenv = {name: value for name, value in self.own_variables.items() if name not in replaced}
        origins = {str(SETTINGS): self._of_settings, str(self.place.dotenv): of_dotenv}
        return differences.of_variables(commands, os.environ, origins)

    def unconsumed(self, taken: Collection[str], sent: Sequence[str]) -> list[str]:
        """A sentence on the queues that the code names or has `sent` to, and that no worker has `taken`."""
        named = self.broker.report.unconsumed if self.broker else ()
        left = dict.fromkeys(name for name in (*named, *sent) if name not in taken)
        return [f"no worker takes the tasks of {some_names(left)}"] if left else []

    def notes(self) -> list[str]:
        """A sentence for each line of the Procfile or `.env` that is left out, and for idle settings."""
        lines = [
            f"left to you: {start.line}   # `{start.name}` in {start.origin}"
            if start.kind == "release"
            else f"not run: {start.line}   # `{start.name}` in {start.origin}; {reason}"
            for start in self._own
            if (reason := self._why_not(start))
        ]
        lines += self.project.unread_lines()
        if any(map(self._gets_dotenv, (None, *self._own, self._web))):
            lines += dotenv_files.unread(self.place.dotenv)
        if self.broker and self.broker.report.is_eager:
            lines.append("`task_always_eager` is on: tasks run in their sender, and reach no worker")
        if (report := self._report_for_beat) and not self._scheduler:
            unused = {
                "django": report.has_unused_table,
                "redbeat.RedBeatScheduler": report.has_unused_redbeat,
            }
            lines += [
                f"the project names no scheduler, so `{name}` does not run; for that one, write "
                f"`stack_app_scheduler: {name}` into {SETTINGS}"
                for name in filter(unused.get, unused)
            ]
        return lines

    def _why_not(self, start: Start) -> str:
        overruling = {"worker": "stack_workers", "web": "stack_programs", "other": "stack_programs"}
        if start.kind in ("release", "server"):
            return "the stack has that server"
        if overruling.get(start.kind) in self.stated or (start.kind == "beat" and not self._may_have_beat):
            return f"{SETTINGS} overrules it"
        is_for_production = start.kind == "web" and not Path(start.origin).suffix
        if is_for_production and self._has_runserver and "runserver" not in start.line:
            return "`runserver` is for development"
        return ""

    @cached_property
    def _own(self) -> list[Start]:
        return self.project.own_starts()

    @cached_property
    def _web(self) -> Start | None:
        return self.project.web_server(requirements.installed(self.place.venv).keys(), self.port)

    @property
    def _has_runserver(self) -> bool:
        return bool(self._web and "runserver" in self._web.line)

    @property
    def _may_have_beat(self) -> bool:
        return any(service.name.startswith("stack-beat") for service in self.place.description.services)

    def _taken(self, *kinds: Kind) -> list[Start]:
        return [start for start in self._own if start.kind in kinds and not self._why_not(start)]

    def _celery(self, name: str, words: list[str], origin: str) -> Start:
        """Celery's command without its banner, of which `dev` has said what matters."""
        line = shlex.join(["celery", "-q", "-A", self.module, *words])
        return Start(name, "beat" if words[0] == "beat" else "worker", line, self.place.folder, origin)

    def _workers(self) -> Iterator[Command]:
        if "stack_workers" in self.stated and self.module:
            services = [service for service in self.place.description.services if service.queues]
            named = json.dumps([queue for service in services for queue in service.queues])
            for service in services:
                words = [
                    word for word in self.place.words(service)[3:] if word not in ("-I", "rabbitry_probe")
                ]
                name = (
                    f"worker-{words[words.index('-n') + 1].partition('@')[0]}" if services[1:] else "worker"
                )
                rest = {"RABBITRY_LEAVES": named} if service.queues == PLAIN_QUEUES else {}
                yield self._command(self._celery(name, words, str(SETTINGS)), rest)
        elif own := self._taken("worker"):
            yield from map(self._command, own)
        elif self.module:
            origin = str(SETTINGS) if "stack_app_module" in self.stated else self.project.module_file
            # It would wait a second for other workers.
            start = self._celery("worker", ["worker", "-l", "INFO", "--without-mingle"], f"for {origin}")
            yield self._command(start, {"RABBITRY_LEAVES": "[]"})

    @property
    def _report_for_beat(self) -> Report | None:
        """The application's report, if it is known and `dev` has to choose beat's command."""
        has_own = self._taken("beat") or any(start.has_beat for start in self._taken("worker"))
        is_chosen = self.module and self._may_have_beat and not has_own
        return self.broker.report if self.broker and is_chosen else None

    @cached_property
    def _scheduler(self) -> tuple[str, str] | None:
        """The scheduler that the settings or the project's own command for beat name, and that file."""
        if stated := self.place.description.scheduler:
            return stated, str(SETTINGS)
        named = scheduler(self.project.layout.files, self.project.layout.deployments)
        return (named.text, f"as in {named.where}") if named else None

    def _beats(self) -> Iterator[Command]:
        yield from map(self._command, self._taken("beat"))
        if (report := self._report_for_beat) and (self._scheduler or report.has_schedule):
            name, origin = self._scheduler or ("", "for the application's schedule")
            words = [*(["-S", name] if name else []), "-s", str(self.place.run / "schedule")]
            yield self._command(self._celery("beat", ["beat", "-l", "INFO", *words], origin))

    def _others(self) -> Iterator[Command]:
        if "stack_programs" in self.stated:
            for service in (service for service in self.place.description.services if service.is_program):
                name = service.command[service.command.index("--program") + 1]
                yield self.place.program(service, name, self._with_loader(self.variables()), str(SETTINGS))
            return
        own = self._taken("web", "other")
        if self._web and not any(start.kind == "web" for start in own):
            own.insert(0, replace(self._web, origin=f"for {self._web.origin}"))
        for start in own:
            # As Heroku and foreman tell a web server its port.
            needs_port = start.kind == "web" and "PORT" not in {*self.own_variables, *self._of_settings}
            yield self._command(start, {"PORT": str(self.port)} if needs_port else {})

    def _command(self, start: Start, more: Mapping[str, str] = {}) -> Command:
        argv, given = in_shell(start.line, {**self._with_loader(self.variables(start)), **more})
        shown = f"{start.line}   # {start.origin}"
        return Command(start.name, argv, given, start.folder, shown, start.kind)

    def _write_for_loader(self) -> None:
        """Write the files that dev_loader.py reads."""
        run, broker = self.place.run, self.broker
        if not (run / PACKAGE).is_symlink():
            (run / PACKAGE).symlink_to(Path(dev_loader.__file__).parent)
        ours = {*self.needed, *(broker.variables if broker else ())}
        replaced = [key for key, name in dev_loader.ADDRESSES.items() if name in ours]
        chosen = {**asdict(broker.report), "announced": broker.url} if broker else {}
        files.write(run / dev_loader.EXPECTED, json.dumps({**chosen, "replaced": replaced}).encode(), 0o600)

    def _with_loader(self, given: Mapping[str, str]) -> dict[str, str]:
        """Return `given` plus the variables by which Celery imports dev_loader.py."""
        stack = self.place.stack
        included = [*filter(None, [given.get("CELERY_WORKER_INCLUDE")]), f"{PACKAGE}.dev_include"]
        return {
            **given,
            **({"RABBITRY_OWN_LOADER": given["CELERY_LOADER"]} if "CELERY_LOADER" in given else {}),
            "CELERY_LOADER": f"{PACKAGE}.dev_loader:loader",
            "CELERY_WORKER_INCLUDE": ",".join(included),
            **({"RABBITRY_CONFIRMS": "yes"} if stack.has_amqp and not stack.found else {}),
            "RABBITRY_DEV": str(self.place.run),
            "PYTHONPATH": f"{given['PYTHONPATH']}{os.pathsep}{self.place.run}",
        }


def in_shell(line: str, given: Mapping[str, str]) -> tuple[list[str], dict[str, str]]:
    """The arguments and variables with which a shell runs a command line that has the `given` variables.

    macOS removes `DYLD_*` when it starts its shell, so the shell sets them again from a copy.
    """
    names = [name for name in given if re.fullmatch(r"DYLD_\w+", name)]
    exports = "".join(f'export {name}="$RABBITRY_{name}"; ' for name in names)
    return [*SHELL, "-c", exports + line], {**given, **{f"RABBITRY_{name}": given[name] for name in names}}
