"""Says which names and values may be secrets, and takes secrets out of each text that is stored or sent.

Applications import this file as `rabbitry_masking`, so it imports only the standard library.
"""

from __future__ import annotations

import base64
import json
import os
import re
from collections.abc import Iterable, Mapping
from typing import Any
from urllib.parse import quote, unquote

MASK = "***"
# The one list: a name with one of these words is that of a secret, unless it is among the exceptions.
# The first ones name a password or key itself.
KEY_WORDS = "secret|pass(?:word|wd|phrase)?|pwd|token|salt|pepper|key"
WORDS = f"{KEY_WORDS}|credentials?|private|webhook|auth|dsn|(?<![a-z])(?:pin|sid)(?![a-z_])"
# The shell's working directory, and the keys by which Celery routes messages and names its data in Redis.
NO_SECRET = re.compile(r"^(?-i:(?:OLD)?PWD)$|(?:routing|binding|unacked\w*)[-_]key$|key_?prefix$", re.I)
# Shorter ones are parts of ordinary words; RabbitMQ's `guest` is no secret, and its name is evidence.
SHORTEST = 4
# Nor is a word that the stack prints everywhere: to hide it would hide what the evidence says.
KNOWN = {"guest", "admin", "celery", "redis", "rabbitmq", "flower", "beat", "worker", "server", MASK}
# A URL up to the end of its login. A user may be a mail address; `git@host:22/` and `/a.git@v1` begin none.
# The second exception holds only for a scheme that git uses, and only if a colon leads to a port.
LOGIN = (
    r"(?P<scheme>[a-z][a-z0-9+.-]{{0,40}}://)(?P<not_git>(?<!http://)(?<!https://)(?<!ssh://)(?<!git://))?"
    r"(?P<user>{user}*(?:@{user}*(?=:(?!\d+[/,])))?)"
    r"(?::(?P<password>{password}+(?(not_git)|(?<!\.git))|[^\s/]+|(?!\d+/)[^\s@]+)|(?<!\.git))@"
)
# A URL in a text ends at a blank. One that stands alone may have any character in its login, unencoded.
URL = re.compile(LOGIN.format(user=r"[^\s:/@'\"]", password=r"\S"), re.I)
WHOLE_URL = re.compile(LOGIN.format(user="[^:@]", password="."), re.I)
OPTION = re.compile(
    # Redis' -a takes a password; Celery's -A names the application.
    r"(?P<name>(?:(?<!\w)--?(?:requirepass|basic[-_]auth|pass|setcookie|(?-i:a))|requirepass|masterauth)[= ]+"
    r"|\b[\w-]*(?:password|passwd|secret|token|api[-_]?key)['\"]?(?:\s*[=:]\s*|(?<=--password)\s))"
    r"(?:'[^']*'|\"[^\"]*\"|\S+)",
    re.I,
)
# A name that ends in a word of the list, with its value: `DB_PWD=x`, `'salt': 'x'`, a part of a query or of
# an ODBC string. A colon after a bare word is prose.
NAMED = re.compile(
    rf"(?<![\w-])(?P<name>[\w-]*(?:{WORDS}))(?P<sign>=|['\"]: *)"
    r"(?!\*\*\*)(?:'[^']*'|\"[^\"]*\"|\{[^}]*\}|[^\s;&,]+)",
    re.I,
)
# An HTTP login, and the path of a web hook's address.
HTTP = re.compile(
    r"(?P<name>\bauthorization['\"]?[=:] *)(?:'[^']*'|\"[^\"]*\"|(?:[a-z]+ )?[\w.~+/=-]+)"
    r"|(?P<token>\bbearer )(?=[\w.~+/=-]*\d)[\w.~+/=-]{8,}"
    r"|(?P<hook>\bhttps?://(?:hooks\.[^\s/]+|[^\s'\"]+?/(?:web)?hooks?)/)[^\s'\"]+",
    re.I,
)
# No text for people, and the search for secrets would take long.
ENDLESS = re.compile(r"(?<!\S)\S{300,}")
# The folders of an absolute path, at the end of a text.
PATH_START = re.compile(r"(?<![\w:/.-])/(?:[\w.@+-]+/)*\Z")
# In an application's texts, shorter values of variables are switches, numbers and ordinary words.
SHORTEST_VALUE = 8
# A URL whose password ends too early: Python names a part of the password as the port that it is not.
PORT = re.compile(
    r"(?P<name>Port could not be cast to integer value as |with base 10: )(?P<quote>['\"]).*(?P=quote)"
)

# A run of letters and digits as in a generated key, but no commit, digest or public key of age; and a login
# of HTTP that is only a token.
GENERATED = re.compile(
    r"(?<![a-z\d@])(?<!sha256:)(?!age1)(?=[a-z]*\d)(?=\d*[a-z])[a-z\d]{16}|https?://[^\s/@:*]+@", re.I
)
# A name and its value within a text: `a=x`, `a: x`, `--a x`, and in prose `a is x` or `a x1`. The value is
# looked ahead for, since it may have further names.
PAIR = re.compile(
    r"(?<![\w-])(?=(?P<name>[\w-]+)"
    r"(?:['\"]? *= *|['\"]: *|: +|(?-i:(?<=[A-Z]):)| +(?:is|was) +(?=\S+$)| +(?=[a-z]+\d\w*(?:\s|$)))"
    r"(?P<value>'[^']*'|\"[^\"]*\"|[^\s;&]+)|(?P<option>--[\w-]+) +(?P<argument>[^\s-]\S*))",
    re.I,
)
# No secret under any name: nothing, a switch, or a path in a usual place.
HARMLESS = re.compile(
    r"|\*\*\*|~|null|none|true|false|yes|no|on|off|[01]|\[\]|\{\}"
    r"|(?-i:~|\.\.?|/(?:etc|home|opt|root|run|srv|usr|var|Users))/[\w./-]*",
    re.I,
)


def is_secret(name: str) -> bool:
    """Whether a variable, a setting or a parameter is named like a secret."""
    return bool(re.search(WORDS, name, re.I)) and not NO_SECRET.search(name)


def may_be_secret(name: str, text: str) -> bool:
    """Whether the value `text` of a variable or an option may be or contain a secret; in doubt it may.

    `name` is "" for a text without one, such as a command line or a comment.
    """
    if ENDLESS.search(text) or GENERATED.search(text) or _is_named_secret(name, text):
        return True
    pairs = ((found[1] or found[3], (found[2] or found[4]).strip("'\"")) for found in PAIR.finditer(text))
    return (
        any(_is_named_secret(*pair) for pair in pairs)
        or any(found["password"] not in (None, "guest", MASK) for found in URL.finditer(text))
        or HTTP.search(text.replace(MASK, " ")) is not None
    )


def _is_named_secret(name: str, value: str) -> bool:
    if not is_secret(name) or HARMLESS.fullmatch(value) or re.search(r"[-_](file|path|dir)$", name, re.I):
        return False
    # A small number is a setting about a secret, as TOKEN_TTL is, unless the name ends in the secret's word.
    return not re.fullmatch(r"\d{1,5}", value) or bool(re.search(rf"(?:{WORDS})[\d_]*$", name, re.I))


def secrets_of(variables: Mapping[str, str], shortest: int = 0) -> list[str]:
    """The values of the variables that are named like secrets, and the passwords in the URLs of all."""
    values = [value for name, value in variables.items() if is_secret(name) and len(value) >= shortest]
    # Logs are masked line by line, so each line of a private key is a secret.
    lines = [line for value in values if "\n" in value for line in value.splitlines()]
    # Errors of HTTP clients have the path of an address without its host.
    paths = [path for value in values for path in re.findall(r"^https?://[^/]+(/\S{8,})", value)]
    # The value for several sentinels has a URL for each.
    single = [part for value in variables.values() for part in re.split(r";(?=[a-z]+://)", value)]
    logins = (found["password"] for part in single for found in URL.finditer(part))
    urls = list(dict.fromkeys(filter(None, logins)))
    return values + lines + paths + urls + [unquote(url) for url in urls]


def mask_exception_text(text: str, variables: Mapping[str, str]) -> str:
    """Mask the secrets in the text of an application's exception, so that it can be stored. `variables` is
    the environment of the process, whose secret values are looked for.
    """
    # Rabbitry's own have secrets only in URLs.
    own = {name: value for name, value in variables.items() if "://" in value or name[:9] != "RABBITRY_"}
    return str(masked(ENDLESS.sub("…", text), secrets_of(own, SHORTEST_VALUE)))


def masked(value: Any, secrets: Iterable[str], names: Iterable[str] = ()) -> Any:
    """Return a copy of the JSON `value` with each of the `secrets`, also quoted or encoded, replaced by
    `***`. The words in `names` stay readable even if they contain a secret.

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
    ordered = [pattern for _, pattern in sorted(patterns, key=lambda found: found[0], reverse=True)]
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
        text = known.sub(_mask_known, value) if known else value
        text = URL.sub(lambda found: found[0] if found["password"] in KNOWN | {"**"} else _hide(found), text)
        text = PORT.sub(lambda found: f"{found['name']}'{MASK}'", text)
        text = HTTP.sub(lambda found: found[found.lastindex or 0] + MASK, text)
        return NAMED.sub(_mask_named_value, OPTION.sub(lambda found: found["name"] + MASK, text))
    if isinstance(value, dict):
        # Names of sections, services and settings are our own.
        return {name: _walk(item, known) for name, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_walk(item, known) for item in value]
    return value


def _mask_known(found: re.Match[str]) -> str:
    """A mask for a matched secret, unless it is a name, or that of a folder in a path of this machine.

    A default password is often the project's name. Masks in its paths would hide the files and give it away.
    """
    start = PATH_START.search(found.string, max(0, found.start() - 300), found.start())
    is_folder = start and found[0].isidentifier() and os.path.isdir(start[0] + found[0])  # noqa: PTH112
    return found[0] if found.lastindex or is_folder else MASK


def _mask_named_value(found: re.Match[str]) -> str:
    """The matched `name=value` with its value masked if it is a secret. A bare `key` or `PWD` counts only
    after `?`, `&` or `;`, as in a URL's query or an ODBC string.
    """
    name, before = found["name"], found.string[found.start() - 1 : found.start()]
    is_hidden = before in ("?", "&", ";") or (is_secret(name) and name.lower() != "key")
    return name + found["sign"] + MASK if is_hidden else found[0]


def without_password(url: str, mask: str = MASK) -> str:
    """A URL with `mask` for its password; with "" only the user is left."""
    return WHOLE_URL.sub(lambda found: _hide(found, mask), url)


def without_logins(text: str) -> str:
    """A text with a mask for each login in its URLs, since the user may be a token; with ssh it is a name."""
    return URL.sub(
        lambda found: _hide(found) if "ssh" in found["scheme"] else f"{found['scheme']}{MASK}@", text
    )


def _hide(found: re.Match[str], mask: str = MASK) -> str:
    login = found["user"] + (f":{mask}" if mask and found["password"] else "")
    return found["scheme"] + (f"{login}@" if login else "")
