#!/usr/bin/python
"""Module redis_member: changes the part that this host's Redis has in a replicated group."""

from __future__ import annotations

import grp
import pwd
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

from ..module_utils.arguments.redis_member import ARGUMENTS
from ..module_utils.arguments.spec import defaults
from ..module_utils.host.files import write as write_file
from ..module_utils.messages.errors import HintedError
from ..module_utils.module import ansible_module
from ..module_utils.redis import failover
from ..module_utils.redis.client import NotReady, Refused
from ..module_utils.redis.replication import Group, port_in, refuse_loss, with_master_port
from ..module_utils.redis.sentinel import Watch
from ..module_utils.redis.settings import DATA_FILES
from ..module_utils.services import request

DOCUMENTATION = r"""
module: redis_member
short_description: Add a Redis to its replicated group, or make another one the master
description:
  - V(asked) changes nothing and returns whether this Redis is a master with replicas. One that does not
    answer, or refuses both passwords, does not count as a master. Nor does one whose sentinel names
    another port of the master, as before a change to TLS or from it, since all servers change together.
  - V(joined) creates the files in which Redis and Sentinel keep the master's address, if they are
    missing. Later Redis and Sentinel rewrite these files themselves. The master is the one that the
    sentinels of O(nodes) name, or else their Redis servers; without any answer it is the first node. It
    fails when this node has data of its own that it would lose as a replica. When the files name
    another port than O(port), the module stops Redis and Sentinel and writes the new one. Run it for
    all nodes at once, and start them afterwards.
  - V(replaced) makes another Redis the master before this one is restarted. Clients' writes wait for some
    seconds meanwhile, so that none is lost. It does nothing on a replica, on a master without replicas, or
    when Redis or Sentinel does not answer.
  - V(caught_up) waits until a replica has all data of its master.
  - V(sentinel_updated) adapts the running Sentinel when hosts were added or removed. It keeps its
    quorum, and the addresses of the other servers, in a file of its own, which does not follow the
    inventory. It has to forget all other servers for a moment, so run this on one host after the other.
options:
  state:
    description: What to do, as described above.
    type: str
    choices: [asked, joined, replaced, caught_up, sentinel_updated]
    default: asked
  name: {description: Name of the master in Sentinel's configuration., type: str, required: true}
  nodes: {description: Addresses of all nodes., type: list, elements: str, required: true}
  address: {description: Address of this node in O(nodes)., type: str, required: true}
  host: {description: Address on which Redis and Sentinel of this host listen., type: str, default: 127.0.0.1}
  port: {description: Port of Redis., type: int, default: 6379}
  sentinel_port: {description: Port of Sentinel., type: int, default: 26379}
  tls: {description: Whether Redis and Sentinel use TLS., type: bool, default: false}
  password:
    description: Password of the user C(default) in Redis and Sentinel.
    type: str
    required: true
    no_log: true
  former_password:
    description: The earlier password that O(password) replaces.
    type: str
    default: ""
    no_log: true
  quorum:
    description: Number of sentinels that must agree that the master is down.
    type: int
    required: true
  timeout: {description: Seconds that each wait may take., type: int, default: 60}
  files:
    description: For V(joined) the paths C(data) (Redis' data directory), C(redis) and C(sentinel) (the files
      with the master's address), and the C(user) and C(group) that own these. C(names) are those of Redis'
      own files in C(data), by default the usual ones.
    type: dict
    default: {}
author: [Rabbitry (@rabbitry)]
"""

RETURN = r"""
answers:
  description: Whether Redis accepts one of the passwords.
  type: bool
  returned: with the state asked
master:
  description: For V(asked) whether Redis is a master with replicas; for V(replaced) the address of the new
    master, which is empty when no failover was needed.
  type: raw
  returned: with the states asked and replaced
written:
  description: The files that were created or got another port, or would be in check mode.
  type: list
  elements: str
  returned: with the state joined
notes:
  description: A C(message) with a C(hint) when servers still run on removed hosts.
  type: list
  elements: dict
  returned: with the state sentinel_updated
"""

Params = dict[str, Any]
Result = dict[str, Any]

# Seconds in which the servers of a group that stops may wait for each other.
STOPPING = 20.0
STOP = "sudo systemctl disable --now redis-sentinel redis-server   # on that host"


def ask(group: Group, params: Params, check: bool) -> Result:
    """Query this host's Redis, and return the module's result: `answers` says whether it responds, and
    `master` whether it is a master whose replicas can take over.
    """
    here, port = params["host"], params["port"]
    replication = group.ask(here, port, lambda session: session.info("replication")) or {}
    master = replication.get("role") == "master" and replication.get("connected_slaves", "0") != "0"
    moves = master and group.master_port(here) not in (0, port)
    return {"changed": False, "master": master and not moves, "answers": bool(replication)}


def join(group: Group, params: Params, check: bool) -> Result:
    """Write the files that tell Redis and Sentinel their master, if these are missing or name
    another port.
    """
    files, address, port = params["files"], params["address"], params["port"]
    redis, sentinel = Path(files["redis"]), Path(files["sentinel"])
    missing = [path for path in (redis, sentinel) if not path.exists()]
    if not missing:
        moved = move(files, group, params["host"], check=check)
        return {"changed": bool(moved), "written": moved}
    master = group.master()
    if redis in missing:
        names = files.get("names", [*DATA_FILES.values()])
        refuse_loss(group, address, master, Path(files["data"]), names)
    replica = "" if master == address else f"replicaof {master} {port}\n"
    texts = {
        redis: f"# Redis writes the address of its master to this file.\n{replica}",
        sentinel: f"sentinel monitor {params['name']} {master} {port} {params['quorum']}\n",
    }
    for path in missing if not check else []:
        write(path, texts[path], files)
    return {"changed": True, "written": [str(path) for path in missing]}


def let_another_take_over(group: Group, params: Params, check: bool) -> Result:
    """Hand the master role from this host's Redis to a replica, and return the module's result, with the new
    master as `master`.
    """
    master = "" if check else failover.hand_over(group, params["host"], params["timeout"])
    return {"changed": bool(master), "master": master}


def follow(group: Group, params: Params, check: bool) -> Result:
    """Wait until this Redis replica has caught up with its master."""
    if not check:
        failover.catch_up(group, params["host"], params["timeout"])
    return {"changed": False}


def update_sentinel(group: Group, params: Params, check: bool) -> Result:
    """Tell Sentinel the declared hosts and quorum."""
    sentinel = Watch(
        name=params["name"],
        host=params["host"],
        port=params["sentinel_port"],
        nodes=params["nodes"],
        quorum=params["quorum"],
        password=params["password"],
        tls=params["tls"],
    )
    try:
        differences = sentinel.follow(0 if check else params["timeout"], check=check)
    except (NotReady, Refused):
        if check:
            # A Sentinel that is not installed yet will start with the declared quorum.
            return {"changed": False, "notes": []}
        raise
    running = differences.pop("strangers", "")
    message = (
        f"Redis or Sentinel still runs at {running}, which is not in `backends`, and may still vote in "
        "failovers"
    )
    notes = [{"message": message, "hint": STOP}] if running else []
    return {"changed": bool(differences), "notes": notes}


STATES: dict[str, Callable[[Group, Params, bool], Result]] = {
    "asked": ask,
    "joined": join,
    "replaced": let_another_take_over,
    "caught_up": follow,
    "sentinel_updated": update_sentinel,
}


def move(files: Params, group: Group, here: str, *, check: bool) -> list[str]:
    """Change the master's port in the files of Redis and Sentinel to the declared one, stopping both first.
    Returns the files that had another port.
    """
    port = group.port

    def texts() -> dict[Path, str]:
        paths = [Path(files[name]) for name in ("redis", "sentinel")]
        found = {path: path.read_text(encoding="utf-8") for path in paths}
        changed = {path: with_master_port(text, port) for path, text in found.items()}
        return {path: text for path, text in changed.items() if text != found[path]}

    changed = texts()
    if changed and not check:
        # What runs may not know the new port yet, and be the other way round with TLS at its own.
        former = replace(group, port=port_in(Path(files["sentinel"]).read_text("utf-8")), tls=not group.tls)
        if not failover.let_all_stop(group, here, STOPPING):
            failover.let_all_stop(former, here, STOPPING)
        # While they run, they may write these files at any time.
        arguments = defaults(request.ARGUMENTS)
        request.execute({**arguments, "owner": "redis", "state": "stopped"}, check=False)
        changed = texts()
        for path, text in changed.items():
            write(path, text, files)
    return [str(path) for path in changed]


def write(path: Path, text: str, owner: Params) -> None:
    """Write a file in one step, which only the user and group of `owner` can read."""
    uid, gid = pwd.getpwnam(owner["user"]).pw_uid, grp.getgrnam(owner["group"]).gr_gid
    write_file(path, text.encode(), 0o640, uid, gid)


def main() -> None:
    with ansible_module(ARGUMENTS, names_host=True) as module:
        params = module.params
        group = Group(
            name=params["name"],
            nodes=params["nodes"],
            port=params["port"],
            sentinel_port=params["sentinel_port"],
            passwords=[text for text in (params["password"], params["former_password"]) if text],
            tls=params["tls"],
        )
        try:
            module.exit_json(**STATES[params["state"]](group, params, module.check_mode))
        except (NotReady, Refused) as error:
            raise HintedError(str(error), "./inv logs redis-sentinel") from error


if __name__ == "__main__":
    main()
