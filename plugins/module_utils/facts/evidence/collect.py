"""Collects the evidence for `doctor` on a host: facts, states, logs, and answers of servers and applications.

The sections are collected in parallel, so that one which fails or hangs does not stop the others. Secrets are
masked in the result.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import fields, is_dataclass
from functools import partial
from pathlib import Path
from typing import Any

from ...checks.evidence import SCHEMA, Evidence, HostDocument
from ...from_json import as_data
from ...host.layout import HERE
from ...messages import masking
from ...records.ledger import Ledger
from ...stack.model import Stack
from ...waiting import in_time
from ..drift import verify
from ..preflight import host_facts
from ..preflight.answer import HostFacts
from ..sections.host import FactsSection, FailedTool
from ..sections.rabbitmq import BrokerDetails
from ..sections.services import Pulse, ServiceState
from . import (
    app,
    backups,
    certificates,
    failing,
    hosts,
    logs,
    processes,
    rabbitmq,
    redis,
    status,
    system,
    tools,
)
from .question import DockerFacts, Question

# Seconds after which a section counts as hanging; the requests in the sections have shorter limits.
DEADLINE = 15.0
# How often the services' states are read at most, and the seconds between.
READS, PAUSE = 4, 0.25


def _facts(question: Question) -> HostFacts:
    """Collect the host's facts, the same as for preflight. Differences in RabbitMQ's ledger are left out if
    the stack has no RabbitMQ of its own.
    """
    has_rabbitmq, managed = bool(question.stack.brokers), question.stack.managed
    username, password = question.login("admin") if has_rabbitmq else ("", "")
    is_own = {"rabbitmq": has_rabbitmq, "redis": "redis-server" not in managed}
    facts = host_facts.collect(
        {
            "servers": [server for server in is_own if is_own[server]],
            "username": username,
            "password": password,
            "redis_password": question.login("redis")[1],
        },
        is_quick=False,
    )
    facts["drift"] = [change for change in facts["drift"] if has_rabbitmq or change["owner"] != "rabbitmq"]
    return facts


def _failing_tools(question: Question) -> list[FailedTool]:
    """Run the tools of this host's servers, if that is asked for and Rabbitry has put them on PATH."""
    if not question.tries_tools or question.docker or question.stack.found:
        return []
    # On Linux the role `shell_path` has a ledger unless the inventory turns it off.
    is_on_path = HERE.prefix or Ledger("shell_path", question.ledgers).entries
    return tools.failing(question.services) if is_on_path else []


def _states(question: Question) -> Pulse:
    """Read the states of this host's services. While systemd restarts one, the reason is missing, so they are
    read again.
    """
    for _ in range(READS):
        states = status.services(question.services)
        if not any(_is_restarted(state) for state in states.values()):
            break
        time.sleep(PAUSE)
    return Pulse(states)


def _is_restarted(service: ServiceState) -> bool:
    return bool(service.state == "starting" and service.restarts and not service.reason)


# {name of a section: what returns it}; the fields of Evidence have the types.
Collectors = Mapping[str, Callable[[Question], object]]
# The sections that are the same for a stack on hosts and in containers.
ANYWHERE: Collectors = {
    "servers": status.servers,
    "system": system.collect,
    "rabbitmq": rabbitmq.details,
    "redis": redis.details,
    "app": app.collect,
    "certificates": certificates.collect,
}
ON_HOSTS: Collectors = {
    "facts": _facts,
    "pulse": _states,
    "logs": logs.collect,
    "processes": processes.collect,
    "backup": backups.collect,
    "peers": hosts.silent_peers,
    **ANYWHERE,
}


def _content_changes(question: Question, ledgers: Path) -> FactsSection:
    """Find what was changed or added by hand in RabbitMQ and Redis since the last run, for containers."""
    username, password = question.login("admin")
    login = {"username": username, "password": password}
    verified = verify.verify(ledgers, login, question.login("redis")[1])
    return FactsSection(drift=verified["drift"], additions=verified.get("additions", []))


def _in_containers(docker: DockerFacts) -> Collectors:
    """The collectors for a stack in containers, which use Docker's answers in place of a supervisor's."""
    return {
        "facts": lambda question: _content_changes(question, Path(docker.ledgers)),
        "pulse": lambda _: Pulse(docker.services),
        "logs": lambda _: {name: logs.without_routine(lines) for name, lines in docker.logs.items()},
        "processes": lambda _: docker.processes,
        **ANYWHERE,
    }


def collect(question: Question, collectors: Collectors | None = None) -> HostDocument:
    """Collect all evidence of this host for `doctor`, in parallel and with secrets masked. Each section is in
    `sections`, or in `faults` if it failed.
    """
    if question.stack.found:
        # Nothing else of the machine is Rabbitry's to judge.
        collectors = collectors or {name: ANYWHERE[name] for name in ("servers", "rabbitmq")}
    collectors = collectors or (_in_containers(question.docker) if question.docker else ON_HOSTS)
    started = time.monotonic()

    def ask(collector: Callable[[Question], object]) -> tuple[object, str]:
        try:
            return collector(question), ""
        except Exception as error:  # any error is reported as the section's fault
            return None, f"{type(error).__name__}: {error}"

    seconds = DEADLINE + (app.deadline(question) - app.DEADLINE)
    answers: dict[str, tuple[Any, str]] = dict.fromkeys(collectors, (None, f"took longer than {seconds:g} s"))
    asked = {**collectors, "tools": _failing_tools}
    answers |= in_time({name: partial(ask, collector) for name, collector in asked.items()}, seconds)
    failed_tools, _ = answers.pop("tools", (None, ""))
    if failed_tools and (facts := answers["facts"][0]):
        facts["failed_tools"] = failed_tools
    seen = Evidence.of(
        {name: one for name, (one, _) in answers.items()}, host=question.host, time=time.time()
    )
    if "logs" in collectors and any(tried := ask(lambda _: failing.collect(question, seen))):
        answers["access"] = tried
    document: HostDocument = {
        "schema": SCHEMA,
        "host": question.host,
        "time": time.time(),
        "seconds": round(time.monotonic() - started, 3),
        "sections": {name: as_data(one) for name, (one, fault) in answers.items() if not fault},
        "faults": {name: fault for name, (_, fault) in answers.items() if fault},
    }
    secrets = [*question.secrets.values(), *app.secrets_of(question)]
    masked: HostDocument = masking.masked(document, secrets, _names(question.stack, seen.broker_details))
    return masked


def _names(stack: Stack, broker: BrokerDetails) -> set[str]:
    """The names that masking must keep, because checks compare them: the texts in the stack's model, and the
    broker's vhosts, users and queues.
    """
    names = [str(entry["name"]) for entry in (*broker.vhosts, *broker.users)]
    return {*_texts(stack), *names, *(queue.name for queue in broker.queues or ())}


def _texts(value: object) -> Iterator[str]:
    """Yield all strings in a value of the stack's model, except in fields that have their default."""
    if isinstance(value, str):
        yield value
    elif is_dataclass(value):
        for field in fields(value):
            if (part := getattr(value, field.name)) != field.default:
                yield from _texts(part)
    elif isinstance(value, (dict, list, tuple)):
        for part in value.values() if isinstance(value, dict) else value:
            yield from _texts(part)
