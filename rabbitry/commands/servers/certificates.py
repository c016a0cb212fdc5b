"""The command `certificates`: shows each server's certificate, and replaces certificates and CA."""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from ansible_collections.rabbitry.stack.plugins.module_utils.checks.problems.certificates import time_left
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates import store
from ansible_collections.rabbitry.stack.plugins.plugin_utils.certificates.store import CA, FORMER, NEXT

from rabbitry import report
from rabbitry.ansible.current_model import current
from rabbitry.commands.setup.up import up_without_code
from rabbitry.connections import connect
from rabbitry.errors import StackError
from rabbitry.servers import reach
from rabbitry.servers.certificates import Served, served
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import Encryption, Stack


def certificates(
    environment: Environment,
    *,
    as_json: bool = False,
    ca: bool = False,
    renew: bool = False,
    new_ca: bool = False,
) -> int:
    """Show, print the trusted CAs, or replace; returns 1 when clients refuse a certificate.

    --json, -j: print the certificates as JSON
    --ca, -c: print the CA certificates that clients should trust, in PEM format
    --renew: replace all certificates now, and keep the running release; `up` renews those that
      have less than six years left
    --new-ca: replace the CA; this takes three runs, so that clients keep working in between
    """
    stack = current(environment)
    if stack.tls is None:
        raise StackError(
            f"the servers of `{environment.name}` have no certificates: `stack_tls` is `off`",
            "write `stack_tls: both` in your group_vars, then ./inv up",
        )
    if ca:
        report.line(stack.tls.trusted.rstrip())
        return 0
    kept = store.of(str(environment.state / "secrets"))
    if new_ca and not kept.certificate(CA):
        raise StackError(
            f"the certificates of `{environment.name}` come from `stack_tls_source`: renew them there",
            "./inv certificates --renew   # brings renewed ones to the hosts",
        )
    if lacking := renew and kept.lacking_key(CA):
        raise StackError(
            lacking, "copy it here; if the key is lost, replace the CA: ./inv certificates --new-ca"
        )
    if renew:
        kept.renew()
        up_without_code(environment)
        stack = current(environment)
        if not kept.certificate(CA):
            report.note("The hosts have the present files of `stack_tls_source`; renew those at their CA.")
    if new_ca:
        _next_step(environment, stack, kept)
        stack = current(environment)
    with reach.opened(environment, stack) as there:
        found = list(served(there.stack, there.addresses))
    if as_json:
        report.document(certificates=[_as_dict(certificate) for certificate in found])
    else:
        report.table(_rows(found, stack, time.time()), ("server", "where", "for", "by", "until", ""))
    return 1 if there.faults or any(certificate.fault for certificate in found) else 0


def _rows(found: Sequence[Served], stack: Stack, now: float) -> list[tuple[str, ...]]:
    return [
        (
            certificate.name,
            stack.where(certificate.endpoint),
            ", ".join(certificate.names) or "-",
            certificate.issuer or "-",
            _until(certificate.end, now),
            certificate.fault and f"refused: {certificate.fault}",
        )
        for certificate in found
    ]


def _until(end: datetime | None, now: float) -> str:
    return f"{end:%Y-%m-%d} ({time_left(end.timestamp() - now)})" if end else "-"


def _as_dict(one: Served) -> dict[str, object]:
    return {
        "name": one.name,
        "host": one.endpoint.host,
        "port": one.endpoint.port,
        "on": one.endpoint.on,
        "names": list(one.names),
        "issuer": one.issuer,
        "end": one.end.isoformat() if one.end else None,
        "fault": one.fault,
    }


def _next_step(environment: Environment, stack: Stack, kept: store.Store) -> None:
    """Take the next of the three steps that replace the CA: trust the new one, sign with it, distrust the
    former one. Raises StackError when the step before has not reached every host.
    """
    again = "./inv certificates --new-ca"
    # Both exist only after an interrupted second step.
    if kept.certificate(FORMER) and not kept.certificate(NEXT):
        _refuse_former(environment, stack, Encryption(kept.certificate(CA), ()), again)
        kept.drop_former()
        up_without_code(environment)
        report.line("\nStep 3 of 3: the former CA is no longer trusted.\n")
    # Without the key of the new CA, as when another clone took the first step, this one begins again.
    elif kept.certificate(NEXT) and not kept.lacking_key(NEXT):
        if stack.tls is None or kept.certificate(NEXT) not in stack.tls.trusted:
            raise StackError("not every host trusts the new CA yet", "./inv up")
        kept.sign_with_next()
        up_without_code(environment)
        report.line(f"\nStep 2 of 3: the new CA has signed all certificates. In a few minutes: {again}\n")
    else:
        kept.ask_for_next()
        up_without_code(environment)
        report.line(
            "\nStep 1 of 3: every client of the stack trusts the former and the new CA.\n"
            f"Clients elsewhere need both as well: ./inv certificates --ca > ca.crt\n"
            f"When all have them: {again}\n"
        )


def _refuse_former(environment: Environment, stack: Stack, signer: Encryption, again: str) -> None:
    """Raise StackError while a server still shows a certificate of the former CA."""
    with connect.addresses(environment, stack) as addresses:
        for certificate in served(replace(stack, tls=signer), addresses):
            if certificate.fault:
                raise StackError(
                    f"`{certificate.name}` at {stack.where(certificate.endpoint)} does not show a "
                    f"certificate of the new CA: {certificate.fault}",
                    f"{again}   # in two minutes, in which servers read their files again",
                )
