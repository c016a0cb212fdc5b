"""The command `init`: describes the project of this folder or its servers, or sets up a team's folder."""

from __future__ import annotations

import os
import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.messages.hints import printed

from rabbitry import report
from rabbitry.ansible.inventory_files import faults_in_text
from rabbitry.commands.setup.init_servers import add_environment
from rabbitry.commands.setup.new import files, unwritable
from rabbitry.detect import comparison, own_settings
from rabbitry.detect.parsing.source_files import text_of_file
from rabbitry.detect.project import Project
from rabbitry.detect.summary import summary
from rabbitry.dev import redis_only
from rabbitry.dev.observing import as_it_works
from rabbitry.errors import StackError
from rabbitry.installation import (
    DEFAULTS,
    IS_INSTALLED,
    MARK,
    PRODUCT,
    Link,
    for_this_installation,
    read_link,
    version,
)
from rabbitry.projects import membership
from rabbitry.projects.clone import DECISIONS, changed_variables, check, copy
from rabbitry.stack import machine, project_folder, user_files
from rabbitry.stack.environment import DEFAULT, Environment, plain
from rabbitry.stack.model import Stack
from rabbitry.stack.project_folder import SETTINGS
from rabbitry.stack.variable_files import with_paths

HEAD = """\
# Variables for all environments of this team; those for one environment go into group_vars/NAME.yml.
# A line that begins with `# stack_` shows the default: remove `# ` and write your own value.
"""
IGNORED = """\
# Generated: passwords, logs, backups
/.state/
"""


def init(
    from_: str = "", root: Path | None = None, join: str = "", env: str = "", host: list[str] | None = None
) -> None:
    """Write the files that do not exist yet: in a project its settings, elsewhere those of a team's folder.

    --env, -e: create an environment with this name for your servers, in .rabbitry/NAME.yml
    --host: with --env, a server as USER@HOST or USER@HOST:PORT; repeat the option to add worker hosts
    --from, -f: also copy inventory, variables, passwords and backups from this clone of Rabbitry
    --join: add the project to the stack of this environment on your machine; not needed for `local`
    """
    if not IS_INSTALLED:
        raise StackError("the checkout has its inventory already", f"./inv new app {env or 'shop'}")
    root = root or Path.cwd()
    if host or env not in ("", DEFAULT):
        _add_servers(root, env, host or [], is_alone=not (from_ or join))
        return
    if found := None if from_ else _project_around(root):
        folder, project = found
        try:
            added = _add(folder, project, join)
        except OSError as error:
            raise unwritable(Path(error.filename or folder), error) from error
        _show([*added, ("next", "./inv up")])
        return
    if join:
        raise StackError(f"`--join` is for a project, and `{root}` has no Celery application", "./inv init")
    rows, written = [], dict(texts())
    if from_:
        source = Path(from_).expanduser().resolve()
        check(source)
        if (root / DECISIONS).exists():
            raise StackError(f"`{DECISIONS}` exists already and is not overwritten", f"mv {DECISIONS} ~")
        rows += [("copied", str(path)) for path in copy(source, root)]
        if kept := changed_variables(source):
            written[DECISIONS] += "\n# Decided in the clone.\n" + "\n".join(kept.values())
            rows.append(("decided", ", ".join(kept)))
    rows += _write(root, written)
    report.table(
        [*rows, ("defaults", f"{PRODUCT / DECISIONS} lists all variables"), ("next", _next_step(root))]
    )


def _show(rows: Sequence[tuple[str, str]]) -> None:
    """Print rows of a label and a text; a text that is too wide for the screen goes on below.

    A row without a label may be a command to paste, and stays one line.
    """
    margin = max(len(label) for label, _ in rows) + 2
    lines: list[tuple[str, str]] = []
    for label, text in rows:
        first, *rest = (report.sentence_or_command(text, margin) if label else printed(text)).split("\n")
        lines += [(label, first), *(("", line) for line in rest)]
    report.table(lines)


def _project_around(root: Path) -> tuple[Path, Project | None] | None:
    """Return what `own_settings.around` finds; StackError if the project's settings are not valid YAML."""
    found = own_settings.around(root)
    if found and not user_files.is_encrypted(path := found[0] / SETTINGS):
        text = user_files.text_to_rewrite(path, "the variables of a release")
        if faults := faults_in_text(path, text):
            raise StackError.of(faults)
    return found


def _next_step(root: Path) -> str:
    """The first command in the team's folder `root`. This machine may have its stack from another folder."""
    is_taken = machine.other_state(DEFAULT, root / ".state" / DEFAULT) and not (root / ".state").exists()
    return (
        "./inv new app prod --source FOLDER   # this machine has a stack already" if is_taken else "./inv up"
    )


def _add_servers(root: Path, env: str, hosts: Sequence[str], *, is_alone: bool) -> None:
    """Describe the servers of the project around the folder `root`. `is_alone`: without another option."""
    if not env or not is_alone:
        options = "".join(f" --host {shlex.quote(host)}" for host in hosts)
        message = "`--env` excludes `--from` and `--join`" if env else "`--host` needs `--env`"
        raise StackError(message, f"./inv init --env {shlex.quote(env or 'prod')}{options}")
    found = _project_around(root)
    if not found:
        is_team = any((folder / MARK).is_file() for folder in (root, *root.parents))
        message = f"`--env` is for a project, and `{root}` has no Celery application"
        hint = f"./inv new app {shlex.quote(env)}   # an environment of a team's folder"
        raise StackError(message, hint if is_team else f"./inv init && {hint}")
    try:
        rows = add_environment(found[0], env, hosts, _series(version()))
    except OSError as error:
        raise unwritable(Path(error.filename or found[0]), error) from error
    _show(rows)


def _write(root: Path, written: Mapping[Path, str]) -> list[tuple[str, str]]:
    """Write the files that are missing; returns a row of a table for each file."""
    rows = []
    for path, text in written.items():
        target = root / path
        exists = target.exists() or target.is_symlink()
        if not exists:
            try:
                target.parent.mkdir(parents=True, exist_ok=True)
                user_files.write(target, text.encode())
            except OSError as error:
                raise unwritable(target, error) from error
        rows.append(("exists" if exists else "wrote", str(path)))
    return rows


def _add(folder: Path, project: Project | None, join: str) -> list[tuple[str, str]]:
    """Add the project in `folder` to this machine's stack, and return table rows that say what was done.
    `project` is None if the folder has its settings file already. Raises OSError.
    """
    shown = os.path.relpath(folder / SETTINGS)
    environment = _linked_environment(folder) or _with_files_written(_stack_to_join(join))
    known, own = environment.project, own_settings.stated(folder / SETTINGS)
    if known and known.settings_file.exists() and (known.inventory or not project):
        return [("exists", os.path.relpath(known.settings_file)), *membership.summary(environment, known)]
    project = project and as_it_works(folder, project, with_python=False)
    decided = own_settings.decided(project, folder) if project else {}
    rows = [("wrote", shown), *_summary(environment, project, folder)] if project else [("exists", shown)]
    text = own_settings.completed(folder / SETTINGS, decided) if project else text_of_file(folder / SETTINGS)
    rows += own_settings.overruled(folder / SETTINGS, decided, shown)
    if "stack_broker" in decided.keys() - own:
        rows += _choose_broker(environment, decided["stack_broker"], shown)
    record = _record(environment, folder, text, writes=bool(project))
    return [*rows, *membership.summary(environment, record)]


def _summary(environment: Environment, project: Project, folder: Path) -> Iterator[tuple[str, str]]:
    """The rows about a project that joins this machine's stack, whose broker all projects share."""
    settings, stack = folder / SETTINGS, Stack.saved(environment.stack)
    has_rabbitmq = not stack or stack.has_amqp or redis_only.is_on(environment)
    told = summary(project, os.path.relpath(settings), has_rabbitmq=has_rabbitmq)
    # This machine has the project's programs, paths and addresses, but a release lacks files here too.
    for label, text in (*told, *comparison.rows(project, comparison.files_of(project))):
        yield label, with_paths(text, environment.name, environment.inventory, settings)


def _linked_environment(folder: Path) -> Environment | None:
    """Return the environment that the project in `folder` was added to, with that project; None if it is not
    in this machine's stack.
    """
    link = read_link(folder)
    known = project_folder.linked(link) if link and not machine.other_state(link.env, link.state) else None
    return replace(plain(link.env, link.root), project=known) if link and known else None


def _record(environment: Environment, folder: Path, text: str, *, writes: bool) -> project_folder.Project:
    """Record the project in the environment's state, link its folder to it, and return the record. With
    `writes`, also write `text` to the project's settings file. Raises OSError.
    """
    # The record outlives a `git clean`, which deletes the link.
    records = project_folder.recorded(environment.state)
    record = next((record for record in records if record.settings_file == folder / SETTINGS), None)
    if not record:
        name = membership.free_name(environment, folder.name)
        record = membership.new_project_record(environment, name, str(folder), SETTINGS, text)
    elif writes and not record.ports:
        record = replace(record, ports=membership.ports_for(environment, text))
    project_folder.write_link(Link(folder, environment.root, environment.name, record.name))
    if writes:
        (folder / SETTINGS).touch(mode=0o600)
        user_files.write(folder / SETTINGS, text.encode())
    environment.prepare()
    record.save(environment.state)
    return record


def joined_as_it_is(folder: Path, agree: Callable[[Environment], None]) -> Environment:
    """Add the project in `folder` to this machine's environment without reading its code, and return that
    environment.

    `agree` gets the environment before anything is written, and refuses by StackError.
    """
    environment = _linked_environment(folder) or _stack_to_join("")
    agree(environment)
    if environment.project and environment.project.settings_file.exists():
        return environment
    try:
        environment, is_new = _with_files_written(environment), not (folder / SETTINGS).exists()
        text = for_this_installation(own_settings.OF_DEV) if is_new else text_of_file(folder / SETTINGS)
        return replace(environment, project=_record(environment, folder, text, writes=is_new))
    except OSError as error:
        raise unwritable(Path(error.filename or folder), error) from error


def _with_files_written(environment: Environment) -> Environment:
    """Write the environment's missing inventory files if it is in the user's own Rabbitry folder, and return
    the environment.
    """
    if environment.root == machine.own_folder():
        _write(environment.root, texts())
    return plain(environment.name, environment.root)


def _stack_to_join(join: str) -> Environment:
    """Return the environment that a new project joins: that of this machine's stack, or else a new one in the
    user's own folder. Raises StackError if the machine's stack may not be joined.
    """
    wanted, own = join or DEFAULT, machine.own_folder()
    found = machine.in_containers(wanted) or machine.on_host()
    if found and found.env != wanted and found.env:
        message = f"this machine has the stack of the environment `{found.env}`, which may be in production"
        raise StackError(message, f"./inv init --join {shlex.quote(found.env)}   # adds this project to it")
    root = found.state.parents[1] if found and found.state else None
    if root and found and found.state and os.access(found.state, os.W_OK):
        return plain(wanted, root)
    if wanted != DEFAULT and not found:
        raise StackError(f"this machine has no stack of the environment `{wanted}`", "./inv init")
    if found and root != own.resolve() and (not join or wanted != DEFAULT or not found.env):
        where = f"`{root}`, which is gone or another user's" if root else "a folder that it does not name"
        hint = "./inv up   # in that folder, then `./inv init` here again"
        if found.env == DEFAULT:
            hint += f"; or `./inv init --join {DEFAULT}`, which replaces the stack's applications"
        raise StackError(f"this machine has a stack that was set up from {where}", hint)
    return Environment(DEFAULT, own / "inventory" / f"{DEFAULT}.yml", own)


def _choose_broker(environment: Environment, line: str, shown: str) -> list[tuple[str, str]]:
    """Give a stack that has no application yet the broker that its first project needs."""
    stack = Stack.saved(environment.stack)
    variables = redis_only.path(environment)
    if not stack and not variables.exists():
        _write(variables.parent, {Path(variables.name): f"{line}\n"})
        return [("wrote", f"{variables}: Redis is the broker of all projects")]
    if stack and not stack.has_amqp:
        return []
    what = f"the project seems to need Redis as the broker; write that into {variables}"
    return [("edit", f"{shown}: {what}, or remove stack_broker")]


def texts() -> Mapping[Path, str]:
    """Return the files that `init` writes into a team's folder, as {path: text}: an inventory for a stack on
    this machine, with the default variables.
    """
    hosts, shown = files(DEFAULT).values()
    # Leave out the first lines, which are about one environment, and use the default names in RabbitMQ.
    decisions = shown.partition("\n\n")[2].replace(f": {DEFAULT}\n", ": app\n")
    hosts = hosts.replace(f" --env {DEFAULT}", "").replace(f"group_vars/{DEFAULT}.yml", "group_vars/all")
    return {
        MARK: f'{DEFAULTS.read_text(encoding="utf-8")}requires: "{_series(version())}"\n',
        Path("inventory") / f"{DEFAULT}.yml": hosts,
        DECISIONS: f"{HEAD}\n{decisions}".replace("\nstack_", "\n# stack_"),
        Path(".gitignore"): IGNORED,
    }


def _series(release: str) -> str:
    """Return the version range that is compatible with `release`, such as `>=1.2,<2`: the same major number,
    or before 1.0 the same minor number.
    """
    major, minor = (int(number) for number in release.split(".")[:2])
    return f">={major}.{minor},<{f'0.{minor + 1}' if major == 0 else major + 1}"
