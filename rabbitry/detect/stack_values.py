"""Finds values for an application's environment variables among those of the stack."""

from __future__ import annotations

import re
from collections.abc import Container, Iterator, Mapping, Sequence

from rabbitry.detect.environment import COMPUTED, Variable
from rabbitry.detect.yaml_text import Template

# Variables that every application gets, and those that only Django projects get in addition.
GIVEN = {"CELERY_BROKER_URL", "CELERY_RESULT_BACKEND", "PYTHONPATH", "PATH", "HOME"}
GIVEN_TO_DJANGO = {"DJANGO_SETTINGS_MODULE", "SECRET_KEY"}

# The application may empty the database that it gets for anything but its results.
BROKER, BACKEND, OWN = "stack_app_broker_url", "stack_app_backend_url", "stack_app_redis_url"
SECRET = re.compile(r"(?:(?:DJANGO|FLASK|APP)_)?SECRET_KEY")
# What the name of a variable, or else its example or default, has if it is about one of the stack's servers.
NAMES = {
    BACKEND: re.compile(r"RESULT_BACKEND|CELERY_BACKEND"),
    BROKER: re.compile(r"(?<!MQTT_)(?<!KAFKA_)BROKER|RABBIT|AMQP"),
}
REDIS = re.compile(r"REDIS|VALKEY")
SCHEMES = {"amqp": BROKER, "amqps": BROKER, "pyamqp": BROKER, "redis": OWN, "rediss": OWN}
# Names that get an address even if nothing else speaks for it. Others may turn an optional feature on.
USUAL = re.compile(r"(CLOUD)?(CELERY|BROKER|RABBIT|AMQP|REDIS|RESULT)[A-Z_]*")
# Endings of names for a whole URL, and {ending: filters that take that part from a URL}.
WHOLE = re.compile(r"BROKER|RABBITMQ|RABBIT|AMQP|REDIS|BACKEND|URL|URI|DSN")
PARTS = {"HOST": "urlsplit('hostname')", "PORT": "urlsplit('port')", "VHOST": "urlsplit('path') | basename"}
PARTS |= dict.fromkeys(("HOSTNAME", "SERVER"), PARTS["HOST"])
PARTS |= dict.fromkeys(("USER", "USERNAME"), "urlsplit('username')")
PARTS |= dict.fromkeys(("PASS", "PASSWORD", "PWD"), "urlsplit('password')")
PARTS |= dict.fromkeys(("DB", "DATABASE"), PARTS["VHOST"])
# {server: {filters of a part that a client needs beside the host: its name}}
NEEDED_PARTS = {
    **{server: {PARTS["PASSWORD"]: "password", PARTS["DB"]: "database number"} for server in (BACKEND, OWN)},
    BROKER: {PARTS["PASSWORD"]: "password", PARTS["VHOST"]: "virtual host or database"},
}


def secret_key(variable: Variable, django: bool) -> Template | None:
    """A template for the generated secret key if `variable` is the application's SECRET_KEY; else None."""
    if variable.target != "SECRET_KEY" and not SECRET.fullmatch(variable.name):
        return None
    if django:
        return Template("{{ stack_app_secret_key }}")
    return Template(
        "{{ lookup('ansible.builtin.password', stack_state_dir"
        " ~ '/secrets/secret_key length=50 chars=ascii_letters,digits') }}"
    )


def addresses(
    variables: Sequence[Variable], examples: Mapping[str, str], dotenv: Container[str]
) -> dict[str, tuple[Template, bool]]:
    """{variable that may hold the broker's or Redis's URL, or a part of it: (its value, whether that is
    certain)}. The parts of one address are all certain, or none is; they have no value where the whole URL is
    enough. `examples` are the project's own values, and `dotenv` has the names in a `.env` that it loads.
    """
    found: dict[str, tuple[Template, bool]] = {}
    parts: dict[tuple[str, str], list[tuple[Variable, str]]] = {}
    for variable in variables:
        name, sample = variable.name.upper(), examples.get(variable.name) or variable.default
        scheme = sample.partition("://")[0] if "://" in sample else ""
        server = next((server for server, named in NAMES.items() if named.search(name)), "")
        server = server or (OWN if REDIS.search(name) else SCHEMES.get(scheme, ""))
        if server and scheme not in SCHEMES and (part := _part(name, sample)):
            parts.setdefault((server, _family(name)), []).append((variable, part))
        elif server and (scheme in SCHEMES or _may_be_address(name, sample)):
            is_whole = scheme in SCHEMES or bool(WHOLE.fullmatch(name.rpartition("_")[2]))
            found[variable.name] = Template(f"{{{{ {server} }}}}"), is_whole and _is_wanted(variable, sample)
    whole = {(value, _family(name.upper())) for name, (value, is_certain) in found.items() if is_certain}
    # Beside the whole URL, further variables of its family are options.
    found = {name: one for name, one in found.items() if one[1] or (one[0], _family(name)) not in whole}
    for (named, family), own in parts.items():
        # Whatever its name says, an address with this port is one of Redis.
        ports = (examples.get(one.name) or one.default for one, part in own if part == PARTS["PORT"])
        server = OWN if named == BROKER and "6379" in ports else named
        hosts = [variable for variable, part in own if part == PARTS["HOST"]]
        # Parts cannot stand for the whole URL without a password, and need not if the host has no value.
        is_unset = hosts and not any(host.default or host.name in dotenv for host in hosts)
        is_spare = is_unset or PARTS["PASSWORD"] not in (part for _, part in own)
        is_needed = any(variable.is_needed for variable, _ in own)
        if is_spare and not is_needed and (f"{{{{ {server} }}}}", family) in whole:
            found |= {variable.name: (Template(""), False) for variable, _ in own}
            continue
        # The host may turn a feature on; without one, the other parts turn nothing on.
        is_certain = is_needed or not hosts
        is_certain |= any(_is_wanted(host, examples.get(host.name) or host.default) for host in hosts)
        found |= {
            variable.name: (Template(f"{{{{ {server} | {part} }}}}"), is_certain) for variable, part in own
        }
    return found


def incomplete(values: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """(variable, the parts that no variable gets) for each of the `values` that is only a server's host."""
    for server, needed in NEEDED_PARTS.items():
        of_server = {name: value for name, value in values.items() if value.startswith(f"{{{{ {server} |")}
        for name in (name for name, value in of_server.items() if PARTS["HOST"] in value):
            given = " ".join(of_server[other] for other in of_server if _family(other) == _family(name))
            if lacking := [what for part, what in needed.items() if part not in given]:
                yield name, " or ".join(lacking)


def _family(name: str) -> str:
    """What the names of the variables for one address have in common: all up to the server's name."""
    found = re.match(rf".*?({REDIS.pattern}|RABBIT|AMQP|BROKER|BACKEND)", name.upper())
    return found[0] if found else name


def _part(name: str, sample: str) -> str:
    """The filters that take from a URL the part that the variable `name` holds; "" if it holds none."""
    words = name.replace("VIRTUAL_HOST", "VHOST").split("_")
    if REDIS.search(name) and {"DB", "DATABASE"}.intersection(words) and re.fullmatch(r"[0-9]{1,2}", sample):
        return PARTS["DB"]
    return "" if words[-1] in ("DB", "DATABASE") and not REDIS.search(name) else PARTS.get(words[-1], "")


def _is_wanted(variable: Variable, sample: str) -> bool:
    """Whether the application uses an address in any case, so that giving one turns no feature on."""
    is_celerys = variable.target.upper() in ("BROKER", "BROKER_URL", "CELERY_BROKER_URL")
    return bool(variable.is_needed or sample or is_celerys or USUAL.fullmatch(variable.name.upper()))


def _may_be_address(name: str, sample: str) -> bool:
    """Whether the environment variable `name` with the example value `sample` may hold a server's URL. A
    switch such as USE_REDIS does not, nor does one with a fixed value such as `django-db`.
    """
    return not name.startswith(("USE_", "ENABLE_")) and (not sample or COMPUTED in sample or "${" in sample)
