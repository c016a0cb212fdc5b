"""Finds the environment variables that get a value of the stack's own: its servers' addresses, or a key."""

from __future__ import annotations

import re
from collections.abc import Container, Mapping

from rabbitry.detect.yaml_text import Template

# Variables that every application gets, and those that only Django projects get in addition.
GIVEN = {"CELERY_BROKER_URL", "CELERY_RESULT_BACKEND", "PYTHONPATH", "PATH", "HOME"}
GIVEN_TO_DJANGO = {"DJANGO_SETTINGS_MODULE", "SECRET_KEY"}

# The application may empty the database that it gets for anything but its results.
BROKER, BACKEND, OWN = "stack_app_broker_url", "stack_app_backend_url", "stack_app_redis_url"
SECRET = re.compile(r"(?:(?:DJANGO|FLASK|APP)_)?SECRET_KEY")
# What the name of a variable, or else the scheme of its value, has if it is about one of the stack's servers.
NAMES = {
    BACKEND: re.compile(r"RESULT_BACKEND|CELERY_BACKEND"),
    BROKER: re.compile(r"(?<!MQTT_)(?<!KAFKA_)BROKER|RABBIT|AMQP"),
    OWN: re.compile(r"REDIS|VALKEY"),
}
SCHEMES = {"amqp": BROKER, "amqps": BROKER, "pyamqp": BROKER, "redis": OWN, "rediss": OWN}
# Names that get an address even if it has no value on the developer's machine. Others may turn a feature on.
USUAL = re.compile(r"(CLOUD)?(CELERY|BROKER|RABBIT|AMQP|REDIS|RESULT)[A-Z_]*")
# Endings of names for a whole URL, and {ending: filters that take that part from a URL}.
WHOLE = re.compile(r"(?!USE_|ENABLE_)(\w+_)?(BROKER|RABBITMQ|RABBIT|AMQP|REDIS|BACKEND|URL|URI|DSN|LOCATION)")
PARTS = {"HOST": "urlsplit('hostname')", "PORT": "urlsplit('port')", "VHOST": "urlsplit('path') | basename"}
PARTS |= dict.fromkeys(("HOSTNAME", "SERVER"), PARTS["HOST"])
PARTS |= dict.fromkeys(("USER", "USERNAME"), "urlsplit('username')")
PARTS |= dict.fromkeys(("PASS", "PASSWORD", "PWD"), "urlsplit('password')")
PARTS |= dict.fromkeys(("DB", "DATABASE"), PARTS["VHOST"])


def secret_key(django: bool) -> Template:
    """A template for the application's generated secret key."""
    if django:
        return Template("{{ stack_app_secret_key }}")
    return Template(
        "{{ lookup('ansible.builtin.password', stack_state_dir"
        " ~ '/secrets/secret_key length=50 chars=ascii_letters,digits') }}"
    )


def addresses(samples: Mapping[str, str], required: Container[str]) -> dict[str, Template]:
    """{variable that holds the URL of the broker or of Redis, or a part of it: its value}.

    `samples` has each variable's value on the developer's machine. One that has none there gets an address
    only if it is `required` or has a usual name. The parts of one address get a value together, or none does.
    """
    found: dict[str, Template] = {}
    parts: dict[tuple[str, str], dict[str, str]] = {}

    def is_wanted(name: str) -> bool:
        return bool(samples[name] or name in required or USUAL.fullmatch(name))

    for name, sample in samples.items():
        scheme = sample.partition("://")[0] if "://" in sample else ""
        server = next((one for one, named in NAMES.items() if named.search(name)), SCHEMES.get(scheme, ""))
        if server and not scheme and (part := _part(name, sample)):
            parts.setdefault((server, _family(name)), {})[name] = part
        elif server and (scheme in SCHEMES or (not sample and WHOLE.fullmatch(name) and is_wanted(name))):
            found[name] = Template(f"{{{{ {server} }}}}")
    whole = {_family(name) for name in found}
    for (named, family), own in parts.items():
        # Whatever its name says, an address with this port is one of Redis.
        server = OWN if named == BROKER and "6379" in map(samples.get, own) else named
        hosts = [name for name, part in own.items() if part == PARTS["HOST"]]
        # Parts cannot stand for the whole URL without a password, and need not if the host has no value.
        is_spare = PARTS["PASSWORD"] not in own.values() or (hosts and not any(map(samples.get, hosts)))
        is_used = not (is_spare and family in whole) and (not hosts or any(map(is_wanted, hosts)))
        if is_used or any(name in required for name in own):
            found |= {name: Template(f"{{{{ {server} | {part} }}}}") for name, part in own.items()}
    return found


def _family(name: str) -> str:
    """What the names of the variables for one address have in common: all up to the server's name."""
    found = re.match(r".*?(REDIS|VALKEY|RABBIT|AMQP|BROKER|BACKEND)", name)
    return found[0] if found else name


def _part(name: str, sample: str) -> str:
    """The filters that take from a URL the part that the variable `name` holds; "" if it holds none."""
    words, is_redis = name.replace("VIRTUAL_HOST", "VHOST").split("_"), NAMES[OWN].search(name)
    if is_redis and {"DB", "DATABASE"}.intersection(words) and re.fullmatch(r"[0-9]{1,2}", sample):
        return PARTS["DB"]
    # A host with its port has another form than the stack's.
    is_other = ":" in sample and PARTS.get(words[-1]) == PARTS["HOST"]
    return "" if is_other or (words[-1] in ("DB", "DATABASE") and not is_redis) else PARTS.get(words[-1], "")
