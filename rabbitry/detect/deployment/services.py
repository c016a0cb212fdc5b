"""Reads Procfiles, systemd units and supervisord's programs."""

from __future__ import annotations

import configparser
import re
from collections.abc import Iterator, Mapping
from pathlib import PurePosixPath

from rabbitry.detect.deployment import shell_words
from rabbitry.detect.deployment.process import Place, Process, Stage, Stated, stage_of
from rabbitry.detect.deployment.shell import Shell, texts
from rabbitry.detect.parsing.source_files import TOP, SourceFiles

# A specifier of systemd or supervisord: `%%`, `%i`, `%(program_name)s`, `%(ENV_HOME)s`.
SPECIFIER = re.compile(r"%(?:\((?:ENV_)?(\w+)\)\d*[sd]|.)")
# A variable of supervisord, which has commas between them.
PAIR = re.compile(r"""\w+=(?:"[^"]*"|'[^']*'|[^,\n]*)""")
# (file, "LINE_NUMBER key", value)
Setting = tuple[PurePosixPath, str, str]


def procfiles(files: SourceFiles) -> Iterator[Process]:
    """The lines of all Procfiles."""
    for file in procfile_names(files):
        for name, text in procfile_lines(files, file):
            commands = Shell(files, file, Place.at(file.parent), line=name.line).read(text)
            release = text if name.text == "release" else ""
            yield Process(name, file, stage_of(file), commands, release=release)


def procfile_names(files: SourceFiles) -> list[PurePosixPath]:
    return sorted(name for name in files.names if name.name.lower().partition(".")[0] == "procfile")


def procfile_lines(files: SourceFiles, file: PurePosixPath) -> list[tuple[Stated, str]]:
    """(name, command line) for each process of a Procfile."""
    lines = []
    for number, line in enumerate(files.instructions(file).split("\n"), 1):
        if found := re.match(r"\s*([\w-]+)\s*:(.+)", line):
            lines.append((Stated(found[1], file, number), found[2].strip()))
        elif re.match(r"\s*[^\s#]", line):
            files.unreadable.setdefault(file, f"line {number} is not like `worker: celery -A shop worker`")
    return lines


def services(files: SourceFiles) -> Iterator[Process]:
    """The services of systemd and the programs of supervisord; those in one folder run together."""
    names = sorted(name for name in files.names if name.suffix in (".service", ".conf", ".ini"))
    # A drop-in whose unit is only on the server stands for that unit.
    of_units = {f"{name}.d" for name in names if name.suffix == ".service"}
    for file in (name for name in names if str(name.parent) not in of_units):
        sections = _sections(files, file)
        shared = [one for one in sections.get("supervisord", ()) if one[1].endswith(" environment")]
        drop_ins = (_sections(files, name) for name in names if str(name.parent) == f"{file}.d")
        added = [one for drop_in in drop_ins for one in drop_in.get("Service", ())]
        for title in filter(re.compile("Service$|program:").match, sections):
            settings = [*shared, *sections[title], *added]
            yield _service(files, file, title.partition(":")[2] or file.stem, settings)


def _sections(files: SourceFiles, file: PurePosixPath) -> dict[str, list[Setting]]:
    """The settings in each section of a file of systemd or supervisord; {} for any other file."""
    if not re.search(r"\[(Service\]|program:)", files.decoded(file)):
        return {}
    text = files.instructions(file)
    text = SPECIFIER.sub(lambda found: "%" if found[0] == "%%" else f"${{{found[1] or '?'}}}", text)
    # Each key gets its line's number, which also keeps those that a unit repeats.
    key, comment = (r"^\s*(?=\w+ *=)", "") if "[Service]" in text else (r"^(?=\w+ *[=:])", ";")
    parser = configparser.ConfigParser(interpolation=None, strict=False, inline_comment_prefixes=comment)
    try:
        parser.read_file(re.sub(key, f"{at} ", line) for at, line in shell_words.joined_lines(text))
    except configparser.Error as error:
        files.unreadable[file] = f"it is not a valid INI file: {type(error).__name__}"
        return {}
    return {title: [(file, *pair) for pair in parser.items(title)] for title in parser.sections()}


def _service(files: SourceFiles, file: PurePosixPath, name: str, settings: list[Setting]) -> Process:
    """The Process of a systemd unit or supervisord program."""
    shell, stage, unread = Shell(files, file, _place(files, "/")), stage_of(file), []
    starts: list[tuple[str, PurePosixPath, int, str]] = []
    for origin, numbered, text in settings:
        number, _, key = numbered.partition(" ")
        line, value = int(number) if number.isdigit() else 0, text.replace("${program_name}", name)
        if key == "environment":
            words = shell_words.words_of(
                value if file.suffix == ".service" else " ".join(PAIR.findall(value)), {}
            )
            pairs = (word.partition("=") for word in words)
            shell.variables |= {variable: Stated(given, origin, line) for variable, _, given in pairs}
        elif key in ("workingdirectory", "directory"):
            shell.place = _place(files, value)
        elif key in ("execstartpre", "execstart", "command"):
            # An empty value takes back the earlier ones.
            starts = (
                [*starts, (key, origin, line, value)] if value else [one for one in starts if one[0] != key]
            )
        elif key == "autostart":
            stage = stage if configparser.ConfigParser.BOOLEAN_STATES.get(value.lower()) else Stage.MENTION
        else:
            unread.append(Stated(key or numbered, origin, line))
    for _, shell.file, shell.line, command in starts:
        known = texts(shell.variables)
        shell.start([_filled(word, known) for word in shell_words.words_of(command.lstrip("-+!@:"), known)])
    given = {numbered.partition(" ")[2]: text.lower() for _, numbered, text in settings}
    ends = given.get("type") == "oneshot" or file.with_suffix(".timer") in files.names
    ends = ends or given.get("autorestart") == "false" or given.get("startsecs") == "0"
    named = Stated(name, shell.file, shell.line)
    return Process(named, file.parent, stage, shell.found, unread=unread, lasts=not ends)


def _filled(word: str, variables: Mapping[str, str]) -> str:
    """A word with the values of its `${NAME}`, which a supervisor fills in also between single quotes."""
    return re.sub(r"\$\{(\w+)\}", lambda found: variables.get(found[1], found[0]), word)


def _place(files: SourceFiles, directory: str) -> Place:
    """The Place of a service that runs in `directory` on a server. The project is assumed to be at that
    directory, or at a parent if the rest of the path is a folder of the project.
    """
    path = PurePosixPath("/", directory.strip())
    folders = {name.parent for name in files.names}
    tops = [parent for parent in reversed(path.parents) if path.relative_to(parent) in folders]
    return Place(str(path), ((str(tops[0] if tops else path), TOP),))
