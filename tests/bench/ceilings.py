"""The most that the common commands may cost, by counts. Who raises a ceiling says why in the commit."""

from __future__ import annotations

import json
from collections.abc import Callable

from tests.bench.counts import Counter, Counts
from tests.support import ssh
from tests.support.checkout import CLONE, Checkout

FIRST_UP, UNCHANGED = Counts(starts=1, tasks=71, ssh=0), Counts(starts=0, tasks=0, ssh=0)
# A run that lasts longer renews its lock, by three calls in the first 25 seconds, then by one in each 25.
RENEWALS = 10
OVER_SSH = {
    "first up": Counts(starts=1, tasks=72, ssh=42 + RENEWALS),
    "unchanged up": Counts(starts=0, tasks=0, ssh=7),
    "status": Counts(starts=0, tasks=0, ssh=4),
    "logs": Counts(starts=0, tasks=0, ssh=4),
    "tasks": Counts(starts=0, tasks=0, ssh=4),
    "one setting": Counts(starts=1, tasks=20, ssh=14 + RENEWALS),
    "deploy of code": Counts(starts=0, tasks=0, ssh=13 + RENEWALS),
    "deploy of a task": Counts(starts=1, tasks=33, ssh=25 + RENEWALS),
}
SOURCE, SECONDS = "/srv/counted", 300
NEW_TASK = "\n\n@shared_task\ndef counted():\n    pass\n"
SSHD = """
apt-get install -y -qq --no-install-recommends openssh-server && systemctl start ssh
mkdir -p -m 700 .ssh && ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
cp .ssh/id_ed25519.pub .ssh/authorized_keys
echo "web1 $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >.ssh/known_hosts
"""


def count(checkout: Checkout, run: Callable[[], object]) -> Counts:
    if not checkout.host.exists(f"{CLONE}/.venv"):
        checkout.inv("--list", seconds=SECONDS)
    return Counter(checkout.host, CLONE).of(run)


def over_ssh(checkout: Checkout) -> dict[str, Counts]:
    """The counts of OVER_SSH, on a host without a stack that reaches itself by ssh."""
    host = checkout.host

    def decide(concurrency: int) -> None:
        workers = [{"name": "default", "concurrency": concurrency}]
        decisions = {"stack_app_source": SOURCE, "stack_workers": workers}
        host.write(f"{CLONE}/inventory/group_vars/far.yml", json.dumps(decisions))

    def counts(*words: str) -> Counts:
        return count(checkout, lambda: checkout.inv(*words, "--env", "far", seconds=SECONDS))

    host.run(["sh", "-ec", SSHD], seconds=SECONDS, env={"DEBIAN_FRONTEND": "noninteractive"})
    host.run(["cp", "-r", f"{CLONE}/roles/celery_app/files/sample", SOURCE])
    host.write(f"{CLONE}/inventory/far.yml", ssh.everything(["web1"], "root", "far"))
    decide(2)
    found = {"first up": counts("up"), "unchanged up": counts("up")}
    found |= {command: counts(command) for command in ("status", "logs", "tasks")}
    decide(3)
    found["one setting"] = counts("up")
    host.write(f"{SOURCE}/sample/number.py", "NUMBER = 1\n")
    found["deploy of code"] = counts("deploy")
    host.run(["tee", "-a", f"{SOURCE}/sample/tasks.py"], stdin=NEW_TASK)
    return found | {"deploy of a task": counts("deploy")}
