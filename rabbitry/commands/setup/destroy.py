"""The command `destroy`: says whose stack it is and what goes, asks, then removes what `up` installed."""

from __future__ import annotations

import contextlib
import math
import shlex
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted, some

from rabbitry import report
from rabbitry.ansible import playbooks
from rabbitry.dev import servers
from rabbitry.dev_shared import dev_lock
from rabbitry.errors import StackError
from rabbitry.found.environment import FoundEnvironment
from rabbitry.found.removal import destroy as forget_project
from rabbitry.hosts.ask import host_states
from rabbitry.projects import leftovers, removal, scope
from rabbitry.roster import cleaning
from rabbitry.stack import project_folder
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import BACKEND, BROKER, Stack
from rabbitry.status import contents
from rabbitry.status.health import Overview

# The kinds of things that are counted by name; all others are files and directories.
KINDS = ("service", "package", "user", "group", "process", "container", "volume", "network", "image")
Thing = Mapping[str, str]


@dataclass(frozen=True)
class Data:
    """An application's data directory or volume, which is kept at `to`; the size of a volume is unknown."""

    name: str
    to: str
    files: int = 0
    bytes: int = 0


@dataclass(frozen=True)
class HostPlan:
    """What the playbook `destroy` does on a host, as the module `retire` returns it."""

    name: str
    removed: Sequence[Thing]
    restored: Sequence[Thing]
    kept: Sequence[Thing]
    data: Sequence[Data] = ()
    env: str = ""

    def removes(self, service: str) -> bool:
        """Whether `destroy` removes this service, or its container, from the host."""
        return any(
            entry["kind"] in ("service", "container") and service in entry["name"] for entry in self.removed
        )


def destroy(
    environment: Environment,
    *,
    yes: bool = False,
    delete_data: bool = False,
    verbose: bool = False,
    app: str = "",
    all: bool = False,
    host: str = "",
    forget: bool = False,
) -> None:
    """Remove the stack from its hosts if the user agrees, after an export of RabbitMQ's definitions.

    For a project, only that project is removed, and the servers stay.

    --yes, -y: do not ask for confirmation
    --delete-data: keep no copy of the applications' data directories
    --verbose: list every service, package and file before the question
    --app: remove only this project; in a project's folder, the default is that project
    --all: remove this machine's whole stack with all projects, from any folder
    --host: uninstall only from this host, after you have removed it from the inventory
    --forget: with `--host`, only delete Rabbitry's record of a host that no longer exists
    """
    if isinstance(environment, FoundEnvironment) and not (host or forget):
        forget_project(environment, yes=yes, delete_data=delete_data)
        return
    if forget and not host:
        raise StackError("`--forget` needs `--host`", "./inv status   # names the hosts that have left")
    if host:
        if isinstance(environment, FoundEnvironment):
            raise StackError(
                f"`{environment.app()}` runs on found servers, and has no host `{host}`", "./inv destroy"
            )
        if app or all:
            raise StackError(
                "`--host` excludes `--app` and `--all`", f"./inv destroy --host {shlex.quote(host)}"
            )
        cleaning.clean(
            environment,
            host,
            partial(_destroy_host, environment, host, yes=yes, delete_data=delete_data, verbose=verbose),
            forget=forget,
        )
        return
    if app and all:
        raise StackError("`--app` and `--all` exclude each other", f"./inv destroy --app {shlex.quote(app)}")
    environment = scope.for_project(environment, app) if app else environment
    project, stack = environment.project, Stack.saved(environment.stack)
    if not project or all:
        option = " --all" if all else ""
        _destroy_stack(environment, option, yes=yes, delete_data=delete_data, verbose=verbose)
        return
    if not stack and project_folder.installed(environment.state):
        playbooks.run("describe", replace(environment, project=None))
        stack = Stack.load(environment.stack)
    servers.refuse_beside_dev(environment, "destroy", builds=False)
    removal.remove(environment, stack, project, yes=yes, delete_data=delete_data)


def _play(
    environment: Environment, *, delete_data: bool, check: bool = False, only: str = ""
) -> list[HostPlan]:
    """Run the playbook `destroy`; returns the hosts from which it removes something, or would."""
    extra = {"rabbitry_delete_data": delete_data}
    with report.progress() as progress:
        run = playbooks.run("destroy", environment, check=check, extra=extra, listen=progress.hear, only=only)
    hosts = [
        HostPlan(**{**host, "data": [Data(**fields) for fields in host.get("data", ())]})
        for host in run.answers["hosts"]
    ]
    return [host for host in hosts if host.removed or host.restored]


def _destroy_host(
    environment: Environment, name: str, *, yes: bool, delete_data: bool, verbose: bool
) -> None:
    hosts = _play(environment, delete_data=delete_data, check=True, only=name)
    if verbose:
        show_all(hosts)
    report.line(
        f"This removes the stack `{environment.name}` from host {name} alone; its workers finish their "
        "tasks first."
    )
    report.table(
        [("  files", text) for text in _files(hosts)] or [("  files", "the applications have written none")]
    )
    if not yes and not report.confirm(f"Remove it from {name}?"):
        option = " --delete-data" if delete_data else ""
        raise StackError("nothing was removed", f"./inv destroy --host {name} --yes{option}")
    _show_kept(_play(environment, delete_data=delete_data, only=name))
    report.line(f"removed from {name}")


def _show_kept(hosts: Sequence[HostPlan]) -> None:
    for host in hosts:
        for data in (directory for directory in host.data if directory.to):
            report.line(f"kept on {host.name}: the files of {data.name} are in {data.to}")
        for entry in (one for one in host.kept if one.get("for_others")):
            report.line(f"kept on {host.name}: {entry['kind']} {entry['name']}: {entry['why']}")


def _destroy_stack(
    environment: Environment, whole: str, *, yes: bool, delete_data: bool, verbose: bool
) -> None:
    """Remove the stack from all its hosts; `whole` is ` --all` if the user has typed that, for hints."""
    dev_lock.refuse(environment, "destroy")
    hosts = _play(environment, delete_data=delete_data, check=True)
    if not hosts:
        report.line(f"nothing of the environment `{environment.name}` is on its hosts")
        return
    if verbose:
        show_all(hosts)
    summarize(environment, hosts, _overview(environment, hosts), whole)
    if not yes and not report.confirm("Remove this stack?"):
        option = whole + (" --delete-data" if delete_data else "")
        raise StackError("nothing was removed", f"./inv destroy --yes{option}")
    managed = Stack.load(environment.stack).managed if environment.stack.exists() else ()
    backup = environment.state / "backup"
    before = set(backup.glob("definitions-*.json"))
    done = _play(environment, delete_data=delete_data)
    state = environment.state
    copies = [
        path for one in project_folder.recorded(state) for path in (one.copy(state), one.leaving(state))
    ]
    for path in (environment.stack, environment.secrets, environment.in_use, *copies):
        path.unlink(missing_ok=True)
    leftovers.forget_queue_types(environment)
    _show_kept(done)
    if managed:
        report.line(f"removed; the stack's data in the managed {' and '.join(managed)} stays there")
    if exported := sorted(set(backup.glob("definitions-*.json")) - before):
        report.line(f"removed; the broker's definitions: {exported[-1]}")
    elif any(host.removes(BROKER) for host in hosts):
        report.line("removed; the broker did not answer, so its definitions were not saved")
    elif not managed:
        report.line("removed")


def _overview(environment: Environment, hosts: Sequence[HostPlan]) -> Overview | None:
    """Return the state of the servers, for showing which messages and keys will be lost. None when they
    cannot be asked, which must not prevent their removal.
    """
    if any(host.removes(BROKER) or host.removes(BACKEND) for host in hosts):
        with contextlib.suppress(StackError):
            if not environment.stack.exists():
                playbooks.run("describe", environment)
            stack = Stack.load(environment.stack)
            return Overview(stack, host_states(environment, stack))
    return None


def summarize(
    environment: Environment, hosts: Sequence[HostPlan], overview: Overview | None, whole: str = ""
) -> None:
    """Print a summary before `destroy` asks: which stack it removes, and what is deleted or kept."""
    removed = [entry for host in hosts for entry in host.removed]
    is_contained = any(entry["kind"] in ("container", "volume") for entry in removed)
    # A host that leaves its stack is named by an inventory of another name.
    env = "`, `".join(dict.fromkeys(host.env for host in hosts if host.env)) or environment.name
    whose = contents.whose(env, [host.name for host in hosts], is_contained=is_contained)
    report.line(f"This removes {whose}.")
    unknown, rows = "an unknown number: the servers cannot be asked", []
    installed = [project.name for project in project_folder.installed(environment.state)]
    if projects := scope.projects(environment, overview.stack) if overview else installed:
        rows.append(("projects", ", ".join(projects)))
    has_redis = any(host.removes(BACKEND) for host in hosts)
    is_redis_broker = has_redis and overview is not None and not overview.stack.has_amqp
    if is_redis_broker or any(host.removes(BROKER) for host in hosts):
        rows.append(("messages", contents.messages(overview) if overview else unknown))
    if has_redis:
        rows.append(("keys", contents.keys(overview) if overview else unknown))
    rows += [("files", text) for text in _files(hosts)] or [("files", "the applications have written none")]
    kinds = Counter(entry["kind"] for entry in removed)
    counts = [counted(kinds.pop(kind), kind) for kind in KINDS if kind in kinds]
    counts += [f"{counted(kinds.total(), 'path')} of the installation"] if kinds else []
    rows.append(("also goes", ", ".join(counts)))
    rows += [("stays", text) for text in _stays(hosts)]
    rows.append(("whole list", f"./inv destroy{whole} --verbose"))
    report.table([(f"  {name}", text) for name, text in rows])


def _stays(hosts: Sequence[HostPlan]) -> Iterator[str]:
    """Yield a line for each thing that stays for somebody's sake, then one for all else that stays."""
    kept = {f"{entry['kind']} {entry['name']}": entry for host in hosts for entry in host.kept}
    rest = [name for name, entry in kept.items() if not entry.get("for_others")]
    yield from (f"{name}: {entry['why']}" for name, entry in kept.items() if name not in rest)
    if rest:
        yield some(rest)


def _files(hosts: Sequence[HostPlan]) -> Iterator[str]:
    """Yield a line for each application's data directory: its size on all hosts, and whether it is kept."""
    every = [data for host in hosts for data in host.data]
    for name, to in {data.name: data.to for data in every}.items():
        files = sum(data.files for data in every if data.name == name)
        size = sum(data.bytes for data in every if data.name == name)
        amount = f"{size / 1e6:,.1f} MB" if size >= 1e6 else f"{math.ceil(size / 1e3)} kB"
        content = f" ({counted(files, 'file')}, {amount})" if files else ""
        yield f"{name}{content}: {f'kept in {to}' if to else 'deleted without a copy'}"


def show_all(hosts: Sequence[HostPlan]) -> None:
    """Print a line for each thing that is removed, restored or kept."""
    for host in hosts:
        report.line(
            f"{host.name}: {len(host.removed)} removed, {len(host.restored)} restored, {len(host.kept)} kept"
        )
        for entry in host.removed:
            report.line(f"  - {entry['kind']} {entry['name']}")
        for one in host.restored:
            report.line(f"  < {one['kind']} {one['name']} as it was before")
        for one in host.kept:
            report.line(f"  = {one['kind']} {one['name']} ({one['why']})")
