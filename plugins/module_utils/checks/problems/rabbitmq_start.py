"""Problems that keep a RabbitMQ node from starting, now or at its next start."""

from __future__ import annotations

import re
from dataclasses import replace

from ...facts.failure.own_error import cut
from ...rabbitmq.upgrades import upgrade_refusal
from ...stack.model import BROKER, Stack
from ...version import numbers
from ..evidence import Evidence
from ..finding import Finding
from ..limits import LONG, NEVER, STALLED
from .service import UNKNOWN, down, server_finding

UNAUTHORIZED = 401
UP = re.compile(r"Server startup complete|completed with \d+ plugins")
DAMAGED = r"(unknown_wal_file_format|wal_checksum_validation_failure|not_a_dets_file|invalid_segment_format)"
# {word in such an error: the file that it is about}
DAMAGED_FILES = {
    "wal": "a write-ahead log (*.wal)",
    "dets": "a table (*.dets)",
    "segment": "a file *.segment",
}
COOKIE = r"\.erlang\.cookie"
# Matches sentences on changes such as: `/x` is root:adm 0640, not rabbitmq:adm 0640.
OWNED_BY_ROOT = re.compile(r" (is|has user) `?root\b(?!.*, not `?root\b)")


def start_error(evidence: Evidence, pattern: str) -> str:
    """The log line on why the node does not start, if it matches `pattern`; "" while it runs."""
    return last_since_start(evidence, pattern) if evidence.fails(BROKER) else ""


def last_since_start(evidence: Evidence, pattern: str) -> str:
    """The last log line that matches `pattern` since the node's last successful start."""
    log_line = ""
    for line in evidence.log(BROKER):
        if UP.search(line):
            log_line = ""
        elif re.search(pattern, line):
            log_line = line.strip()
    return log_line


def cut_lines(*lines: str) -> tuple[str, ...]:
    """Log lines, cut to a length that can be shown."""
    return tuple(map(cut, lines))


def cannot_start(evidence: Evidence, pattern: str, wrong: str) -> Finding | None:
    """The finding for a RabbitMQ that fails to start with a log line that matches `pattern`, else None. The
    message is `wrong`, with the pattern's groups filled in.
    """
    log_line = start_error(evidence, pattern)
    match = re.search(pattern, log_line)
    return Finding(wrong.format(*match.groups()), cut_lines(log_line)) if match else None


def node_down(stack: Stack, evidence: Evidence) -> Finding | None:
    """RabbitMQ does not run, for any reason, or gives no answer."""
    fault = "" if evidence.broker.status == UNAUTHORIZED else evidence.broker.fault
    if BROKER not in evidence.services:
        return _out_of_reach(stack, evidence, fault) if fault else None
    is_closed = evidence.login is not None and "Connection refused" in evidence.login.text
    found = down(evidence, BROKER) or without_database(evidence)
    found = found or server_finding(evidence, BROKER, fault, is_closed=is_closed)
    if found and is_closed and found.why == UNKNOWN:
        return replace(found, why="its process runs, but it has closed its port for clients too")
    return found


def without_database(evidence: Evidence) -> Finding | None:
    """The finding for a node that can check no login: its API refuses all, and it drops an AMQP client where
    it would refuse a wrong password. The log cannot tell, since the disk was full or errors have flooded it.
    """
    broker, login = evidence.broker_details, evidence.login
    if broker.status != UNAUTHORIZED or not login or login.code != -1 or "timed out" in login.text:
        return None
    return Finding(
        "RabbitMQ is running, but cannot authenticate any user", (broker.fault, f"AMQP: {login.text}"),
        service=BROKER, why="its internal database has crashed, for example after a full disk", by_hand=True,
        command=f"./inv restart {BROKER}",
    )  # fmt: skip


def data_unreadable(stack: Stack, evidence: Evidence) -> Finding | None:
    """RabbitMQ cannot start from a damaged file, as a power cut or a full disk leaves one."""
    match = re.search(DAMAGED, start_error(evidence, DAMAGED))
    if not match:
        return None
    folder = re.search(
        r'"(/[^"]+/(?:quorum|coordination)/[^"/\\]+)', start_error(evidence, "/quorum/|/coordination/")
    )
    kind = next(name for word, name in DAMAGED_FILES.items() if word in match[1])
    where = f" in `{folder[1]}`" if folder else ""
    return Finding(f"RabbitMQ cannot start: {kind}{where} is damaged ({match[1]})")


def _out_of_reach(stack: Stack, evidence: Evidence, fault: str) -> Finding:
    """The finding for a host that runs no broker and reaches none; `fault` is the connection's error. Of
    several such hosts only the first sends an alert.
    """
    brokers = {broker.amqp.on for broker in stack.brokers}
    asking = [worker.host for worker in stack.app.workers if worker.host not in brokers] if brokers else []
    # The stack's own brokers are reported by their own hosts first.
    patience = LONG if brokers else STALLED
    return Finding(
        f"no broker answers: {fault}",
        subject="brokers",
        unless=(BROKER,),
        command="./inv logs rabbitmq" if brokers else "",
        by_hand=True,
        patience=patience if asking[:1] in ([], [evidence.host]) else NEVER,
    )


def root_owned_files(stack: Stack, evidence: Evidence) -> Finding | None:
    """RabbitMQ's data or logs belong to root, so the node cannot start, now or the next time."""
    different = evidence.drift("/rabbitmq", "directory", "tree")
    wrong = [
        sentence
        for sentence in different
        if not re.search(COOKIE, sentence) and OWNED_BY_ROOT.search(sentence)
    ]
    log_line = start_error(evidence, "(?i)eacces|permission denied")
    return Finding(wrong[0], cut_lines(*wrong[1:3], log_line)) if wrong else None


def cookie_permissions(stack: Stack, evidence: Evidence) -> Finding | None:
    """Other users can read the Erlang cookie, or the node cannot."""
    cookie = evidence.broker_details.node.cookie
    if not cookie or not cookie.there:
        return None
    path, mode, user = cookie.path, cookie.mode, cookie.user
    log_line = cut_lines(start_error(evidence, f"(?i){COOKIE}.*(eacces|owner only)"))
    if int(mode, 8) & 0o077:
        return Finding(f"`{path}` has mode `{mode}`, which lets others read it", log_line)
    foreign = any(
        re.search(f"{COOKIE}` is {user}", sentence) for sentence in evidence.drift("/rabbitmq", "tree")
    )
    return Finding(f"`{path}` belongs to `{user}`", log_line) if foreign and user == "root" else None


def hostname_unresolvable(stack: Stack, evidence: Evidence) -> Finding | None:
    """The host name in the node's name does not resolve, or resolves to another machine."""
    name, resolution = evidence.broker_details.node.name, evidence.broker_details.node.resolves
    if not resolution or resolution.here:
        return None
    log_line = cut_lines(start_error(evidence, "epmd error for host"))
    host = resolution.host
    if resolution.error:
        return Finding(
            f"the host `{host}` of the node `{name}` does not resolve: {resolution.error}", log_line
        )
    addresses = ", ".join(resolution.addresses)
    return Finding(f"the host `{host}` of the node `{name}` is {addresses}, not this machine", log_line)


def configuration_invalid(stack: Stack, evidence: Evidence) -> Finding | None:
    """RabbitMQ refuses its configuration."""
    pattern = r"attempted to set unknown variable: (\S+)"
    return (
        cannot_start(evidence, pattern, "rabbitmq.conf sets `{}`, which RabbitMQ does not know")
        or cannot_start(
            evidence, "failed_to_read_advanced_configuration_file", "RabbitMQ cannot read advanced.config"
        )
        or cannot_start(evidence, r"(failed_to_prepare_configuration)", "RabbitMQ refuses rabbitmq.conf: {}")
    )


def feature_flags(stack: Stack, evidence: Evidence) -> Finding | None:
    """The data come from a RabbitMQ that is too old for a direct upgrade to the installed version."""
    pattern = r"Feature flags: `(\w+)`: required feature flag not enabled"
    wrong = (
        "the data was written by an older RabbitMQ without the feature flag `{}`, which the installed "
        "version requires"
    )
    return cannot_start(evidence, pattern, wrong) or cannot_start(
        evidence, r"disabled_(?:required|mandatory)_feature_flag,\s*'?([\w.]+)", wrong
    )


def new_series(stack: Stack, evidence: Evidence) -> Finding | None:
    """apt offers another series of RabbitMQ, as it does once the host has the sources of a newer system."""
    broker = evidence.status.offered_broker
    if not broker:
        return None
    old, new = (".".join(map(str, numbers(version))) for version in (broker.installed, broker.offered))
    wrong, command = f"apt offers RabbitMQ {new} in place of {old}", "./inv up --upgrade"
    if upgrade_refusal(old, new):
        wrong = f"apt offers RabbitMQ {new}, which cannot open the data of the installed {old}"
        command = "./inv rebuild   # the steps are in docs/upgrading.md"
    line = (
        "apt holds this upgrade back"
        if broker.is_held
        else "an upgrade of the host's packages would install it"
    )
    return Finding(wrong, (line,), own=True, harmless=True, command=command, by_hand=True)


def erlang_incompatible(stack: Stack, evidence: Evidence) -> Finding | None:
    """The installed RabbitMQ does not run on the installed Erlang."""
    pattern = r"This RabbitMQ version cannot run on (Erlang [^:]+): (.*)"
    return cannot_start(evidence, pattern, "RabbitMQ cannot run on {}: {}")


def mnesia_wait(stack: Stack, evidence: Evidence) -> Finding | None:
    """RabbitMQ waits for the other nodes, which were still running when it stopped."""
    pattern = r"timeout_waiting_for_tables,\s*\[([^\]]*)\]"
    return cannot_start(evidence, pattern, "RabbitMQ waits for the tables of the nodes {}") or cannot_start(
        evidence, "timeout_waiting_for_leader", "RabbitMQ waits for a majority of the cluster's nodes"
    )
