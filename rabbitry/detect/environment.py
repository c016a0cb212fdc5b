"""Lists the environment variables that a project reads.

Its import shows those that it reads at its start. Those of tasks and of production's settings are known only
by their names in the code; the trial import on a server names any that it lacks.
"""

from __future__ import annotations

import re
from collections.abc import Container, Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import PurePosixPath

from rabbitry.detect.deployment.process import Stage, Stated, stage_of
from rabbitry.detect.observed import Observation
from rabbitry.detect.parsing.source_files import SourceFiles

# A name in capitals as the first argument or as the key, and a literal after it.
NAMED = re.compile(
    r"""(?<![\w.])(?P<reader>[\w.]++)[(\[]\s*["'](?P<name>[A-Z][A-Z0-9_]*)["']\s*"""
    r"""(?:(?:,\s*(?:default *= *)?|\) or )(?:["'](?P<text>[^"'\n]*)["']|(?P<word>True|False|\d+))"""
    r"|(?P<alone>\)(?! or )|\](?! *=[^=]))|[,)])"
)
# A call that reads DATABASE_URL, because it names no variable.
UNNAMED = re.compile(r"""(dj_database_url\.config|env\.db(_url)?)\((?!\s*["']|[^()]*\b(env|var) *=)""")
ASSIGNED = re.compile(r"(\w+)\W{0,2} ?= ?$")
READER = re.compile(r"(?i)(\w+\.)*(environ|\w*env(_?var\w*)?)(\.\w+)?|(decouple\.)?config")


@dataclass(frozen=True)
class Variable:
    """An environment variable, and the place that reads it. It `is_required` if that fails without it."""

    name: str
    file: PurePosixPath
    line: int = 0
    default: str = ""
    is_required: bool = False
    setting: str = ""
    """The setting that its line assigns, if any."""

    def stating(self, text: str) -> Stated:
        """A text with the place of this variable."""
        return Stated(text, self.file, self.line)


def variables(
    files: SourceFiles, loaded: Sequence[PurePosixPath], given: Container[str], seen: Observation | None
) -> dict[str, Variable]:
    """The variables that the files `loaded` read, and those of `given` that any code for a server reads."""
    asked, found = seen.variables() if seen else {}, dict[str, Variable]()
    meant = (file for file in files.python(b"env") if stage_of(file) != Stage.DEVELOPMENT)
    for file in dict.fromkeys((*loaded, *meant)):
        for variable, is_read in _named(files, file):
            name, first = variable.name, found.get(variable.name, variable)
            if (is_read or name in asked) and (file in loaded or name in given):
                found[name] = variable if variable.is_required and not first.is_required else first
    for name, place in asked.items() if seen else ():
        if name in given and name not in found and place.file in loaded:
            found[name] = Variable(name, place.file, place.line)
        if seen and name in seen.uses.fields:
            default = seen.uses.fields[name]
            found[name] = Variable(name, place.file, place.line, default or "", default is None)
        elif name in found and name not in given and found[name].file == place.file:
            # The import has done without it.
            found[name] = replace(found[name], is_required=False)
    return found


def _named(files: SourceFiles, file: PurePosixPath) -> Iterator[tuple[Variable, bool]]:
    """Each name in a file that may be a variable's, and whether a known reader of variables takes it."""
    text = re.sub(r"(?m)^[ \t]*#.*", "", files.text(file).decode(errors="replace"))
    text = UNNAMED.sub('env("DATABASE_URL", ', text)
    for found in NAMED.finditer(text):
        is_read = bool(READER.fullmatch(found["reader"]))
        is_required = bool(is_read and found["alone"] and not found["reader"].endswith(("getenv", ".get")))
        line, default = text.count("\n", 0, found.start()) + 1, found["text"] or found["word"] or ""
        setting = ASSIGNED.search(text, text.rfind("\n", 0, found.start()) + 1, found.start())
        target = setting[1] if setting else ""
        yield Variable(found["name"], file, line, default, is_required, target), is_read
