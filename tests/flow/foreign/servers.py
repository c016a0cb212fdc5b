"""A host with RabbitMQ and Redis that Rabbitry knows nothing of, and the host of a stack that uses them."""

from __future__ import annotations

import json
import os
import tempfile
import uuid
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass

import yaml
from ansible_collections.rabbitry.stack.plugins.module_utils.rabbitmq.objects import document
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates.wiring import host_certificate

from tests.support.checkout import CLONE, Checkout, with_clone
from tests.support.docker import docker
from tests.support.hosts import OWNER_LABEL, Host
from tests.support.wait import wait_until

# The name by which the stack's host finds the servers.
SERVERS = "company"
PASSWORD = "se:cret/%@"
QUOTED = "se%3Acret%2F%25%40"
REDIS_PASSWORD = "results"
PACKAGES = ("rabbitmq-server", "redis-server")
# Where the servers have their certificate and its key, and the stack's host the CA.
CERTIFICATE, CA = "/srv/tls/company", "/srv/company-ca.crt"
# Both speak TLS too: RabbitMQ at 5671 and 15671, Redis at 6380.
RABBITMQ = f"""
load_definitions = /etc/rabbitmq/definitions.json
listeners.ssl.default = 5671
ssl_options.certfile = {CERTIFICATE}.crt
ssl_options.keyfile = {CERTIFICATE}.key
ssl_options.verify = verify_none
management.tcp.port = 15672
management.ssl.port = 15671
management.ssl.certfile = {CERTIFICATE}.crt
management.ssl.keyfile = {CERTIFICATE}.key
"""
SETUP = f"""
echo '[rabbitmq_management].' > /etc/rabbitmq/enabled_plugins
chown -R rabbitmq /srv/tls
rabbitmq-server -detached
redis-server --bind 0.0.0.0 --requirepass {REDIS_PASSWORD} --daemonize yes \\
  --tls-port 6380 --tls-auth-clients no \\
  --tls-cert-file {CERTIFICATE}.crt --tls-key-file {CERTIFICATE}.key --tls-ca-cert-file {CERTIFICATE}.crt
"""


@dataclass(frozen=True)
class Company:
    """`servers` has the managed RabbitMQ and Redis, `checkout` is the clone on the stack's host."""

    servers: Host
    checkout: Checkout

    def ctl(self, *words: str) -> str:
        """Run rabbitmqctl as the broker's administrator; returns what it prints."""
        return self.servers.run(["rabbitmqctl", "-q", *words]).out

    def redis(self, *words: str) -> str:
        """Run redis-cli as the administrator of Redis; returns what it prints."""
        return self.servers.run(["redis-cli", "-a", REDIS_PASSWORD, *words]).out

    def decide(self, **variables: object) -> None:
        """Write the inventory of a stack without the groups `brokers` and `backends`."""
        text = self.checkout.host.run(["git", "show", "HEAD:inventory/local.yml"], cwd=CLONE).out
        inventory = yaml.safe_load(text)
        groups = inventory["all"]["children"]["local"]["children"]
        kept = {name: group for name, group in groups.items() if name not in ("brokers", "backends")}
        inventory["all"]["children"]["local"]["children"] = kept
        self.checkout.host.write(f"{CLONE}/inventory/local.yml", yaml.safe_dump(inventory))
        self.checkout.host.write(f"{CLONE}/inventory/group_vars/local.yml", yaml.safe_dump(variables))


def definitions(accounts: Mapping[str, str]) -> str:
    """RabbitMQ's definitions of accounts, each with a virtual host and the right to what a pattern names."""
    rights = {name: dict.fromkeys(("configure", "write", "read"), names) for name, names in accounts.items()}
    users = [
        {"name": name, "password": PASSWORD, "tags": [], "permissions": [{"vhost": name, **right}]}
        for name, right in rights.items()
    ]
    return json.dumps(document({"vhosts": [{"name": name} for name in accounts], "users": users}))


@contextmanager
def company(accounts: Mapping[str, str]) -> Iterator[Company]:
    """Start both hosts on a network of their own, and remove them afterwards.

    `accounts` are {name: pattern of what it may configure, write and read on the virtual host of its name}.
    """
    network = f"rabbitry-foreign-{uuid.uuid4().hex[:6]}"
    docker("network", "create", "--label", f"{OWNER_LABEL}={os.getpid()}", network)
    hosts: list[Host] = []
    try:
        options = ("--network", network, "--network-alias", SERVERS, "--hostname", SERVERS)
        hosts.append(Host.start("trixie", "noinit", label="foreign", extra=PACKAGES, options=options))
        hosts.append(
            Host.start(
                "trixie", "systemd", label="foreign", options=("--network", network), on_top=with_clone
            )
        )
        servers, own = hosts
        servers.write("/etc/rabbitmq/definitions.json", definitions(accounts))
        servers.write("/etc/rabbitmq/rabbitmq.conf", RABBITMQ)
        with tempfile.TemporaryDirectory() as folder:
            pair = host_certificate(folder, SERVERS, [SERVERS])
        servers.write(f"{CERTIFICATE}.crt", pair["certificate"])
        servers.write(f"{CERTIFICATE}.key", pair["key"], mode="0600")
        own.write(CA, pair["ca"])
        servers.run(SETUP)
        listens = "exec 3<>/dev/tcp/127.0.0.1/15672"
        wait_until(
            lambda: servers.run(["bash", "-c", listens], check=False).rc == 0, 240, "RabbitMQ runs", every=3
        )
        yield Company(servers, Checkout(own))
    finally:
        for host in hosts:
            host.remove()
        docker("network", "rm", network, check=False)


def start_packaged_servers(host: Host) -> None:
    """Start the RabbitMQ and the Redis of a host with PACKAGES, as their packages set them up."""
    # The servers write, and the tests change their files and units. The other neighbours must stay.
    host.expect(r"(files|units|processes|ports): (?!.*gazette)")
    host.run("systemctl enable -q --now rabbitmq-server redis-server", seconds=300)


def install_command(checkout: Checkout) -> None:
    """Install the clone as the command `rabbitry`."""
    checkout.inv("version", seconds=300)
    places = {"UV_SYSTEM_CERTS": "1", "UV_TOOL_BIN_DIR": "/usr/local/bin"}
    checkout.host.run(".venv/bin/uv tool install -q .", cwd=CLONE, env=places, seconds=300)
