"""The command `restore`: restores a backup into a running stack, or its inventory on a new controller."""

from __future__ import annotations

import contextlib
import re
import shlex
import time
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.phrases import counted

from rabbitry import report
from rabbitry.ansible.current_model import current
from rabbitry.backup import catalog, controller_files, making
from rabbitry.backup.archive import Backup, open_backup, verify_files
from rabbitry.backup.restoring import Restoring
from rabbitry.backup.shares import Shares
from rabbitry.connections import connect
from rabbitry.dev_shared import dev_lock
from rabbitry.errors import Fault, StackError, listed
from rabbitry.installation import OWN, project_around
from rabbitry.projects import scope, uses
from rabbitry.servers import reach
from rabbitry.servers.clients import Clients
from rabbitry.smoke.proof import prove
from rabbitry.stack import secrets
from rabbitry.stack.environment import DEFAULT, ROOT, Environment, of_servers
from rabbitry.stack.model import BROKER, Stack
from rabbitry.status import contents

ON_HOST = re.compile(r"(?P<host>[^/]+):(?P<place>/.*[^/])/*")


def restore(
    environment: Environment, source: str = "", key: str = "", yes: bool = False, *, overwrite: bool = False
) -> None:
    """Show what a backup would change, and restore it if the user agrees; the stack is saved first.

    If this controller does not have the backup's environment, only inventory and passwords are restored;
    the user then runs `up` and `restore` again.

    --source, -s: the backup to restore, as DIR or HOST:DIR, by default the newest; you can omit `--source`
      itself
    --key, -k: the file with the key of an encrypted backup; `prompt` asks for the key
    --yes, -y: do not ask for confirmation
    --overwrite: also overwrite users, permissions, policies, results and locks that changed after the backup
    """
    stack, options = current(environment), _options(key, overwrite)
    source = source or _newest(environment, stack)
    with making.scratch(environment) as scratch:
        kept = open_backup(_local_directory(environment, stack, source, scratch), key)
        _introduce(kept, source, environment, key)
        with reach.opened(environment, stack) as there:
            clients = Clients(there.stack, secrets.read(environment), there.addresses)
            # `--yes` agrees to the plan, and cannot say whose a database was.
            ask = (lambda question: False) if yes else report.confirm
            shares = Shares.of(environment, stack, kept, ask, uses.of_stack(environment, stack))
            restoring = Restoring(environment, clients, kept, scratch, overwrite, shares)
            if not _agrees(restoring, f"./inv restore {shlex.quote(source)}{options}", yes):
                return
            saved = _restore_stack(restoring)
    undo = f"./inv restore {shlex.quote(str(saved))}{options if kept.key else ''}"
    report.line(f"the stack as it was before: {undo}{'' if '--overwrite' in undo else ' --overwrite'}")
    report.line("restored; to apply changes of the inventory since the backup: ./inv up")


def _options(key: str, overwrite: bool) -> str:
    return (f" --key {shlex.quote(key)}" if key else "") + (" --overwrite" if overwrite else "")


def _introduce(kept: Backup, source: str, environment: Environment, key: str) -> None:
    """Print what the backup contains, which environment it comes from, and how old it is."""
    manifest = kept.manifest
    content = f"{counted(manifest['keys'], 'key')} of Redis"
    if manifest.get("only_data"):
        content = f"the data directories of {manifest['host']}"
    if kept.has_definitions:
        content += f" and the definitions of RabbitMQ {manifest['rabbitmq']}"
    made = time.strftime("%Y-%m-%d %H:%M", time.localtime(manifest["time"]))
    report.line(f"{source}: {content}, from `{manifest['env']}` on {manifest['runs_on']}")
    report.line(f"made {catalog.age(manifest['time'])} ago, {made}")
    if manifest["env"] != environment.name:
        report.warnings(
            [Fault(f"the backup is of `{manifest['env']}`, and this stack is `{environment.name}`")]
        )
    if key and not kept.key:
        report.warnings([Fault("the backup is not encrypted, so the key does not show that it is genuine")])


def _agrees(restoring: Restoring, command: str, yes: bool) -> bool:
    """Show the plan and ask; False if there is nothing to do, StackError if the user says no."""
    with report.progress() as progress:
        restoring.compare(progress)
        restoring.finish_earlier(progress)
    if rows := list(restoring.rows()):
        report.table(rows)
    for remark in _remarks(restoring, command):
        report.note(remark)
    if not restoring.changes:
        report.line("nothing to restore")
        return False
    environment = restoring.environment
    for app in filter(None, (change.target.app for change in restoring.data.changes)):
        dev_lock.refuse(environment, "restore", app.name)
    whose = f" for {listed(restoring.owners)}" if restoring.shares.are_named and restoring.owners else ""
    question = f"Save the stack `{environment.name}` as it is, and then restore this{whose}?"
    if not yes and not report.confirm(question):
        raise StackError("nothing was restored", f"{command} --yes")
    return True


def _remarks(restoring: Restoring, command: str) -> Iterator[str]:
    """Yield notes about what the restore leaves out, and how the user can get it."""
    manifest = restoring.backup.manifest
    yield from (*manifest.get("remarks", ()), *restoring.shares.remarks(command), *restoring.data.remarks)
    if restoring.backup.has_definitions and BROKER in restoring.clients.stack.managed:
        yield "left out: the definitions of the managed RabbitMQ"
    if manifest.get("host") and not manifest["only_data"]:
        for host in (other for other in manifest["app_hosts"] if other != manifest["host"]):
            yield f"files of the application on {host} are in its own daily backups, named TIME-{host}"
    if restoring.broker.changed or restoring.broker.deleted:
        yield f"to bring back the backup's users, rights and policies too: {command} --overwrite"


def _restore_stack(restoring: Restoring) -> Path:
    """Back up the stack as it is, restore the backup, and check that tasks run; returns the directory with
    the backup of the state before.
    """
    environment, stack = restoring.environment, restoring.clients.stack
    with report.progress() as progress:
        with restoring.quiet(progress):
            saved = restoring.save(progress)
            try:
                restoring.load(progress)
            except BaseException:
                report.note(f"the restore is incomplete; the stack as it was before is in `{saved}`")
                raise
        restoring.resume_beat(progress)
        for host in catalog.with_service(stack):
            # The model may name a service that `up` has not set up yet.
            with contextlib.suppress(StackError):
                catalog.ask_for_daily(connect.to(environment, stack, host))
        prove(environment, scope.stack_for_command(environment, stack), progress)
    return saved


def _on_host(source: str) -> re.Match[str] | None:
    return None if Path(source).exists() else ON_HOST.fullmatch(source)


def _local_directory(environment: Environment, stack: Stack, source: str, scratch: Path) -> Path:
    """Return the local directory of the backup `source`; a backup on a host is first copied to `scratch`."""
    if not (named := _on_host(source)):
        return Path(source)
    host = next((host for host in stack.hosts if host.name == named["host"]), None)
    if host is None or not stack.can("backups on hosts"):
        raise StackError(f"the stack has no host `{named['host']}` with backups", "./inv backup --list")
    connection = connect.to(environment, stack, host)
    connection.enter()
    with report.progress() as progress, progress.step("Fetch") as phase:
        phase.remark = f"from {host.name}"
        return catalog.fetch(connection, named["place"], scratch)


def _newest(environment: Environment, stack: Stack) -> str:
    """Return the `DIR` or `HOST:DIR` of the newest backup; raises StackError if there is no backup."""
    found, faults = catalog.entries(
        environment, connect.to_all(environment, stack, catalog.with_service(stack))
    )
    report.warnings(faults)
    chosen = catalog.newest(found, stack.env)
    if chosen is None:
        raise StackError(f"the environment `{environment.name}` has no backup", "./inv backup")
    if chosen is not found[0]:
        report.note(f"`{found[0].source}` ({found[0].reason}) is newer, and is restored only by its name")
    return chosen.source


def _environment_to_restore(place: Path, env: str, inventory: str, root: Path) -> Environment | None:
    """Return the backup's environment if it has to be restored on this controller first, because the user
    means that environment and its passwords are not here; else None.

    Where the default environment has no stack, a command without an option means the backup's environment.
    """
    manifest = verify_files(place)
    environment = Environment(manifest["env"], root / manifest.get("inventory", ""), root)
    if Path(manifest.get("inventory", "")).parent == OWN:
        environment = of_servers(project_around() or Path.cwd(), environment.name)
    if inventory:
        is_meant = environment.inventory == Path(inventory).absolute()
    else:
        is_meant = (env or (DEFAULT if _is_known(root, DEFAULT) else environment.name)) == environment.name
    if not is_meant:
        return None
    if _is_known(environment.root, environment.name):
        if not (env or inventory) and environment.name != DEFAULT:
            raise StackError(
                f"there is no stack `{DEFAULT}`, and the backup is of `{environment.name}`",
                f"./inv restore {shlex.quote(str(place))}{environment.option}",
            )
        return None
    if controller_files.NAME not in manifest["files"]:
        first = f"./inv up{environment.option}"
        raise StackError(
            f"`{environment.name}` is unknown here, and this backup has no inventory and no passwords: "
            "a daily one has them only with a `key`, from the first broker's host, and after version 1.0.0",
            f"{first if environment.inventory.exists() else f'./inv new app {environment.name} && {first}'}"
            "   # and then restore again",
        )
    return environment


def _is_known(root: Path, name: str) -> bool:
    return (root / ".state" / name / "secrets").exists()


def on_new_controller(
    source: str = "",
    key: str = "",
    yes: bool = False,
    overwrite: bool = False,
    root: Path = ROOT,
    **chosen: str,
) -> bool:
    """If this controller lacks the backup's environment, restore its inventory and passwords, print the next
    steps, and return True. `chosen` are the options that choose an environment.
    """
    place, env, inventory = Path(source), chosen.get("env", ""), chosen.get("inventory", "")
    environment = source and not _on_host(source) and _environment_to_restore(place, env, inventory, root)
    if not environment:
        return False
    kept = open_backup(place, key)
    again = f"./inv restore {shlex.quote(source)}{_options(key, overwrite)}{environment.option}"
    report.line(
        f"{kept.place}, made {catalog.age(kept.manifest['time'])} ago: "
        f"`{environment.name}` is unknown here, so its inventory and passwords come first"
    )
    if not yes and not report.confirm("Write them?"):
        raise StackError("nothing was restored", f"{again} --yes")
    environment.prepare()
    top = environment.project_folder or environment.root
    report.warnings(controller_files.unpack(kept.read(controller_files.NAME), top, environment.state))
    carrier = contents.on_option(chosen.get("on", ""), kept.manifest["runs_on"])
    report.table(
        [
            ("inventory", str(environment.inventory)),
            ("next", "if the hosts have new addresses, write them into the inventory"),
            (
                "next",
                "bring the files that the inventory names: the application's code, the key of the backups",
            ),
            ("next", f"./inv up{carrier}{environment.option}"),
            ("then", again),
        ]
    )
    return True
