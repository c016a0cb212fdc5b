"""Takes passwords out of whatever leaves a host: the known ones, and those in URLs and on command lines."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Iterable
from typing import Any
from urllib.parse import quote

MASK = "***"
# Shorter ones are parts of ordinary words; RabbitMQ's `guest` is no secret, and its name is evidence.
SHORTEST = 4
# Nor is a word that the stack prints everywhere: to hide it would hide what the evidence says.
KNOWN = {"guest", "admin", "celery", "redis", "rabbitmq", "flower", "beat", "worker", "server", MASK}
URL = re.compile(r"(?P<scheme>[a-z][a-z0-9+.-]*://[^\s:/@'\"]*):(?P<password>\S+)@", re.I)
OPTION = re.compile(
    # Redis' -a takes a password; Celery's -A names the application.
    r"(?P<name>(?:(?<!\w)--?(?:requirepass|basic[-_]auth|pass|setcookie|(?-i:a))|requirepass|masterauth)[= ]+"
    r"|\b[\w-]*(?:password|passwd|secret|token|api[-_]?key)['\"]?(?:\s*[=:]\s*|(?<=--password)\s))"
    r"(?:'[^']*'|\"[^\"]*\"|\S+)",
    re.I,
)
# A URL whose password ends too early: Python names a part of the password as the port that it is not.
PORT = re.compile(
    r"(?P<name>Port could not be cast to integer value as |with base 10: )(?P<quote>['\"]).*(?P=quote)"
)


def masked(value: Any, secrets: Iterable[str], names: Iterable[str] = ()) -> Any:
    """Return `value` (what JSON holds) with every secret in its texts, also quoted or encoded, as `***`.

    `names` are shown anyway, such as a vhost's. As a word of its own a name stays, also where a password is
    or is in it, but not where a password must be, as in a URL.
    """
    forms = {
        form
        for secret in secrets
        if len(secret) >= SHORTEST and secret not in KNOWN
        for form in _forms(secret)
    }
    kept = {name for name in names if any(form in name for form in forms)}
    # A name is a group. The longest first, as one may begin like another; a name before an equal secret.
    patterns = [(len(name), rf"((?<!\w){re.escape(name)}(?!\w))") for name in kept]
    patterns += [(len(form), re.escape(form)) for form in forms]
    ordered = [pattern for _, pattern in sorted(patterns, key=lambda one: one[0], reverse=True)]
    return _walk(value, re.compile("|".join(ordered)) if ordered else None)


def _forms(secret: str) -> set[str]:
    return {
        secret,
        quote(secret, safe=""),
        quote(secret),
        repr(secret)[1:-1],
        json.dumps(secret)[1:-1],
        base64.b64encode(secret.encode()).decode(),
    }


def _walk(value: Any, known: re.Pattern[str] | None) -> Any:
    if isinstance(value, str):
        text = known.sub(lambda found: found[0] if found.lastindex else MASK, value) if known else value
        text = URL.sub(lambda found: _keep(found), text)
        text = PORT.sub(lambda found: f"{found['name']}'{MASK}'", text)
        return OPTION.sub(lambda found: found["name"] + MASK, text)
    if isinstance(value, dict):
        # Names of sections, services and settings are our own.
        return {name: _walk(item, known) for name, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_walk(item, known) for item in value]
    return value


def _keep(found: re.Match[str]) -> str:
    password = found["password"] if found["password"] in KNOWN | {"**"} else MASK
    return f"{found['scheme']}:{password}@"
