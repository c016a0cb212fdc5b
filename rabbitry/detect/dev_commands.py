"""Finds how a project is run on a developer's machine: its own commands, or else the usual ones."""

from __future__ import annotations

import ast
import os
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence, Set
from dataclasses import dataclass, field
from pathlib import Path, PurePosixPath
from typing import Literal

from rabbitry.detect import celery_app, web, workers
from rabbitry.detect.deployment import procfile
from rabbitry.detect.deployment.process import Command, Place, Stage, stage_of
from rabbitry.detect.deployment.shell import Shell
from rabbitry.detect.layout import Layout, layout_of
from rabbitry.detect.parsing.source_files import TOP, SourceFiles, text_of

Kind = Literal["worker", "beat", "web", "other", "release", "server"]

# Programs in whose place the stack's servers are.
SERVER = re.compile(r"(redis|valkey|rabbitmq)-server")
# A line of code or of a `.env` that names one of the two servers at this machine, with no login of its own.
DEFAULT_LOGIN = re.compile(
    r"^(?!\s*#)(?=.*(redis|amqp|rabbit|pika|broker|6379|5672)).*((?<!@)|(?<=guest@))(localhost|127\.0\.0\.1)"
    r"|^(?!\s*#).*\b(Strict)?Redis\(\)",
    re.I | re.M,
)
# The names in Python code by which a library reads `.env` without being told that file's name.
READER = re.compile(r"dotenv|^read_env$|^decouple\b", re.I)
# The same, or the file's name, anywhere in a command line or a file.
MENTION = re.compile(r"dotenv|read_env|decouple|(?<!\w)\.env(?![\w.])", re.I)
# The files that Django imports before it answers a request.
LOADED_BY_DJANGO = re.compile(
    r"(?:^|/)(?:__init__|manage|apps|models|admin|urls|[aw]sgi|settings(?:/\w+)?)\.py$"
)


@dataclass(frozen=True)
class Start:
    """A process that `dev` can start: its shell command, its folder, and the file it was derived from."""

    name: str
    kind: Kind
    line: str
    folder: Path
    origin: str
    has_beat: bool = False


@dataclass(frozen=True)
class Development:
    """Tells `dev` how to run a project locally, from reading the project's files without running them.

    `assumed` is the module with its Celery application, where the files do not show that.
    """

    layout: Layout
    assumed: celery_app.Module | None = None
    _readers: dict[frozenset[PurePosixPath], bool] = field(default_factory=dict, compare=False, repr=False)

    @classmethod
    def below(cls, root: Path) -> Development:
        return cls(layout_of(SourceFiles.below(root)))

    def after(self, saved: Sequence[Path]) -> Development:
        """The project after these files were saved. Its folders are searched again only if one has moved."""
        root = self._files.root
        names = [PurePosixPath(path.relative_to(root)) for path in saved if path.is_relative_to(root)]
        is_new_package = any(name.name == "__init__.py" and name not in self._files.names for name in names)
        if is_new_package or not (root / self.module_file).exists():
            return self.below(root)
        return Development(layout_of(self._files.after(names), self.assumed), self.assumed) if names else self

    def candidates(self) -> Iterator[Development]:
        """The project with each likely module as its Celery application; none if it has a worker already."""
        if not self.module and not any(start.kind == "worker" for start in self.own_starts()):
            for module in celery_app.likely(self._files):
                yield Development(layout_of(self._files, module), module)

    @property
    def _files(self) -> SourceFiles:
        return self.layout.files

    @property
    def module(self) -> str:
        """The argument for `celery -A`; "" if the project has no Celery application."""
        return self.layout.module.argument if self.layout.module else ""

    @property
    def module_file(self) -> str:
        return str(self.layout.module.file) if self.layout.module else ""

    @property
    def folder(self) -> Path:
        """Where the project's commands run: the folder with its modules, or the one above `src`."""
        path = self.layout.module.path if self.layout.module else TOP
        is_below = path.name == "src" and path / "manage.py" not in self._files.names
        return self._files.root / (path.parent if is_below else path)

    @property
    def paths(self) -> list[Path]:
        """The folders that must be on Python's module search path."""
        return [self._files.root / path for path in self.layout.paths]

    @property
    def procfile(self) -> PurePosixPath | None:
        """The Procfile for development, or else the plain one, in the project's top or beside its code."""
        folders = (TOP, PurePosixPath(self.folder.relative_to(self._files.root)))
        found = [name for name in procfile.names(self._files) if name.parent in folders]
        own = (
            name for name in found if re.fullmatch(r"\.(dev|devel|develop|development|local)", name.suffix)
        )
        return next(own, None) or next((name for name in found if not name.suffix), None)

    def own_starts(self) -> list[Start]:
        """A Start for each line of the project's Procfile, with its command unchanged; [] without one."""
        if not (file := self.procfile):
            return []
        folder = self._files.root / file.parent
        return [
            Start(name.text, _kind(name.text, commands), line, folder, str(file), _has_beat(commands))
            for name, line in procfile.lines_of(self._files, file)
            for commands in [Shell(self._files, file, Place.at(file.parent)).read(line)]
        ]

    def unread_lines(self) -> list[str]:
        """A sentence for each line of the Procfile that is neither a process nor a comment."""
        if not (file := self.procfile):
            return []
        if not (text := self._files.instructions(file)) and file in self._files.unreadable:
            return [f"not read: {file}, since {self._files.unreadable[file]}"]
        read = {name.line for name, _ in procfile.lines_of(self._files, file)}
        return [
            f"not run: line {number} of {file} is not like `worker: celery -A shop worker`"
            for number, line in enumerate(text.split("\n"), 1)
            if number not in read and re.match(r"\s*[^\s#]", line)
        ]

    def reads_dotenv(self, start: Start | None = None) -> bool:
        """Whether a process reads `.env` itself: by its line, a script that this names, or the code that the
        script or the Celery application imports.
        """
        files, named = self._files, frozenset[PurePosixPath]()
        if start:
            folder = PurePosixPath(os.path.relpath(start.folder, files.root))
            words = [folder / word for word in re.findall(r"[\w./-]+", start.line)]
            named = files.names & {*words, PurePosixPath(start.origin.removeprefix("for "))} - {self.procfile}
            scripts = [files.decoded(name) for name in named if name.suffix != ".py"]
            if any(MENTION.search(re.sub(r"(?m)(^|\s)#.*", "", text)) for text in (start.line, *scripts)):
                return True
        entries = {name for name in named if name.suffix == ".py"}
        key = frozenset(entries | ({self.layout.module.file} if self.layout.module else set()))
        if key not in self._readers:
            loaded = files.loaded(key, self.layout.paths)
            likely = (name for name in loaded if MENTION.search(files.text(name).decode(errors="replace")))
            self._readers[key] = any(_reads_dotenv(files.tree(name)) for name in likely)
        return self._readers[key]

    def unloaded_app(self) -> list[str]:
        """A sentence if a Django project uses `shared_task`, and Django's start does not import celery.py."""
        files, module = self._files, self.layout.module
        if not module or module.file.name != "celery.py" or ".celery" not in module.argument:
            return []
        if b"DJANGO_SETTINGS_MODULE" not in files.text(module.file) or not files.python(b"shared_task"):
            return []
        start = [name for name in files.names if LOADED_BY_DJANGO.search(str(name))]
        # `AppConfig.ready` may import it too.
        in_function = re.compile(rf"(?m)^ +(?:from|import) {re.escape(module.argument.partition(':')[0])}\b")
        loaded = files.loaded(start, self.layout.paths, by_name=False)
        if module.file in loaded or any(in_function.search(files.decoded(name)) for name in start):
            return []
        return [
            f"{module.file.with_name('__init__.py')} does not import the Celery application, so the web "
            "server sends a `@shared_task` without your Celery settings; add there: "
            f"from .celery import {module.argument.partition(':')[2] or 'app'} as celery_app"
        ]

    def web_server(self, packages: Set[str], port: int) -> Start | None:
        """The web framework's development server on `port`, or None; `packages` are those installed."""
        places = [PurePosixPath(path.relative_to(self._files.root)) for path in (self.folder, *self.paths)]
        for manage in (place / "manage.py" for place in (*places, TOP)):
            if manage in self._files.names and b"django" in self._files.text(manage):
                # `dev` restarts it itself.
                line = f"python manage.py runserver --noreload 127.0.0.1:{port}"
                return Start("web", "web", line, self._files.root / manage.parent, str(manage))
        site = web.Site(self._files, self.layout.source, self.layout.paths, packages, django=False)
        applications = web.applications(site, self.layout.deployments)
        if applications and (script := self._start_script({target for _, _, target in applications})):
            line = shlex.join(["python", script.name])
            return Start("web", "web", line, self._files.root / script.parent, str(script))
        for file, protocol, target in applications:
            if protocol == "wsgi":
                line = f"flask --app '{target}' run --no-reload --port {port}"
            elif "uvicorn" in packages:
                line = f"uvicorn {target} --port {port}"
            else:
                continue
            return Start("web", "web", line, self.folder, str(file))
        return None

    def _start_script(self, targets: Set[str]) -> PurePosixPath | None:
        """The project's script that serves one of the web apps `targets` (`module:name`), or None."""
        names = {"app", "uvicorn", *(target.partition(":")[2] for target in targets)}
        for file in sorted(self._files.python(b".run("), key=web.rank):
            if self._files.root / file.parent == self.folder and file.name != "__init__.py":
                calls = (node for node in _when_run(self._files.tree(file)) if isinstance(node, ast.Call))
                if any(_serves(call, names) for call in calls):
                    return file
        return None

    def default_login(self, dotenv_files: Mapping[str, str]) -> str:
        """The first `file:line` that seems to use RabbitMQ's or Redis's default login; else ""."""
        for name, text in (*dotenv_files.items(), *self._code()):
            if found := DEFAULT_LOGIN.search(text):
                return f"{name}:{text.count(chr(10), 0, found.start()) + 1}"
        return ""

    def _code(self) -> Iterator[tuple[str, str]]:
        names = [name for name in self._files.names if name.suffix == ".py"]
        for name in sorted(names, key=lambda name: (str(name) != self.module_file, len(name.parts), name)):
            if stage_of(name) != Stage.PRODUCTION and not name.name.startswith(("test", "conftest")):
                yield str(name), self._files.text(name).decode(errors="replace")


def _reads_dotenv(tree: ast.Module) -> bool:
    """Whether a module names the file `.env` or a reader of it, outside of comments and prose."""
    return any(
        text_of(node).rpartition("/")[2] == ".env"
        or any(READER.search(getattr(node, part, None) or "") for part in ("attr", "arg", "module"))
        or (isinstance(node, ast.alias) and READER.search(node.name))
        for node in ast.walk(tree)
    )


def _when_run(tree: ast.Module) -> Iterator[ast.AST]:
    """What stands below `if __name__ == "__main__"`."""
    for node in tree.body:
        if isinstance(node, ast.If) and "__main__" in ast.unparse(node.test):
            yield from ast.walk(node)


def _serves(call: ast.Call, names: Set[str]) -> bool:
    """Whether a call starts a web server, like `app.run()` or `socketio.run(app)` with `app` in `names`."""
    owner, _, method = ast.unparse(call.func).rpartition(".")
    return method == "run" and not names.isdisjoint([owner, *map(ast.unparse, call.args[:1])])


def _has_beat(commands: Sequence[Command]) -> bool:
    return any(workers.is_beat(workers.from_celery_on(command)) for command in commands)


def _kind(name: str, commands: Sequence[Command]) -> Kind:
    """What a line of a Procfile starts."""
    if name == "release":
        return "release"
    if any(map(workers.hands_over_to_worker, commands)):
        return "worker"
    if _has_beat(commands):
        return "beat"
    if any(SERVER.fullmatch(command.program) for command in commands):
        return "server"
    if name == "web" or any(map(web.is_server, commands)):
        return "web"
    return "beat" if "beat" in name else "worker" if "worker" in name else "other"
