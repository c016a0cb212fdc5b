"""Prints as JSON what is on this host; runs inside a test host with nothing but the standard library."""

from __future__ import annotations

import hashlib
import json
import os
import re
import shutil
import socket
import stat
import subprocess
import sys
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path
from urllib.parse import urlsplit

Facts = dict[str, str]

# States of /proc/net: TCP's listening and UDP's unconnected.
BOUND = {"tcp": "0A", "tcp6": "0A", "udp": "07", "udp6": "07"}
HASHED = ("/etc", "/opt", "/root", "/home", "/srv", "/usr/local", "/var")
ANY, LOOPBACK = "0" * 32, "0" * 24 + "01000000"
SHORT = 16
NEIGHBOURS_REDIS = 6477
# Has pika, and in `queues.json` the neighbours' queues in brokers that they share, with what they had last.
SHARED = Path("/var/lib/gazette-tasks")
# Every Celery application has the first two.
TASKS = ("celery.starmap", "celery.backend_cleanup", "gazette.publish")


def files(paths: Iterable[str]) -> Facts:
    """Map each path to what identifies it: mode, owner, and a link's target, a digest or a size."""
    found = {}
    for path in paths:
        with suppress(FileNotFoundError, NotADirectoryError):
            found[path] = " ".join(map(str, identity(path)))
    return found


def walk(folder: str, skip: re.Pattern[str]) -> Iterator[str]:
    """Give everything below `folder` on the same file system."""
    for entry in os.scandir(folder):
        with suppress(FileNotFoundError):  # a running service has removed it meanwhile
            if skip.match(entry.path) or entry.stat(follow_symlinks=False).st_dev != DEVICE:
                continue
            yield entry.path
            if entry.is_dir(follow_symlinks=False):
                yield from walk(entry.path, skip)


def identity(path: str) -> Iterator[object]:
    info = os.lstat(path)
    yield from (oct(info.st_mode), info.st_uid, info.st_gid)
    if stat.S_ISLNK(info.st_mode):
        yield Path(path).readlink()
    elif stat.S_ISREG(info.st_mode):
        yield digest(Path(path)) if path.startswith(HASHED) else info.st_size


def digest(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()[:SHORT]


def names(path: str) -> Facts:
    """Map the names of /etc/passwd or /etc/group to the rest of their line."""
    rows = (line.partition(":") for line in Path(path).read_text().splitlines())
    return {name: rest for name, _, rest in rows}


def packages() -> Facts:
    return dict(line.split(" ", 1) for line in output("dpkg-query", "-W", "-f", PACKAGE).splitlines())


def marks(known: Facts) -> Facts:
    """Map each package to apt's mark: `manual` when somebody asked for it, else `auto`."""
    states = Path("/var/lib/apt/extended_states")
    text = states.read_text() if states.exists() else ""
    auto = set(re.findall(r"^Package: (\S+)\n(?:.+\n)*?Auto-Installed: 1", text, re.M))
    return {name: "auto" if name in auto else "manual" for name in known}


def borrowed(known: Facts, earlier: Facts) -> Facts:
    """Map the files that may differ while a stack is there to the reason: its ledger, or a newer package."""
    found = {}
    for name, state in known.items():
        if earlier.get(name, state) != state and state.endswith(" installed"):
            found |= dict.fromkeys(map(os.path.realpath, output("dpkg", "-L", name).split("\n")), "package")
    for ledger in Path("/var/lib/rabbitry/ledger").glob("*.json"):
        with suppress(OSError, ValueError, KeyError, TypeError):  # no ledger, or one that a test has damaged
            for entry in json.loads(ledger.read_text())["entries"]:
                if entry["kind"] == "block":
                    found[os.path.realpath(entry["name"])] = "block"
                elif entry.get("original"):
                    found[entry["name"]] = "original"
    return found


def keys() -> Facts:
    """Map the databases of the neighbours' Redis to their number of keys; nothing when it does not answer."""
    with suppress(OSError), socket.create_connection(("127.0.0.1", NEIGHBOURS_REDIS), timeout=20) as redis:
        redis.sendall(b"INFO keyspace\r\nQUIT\r\n")
        return dict(re.findall(r"(db\d+):keys=(\d+)", redis.makefile().read()))
    return {}


def messages() -> Facts:
    """Map "URL QUEUE" of each of the neighbours' queues to its tasks in their order, with their deliveries.

    A shared broker that does not answer has what it had last.
    """
    path = SHARED / "queues.json"
    found = json.loads(path.read_text()) if path.exists() else {}
    for place in found:
        with suppress(OSError):
            found[place] = (in_redis if place.startswith("redis") else in_rabbitmq)(*place.split())
    if found:
        path.write_text(json.dumps(found))
    with suppress(OSError):
        own = f"redis://127.0.0.1:{NEIGHBOURS_REDIS}/0"
        found[f"{own} celery"] = in_redis(own, "celery")
    return {re.sub("//.*@", "//", place): tasks for place, tasks in found.items()}


def share(url: str, queues: list[str]) -> None:
    """Send the neighbours' tasks to these queues of a broker that the test's own project may use too."""
    path = SHARED / "queues.json"
    send = in_redis if url.startswith("redis") else in_rabbitmq
    known = json.loads(path.read_text()) if path.exists() else {}
    path.write_text(json.dumps(known | {f"{url} {queue}": send(url, queue, TASKS) for queue in queues}))


def in_redis(url: str, queue: str, new: Iterable[str] = ()) -> str:
    """The tasks of a queue, after sending the `new` ones; kombu marks one that was delivered."""
    place, lines = urlsplit(url), []
    for task in new:
        properties = {"delivery_tag": task, "delivery_info": {"exchange": "", "routing_key": queue}}
        message = {"body": "[[], {}, {}]", "content-type": "application/json", "content-encoding": "utf-8"}
        message |= {"headers": {"task": task, "id": task}, "properties": properties}
        lines.append(f"LPUSH {queue} '{json.dumps(message)}'")
    with socket.create_connection((place.hostname, place.port), timeout=20) as redis:
        redis.sendall(
            "\r\n".join([f"SELECT {place.path[1:]}", *lines, f"LRANGE {queue} 0 -1", "QUIT", ""]).encode()
        )
        answer = redis.makefile().read()
    if not answer.startswith("+OK"):
        raise ConnectionError(answer)
    texts = re.findall(r"(?m)^\{.*", answer)[::-1]
    return " ".join(f"{json.loads(text)['headers']['task']}:{int('redelivered' in text)}" for text in texts)


def in_rabbitmq(url: str, queue: str, new: Iterable[str] = ()) -> str:
    """The same for RabbitMQ, where a look is a delivery: each message gives way to a copy with its count."""
    sys.path.append(str(SHARED))
    import pika

    tasks = [{"task": task, "id": task, "deliveries": 0} for task in new]
    try:
        with pika.BlockingConnection(pika.URLParameters(url)) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            kind = {"x-queue-type": "quorum" if "quorum" in queue else "classic"}
            channel.queue_declare(queue, durable=True, arguments=kind)
            channel.exchange_declare(queue, durable=True)
            channel.queue_bind(queue, queue, queue)
            while (message := channel.basic_get(queue, auto_ack=True))[0]:
                headers = message[1].headers
                count = headers["deliveries"] + (headers.get("x-delivery-count") or message[0].redelivered)
                tasks.append({"task": headers["task"], "id": headers["id"], "deliveries": count})
            for headers in tasks:
                properties = pika.BasicProperties("application/json", "utf-8", headers, delivery_mode=2)
                channel.basic_publish("", queue, "[[], {}, {}]", properties)
    except pika.exceptions.AMQPConnectionError as error:
        raise ConnectionError(error) from error
    return " ".join(f"{headers['task']}:{headers['deliveries']}" for headers in tasks)


def rows() -> Facts:
    """Map the rows of the neighbours' table to their place; nothing when PostgreSQL does not answer."""
    # Not the one in PATH, which is a wrapper in Perl.
    for psql in Path("/usr/lib/postgresql").glob("*/bin/psql"):
        with suppress(OSError, KeyError, subprocess.CalledProcessError):
            query = (str(psql), "-XAt", "-d", "gazette", "-c", "SELECT title FROM articles")
            said = subprocess.check_output(query, user="postgres", cwd="/", text=True)
            return dict.fromkeys(said.splitlines(), "articles")
    return {}


def units() -> Facts:
    """Map units to their state when they run or failed; nothing on a host without systemd.

    A unit that did its work and ended is left out: systemd forgets those at its next reload.
    So is one that is at work for its timer, as several are at midnight.
    """
    if not shutil.which("systemctl") or not Path("/run/systemd/system").is_dir():
        return {}
    kinds = "--type=service,timer,socket,path"
    rows = [line.split(None, 4) for line in output("systemctl", *LIST_UNITS, kinds).splitlines()]
    timed = {row[0].removesuffix("timer") + "service" for row in rows if row[0].endswith(".timer")}
    rows = [row for row in rows if not (row[0] in timed and row[2] == "activating")]
    return {row[0]: f"{row[1]} {row[2]}" for row in rows if row[2] in RUNNING and row[3] != "exited"}


def processes() -> Facts:
    """Map "user program" to how many of them run; the process that asks and its parents are left out."""
    own, pid = {1}, os.getpid()
    while pid > 1:
        own.add(pid)
        pid = int(Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[1])
    found: dict[str, int] = {}
    for folder in Path("/proc").iterdir():
        if not folder.name.isdigit() or int(folder.name) in own:
            continue
        try:
            program = (folder / "cmdline").read_text().split("\0")[0]
            key = f"{folder.stat().st_uid} {Path(program.split(' ')[0]).name}"
        except OSError:  # it has ended meanwhile
            continue
        if program and "postgres" not in program:  # PostgreSQL starts and ends processes by itself
            found[key] = found.get(key, 0) + 1
    return {key: str(count) for key, count in found.items()}


def ports() -> Facts:
    """Map "tcp address:port" of the sockets that listen to the number of the user who holds them."""
    # A client's UDP socket looks like a server's, but has a port that the kernel chose.
    first, last = map(int, Path("/proc/sys/net/ipv4/ip_local_port_range").read_text().split())
    found = {}
    for kind, state in BOUND.items():
        table = Path(f"/proc/net/{kind}")
        for line in table.read_text().splitlines()[1:] if table.exists() else ():
            words = line.split()
            address, _, port = words[1].partition(":")
            if words[3] == state and not (kind.startswith("udp") and first <= int(port, 16) <= last):
                found[f"{kind} {readable(address)}:{int(port, 16)}"] = f"user {words[7]}"
    return found


def readable(address: str) -> str:
    """Turn the kernel's hexadecimal address into dots; of IPv6 only "any" and "loopback" are told apart."""
    if len(address) == 8:
        return ".".join(str(byte) for byte in reversed(bytes.fromhex(address)))
    return {ANY: "[::]", LOOPBACK: "[::1]"}.get(address, f"[{address}]")


def output(*command: str) -> str:
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


DEVICE = Path("/").stat().st_dev
PACKAGE = "${Package} ${Version} ${db:Status-Status}\n"
RUNNING = ("active", "failed", "activating")
LIST_UNITS = ("list-units", "--all", "--plain", "--no-legend")


def report(skip: str, paths: list[str], earlier: Facts) -> None:
    """Print all parts; of the files those that `skip` does not match, or only `paths` if there are any.

    `earlier` are the packages of the snapshot that this one will be compared with.
    """
    installed = packages()
    seen = {
        "packages": installed,
        "marks": marks(installed),
        "users": names("/etc/passwd"),
        "groups": names("/etc/group"),
        "files": files(paths or walk("/", re.compile(skip))),
        "units": units(),
        "processes": processes(),
        "ports": ports(),
        "keys": keys(),
        "messages": messages(),
        "rows": rows(),
        "borrowed": borrowed(installed, earlier),
    }
    print(json.dumps(seen))
