"""The files of a stack in containers: compose's programs.yaml and .env, image contexts, mounted files."""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path, PurePosixPath
from typing import Any

from ...module_utils.containers.compose_project import MORE
from ...module_utils.containers.compose_service import escaped, render
from ...module_utils.host import files, trees
from ...module_utils.releases import archive
from ...module_utils.services.description import Service
from .compose_types import ContainedServer, ContainerFile

# Below the stack's directory, on the machine that runs Docker.
FILES, IMAGES, PROGRAMS = "files", "images", "programs.yaml"
# Folders that every build context has, if need be empty, since the Dockerfile copies them.
CONTEXT_FOLDERS = ("application", "certificates", "package", "private")
# What of a build context may have passwords, and is in no image that runs.
PRIVATE = ("index.txt", "mirror.txt", "private", "private.sha256")
# Of a file below this path its whole directory is mounted; of any other file only the file itself.
CONFIGURATION = PurePosixPath("/etc")
PLAIN = re.compile(r"[A-Za-z0-9_@%+=:,./-]*\Z")

Data = dict[str, Any]


@dataclass(frozen=True, kw_only=True)
class Program:
    """A worker, beat or Flower of an application, with what its container needs.

    `files` are mounted read-only, `volumes` are {volume: directory in the container}. `live` is the mount of
    the application's code on this machine over the code in the image, "" for none.
    """

    service: Service
    app: str
    image: str
    files: Sequence[ContainerFile]
    live: str = ""
    ports: Sequence[str] = ()
    volumes: Mapping[str, str] = field(default_factory=dict)


def programs(found: Iterable[Program], fragment: str, servers: Sequence[str] = ()) -> Data:
    """Return the content of programs.yaml: a compose service for each worker, beat and Flower in `found`,
    which extends the base service in the file `fragment`.

    The first program of an application builds the image that all its programs use. Each worker has a second
    service in the profile `workers`. All start after the services `servers`, and stop before them.
    Raises InvalidService for a service that compose cannot express.
    """
    services: Data = {}
    volumes: Data = {}
    built: set[str] = set()
    for program in found:
        name = program.service.name
        services[name] = _service(program, fragment, servers)
        volumes |= dict.fromkeys(program.volumes)
        if program.service.command[3:4] == ("worker",):
            twin = {"hostname": name + MORE, "profiles": ["workers"]}
            services[name + MORE] = {**services[name], **twin}
        if program.app not in built:
            built.add(program.app)
            context = f"./{IMAGES}/{program.app}"
            services[name]["build"] = {"context": context}
    return {"services": services, **({"volumes": volumes} if volumes else {})}


def _service(program: Program, fragment: str, servers: Sequence[str]) -> Data:
    service = program.service
    mounts = [
        f"./{FILES}/{service.name}{place}:{place}:ro" for place in dict.fromkeys(map(mount_of, program.files))
    ]
    volumes = [f"{name}:{path}" for name, path in program.volumes.items()]
    definition = {
        "extends": {"file": fragment, "service": "program"},
        "image": program.image,
        "hostname": service.name,
        "labels": {"rabbitry.configuration": configuration(program.files, watched(service))},
        **({"ports": list(program.ports)} if program.ports else {}),
        "volumes": [*mounts, *volumes, *([program.live] if program.live else [])],
    }
    return {**escaped(definition), **render(service, servers)}


def recipe(
    texts: Mapping[str, str],
    installed: Iterable[ContainerFile],
    source: Iterable[archive.Entry],
    packages: Mapping[str, Path] | None = None,
) -> list[archive.Entry]:
    """Return the files of an image's build context: `texts` by their names, the files to be `installed` in
    the image, the application's `source` files and its `packages`.

    `texts` are {path in the context: text}; `installed` files go to files/, from where the Dockerfile copies
    them to their paths in the image; the application's `source` goes to application/, and `packages`, its
    wheels by name, to package/. Raises OSError for a wheel that cannot be read.
    """
    installed = list(installed)
    contents = {**texts, **{f"files{file['path']}": str(file["content"]) for file in installed}}
    executable = {f"files{file['path']}" for file in installed if file["mode"] == "0755"}
    entries = [
        archive.Entry(name, "file", text.encode(), name in executable) for name, text in contents.items()
    ]
    entries += [
        archive.Entry(f"application/{one.name}", one.kind, one.content, one.executable) for one in source
    ]
    for name, path in (packages or {}).items():
        entries.append(archive.Entry(f"package/{name}", "file", path.read_bytes()))
    folders = {str(up) for one in entries for up in PurePosixPath(one.name).parents} | set(CONTEXT_FOLDERS)
    missing = folders - {"."} - {one.name for one in entries}
    entries += [archive.Entry(name, "directory") for name in missing]
    return sorted(entries, key=lambda entry: entry.name)


def identity(recipe: Iterable[archive.Entry]) -> str:
    """Return an image's tag: a checksum of its build context, without the files that may hold passwords."""
    return archive.digest([entry for entry in recipe if entry.name.partition("/")[0] not in PRIVATE])[:12]


def arguments(dockerfile: str, values: Mapping[str, str]) -> str:
    """Return a Dockerfile with these values as the defaults of its ARG lines."""
    for name, value in values.items():
        dockerfile = re.sub(rf"^ARG {name}=.*$", f"ARG {name}={value}", dockerfile, count=1, flags=re.M)
    return dockerfile


def digests(servers: Mapping[str, ContainedServer]) -> dict[str, str]:
    """Return the variables through which compose.yaml gets the checksum of each server's configuration."""
    return {
        f"RABBITRY_{name.partition('-')[0].upper()}_DIGEST": configuration(server["files"], server["watch"])
        for name, server in servers.items()
    }


def mount_of(file: ContainerFile) -> str:
    """The path in the container that is mounted for a file: its directory, or the file itself."""
    path = PurePosixPath(str(file["path"]))
    return str(path.parent if path.is_relative_to(CONFIGURATION) else path)


def watched(service: Service) -> list[str]:
    """The files that a service reads when it starts; when one changes, the container is replaced."""
    return [*service.watch, *([service.environment_file] if service.environment_file else [])]


def configuration(files: Iterable[ContainerFile], watch: Iterable[str]) -> str:
    """Return a checksum of those `files` whose paths are in `watch`; compose replaces a container whose
    checksum has changed.
    """
    contents = {str(file["path"]): str(file["content"]) for file in files}
    parts = [f"{path}\0{contents[path]}" for path in sorted(set(watch)) if path in contents]
    return hashlib.sha256("\0".join(parts).encode()).hexdigest()[:16]


def variables(values: Mapping[str, object]) -> str:
    """Return the text of compose's .env; ValueError for a value that the format cannot express."""
    lines = ["# Written by Rabbitry; changes made here are overwritten."]
    for name, value in values.items():
        text = str(value)
        if "'" in text or "\n" in text:
            raise ValueError(f"compose cannot carry the value of {name}, `{text}`, in its .env")
        lines.append(f"{name}={text}" if PLAIN.match(text) else f"{name}='{text}'")
    return "\n".join([*lines, ""])


def context_differs(path: Path, recipe: list[archive.Entry]) -> bool:
    """Whether the build context in a directory differs from `recipe`, or is missing."""
    return not path.is_dir() or archive.digest(archive.read(path)) != archive.digest(recipe)


def write(wanted: Mapping[Path, str], group: int) -> None:
    """Write the files in `wanted`, {path: text}, and create missing directories. Only their owner and the
    group with the id `group` may read them.
    """
    for path, text in wanted.items():
        missing = [up for up in path.parents if not up.exists()]
        for folder in reversed(missing):
            folder.mkdir()
            os.chown(folder, -1, group)
            # mkdir's own mode would be cut by the umask.
            folder.chmod(0o750)
        files.write(path, text.encode(), 0o640, gid=group)


def stray(folder: Path, wanted: set[Path]) -> list[Path]:
    """Files below `folder` that no service mounts any more."""
    return sorted(path for path in folder.rglob("*") if path.is_file() and path not in wanted)


def unpack(entries: list[archive.Entry], target: Path) -> None:
    """Write the entries to a new directory, and replace `target` with it."""
    new_folder = target.with_name(f".{target.name}.new")
    trees.delete(new_folder)
    new_folder.mkdir(mode=0o700, parents=True)
    for entry in entries:
        path = new_folder / entry.name
        if entry.kind == "directory":
            path.mkdir()
            path.chmod(0o755)
        elif entry.kind == "link":
            path.symlink_to(os.fsdecode(entry.content))
        else:
            path.write_bytes(entry.content)
            path.chmod(0o755 if entry.executable else 0o644)
    trees.delete(target)
    new_folder.rename(target)
