"""Compares the declared settings of Redis with those of the running server, and corrects these."""

from __future__ import annotations

import hashlib
import re
import ssl
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any, Self

from ..messages.errors import HintedError
from ..network import tls
from ..records.passwords import derived
from ..stack.default_logins import REDIS_RULES, REDIS_USER, redis_user_of
from . import client
from .client import NotReady, Refused, Session, context_of, wait

# Settings whose lines add up; an empty value removes the earlier ones.
CUMULATIVE = ("save",)
# Directives for the start, which the running server does not list.
NOT_LISTED = ("include", "loadmodule", "rename-command", "user")
# The settings that name the files in the data directory, with their defaults.
DATA_FILES = {"dbfilename": "dump.rdb", "appendfilename": "appendonly.aof", "appenddirname": "appendonlydir"}
# Where Redis writes: intruders change these to make Redis write files of their choice.
GUARDED = ("dir", *DATA_FILES)
UNITS = {"": 1, "b": 1, "k": 1000, "kb": 1024, "m": 10**6, "mb": 2**20, "g": 10**9, "gb": 2**30}
SIZE = re.compile(r"(\d+)([kmg]?b?)\Z", re.I)
ESCAPED = re.compile(r"\\(.)")
WORD = re.compile(r'"((?:[^"\\]|\\.)*)"|\'((?:[^\'\\]|\\.)*)\'|(\S+)')

Settings = dict[str, list[str]]


@dataclass(frozen=True)
class Difference:
    """A Redis setting whose value in the running server (`live`) is not the declared one."""

    name: str
    live: str
    declared: str


def parse(text: str) -> Settings:
    """{setting: words} in the text of a redis.conf; of repeated settings the last one counts."""
    settings: Settings = {}
    for line in text.splitlines():
        if not line.strip() or line.lstrip().startswith("#"):
            continue
        name, *words = [ESCAPED.sub(r"\1", a) or b or c for a, b, c in WORD.findall(line)]
        name = name.lower()
        words = [word for word in words if word]
        settings[name] = [*settings.get(name, []), *words] if name in CUMULATIVE and words else words
    return {name: words for name, words in settings.items() if name not in NOT_LISTED}


def differences(declared: Mapping[str, Sequence[str]], live: Mapping[str, str]) -> list[Difference]:
    """The `declared` Redis settings that have another value in the running server (`live`); settings that the
    server does not list are left out.
    """
    return [
        Difference(name, live[name], " ".join(words))
        for name, words in declared.items()
        if name in live and not is_same_value(name, words, live[name].split(" "))
    ]


def is_same_value(name: str, declared: Sequence[str], live: Sequence[str]) -> bool:
    """Whether the `declared` and the `live` value of the Redis setting `name` mean the same, also with sizes
    in other units or flags in another order.
    """
    if name in GUARDED:
        # Redis names its directory without the links that lead to it.
        wanted = " ".join(declared)
        return " ".join(live) in (wanted, str(Path(wanted).resolve()) if name == "dir" else wanted)
    declared_words, live_words = ([_plain(word) for word in words if word] for words in (declared, live))
    if name == "notify-keyspace-events":
        return sorted("".join(declared)) == sorted("".join(live))
    if name == "client-output-buffer-limit":
        # The server lists all classes of clients, of which some may be declared.
        groups = [live_words[at : at + 4] for at in range(0, len(live_words), 4)]
        return all(declared_words[at : at + 4] in groups for at in range(0, len(declared_words), 4))
    return declared_words == live_words


def access(password: str) -> list[str]:
    """The ACL rules that give a Redis user this password and all rights, as `ACL LIST` shows them."""
    return ["on", fingerprint(password), "~*", "&*", "+@all"]


def fingerprint(password: str) -> str:
    """The ACL rule that gives a Redis user this password: `#` and its SHA-256. A user may have several."""
    return f"#{hashlib.sha256(password.encode()).hexdigest()}"


def acl_rules(listed: Sequence[str]) -> dict[str, list[str]]:
    """The rules of each user in the answer to `ACL LIST`, without default rules.

    Newer servers list more of these, such as `alldbs` since Valkey 9.1.
    """
    users = {}
    for line in listed:
        _, name, *words = line.split()
        users[name] = [word for word in words if word != "sanitize-payload" and not word.startswith("all")]
    return users


def as_diff(differences: Sequence[Difference]) -> dict[str, str]:
    """The differences in the form that Ansible shows, one line for each setting."""
    return {
        "before": "".join(
            f"{difference.name} {difference.live}".rstrip() + "\n" for difference in differences
        ),
        "after": "".join(
            f"{difference.name} {difference.declared}".rstrip() + "\n" for difference in differences
        ),
    }


def _plain(word: str) -> str:
    if "/" in word:
        return word
    word = word.lower()
    size = SIZE.match(word)
    if size:
        return str(int(size[1]) * UNITS[size[2]])
    return "slave" if word == "replica" else word


USER = "default"
LOGIN = Difference(f"login of user {USER}", "refused", "as declared")
# Its value is a password and is not shown.
MASTER_LOGIN = Difference("masterauth", "another", "as declared")
ACCESS = Difference(f"rules of user {USER}", "others", "as declared")
APP_USERS = Difference("users of the applications", "others", "as declared")
# The rules of an application's user that every release of Redis lists as they were given.
COMPARED = ("on", "off", "nopass", "#", "&", "+select|", "-select", "-@admin")
CERTIFICATE = Difference("certificate", "another", "as declared")
PEM_END = "-----END CERTIFICATE-----"
# Redis' errors for a wrong password, a disabled user, and a user without permission to read settings.
WRONG, NO_RIGHT = "WRONGPASS", "NOPERM"
LOGIN_REFUSED = (WRONG, "NOAUTH", NO_RIGHT)
# Errors that a restart ends, which reads the declared files again, and what is different then.
RESTARTED = {**dict.fromkeys(LOGIN_REFUSED, LOGIN), client.CERTIFICATE: CERTIFICATE}


class Different(HintedError):
    """The server cannot get the declared settings; `hint` is a command that can be pasted."""


@dataclass
class Outcome:
    """The result of comparing or correcting Redis' settings: the differences, whether the server was
    restarted for them, and its undeclared users.
    """

    changes: list[Difference] = field(default_factory=list)
    restarted: bool = False
    undeclared: list[str] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class Server:
    """A Redis server with its declared settings; `restart` restarts it and returns when it listens.

    With `replicates` it also needs the password to log in to its master. With the `former` password a new one
    can be set without a restart; `keep_former` keeps both valid. With `default_login` clients need no
    password, and the stack's is that of REDIS_USER; `keep_former` then keeps the former user's login valid.
    `users` are the lines of an ACL for the applications.
    """

    host: str
    port: int
    password: str
    declared: Settings
    timeout: float
    restart: Callable[[], None]
    former: str = ""
    keep_former: bool = False
    replicates: bool = False
    default_login: bool = False
    users: str = ""

    @classmethod
    def of(cls, entry: Mapping[str, Any], password: str) -> Self:
        """Build a Server from its ledger entry. It cannot restart Redis, so use it for `predict` only."""
        place = {"host": entry["host"], "port": entry["port"], "declared": entry["declared"]}
        place |= {name: bool(entry.get(name)) for name in ("replicates", "default_login")}
        return cls(**place, password=password, users=entry.get("acl", ""), timeout=0, restart=_no_restart)

    @cached_property
    def _context(self) -> ssl.SSLContext | None:
        """The TLS context for connections to this server; None when its port does not speak TLS."""
        return context_of(self.declared, self.port)

    def predict(self) -> Outcome:
        """The changes that `converge` would make; none when the server does not answer."""
        try:
            with Session(self.host, self.port, self.password, self._context) as session:
                return self._compare_live(session)
        except NotReady:
            return Outcome()
        except Refused as refused:
            if refused.code not in RESTARTED:
                raise
            change = RESTARTED[refused.code]
            return Outcome([change], restarted=change is CERTIFICATE or self.former in ("", self.password))

    def converge(self) -> Outcome:
        """Correct the settings. Raises NotReady, Refused, Different, and what `restart` raises."""
        try:
            with wait(self.host, self.port, self.password, self.timeout, self._context) as session:
                outcome = self._compare_live(session)
                self._refuse_guarded(outcome.changes)
                not_changed = [change for change in outcome.changes if not self._set(session, change)]
            if outcome.changes and not not_changed:
                # The first connection has the certificate and the user that it began with.
                with wait(self.host, self.port, self.password, self.timeout, self._context) as session:
                    not_changed = self._compare_live(session).changes
        except Refused as refused:
            if refused.code not in RESTARTED:
                raise
            # Where clients need no password, a wrong one leaves them without the right to read settings.
            if refused.code in (WRONG, NO_RIGHT) and self._add_password():
                later = self.converge()
                return replace(later, changes=[LOGIN, *later.changes])
            return self._restart(Outcome([RESTARTED[refused.code]]))
        return self._restart(outcome) if not_changed else outcome

    def _add_password(self) -> bool:
        """Add the declared password by logging in with the former one; returns whether that worked."""
        if self.former in ("", self.password):
            return False
        try:
            with Session(self.host, self.port, self.former, self._context) as session:
                session.call("ACL", "SETUSER", str(session.call("ACL", "WHOAMI")), fingerprint(self.password))
        except (NotReady, Refused):
            return False
        return True

    def _restart(self, outcome: Outcome) -> Outcome:
        self.restart()
        with wait(self.host, self.port, self.password, self.timeout, self._context) as session:
            remaining = self._compare_live(session).changes
        if remaining:
            first = remaining[0]
            raise Different(
                f"Redis at {self.host}:{self.port} has `{first.name} {first.live}` even after a restart, "
                f"but the inventory declares `{first.declared}`",
                f"redis-cli -h {self.host} -p {self.port} --askpass CONFIG GET {first.name}",
            )
        return Outcome(outcome.changes, True, outcome.undeclared)

    def _compare_live(self, session: Session) -> Outcome:
        live = session.pairs("CONFIG", "GET", "*")
        changes = differences(self.declared, live)
        users = _users(session)
        if self.replicates and live.get("masterauth") != self.password:
            changes.append(MASTER_LOGIN)
        shown = session.certificate or self._served_certificate()
        if shown and shown != self._certificate():
            changes.append(CERTIFICATE)
        if self._changes_of_app_users(users):
            changes.append(APP_USERS)
        # Last, since the session may lose its rights by this change.
        if not self._has_declared_users(users):
            changes.append(ACCESS)
        ours = {self._user, USER, *([REDIS_USER] if self._has_password(users.get(REDIS_USER, [])) else [])}
        ours |= {*self._of_apps(users), *(line.split()[1] for line in self.users.splitlines())}
        return Outcome(changes, undeclared=[f"user `{name}`" for name in users if name not in ours])

    def _of_apps(self, users: Mapping[str, Sequence[str]]) -> list[str]:
        """The `users` that the stack has made for applications, which their passwords show."""
        passwords = (self.password, self.former or self.password)
        return [name for name in users if any(_app_password(name, one) in users[name] for one in passwords)]

    def _changes_of_app_users(self, users: Mapping[str, Sequence[str]]) -> list[list[str]]:
        """The arguments of ACL that give the applications' users their rules, and delete the rest."""
        changes = []
        declared = {words[1]: words[2:] for words in map(str.split, self.users.splitlines())}
        for name, rules in declared.items():
            if self.keep_former and self.former:
                rules.insert(0, _app_password(name, self.former))
            if _compared(rules) != _compared(users.get(name, [])):
                changes.append(["SETUSER", name, "reset", *rules])
        left = [name for name in self._of_apps(users) if name not in declared]
        return changes + ([["DELUSER", *left]] if left and not self.keep_former else [])

    @property
    def _user(self) -> str:
        """The user with the stack's password."""
        return REDIS_USER if self.default_login else USER

    def _has_password(self, rules: Sequence[str]) -> bool:
        """Whether a Redis user's ACL `rules` have the stack's present or former password, which makes that
        user the stack's own.
        """
        return any(fingerprint(password) in rules for password in (self.password, self.former) if password)

    def _has_declared_users(self, users: Mapping[str, Sequence[str]]) -> bool:
        rules = set(users.get(self._user, []))
        if self.keep_former and self.former != self.password:
            rules.discard(fingerprint(self.former))
        if rules != set(access(self.password)):
            return False
        if self.keep_former:
            return True
        if not self.default_login:
            return not self._has_password(users.get(REDIS_USER, []))
        # Before 7.2 Redis lists the forbidden commands in an order and in groups of its own.
        listed = set(users.get(USER, []))
        allowed = {rule for rule in listed if rule.startswith("+")}
        return {"on", "nopass", "~*", "&*", "-@admin"} <= listed and allowed == {"+@all"}

    def _set_users(self, session: Session) -> None:
        former = [fingerprint(self.former)] if self.keep_former and self.former else []
        session.call("ACL", "SETUSER", self._user, "reset", *access(self.password), *former)
        if self.keep_former:
            return
        if self.default_login:
            session.call("ACL", "SETUSER", USER, "reset", *REDIS_RULES)
        elif self._has_password(_users(session).get(REDIS_USER, [])):
            session.call("ACL", "DELUSER", REDIS_USER)

    def _served_certificate(self) -> bytes:
        """The certificate that Redis presents on its declared `tls-port`, as DER; b"" without such a port."""
        port = int(self.declared.get("tls-port", ["0"])[0])
        return tls.served_certificate(self.host, port, client.TIMEOUT) if port else b""

    def _certificate(self) -> bytes:
        """The declared certificate, as DER."""
        text = Path(self.declared["tls-cert-file"][0]).read_text(encoding="ascii")
        return ssl.PEM_cert_to_DER_cert(text.partition(PEM_END)[0] + PEM_END)

    def _set(self, session: Session, change: Difference) -> bool:
        """Change a setting of the running server; returns whether that worked."""
        words = ["CONFIG", "SET", change.name, change.declared]
        if change is MASTER_LOGIN:
            words = ["CONFIG", "SET", "masterauth", self.password]
        elif change is CERTIFICATE:
            # Both in one command: a certificate without its key is refused. Connections stay.
            names = ("tls-cert-file", "tls-key-file")
            words = ["CONFIG", "SET", *(word for name in names for word in (name, self.declared[name][0]))]
        try:
            if change is ACCESS:
                self._set_users(session)
            elif change is APP_USERS:
                for arguments in self._changes_of_app_users(_users(session)):
                    session.call("ACL", *arguments)
            else:
                session.call(*words)
        except Refused:
            return False
        return True

    def _refuse_guarded(self, changes: list[Difference]) -> None:
        for change in changes:
            if change.name in GUARDED:
                raise Different(
                    f"Redis at {self.host}:{self.port} has `{change.name} {change.live}` instead of "
                    f"`{change.declared}`: somebody changed where it writes its data, which is a sign of an "
                    "intrusion",
                    f"redis-cli -h {self.host} -p {self.port} --askpass CONFIG GET dir",
                )


def _users(session: Session) -> dict[str, list[str]]:
    """{user: its rules} of the running server."""
    listed = session.call("ACL", "LIST")
    return acl_rules([str(line) for line in listed] if isinstance(listed, list) else [])


def _app_password(user: str, password: str) -> str:
    """The ACL rule with the password that an application's `user` gets from the stack's `password`."""
    return fingerprint(derived(password, user.removeprefix(redis_user_of(""))))


def _compared(rules: Sequence[str]) -> set[str]:
    return {word for rule in rules if (word := rule.strip("()")).startswith(COMPARED)}


def _no_restart() -> None:
    raise AssertionError("this server is only looked at")
