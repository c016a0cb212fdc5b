"""Refuses a verb whose model names a host with the stack of another environment.

Playbooks begin with playbooks/steps/guard.yml. Many verbs start no playbook and act on the hosts in
stack.json, so these hosts are asked here, without Ansible and without a password. Any doubt is left to that
playbook, which has the rules and the messages.
"""

from __future__ import annotations

import json
import shlex
from concurrent.futures import ThreadPoolExecutor

from rabbitry.errors import StackError
from rabbitry.hosts import ansible, programs, ssh_access
from rabbitry.hosts.ssh_tunnel import SSH_OPTIONS
from rabbitry.installation import PRODUCT
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE, Host, Stack

SCRIPT = PRODUCT / "plugins/plugin_utils/host_environment.sh"
PLAYBOOK_FILE = "playbooks/steps/guard"
# sshd refuses some logins when more than 10 wait, and all of them may pass one jump host.
LOGINS_AT_ONCE = 8
CONNECT_SECONDS, SECONDS = 3, 15.0


def check(environment: Environment, verb: str) -> None:
    """StackError when the verb would reach the stack of another environment."""
    # `up` follows the inventory and not the model. Its short way compares the host's seal.
    if verb == "up":
        return
    try:
        stack = Stack.load(environment.stack)
    except StackError:
        return  # without a model only playbooks reach a host
    if stack.runs_on == COMPOSE:
        # Containers of this name may be those of another folder.
        is_unknown = not environment.in_use.exists()
    else:
        with ThreadPoolExecutor(LOGINS_AT_ONCE) as pool:
            answers = list(pool.map(lambda host: _ask(environment, host), stack.hosts))
        if any(_names_another(answer, stack.env) for answer in answers):
            # This is refused, unless the inventory has other hosts by now. Then the model gets them too.
            ansible.run("describe", environment)
            environment.mark_described()
            return
        # A model that is up to date was written after the guard had passed.
        is_unknown = (
            any("unreadable" in answer.split() for answer in answers) and not environment.is_described
        )
    if is_unknown:
        ansible.run(PLAYBOOK_FILE, environment, all_or_none=False)


def _ask(environment: Environment, host: Host) -> str:
    """The script's output on a host; "" for a host that cannot be reached, which the verb reports itself."""
    argv = ["sh", "-c", SCRIPT.read_text(encoding="utf-8")]
    if not host.is_local:
        access = ssh_access.read(environment).get(host.name)
        if access is None or not access.ssh:
            return "unreadable"
        ssh, *destination = access.ssh
        argv = [ssh, *SSH_OPTIONS, "-o", f"ConnectTimeout={CONNECT_SECONDS}", *destination, shlex.join(argv)]
    try:
        return programs.run(argv, timeout=SECONDS).output
    except StackError:
        return ""


def _names_another(answer: str, env: str) -> bool:
    documents = [line for line in answer.splitlines() if '"env": ' in line]
    return bool(documents) and f'"env": {json.dumps(env)}' not in documents[0]
