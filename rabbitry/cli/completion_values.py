"""The values that a shell offers at a Tab: environments, services, tasks, entries and more.

They come from this machine's files alone, so no host is asked, and nobody for a password.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

from rabbitry.call import names
from rabbitry.cli.help_text import SHARED
from rabbitry.errors import StackError
from rabbitry.installation import PRODUCT
from rabbitry.stack import environment, secrets
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import App, Stack


@dataclass(frozen=True)
class Line:
    """A command line that a shell is completing: the options before the cursor, by their long names, and the
    stack that they choose.
    """

    options: dict[str, str]

    @cached_property
    def environment(self) -> Environment:
        return environment.find(self.options.get("env", ""), self.options.get("inventory", ""))

    @cached_property
    def stack(self) -> Stack:
        return Stack.load(self.environment.stack)

    @property
    def apps(self) -> list[App]:
        wanted = self.environment.app(self.options.get("app", ""))
        return [one for one in self.stack.apps if wanted in ("", one.name)]

    def names(self, kind: names.Kind) -> list[str]:
        known = names.known(self.environment, kind)
        return [name for app in self.apps for name in known.get(app.name, ())]


def _hosts(line: Line) -> list[str]:
    return [host.name for host in line.stack.hosts]


def _tasks(line: Line) -> list[str]:
    return line.names("tasks")


def _slugs(line: Line) -> list[str]:
    pages = (PRODUCT / "troubleshooting").glob("*/*/README.md")
    return [f"{page.parent.parent.name}/{page.parent.name}" for page in pages]


# By `option` for all commands, and by `command option`.
SOURCES: dict[str, Callable[[Line], Iterable[str]]] = {
    "env": lambda line: environment.known_names(),
    "on": lambda line: environment.RUNS_ON,
    "app": lambda line: (app.name for app in line.stack.apps),
    "host": _hosts,
    "hosts": _hosts,
    "limit": _hosts,
    "service": lambda line: (service.name for host in line.stack.hosts for service in host.services),
    "queue": lambda line: (name for app in line.apps for name in (*app.queues, *app.further_queues)),
    "call task": _tasks,
    "tasks name": _tasks,
    "dead-letters task": _tasks,
    "schedule run": lambda line: line.names("schedule"),
    "secrets name": lambda line: secrets.read(line.environment),
    "doctor slug": _slugs,
    "fix name": _slugs,
}


def of(words: Sequence[str], bare: str, valued: Callable[[], Mapping[str, str]]) -> list[str] | None:
    """Return the values that a shell may offer for the last of `words`, which may be "". None if that word is
    an option or a command, not a value.

    `bare` is the option for the command's bare words, or "". `valued` has its options with a value, and
    is called only if necessary: it imports the command.
    """
    command, *before, typed = words
    letters = {f"-{name[0]}": name for name in SHARED}

    def source(option: str) -> Callable[[Line], Iterable[str]] | None:
        return SOURCES.get(f"{command} {option}") or SOURCES.get(option)

    options, waiting, has_bare, start = {}, "", False, ""
    # bash makes three words of `--env=shop`.
    for word in (word for word in before if word != "="):
        flag, equals, value = word.partition("=")
        option = letters.get(flag, flag.removeprefix("--"))
        option = valued().get(flag, "") if option.startswith("-") else option
        if waiting:
            options[waiting], waiting = word, ""
        elif word == "--":
            return []
        elif not word.startswith("-"):
            has_bare = True
        elif equals:
            options[option] = value
        elif source(option) or flag in valued():
            waiting = option
    if not waiting and typed.startswith("--") and "=" in typed:
        waiting = typed[2:].partition("=")[0]
        start = f"--{waiting}="
    elif not waiting and (typed.startswith("-") or not bare):
        return None
    chosen = source(waiting) if waiting else None if has_bare else source(bare)
    try:
        found = set(chosen(Line(options))) if chosen else set()
    except (StackError, OSError):
        return []
    return sorted(start + name for name in found if name.isprintable())
