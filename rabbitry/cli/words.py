"""Rewrites the words of a command line as Invoke's parser needs them."""

from __future__ import annotations

import re
from collections.abc import Container, Iterable, Sequence
from typing import Any

from invoke.collection import Collection
from invoke.tasks import Task

from rabbitry.cli import help_text
from rabbitry.stack.traits import declared

# The arguments of a task that begin as options do: a negative number, a text with a blank, standard input.
NO_OPTION = re.compile(r"-\.?\d|-[^=]*\s|-$")
# What is an option of `explain`. Any other word is text, such as `-bash:` or Redis's `-NOAUTH`.
OF_EXPLAIN = re.compile(r"--[a-z][a-z-]*(=.*)?|-[a-z]|-[ft](?![a-z]*:).+|-", re.S)


def value_options(one: Task[Any]) -> dict[str, str]:
    """The options of a command that have a value: {each way to type one: its name}."""
    return {
        f"{'-' * min(len(name), 2)}{name}": argument.names[0]
        for argument in one.get_arguments()
        if argument.takes_value
        for name in argument.names
    }


def without_comment(typed: Sequence[str], commands: Collection) -> list[str]:
    """Drop a lone `#` and what follows, as zsh passes them on; not after `--`, or as an option's value."""
    words = list(typed)
    for at, word in enumerate(words[: words.index("--")] if "--" in words else words):
        if word == "#":
            name = as_invoke_reads(words[:at])[0]
            if name not in commands.task_names or words[at - 1] not in value_options(commands[name]):
                return words[:at]
    return words


def with_option_names(argv: Iterable[str], commands: Collection) -> list[str]:
    """Rewrite a command's positional words as one option, since Invoke has none: `logs x` becomes `logs
    --service=x`.

    `commands` say which of their options have a value.
    """
    whole = list(argv)
    # What follows `--` is a program of the user's.
    end = whole.index("--") if "--" in whole else len(whole)
    words, rest = whole[:end], whole[end:]
    if not words or words[0] not in commands.task_names:
        return whole
    valued = value_options(commands[words[0]])
    words = _with_bare_help(words, valued)
    if not (option := declared(words[0]).word):
        return words + rest
    changed, place, is_value = words[:1], 0, False
    for word in words[1:]:
        if words[0] == "call" and not is_value and (NO_OPTION.match(word) or not word.startswith("-")):
            # Each stays one word, whatever it has in it.
            word = "'" + word.replace("'", "'\\''") + "'"
        if is_value or (OF_EXPLAIN.fullmatch(word) if words[0] == "explain" else word.startswith("-")):
            is_value = not is_value and word in valued
            changed.append(word)
        elif place:
            changed[place] += f" {word}"
        else:
            place = len(changed)
            changed.append(f"--{option}={word}")
    return changed + rest


def _with_bare_help(words: Sequence[str], valued: Container[str]) -> list[str]:
    """Replace a `-h` without a value by `--help`; with a value it is `--host` or `--html`."""
    neighbours = zip(["", *words], words, [*words[1:], "--"], strict=False)
    return [
        "--help" if word == "-h" and before not in valued and re.match("-.", after) else word
        for before, word, after in neighbours
    ]


def own_and_passed_on(words: Sequence[str]) -> tuple[list[str], list[str]]:
    """Split a command line into the words for Invoke and the options that `bench NAME` passes on."""
    first = words[1] if len(words) > 1 else "--help"
    if not words or words[0] != "bench" or first in ("--help", "-h"):
        return list(words), []
    has_name = not first.startswith("-") or first.startswith("--name=")
    own = 3 if first in ("--name", "-n") else 2 if has_name else 1
    return list(words[:own]), [word for word in words[own:] if word != "--"]


def as_invoke_reads(typed: Sequence[str]) -> list[str]:
    """Rewrite arguments for Invoke: `help` and `version` as options, `--env` and such after the command."""
    words, choosing = list(typed), []
    while words and words[0].partition("=")[0] in [f"--{name}" for name in help_text.SHARED]:
        count = 1 if "=" in words[0] else 2
        choosing += words[:count]
        del words[:count]
    if not words or words[0] in ("help", "version"):
        return [f"--{words[0]}", *words[1:]] if words else ["--help"]
    if words[0] == "explain" and "--" in words:
        # Invoke would drop the text that follows.
        end = words.index("--")
        words[end:] = [f"--text={' '.join(words[end + 1 :])}"]
    return [words[0], *choosing, *words[1:]]
