"""Checks the addresses of managed servers, and what the inventory says beside them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..fault import Fault
from ..schema.stack_types import StackVariables
from ..stack import managed_addresses
from ..stack.brokers import RABBITMQ, kind_of

EXAMPLES = {
    "stack_broker_url": "amqps://shop@broker.example.org/shop",
    "stack_broker_api_url": "https://broker.example.org",
    "stack_backend_url": "rediss://redis.example.org:6379/0",
}


def check(stack: StackVariables) -> Iterator[Fault]:
    """Yield the faults in the URLs of servers that others manage, such as a hosted RabbitMQ or Redis:
    `stack_broker_url`, `stack_broker_api_url` and `stack_backend_url`.
    """
    given = {name: str(stack.get(name)) for name in managed_addresses.SCHEMES if stack.get(name)}
    servers = {}
    for name, url in given.items():
        try:
            servers[name] = managed_addresses.parse(url, name)
        except ValueError as error:
            # The value may have a password.
            yield Fault(f"`{name}` {error}", f"write `{name}: {EXAMPLES[name]}`")
    if given and stack["stack_runs_on"] == "compose":
        message = f"`{next(iter(given))}` is set, but a stack in containers runs its own servers"
        yield Fault(message, f"./inv up --on hosts   # or remove `{next(iter(given))}`")
    if "stack_backend_url" in given and stack["stack_backup"]:
        message = (
            "`stack_backup` can only back up a Redis that Rabbitry has set up, but `stack_backend_url` is set"
        )
        yield Fault(message, "remove `stack_backup`   # `./inv backup` saves what the stack has there")
    if "stack_broker_url" in given and kind_of(stack) != RABBITMQ:
        message = f"`stack_broker_url` is set, but `stack_broker` is `{stack['stack_broker']}`"
        hint = "remove `stack_broker_url`: the Redis in `stack_backend_url` holds both tasks and results"
        yield Fault(message, f"{hint}; or write `stack_broker: rabbitmq`")
    if "stack_broker_api_url" in given and "stack_broker_url" not in given:
        message = "`stack_broker_api_url` is set, but `stack_broker_url` is not"
        yield Fault(message, f"write `stack_broker_url: {EXAMPLES['stack_broker_url']}` too")
    yield from _check_trust(stack, [name for name, server in servers.items() if server["tls"]])
    broker = servers.get("stack_broker_url")
    if broker and not stack["stack_apps"]:
        for part, in_url, given_beside in (
            ("vhost", broker["vhost"], stack["stack_vhost"]),
            ("user", broker["user"], stack["stack_user"]),
        ):
            # An address without a virtual host means `/`, and leaves the choice to `stack_vhost`.
            if in_url not in ("", "/") and given_beside not in (None, in_url):
                message = f"`stack_{part}` is `{given_beside}`, but `stack_broker_url` names `{in_url}`"
                yield Fault(message, f"remove `stack_{part}`, or give both the same value")


def _check_trust(stack: StackVariables, encrypted: Sequence[str]) -> Iterator[Fault]:
    """Yield faults when `stack_managed_ca`, the CA file for managed servers, is unreadable, or is needed and
    not set. `encrypted` names the variables whose URLs use TLS.
    """
    path = str(stack["stack_managed_ca"] or "")
    example = "write `stack_managed_ca: /etc/ssl/company-ca.crt`, a PEM file on this machine"
    if path and "BEGIN CERTIFICATE" not in managed_addresses.managed_ca(path):
        yield Fault(f"`stack_managed_ca` is `{path}`, which is not a readable certificate file", example)
    if encrypted and not path and str(stack["stack_tls"] or "off") != "off":
        yield Fault(
            f"`{encrypted[0]}` uses TLS and `stack_tls` is `{stack['stack_tls']}`, so Rabbitry needs that "
            "server's CA: clients trust a single file with the CAs of all servers",
            example,
        )
