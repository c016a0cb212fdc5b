"""Makes one fault for each RabbitMQ or Redis in the stack's way, with what it holds and the choices."""

from __future__ import annotations

import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from urllib.parse import quote

from ...module_utils.facts.preflight.answer import Contents, ForeignServer, HostFacts
from ...module_utils.host.ports import Listener
from ...module_utils.in_application.named_brokers import Named
from ...module_utils.messages.phrases import counted, some_names
from ..fault import Fault
from ..schema.ports import SERVER_PORTS
from ..server_settings import is_loopback, with_port
from .macos import is_mac
from .ports import ANY, freeing_command, held_port_fault, judge_ports
from .wanted import Wanted

GROUPS = {"rabbitmq": "brokers", "redis": "backends"}
GUEST = "guest"
BEAT = ". Stop your own beat first, if one runs"
INDENT = " " * len("hint: ")


@dataclass(frozen=True)
class Choice:
    """One way out: what it does, and the line to paste, if there is one."""

    text: str
    command: str = ""


def judge_foreign_servers(seen: HostFacts, wanted: Wanted) -> tuple[list[Fault], list[Listener]]:
    """Return a fault for each server in the stack's way, and the listeners that are of no such server."""
    faults, others = [], list(seen["listeners"])
    for server in seen["strangers"]:
        own = _listeners_of(server, others, wanted)
        ports = [port for port in wanted.ports if judge_ports(own, [port], wanted.host, is_mac(seen))]
        if server["evidence"]:
            signs = "; ".join(server["evidence"])
            what = (
                f"host {wanted.host} already has a {server['title']} that this stack did not set up: {signs}"
            )
            choices = [_out_of_service(server, seen, wanted)]
        elif ports:
            # It shares no file with the stack's own server, so other ports help.
            holder = next(one for one in own if one["port"] == ports[0].number)
            held = held_port_fault(holder, ports[0], wanted.host)
            what = f"{held.message}, a {server['title']} that this stack did not set up"
            variables = " and ".join(f"`{port.variable}`" for port in ports if port.variable)
            choices = [
                Choice(
                    f"run the stack's own server next to it: give {variables} another number in your "
                    "group_vars"
                ),
                Choice("take it out of service, with all that it holds", freeing_command(holder)),
            ]
        else:
            continue
        others = [listener for listener in others if listener not in own]
        if _as_broker(server, wanted) or server["contents"].get("has_clients"):
            choices[-1] = Choice("move the programs that use it to other servers first: docs/moving.md")
        choices = [*_use(server, seen, wanted), *choices]
        is_beside = any(_as_broker(one, wanted) for one in seen["strangers"] if one["server"] == "redis")
        if server["server"] == "rabbitmq" and is_beside:
            choices.insert(0, Choice("leave it alone, if you keep Redis as the broker"))
        hint = f"\n{INDENT}or ".join(
            f"{choice.text}:\n{INDENT}  {choice.command}" if choice.command else choice.text
            for choice in choices
        )
        faults.append(Fault(what, hint, _holdings(server)))
    return faults, others


def _as_broker(server: ForeignServer, wanted: Wanted) -> Named | None:
    """The project's broker at this server. If its files name none, one with Celery's queues."""
    contents = server["contents"]
    port, used = contents["port"], contents.get("with_queues", [])
    known = wanted.own_brokers or [Named("redis", "", port, database, "") for database in used]
    here = (one for one in known if (one.server, one.port) == (server["server"], port))
    return max(here, key=lambda one: one.part in used, default=None)


def _listeners_of(server: ForeignServer, listeners: Sequence[Listener], wanted: Wanted) -> list[Listener]:
    """The sockets of a server's processes, and of the proxies by which a container publishes its ports."""
    contents, pids = server["contents"], set(server["pids"])
    main = [one for one in listeners if contents["addresses"] and one["port"] == contents["port"]]
    pids |= {holder["pid"] for one in main for holder in (one, *one["suspects"]) if holder["pid"]}
    own = [port for port in SERVER_PORTS if port.group == GROUPS[server["server"]]]
    variables = {name for port in own for name in (port.variable, port.tls_variable) if name}
    numbers = {port.number for port in wanted.ports if port.variable in variables}
    proxies = {one["program"] for one in main if "docker" in one["program"]}
    return [
        one
        for one in listeners
        if one in main
        or (one["port"] in numbers and one["program"] in proxies)
        or (
            pids & {holder["pid"] for holder in (one, *one["suspects"])}
            and (one["port"] in numbers or not proxies)
        )
    ]


def _holdings(server: ForeignServer) -> tuple[str, ...]:
    contents = server["contents"]
    if "keys" in contents:
        keys = [
            f"database {number} holds {counted(count, 'key')}" for number, count in contents["keys"].items()
        ]
        return tuple(keys) or ("it holds no key",)
    if "queues" in contents:
        messages = {vhost: counted(count, "message") for vhost, count in contents["messages"].items()}
        lines = [
            f"virtual host `{vhost}` holds {messages[vhost]} in {counted(count, 'queue')}"
            for vhost, count in contents["queues"].items()
        ]
        more = contents["more_vhosts"]
        return (*lines, *([f"and {counted(more, 'more virtual host')}"] if more else []))
    if not contents["addresses"]:
        return ("it does not answer on any port, so its contents were not counted",)
    return ("its contents were not counted, since that needs a login",)


def _use(server: ForeignServer, seen: HostFacts, wanted: Wanted) -> list[Choice]:
    """The choices to use a server as a managed one; [] if it cannot start, or has no port."""
    contents = server["contents"]
    is_stopped = bool(server["evidence"]) and not server["pids"]
    if not contents["port"] or (is_stopped and not server["is_installed"]):
        return []
    addresses = contents["addresses"]
    reachable = [address for address in addresses if not is_loopback(address)]
    is_on_loopback = not reachable or reachable != addresses or bool(ANY & set(addresses))
    host = wanted.address or ("localhost" if is_on_loopback else reachable[0])
    place = with_port(host, contents["port"])
    own, is_redis = _as_broker(server, wanted), server["server"] == "redis"

    def choice(text: str, chosen: Contents, more: Sequence[str] = (), effect: str = "") -> Choice:
        line, secret, login = _variable(server["server"], chosen, place, is_remote=bool(wanted.address))
        text = f"start it and {text}" if is_stopped else text
        text = f"{text} {login}".rstrip() + f", which deletes nothing{effect}"
        if wanted.address and addresses and not reachable:
            text = f"let it listen on {wanted.address} too, for the other hosts, and {text}"
        start = [_on_host(_control(server, seen, "start"), wanted)] if is_stopped else []
        return _writing(text, [*more, line], secret, server["title"], start, wanted)

    if not is_redis:
        chosen: Contents = {**contents, "user": own.user or GUEST, "vhost": own.part} if own else contents
        effect = f"; the stack's workers then take the tasks in their queues of `{chosen.get('vhost', '/')}`"
        return [
            choice(
                "keep it as the broker," if own else "use it", chosen, effect=effect + BEAT if own else effect
            )
        ]
    if not own or not own.part.isdecimal():
        return [choice("use it", contents)]
    more = [*([] if wanted.is_redis_broker else ["stack_broker: redis"]), "stack_broker_database: shared"]
    effect = f"; the stack's workers then take the tasks of database {own.part}"
    effect += "" if wanted.own_brokers else ", so these must be this application's"
    if wanted.own_backends and str(own) not in map(str, wanted.own_backends):
        effect += (
            f". To keep the results at {wanted.own_backends[0]}, also write `stack_app_results: settings`"
        )
    return [
        choice("keep it as the broker", {**contents, "database": int(own.part)}, more, effect + BEAT),
        choice("use it", contents, effect=f"; the stack's workers then take no task of database {own.part}"),
    ]


def _writing(
    text: str, lines: Sequence[str], secret: str, title: str, first: Sequence[str], wanted: Wanted
) -> Choice:
    """The choice to write variables, after the commands `first` and a question for the password `secret`."""
    if not wanted.add_variable:
        password = f", and its password as `stack_{secret}_password` into a vault" if secret else ""
        return Choice(f"{text}: write {some_names(lines)} into your group_vars{password}")
    steps = [*first]
    if secret:
        folder = shlex.quote(wanted.secrets)
        ask = f"printf 'password for {title}: ' && read -rs typed && echo"
        steps.append(f'(umask 077 && mkdir -p {folder} && {ask} && printf %s "$typed" > {folder}/{secret})')
    add = (
        wanted.add_variable.replace("echo {line}", r"printf '%s\n' {line}")
        if lines[1:]
        else wanted.add_variable
    )
    steps.append(add.replace("{line}", shlex.join(lines), 1))
    return Choice(f"{text}. Paste this line, and run your command again", " && ".join(steps))


def _variable(server: str, contents: Contents, place: str, *, is_remote: bool) -> tuple[str, str, str]:
    """Return (the line with the URL, the name of the password to ask for or "", the login in words)."""
    if server == "redis":
        user = "default@" if contents.get("has_password") else ""
        line = f"stack_backend_url: redis://{user}{place}/{contents.get('database', 0)}"
        return (line, "redis", "with its password") if user else (line, "", "")
    user, vhost = contents.get("user", GUEST), contents.get("vhost", "/")
    vhost = "" if vhost == "/" else quote(vhost, safe="")
    if user == GUEST and not is_remote:
        return f"stack_broker_url: amqp://guest:guest@{place}/{vhost}", "", "as `guest`"
    # RabbitMQ lets `guest` in from its own host only.
    user = "USER" if user == GUEST else user
    login = "with one of its users in the place of USER" if user == "USER" else f"as `{user}`"
    return f"stack_broker_url: amqp://{quote(user, safe='')}@{place}/{vhost}", "app", login


def _out_of_service(server: ForeignServer, seen: HostFacts, wanted: Wanted) -> Choice:
    """The choice to stop a server and rename its files. Other files in its directories stay."""
    sudo, suffix = "" if is_mac(seen) else "sudo ", server["suffix"]
    steps = [_control(server, seen, "stop")] if server["pids"] or server["is_installed"] else []
    renaming = (
        f'for path in {shlex.join(server["paths"])}; do [ ! -e "$path" ] || mv "$path" "$path{suffix}"; done'
    )
    steps.append(f"{sudo}sh -c {shlex.quote(renaming)}")
    if is_mac(seen) and server["package"] == "valkey" and server["is_installed"]:
        # Homebrew does not install `redis` beside it.
        steps.append("brew uninstall valkey")
    lost = "messages and users" if server["server"] == "rabbitmq" else "keys"
    text = (
        f"take it out of service: its clients can no longer use it, and its {lost} remain only in files "
        f"named *{suffix}. To move without losing a task, see docs/moving.md"
    )
    return Choice(text, _on_host(" && ".join(filter(None, steps)), wanted))


def _control(server: ForeignServer, seen: HostFacts, verb: str) -> str:
    """The command that starts or stops a server, also for later boots; "" if there is nothing to stop."""
    if is_mac(seen):
        return f"brew services {verb} {server['package']}"
    if server["unit"] and seen["supervisor"] == "systemd":
        return f"sudo systemctl {'enable' if verb == 'start' else 'disable'} --now {server['unit']}"
    if verb == "start":
        return f"sudo service {server['package']} start"
    return " && ".join(f"sudo kill {pid} && tail --pid={pid} -f /dev/null" for pid in server["pids"])


def ssh_command(way: Mapping[str, object], host: str) -> str:
    """Return the command that runs another one on `host`, whose `ansible_*` variables are `way`."""
    if way.get("ansible_connection") == "local":
        return ""
    port = ["-p", str(way["ansible_port"])] if way.get("ansible_port") else []
    user = f"{way['ansible_user']}@" if way.get("ansible_user") else ""
    return shlex.join(["ssh", "-t", *port, f"{user}{way.get('ansible_host') or host}"])


def _on_host(command: str, wanted: Wanted) -> str:
    return f"{wanted.ssh} {shlex.quote(command)}" if wanted.ssh else command
