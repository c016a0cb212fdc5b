"""Which Erlang versions a RabbitMQ release runs on, and the pins by which apt keeps both."""

from __future__ import annotations

from collections.abc import Sequence

from ...module_utils.rabbitmq.upgrades import NEWEST
from ...module_utils.version import Version, numbers
from ..supported import TABLE

PINS_HEADER = (
    "# Written by Rabbitry. Another series of RabbitMQ may not open the data of the installed one.\n"
    "# `rabbitry rebuild` and `rabbitry up --upgrade` move RabbitMQ and its Erlang on.\n"
)
# The lowest priority, so that it raises no pin of an administrator. apt installs such a version only by name.
PRIORITY = -32767
# All that is built from Erlang itself. Other packages are called `erlang-*` too, and have their own versions.
ERLANG = "src:erlang erlang-base"


def erlang_range(version: str) -> tuple[str, str] | None:
    """Return the Erlang versions that a RabbitMQ release runs on, as (the oldest, the first that is too new);
    None for a release that the table does not cover.
    """
    release = numbers(version)
    if release[:2] > numbers(NEWEST):
        return None
    rows = (row for row in TABLE["erlang"] if release >= numbers(row["rabbitmq"]))
    return next(((row["oldest"], row["beyond"]) for row in rows), None)


def erlang_mismatch(version: str, erlang: str) -> str:
    """Why the release does not run on this Erlang, in one sentence; "" when it does, or that is unknown."""
    if not numbers(version) or numbers(version)[:2] > numbers(NEWEST):
        return ""
    allowed = erlang_range(version)
    if allowed is None:
        return f"nothing is known of the Erlang that RabbitMQ {version} needs: 3.10 to {NEWEST} are known"
    oldest, beyond = allowed
    if numbers(oldest) <= _newest_of_series(erlang, numbers(oldest)) and numbers(erlang) < numbers(beyond):
        return ""
    return (
        f"RabbitMQ {version} does not run on Erlang {erlang}: it needs {oldest} or newer, older than {beyond}"
    )


def _newest_of_series(erlang: str, like: Version) -> Version:
    """Return the version `erlang` as a tuple at least as long as `like`, padded with 9999, so that a bare
    series such as "27" counts as its newest version.
    """
    release = numbers(erlang)
    return release + (9999,) * (len(like) - len(release))


def series_pins(version: str) -> str:
    """The text of apt's preferences against other series of this RabbitMQ, and each Erlang that it does not
    run on. Wanted versions keep the priorities that they have. Without a `version` it pins nothing.
    """
    if len(release := numbers(version)) < 2:
        return PINS_HEADER
    major, minor = release[:2]
    pins = [
        ("rabbitmq-server", f"RabbitMQ {major}.{minor}", rf"({_but([major])}|{major}\.({_but([minor])}))")
    ]
    if allowed := erlang_range(version):
        oldest, beyond = map(numbers, allowed)
        majors = range(oldest[0], beyond[0] + any(beyond[1:]))
        pins.append((ERLANG, f"Erlang {', '.join(map(str, majors))}", f"({_but(majors)})"))
    return PINS_HEADER + "".join(
        f"\nExplanation: all versions but {kept}\nPackage: {names}\n"
        f"Pin: version /^([0-9]+:)?{pattern}([^0-9:]|$)/\nPin-Priority: {PRIORITY}\n"
        for names, kept, pattern in pins
    )


def _but(kept: Sequence[int]) -> str:
    """A pattern for all numbers but these; apt's regular expressions have no negation."""
    texts = {*map(str, kept)}
    starts = sorted({text[:length] for text in texts for length in range(len(text) + 1)})
    # Another number is the beginning of a kept one, or leaves such a beginning by some digit.
    choices = [start for start in starts if start and start not in texts]
    for start in starts:
        if others := "".join(digit for digit in "0123456789" if start + digit not in starts):
            choices.append(f"{start}[{others}][0-9]*")
    return "|".join(choices)
