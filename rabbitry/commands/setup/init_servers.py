"""The command `init --env`: describes a project's servers in the project's own folder."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from ansible_collections.rabbitry.stack.plugins.module_utils.stack import projects

from rabbitry.ansible.inventory_files import secrets_path, secrets_remark
from rabbitry.commands.setup.init_questions import answered
from rabbitry.commands.setup.new import close_name, name_faults
from rabbitry.detect import comparison, own_settings
from rabbitry.detect.decisions import entry_line
from rabbitry.detect.project import Project
from rabbitry.detect.summary import questions, summary
from rabbitry.detect.values import Kind
from rabbitry.dev.observing import as_it_works
from rabbitry.errors import Fault, StackError, editing
from rabbitry.installation import for_this_installation, read_link
from rabbitry.projects import membership, secrets_file, servers, sharing
from rabbitry.projects.secrets_file import DATABASE
from rabbitry.projects.servers import Server
from rabbitry.stack import project_folder, user_files
from rabbitry.stack.environment import SHARED_FILES, Environment, of_servers, plain
from rabbitry.stack.variable_files import from_here, stack_variables, with_paths

Row = tuple[str, str]

DEFAULTS = """\
# Gives each environment here the variables of settings.yml, above Rabbitry's defaults. With Ansible alone:
#   ansible-playbook -i .rabbitry/NAME.yml -i .rabbitry/rabbitry.yml rabbitry.stack.site
plugin: rabbitry.stack.defaults
requires: "{}"
"""
# The first line of the settings that release 1.1.0 wrote.
NOT_FOR_GIT = (
    "# The variables of this project. Git and releases leave this folder out, so it may have passwords."
)


def add_environment(folder: Path, name: str, hosts: Sequence[str], versions: str) -> list[Row]:
    """Write the missing files of the environment `name` of the project in `folder`, and return table rows
    that say what was done. `versions` are those of Rabbitry that they work with.

    StackError before anything is written; OSError.
    """
    environment = of_servers(folder, name)
    named = _checked(environment, hosts)
    project = as_it_works(folder, own_settings.project_in(folder))
    settings = environment.root / projects.SETTINGS
    needs, is_described = comparison.needs_of(project), own_settings.describes_release(settings)
    if not is_described and "stack_app_packages" not in own_settings.stated(settings):
        needs = comparison.install_programs(project, needs)
    installed = stack_variables(user_files.text_of(settings)).get("stack_app_packages", "")
    needs = [need for need in needs if need.get("package") not in re.findall(r"[\w.+-]+", installed)]
    written, scheme = user_files.text_of(settings), project.database.text if project.database else ""
    entries, address = [one for one in project.environment if not _is_set(one.name, written)], ""
    if not (environment.inventory.exists() or secrets_path(environment).exists()):
        entries, address = answered(entries, scheme)
    secrets = [entry for entry in entries if entry.is_secret]
    # An answer holds for this environment alone.
    answers = [entry for entry in entries if entry.kind == Kind.ANSWERED and not entry.is_secret]
    elsewhere = {entry.name for entry in (*secrets, *answers)}
    shared = [one for one in project.environment if not one.is_secret and one.name not in elsewhere]
    project = replace(project, environment=shared)
    decided = own_settings.decided(project, folder)
    # Each environment has a database of its own: in the settings, a laptop would migrate that of the servers.
    database = decided.pop(DATABASE, f'{DATABASE}: ""' if DATABASE in own_settings.stated(settings) else "")
    environment.root.mkdir(mode=0o700, exist_ok=True)
    rows = _write_settings(environment, project, decided)
    if not (defaults := environment.root / projects.DEFAULTS).exists():
        user_files.write(defaults, DEFAULTS.format(versions).encode())
    shown = from_here(environment.inventory)
    if environment.inventory.exists():
        rows += _add_needs(environment.inventory, project, needs)
    else:
        scheme = database and (scheme or "postgresql")
        asked = [*secrets_file.prepare(environment, secrets, scheme, address)] if secrets or database else []
        # Settings that describe a release already may be in use, so only the new servers get this Python.
        is_open = is_described and project.seen and "stack_app_python" not in own_settings.stated(settings)
        python = decided.get("stack_app_python", "") if is_open else ""
        lines = [secrets_remark(environment) if asked else "", database, python]
        lines += ["stack_app_environment:", *(f"  {entry_line(one)}" for one in answers)] if answers else []
        own = filter(None, [*lines, *comparison.inventory_lines(needs)])
        text = servers.inventory(folder, name, named, [*own])
        user_files.write(environment.inventory, text.encode())
        rows += [("wrote", shown), *asked, *servers.summary(named)]
        if is_described:
            still_open = questions([one for one in entries if one.name not in elsewhere])
            rows += [("note", project.basis), *(("edit", f"{shown}: {one}") for one in still_open)]
        rows += comparison.rows(project, needs)
    # What the user has to do comes last.
    rows.sort(key=lambda row: {"wrote": 0, "exists": 0, "note": 2, "not used": 3, "edit": 4}.get(row[0], 1))
    rows = [(label, with_paths(text, name, environment.inventory, settings)) for label, text in rows]
    return [*rows, *sharing.open_to_git(environment), ("next", f"./inv up --env {name}")]


def _add_needs(inventory: Path, project: Project, needs: Sequence[comparison.Need]) -> list[Row]:
    """Add the `needs` that an existing inventory does not name yet, and return rows about them."""
    shown = from_here(inventory)
    if user_files.is_encrypted(inventory) or not (
        new := comparison.unlisted(user_files.text_of(inventory), needs)
    ):
        return [("exists", shown)]
    if text := comparison.with_needs(user_files.text_to_rewrite(inventory, comparison.VARIABLE), new):
        user_files.write(inventory, text.encode())
    row = ("wrote", f"{shown}: {len(new)} more in {comparison.VARIABLE}") if text else ("exists", shown)
    return [row, *comparison.rows(project, new)]


def _is_set(name: str, settings: str) -> bool:
    """Whether the text of the settings gives the environment variable `name` a value."""
    return bool(re.search(rf"""(?m)^[^#\n]*\b{name}["']?:""", settings))


def _checked(environment: Environment, hosts: Sequence[str]) -> list[Server]:
    """The servers that `hosts` name; StackError with all faults of the name and of the hosts."""
    faults, named = list(_name_faults(environment, hosts)), []
    try:
        named = servers.parse(hosts, environment.name)
    except StackError as error:
        faults += error.faults
    if not faults and environment.inventory.exists():
        words = environment.inventory.read_text(errors="replace").replace('"', "").split()
        if missing := [server.name for server in named if f"{server.name}:" not in words]:
            shown = from_here(environment.inventory)
            hint = f"{editing(environment.inventory, 'workers')}   # add {', '.join(missing)} below `workers`"
            faults.append(Fault(f"`{shown}` exists already and is not overwritten", hint))
    elif not faults and not named:
        hint = f"./inv init --env {environment.name} --host USER@HOST"
        faults.append(Fault(f"the environment `{environment.name}` needs a host", hint))
    if faults:
        raise StackError.of(faults)
    return named


def _name_faults(environment: Environment, hosts: Sequence[str]) -> Iterator[Fault]:
    name, link = environment.name, read_link(environment.root.parent)
    options = "".join(f" --host {shlex.quote(host)}" for host in hosts if servers.HOST.fullmatch(host))
    is_taken = name in ("local", link.env if link else "") or f"{name}.yml" in SHARED_FILES
    other = ("staging" if name == "prod" else "prod") if is_taken else close_name(name)
    hint = f"./inv init --env {other}{options or ' --host USER@HOST'}"
    if is_taken:
        meaning = "a file of .rabbitry" if f"{name}.yml" in SHARED_FILES else "the stack of this machine"
        yield Fault(f"the name `{name}` is taken: it is {meaning}", hint)
    else:
        yield from name_faults(name, hint)


def _write_settings(environment: Environment, project: Project, decided: dict[str, str]) -> list[Row]:
    """Add the `decided` lines to the project's settings, unless these describe a release already."""
    settings = environment.root / projects.SETTINGS
    if user_files.is_encrypted(settings):
        return [("exists", f"{from_here(settings)}, encrypted: nothing is added to it")]
    shown, before = from_here(settings), settings.read_bytes() if settings.exists() else b""
    rows = [("exists", shown)]
    if own_settings.describes_release(settings):
        content = before
    else:
        content = own_settings.completed(settings, decided).encode()
        # The database's address belongs to the environment's file.
        has_rabbitmq = "stack_broker" not in own_settings.stated(settings)
        told = summary(project, shown, asks_database=False, has_rabbitmq=has_rabbitmq)
        rows = [("wrote", shown), *told]
        if own := sorted(own_settings.stated(settings)):
            rows.append(("note", f"what you wrote for `dev` counts on the servers too: {', '.join(own)}"))
        rows += own_settings.overruled(settings, decided, shown)
        _reserve_ports(environment.root.parent, content.decode())
    content = content.replace(
        NOT_FOR_GIT.encode(), for_this_installation(own_settings.HEAD).rstrip().encode()
    )
    if content != before:
        settings.touch(mode=0o600)
        user_files.write(settings, content)
    return rows


def _reserve_ports(folder: Path, settings: str) -> None:
    """Give a project that is in this machine's stack free ports for its programs, for a later `up` there."""
    link = read_link(folder)
    if link and (record := project_folder.linked(link)) and not record.ports:
        replace(record, ports=membership.ports_for(plain(link.env, link.root), settings)).save(link.state)
