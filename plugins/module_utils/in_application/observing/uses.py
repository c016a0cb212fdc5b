"""Imports an application as the trial of `up` does, but harmlessly, and reports what it has used.

Arguments: the module as for `celery -A`, the project's top folder, an empty folder, and the modules of its
web server. The file RESULT in that folder gets the JSON of `Uses`, which has no value of a variable.
"""

from __future__ import annotations

import json
import os
import pkgutil
import re
import sys
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from importlib import import_module, metadata
from importlib.util import find_spec
from pathlib import Path, PurePath
from typing import Any
from urllib.parse import urlsplit

from ..addresses import addresses_of, setting_tables
from ..late_handlers import imported_app
from ..stack_servers import place_of
from ..writes import attributes, django_folders, named_folders, real_path
from . import harmless

RESULT = "uses.json"
LOCAL_URL = re.compile(r"\w[\w+]*://(?:[^/@]*@)?(?:localhost|127\.0\.0\.1):(\d+)")
# Settings whose addresses are those of browsers, or are replaced by the stack.
NOT_CONNECTED = re.compile(r"origin|cors|csrf|allowed|redirect|broker|result_?backend", re.I)


@dataclass
class Uses:
    """What an import has used. A place is `file:line` in the project; a path is absolute."""

    python: str = ""
    error: str = ""
    """Why the import has ended early."""
    refused: list[str] = field(default_factory=list)
    django_settings: str = ""
    broker: str = ""
    """The scheme of the address that the application has for its broker."""
    has_backend: bool = False
    database: str = ""
    """The scheme of the SQL database for which the application holds a client."""
    is_application: bool = False
    """Whether the module has more than the empty application that Celery makes in any process."""
    talks_to_broker: bool = False
    """Whether the import itself has tried to connect to the broker."""
    modules: list[str] = field(default_factory=list)
    """The project's files, relative to its top, in the order of their import."""
    packages: dict[str, list[str]] = field(default_factory=dict)
    """{installed package: its requirements}"""
    provided: dict[str, list[str]] = field(default_factory=dict)
    """{top-level module that is not the project's: the installed packages that have it}"""
    named_code: list[str] = field(default_factory=list)
    """The modules and classes of installed packages that settings name, as in Django's MIDDLEWARE."""
    compiled: list[str] = field(default_factory=list)
    """The installed packages that this machine has compiled, for lack of a wheel; known only on Linux."""
    commands: list[str] = field(default_factory=list)
    """Those of the installed packages."""
    variables: dict[str, str] = field(default_factory=dict)
    """{variable that was asked for: place}"""
    fields: dict[str, str | None] = field(default_factory=dict)
    """{variable of one of pydantic's classes of settings: its default in the code, None without one}"""
    read: dict[str, str] = field(default_factory=dict)
    """{path that was read: place}"""
    named: dict[str, str] = field(default_factory=dict)
    """{path that exists: the setting that names it}"""
    databases: list[str] = field(default_factory=list)
    """The files of SQLite that were opened, or that a setting names, by an absolute path."""
    written: list[str] = field(default_factory=list)
    """The paths that were written, or that settings name for writing."""
    made: list[str] = field(default_factory=list)
    """The folders that exist, and that the import would have made otherwise."""
    programs: dict[str, str] = field(default_factory=dict)
    """{program that was started: place}"""
    ports: dict[str, str] = field(default_factory=dict)
    """{port of this machine that was connected to, or that the code holds a client for: place or setting}"""
    named_ports: dict[str, str] = field(default_factory=dict)
    """{port of this machine: the setting with its address}"""


class Watch:
    """Records in `uses` what the code of the project in the folder `top` does."""

    def __init__(self, top: str) -> None:
        self.top = top + os.sep
        self.uses = Uses(python="{}.{}".format(*sys.version_info))

    def own(self, file: object) -> str:
        """The path of a module's file from the project's top; "" if it is not the project's."""
        name = str(file)
        is_own = name.startswith(self.top) and "site-packages" not in name
        return name[len(self.top) :] if is_own and not name.startswith(sys.base_prefix + "/lib/") else ""

    def place(self) -> str:
        """The project's line that has caused the present call; "" if that is the import of a package."""
        frame: Any = sys._getframe()
        while frame and "importlib._bootstrap" not in frame.f_code.co_filename:
            if file := self.own(frame.f_code.co_filename):
                return f"{file}:{frame.f_lineno}"
            frame = frame.f_back
        return ""

    def begin(self) -> None:
        """From now on, record files, programs, connections and variables."""
        sys.addaudithook(self._hear)
        watch, plain = self, type(os.environ)

        def note(name: str) -> None:
            if name not in watch.uses.variables and (place := watch.place()):
                watch.uses.variables[str(name)] = place

        class Name(str):
            # Libraries such as Dynaconf take all variables that have their prefix.
            def startswith(self, prefix: Any, *limits: Any) -> bool:
                if (is_match := super().startswith(prefix, *limits)) and not "".startswith(prefix):
                    note(self)
                return is_match

            def __reduce_ex__(self, protocol: Any) -> Any:
                return str, (str(self),)

        # No audit event tells of a read of the environment.
        class Watched(plain):  # type: ignore[misc,valid-type]
            def __iter__(self) -> Iterator[str]:
                return map(Name, super().__iter__())

            def __getitem__(self, name: str) -> str:
                # A loop over all variables, as for a copy, is no use of one.
                if not isinstance(name, Name):
                    note(name)
                return str(super().__getitem__(name))

        os.environ.__class__ = Watched

    def _hear(self, event: str, arguments: tuple[Any, ...]) -> None:
        uses = self.uses
        if event == "open" and not isinstance(arguments[0], int):
            if place := self.place():
                uses.read.setdefault(os.path.abspath(os.fsdecode(arguments[0])), place)  # noqa: PTH100
        elif words := harmless.command_of(event, arguments):
            if (place := self.place()) and not harmless.is_called_by(*harmless.DESCRIBING):
                uses.programs.setdefault(words[0], place)
        elif event in ("socket.connect", "socket.getaddrinfo"):
            address = arguments[1] if event == "socket.connect" else arguments
            is_port = isinstance(address, tuple) and str(address[1]).isdigit() and int(address[1])
            if harmless.is_called_by("kombu.connection"):
                uses.talks_to_broker = True
            elif is_port and place_of(address[0], 0)[0] == "127.0.0.1":
                uses.ports.setdefault(str(address[1]), self.place())

    def add_modules(self) -> None:
        """Record the project's modules, and the installed packages."""
        uses, modules = self.uses, sys.modules.copy()
        files = (self.own(attributes(module).get("__file__")) for module in modules.values())
        uses.modules = [file for file in dict.fromkeys(files) if file.endswith(".py")]
        for package in metadata.distributions():
            # One with damaged metadata must not hide the others.
            with suppress(Exception):
                name = package.metadata["Name"]
                uses.packages[name] = package.requires or []
                uses.commands += [one.name for one in package.entry_points if one.group == "console_scripts"]
                tops = set(re.findall(r"(?m)^(\w+)[/.]", package.read_text("RECORD") or ""))
                # An index takes no wheel with this tag.
                if re.search(r"(?m)^Tag: \S+-linux_", package.read_text("WHEEL") or ""):
                    uses.compiled.append(name)
                for top in filter(_is_installed, tops):
                    uses.provided.setdefault(top, []).append(name)

    def add_fields(self) -> None:
        """Record the variables of pydantic's settings, which reads them from a copy of all."""
        kinds = [*filter(None, [attributes(sys.modules.get("pydantic_settings")).get("BaseSettings")])]
        for kind in kinds:
            kinds += kind.__subclasses__()
            file = self.own(attributes(sys.modules.get(kind.__module__)).get("__file__"))
            for name, one in kind.model_fields.items() if file else ():
                alias, options = one.validation_alias, kind.model_config
                variable = alias if isinstance(alias, str) else options.get("env_prefix", "") + name
                variable = variable if options.get("case_sensitive") else variable.upper()
                is_hidden = hasattr(one.default, "get_secret_value")
                default = one.default.get_secret_value() if is_hidden else one.default
                text = (
                    str(default) if isinstance(default, (str, int)) or "Dsn" in type(default).__name__ else ""
                )
                self.uses.variables[variable] = f"{file}:0"
                self.uses.fields[variable] = None if one.is_required() else text

    def _is_code(self, text: str, setting: str) -> bool:
        """Whether the value of a setting names a module of an installed package, or something in one."""
        top, _, inner = text.partition(".")
        if top not in self.uses.provided or not inner:
            return top in self.uses.provided and setting.endswith("APPS")
        folders = getattr(find_spec(top), "submodule_search_locations", None) or []
        below = {*attributes(sys.modules.get(top)), *(one.name for one in pkgutil.iter_modules(folders))}
        return inner.partition(".")[0] in below

    def add_settings(self, app: Any) -> None:
        """Record the paths and the addresses of this machine that the application's settings have."""
        uses, django = self.uses, sys.modules.get("django.conf")
        uses.broker = urlsplit(str(app.conf.broker_url or "")).scheme
        uses.has_backend = bool(app.conf.result_backend or app.backend_cls)
        uses.written += filter(None, map(real_path, named_folders()))
        tables = [*setting_tables(app)]
        if django and django.settings.configured:
            uses.django_settings = str(django.settings.SETTINGS_MODULE or "")
            folders = [*django_folders(django.settings), django.settings.STATIC_ROOT]
            uses.written += filter(None, map(real_path, folders))
            tables.append(("", {"DATABASES": django.settings.DATABASES, "CACHES": django.settings.CACHES}))
            own = [one for one in django.settings.DATABASES.values() if "sqlite" in str(one.get("ENGINE"))]
            uses.databases += [str(one["NAME"]) for one in own if str(one.get("NAME")).startswith("/")]
        for prefix, table in tables:
            for name, value in table.items():
                is_used = not str(name).startswith("__") and (prefix != "$" or name in uses.variables)
                for text in _texts(value) if is_used else ():
                    setting = f"{prefix.lstrip('$')}{name}"
                    path = re.sub(r"^[\w+]*(sqlite[\w+]*:///|file://)", "", text)
                    if path.startswith("/") and "sqlite" in text[: -len(path)]:
                        uses.databases.append(path.partition("?")[0])
                    elif prefix != "$" and self._is_code(text, setting):
                        uses.named_code.append(text)
                    elif path.startswith("/") and os.path.lexists(path):
                        uses.named.setdefault(os.path.normpath(path), setting)
                    elif (url := LOCAL_URL.match(text)) and not NOT_CONNECTED.search(setting):
                        uses.named_ports.setdefault(url[1], setting)
        for address in addresses_of(app):
            uses.database = uses.database or (address.scheme if address.is_needed else "")
            if address.place[0] == "127.0.0.1" and address.place[1]:
                ports = uses.ports if address.is_needed else uses.named_ports
                ports.setdefault(str(address.place[1]), address.name)


def _is_installed(top: str) -> bool:
    """Whether this name imports an installed package's module, and not the project's or Python's."""
    with suppress(ImportError, ValueError):
        spec = find_spec(top)
        return bool(spec and "-packages/" in str(spec.origin or spec.submodule_search_locations))
    return False


def _texts(value: object, depth: int = 4) -> Iterator[str]:
    """The texts and paths in a value. `isinstance` would evaluate lazy objects."""
    kind: type = type(value)
    inner: Any = value
    if issubclass(kind, (str, PurePath)):
        yield str(value)
    elif depth and kind in (dict, list, tuple) and len(inner) < 1000:
        for one in inner.values() if kind is dict else inner:
            yield from _texts(one, depth - 1)


def main(module: str, top: str, folder: str, *of_web: str) -> None:
    watch, scratch = Watch(top), harmless.Scratch(folder)
    uses, app = watch.uses, None
    watch.begin()
    scratch.begin()
    try:
        app = imported_app(module)
        uses.is_application = app.main != "default" or any(name[:7] != "celery." for name in app.tasks)
        for name in of_web:
            # The workers run without it.
            with suppress(Exception, SystemExit):
                import_module(name)
    except (Exception, SystemExit) as error:
        uses.error = f"{type(error).__name__}: {error}"
        # No hook tells of the connection that a driver in C was refused.
        harmless.REFUSED += ["a connection"] if re.search(r"(?i)\bconnect(ion)?\b", str(error)) else []
    uses.refused = list(dict.fromkeys(harmless.REFUSED))
    watch.add_modules()
    with suppress(Exception):
        watch.add_fields()
    with suppress(Exception):
        # An import that has ended early has often made its application by then.
        watch.add_settings(app or sys.modules["celery"].current_app)
    uses.written += scratch.written
    uses.databases += scratch.databases
    uses.made = scratch.folders
    Path(folder, RESULT).write_text(json.dumps(vars(uses)), encoding="utf-8")
    # Neither a thread nor an exit handler of the application may run on.
    os._exit(0)


if __name__ == "__main__":
    main(*sys.argv[1:])
