"""Finds the command that starts a server which the user has, or that makes the project's login there."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.host import processes
from ansible_collections.rabbitry.stack.plugins.module_utils.host.layout import HERE, SUDO

from rabbitry.controller import programs
from rabbitry.dev_shared.own_broker import AMQP, PORTS, REDIS, Address

# By the kind of server: its units and init scripts, its formulae, and its images.
UNITS = {AMQP: ("rabbitmq-server",), REDIS: ("redis-server", "redis", "valkey-server", "valkey")}
FORMULAE = {AMQP: ("rabbitmq",), REDIS: ("redis", "valkey")}
IMAGES = {AMQP: r"rabbitmq|lavinmq", REDIS: r"redis|valkey|redis-stack(-server)?|keydb|dragonfly"}


def start_command(address: Address, folder: Path, root: Path = Path("/")) -> str:
    """Return the command that starts the server for `address`: from the compose file of the project in
    `folder`, or else the machine's own. "" if there is none.
    """
    return next(_in_compose(address.kind, folder), "") or next(_installed(address, root), "")


def login_command(address: Address, refusal: str) -> str:
    """Return the command that makes the user, virtual host and permissions of `address`, as far as RabbitMQ's
    `refusal` shows that they are missing; "" for another refusal.
    """
    is_native = any(process.name.startswith("beam") for process in processes.running())
    where = SUDO if is_native else f'docker exec -it "$(docker ps -qf publish={address.port})" '
    control, user, vhost = f"{where}rabbitmqctl", shlex.quote(address.user), shlex.quote(address.place)
    rest = f"{control} add_vhost {vhost} && {control} set_permissions -p {vhost} {user} '.*' '.*' '.*'"
    if "ACCESS_REFUSED" in refusal:
        remark = "type the address's password; if the user exists, that password is wrong"
        return f"{control} add_user {user} && {rest}   # {remark}"
    return rest if "NOT_ALLOWED" in refusal and "limit" not in refusal else ""


def _in_compose(kind: str, folder: Path) -> Iterator[str]:
    """Yield a command for each service that runs such a server and publishes a port."""
    from rabbitry.detect.deployment import compose
    from rabbitry.detect.parsing.source_files import SourceFiles

    for file, name, image in compose.published_images(SourceFiles.below(folder)):
        if re.fullmatch(IMAGES[kind], re.split("[:@]", image.rpartition("/")[2])[0]):
            is_plain = str(file) in compose.BASES or ".override." in str(file)
            yield shlex.join(
                ["docker", "compose", *([] if is_plain else ["-f", str(folder / file)]), "up", "-d", name]
            )


def _installed(address: Address, root: Path) -> Iterator[str]:
    if address.port != PORTS[address.kind]:
        return
    if programs.is_mac():
        opt = root / HERE.prefix.lstrip("/") / "opt"
        yield from (f"brew services start {name}" for name in FORMULAE[address.kind] if (opt / name).exists())
    elif (root / "run/systemd/system").is_dir():
        for name in UNITS[address.kind]:
            if any((root / top / f"systemd/system/{name}.service").exists() for top in ("usr/lib", "lib")):
                yield f"sudo systemctl start {name}"
    else:
        scripts = (name for name in UNITS[address.kind] if (root / "etc/init.d" / name).exists())
        yield from (f"sudo service {name} start" for name in scripts)
