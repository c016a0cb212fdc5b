"""Compares the Python packages that a project uses with those that a release gets."""

from __future__ import annotations

import ast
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
from rabbitry.detect.parsing.source_files import SourceFiles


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

        Returns a need for each other package, which is optional if the code uses it only under a condition.
        Such a one does not count if it is listed for development.
        """
        brought, of_tools = self.brought(), packages.for_development(self.files, self.home)
        needs: dict[str, Need] = {}
        # Without Celery the list was not understood.
        for file in loaded if "celery" in brought and self.uses.provided else ():
            for module, line, is_certain in _modules(self.files.tree(file), {*self.uses.named_code}):
                having = {*map(normalised, self.uses.provided.get(module.partition(".")[0], ()))}
                if having and having.isdisjoint(brought) and (is_certain or min(having) not in of_tools):
                    need: Need = {"kind": "package", "name": min(having), "at": f"{file}:{line}"}
                    if min(having) not in needs or (is_certain and "optional" in needs[min(having)]):
                        needs[min(having)] = need if is_certain else {**need, "optional": True}
        for name in needs:
            self.installed.add(self.files, self.home, name, is_guess=True)
        brought = self.brought()
        return [need for name, need in needs.items() if name not in brought]


def _modules(tree: ast.Module, named: Set[str]) -> Iterator[tuple[str, int, bool]]:
    """(module, line, whether that line always runs) for each import, and for each text that is `named`."""
    for statement in tree.body:
        is_certain = not hasattr(statement, "body")
        for node in ast.walk(statement):
            match node:
                case ast.Import(aliases):
                    yield from ((alias.name, node.lineno, is_certain) for alias in aliases)
                case ast.ImportFrom(str(module), _, 0):
                    yield module, node.lineno, is_certain
                case ast.Constant(str(text)) if text in named:
                    yield text, node.lineno, is_certain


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
