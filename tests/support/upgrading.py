"""RabbitMQ of Debian 12 with what was made by hand, and what must be there after Debian 13's took over."""

from __future__ import annotations

import json
from collections.abc import Callable

from tests.support.docker import Result
from tests.support.hosts import Host

OLD, NEW = "3.10.8", "4.0.5"
PASSWORD = "kept-as-it-was"
# An account, a virtual host, a policy, and one that 4.0 does not know.
BY_HAND = f"""
rabbitmqctl -q add_user visitor {PASSWORD}
rabbitmqctl -q add_vhost attic
rabbitmqctl -q set_permissions -p attic visitor '.*' '.*' '.*'
rabbitmqctl -q set_permissions -p attic admin '.*' '.*' '.*'
rabbitmqctl -q set_policy -p attic short '^y' '{{"max-length": 5}}'
rabbitmqctl -q set_policy -p attic mirror '^x' '{{"ha-mode": "all"}}'
"""
QUEUE = "/api/queues/attic/letters"
QUORUM = {"durable": True, "arguments": {"x-queue-type": "quorum"}}
ASK = """
import base64, json, sys, urllib.request
asked = json.load(sys.stdin)
login = base64.b64encode(("admin:" + asked["password"]).encode()).decode()
for method, path, body in asked["requests"]:
    request = urllib.request.Request("http://127.0.0.1:15672" + path, method=method)
    request.add_header("Authorization", "Basic " + login)
    request.add_header("Content-Type", "application/json")
    data = None if body is None else json.dumps(body).encode()
    urllib.request.urlopen(request, data, timeout=30).read()
"""

Inv = Callable[..., Result]


def api(host: Host, inv: Inv, *requests: tuple[str, str, object]) -> None:
    """Send requests to the management API as the administrator, from inside the host."""
    question = {"password": inv("secrets", "admin").out.strip(), "requests": requests}
    host.run(["python3", "-c", ASK], stdin=json.dumps(question))


def make_by_hand(host: Host, inv: Inv) -> None:
    """Make what no inventory declares, a queue among it."""
    host.run(BY_HAND, seconds=120)
    api(host, inv, ("PUT", QUEUE, QUORUM))


def use_debian_13_sources(host: Host) -> None:
    """Let apt install from Debian 13. Any package and its files may change from now on, but no neighbour."""
    host.expect(r"(packages|marks|files): . (?!\S*gazette)")
    host.run("sed -i s/bookworm/trixie/g /etc/apt/sources.list && apt-get -q update", seconds=300)


def version(host: Host) -> str:
    """The release of RabbitMQ whose package is installed."""
    return host.run("dpkg-query -W -f '${Version}' rabbitmq-server").out.partition("-")[0]


def is_back(host: Host, said: str) -> None:
    """Assert that what was made by hand is there, but for what 4.0 does not know: `said` names that."""
    assert version(host) == NEW
    assert "policy `mirror` on vhost `attic` did not come back" in said
    queues = host.run("rabbitmqctl -q list_queues -p attic name type --formatter json").out
    assert [(one["name"], "quorum" in one["type"]) for one in json.loads(queues)] == [("letters", True)]
    policies = host.run("rabbitmqctl -q list_policies -p attic --formatter csv").out
    assert "short" in policies and "mirror" not in policies
    host.run(["rabbitmqctl", "authenticate_user", "visitor"], stdin=f"{PASSWORD}\n")
    assert host.run("ls -d /var/lib/rabbitmq/mnesia.*/rabbit@*").out


def is_proven(host: Host, inv: Inv, changed: Callable[[], int]) -> None:
    """Assert that the stack works, and that another run has nothing to change."""
    assert "checks passed" in inv("smoke", seconds=300).text
    assert "no problem found" in inv("doctor", seconds=300).text
    inv("up", "--full", seconds=900)
    assert changed() == 0
    flags = host.run("rabbitmqctl -q list_feature_flags name state stability --formatter csv").out
    assert [one for one in flags.splitlines() if "stable" in one and '"disabled"' in one] == []
