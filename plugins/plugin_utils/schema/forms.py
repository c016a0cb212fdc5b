"""The forms that names, addresses and sizes must have, each with the words that describe it."""

from __future__ import annotations

import ipaddress
import json
import re
import shlex
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

from ..sizes import is_size, size

HOST_NAME = re.compile(r"(?!-)[A-Za-z0-9_-]{1,63}(?:\.[A-Za-z0-9_-]{1,63})*\.?")
# What RabbitMQ knows and Python does not: `\p{L}`, quoted text, other escapes, named groups and inner flags.
ONLY_IN_PCRE = re.compile(r"\\[pP]\{[^}]*\}|\\Q.*?(?:\\E|$)|\\.|\(\?(?:<\w+>|'\w+'|[a-zA-Z-]+(?=\)))")


@dataclass(frozen=True)
class Form:
    """A format that a variable's value must have: a test, and a description that completes "must be …"."""

    description: str
    accepts: Callable[[Any], bool]


def pattern(expression: str) -> Callable[[Any], bool]:
    """Return a test that is true for a string that matches the whole regular expression."""
    compiled = re.compile(expression)
    return lambda value: isinstance(value, str) and compiled.fullmatch(value) is not None


def printable(value: Any, longest: int = 255) -> bool:
    """Whether the value is a string without control characters, of at most `longest` bytes; 255 is AMQP's
    limit.
    """
    return isinstance(value, str) and len(value.encode()) <= longest and value.isprintable()


def is_watermark(value: Any) -> bool:
    """Whether the value is a valid memory watermark: a share above 0 and up to 1, or a size such as `1GB`."""
    try:
        return 0 < float(str(value)) <= 1
    except ValueError:
        return is_size(value)


def url(expression: str) -> Callable[[Any], bool]:
    """Return a test that is true for an address that matches the regular expression, and can be split."""

    def accepts(value: Any) -> bool:
        try:
            return pattern(expression)(value) and bool(urlsplit(value))
        except ValueError:
            return False

    return accepts


def is_regex(value: Any) -> bool:
    """Whether the value is a valid regular expression of PCRE, as far as Python can tell."""
    try:
        re.compile(ONLY_IN_PCRE.sub(lambda found: "(" if found[0][0] == "(" else ".", str(value)))
    except re.error:
        return False
    return isinstance(value, str)


def is_json(value: Any) -> bool:
    """Whether JSON has the value as it is, which is not so for a date, `nan`, or a number as a key."""
    try:
        return bool(json.loads(json.dumps(value, allow_nan=False)) == value)
    except (TypeError, ValueError):
        return False


def is_command(value: Any) -> bool:
    """Whether the value is a command: a list of words or a string that a shell can split, not empty and
    without NUL bytes.
    """
    try:
        words = shlex.split(value) if isinstance(value, str) else list(value)
    except (TypeError, ValueError):
        return False
    scalar = all(isinstance(word, str | int | float) and "\0" not in str(word) for word in words)
    return bool(words) and bool(str(words[0])) and scalar and not isinstance(value, Mapping)


def is_directory(value: Any) -> bool:
    """Whether the value declares a directory: an absolute path, or a mapping with `path` and optionally
    `mode`.
    """
    if isinstance(value, Mapping):
        mode = str(value.get("mode", "0750"))
        is_known = set(value) <= {"path", "mode"} and re.fullmatch("0?[0-7]{3}", mode)
        return bool(is_known) and is_directory(value.get("path"))
    return isinstance(value, str) and re.fullmatch(r"/[^\0\n]+", value) is not None


def is_address(value: Any) -> bool:
    """Whether the value is an IP address or a host name."""
    try:
        ipaddress.ip_address(str(value))
    except ValueError:
        return HOST_NAME.fullmatch(str(value)) is not None
    return True


FORMS = {
    "broker name": Form("1 to 255 bytes without control characters", printable),
    "login": Form(
        "1 to 255 bytes without control characters and `:`, which ends the name in HTTP logins",
        lambda value: printable(value) and ":" not in value,
    ),
    "cookie": Form("letters and digits, at most 255 characters", pattern(r"[A-Za-z0-9]{1,255}")),
    "password": Form("without control characters, at most 512 bytes", lambda value: printable(value, 512)),
    # Celery's option -Q ends a name at a comma; in a binding, `*` and `#` stand for other words.
    "ascii login": Form(
        "1 to 255 ASCII characters without control characters and `:`",
        lambda value: printable(value) and value.isascii() and ":" not in value,
    ),
    "ascii password": Form(
        "ASCII characters without control characters, at most 512",
        lambda value: printable(value, 512) and value.isascii(),
    ),
    "queue": Form(
        "a string without spaces, `,`, `*` and `#`, at most 200 bytes, beginning neither with `amq.` nor "
        "`celery_delayed_`",
        lambda value: (
            printable(value, 200) and re.fullmatch(r"(?!amq\.|celery_delayed_)[^\s,*#]+", value) is not None
        ),
    ),
    "slug": Form(
        "lower-case letters, digits, `-` or `_`, at most 40",
        pattern(r"[a-z0-9](?:[a-z0-9_-]{0,38}[a-z0-9])?"),
    ),
    "application": Form(
        "lower-case letters, digits, `-` or `_`, a letter first, at most 24",
        pattern(r"[a-z](?:[a-z0-9_-]{0,22}[a-z0-9])?"),
    ),
    "environment": Form("letters, digits, `.`, `_` or `-`", pattern(r"[A-Za-z0-9][A-Za-z0-9._-]{0,63}")),
    "module": Form(
        "a dotted Python module, with `:` and the application's name when that is not `app`",
        pattern(r"[A-Za-z_]\w*(?:\.[A-Za-z_]\w*)*(?::[A-Za-z_]\w*(?:\.[A-Za-z_]\w*)*)?"),
    ),
    "module name": Form(
        "a dotted Python module such as `shop.settings`", pattern(r"[A-Za-z_]\w*(?:\.[A-Za-z_]\w*)*")
    ),
    "command": Form("a list of words, or a string with balanced quotes; not empty", is_command),
    "autoscale": Form("two numbers such as `8,2`, the maximum first", pattern(r"\d+\s*,\s*\d+")),
    "address": Form("an IP address or a host name", is_address),
    "absolute path": Form("an absolute path", pattern(r"/[^\0\n]*")),
    "directory": Form('an absolute path, or `{path: /srv/shop/media, mode: "0750"}`', is_directory),
    "package": Form("the name of a package", pattern(r"[A-Za-z0-9][A-Za-z0-9@/.+_:-]*")),
    "unix user": Form(
        "the name of an account other than root", pattern(r"(?!root$)[A-Za-z_][A-Za-z0-9@._-]*")
    ),
    "unix group": Form("the name of a group", pattern(r"[A-Za-z_][A-Za-z0-9@._-]*")),
    "url path": Form("a path such as `/flower`", pattern(r"(?:/[A-Za-z0-9._~-]+)+/?")),
    "page": Form("a path such as `/healthz`", pattern(r"/[^\s#]*")),
    "version": Form(
        "a version such as `4.2.10` or `1:27.3.4.6-1`, quoted", pattern(r"(?:\d+:)?\d[A-Za-z0-9.+~-]*")
    ),
    "interpreter": Form("a whole path, or a version such as `3.12`, quoted", pattern(r"/[^\0\n]*|3\.\d+")),
    "notification": Form(
        "an address that begins with `mailto:`, `https://`, `http://`, `slack:https://` or `apprise:`",
        url(
            r"mailto:[^\s@?]+@[^\s@?]+(?:\?\S+)?|(?:slack:)?https?://[^\s/:?#]+[^\s]*|apprise:[a-z][a-z0-9+]*://\S+"
        ),
    ),
    "web address": Form(
        "an address that begins with `https://` or `http://`", url(r"https?://[^\s/:?#]+\S*")
    ),
    "index": Form("the address of a package index", url(r"(?:https?|file)://\S+")),
    "mirror": Form(
        "an address that begins with `https://`, `http://` or `file:///`",
        url(r"(?:https?://|file:///)\S+"),
    ),
    "database": Form(
        "an address such as `postgresql://shop:PASSWORD@db1/shop`", url(r"[a-z][a-z0-9+._-]*://\S*")
    ),
    "group": Form("letters, digits, `.`, `_` or `-`", pattern(r"[A-Za-z0-9](?:[A-Za-z0-9._-]*[A-Za-z0-9])?")),
    "inner path": Form(
        "a path inside the project, such as `var/log`, without `.` or `..` as a part",
        pattern(r"(?:(?!\.\.?(?:/|$))[^/\0\n]+(?:/|$))+"),
    ),
    "inner path or all": Form(
        "a path inside the project, such as `web/public`, or `.` for all of it",
        pattern(r"\.|(?:(?!\.\.?(?:/|$))[^/\0\n]+(?:/|$))+"),
    ),
    # Without quotes YAML reads `off` as false.
    "encryption": Form(
        "`off`, `both` or `only`", lambda value: value is False or value in ("off", "both", "only")
    ),
    "time of day": Form('a time in quotes, such as `"03:15"`', pattern(r"(?:[01]\d|2[0-3]):[0-5]\d")),
    "regex": Form("a regular expression", is_regex),
    "json": Form("what JSON can hold, with dates and keys in quotes", is_json),
    "redis size": Form("a size such as `512mb`, or 0", pattern(r"(?i)\d+[kmg]?b?")),
    "duration": Form("a duration such as `12h` or `15d`", pattern(r"(?:\d+(?:ms|[smhdwy]))+")),
    "addresses": Form(
        "IP addresses or host names with spaces between them", pattern(r"[\w.:*%-]+(?: +[\w.:*%-]+)*")
    ),
    "address with port": Form("`host:port`", pattern(r"(?:[\w.-]+|\[[\w:.%]+\]):\d{1,5}")),
    "node": Form("a node's name such as `rabbit@q1`", pattern(r"[\w-]+@[\w.:-]+")),
    "size": Form("a size such as `200MB` or `1GiB`", is_size),
    # A number without a unit would be bytes, in which no program starts.
    "memory limit": Form(
        "a size of at least `32MB`, such as `2GB`", lambda v: is_size(v) and size(v) >= 32e6
    ),
    "watermark": Form("a share of the memory from 0 to 1, or a size such as `1GB`", is_watermark),
}
