"""Reads the services of compose files."""

from __future__ import annotations

import io
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from graphlib import CycleError, TopologicalSorter
from pathlib import PurePosixPath
from typing import Any, cast

import yaml

from rabbitry.detect.deployment import dockerfile, dotenv, shell_words
from rabbitry.detect.deployment.dockerfile import Image
from rabbitry.detect.deployment.process import Place, Process, Stage, Stated, inside, stage_of
from rabbitry.detect.deployment.shell import texts
from rabbitry.detect.parsing.source_files import SourceFiles, items, table

NAME = re.compile(r".*compose.*\.ya?ml|(production|prod|local|dev|docker-stack)\.ya?ml", re.I)
# The files that others with further words in their names add to.
BASES = ("compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml")
# {value of `restart`: whether the service is meant to keep running}
LASTS = {"always": True, "unless-stopped": True, "no": False}
COMPLETED = "service_completed_successfully"


class Text(str):
    """A scalar of YAML as it is written, also a number or a boolean; `stated` has its file and line."""

    stated: Stated


class Loader(yaml.SafeLoader):
    """Reads each scalar as a `Text`, and accepts compose's tags such as `!reset`."""


def _untagged(loader: Loader, node: yaml.Node) -> object:
    if isinstance(node, yaml.MappingNode):
        return loader.construct_mapping(node, deep=True)
    if isinstance(node, yaml.SequenceNode):
        return loader.construct_sequence(node, deep=True)
    text = Text(node.value)
    text.stated = Stated(node.value, PurePosixPath(node.start_mark.name), node.start_mark.line + 1)
    return text


for _kind in ("str", "bool", "int", "float", "timestamp", "value"):
    Loader.add_constructor(f"tag:yaml.org,2002:{_kind}", _untagged)
Loader.add_multi_constructor("!", lambda loader, _, node: _untagged(loader, node))


def processes(files: SourceFiles) -> Iterator[Process]:
    """The services of all compose files."""
    for file in sorted(name for name in files.names if NAME.fullmatch(name.name)):
        compose = Compose(files, file, texts(dotenv.read(files, file.with_name(".env"))))
        document = _document(files, file)
        services = {name: table(service) for name, service in table(document, "services").items()}
        base = next((path for name in BASES if (path := file.with_name(name)) in files.names), file)
        if base != file and any(not {"image", "build", "extends"} & set(own) for own in services.values()):
            below = {name: table(own) for name, own in table(_document(files, base), "services").items()}
            services = below | {name: _merged(below.get(name, {}), own) for name, own in services.items()}
        builds = {compose.text(own.get("image")): own["build"] for own in services.values() if "build" in own}
        turns = _turns(services)
        for name, service in services.items():
            shared = builds.get(compose.text(service.get("image")) or name)
            process = compose.process(_stated(name), service, service.get("build") or shared)
            yield replace(process, lasts=False, turn=turns[name]) if name in turns else process


def _turns(services: Mapping[str, Mapping[str, Any]]) -> dict[str, int]:
    """{service that another waits for until it has completed: its place in the order of starts, from 1}."""
    needs = {name: table(service, "depends_on") for name, service in services.items()}
    awaited = {
        name for own in needs.values() for name in own if table(own, name).get("condition") == COMPLETED
    }
    try:
        order = list(TopologicalSorter(needs).static_order())
    except CycleError:
        order = list(services)
    return {name: turn for turn, name in enumerate(order, 1) if name in awaited}


def published_images(files: SourceFiles) -> Iterator[tuple[PurePosixPath, str, str]]:
    """Yield the file, name and image of each service that publishes a port, except those for production."""
    names = (name for name in files.names if NAME.fullmatch(name.name) and stage_of(name) != Stage.PRODUCTION)
    for file in sorted(names, key=lambda name: (len(name.parts), name.name not in BASES, name)):
        compose = Compose(files, file, texts(dotenv.read(files, file.with_name(".env"))))
        for name, service in table(_document(files, file), "services").items():
            if table(service).get("ports"):
                yield file, name, compose.text(service.get("image"))


@dataclass(frozen=True)
class Compose:
    """Reads one compose file's services; `variables` are from the `.env` beside it, and never copied."""

    files: SourceFiles
    file: PurePosixPath
    variables: Mapping[str, str]

    def text(self, given: object) -> str:
        """A value of the compose file with `${NAME:-default}` and `$$` expanded; "" if it is not a string."""
        parts = given.split("$$") if isinstance(given, str) else []
        return "$".join(shell_words.substituted(part, self.variables) for part in parts)

    def process(self, name: Stated, service: Mapping[str, Any], build: object) -> Process:
        """The Process of a compose service; `build` is the `build:` section that makes its image. A service
        with `profiles` is marked as not starting with the others.
        """
        image = self._image(name, self.text(service.get("image")), build)
        keys = {key: _stated(key) for key in service}
        unread = [keys[key] for key in keys if key == "extends"]
        environment = dict(image.environment)
        for entry in items(service.get("env_file")):
            path = inside(self.file.parent, self.text(table(entry).get("path", entry)))
            if path and self.files.has(path):
                environment |= dotenv.read(self.files, path)
            else:
                unread.append(keys["env_file"])
        for key, value in _pairs(service.get("environment")).items():
            environment[key] = replace(value, text=self.text(value.text))
        mounts, volumes = list(image.place.mounts), []
        for volume in items(service.get("volumes")):
            parts = [self.text(table(volume).get(part)) for part in ("source", "target")]
            source, target, *_ = parts if table(volume) else [*self.text(volume).split(":"), ""]
            own = inside(self.file.parent, source) if source.startswith(".") else None
            if own and any(path.is_relative_to(own) and path.name[0] != "." for path in self.files.names):
                mounts.append((image.place.absolute(target), own))
            else:
                volumes.append(replace(keys["volumes"], text=target or source))
        image = replace(image, environment=environment, place=replace(image.place, mounts=tuple(mounts)))
        if "working_dir" in service:
            image = replace(image, place=image.place.moved(self.text(service["working_dir"])))
        if "entrypoint" in service:
            entrypoint = self._words(service["entrypoint"])
            image = replace(image, entrypoint=entrypoint, command=(), start=keys["entrypoint"])
        if service.get("command"):
            image = replace(image, command=self._words(service["command"]), start=keys["command"])
        process = image.process(
            self.files, name, Stage.MENTION if "profiles" in keys else stage_of(self.file)
        )
        lasts = LASTS.get(self.text(service.get("restart")))
        return replace(process, deployment=self.file, volumes=volumes, unread=unread, lasts=lasts)

    def _words(self, given: object) -> list[str]:
        if isinstance(given, list):
            return [self.text(word) for word in given]
        return shell_words.words_of(self.text(given), {})

    def _image(self, name: Stated, base: str, given: object) -> Image:
        """The Image of the service `name`, read from the Dockerfile of its `build:` section `given`. Without
        one it is the registry image `base`, assumed to have the project at `/app`.
        """
        build = table(given) or {"context": given}
        context = inside(self.file.parent, self.text(build.get("context")) or ".")
        path = context and inside(context, self.text(build.get("dockerfile")) or "Dockerfile")
        if not (given and context and path and self.files.has(path)):
            return Image(replace(name, text=base), Place.at(self.file.parent))
        arguments = {key: self.text(value.text) for key, value in _pairs(build.get("args")).items()}
        return dockerfile.read(self.files, path, context, self.text(build.get("target")), arguments)


def _document(files: SourceFiles, file: PurePosixPath) -> dict[str, Any]:
    stream = io.StringIO(files.instructions(file))
    stream.name = str(file)
    try:
        return table(yaml.load(stream, Loader))
    except (yaml.YAMLError, RecursionError) as error:
        mark = getattr(error, "problem_mark", None)
        files.unreadable[file] = f"it is not valid YAML{f' in line {mark.line + 1}' if mark else ''}"
        return {}


def _stated(text: str) -> Stated:
    return cast(Text, text).stated


def _merged(base: Mapping[str, Any], addition: Mapping[str, Any]) -> dict[str, Any]:
    """Two services as one. Compose adds up their variables and volumes, and replaces other values."""
    merged = {key: value for key, value in base.items() if key not in addition} | dict(addition)
    for key in {"environment", "env_file", "volumes"} & set(base) & set(addition):
        merged[key] = [*items(base[key]), *items(addition[key])]
    return merged


def _pairs(given: object) -> dict[str, Stated]:
    """{name: value} from the `environment` or `args` section `given`; a missing value is `${NAME}`."""
    pairs = {}
    for entry in items(given):
        if isinstance(entry, Text):
            name, equals, value = entry.partition("=")
            pairs[name] = replace(entry.stated, text=value if equals else f"${{{name}}}")
        for name, text in table(entry).items():
            pairs[name] = replace(_stated(name), text=str(text) if isinstance(text, str) else f"${{{name}}}")
    return pairs
