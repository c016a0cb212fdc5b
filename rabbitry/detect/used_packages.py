"""Compares the Python packages that a project uses with those that a release gets."""

from __future__ import annotations

import ast
import enum
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from contextlib import suppress
from dataclasses import dataclass
from pathlib import PurePosixPath

from ansible_collections.rabbitry.stack.plugins.module_utils.in_application.observing.uses import Uses
from ansible_collections.rabbitry.stack.plugins.module_utils.virtualenv.requirements import normalised
from ansible_collections.rabbitry.stack.plugins.plugin_utils.source.needs import Need
from packaging.requirements import InvalidRequirement, Requirement

from rabbitry.detect import packages
from rabbitry.detect.installation import Installation
from rabbitry.detect.parsing.source_files import SourceFiles, is_main

# A switch that is off on a server, and the values that say so.
FOR_DEVELOPMENT = re.compile(r"DEBUG|\bdebug|TESTING|TYPE_CHECKING")
OFF = ("", "0", "false", "no", "none", "off")
# What runs the code in it only sometimes.
BRANCHES = (ast.If, ast.IfExp, ast.Match, ast.FunctionDef, ast.AsyncFunctionDef)


class Use(enum.IntEnum):
    """How much a line of code depends on a package."""

    ALWAYS = 0
    SOMETIMES = 1
    # Below `try` or `with`, where the code may go on without it.
    TRIED = 2


@dataclass(frozen=True)
class ReleasePackages:
    """The packages of a release: those that `installed` chooses in the folder `home`, and what they require.

    `uses` has the packages of the working environment, and is empty where only the `files` could be read.
    """

    files: SourceFiles
    home: PurePosixPath
    installed: Installation
    uses: Uses

    def brought(self) -> set[str]:
        """The names of these packages."""
        requires = {normalised(name): texts for name, texts in self.uses.packages.items()}
        return _with_requirements({*self.installed.required_names(self.files, self.home), "redis"}, requires)

    def compiled(self) -> list[str]:
        """Those that had no wheel for the working environment."""
        return sorted(self.brought().intersection(map(normalised, self.uses.compiled)))

    def add_used(self, loaded: Sequence[PurePosixPath]) -> list[Need]:
        """Choose the groups and extras with the installed packages that the files `loaded` use.

        Returns a need for each package that none has; it is optional if the code uses it only sometimes.
        """
        brought, named = self.brought(), {*self.uses.named_code}
        places: dict[str, list[tuple[Use, str]]] = {}
        # Without Celery the list was not understood.
        for file in loaded if "celery" in brought and self.uses.provided else ():
            for module, line, use in _modules(self.files.tree(file), named, Use.ALWAYS):
                having = {*map(normalised, self.uses.provided.get(module.partition(".")[0], ()))}
                if having and having.isdisjoint(brought):
                    places.setdefault(min(having), []).append((use, f"{file}:{line}"))
        of_tools = packages.for_development(self.files, self.home) if places else set()
        needs: list[Need] = []
        for name, found in places.items():
            use, at = min(found, key=lambda place: place[0])
            if use == Use.ALWAYS and max(found)[0] < Use.TRIED:
                needs.append({"kind": "package", "name": name, "at": at})
            elif use < Use.TRIED and name not in of_tools:
                needs.append({"kind": "package", "name": name, "at": at, "optional": True})
        for need in needs:
            self.installed.add(self.files, self.home, need["name"])
        brought = self.brought()
        return [need for need in needs if need["name"] not in brought]

    def add_one_of(self, names: Sequence[str], at: str) -> list[Need]:
        """Choose a group or an extra with one of the packages `names`, unless the release has one already.

        Returns the need of the place `at` if the working environment shows that the release has none.
        """
        working = {*map(normalised, self.uses.packages)}
        names = sorted(names, key=lambda name: name not in working)
        for name in names:
            if self.brought().isdisjoint(names):
                # The files alone do not show that a listed package requires one of them.
                self.installed.add(self.files, self.home, name, is_guess=not working)
        brought = self.brought()
        is_lacking = working and "celery" in brought and brought.isdisjoint(names)
        return [{"kind": "package", "name": names[0], "at": at}] if is_lacking else []


def _modules(node: ast.AST, named: Set[str], use: Use) -> Iterator[tuple[str, int, Use]]:
    """(module, line, use) for each import in a `node` of that `use`, and for each text that is `named`."""
    children: Iterable[ast.AST] = ast.iter_child_nodes(node)
    match node:
        case ast.Import(aliases):
            yield from ((alias.name, node.lineno, use) for alias in aliases)
        case ast.ImportFrom(str(module), _, 0):
            yield module, node.lineno, use
        case ast.Constant(str(text)) if text in named:
            yield text, node.lineno, use
        case ast.Try(_, [_, *_]) | ast.With():
            use = Use.TRIED
        case ast.If(test, _, otherwise) if is_main(node) or _on_server(test) is False:
            children = otherwise
        case ast.If(test, body) if _on_server(test):
            children = body
    for child in children:
        yield from _modules(child, named, max(use, Use.SOMETIMES) if isinstance(node, BRANCHES) else use)


def _on_server(test: ast.expr) -> bool | None:
    """Whether a condition holds where the switches for development are off; None if they do not decide it."""
    if not FOR_DEVELOPMENT.search(ast.unparse(test)):
        return None
    match test:
        case ast.UnaryOp(ast.Not(), operand):
            return None if (holds := _on_server(operand)) is None else not holds
        case ast.BoolOp(operator, operands):
            deciding, results = isinstance(operator, ast.Or), {*map(_on_server, operands)}
            return deciding if deciding in results else None if None in results else not deciding
        case ast.Compare(_, [ast.Lt() | ast.LtE() | ast.Gt() | ast.GtE(), *_]):
            return None
        case ast.Compare(left, [comparison, *_], [right, *_]):
            sides = (left, right, *getattr(right, "elts", ()))
            is_off = any(isinstance(one, ast.Constant) and str(one.value).lower() in OFF for one in sides)
            return is_off != isinstance(comparison, ast.NotEq | ast.IsNot | ast.NotIn)
    return False


def _with_requirements(names: Iterable[str], requires: Mapping[str, Sequence[str]]) -> set[str]:
    """These packages, as `name` or `name[extra]`, and all that they require."""
    pending, found = [*names], set[str]()
    while pending:
        if (text := pending.pop()) in found:
            continue
        found.add(text)
        name, _, extra = text.removesuffix("]").partition("[")
        for line in requires.get(name, ()):
            with suppress(InvalidRequirement):
                wanted = Requirement(line)
                extras = {*map(normalised, re.findall(r'extra == "(.+?)"', str(wanted.marker)))}
                if not extras or normalised(extra) in extras:
                    other = normalised(wanted.name)
                    pending += [other, *(f"{other}[{one}]" for one in wanted.extras)]
    return found
