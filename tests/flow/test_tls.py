"""TLS on a real host: from the first `up`, and brought to a running stack under a stream of tasks."""

from __future__ import annotations

import json
import shlex
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.cluster.handshake import refused
from tests.faults.machine import CLOCK, DROP_IN, FAKETIME
from tests.support import application
from tests.support.checkout import CLONE, Checkout
from tests.support.docker import Result
from tests.support.hosts import Host
from tests.support.program import entries, program
from tests.support.service import HostService
from tests.support.sockets import SOURCE
from tests.support.wait import wait_until

pytestmark = [pytest.mark.hosts, pytest.mark.long]

SERVERS = ("rabbitmq-server", "redis-server")
DECISIONS = f"{CLONE}/inventory/group_vars/local.yml"
CERTIFICATE = "/etc/rabbitry/certificates/rabbitmq.crt"
PYTHON = "/opt/rabbitry/venv/bin/python"
PLAIN, ENCRYPTED = (5672, 15672, 6379), (5671, 15671, 6380)
UP, QUICK, SMOKE, SOON = 450, 120, 120, 60
COMPANY = Path(__file__).with_name("company_ca.sh")
# As many confirmed tasks are waited for before each change, and after it.
STREAM = 20
FIVE_YEARS = 5 * 366 * 86400


def decide(host: Host, tls: str, **more: object) -> None:
    """Give `stack_tls` another value, and other decisions theirs."""
    there: dict[str, Any] = yaml.safe_load(host.read(DECISIONS)) if host.exists(DECISIONS) else {}
    host.write(DECISIONS, yaml.safe_dump({**there, "stack_tls": tls, **more}), mode="0600")


def listening(host: Host) -> set[int]:
    """The ports on which anything listens."""
    told = f"{SOURCE}print(json.dumps([port for _, port in listening()]))"
    return set(json.loads(host.run(["python3", "-c", told]).out))


def pids(host: Host) -> dict[str, int]:
    return {name: HostService(host, name).pid() for name in SERVERS}


@pytest.fixture(scope="module")
def encrypted() -> Iterator[tuple[Checkout, Result]]:
    """A stack that never spoke without TLS, and what its first `up` printed."""
    with Checkout.fresh("tls") as found:
        decide(found.host, "only", stack_backup={"at": "03:15"})
        yield found, found.inv("up", seconds=UP, check=False)


class TestFromTheFirstUp:
    """A new stack with `stack_tls: only`."""

    def test_up_ends_with_proof_and_urls_of_tls(self, encrypted: tuple[Checkout, Result]) -> None:
        _, up = encrypted
        assert up.rc == 0 and "2 of 2 queues carried a task" in up.text, up
        for url in ("amqps://127.0.0.1:5671/app", "https://127.0.0.1:15671/", "https://127.0.0.1:5555/"):
            assert url in up.text

    def test_smoke_keeps_its_promises(self, encrypted: tuple[Checkout, Result]) -> None:
        said = encrypted[0].inv("smoke", seconds=SMOKE).text
        assert "Every server shows a certificate for its name" in said
        assert "Nothing answers without encryption" in said

    def test_a_second_up_changes_nothing(self, encrypted: tuple[Checkout, Result]) -> None:
        checkout, _ = encrypted
        before = pids(checkout.host)
        checkout.inv("up", "--full", seconds=UP)
        assert (checkout.changed(), pids(checkout.host)) == (0, before)

    def test_no_plain_port_is_open_and_nobody_else_is_trusted(
        self, encrypted: tuple[Checkout, Result]
    ) -> None:
        host = encrypted[0].host
        assert listening(host) & {*PLAIN, *ENCRYPTED} == {*ENCRYPTED}
        assert refused(host, (*ENCRYPTED, 5555)) == {}
        # One that trusts the system's CAs only.
        assert set(refused(host, (*ENCRYPTED, 5555), "")) == {str(port) for port in (*ENCRYPTED, 5555)}

    def test_the_daily_backup_reads_both_servers(self, encrypted: tuple[Checkout, Result]) -> None:
        """The first one is made at once."""
        made = "ls /var/backups/rabbitry/*/backup.json"
        wait_until(lambda: encrypted[0].host.run(made, check=False).rc == 0, SOON, "there is a backup")

    def test_keys_are_their_service_s_alone_and_in_no_log(self, encrypted: tuple[Checkout, Result]) -> None:
        host = encrypted[0].host
        shown = host.run("stat -c '%n %a %U' /etc/rabbitry/certificates/*.key").out.split("\n")
        names = ("flower.key 400 celery", "rabbitmq.key 400 rabbitmq", "redis.key 400 redis")
        assert [line.rpartition("/")[2] for line in shown if line] == list(names)
        logs = f"{CLONE}/.state/local/log /var/log"
        assert host.run(f"grep -rl 'PRIVATE KEY' {logs}", check=False).out == ""
        of_ca = host.read(f"{CLONE}/.state/local/secrets/certificates/ca.key").splitlines()[2]
        places = ["/etc/rabbitry", "/var/lib/rabbitry", "/var/backups/rabbitry"]
        assert host.run(["grep", "-rlF", "--", of_ca, *places], check=False).out == ""

    def test_tasks_run_five_years_later(self, encrypted: tuple[Checkout, Result]) -> None:
        """Redis keeps the real time: it hangs under libfaketime, and checks no certificate here."""
        host = encrypted[0].host
        units = ("rabbitmq-server", "stack-worker-default", "stack-beat", "stack-flower")
        restart = f"systemctl daemon-reload && systemctl restart {' '.join(units)}"
        send = (
            "import time; from sample.tasks import add; print(time.time(), add.delay(1, 2).get(timeout=90))"
        )
        host.run("apt-get install --yes --no-install-recommends libfaketime", seconds=120)
        host.write(CLOCK, f"+{FIVE_YEARS}")
        for unit in units:
            host.write(f"/run/systemd/system/{unit}.service.d/clock.conf", DROP_IN)
        try:
            host.run(restart, seconds=UP)
            faked = f"LD_PRELOAD={FAKETIME} FAKETIME_TIMESTAMP_FILE={CLOCK} FAKETIME_DONT_FAKE_MONOTONIC=1"
            line = f"set -a; . /etc/rabbitry/celery.env; {faked} {PYTHON} -c '{send}'"
            sent, result = host.run(line, user="celery", cwd="/opt/rabbitry/current", seconds=UP).out.split()
            year = host.run(f"{faked} date +%Y").out.strip()
            logs = host.run("journalctl -o cat -u 'stack-worker-*'").out
        finally:
            host.run(f"rm -r /run/systemd/system/*.service.d/clock.conf && {restart}", seconds=UP)
            host.run("apt-get purge --yes libfaketime", seconds=120)
        assert result == "3" and float(sent) - float(host.run("date +%s").out) > FIVE_YEARS - 3600
        assert f"[{year}-" in logs, "the workers had the later time"

    def test_doctor_finds_nothing_and_names_a_certificate_with_another_name(
        self, encrypted: tuple[Checkout, Result]
    ) -> None:
        checkout, _ = encrypted
        checkout.inv("doctor", seconds=QUICK)
        assert checkout.inv("certificates").rc == 0
        # The CA's own pair is trusted, and is for nobody.
        pair = f"{CLONE}/.state/local/secrets/certificates/ca"

        def take_another(name: str) -> None:
            for ending in ("crt", "key"):
                checkout.host.run(f"cat {pair}.{ending} >/etc/rabbitry/certificates/{name}.{ending}")
            checkout.host.run(f"systemctl restart {name}-server", seconds=120)

        take_another("redis")
        try:
            smoke = checkout.inv("smoke", seconds=SMOKE, check=False)
            found = checkout.inv("doctor", seconds=QUICK, check=False)
            take_another("rabbitmq")
        finally:
            checkout.inv("up", seconds=UP)
        assert smoke.rc == 1 and "redis-server shows a certificate" in smoke.text, smoke
        assert "certificates/other_name" in found.text, found
        assert checkout.inv("certificates").rc == 0


@pytest.fixture(scope="module")
def company() -> Iterator[Checkout]:
    """A stack whose certificate comes from elsewhere, and is for one name."""
    with Checkout.fresh("tls") as found:
        found.host.run(["sh"], stdin=COMPANY.read_text())
        source = {
            "certificate": "/etc/company/web1.crt",
            "key": "/etc/company/web1.key",
            "ca": "/etc/company/ca.crt",
        }
        decide(found.host, "only", stack_tls_source=source, stack_address="web1", stack_bind="0.0.0.0")
        found.inv("up", seconds=UP)
        yield found


class TestCompany:
    """`stack_tls_source` names the files of a company's own CA."""

    def test_everything_trusts_it(self, company: Checkout) -> None:
        assert "Every server shows a certificate for its name" in company.inv("smoke", seconds=SMOKE).text
        assert "no problem found" in company.inv("doctor", seconds=QUICK).text
        assert "Company Servers" in company.inv("certificates").text
        company.inv("up", "--full", seconds=UP)
        assert company.changed() == 0

    def test_a_renewed_one_is_brought_by_up_without_a_restart(self, company: Checkout) -> None:
        host, before = company.host, pids(company.host)
        host.run(["sh"], stdin=COMPANY.read_text())
        company.inv("up", seconds=UP)
        assert pids(host) == before
        assert host.read(CERTIFICATE) == host.read("/etc/company/web1.crt")
        assert company.inv("certificates").rc == 0


@dataclass(frozen=True)
class Changed:
    """A stack after its changes under a stream of tasks; `after` has the servers' process ids after each.

    `shown` is RabbitMQ's certificate after each step.
    """

    checkout: Checkout
    ups: Mapping[str, Result]
    after: Mapping[str, Mapping[str, int]]
    confirmed: list[str]
    lost: Mapping[str, int]
    shown: Mapping[str, str]


STEPS = ("both", "only", "renewed")


@pytest.fixture(scope="module")
def changed() -> Iterator[Changed]:
    """Bring TLS to a running stack and renew its certificates, while tasks are sent all the time."""
    with Checkout.fresh("tls") as running:
        running.inv("up", seconds=UP)
        yield change(running)


def change(running: Checkout) -> Changed:
    """Go through all steps."""
    host = running.host
    publisher = f"set -a; . /etc/rabbitry/celery.env; exec {PYTHON} /srv/publisher.py"
    ups, after, shown = {}, {}, {}
    with program(host, "publisher", publisher, "celery") as ledger:

        def goes_on() -> None:
            enough = len(entries(host, ledger, "confirmed")) + STREAM
            wait_until(lambda: len(entries(host, ledger, "confirmed")) > enough, SOON, "the stream goes on")

        goes_on()
        for step in STEPS:
            if step == "renewed":
                ups[step] = running.inv("certificates", "--renew", seconds=UP, check=False)
            else:
                decide(host, step)
                ups[step] = running.inv("up", seconds=UP, check=False)
            after[step], shown[step] = pids(host), host.read(CERTIFICATE)
            goes_on()
        confirmed, lost = entries(host, ledger, "confirmed"), Counter(entries(host, ledger, "lost"))
    return Changed(running, ups, after, confirmed, lost, shown)


class TestChangeOver:
    """A running stack gets TLS, first beside the plain ports, then alone."""

    @pytest.mark.parametrize("step", STEPS)
    def test_every_step_ends_with_proof(self, changed: Changed, step: str) -> None:
        assert changed.ups[step].rc == 0, changed.ups[step]
        assert "2 of 2 queues carried a task" in changed.ups[step].text

    def test_every_confirmed_task_ran(self, changed: Changed) -> None:
        """By their results, which Redis keeps; a line in a journal proves less."""
        host, confirmed = changed.checkout.host, changed.confirmed
        assert len(confirmed) > 4 * STREAM

        def all_ended() -> bool:
            left = application.unfinished(host, confirmed)
            assert not left, f"{len(left)} of {len(confirmed)} tasks left no result, as {left[:3]}"
            return True

        wait_until(all_ended, SOON, "every confirmed task has left its result")

    def test_a_renewal_restarts_no_server(self, changed: Changed) -> None:
        assert changed.after["renewed"] == changed.after["only"]

    def test_the_plain_ports_are_closed(self, changed: Changed) -> None:
        assert listening(changed.checkout.host) & {*PLAIN, *ENCRYPTED} == {*ENCRYPTED}

    def test_what_is_served_is_renewed(self, changed: Changed) -> None:
        """RabbitMQ reads its files again within two minutes."""
        host = changed.checkout.host
        ask = "import ssl, sys; print(ssl.get_server_certificate(('127.0.0.1', int(sys.argv[1]))))"
        new = host.read(CERTIFICATE).strip()
        assert changed.shown["only"] == changed.shown["both"] != changed.shown["renewed"]

        def served() -> set[str]:
            return {host.run(["python3", "-c", ask, str(port)]).out.strip() for port in (*ENCRYPTED, 5555)}

        wait_until(lambda: served() == {new}, 150, "every server shows the new certificate")

    def test_three_runs_replace_the_ca(self, changed: Changed) -> None:
        checkout = changed.checkout
        former = checkout.inv("certificates", "--ca").out.strip()
        for step in (1, 2):
            assert f"Step {step} of 3" in checkout.inv("certificates", "--new-ca", seconds=UP).text
            assert former in checkout.inv("certificates", "--ca").out
        wait_until(
            lambda: "Step 3 of 3" in checkout.inv("certificates", "--new-ca", seconds=UP, check=False).text,
            UP,
            "every server shows a certificate of the new CA",
        )
        trusted = checkout.host.read(CERTIFICATE.replace(".crt", "-ca.crt"))
        assert trusted.count("BEGIN CERTIFICATE") == 1
        assert former not in trusted

    def test_smoke_is_green(self, changed: Changed) -> None:
        changed.checkout.inv("smoke", seconds=SMOKE)

    def test_a_task_can_be_sent_by_an_application_without_a_change(self, changed: Changed) -> None:
        host = changed.checkout.host
        assert application.result(host, application.send(host, "sample.tasks.add", 1, 2)) == 3
        send = f"set -a; . /etc/rabbitry/celery.env; {shlex.quote(PYTHON)} -m hello_rabbitmq.send"
        host.run(send, user="celery", cwd="/opt/rabbitry/current")
