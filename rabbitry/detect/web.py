"""Finds the command of a project's web server, in the form in which `stack_programs` runs it."""

from __future__ import annotations

import ast
import os
import re
from collections.abc import Iterator, Sequence, Set
from dataclasses import dataclass
from pathlib import PurePosixPath

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.masking import may_be_secret

from rabbitry.detect.deployment.deployments import Deployments, Start
from rabbitry.detect.deployment.process import Command, Stage, stage_of
from rabbitry.detect.deployment.shell import SERVERS
from rabbitry.detect.parsing.source_files import SourceFiles, dotted, statements

# Options that the stack decides: the address, the account, the folders, TLS, where logs go, and reloading.
OF_THE_STACK = re.compile(
    r"-[bupegD]|--(bind|host|port|listen|uds|fd|unix-socket|user|group|pid|env|pythonpath|debug|daemon"
    r"|reload.*|.*dir|(env-|.*log-?|.*cert|.*key)file)"
)
NAMING = re.compile(r"-[cknug]|--(config|worker-class|name|user|group|pythonpath|.*dir)")
TARGET = re.compile(r"(?P<module>[A-Za-z_][\w./]*)(?P<name>:[\w.]+(\(.*\))?)?")
# {class of a web application: its protocol}, and {protocol: {package: its command}}, the best first.
CLASSES = {"FastAPI": "asgi", "Starlette": "asgi", "Litestar": "asgi", "Quart": "asgi", "Flask": "wsgi"}
COMMANDS = {
    "asgi": {"uvicorn": "uvicorn {}", "hypercorn": "hypercorn {}", "daphne": "daphne {}"},
    "wsgi": {
        "gunicorn": "gunicorn {}",
        "waitress": "waitress-serve {}",
        "uwsgi": "uwsgi --master --die-on-term --need-app --http-socket $ADDRESS --module {}",
    },
}
FACTORIES = re.compile(r"(create|make|get|build)_app(lication)?")
# Usual names of the file with the web application, the clearest first.
NAMES = ("wsgi.py", "asgi.py", "main.py", "app.py", "run.py", "server.py", "manage.py")


@dataclass(frozen=True)
class Web:
    """A web server's command, and the file of its application.

    `start` is the project's own command for a server; with `is_own` the words are taken from it. Unless
    the server `is_installed`, the command is only a proposal.
    """

    words: Sequence[str]
    application: PurePosixPath
    start: Start | None
    is_own: bool = False
    is_installed: bool = True

    @property
    def where(self) -> str:
        """The place that the command comes from."""
        return self.start.command.where if self.start and self.is_own else str(self.application)


@dataclass(frozen=True)
class Site:
    """What is needed to resolve a project's modules and commands: its files, the folder to deploy (`source`),
    the module search `paths`, its Python packages, and whether it uses Django.
    """

    files: SourceFiles
    source: PurePosixPath
    paths: Sequence[PurePosixPath]
    packages: Set[str]
    django: bool

    def file_of(self, module: str) -> PurePosixPath | None:
        """The file of a dotted module."""
        return next((file for path in self.paths if (file := self.files.file_of(module, path))), None)

    def module_of(self, file: PurePosixPath) -> str:
        """The dotted module of a file, "" if it cannot be imported."""
        below = [file.relative_to(path).with_suffix("").parts for path in self.paths if path in file.parents]
        parts = min(below, key=len, default=())
        return ".".join(parts).removesuffix(".__init__") if all(map(str.isidentifier, parts)) else ""


def rank(file: PurePosixPath) -> tuple[int, int, PurePosixPath]:
    """The sort key of a file; the one that most likely has the web application has the smallest."""
    return [*NAMES, file.name].index(file.name), len(file.parts), file


def is_server(command: Command) -> bool:
    """Whether a command starts a web server, one for development too."""
    is_flask = command.program in ("flask", "fastapi") and not {"run", "dev"}.isdisjoint(command.words)
    return command.program in (*SERVERS, "uwsgi") or is_flask or "runserver" in command.words


def find(site: Site, deployments: Deployments) -> Web | None:
    """The project's own web server command if it has that server, else one made for its app; or None."""
    starts = list(deployments.starts(is_server))
    for start in starts:
        is_installed = start.command.program.removesuffix("-serve") in site.packages
        if start.command.program in SERVERS and is_installed and (web := _stated(site, start)):
            return web
    first = starts[0] if starts else None
    found = applications(site, deployments)
    for file, protocol, target in found:
        for package, command in COMMANDS[protocol].items():
            if package in site.packages:
                return Web([word.format(target) for word in command.split()], file, first)
    for file, protocol, target in found[:1]:
        command = next(iter(COMMANDS[protocol].values()))
        return Web([word.format(target) for word in command.split()], file, first, is_installed=False)
    return None


def applications(site: Site, deployments: Deployments) -> list[tuple[PurePosixPath, str, str]]:
    """(file, "wsgi" or "asgi", `module:name`) of each web app, first those that a server command names."""
    named = {
        file for start in deployments.starts(is_server) for file in _files_in_command(site, start.command)
    }
    return list(_applications(site, named))


def _files_in_command(site: Site, command: Command) -> Iterator[PurePosixPath]:
    """The files that a server's command names, as in `flask --app shop run` or `fastapi run shop/api.py`."""
    flask_app = command.environment.get("FLASK_APP")
    for word in (*command.words[1:], *([flask_app.text] if flask_app else [])):
        if found := _target(site, word.rpartition("=")[2].removesuffix(".py")):
            yield found[1]


def _stated(site: Site, start: Start) -> Web | None:
    """The project's own web server command `start`, without secrets and the options that the stack sets, such
    as the address; None if it names no application of the project.
    """
    command, pending = start.command, list(start.command.words[1:])
    words, application = [command.program], None
    while pending:
        option, value = re.findall(r"(?s)(?:(--[^=]+|-\w)=?)?(.*)", pending.pop(0))[0]
        # The application may follow a switch, but not an option whose value can look like one.
        if option and not value and pending and not re.match("-.", pending[0]):
            value = pending.pop(0) if NAMING.fullmatch(option) or not _target(site, pending[0]) else ""
        if found := None if option or application else _target(site, value):
            value, application = found
        elif OF_THE_STACK.fullmatch(option) or "$" in value or may_be_secret(option, value):
            continue
        elif option in ("-c", "--config", "--log-config") and not value.startswith("python:"):
            file = command.place.file(site.files, value.removeprefix("file:"))
            if not file or not file.is_relative_to(site.source):
                continue
            value = os.path.relpath(file, site.source)
        words += [word for word in (option, value) if word]
    return Web(words, application, start, is_own=True) if application else None


def _target(site: Site, word: str) -> tuple[str, PurePosixPath] | None:
    """Resolve a word like `shop.wsgi:app` to (the word less container folders, its file); else None."""
    found = TARGET.fullmatch(word)
    parts = re.split(r"[./]", found["module"]) if found else []
    for at in range(len(parts) if found else 0):
        if found and (file := site.file_of(".".join(parts[at:]))):
            # Hypercorn takes a path, and puts the file's folder on the module search path.
            return ("/" if "/" in word else ".").join(parts[at:]) + (found["name"] or ""), file
    return None


def _applications(site: Site, named: Set[PurePosixPath]) -> Iterator[tuple[PurePosixPath, str, str]]:
    """(file, "wsgi" or "asgi", `module:name`) for each web application, those in the files `named` first."""
    names = [name for name in site.files.python() if not re.match(r"test|conftest", name.name)]
    names.sort(key=lambda path: (stage_of(path.parent) >= Stage.DEVELOPMENT, path not in named, rank(path)))
    if site.django:
        for name in names:
            if name.name in NAMES[:2] and (module := site.module_of(name)):
                yield name, name.stem, f"{module}:application"
        return
    names = [name for name in names if stage_of(name.parent) < Stage.DEVELOPMENT]
    protocol = next((protocol for name, protocol in CLASSES.items() if name.lower() in site.packages), "")
    made = re.compile(rf"\b({'|'.join(CLASSES)}|{FACTORIES.pattern})\(".encode())
    factories = []
    for name in (path for path in names if protocol and made.search(site.files.text(path))):
        for node in statements(site.files.tree(name).body) if (module := site.module_of(name)) else ():
            if isinstance(node, ast.Assign | ast.AnnAssign) and isinstance(node.value, ast.Call):
                called = dotted(node.value.func).rpartition(".")[2]
                target = node.targets[0] if isinstance(node, ast.Assign) else node.target
                # A factory that returns several things has the application first.
                target = target.elts[0] if isinstance(target, ast.Tuple) and target.elts else target
                if isinstance(target, ast.Name) and (called in CLASSES or FACTORIES.fullmatch(called)):
                    yield name, CLASSES.get(called, protocol), f"{module}:{target.id}"
            elif isinstance(node, ast.FunctionDef) and FACTORIES.fullmatch(node.name) and protocol == "wsgi":
                factories.append((name, protocol, f"{module}:{node.name}()"))
    yield from factories
