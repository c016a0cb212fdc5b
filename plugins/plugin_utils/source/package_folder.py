"""Pins requirements to the wheels in a project's package folder, before any package index is asked."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from packaging.requirements import InvalidRequirement, Requirement
from packaging.version import InvalidVersion, Version

from ...module_utils.host.files import checksum
from ...module_utils.virtualenv.requirements import SENT, Line, lines, normalised
from ..stack.celery_versions import LEADING
from . import wheel
from .error import ProjectError
from .location import distribution


class PackageFolder:
    """The wheels and source archives below a folder, by package and version."""

    def __init__(self, path: Path) -> None:
        self.packages: dict[str, dict[Version, list[Path]]] = {}
        for file in sorted(path.rglob("*")):
            try:
                name, version = distribution(file.name)
                versions = self.packages.setdefault(normalised(name), {})
                versions.setdefault(Version(version), []).append(file)
            except (ProjectError, InvalidVersion):
                continue

    def pin(self, requirements: list[Line]) -> tuple[list[Line], dict[str, str]]:
        """Pin each requirement that this folder has to its files' hashes. Returns (the new lines, the files
        to send as {name on the host: path here}).

        The hashes keep pip from installing a package of the same name from an index.
        """
        pinned: list[Line] = []
        files: dict[str, Path] = {}
        pending, names = list(requirements), {line.name for line in requirements}
        for line in pending:
            requirement = _requirement(line)
            versions = self.packages.get(line.name, {})
            specifier = requirement.specifier if requirement else None
            fitting = [
                version
                for version in versions
                if specifier is not None and specifier.contains(version, prereleases=True)
            ]
            # Open versions of Celery, kombu and redis are decided by the Celery set.
            if not fitting or requirement is None or (line.name in LEADING and not line.version):
                pinned.append(line)
                continue
            package_files = {checksum(path): path for path in versions[max(fitting)]}
            files |= package_files
            pinned.append(line if line.hashed else _pinned(requirement, max(fitting), package_files))
            for path in package_files.values():
                dependencies = [
                    needed
                    for needed in _needed(path, requirement.extras)
                    if needed.name in self.packages.keys() - names
                ]
                names |= {dependency.name for dependency in dependencies}
                pending += dependencies
        options = [Line(f"--find-links ${{{SENT}}}/{digest[:16]}") for digest in files]
        return [*options, *pinned], {
            f"{digest[:16]}/{path.name}": str(path) for digest, path in files.items()
        }


def _requirement(line: Line) -> Requirement | None:
    """Parse a line of a requirements file into a Requirement; None for options, URLs, paths and invalid
    lines.
    """
    if not line.name or " @ " in line.text:
        return None
    try:
        return Requirement(line.text.partition(" --hash")[0])
    except InvalidRequirement:
        return None


def _pinned(requirement: Requirement, version: Version, files: dict[str, Path]) -> Line:
    extras = f"[{','.join(sorted(requirement.extras))}]" if requirement.extras else ""
    marker = f" ; {requirement.marker}" if requirement.marker else ""
    hashes = "".join(f" --hash=sha256:{digest}" for digest in files)
    return Line(
        f"{requirement.name}{extras}=={version}{marker}{hashes}",
        normalised(requirement.name),
        str(version),
        True,
    )


def _needed(path: Path, extras: set[str]) -> Iterator[Line]:
    """The dependencies of a wheel with these extras."""
    for extra, text in wheel.needs(path) if path.suffix == ".whl" else ():
        if not extra or extra in map(normalised, extras):
            yield from lines(text)
