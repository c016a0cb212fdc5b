"""Describes a service in the same way for every supervisor, and checks the description."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field, fields
from typing import Any

from ..host.layout import HERE
from ..messages.errors import HintedError

CONTROL = re.compile(r"[\x00-\x1f\x7f]")


class InvalidService(HintedError, ValueError):
    """A wrong description, or one that the supervisor does not support; `hint` says what to do."""

    def __init__(self, name: str, problem: str, hint: str = "") -> None:
        super().__init__(f"service `{name}`: {problem}", hint)


def mapping(name: str, key: str, value: Any) -> Mapping[str, Any]:
    """Return the `value` of the option `key` of the service `name`; raises InvalidService unless it is a
    dictionary.
    """
    if not isinstance(value, Mapping):
        raise InvalidService(name, f"`{key}` must be a dictionary, not {value!r}")
    return value


def words(name: str, key: str, value: Any) -> tuple[str, ...]:
    """Return the `value` of a service's option `key` as a tuple of texts; raises InvalidService unless it is
    a list. For a single text the error's hint shows the list to write.
    """
    if isinstance(value, str):
        raise InvalidService(name, f"`{key}` must be a list, not {value!r}", f"{key}: {value.split()!r}")
    if not isinstance(value, Sequence):
        raise InvalidService(name, f"`{key}` must be a list, not {value!r}", f"{key}: [{value!r}]")
    return tuple(text(name, key, word) for word in value)


def text(name: str, key: str, value: Any) -> str:
    """Return the `value` of a service's option `key` as a text. Raises InvalidService unless it is a text or
    a number; booleans are refused, since YAML makes them of `yes` and `no` too.
    """
    if isinstance(value, bool) or not isinstance(value, str | int | float):
        raise InvalidService(name, f"`{key}` must be a text, not {value!r}", f'{key}: "{value}"')
    if "\0" in str(value):
        raise InvalidService(name, f"`{key}` contains a NUL character")
    return str(value)


def number(name: str, key: str, value: Any, most: float = 1e9) -> float | int:
    """Return the `value` of a service's option `key` as a number; a text such as "5" is accepted. Raises
    InvalidService unless it is at least 0 and below `most`.
    """
    try:
        read = -1.0 if isinstance(value, bool) else float(value)
    except (TypeError, ValueError):
        read = -1.0
    if not 0 <= read < most:
        raise InvalidService(name, f"`{key}` must be a number that is not negative, not {value!r}")
    return int(read) if read == int(read) else read


LAUNCH = f"{HERE.libexec}/launch"
RUN = HERE.run
LOGS = HERE.logs
WAIT_SECONDS = 60

NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.-]*\Z")
ACCOUNT = re.compile(r"[A-Za-z_][A-Za-z0-9_.-]*\Z")
FORMULA = re.compile(r"[a-z0-9][a-z0-9+@._-]*\Z")
VARIABLE = re.compile(r"[A-Za-z_][A-Za-z0-9_]*\Z")
UMASK = re.compile(r"0[0-7]{3}\Z")
ADDRESS = re.compile(r"(\[[0-9A-Fa-f:.]+\]|[^\s:/]+):([0-9]{1,5})\Z")
# A backslash at the end would join the next line.
UNIT_LINE = re.compile(r"[A-Za-z][A-Za-z0-9_-]* *=[^\x00-\x1f\x7f]*(?<!\\)\Z")
RESTART = ("always", "on-failure", "never")
SIGNALS = ("TERM", "INT", "QUIT", "HUP", "USR1", "USR2", "KILL")
LISTS = ("command", "after", "runtime_dirs", "wait_for", "watch", "log_files")
NUMBERS = ("restart_delay", "stop_timeout", "open_files", "fresh")


@dataclass(frozen=True, kw_only=True)
class Ready:
    """How to check that a service is ready: one of `tcp`, `http`, `file`, within `timeout` seconds.

    With a `domain`, `http` is asked for as the proxy of that site would; see site.py.
    """

    tcp: str = ""
    http: str = ""
    status: int = 200
    file: str = ""
    timeout: float = 60
    domain: str = ""


@dataclass(frozen=True, kw_only=True)
class Service:
    """A program to keep running; all times in seconds.

    With `unit` a packaged systemd unit runs it, with `formula` (on macOS) `brew services`. Some services
    touch `ready.file` regularly; one that has not done so for `fresh` seconds counts as hanging.
    `memory_limit` is in bytes, for all of its processes together.
    """

    name: str
    description: str = ""
    command: tuple[str, ...] = ()
    user: str = ""
    group: str = ""
    working_dir: str = "/"
    environment: Mapping[str, str] = field(default_factory=dict)
    environment_file: str = ""
    restart: str = "always"
    restart_delay: float = 2
    stop_signal: str = "TERM"
    stop_timeout: int = 30
    open_files: int = 0
    memory_limit: int = 0
    umask: str = ""
    after: tuple[str, ...] = ()
    runtime_dirs: tuple[str, ...] = ()
    wait_for: tuple[str, ...] = ()
    ready: Ready = Ready()
    fresh: int = 30
    watch: tuple[str, ...] = ()
    tolerated: Mapping[str, str] = field(default_factory=dict)
    log_files: tuple[str, ...] = ()
    unit: str = ""
    formula: str = ""
    unit_options: Mapping[str, tuple[str, ...]] = field(default_factory=dict)

    @classmethod
    def from_vars(cls, options: Mapping[str, Any]) -> Service:
        """The service that a dictionary of variables describes.

        Raises InvalidService naming the service and the key; keys with the value None are ignored.
        """
        name = str(options.get("name") or "?")
        _refuse_unknown(name, "", options, cls)
        if name == "?":
            raise InvalidService(name, "has no `name`")
        service = cls(**{key: _read(name, key, value) for key, value in options.items() if value is not None})
        for problem in _problems(service):
            raise InvalidService(name, problem)
        return service

    def definition(self) -> dict[str, Any]:
        """The service as a dictionary for JSON, from which `from_vars` makes the same service."""
        values = json.loads(json.dumps(asdict(self)))
        del values["tolerated"]  # only the run that writes the files needs it
        defaults = json.loads(json.dumps(asdict(Service(name=""))))
        given = {key: value for key, value in values.items() if value != defaults[key]}
        if not self.ready.domain:
            values["ready"].pop("domain")
        return given


def _read(name: str, key: str, value: Any) -> Any:
    if key in LISTS:
        return words(name, key, value)
    if key == "memory_limit":
        return int(number(name, key, value, most=2**62))
    if key in NUMBERS:
        return number(name, key, value)
    if key in ("environment", "tolerated"):
        return {k: text(name, f"{key}.{k}", v) for k, v in mapping(name, key, value).items()}
    if key == "unit_options":
        return {k: words(name, f"{key}.{k}", v) for k, v in mapping(name, key, value).items()}
    return _ready(name, mapping(name, key, value)) if key == "ready" else text(name, key, value)


def _ready(name: str, given: Mapping[str, Any]) -> Ready:
    _refuse_unknown(name, "ready.", given, Ready)
    checks = [key for key in ("tcp", "http", "file") if given.get(key)]
    if len(checks) > 1:
        raise InvalidService(name, f"`ready` has {' and '.join(checks)}, but may have only one of them")
    values: dict[str, Any] = {key: text(name, f"ready.{key}", given[key]) for key in checks}
    values["domain"] = text(name, "ready.domain", given.get("domain") or "")
    for key in ("status", "timeout"):
        if given.get(key) is not None:
            values[key] = number(name, f"ready.{key}", given[key])
    return Ready(**values)


def _refuse_unknown(name: str, prefix: str, keys: Mapping[str, Any], kind: type[Any]) -> None:
    known_keys = [declared.name for declared in fields(kind)]
    for key in keys:
        if key not in known_keys:
            raise InvalidService(name, f"unknown key `{prefix}{key}`", f"known keys: {', '.join(known_keys)}")


def _problems(service: Service) -> Iterator[str]:
    if not NAME.match(service.name):
        yield "its name may have letters, digits and `_.-` only"
    if not service.command and not (service.unit or service.formula):
        yield "has no `command`"
    if service.command and not service.command[0].startswith("/"):
        yield f"`command` must begin with an absolute path, not {service.command[0]!r}"
    if service.command and not service.user:
        yield "has no `user`: name the account that it runs as"
    for key, value, choices in (
        ("restart", service.restart, RESTART),
        ("stop_signal", service.stop_signal, SIGNALS),
    ):
        if value not in choices:
            yield f"`{key}` is {value!r}, not one of {', '.join(choices)}"
    addresses = (*service.wait_for, service.ready.tcp)
    paths = (
        service.working_dir,
        *service.watch,
        *service.log_files,
        service.environment_file,
        service.ready.file,
    )
    for pattern, values, what in (
        (ACCOUNT, (service.user, service.group), "an account"),
        (VARIABLE, service.environment, "the name of an environment variable"),
        (NAME, service.runtime_dirs, f"the plain name of a directory below {RUN}"),
        (NAME, service.after, "the name of a service"),
        (UMASK, (service.umask,), "a quoted umask of the form 0027"),
        (FORMULA, (service.formula,), "the name of a formula"),
        (ADDRESS, addresses, "an address of the form host:port"),
        (re.compile("/"), paths, "an absolute path"),
    ):
        for value in values:
            if value and not pattern.match(value):
                yield f"{value!r} is not {what}"
    for line in (
        service.description,
        service.ready.http,
        service.ready.domain,
        service.unit,
        *addresses,
        *paths,
    ):
        if CONTROL.search(line):
            yield f"{line!r} contains a control character"


def unit_problems(unit_options: Mapping[str, object]) -> Iterator[str]:
    """Yield what is wrong with the further lines of a systemd unit, which are given by section."""
    for section, lines in unit_options.items():
        if section not in ("Unit", "Service", "Install"):
            yield f"`unit_options` has `{section}`, not Unit, Service or Install"
        elif not isinstance(lines, list | tuple):
            yield f"`unit_options.{section}` must be a list, not {lines!r}"
        else:
            broken = (line for line in lines if not UNIT_LINE.match(str(line)))
            yield from (f"`unit_options.{section}` has {line!r}, not one line Key=value" for line in broken)


def launch_options(service: Service) -> list[str]:
    """The options that make the wrapper libexec/launch delay a service's start until the servers in its
    `wait_for` (host:port each) accept connections, which no supervisor can do; [] without any.
    """
    options = [word for address in service.wait_for for word in ("--wait", address)]
    return [*options, "--timeout", str(WAIT_SECONDS)] if options else []


def launch_command(service: Service) -> list[str]:
    """The service's command line, wrapped in libexec/launch, which does what supervisord and launchd cannot:
    wait for the servers that the service needs, read an environment file, and limit open files.
    """
    options = launch_options(service)
    if service.environment_file:
        options += ["--environment-file", service.environment_file]
    if service.open_files:
        options += ["--open-files", str(service.open_files)]
    if service.ready.file:
        options += ["--remove", service.ready.file]
    return [LAUNCH, *options, "--", *service.command]
