"""Lets the neighbours' tasks wait in a broker that a test's project uses too."""

from __future__ import annotations

from pathlib import Path

import pika

from tests.support.hosts import Host
from tests.support.lived_in.host_facts import SHARED
from tests.support.lived_in.watch import WATCH
from tests.support.snapshot import FACTS

IN_RABBITMQ = ("gazette", "gazette-quorum")


def send_tasks(host: Host, url: str, *queues: str) -> None:
    """Put tasks into `queues` at `url`. From now on each comparison of the host looks at them.

    A Redis must take the URL without a login. A queue with `quorum` in its name is of that type.
    """
    host.run(["mkdir", "-p", str(SHARED)])
    if url.startswith("amqp") and not host.exists(f"{SHARED}/pika"):
        host.copy_in(Path(pika.__file__).parent, f"{SHARED}/pika")
    seen = host.script(f"{FACTS.read_text()}\nshare({url!r}, {queues!r})\nprint(json.dumps(messages()))")
    known = WATCH.hosts[host.name].before.parts["messages"]
    known |= seen | known
