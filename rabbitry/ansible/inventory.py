"""Reads the inventory with Ansible, and prepares the options and variables for Ansible's programs."""

from __future__ import annotations

import contextlib
import json
import re
import shlex
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.rabbitry.stack.plugins.module_utils.stack import projects
from ansible_collections.rabbitry.stack.plugins.module_utils.stack.groups import STACK_GROUPS

from rabbitry.ansible.inventory_files import check_files
from rabbitry.controller import programs
from rabbitry.errors import StackError
from rabbitry.installation import COLLECTIONS, DEFAULTS, IS_INSTALLED, product
from rabbitry.stack.abilities import runs_on
from rabbitry.stack.environment import Environment
from rabbitry.stack.model import COMPOSE, Stack

# The groups of the stack; an inventory may have others.
GROUPS = STACK_GROUPS
# A file of defaults that the examples have beside their inventories.
BESIDE = "group_vars/all/connection.yml"
# The user's Ansible settings that change how playbooks and inventories work or what is printed; they are not
# passed on. Settings for connections and passwords are.
IGNORED = re.compile(
    r"ANSIBLE_(?:"
    r"(?:STDOUT_CALLBACK|CALLBACKS?_\w+|LOAD_CALLBACK_PLUGINS|FORCE_COLOR|NO_LOG|DEBUG|VERBOSITY|DISPLAY_\w+)"
    r"|(?:COLLECTIONS_\w+|ROLES_PATH|LIBRARY|MODULE_UTILS|HOME|PLAYBOOK_\w+)"
    r"|(?:INVENTORY\w*|VARS_ENABLED|RUN_VARS_PLUGINS|PRECEDENCE|YAML_FILENAME_EXT|TRANSFORM_INVALID_GROUP_CHARS)"
    r"|(?:HASH_BEHAVIOUR|JINJA2_\w+|INJECT_FACT_VARS|NULL_REPRESENTATION|PRIVATE_ROLE_VARS|ERROR_ON_\w+)"
    r"|(?:GATHERING|RUN_TAGS|SKIP_TAGS|STRATEGY\w*|ANY_ERRORS_FATAL|FORCE_HANDLERS|\w*TASK_DEBUGGER\w*)"
    r"|(?:TASK_TIMEOUT|TRANSPORT|SHOW_CUSTOM_STATS)"
    r")"
)


# By the state directory of an environment: an inventory that is read beside its own.
_added: dict[Path, Path] = {}


@contextlib.contextmanager
def with_extra_inventory(environment: Environment, path: Path) -> Iterator[None]:
    """Make Ansible read the inventory file `path` in addition to the environment's own, until the
    block ends.
    """
    _added[environment.state] = path
    try:
        yield
    finally:
        del _added[environment.state]


def program(name: str) -> str:
    """The path of one of Ansible's programs, which is in the folder of the running Python."""
    return str(Path(sys.executable).with_name(name))


def variables(environment: Environment) -> dict[str, str]:
    """The environment variables for Ansible's programs."""
    return {
        **{name: value for name, value in programs.inherited().items() if not IGNORED.fullmatch(name)},
        **programs.tools(),
        "ANSIBLE_CONFIG": str(product(environment.root) / "ansible.cfg"),
        **(_writable_folders(environment) if IS_INSTALLED else {}),
        "ANSIBLE_NOCOLOR": "1",
        # Not in ansible.cfg, which also serves the user's own plays.
        "ANSIBLE_INJECT_FACT_VARS": "0",
        "RABBITRY_BY_COMMAND": "1",
        "RABBITRY_ENV": environment.name,
        "RABBITRY_STATE": str(environment.state),
        "RABBITRY_ON": runs_on(environment),
        projects.VARIABLE: environment.app(),
        # Ansible forks for each host, and macOS kills forked processes that use Apple's frameworks.
        **({"OBJC_DISABLE_INITIALIZE_FORK_SAFETY": "YES"} if programs.is_mac() else {}),
    }


def _writable_folders(environment: Environment) -> dict[str, str]:
    """Return the variables that move Ansible's collections and home folder for an installed package;
    ansible.cfg has both in the checkout.
    """
    environment.prepare()
    return {
        "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS),
        "ANSIBLE_HOME": str(environment.root / ".state" / ".ansible"),
    }


def sources(environment: Environment) -> list[str]:
    """Ansible's options for the inventory, and for the defaults unless a checkout has them beside it."""
    defaults = environment.root / projects.DEFAULTS if environment.project_folder else DEFAULTS
    own = environment.inventory.absolute()
    is_beside = own.is_relative_to(environment.root / "inventory") or (own.parent / BESIDE).is_file()
    files = [environment.inventory, _added.get(environment.state)]
    files += [defaults] if IS_INSTALLED or not is_beside else []
    return [f"--inventory={path}" for path in files if path]


def source_files(environment: Environment) -> list[Path]:
    """The files or folders that `sources` names."""
    return [Path(option.partition("=")[2]) for option in sources(environment)]


def is_in_containers(environment: Environment) -> bool:
    """Whether the stack runs in containers instead of on hosts; used to word messages."""
    return runs_on(environment) == COMPOSE


def command_line_variables(environment: Environment) -> dict[str, str]:
    """Variables from the command line, which override every inventory."""
    return {"stack_runs_on": environment.on} if environment.on else {}


def is_local(environment: Environment) -> bool:
    """Whether the stack only runs on this machine, so that Ansible needs the sudo password of this user."""
    # A model from another version cannot be read: use the inventory then.
    if (
        environment.is_described
        and environment.state not in _added
        and (stack := Stack.saved(environment.stack))
    ):
        return stack.is_local
    listing = listed(environment)
    variables = listing["_meta"]["hostvars"]
    # An inventory without the stack's groups: use all of its hosts.
    hosts = {host for group in GROUPS for host in members(listing, group)} or variables.keys()
    return all(variables.get(host, {}).get("ansible_connection") == "local" for host in hosts)


def members(listing: Mapping[str, Any], group: str) -> set[str]:
    """The hosts of a group and of its child groups; `listing` is the answer of `listed`."""
    entry = listing.get(group, {})
    return {
        *entry.get("hosts", ()),
        *(host for name in entry.get("children", ()) for host in members(listing, name)),
    }


def without_hosts(environment: Environment) -> StackError:
    """The error for an inventory in which a playbook has found no host."""
    return StackError(
        f"`{environment.inventory}` has no host in any of these groups: {', '.join(GROUPS)}",
        f"{program('ansible-inventory')} -i {shlex.quote(str(environment.inventory))} --graph",
    )


def cause(output: str) -> str:
    """Return the last error message in Ansible's output as `: message`, or "" if the output has no error."""
    errors = re.findall(r"^\[?ERROR\b\W*(.+)", output, re.MULTILINE)
    return f": {errors[-1]}" if errors else ""


def listed(environment: Environment) -> dict[str, Any]:
    """The output of `ansible-inventory --list`: {group: its members}, and the hosts' variables in `_meta`."""
    check_files(environment)
    argv = [program("ansible-inventory"), *sources(environment), "--list"]
    # In what it displays, ansible-core 2.22 masks each value of a vault wherever it stands; that is no JSON.
    done = programs.run([*argv, "--output=/dev/stdout"], environment=variables(environment))
    if done.code:
        message = f"`ansible-inventory` {programs.describe_exit(done.code)}{cause(done.errors)}"
        if "Completely failed to parse inventory source" in done.errors:
            message = f"`{environment.inventory}` is not an inventory"
        raise StackError(message, shlex.join(argv), done.errors.splitlines()[-10:])
    listing: dict[str, Any] = json.loads(done.output)
    return listing
