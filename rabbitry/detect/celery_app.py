"""Finds the Celery application of a project, and its name for `celery -A`."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import PurePosixPath

from rabbitry.detect.parsing.source_files import (
    DOTTED,
    SourceFiles,
    at_import,
    imported,
    statements,
)

# Usual names of the file with the application, the clearest first.
NAMES = ("celery.py", "celery_app.py", "celeryapp.py", "make_celery.py", "celery_worker.py", "worker.py")
# Folders whose applications are only examples or tools.
EXAMPLES = {"example", "examples", "docs", "doc", "scripts", "benchmarks", "bench", "samples"}
# The most modules that are imported in search of the application.
TRIED = 5


@dataclass(frozen=True)
class CeleryApp:
    """A variable at the top level of a file that is a Celery application."""

    file: PurePosixPath
    name: str

    def module(self, files: SourceFiles) -> str:
        """The argument for `celery -A`, in which the name `app` can be left out."""
        path = files.path_of(self.file)
        module = ".".join(self.file.relative_to(path).with_suffix("").parts).removesuffix(".__init__")
        package, _, last = module.rpartition(".")
        if last == "celery" and self.name == "app" and self._is_imported_by_package(files):
            return package
        return module if self.name == "app" else f"{module}:{self.name}"

    def _is_imported_by_package(self, files: SourceFiles) -> bool:
        """Whether the package's __init__.py imports the application, as Celery's manual shows for Django."""
        package = files.tree(self.file.with_name("__init__.py"))
        return ("celery", 1) in imported(package)


@dataclass(frozen=True)
class Module:
    """An argument for `celery -A`, its file, and the folder that must be on Python's module search path."""

    argument: str
    file: PurePosixPath
    path: PurePosixPath


def stated(files: SourceFiles, argument: str, folder: PurePosixPath) -> Module | None:
    """Find the project's module that `celery -A ARGUMENT` loads when run in `folder`; else None.

    The argument may end with the application's name after a dot, and begin with folders of a container.
    """
    if not re.fullmatch(rf"{DOTTED.pattern}(:{DOTTED.pattern})?", argument):
        return None
    module, _, name = argument.partition(":")
    parts = module.split(".")
    readings = [(parts[at:], name) for at in range(max(len(parts) - 1, 1))]
    readings[1:1] = [(parts[:-1], parts[-1])] if len(parts) > 1 and not name else []
    others = sorted(
        {above for name in files.names for above in name.parents}, key=lambda path: (len(path.parts), path)
    )
    for paths in ([folder], others):
        for own, attribute in readings:
            for path in paths:
                file = files.file_of(".".join(own), path)
                if file and attribute.partition(".")[0].encode() in files.text(file):
                    return Module(":".join(filter(None, (".".join(own), attribute))), file, path)
    return None


def seen_from(files: SourceFiles, module: Module, folder: PurePosixPath) -> Module:
    """The module renamed for import from the parent folder `folder`; unchanged if that would not work."""
    packages = module.path.relative_to(folder).parts
    own = (files.file_of(name, module.path) for name, level in imported(files.tree(module.file)) if not level)
    if any(own) or "src" in packages or not all(map(str.isidentifier, packages)):
        return module
    return Module(".".join([*packages, module.argument]), module.file, folder)


def find(files: SourceFiles) -> list[CeleryApp]:
    """The Celery applications of a project, the most likely one first."""
    files_with_celery = [file for file in files.python(b"celery") if not _is_test(files, file)]
    factories = {name for file in files_with_celery for name in _factories(files.tree(file))}
    trees = {file: files.tree(file) for file in files_with_celery}
    apps = [
        CeleryApp(file, name)
        for file, tree in trees.items()
        for name in _assigned(tree.body, _classes(tree), factories)
    ]
    apps += [
        imported_app
        for file in files_with_celery
        for imported_app in _imported_apps(files, file, {app.name for app in apps})
    ]
    return sorted(dict.fromkeys(apps), key=lambda app: _rank(files, app))


def likely(files: SourceFiles) -> list[Module]:
    """The modules in which an import may show an application that `find` has missed, the likeliest first.

    Only usual names count, since the import of any other file might run a script.
    """
    names = (*NAMES, "__init__.py", "app.py", "tasks.py")
    usual = [file for file in files.python() if file.name in names and EXAMPLES.isdisjoint(file.parts)]
    usual = [file for file in usual if "celery" in f"{file} {files.decoded(file)}".lower()]
    usual.sort(key=lambda file: (file.name not in NAMES, len(file.parts), names.index(file.name)))
    return [Module(CeleryApp(file, "app").module(files), file, files.path_of(file)) for file in usual[:TRIED]]


def _is_test(files: SourceFiles, file: PurePosixPath) -> bool:
    """Whether a file has tests or their fixtures; a first application may well be called `test.py`."""
    if "test" not in str(file):
        return False
    modules = {module for module, _ in imported(files.tree(file))}
    return file.name == "conftest.py" or bool(modules & {"pytest", "unittest", "django.test"})


def _rank(files: SourceFiles, app: CeleryApp) -> tuple[bool, bool, int, int, str]:
    """The sort key of an application; the most likely one has the smallest."""
    calls = {
        node.attr
        for node in at_import(files.tree(app.file).body)
        if isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name) and node.value.id == app.name
    }
    is_example = not EXAMPLES.isdisjoint(app.file.parts[:-1])
    is_unconfigured = not calls and not _is_complete(files.tree(app.file))
    name_rank = NAMES.index(app.file.name) if app.file.name in NAMES else len(NAMES)
    return is_example, is_unconfigured, name_rank, len(app.file.parts), str(app.file)


def _is_complete(tree: ast.Module) -> bool:
    """Whether a module also creates the web application, whose settings the Celery application then has."""
    calls = (node.func for node in at_import(tree.body) if isinstance(node, ast.Call))
    return any(isinstance(call, ast.Name) and call.id in ("create_app", "make_app") for call in calls)


def _imported_apps(files: SourceFiles, file: PurePosixPath, names: set[str]) -> Iterator[CeleryApp]:
    """The Celery applications called one of `names` that `file` imports, if it also creates the web app."""
    tree = files.tree(file)
    if _is_complete(tree):
        for node in tree.body:
            if isinstance(node, ast.ImportFrom):
                imported_names = (alias.asname or alias.name for alias in node.names if alias.name in names)
                yield from (CeleryApp(file, name) for name in imported_names)


def _assigned(body: Iterable[ast.stmt], classes: set[str], factories: set[str]) -> Iterator[str]:
    """The variables that these statements assign a Celery application to."""
    for node in statements(body):
        if isinstance(node, ast.Assign | ast.AnnAssign) and _is_celery_app(node.value, classes, factories):
            targets = node.targets if isinstance(node, ast.Assign) else [node.target]
            yield from (target.id for target in targets if isinstance(target, ast.Name))


def _is_celery_app(value: ast.expr | None, classes: set[str], factories: set[str]) -> bool:
    """Whether an expression is a Celery app: a call of one of `classes` or `factories`, or `app.celery`."""
    if isinstance(value, ast.Call):
        called = _without_parameter(value.func)
        return called in classes or called.rpartition(".")[2] in ("Celery", *factories)
    if isinstance(value, ast.Attribute):
        return value.attr in ("celery", "celery_app")
    if isinstance(value, ast.Subscript) and isinstance(value.value, ast.Attribute):
        key = value.slice
        return value.value.attr == "extensions" and isinstance(key, ast.Constant) and key.value == "celery"
    return False


def _without_parameter(node: ast.expr) -> str:
    """The name of a class, also of one with a type parameter such as `Celery[Task]`."""
    return ast.unparse(node.value if isinstance(node, ast.Subscript) else node)


def _classes(tree: ast.Module) -> set[str]:
    """The names that a module has for the class Celery and its subclasses."""
    names = {"Celery"}
    for node in statements(tree.body):
        if isinstance(node, ast.ImportFrom) and node.module in ("celery", "celery.app", "celery.app.base"):
            names |= {alias.asname or alias.name for alias in node.names if alias.name == "Celery"}
        elif isinstance(node, ast.Import):
            names |= {
                f"{alias.asname or alias.name}.Celery" for alias in node.names if alias.name == "celery"
            }
        elif isinstance(node, ast.ClassDef) and names & set(map(_without_parameter, node.bases)):
            names.add(node.name)
    return names


def _factories(tree: ast.Module) -> Iterator[str]:
    """The functions of a module that create and return a Celery application."""
    classes = _classes(tree)
    for function in (node for node in statements(tree.body) if isinstance(node, ast.FunctionDef)):
        assigned = set(_assigned(function.body, classes, set()))
        returned = [node.value for node in ast.walk(function) if isinstance(node, ast.Return)]
        names = {value.id for value in returned if isinstance(value, ast.Name)}
        if assigned & names or any(_is_celery_app(value, classes, set()) for value in returned):
            yield function.name
