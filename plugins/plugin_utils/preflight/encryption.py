"""Checks whether a stack can have TLS as the inventory declares it, and which ports speak what."""

from __future__ import annotations

import shlex
from collections.abc import Mapping, Sequence

from ...module_utils.facts.preflight.answer import HostFacts
from ..fault import Fault
from ..schema.ports import TLS_VARIABLES
from ..schema.stack import GROUPS
from ..schema.stack_types import StackVariables
from ..stack import cluster_nodes

Groups = Mapping[str, Sequence[str]]
# The groups whose hosts show a certificate.
SERVING = ("brokers", "backends", "dashboard")
SERVERS = {"brokers": "rabbitmq", "backends": "redis"}


def mode(stack: StackVariables) -> str:
    """Return `stack_tls` as "off", "both" or "only"; an unquoted `off`, which YAML reads as false,
    is "off".
    """
    return str(stack["stack_tls"] or "off")


def closed_port_variables(stack: StackVariables) -> set[str]:
    """Return the port variables that `stack_tls` leaves unused: the TLS ports when it is `off`, the plain
    ports when it is `only`.
    """
    return {"off": set(TLS_VARIABLES.values()), "only": set(TLS_VARIABLES)}.get(mode(stack), set())


def port_number(stack: StackVariables, variable: str) -> int | None:
    """Return the port number that `variable` has in `stack`; None if its value is invalid or it is a role's
    variable, which `stack` lacks.
    """
    number = stack.get(variable)
    return number if isinstance(number, int) else None


def ports_to_close(stack: StackVariables, groups: Groups) -> list[int]:
    """Return the plain ports that `stack_tls: only` closes, to be checked for remaining clients; else [].
    Plain ports that replicated Redis itself still uses are left out.
    """
    if mode(stack) != "only":
        return []
    # Until then, replicas and sentinels use them themselves.
    own = ("stack_redis_port", "stack_sentinel_port") if len(groups.get("backends", [])) > 1 else ()
    return [int(number) for name in TLS_VARIABLES if (number := port_number(stack, name)) and name not in own]


def client_port(stack: StackVariables, plain: str) -> int | None:
    """Return the port that clients connect to: the value of the variable `plain`, or with TLS that of the
    matching TLS port.
    """
    return port_number(stack, plain if mode(stack) == "off" else TLS_VARIABLES[plain])


def refuse_contained(stack: StackVariables) -> list[Fault]:
    """Return a fault if `stack_tls` is on for a stack in containers, which does not support TLS."""
    if mode(stack) == "off" or stack["stack_runs_on"] != "compose":
        return []
    message = (
        f"`stack_tls` is `{mode(stack)}`, but a stack in containers communicates only within this machine, "
        "without TLS: clients elsewhere need a TLS proxy, or a stack on hosts"
    )
    return [Fault(message, 'write `stack_tls: "off"` in your group_vars, or: ./inv up --on hosts')]


def judge_plain(seen: HostFacts, stack: StackVariables, host: str) -> list[Fault]:
    """Return faults when `stack_tls: only` would cut off clients that still connect to the host without TLS;
    `seen` are the probe's facts.

    They are the stack's own when its servers do not speak TLS yet, and others afterwards.
    """
    ours = {listener["port"] for listener in seen["listeners"] if listener["ours"]}
    if mode(stack) != "only":
        return []
    # Redis' port tells it of its Sentinel too.
    asked = {name: tls for name, tls in TLS_VARIABLES.items() if name != "stack_sentinel_port"}
    plain = [name for name, tls in asked.items() if stack.get(name) in ours and stack.get(tls) not in ours]
    if plain:
        port = port_number(stack, plain[0])
        message = f"`stack_tls` is `only`, but clients of host {host} know only port {port}, without TLS"
        hint = "write `stack_tls: both`, run ./inv up, and then write `stack_tls: only`"
        return [Fault(message, hint)]
    # Keys of a JSON object are texts.
    others = {int(port): found for port, found in seen["clients"].items() if int(port) in ours}
    return [
        Fault(
            f"`stack_tls` is `only`, but port {port} of host {host} still has clients without TLS: "
            + ", ".join(addresses),
            f"sudo ss -tnp 'sport = :{port}'   # on {host}; give them the port with TLS, or stop them",
        )
        for port, addresses in sorted(others.items())
    ]


def judge_nodes(
    seen: HostFacts, stack: StackVariables, host: str, brokers: Sequence[str], *, wanted: bool
) -> list[Fault]:
    """Return a fault if TLS between the nodes would be switched while the RabbitMQ cluster runs, or is
    `wanted` with certificates from `stack_tls_source`.
    """
    if wanted and stack["stack_tls_source"]:
        message = "TLS between the nodes needs the stack's own CA, and `stack_tls_source` names another one"
        return [Fault(message, "write `stack_cluster_tls: false` if only this stack uses the network")]
    found = seen["network"]["tls"].get("cluster", wanted)
    if wanted == found or not cluster_nodes.runs_cluster_node(seen["listeners"], host, brokers):
        return []
    message = (
        f"`stack_cluster_tls` is `{str(wanted).lower()}`, but the RabbitMQ of host {host} runs "
        f"{'with' if found else 'without'} it, and cannot connect to a node with the other setting"
    )
    return [Fault(message, "./inv down && ./inv up   # the cluster has to stop as a whole")]


def judge_unset(seen: HostFacts, stack: StackVariables, groups: Groups, host: str) -> list[Fault]:
    """For an inventory without `stack_tls`, return a fault if a server of this host would serve other hosts
    in clear text, or would gain or lose TLS. `stack` has the value that the plan has chosen.
    """
    own = [name for group, name in SERVERS.items() if host in groups.get(group, [])]
    found = {seen["network"]["tls"].get(name) for name in own}
    others = sorted({member for group in GROUPS for member in groups.get(group, [])} - {host})
    if own and others and (mode(stack) == "off" or False in found):
        message = (
            f"the servers of host {host} are set up without TLS, so {', '.join(others)} would send them "
            "passwords and tasks unencrypted"
        )
        hint = (
            "write `stack_tls: both` in your group_vars, run ./inv up, and then write `stack_tls: only`; or "
            'write `stack_tls: "off"` if only this stack uses the network'
        )
        return [Fault(message, hint)]
    if mode(stack) == "off" and True in found:
        message = f"the servers of host {host} are set up with TLS, and `stack_tls` is not set"
        return [Fault(message, 'write `stack_tls: only` in your group_vars, or `stack_tls: "off"` to end it')]
    return []


def judge_files(stack: StackVariables, groups: Groups, host: str) -> list[Fault]:
    """Return a fault if the user's own TLS files in `stack_tls_source` are unreadable or invalid for this
    host.
    """
    source = stack["stack_tls_source"]
    if mode(stack) == "off" or not source:
        return []
    serves = any(host in groups.get(group, []) for group in SERVING)
    from ..certificates import reading, wiring

    hint = "correct `stack_tls_source` in your group_vars"
    try:
        found = wiring.read_files(source, wiring.FILES if serves else ["ca"])
    except ValueError as error:
        return [Fault(str(error), hint)]
    if not serves:
        return []
    address = str(stack["stack_address"] or host)
    why = reading.fault(found["certificate"], found["key"], found["ca"], [address], own=False)
    if not why:
        return []
    if not reading.fault(found["certificate"], found["key"], found["ca"], [], own=False):
        # Only the name is wrong.
        hint = f"write one of its names as `stack_address` of {host}"
    return [Fault(f"the certificate `{source['certificate']}` for host {host} {why}", hint)]


def judge_handshake(
    stack: StackVariables, groups: Groups, host: str, python: str, *, exists: bool
) -> tuple[list[Fault], list[str]]:
    """Try TLS handshakes in memory with the user's own certificate, and return (faults, warnings) if clients
    would reject it. This is skipped when `judge_files` already finds a fault.

    A stack that `exists` is only warned of clients that it does not have. `python` is the host's version.
    """
    source = stack["stack_tls_source"]
    serves = any(host in groups.get(group, []) for group in SERVING)
    if mode(stack) == "off" or not source or not serves or judge_files(stack, groups, host):
        return [], []
    from ...module_utils.network import tls
    from ..certificates.handshake import handshake_error

    address = str(stack["stack_address"] or host)
    newest, older = (handshake_error(source, address, flags) for flags in (tls.NEWEST, tls.OLDER))
    is_newest = tuple(map(int, python.split(".")[:2])) >= (3, 13)
    if newest and older:
        who, is_used, hint = "every client", True, "have it issued again, for a server"
    elif newest:
        who, is_used = "Python 3.13 and newer", is_newest
        hint = "have the certificates issued again with the extensions of RFC 5280"
    elif older:
        who = "Python before 3.13, and Celery's client of RabbitMQ"
        is_used = not is_newest or bool(groups.get("brokers"))
        hint = "write the file of the root CA as `ca` of `stack_tls_source`"
    else:
        return [], []
    message = (
        f"the certificate `{source['certificate']}` for host {host} is refused by {who}: {newest or older}"
    )
    if exists and not is_used:
        return [], [f"{message}\nhint: {hint}"]
    check = ["openssl", "verify", "-x509_strict", "-purpose", "sslserver", "-CAfile", source["ca"]]
    check += ["-untrusted", source["certificate"], source["certificate"]]
    return [Fault(message, f"{shlex.join(map(str, check))}   # {hint}")], []
