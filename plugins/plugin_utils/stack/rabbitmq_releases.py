"""Which Erlang versions a RabbitMQ release runs on, and the pins by which apt keeps both."""

from __future__ import annotations

from ...module_utils.rabbitmq.upgrades import NEWEST
from ...module_utils.version import Version, numbers
from ..supported import TABLE

PINS_HEADER = (
    "# Written by Rabbitry. Another series of RabbitMQ may not open the data of the installed one.\n"
    "# `rabbitry rebuild` and `rabbitry up --upgrade` move RabbitMQ and its Erlang on.\n"
)
# Above the 990 of apt's default release, and below the 1000 from which apt downgrades.
PRIORITY = 995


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
    """The text of apt's preferences for the series of this RabbitMQ, and for each Erlang that it runs on.

    Without a `version` it pins nothing.
    """
    if len(release := numbers(version)) < 2:
        return PINS_HEADER
    patterns = {"rabbitmq-server": rf"{release[0]}\.{release[1]}"}
    if allowed := erlang_range(version):
        oldest, beyond = map(numbers, allowed)
        majors = range(oldest[0], beyond[0] + any(beyond[1:]))
        patterns["erlang erlang-*"] = f"({'|'.join(map(str, majors))})"
    return PINS_HEADER + "".join(
        f"\nPackage: {names}\nPin: version /^([0-9]+:)?{pattern}[-+~.]/\nPin-Priority: {PRIORITY}\n"
        for names, pattern in patterns.items()
    )
