"""The folder of a site's own files, for a package that cannot start without them.

Such a package names a module of settings that it does not bring, and may have a function `setup`.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from importlib.metadata import Distribution, distributions
from pathlib import Path, PurePosixPath

from rabbitry.detect.parsing.source_files import SourceFiles, dotted, text_of

START, DJANGO = "start", "DJANGO_SETTINGS_MODULE"
NAMES_DJANGO_SETTINGS = re.compile(rf"""{DJANGO}["']\]?\s*[,=]\s*["']([\w.]+)["']""")
IMPORTS_SETTINGS = re.compile(r"^\s*from (\w*(?:config|settings)\w*) import \*", re.M)


@dataclass(frozen=True)
class Settings:
    """The settings module that an installed package expects its user to write. `defaults` names the package's
    module of default settings, which the user's module has to import if it is for Django.
    """

    module: str
    defaults: str
    is_django: bool
    variables: Mapping[str, str]
    """{variable by which the package finds the module: its value}."""


@dataclass(frozen=True)
class SiteFolder:
    """The folder that `new` writes for a package that cannot start without its user's settings. `setup` names
    the package's module with a function `setup()` to call first, or is "".
    """

    requirement: str
    settings: Settings
    setup: str
    commands: Sequence[str]

    @classmethod
    def of(cls, folder: Path, asked: str) -> SiteFolder | None:
        """The SiteFolder for the package installed in `folder`; None if it needs no settings module from its
        user. `asked` is the requirement as the user typed it, whose extras are kept.
        """
        package = next(iter(distributions(path=[str(folder)])), None)
        if package is None:
            return None
        files = SourceFiles.below(folder)
        settings, setup = _settings(files, package), next(_with_setup(files), "")
        extras = "".join(re.findall(r"\[.*?\]", asked))
        commands = sorted(package.entry_points.select(group="console_scripts").names, key=len)
        requirement = f"{package.name.replace('_', '-')}{extras}=={package.version}"
        return cls(requirement, settings, setup, commands) if settings else None

    def texts(self, module: str) -> dict[str, str]:
        """{name: text} of the folder's files; `module` is the package's argument for `celery -A`, or ""."""
        place, _, name = module.partition(":")
        start = [
            '"""Starts the package as its own command does. Workers, beat and Flower import this."""',
            "",
        ]
        start += [f"import {self.setup}", "", f"{self.setup}.setup()", ""] if self.setup else []
        start += [
            f"from {place} import {name or 'app'} as app" if place else "# from PACKAGE.celery import app"
        ]
        texts = {"requirements.txt": f"{self.requirement}\n", f"{START}.py": "\n".join([*start, ""])}
        defaults = self.settings.defaults
        where = f" The defaults are in the package's `{defaults}`." if defaults else ""
        imports = f"\nfrom {defaults} import *\n" if self.settings.is_django and defaults else ""
        return {**texts, f"{self.settings.module}.py": f'"""This site\'s settings.{where}"""\n{imports}'}

    def decisions(self, decided: Mapping[str, str]) -> dict[str, str]:
        """{inventory variable: its YAML lines} for deploying this folder: a copy of `decided`, the lines
        detected for the package, changed to use the folder's start module and settings.
        """
        lines = {**decided, "stack_app_module": f"stack_app_module: {START}"}
        # Django's own commands would skip the package's start-up.
        lines.pop("stack_app_release_commands", None)
        lines.pop("stack_app_django_settings", None)
        # The site's settings, which the user has yet to write, may name a result backend.
        lines.pop("stack_app_results", None)
        if self.settings.variables:
            _, _, others = decided.get("stack_app_environment", "").partition("\n")
            own = [f"  {name}: {value}" for name, value in self.settings.variables.items()]
            lines["stack_app_environment"] = "\n".join(["stack_app_environment:", *own, others]).rstrip()
        return lines

    def summary(self, folder: str, variables: str) -> Iterator[tuple[str, str]]:
        """Output rows ("edit", text) that tell the user what to add: settings in `folder`, and the migration
        command in the inventory file at the path `variables`.
        """
        yield "edit", f"{folder}/{self.settings.module}.py: the settings that its own manual asks for"
        command = f", by its command `{self.commands[0]}`" if self.commands else ""
        yield (
            "edit",
            f"{variables}: its migration in stack_app_release_commands{command} (docs/reference/packages.md)",
        )


def _settings(files: SourceFiles, package: Distribution) -> Settings | None:
    """Find the settings module that a package loads but neither it nor a dependency has; else None."""
    needed = {re.split(r"[^\w.-]", line)[0].lower().replace("-", "_") for line in package.requires or ()}
    # An extra may name the package itself.
    needed -= {file.parts[0].lower() for file in files.names}

    def is_missing(module: str) -> bool:
        return not files.file_of(module) and module.partition(".")[0].lower() not in needed

    for file in files.python(DJANGO.lower().encode()):
        for named in filter(is_missing, NAMES_DJANGO_SETTINGS.findall(files.decoded(file))):
            # A site cannot add a module to the installed package.
            module = "site_settings" if "." in named else named
            variables = {DJANGO: module, **_path_variables(files, module)}
            return Settings(module, _django_defaults(files), True, variables)
    for file in files.python(b"import *"):
        for module in filter(is_missing, IMPORTS_SETTINGS.findall(files.decoded(file))):
            if not files.file_of(module, file.parent):
                return Settings(module, _module(file), False, _path_variables(files, module))
    return None


def _django_defaults(files: SourceFiles) -> str:
    """The package's example of Django's settings, or else its largest module with them."""
    having = files.python(b"installed_apps")
    modules = [file for file in having if re.search(rb"(?m)^INSTALLED_APPS\b", files.text(file))]
    best = max(modules, key=lambda file: ("example" in file.name, len(files.text(file))), default=None)
    return _module(best) if best else ""


def _path_variables(files: SourceFiles, module: str) -> dict[str, str]:
    """{environment variable: "MODULE.py"} for each variable from which the package reads the path of the
    settings module `module`.
    """
    name = f"{module}.py"
    return {
        text_of(call.args[0]): name
        for file in files.python(name.lower().encode())
        for call in ast.walk(files.tree(file))
        if isinstance(call, ast.Call) and dotted(call.func).endswith(("getenv", "environ.get"))
        if len(call.args) == 2 and text_of(call.args[0])
        if any(text_of(part).endswith(name) for part in ast.walk(call.args[1]))
    }


def _with_setup(files: SourceFiles) -> Iterator[str]:
    """The packages at the top that have a function `setup` which needs no argument."""
    for file in files.names:
        if len(file.parts) == 2 and file.name == "__init__.py":
            functions = (node for node in files.tree(file).body if isinstance(node, ast.FunctionDef))
            if any(
                node.name == "setup" and len(node.args.args) == len(node.args.defaults) for node in functions
            ):
                yield file.parts[0]


def _module(file: PurePosixPath) -> str:
    return ".".join(file.with_suffix("").parts).removesuffix(".__init__")
