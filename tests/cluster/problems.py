"""Problems of one node among three: how each is brought about on the host q3, and what fixes it."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping

from tests.support import ssh
from tests.support.docker import inside

ENV = ("--env", "trio")
NODE = "q3"
# epmd's port and that of Erlang distribution.
PORTS = ("4369", "25672")
MENDING = 600

Step = Callable[[ssh.Site], object]


def doctor_names(site: ssh.Site, *slugs: str) -> bool:
    """Assert that doctor finds just these problems of RabbitMQ; a busy machine may have others."""
    said = site.inv("doctor", *ENV, seconds=300, check=False).text
    assert re.search(r"checks on \d+ hosts|no problem found", said), said
    assert set(re.findall(r"^x (rabbitmq/\S+)", said, re.M)) == set(slugs), said
    return True


def _filter(site: ssh.Site, action: str) -> None:
    """Add (-I) or take away (-D) what drops all packets between Erlang nodes; ssh and clients get through."""
    for chain, away in (("INPUT", "-i"), ("OUTPUT", "-o")):
        for side in ("--dport", "--sport"):
            for port in PORTS:
                rule = ("!", away, "lo", "-p", "tcp", side, port, "-j", "DROP")
                inside(site.targets[NODE].name, "net", "iptables", action, chain, *rule)


def broken_by_playbook(slug: str) -> Step:
    """What the entry's break.yml does, on the one host."""
    line = f"RABBITRY_ENV=trio .venv/bin/ansible-playbook -i inventory/trio.yml --limit {NODE}"
    return lambda site: site.run(f"{line} troubleshooting/{slug}/break.yml", seconds=300)


def mended_by_fix(slug: str) -> Step:
    """The command that the entry names."""
    return lambda site: site.inv("fix", slug, "--yes", *ENV, seconds=MENDING)


PROBLEMS: Mapping[str, tuple[Step, Step]] = {
    "rabbitmq/partition": (lambda site: _filter(site, "-I"), lambda site: _filter(site, "-D")),
    **{
        slug: (broken_by_playbook(slug), mended_by_fix(slug))
        for slug in ("rabbitmq/member_missing", "rabbitmq/cookie_mismatch", "rabbitmq/hostname_changed")
    },
}
