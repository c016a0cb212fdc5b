"""Reads a Dockerfile: the image's base, variables and start command, and which project files it has where."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import PurePosixPath

from rabbitry.detect.deployment import shell_words
from rabbitry.detect.deployment.process import Command, Place, Process, Stage, Stated, inside, stage_of
from rabbitry.detect.deployment.shell import Shell, texts
from rabbitry.detect.parsing.source_files import SourceFiles

NAME = re.compile(r"(.+\.)?(dockerfile|containerfile)([-_.](?!dockerignore|md$).+)?", re.I)
INSTRUCTION = re.compile(
    r"""^[ \t\r]*([A-Za-z]+)[ \t]+(.*<<-?["']?(\w+)["']?.*\n(?:.*\n)*?\r*\3$|.*)""",
    re.M,
)
FLAGS = re.compile(r"(?:--\S+\s+)*")


@dataclass(frozen=True)
class Image:
    """A stage of a Dockerfile. `build` has the commands of the stages that it copies from, too."""

    base: Stated
    place: Place = field(default_factory=Place)
    environment: Mapping[str, Stated] = field(default_factory=dict)
    arguments: Mapping[str, Stated] = field(default_factory=dict)
    build: tuple[Command, ...] = ()
    entrypoint: Sequence[str] = ()
    command: Sequence[str] = ()
    start: Stated | None = None

    def process(self, files: SourceFiles, name: Stated, stage: Stage) -> Process:
        """The Process `name` that a container of this image runs; `stage` is production or the like."""
        start = self.start or name
        shell = Shell(files, start.file, self.place, dict(self.environment), start.line)
        commands = shell.start([*self.entrypoint, *self.command])
        return Process(name, name.file, stage, commands, self.base, self.build)


def processes(files: SourceFiles) -> Iterator[Process]:
    """A Process for each Dockerfile of the project: what its ENTRYPOINT and CMD run."""
    for name in sorted(name for name in files.names if NAME.fullmatch(name.name) and name.suffix != ".py"):
        image = read(files, name, _context(files, name))
        yield image.process(files, replace(image.start or image.base, text=""), stage_of(name))


def read(
    files: SourceFiles,
    file: PurePosixPath,
    context: PurePosixPath,
    target: str = "",
    arguments: Mapping[str, str] | None = None,
) -> Image:
    """Read a Dockerfile with the build folder `context` and the build `arguments`, and return the Image of
    its stage `target`. The default is the production stage, or else the last one not for development.
    """
    stages: dict[str, Image] = {}
    name, image = "", Image(Stated("", file))
    shared: Mapping[str, Stated] = {}
    for instruction, text in _instructions(files, file):
        if instruction.text == "FROM":
            shared = shared if stages else image.arguments
            base, *rest = shell_words.words_of(FLAGS.sub("", text, 1), texts(shared)) or [""]
            name = rest[-1].lower() if rest else str(len(stages))
            image = stages.get(base.lower(), Image(replace(instruction, text=base), arguments=shared))
        elif instruction.text in ("COPY", "ADD"):
            image = _copied(files, image, text, context, stages)
        else:
            image = _applied(files, image, instruction, text, arguments or {})
        if name:
            stages[name] = image
    if not stages and file not in files.unreadable:
        files.unreadable[file] = "it has no line `FROM`"
    best = min(reversed(stages), key=stage_of, default="")
    return stages.get(target.lower()) or stages.get(best, image)


def _instructions(files: SourceFiles, file: PurePosixPath) -> Iterator[tuple[Stated, str]]:
    """(instruction with its file and line, its arguments) for each instruction of a Dockerfile. To count
    lines, a carriage return stands for each one that is joined or dropped.
    """
    text = re.sub(r"^[ \t]*(#.*)?\n", "\r", files.instructions(file), flags=re.M)
    text = re.sub(r"\\[ \t]*\n", " \r", text)
    for found in INSTRUCTION.finditer(text):
        line = sum(text.count(end, 0, found.start(1)) for end in "\r\n") + 1
        yield Stated(found[1].upper(), file, line), found[2].replace("\r", "").strip()


def _applied(
    files: SourceFiles, image: Image, instruction: Stated, text: str, given: Mapping[str, str]
) -> Image:
    """The image after one Dockerfile `instruction` with the arguments `text`; `given` has the build args."""
    variables = {**image.arguments, **image.environment}
    words = _listed(text) or shell_words.words_of(text, texts(variables))
    pairs = [word.partition("=") for word in words]
    values = {name: replace(instruction, text=value) for name, equals, value in pairs if equals}
    match instruction.text, words:
        case "ENV", [name, *rest] if "=" not in name:
            values = {name: replace(instruction, text=" ".join(rest))}
            return replace(image, environment={**image.environment, **values})
        case "ENV", _:
            return replace(image, environment={**image.environment, **values})
        case "ARG", _:
            values |= {name: replace(instruction, text=given[name]) for name, _, _ in pairs if name in given}
            return replace(image, arguments={**image.arguments, **values})
        case "WORKDIR", [directory, *_]:
            return replace(image, place=image.place.moved(directory))
        case "RUN", _:
            shell = Shell(files, instruction.file, image.place, variables, instruction.line)
            script = FLAGS.sub("", text, 1)
            script = script.partition("\n")[2].rpartition("\n")[0] if script.startswith("<<") else script
            commands = shell.start(words) if _listed(text) else shell.read(script)
            return replace(image, build=(*image.build, *commands))
        case "ENTRYPOINT", _:
            return replace(image, entrypoint=_listed(text) or ["sh", "-c", text], start=instruction)
        case "CMD", _:
            return replace(image, command=_listed(text) or ["sh", "-c", text], start=instruction)
    return image


def _copied(
    files: SourceFiles, image: Image, text: str, context: PurePosixPath, stages: Mapping[str, Image]
) -> Image:
    """The image after `COPY text`, from the build folder `context` or one of the earlier `stages`."""
    paths = FLAGS.sub("", text, 1)
    variables = texts({**image.arguments, **image.environment})
    *sources, target = _listed(paths) or shell_words.words_of(paths, variables) or [""]
    if origin := re.search(r"--from=(\S+)", text):
        other = stages.get(origin[1].lower(), Image(image.base))
        own = [candidate for source in sources for candidate in other.place.candidates(source)[:1]]
        build = (*(command for command in other.build if command not in image.build), *image.build)
        image = replace(image, build=build)
    else:
        own = [one for source in sources if (one := inside(context, source.lstrip("/").removesuffix("*")))]
    mounts = []
    for path in own:
        # A file goes into a folder, or gets a new name; of a folder the content is copied.
        at = image.place.absolute(target)
        is_folder = target.endswith("/") or at in (image.place.directory, "/usr/local/bin", "/usr/bin")
        if files.has(path):
            mounts.append((str(PurePosixPath(at, path.name)) if is_folder else at, path))
        elif os.path.isdir(files.root / path):  # noqa: PTH112 - never raises
            mounts.append((at, path))
    return replace(image, place=replace(image.place, mounts=(*image.place.mounts, *mounts)))


def _listed(text: str) -> list[str]:
    """The words of an instruction in JSON's form; [] for the shell's form."""
    try:
        words = json.loads(text)
    except (ValueError, RecursionError):
        return []
    return [str(word) for word in words] if isinstance(words, list) else []


def _context(files: SourceFiles, file: PurePosixPath) -> PurePosixPath:
    """The folder that a Dockerfile is built from: its own, or one above that has more of what it copies."""
    lines = [text for instruction, text in _instructions(files, file) if instruction.text in ("COPY", "ADD")]
    sources = [word for text in lines for word in text.split()[:-1]]
    return max(
        file.parents,
        key=lambda folder: sum(bool((one := inside(folder, word)) and files.has(one)) for word in sources),
    )
