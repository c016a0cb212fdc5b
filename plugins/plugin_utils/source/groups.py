"""A project's dependency groups and extras: which it has, their packages, and which of them has a package."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from ...module_utils.releases.failure import DISTRIBUTIONS, TO_REQUIREMENTS
from ...module_utils.virtualenv import requirements
from ...module_utils.virtualenv.requirements import normalised
from .error import ProjectError

Table = Mapping[str, Any]
GROUPS, EXTRAS = "groups", "extras"
NOUNS = {GROUPS: "dependency group", EXTRAS: "extra"}
# Groups that are named last when several have a package.
FOR_DEVELOPERS = re.compile(r"dev|test|lint|doc(?!ker)|typing|all")


class Part(NamedTuple):
    """A dependency group or an extra; `kind` is GROUPS or EXTRAS."""

    kind: str
    name: str


@dataclass(frozen=True)
class Chosen:
    """The dependency groups and extras of a project that the inventory asks to install."""

    groups: Sequence[str] = ()
    extras: Sequence[str] = ()

    @property
    def parts(self) -> list[Part]:
        named = ((GROUPS, self.groups), (EXTRAS, self.extras))
        return sorted({Part(kind, normalised(name)) for kind, names in named for name in names})

    def names(self, kind: str) -> list[str]:
        return [part.name for part in self.parts if part.kind == kind]


class UnknownPartError(ProjectError):
    """The inventory names a group or an extra that the project does not have; `kind` says which."""

    def __init__(self, part: Part, known: Iterable[Part]) -> None:
        names = sorted(known_part.name for known_part in known if known_part.kind == part.kind)
        other = next((known_part for known_part in known if known_part.name == part.name), None)
        hint = f"write one of {', '.join(names)}" if names else "leave it empty"
        super().__init__(
            f"the project has no {NOUNS[part.kind]} `{part.name}`",
            f"`{part.name}` is one of its {other.kind}: list it in the variable for those" if other else hint,
        )
        self.kind = part.kind


def declared_requirements(document: Table) -> dict[Part, list[str]]:
    """The requirements of each group and extra in a pyproject.toml; for Poetry's own tables only names."""
    tool = document.get("tool") or {}
    poetry, project = tool.get("poetry") or {}, document.get("project") or {}
    groups = {normalised(name): lines for name, lines in (document.get("dependency-groups") or {}).items()}
    extras = {normalised(name): lines for name, lines in (project.get("optional-dependencies") or {}).items()}
    found = {Part(GROUPS, name): list(_included(groups, name)) for name in groups}
    found |= {Part(EXTRAS, name): list(lines) for name, lines in extras.items()}
    others = [
        *((GROUPS, name, table.get("dependencies")) for name, table in (poetry.get("group") or {}).items()),
        *((EXTRAS, name, lines) for name, lines in (poetry.get("extras") or {}).items()),
        (GROUPS, "dev", poetry.get("dev-dependencies")),
        (GROUPS, "dev", (tool.get("uv") or {}).get("dev-dependencies")),
    ]
    for kind, name, lines in others:
        if lines:
            found.setdefault(Part(kind, normalised(name)), []).extend(lines)
    return found


def _included(groups: Table, name: str, above: tuple[str, ...] = ()) -> Iterator[str]:
    if name in above or name not in groups:
        return
    for entry in groups[name]:
        if isinstance(entry, str):
            yield entry
        else:
            yield from _included(groups, normalised(str(entry.get("include-group"))), (*above, name))


def refuse_unknown(chosen: Chosen, known: Iterable[Part]) -> None:
    """Raise UnknownPartError for the first chosen dependency group or extra that is not among `known`."""
    known = list(known)
    for part in chosen.parts:
        if part not in known:
            raise UnknownPartError(part, known)


def lines_of(document: Table, chosen: Chosen) -> list[str]:
    """Return the requirements of the chosen dependency groups and extras of a pyproject.toml. A reference to
    the project itself, as `shop[redis]` in `shop`, is replaced by that extra's requirements.
    """
    parts, wanted, lines = declared_requirements(document), chosen.parts, []
    own = normalised(str((document.get("project") or {}).get("name") or ""))
    for part in wanted:
        for text in parts.get(part, ()):
            if [line.name for line in requirements.lines(text)] != [own]:
                lines.append(text)
            elif named := re.search(r"\[([^]]*)\]", text):
                more = (Part(EXTRAS, normalised(name.strip())) for name in named[1].split(","))
                wanted += [included for included in more if included not in wanted]
    return list(dict.fromkeys(lines))


def offered(
    parts: Mapping[Part, Iterable[str]], chosen: Chosen, locked: Iterable[Table] = ()
) -> dict[str, Part]:
    """Return {package: a dependency group or extra that would install it}, for those groups and extras in
    `parts` that are not `chosen`. `locked` are the lock file's packages, with their dependencies.

    `locked` are the packages of a uv.lock or poetry.lock, by which their own dependencies count too.
    """
    needs = {
        normalised(package["name"]): [
            normalised(dependency if isinstance(dependency, str) else dependency.get("name", ""))
            for dependency in package.get("dependencies") or ()
        ]
        for package in locked
    }
    found: dict[str, Part] = {}
    left = [part for part in parts if part not in chosen.parts]
    for part in sorted(left, key=lambda part: bool(FOR_DEVELOPERS.match(part.name))):
        names = [line.name for line in requirements.lines("\n".join(parts[part]))]
        for name in names:
            if name not in found:
                found[name] = part
                names += needs.get(name, ())
    return found


def advice(package: str, part: Sequence[str], variable: str) -> str:
    """Return the hint to add the dependency group or extra `part` to `variable`, so that `package` is
    installed.
    """
    kind, name = part
    return f"add `{name}` to `{variable}`: that {NOUNS[kind]} has `{package}`"


def hint_for(missing: str, hint: str, has: Mapping[str, Sequence[str]], origin: str) -> str:
    """Improve an error's hint to add a missing package, by naming the dependency group, extra or file to
    change. `missing` is the module or program that the error names; without one `hint` stays.

    `has` is the result of `offered`, and `origin` the file that the packages were read from.
    """
    if not missing:
        return hint
    name = normalised(missing)
    usual = normalised(DISTRIBUTIONS.get(missing, name).partition("[")[0])
    guesses = [usual, name, f"django-{name}", f"python-{name}", f"py{name}", f"{name}-binary", f"{name}-py"]
    if package := next((guess for guess in guesses if guess in has), None):
        return advice(package, has[package], f"celery_app_{has[package][0]}")
    if not origin.endswith((".lock", ".toml")):
        return hint
    update = "" if origin == "pyproject.toml" else f", and update {origin}"
    return hint.replace(TO_REQUIREMENTS, f"to the application's pyproject.toml{update}")
